//! Writes a part of the program again without what the splitter leaves in it. `cargo xtask` adds this file to the source
//! of the splitter.
//!
//! The splitter keeps the numbers of the linker, which are padded to five bytes, and the types of the whole program. A
//! part calls each function of another part through one of its own, which only calls it by its place in the table: such
//! a call is put where the function was called. Similar functions come together, and number their variables alike, so that
//! gzip finds more that repeats.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::convert::Infallible;

use eyre::Result;
use wasm_encoder::reencode::{Error, Reencode};
use wasm_encoder::{
    CodeSection, Function, FunctionSection, Instruction, MemArg, Module, TypeSection, ValType,
};
use wasmparser::{
    CodeSectionReader, CustomSectionReader, FunctionBody, FunctionSectionReader, Operator, Parser,
    Payload, TypeRef, TypeSectionReader,
};

/// The number of the variable that a function uses most, unless it has more parameters. That is mostly the pointer to
/// its stack frame, so that much of the code of all functions looks the same.
const FIRST_VARIABLE: usize = 7;

/// The part without what it does not need.
pub fn lean(part: &[u8]) -> Result<Vec<u8>> {
    rewrite(&rewrite(part, Pass::Calls)?, Pass::Order)
}

/// What is changed while a part is written.
#[derive(Clone, Copy, PartialEq)]
enum Pass {
    /// The calls of other parts, and the numbers of variables.
    Calls,
    /// The order of the functions, which are compared as the first pass has written them.
    Order,
}

fn rewrite(part: &[u8], pass: Pass) -> Result<Vec<u8>> {
    let mut types = Types::default();
    types.parse_core_module(&mut Module::new(), Parser::new(0), part)?;
    let mut writer = Writer::new(part, types.0.into_iter().collect(), pass)?;
    let mut module = Module::new();
    writer.parse_core_module(&mut module, Parser::new(0), part)?;
    Ok(module.finish())
}

type Encoded<T> = std::result::Result<T, Error>;

/// The types that a part uses.
#[derive(Default)]
struct Types(BTreeSet<u32>);

impl Reencode for Types {
    type Error = Infallible;

    fn type_index(&mut self, index: u32) -> Encoded<u32> {
        self.0.insert(index);
        Ok(index)
    }
}

/// Writes a part. Types and functions have their old numbers here.
struct Writer {
    pass: Pass,
    /// The types that remain.
    types: Vec<u32>,
    /// The number of imported functions, which come first.
    imported: u32,
    /// The functions that remain, in their new order.
    functions: Vec<u32>,
    /// The new numbers of functions.
    numbers: BTreeMap<u32, u32>,
    /// The functions that only call another part: the place in the table, and the type.
    calls: BTreeMap<u32, (i32, u32)>,
    /// The number of parameters of each function that is not imported.
    parameters: Vec<usize>,
}

impl Writer {
    fn new(part: &[u8], types: Vec<u32>, pass: Pass) -> Encoded<Writer> {
        let (mut imported, mut bodies, mut calls) = (0, Vec::new(), BTreeMap::new());
        let (mut of_types, mut parameters) = (Vec::new(), Vec::new());
        for payload in Parser::new(0).parse_all(part) {
            match payload? {
                Payload::ImportSection(section) => {
                    for import in section.into_imports() {
                        imported += u32::from(matches!(import?.ty, TypeRef::Func(_)));
                    }
                }
                Payload::TypeSection(section) => {
                    for it in section.into_iter_err_on_gc_types() {
                        of_types.push(it?.params().len());
                    }
                }
                Payload::FunctionSection(section) => {
                    for it in section {
                        parameters.push(of_types[it? as usize]);
                    }
                }
                Payload::CodeSectionEntry(body) => {
                    let number = imported + (bodies.len() + calls.len()) as u32;
                    match only_call(&body)?.filter(|_| pass == Pass::Calls) {
                        Some(call) => drop(calls.insert(number, call)),
                        None => bodies.push((body.as_bytes(), number)),
                    }
                }
                _ => {}
            }
        }
        let order = match pass {
            Pass::Calls => (0..bodies.len()).collect(),
            Pass::Order => crate::alike::order(&bodies.iter().map(|it| it.0).collect::<Vec<_>>()),
        };
        let functions: Vec<u32> = order.into_iter().map(|place| bodies[place].1).collect();
        let numbers = (0..imported).chain(functions.iter().copied()).zip(0..).collect();
        Ok(Writer { pass, types, imported, functions, numbers, calls, parameters })
    }

    /// Writes a function. Its variables are sorted by type, and then by how often they are used.
    fn function(&mut self, body: &FunctionBody, parameters: usize) -> Encoded<Function> {
        let mut operators = operators(body)?;
        let mut types = Vec::new();
        for group in body.get_locals_reader()? {
            let (count, of) = group?;
            types.extend(vec![self.val_type(of)?; count as usize]);
        }
        let mut uses = vec![0_u32; parameters + types.len()];
        operators.iter_mut().filter_map(variable).for_each(|it| uses[*it as usize] += 1);
        let mut order: Vec<usize> = (0..uses.len()).collect();
        order[parameters..].sort_by_key(|it| (types[it - parameters], Reverse(uses[*it])));
        let unused = if types.is_empty() { 0 } else { FIRST_VARIABLE.saturating_sub(parameters) };
        let numbers = (0..parameters as u32).chain((parameters + unused) as u32..);
        let numbers: BTreeMap<usize, u32> = order.into_iter().zip(numbers).collect();
        operators.iter_mut().filter_map(variable).for_each(|it| *it = numbers[&(*it as usize)]);
        types.sort();
        let mut function =
            Function::new_with_locals_types([vec![ValType::I32; unused], types].concat());
        for operator in operators {
            let call = match operator {
                Operator::Call { function_index } => self.calls.get(&function_index),
                _ => None,
            };
            if let Some((place, type_index)) = call.copied() {
                let type_index = self.type_index(type_index)?;
                function.instruction(&Instruction::I32Const(place));
                function.instruction(&Instruction::CallIndirect { type_index, table_index: 0 });
            } else {
                function.instruction(&self.instruction(operator)?);
            }
        }
        Ok(function)
    }

    /// The items of the functions that remain, in their new order.
    fn ordered<T>(&self, all: Vec<T>) -> Vec<T> {
        let mut all: Vec<Option<T>> = all.into_iter().map(Some).collect();
        let places = self.functions.iter().map(|number| (number - self.imported) as usize);
        places.filter_map(|place| all[place].take()).collect()
    }
}

fn operators<'a>(body: &FunctionBody<'a>) -> Encoded<Vec<Operator<'a>>> {
    Ok(body.get_operators_reader()?.into_iter().collect::<std::result::Result<_, _>>()?)
}

/// The number of the variable that an instruction reads or writes.
fn variable<'a>(operator: &'a mut Operator) -> Option<&'a mut u32> {
    match operator {
        Operator::LocalGet { local_index }
        | Operator::LocalSet { local_index }
        | Operator::LocalTee { local_index } => Some(local_index),
        _ => None,
    }
}

/// If a function passes its arguments to another one in the table, and does nothing else: the place of that one, and its
/// type.
fn only_call(body: &FunctionBody) -> Encoded<Option<(i32, u32)>> {
    let operators = operators(body)?;
    let [
        arguments @ ..,
        Operator::I32Const { value },
        Operator::CallIndirect { type_index, .. },
        Operator::End,
    ] = &operators[..]
    else {
        return Ok(None);
    };
    let is_passed = |(at, operator): (u32, &Operator)| matches!(operator, Operator::LocalGet { local_index } if *local_index == at);
    Ok((0..).zip(arguments).all(is_passed).then_some((*value, *type_index)))
}

impl Reencode for Writer {
    type Error = Infallible;

    fn type_index(&mut self, index: u32) -> Encoded<u32> {
        Ok(self.types.binary_search(&index).unwrap_or_default() as u32)
    }

    fn function_index(&mut self, index: u32) -> Encoded<u32> {
        Ok(self.numbers[&index])
    }

    fn parse_type_section(
        &mut self,
        types: &mut TypeSection,
        section: TypeSectionReader,
    ) -> Encoded<()> {
        for (index, group) in (0..).zip(section) {
            if self.types.contains(&index) {
                self.parse_recursive_type_group(types.ty(), group?)?;
            }
        }
        Ok(())
    }

    fn parse_function_section(
        &mut self,
        functions: &mut FunctionSection,
        section: FunctionSectionReader,
    ) -> Encoded<()> {
        for index in self.ordered(section.into_iter().collect::<std::result::Result<_, _>>()?) {
            functions.function(self.type_index(index)?);
        }
        Ok(())
    }

    fn parse_code_section(
        &mut self,
        code: &mut CodeSection,
        section: CodeSectionReader,
    ) -> Encoded<()> {
        let bodies = section.into_iter().zip(self.parameters.clone()).collect();
        for (body, parameters) in self.ordered(bodies) {
            match self.pass {
                Pass::Calls => {
                    code.function(&self.function(&body?, parameters)?);
                }
                Pass::Order => self.parse_function_body(code, body?)?,
            }
        }
        Ok(())
    }

    /// The alignment is only a hint, which today's processors do not need.
    fn mem_arg(&mut self, it: wasmparser::MemArg) -> Encoded<MemArg> {
        Ok(MemArg { offset: it.offset, align: 0, memory_index: it.memory })
    }

    /// Only tools read custom sections.
    fn parse_custom_section(
        &mut self,
        _module: &mut Module,
        _section: CustomSectionReader,
    ) -> Encoded<()> {
        Ok(())
    }
}

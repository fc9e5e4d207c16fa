//! What a program can rely on about one item, as statements that stay true under every compatible change.

use rustdoc_types::{Attribute, Id, Impl, Item, ItemEnum, StructKind, Trait, VariantKind};

use crate::crates::{Crates, ItemId, is_public};
use crate::listing::IMPLEMENTS;
use crate::signature::{Printer, list};

/// Traits that the compiler implements, and that stable Rust cannot name.
const UNSTABLE_TRAITS: [&str; 4] = ["Freeze", "StructuralPartialEq", "TrivialClone", "UnsafeUnpin"];

/// The facts of an item.
pub fn of(crates: &Crates, item: ItemId, printer: &Printer) -> Vec<String> {
    Describer { crates, item, printer }.facts(crates.get(item))
}

struct Describer<'a> {
    crates: &'a Crates,
    item: ItemId,
    printer: &'a Printer<'a>,
}

impl Describer<'_> {
    fn facts(&self, item: &Item) -> Vec<String> {
        let mut facts = Vec::new();
        match &item.inner {
            ItemEnum::Struct(structure) => {
                facts.push(format!("struct{}", self.printer.generics(&structure.generics)));
                facts.extend(self.fields(item, &structure.kind));
            }
            ItemEnum::Enum(enumeration) => {
                facts.push(format!("enum{}", self.printer.generics(&enumeration.generics)));
                let variants = self.members(&enumeration.variants);
                facts.extend(variants.iter().flat_map(|variant| self.facts(variant)));
                if is_exhaustive(item) {
                    facts.push(format!("exhaustive {{{}}}", names(&variants)));
                }
            }
            ItemEnum::Variant(variant) => {
                let value =
                    variant.discriminant.as_ref().map(|explicit| format!(" = {}", explicit.value));
                let prefix = format!("variant {}{}", name(item), value.unwrap_or_default());
                let fields = self.fields(item, &shape(&variant.kind));
                if is_exhaustive(item) {
                    facts.push(format!("{prefix}: {}", fields.join("; ")));
                } else {
                    facts.extend(fields.iter().map(|field| format!("{prefix}: {field}")));
                    facts.push(prefix);
                }
            }
            ItemEnum::Trait(definition) => return self.of_trait(definition),
            ItemEnum::Impl(block) => return self.of_impl(block),
            // Its path has its name, which a re-export may change.
            other => facts.push(self.declaration("", other)),
        }
        facts
    }

    /// The public fields, and whether a program can list all fields.
    fn fields(&self, item: &Item, shape: &StructKind) -> Vec<String> {
        let (fields, open, close) = match shape {
            StructKind::Unit => (Vec::new(), "unit", ""),
            StructKind::Tuple(fields) => (self.members(fields.iter().flatten()), "(", ")"),
            StructKind::Plain { fields, .. } => (self.members(fields), "{", "}"),
        };

        let public = fields.iter().filter(|field| is_public(field));
        let mut facts: Vec<String> = public.map(|field| self.member(field)).collect();
        if is_exhaustive(item) && facts.len() == fields.len() {
            facts.push(format!("exhaustive {open}{}{close}", names(&fields)));
        }
        facts
    }

    fn of_trait(&self, definition: &Trait) -> Vec<String> {
        let mut members = self.members(&definition.items);
        members.sort_by_key(|member| name(member));
        let mut facts: Vec<String> = members.iter().map(|member| self.member(member)).collect();

        let generics = self.printer.generics(&definition.generics);
        facts.push(format!("trait{generics}{}", self.printer.bounded(&definition.bounds)));
        if definition.is_dyn_compatible {
            facts.push("dyn compatible".into());
        }

        members.retain(|member| is_required(member));
        facts.push(format!("requires {{{}}}", names(&members)));
        facts
    }

    fn of_impl(&self, block: &Impl) -> Vec<String> {
        let mut members = self.members(&block.items);
        let implemented = block.trait_.as_ref().map(|path| self.printer.path(path));
        match &implemented {
            Some(name) if UNSTABLE_TRAITS.contains(&name.as_str()) => return Vec::new(),
            // The trait has the signatures of the other members.
            Some(_) => members.retain(|member| matches!(member.inner, ItemEnum::AssocType { .. })),
            None => members.retain(|member| is_public(member)),
        }
        if implemented.is_none() && members.is_empty() {
            return Vec::new();
        }

        let generics = self.printer.generics(&block.generics);
        let target = self.printer.ty(&block.for_);
        let is_plain = generics.is_empty() && target == "Self";
        let members = members.iter().map(|member| self.member(member));
        match implemented {
            None if is_plain => members.collect(),
            None => members.map(|member| format!("impl{generics} {target}: {member}")).collect(),
            Some(name) if is_plain && members.len() == 0 && !name.contains('+') => {
                vec![format!("{IMPLEMENTS}{name}")]
            }
            Some(name) => {
                let header = format!("impl{generics} {name} for {target}");
                members
                    .map(|member| format!("{header}: {member}"))
                    .chain([header.clone()])
                    .collect()
            }
        }
    }

    fn member(&self, member: &Item) -> String {
        self.declaration(&format!(" {}", name(member)), &member.inner)
    }

    /// An item that has no members.
    fn declaration(&self, name: &str, item: &ItemEnum) -> String {
        let printer = self.printer;
        match item {
            ItemEnum::Function(function) => {
                let name = format!("{name}{}", printer.generics(&function.generics));
                printer.function(&function.header, &name, &function.sig)
            }
            ItemEnum::StructField(ty) => format!("field{name}: {}", printer.ty(ty)),
            ItemEnum::Constant { type_, .. } | ItemEnum::AssocConst { type_, .. } => {
                format!("const{name}: {}", printer.ty(type_))
            }
            ItemEnum::Static(definition) => format!("static: {}", printer.ty(&definition.type_)),
            ItemEnum::TypeAlias(alias) => {
                format!("type{} = {}", printer.generics(&alias.generics), printer.ty(&alias.type_))
            }
            ItemEnum::AssocType { generics, bounds, type_ } => {
                format!(
                    "type{name}{}{}{}",
                    printer.generics(generics),
                    printer.bounded(bounds),
                    printer.after(" = ", type_.as_ref())
                )
            }
            ItemEnum::Macro(matchers) => matchers.split_whitespace().collect::<Vec<_>>().join(" "),
            other => panic!("the listing has no form for {other:?}"),
        }
    }

    fn members<'i>(&self, ids: impl IntoIterator<Item = &'i Id>) -> Vec<&Item> {
        ids.into_iter().map(|id| self.crates.get(self.item.sibling(*id))).collect()
    }
}

fn shape(variant: &VariantKind) -> StructKind {
    match variant.clone() {
        VariantKind::Plain => StructKind::Unit,
        VariantKind::Tuple(fields) => StructKind::Tuple(fields),
        VariantKind::Struct { fields, has_stripped_fields } => {
            StructKind::Plain { fields, has_stripped_fields }
        }
    }
}

fn name(item: &Item) -> &str {
    item.name.as_deref().unwrap_or_default()
}

fn names(items: &[&Item]) -> String {
    list(items.iter().map(|item| name(item).into()))
}

fn is_exhaustive(item: &Item) -> bool {
    !item.attrs.contains(&Attribute::NonExhaustive)
}

/// Whether each implementation of a trait must have this member.
fn is_required(member: &Item) -> bool {
    match &member.inner {
        ItemEnum::Function(function) => !function.has_body,
        ItemEnum::AssocConst { value, .. } => value.is_none(),
        _ => true,
    }
}

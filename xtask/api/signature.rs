//! Prints types, bounds and signatures, without what callers cannot rely on, such as the names of arguments.

use rustdoc_types::{
    AssocItemConstraint, AssocItemConstraintKind, FunctionHeader, FunctionSignature, GenericArg,
    GenericArgs, GenericBound, GenericParamDefKind, Generics, Id, Path, PreciseCapturingArg, Term,
    TraitBoundModifier, Type, WherePredicate,
};

/// Prints the types of one crate.
pub struct Printer<'a> {
    /// The name of a type or a trait.
    pub name: &'a dyn Fn(Id) -> String,
}

impl Printer<'_> {
    pub fn ty(&self, ty: &Type) -> String {
        match ty {
            Type::ResolvedPath(path) => self.path(path),
            Type::Generic(name) | Type::Primitive(name) => name.clone(),
            Type::Tuple(types) => format!("({})", self.types(types)),
            Type::Slice(element) => format!("[{}]", self.ty(element)),
            Type::Array { type_, len } => format!("[{}; {len}]", self.ty(type_)),
            Type::FunctionPointer(function) => self.function(&function.header, "", &function.sig),
            Type::ImplTrait(bounds) => format!("impl {}", self.bounds(bounds)),
            Type::DynTrait(object) => {
                let traits = object.traits.iter().map(|bound| self.path(&bound.trait_));
                format!("dyn {}", sum(traits.chain(object.lifetime.clone())))
            }
            Type::BorrowedRef { lifetime, is_mutable, type_ } => {
                let lifetime = lifetime.as_ref().map(|name| format!("{name} ")).unwrap_or_default();
                format!("&{lifetime}{}{}", word(*is_mutable, "mut "), self.ty(type_))
            }
            Type::RawPointer { is_mutable, type_ } => {
                format!("*{}{}", word(*is_mutable, "mut "), self.ty(type_))
            }
            Type::QualifiedPath { name, args, self_type, .. } => {
                format!("{}::{name}{}", self.ty(self_type), self.args(args.as_deref()))
            }
            Type::Pat { type_, .. } => self.ty(type_),
            Type::Infer => "_".into(),
        }
    }

    /// A type after a separator, or nothing.
    pub fn after(&self, separator: &str, ty: Option<&Type>) -> String {
        ty.map(|ty| format!("{separator}{}", self.ty(ty))).unwrap_or_default()
    }

    pub fn path(&self, path: &Path) -> String {
        (self.name)(path.id) + &self.args(path.args.as_deref())
    }

    pub fn function(
        &self,
        header: &FunctionHeader,
        name: &str,
        signature: &FunctionSignature,
    ) -> String {
        let qualifiers = [
            word(header.is_const, "const "),
            word(header.is_async, "async "),
            word(header.is_unsafe, "unsafe "),
        ];
        let inputs = signature
            .inputs
            .iter()
            .map(|(name, ty)| format!("{}{}", word(name == "self", "self: "), self.ty(ty)));
        format!(
            "{}fn{name}({}){}",
            qualifiers.concat(),
            list(inputs),
            self.after(" -> ", signature.output.as_ref())
        )
    }

    /// The parameters and then the `where` clauses, in one pair of angle brackets.
    pub fn generics(&self, generics: &Generics) -> String {
        let params = generics.params.iter().filter_map(|param| {
            let constraints = match &param.kind {
                GenericParamDefKind::Type { is_synthetic: true, .. } => return None,
                GenericParamDefKind::Type { bounds, default, .. } => {
                    self.bounded(bounds) + &self.after(" = ", default.as_ref())
                }
                GenericParamDefKind::Lifetime { outlives } => {
                    outlives.iter().map(|other| format!(": {other}")).collect()
                }
                GenericParamDefKind::Const { type_, .. } => self.after(": const ", Some(type_)),
            };
            Some(format!("{}{constraints}", param.name))
        });

        // For auto traits, their order follows that of private fields.
        let mut clauses: Vec<String> =
            generics.where_predicates.iter().map(|clause| self.clause(clause)).collect();
        clauses.sort();
        angled(params.chain(clauses))
    }

    /// Bounds after a colon, or nothing.
    pub fn bounded(&self, bounds: &[GenericBound]) -> String {
        format!("{}{}", word(!bounds.is_empty(), ": "), self.bounds(bounds))
    }

    fn clause(&self, clause: &WherePredicate) -> String {
        match clause {
            WherePredicate::BoundPredicate { type_, bounds, .. } => {
                self.ty(type_) + &self.bounded(bounds)
            }
            WherePredicate::LifetimePredicate { lifetime, outlives } => {
                format!("{lifetime}: {}", outlives.join(" + "))
            }
            WherePredicate::EqPredicate { lhs, rhs } => {
                format!("{} = {}", self.ty(lhs), self.term(rhs))
            }
        }
    }

    fn bounds(&self, bounds: &[GenericBound]) -> String {
        use PreciseCapturingArg::{Lifetime, Param};

        sum(bounds.iter().map(|bound| match bound {
            GenericBound::TraitBound { trait_, modifier, .. } => format!(
                "{}{}",
                word(*modifier == TraitBoundModifier::Maybe, "?"),
                self.path(trait_)
            ),
            GenericBound::Outlives(lifetime) => lifetime.clone(),
            GenericBound::Use(captured) => format!(
                "use<{}>",
                list(captured.iter().map(|(Lifetime(name) | Param(name))| name.clone()))
            ),
        }))
    }

    fn args(&self, args: Option<&GenericArgs>) -> String {
        match args {
            None | Some(GenericArgs::ReturnTypeNotation) => String::new(),
            Some(GenericArgs::Parenthesized { inputs, output }) => {
                format!("({}){}", self.types(inputs), self.after(" -> ", output.as_ref()))
            }
            Some(GenericArgs::AngleBracketed { args, constraints }) => {
                let args = args.iter().map(|arg| match arg {
                    GenericArg::Lifetime(name) => name.clone(),
                    GenericArg::Type(ty) => self.ty(ty),
                    GenericArg::Const(constant) => constant.expr.clone(),
                    GenericArg::Infer => "_".into(),
                });
                angled(args.chain(constraints.iter().map(|constraint| self.constraint(constraint))))
            }
        }
    }

    fn constraint(
        &self,
        AssocItemConstraint { name, binding, .. }: &AssocItemConstraint,
    ) -> String {
        match binding {
            AssocItemConstraintKind::Equality(term) => format!("{name} = {}", self.term(term)),
            AssocItemConstraintKind::Constraint(bounds) => {
                format!("{name}{}", self.bounded(bounds))
            }
        }
    }

    fn term(&self, term: &Term) -> String {
        match term {
            Term::Type(ty) => self.ty(ty),
            Term::Constant(constant) => constant.expr.clone(),
        }
    }

    fn types(&self, types: &[Type]) -> String {
        list(types.iter().map(|ty| self.ty(ty)))
    }
}

/// Texts with commas between them.
pub fn list(texts: impl Iterator<Item = String>) -> String {
    texts.collect::<Vec<_>>().join(", ")
}

/// Bounds, whose order does not matter.
fn sum(bounds: impl Iterator<Item = String>) -> String {
    let mut bounds: Vec<String> = bounds.collect();
    bounds.sort();
    bounds.join(" + ")
}

fn angled(texts: impl Iterator<Item = String>) -> String {
    let inside = list(texts);
    if inside.is_empty() { inside } else { format!("<{inside}>") }
}

fn word(is_present: bool, word: &str) -> &str {
    if is_present { word } else { "" }
}

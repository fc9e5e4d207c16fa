//! The properties and planted bugs of a released pattern, as those of the extended one.

use super::declaration::{Lists, start, table};
use super::{Either, Extended, Extensible};
use crate::Pattern;
use crate::bugs::{Bug, Mutation, Planted};
use crate::declare::{AlwaysCheck, Check, Property};
use crate::scope::Scope;

/// A function that calls another, which a pattern finds in a constant, on the released pattern and its cluster.
macro_rules! lifted {
    ($source:expr, $found:pat => $function:ident($($audit:ident)?; $($more:ident)?)) => {
        |it: &Extended<P>, $($audit,)? cluster $(, $more)?| {
            let $found = $source else { unreachable!("the table is made of the same constant") };
            it.check(cluster, |it, cluster| $function(it, $($audit,)? cluster $(, $more)?))
        }
    };
}

/// The same for a clause that may be missing.
macro_rules! optional {
    ($source:expr => $($arguments:tt)+) => {
        match $source {
            Some(_) => Some(lifted!($source, Some(function) => function($($arguments)+))),
            None => None,
        }
    };
}

impl<P: Extensible> Lists<P> {
    const PROPERTY_TABLE: &'static [Property<Extended<P>>] = &table!(property);
    const SCOPE_TABLE: &'static [Scope<Extended<P>>] = &table!(scope);

    pub(super) const PROPERTIES: &'static [Property<Extended<P>>] =
        start(Self::PROPERTY_TABLE, P::PROPERTIES.len());
    pub(super) const SCOPES: &'static [Scope<Extended<P>>] =
        start(Self::SCOPE_TABLE, P::SCOPES.len());
}

const fn property<P: Extensible, const I: usize>() -> Property<Extended<P>> {
    if I >= P::PROPERTIES.len() {
        return property::<P, 0>();
    }
    let check = match P::PROPERTIES[I].check {
        Check::Always(_) => {
            Check::Always(lifted!(P::PROPERTIES[I].check, Check::Always(it) => it(audit; node)))
        }
        Check::Eventually { .. } => Check::Eventually {
            happened: lifted!(P::PROPERTIES[I].check, Check::Eventually { happened, .. } => happened(audit;)),
            awaited: lifted!(P::PROPERTIES[I].check, Check::Eventually { awaited, .. } => awaited(audit;)),
            within: lifted!(P::PROPERTIES[I].check, Check::Eventually { within, .. } => within(;)),
        },
        Check::History(checker) => Check::History(checker),
    };
    let until: Option<AlwaysCheck<Extended<P>>> = optional!(P::PROPERTIES[I].until => audit; node);
    Property { heading: P::PROPERTIES[I].heading, until, check }
}

const fn scope<P: Extensible, const I: usize>() -> Scope<Extended<P>> {
    if I >= P::SCOPES.len() {
        return Scope::ALL;
    }
    let released = &P::SCOPES[I];
    let mut scope = Scope {
        despite: optional!(P::SCOPES[I].despite => audit;),
        undecided: optional!(P::SCOPES[I].undecided => audit;),
        owes: optional!(P::SCOPES[I].owes => audit;),
        lost_if: optional!(P::SCOPES[I].lost_if => audit; node),
        limitation_if: optional!(P::SCOPES[I].limitation_if => audit;),
        after_crashes: released.after_crashes,
        ..Scope::ALL
    };
    if let Some(reason) = released.restriction() {
        scope = scope.only_if(reason, |it| P::SCOPES[I].applies(&it.released, it.erased()));
    }
    if released.assumes.is_some() || released.assumes_with.is_some() {
        scope =
            scope.assumes(|it, network| P::SCOPES[I].assumed(&it.released, it.erased(), network));
    }
    if let Some((reason, _)) = released.subject {
        scope = scope
            .exercised_when(lifted!(P::SCOPES[I].subject, Some((_, occurs)) => occurs(audit; node)))
            .until_then(reason);
    }
    if released.work.is_some() {
        scope = scope.work(
            lifted!(P::SCOPES[I].work, Some((keys, _)) => keys(audit;)),
            lifted!(P::SCOPES[I].work, Some((_, sentence)) => sentence(audit; index)),
        );
    }
    scope
}

impl<P: Extensible + Planted> Lists<P> {
    const BUG_TABLE: &'static [Bug<Extended<P>>] = &table!(bug);
}

impl<P: Extensible + Planted> Planted for Extended<P> {
    const BUGS: &'static [Bug<Self>] = start(Lists::<P>::BUG_TABLE, P::BUGS.len());
}

const fn bug<P: Extensible + Planted, const I: usize>() -> Bug<Extended<P>> {
    if I >= P::BUGS.len() {
        return bug::<P, 0>();
    }
    let mutation = match P::BUGS[I].mutation {
        Mutation::Params(_) | Mutation::Options(_) => {
            Mutation::Params(|it: &mut Extended<P>| match P::BUGS[I].mutation {
                Mutation::Params(change) => change(&mut it.released),
                Mutation::Options(change) => change(&mut it.options),
                _ => {}
            })
        }
        Mutation::Message(_) => {
            Mutation::Message(|it: &Extended<P>, node, disk, (from, message), cx| {
                match (&P::BUGS[I].mutation, message) {
                    (Mutation::Message(handler), Either::Released(message)) => {
                        it.handle(cx, |it, cx| handler(it, node, disk, (from, message), cx));
                    }
                    (_, message) => it.on_message(node, disk, from, message, cx),
                }
            })
        }
        Mutation::Timer(_) => Mutation::Timer(|it: &Extended<P>, node, disk, timer, cx| {
            match (&P::BUGS[I].mutation, timer) {
                (Mutation::Timer(handler), Either::Released(timer)) => {
                    it.handle(cx, |it, cx| handler(it, node, disk, timer, cx));
                }
                (_, timer) => it.on_timer(node, disk, timer, cx),
            }
        }),
        Mutation::After(_) => Mutation::After(|it: &Extended<P>, node, disk, (), cx| {
            if let Mutation::After(spoil) = P::BUGS[I].mutation {
                it.handle(cx, |it, cx| spoil(it, node, disk, (), cx));
            }
        }),
    };
    let Bug { property, what, scenario, .. } = P::BUGS[I];
    Bug { property, what, scenario, mutation }
}

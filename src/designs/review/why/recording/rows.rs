//! The writes of stores, and the facts of requests.

use kernel::order::by_key;
use kernel::time::Time;
use pattern::telemetry::Effect;

use super::{MarkRef, Run};
use crate::why::evidence::BlockId;
use crate::why::traces::Trace;

/// An acknowledged write of a row of a store that a promise is about.
#[derive(Clone, Copy)]
pub struct Write<'a> {
    pub effect: MarkRef<'a>,
    pub key: u32,
    pub version: u64,
    /// By how much it changes the value.
    pub change: i64,
}

/// An occurrence of a fact.
#[derive(Clone, Copy)]
pub struct Fact<'a> {
    pub effect: MarkRef<'a>,
    pub amount: i64,
}

impl Write<'_> {
    pub fn at(self) -> Time {
        self.effect.mark.at
    }

    pub fn is_of(self, trace: &Trace) -> bool {
        std::ptr::eq(self.effect.trace, trace)
    }
}

impl<'a> Run<'a> {
    /// The writes of a store until a time, in order. A new primary may report one again.
    pub fn writes(&self, store: BlockId, until: Time) -> Vec<Write<'a>> {
        let write = |effect: MarkRef<'a>| match effect.mark.effect {
            Effect::Wrote { key, version, before, after }
                if effect.mark.at <= until && self.system.block_of(effect.mark.node) == store =>
            {
                Some(Write { effect, key, version, change: after.wrapping_sub(before) })
            }
            _ => None,
        };

        let mut writes: Vec<Write> =
            self.traces.all().flat_map(MarkRef::all).filter_map(write).collect();
        by_key(&mut writes, |write| write.at().0);
        writes
    }

    /// The occurrences of a fact for a request until a time.
    pub fn facts(&self, trace: &'a Trace, fact: &str, until: Time) -> Vec<Fact<'a>> {
        let occurrence = |effect: MarkRef<'a>| match &effect.mark.effect {
            Effect::Fact { name, amount } if name == fact && effect.mark.at <= until => {
                Some(Fact { effect, amount: *amount })
            }
            _ => None,
        };
        MarkRef::all(trace).filter_map(occurrence).collect()
    }
}

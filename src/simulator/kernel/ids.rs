//! Identifiers of the things in a run: nodes, messages, records, operations, spans and seeds.
//!
//! All are small integers with the same meaning on every machine. A message is identified by its
//! link and its number on that link, so an unrelated fault does not change its identifier.

use std::fmt;
use std::str::FromStr;
use std::sync::Arc;

/// A node, by its index.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct NodeId(pub u16);

impl NodeId {
    /// The index in a table of all nodes.
    pub fn index(self) -> usize {
        usize::from(self.0)
    }
}

/// A message: the `nth` one that `from` sent to `to`, beginning with 1, and the number of the copy.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct MessageId {
    /// The sender.
    pub from: NodeId,
    /// The receiver.
    pub to: NodeId,
    /// The number on this directed link, beginning with 1.
    pub nth: u32,
    /// 0 for the original, and higher numbers for copies.
    pub copy: u8,
}

/// A record, by its index in the run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct RecordId(pub u32);

impl RecordId {
    /// The cause of events that nothing in the run caused, such as initial boots and actions.
    pub const NONE: RecordId = RecordId(u32::MAX);

    /// The index in the list of all records.
    pub fn index(self) -> usize {
        self.0 as usize
    }
}

/// An operation of a client, numbered in the order of their beginnings.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct OpId(pub u32);

/// A span, numbered in the order of their beginnings.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct SpanId(pub u32);

/// The numbers of the next operation and the next span.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Numbers {
    /// The next operation.
    pub operations: u32,
    /// The next span.
    pub spans: u32,
}

/// The seed of all random numbers in a run. It is written in base 36: `k3f9`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Seed(pub u64);

impl fmt::Display for Seed {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut digits = Vec::new();
        let mut rest = self.0;
        loop {
            digits.push(char::from_digit((rest % 36) as u32, 36).unwrap_or('0'));
            rest /= 36;
            if rest == 0 {
                break;
            }
        }
        digits.iter().rev().try_for_each(|digit| write!(f, "{digit}"))
    }
}

impl FromStr for Seed {
    type Err = String;
    fn from_str(text: &str) -> Result<Seed, String> {
        let lower = text.bytes().all(|b| b.is_ascii_digit() || b.is_ascii_lowercase());
        match u64::from_str_radix(text, 36) {
            Ok(seed) if lower => Ok(Seed(seed)),
            _ => {
                let most = Seed(u64::MAX);
                Err(format!("“{text}” is not a seed: use 0-9 and a-z, like k3f9, up to {most}"))
            }
        }
    }
}

/// The names of all nodes, by id. They are shared, because every frame contains them.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Names(pub Vec<Arc<str>>);

impl Names {
    /// The name of a node, such as `n0`.
    pub fn of(&self, id: NodeId) -> &str {
        self.0.get(id.index()).map_or("?", |name| name)
    }

    /// The node with this name.
    pub fn find(&self, name: &str) -> Option<NodeId> {
        let slowly = || self.0.iter().position(|known| **known == *name);
        self.find_numbered(name).or_else(|| slowly().map(|index| NodeId(index as u16)))
    }

    /// Finds a node quickly if the names of each role are numbered consecutively: the first one of a role
    /// leads directly to the others, and a binary search finds the next role. It can miss other names.
    fn find_numbered(&self, name: &str) -> Option<NodeId> {
        let (prefix, number) = numbered(name)?;
        let mut first = 0;
        while let Some((role, start)) = self.0.get(first).and_then(|name| numbered(name)) {
            let is = |index: usize, number: usize| {
                self.0.get(index).and_then(|name| numbered(name)) == Some((role, number))
            };
            let place = number.checked_sub(start).and_then(|steps| steps.checked_add(first));
            if let Some(place) = place.filter(|place| role == prefix && is(*place, number)) {
                return Some(NodeId(place as u16));
            }
            let (mut low, mut high) = (first + 1, self.0.len());
            while low < high {
                let middle = low.midpoint(high);
                match is(middle, start.wrapping_add(middle - first)) {
                    true => low = middle + 1,
                    false => high = middle,
                }
            }
            first = low;
        }
        None
    }

    /// All nodes.
    pub fn ids(&self) -> impl Iterator<Item = NodeId> + use<> {
        (0..self.0.len() as u16).map(NodeId)
    }
}

/// Splits a name into letters and a number, if it is a valid name of a node.
fn numbered(name: &str) -> Option<(&str, usize)> {
    let digits = name.bytes().rev().take_while(u8::is_ascii_digit).count();
    let (letters, number) = name.split_at(name.len() - digits);
    let plain = number.len() == 1 || !number.starts_with('0');
    Some((letters, number.parse().ok().filter(|_| plain)?))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn nodes_are_found_by_name() {
        let role = |prefix: &'static str, count| (0..count).map(move |n| format!("{prefix}{n}"));
        let all = role("n", 1_000).chain(role("c", 1)).chain(role("gw", 12));
        let names = Names(all.map(Arc::from).collect());
        assert!(names.ids().all(|id| names.find(names.of(id)) == Some(id)));
        for name in ["", "n", "n1000", "n01", "c1", "g0", "gw12", "9", "n-1", "N0", "ä3"] {
            assert_eq!(names.find(name), None, "{name}");
        }
    }

    #[test]
    fn names_that_users_chose_are_found_in_any_order() {
        let all = "svc1 s3 svc3 svc4 a0 svc2 api-v2 api-v2-0 api-v2-1 orders_db PaymentService \
                   x18446744073709551615 x007";
        let mut all: Vec<Arc<str>> = all.split(' ').map(Arc::from).collect();
        for _ in 0..all.len() {
            all.rotate_left(1);
            let names = Names(all.clone());
            assert!(names.ids().all(|id| names.find(names.of(id)) == Some(id)), "{all:?}");
            assert_eq!(names.find("svc18446744073709551615"), None);
        }
    }

    #[test]
    fn seeds_print_in_base_36_and_read_back() {
        for seed in [0, 1, 35, 36, 942_373, u64::MAX] {
            assert_eq!(Seed(seed).to_string().parse(), Ok(Seed(seed)));
        }
        assert_eq!("k3f9".parse::<Seed>().map(|seed| seed.to_string()), Ok("k3f9".into()));
        assert_eq!("00000000000007".parse(), Ok(Seed(7)));
        for text in ["", "K3", "-1", "+1", "3w5e11264sgsg", "a b"] {
            assert!(text.parse::<Seed>().is_err(), "{text}");
        }
    }
}

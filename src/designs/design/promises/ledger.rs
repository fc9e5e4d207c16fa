//! What the monitors keep for each request: a sum in one byte, and deadlines.

use std::collections::{BTreeMap, VecDeque};

use common::unhashed::Unhashed;
use kernel::ids::{NodeId, RecordId};
use kernel::time::{Duration, Time};
use kernel::verdicts::{CheckFailure, Verdict};
use pattern::statistics::Damage;

use super::Occasion;

/// The number of requests of a page.
const PAGE: usize = 256;

/// A number for each request, at first 0. A redelivery can repeat a fact at any later time, so none is forgotten.
#[derive(Clone, Debug, Default, Hash)]
pub struct Ledger {
    /// For each request, the index of its number in the palette plus one.
    pages: BTreeMap<u32, Box<[u8; PAGE]>>,
    palette: Vec<i64>,
    /// The numbers for which the palette has no room.
    others: BTreeMap<u32, i64>,
}

impl Ledger {
    pub fn get(&self, request: u32) -> i64 {
        let page = self.pages.get(&(request / PAGE as u32));
        match page.map_or(0, |page| page[request as usize % PAGE]) {
            0 => 0,
            u8::MAX => self.others.get(&request).copied().unwrap_or(0),
            index => self.palette[usize::from(index - 1)],
        }
    }

    pub fn set(&mut self, request: u32, number: i64) {
        let known = self.palette.iter().position(|it| *it == number);
        let index = known.unwrap_or(self.palette.len()) + 1;
        if known.is_none() && index < usize::from(u8::MAX) {
            self.palette.push(number);
        }
        if index == usize::from(u8::MAX) {
            self.others.insert(request, number);
        }
        let page = self.pages.entry(request / PAGE as u32).or_insert_with(|| Box::new([0; PAGE]));
        page[request as usize % PAGE] = index as u8;
    }

    pub fn size(&self) -> u64 {
        (PAGE as u64 + 30) * self.pages.len() as u64 + 24 * self.others.len() as u64
    }
}

/// Things that have to be settled some time after they began.
#[derive(Clone, Debug, Default, Hash)]
pub struct Deadlines {
    /// What is not settled, with the serial number of its deadline.
    open: BTreeMap<u32, u32>,
    /// In order, with those that were met.
    queue: VecDeque<Deadline>,
    serial: u32,
    /// Whether the checker has a timer for the first.
    is_armed: bool,
}

/// When something has to be settled, and where it began.
#[derive(Clone, Copy, Debug, Hash)]
pub struct Deadline {
    pub subject: u32,
    pub node: NodeId,
    serial: u32,
    at: Time,
    record: Unhashed<RecordId>,
}

impl Deadlines {
    /// Starts the time for a subject, unless that runs already.
    pub fn start(&mut self, subject: u32, within: Duration, at: &Occasion) {
        if !self.open.contains_key(&subject) {
            self.serial = self.serial.wrapping_add(1);
            self.open.insert(subject, self.serial);
            let (serial, record) = (self.serial, Unhashed(at.cluster.record));
            self.queue.push_back(Deadline {
                subject,
                node: at.node,
                serial,
                at: at.cluster.now + within,
                record,
            });
        }
    }

    pub fn settle(&mut self, subject: u32) {
        self.open.remove(&subject);
    }

    /// The subject that has been open for longest, and since when, if each has this much time.
    pub fn oldest(&self, within: Duration) -> Option<(u32, Time)> {
        // Each check drops those at the front that were met.
        self.queue.front().map(|first| (first.subject, first.at - within))
    }

    /// Counts the deadlines that were missed. Their subjects stay open, so that none is counted twice.
    pub fn count_missed(&mut self, kind: &'static Damage, at: &Occasion) {
        while let Some(past) = self.queue.pop_front_if(|first| at.is_past(first.at)) {
            if self.open.get(&past.subject) == Some(&past.serial) {
                at.damage_to(past.subject, past.node, kind);
            }
        }
    }

    /// Fails if a deadline has passed, and otherwise asks to be called at the next one.
    pub fn check(&mut self, at: &Occasion, reason: impl FnOnce(Deadline) -> String) -> Verdict {
        while self.queue.pop_front_if(|it| self.open.get(&it.subject) != Some(&it.serial)).is_some()
        {
        }
        self.is_armed &= !at.cluster.is_deadline();
        match self.queue.front().copied() {
            Some(first) if at.cluster.is_deadline() && first.at <= at.cluster.now => {
                at.blame_request(first.subject);
                return Err(CheckFailure { why: reason(first), blame: vec![first.record.0] });
            }
            Some(first) if !std::mem::replace(&mut self.is_armed, true) => {
                at.cluster.check_at(first.at)
            }
            _ => {}
        }
        Ok(())
    }

    pub fn size(&self) -> u64 {
        16 * self.open.len() as u64 + 24 * self.queue.len() as u64
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_ledger_keeps_any_numbers_also_beyond_its_palette() {
        let mut ledger = Ledger::default();
        let number = |request: u32| i64::from(request % 1_000) * 7 - 300;
        (0..5_000).for_each(|request| ledger.set(request * 3, 1));
        (0..5_000).for_each(|request| ledger.set(request * 3, number(request)));
        assert!((0..5_000).all(|request| ledger.get(request * 3) == number(request)));
        assert_eq!((ledger.get(1), ledger.get(u32::MAX)), (0, 0));
    }
}

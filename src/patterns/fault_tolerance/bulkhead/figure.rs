//! The figure of a bulkhead: the shop's pools with their queues, and the responses to each kind of request.

pub(super) use crate::shared::blocking::figure::ThreadPools;

impl crate::shared::blocking::figure::Shown for super::Bulkhead {
    const LETTERS: &'static [&'static str] = &["P", "I", "N"];

    fn services_shown(&self) -> u16 {
        1
    }
}

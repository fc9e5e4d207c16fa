//! The figure of a cascade: the pools of all three services with their queues, and the responses to pages and orders.

pub(super) use crate::shared::blocking::figure::ThreadPools;

impl crate::shared::blocking::figure::Shown for super::CascadingFailure {
    const LETTERS: &'static [&'static str] = &["P", "O"];

    fn services_shown(&self) -> u16 {
        3
    }
}

//! What a tool works with.

use super::arguments::Arguments;
use operations::parallel;

/// What a tool is given.
#[derive(Clone, Copy)]
pub struct Call<'a> {
    pub arguments: &'a Arguments,
    /// The address of the page, for links.
    pub base: &'a str,
}

/// The threads of a search. Each holds a run, so more would make the memory limit depend on the machine.
pub fn threads() -> usize {
    parallel::cores().min(4)
}

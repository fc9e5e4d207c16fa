//! The patterns that are measured. With `catalogue::ALL`, the linker would optimise all patterns again for each
//! benchmark, which takes minutes.
// Each benchmark uses one of them.
#![allow(dead_code)]

use consensus::raft::Raft;
use run::entry::Entry;

pub const RAFT: &Entry = &Entry::of::<Raft>();

pub const DESIGN: &Entry = &Entry::of::<design::Design>();

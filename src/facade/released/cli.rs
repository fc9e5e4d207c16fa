//! The released names of the crate `cli`.

pub use ::cli::{Io, main, main_with, run, silence_panics};
pub mod report {
    pub use ::cli::report::{
        ending, idle, is_violated, kind, named_result, named_status, result, status,
    };
}

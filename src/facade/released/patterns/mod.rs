//! The released names of the crate `patterns`.

pub mod common;
mod consensus;
mod consistency;
mod coordination;
mod fault_tolerance;
mod messaging;
mod scalability;
mod transactions;

pub use self::consensus::*;
pub use self::consistency::*;
pub use self::coordination::*;
pub use self::fault_tolerance::*;
pub use self::messaging::*;
pub use self::scalability::*;
pub use self::transactions::*;

//! What breaks a design: single faults and pairs against its promises.
//!
//! A [`Survey`] runs the design without any fault. From it, a [`Plan`] lists the faults, and runs each under a few
//! seeds. A [`Table`] collects the results, in any order.

mod fault;
mod forecast;
mod plan;
mod survey;
mod table;
#[cfg(test)]
mod tests;

pub use fault::{Fault, Mode, Scope, Target};
pub use forecast::{Forecast, Traffic};
pub use plan::{PAIRS_MAX, Plan};
pub use survey::{OUTAGE, Options, Run, Survey, workload};
pub use table::{Cell, Outcome, Row, Table};

//! What breaks a design: single faults and pairs against its promises.
//!
//! A [`Survey`] runs the design without any fault. From it, a [`Plan`] lists the faults, and runs each
//! under a few seeds. While it does, `meter` measures the requests that fail or are late and the parts that suffer, and
//! `toll` collects the damage to data. A [`Table`] collects the results, in any order.

mod aim;
mod align;
mod correspondence;
mod derive;
#[cfg(test)]
mod derived_tests;
mod fault;
mod forecast;
mod meter;
mod plan;
mod protections;
mod run;
mod runner;
mod seeds;
mod size;
mod staging;
mod stories;
mod surge;
mod survey;
mod table;
#[cfg(test)]
pub(crate) mod tests;
pub(crate) mod timers;
mod toll;
mod twins;
mod variant;
mod warm;

pub use self::run::Run;
pub(crate) use self::run::{Damaged, Flaw};
pub use align::Damage;
pub(crate) use correspondence::Correspondence;
pub use fault::{Fault, Length, Mode, Scope, Target, Timer};
pub use forecast::{Forecast, Traffic};
pub use plan::{PAIRS_MAX, Plan};
pub use protections::{PROTECTIONS, Protection};
pub use size::Size;
pub use survey::{OUTAGE, Options, Survey, workload};
pub use table::{Cell, Outcome, Row, Table};

pub(crate) use derive::is_about_data;
pub(crate) use fault::LONGEST;
pub(crate) use meter::{Impact, Strain, failures};
pub(crate) use survey::input_of;
pub(crate) use toll::Lapse;

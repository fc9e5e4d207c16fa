//! Faultline runs distributed-system patterns as real protocols on a deterministic simulator.
//!
//! # Run a scenario
//!
//! A [`Scenario`] says which pattern runs, with which parameters, and what happens to its nodes and its
//! network. Its [`Simulation`] has a cursor that can move to any time.
//!
//! ```
//! use faultline::{NodeStatus, Scenario};
//!
//! let scenario: Scenario = "
//! faultline 1
//! pattern raft nodes=3 clients=0
//! at 1s crash n0
//! until 3s
//! ".parse()?;
//! let run = scenario.run()?;
//!
//! assert_eq!(run.node("n0")?.status, NodeStatus::Down);
//! assert!(run.nodes().iter().any(|node| node.state == Some("Leader")));
//! assert!(scenario.check()?.passed);
//! // The same scenario gives the same events on every machine.
//! assert_eq!(run.digest(), scenario.run()?.digest());
//! # Ok::<(), faultline::Error>(())
//! ```
//!
//! # Look for violations
//!
//! A [`Search`] adds random faults, and an [`Exploration`] visits every state of a small cluster. Both return a
//! [`Counterexample`], which is a scenario again.
//!
//! ```
//! use faultline::{Scenario, Search};
//!
//! let mut scenario: Scenario = "faultline 1\npattern raft nodes=3".parse()?;
//! scenario.set_safeguard("up-to-date-check", false)?;
//!
//! let found = Search::new(&scenario).run()?.counterexample.expect("Raft needs that check");
//! println!("{}\n{}", found.message, found.scenario.to_link()?);
//! # Ok::<(), faultline::Error>(())
//! ```
//!
//! # Review a design
//!
//! A [`Review`] finds the faults that break the promises of a design. Each broken promise comes with a scenario, which
//! [`Why`] explains and [`Fix`] repairs.
//!
//! ```
//! use faultline::{Fix, Review, Scenario, Why};
//!
//! let design: Scenario = "
//! faultline 3
//! pattern design
//! load users open 10/s
//!   do api.checkout
//! service api replicas=2
//!   on checkout: pay.charge
//! service pay
//!   on charge: work 5ms; fact charged
//! edge api -> pay timeout=200ms retry=2
//! promise charged at most once
//! ".parse()?;
//!
//! let review = Review::new(&design).seeds(0..1).run()?;
//! let lossy = review.experiments.iter().find(|tried| tried.faults == ["api -> pay failing"]);
//! let broken = &lossy.expect("each edge fails in turn").broken[0];
//!
//! for explanation in Why::new(&broken.scenario).run()?.explanations {
//!     println!("{}, because {}", explanation.message, explanation.cause);
//! }
//!
//! let repairs = Fix::new(&broken.scenario).runs(5).run()?.repairs;
//! println!("{}: {}", repairs[0].title, repairs[0].changes.join("; "));
//! assert!(repairs[0].scenario.run()?.violations().is_empty());
//! # Ok::<(), faultline::Error>(())
//! ```
//!
//! # Write a pattern
//!
//! [`prelude`] has what a pattern needs, and [`testing`] the tests that it must pass. Add it to a
//! [`Catalogue`], and [`command_line`] runs every command with it. `examples/own-pattern` in the repository is
//! a complete project.

mod facade;

pub use facade::check::CheckReport;
pub use facade::error::Error;
pub use facade::fix::{Fix, FixReport, Repair};
pub use facade::review::{BrokenPromise, Experiment, Finding, Review, ReviewReport};
pub use facade::scenario::Scenario;
pub use facade::search::{Counterexample, Exploration, ExplorationReport, Search, SearchReport};
pub use facade::simulation::{NodeState, Simulation};
pub use facade::why::{CausalStep, Explanation, Why, WhyReport};

#[doc(inline)]
pub use {
    catalogue::Catalogue,
    cli::run as command_line,
    explore::coverage::{Coverage, Unchecked},
    kernel::REVISION as ENGINE,
    kernel::host::Status as NodeStatus,
    kernel::ids::NodeId,
    kernel::narrate::Line,
    kernel::time::{Duration, Time},
    kernel::verdicts::Violation,
    pattern::fault::Fault,
    pattern::statistics::{Histogram, Level, Statistics},
    run::assessment::{Assessment, PropertyResult},
    run::exploration::Budget,
    run::frame::PropertyFrame,
    scenario::ScriptError as ParseError,
    scenario::link::LinkError,
};

/// What a pattern needs: `use faultline::prelude::*;`, and implement [`Pattern`](prelude::Pattern).
pub mod prelude {
    #[doc(inline)]
    pub use pattern::prelude::{
        Arrangement, Check, Cluster, Context, Cx, Duration, Fault, Info, InputKind, InputSpec,
        MessageView, Network, NodeId, NodeView, Outline, ParamSpec, Pattern, Ppm, Property,
        RecordId, Role, Room, Safeguard, Scope, StoryPanel, Time, Tone, Unused, Verdict, charts,
        choices, collect, inputs, join, kinds, longer, messages, metrics, ms, params, percent,
        properties, roles, secs, states, timers, wiring,
    };
}

/// The tests that every pattern must pass, and the bugs to plant for them.
///
/// ```text
/// #[test]
/// fn it_conforms() -> Result<(), Failures> {
///     Conformance::of::<TokenRing>().notes(include_str!("notes.txt")).check_all()
/// }
/// ```
pub mod testing {
    #[doc(inline)]
    pub use {
        conformance::{Check, Conformance, Failures},
        pattern::bugs::{Bug, Mutation, Planted},
    };
}

/// Makes a design of Compose files, Kubernetes manifests, Mermaid diagrams or traces, as `faultline import` does.
pub mod import {
    #[doc(inline)]
    pub use ::import::{ArrowKind, Connection, File, Kind, Options, Part, Report, import_files};
}

//! Exploration: visits every state that a small cluster can reach, breadth first.
//!
//! A random search tries long runs of a large cluster, and can always miss a violation. An
//! exploration takes a small cluster through *every* order in which messages arrive, timers expire
//! and nodes crash, up to a number of steps. If it finds no violation, there is none within that
//! number of steps, except for the limitations described in [`fingerprint`] and [`cluster`].
//!
//! [`model`] defines what can be explored: states, and the steps between them. [`breadth_first`]
//! explores a model and reports the same as TLC: distinct states, generated states, depth, and a
//! shortest path to a violation. [`cluster`] makes a model of any pattern, whose states are
//! [`configuration`]s; [`any_cluster`] has the steps between them. `replay` turns a path into a run of the kernel.
//! [`coverage`] says what an exploration has left out.
//!
//! This crate runs natively only. The result does not depend on the number of threads.
//!
//! **Exploration ignores time**, and shares only handlers and checks with the kernel; a test runs the same steps in
//! both. What checks remember is part of a state. Data that cannot change the future is stored but not hashed, so each
//! path can be replayed.
#![deny(clippy::disallowed_types, clippy::disallowed_methods, clippy::float_arithmetic)]

pub mod any_cluster;
mod any_configuration;
pub mod breadth_first;
pub mod cluster;
pub mod configuration;
pub mod coverage;
pub mod fingerprint;
pub mod model;
mod predecessors;
mod replay;
mod terms;
mod visited;

use any_cluster::AnyCluster;
use breadth_first::StopReason;
use cluster::ClusterModel;
use coverage::Coverage;
use pattern::Pattern;
use replay::Start;
use run::Run;
use run::entry::{Setup, configure};
use run::exploration::{Bounds, Exploration, ExplorationEnd, ExplorationOptions, Progress};

/// Explores all states that a setup can reach within a budget, and says what the result covers. `watch` gets the progress
/// after each level. The error says what is wrong with the setup.
pub fn explore<P: Pattern>(
    setup: &Setup,
    question: &ExplorationOptions,
    watch: &mut dyn FnMut(Progress),
) -> Result<(Exploration, Coverage), String> {
    let cluster = AnyCluster::of(ClusterModel::<P>::new(setup, question)?);
    let start: Start = |setup| Run::start(configure::<P>(setup)?, setup);
    explore_cluster(&cluster, start, setup, question.bounds, watch)
}

fn explore_cluster(
    cluster: &AnyCluster,
    start: Start,
    setup: &Setup,
    bounds: Bounds,
    watch: &mut dyn FnMut(Progress),
) -> Result<(Exploration, Coverage), String> {
    let terms = cluster.0.terms();
    let explored = breadth_first::explore(cluster, bounds, |progress| {
        terms.probe.after_level(progress);
        watch(progress);
    });
    let verdict = match explored.ending {
        StopReason::Exhausted => ExplorationEnd::Exhausted,
        StopReason::StepLimit => ExplorationEnd::StepLimit,
        StopReason::StateLimit => ExplorationEnd::StateLimit,
        StopReason::Violated(found) => {
            let reason = found.state.broken.map_or(String::new(), |broken| broken.1.clone());
            let actions: Vec<_> = found.steps.iter().map(|step| cluster.action(*step)).collect();
            let violation = replay::violation(start, setup, &actions, found.property, reason)?;
            ExplorationEnd::Violated(Box::new(violation))
        }
    };
    let odds = fingerprint::odds(explored.progress.distinct);
    let coverage = terms.coverage(&|index| cluster.0.unchecked(index));
    Ok((Exploration { progress: explored.progress, odds, verdict }, coverage))
}

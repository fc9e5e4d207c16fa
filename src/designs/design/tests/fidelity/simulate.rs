//! Runs the design of an experiment, and observes its requests as the harness does.

use std::collections::BTreeMap;

use kernel::time::Time;
use pattern::telemetry::{Event, Source};

use super::experiment::Experiment;
use super::summary::{Observed, Request};
use crate::tests::outcome::parse;

/// A job that is not finished this many seconds after the load has failed, as in the harness.
const GRACE: u64 = 10;

pub fn run(experiment: &Experiment, seed: u64) -> Observed {
    let text = experiment.scenario(seed);
    let scenario = parse(&text).unwrap_or_else(|error| panic!("{error}\n{text}"));
    let sim = scenario.start().expect("it starts");
    let users = sim.names().find("users").expect("the design has this load");
    // A published job lasts until a consumer has finished it.
    let has_jobs = scenario.setup.statements.iter().any(|line| line.starts_with("broker "));
    let end =
        if has_jobs { Time((experiment.seconds + GRACE) * 1_000_000) } else { scenario.until };

    let mut requests = BTreeMap::new();
    let mut request_of_span = BTreeMap::new();
    let mut loses_writes = false;
    let mut replay = sim.replay(Time::ZERO).expect("designs can be traced");
    replay.advance(end, u32::MAX, &mut |at, node, event| match event {
        Event::Received { span, request: Some(id), source, .. } => {
            if node == users {
                let sent = seconds(at);
                requests
                    .insert(id, Request { sent, latency: seconds(end) - sent, succeeded: false });
            }
            let is_measured =
                if has_jobs { matches!(source, Source::Broker(_)) } else { node == users };
            if is_measured {
                request_of_span.insert((node, span), id);
            }
        }
        Event::Ended { span, error, .. } if error.is_none() || !has_jobs => {
            if let Some(id) = request_of_span.remove(&(node, span))
                && let Some(request) = requests.get_mut(&id)
            {
                request.latency = seconds(at) - request.sent;
                request.succeeded = error.is_none();
            }
        }
        // The first property is recovery, and all promises of these designs are about lost writes.
        Event::Violated { property: 1.., .. } => loses_writes = true,
        _ => {}
    });
    Observed { requests: requests.into_values().collect(), loses_writes }
}

fn seconds(time: Time) -> f64 {
    time.0 as f64 / 1e6
}

//! The settings of an operation, with their defaults filled in.

use kernel::time::Duration;

use super::Reliability;
use crate::keys;
use crate::model::{EdgeId, FactId, Instruction, Query, Request};
use crate::quantity::Delay;
use crate::text::settings::Settings;

/// Something that a block can be asked to do.
#[derive(Debug)]
pub struct Operation {
    /// That of a consumer is `broker.event`.
    pub name: String,
    pub program: Vec<Instruction>,
    pub is_saga: bool,
    /// Whether a new process runs it.
    pub is_startup: bool,
    pub liveness: Option<Liveness>,
    pub reliability: Reliability,
    pub concurrency: Option<u16>,
    pub consumer: Option<Consumer>,
    /// For an event: the fact that it stands for in promises.
    pub fact: Option<FactId>,
}

/// How an operation is run as a liveness probe.
#[derive(Clone, Copy, Debug)]
pub struct Liveness {
    pub period: Duration,
    pub timeout: Duration,
    pub failures: u16,
    /// Without it, probes begin when the process is ready.
    pub delay: Option<Delay>,
}

/// How an operation gets its events.
#[derive(Clone, Copy, Debug)]
pub struct Consumer {
    /// The edge from the broker.
    pub edge: EdgeId,
    pub event: u8,
    pub subscription: u16,
    /// The operation that polls for it: itself, or the first of those that share its queue.
    pub poller: u8,
    pub prefetch: u16,
}

impl Operation {
    /// The requests that its steps send and wait for.
    pub fn awaited(&self) -> impl Iterator<Item = &Request> {
        self.program.iter().filter_map(Instruction::call).flat_map(|call| &call.requests)
    }

    /// Its calls that may change something. A fact beside those only names what they have done.
    pub fn changes(&self) -> impl Iterator<Item = &Request> {
        self.awaited().filter(|request| {
            matches!(request.query, Query::Operation(..) | Query::Write(_) | Query::Publish(..))
        })
    }

    /// An operation without steps.
    pub(in crate::model) fn new(name: String, settings: &Settings) -> Operation {
        Operation {
            name,
            program: Vec::new(),
            is_saga: settings.flag(keys::SAGA),
            is_startup: settings.flag(keys::STARTUP),
            liveness: settings.flag(keys::LIVENESS).then(|| Liveness {
                period: settings.get(keys::PROBE_PERIOD),
                timeout: settings.get(keys::PROBE_TIMEOUT),
                failures: settings.optional(keys::PROBE_FAILURES).unwrap_or(1),
                delay: settings.optional(keys::PROBE_DELAY),
            }),
            reliability: match settings.optional(keys::ERRORS) {
                Some(_) => Reliability::of(settings),
                None => Reliability::PERFECT,
            },
            concurrency: settings.optional(keys::CONCURRENCY),
            consumer: None,
            fact: None,
        }
    }

    /// An operation that its block has without a declaration.
    pub(in crate::model) fn implied(name: &str) -> Operation {
        Operation::new(name.into(), &Settings::none(&[]))
    }
}

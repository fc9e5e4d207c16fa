//! When the process of a node dies, and how it is restarted. These settings are the same for all kinds of block.

use kernel::time::Duration;

use crate::keys;
use crate::quantity::Size;
use crate::text::settings::Settings;
use crate::text::{tables, tree};

/// How the machines of a block treat its processes.
#[derive(Clone, Copy, Debug, Default)]
pub struct Supervision {
    pub memory: Option<Memory>,
    /// Whether a killed process restarts by itself. A crashed one always does.
    pub restarts_killed: bool,
    /// The first and the longest back-off after a crash.
    pub backoff: (Duration, Duration),
    pub has_jitter: bool,
    /// Whether the first crash has no back-off.
    pub is_fast: bool,
}

/// The memory of a process.
#[derive(Clone, Copy, Debug)]
pub struct Memory {
    pub limit: Size,
    pub per_request: Size,
}

impl Memory {
    /// Whether so many requests need more than the limit.
    pub fn is_exceeded_by(&self, requests: usize) -> bool {
        self.per_request.0.saturating_mul(requests as u64) > self.limit.0
    }
}

impl Supervision {
    pub(in crate::model) fn of(settings: &Settings) -> Supervision {
        let memory = |limit| Memory { limit, per_request: settings.get(keys::REQUEST_MEMORY) };
        let default_backoff = || Settings::none(tables::of(tree::Kind::Service)).get(keys::RESTART);
        Supervision {
            memory: settings.optional(keys::MEMORY).map(memory),
            restarts_killed: settings.flag(keys::SUPERVISED),
            backoff: settings.optional(keys::RESTART).unwrap_or_else(default_backoff),
            has_jitter: settings.flag(keys::RESTART_JITTER),
            is_fast: settings.flag(keys::FAST_RESTART),
        }
    }
}

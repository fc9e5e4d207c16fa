//! The observer's report on one run, and its wording. It serializes to the field `clients` of JSON output.

use std::fmt;

use crate::outage::{Gap, whole_millis};
use crate::service::Service;
use kernel::prose;
use kernel::time::{Duration, Time};
use serde::{Deserialize, Serialize};

/// What can go wrong for a client, besides an outage.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Harm {
    /// An acknowledged operation has no effect.
    Lost,
    /// An operation has taken effect more than once.
    Duplicated,
    /// An acknowledged operation has taken effect after a later one.
    Reordered,
    /// A read has missed a write that was acknowledged before it began.
    Stale,
    /// Work was passed over.
    Skipped,
    /// An operation that had to be rejected has taken effect.
    Invalid,
}

impl Harm {
    /// Its name in texts and in JSON.
    pub fn name(self) -> &'static str {
        match self {
            Harm::Lost => "lost",
            Harm::Duplicated => "duplicated",
            Harm::Reordered => "reordered",
            Harm::Stale => "stale",
            Harm::Skipped => "skipped",
            Harm::Invalid => "invalid",
        }
    }
}

/// How often a harm has occurred.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Count {
    /// The harm.
    pub harm: Harm,
    /// How many operations have certainly suffered it.
    pub count: u32,
    /// Whether the count may be too low, as when some data could not be read. Then zero says nothing.
    #[serde(rename = "partial")]
    pub is_partial: bool,
    /// What is counted, in the singular.
    pub noun: String,
    /// What has happened to it.
    pub verb: String,
    /// The setting with which the protocol accepts the harm.
    pub allowed_by: Option<String>,
    /// The ids of the properties that deny it.
    #[serde(skip)]
    pub properties: &'static [&'static str],
}

impl Count {
    pub(crate) fn is_none_seen(&self) -> bool {
        self.count == 0 && !self.is_partial
    }

    /// What follows its number: `acknowledged records lost`.
    pub(crate) fn label(&self) -> String {
        let (noun, verb) = (prose::noun(self.count, &self.noun), &self.verb);
        match self.harm {
            Harm::Lost => format!("acknowledged {noun} {verb}"),
            Harm::Stale => format!("{verb} {noun}"),
            Harm::Duplicated | Harm::Reordered | Harm::Skipped | Harm::Invalid => {
                format!("{noun} {verb}")
            }
        }
    }

    /// `3 acknowledged records lost`.
    pub(crate) fn phrase(&self) -> String {
        let (count, what) = (self.count, self.label());
        match (count, self.is_partial) {
            (0, true) => format!("{what}: unknown"),
            (0, false) => format!("no {what}"),
            (_, true) => format!("at least {} {what}", prose::number(count)),
            (_, false) => format!("{} {what}", prose::number(count)),
        }
    }

    /// `, as acks=0 allows`, or nothing.
    pub(crate) fn permission(&self) -> String {
        let setting = self.allowed_by.as_ref().filter(|_| self.count > 0);
        setting.map(|setting| format!(", as {setting} allows")).unwrap_or_default()
    }
}

impl fmt::Display for Count {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        write!(f, "{}{}", self.phrase(), self.permission())
    }
}

/// What the clients of a run have seen.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Report {
    #[serde(flatten)]
    pub service: Service,
    /// The harms that were looked for. The report says nothing about others.
    pub counts: Vec<Count>,
    /// The time in microseconds at which the counting of harms has stopped, in a run with too many requests.
    pub stopped_at: Option<u64>,
}

impl Report {
    /// The harms that have occurred.
    pub fn harms(&self) -> impl Iterator<Item = &Count> {
        self.counts.iter().filter(|count| count.count > 0)
    }

    /// The longest outage, if there was one.
    pub fn outage(&self) -> Option<Gap> {
        self.service.outage()
    }

    /// A line for each harm, for the longest outage, and for each backlog.
    pub fn findings(&self) -> Vec<String> {
        let outage = self.outage().map(|gap| gap.to_string());
        let backlogs = self.service.backlogs.iter().map(ToString::to_string);
        self.harms().map(Count::to_string).chain(outage).chain(backlogs).collect()
    }

    /// All the rest in one line, if there is any.
    pub fn summary(&self) -> Option<String> {
        let Service { requests, failed, rejected, degraded, overdue, .. } = self.service;
        let length = |micros| Duration(whole_millis(micros));
        let mut parts = Vec::new();
        if requests > 0 {
            let result = if self.service.served() == 0 { " without a success" } else { "" };
            parts.push(format!("{}{result}", prose::count(requests, "request")));
        }

        let outcomes = [(failed, "failed"), (rejected, "rejected"), (degraded, "got a fallback")];
        let occurred = outcomes.into_iter().filter(|(count, _)| *count > 0);
        parts
            .extend(occurred.map(|(count, outcome)| format!("{} {outcome}", prose::number(count))));
        if overdue > 0 {
            let wait = length(self.service.longest_open_wait);
            parts.push(format!("{} still waiting, for up to {wait}", prose::number(overdue)));
        }
        parts.extend(self.counts.iter().filter(|count| count.count == 0).map(Count::phrase));

        // Beside a request that has waited longer, the slowest success would mislead.
        let wait = self.service.longest_wait;
        if wait > 0 && (overdue == 0 || wait >= self.service.longest_open_wait) {
            parts.push(format!("longest wait for a success: {}", length(wait)));
        }
        let stop = |at| format!("too many requests to count harms, from {} on", Time(at));
        parts.extend(self.stopped_at.map(stop));
        (!parts.is_empty()).then(|| parts.join("; "))
    }

    /// The findings and the summary, as commands print them before the verdicts.
    pub fn lines(&self) -> Vec<String> {
        self.findings()
            .into_iter()
            .chain(self.summary())
            .map(|line| format!("clients: {line}"))
            .collect()
    }
}

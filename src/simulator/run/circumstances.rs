//! What had happened in a run when a known limitation showed: the safeguards that are off, and the faults.
//!
//! A limitation can have several causes, such as a pause, a wrong clock or a partition. Only those that the
//! run has are named.

use kernel::action::{Action, LinkSettings, Timed};
use kernel::ids::{Names, NodeId};
use kernel::order::by_key;
use pattern::sides::Sides;

use crate::faults::words::{Form, Words, grouped};
use crate::faults::{Episode, Kind, Target};

/// How many faults are named.
const FAULTS: usize = 3;

/// The part of a run before a violation.
pub(crate) struct Past<'a> {
    pub(crate) names: &'a Names,
    pub(crate) sides: &'a Sides,
    /// The names of the safeguards that are off.
    pub(crate) without: &'a [&'static str],
    pub(crate) network: LinkSettings,
    pub(crate) actions: &'a [Timed],
    pub(crate) episodes: Vec<Episode>,
}

impl Past<'_> {
    /// The circumstances of a violation that concerns these nodes, as the end of a sentence.
    pub(crate) fn describe(&self, nodes: &[NodeId]) -> String {
        let off = self.without.iter().map(|name| format!("the safeguard “{name}” is off"));
        let mut parts: Vec<String> = off.collect();
        if self.network.loss.0 > 0 {
            parts.push(format!("the network loses {} of all messages", self.network.loss));
        }
        let Past { names, sides, actions, .. } = *self;
        let words = Words { names, sides, actions, form: Form::Past };
        parts.extend(self.faults(nodes).iter().map(|group| {
            let (what, from) = (words.clause(group), group[0].from);
            match group[0].until {
                Some(until) if until == from => format!("{what} at {from}"),
                Some(until) => format!("{what} from {from} to {until}"),
                None => format!("{what} from {from} on"),
            }
        }));
        match parts.is_empty() {
            true => "no fault was injected in this run".into(),
            false => format!("in this run, {}", parts.join("; ")),
        }
    }

    /// The faults that matter most, in order: those that still last and those that ended last, and among the former
    /// those of these nodes. Episodes of one kind with the same start and end are one fault.
    fn faults(&self, nodes: &[NodeId]) -> Vec<Vec<Episode>> {
        // The lost disk matters more than the downtime that came with it.
        let is_over_after_wipe = |episode: &Episode| {
            let is_wipe = matches!(self.actions[episode.action].action, Action::Wipe(_));
            is_wipe && episode.kind == Kind::Down && episode.until.is_some()
        };
        let mut faults = Vec::new();
        for simultaneous in self.episodes.chunk_by(|a, b| a.from == b.from).rev() {
            let told = simultaneous.iter().filter(|episode| !is_over_after_wipe(episode));
            faults.extend(grouped(told.copied(), |a, b| a.until == b.until));
        }

        let is_concerned = |episode: &Episode| match episode.target {
            Target::Node(node) => nodes.contains(&node),
            Target::Link(from, to) => nodes.contains(&from) || nodes.contains(&to),
            Target::Network => true,
        };
        by_key(&mut faults, |group| match group[0].until {
            None => u64::from(!group.iter().any(is_concerned)),
            Some(until) => u64::MAX - until.0,
        });
        faults.truncate(FAULTS);
        by_key(&mut faults, |group| group[0].from.0);
        faults
    }
}

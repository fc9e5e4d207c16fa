//! The figure of Paxos: a column for each ballot, with its value above what each acceptor did in it. Every majority
//! that has chosen a value is outlined.
//!
//! `observe` reconstructs the ballots from the messages, and `figure` draws them. Of a text `long|short`, the first
//! form that fits is drawn.

use super::protocol::{Value, own_value};
use super::{Cluster, Message, Node, Paxos, Proposal, Proposing};
use common::ballot::Ballot;
use common::logs::talk;
use common::quorum::{NodeSet, majority};
use common::steps::stopped;
use kernel::vec_map::VecMap;
use pattern::figure::grid::{Cell, Column, Grid, Row};
use pattern::figure::{Chip, Content, Figure, Fill, Hue, Illustrator, Step};
use pattern::prelude::*;

/// How many ballots are remembered, besides the first that has chosen each value.
const WINDOW: usize = 8;
/// How many future ballots get an empty column.
const EMPTY_COLUMNS: Ballot = 5;
/// The index of the property `value-learned`.
const VALUE_LEARNED: usize = 2;

#[derive(Clone, Default)]
pub(super) struct Ballots {
    rounds: VecMap<Ballot, Round>,
    /// How many ballots have been started.
    started: u32,
}

/// What has happened in one ballot.
#[derive(Clone, Default)]
struct Round {
    /// What was proposed in phase 2.
    value: Option<Value>,
    promised: NodeSet,
    accepted: NodeSet,
    rejected: NodeSet,
    /// Whether its proposer believes that the value is chosen.
    is_learned: bool,
}

impl Illustrator<Paxos> for Ballots {
    /// The first message that a node has sent shows what it did.
    fn observe(&mut self, params: &Paxos, _: &Cluster, step: &Step<Paxos>) {
        let Some((_, sent)) = step.sent().next() else { return };
        match *sent {
            Message::Prepare(ballot) => self.start(params, ballot),
            Message::Accept(Proposal { ballot, value }) => self.round(ballot).value = Some(value),
            Message::Promise(ballot, _) => self.round(ballot).promised.insert(step.node),
            Message::Accepted(ballot) => self.round(ballot).accepted.insert(step.node),
            Message::Refused(ballot, _) => self.round(ballot).rejected.insert(step.node),
            Message::Chosen(_) => {}
        }
        match (step.received(), sent) {
            // A late Accept can bring back a ballot that was forgotten.
            (Some((_, &Message::Accept(Proposal { ballot, value }))), _) => {
                self.round(ballot).value = Some(value);
            }
            (Some((_, &Message::Accepted(ballot))), Message::Chosen(_)) => {
                self.round(ballot).is_learned = true;
            }
            _ => {}
        }
    }

    fn figure(&self, params: &Paxos, cluster: &Cluster) -> Figure {
        let mut grid = self.grid(params, cluster);
        let violation = self.outline(&mut grid, params, cluster);
        let sentence = violation.unwrap_or_else(|| self.caption(params, cluster));
        Figure::new("Acceptors and ballots", Content::Grid(grid), sentence)
    }
}

impl Ballots {
    fn round(&mut self, ballot: Ballot) -> &mut Round {
        self.rounds.get_or_insert_with(ballot, Round::default)
    }

    /// Adds a ballot, and forgets the oldest ones, except for the first in which each value was chosen or learned.
    fn start(&mut self, params: &Paxos, ballot: Ballot) {
        self.started += 1;
        self.round(ballot);

        let surplus = self.rounds.len().saturating_sub(WINDOW);
        let mut decisions = Vec::new();
        self.rounds.retain(|_, round| {
            let is_old = decisions.len() < surplus;
            let decided = if round.is_learned { round.value } else { round.chosen(params) };
            let is_first = decided.is_some() && !decisions.contains(&decided);
            decisions.push(decided);
            is_first || !is_old
        });
    }

    /// The value of each ballot that has chosen one.
    fn chosen(&self, params: &Paxos) -> Vec<Value> {
        collect(self.rounds.iter().filter_map(|(_, round)| round.chosen(params)))
    }

    fn grid(&self, params: &Paxos, cluster: &Cluster) -> Grid {
        let last = self.rounds.iter().next_back().map_or(0, |(ballot, _)| *ballot);
        let ballots = self.rounds.iter().map(|(ballot, _)| *ballot);
        let columns = ballots.chain(last + 1..=last + EMPTY_COLUMNS).map(|ballot| {
            let proposer = cluster.name(params.proposer_of(ballot));
            Column::new(ballot.into(), format!("{ballot} · {proposer}|{ballot}"))
        });

        let proposals = self.rounds.iter().map(|(ballot, round)| {
            let Some(value) = round.value else {
                return Some(Cell::new("prepare|–", Hue::Quiet, Fill::Dashed));
            };
            let is_own = value == own_value(params.proposer_of(*ballot));
            let origin = if is_own { "own value|own" } else { "adopted" };
            Some(Cell::new(value, hue(value), Fill::Light).with(origin))
        });
        let mut rows = vec![Row {
            label: "proposal|value".into(),
            cells: collect(proposals),
            ..Row::default()
        }];
        for id in params.acceptor_ids() {
            let cells = collect(self.rounds.iter().map(|(_, round)| round.cell(id)));
            rows.push(Row::of(id, cluster.name(id), cells));
        }

        Grid {
            heading: "ballot".into(),
            columns: collect(columns),
            is_sequence: true,
            letters: 8,
            rows,
            legend: vec![
                Chip::new("promised", Hue::Trying, Fill::Outline),
                Chip::new("accepted", Hue::Quiet, Fill::Solid),
                Chip::new("rejected", Hue::Bad, Fill::Dashed),
            ],
            ..Grid::default()
        }
    }

    /// Outlines the majorities, and returns a caption if they show that safety is violated.
    fn outline(&self, grid: &mut Grid, params: &Paxos, cluster: &Cluster) -> Option<String> {
        let chosen = self.chosen(params);
        let second = chosen.iter().find(|value| **value != chosen[0]);
        let mut violation = second.map(|second| {
            let first = chosen[0];
            format!(
                "Two values are chosen: one majority has accepted {first}, and another {second}"
            )
        });

        for (ballot, round) in self.rounds.iter() {
            let Some(value) = round.value else { continue };
            let (text, hue) = match round.chosen(params) {
                Some(_) if second.is_none() => (format!("{value} chosen"), Hue::Good),
                Some(_) if value == chosen[0] => (format!("{value} chosen"), Hue::Violation),
                Some(_) => (format!("{value} chosen too|{value} too"), Hue::Violation),
                None if round.is_learned && !chosen.contains(&value) => {
                    let name = cluster.name(params.proposer_of(*ballot));
                    violation.get_or_insert(format!(
                        "{name} believes {value} is chosen, but no majority has accepted it"
                    ));
                    ("no majority".into(), Hue::Violation)
                }
                None => continue,
            };
            // Row 0 has the proposals, and the acceptors' rows follow. Their ids begin after those of the proposers.
            let rows = round.accepted.iter().map(|id| 1 + usize::from(id.0 - params.proposers));
            grid.outline((*ballot).into(), collect(rows), text, hue);
        }

        if let Some((ballot, _)) = self.rounds.iter().next_back()
            && chosen.is_empty()
            && cluster.is_stuck(VALUE_LEARNED)
        {
            let text = format!("nothing chosen in {} ballots|nothing chosen", self.started);
            grid.outline((*ballot).into(), vec![0], text, Hue::Violation);
        }
        violation
    }

    /// Names a proposer that is cut off, or else the chosen value, or else how far the latest ballot has come.
    fn caption(&self, params: &Paxos, cluster: &Cluster) -> String {
        let chosen = self.chosen(params).first().copied();
        let quorum = if params.majorities { majority(params.acceptors) } else { 1 };
        for id in params.proposer_ids().filter(|id| !cluster.is_paused(*id)) {
            let Some(Node::Proposer(proposer)) = cluster.node(id) else { continue };
            let reached = params.acceptor_ids().filter(|other| talk(cluster, id, *other)).count();
            if proposer.state != Proposing::Informed && reached < quorum.into() {
                let goal = match chosen {
                    Some(value) => format!("learn that {value} is chosen"),
                    None => "get a value chosen".into(),
                };
                let (name, total) = (cluster.name(id), params.acceptors);
                return format!("{name} reaches {reached} of {total} acceptors, too few to {goal}");
            }
        }

        let Some(value) = chosen else { return self.progress(params, cluster) };
        let consequence =
            if params.adopts { ", so every later ballot must propose it too" } else { "" };
        format!("{value} is chosen: a majority has accepted it{consequence}")
    }

    /// The caption while no value is chosen: the state of the latest ballot.
    fn progress(&self, params: &Paxos, cluster: &Cluster) -> String {
        let total = params.acceptors;
        let needed = majority(total);
        let Some((ballot, round)) = self.rounds.iter().next_back() else {
            return format!(
                "A value is chosen once {needed} of {total} acceptors have accepted it in the same ballot"
            );
        };

        let proposer = params.proposer_of(*ballot);
        if let Some(state) = stopped(cluster, proposer) {
            let name = cluster.name(proposer);
            format!("No value is chosen: {name} {state}, so its ballot {ballot} does not go on")
        } else if self.started > 2 * u32::from(params.proposers) {
            format!(
                "No value is chosen after {} ballots: each was interrupted before a majority accepted it",
                self.started
            )
        } else if let Some(value) = round.value {
            format!(
                "Phase 2 of ballot {ballot}: {} of {total} acceptors have accepted {value}, and it needs {needed}",
                round.accepted.len()
            )
        } else {
            format!(
                "Phase 1 of ballot {ballot}: {} of {total} acceptors have promised, and it needs {needed}",
                round.promised.len()
            )
        }
    }
}

impl Round {
    /// Its value, if a majority has accepted that.
    fn chosen(&self, params: &Paxos) -> Option<Value> {
        if self.accepted.len() >= majority(params.acceptors) { self.value } else { None }
    }

    fn cell(&self, acceptor: NodeId) -> Option<Cell> {
        if self.accepted.contains(acceptor)
            && let Some(value) = self.value
        {
            Some(Cell::new(value, hue(value), Fill::Solid))
        } else if self.rejected.contains(acceptor) {
            Some(Cell::new("rejected|×", Hue::Bad, Fill::Dashed))
        } else if self.promised.contains(acceptor) {
            Some(Cell::new("promised|P", Hue::Trying, Fill::Outline))
        } else {
            None
        }
    }
}

/// Values are the letters from `A`, and each has its own colour.
fn hue(value: Value) -> Hue {
    Hue::Series(u32::from(value) - u32::from('A'))
}

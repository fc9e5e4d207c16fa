//! The figure of the bully election: who has led when, and whom each node has asked and follows.

use super::properties::leads;
use super::{Bully, Message, State};
use common::logs::talk;
use common::pool_figure::axis;
use common::quorum::NodeSet;
use common::tenure::{Tenures, Terms};
use kernel::vec_map::VecMap;
use pattern::figure::grid::{Cell, Column, Grid, Row};
use pattern::figure::{Chip, Content, Figure, Fill, Hue, Illustrator, Step};
use pattern::prelude::*;

const TERMS: Terms = Terms { grant: "", holders: "leaders", first_client: 0 };

#[derive(Clone, Default)]
pub(super) struct Elections {
    last_election: VecMap<NodeId, Election>,
    tenures: Tenures,
}

/// The higher nodes that a node has asked in an election, and those that have answered.
#[derive(Clone, Copy, Default)]
struct Election {
    asked: NodeSet,
    answered: NodeSet,
}

impl Illustrator<Bully> for Elections {
    fn observe(&mut self, _: &Bully, cluster: &Cluster<Bully>, step: &Step<Bully>) {
        let here = (step.node, cluster.now);
        let is_leader = leads(cluster, step.node);
        if !is_leader && step.event.is_some() && self.tenures.holders.contains(&step.node) {
            self.tenures.mark(here, "steps down", Hue::Good);
        }
        self.tenures.believe(TERMS, here, is_leader.then(|| "leader".into()), None);

        // A new election or a crash starts the node's row afresh.
        let elections = step.sent().filter(|(_, message)| **message == Message::Election);
        let asked: NodeSet = elections.map(|(to, _)| to).collect();
        if !asked.is_empty() || cluster.node(step.node).is_none() {
            self.last_election.insert(step.node, Election { asked, answered: NodeSet::default() });
        } else if let Some((from, Message::Answer)) = step.received()
            && let Some(election) = self.last_election.get_mut(&step.node)
        {
            election.answered.insert(from);
        }
    }

    fn figure(&self, _: &Bully, cluster: &Cluster<Bully>) -> Figure {
        let mut grid = Grid {
            heading: "node".into(),
            columns: collect(cluster.ids().map(|id| Column::new(id.0.into(), cluster.name(id)))),
            rows: collect(cluster.ids().map(|id| self.row(cluster, id))),
            legend: vec![
                Chip::new("follows", Hue::Leading, Fill::Light),
                Chip::new("answered", Hue::Quiet, Fill::Outline),
                Chip::new("asked, no answer", Hue::Trying, Fill::Dashed),
            ],
            ..Grid::default()
        };
        let leaders = collect(cluster.ids().rev().filter(|id| leads(cluster, *id)));
        for (rank, leader) in leaders.iter().enumerate() {
            let rows =
                cluster.ids().filter(|id| id == leader || follows(cluster, *id) == Some(*leader));
            let name = cluster.name(*leader);
            let text =
                if rank == 0 { format!("{name} leads") } else { format!("{name} leads too") };
            let hue = if leaders.len() > 1 { Hue::Violation } else { Hue::Leading };
            grid.outline(leader.0.into(), collect(rows.map(NodeId::index)), text, hue);
        }
        let tenures = self.tenures.show(cluster, cluster.ids(), axis(cluster.now));
        Figure::new("Who leads", tenures, caption(cluster, &leaders))
            .and("Whom each node asked and follows", Content::Grid(grid))
    }
}

impl Elections {
    fn row(&self, cluster: &Cluster<Bully>, id: NodeId) -> Row {
        let Election { asked, answered } = self.last_election.get(&id).copied().unwrap_or_default();
        let cell = |other| {
            if other == id && leads(cluster, id) {
                Some(Cell::new("leader|L", Hue::Leading, Fill::Solid))
            } else if follows(cluster, id) == Some(other) {
                Some(Cell::new("follows|F", Hue::Leading, Fill::Light))
            } else if answered.contains(other) {
                Some(Cell::new("answered|OK", Hue::Quiet, Fill::Outline))
            } else {
                asked.contains(other).then(|| Cell::new("asked|?", Hue::Trying, Fill::Dashed))
            }
        };
        let status = cluster.node(id).map(|node| match node.state {
            State::Follower => ("follower".into(), Hue::Quiet),
            State::Candidate => ("candidate".into(), Hue::Trying),
            State::Waiting => ("waiting".into(), Hue::Quiet),
            State::Leader => ("leader".into(), Hue::Leading),
        });
        Row { status, ..Row::of(id, cluster.name(id), collect(cluster.ids().map(cell))) }
    }
}

fn follows(cluster: &Cluster<Bully>, id: NodeId) -> Option<NodeId> {
    cluster.node(id)?.leader
}

/// The gravest of: two leaders, an election, a node that cannot reach its leader. `leaders` begins with the highest.
fn caption(cluster: &Cluster<Bully>, leaders: &[NodeId]) -> String {
    let candidate = cluster
        .ids()
        .filter(|id| !cluster.is_paused(*id))
        .rfind(|id| cluster.node(*id).is_some_and(|node| node.state == State::Candidate));
    let orphan = cluster.ids().find_map(|id| {
        let leader = follows(cluster, id)?;
        (!talk(cluster, id, leader) && !cluster.is_paused(id)).then_some((id, leader))
    });
    match (leaders, candidate, orphan) {
        ([higher, lower, ..], ..) => {
            format!(
                "Split brain: {} and {} both believe they are the leader",
                cluster.name(*lower),
                cluster.name(*higher)
            )
        }
        (_, Some(id), _) => format!(
            "{} has asked all higher nodes, and becomes the leader unless one answers",
            cluster.name(id)
        ),
        (.., Some((id, leader))) => {
            format!(
                "{} cannot reach its leader {}, and starts an election if the heartbeats stop",
                cluster.name(id),
                cluster.name(leader)
            )
        }
        ([id], ..) => {
            format!("{} is the leader, because it hears from no higher node", cluster.name(*id))
        }
        ([], ..) => "There is no leader: the highest running node will take over".into(),
    }
}

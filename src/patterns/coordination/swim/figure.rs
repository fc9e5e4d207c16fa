//! The figure of SWIM. A grid shows what each member believes of each other one. A timeline follows one member, the
//! *subject*: when it refutes, and how many others suspect it or consider it dead.
//!
//! [`Spread`] collects the timeline; [`Gossip`] adds the grid and the caption. In a label, `|` separates a long and a
//! short form.

use super::{Cluster, MemberState, Message, Status, Swim, Verb};
use common::allowance::is_stopped;
use common::logs::talk;
use common::pool_figure::solid;
use kernel::vec_map::VecMap;
use pattern::figure::chart::{Chart, Curve};
use pattern::figure::grid::{Cell, Column, Grid, Row};
use pattern::figure::timeline::{Lane, LaneId, Timeline};
use pattern::figure::{Chip, Content, Figure, Fill, Hue, Illustrator, Step};
use pattern::prelude::*;

/// The grid shows only this many members, and the subject.
const GRID_MAX: u16 = 20;
/// The index of the property "agreement".
const AGREEMENT: usize = 1;

#[derive(Clone, Default)]
pub(super) struct Gossip {
    spread: Spread,
    last_relayed: Option<RelayedAck>,
    /// The members that were declared dead while they ran, and have not crashed since.
    false_deaths: VecMap<NodeId, FalseDeath>,
}

/// How far the news about the subject has spread.
#[derive(Clone, Default)]
struct Spread {
    subject: Option<NodeId>,
    /// What each member believes of the subject, and how many members hold each `Status`.
    beliefs: Vec<Status>,
    counts: [u32; 3],
    suspecting: Curve,
    considering_dead: Curve,
    timeline: Timeline,
    /// The subject stays until this time after the last doubt about it, so that its refutation can be seen.
    kept_until: Time,
}

#[derive(Clone, Copy)]
struct RelayedAck {
    asker: NodeId,
    target: NodeId,
    shown_until: Time,
}

/// The first declaration that an incarnation of a running member is dead.
#[derive(Clone, Copy)]
struct FalseDeath {
    by: NodeId,
    incarnation: u16,
    suspected_for: Duration,
    /// Why the member was silent, if the fault still lasted.
    silence: Option<&'static str>,
}

impl Illustrator<Swim> for Gossip {
    fn observe(&mut self, params: &Swim, cluster: &Cluster, step: &Step<Swim>) {
        self.observe_false_death(cluster, step);

        if let Some(subject) = self.spread.next_subject(cluster, step.node)
            && self.spread.subject != Some(subject)
        {
            self.spread = Spread::about(subject, cluster);
        }
        self.spread.observe(params, cluster, step.node);

        // An ack that reaches the asker from another member than its target was relayed after a ping-req.
        if let Some((from, &Message { verb: Verb::Ack, asker, target, .. })) = step.received()
            && asker == step.node
            && from != target
        {
            let shown_until = cluster.now + params.period * 2;
            self.last_relayed = Some(RelayedAck { asker, target, shown_until });
        }
    }

    fn figure(&self, params: &Swim, cluster: &Cluster) -> Figure {
        let subject = self.spread.subject.unwrap_or(NodeId(0));
        let name = cluster.name(subject);
        let caption = self.caption(cluster, subject);

        let curve = |text, hue, curve: &Curve| (Chip::new(text, hue, Fill::Light), curve.clone());
        let curves = vec![
            curve("suspect it|suspect", Hue::Trying, &self.spread.suspecting),
            curve("consider it dead|dead", Hue::Bad, &self.spread.considering_dead),
        ];
        let others = params.members - 1;
        let chart = Chart::curves(curves).up_to(others.into(), format!("all {others}"));
        let lanes =
            vec![Lane::new(subject, name), Lane::new(LaneId(subject, 1), "members").with(chart)];

        let title = format!("How the news about {name} spreads|News about {name}");
        let mut figure = Figure::new("Who believes what", self.grid(cluster, subject), caption)
            .and(&title, self.spread.timeline.show(lanes, time_axis(params)));
        // The grid shows only part of a large group, so the timeline comes first.
        if params.members > GRID_MAX {
            figure.panels.reverse();
        }
        figure.with_cause(self.cause(params, cluster))
    }
}

impl Spread {
    fn about(subject: NodeId, cluster: &Cluster) -> Spread {
        let beliefs = collect(cluster.ids().map(|by| belief(cluster, by, subject)));
        let mut counts = [0; 3];
        beliefs.iter().for_each(|status| counts[*status as usize] += 1);
        Spread { subject: Some(subject), beliefs, counts, ..Spread::default() }
    }

    fn count(&self, status: Status) -> u32 {
        self.counts[status as usize]
    }

    /// The new subject after an event at `node`, if any. A stopped subject stays. A running one gives way to a member
    /// that stops or, once nobody doubts it, to a member that `node` doubts.
    fn next_subject(&self, cluster: &Cluster, node: NodeId) -> Option<NodeId> {
        match self.subject {
            None => return Some(node),
            Some(subject) if is_stopped(cluster, subject) => return None,
            Some(_) if is_stopped(cluster, node) => return Some(node),
            Some(_) => {}
        }
        let member = cluster.node(node)?;
        let is_doubted = self.count(Status::Suspect) + self.count(Status::Dead) > 0;
        if is_doubted || cluster.now < self.kept_until || member.state == MemberState::AllAlive {
            return None;
        }
        let doubt = member.known.iter().find(|(_, (opinion, _))| opinion.status != Status::Alive);
        doubt.map(|(about, _)| *about)
    }

    fn observe(&mut self, params: &Swim, cluster: &Cluster, node: NodeId) {
        let Some(subject) = self.subject else { return };
        let now = cluster.now;
        let status = belief(cluster, node, subject);
        let before = std::mem::replace(&mut self.beliefs[node.index()], status);
        self.counts[before as usize] -= 1;
        self.counts[status as usize] += 1;
        self.suspecting.step_to(now, self.count(Status::Suspect), time_axis(params));
        self.considering_dead.step_to(now, self.count(Status::Dead), time_axis(params));
        if status != Status::Alive {
            self.kept_until = now + params.period * 4;
        }

        if node == subject {
            let chip = cluster.node(node).map(|member| match member.incarnation {
                0 => Chip::new("running", Hue::Good, Fill::Light),
                number => solid(format!("refutes: incarnation {number}|refutes"), Hue::Good),
            });
            self.timeline.hold(node.into(), now, chip, None);
        }
    }
}

impl Gossip {
    fn observe_false_death(&mut self, cluster: &Cluster, step: &Step<Swim>) {
        let by = step.node;
        let Some(member) = cluster.node(by) else {
            self.false_deaths.remove(&by);
            return;
        };
        let Some((about, suspected_for)) = member.verdict else { return };
        if step.event.is_none() || cluster.node(about).is_none() {
            return;
        }

        let is_cut = cluster.is_cut(by, about) || cluster.is_cut(about, by);
        let unreachable = is_cut.then_some("unreachable");
        let silence = if cluster.is_paused(about) { Some("paused") } else { unreachable };
        let incarnation = member.opinion(about).incarnation;
        if self.false_deaths.get(&about).is_none_or(|first| first.incarnation != incarnation) {
            self.false_deaths.insert(about, FalseDeath { by, incarnation, suspected_for, silence });
        }
    }

    /// The asker and the target of a recently relayed ack.
    fn relayed(&self, cluster: &Cluster) -> Option<(NodeId, NodeId)> {
        let recent = self.last_relayed.filter(|ack| cluster.now < ack.shown_until);
        recent.map(|ack| (ack.asker, ack.target))
    }

    /// A row for each member, with a cell for each other member's opinion of it. The first wrong death is outlined.
    fn grid(&self, cluster: &Cluster, subject: NodeId) -> Content {
        let shown = || cluster.ids().take(GRID_MAX.into());
        let row = |about| {
            let cells = collect(shown().map(|by| self.cell(cluster, by, about)));
            let notes =
                [("dead", Hue::Bad), ("suspected", Hue::Trying), ("via ping-req", Hue::Good)];
            let gravest = notes.into_iter().find(|(_, hue)| first_with(&cells, *hue).is_some());
            let note = gravest.map(|(text, hue)| (text.into(), hue));
            Row { note, ..Row::of(about, cluster.name(about), cells) }
        };
        let extra_row = (subject.0 >= GRID_MAX).then_some(subject);
        let mut grid = Grid {
            heading: "seen by".into(),
            columns: collect(shown().map(|id| Column::new(id.0.into(), cluster.name(id)))),
            letters: 2,
            rows: collect(extra_row.into_iter().chain(shown()).map(row)),
            ..Grid::default()
        };

        let wrong = grid.rows.iter().enumerate().find_map(|(index, row)| {
            let column = first_with(&row.cells, Hue::Violation)?;
            let text = match self.false_deaths.get(&row.node?) {
                Some(_) => format!("{} wrongly declared dead|wrongly dead", row.label),
                None => format!("{} is back, but counts as dead|still dead", row.label),
            };
            Some((index, column, text))
        });
        if let Some((row, column, text)) = wrong {
            grid.outline(column as u64, vec![row], text, Hue::Violation);
        }
        Content::Grid(grid)
    }

    fn cell(&self, cluster: &Cluster, by: NodeId, about: NodeId) -> Option<Cell> {
        if by == about {
            return None;
        }
        let member = cluster.node(by)?;
        // A member that has restarted was rightly declared dead. That is wrong only once news of its return is overdue.
        let is_overdue = || cluster.node(about).is_some() && cluster.is_stuck(AGREEMENT);
        let (text, hue, fill) = match member.opinion(about).status {
            Status::Dead if self.false_deaths.get(&about).is_some() || is_overdue() => {
                ("dead|×", Hue::Violation, Fill::Solid)
            }
            Status::Dead => ("dead|×", Hue::Bad, Fill::Solid),
            Status::Suspect => ("suspect|?", Hue::Trying, Fill::Solid),
            Status::Alive if self.relayed(cluster) == Some((by, about)) => {
                ("relayed|ok", Hue::Good, Fill::Solid)
            }
            // The direct ping got no ack, and the member has sent ping-reqs.
            Status::Alive if member.asks && member.awaited == Some(about) => {
                ("no ack|!", Hue::Leading, Fill::Dashed)
            }
            Status::Alive => ("alive|·", Hue::Quiet, Fill::Outline),
        };
        Some(Cell::new(text, hue, fill))
    }

    /// What the group believes of the subject or, if nobody doubts it, what else is going on.
    fn caption(&self, cluster: &Cluster, subject: NodeId) -> String {
        let name = cluster.name(subject);
        let is_cut_off = cluster.ids().any(|id| cluster.is_cut(id, subject));
        let state = match cluster.node(subject) {
            None => "is down",
            Some(_) if cluster.is_paused(subject) => "is only paused",
            Some(_) if is_cut_off => "is only cut off",
            Some(_) => "is running",
        };
        let others = self.spread.beliefs.len().saturating_sub(1);
        let dead = self.spread.count(Status::Dead);
        let suspecting = self.spread.count(Status::Suspect);
        let mut running = cluster.ids().filter_map(|id| cluster.node(id));
        let has_refuted = cluster.node(subject).is_some_and(|member| member.incarnation > 0);

        if dead > 0 && dead as usize == others {
            format!("{name} {state}, and every other member has declared it dead")
        } else if dead > 0 {
            format!("{name} {state}, and is considered dead by {dead} of the {others} others")
        } else if suspecting > 0 {
            format!("{name} {state}, and is suspected by {suspecting} of the {others} others")
        } else if running.any(|member| member.state != MemberState::AllAlive) {
            "Some members are suspected or considered dead, and the news is spreading".into()
        } else if has_refuted && cluster.now < self.spread.kept_until {
            format!("{name} has refuted the rumour of its failure with a higher incarnation number")
        } else if let Some((asker, target)) = self.relayed(cluster) {
            let [asker, target] = [asker, target].map(|id| cluster.name(id));
            format!("{asker} got no ack from {target}, but reached it through another member")
        } else if is_stopped(cluster, subject) {
            format!("{name} {state}, and nobody will notice until a ping fails")
        } else if is_cut_off {
            "Links are cut, and members will be suspected if indirect pings fail too".into()
        } else {
            "Nobody is suspected: each member pings one other per protocol period".into()
        }
    }

    /// Why a running member is considered dead, if one is.
    fn cause(&self, params: &Swim, cluster: &Cluster) -> Option<String> {
        let (about, death, believer) = self.false_deaths.iter().find_map(|&(about, death)| {
            let believer = cluster.ids().find(|by| belief(cluster, *by, about) == Status::Dead)?;
            Some((about, death, believer))
        })?;
        let [name, judge] = [about, death.by].map(|id| cluster.name(id));

        let is_mutual = belief(cluster, about, believer) == Status::Dead;
        if !params.reconnects && is_mutual && talk(cluster, believer, about) {
            let other = cluster.name(believer);
            return Some(format!(
                "{name} and {other} consider each other dead, and nobody pings the dead"
            ));
        }
        let silence =
            death.silence.map_or(String::new(), |why| format!(", but {name} was only {why}"));
        Some(if death.suspected_for == Duration::ZERO {
            format!("{judge} declared {name} dead after one missed ping{silence}")
        } else {
            let timeout = params.suspicion_timeout();
            format!("{judge} declared {name} dead after {timeout} without a refutation{silence}")
        })
    }
}

/// A member that is down doubts nobody.
fn belief(cluster: &Cluster, by: NodeId, about: NodeId) -> Status {
    cluster.node(by).map_or(Status::Alive, |member| member.opinion(about).status)
}

/// The length of the timeline: a suspicion with its probe and its gossip, but at most 14 periods.
fn time_axis(params: &Swim) -> Duration {
    (params.suspicion_timeout() + params.period * 6).min(params.period * 14)
}

fn first_with(cells: &[Option<Cell>], hue: Hue) -> Option<usize> {
    cells.iter().position(|cell| cell.as_ref().is_some_and(|cell| cell.chip.hue == hue))
}

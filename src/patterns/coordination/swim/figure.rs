//! The figure of SWIM: what each member believes of the others, and how the news about one of them spreads.

use super::{MemberState, Message, Status, Swim, Verb};
use common::logs::talk;
use kernel::vec_map::VecMap;
use pattern::figure::cause::with_cause;
use pattern::figure::chart::{Chart, Curve};
use pattern::figure::grid::{Cell, Column, Grid, Row};
use pattern::figure::timeline::{Lane, LaneId, Timeline};
use pattern::figure::{Chip, Content, Figure, Fill, Hue, Illustrator, Step};
use pattern::prelude::*;

/// The grid has the opinions of so many members, about themselves and about the subject.
const GRID_MAX: u16 = 20;

#[derive(Clone, Default)]
pub(super) struct Gossip {
    /// The member whose news is followed.
    subject: Option<NodeId>,
    /// What each member believes of it, and how many have each status.
    beliefs: Vec<Status>,
    counts: [u32; 3],
    /// How many suspect it, and how many consider it dead.
    curves: [Curve; 2],
    timeline: Timeline,
    /// Until when the subject stays, although nobody doubts it any more.
    kept_until: Time,
    /// The last ack that was relayed: to whom, of whom, and until when it is shown.
    relayed: Option<(NodeId, NodeId, Time)>,
    /// The members that were declared dead while they ran, and have not crashed since.
    misjudged: VecMap<NodeId, Verdict>,
}

/// How a running member was declared dead.
#[derive(Clone, Copy)]
struct Verdict {
    by: NodeId,
    /// The incarnation that it is about.
    incarnation: u16,
    /// For how long the member had been suspected.
    suspected: Duration,
    /// Why it was silent, if that was still so.
    silence: Option<&'static str>,
}

fn belief(cluster: &Cluster<Swim>, by: NodeId, about: NodeId) -> Status {
    cluster.node(by).map_or(Status::Alive, |it| it.opinion(about).status)
}

fn is_stopped(cluster: &Cluster<Swim>, id: NodeId) -> bool {
    cluster.node(id).is_none() || cluster.is_paused(id)
}

fn span(it: &Swim) -> Duration {
    (it.suspicion_timeout() + it.period * 6).min(it.period * 14)
}

impl Illustrator<Swim> for Gossip {
    fn observe(&mut self, it: &Swim, cluster: &Cluster<Swim>, step: &Step<Swim>) {
        let (node, now) = (step.node, cluster.now);
        self.observe_verdict(cluster, step);
        let is_free = self.subject.is_none_or(|it| !is_stopped(cluster, it));
        let doubts = cluster.node(node).filter(|it| it.state != MemberState::AllAlive);
        if is_free && is_stopped(cluster, node) || self.subject.is_none() {
            self.follow(cluster, node);
        } else if let Some(member) =
            doubts.filter(|_| is_free && self.counts[1..] == [0, 0] && now >= self.kept_until)
            && let Some((about, _)) = member.known.iter().find(|it| it.1.0.status != Status::Alive)
        {
            self.follow(cluster, *about);
        }
        let Some(subject) = self.subject else { return };
        let status = belief(cluster, node, subject);
        self.counts[std::mem::replace(&mut self.beliefs[node.index()], status) as usize] -= 1;
        self.counts[status as usize] += 1;
        for (curve, count) in self.curves.iter_mut().zip(&self.counts[1..]) {
            curve.step_to(now, *count, span(it));
        }
        if status != Status::Alive {
            self.kept_until = now + it.period * 4;
        }
        if node == subject {
            let incarnation = cluster.node(node).map(|it| it.incarnation);
            let chip = incarnation.map(|number| match number {
                0 => Chip::new("running", Hue::Good, Fill::Light),
                _ => Chip::new(
                    format!("refutes: incarnation {number}|refutes"),
                    Hue::Good,
                    Fill::Solid,
                ),
            });
            self.timeline.hold(node.into(), now, chip, None);
        }
        if let Some((from, &Message { verb: Verb::Ack, asker, target, .. })) = step.received()
            && asker == node
            && from != target
        {
            self.relayed = Some((asker, target, now + it.period * 2));
        }
    }

    fn figure(&self, it: &Swim, cluster: &Cluster<Swim>) -> Figure {
        let subject = self.subject.unwrap_or(NodeId(0));
        let (name, sentence) = (cluster.name(subject), self.sentence(cluster, subject));
        let names = [("suspect it|suspect", Hue::Trying), ("consider it dead|dead", Hue::Bad)];
        let curves = names
            .iter()
            .zip(&self.curves)
            .map(|(it, curve)| (Chip::new(it.0, it.1, Fill::Light), curve.clone()));
        let others = it.members - 1;
        let chart = Chart::curves(collect(curves)).up_to(others.into(), format!("all {others}"));
        let lanes =
            vec![Lane::new(subject, name), Lane::new(LaneId(subject, 1), "members").with(chart)];
        let title = format!("How the news about {name} spreads|News about {name}");
        let mut figure = Figure::new("Who believes what", self.grid(cluster, subject), sentence)
            .and(&title, self.timeline.show(lanes, span(it)));
        if it.members > GRID_MAX {
            figure.panels.reverse();
        }
        with_cause(figure, self.cause(it, cluster))
    }
}

impl Gossip {
    fn observe_verdict(&mut self, cluster: &Cluster<Swim>, step: &Step<Swim>) {
        let by = step.node;
        let Some(member) = cluster.node(by) else {
            self.misjudged.remove(&by);
            return;
        };
        let verdict = member
            .verdict
            .filter(|(about, _)| step.event.is_some() && cluster.node(*about).is_some());
        let Some((about, suspected)) = verdict else { return };

        let is_cut = cluster.is_cut(by, about) || cluster.is_cut(about, by);
        let unreachable = is_cut.then_some("unreachable");
        let silence = if cluster.is_paused(about) { Some("paused") } else { unreachable };
        let incarnation = member.opinion(about).incarnation;
        if self.misjudged.get(&about).is_none_or(|first| first.incarnation != incarnation) {
            self.misjudged.insert(about, Verdict { by, incarnation, suspected, silence });
        }
    }

    /// Why a running member is considered dead, if one is.
    fn cause(&self, it: &Swim, cluster: &Cluster<Swim>) -> Option<String> {
        let believer = |about| cluster.ids().find(|by| belief(cluster, *by, about) == Status::Dead);
        let (about, verdict, believer) = self
            .misjudged
            .iter()
            .find_map(|&(about, verdict)| Some((about, verdict, believer(about)?)))?;
        let [name, judge] = [about, verdict.by].map(|id| cluster.name(id));

        if !it.reconnects
            && talk(cluster, believer, about)
            && belief(cluster, about, believer) == Status::Dead
        {
            return Some(format!(
                "{name} and {} consider each other dead, and nobody pings the dead",
                cluster.name(believer)
            ));
        }
        let silence =
            verdict.silence.map_or(String::new(), |why| format!(", but {name} was only {why}"));
        Some(match verdict.suspected {
            Duration::ZERO => {
                format!("{judge} declared {name} dead after one missed ping{silence}")
            }
            _ => format!(
                "{judge} declared {name} dead after {} without a refutation{silence}",
                it.suspicion_timeout()
            ),
        })
    }

    fn follow(&mut self, cluster: &Cluster<Swim>, subject: NodeId) {
        if self.subject != Some(subject) {
            let beliefs = collect(cluster.ids().map(|by| belief(cluster, by, subject)));
            *self = Gossip {
                subject: Some(subject),
                beliefs,
                relayed: self.relayed,
                misjudged: std::mem::take(&mut self.misjudged),
                ..Gossip::default()
            };
            self.beliefs.iter().for_each(|it| self.counts[*it as usize] += 1);
        }
    }

    fn relayed(&self, cluster: &Cluster<Swim>) -> Option<(NodeId, NodeId)> {
        self.relayed.filter(|it| cluster.now < it.2).map(|it| (it.0, it.1))
    }

    /// A row for each member, and a column for each that has an opinion of it.
    fn grid(&self, cluster: &Cluster<Swim>, subject: NodeId) -> Content {
        let first = || cluster.ids().take(GRID_MAX.into());
        let rows = (subject.0 >= GRID_MAX).then_some(subject).into_iter().chain(first());
        let row = |about| {
            let cells = collect(first().map(|by| self.cell(cluster, by, about)));
            let has = |hue| cells.iter().flatten().any(|it| it.chip.hue == hue);
            let note =
                [("dead", Hue::Bad), ("suspected", Hue::Trying), ("via ping-req", Hue::Good)];
            let note = note.into_iter().find(|it| has(it.1)).map(|it| (it.0.into(), it.1));
            Row { note, ..Row::of(about, cluster.name(about), cells) }
        };
        let mut grid = Grid {
            heading: "seen by".into(),
            columns: collect(first().map(|id| Column::new(id.0.into(), cluster.name(id)))),
            letters: 2,
            rows: collect(rows.map(row)),
            ..Grid::default()
        };
        let is_wrong =
            |cell: &Option<Cell>| cell.as_ref().is_some_and(|it| it.chip.hue == Hue::Violation);
        let wrong = grid.rows.iter().enumerate().find_map(|(index, row)| {
            let column = row.cells.iter().position(is_wrong)?;
            let text = match self.misjudged.get(&row.node?) {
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

    fn cell(&self, cluster: &Cluster<Swim>, by: NodeId, about: NodeId) -> Option<Cell> {
        let member = cluster.node(by).filter(|_| by != about)?;
        let (text, hue, fill) = match member.opinion(about).status {
            // A member that has restarted was rightly declared dead. The second property is that all learn of its return.
            Status::Dead
                if self.misjudged.get(&about).is_some()
                    || cluster.node(about).is_some() && cluster.is_stuck(1) =>
            {
                ("dead|×", Hue::Violation, Fill::Solid)
            }
            Status::Dead => ("dead|×", Hue::Bad, Fill::Solid),
            Status::Suspect => ("suspect|?", Hue::Trying, Fill::Solid),
            Status::Alive if self.relayed(cluster) == Some((by, about)) => {
                ("relayed|ok", Hue::Good, Fill::Solid)
            }
            Status::Alive if member.asks && member.awaited == Some(about) => {
                ("no ack|!", Hue::Leading, Fill::Dashed)
            }
            Status::Alive => ("alive|·", Hue::Quiet, Fill::Outline),
        };
        Some(Cell::new(text, hue, fill))
    }

    fn sentence(&self, cluster: &Cluster<Swim>, subject: NodeId) -> String {
        let (name, others) = (cluster.name(subject), self.beliefs.len().saturating_sub(1));
        let cut = cluster.ids().filter(|id| cluster.is_cut(*id, subject)).count();
        let state = match cluster.node(subject) {
            None => "is down",
            Some(_) if cluster.is_paused(subject) => "is only paused",
            Some(_) if cut > 0 => "is only cut off",
            Some(_) => "is running",
        };
        match (self.counts, self.relayed(cluster)) {
            ([_, _, dead @ (1..)], _) if dead as usize == others => {
                format!("{name} {state}, and every other member has declared it dead")
            }
            ([_, _, dead @ (1..)], _) => {
                format!("{name} {state}, and is considered dead by {dead} of the {others} others")
            }
            ([_, suspecting @ (1..), _], _) => {
                format!("{name} {state}, and is suspected by {suspecting} of the {others} others")
            }
            _ if cluster
                .ids()
                .filter_map(|id| cluster.node(id))
                .any(|it| it.state != MemberState::AllAlive) =>
            {
                "Some members are suspected or considered dead, and the news is spreading".into()
            }
            _ if cluster.now < self.kept_until
                && cluster.node(subject).is_some_and(|it| it.incarnation > 0) =>
            {
                format!(
                    "{name} has refuted the rumour of its failure with a higher incarnation number"
                )
            }
            (_, Some((asker, target))) => {
                format!(
                    "{} got no ack from {}, but reached it through another member",
                    cluster.name(asker),
                    cluster.name(target)
                )
            }
            _ if is_stopped(cluster, subject) => {
                format!("{name} {state}, and nobody will notice until a ping fails")
            }
            _ if cut > 0 => {
                "Links are cut, and members will be suspected if indirect pings fail too".into()
            }
            _ => "Nobody is suspected: each member pings one other per protocol period".into(),
        }
    }
}

//! The figure of clocks: writes and their messages, TrueTime's intervals on the time axis, or Snowflake ids; and
//! below that, the same writes by every clock.

use super::properties::{Fresh, Order};
use super::protocol::{Snowflake, Write};
use super::view::register_text;
use super::{Clock, Clocks, Cluster, Message, Timer};
use crate::shared::exchange::{broadcast, first_cut};
use common::steps::stopped;
use common::truetime::{Interval, in_millis, interval_lane};
use pattern::figure::causality::{self, Causality};
use pattern::figure::ledger::{Ledger, Row, marked, plain};
use pattern::figure::timeline::{Lane, Timeline};
use pattern::figure::{Chip, Content, Figure, Fill, Hue, Illustrator, Step};
use pattern::handler::Event;
use pattern::prelude::*;

/// The clocks that stamp every write, and their columns with widths. `|` separates ever shorter forms of a text.
const CLOCKS: [Clock; 5] =
    [Clock::Wall, Clock::Lamport, Clock::Vector, Clock::Hybrid, Clock::TrueTime];
const STAMPS: &[(&str, u8)] =
    &[("wall", 3), ("Lamport|Lam.", 3), ("vector", 4), ("hybrid", 4), ("TrueTime|TT", 3)];
/// The columns of the table of Snowflake ids.
const IDS: &[(&str, u8)] = &[("true time", 2), ("its clock", 2), ("id: ms-node-sequence|id", 5)];
const ID_COLUMN: usize = 2;

/// A duplicate id is looked for among this many of the latest.
const RECENT_MAX: usize = 128;

#[derive(Clone, Default)]
pub(super) struct Timestamps {
    order: Order,
    events: Causality,
    timeline: Timeline,
    table: Ledger,
    /// The number of rows so far.
    rows: u64,
    /// The latest ids, with their rows.
    ids: Vec<(Snowflake, u64)>,
    /// What is wrong with the last write, as a label.
    wrong: Option<String>,
    /// What has happened to the last write, as a caption.
    last_write: Option<String>,
}

impl Illustrator<Clocks> for Timestamps {
    fn observe(&mut self, params: &Clocks, cluster: &Cluster, step: &Step<Clocks>) {
        self.order.observe(params.clock, cluster, step.node, step.received());
        match self.order.fresh.take() {
            Some(fresh) if params.clock == Clock::Snowflake => {
                self.observe_id(cluster, &fresh.write)
            }
            Some(fresh) => self.observe_write(params, cluster, &fresh),
            None if is_request(step) => self.observe_rejection(cluster, step.node),
            None => {}
        }
        self.observe_receipt(params, cluster, step);
        self.observe_commit_wait(params, cluster, step);
    }

    fn figure(&self, params: &Clocks, cluster: &Cluster) -> Figure {
        let caption = self.caption(params, cluster);
        let (title, content) = match params.clock {
            Clock::Snowflake => {
                return Figure::new("Snowflake ids", self.table.show(IDS, Vec::new()), caption);
            }
            Clock::TrueTime => {
                ("TrueTime intervals, in true time", self.intervals(params, cluster))
            }
            Clock::Wall => ("Writes by wall clock", self.writes(cluster)),
            Clock::Lamport => ("Writes by Lamport clock", self.writes(cluster)),
            Clock::Vector => ("Writes by vector clock", self.writes(cluster)),
            Clock::Hybrid => ("Writes by hybrid logical clock", self.writes(cluster)),
        };
        Figure::new(title, content, caption)
            .and("The same writes by every clock", self.table.show(STAMPS, Vec::new()))
    }
}

impl Timestamps {
    fn observe_write(&mut self, params: &Clocks, cluster: &Cluster, fresh: &Fresh) {
        let write = &fresh.write;
        let node = write.node;
        let name = cluster.name(node);
        let stamp = params.stamp(write);

        // The write is a violation if its timestamp does not exceed that of an earlier one.
        let earlier = fresh.cause.as_ref().or(fresh.predecessor.as_ref()).map(|old| &old.write);
        if let Some(earlier) = earlier {
            let is_concurrent = params.clock.order(write, earlier).is_none();
            let verb = if is_concurrent { "does not replace" } else { "loses to" };
            let other = params.stamp(earlier);
            self.wrong = Some(format!("{write} is later, but {verb} {earlier}"));
            self.last_write = Some(format!(
                "{name} wrote {write} after {earlier}, but its timestamp {stamp} {verb} {other}"
            ));
        } else {
            self.wrong = None;
            self.last_write = Some(format!("{name} has stamped {write} with {stamp}"));
        }
        let hue = if earlier.is_some() { Hue::Violation } else { Hue::of(node) };
        let cell = |clock: Clock| {
            let text = params.stamp_by(clock, write);
            if clock == params.clock { marked(text, hue) } else { plain(text) }
        };
        self.add_row(node, write.to_string(), CLOCKS.map(cell).into());

        if params.clock == Clock::TrueTime {
            let lane = interval_lane(node);
            let interval = Interval::around(write.wall, params.uncertainty);
            self.timeline.add(interval.bar(lane, Chip::new("±ε", Hue::of(node), Fill::Light)));
            let text = match earlier {
                Some(_) => format!("{write}: later, but stamped {stamp}|{write} stamped earlier"),
                None => format!("{write} stamped {stamp}|{write}"),
            };
            self.timeline.mark(lane, write.commit, Chip::new(text, hue, Fill::Solid));
        } else {
            let chip = Chip::new(write.to_string(), hue, Fill::Solid);
            let event = self.events.add((node, cluster.now), None, chip, stamp);
            broadcast(event, write.number, cluster);
        }
    }

    fn observe_receipt(&mut self, params: &Clocks, cluster: &Cluster, step: &Step<Clocks>) {
        let Some((from, Message::Replicate(write))) = step.received() else { return };
        let node = step.node;
        let disk = cluster.disk(node);
        let verb = if disk.register.contains(write) { "gets" } else { "drops" };
        let chip = Chip::new(format!("{verb} {write}"), Hue::of(from), Fill::Outline);

        // Only logical clocks give the receipt a timestamp of its own.
        let receipt = Write { logical: disk.clocks.clone(), ..write.clone() };
        let is_logical = matches!(params.clock, Clock::Lamport | Clock::Vector | Clock::Hybrid);
        let value = if is_logical { params.stamp(&receipt) } else { String::new() };

        // The arrow starts at the write, not at the sender's last event: the message may have been resent since.
        let mut events = self.events.events.iter();
        let sent = events.rfind(|event| (event.node, event.number) == (from, write.number));
        let cause = sent.map(|event| (from, event.column));
        self.events.add((node, cluster.now), Some((from, step.sent_at)), chip, value).cause = cause;
        self.events.reach(node, &|writer, number| writer == from && number <= write.number);
    }

    /// Draws a bar while a write waits, and a mark when it is acknowledged.
    fn observe_commit_wait(&mut self, params: &Clocks, cluster: &Cluster, step: &Step<Clocks>) {
        let node = step.node;
        let disk = cluster.disk(node);
        let waiting = if cluster.node(node).is_some() { disk.waiting.first() } else { None };
        let bar = |write| Chip::new(format!("{write} waits|{write}"), Hue::Trying, Fill::Solid);
        self.timeline.hold(node.into(), cluster.now, waiting.map(bar), None);

        let may_commit =
            step.expired() == Some(Timer::CommitWait) || (is_request(step) && !params.waits);
        let has_committed = may_commit && step.sent().next().is_some();
        if params.clock == Clock::TrueTime
            && has_committed
            && let Some(write) = &disk.acknowledged
        {
            let text = format!("{write} acknowledged|{write} done");
            self.timeline.mark(node.into(), cluster.now, Chip::new(text, Hue::Good, Fill::Solid));
        }
    }

    fn observe_id(&mut self, cluster: &Cluster, write: &Write) {
        let Some(id) = write.id else { return };
        let name = cluster.name(write.node);
        let first_row = self.ids.iter().find(|(old, _)| *old == id).map(|(_, row)| *row);
        let chip = if let Some(row) = first_row {
            self.table.set(row, ID_COLUMN, marked(id.to_string(), Hue::Violation));
            let label = format!("{id} issued twice|{id}");
            self.wrong = Some(label.clone());
            marked(label, Hue::Violation)
        } else {
            self.wrong = None;
            marked(id.to_string(), Hue::of(write.node))
        };
        let again = if first_row.is_some() { " for the second time" } else { "" };
        self.last_write = Some(format!("{name} has issued the id {id}{again}"));

        self.ids.push((id, self.rows));
        self.ids.drain(..self.ids.len().saturating_sub(RECENT_MAX));
        self.add_id(cluster, write.node, format!(": {write}"), chip);
    }

    fn observe_rejection(&mut self, cluster: &Cluster, node: NodeId) {
        let is_behind = cluster.disk(node).last_id.is_some_and(|id| cluster.clock(node) < id.time);
        let (reason, label) = match is_behind {
            true => ("its clock was behind its last id", "rejected: clock is behind|rejected"),
            false => ("it had no id left in that tick", "rejected: no ids left|rejected"),
        };
        let name = cluster.name(node);
        self.last_write = Some(format!("{name} has rejected a write, because {reason}"));
        self.add_id(cluster, node, String::new(), marked(label, Hue::Good));
    }

    fn add_id(&mut self, cluster: &Cluster, node: NodeId, suffix: String, id: Chip) {
        let time = |time| plain(in_millis(time).to_string());
        let label = format!("{0}{suffix}|{0}", cluster.name(node));
        self.add_row(node, label, vec![time(cluster.now), time(cluster.clock(node)), id]);
    }

    fn add_row(&mut self, node: NodeId, label: String, cells: Vec<Chip>) {
        self.table.add(Row::new(self.rows, Some(node), label, cells));
        self.rows += 1;
    }

    fn writes(&self, cluster: &Cluster) -> Content {
        let lane = |node| {
            let disk = cluster.disk(node);
            let (hue, remark) = match disk.register.as_slice() {
                [] => (Hue::Quiet, ""),
                [write] => (Hue::of(write.node), ""),
                _ => (Hue::Trying, "siblings"),
            };
            let state = Chip::new(register_text(disk), hue, Fill::Light);
            causality::Lane { node, label: cluster.name(node).into(), state, remark }
        };
        self.events.show(collect(cluster.ids().map(lane)), self.wrong.clone())
    }

    fn intervals(&self, params: &Clocks, cluster: &Cluster) -> Content {
        let lanes = cluster.ids().flat_map(|id| {
            [Lane::new(id, cluster.name(id)), Lane::new(interval_lane(id), "TT.now()|TT")]
        });
        self.timeline.show(collect(lanes), (params.uncertainty * 10).max(ms(100)))
    }

    fn caption(&self, params: &Clocks, cluster: &Cluster) -> String {
        let name = |id| cluster.name(id);
        let halted = cluster.ids().find_map(|id| Some((id, stopped(cluster, id)?)));
        let waiting = cluster.ids().find_map(|id| cluster.disk(id).waiting.first());
        let siblings = cluster.ids().find(|id| cluster.disk(*id).register.len() > 1);

        if let (Some(_), Some(caption)) = (&self.wrong, &self.last_write) {
            caption.clone()
        } else if let Some((a, b)) = first_cut(cluster) {
            let outcome = match params.clock {
                Clock::Vector => "both sides' writes will be kept as siblings",
                _ => "only the highest timestamp will survive",
            };
            format!("{} cannot reach {}: both still accept writes, and {outcome}", name(a), name(b))
        } else if let Some((id, state)) = halted {
            format!("{} {state}, so it neither accepts nor receives writes", name(id))
        } else if let Some(write) = waiting {
            let name = name(write.node);
            let stamp = params.stamp(write);
            format!("{name} holds {write} back until its timestamp {stamp} has certainly passed")
        } else if let Some(id) = siblings {
            let values = register_text(cluster.disk(id));
            format!("{} keeps concurrent writes as siblings: {values}", name(id))
        } else {
            self.last_write.clone().unwrap_or_else(|| "Nothing has been written yet".into())
        }
    }
}

/// Whether a user has requested a write in this step.
fn is_request(step: &Step<Clocks>) -> bool {
    matches!(step.event, Some(Event::Input(_) | Event::Timer(Timer::Write)))
}

//! The figure of session guarantees: the log at the primary and the replicas, and below it what each client has
//! written and last read. In a text, `|` separates ever shorter forms for narrow places.

use super::log::{Entry, Lsn, Post};
use super::{
    Cluster, Mechanism, Message, Node, Request, SessionGuarantees as Params, THE_PRIMARY, replica,
};
use common::logs::talk;
use kernel::history::Key;
use kernel::vec_map::VecMap;
use pattern::figure::grid::{Cell, Column, Grid, Row};
use pattern::figure::{Chip, Content, Figure, Fill, Hue, Illustrator, Step};
use pattern::prelude::*;

type Positions = std::ops::RangeInclusive<Lsn>;

/// How many of the latest positions are shown. Twice as many values are remembered of a session.
const WINDOW: usize = 12;
/// How many empty positions follow them.
const SPARE: Lsn = 8;

#[derive(Clone, Default)]
pub(super) struct Sessions(VecMap<NodeId, Session>);

#[derive(Clone, Default)]
struct Session {
    /// The number of its last request that succeeded.
    serial: u32,
    /// How many reads it has given up, and whether its last read is one of them.
    turned_away: u32,
    has_given_up: bool,
    /// The latest values that it has written or seen.
    known: Vec<Known>,
    /// The server of its last read that succeeded.
    read_from: Option<NodeId>,
    /// The servers that were too stale for its current or last read, and the number of that read.
    rejected_by: Vec<NodeId>,
    rejected_read: u32,
    /// The last value that a read should have shown, and whether that was its last read.
    missed: Option<Known>,
    last_read_missed: bool,
}

#[derive(Clone, Copy)]
struct Known {
    /// 0 if it is in no log.
    lsn: Lsn,
    key: Key,
    value: u32,
    origin: Origin,
}

/// Why a session is entitled to a value.
#[derive(Clone, Copy, PartialEq)]
enum Origin {
    Written,
    Read,
    /// A server has just sent it.
    Sent,
}

impl Illustrator<Params> for Sessions {
    fn observe(&mut self, _: &Params, cluster: &Cluster, step: &Step<Params>) {
        let Some(Node::Client(client)) = cluster.node(step.node) else { return };
        let session = self.0.get_or_insert_with(step.node, Session::default);
        if let Some((from, &Message::TooOld { serial, .. })) = step.received() {
            session.keep_rejections_of(serial);
            session.rejected_by.retain(|server| *server != from);
            session.rejected_by.push(from);
            session.rejected_read = serial;
        }
        session.has_given_up |= session.turned_away < client.turned_away;
        session.turned_away = client.turned_away;

        let Some((serial, request)) = client.succeeded.0 else { return };
        if session.serial == serial {
            return;
        }
        session.serial = serial;
        match (request, step.received()) {
            (Request::Append(key, value), Some((_, Message::WriteResponse(written)))) => {
                session.learn(Known { lsn: written.lsn, key, value, origin: Origin::Written });
            }
            (Request::Get(key), response) => {
                let shown = client.shown.as_ref().map_or(&[][..], |(_, values)| values);
                session.read(key, shown, response);
                session.keep_rejections_of(serial);
            }
            (Request::Append(..), _) => {}
        }
    }

    fn figure(&self, params: &Params, cluster: &Cluster) -> Figure {
        let servers = params.replica_ids().chain([THE_PRIMARY]);
        let ends = servers.filter_map(|id| cluster.disk(id).log.entries().next_back());
        let known = self.0.iter().flat_map(|(_, session)| &session.known).map(|known| known.lsn);
        let last = ends.map(|(lsn, _)| lsn).chain(known).max().unwrap_or(0);
        let positions = last.saturating_sub(WINDOW as Lsn) + 1..=last + SPARE;

        // The first column says how far a server has come, or which token a client has. Rows are in the order of ids.
        let mut columns = vec![Column::new(0, "at")];
        columns.extend(positions.clone().map(|lsn| Column::new(lsn.into(), lsn)));
        let mut grid = Grid {
            heading: "position".into(),
            columns,
            fixed: 1,
            is_sequence: true,
            letters: 6,
            rows: collect(cluster.ids().map(|id| match self.0.get(&id) {
                Some(session) => session.row(params, cluster, id, positions.clone()),
                None => server_row(cluster, id, positions.clone()),
            })),
            legend: vec![
                Chip::new("visible", Hue::Quiet, Fill::Light),
                Chip::new("not replayed yet", Hue::Quiet, Fill::Dashed),
                Chip::new("written", Hue::Quiet, Fill::Outline),
            ],
            ..Grid::default()
        };

        // Everything is marked, but the caption is about the first violation, or else the first held-up read.
        let mut violations =
            collect(params.replica_ids().map(|id| mark_gap(&mut grid, cluster, id)));
        let mut held_up = Vec::new();
        for (id, session) in self.0.iter() {
            match session.mark_missed(&mut grid, cluster, *id) {
                None => held_up.push(session.mark_rejections(&mut grid, cluster, *id)),
                violation => violations.push(violation),
            }
        }
        let finding = violations.into_iter().chain(held_up).flatten().next();
        let caption = finding.unwrap_or_else(|| replication_caption(params, cluster));
        Figure::new("Logs, and what each client has seen", Content::Grid(grid), caption)
    }
}

impl Session {
    /// Forgets the rejections unless they belong to this read.
    fn keep_rejections_of(&mut self, read: u32) {
        if self.rejected_read != read {
            self.rejected_by.clear();
        }
    }

    fn learn(&mut self, new: Known) {
        let same = |old: &Known| (old.lsn, old.key, old.value) == (new.lsn, new.key, new.value);
        if !self.known.iter().any(same) {
            self.known.push(new);
            self.known.drain(..self.known.len().saturating_sub(2 * WINDOW));
        }
    }

    /// A read has shown these values of a list. It should include all that the session knew or was sent.
    fn read(&mut self, key: Key, shown: &[u32], response: Option<(NodeId, &Message)>) {
        let posts = match response {
            Some((_, Message::ReadResponse { posts, .. })) => posts.as_slice(),
            _ => &[],
        };
        let latest = posts.iter().skip(posts.len().saturating_sub(WINDOW));
        let sent =
            latest.map(|&Post { lsn, value }| Known { lsn, key, value, origin: Origin::Sent });

        let mut expected = self.known.iter().copied().chain(sent.clone());
        let missed = expected.find(|known| known.key == key && !shown.contains(&known.value));
        self.missed = missed.or(self.missed);
        self.last_read_missed = missed.is_some();
        self.read_from = response.map(|(server, _)| server);
        self.has_given_up = false;
        for known in sent.filter(|known| shown.contains(&known.value)) {
            self.learn(Known { origin: Origin::Read, ..known });
        }
    }

    fn row(&self, params: &Params, cluster: &Cluster, id: NodeId, positions: Positions) -> Row {
        let token = cluster.disk(id).memory.token;
        let at = Cell::new(format!("≥{token}|{token}"), Hue::Quiet, Fill::Outline);
        let mut cells = vec![(params.mechanism() == Some(Mechanism::Token)).then_some(at)];
        cells.extend(positions.map(|lsn| {
            let Known { key, value, origin, .. } =
                *self.known.iter().rfind(|known| known.lsn == lsn)?;
            Some(match origin {
                Origin::Written => cell(key, value, Fill::Outline).with("wrote"),
                Origin::Read | Origin::Sent => cell(key, value, Fill::Light).with("read"),
            })
        }));
        let note = match self.read_from.map(|server| cluster.name(server)) {
            _ if self.has_given_up => Some(("read failed".into(), Hue::Bad)),
            Some(server) => Some((format!("last read from {server}|from {server}"), Hue::Quiet)),
            None => None,
        };
        Row { note, ..Row::of(id, cluster.name(id), cells) }
    }

    /// Marks the value that a read has missed. Returns a caption if that was the last read.
    fn mark_missed(&self, grid: &mut Grid, cluster: &Cluster, id: NodeId) -> Option<String> {
        let Known { lsn, key, value, origin } = self.missed?;
        let (label, reason) = match origin {
            Origin::Written => ("own write missed", "which it had written itself"),
            Origin::Read => ("seen, then missed", "which it had seen before"),
            Origin::Sent => ("hidden by the cache", "which the server had sent"),
        };
        if lsn > 0
            && let Some(slot) = grid.slot(id.index(), lsn.into())
        {
            *slot = Some(Cell::new(text(key, value), Hue::Violation, Fill::Dashed).with("missed"));
            let is_server_stale = self.last_read_missed && origin != Origin::Sent;
            let server = if is_server_stale { self.read_from } else { None };
            let rows = collect(server.into_iter().chain([id]).map(NodeId::index));
            grid.violation(lsn.into(), rows, format!("stale read: {label}|{label}"));
        } else if self.last_read_missed {
            let note = format!("{label}: {key}+={value}|{label}");
            grid.rows[id.index()].note = Some((note, Hue::Violation));
        }
        let name = cluster.name(id);
        self.last_read_missed.then(|| {
            format!("Stale read: {name} did not see the value {value} in list {key}, {reason}")
        })
    }

    /// Marks the servers that were too stale for a read. Returns a caption if there are any, or the read has failed.
    fn mark_rejections(&self, grid: &mut Grid, cluster: &Cluster, id: NodeId) -> Option<String> {
        let token = cluster.disk(id).memory.token;
        let rows = collect(self.rejected_by.iter().map(|server| server.index()));
        let label = format!("behind token {token}: read rejected|read rejected");
        grid.outline(token.into(), rows, label, Hue::Good);

        let name = cluster.name(id);
        Some(if self.has_given_up {
            format!("{name} has given up a read: no server that its session may use has responded")
        } else {
            let server = cluster.name(*self.rejected_by.first()?);
            format!(
                "{server} rejected a read by {name}, because it had not reached the session's token"
            )
        })
    }
}

fn text(key: Key, value: u32) -> String {
    format!("{key}+={value}|{value}")
}

/// A value, in the colour of its list.
fn cell(key: Key, value: u32, fill: Fill) -> Cell {
    Cell::new(text(key, value), Hue::Series(u32::from(key.0) % 2 * 2), fill)
}

fn server_row(cluster: &Cluster, id: NodeId, positions: Positions) -> Row {
    let disk = cluster.disk(id);
    let is_primary = id == THE_PRIMARY;
    let at = match is_primary {
        true => Cell::new(disk.log.gapless(), Hue::Leading, Fill::Solid),
        false => Cell::new(replica::position(disk), Hue::Quiet, Fill::Light),
    };
    let mut cells = vec![Some(at)];
    cells.extend(positions.map(|lsn| {
        let Entry { key, value, .. } = *disk.log.entry(lsn)?;
        let is_visible = is_primary || disk.replayed.iter().rev().any(|replayed| *replayed == lsn);
        Some(if is_visible {
            cell(key, value, Fill::Light)
        } else {
            cell(key, value, Fill::Dashed).with("pending")
        })
    }));
    let unstored = match cluster.node(id) {
        Some(Node::Replica(replica)) => replica.unstored.last(),
        _ => None,
    };
    let note = unstored.map(|Entry { key, value, .. }| format!("{key}+={value} only in memory"));
    Row { note: note.map(|note| (note, Hue::Trying)), ..Row::of(id, cluster.name(id), cells) }
}

/// Marks the last entry that a replica has skipped, and returns a caption for it.
fn mark_gap(grid: &mut Grid, cluster: &Cluster, id: NodeId) -> Option<String> {
    let disk = cluster.disk(id);
    let position = replica::position(disk);
    // Positions begin with 1, so without a gap a replica has replayed as many entries as its position says.
    if position as usize <= disk.replayed.len() {
        return None;
    }
    let lsn = (1..position).rfind(|lsn| !disk.replayed.contains(lsn))?;
    grid.violation(lsn.into(), vec![id.index()], "entry skipped");
    Some(format!("{} has replayed entry {position} without entry {lsn}", cluster.name(id)))
}

/// Describes a fault of the servers, or else how far the replicas are behind.
fn replication_caption(params: &Params, cluster: &Cluster) -> String {
    let name = |id| cluster.name(id);
    let primary = name(THE_PRIMARY);
    let end = cluster.disk(THE_PRIMARY).log.gapless();
    let position = |id| replica::position(cluster.disk(id));
    let is_stopped = |id| !talk(cluster, id, id);
    let is_cut = |id| cluster.is_cut(THE_PRIMARY, id) || cluster.is_cut(id, THE_PRIMARY);
    let slowest = params.replica_ids().max_by_key(|id| end.saturating_sub(position(*id)));

    if let Some(ahead) = params.replica_ids().find(|id| position(*id) > end).map(name) {
        format!("The primary {primary} has lost entries that {ahead} has replayed")
    } else if is_stopped(THE_PRIMARY) && params.replica_ids().all(is_stopped) {
        "Neither the primary nor any replica is responding".into()
    } else if is_stopped(THE_PRIMARY) {
        format!(
            "The primary {primary} is not responding: writes wait, but replicas still serve reads"
        )
    } else if let Some(replica) = params.replica_ids().find(|id| is_cut(*id)).map(name) {
        format!("The link between {primary} and {replica} is cut, so the replica can fall behind")
    } else if let Some(client) = cluster.ids().find(|id| is_cut(*id)).map(name) {
        format!(
            "The link between {primary} and {client} is cut, so the client's writes may have to wait"
        )
    } else if let Some(replica) = params.replica_ids().find(|id| is_stopped(*id)).map(name) {
        format!("{replica} is not responding, so reads that are sent to it time out")
    } else if let Some(id) = slowest.filter(|id| position(*id) < end) {
        format!(
            "Replication lag: {} has replayed up to position {}, and the primary is at {end}",
            name(id),
            position(id)
        )
    } else {
        "All replicas have caught up with the primary".into()
    }
}

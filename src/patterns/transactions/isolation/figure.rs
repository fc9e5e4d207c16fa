//! The figure of isolation levels: a graph of transactions with their statements, and the versions of the rows.
//!
//! Normally the graph has each client's latest transaction, with arrows for waits and dependencies. After an
//! *incident* it has only the transactions involved. In a label, `|` separates ever shorter forms.

use super::properties::{Audit, Cluster, database, explain};
use super::protocol::database::{Entry, Wait};
use super::protocol::table::{INITIAL, Stored, Table, UNCOMMITTED};
use super::protocol::{Reason, TxId};
use super::view::name;
use super::{Isolation, Rows, Statement, THE_DATABASE, Values, Verb};
use check::versioned::{Anomaly, Conflict, Dependency, WINDOW};
use common::tenure::silence;
use kernel::lists::{distinct, distinct_by};
use pattern::figure::graph::{Arrow, Graph, Vertex};
use pattern::figure::ledger::{Ledger, Row, plain};
use pattern::figure::{Chip, Content, Figure, Fill, Hue, Illustrator, Step};
use pattern::prelude::*;

/// The most transactions that are shown, unless a cycle has more.
const SHOWN: usize = 4;
/// The most lines that are remembered of each transaction.
const LINES: usize = 12;
/// An incident stays for at least this long, and then until the next transaction begins.
const HOLD: Duration = secs(2);

#[derive(Clone, Default)]
pub(super) struct Dependencies {
    /// The figure runs its own checker, for the dependencies and anomalies.
    audit: Audit,
    /// The latest transactions, in the order in which they began.
    logs: Vec<Log>,
    incident: Option<Incident>,
}

/// What a transaction has done.
#[derive(Clone)]
struct Log {
    id: TxId,
    client: NodeId,
    /// The finished statements, with their results.
    lines: Vec<String>,
    /// The statement that has no result yet.
    statement: Option<Statement>,
    status: Status,
}

#[derive(Clone, Copy, PartialEq)]
enum Status {
    Open,
    Committed,
    Aborted(Reason),
}

/// An anomaly, a deadlock, or an abort that has prevented an anomaly.
#[derive(Clone)]
struct Incident {
    at: Time,
    arrows: Vec<Arrow>,
    /// The transactions, in the order in which they are drawn.
    ids: Vec<TxId>,
    result: Chip,
    caption: String,
}

impl Illustrator<Isolation> for Dependencies {
    fn observe(&mut self, _: &Isolation, cluster: &Cluster, step: &Step<Isolation>) {
        // The journal is only new after a handler of the database, or after its crash.
        if step.node != THE_DATABASE || step.event.is_none() && database(cluster).is_some() {
            return;
        }
        if cluster.disk(THE_DATABASE).begun == 0 {
            *self = Dependencies::default();
        }
        for entry in self.audit.journal(cluster) {
            // This comes first, while the checker still has the dependencies of an aborted transaction.
            self.follow(&entry, cluster.now);
            if let Some(anomaly) = self.audit.apply(entry).first() {
                self.report(Incident::anomaly(anomaly, cluster.now));
            }
        }
    }

    fn figure(&self, params: &Isolation, cluster: &Cluster) -> Figure {
        let table = &cluster.disk(THE_DATABASE).table;
        let mut waits = Vec::new();
        let mut incident = self.incident.clone();
        if let Some(db) = database(cluster) {
            waits.extend(db.active.iter().flat_map(|own| db.waits(params, table, own)));
            if let Some(cycle) = db.active.iter().find_map(|own| db.cycle(params, table, own.id)) {
                incident = Some(Incident::deadlock(&cycle, false, cluster.now));
            }
        }

        let graph = self.graph(cluster, incident.as_ref(), &waits);
        let caption = self.outage(cluster).or(incident.map(|incident| incident.caption));
        let caption = caption.unwrap_or_else(|| match waits.first() {
            Some(Wait { from, to, key }) => {
                format!("T{from} waits until T{to} ends and releases its lock on {}", name(*key))
            }
            None if self.logs.is_empty() => "No transaction has begun yet".into(),
            None => "No transaction is waiting for a lock".into(),
        });
        let title = format!("Transactions (level: {})|Transactions", params.level.word());
        Figure::new(&title, Content::Graph(graph), caption)
            .and("Row versions", self.versions(table))
    }
}

impl Dependencies {
    fn log(&self, id: TxId) -> Option<&Log> {
        self.logs.iter().rfind(|log| log.id == id)
    }

    /// Takes in an entry of the database's journal: reports any incident, and updates the log of its transaction.
    fn follow(&mut self, entry: &Entry, now: Time) {
        match *entry {
            Entry::Began(id, client, _) if self.log(id).is_none() => self.begin(id, client, now),
            Entry::Deadlock(ref cycle) => self.report(Incident::deadlock(cycle, true, now)),
            Entry::Ended(id, Some(reason @ (Reason::ConcurrentUpdate | Reason::Dependencies))) => {
                self.report(Incident::abort(id, reason, &self.audit.history.dependencies(), now));
            }
            _ => {}
        }
        let (Entry::Began(id, ..) | Entry::Returned(id, _) | Entry::Ended(id, _)) = entry else {
            return;
        };
        let Some(log) = self.logs.iter_mut().rfind(|log| log.id == *id) else { return };
        match entry {
            Entry::Began(_, _, statement) => log.statement = Some(statement.clone()),
            Entry::Returned(_, rows) => log.finish_statement(rows),
            Entry::Ended(_, None) => log.status = Status::Committed,
            Entry::Ended(_, Some(reason)) => log.status = Status::Aborted(*reason),
            _ => {}
        }
    }

    fn begin(&mut self, id: TxId, client: NodeId, now: Time) {
        self.incident.take_if(|incident| now > incident.at + HOLD);
        let lines = Vec::new();
        self.logs.push(Log { id, client, lines, statement: None, status: Status::Open });

        // An anomaly can involve any transaction in the checker's window, so at least that many are kept.
        let shown = self.incident.as_ref().map_or(&[][..], |incident| &incident.ids);
        let is_dispensable = |log: &Log| log.status != Status::Open && !shown.contains(&log.id);
        if self.logs.len() > WINDOW + 2 * SHOWN
            && let Some(oldest) = self.logs.iter().position(is_dispensable)
        {
            self.logs.remove(oldest);
        }
    }

    /// Shows an incident, unless a recent one is still being read. Only an anomaly displaces a recent abort.
    fn report(&mut self, new: Incident) {
        let is_anomaly = |incident: &Incident| incident.result.hue == Hue::Violation;
        let is_displaced =
            |old: &Incident| new.at > old.at + HOLD || is_anomaly(&new) && !is_anomaly(old);
        if self.incident.as_ref().is_none_or(is_displaced) {
            self.incident = Some(new);
        }
    }

    fn graph(&self, cluster: &Cluster, incident: Option<&Incident>, waits: &[Wait]) -> Graph {
        let vertex = |id: &TxId| Some(self.log(*id)?.vertex(cluster));
        let vertices = |ids: &[TxId]| collect(ids.iter().filter_map(vertex));
        if let Some(Incident { ids, arrows, result, .. }) = incident.cloned() {
            return Graph { vertices: vertices(&ids), arrows, result: Some(result) };
        }
        let edges = self.audit.history.dependencies();
        let waits = waits.iter().map(|wait| wait_arrow(wait, Hue::Trying));
        let arrows = first_arrows(waits.chain(edges.iter().map(|edge| arrow(edge, Hue::Quiet))));
        Graph { vertices: vertices(&self.latest()), arrows, result: None }
    }

    /// The latest transaction of each of the last few clients, in the order of the clients.
    fn latest(&self) -> Vec<TxId> {
        let mut latest: Vec<&Log> = Vec::new();
        for log in self.logs.iter().rev() {
            if latest.len() < SHOWN && latest.iter().all(|newer| newer.client != log.client) {
                latest.push(log);
            }
        }
        kernel::order::by_key(&mut latest, |log| log.client.0.into());
        collect(latest.iter().map(|log| log.id))
    }

    /// For each row: its last two committed versions, and the newest uncommitted one.
    fn versions(&self, table: &Table) -> Content {
        let cell = |stored: Option<&Stored>, fill| {
            let Some(Stored { version, .. }) = stored else { return plain("") };
            let value = version.value.map_or("deleted".into(), |value| value.to_string());
            let hue = self.log(version.writer).map_or(Hue::Quiet, |log| Hue::of(log.client));
            match version.writer {
                INITIAL => Chip::new(value, hue, fill),
                writer => Chip::new(format!("{value} by T{writer}|{value}"), hue, fill),
            }
        };
        let mut ledger = Ledger::default();
        for (key, row) in table.rows() {
            let mut committed = row.iter().rev().filter(|stored| stored.commit != UNCOMMITTED);
            let latest = cell(committed.next(), Fill::Light);
            let previous = cell(committed.next(), Fill::Outline);
            let open = cell(row.iter().rfind(|stored| stored.commit == UNCOMMITTED), Fill::Dashed);
            ledger.add(Row::new(key, None, name(key), vec![previous, latest, open]));
        }
        ledger.show(&[("previous", 1), ("committed", 1), ("uncommitted", 1)], Vec::new())
    }

    /// The caption while the database is stopped, or a client cannot talk to it.
    fn outage(&self, cluster: &Cluster) -> Option<String> {
        let name = cluster.name(THE_DATABASE);
        let Some(db) = database(cluster) else {
            return Some(if cluster.disk(THE_DATABASE).latest.is_empty() {
                format!("{name} is down, and its disk is empty: it has no committed versions")
            } else {
                format!("{name} is down: open transactions are lost, and committed versions stay")
            });
        };
        if cluster.is_paused(THE_DATABASE) {
            return Some(format!("{name} is paused, so no statement gets a response"));
        }

        let trouble = |id| Some((cluster.name(id), silence(cluster, id, THE_DATABASE)?));
        let mut open = self.logs.iter().filter(|log| log.status == Status::Open);
        if let Some((id, (client, why))) = open.find_map(|log| Some((log.id, trouble(log.client)?)))
        {
            let has_locks = db.transaction(id).is_some_and(|own| !own.locks.is_empty());
            let locks = if has_locks { " and keeps its locks" } else { "" };
            return Some(format!(
                "{client} {why}, so T{id} stays open{locks} until the idle timeout"
            ));
        }
        let (client, why) = cluster.ids().find_map(trouble)?;
        Some(format!("{client} {why}, so it cannot run transactions"))
    }
}

/// The label of a statement. A commit or rollback has none, since the status shows it.
fn line(statement: &Statement) -> Option<String> {
    let Statement::On(rows, _) = statement else { return None };
    let rows = rows.to_string();
    Some(format!("{statement}|{rows}|{}", rows.trim_start_matches("where ")))
}

impl Log {
    fn finish_statement(&mut self, result: &Values) {
        let Some(statement) = self.statement.take() else { return };
        match &statement {
            Statement::On(Rows::Named(_), Verb::Get) => {
                self.lines.push(format!("{statement} → {result}|get → {result}|{result}"));
            }
            Statement::On(Rows::Named(_), Verb::Put(_) | Verb::Delete) => {
                self.lines.extend(line(&statement));
            }
            Statement::On(Rows::Named(_), _) => {
                self.lines.push(format!("{statement} → {result}|{statement}|{result}"));
            }
            // A condition is long, so its result gets a line of its own.
            _ => self.lines.extend(line(&statement).into_iter().chain([format!("→ {result}")])),
        }
        self.lines.drain(..self.lines.len().saturating_sub(LINES));
    }

    fn vertex(&self, cluster: &Cluster) -> Vertex {
        let Log { id, client, .. } = *self;
        let (status, fill) = match self.status {
            Status::Open => (None, Fill::Outline),
            Status::Committed => (Some("committed".into()), Fill::Light),
            Status::Aborted(Reason::Rollback) => (Some("rolled back".into()), Fill::Dashed),
            Status::Aborted(reason) => {
                (Some(format!("aborted: {}|aborted", reason.text())), Fill::Dashed)
            }
        };
        let title = format!("T{id} ({})|T{id}", cluster.name(client));
        let unfinished = self.statement.as_ref().and_then(line);
        let lines = collect(self.lines.iter().cloned().chain(unfinished).chain(status));
        Vertex { key: id, node: client, chip: Chip::new(title, Hue::of(client), fill), lines }
    }
}

impl Incident {
    /// `arrows` are a path or a cycle, which is drawn from its oldest transaction on.
    fn new(at: Time, arrows: Vec<Arrow>, result: Chip, caption: String) -> Incident {
        let mut ids = distinct(arrows.iter().flat_map(|arrow| [arrow.from, arrow.to]));
        let oldest = (0..ids.len()).min_by_key(|index| ids[*index]).unwrap_or(0);
        ids.rotate_left(oldest);
        Incident { at, arrows, ids, result, caption }
    }

    fn anomaly(anomaly: &Anomaly, at: Time) -> Incident {
        let (title, code) = anomaly.phenomenon.names();
        let result =
            Chip::new(format!("{title} ({code})|{title}|{code}"), Hue::Violation, Fill::Solid);
        let arrows = first_arrows(anomaly.edges.iter().map(|edge| arrow(edge, Hue::Violation)));
        let caption = format!("{}: {}", kernel::prose::capital(title), explain(anomaly));
        Incident::new(at, arrows, result, caption)
    }

    /// A cycle of waits. If the database has resolved it, the first waiter is the victim.
    fn deadlock(cycle: &[Wait], is_resolved: bool, at: Time) -> Incident {
        let arrows = |hue| collect(cycle.iter().map(|wait| wait_arrow(wait, hue)));
        let (arrows, result, end) = if is_resolved {
            let victim = cycle.first().map_or(0, |wait| wait.from);
            let result = Chip::new(format!("deadlock: T{victim} aborted"), Hue::Good, Fill::Solid);
            (arrows(Hue::Trying), result, format!("T{victim} is aborted"))
        } else {
            let result = Chip::new("deadlock: all wait forever", Hue::Violation, Fill::Solid);
            (arrows(Hue::Violation), result, "none can continue".into())
        };
        let waits = cycle.iter().map(|Wait { from, to, .. }| format!("T{from} waits for T{to}"));
        Incident::new(at, arrows, result, format!("{}, so {end}", join(waits, " and ")))
    }

    /// A serialization failure. An *rw edge* leads from a transaction to one whose write it has missed. This shows one
    /// such edge out of the aborted transaction and one into it, preferably with the same partner.
    fn abort(id: TxId, reason: Reason, edges: &[Dependency], at: Time) -> Incident {
        let rw_edges =
            || edges.iter().filter(|edge| !matches!(edge.conflict, Conflict::Ww | Conflict::Wr));
        let writers = collect(rw_edges().filter(|edge| edge.from == id).map(|edge| edge.to));
        let readers = collect(rw_edges().filter(|edge| edge.to == id).map(|edge| edge.from));
        let mut ids = vec![id];
        match writers.iter().find(|writer| readers.contains(writer)) {
            Some(partner) => ids.push(*partner),
            None => ids.extend(writers.first().into_iter().chain(readers.first())),
        }
        kernel::order::by_key(&mut ids, |id| (*id).into());

        let among = edges.iter().filter(|edge| ids.contains(&edge.from) && ids.contains(&edge.to));
        let arrows = first_arrows(among.map(|edge| arrow(edge, Hue::Trying)));
        let (rule, why) = match reason {
            Reason::Dependencies => ("cycle prevented", "its rw dependencies could close a cycle"),
            _ => ("first updater wins", "a row that it wants to change is newer than its snapshot"),
        };
        let result = Chip::new(format!("{rule}: T{id} aborted|{rule}"), Hue::Good, Fill::Solid);
        Incident { at, arrows, ids, result, caption: format!("T{id} is aborted, because {why}") }
    }
}

fn arrow(&Dependency { from, to, conflict, key }: &Dependency, hue: Hue) -> Arrow {
    let (code, what) = match conflict {
        Conflict::Ww => ("ww", "overwritten"),
        Conflict::Wr => ("wr", "was read"),
        Conflict::Rw | Conflict::PredicateRw => ("rw", "was missed"),
    };
    let row = name(key);
    let text = format!("{code}: {row} {what}|{code}: {row}|{code}");
    Arrow { from, to, chip: Chip::new(text, hue, Fill::Solid) }
}

fn wait_arrow(&Wait { from, to, key }: &Wait, hue: Hue) -> Arrow {
    Arrow { from, to, chip: Chip::new(format!("waits for {}|waits", name(key)), hue, Fill::Dashed) }
}

/// The first arrow from each transaction to each other.
fn first_arrows(arrows: impl Iterator<Item = Arrow>) -> Vec<Arrow> {
    distinct_by(arrows, |kept, arrow| (kept.from, kept.to) == (arrow.from, arrow.to))
}

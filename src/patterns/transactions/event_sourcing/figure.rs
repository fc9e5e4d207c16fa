//! The figure of event sourcing: two tables. One has the latest events of an account with their running balance, and
//! between them the snapshot and the rejected appends. The other has what each service has computed from them.
//! In a label, `|` separates ever shorter forms.

use super::properties::{Balances, RunningSums};
use super::protocol::account::{Account, Event};
use super::protocol::store::{BALANCE_SIZE, EVENT_SIZE};
use super::{Change, Cluster, Entry, EventSourcing, Message, Snapshot};
use common::allowance::is_stopped;
use kernel::history::Key;
use kernel::vec_map::VecMap;
use pattern::figure::ledger::{Ledger, ROWS_MAX, Row, marked, plain};
use pattern::figure::{Chip, Figure, Fill, Hue, Illustrator, Step};
use pattern::prelude::*;

/// The title and relative width of each column.
const STREAM_COLUMNS: &[(&str, u8)] = &[("event", 7), ("decided on|based on", 4), ("balance", 3)];
const SERVICE_COLUMNS: &[(&str, u8)] =
    &[("code release|release", 3), ("events loaded|loaded", 3), ("balance computed|computed", 3)];

#[derive(Clone, Default)]
pub(super) struct Stream {
    /// The account that was last asked for.
    account: Option<Key>,
    /// The latest appends that were rejected.
    conflicts: Vec<Conflict>,
    /// What each service has loaded last: the version of a snapshot, and a number of events.
    loaded: VecMap<NodeId, (u32, usize)>,
}

#[derive(Clone)]
struct Conflict {
    account: Key,
    /// The version that the account really had.
    version: u32,
    service: NodeId,
    change: Change,
}

impl Illustrator<EventSourcing> for Stream {
    fn observe(&mut self, _: &EventSourcing, cluster: &Cluster, step: &Step<EventSourcing>) {
        match step.received() {
            Some((_, Message::Load(_, query))) => self.account = Some(query.account),
            Some((_, Message::Events(_, snapshot, events))) => {
                self.loaded.insert(step.node, (snapshot.version, events.len()));
            }
            Some((service, &Message::Append(_, account, change)))
                if step.sent().any(|(_, response)| matches!(response, Message::Conflict(_))) =>
            {
                // A resent append replaces its earlier row.
                let version = cluster.disk(step.node).events.version(account);
                let append = (account, version, service);
                self.conflicts.retain(|old| (old.account, old.version, old.service) != append);
                self.conflicts.push(Conflict { account, version, service, change });
                self.conflicts.drain(..self.conflicts.len().saturating_sub(ROWS_MAX));
            }
            _ => {}
        }
    }

    fn figure(&self, params: &EventSourcing, cluster: &Cluster) -> Figure {
        let store = params.store();
        let account = self.account.unwrap_or(Key(b'a'));
        let version = cluster.disk(store).events.version(account);
        let (stream, anomaly) = self.table(cluster, store, account);
        let mut sums = RunningSums::default();
        sums.follow(params, cluster);
        let mut services = Ledger { is_of_nodes: true, ..Ledger::default() };
        for id in params.service_ids() {
            services.add(self.service_row(&sums, cluster, id));
        }

        // A wrong balance matters most, so it takes both the last line of the stream and the caption.
        let (footer, caption) = match wrong_balance(params, &sums, cluster) {
            Some((row, caption)) => (Some(row), Some(caption)),
            None => (footer(&stream, store, version), anomaly.or_else(|| outage(params, cluster))),
        };
        let caption = caption.unwrap_or_else(|| match version {
            0 => format!("Account {account} has no events yet"),
            _ => format!("Services compute the balance by replaying the stream, which is at version {version}"),
        });
        let stream = stream.show(STREAM_COLUMNS, footer.into_iter().collect());
        Figure::new(&format!("Event stream of account {account}"), stream, caption)
            .and("Services", services.show(SERVICE_COLUMNS, Vec::new()))
    }
}

impl Stream {
    /// The latest events, and a caption if they show a lost update or end with a conflict.
    fn table(&self, cluster: &Cluster, store: NodeId, account: Key) -> (Ledger, Option<String>) {
        let disk = cluster.disk(store);
        let latest = disk.events.version(account);
        let earlier = (latest as usize).saturating_sub(ROWS_MAX);
        let mut table = Ledger { earlier, ..Ledger::default() };
        let mut caption = None;
        let mut balance = 0;
        for stored in disk.events.stream(account, 0) {
            let version = stored.version;
            let Entry { change, service, .. } = stored.event;
            balance += change.event.change();
            if version as usize <= earlier {
                continue;
            }

            let mut cells = vec![marked(label(change.event), Hue::Leading)];
            if change.expected + 1 < version {
                cells.push(marked(format!("stale v{}", change.expected), Hue::Violation));
                cells.push(marked(balance.to_string(), Hue::Violation));
                caption = Some(format!(
                    "Lost update: {} decided on version {}, but its event was appended after version {}",
                    cluster.name(service),
                    change.expected,
                    version - 1
                ));
            } else {
                cells.extend([plain(format!("v{}", change.expected)), plain(balance.to_string())]);
            }
            let key = row_key(version, 0);
            table.rows.push(Row::new(key, Some(service), format!("v{version}"), cells));

            if let Some(snapshot) = disk.snapshots.get(&account)
                && snapshot.state.version == version
            {
                table.rows.push(snapshot_row(snapshot, store, balance));
            }
            let conflicts = self.conflicts.iter().filter(|conflict| conflict.account == account);
            for conflict in conflicts.filter(|conflict| conflict.version == version) {
                table.rows.push(conflict.row());
                if version == latest {
                    caption.get_or_insert(format!(
                        "Version conflict: {} expected version {}, so the store rejected its event",
                        cluster.name(conflict.service),
                        conflict.change.expected
                    ));
                }
            }
        }
        (table, caption)
    }

    fn service_row(&self, sums: &RunningSums, cluster: &Cluster, id: NodeId) -> Row {
        let mut cells = vec![plain(cluster.disk(id).release.to_string())];
        if let Some(Balances { state, correct, .. }) = Balances::of(sums, cluster, id) {
            let Account { version, balance } = state;
            cells.push(plain(match self.loaded.get(&id).copied().unwrap_or_default() {
                (0, 1) => "1 event".into(),
                (0, count) => format!("{count} events"),
                (snapshot, count) => {
                    format!("snapshot v{snapshot} + {count}|v{snapshot} + {count}")
                }
            }));
            let hue = if balance == correct { Hue::Good } else { Hue::Violation };
            cells.push(marked(format!("{balance} at v{version}|{balance}"), hue));
        } else {
            cells.extend([plain("–"), plain("–")]);
        }
        Row::new(id.0.into(), Some(id), cluster.name(id), cells)
    }
}

/// Identifies a row of the stream. At each version, slot 0 is the event, 1 the snapshot, and the rest are conflicts.
fn row_key(version: u32, slot: u16) -> u64 {
    (u64::from(version) << 8) + u64::from(slot)
}

fn snapshot_row(Snapshot { release, state }: &Snapshot, store: NodeId, correct: i64) -> Row {
    let hue = if state.balance == correct { Hue::Quiet } else { Hue::Bad };
    let title = format!("snapshot, release {release}|snapshot");
    let cells = [title, String::new(), state.balance.to_string()].map(|text| marked(text, hue));
    Row::new(row_key(state.version, 1), Some(store), "", collect(cells))
}

impl Conflict {
    fn row(&self) -> Row {
        let cells = vec![
            Chip::new(label(self.change.event), Hue::Bad, Fill::Dashed),
            marked(format!("stale v{}", self.change.expected), Hue::Bad),
            plain("rejected|failed|–"),
        ];
        Row::new(row_key(self.version, 2 + self.service.0), Some(self.service), "", cells)
    }
}

fn label(event: Event) -> String {
    let short = match event {
        Event::AccountCreated => return "AccountCreated|created".into(),
        Event::MoneyDeposited(_) => "deposit",
        Event::MoneyWithdrawn(_) => "withdraw",
        Event::FeeCharged(_) => "fee",
        Event::BalanceChanged(change) => return format!("{event}|changed {change:+}"),
    };
    format!("{event}|{short} {}", event.change().abs())
}

/// A line below the stream and a caption, for the last service whose balance differs from its events.
fn wrong_balance(
    params: &EventSourcing,
    sums: &RunningSums,
    cluster: &Cluster,
) -> Option<(Row, String)> {
    let balances =
        params.service_ids().filter_map(|id| Some((id, Balances::of(sums, cluster, id)?)));
    let (id, Balances { state: Account { balance, .. }, correct, .. }) =
        balances.filter(|(_, balances)| balances.state.balance != balances.correct).last()?;

    let name = cluster.name(id);
    let title = format!("release {} computes|computes", cluster.disk(id).release);
    let title = Chip::new(title, Hue::Violation, Fill::Outline);
    let cells = vec![title, plain(""), marked(balance.to_string(), Hue::Violation)];
    let caption =
        format!("{name} computes a balance of {balance}, but the events add up to {correct}");
    Some((Row::new(0, Some(id), name, cells), caption))
}

/// The line below the stream: a lost update, or the size of a long stream beside that of its balance.
fn footer(stream: &Ledger, store: NodeId, version: u32) -> Option<Row> {
    if stream.rows.iter().any(Row::is_evidence) {
        let cells = vec![Chip::new("lost update", Hue::Violation, Fill::Outline)];
        Some(Row::new(2, Some(store), "result", cells))
    } else if version as usize > ROWS_MAX {
        let events = plain(format!("{} bytes of events|{0} bytes", version * EVENT_SIZE));
        let balance = plain(format!("{BALANCE_SIZE} bytes|{BALANCE_SIZE} B"));
        Some(Row::new(1, Some(store), "size", vec![events, plain(""), balance]))
    } else {
        None
    }
}

/// The caption while a service is cut off from the store.
fn outage(params: &EventSourcing, cluster: &Cluster) -> Option<String> {
    let store = params.store();
    let service = params.service_ids().find(|&id| {
        cluster.is_cut(id, store) || cluster.is_cut(store, id) || is_stopped(cluster, store)
    })?;
    let [name, store] = [service, store].map(|id| cluster.name(id));
    Some(format!("{name} cannot reach {store}, so it can neither load nor append events"))
}

//! The figure of strong consistency: the accounts with their locks and their total, and what each transfer has
//! read and written. In a text, `|` separates ever shorter forms for narrow places.

use super::properties::money;
use super::protocol::{Lock, Transfer};
use super::{Message, Node, Order, Strong};
use kernel::vec_map::VecMap;
use pattern::figure::ledger::{Ledger, Row, marked, plain};
use pattern::figure::{Chip, Figure, Fill, Hue, Illustrator, Step};
use pattern::prelude::*;

type Cluster<'a> = pattern::declare::Cluster<'a, Strong>;

/// Columns of the table of transfers.
const READ: usize = 1;
const STATUS: usize = 2;

#[derive(Clone, Default)]
pub(super) struct Books {
    transfers: Ledger,
    /// The latest write to each account.
    latest: VecMap<NodeId, Write>,
    /// For each account and client, the last transfer that was written.
    written: VecMap<(NodeId, NodeId), u32>,
    lost: Option<LostUpdate>,
    /// The last wrong total. A second lost update can happen to make up for it.
    wrong_total: Option<i64>,
    /// The last client that had to wait for a lock, and the account.
    waited: Option<(NodeId, NodeId)>,
}

#[derive(Clone, Copy)]
struct Write {
    balance: Option<u32>,
    by: NodeId,
}

#[derive(Clone, Copy)]
struct LostUpdate {
    account: NodeId,
    overwritten: Write,
    replacement: u32,
}

impl Illustrator<Strong> for Books {
    fn observe(&mut self, params: &Strong, cluster: &Cluster, step: &Step<Strong>) {
        self.observe_transfer(cluster, step);
        let money = Money::of(params, cluster);
        self.wrong_total = money.is_wrong().then_some(money.total).or(self.wrong_total);
        let Some(Node::Account(account)) = cluster.node(step.node) else { return };
        for Lock { tid, client } in account.waiting.iter() {
            self.waited = Some((*client, step.node));
            self.transfers.set(tid.0.into(), STATUS, marked("waits for lock|waits", Hue::Trying));
        }
        self.observe_write(cluster, step);
    }

    fn figure(&self, params: &Strong, cluster: &Cluster) -> Figure {
        let money = Money::of(params, cluster);
        let remark = match money.total - money.stored {
            _ if money.is_wrong() => {
                let text = format!("should be {0}|not {0}", money.initial);
                Chip::new(text, Hue::Violation, Fill::Outline)
            }
            _ if has_deadlock(params, cluster) => marked("deadlock", Hue::Violation),
            _ if let Some(wrong) = self.wrong_total => {
                Chip::new(format!("was {wrong}"), Hue::Violation, Fill::Outline)
            }
            0 => plain(""),
            moving => {
                Chip::new(format!("{moving:+} in transit|{moving:+}"), Hue::Trying, Fill::Dashed)
            }
        };
        let hue = match self.wrong_total {
            _ if money.is_wrong() => Hue::Violation,
            Some(_) => Hue::Quiet,
            None => Hue::Good,
        };
        let total = Row::new(0, None, "total", vec![marked(money.total.to_string(), hue), remark]);

        let rows = collect(accounts(params).map(|id| self.row(params, cluster, id, money)));
        let ledger = Ledger { rows, is_of_nodes: true, ..Ledger::default() };
        let table = ledger.show(&[("balance", 9), ("lock", 6), ("waiting", 4)], vec![total]);
        let title = if params.locks { "Accounts and locks" } else { "Accounts, without locks" };
        let columns = &[("transfer", 4), ("balances read|read", 3), ("status", 3)];
        Figure::new(title, table, self.caption(params, cluster, money))
            .and("Transfers", self.transfers.show(columns, Vec::new()))
    }
}

impl Books {
    /// Updates the row of a client's transfer.
    fn observe_transfer(&mut self, cluster: &Cluster, step: &Step<Strong>) {
        let client = step.node;
        if let Some(Transfer { tid, order, balances, .. }) = cluster.disk(client).open {
            let Order { amount, from, to } = order;
            let [from, to] = [from, to].map(|id| cluster.name(NodeId(id)));
            let order = plain(format!("{amount}: {from} → {to}|{from} → {to}"));
            let status = Chip::new("in progress|open", Hue::Trying, Fill::Dashed);
            let cells = vec![order, plain(""), status];
            self.transfers.add(Row::new(tid.0.into(), Some(client), cluster.name(client), cells));
            let read = balances.map(|known| known.map_or("?".into(), |known| known.to_string()));
            self.transfers.set(tid.0.into(), READ, plain(join(read, ", ")));
        } else if let Some((_, Message::Written(tid))) = step.received()
            && let Some(row) =
                self.transfers.rows.iter_mut().find(|row| row.key == u64::from(tid.0))
            && row.cells[STATUS].hue == Hue::Trying
        {
            // The status was "in progress", which is dashed, or "waits for lock", which is light.
            let has_waited = row.cells[STATUS].fill == Fill::Light;
            let text = if has_waited { "waited, done|waited" } else { "done" };
            row.cells[STATUS] = marked(text, Hue::Good);
        }
    }

    /// Finds a lost update: a write that is not based on the balance that another client wrote last.
    fn observe_write(&mut self, cluster: &Cluster, step: &Step<Strong>) {
        let account = step.node;
        let balance = cluster.disk(account).balance;
        let latest = self.latest.get_or_insert_with(account, || Write { balance, by: account });
        if let Some((client, &Message::Write(tid, replacement))) = step.received()
            && let Some(transfer) = cluster.disk(client).open.filter(|open| open.tid == tid)
            && balance == Some(replacement)
            // The same write may arrive again, even after others have restored its balance.
            && self.written.insert((account, client), tid.0) != Some(tid.0)
        {
            if transfer.balances[transfer.side(account)] != latest.balance && latest.by != client {
                self.lost = Some(LostUpdate { account, overwritten: *latest, replacement });
                let status = marked("stale read|stale", Hue::Violation);
                self.transfers.set(tid.0.into(), STATUS, status);
            }
            latest.by = client;
        }
        latest.balance = balance;
    }

    fn row(&self, params: &Strong, cluster: &Cluster, id: NodeId, money: Money) -> Row {
        let disk = cluster.disk(id);
        let hue = |usual| if is_deadlocked(params, cluster, id) { Hue::Violation } else { usual };
        let waiting = collect(waiting(cluster, id).into_iter().map(|client| cluster.name(client)));
        let mut queue = plain("");
        if !waiting.is_empty() {
            let text = format!("{}|{}", waiting.join(", "), waiting.len());
            queue = Chip::new(text, hue(Hue::Trying), Fill::Dashed);
        }
        let mut lock = plain("–");
        if let Some(Lock { client, .. }) = disk.lock {
            lock = marked(format!("held by {0}|{0}", cluster.name(client)), hue(Hue::Leading));
        } else if let Some((client, _)) = self.waited.filter(|(_, account)| *account == id) {
            lock = plain("released");
            queue = marked(format!("{} waited|waited", cluster.name(client)), Hue::Good);
        }

        let now = join(disk.balance, "");
        let mut balance = plain(&now);
        if let Some(lost) = self.lost.filter(|lost| lost.account == id && money.is_wrong()) {
            let old = join(lost.overwritten.balance, "");
            let text = match disk.balance == Some(lost.replacement) {
                true => {
                    format!("{now} overwrote {old}|{now} replaced {old}|{old} lost: {now}|{now}")
                }
                false => now,
            };
            balance = marked(text, Hue::Violation);
            if disk.lock.is_none() {
                lock = Chip::new("no lock", Hue::Violation, Fill::Outline);
            }
        }
        Row::new(id.0.into(), Some(id), cluster.name(id), vec![balance, lock, queue])
    }

    fn caption(&self, params: &Strong, cluster: &Cluster, money: Money) -> String {
        let Money { initial, total, stored } = money;
        if money.is_wrong()
            && let Some(lost) = self.lost
        {
            let [victim, account] = [lost.overwritten.by, lost.account].map(|id| cluster.name(id));
            format!(
                "Lost update: what {victim} wrote to {account} was overwritten, and the total is {total}, not {initial}"
            )
        } else if money.is_wrong() {
            format!("The total is {total}, but it should be {initial}")
        } else if has_deadlock(params, cluster) {
            "Deadlock: each client holds a lock that another one is waiting for".into()
        } else if let Some(caption) = why_waiting(params, cluster) {
            caption
        } else if let Some(wrong) = self.wrong_total {
            format!("The total was {wrong}, and is {total} again only by chance")
        } else if total != stored {
            format!(
                "The balances add up to {stored}, and to {total} once the open transfers are written"
            )
        } else {
            format!("The balances add up to {total}, as they did at the start")
        }
    }
}

#[derive(Clone, Copy)]
struct Money {
    initial: i64,
    /// The sum of the balances, with and without the money in transit.
    total: i64,
    stored: i64,
}

impl Money {
    fn of(params: &Strong, cluster: &Cluster) -> Money {
        let initial = i64::from(params.balance) * i64::from(params.accounts);
        let balances = accounts(params).filter_map(|id| cluster.disk(id).balance);
        let stored = balances.map(i64::from).sum();
        Money { initial, total: money(params, cluster).unwrap_or(initial), stored }
    }

    fn is_wrong(self) -> bool {
        self.total != self.initial
    }
}

/// What holds a transfer up: a holder that cannot release its lock, an unreachable account, or just a lock.
fn why_waiting(params: &Strong, cluster: &Cluster) -> Option<String> {
    let works = |id| cluster.node(id).is_some() && !cluster.is_paused(id);
    let locks = || accounts(params).filter_map(|id| Some((id, cluster.disk(id).lock?.client)));
    if let Some((id, holder)) = locks().find(|&(id, by)| !works(by) || cluster.is_cut(by, id)) {
        let [holder, account] = [holder, id].map(|id| cluster.name(id));
        return Some(format!(
            "{holder} holds the lock of {account} and cannot release it, so everyone else has to wait"
        ));
    }
    for client in cluster.ids().skip(params.accounts.into()) {
        if let Some(id) = accounts(params).find(|id| !works(*id) || cluster.is_cut(client, *id)) {
            let [client, account] = [client, id].map(|id| cluster.name(id));
            let keeps = if params.locks { " and keeps its locks" } else { "" };
            return Some(format!(
                "{client} cannot reach {account}, so any transfer with that account waits{keeps}"
            ));
        }
    }
    let nodes =
        locks().find_map(|(id, holder)| Some([*waiting(cluster, id).first()?, id, holder]))?;
    let [next, account, holder] = nodes.map(|id| cluster.name(id));
    Some(format!("{next} waits for the lock of {account}, which {holder} holds"))
}

fn accounts(params: &Strong) -> impl Iterator<Item = NodeId> {
    (0..params.accounts).map(NodeId)
}

/// The clients that wait for the lock of an account.
fn waiting(cluster: &Cluster, id: NodeId) -> Vec<NodeId> {
    let Some(Node::Account(account)) = cluster.node(id) else { return Vec::new() };
    collect(account.waiting.iter().map(|lock| lock.client))
}

fn has_deadlock(params: &Strong, cluster: &Cluster) -> bool {
    accounts(params).any(|id| is_deadlocked(params, cluster, id))
}

/// Whether an account is on a cycle of the wait-for graph.
fn is_deadlocked(params: &Strong, cluster: &Cluster, id: NodeId) -> bool {
    let awaited = |account: &NodeId| {
        let holder = cluster.disk(*account).lock?.client;
        accounts(params).find(|other| waiting(cluster, *other).contains(&holder))
    };
    let chain = std::iter::successors(awaited(&id), awaited);
    chain.take(params.accounts.into()).any(|account| account == id)
}

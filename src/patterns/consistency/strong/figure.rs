//! The figure of strong consistency: the accounts with their locks and their total, and what each transfer has
//! read and written.

use super::{Message, Node, Order, Strong, Transfer, money};
use kernel::vec_map::VecMap;
use pattern::figure::ledger::{Ledger, Row, marked, plain};
use pattern::figure::{Chip, Figure, Fill, Hue, Illustrator, Step};
use pattern::prelude::*;

type Cluster<'a> = pattern::declare::Cluster<'a, Strong>;

#[derive(Clone, Default)]
pub(super) struct Books {
    transfers: Ledger,
    /// The balance of each account after its last event, and the client that wrote it.
    balances: VecMap<NodeId, (Option<u32>, NodeId)>,
    /// The last transfer of each client that each account has written.
    written: VecMap<(NodeId, NodeId), u32>,
    /// The last lost update: the account, and the client whose write was overwritten.
    lost: Option<(NodeId, NodeId)>,
    /// The balance that was lost, and the one that replaced it.
    overwritten: (Option<u32>, Option<u32>),
    /// The last client that had to wait for a lock, and its account.
    waited: Option<(NodeId, NodeId)>,
}

impl Illustrator<Strong> for Books {
    fn observe(&mut self, _: &Strong, cluster: &Cluster, step: &Step<Strong>) {
        let (node, disk) = (step.node, cluster.disk(step.node));
        if let Some(Transfer { tid, order: Order { amount, from, to }, balances, .. }) = disk.open {
            let [from, to] = [from, to].map(|id| cluster.name(NodeId(id)));
            let order = plain(format!("{amount}: {from} → {to}|{from} → {to}"));
            let cells =
                vec![order, plain(""), Chip::new("in progress|open", Hue::Trying, Fill::Dashed)];
            self.transfers.add(Row::new(tid.0.into(), Some(node), cluster.name(node), cells));
            let read = balances.map(|it| it.map_or("?".into(), |it| it.to_string()));
            self.transfers.set(tid.0.into(), 1, plain(join(read, ", ")));
        } else if let Some((_, Message::Written(tid))) = step.received()
            && let Some(row) = self.transfers.rows.iter_mut().find(|it| it.key == u64::from(tid.0))
            && row.cells[2].hue == Hue::Trying
        {
            let has_waited = row.cells[2].fill == Fill::Light;
            row.cells[2] =
                marked(if has_waited { "waited, done|waited" } else { "done" }, Hue::Good);
        }
        let Some(Node::Account(account)) = cluster.node(node) else { return };
        for (tid, client) in account.waiting.iter() {
            self.waited = Some((*client, node));
            self.transfers.set(tid.0.into(), 2, marked("waits for lock|waits", Hue::Trying));
        }
        let last = self.balances.get_or_insert_with(node, || (disk.balance, node));
        if let Some((client, Message::Write(tid, balance))) = step.received()
            && let Some(transfer) = cluster.disk(client).open.filter(|it| it.tid == *tid)
            && disk.balance == Some(*balance)
// The same write may arrive again, even after others have restored its balance.
&& self.written.insert((node, client), tid.0) != Some(tid.0)
        {
            let read = transfer.balances[usize::from(node.0 == transfer.order.to)];
            if read != last.0 && last.1 != client {
                (self.lost, self.overwritten) = (Some((node, last.1)), (last.0, disk.balance));
                self.transfers.set(tid.0.into(), 2, marked("stale read|stale", Hue::Violation));
            }
            last.1 = client;
        }
        last.0 = disk.balance;
    }

    fn figure(&self, it: &Strong, cluster: &Cluster) -> Figure {
        let accounts = || (0..it.accounts).map(NodeId);
        let initial = i64::from(it.balance) * i64::from(it.accounts);
        let total = money(it, cluster).unwrap_or(initial);
        let row = |id: NodeId| {
            let (disk, is_deadlocked) = (cluster.disk(id), is_deadlocked(it, cluster, id));
            let hue = |usual| if is_deadlocked { Hue::Violation } else { usual };
            let lock = disk.lock.map(|(_, client)| {
                marked(format!("held by {0}|{0}", cluster.name(client)), hue(Hue::Leading))
            });
            let names = join(waiting(cluster, id).into_iter().map(|it| cluster.name(it)), ", ");
            let queue = Chip::new(
                format!("{names}|{}", waiting(cluster, id).len()),
                hue(Hue::Trying),
                Fill::Dashed,
            );
            let mut cells = vec![
                plain(join(disk.balance, "")),
                lock.unwrap_or(plain("–")),
                if names.is_empty() { plain("") } else { queue },
            ];
            if let Some((client, _)) = self.waited.filter(|it| it.1 == id && disk.lock.is_none()) {
                cells[1] = plain("released");
                cells[2] = marked(format!("{} waited|waited", cluster.name(client)), Hue::Good);
            }
            if total != initial && self.lost.is_some_and(|it| it.0 == id) {
                let (now, old) = (join(disk.balance, ""), join(self.overwritten.0, ""));
                let text = match disk.balance == self.overwritten.1 {
                    true => format!(
                        "{now} overwrote {old}|{now} replaced {old}|{old} lost: {now}|{now}"
                    ),
                    false => now,
                };
                cells[0] = marked(text, Hue::Violation);
                if disk.lock.is_none() {
                    cells[1] = Chip::new("no lock", Hue::Violation, Fill::Outline);
                }
            }
            Row::new(id.0.into(), Some(id), cluster.name(id), cells)
        };
        let stored: i64 = accounts().filter_map(|id| cluster.disk(id).balance).map(i64::from).sum();
        let deadlock = accounts().find(|id| is_deadlocked(it, cluster, *id));
        let remark = match total - stored {
            _ if total != initial => Chip::new(
                format!("should be {initial}|not {initial}"),
                Hue::Violation,
                Fill::Outline,
            ),
            _ if deadlock.is_some() => marked("deadlock", Hue::Violation),
            0 => plain(""),
            moving => {
                Chip::new(format!("{moving:+} in transit|{moving:+}"), Hue::Trying, Fill::Dashed)
            }
        };
        let sum =
            marked(total.to_string(), if total == initial { Hue::Good } else { Hue::Violation });
        let ledger =
            Ledger { rows: collect(accounts().map(row)), is_of_nodes: true, ..Ledger::default() };
        let totals = vec![Row::new(0, None, "total", vec![sum, remark])];
        let queue = accounts()
            .find_map(|id| Some((id, cluster.disk(id).lock?.1, *waiting(cluster, id).first()?)));
        let works = |id| cluster.node(id).is_some() && !cluster.is_paused(id);
        let stalled = accounts().find_map(|id| {
            let holder = cluster.disk(id).lock?.1;
            (!works(holder) || cluster.is_cut(holder, id)).then_some((id, holder))
        });
        let cut = cluster.ids().skip(it.accounts.into()).find_map(|client| {
            Some((client, accounts().find(|id| !works(*id) || cluster.is_cut(client, *id))?))
        });
        let name = |id| cluster.name(id);
        let sentence = match (self.lost, stalled, cut, queue) {
            (Some((id, victim)), ..) if total != initial => {
                format!(
                    "Lost update: what {} wrote to {} was overwritten, and the total is {total}, not {initial}",
                    name(victim),
                    name(id)
                )
            }
            _ if total != initial => format!("The total is {total}, but it should be {initial}"),
            _ if deadlock.is_some() => {
                "Deadlock: each client holds a lock that another one is waiting for".into()
            }
            (_, Some((id, holder)), ..) => format!(
                "{} holds the lock of {} and cannot release it, so everyone else has to wait",
                name(holder),
                name(id)
            ),
            (.., Some((client, id)), _) => format!(
                "{} cannot reach {}, so any transfer with that account waits{}",
                name(client),
                name(id),
                if it.locks { " and keeps its locks" } else { "" }
            ),
            (.., Some((id, holder, next))) => format!(
                "{} waits for the lock of {}, which {} holds",
                name(next),
                name(id),
                name(holder)
            ),
            _ if total != stored => format!(
                "The balances add up to {stored}, and to {total} once the open transfers are written"
            ),
            _ => format!("The balances add up to {total}, as they did at the start"),
        };
        let transfers = self
            .transfers
            .show(&[("transfer", 4), ("balances read|read", 3), ("status", 3)], Vec::new());
        Figure::new(
            if it.locks { "Accounts and locks" } else { "Accounts, without locks" },
            ledger.show(&[("balance", 9), ("lock", 6), ("waiting", 4)], totals),
            sentence,
        )
        .and("Transfers", transfers)
    }
}

/// The clients that wait for the lock of an account.
fn waiting(cluster: &Cluster, id: NodeId) -> Vec<NodeId> {
    match cluster.node(id) {
        Some(Node::Account(account)) => collect(account.waiting.iter().map(|it| it.1)),
        _ => Vec::new(),
    }
}

/// Whether an account is on a cycle of the wait-for graph.
fn is_deadlocked(it: &Strong, cluster: &Cluster, id: NodeId) -> bool {
    let awaited = |account: &NodeId| {
        let holder = cluster.disk(*account).lock?.1;
        (0..it.accounts).map(NodeId).find(|other| waiting(cluster, *other).contains(&holder))
    };
    std::iter::successors(awaited(&id), awaited).take(it.accounts.into()).any(|it| it == id)
}

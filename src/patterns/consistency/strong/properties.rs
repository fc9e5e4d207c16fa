//! What two-phase locking guarantees: money is conserved, transfers finish, and balances are linearizable.

use super::{History, Kind, Order, Strong};
use check::online::registers;
use common::transaction::Tid;
use pattern::prelude::*;

properties! {
    pub(super) const PROPERTIES: [Property<Strong>];

    /// Conservation: the balances and the money in transit always add up to the initial total
    "total" from "Eswaran et al. 1976, section 1": always(total)
        .exercised_when(|_, _, cluster, id| !cluster.disk(id).written.is_empty())
        .until_then("no balance has been written");

    /// Deadlock freedom: every transfer finishes
    "ended" from "Havender 1968": each(outstanding: open, sentence: awaited, within: within, backlog: queueing);

    /// Linearizability: each balance is read and updated as if in one step, at some moment during its transfer
    "linearizable" from "Herlihy and Wing 1990": history(registers)
        .only_if("only with history=balances", |params| params.history == History::Balances)
        .exercised_when(|_, _, cluster, _| cluster.received(Kind::Written)).until_then("no balance has been written");
}

/// The balances and the money in transit, if every account has a balance.
pub(super) fn money(params: &Strong, cluster: &Cluster<Strong>) -> Option<i64> {
    // A transfer that has written its source but not its target has money in transit. The reverse counts as negative.
    let in_transit = cluster.ids().filter_map(|client| {
        let transfer = cluster.disk(client).open?;
        // 1 or 0. An account remembers the last transfer that each client has written, and their ids rise.
        let has_written = |account| {
            i64::from(cluster.disk(NodeId(account)).written.get(&client) >= Some(&transfer.tid))
        };
        let Order { from, to, .. } = transfer.order;
        Some(i64::from(transfer.amount()?) * (has_written(from) - has_written(to)))
    });
    let accounts = cluster.ids().take(params.accounts.into());
    let balances: Option<i64> = accounts.map(|id| cluster.disk(id).balance.map(i64::from)).sum();
    balances.map(|balances| balances + in_transit.sum::<i64>())
}

fn total(params: &Strong, (): &mut (), cluster: &Cluster<Strong>, id: NodeId) -> Verdict {
    let initial = i64::from(params.balance) * i64::from(params.accounts);
    cluster.violation_if(money(params, cluster).filter(|sum| *sum != initial), |sum| {
        cluster.blame(id);
        format!("the money adds up to {sum} instead of {initial}")
    })
}

fn open(_: &Strong, (): &(), cluster: &Cluster<Strong>) -> Vec<(NodeId, Tid)> {
    collect(cluster.ids().filter_map(|id| Some((id, cluster.disk(id).open?.tid))))
}

fn awaited(_: &Strong, cluster: &Cluster<Strong>, (client, _): (NodeId, Tid)) -> String {
    format!("{} has not finished its transfer", cluster.name(client))
}

/// A transfer may have to wait for those of all other clients.
fn within(params: &Strong) -> Duration {
    params.timeout * (4 * u64::from(params.clients)) + secs(1)
}

/// A transfer queues for two locks, and each client before it may queue for its second one.
fn queueing(params: &Strong, cluster: &Cluster<Strong>) -> Duration {
    cluster.network().round_trip() * u64::from(params.clients * (params.clients - 1))
}

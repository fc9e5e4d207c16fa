//! The properties of event sourcing: each command is decided on all earlier events and stored once, and the state
//! follows from the events.
//!
//! A safety check (`always`) runs after an event at node `id`, and the [`Audit`] is its memory of earlier events. A
//! liveness property (`each`) must be met by a deadline, which is `within` plus `backlog`.

use super::protocol::account::{Account, Command, Event, LATEST_RELEASE};
use super::protocol::service::{Ended, Service};
use super::{Cluster, Entry, EventSourcing, Kind, Node};
use common::allowance::fails_over;
use common::unhashed::Unhashed;
use kernel::blocks::Blocks;
use kernel::history::Key;
use kernel::ids::{OpId, RecordId};
use kernel::vec_map::VecMap;
use pattern::prelude::*;

const NO_STATE: &str = "no service has computed a state from events";

properties! {
    pub const PROPERTIES: [Property<EventSourcing>];

    /// No lost update: every command is decided on all earlier events of its account
    "no-lost-update" from "Young 2010, Event Storage": always(no_lost_update)
        .exercised_when(|_, _, cluster, id| {
            cluster.disk(id).events.after(0).next_back().is_some_and(|last| last.version > 1)
        })
        .until_then("no event has followed another");

    /// Replay: the state of a service is what its release computes from all events
    "fold" from "Fowler 2005": always(fold).exercised_when(has_state).until_then(NO_STATE);

    /// The balance of a service includes every event
    "true-balance" from "Fowler 2005": always(true_balance)
        .only_if("only with release=1 or 2", |params| params.release < LATEST_RELEASE)
        .exercised_when(has_state).until_then(NO_STATE),
        limitation "releases 1 and 2 ignore fees, and only a corrected release computes the right balance from the same events",
        until true_balance;

    /// Durability: a command that has succeeded is in the store, exactly once
    "durable" from "Young 2010, Event Storage": always(durable)
        .exercised_when(|_, audit, _, _| audit.succeeded.is_some()).until_then("no command has succeeded")
        .after_crashes();

    /// A command is rejected if and only if the state of its account rules it out
    "valid-decisions" from "Young 2010, Command Handlers": always(valid_decisions)
        .exercised_when(|_, _, cluster, id| ended(cluster, id).is_some()).until_then("no command has ended");

    /// Lock-freedom: every command ends, unless others keep changing its account
    "progress" from "Young 2010, Event Storage":
        each(outstanding: commands, sentence: describe_pending, within: time_to_end, backlog: resends)
        .also_under_faults_if(|params, _, cluster| fails_over(cluster, params.service_ids(), &[params.store()]));
}

/// What the checks remember of the run.
#[derive(Clone, Debug, Default, Hash)]
pub struct Audit {
    /// How many events of the store `stored` includes.
    position: u32,
    /// How many events each command has in the store, by its service and id.
    stored: VecMap<(NodeId, u32), u32>,
    /// The last command that has succeeded: its service, its id, and the record of its success.
    succeeded: Option<(NodeId, u32, RecordId)>,
    sums: Unhashed<RunningSums>,
}

impl Audit {
    pub(super) fn observe(&mut self, params: &EventSourcing, cluster: &Cluster, _: NodeId) {
        self.sums.0.follow(params, cluster);
    }
}

fn service<'a>(cluster: &'a Cluster, id: NodeId) -> Option<&'a Service> {
    let Node::Service(service) = cluster.node(id)? else { return None };
    Some(service)
}

/// The command that a service has just ended.
fn ended(cluster: &Cluster, id: NodeId) -> Option<Ended> {
    service(cluster, id)?.ended.0
}

/// The account whose state a service has computed last.
fn computed(cluster: &Cluster, id: NodeId) -> Option<(Key, Account)> {
    service(cluster, id)?.last
}

fn has_state(_: &EventSourcing, _: &Audit, cluster: &Cluster, id: NodeId) -> bool {
    computed(cluster, id).is_some_and(|(_, state)| state.version > 0)
}

/// The store's last event was decided on the version just before it.
fn no_lost_update(_: &EventSourcing, _: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let events = &cluster.disk(id).events;
    let Some(last) = events.after(0).next_back() else { return Ok(()) };
    let Entry { change, service, .. } = last.event;
    if change.expected + 1 >= last.version {
        return Ok(());
    }
    let unseen = events.stream(last.stream, change.expected).next().unwrap_or(last).event;
    let [service, other] = [service, unseen.service].map(|id| cluster.name(id));
    cluster.violation(format!(
        "lost update: {service} appended “{}” without seeing “{}” from {other}",
        change.event, unseen.change.event
    ))
}

/// What the stored events of each account add up to, at each of its versions.
#[derive(Clone, Debug, Default)]
pub(super) struct RunningSums {
    /// How many events of the store they include.
    position: u32,
    accounts: VecMap<Key, Blocks<Sums>>,
}

#[derive(Clone, Copy, Debug, Default)]
struct Sums {
    correct: i64,
    without_fees: i64,
}

impl RunningSums {
    /// Takes in the store's new events. It has to see the store after each of its events, and so notices a lost disk.
    pub(super) fn follow(&mut self, params: &EventSourcing, cluster: &Cluster) {
        let events = &cluster.disk(params.store()).events;
        if events.position() < self.position {
            *self = RunningSums::default();
        }
        for stored in events.after(self.position) {
            let event = stored.event.change.event;
            let versions = self.accounts.get_or_insert_with(stored.stream, Blocks::default);
            let mut sums = versions.last().copied().unwrap_or_default();
            sums.correct += event.change();
            if !matches!(event, Event::FeeCharged(_)) {
                sums.without_fees += event.change();
            }
            versions.push(sums);
        }
        self.position = events.position();
    }

    /// The sums at a version, or at the last one that the store still has.
    fn at(&self, account: Key, version: u32) -> Option<Sums> {
        self.accounts.get(&account)?.range(0..version as usize).next_back().copied()
    }
}

/// The state that a service has computed, beside what the stored events add up to at the same version.
pub(super) struct Balances {
    account: Key,
    pub(super) state: Account,
    pub(super) correct: i64,
    without_fees: i64,
}

impl Balances {
    pub(super) fn of(sums: &RunningSums, cluster: &Cluster, id: NodeId) -> Option<Balances> {
        let (account, state) = computed(cluster, id)?;
        let Sums { correct, without_fees } = sums.at(account, state.version).unwrap_or_default();
        Some(Balances { account, state, correct, without_fees })
    }

    fn expect(&self, expected: i64, cluster: &Cluster, id: NodeId) -> Verdict {
        let Balances { account, state: Account { balance, .. }, .. } = *self;
        if balance == expected {
            return Ok(());
        }
        let name = cluster.name(id);
        cluster.violation(format!(
            "{name} computes {balance} for account {account}, but its events add up to {expected}"
        ))
    }
}

fn ignores_fees(cluster: &Cluster, id: NodeId) -> bool {
    cluster.disk(id).release < LATEST_RELEASE
}

/// A state that a service has just computed is right, except that old releases are known to ignore fees.
fn fold(_: &EventSourcing, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    if !cluster.received(Kind::Events) && !cluster.received(Kind::Appended) {
        return Ok(());
    }
    let Some(balances) = Balances::of(&audit.sums.0, cluster, id) else { return Ok(()) };
    let expected = if ignores_fees(cluster, id) { balances.without_fees } else { balances.correct };
    balances.expect(expected, cluster, id)
}

/// Reports the wrong balance of an old release, once an account has a fee.
fn true_balance(_: &EventSourcing, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    if ignores_fees(cluster, id)
        && let Some(balances) = Balances::of(&audit.sums.0, cluster, id)
        && balances.without_fees != balances.correct
    {
        return balances.expect(balances.correct, cluster, id);
    }
    Ok(())
}

fn durable(params: &EventSourcing, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    // If the store has lost its disk, its events are counted afresh.
    let events = &cluster.disk(params.store()).events;
    if events.position() < audit.position {
        (audit.position, audit.stored) = Default::default();
    }

    // No command has two events.
    for Entry { change, service, .. } in events.after(audit.position).map(|stored| stored.event) {
        let times = audit.stored.get_or_insert_with((service, change.command), || 0);
        *times += 1;
        if *times > 1 {
            let [store, service] = [params.store(), service].map(|id| cluster.name(id));
            let event = change.event;
            return cluster.violation(format!("{store} has stored “{event}” of {service} twice"));
        }
    }
    audit.position = events.position();

    // The last command that has succeeded has an event.
    if let Some(Ended { command, succeeded: true }) = ended(cluster, id) {
        audit.succeeded = Some((id, command.id, cluster.record));
    }
    let Some((service, command, record)) = audit.succeeded else { return Ok(()) };
    if audit.stored.get(&(service, command)).is_some() {
        return Ok(());
    }
    let [service, store] = [service, params.store()].map(|id| cluster.name(id));
    let reason =
        format!("a command of {service} has succeeded, and {store} does not have its event");
    cluster.violation_since(reason, (record != cluster.record).then_some(record))
}

/// The outcome of a command follows from the state on which it was decided.
fn valid_decisions(_: &EventSourcing, _: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let Some(Ended { command, succeeded }) = ended(cluster, id) else { return Ok(()) };
    let Account { version, balance } = command.basis;
    let is_possible = match command.order.command {
        Command::Open => version == 0,
        Command::Withdraw(amount) => version > 0 && balance >= amount.into(),
        Command::Deposit(_) | Command::Charge(_) | Command::Balance(_) => version > 0,
    };
    if is_possible == succeeded {
        return Ok(());
    }
    let name = cluster.name(id);
    let account = command.order.account;
    let verb = if succeeded { "accepted an impossible" } else { "rejected a possible" };
    cluster.violation(format!(
        "{name} has {verb} command for {account}, which has {balance} at version {version}"
    ))
}

/// A running command. Its hash identifies it, so it gets a new deadline with each new version of its account: some
/// service is then making progress.
#[derive(Clone, Copy, Hash)]
struct Pending {
    service: NodeId,
    account: Key,
    op: OpId,
    version: u32,
}

fn commands(params: &EventSourcing, _: &Audit, cluster: &Cluster) -> Vec<Pending> {
    collect(params.service_ids().filter_map(|id| {
        let running = service(cluster, id)?.requests.waiting()?;
        let account = running.order.account;
        let version = cluster.disk(params.store()).events.version(account);
        Some(Pending { service: id, account, op: running.op.0, version })
    }))
}

fn describe_pending(params: &EventSourcing, cluster: &Cluster, pending: Pending) -> String {
    let Pending { service, account, .. } = pending;
    let [name, store] = [service, params.store()].map(|id| cluster.name(id));
    format!("{name} waits for {store} with a command for account {account}")
}

/// A request may have been lost. The service may then load a stale version, get a conflict, load again, and append.
fn time_to_end(params: &EventSourcing) -> Duration {
    params.timeout * 2 + ms(200)
}

/// Extra time on a lossy network, where both the Load and the Append may have to be resent.
fn resends(params: &EventSourcing, cluster: &Cluster) -> Duration {
    params.timeout * cluster.network().retries(2) * 2
}

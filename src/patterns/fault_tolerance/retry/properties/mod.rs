//! What a client that retries guarantees: it gives up in time, waits according to its strategy, does not retry hopeless
//! requests, and stays within its budget. And a limitation: retries alone cannot avoid duplicate effects.
//!
//! Most checks read only what the node has decided in the current event, so they are cheap. `herd.rs` checks that
//! retries are spread out, and `liveness.rs` that calls end and succeed.
//!
//! Node 0 is the server, and nodes 1 to `clients` are the clients. With several `hops`, the nodes after those are
//! services, which form a chain between the clients and the server, and retry like clients.

mod herd;
mod liveness;

use super::client::{Call, Client, Decision, Stage};
use super::message::Kind;
use super::protocol::THE_SERVER;
use super::protocol::policy::ClientCall;
use super::{Cluster, FirstWait};
use super::{Node, Retry};
use common::backoff::Strategy;
use common::goodput::idle;
use common::queue::Queue;
use common::unhashed::Unhashed;
use herd::{Cohort, has_jitter};
use kernel::prose::exact_duration;
use kernel::vec_map::VecMap;
use liveness::*;
use pattern::prelude::*;

properties! {
    pub const ALL: [Property<Retry>];

    /// Attempt limit: no call gets more attempts than allowed
    "attempts-limited" from "Beyer et al. 2016, chapter 21: per-request retry budget":
        always(attempts_limited)
        .only_if(WITH_RETRIES, retries)
        .exercised_when(|params, _, cluster, id| is_out_of_attempts(params, cluster, id))
        .until_then("no call has used up its attempts");

    /// Back-off: every wait lies within the bounds of the strategy
    "waits-in-bounds" from "Brooker 2015": always(waits_in_bounds)
        .only_if(WITH_RETRIES, retries)
        .exercised_when(|_, _, cluster, id| waits(cluster, id).next().is_some())
        .until_then("no call has been retried");

    /// Only transient failures are retried
    "transient-only" from "Beyer et al. 2016, chapter 22: Retries; RFC 9110, 15.5":
        always(transient_only)
        .only_if(WITH_RETRIES, retries)
        .exercised_when(|_, _, cluster, _| cluster.received(Kind::BadRequest))
        .until_then("no request has been invalid");

    /// No thundering herd: calls that fail together are not retried together
    "retries-spread" from "Brooker 2015; Nygard 2018, chapter 4: Dogpile": always(herd::check)
        .only_if(WITH_RETRIES, retries)
        .exercised_when(|_, audit, _, _| audit.cohort.is_large())
        .until_then("fewer than ten calls have failed together")
        .assumes(has_jitter);

    /// Retry budget: a running client never retries more than its reserve plus a share of its calls
    "retries-budgeted" from "Beyer et al. 2016, chapter 21: per-client retry budget":
        always(retries_budgeted)
        .only_if(WITH_RETRIES, retries)
        .exercised_when(is_budget_used_up).until_then("no client has used up its budget");

    /// Every call succeeds or is given up
    "calls-end" from "Nygard 2018, chapter 5: Timeouts":
        each(outstanding: open_calls, sentence: call_awaited, within: |_| secs(1), backlog: ends_within)
        .also_under_faults_if(|_, _, cluster| cluster.ids().skip(1).all(|id| cluster.is_healthy(id)));

    /// No call is executed twice
    "effect-once" from "Birrell and Nelson 1984: exactly-once semantics":
        always(effect_once)
        .exercised_when(|_, _, cluster, id| !executed(cluster, id).is_empty()).until_then("no call has been executed"),
        limitation "without an idempotency key, the server cannot tell a repeated request from a new one",
        until client_goes_on;

    /// Goodput recovers: calls keep succeeding while the server is healthy
    "calls-succeed" from "Bronson et al. 2021":
        each(
            outstanding: next_success,
            sentence: success_awaited,
            within: |params: &Retry| idle(params.every),
            backlog: succeeds_within,
        )
        .only_if("only if clients keep making calls that can succeed", |params| {
            params.every > Duration::ZERO && params.calls == 0 && params.invalid.max(params.errors) < Ppm::ONE
        })
        .exercised_when(|params, _, cluster, id| id.0 <= params.clients && successes(cluster, id) > 0)
        .until_then("no call has succeeded")
        .assumes(has_capacity);

    /// Host budget: a running server admits no more retries than its reserve plus a share of the first attempts
    "host-budgeted" from "Beyer et al. 2016, chapter 21: Deciding to Retry": always(host_budgeted)
        .only_if("only with retries and a host_reserve", |params| retries(params) && params.host_reserve > 0)
        .exercised_when(|params, audit, _, _| exceeds(audit.host_debt + TOKEN, params.host_reserve))
        .until_then("the host has not used up its budget");

    /// Retry-After: no retry comes sooner than the server has asked
    "retry-after-honoured" from "RFC 6585, section 4; RFC 9110, 10.2.3": always(retry_after_honoured)
        .only_if("only with retries and a retry_after", |params| retries(params) && params.retry_after > Duration::ZERO)
        .exercised_when(|_, _, cluster, id| throttled(cluster, id).is_some())
        .until_then("no call has been retried after a 429");

    /// No retry amplification: all layers together stay within the attempt limit of a call
    "no-amplification" from "Beyer et al. 2016, chapter 22: Retries": always(no_amplification)
        .only_if("only with retries and several hops", |params| retries(params) && params.hops > 1)
        .exercised_when(|params, _, cluster, id| {
            id.0 > params.clients && is_out_of_attempts(params, cluster, id)
        })
        .until_then("no service has used up its attempts");
}

const WITH_RETRIES: &str = "not with strategy=none";

fn retries(params: &Retry) -> bool {
    params.strategy != Strategy::None
}

/// What the checks remember of the run.
#[derive(Clone, Debug, Default, Hash)]
pub struct Audit {
    cohort: Cohort,
    budgets: VecMap<NodeId, BudgetUse>,
    /// The debt of the server's host.
    host_debt: u64,
    /// Boxed, so that an insertion among thousands of clients moves little.
    executed: VecMap<NodeId, Box<Executed>>,
    /// The call that was executed twice.
    repeated: Unhashed<Option<ClientCall>>,
    /// Whether there has been a call. Until then, the boot of each client would have to look at all others.
    has_calls: Unhashed<bool>,
}

/// What a client has spent of its budget.
#[derive(Clone, Copy, Debug, Default, Hash)]
struct BudgetUse {
    /// How many calls the client had made at its last failure.
    calls: u32,
    debt: u64,
}

/// The checks track a retry budget as a *debt*: each retry adds one token, and each call pays back a share of one. The
/// debt is counted in millionths of a token.
const TOKEN: u64 = Ppm::ONE.0 as u64;

fn exceeds(debt: u64, reserve: u16) -> bool {
    debt > u64::from(reserve) * TOKEN
}

/// The calls of a client that the server has executed.
#[derive(Clone, Debug, Default, Hash)]
struct Executed {
    /// A bit set of the numbers of the calls, 64 to a word.
    bits: Vec<u64>,
    /// The latest calls with the events of their execution, to which a violation points.
    latest: Unhashed<Queue<(u32, RecordId)>>,
}

impl Executed {
    const LATEST: usize = 32;

    /// Adds a call. Returns false if it has been executed before.
    fn insert(&mut self, call: u32, event: RecordId) -> bool {
        let word = call as usize / 64;
        let bit = 1 << (call % 64);
        self.bits.resize(self.bits.len().max(word + 1), 0);
        if self.bits[word] & bit != 0 {
            return false;
        }
        self.bits[word] |= bit;
        if self.latest.0.len() == Self::LATEST {
            self.latest.0.pop();
        }
        self.latest.0.push((call, event));
        true
    }
}

impl Audit {
    pub(super) fn observe(&mut self, _: &Retry, cluster: &Cluster, id: NodeId) {
        self.has_calls.0 |= client(cluster, id).is_some_and(|client| client.made > 0);
        // A node that has crashed restarts with a full budget, and without its disk it numbers its calls anew.
        if cluster.node(id).is_none() {
            self.budgets.remove(&id);
            if id == THE_SERVER {
                self.host_debt = 0;
            }
            if cluster.disk(id).counter == 0 {
                self.executed.remove(&id);
            }
        }
    }
}

fn attempts_limited(params: &Retry, _: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let most = params.max_attempts;
    // A call that backs off has decided on its next attempt.
    let attempts =
        |call: &Call| u32::from(call.attempt.nth) + u32::from(call.stage == Stage::BackingOff);
    let over = calls(cluster, id).iter().find(|call| attempts(call) > most.into());
    cluster.violation_if(over, |over| {
        let [nth, call] = [attempts(over), over.attempt.call];
        format!("{} goes on to attempt {nth} of call {call}; the limit is {most}", cluster.name(id))
    })
}

fn is_out_of_attempts(params: &Retry, cluster: &Cluster, id: NodeId) -> bool {
    decisions(cluster, id).iter().any(|decision| decision.failed.nth >= params.max_attempts)
}

fn waits_in_bounds(params: &Retry, _: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    for (decision, wait) in backoffs(cluster, id) {
        let (shortest, longest) = bounds(params, decision);
        if wait < shortest || wait > longest {
            let name = cluster.name(id);
            let [wait, shortest, longest] = [wait, shortest, longest].map(exact_duration);
            let range =
                if shortest == longest { longest } else { format!("{shortest} to {longest}") };
            return cluster.violation(format!("{name} backs off for {wait} instead of {range}"));
        }
    }
    Ok(())
}

/// The shortest and the longest back-off. They are computed again from the article's formulas, not by the protocol.
fn bounds(params: &Retry, decision: &Decision) -> (Duration, Duration) {
    let Retry { base, cap, .. } = *params;
    let doublings = decision.failed.nth - u16::from(params.first_wait == FirstWait::Base);
    let exponential = Duration(base.0.saturating_mul(1 << doublings.min(40))).min(cap);
    match params.strategy {
        Strategy::None | Strategy::Immediate => (Duration::ZERO, Duration::ZERO),
        Strategy::Fixed => (base, base),
        Strategy::Additive => (exponential, exponential + params.spread),
        Strategy::Exponential => (exponential, exponential),
        Strategy::Full => (Duration::ZERO, exponential),
        Strategy::Equal => (Duration(exponential.0 / 2), exponential),
        Strategy::Decorrelated => (base, cap.min(decision.previous * 3)),
    }
}

fn transient_only(_: &Retry, _: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    if !cluster.received(Kind::BadRequest) {
        return Ok(());
    }
    cluster.violation_if(waits(cluster, id).next(), |(decision, _)| {
        format!("{} retries call {} after “bad request”", cluster.name(id), decision.failed.call)
    })
}

fn retries_budgeted(params: &Retry, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    if decisions(cluster, id).is_empty() {
        return Ok(());
    }
    let Retry { reserve, share, .. } = *params;
    let used = audit.budgets.get_or_insert_with(id, BudgetUse::default);
    // The calls since the last failure pay back debt before the new retries add to it.
    let calls = cluster.disk(id).counter;
    let earned = u64::from(calls - used.calls) * u64::from(share.0);
    let spent = waits(cluster, id).count() as u64 * TOKEN;
    *used = BudgetUse { calls, debt: used.debt.saturating_sub(earned) + spent };
    if !exceeds(used.debt, reserve) {
        return Ok(());
    }
    let name = cluster.name(id);
    cluster.violation(format!(
        "{name} exceeds its retry budget of {reserve} plus {share} of its calls"
    ))
}

fn is_budget_used_up(params: &Retry, audit: &Audit, _: &Cluster, id: NodeId) -> bool {
    audit.budgets.get(&id).is_some_and(|used| exceeds(used.debt + TOKEN, params.reserve))
}

fn host_budgeted(params: &Retry, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let Some(Node::Server(server)) = cluster.node(id) else { return Ok(()) };
    let reserve = params.host_reserve;
    let share = params.share;
    // A first attempt that the host admits pays back a share of a token, and a retry adds a whole one.
    match server.admitted.0 {
        None => return Ok(()),
        Some(1) => audit.host_debt = audit.host_debt.saturating_sub(share.0.into()),
        Some(_) => audit.host_debt += TOKEN,
    }
    if !exceeds(audit.host_debt, reserve) {
        return Ok(());
    }
    let name = cluster.name(id);
    cluster.violation(format!(
        "{name} admits more retries than {reserve} plus {share} of the first attempts"
    ))
}

/// The wait of a call that has just got a 429.
fn throttled(cluster: &Cluster, id: NodeId) -> Option<Duration> {
    let (_, wait) = waits(cluster, id).next()?;
    cluster.received(Kind::TooManyRequests).then_some(wait)
}

fn retry_after_honoured(params: &Retry, _: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let asked = params.retry_after;
    cluster.violation_if(throttled(cluster, id).filter(|wait| *wait < asked), |wait| {
        let [name, server] = [id, THE_SERVER].map(|id| cluster.name(id));
        let [wait, asked] = [wait, asked].map(exact_duration);
        format!("{name} retries after {wait}, although {server} has asked it to wait for {asked}")
    })
}

fn no_amplification(params: &Retry, _: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let most = params.max_attempts;
    // `retries` includes those of the layers above. If these have made none, `attempts_limited` checks the call.
    let is_retried_above = |call: &Call| call.retries() >= call.attempt.nth;
    if !calls(cluster, id).iter().any(|call| is_retried_above(call) && call.retries() >= most) {
        return Ok(());
    }
    let name = cluster.name(id);
    cluster.violation(format!(
        "retry amplification: one call causes more than {most} attempts at {name}"
    ))
}

fn effect_once(_: &Retry, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    for &ClientCall { client, number } in executed(cluster, id) {
        let known = audit.executed.get_or_insert_with(client, Box::default);
        if !known.insert(number, cluster.record) {
            audit.repeated.0 = Some(ClientCall { client, number });
            let first = known.latest.0.iter().find(|(call, _)| *call == number);
            let [server, client] = [id, client].map(|id| cluster.name(id));
            let reason = format!("{server} executes call {number} of {client} twice");
            return cluster.violation_since(reason, first.map(|(_, event)| *event));
        }
    }
    Ok(())
}

/// The limitation is over once the client whose call was executed twice has made another call.
fn client_goes_on(_: &Retry, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let latest = ClientCall { client: id, number: cluster.disk(id).counter };
    cluster.violation_if(audit.repeated.0.filter(|call| *call == latest), |call| {
        format!("call {} of {} is its latest", call.number, cluster.name(id))
    })
}

/// What a client has decided about failures in this event.
fn decisions<'a>(cluster: &'a Cluster, id: NodeId) -> &'a [Decision] {
    client(cluster, id).map_or(&[], |client| &client.decided)
}

/// The decisions to retry, each with its wait.
fn waits<'a>(cluster: &'a Cluster, id: NodeId) -> impl Iterator<Item = (&'a Decision, Duration)> {
    decisions(cluster, id).iter().filter_map(|decision| Some((decision, decision.wait?)))
}

/// The decisions to retry, each with the part of its wait that is not due to Retry-After.
fn backoffs<'a>(
    cluster: &'a Cluster,
    id: NodeId,
) -> impl Iterator<Item = (&'a Decision, Duration)> {
    let Duration(retry_after) = retry_after(cluster, id);
    waits(cluster, id)
        .map(move |(decision, wait)| (decision, Duration(wait.0.saturating_sub(retry_after))))
}

/// The Retry-After that a client has added to its wait in this event.
fn retry_after(cluster: &Cluster, id: NodeId) -> Duration {
    client(cluster, id).map_or(Duration::ZERO, |client| client.retry_after.0)
}

/// The calls that the server has executed in this event.
fn executed<'a>(cluster: &'a Cluster, id: NodeId) -> &'a [ClientCall] {
    let Some(Node::Server(server)) = cluster.node(id) else { return &[] };
    &server.executed
}

pub(super) fn calls<'a>(cluster: &'a Cluster, id: NodeId) -> &'a [Call] {
    client(cluster, id).map_or(&[], |client| &client.calls)
}

fn client<'a>(cluster: &'a Cluster, id: NodeId) -> Option<&'a Client> {
    let Node::Client(client) = cluster.node(id)? else { return None };
    Some(client)
}

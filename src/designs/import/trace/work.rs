//! Fits the work of each operation, so that its median latency in a run is that of the trace.
//!
//! Medians do not add up, and steps only approximate what requests did. So latencies are drawn from the steps, from
//! the callees upwards, and the work is corrected by the difference.

use std::collections::{BTreeMap, BTreeSet};

use kernel::ids::Seed;
use kernel::prose;
use kernel::rng::{Purpose, Rng};
use language::quantity::Delay;

use super::fit::{MIN_SHAPE, fit, median, rounded};
use super::operations::Observed;
use super::requests::{Request, Wait};
use crate::gather::Gather;
use crate::graph::{Act, Call, Graph, Step, Target};
use crate::kind::Kind;

/// How many latencies of an operation are drawn.
const DRAWS: usize = 1_001;
/// How often the work is corrected.
const ROUNDS: usize = 4;
/// The maximum depth of calls that is followed.
const MAX_DEPTH: usize = 100;
/// The one-way network latency in microseconds if the trace has no clue, and its bounds.
const NETWORK: [u64; 3] = [500, 1, 5_000];
/// The least difference in microseconds that gets a comment or a remark.
const NOTICEABLE: u64 = 1_000;

/// A latency, and whether the request failed.
type Draw = (u64, bool);

/// The latencies of the draws that succeed, or of all if none does.
fn successes(draws: &[Draw]) -> Vec<u64> {
    let all_fail = draws.iter().all(|it| it.1);
    draws.iter().filter(|it| all_fail || !it.1).map(|it| it.0).collect()
}

/// The one-way latency of the network. A design has one for all calls, so the fastest operation bounds it.
pub fn network(requests: &[Request], operations: &[Observed]) -> u64 {
    let mut overheads = vec![Vec::new(); operations.len()];
    for call in requests.iter().flat_map(|it| &it.calls) {
        overheads[requests[call.to].operation].extend(call.overhead);
    }
    let measured = overheads.into_iter().filter(|it| !it.is_empty()).map(|it| median(it) / 2).min();
    let leaves = operations.iter().filter(|it| requests[it.requests[0]].is_leaf);
    let bounds =
        leaves.map(|it| median(it.requests.iter().map(|it| requests[*it].took).collect()) / 2);
    // A publication that is only implied has no time.
    let bounds = bounds.filter(|it| *it > 0);
    // Without a client's span, the caller's own time is all that the network can have taken.
    let callers = operations.iter().filter(|_| measured.is_none()).filter_map(|it| {
        let callers = it.requests.iter().map(|it| &requests[*it]).filter(|it| !it.calls.is_empty());
        let spare =
            |it: &Request| (own_time(requests, it, 0) + it.took / 10) / (2 * it.calls.len() as u64);
        callers.map(spare).max()
    });
    let [usual, least, most] = NETWORK;
    let latency = bounds.chain(callers).fold(measured.unwrap_or(usual), u64::min);
    prose::rounded(latency.clamp(least, most), 2)
}

/// The components that mostly spend more than a fifth of a request on a connection that is slower than `network`.
pub fn distant_callers(requests: &[Request], network: u64) -> BTreeSet<usize> {
    let mut votes: BTreeMap<(usize, usize), i64> = BTreeMap::new();
    for request in requests {
        let overheads = request.calls.iter().filter(|it| it.wait == Wait::Yes);
        if let Some(most) = overheads.filter_map(|it| it.overhead).max() {
            let is_slow = most > 2 * network + (request.took / 5).max(NOTICEABLE);
            *votes.entry((request.component, request.operation)).or_default() +=
                if is_slow { 1 } else { -1 };
        }
    }
    votes.into_iter().filter(|it| it.1 > 0).map(|it| it.0.0).gather()
}

/// The time of a request in which it waited neither for a callee nor for the network.
fn own_time(requests: &[Request], request: &Request, network: u64) -> u64 {
    let (mut waited, mut until) = (if request.is_leaf { 2 * network } else { 0 }, request.start);
    for call in request.calls.iter().filter(|it| it.wait == Wait::Yes) {
        let callee = &requests[call.to];
        let took = callee.took + if callee.is_leaf { 0 } else { 2 * network };
        // Calls at the same time cross the network together.
        let crossing = if call.start < until { 0 } else { 2 * network };
        waited += took.min(call.end.saturating_sub(until.max(call.start)) + crossing);
        until = until.max(call.end);
    }
    request.took.saturating_sub(waited)
}

/// Adds the work to operations that have their other steps.
pub struct Fitter<'a> {
    graph: &'a mut Graph,
    requests: &'a [Request<'a>],
    operations: BTreeMap<Target, &'a Observed>,
    retries: &'a BTreeMap<(usize, usize), usize>,
    network: u64,
    draws: BTreeMap<Target, Vec<Draw>>,
    rng: Rng,
}

impl<'a> Fitter<'a> {
    /// Fits all operations. Returns the services whose median will miss that of the trace by more than a fifth.
    pub fn run(
        graph: &'a mut Graph,
        requests: &'a [Request<'a>],
        all: &'a [Observed],
        retries: &'a BTreeMap<(usize, usize), usize>,
    ) -> Vec<usize> {
        let network = graph.network.unwrap_or_default().0;
        let (operations, rng) =
            (all.iter().map(|it| (it.target, it)).collect(), Rng::stream(Seed(1), Purpose::Faults));
        let mut fitter =
            Fitter { graph, requests, operations, retries, network, draws: BTreeMap::new(), rng };
        all.iter().for_each(|it| fitter.fit(it.target, 0));
        let mut times = vec![(Vec::new(), Vec::new()); fitter.graph.components.len()];
        for Observed { target, requests: own, .. } in all {
            let (found, drawn) = &mut times[target.component];
            let own: Vec<&Request> = own
                .iter()
                .map(|it| &requests[*it])
                .filter(|it| !it.failed && !it.is_leaf)
                .collect();
            found.extend(own.iter().map(|it| it.took));
            let mut draws = successes(&fitter.draws[target]);
            kernel::order::by_key(&mut draws, |it| *it);
            drawn.extend(
                (0..own.len()).map(|nth| draws[(2 * nth + 1) * draws.len() / (2 * own.len())]),
            );
        }
        let misses = times.into_iter().map(|(found, drawn)| {
            let found = median(found);
            median(drawn).abs_diff(found) > (found / 5).max(10)
        });
        let missed = misses.enumerate().filter(|it| it.1).map(|it| it.0);
        missed.filter(|it| fitter.graph.kind(*it).is_service()).collect()
    }

    fn fit(&mut self, target: Target, depth: usize) {
        if self.draws.contains_key(&target) || depth > MAX_DEPTH {
            return;
        }
        let own = self.operations[&target].requests.iter().map(|it| &self.requests[*it]);
        // A cycle of calls gets the latencies of the trace.
        self.draws.insert(target, own.clone().map(|it| (it.took, false)).collect());
        let mut steps = std::mem::take(&mut self.graph[target].steps);
        for call in steps.iter().flat_map(Step::calls) {
            self.fit(call.target, depth + 1);
        }
        let has_successes = own.clone().any(|it| !it.failed);
        let own = own.filter(|it| !(it.failed && has_successes));
        let times: Vec<u64> =
            own.clone().map(|it| own_time(self.requests, it, self.network)).collect();
        // A few calls of a peer by one request get their mean, so that they add up as in the trace.
        let caller = own.clone().next().and_then(|it| it.caller);
        let is_sum =
            times.len() < MIN_SHAPE && own.clone().all(|it| it.is_leaf && it.caller == caller);
        let times =
            if is_sum { vec![times.iter().sum::<u64>() / times.len() as u64] } else { times };
        let slowest = own.clone().map(|it| it.took).max().unwrap_or(0);
        let wanted = median(
            own.map(|it| it.took.saturating_sub(if it.is_leaf { 2 * self.network } else { 0 }))
                .collect(),
        );
        let calls: Vec<Draw> = (0..DRAWS).map(|_| self.draw(target.component, &steps)).collect();
        let (mut shift, mut best) = (0_i64, (u64::MAX, Delay::NONE, Vec::new()));
        for _ in 0..ROUNDS {
            let work = fit(times.iter().map(|it| it.saturating_add_signed(shift)).collect());
            let draws: Vec<Draw> =
                calls.iter().map(|it| (it.0 + work.draw(&mut self.rng).0, it.1)).collect();
            let drawn = median(successes(&draws));
            if drawn.abs_diff(wanted) < best.0 {
                best = (drawn.abs_diff(wanted), work, draws);
            }
            // Without calls, the fit has the right median, and a difference is only chance.
            if best.0 <= wanted / 14 || calls.iter().all(|it| it.0 == 0) {
                break;
            }
            shift += wanted as i64 - drawn as i64;
        }
        let usual = median(successes(&best.2)).max(wanted);
        if !is_sum
            && times.len() < MIN_SHAPE
            && slowest > usual + 2 * self.network + (usual / 2).max(NOTICEABLE)
            && self.graph.kind(target.component).is_service()
        {
            let (count, why) = (times.len(), &mut self.graph[target].why);
            *why += if why.is_empty() { "" } else { "; " };
            *why +=
                &format!("the median of {count} requests; the slowest takes {}", rounded(slowest));
        }
        if self.graph.kind(target.component) != Kind::Load {
            steps.insert(0, Act::Work(best.1).into());
        }
        self.graph[target].steps = steps;
        self.draws.insert(target, best.2);
    }

    /// Runs steps without work once.
    fn draw(&mut self, from: usize, steps: &[Step]) -> Draw {
        let mut total = 0;
        for step in steps {
            if !self.rng.chance(step.share) {
                continue;
            }
            for _ in 0..step.times {
                let (took, failed) = match &step.act {
                    Act::Call(calls) => calls.iter().fold((0, false), |all, call| {
                        let one = self.call(from, *call);
                        (one.0.max(all.0), one.1 || all.1)
                    }),
                    Act::Choose(calls) => {
                        let mut left = self.rng.below(calls.iter().map(|it| u64::from(it.0)).sum());
                        let chosen = calls.iter().find(|it| {
                            let is_chosen = left < it.0.into();
                            left = left.saturating_sub(it.0.into());
                            is_chosen
                        });
                        self.draw(from, &chosen.unwrap_or(&calls[0]).1)
                    }
                    act => (0, matches!(act, Act::Fail)),
                };
                total = (total + took).min(Delay::LONGEST.0);
                if failed && !step.is_optional {
                    return (total, true);
                }
            }
        }
        (total, false)
    }

    fn call(&mut self, from: usize, Call { target, .. }: Call) -> Draw {
        let Some(draws) = self.draws.get(&target) else { return (0, false) };
        let mut all = (0, true);
        for _ in 0..=self.retries.get(&(from, target.component)).copied().unwrap_or(0) {
            if all.1 {
                let (took, failed) = draws[self.rng.below(draws.len() as u64) as usize];
                all = (all.0 + took + 2 * self.network, failed);
            }
        }
        all
    }
}

//! Tactics for calls that fail or take too long: the policies of their edges.

use kernel::time::Duration;
use language::edit::{Edit, Rewrite};

use super::correctness::calls;
use super::effects::nests_transactions;
use super::survey::{Link, Survey, round};
use crate::quantity::{Rate, Trip};
use crate::runtime::failure::Reason;
use crate::text::settings::{Syntax, Value};
use crate::text::tables::Balance;
use crate::text::tree::Kind;
use crate::text::values;

/// Proposes policies for each edge. `relevance` says in percent how much availability has to do with the promise.
pub fn propose(survey: &Survey, relevance: u64) {
    let suspicions = survey.suspicions();
    let mut suspects = Vec::new();
    for (link, suspicion) in survey.links.iter().zip(suspicions) {
        let (weight, is_exhausted) = (suspicion * relevance / 100, survey.meets_exhaustion(link));
        let call = Suspect { survey, link, weight, is_exhausted };
        if call.weight > 0 && !link.is_delivery() {
            call.bound_time();
            call.retry_more();
            call.retry_less();
            call.isolate();
            call.connect();
            call.decouple();
            call.route();
            call.readmit();
            suspects.push(call);
        }
    }
    retry_in_one_layer(&suspects);
    route_everywhere(&suspects);
}

/// The attempts of several layers multiply, so no change of one edge may be enough.
fn retry_in_one_layer(suspects: &[Suspect]) {
    let retrying: Vec<&Suspect> =
        suspects.iter().filter(|suspect| suspect.link.metrics.retries() > 0).collect();
    let [_, .., innermost] = retrying[..] else { return };

    let budgets = retrying.iter().filter_map(|suspect| suspect.link.set("budget", "10%"));
    innermost.offer("retry budget", 95, budgets.map(Some));
    let outer = innermost.survey.upstream(&[innermost.link.from.name()]);
    let none = outer.iter().filter(|link| !link.is_delivery()).map(|link| link.set("retries", 0));
    let budget = innermost.link.set("budget", "10%");
    innermost.offer("fewer retries", 85, none.chain([budget]).flatten().map(Some));
}

/// A zone or a shared replica fails for all its callers at once.
fn route_everywhere(suspects: &[Suspect]) {
    let is_hit = |suspect: &&Suspect| suspect.link.to.is_faulty && suspect.link.to.is_replicated();
    let hit: Vec<&Suspect> = suspects.iter().filter(is_hit).collect();
    let [first, _, ..] = hit[..] else { return };

    let everywhere = |edits: &dyn Fn(&Link) -> Vec<Option<Edit>>| {
        hit.iter().flat_map(|suspect| edits(suspect.link)).flatten().map(Some).collect::<Vec<_>>()
    };
    first.offer("health checks", 90, everywhere(&|link| vec![link.set("check", "200ms")]));
    if hit.iter().any(|suspect| suspect.is_exhausted) {
        return;
    }
    first.offer("health checks", 95, everywhere(&|link| fail_over(link).into()));
    first.offer("hedging", 75, everywhere(&|link| vec![link.set("hedge", "200ms")]));
}

/// Health checks take a dead replica out, and until they do, a retry after a timeout finds another.
pub fn fail_over(link: &Link) -> [Option<Edit>; 3] {
    [
        link.set("check", "500ms").filter(|_| !link.has("check")),
        link.time_out_after(link.generous_timeout()).filter(|_| !link.has("timeout")),
        link.set("retries", link.retries().max(2)),
    ]
}

/// An edge, and how much it has to do with the failure.
struct Suspect<'a> {
    survey: &'a Survey<'a>,
    link: &'a Link<'a>,
    weight: u64,
    /// Whether its calls end up where there is no room for more. They then get no retries, hedging or ejection.
    is_exhausted: bool,
}

impl Suspect<'_> {
    fn offer(&self, tactic: &str, percent: u64, edits: impl IntoIterator<Item = Option<Edit>>) {
        // A system can seldom choose its clients.
        let control = if self.link.from.is(Kind::Load) { 80 } else { 100 };
        self.survey.offer(tactic, self.weight * percent * control / 10_000, edits);
    }

    /// A deadline, which drops the requests that wait at the callee. To stop those that run, its handlers must change too.
    fn offer_deadline(&self, percent: u64, time: Duration) {
        let deadline = self.link.set("deadline", round(time));
        self.offer("deadline", percent, [deadline.clone()]);
        if self.link.to.is(Kind::Service) && self.link.to.metrics.is_saturated() {
            self.offer("deadline", percent - 5, [deadline, self.link.to.set("cancellable", "on")]);
        }
    }

    /// Timeouts from generous to tight, which free the caller's workers, and deadlines, which free the callee's.
    fn bound_time(&self) {
        let Suspect { survey, link, weight, .. } = *self;
        let metrics = link.metrics;
        if metrics.is_slow() {
            let tight = Duration(metrics.usual(990).0 * 5 / 4);
            let times = [link.generous_timeout(), tight, metrics.usual(950), metrics.usual(800)];
            for (time, percent) in times.into_iter().zip([90, 80, 70, 60]) {
                if !link.from.is(Kind::Load) {
                    self.offer("timeout", percent, [link.time_out_after(time)]);
                }
                if link.retries() > 0 {
                    self.offer_deadline(percent - 15, time);
                }
            }
        }
        if metrics.is_slow() && link.from.is(Kind::Service) && link.from.metrics.is_saturated() {
            // By Little's law, calls that take this long leave some of the caller's workers free.
            let workers = link.from.count("workers") * link.from.count("replicas");
            let time =
                Duration(workers * metrics.healthy.time.0 / metrics.healthy.requests.max(1) / 2);
            if time > metrics.usual(500) {
                let edit = link.set("deadline", round(time)).filter(|_| link.retries() > 0);
                self.offer("deadline", 90, [edit]);
                self.offer("timeout", 90, [link.time_out_after(time), link.set("retries", 0)]);
                self.offer(
                    "circuit breaker",
                    75,
                    [link.set("breaker", "50%/10/2s"), link.time_out_after(Duration(2 * time.0))],
                );
            }
        }
        if metrics.errors(&[Reason::Deadline]) > 0
            && link.to.is(Kind::Service)
            && link.to.metrics.is_saturated()
        {
            self.offer("cancellation", 85, [link.to.set("cancellable", "on")]);
        }
        if link.has("timeout") && metrics.errors(&[Reason::Timeout]) + metrics.retries() > 0 {
            let longer =
                |factor: u64| link.set("timeout", round(Duration(link.timeout().0 * factor)));
            survey.offer_obvious("longer timeout", weight * 60 / 100, longer(3));
            self.offer("longer timeout", 40, [longer(10)]);
            if link.to.metrics.is_saturated() && !link.has("deadline") {
                let all = Duration(link.timeout().0 * (link.retries() + 1).min(2));
                self.offer_deadline(70, all);
            }
        }
    }

    /// Retries hide a fault that is brief, or at one replica.
    fn retry_more(&self) {
        let Suspect { survey, link, weight, .. } = *self;
        let (metrics, retries) = (link.metrics, link.retries());
        if self.is_exhausted || retries >= 5 || metrics.failures() == 0 && !metrics.is_slow() {
            return;
        }
        let more = |count: u64| link.set("retries", retries + count);
        let timeout = link.time_out_after(link.generous_timeout()).filter(|_| metrics.is_slow());
        let percent = if link.to.metrics.is_saturated() && !link.to.is_faulty { 45 } else { 80 };
        if metrics.failures() > 0 {
            survey.offer_obvious("retries", weight * (percent - 15) / 100, more(2));
        }
        self.offer("retries", percent, [more(2), timeout.clone()]);
        self.offer(
            "retries",
            percent - 25,
            [more(5), link.set("backoff", "equal(200ms..2s)"), timeout],
        );
    }

    /// Retries also keep an overloaded block down.
    fn retry_less(&self) {
        let Suspect { survey, link, weight, .. } = *self;
        if link.metrics.retries() == 0 {
            return;
        }
        survey.offer_obvious("fewer retries", weight * 75 / 100, link.set("retries", 0));
        self.offer("fewer retries", 60, [link.set("retries", 1).filter(|_| link.retries() > 1)]);
        let (budget, backoff) =
            (link.set("budget", "10%"), link.set("backoff", "full(500ms..10s)"));
        self.offer("retry budget", 95, [budget.clone()]);
        self.offer("retry budget", 80, [budget, backoff.clone()]);
        self.offer("back-off", 70, [backoff]);
    }

    /// Keeps the trouble of the callee from the caller's other work, and load from a callee that has too much.
    fn isolate(&self) {
        let Suspect { link, .. } = *self;
        let (from, to, metrics) = (link.from, link.to, link.metrics);
        let usual = metrics.concurrency().div_ceil(from.count("replicas"));
        if metrics.is_slow() && from.is(Kind::Service) {
            let percent = if from.metrics.is_saturated() { 100 } else { 55 };
            for (quarters, less) in [(3, 0), (2, 10), (1, 25)] {
                let size = from.count("workers") * quarters / 4;
                let edit = link.set("bulkhead", size).filter(|_| size > usual);
                self.offer("bulkhead", percent - less, [edit]);
            }
        }
        if to.metrics.is_saturated() {
            let share =
                (to.count("workers") * to.count("replicas")).div_ceil(from.count("replicas"));
            self.offer("bulkhead", 60, [link.set("bulkhead", 2 * share)]);
            self.offer("bulkhead", 45, [link.set("bulkhead", share.div_ceil(2))]);
            self.offer("throttle", 50, [link.set("throttle", 2)]);
        }
        let timeout = link.time_out_after(link.generous_timeout()).filter(|_| metrics.is_slow());
        if metrics.failures() + metrics.retries() > 0 || metrics.is_slow() {
            for (breaker, percent) in [("50%/20/5s", 85), ("50%/10/2s", 70)] {
                let timeout = timeout.clone().filter(|_| !link.has("timeout"));
                self.offer("circuit breaker", percent, [link.set("breaker", breaker), timeout]);
            }
        }
        if let Some(limit) = to.block.settings.optional::<Rate>("limit") {
            let share = Rate(limit.0 * to.count("replicas") * 9 / 10 / from.most_replicas());
            let is_hit = to.metrics.errors(&[Reason::RateLimited]) > 0;
            self.offer("rate limit", 70, [link.set("limit", share).filter(|_| is_hit)]);
        }

        // Without the mark, a fallback that helps becomes a question to the user.
        if link.has("optional") || self.survey.may_be_optional(link) {
            let percent = if link.has("optional") { 100 } else { 65 };
            self.offer("fallback", percent, [link.set("fallback", "on"), timeout]);
        }
    }

    /// A request that writes a store need not wait for the broker too.
    fn decouple(&self) {
        let Link { from, to, .. } = *self.link;
        let stores = self.survey.callees(from.name()).into_iter().map(|link| link.to);
        for store in stores.filter(|store| store.is(Kind::Store) && to.is(Kind::Broker)) {
            let outboxes = from.handlers().flat_map(|handler| {
                let events = calls(handler).into_iter().filter(|event| event.block == to.name());
                events.filter_map(move |event| {
                    handler.rewrite(&Rewrite::Outbox { store: store.name().into(), event })
                })
            });
            self.offer("outbox", 100, outboxes.map(Some));
        }
    }

    /// Pools that are too small for their callers, or together too large for the store.
    fn connect(&self) {
        let Link { from, to, metrics, .. } = *self.link;
        let callers = self.survey.callers(to.name());
        let nodes: u64 = callers.iter().map(|link| link.from.most_replicas()).sum();
        let accepted = match to.block.settings.count("max-connections") {
            Some(most) => Some(u64::from(most)),
            None => to.is(Kind::Store).then(|| to.count("workers") * to.count("shards")),
        };

        if let Some(accepted) =
            accepted.filter(|_| to.metrics.errors(&[Reason::TooManyConnections]) > 0)
        {
            // If possible, a tenth stays free for operators and for deploys.
            for (usable, percent) in [(accepted * 9 / 10, 100), (accepted, 90)] {
                let size = (usable / nodes).max(1);
                let pools = callers.iter().filter_map(|link| link.set("pool", size));
                self.offer("pool", percent, pools.map(Some));
            }
        }
        let Some(size) = self.link.settings.count("pool").filter(|_| metrics.is_saturated()) else {
            return;
        };
        if nests_transactions(from.block) {
            // With one more than the workers, one of them always gets a second connection.
            self.offer(
                "pool",
                100,
                [self.link.set("pool", from.count("workers").max(size.into()) + 1)],
            );
        }
        for (factor, percent) in [(2, 80), (4, 70), (8, 55)] {
            let larger = factor * u64::from(size);
            let fits = accepted.is_none_or(|accepted| larger * from.most_replicas() <= accepted);
            self.offer("pool", percent, [self.link.set("pool", larger).filter(|_| fits)]);
        }
        self.offer("pool timeout", 55, [self.link.set("pool-timeout", "500ms")]);
    }

    /// Protections that keep calls from replicas that work.
    fn readmit(&self) {
        let Link { to, metrics, ref settings, .. } = *self.link;
        let link = self.link;
        if metrics.errors(&[Reason::Unhealthy]) > 0 {
            self.offer("fail open", 100, [link.set("all-unhealthy", "call")]);
        }
        if link.has("probe") {
            self.offer("shallow health check", 100, [link.set("probe", "")]);
        }
        if link.has("check") && to.metrics.is_saturated() {
            self.offer(
                "tolerant health check",
                70,
                [link.set("fall", 3).filter(|_| !link.has("fall"))],
            );
        }
        if link.has("eject") {
            self.offer(
                "ejection limit",
                80,
                [link.set("eject-max", "50%").filter(|_| !link.has("eject-max"))],
            );
            self.offer("shorter ejection", 55, [link.set("eject-for", "2s")]);
        }
        if let Some(trip) = settings.optional::<Trip>("breaker") {
            let sooner = Trip { reset: Duration::secs(2), ..trip };
            let is_stuck = metrics.errors(&[Reason::CircuitOpen]) > 0 && trip.reset > sooner.reset;
            let text = values::print(Syntax::Breaker, &Value::Breaker(sooner));
            self.offer("circuit breaker", 90, [link.set("breaker", text).filter(|_| is_stuck)]);
        }
    }

    /// Finds the replicas that work.
    fn route(&self) {
        let Suspect { link, .. } = *self;
        let (to, metrics) = (link.to, link.metrics);
        if !to.is_replicated() {
            return self.replicate();
        }
        if metrics.errors(&[Reason::Refused]) > 0 {
            self.offer("discovery", 85, [link.set("no-discovery", "")]);
        }
        let percent = if to.is_faulty { 90 } else { 45 };
        self.offer("health checks", percent, [link.set("check", "500ms")]);
        self.offer("health checks", percent - 10, [link.set("check", "100ms")]);
        if !self.is_exhausted {
            self.go_elsewhere(percent);
        }
        let is_by_key = matches!(
            link.settings.choice("balance", Balance::ALL),
            Balance::Hash | Balance::Modulo | Balance::Sticky
        );
        let balancing = if is_by_key || metrics.is_slow() { 85 } else { percent - 20 };
        self.offer("load balancing", balancing, [link.set("balance", "least")]);
        if let Some(warmup) = to.block.settings.optional("warmup") {
            self.offer("slow start", 100, [link.set("slow-start", round(warmup))]);
        }
        if self.survey.tree.regions.len() > 1 && to.is_faulty {
            self.offer("failover", 70, [link.set("route", "active-passive")]);
        }
    }

    /// Sends the calls that one replica fails or delays to the others, which must have room for them.
    fn go_elsewhere(&self, percent: u64) {
        let Suspect { link, .. } = *self;
        let (metrics, timeout) = (link.metrics, link.time_out_after(link.generous_timeout()));
        if link.retries() > 0 && link.to.is_faulty {
            let elsewhere = link.set("retry-to", "other");
            let always = link.set("retry-on", "refused,reset,timeout,overload,error");
            self.offer("redispatch", 90, [elsewhere.clone(), link.set("backoff", "none")]);
            self.offer("redispatch", 80, [always, elsewhere, timeout.clone()]);
        }
        self.offer("health checks", percent, fail_over(link).into_iter().flatten().map(Some));

        let eject = link.set("eject", 3).filter(|_| !link.has("eject"));
        let retry = link.set("retries", link.retries().max(1));
        self.offer("ejection", percent - 15, [eject.clone(), timeout.clone()]);
        self.offer("ejection", percent - 10, [eject, timeout, retry]);

        if metrics.is_slow() || self.weight >= 70 {
            self.offer("hedging", 65, [link.set("hedge", round(metrics.usual(950)))]);
            self.offer("hedging", 65, [link.set("hedge", round(metrics.usual(500) * 3))]);
        }
    }

    /// Gives the only node of a block company, and its callers the means to find it.
    fn replicate(&self) {
        let to = self.link.to;
        let callers = self.survey.callers(to.name());
        let callers = || callers.iter().filter(|link| !link.is_delivery());
        let with = |own: &[Option<Edit>], edits: &dyn Fn(&Link) -> Vec<Option<Edit>>| {
            own.iter().cloned().chain(callers().flat_map(|link| edits(link))).collect::<Vec<_>>()
        };
        let retry = |link: &Link| {
            vec![
                link.time_out_after(link.generous_timeout()),
                link.set("retries", link.retries().max(5)),
            ]
        };

        match to.block.kind {
            _ if !to.is_faulty => {}
            Kind::Service | Kind::Balancer => {
                let second = [to.set("replicas", 2)];
                self.offer("replicas", 95, with(&second, &|link| fail_over(link).into()));
                self.offer("replicas", 70, with(&second, &|link| vec![link.set("check", "200ms")]));
            }
            // With asynchronous replicas, a failover would trade the outage for lost writes.
            Kind::Store => {
                let majority =
                    [to.set("replicas", 3), to.set("mode", "majority"), to.set("promote", "any")];
                self.offer("replicas", 80, with(&majority, &retry));
            }
            Kind::Broker => self.offer("replicas", 70, with(&[to.set("replicas", 3)], &retry)),
            Kind::Cache => self.offer("shards", 50, [to.set("shards", 3)]),
            _ => {}
        }
    }
}

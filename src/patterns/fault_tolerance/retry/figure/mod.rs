//! The figure of retries. With few clients it is a timeline of their attempts and back-offs. With more, it shows the
//! load on the server, and marks retry storms and herds. With services, it shows the attempts of each layer.
//!
//! This file draws what `observe.rs` remembers. In a label, `|` separates shorter versions for narrow spaces.

mod caption;
mod observe;

use super::client::{Call, Stage};
use super::protocol::THE_SERVER;
use super::protocol::policy::ClientCall;
use super::server::State;
use super::{Cluster, Node, Retry};
use common::pool_figure::{AXIS_MAX, BIN, axis, solid};
use kernel::prose::noun;
use pattern::figure::chart::{Arrivals, Chart, Curve};
use pattern::figure::timeline::{Entry, Lane, LaneId, Shape, Timeline};
use pattern::figure::{Chip, Content, Figure, Fill, Hue, Illustrator, Step};
use pattern::prelude::*;

/// The number of clients that have a lane. With more clients, the load on the server comes first.
const LANES: u16 = 4;
/// With more clients than this, single clients say little, and get no lanes.
const CROWD: u16 = 20;

const FIRST_CLIENT: NodeId = NodeId(1);
/// A single client has room for its back-offs in a lane of their own.
const BACKOFFS: LaneId = LaneId(FIRST_CLIENT, 1);

// The classes of requests, and those of responses.
const FIRST: usize = 0;
const RETRY: usize = 1;
const REJECTED: usize = 2;
const IN_TIME: usize = 0;
const LATE: usize = 1;
const ERROR: usize = 2;

#[derive(Clone, Default)]
pub(super) struct Attempts {
    /// The timeline of attempts: the server, and the oldest call of each of the first clients.
    clients: Timeline,
    /// The timeline of the load: the server, and the times of retry storms.
    server: Timeline,
    requests: Arrivals,
    responses: Arrivals,
    queue: Curve,
    /// The counters of each client and service at its last event.
    seen: Vec<observe::Counters>,
    /// The attempts of each layer, if there are several.
    layers: [Arrivals; 4],
    /// With services: the latest calls of clients, each with the requests that it has caused at the server.
    origins: Vec<Origin>,
    /// The longest wait in a lane.
    longest_wait: Duration,
    /// The latest executed calls.
    executed: Vec<ClientCall>,
    /// The client of the last executed call, if that had been executed before.
    repeated: Option<NodeId>,
    /// The number of the last interval in which a storm was looked for.
    interval: u64,
    is_storm: bool,
}

/// The requests that one call of a client has caused at the server.
#[derive(Clone, Copy)]
struct Origin {
    trace: u32,
    requests: u32,
    first: Time,
    last: Time,
}

/// Retries that have reached the server in the same interval.
struct Herd {
    at: Time,
    retries: u32,
}

impl Illustrator<Retry> for Attempts {
    fn observe(&mut self, params: &Retry, cluster: &Cluster, step: &Step<Retry>) {
        self.observe_step(params, cluster, step);
    }

    fn figure(&self, params: &Retry, cluster: &Cluster) -> Figure {
        let caption = self.caption(params, cluster);
        if params.hops > 1 {
            return Figure::new("Attempts in each layer", self.chain(params, cluster), caption);
        }
        let attempts = self.attempts(params, cluster);
        if params.clients <= LANES {
            return Figure::new("Attempts and back-off", attempts, caption);
        }
        let load = Figure::new("Load on the server", self.load(params, cluster), caption);
        if params.clients > CROWD { load } else { load.and("Attempts and back-off", attempts) }
    }
}

impl Attempts {
    /// The server, and below it the attempts and back-offs of the first clients.
    fn attempts(&self, params: &Retry, cluster: &Cluster) -> Content {
        // Without timeouts, no event marks an attempt that is overdue. Attempts are the bars in the leading hue.
        let mut timeline = self.clients.clone();
        for bar in timeline.open.iter_mut().filter(|bar| bar.chip.hue == Hue::Leading) {
            if !params.timeouts && bar.from + params.timeout < cluster.now {
                bar.chip = solid("no timeout: still waiting|still waiting", Hue::Violation);
            }
        }

        let shown = cluster.ids().take(usize::from(LANES) + 1);
        let mut lanes = collect(shown.map(|id| Lane::new(id, cluster.name(id))));
        if params.clients == 1 {
            lanes.push(Lane::new(BACKOFFS, "back-off"));
        }

        // Waits that double add up to less than twice the longest. In a long run the axis has room for 2.5 times that
        // wait, so that all of them fit.
        let span = axis(cluster.now);
        let all_waits = Duration(self.longest_wait.0 / 2 * 5);
        timeline.show(lanes, if span == AXIS_MAX { span.max(all_waits) } else { span })
    }

    /// The server, and below it charts of its requests, its responses and its queue.
    fn load(&self, params: &Retry, cluster: &Cluster) -> Content {
        let mut requests =
            vec![solid("first attempts|first", Hue::Quiet), solid("retries", Hue::Trying)];
        if params.host_reserve > 0 {
            requests.push(solid("rejected retries|rejected", Hue::Good));
        }
        let mut entries = self.server.ended.iter().chain(&self.server.open);
        let has_stormed = entries.any(|entry| entry.shape == Shape::Band);
        let late =
            solid("too late|late", if has_stormed { Hue::Violation } else { Hue::Series(2) });
        let responses = vec![solid("in time", Hue::Good), late, solid("errors", Hue::Bad)];

        let lane = |number, name, chart| Lane::new(LaneId(THE_SERVER, number), name).with(chart);
        let mut lanes = vec![
            Lane::new(THE_SERVER, cluster.name(THE_SERVER)),
            lane(1, "requests", Chart::arrivals(requests, &self.requests)),
            lane(2, "responses", Chart::arrivals(responses, &self.responses)),
        ];
        if params.clients > CROWD {
            let limit = params.queue;
            let curve = (Chip::new("", Hue::Leading, Fill::Light), self.queue.clone());
            let chart =
                Chart::curves(vec![curve]).threshold(limit.into(), format!("limit {limit}"));
            lanes.push(lane(3, "queue", chart));
        }

        let mut timeline = self.server.clone();
        for Herd { at, retries } in self.herds(params) {
            let chip = solid(format!("herd of {retries}|herd"), Hue::Violation);
            timeline.mark(THE_SERVER.into(), at, chip);
        }
        timeline.show(lanes, axis(cluster.now))
    }

    /// The server, and below it the attempts of each layer, from its callers to the clients.
    fn chain(&self, params: &Retry, cluster: &Cluster) -> Content {
        let span = axis(cluster.now);
        let mut lanes = vec![Lane::new(THE_SERVER, cluster.name(THE_SERVER))];
        for layer in (0..params.hops).rev() {
            // Layer 0 is all clients. Each further layer is one service, and their ids follow those of the clients.
            let id = if layer == 0 { FIRST_CLIENT } else { NodeId(params.clients + layer) };
            let name = if layer == 0 && params.clients > 1 { "clients" } else { cluster.name(id) };
            let attempts = &self.layers[usize::from(layer)];
            let word = noun(attempts.since(cluster.now - span)[0], "attempt");
            let legend = solid(format!("{word} by {name}|by {name}"), Hue::Leading);
            lanes.push(Lane::new(id, name).with(Chart::arrivals(vec![legend], attempts)));
        }

        let mut timeline = self.server.clone();
        if let Some(Origin { requests, first, last, .. }) = self.amplified(params) {
            let text = format!("{requests} requests for one call|{requests} for one call");
            let chip = Chip::new(text, Hue::Violation, Fill::Light);
            timeline.add(Entry { shape: Shape::Band, from: first, to: last, chip });
        }
        timeline.show(lanes, span)
    }

    /// The recent call that has caused most requests at the server, if these are more than its attempts.
    fn amplified(&self, params: &Retry) -> Option<Origin> {
        let most = self.origins.iter().copied().max_by_key(|origin| origin.requests);
        most.filter(|origin| origin.requests > params.max_attempts.into())
    }

    /// The intervals in which many clients without jitter have retried after a lull. Many are a quarter of the clients,
    /// and at least ten. In a lull, each of the three intervals before had less than a quarter as many retries.
    fn herds(&self, params: &Retry) -> Vec<Herd> {
        let strategy = params.backoff().strategy;
        if strategy != strategy.without_jitter() {
            return Vec::new();
        }
        let many = u32::from(params.clients / 4).max(10);
        let intervals =
            || self.requests.bins.iter().map(|&(at, counts)| Herd { at, retries: counts[RETRY] });
        let follows_lull = |herd: &Herd| {
            let mut before =
                intervals().filter(|other| other.at < herd.at && herd.at <= other.at + BIN * 3);
            before.all(|other| other.retries < herd.retries / 4)
        };
        collect(intervals().filter(|herd| herd.retries >= many && follows_lull(herd)))
    }
}

fn whole_ms(duration: Duration) -> Duration {
    ms(duration.0 / 1_000)
}

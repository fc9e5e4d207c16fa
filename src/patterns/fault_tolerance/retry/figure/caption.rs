//! The sentence below the figure. It describes an outage, or else an overload, or else the calls.

use super::*;
use crate::retry::properties::calls;
use common::backoff::Strategy;
use common::pool_figure::silence;

impl Attempts {
    pub(super) fn caption(&self, params: &Retry, cluster: &Cluster) -> String {
        if let Some(trouble) = outage(params, cluster).or_else(|| self.overload(params, cluster)) {
            return trouble;
        }
        let name = cluster.name(THE_SERVER);
        let oldest = cluster.ids().find_map(|id| Some((id, calls(cluster, id).first()?)));
        let [first, retries, ..] = self.requests.since(cluster.now - secs(1));
        let requests = first + retries;
        if let Some((id, call)) = oldest
            && params.clients <= LANES
        {
            describe_call(params, cluster.name(id), call)
        } else if let Some(id) = self.repeated {
            let client = cluster.name(id);
            format!("{name} has executed a call twice, because {client} got no response in time")
        } else if oldest.is_none() && requests < 2 {
            format!("No client is waiting for {name}")
        } else {
            let word = noun(retries, "retry");
            format!(
                "In the last second, {name} got {requests} requests, including {retries} {word}"
            )
        }
    }

    fn overload(&self, params: &Retry, cluster: &Cluster) -> Option<String> {
        let name = cluster.name(THE_SERVER);
        let since = cluster.now - secs(1);
        let [first, retries, rejected, _] = self.requests.since(since);
        let [in_time, late, ..] = self.responses.since(since);
        Some(if let Some(Origin { requests, .. }) = self.amplified(params) {
            format!(
                "Retry amplification: every layer retries, so {name} has got {requests} requests for one call"
            )
        } else if self.is_storm {
            format!(
                "Retry storm: {retries} of the last {} requests were retries, and {late} of {} responses came too late",
                first + retries,
                in_time + late
            )
        } else if rejected > 0 {
            format!(
                "The host of {name} has used up its budget: in the last second it rejected {rejected} of {} retries",
                retries + rejected
            )
        } else {
            let Herd { at, retries } = self.herds(params).pop().filter(|herd| herd.at > since)?;
            format!("Thundering herd: {retries} retries reached {name} together at {at}")
        })
    }
}

/// Describes a server that does not respond, a caller that is cut off, or a service that has stopped.
fn outage(params: &Retry, cluster: &Cluster) -> Option<String> {
    let name = cluster.name(THE_SERVER);
    let is_retried = params.strategy != Strategy::None
        && (params.max_attempts > 1 || !params.attempt_limit)
        && (params.reserve > 0 || !params.budget);
    let backs_off = is_retried && params.strategy != Strategy::Immediate;
    let mut result = match (params.timeouts, is_retried) {
        (true, true) if backs_off => "attempts time out, and are retried after a back-off",
        (true, true) => "attempts time out, and are retried immediately",
        (true, false) => "calls time out, and are not retried",
        (false, _) => "without a timeout, clients keep waiting",
    };

    // A node is silent even to itself if it is down or paused.
    if let Some(reason) = silence(cluster, THE_SERVER, THE_SERVER) {
        return Some(format!("{name} {reason}: {result}"));
    }
    if let Some(Node::Server(server)) = cluster.node(THE_SERVER)
        && server.state == State::Restarting
    {
        let result = if backs_off { "its clients back off" } else { "attempts fail" };
        return Some(format!("{name} is restarting and refuses connections, so {result}"));
    }

    let callee = |id| params.callee(params.layer(id));
    let is_cut = |id: &NodeId| silence(cluster, callee(*id), *id) == Some("is unreachable");
    if let Some(id) = cluster.ids().skip(FIRST_CLIENT.index()).find(is_cut) {
        if params.hops > 1 && params.timeouts && !params.retries(params.layer(id)) {
            result = "its calls time out, and this layer does not retry";
        }
        let [caller, callee] = [id, callee(id)].map(|id| cluster.name(id));
        return Some(format!("{caller} is cut off from {callee}: {result}"));
    }

    // Layer 0 is the clients, and each further layer is a service between them and the server.
    let mut services = cluster.ids().filter(|id| params.layer(*id) > 0);
    let (id, reason) = services.find_map(|id| Some((id, silence(cluster, id, id)?)))?;
    Some(format!("{} {reason}, so no new call reaches {name}", cluster.name(id)))
}

fn describe_call(params: &Retry, client: &str, call: &Call) -> String {
    let nth = call.attempt.nth;
    let retry_after = call.retry_after.0;
    let backoff = whole_ms(call.backoff);
    if call.stage != Stage::BackingOff {
        format!("{client} waits for the response to attempt {nth}")
    } else if retry_after > Duration::ZERO {
        format!(
            "{client} got a 429, and waits for its Retry-After of {retry_after} plus a back-off"
        )
    } else if call.backoff <= params.cap {
        format!("{client} backs off after attempt {nth} has failed")
    } else if params.capped {
        format!("{client} backs off for {backoff}, which is longer than the cap of {}", params.cap)
    } else {
        format!("Without a cap, {client} backs off for {backoff}")
    }
}

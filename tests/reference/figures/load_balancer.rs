//! One of two servers stops answering: the simulation `black_hole` of Palantir's client library Dialogue. There,
//! round robin without health checks serves 65 % of the requests.

use crate::common;
use kernel::time::Time;
use run::Sim;

/// The number of messages of a kind that were sent up to ten seconds, or up to the end.
fn sent(sim: &dyn Sim, name: &str, until: Time) -> usize {
    let is = |kind: u8| sim.info().messages[usize::from(kind)].name == name;
    super::sent(sim).filter(|&(at, kind)| at <= until && is(kind)).count()
}

/// A server takes 600 ms for a request, and there are 200 requests a second for ten seconds. Requests that the
/// server has when the link is cut are still answered.
#[test]
fn with_one_of_two_servers_silent_round_robin_serves_65_percent() {
    let sim = common::run(
        "pattern load-balancer clients=1 every=5ms balancing=round-robin servers=2 workers=1000 \
         service=600ms timeout=60s\nwithout health-check\nnetwork latency=0ms\n\
         at 3s cut b0>s1\nuntil 10600ms\n",
    );
    let requests = sent(sim.as_ref(), "Request", Time(10_000_000));
    let served = sent(sim.as_ref(), "Response", Time::NEVER);
    assert_eq!((requests, served), (2_000, 1_300));
}

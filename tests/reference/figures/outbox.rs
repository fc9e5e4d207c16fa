//! The costs of the outbox, compared with the values expected from its parameters: the delay of
//! events with polling and with tailing the log, and the number of duplicates due to lost
//! acknowledgements.

use super::measured;
use crate::common;
use run::Sim;
use transactions::outbox::Metric;

/// Four minutes of a client that sends a command three times a second. Its interval is no multiple
/// of the relay's, so commits happen at any time between two polls; and it is long enough that
/// events do not delay each other.
fn four_minutes(settings: &str, actions: &str) -> Box<dyn Sim> {
    let text = format!(
        "faultline 1\npattern outbox request_every=330ms {settings}\n\
         network latency=10ms\nseed 1\n{actions}until 240s\n"
    );
    common::run(&text)
}

fn mean(values: &[u32]) -> u32 {
    values.iter().sum::<u32>() / values.len() as u32
}

/// A commit waits for the next poll for half an interval on average; with a log, it is sent at
/// once. The mean of about 700 waits between 0 and 200 ms has a standard deviation of 2.2 ms, so
/// ten milliseconds to either side are more than four of them.
#[test]
fn polling_adds_half_its_interval_to_the_way_of_an_event() {
    let polled =
        measured(four_minutes("mode=polling relay_interval=200ms", "").as_ref(), Metric::Delay);
    let tailed = measured(four_minutes("mode=log-tailing", "").as_ref(), Metric::Delay);
    assert!(polled.len() > 600 && tailed.len() > 600, "{} and {}", polled.len(), tailed.len());
    let added = mean(&polled) - mean(&tailed);
    assert!((90..=110).contains(&added), "polling adds {added} ms");
}

/// An event is published until an acknowledgement arrives: if a fraction p of them is lost, 1/(1-p)
/// times on average, here 1.25 times. For 700 events, this mean has a standard deviation of 0.02,
/// so the range from 1.16 to 1.34 is four of them to either side. Each change takes effect once.
#[test]
fn lost_acknowledgements_come_back_as_duplicates_and_no_effect_is_doubled() {
    let sim = four_minutes("mode=log-tailing", "at 0s link b0>r0 loss=20%\n");
    let count = |metric| measured(sim.as_ref(), metric).len();
    let (committed, published) = (count(Metric::Committed), count(Metric::Published));
    let per_cent = published * 100 / committed;
    assert!(committed > 600, "{committed} changes");
    assert!((116..=134).contains(&per_cent), "{published} events of {committed} changes");
    let took_effect = count(Metric::Delay);
    assert!(took_effect + 8 >= committed && took_effect <= committed, "{took_effect} effects");
    let unacknowledged = measured(sim.as_ref(), Metric::Lag).last().copied().unwrap_or_default();
    let unprocessed = published - took_effect - count(Metric::Absorbed);
    assert!(unprocessed as u32 <= unacknowledged, "{unprocessed} events are neither");
}

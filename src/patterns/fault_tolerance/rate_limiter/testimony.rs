//! Reports to the observer, which counts the harm that a run does, how many requests the gateways have admitted above
//! their shared limit. The service behind them has to carry that load.

use super::RateLimiter as Params;
use kernel::history::Key;
use pattern::clients::{Evidence, Rule, Testimony};
use pattern::view::collect;

pub(super) fn give(_: &Params, evidence: &Evidence<Params>, testimony: &mut Testimony) {
    // Their rejection was skipped. Only their count matters, so they get arbitrary numbers.
    let due = collect((0..evidence.audit.excess.0).map(|number| (Key(b'r'), number)));
    testimony
        .count("request", Rule::Skipped { due, done: Vec::new() }, &["shared-limit"])
        .verb("admitted above the limit");
}

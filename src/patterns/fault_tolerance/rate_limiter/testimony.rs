//! Reports to the observer, which counts the harm that a run does, how many requests the gateways have admitted above
//! their shared limit. The service behind them has to carry that load.

use super::RateLimiter as Params;
use pattern::clients::{Evidence, Rule, Testimony};

pub(super) fn give(_: &Params, evidence: &Evidence<Params>, testimony: &mut Testimony) {
    testimony
        .count("request", Rule::Invalid(evidence.audit.excess.0), &["shared-limit"])
        .verb("admitted above the limit");
}

//! For the observer: the steps that the services have executed, so that it can count duplicates.

use super::SagaChoreography;
use kernel::history::Key;
use pattern::clients::{Evidence, Rule, Testimony};
use pattern::view::collect;

pub(super) fn give(
    _: &SagaChoreography,
    evidence: &Evidence<SagaChoreography>,
    testimony: &mut Testimony,
) {
    let cluster = evidence.cluster;
    let effects = cluster.ids().flat_map(|id| cluster.disk(id).effects.iter());

    // Each attempt of a saga may take each step once.
    let steps = collect(effects.map(|(id, effect)| vec![(Key(b's'), id.saga); effect.done.into()]));
    testimony
        .count("saga", Rule::Duplicated(steps), &["exactly-once"])
        .verb("with a duplicated step");
}

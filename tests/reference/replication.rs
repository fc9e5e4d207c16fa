//! Patterns of replication keep their properties under faults with every data type and every kind of quorum.
//! `tests/catalogue` tests the default settings.

use crate::common::{scenario, seeds};
use search::random::{Options, RandomSearch};

#[test]
fn other_settings_than_the_default_ones_hold_under_faults() {
    for settings in [
        "crdt data_type=g-counter change_every=300ms",
        "crdt data_type=pn-counter change_every=300ms",
        "crdt data_type=lww-register change_every=300ms",
        "crdt data_type=rga change_every=300ms",
        "quorum quorums=sloppy clients=3 request_every=60ms",
        "quorum nodes=7 quorums=sloppy write_quorum=1 request_every=60ms",
        "quorum replicas=5 read_quorum=3 write_quorum=3 request_every=60ms",
    ] {
        let base = scenario(&format!("pattern {settings}"));
        let mut search = RandomSearch::new(base, 0..seeds(400), Options::default())
            .expect("the options are valid");
        if let Some(found) = search.find_map(|trial| trial.found.into_iter().next()) {
            panic!("{}: {}\n{}", found.property, found.why, found.scenario);
        }
    }
}

//! Patterns of replication keep their properties under faults with every data type and every kind of quorum.
//! `tests/catalogue` tests the default settings.

use crate::assert_holds_under_faults;
use crate::common::seeds;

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
        assert_holds_under_faults(&format!("pattern {settings}"), seeds(400));
    }
}

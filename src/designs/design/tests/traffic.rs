//! The input that multiplies the traffic of a load.

use super::outcome::run;
use language::input::Input;

fn requests(load: &str, actions: &str) -> f64 {
    let design = format!("load users {load}\n  do api.get\nexternal api latency=100ms");
    run(&format!("{design}\n{actions}\nuntil 30s")).requests("users") as f64
}

/// Each load offers 100/s on average, and has 10 s each at three times, half and once that.
#[test]
fn every_kind_of_load_follows_its_multiplier() {
    let actions = "at 0s input users traffic 3x\nat 10s input users traffic 0.5x\nat 20s input users traffic 1x";
    for load in ["open 100/s", "every 10ms", "closed 10", "open 50/s burst=150/s for 1s every 2s"] {
        let count = requests(load, actions);
        assert!((count - 4_500.0).abs() < 200.0, "{load}: {count}");
    }
}

#[test]
fn users_who_had_no_time_to_leave_do_not_come_twice() {
    let dip = "at 1010ms input users traffic 0.1x\nat 1020ms input users traffic 1x";
    assert_eq!(requests("closed 10", dip), requests("closed 10", ""));
}

#[test]
fn a_multiplier_has_a_unit_and_bounds() {
    let is_read = |text| Input::parse(&format!("traffic {text}")).is_ok();
    assert_eq!(["0.01x", "2.5×", "1000x"].map(is_read), [true; 3]);
    assert_eq!(
        ["", "2", "0x", "-1x", "1.005x", "1001x", "2x 3", "9999999999x"].map(is_read),
        [false; 8]
    );
}

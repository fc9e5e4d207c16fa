//! Opens the page with links that are invalid, or whose run has another digest.

use crate::command::Command;
use crate::effect::Effect;
use crate::model::{Browser, Model};
use crate::startup::opening::TITLE;
use crate::testing::{link_to, open, visit};
use crate::update::update;
use kernel::time::Time;
use std::sync::atomic::{AtomicU32, Ordering};

const RAFT: &str = "faultline 1\ntitle A test\npattern raft\nseed k3f9\nuntil 3s\n";

#[test]
fn an_invalid_link_gives_one_message_and_stays_in_the_address_bar() {
    let valid = link_to(RAFT);
    let middle = valid.find('&').expect("a checksum") / 2;
    let mut damaged = valid.clone();
    damaged.replace_range(middle..=middle, if &valid[middle..=middle] == "A" { "B" } else { "A" });

    for (fragment, reason) in [
        ("#lorem-ipsum".into(), "not a link"),
        (valid.replacen("#1", "#2", 1), "newer"),
        (valid[..middle].trim_end_matches('z').into(), "cut off"),
        (damaged, "damaged"),
        (link_to(&RAFT.replace("raft", "raft nodes=4000")), "4000"),
        (link_to(&RAFT.replace("A test", "A \u{202e}test")), "U+202E"),
    ] {
        let model = open(&fragment);
        let [notice] = &model.notices[..] else { panic!("{fragment}: {:?}", &*model.notices) };
        assert!(notice.alert && notice.text.contains(reason), "{}", notice.text);
        assert!(notice.text.ends_with('.') && notice.text.chars().count() <= 220, "{notice:?}");
        assert_eq!(model.panes.active().session.document().title, TITLE);
        assert!(!model.effects.iter().any(|effect| matches!(effect, Effect::SetFragment(_))));
    }
}

#[test]
fn the_message_about_an_address_goes_when_it_is_corrected() {
    let mut model = open("#fencing-token/x");
    assert_eq!(model.notices.len(), 1);
    update(&mut model, Command::FragmentChanged("#fencing".into()));
    assert_eq!(model.panes.active().session.info().id, "fencing");
    assert_eq!(*model.notices, []);
}

#[test]
fn a_frame_on_the_way_to_a_late_time_either_computes_or_shows_the_progress() {
    static CLOCK: AtomicU32 = AtomicU32::new(0);
    // Each frame has time for one portion.
    let clock = || CLOCK.fetch_add(4, Ordering::Relaxed).into();
    let sources = visit(&format!("{}&t=600s", link_to(RAFT)));
    let mut model = Model::open(&sources, Browser { clock, ..Browser::still() });
    model.finish_opening();
    let (mut stamp_ms, mut shown) = (0.0, 0);
    while model.is_seeking() {
        let session = &model.panes.active().session;
        let (now, drawn) = (session.now(), session.frame().now);
        stamp_ms += 100.0;
        update(&mut model, Command::Frame(stamp_ms));
        let session = &model.panes.active().session;
        let is_shown = session.frame().now != drawn;
        assert!(is_shown == (session.now() == now) || session.goal().is_none(), "at {now}");
        shown += u32::from(is_shown);
    }
    assert!(shown > 2);
    assert_eq!(model.panes.active().session.frame().now, Time(600_000_000));
}

#[test]
fn the_digest_of_a_late_time_is_compared_when_the_run_has_reached_it() {
    let arrive = |digest: u64| {
        let mut model =
            open(&format!("{}&t=100s&e={}&d={digest:016x}", link_to(RAFT), kernel::REVISION));
        assert!(model.is_seeking() && model.notices.is_empty());
        while model.is_seeking() {
            update(&mut model, Command::Frame(0.0));
        }
        assert_eq!(model.panes.active().session.now(), Time(100_000_000));
        model
    };

    let differing = arrive(1);
    assert!(differing.notices[0].text.contains("differs from the one that was shared"));
    assert_eq!(*arrive(differing.panes.active().session.frame().digest).notices, []);
}

//! Checkpoint digests in links say from when a run differs.

use crate::Scenario;
use crate::checkpoints::{Agreement, Fingerprint, add};
use crate::link::{ComparedScenario, Link, LinkError, LinkTarget};
use kernel::REVISION;
use kernel::time::Time;
use proptest::prelude::*;

const STORY: &str =
    "faultline 1\npattern raft\nseed 1\nat 1s note - Early\nat 3s note - Late\nuntil 4s\n";

fn read(text: &str) -> Scenario {
    Scenario::parse(text, catalogue::ALL).expect("a scenario")
}

fn bare(text: &str, at_ms: Option<u64>) -> String {
    let moment =
        |ms| LinkTarget { at: Time(ms * 1_000), branch: None, selected: None, stamp: None };
    Link { text: text.into(), moment: at_ms.map(moment) }.encode().expect("short")
}

/// The link with its checkpoints, as if the previous engine had made it.
fn of_previous_engine(fragment: &str) -> String {
    let fragment = add(fragment, catalogue::ALL);
    fragment.replace(&format!("k={REVISION}-"), &format!("k={}-", REVISION - 1))
}

fn agreement(same_ms: Option<u64>, differs_ms: Option<u64>) -> Agreement {
    let [same_until, differs_by] = [same_ms, differs_ms].map(|it| it.map(|ms| Time(ms * 1_000)));
    Agreement { same_until, differs_by }
}

/// The story with a run that differs from a time on.
fn crashed_at(time: &str) -> Scenario {
    read(&STORY.replace("until", &format!("at {time} crash n0\nuntil")))
}

#[test]
fn a_link_to_the_start_brackets_the_first_difference() {
    let recorded = Fingerprint::of_first(&of_previous_engine(&bare(STORY, None))).expect("digests");
    assert_eq!(recorded.engine, REVISION - 1);
    assert_eq!(recorded.compare(&read(STORY), None), agreement(Some(3_000), None));
    let late = recorded.compare(&crashed_at("2.5s"), None);
    assert_eq!(late, agreement(Some(2_400), Some(2_600)));
    assert_eq!(late.difference().as_deref(), Some("is the same until 2.4s and diverges by 2.6s"));
    assert_eq!(recorded.compare(&crashed_at("0.1s"), None), agreement(None, Some(200)));
}

#[test]
fn a_link_without_checkpoints_only_knows_its_own_time() {
    let old = format!("{}&e=1&d=0123456789abcdef", bare(STORY, Some(1_600)));
    let recorded = Fingerprint::of_first(&old).expect("a stamp");
    assert_eq!(recorded.compare(&read(STORY), Some(true)), agreement(Some(1_600), None));
    let differs = recorded.compare(&read(STORY), Some(false)).difference();
    assert_eq!(differs.as_deref(), Some("diverges at some point in the first 1.6s"));
    assert_eq!(Fingerprint::of_first(&bare(STORY, Some(1_600))), None);
}

#[test]
fn each_side_of_a_comparison_has_its_own_checkpoints() {
    let text = format!("{STORY}branch Crash from 2s\nat 2.1s crash n0\nat 3s note - Down\n");
    let second = ComparedScenario { text: text.clone(), branch: Some("1".into()), digest: None };
    let link = of_previous_engine(&second.add_to(&bare(STORY, None)).expect("short"));
    assert_eq!(ComparedScenario::read(&link), Ok(Some(second)));
    let compared = |it: Option<Fingerprint>| it.expect("digests").compare(&read(STORY), None);
    assert_eq!(compared(Fingerprint::of_first(&link)), agreement(Some(3_000), None));
    assert_eq!(compared(Fingerprint::of_second(&link)), agreement(Some(2_000), Some(2_200)));
}

#[test]
fn checkpoints_are_short_and_change_nothing_else() {
    let plain = "faultline 1\npattern raft\nuntil 4s\n";
    for at_ms in [0, 1, 1_600, 3_200, 59_000] {
        let before = bare(plain, Some(at_ms));
        let after = add(&before, catalogue::ALL);
        assert!((10..=80).contains(&(after.len() - before.len())), "{after}");
        assert_eq!(Link::decode(&after), Link::decode(&before));
    }
}

#[test]
fn a_link_without_a_time_or_notes_covers_the_whole_run() {
    let plain = "faultline 1\npattern raft\nseed 1\nuntil 4s\n";
    let recorded = Fingerprint::of_first(&of_previous_engine(&bare(plain, None))).expect("digests");
    assert_eq!(recorded.compare(&crashed_at("3.7s"), None), agreement(Some(3_500), Some(4_000)));
}

#[test]
fn a_busy_run_has_checkpoints_only_for_its_beginning() {
    let busy = "faultline 1\npattern raft clients=2 request_every=80ms\nuntil 600s\n";
    let link = of_previous_engine(&bare(busy, Some(600_000)));
    let same = Fingerprint::of_first(&link).expect("digests").compare(&read(busy), None);
    assert_eq!(same.differs_by, None);
    assert!(same.covers(Time(50_000_000)) && !same.covers(Time(600_000_000)), "{same:?}");
}

#[test]
fn a_link_that_ends_within_its_checkpoints_is_cut_off() {
    let link = add(&bare(STORY, Some(2_000)), catalogue::ALL);
    for end in link.find("&k=").expect("digests") + 1..link.find("&t=").expect("a time") {
        assert_eq!(Link::decode(&link[..end]), Err(LinkError::CutOff), "{}", &link[..end]);
    }
}

proptest! {
    #[test]
    fn checkpoints_of_any_other_form_leave_the_link_readable(
        value in "[0-9]{0,11}-?[0-9.]{0,21}(s|ms)?-?[0-9a-fé+]{0,90}",
    ) {
        let link = format!("{}&k={value}z", bare(STORY, None));
        prop_assert_eq!(Link::decode(&link).map(|it| it.text), Ok(STORY.to_string()));
        prop_assert!(Fingerprint::of_first(&link).is_none_or(|it| it.stamp.is_none()));
    }
}

//! Every pattern of the catalogue in the scenario language and in links.

use crate::common::{self, run_to, stories};
use catalogue::ALL;
use kernel::REVISION;
use kernel::action::Action;
use kernel::time::Time;
use scenario::Scenario;
use scenario::link::{Link, LinkTarget, Stamp};

/// Some tools cut longer links when they are pasted.
const SAFE_CHARS: usize = 2_000;

fn printed() -> Vec<Scenario> {
    ALL.iter().flat_map(|it| stories(it)).collect()
}

#[test]
fn every_pattern_tells_stories_with_titles_of_their_own() {
    let stories = printed();
    let mut titles: Vec<&str> = stories.iter().map(|story| story.title.as_str()).collect();
    titles.sort_unstable();
    titles.dedup();
    assert!(!titles.contains(&""));
    assert_eq!(titles.len(), stories.len());
}

#[test]
fn every_pattern_starts_as_it_comes_and_understands_its_own_examples() {
    for entry in ALL {
        let defaults = Scenario::new(entry);
        defaults.start().expect("the defaults make sense");
        // An input may need parameters that only the trial of a safeguard has.
        let understands = |scenario: &Scenario| {
            entry.inputs.iter().all(|spec| {
                spec.roles.iter().all(|&role| {
                    let prefix = entry.info.roles[usize::from(role)].prefix;
                    scenario.read_action(&format!("input {prefix}0 {}", spec.example)).is_ok()
                })
            })
        };
        let trials = entry.info.trials.iter();
        let trials = trials.map(|(_, lines)| common::scenario(&format!("faultline 1\n{lines}\n")));
        let found = std::iter::once(defaults.clone()).chain(trials).find(understands);
        let mut scenario = found.unwrap_or(defaults);
        let names = scenario.names().expect("the parameters make sense");
        for spec in entry.inputs {
            for &role in spec.roles {
                let prefix = entry.info.roles[usize::from(role)].prefix;
                let name = format!("{prefix}0");
                let action = scenario.read_action(&format!("input {name} {}", spec.example));
                let action = action.unwrap_or_else(|it| panic!("{name}: {}", it.message));
                let node = names.find(&name).expect("there is one of each role");
                assert_eq!(action, Action::Input(node, spec.example.into()));
                scenario.act(Time(1_000_000), action).expect("there is room");
            }
        }
        assert_eq!(common::scenario(&scenario.to_text()), scenario);
        scenario.start().expect("it starts").seek(Time(2_000_000)).expect("it runs");
    }
}

#[test]
fn a_story_in_a_link_is_the_same_run_at_the_same_moment() {
    for story in printed() {
        let at = Time(story.until.0 / 2);
        let sim = run_to(&story, at);
        let stamp = Stamp { engine: REVISION, digest: sim.digest() };
        let selected = Some("n0".into());
        let moment = LinkTarget { at, branch: None, selected, stamp: Some(stamp) };
        let link = Link { text: story.to_text(), moment: Some(moment) };
        let fragment = link.encode().expect("short enough");
        assert!(fragment.len() < SAFE_CHARS, "{}: {}", story.title, fragment.len());

        let opened = Link::decode(&fragment).expect("it opens");
        let scenario = common::scenario(&opened.text);
        assert_eq!(scenario, story);
        let moment = opened.moment.expect("it names one");
        let again = run_to(&scenario, moment.at);
        assert_eq!(moment.stamp.map(|it| it.digest), Some(again.digest()), "{}", story.title);
    }
}

#[test]
fn a_note_or_a_later_end_changes_nothing_that_happens() {
    for story in printed() {
        let mut longer = story.clone();
        longer.until = Time(story.until.0 + 1_000_000);
        longer.note(Time(1_000), None, "A remark").expect("there is room");
        let digest = |scenario: &Scenario| run_to(scenario, story.until).digest();
        assert_eq!(digest(&longer), digest(&story), "{}", story.title);
    }
}

//! The title of a story states what happens in its run, so above any other run it only names the origin.
//!
//! A story can keep its title while a release changes its run. Links to the earlier version are not edited, and their
//! title is still true. They are recognized by the fingerprints in `earlier-stories.txt`.

use super::{Scenario, captions, link, pins, requirements, stories};
use kernel::time::Time;

/// What precedes the title of an edited story.
pub const ORIGIN: &str = "from:";

const EARLIER_STORIES: &str = include_str!("earlier-stories.txt");

/// What to call a scenario: its title, its origin if it is an edited story, or else the name of its pattern.
pub fn of(scenario: &Scenario) -> String {
    let stories = stories::selected(scenario.pattern, &|text| text.contains(&scenario.title));
    let story = stories.iter().find(|story| story.title == scenario.title);
    heading(scenario, story.is_some_and(|story| is_overtaken(story, scenario)))
}

/// Like [`of`], for a caller that knows whether the scenario is an edited story.
pub fn heading(scenario: &Scenario, is_edited: bool) -> String {
    match scenario.title.as_str() {
        "" => scenario.pattern.info.name.into(),
        title if is_edited => format!("{ORIGIN} {title}"),
        title => title.into(),
    }
}

/// Whether a scenario runs differently from every released version of a story.
pub fn is_overtaken(story: &Scenario, scenario: &Scenario) -> bool {
    if captions::departure(story, scenario) == Time::NEVER {
        return false;
    }
    let fingerprint = fingerprint(&story.title, scenario);
    !EARLIER_STORIES.lines().any(|line| line.starts_with(&fingerprint))
}

/// The hash of a title and of the lines that determine a scenario's run.
fn fingerprint(title: &str, scenario: &Scenario) -> String {
    let mut run = Scenario { title: title.into(), ..scenario.clone() };
    run.setup.statements = pins::unpinned(&run.setup.statements);
    run.notes.clear();
    run.given_names.clear();
    run = run.alone();

    let ignored = ["#", "faultline", "until", requirements::KEYWORD];
    let matters = |line: &&str| !ignored.iter().any(|start| line.trim_start().starts_with(start));
    let text: String = run.to_text().lines().filter(matters).collect();
    format!("{:016x}", link::hash(&text))
}

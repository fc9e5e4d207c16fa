//! The stories of a pattern as the gallery lists them, without reading their scenarios.

use crate::phrases::{self, Phrase};
use catalogue::{CARDS, Card};
use scenario::stories::{self, StoryRole};
use std::sync::{LazyLock, OnceLock};

/// The heading of the stories that run flawed listings.
pub const LISTINGS: &str = "Code that circulates, and what it does";

/// A story in a list.
#[derive(Debug)]
pub struct ListedStory {
    /// Its id; empty if it has none.
    pub id: &'static str,
    /// Which of the three main stories it is.
    pub role: Option<StoryRole>,
    /// Whether it is about a race.
    pub is_race: bool,
    /// Whether it runs a flawed listing.
    pub is_listing: bool,
    /// Whether something goes wrong in it.
    pub shows_failure: bool,
    /// Its title.
    pub title: String,
    /// The texts of its notes.
    pub notes: Vec<String>,
}

/// The stories of a pattern, in order; none until the pattern is loaded.
pub fn stories_of(card: &Card) -> &'static [ListedStory] {
    static LISTS: LazyLock<Vec<OnceLock<Vec<ListedStory>>>> =
        LazyLock::new(|| CARDS.iter().map(|_| OnceLock::new()).collect());
    match (CARDS.iter().position(|known| known.id == card.id), card.entry()) {
        (Some(index), Some(entry)) => LISTS[index].get_or_init(|| read(card.id, entry.info.doc)),
        _ => &[],
    }
}

/// Whether a query is the name or the id of a pattern. The search then leads to that pattern's first story, whichever
/// other patterns are loaded.
pub fn is_name(query: &str) -> bool {
    let is = |name: &str| name.eq_ignore_ascii_case(query.trim());
    CARDS.iter().any(|card| (is(card.name) || is(card.id)) && !is_named_after_problem(card.id))
}

/// Whether somebody who searches for the name of a pattern wants to see it break.
pub(crate) fn is_named_after_problem(pattern: &str) -> bool {
    ["split-brain", "cascading-failure"].contains(&pattern)
}

/// The numbers of the stories that a card shows: the main ones, or the first three if none has a role.
pub fn main_stories(stories: &[ListedStory]) -> Vec<usize> {
    let roles = [StoryRole::Works, StoryRole::Breaks, StoryRole::Fixed];
    let with = |role| stories.iter().position(|story| story.role == Some(role));
    let main: Vec<usize> = roles.into_iter().filter_map(with).collect();
    if main.is_empty() { (0..stories.len().min(roles.len())).collect() } else { main }
}

/// Lists the stories in a pattern's `doc.md`. It only scans their lines, and does not parse them as scenarios.
pub(crate) fn read(pattern: &str, document: &'static str) -> Vec<ListedStory> {
    let symptoms: Vec<Phrase> = phrases::of(phrases::SYMPTOMS, pattern).collect();
    let pieces = stories::pieces(document);
    let texts = pieces.iter().filter(|piece| piece.is_story()).map(|piece| &piece.text);
    let listed = |(text, attributes): (&String, stories::Attributes<'static>)| {
        let title = text.lines().find_map(|line| line.strip_prefix("title ")).unwrap_or("Untitled");
        // A story without a role shows a failure if it has a fix, runs flawed code, lacks a safeguard or has a symptom.
        let shows_failure = match attributes.role {
            Some(role) => role == StoryRole::Breaks,
            None => {
                attributes.fix.is_some()
                    || attributes.is_listing
                    || text.lines().any(|line| line.starts_with("without "))
                    || symptoms.iter().any(|symptom| symptom.story == attributes.id)
            }
        };
        ListedStory {
            is_race: attributes.is_race,
            id: attributes.id,
            role: attributes.role,
            is_listing: attributes.is_listing,
            shows_failure,
            title: title.into(),
            notes: text
                .lines()
                .filter_map(|line| Some(line.split_once(" note ")?.1.into()))
                .collect(),
        }
    };
    texts.zip(stories::attributes(document)).map(listed).collect()
}

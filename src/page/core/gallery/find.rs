//! Searches the patterns by words, in their names, descriptions, properties, safeguards and
//! stories.
//!
//! Upper and lower case are the same for ASCII letters only, because all patterns are described in
//! English.

use catalogue::Card;
use run::entry::Setup;
use scenario::stories;

/// A pattern that was found.
#[derive(Debug, PartialEq, Eq)]
pub struct SearchHit {
    /// Its index in the list.
    pub index: usize,
    /// The sentence with the match, if the card does not show it anyway.
    pub snippet: Option<String>,
    /// The number of the story that the card opens: the one with the match, or the first.
    pub story: usize,
}

/// The titles of a pattern's stories, in order; empty until the pattern is loaded.
pub fn titles(card: &Card) -> Vec<&'static str> {
    let doc = card.entry().map_or("", |entry| entry.info.doc);
    doc.lines().filter_map(|line| line.strip_prefix("title ")).collect()
}

/// The patterns that contain all words, in the order of the list. Without words, all patterns.
pub fn find(patterns: &'static [Card], words: &str) -> Vec<SearchHit> {
    let words = words.to_ascii_lowercase();
    let words: Vec<&str> = words.split_whitespace().collect();
    let looked = patterns.iter().enumerate().filter_map(|(index, card)| {
        let snippet = look(card, &words)?;
        Some(SearchHit { index, snippet, story: story(card, &words) })
    });
    looked.collect()
}

/// The number of the first story that contains all words; the first story if there is none.
fn story(card: &Card, words: &[&str]) -> usize {
    let doc = card.entry().filter(|_| !words.is_empty()).map_or("", |entry| entry.info.doc);
    let pieces = stories::pieces(doc);
    let mut texts = pieces.iter().filter(|piece| piece.is_story()).map(|piece| &piece.text);
    texts.position(|text| words.iter().all(|word| has(text, word))).unwrap_or(0)
}

/// The sentence with the first word that the card does not show. The outer `None` means that a word
/// is missing.
fn look(card: &Card, words: &[&str]) -> Option<Option<String>> {
    let visible = [card.name, card.text().question, card.text().family, card.id];
    let hidden: Vec<&str> =
        words.iter().copied().filter(|word| !visible.iter().any(|it| has(it, word))).collect();
    if hidden.is_empty() {
        return Some(None);
    }
    let entry = card.entry()?;
    let guards = (entry.safeguards)();
    let declared = (entry.properties)(&Setup::default());
    let sentences: Vec<&str> = [entry.info.summary]
        .into_iter()
        .chain(declared.iter().map(|(_, sentence)| *sentence))
        .chain(guards.iter().flat_map(|guard| [guard.name, guard.lesson]))
        .chain(titles(card))
        .chain(entry.info.terms.split(", "))
        .collect();
    let mut visible = hidden.iter().map(|word| sentences.iter().find(|it| has(it, word)));
    let first = visible.next()??;
    visible.all(|it| it.is_some()).then(|| Some((*first).into()))
}

fn has(text: &str, word: &str) -> bool {
    text.to_ascii_lowercase().contains(word)
}

#[cfg(test)]
mod tests {
    use super::*;
    use catalogue::CARDS;

    fn found(words: &str) -> Vec<(&'static str, Option<String>)> {
        find(CARDS, words).into_iter().map(|it| (CARDS[it.index].id, it.snippet)).collect()
    }

    #[test]
    fn no_words_find_everything() {
        assert_eq!(found("  ").len(), CARDS.len());
    }

    #[test]
    fn what_the_card_says_needs_no_reason() {
        assert!(found("RAFT").contains(&("raft", None)));
        assert!(found("committed write").contains(&("raft", None)));
    }

    #[test]
    fn a_property_or_a_safeguard_is_given_as_the_reason() {
        let property = Some("Election Safety: at most one leader per term".to_string());
        assert!(
            found("per term").iter().any(|(id, snippet)| *id == "raft" && *snippet == property)
        );
        let (_, snippet) =
            found("forgets vote").into_iter().find(|it| it.0 == "raft").expect("Raft");
        assert!(snippet.expect("a reason").contains("its term and its vote"));
    }

    #[test]
    fn the_words_of_the_field_find_patterns() {
        for (words, id) in [
            ("exactly once", "outbox"),
            ("exactly once", "idempotency"),
            ("stale read", "session"),
            ("zombie", "fencing"),
            ("thundering herd", "retry"),
            ("Kafka", "outbox"),
        ] {
            assert!(found(words).iter().any(|it| it.0 == id), "{words}: {:?}", found(words));
        }
    }

    #[test]
    fn a_card_opens_the_story_with_the_match() {
        let index = CARDS.iter().position(|card| card.id == "outbox").expect("a card");
        for (number, title) in titles(&CARDS[index]).into_iter().enumerate() {
            let found = find(CARDS, title).into_iter().find(|it| it.index == index);
            assert_eq!(found.map(|it| it.story), Some(number), "{title}");
        }
    }

    #[test]
    fn every_word_has_to_be_there() {
        assert_eq!(found("raft qqqq"), []);
        assert_eq!(found("qqqq forgets"), []);
    }
}

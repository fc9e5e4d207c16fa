//! Orders the hits of a query, and decides whether it means one pattern, several or none.
//!
//! `search` does the work for both `find` and `resolve`. It ranks the query as a whole (`rank`). Unless that finds an
//! exact name or keyword, it also ranks the *sides* of a comparison such as “2PC vs saga” (`with_sides`), or the
//! *parts* of a heading such as “Leases: heartbeats and pings” (`with_parts`).

use crate::exact;
use crate::index::{Document, Index, Topic};
use crate::query::Query;
use crate::score::{Hit, Relevance, ranked};
use crate::words;
use compare::measured::{ComparisonTable, TABLES};
use run::entry::Entry;

/// The share of the best score from which another pattern is a *rival*: the query may mean it as well.
const RIVAL: f64 = 0.8;
/// The most rivals, and the most suggestions for a query that nothing is about.
const MOST_RIVALS: usize = 6;
const MOST_SUGGESTIONS: usize = 3;
/// The most sides of “A vs B vs C”, and subjects of “A, B and C”.
const MOST_PARTS: usize = 4;

/// What a query means.
pub enum Resolution {
    /// It is a name of this pattern, or a keyword of no other.
    Exact(&'static Entry),
    /// This pattern matches clearly better than any other, and best in the story with this number.
    Best { pattern: &'static Entry, story: Option<usize> },
    /// It means all or any of these patterns, the best first. The table compares the first two.
    Several { patterns: Vec<&'static Entry>, table: Option<&'static ComparisonTable> },
    /// No pattern is about it, but these are related.
    Unknown { nearest: Vec<&'static Entry> },
}

/// What matches a query, the best first.
pub fn find(text: &str, index: &Index) -> Vec<Hit> {
    search(text, index).hits
}

/// The patterns that a query means.
pub fn resolve(text: &str, index: &Index) -> Resolution {
    let Ranking { hits, meant, is_exact } = search(text, index);
    match meant[..] {
        [] => {
            let related = hits.iter().filter(|hit| hit.relevance != Relevance::Incidental);
            let patterns = related.filter_map(|hit| pattern_of(hit, index));
            Resolution::Unknown { nearest: patterns.take(MOST_SUGGESTIONS).collect() }
        }
        [pattern] if is_exact => Resolution::Exact(pattern),
        [pattern] => {
            let hit = hits.iter().find(|hit| hit.topic == topic_of(pattern));
            Resolution::Best { pattern, story: hit.and_then(|hit| hit.stories.first().copied()) }
        }
        _ => {
            let table = table_with(&meant[..2], index).map(|number| &TABLES[number]);
            Resolution::Several { patterns: meant, table }
        }
    }
}

struct Ranking {
    hits: Vec<Hit>,
    /// The patterns that the query may mean, the best first.
    meant: Vec<&'static Entry>,
    /// Whether a name or a keyword has decided, and not the scores.
    is_exact: bool,
}

impl Ranking {
    fn means(&self, pattern: &Entry) -> bool {
        self.meant.iter().any(|meant| meant.info.id == pattern.info.id)
    }

    /// Moves a topic to the front, even if its score was too low.
    fn put_first(&mut self, topic: Topic) {
        let hit = match self.hits.iter().position(|hit| hit.topic == topic) {
            Some(position) => self.hits.remove(position),
            None => Hit {
                topic,
                stories: Vec::new(),
                quotation: None,
                relevance: Relevance::Subject,
                has_keyword: false,
                score: 0.0,
            },
        };
        self.hits.insert(0, Hit { relevance: Relevance::Subject, ..hit });
    }
}

fn search(text: &str, index: &Index) -> Ranking {
    let text = &text[..text.floor_char_boundary(words::MOST_BYTES)];
    let whole = rank(text, index);
    let sides = words::sides(text);
    let parts = words::parts(text);
    if whole.is_exact {
        whole
    } else if (2..=MOST_PARTS).contains(&sides.len()) {
        with_sides(whole, &sides, index)
    } else if (2..=MOST_PARTS).contains(&parts.len()) {
        with_parts(whole, &parts, index)
    } else {
        whole
    }
}

/// A heading that lists subjects means the patterns that it names. If the heading as a whole means no pattern, the
/// first subject that means one decides.
fn with_parts(mut whole: Ranking, parts: &[String], index: &Index) -> Ranking {
    for (position, part) in parts.iter().enumerate() {
        if let Some(named) = exact::named(part, &index.patterns()) {
            whole.meant.retain(|meant| meant.info.id != named.info.id);
            whole.meant.insert(position.min(whole.meant.len()), named);
            whole.put_first(topic_of(whole.meant[0]));
        }
    }
    if !whole.meant.is_empty() {
        return whole;
    }
    let first = parts.iter().map(|part| rank(part, index)).find(|part| !part.meant.is_empty());
    first.map_or(whole, |part| Ranking { is_exact: false, ..part })
}

/// A comparison of patterns finds their table first, and then each of them.
fn with_sides(mut whole: Ranking, sides: &[String], index: &Index) -> Ranking {
    let sides: Vec<Ranking> = sides.iter().map(|side| rank(side, index)).collect();

    // There is nothing to compare if a side is unknown, or all are one pattern, as in “token bucket vs leaky bucket”.
    let has_best = |side: &Ranking| whole.meant.first().is_some_and(|best| side.means(best));
    if sides.iter().all(has_best) || sides.iter().any(|side| side.meant.is_empty()) {
        return whole;
    }

    // Each side stands for its best pattern that no earlier side has taken.
    let mut compared: Vec<&Entry> = Vec::new();
    for side in &sides {
        let is_new =
            |pattern: &&Entry| compared.iter().all(|known| known.info.id != pattern.info.id);
        let new = side.meant.iter().copied().find(is_new);
        compared.extend(new);
    }

    // Each topic moves in front of the previous ones, so they are taken in reverse order.
    let table =
        if compared.len() > 1 { table_with(&compared, index).map(Topic::Page) } else { None };
    for topic in compared.iter().rev().map(|pattern| topic_of(pattern)).chain(table) {
        whole.put_first(topic);
    }
    Ranking { meant: compared, ..whole }
}

/// Ranks a query about one subject. A name comes first, then a keyword, and then the scores decide.
fn rank(text: &str, index: &Index) -> Ranking {
    let query = Query::read(text, index);
    let all: Vec<Hit> = index.documents.iter().map(|document| query.hit(document)).collect();
    let scores: Vec<f64> = all.iter().map(|hit| hit.score).collect();
    let hits: Vec<Hit> = ranked(&scores).into_iter().map(|number| all[number].clone()).collect();

    // The pattern with this name. In the browser it may not be loaded yet, and then only its document has the name.
    let patterns = index.patterns();
    let is_named = |document: &&Document| match document.topic {
        Topic::Pattern(id) => exact::is_name(text, id, document.name),
        Topic::Page(_) => false,
    };
    let named = exact::named(text, &patterns).map(topic_of);
    let named = named.or_else(|| Some(index.documents.iter().find(is_named)?.topic));

    // The owner is the only pattern with this keyword. If that is an incident or a combination, the best hit wins if it
    // has a form of the keyword: an incident may be alone in listing “read replicas”, but a pattern explains them.
    let related = exact::with_keyword(text, &patterns);
    let best = hits.iter().find(|hit| matches!(hit.topic, Topic::Pattern(_)));
    let owner = (related.len() == 1).then(|| topic_of(related[0]));
    let is_example =
        owner.and_then(|topic| index.document(topic)).is_some_and(Document::is_example);
    let explainer = best.filter(|best| is_example && best.has_keyword).map(|best| best.topic);
    if let Some(topic) = named.or(explainer).or(owner) {
        let meant = index.document(topic).and_then(|document| document.entry).into_iter().collect();
        let mut ranking = Ranking { hits, meant, is_exact: true };
        ranking.put_first(topic);
        return ranking;
    }

    // Otherwise the query means the best pattern and its rivals. A pattern with the keyword is always a rival.
    let least = best.map_or(0.0, |best| RIVAL * best.score);
    let is_listed = |hit: &Hit| related.iter().any(|pattern| topic_of(pattern) == hit.topic);
    let is_rival =
        |hit: &Hit| (hit.relevance == Relevance::Subject && hit.score >= least) || is_listed(hit);
    // One misspelled word is too little to go by.
    let is_guess = matches!(&query.terms[..], [term] if term.is_guess);
    let is_known = !is_guess && hits.iter().any(is_rival);
    let rivals = hits.iter().filter(|hit| is_known && (is_rival(hit) || Some(*hit) == best));
    let meant = rivals.filter_map(|hit| pattern_of(hit, index)).take(MOST_RIVALS).collect();
    Ranking { hits, meant, is_exact: false }
}

/// The index of the smallest table that has each of these patterns or a variant of it, as Multi-Paxos is of Paxos.
fn table_with(patterns: &[&Entry], index: &Index) -> Option<usize> {
    let covers = |table: &ComparisonTable, pattern: &Entry| {
        let is_variant = |row: &Entry| {
            row.info.family == pattern.info.family
                && row.info.id.split_once('-').is_some_and(|(_, base)| base == pattern.info.id)
        };
        // A pattern cannot stand in for the one that it is compared with.
        let stands_in = |row: &'static Entry| {
            is_variant(row)
                && (table.has)(row)
                && patterns.iter().all(|side| side.info.id != row.info.id)
        };
        (table.has)(pattern) || index.patterns().into_iter().any(stands_in)
    };
    let tables = TABLES.iter().enumerate();
    let fitting = tables.filter(|(_, table)| patterns.iter().all(|pattern| covers(table, pattern)));
    let rows = |table: &ComparisonTable| {
        index.patterns().into_iter().filter(|pattern| (table.has)(pattern)).count()
    };
    fitting.min_by_key(|(_, table)| rows(table)).map(|(number, _)| number)
}

fn topic_of(pattern: &Entry) -> Topic {
    Topic::Pattern(pattern.info.id)
}

fn pattern_of(hit: &Hit, index: &Index) -> Option<&'static Entry> {
    index.document(hit.topic)?.entry
}

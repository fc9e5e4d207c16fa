//! Scores a document against a query, and picks the stories that match best.
//!
//! A *document* has all texts of one pattern or page, as *passages*: its name, a keyword, a sentence. A *term* is a
//! word of the query, weighted by its rarity; it is *framing* if any heading could have it, such as “introduction”.
//! A *fit* says how well a term matches, from 0 to 1. `Query::hit` is the entry point.
//!
//! A term counts by its weight and by the prominence of its passage. Terms count again if they are in the same passage,
//! once more next to each other, and most if they make up a whole name or keyword.
//!
//! A query that describes a problem should lead to a story that shows it, so stories without a failure score less.

use crate::index::{Document, Field, Passage, Topic, WordId};
use crate::listing;
use crate::query::{PREFIX, Query, TYPO, Term, greatest};
use kernel::order::by_key;
use scenario::stories::StoryRole;

/// The number of stories that a hit lists.
const MOST_STORIES: usize = 3;
/// The share of the best score that a hit needs.
const LEAST_SCORE: f64 = 0.3;
/// The share of its score that a story without a failure keeps if the query is about a problem. Its exact title still
/// finds it.
const WITHOUT_FAILURE: f64 = 0.5;
/// The most that repeating a term adds, and the sum of its passages' weights at which it adds half of that.
const REPETITION: f64 = 5.0;
const HALF_REPETITION: f64 = 20.0;
/// What the words of a whole name and of a whole keyword add, like the weights of fields.
const WHOLE_NAME: f64 = 16.0;
const WHOLE_KEYWORD: f64 = 6.0;
/// The share of its score that a combination or an incident keeps, unless the query is about a problem. They use
/// mechanisms that other patterns explain.
const EXAMPLE: f64 = 0.8;
/// The share that a document keeps if it only happens to have words of the query.
const INCIDENTAL: f64 = 0.6;
/// The term weight from which a word is jargon: only two or three texts have it, such as “resharding”.
const JARGON: f64 = 4.0;
/// The shares of a query's weight that `relevance` asks for.
const NEARLY_ALL: f64 = 0.9;
const MOST: f64 = 0.65;
const HALF: f64 = 0.5;

/// How much a document has to do with a query. Unlike a score, this does not depend on the other hits.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Relevance {
    /// It happens to have some of its words.
    Incidental,
    /// It is worth a suggestion.
    Related,
    /// The query is one of its subjects.
    Subject,
}

/// A pattern or a page, with how well it matches a query.
#[derive(Clone, Debug, PartialEq)]
pub struct Hit {
    pub topic: Topic,
    /// The numbers of the stories that match, the best first; none if a pattern matches as a whole.
    pub stories: Vec<usize>,
    /// The text that matches best, if a card does not show it anyway.
    pub quotation: Option<&'static str>,
    pub relevance: Relevance,
    /// Whether the whole query is one of its keywords, in any form.
    pub(crate) has_keyword: bool,
    pub(crate) score: f64,
}

/// A passage that has a word of the query.
struct Match<'a> {
    passage: &'a Passage,
    /// How well it matches each term.
    fits: Vec<f64>,
    /// The sum of the weights of the terms, each multiplied by its fit.
    matched: f64,
    /// Whether it is a name or a keyword, and the query has all of its words.
    is_whole: bool,
    /// The score of this passage, regardless of the others.
    own_score: f64,
}

impl Match<'_> {
    fn whole_phrase_bonus(&self) -> f64 {
        match self.passage.field {
            _ if !self.is_whole => 0.0,
            Field::Keyword => WHOLE_KEYWORD * self.matched,
            _ => WHOLE_NAME * self.matched,
        }
    }
}

impl Query {
    pub fn hit(&self, document: &Document) -> Hit {
        let matches: Vec<Match> =
            document.passages.iter().filter_map(|passage| self.match_of(passage)).collect();

        // Words that meet in one story count for more than those that are scattered over a large pattern.
        let in_general = self.score(&matches, &|passage| passage.story.is_none());
        let in_story = greatest(self.story_scores(document, &matches, true).into_iter());
        let mut score = self.score(&matches, &|_| true) + in_story.max(in_general);
        // A problem names its setting, such as a cache or etcd, and not its cause, so those names earn no bonus.
        if !self.is_problem {
            score += greatest(matches.iter().map(Match::whole_phrase_bonus));
            score *= if document.is_example() { EXAMPLE } else { 1.0 };
        }

        let has_keyword =
            matches.iter().any(|found| found.is_whole && found.matched >= self.weight());
        let relevance = self.relevance(document, &matches);
        if relevance == Relevance::Incidental {
            score *= INCIDENTAL;
        }
        let hit = Hit {
            topic: document.topic,
            stories: Vec::new(),
            quotation: None,
            relevance,
            has_keyword,
            score,
        };

        // Only patterns have stories. A query for a pattern's name means the whole pattern, so it lists none.
        let Topic::Pattern(id) = document.topic else { return hit };
        let has_all_terms = |found: &Match| {
            self.terms.iter().zip(&found.fits).all(|(term, fit)| term.is_framing || *fit > 0.0)
        };
        let is_name = |found: &Match| {
            matches!(found.passage.field, Field::Name | Field::Id) && has_all_terms(found)
        };
        if matches.iter().any(is_name) && !listing::is_named_after_problem(id) {
            return hit;
        }

        let mut stories = ranked(&self.story_scores(document, &matches, false));
        stories.truncate(MOST_STORIES);
        // If no story matches a problem, the main story in which the pattern breaks stands in.
        if stories.is_empty() && self.is_problem {
            let mut roles = document.stories.iter().map(|story| story.role);
            stories.extend(roles.position(|role| role == Some(StoryRole::Breaks)));
        }

        let own_scores: Vec<f64> = matches.iter().map(|found| found.own_score).collect();
        let quotation =
            ranked(&own_scores).first().and_then(|best| matches[*best].passage.quotation);
        Hit { stories, quotation, ..hit }
    }

    /// Scores one passage; `None` if it has no term of the query.
    fn match_of<'a>(&self, passage: &'a Passage) -> Option<Match<'a>> {
        let Query { terms, .. } = self;
        if terms.iter().all(|term| term.fit_in(passage) == 0.0) {
            return None;
        }
        let fits: Vec<f64> = terms.iter().map(|term| term.fit_in(passage)).collect();
        let matched: f64 = terms.iter().zip(&fits).map(|(term, fit)| term.weight * fit).sum();
        let is_whole = matches!(passage.field, Field::Name | Field::Id | Field::Keyword)
            && !passage.words.is_empty()
            && passage.words.iter().all(|word| terms.iter().any(|term| term.fits[*word] >= TYPO));

        // Terms that are neighbours in the query count for more if they are neighbours in the passage too.
        let is_phrase = |pair: &&[Term]| {
            passage
                .words
                .windows(2)
                .any(|words| pair[0].fits[words[0]] > 0.0 && pair[1].fits[words[1]] > 0.0)
        };
        // A compound is two neighbours as one word. It keeps fillers, so “read after write” is not “reads and writes”.
        let is_in_query = |word: &&WordId| terms.iter().any(|term| term.fits[**word] == 1.0);
        let compounds = passage.compounds.iter().filter(is_in_query).count();
        let phrases = terms.windows(2).filter(is_phrase).count();
        let adjacency = phrases.max(compounds) as f64 / terms.len() as f64;

        // Of two passages that match equally, the shorter one is better.
        let brevity = 1.0 / passage.words.len().max(terms.len()) as f64;
        let own_score = passage.field.weight() * matched * matched / self.weight()
            * (1.0 + adjacency + brevity);
        Some(Match { passage, fits, matched, is_whole, own_score })
    }

    /// The joint score of the passages that `counts` selects. Each term adds its best passage, and a bounded amount
    /// for repetition. The result is scaled by the share of the query that the passages cover.
    fn score(&self, matches: &[Match], counts: &dyn Fn(&Passage) -> bool) -> f64 {
        let counted = || matches.iter().filter(|found| counts(found.passage));
        let (mut sum, mut covered) = (0.0, 0.0);
        for (index, term) in self.terms.iter().enumerate() {
            let fits = || counted().map(|found| found.passage.field.weight() * found.fits[index]);
            let (best, total) = (greatest(fits()), fits().sum::<f64>());
            sum += term.weight * (best + REPETITION * total / (total + HALF_REPETITION));
            // A term is fully covered if it counts at least as much as an exact match in a note.
            covered += term.weight * (best / Field::Detail.weight()).min(1.0);
        }
        if covered == 0.0 {
            return 0.0;
        }
        (sum + greatest(counted().map(|found| found.own_score))) * covered / self.weight()
    }

    /// How well each story of a pattern matches, by itself or with what is said about the whole pattern.
    fn story_scores(&self, document: &Document, matches: &[Match], with_pattern: bool) -> Vec<f64> {
        let scores = document.stories.iter().enumerate().map(|(number, story)| {
            let counts =
                |passage: &Passage| passage.story.map_or(with_pattern, |own| own == number);
            let share = if self.is_problem && !story.shows_failure { WITHOUT_FAILURE } else { 1.0 };
            share * self.score(matches, &counts)
        });
        scores.collect()
    }

    /// The weight of the terms that fit one of these passages at least this well, without framing terms.
    fn weight_in(&self, matches: &[&Match], least_fit: f64) -> f64 {
        let terms = self.terms.iter().enumerate().filter(|(_, term)| !term.is_framing);
        let found =
            terms.filter(|(index, _)| matches.iter().any(|found| found.fits[*index] >= least_fit));
        found.map(|(_, term)| term.weight).sum()
    }

    /// The query is a subject of the document if any of five signs shows it. Weaker signs make the document related.
    fn relevance(&self, document: &Document, matches: &[Match]) -> Relevance {
        if matches.is_empty() {
            return Relevance::Incidental;
        }
        let weight = self.weight() + self.unknown;
        let topical_terms = || self.terms.iter().enumerate().filter(|(_, term)| !term.is_framing);
        let length = topical_terms().count();
        // How many of those terms a passage has, in any form or with a typo, but not as a synonym or a prefix.
        let literal_terms =
            |found: &Match| topical_terms().filter(|(index, _)| found.fits[*index] >= TYPO).count();
        let prominent = || matches.iter().filter(|found| found.passage.field.is_prominent());
        let wholes = || matches.iter().filter(|found| found.is_whole && literal_terms(found) > 0);

        // 1. The query contains a whole name, or a keyword of several words, as “Taming the thundering herd” does.
        let is_named = wholes()
            .any(|found| found.passage.field == Field::Name || found.passage.words.len() > 1);

        // 2. It has an anchor: a whole keyword, or a word of a name. That is enough if the keyword is jargon, if the
        // anchors have half of the query's weight, or if the document has all other terms too.
        let has_all = self.unknown == 0.0
            && topical_terms()
                .all(|(index, _)| matches.iter().any(|found| found.fits[index] > 0.0));
        let in_names = matches
            .iter()
            .filter(|found| found.passage.field == Field::Name && !document.is_example());
        let anchors = self.weight_in(&wholes().chain(in_names).collect::<Vec<_>>(), 1.0);
        let keywords = self.weight_in(&wholes().collect::<Vec<_>>(), 1.0);
        let is_anchored =
            keywords >= JARGON || anchors >= HALF * weight || (anchors > 0.0 && has_all);

        // 3. One prominent passage has most of the query.
        let is_together = prominent().any(|found| {
            found.matched >= MOST * weight && literal_terms(found) >= length.clamp(1, 2)
        });

        // 4. Enough passages of any kind have nearly all of it. A word or two in one sentence may be chance.
        let sentences = matches.iter().filter(|found| found.matched >= NEARLY_ALL * weight).count();
        let is_discussed = length > 0 && sentences * length >= 3;

        // 5. The prominent passages together have most of a longer query.
        let scattered = self.weight_in(&prominent().collect::<Vec<_>>(), PREFIX) / weight;
        let is_covered = length > 2 && scattered >= MOST;

        if is_named || is_anchored || is_together || is_discussed || is_covered {
            Relevance::Subject
        } else if sentences > 0 || scattered >= MOST || length > 3 || keywords > 0.0 {
            Relevance::Related
        } else {
            Relevance::Incidental
        }
    }
}

/// The indexes of the scores that are good enough, the best first.
pub fn ranked(scores: &[f64]) -> Vec<usize> {
    let least = LEAST_SCORE * greatest(scores.iter().copied());
    let mut indexes: Vec<usize> =
        (0..scores.len()).filter(|index| scores[*index] > least).collect();
    // The sort takes integer keys. Positive floats have the order of their bits, and `!` reverses that order.
    by_key(&mut indexes, |index| !scores[*index].to_bits());
    indexes
}

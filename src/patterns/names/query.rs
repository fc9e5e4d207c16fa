//! Turns a query into weighted terms.
//!
//! Each word of the query becomes a `Term`, with a *fit* from 0 to 1 for every word of the index. The fewer documents
//! have a word, the more it weighs. Rarity alone would overrate a word that one text uses in passing, so a word weighs
//! less if it is nowhere *prominent*: in a name, keyword, heading or summary. A word that occurs nowhere is taken for a
//! typo, or else for a subject that no pattern covers.

use crate::index::{Field, Index, Passage};
use crate::words::{self, Word};

/// The number of words of a query that are read.
const MOST_WORDS: usize = 16;
/// How well a word fits that is a typo, a synonym or the beginning of another. Another form of the same word has 1.
pub const TYPO: f64 = 0.8;
const SYNONYM: f64 = 0.6;
pub const PREFIX: f64 = 0.5;
/// What a document adds to the frequency of a word that it only mentions.
const MENTION: f64 = 0.3;
/// The share of its weight that a word keeps if it is prominent nowhere.
const IN_PASSING: f64 = 0.5;
/// The least weight of a word that is a pattern's whole id: “timeout” is in most texts, but still names a subject.
const ID: f64 = 2.5;
/// The weight of a word that any heading could have. One that every document has weighs about 1.
const FRAMING: f64 = 0.3;
/// The weight of a word that no document has.
const UNKNOWN: f64 = 3.5;

/// A word of the query.
pub struct Term {
    /// How well each word of the vocabulary matches, from 0 to 1.
    pub fits: Vec<f64>,
    pub weight: f64,
    /// Whether it only matches as a typo or as the beginning of a word.
    pub is_guess: bool,
    /// Whether a heading on any topic could have it, such as “introduction”.
    pub is_framing: bool,
}

/// A query as it is understood.
pub struct Query {
    /// The words that occur somewhere.
    pub terms: Vec<Term>,
    /// The weight of the others.
    pub unknown: f64,
    /// Whether it says that something is going wrong.
    pub is_problem: bool,
}

impl Query {
    pub fn read(text: &str, index: &Index) -> Query {
        let all = words::all(&words::rephrased(words::unnumbered(text)));
        let mut significant: Vec<&Word> = Vec::new();
        for word in &all {
            if !word.is_filler() && !significant.contains(&word) {
                significant.push(word);
            }
        }
        if significant.is_empty() {
            // The query has only fillers, but the last one may be the beginning of a word that is still being typed.
            significant.extend(all.last());
        }

        let mut query =
            Query { terms: Vec::new(), unknown: 0.0, is_problem: words::describes_problem(&all) };
        for word in significant.into_iter().take(MOST_WORDS) {
            match Term::read(word, &all, index) {
                Some(term) => query.terms.push(term),
                None if word.is_framing() => {}
                None => query.unknown += UNKNOWN,
            }
        }
        query
    }

    /// The weight of all terms.
    pub fn weight(&self) -> f64 {
        self.terms.iter().map(|term| term.weight).sum()
    }
}

impl Term {
    /// The term for one of the words of a query; `None` if nothing matches it.
    fn read(word: &Word, all: &[Word], index: &Index) -> Option<Term> {
        let synonyms = word.synonyms();
        // Joined with a neighbour, “back” also matches “backoff”.
        let pairs = all.windows(2).filter(|pair| pair.contains(word));
        let compounds: Vec<String> = pairs.map(|pair| pair[0].join(&pair[1]).stem).collect();
        let is_long = word.text.len() > 4;
        let is_last = all.last() == Some(word);
        let is_framing = word.is_framing();

        // Only if the word matches nothing as it is, a second attempt guesses that it is misspelled or unfinished.
        let attempt = |is_guess: bool| {
            let fit = |known: &Word| {
                if word.is_form_of(known) || compounds.contains(&known.stem) {
                    1.0
                } else if is_guess && !is_framing && word.is_typo_of(known) {
                    TYPO
                } else if synonyms.contains(&known.stem) {
                    SYNONYM
                } else if (is_long || (is_last && is_guess)) && known.text.starts_with(&word.text) {
                    PREFIX
                } else {
                    0.0
                }
            };
            let fits = index.vocabulary.iter().map(fit).collect();
            let term = Term { fits, weight: FRAMING, is_guess, is_framing };
            let rarity = term.rarity(index)?;
            let weight = if term.is_id(index) { rarity.max(ID) } else { rarity };
            Some(if is_framing { term } else { Term { weight, ..term } })
        };
        attempt(false).or_else(|| attempt(true))
    }

    fn is_id(&self, index: &Index) -> bool {
        let mut passages = index.documents.iter().flat_map(|document| &document.passages);
        passages.any(|passage| {
            passage.field == Field::Id && passage.words.len() == 1 && self.fit_in(passage) == 1.0
        })
    }

    /// The term's inverse document frequency; `None` if no document has it, or if it is a guess and nowhere prominent.
    fn rarity(&self, index: &Index) -> Option<f64> {
        let mut prominent = 0.0;
        let mut mentions = 0.0;
        for document in &index.documents {
            let mut passages =
                document.passages.iter().filter(|passage| self.fit_in(passage) > 0.0).peekable();
            let is_mentioned = passages.peek().is_some();
            if passages.any(|passage| passage.field.is_prominent()) {
                prominent += 1.0;
            } else if is_mentioned {
                mentions += MENTION;
            }
        }
        let rarity = (index.documents.len() as f64 / (prominent + mentions + 2.0)).sqrt();
        if prominent > 0.0 {
            Some(rarity)
        } else {
            (mentions > 0.0 && !self.is_guess).then_some(IN_PASSING * rarity)
        }
    }

    /// The best fit of any word or compound of a passage. A compound only counts if it fits exactly.
    pub fn fit_in(&self, passage: &Passage) -> f64 {
        let is_compound = passage.compounds.iter().any(|word| self.fits[*word] == 1.0);
        if is_compound { 1.0 } else { greatest(passage.words.iter().map(|word| self.fits[*word])) }
    }
}

pub fn greatest(values: impl Iterator<Item = f64>) -> f64 {
    values.fold(0.0, f64::max)
}

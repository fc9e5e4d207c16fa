//! Splits English text into words for the search, and compares them despite word forms and typos.

use std::sync::LazyLock;

/// Words that say nothing about a topic, such as those that make a question.
const FILLERS: &str = "a about after all an and any are as at be been before but by can could did do does doesn \
    don during each for from get gets got had happen happened happens has have how i if in into is isn it its \
    keep keeps me my of on or our s should so t than that the their them then there they this to us use was we \
    were what when where which while who why will with would you your";

/// Words that people use for each other.
const SYNONYMS: &[&str] = &[
    "twice double duplicate",
    "lost lose loss missing vanish disappear",
    "crash die dies died dead down",
    "stale old outdated",
    "pause freeze stall hang",
    "leader primary master",
    "database db",
    "postgres postgresql",
    "kubernetes k8s",
    "incident postmortem outage",
];

/// Endings, each before those that it ends with.
const ENDINGS: [&str; 13] =
    ["ation", "ating", "ated", "ate", "ency", "ence", "ent", "ing", "ion", "ed", "er", "ly", "e"];

/// The shortest stem.
const STEM: usize = 3;

/// A word in lower case.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Word {
    /// As it is written.
    pub text: String,
    /// What its forms have in common.
    pub stem: String,
}

impl Word {
    fn new(text: &str) -> Word {
        let text = text.to_ascii_lowercase().replace("iz", "is");
        Word { stem: stem(&text), text }
    }

    /// Two words written as one, such as “back-off” as “backoff”.
    pub fn join(&self, next: &Word) -> Word {
        Word::new(&format!("{}{}", self.text, next.text))
    }

    /// The stems of the words with the same meaning.
    pub fn synonyms(&self) -> Vec<String> {
        let mut groups = SYNONYMS.iter().map(|it| it.split(' ').map(stem).collect::<Vec<_>>());
        groups.find(|it| it.contains(&self.stem)).unwrap_or_default()
    }

    /// Whether this could be the other word with a typo, or with two if it is long.
    pub fn is_typo_of(&self, other: &Word) -> bool {
        let allowed = match self.text.len() {
            0..4 => return false,
            4..9 => 1,
            _ => 2,
        };
        self.text.len().abs_diff(other.text.len()) <= allowed
            && self.text.as_bytes().first() == other.text.as_bytes().first()
            && strsim::osa_distance(&self.text, &other.text) <= allowed
    }
}

/// All words of a text. Hyphens and other punctuation separate them.
pub fn all(text: &str) -> Vec<Word> {
    let is_gap = |c: char| !c.is_ascii_alphanumeric() && c != 'φ';
    text.split(is_gap).filter(|it| !it.is_empty()).map(Word::new).collect()
}

/// The words of a text that say what it is about.
pub fn significant(text: &str) -> Vec<Word> {
    static SPLIT: LazyLock<Vec<&str>> = LazyLock::new(|| FILLERS.split(' ').collect());
    let mut words = all(text);
    words.retain(|word| !SPLIT.contains(&word.text.as_str()));
    words
}

/// Removes the plural, an ending, and then a doubled consonant or a final i or y.
fn stem(word: &str) -> String {
    let cut = |word: &str, ending: &str| {
        word.strip_suffix(ending).filter(|it| it.len() >= STEM).map(str::to_string)
    };
    let word = cut(word, "s").filter(|it| !it.ends_with('s')).unwrap_or_else(|| word.into());
    let mut stem = ENDINGS.iter().find_map(|ending| cut(&word, ending)).unwrap_or(word);
    if matches!(stem.as_bytes(), [_, _, .., before, last] if before == last || b"iy".contains(last))
    {
        stem.pop();
    }
    stem
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_forms_of_a_word_have_one_stem() {
        for forms in [
            "retry retries retried retrying",
            "deploy deploys deploying",
            "charge charges charged charging",
            "commit commits committed",
            "consistent consistency",
            "replicate replicated replication",
            "process processes",
            "serialize Serialised",
        ] {
            let words = all(forms);
            assert!(words.iter().all(|it| it.stem == words[0].stem), "{words:?}");
        }
    }
}

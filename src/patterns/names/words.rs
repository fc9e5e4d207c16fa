//! Splits English text into words for the search, and compares them despite word forms and typos.

use std::sync::LazyLock;

/// Words that say nothing about a topic, such as those that make a question.
const FILLERS: &str = "a about after all an and any are as at based be been before but by can could did do does doesn \
    don during each for from get gets give gives got had happen happened happens has have how i if in into is isn it its \
    because just keep keeps me my of on or our real really right s should so t than that the their them then there they this to us use was we \
    were what when where which while who why will with would you your";

/// Words that headings put around any topic. Some are rare in our texts, so their frequency does not give them away.
const FRAMING: &str = "pattern algorithm protocol strategy technique mechanism approach method principle concept model \
    introduction intro overview basics fundamentals primer tutorial guide explained understanding demystifying deep dive \
    chapter section part lecture lesson appendix example implementing implementation using used building designing \
    making made handling dealing managing addressing avoiding preventing solving choosing ensuring achieving works need \
    best practices practical simple advanced modern common types kinds problem pitfalls challenges maintaining know style reliable robust efficient \
    distributed system architecture software cloud computing vs versus between difference";

/// Words that people use for each other. A word can be in several groups.
const SYNONYMS: &[&str] = &[
    "twice double duplicate again repeat",
    "two both dual multiple several",
    "lost lose loss missing vanish disappear gone dropped nowhere",
    "crash die dies died dead down kill",
    "restart reboot",
    "start boot startup",
    "bot crawler scraper",
    "clock time timestamp",
    "stale old outdated previous",
    "pause freeze frozen stall hang hung stuck block",
    "slow sluggish laggy latency",
    "overload hammer flood overwhelm swamp melt saturate slam",
    "exhaust starve deplete",
    "overwrite overwritten clobber",
    "inconsistent diverge disagree mismatch differ",
    "wrong incorrect",
    "tolerant tolerance resilience",
    "bad malformed invalid poison",
    "believe think",
    "concurrent simultaneous parallel",
    "save write wrote written update edit",
    "delete remove",
    "charge bill payment paid pay",
    "see show appear visible",
    "refresh reload",
    "leader primary master",
    "replica follower secondary standby slave",
    "server node instance machine host pod backend",
    "service microservice application app",
    "dependency downstream upstream",
    "message event",
    "row record data",
    "job task",
    "user customer client",
    "deploy deployment rollout release upgrade",
    "database db",
    "postgres postgresql",
    "kubernetes k8s",
    "incident postmortem outage",
];

/// Phrases, each before the word that it means.
const PHRASES: &[(&str, &str)] = &[
    ("two times", "twice"),
    ("more than once", "twice"),
    ("2-phase", "two-phase"),
    ("2 phase", "two-phase"),
    ("3-phase", "three-phase"),
    ("3 phase", "three-phase"),
    ("happens-before", "causality"),
    ("happened-before", "causality"),
    ("neighbor", "neighbour"),
    ("404", "not found"),
    ("switched over", "failover"),
];

/// Products, each before the word for its kind. The word does not find the product.
const KINDS: &[(&str, &str)] = &[
    (
        "postgres postgresql mysql mariadb oracle mongodb mongo aurora rds sqlite patroni",
        "database",
    ),
    ("redis memcached memcache varnish cdn", "cache"),
    ("rabbitmq sqs activemq pubsub nats celery sidekiq", "queue"),
    ("nginx haproxy envoy alb elb traefik", "balancer"),
    ("hikari hikaricp pgbouncer", "pool"),
    ("elasticsearch opensearch solr", "index"),
    ("tomcat jetty gunicorn puma", "thread"),
    ("hpa", "autoscaler"),
];

/// Words by which a query says that something is going wrong.
const TROUBLE: &str = "not never no cannot won doesn don isn didn still wrong bad fail failure error bug broken lost \
    lose loss missing gone vanish disappear dropped twice double duplicate stale outdated stuck hang hung freeze slow \
    crash died dead kill corrupt overload exhausted starve inconsistent overwritten";

/// The endings that stemming removes. The first that fits is taken, so “ation” comes before “ion”.
const ENDINGS: [&str; 15] = [
    "ation", "ating", "ated", "ate", "ency", "ence", "ement", "ment", "ent", "ing", "ion", "ed",
    "er", "ly", "e",
];

/// The number of words from which a query is a sentence. Names of mechanisms are shorter.
const SENTENCE: usize = 5;

/// The number of bytes of a query that are read.
pub const MOST_BYTES: usize = 400;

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
    pub fn new(text: &str) -> Word {
        let text = text.to_ascii_lowercase().replace('z', "s");
        Word { stem: stem(&text), text }
    }

    /// Two words written as one, such as “back-off” as “backoff”.
    pub fn join(&self, next: &Word) -> Word {
        Word::new(&format!("{}{}", self.text, next.text))
    }

    /// The stems of the words with the same meaning, and of a product's kind.
    pub fn synonyms(&self) -> Vec<String> {
        let groups = SYNONYMS.iter().map(|group| (*group, *group)).chain(KINDS.iter().copied());
        let own = groups.filter(|(words, _)| self.is_among(words));
        own.flat_map(|(_, meanings)| meanings.split(' ').map(stem)).collect()
    }

    /// Whether both are forms of one word. Stems alone miss “heartbeating”, which loses “ating” like “replicating”.
    pub fn is_form_of(&self, other: &Word) -> bool {
        self.stem == other.stem
            || other.text.len() > STEM && self.text.strip_suffix("ing") == Some(&other.text)
    }

    /// Whether it says nothing about a topic.
    pub fn is_filler(&self) -> bool {
        static SPLIT: LazyLock<Vec<&str>> = LazyLock::new(|| FILLERS.split(' ').collect());
        SPLIT.contains(&self.text.as_str())
    }

    /// Whether a heading on any topic could have it.
    pub fn is_framing(&self) -> bool {
        self.is_among(FRAMING) || matches!(self.text.as_bytes(), [b'0'..=b'9'])
    }

    /// Whether it says that something is going wrong.
    fn is_trouble(&self) -> bool {
        self.is_among(TROUBLE)
    }

    fn is_among(&self, words: &str) -> bool {
        words.split(' ').any(|word| stem(word) == self.stem)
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

/// Whether a query describes a problem: it has a word for trouble, or it is a statement instead of a few keywords.
pub fn describes_problem(words: &[Word]) -> bool {
    let asks_how = |first: &Word| ["how", "what", "which", "when"].contains(&first.text.as_str());
    let is_statement =
        words.iter().filter(|word| !word.is_framing()).count() >= SENTENCE && !asks_how(&words[0]);
    is_statement || words.iter().any(Word::is_trouble)
}

/// A query with single words for the phrases that mean them.
pub fn rephrased(query: &str) -> String {
    let query = query.to_ascii_lowercase();
    PHRASES.iter().fold(query, |query, (phrase, word)| query.replace(phrase, word))
}

/// The words of a text as they are written. Hyphens and other punctuation separate them.
pub fn split(text: &str) -> impl Iterator<Item = &str> {
    text.split(|c: char| !c.is_ascii_alphanumeric() && c != 'φ').filter(|word| !word.is_empty())
}

/// All words of a text.
pub fn all(text: &str) -> Vec<Word> {
    split(text).map(Word::new).collect()
}

/// The things that a query compares, as in “2PC vs. saga”; otherwise the whole query.
pub fn sides(query: &str) -> Vec<String> {
    let mut query = unnumbered(query).to_ascii_lowercase();
    if ["between ", "compar"].iter().any(|sign| query.contains(sign)) {
        query = query.replace(" and ", " vs ");
    }
    for separator in [" vs. ", "-vs-", " versus ", " or ", " compared to ", " compared with "] {
        query = query.replace(separator, " vs ");
    }
    query.split(" vs ").map(String::from).collect()
}

/// The subjects that a heading lists, as in “Leases: heartbeats and pings”.
pub fn parts(heading: &str) -> Vec<String> {
    let heading = unnumbered(heading).to_ascii_lowercase().replace(" and ", ",");
    heading.split([',', ':', '&', '(', ')', '–', '—']).map(String::from).collect()
}

/// A heading without its number, such as “## 3.2”, “IV.” or “Chapter 9:”. “2 phase commit” and “429 errors” have none.
pub fn unnumbered(heading: &str) -> &str {
    const LABELS: [&str; 7] =
        ["chapter", "section", "part", "lecture", "lesson", "step", "pattern"];
    let heading = heading.trim_start_matches(['#', '§', ' ']);
    let is_label = |word: &str| LABELS.iter().any(|label| label.eq_ignore_ascii_case(word));
    let labelled = heading.split_once(' ').filter(|(first, _)| is_label(first));
    let numbered = labelled.map_or(heading, |(_, rest)| rest);
    let Some((number, title)) = numbered.split_once(' ') else { return heading };

    let is_number = number.chars().all(|c| c.is_ascii_digit() || "IVX#.:)".contains(c));
    let is_marked = labelled.is_some() || number.contains(['.', ':', ')']);
    if is_number && is_marked { title } else { heading }
}

/// Removes the plural, an ending, and then a doubled consonant or a final i or y.
fn stem(word: &str) -> String {
    let singular = word.strip_suffix('s').filter(|rest| rest.len() >= STEM && !rest.ends_with('s'));
    let word = singular.unwrap_or(word);
    let mut stems = ENDINGS.iter().filter_map(|ending| word.strip_suffix(ending));
    let mut stem = stems.find(|stem| stem.len() >= STEM).unwrap_or(word).to_string();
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

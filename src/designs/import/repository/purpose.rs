//! What the names in a path say that a file is for.

use crate::names::{is_one_of, split};

/// The better for a review, the earlier.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Purpose {
    Production,
    General,
    Staging,
    Development,
    /// A test, an example, or something that is no longer used.
    Aside,
}

const WORDS: [(Purpose, &str); 4] = [
    (Purpose::Production, "prod production prd"),
    (Purpose::Staging, "staging stage stg preprod uat qa"),
    (Purpose::Development, "dev development local debug minikube"),
    (
        Purpose::Aside,
        "test tests testing testdata e2e fixtures ci example examples sample samples docs hack contrib extras \
         benchmarks old archive deprecated",
    ),
];

fn of_word(word: &str) -> Option<Purpose> {
    WORDS.iter().find(|(_, words)| is_one_of(word, words)).map(|(purpose, _)| *purpose)
}

impl Purpose {
    pub fn of(path: &str) -> Purpose {
        // Only the last word of a name counts: `docs-service` is a part of the system.
        let last_words = path.split('/').filter_map(|name| words(name).pop());
        last_words.filter_map(|word| of_word(&word)).max().unwrap_or(Purpose::General)
    }
}

fn words(name: &str) -> Vec<String> {
    let mut words = split(name);
    words.retain(|word| !is_one_of(word, "yaml yml json docker compose"));
    words
}

/// What the names of variants have in common: `api` of `api-dev.yaml` and `api.prod.yml`.
pub fn stem(name: &str) -> String {
    words(name).into_iter().filter(|word| of_word(word).is_none()).collect()
}

//! Renaming blocks, operations and facts changes only those names in a report.
//!
//! A command runs on a design twice: with neutral names, which occur in no other text, and with adversarial ones. The
//! first report, with its names replaced, must equal the second. A seed chooses the design and the names.

use std::collections::BTreeMap;

use catalogue::ALL;
use proptest::prelude::{Just, Strategy};
use proptest::strategy::ValueTree;
use proptest::test_runner::{Config, RngSeed, TestRunner};
use scenario::Scenario;

use super::repository::Repository;
use crate::common::program::{Printed, printed};
use crate::common::{scenario, seeds, stories};

/// A design takes its names from one of these groups first, so that related ones meet.
const ADVERSARIAL: [&str; 7] = [
    // The names of spans.
    "acquire commit lock read write get put scan release publish invalidate lease",
    // Words of promises.
    "within over once most answered succeed recovers never and of for in order p99 stale",
    // The first words of our sentences.
    "request requests the all calls each it nothing both this without an no that",
    // Errors, faults and verdicts.
    "timeout error failed rejected down slow latency errors reset crash holds broken key",
    // Keywords and settings.
    "service store cache edge promise load on retries replicas workers idempotent fact saga",
    // Prefixes and suffixes of each other, and the names of replicas.
    "db db0 db1 db10 db-1 db_ dbdb my-db s3 s30",
    // Names that sort differently by bytes, by letters and by length.
    "ZZ aa Aa zz AA z9 z10 a-very-long-name-for-one-part-of-a-design",
];

/// What a name stands for. Two names can only be equal if they share no scope.
#[derive(Clone, Copy, PartialEq)]
enum Scope {
    Blocks,
    Operations(usize),
    /// Facts and events, since a promise can name either.
    Facts,
}

/// A design with neutral names, and what replaces each.
struct Renaming {
    neutral: String,
    names: BTreeMap<String, &'static str>,
}

impl Renaming {
    /// Renames what `choose` has a new name for.
    fn new(
        design: &Scenario,
        mut choose: impl FnMut(&[Scope]) -> Option<&'static str>,
    ) -> Renaming {
        let mut renaming = Renaming { neutral: design.to_text(), names: BTreeMap::new() };
        for (index, (name, scopes)) in (0..).zip(names_of(design)) {
            let neutral =
                format!("zq{}{}", char::from(b'a' + index / 26), char::from(b'a' + index % 26));
            let text = replace_name(&renaming.neutral, &name, &neutral);
            // A name stays if the text also has it as a keyword.
            if Scenario::parse(&text, ALL).is_ok()
                && let Some(new) = choose(&scopes)
            {
                renaming.neutral = text;
                renaming.names.insert(neutral, new);
            }
        }
        renaming
    }

    fn random(design: &Scenario, seed: u64) -> Renaming {
        let mut runner =
            TestRunner::new(Config { rng_seed: RngSeed::Fixed(seed), ..Config::default() });
        let mut shuffle = |words: Vec<&'static str>| {
            Just(words).prop_shuffle().new_tree(&mut runner).expect("a permutation").current()
        };
        let groups = shuffle(ADVERSARIAL.into());
        let words: Vec<&str> =
            groups.iter().flat_map(|group| shuffle(group.split(' ').collect())).collect();

        let mut taken = names_of(design);
        Renaming::new(design, |scopes| {
            let is_free = |word: &&str| {
                taken.get(*word).is_none_or(|used| used.iter().all(|scope| !scopes.contains(scope)))
            };
            let word = words.iter().copied().find(is_free)?;
            taken.entry(word.into()).or_default().extend(scopes);
            Some(word)
        })
    }

    fn apply(&self, text: &str) -> String {
        self.names.iter().fold(text.into(), |text, (neutral, new)| text.replace(neutral, new))
    }

    /// The design with the new names. Its actions follow their nodes, which may now be called `s3-0`.
    fn renamed(&self) -> String {
        let mut design = scenario(&self.neutral);
        design.title = self.apply(&design.title);
        design.setup.statements.iter_mut().for_each(|line| *line = self.apply(line));
        self.apply(&design.to_text())
    }

    /// Where the reports of a command differ in more than the names.
    fn difference(&self, command: &dyn Fn(&str) -> Printed) -> Option<String> {
        let renamed = self.renamed();
        let [expected, actual] = [&self.neutral, &renamed].map(|design| {
            let (status, out, err) = command(design);
            assert!(design == &renamed || matches!(status, Some(0 | 1)), "{err}\n{design}");
            format!("{err}\n{out}\nstatus {status:?}")
        });
        let [expected, actual] = [self.apply(&expected), actual].map(|report| words_of(&report));

        // A name is never capitalised, so neither is a sentence's first word that a block has taken, such as `the`.
        let is_taken = |index: usize| {
            let Some((own, word)) = expected.get(index).zip(actual.get(index)) else {
                return false;
            };
            self.names.values().any(|name| name == word) && own.to_lowercase() == *word
        };
        let differs =
            |index: &usize| expected.get(*index) != actual.get(*index) && !is_taken(*index);
        let first = (0..=expected.len()).find(differs)?;
        let around = |words: &[String]| {
            words[first.saturating_sub(12)..words.len().min(first + 20)].join(" ")
        };
        Some(format!("expected: {}\n  actual: {}\n{renamed}", around(&expected), around(&actual)))
    }
}

/// The names in a design, each with all that it stands for.
fn names_of(design: &Scenario) -> BTreeMap<String, Vec<Scope>> {
    use language::model::Kind;

    let model = language::model_of(design.pattern, &design.setup).expect("a design");
    let mut names: BTreeMap<String, Vec<Scope>> = BTreeMap::new();
    let mut add = |name: &str, scope| names.entry(name.into()).or_default().push(scope);
    model.facts.iter().for_each(|fact| add(fact, Scope::Facts));
    for (index, block) in model.declared_blocks().enumerate() {
        add(&block.name, Scope::Blocks);
        for operation in block.operations.iter().filter(|operation| operation.consumer.is_none()) {
            match block.kind {
                Kind::Service(_) => add(&operation.name, Scope::Operations(index)),
                Kind::Broker(_) => add(&operation.name, Scope::Facts),
                _ => {}
            }
        }
    }
    names
}

/// Replaces a name where it is a whole word, or the start of a replica's name.
fn replace_name(text: &str, old: &str, new: &str) -> String {
    let is_separator = |letter: char| !letter.is_alphanumeric() && !"-_".contains(letter);
    let replace = |piece: &str| match piece.strip_prefix(old) {
        Some(rest) if rest.chars().all(|next| next.is_ascii_digit() || is_separator(next)) => {
            format!("{new}{rest}")
        }
        _ => piece.into(),
    };
    text.split_inclusive(is_separator).map(replace).collect()
}

/// The words of a report, without what rightly depends on names: padding, escapes, the wrapping of steps, the hyphen
/// in `s3-0`, and the links, digests and commits that encode them.
fn words_of(report: &str) -> Vec<String> {
    let is_digest = |word: &str| {
        word.len() >= 10
            && word.trim_end_matches('.').chars().all(|digit| digit.is_ascii_hexdigit())
    };
    let report = report.replace("\\n", " ").replace(['\\', '-', '_'], "");
    let words = report.split([' ', '\n', '"', ';']).filter(|word| !word.is_empty());
    words.filter(|word| !is_digest(word) && !word.contains("/#")).map(String::from).collect()
}

/// A small design for each mechanism that `why` knows, then the stories of the gallery.
fn designs() -> impl Iterator<Item = Scenario> + Clone {
    let sections =
        include_str!("../../../src/designs/review/why/tests/designs.txt").split("\n== ").skip(1);
    let small = sections.map(|section| {
        let (_, lines) = section.split_once('\n').expect("a heading");
        scenario(&format!("faultline 3\npattern design\n{lines}\nseed 1\nuntil 8s"))
    });
    let gallery =
        ALL.iter().filter(|entry| entry.editor.is_some()).flat_map(|entry| stories(entry));
    small.chain(gallery)
}

/// Tries a command on so many designs, as text and as JSON in turn.
fn assert_ignores_names(
    designs: impl Iterator<Item = Scenario> + Clone,
    cases: u64,
    command: impl Fn(&str, &[&str]) -> Printed,
) {
    let mut differences = Vec::new();
    for (seed, design) in (0..cases).zip(designs.cycle()) {
        let format: &[&str] = if seed.is_multiple_of(2) { &[] } else { &["--json"] };
        let renaming = Renaming::random(&design, seed);
        assert!(renaming.names.len() > 1, "{}", renaming.neutral);
        differences.extend(renaming.difference(&|text| command(text, format)));
    }
    assert!(differences.is_empty(), "{}", differences.join("\n"));
}

fn piped(command: &'static str) -> impl Fn(&str, &[&str]) -> Printed {
    move |design, format| {
        printed(&[&command.split(' ').collect::<Vec<_>>(), format].concat(), design)
    }
}

#[test]
fn a_check_ignores_names() {
    assert_ignores_names(designs(), seeds(160), piped("check -"));
}

#[test]
fn an_explanation_ignores_names() {
    assert_ignores_names(designs(), seeds(160), piped("why - --trace"));
}

/// Random names seldom put the one word that matters on the one operation that matters.
#[test]
fn no_operation_is_taken_for_a_statement() {
    let has_leader = |design: &Scenario| design.to_text().contains("leader=");
    let design = designs().find(has_leader).expect("a design with a leader");
    let why = piped("why - --trace");
    for word in ADVERSARIAL[0].split(' ') {
        let renaming = Renaming::new(&design, |scopes| {
            matches!(scopes, [Scope::Operations(_)]).then_some(word)
        });
        assert_eq!(renaming.names.len(), 2);
        assert_eq!(renaming.difference(&|text| why(text, &[])), None);
    }
}

#[test]
fn a_review_ignores_names() {
    assert_ignores_names(
        designs().step_by(3),
        seeds(24),
        piped("review - --seeds 1 --for 1s --no-capacity"),
    );
}

#[test]
fn a_repair_ignores_names() {
    assert_ignores_names(
        designs().skip(1).step_by(3),
        seeds(16),
        piped("fix - --seeds 1 --budget 1"),
    );
}

#[test]
fn the_idempotency_keys_of_a_repair_are_in_the_order_of_the_design() {
    for (bank, mail) in [("bank", "smtp"), ("stripe", "mailer")] {
        let design = format!(
            "faultline 3\npattern design\nload users open 20/s\n  do front.order
service front\n  on order: api.order\nservice api\n  on order: {bank}.charge; {mail}.send
external {bank} latency=10ms\n  on charge: fact charged\nexternal {mail} latency=10ms\n  on send: fact sent
edge users -> front timeout=5s\nedge front -> api timeout=500ms\npromise 99% of users succeed
at 0s input api errors 5%\nuntil 20s\n"
        );
        let (_, report, _) = piped("fix - --seeds 1 --budget 1")(&design, &["--json"]);

        let [first, second] = [bank, mail].map(|callee| {
            report.find(&format!(r#""edge api -> {callee}","key":"idempotent""#)).expect(&report)
        });
        assert!(first < second, "{report}");
    }
}

/// The change adds retries, which break one promise, and makes others weaker or stricter.
#[test]
fn a_review_of_a_change_ignores_names() {
    let shop = scenario(
        "faultline 3
pattern design
load users every 500ms
  do api.checkout
service api
  on checkout: bank.charge; fact placed
external bank
  on charge: wait 20ms; fact paid
edge api -> bank timeout=200ms retries=2
promise paid at most once
promise placed => paid within 3s
promise users answered within 3s for 10%
promise queue of api < 40
until 3s",
    );
    assert_ignores_names([shop].into_iter(), seeds(8), |design, format| {
        let changes = [(" retries=2", ""), ("within 3s", "within 2s"), ("< 40", "< 50")];
        let before =
            changes.iter().fold(design.to_string(), |text, (new, old)| text.replace(new, old));
        let repository = Repository::changed("design.faultline", &before, design);
        repository.review(&[&["--seeds", "1", "--for", "1s"], format].concat())
    });
}

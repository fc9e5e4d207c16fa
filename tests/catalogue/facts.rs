//! The card of a node says what it holds, in words that fit.

use std::collections::BTreeSet;

use crate::common::{run, stories};
use kernel::ids::NodeId;
use kernel::time::Time;

/// Whether a fact has a word or gives a key its value, and needs no legend.
fn is_plain(fact: &str) -> bool {
    let has_word = fact.split(|letter: char| !letter.is_alphabetic()).any(|word| word.len() > 1);
    (has_word || fact.find('=') > Some(0)) && !fact.contains(['→', '≥', '#', '@', '×', '·', '?'])
}

#[test]
fn every_role_has_facts_in_plain_words_that_fit() {
    let mut wrong = BTreeSet::new();
    for entry in crate::protocols() {
        let (id, mut present, mut telling) = (entry.info.id, BTreeSet::new(), BTreeSet::new());
        for story in stories(entry) {
            let mut sim = story.start().expect("it starts");
            for note in &story.notes {
                sim.seek(note.at).expect("it runs");
                for node in sim.frame().nodes {
                    let role = entry.info.roles[usize::from(node.role)].name;
                    present.insert(role);
                    for fact in node.view.badges {
                        telling.insert(role);
                        if !is_plain(&fact.text) || fact.text.chars().count() > 16 {
                            wrong.insert(format!("{id}, {role}: {}", fact.text));
                        }
                    }
                }
            }
        }
        wrong.extend(present.difference(&telling).map(|role| format!("{id}, {role}: no facts")));
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
fn a_client_shows_its_latest_operation_and_nothing_of_the_future() {
    let mut sim =
        run("pattern cap every=0ms\nat 1s input c0 put x=7\nat 2s input c0 get x\nuntil 3s");
    for (micros, fact) in
        [(3_000_000, "read x=7"), (1_900_000, "wrote x=7"), (1_000_001, "put x=7"), (1, "")]
    {
        sim.seek(Time(micros)).expect("it runs");
        assert_eq!(sim.node(NodeId(3)).view.badges.first().map_or("", |badge| &badge.text), fact);
    }
}

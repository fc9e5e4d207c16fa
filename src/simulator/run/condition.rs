//! Conditions to run until: the state of a node, a message, a violation, an answer to a client.
//!
//! A [`Condition`] becomes true with a certain record. This module defines the conditions and their
//! syntax, such as `n0 is Leader`; [`crate::watch`] searches a run for them.

use crate::earlier_states;
use crate::syntax;
use crate::syntax::{SyntaxError, Token, Tokens};
use kernel::ids::{Names, NodeId};
use pattern::declare::{Info, Role};

/// Something that becomes true at certain records of a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Condition {
    /// `n0 is Leader`: a node, or any, enters a state of its state diagram, by a transition or by
    /// booting into it.
    Enters(Option<NodeId>, &'static str),
    /// `n0 sends RequestVote`, or only `RequestVote` for any sender.
    Sends(Option<NodeId>, u8),
    /// `n1 gets RequestVote`: a node, or any, receives a message of this kind.
    Gets(Option<NodeId>, u8),
    /// `election-safety is broken`, or `is violated`: a property, by its index, or any.
    Breaks(Option<u8>),
    /// `c0 is answered`: a client, or any, gets an answer.
    Answered(Option<NodeId>),
}

/// The names that conditions can use.
#[derive(Clone, Copy)]
pub struct Declarations<'a> {
    /// The states of the roles, and the kinds of messages.
    pub info: &'static Info,
    /// The names of the nodes.
    pub names: &'a Names,
    /// The ids of the properties.
    pub properties: &'a [&'static str],
}

/// The id of the property that every pattern has without declaring it: nodes follow their state
/// diagrams.
pub const DIAGRAMS: &str = "state-diagram";

/// The words for any node, client or property. They are interchangeable.
const ANY: [&str; 3] = ["any", "anyone", "anything"];

/// Writes a condition as in scenarios.
pub fn write(condition: &Condition, terms: Declarations) -> String {
    let node = |id: &Option<NodeId>, any| id.map_or(any, |id| terms.names.of(id));
    let kind = |kind: &u8| spelled(terms.info.messages[usize::from(*kind)].name);
    match condition {
        Condition::Enters(id, state) => format!("{} is {}", node(id, "any"), spelled(state)),
        Condition::Sends(None, it) => kind(it),
        Condition::Sends(id, it) => format!("{} sends {}", node(id, "any"), kind(it)),
        Condition::Gets(id, it) => format!("{} gets {}", node(id, "any"), kind(it)),
        Condition::Breaks(index) => {
            let property = index.map_or("anything", |index| {
                terms.properties.get(usize::from(index)).copied().unwrap_or(DIAGRAMS)
            });
            format!("{property} is broken")
        }
        Condition::Answered(id) => format!("{} is answered", node(id, "anyone")),
    }
}

/// Parses a condition, up to the end of the line or the first word that does not belong to it.
pub fn parse(words: &mut Tokens, terms: Declarations) -> Result<Condition, SyntaxError> {
    let subject = words.word("a condition, like n0 is Leader")?;
    let mut ahead = words.clone();
    let verb = ahead.word("a verb").map(|verb| verb.text).unwrap_or_default();
    match verb {
        "is" => {
            *words = ahead;
            let object = words.word("a state, broken or answered")?;
            read_is(subject, object, terms)
        }
        "sends" | "gets" => {
            *words = ahead;
            let node = read_node(subject, terms)?;
            let kind = read_kind(words.word("a kind of message")?, terms)?;
            Ok(match verb {
                "sends" => Condition::Sends(node, kind),
                _ => Condition::Gets(node, kind),
            })
        }
        // Only the name of a message, followed by the end of the line or by a time limit.
        "" | "or" => read_kind(subject, terms).map(|kind| Condition::Sends(None, kind)),
        _ => {
            let verb = words.word("a verb")?;
            Err(syntax::unknown(verb, "verb", ["is", "sends", "gets"]))
        }
    }
}

fn read_is(subject: Token, object: Token, terms: Declarations) -> Result<Condition, SyntaxError> {
    match object.text {
        "broken" | "violated" if ANY.contains(&subject.text) => Ok(Condition::Breaks(None)),
        "broken" | "violated" => {
            let known = || terms.properties.iter().copied().chain([DIAGRAMS]);
            let index = known().position(|id| id == subject.text);
            let index = index.ok_or_else(|| syntax::unknown(subject, "property", known()))?;
            Ok(Condition::Breaks(Some(index as u8)))
        }
        "answered" => Ok(Condition::Answered(read_node(subject, terms)?)),
        _ => {
            let node = read_node(subject, terms)?;
            Ok(Condition::Enters(node, read_state(object, node, terms)?))
        }
    }
}

/// Parses a node; `None` stands for any.
fn read_node(word: Token, terms: Declarations) -> Result<Option<NodeId>, SyntaxError> {
    if ANY.contains(&word.text) { Ok(None) } else { syntax::node(word, terms.names).map(Some) }
}

/// Parses a state of the node's role, or of any role if no node is given.
fn read_state(
    word: Token,
    node: Option<NodeId>,
    terms: Declarations,
) -> Result<&'static str, SyntaxError> {
    let all = terms.info.roles;
    let own = node.and_then(|node| Role::index_of(all, terms.names.of(node)));
    let roles = own.map_or(all, |index| &all[index..=index]).iter();
    let states: Vec<&'static str> =
        roles.flat_map(|role| role.diagram.states.iter().map(|state| state.name)).collect();
    let state = states.iter().find(|state| is_spelled(word, state));
    let mut renamed = earlier_states::STATES.iter().filter(|(old, _)| is_spelled(word, old));
    let state = state.or_else(|| renamed.find_map(|(_, new)| states.iter().find(|it| *it == new)));
    state.copied().ok_or_else(|| syntax::unknown(word, "state", states))
}

fn read_kind(word: Token, terms: Declarations) -> Result<u8, SyntaxError> {
    let kinds = || terms.info.messages.iter().map(|kind| kind.name);
    let index = kinds().position(|kind| is_spelled(word, kind));
    let index = index.ok_or_else(|| syntax::unknown(word, "kind of message", kinds()))?;
    Ok(index as u8)
}

/// A name without spaces.
fn spelled(name: &str) -> String {
    name.replace(' ', "-")
}

/// Whether a word stands for a name, regardless of case.
fn is_spelled(word: Token, name: &str) -> bool {
    word.text.eq_ignore_ascii_case(&spelled(name))
}

#[cfg(test)]
mod tests;

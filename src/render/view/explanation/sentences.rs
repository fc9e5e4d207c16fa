//! The sentences that a pattern declares for its messages and turning points, in the `sandbox` fence of its document.
//!
//! ```text
//! sent VoteYes {txn} => {from} {votes|vote} Yes on {txn}
//! moved {_} → Leader => {node} becomes the leader
//! noted by c fences {broker} => {node} fences {broker}
//! role c => only the controller can elect a new partition leader
//! ```
//!
//! The left side is the event as a run prints it, and only supplies values. `src/patterns/README.md` has the rules.

use kernel::ids::NodeId;
use kernel::prose;
use kernel::record::{EventKind, Record};
use pattern::declare::Info;
use run::Sim;
use scenario::Scenario;
use scenario::sandbox::{self, Declaration};
use scenario::wording::{captures, next_field};

/// Of more nodes than this, two are named. They are not counted, because only a part of a large broadcast is followed.
const NAMED_MAX: usize = 3;

/// What the kernel notes of the users of a demand, in any pattern.
const GIVING_UP: &str = "a user gives up after {wait} => a request times out after {wait}";

pub(super) struct Sentences(Vec<Rule>);

struct Rule {
    keyword: &'static str,
    /// What the name of the node must be without its number; empty for any node.
    prefix: String,
    pattern: String,
    template: String,
}

/// A rule with the values that its template uses. Equal clauses differ only in their nodes.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Clause {
    pub rule: usize,
    values: Vec<(String, String)>,
}

impl Sentences {
    pub fn of(info: &Info) -> Sentences {
        let declaration = Declaration::in_document(info.doc);
        let mut rules = Vec::new();
        for keyword in ["sent", "moved", "noted"] {
            rules.extend(declaration.lines(keyword).filter_map(|line| Rule::parse(keyword, line)));
        }
        rules.extend(Rule::parse("noted", GIVING_UP));
        Sentences(rules)
    }

    /// The clause for a message with this kind and label.
    pub fn of_message(&self, sender: &str, text: &str) -> Option<Clause> {
        self.find("sent", sender, text)
    }

    /// The clause for a change of state or a note, if the pattern counts it as a turning point.
    pub fn of_change(&self, sim: &dyn Sim, record: &Record) -> Option<Clause> {
        let name = || sim.names().of(record.node);
        match record.what {
            EventKind::Moved { from, to } => {
                let role = &sim.info().roles[usize::from(sim.roles()[record.node.index()])];
                let state = |index: u8| Some(role.diagram.states.get(usize::from(index))?.name);
                self.find("moved", name(), &format!("{} → {}", state(from)?, state(to)?))
            }
            EventKind::Noted(index) => self.find("noted", name(), sim.notes().get(index as usize)?),
            _ => None,
        }
    }

    /// Whether the clause is not the pattern's, and only says that a user has given up.
    pub fn is_giving_up(&self, clause: &Clause) -> bool {
        clause.rule + 1 == self.0.len()
    }

    /// Whether a clause can have several subjects.
    pub fn has_plural(&self, clause: &Clause) -> bool {
        self.0[clause.rule].template.contains('|')
    }

    pub fn names_receivers(&self, clause: &Clause) -> bool {
        self.0[clause.rule].template.contains("{to}")
    }

    /// A clause in words, with the names of nodes.
    pub fn say(
        &self,
        clause: &Clause,
        sim: &dyn Sim,
        subjects: &[NodeId],
        to: &[NodeId],
    ) -> String {
        let mut said = String::new();
        let mut rest = self.0[clause.rule].template.as_str();
        while let Some((before, field, after)) = next_field(rest) {
            let value = clause.values.iter().find(|(name, _)| name == field);
            said += before;
            said += &match (field, field.split_once('|'), value) {
                ("from" | "node", ..) => listed(sim, subjects),
                ("to", ..) => listed(sim, to),
                (_, Some((one, several)), _) => prose::agree(subjects.len(), one, several).into(),
                // A note has the syntax of scenarios, such as `1s`.
                (_, None, Some((_, wait))) if self.is_giving_up(clause) => {
                    wait.parse().map_or_else(|_| wait.clone(), prose::duration)
                }
                (_, None, value) => value.map_or(field, |(_, value)| value).into(),
            };
            rest = after;
        }
        said + rest
    }

    fn find(&self, keyword: &str, node: &str, text: &str) -> Option<Clause> {
        let prefix = prefix_of(node);
        let applies = |rule: &Rule| {
            rule.keyword == keyword && (rule.prefix.is_empty() || rule.prefix == prefix)
        };
        self.0.iter().enumerate().filter(|(_, rule)| applies(rule)).find_map(|(index, rule)| {
            let mut values = captures(&rule.pattern, text)?;
            values.retain(|(name, _)| rule.template.contains(&format!("{{{name}}}")));
            Some(Clause { rule: index, values })
        })
    }
}

impl Rule {
    fn parse(keyword: &'static str, line: &str) -> Option<Rule> {
        let (event, template) = line.split_once(" => ")?;
        let restricted = event.strip_prefix("by ").and_then(|rest| rest.split_once(' '));
        let (prefix, pattern) = restricted.unwrap_or(("", event));
        Some(Rule {
            keyword,
            prefix: prefix.into(),
            pattern: pattern.into(),
            template: template.into(),
        })
    }
}

/// What a pattern declares about the nodes of a role.
#[derive(Clone, Copy)]
pub(crate) enum Need {
    /// What it needs them for, which explains harm.
    Purpose,
    /// Why it can do without some of them, which explains success.
    Redundancy,
}

/// The first such declaration for a node that holds in the scenario's mode, as a clause.
pub(crate) fn need(scenario: &Scenario, kind: Need, node: &str) -> Option<String> {
    let keyword = match kind {
        Need::Purpose => "role",
        Need::Redundancy => "spare",
    };
    Declaration::of(scenario.pattern).lines(keyword).find_map(|line| {
        let (head, clause) = line.split_once(" => ")?;
        let (prefix, condition) = sandbox::split_condition(head);
        (prefix == prefix_of(node) && sandbox::holds(condition, scenario)).then(|| clause.into())
    })
}

fn prefix_of(node: &str) -> &str {
    node.trim_end_matches(|c: char| c.is_ascii_digit())
}

pub(super) fn listed(sim: &dyn Sim, nodes: &[NodeId]) -> String {
    let names: Vec<&str> = nodes.iter().map(|node| sim.names().of(*node)).collect();
    if names.len() > NAMED_MAX {
        format!("{}, {} and others", names[0], names[1])
    } else {
        prose::list(&names)
    }
}

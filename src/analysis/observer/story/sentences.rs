//! The sentences that a pattern declares for its messages and turning points, in the `sandbox` fence of its document.
//!
//! ```text
//! sent VoteYes {txn} => {from} {votes|vote} Yes on {txn}
//! moved {_} → Leader => {node} becomes the leader
//! noted by c fences {broker} => {node} fences {broker}
//! ```
//!
//! The left side is the event as a run prints it, and only supplies values. `src/patterns/README.md` has the rules.

use kernel::record::{EventKind, Record};
use pattern::declare::Info;
use run::Sim;
use scenario::sandbox::Declaration;
use scenario::wording::{captures, fill};

pub struct Sentences(Vec<Rule>);

struct Rule {
    keyword: &'static str,
    /// What the name of the node must be without its number; empty for any node.
    prefix: String,
    pattern: String,
    template: String,
}

/// A rule with the values that its template uses. Equal clauses differ only in their nodes.
#[derive(Clone, Debug, PartialEq)]
pub struct Clause {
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

    /// Whether a clause can have several subjects.
    pub fn has_plural(&self, clause: &Clause) -> bool {
        self.0[clause.rule].template.contains('|')
    }

    pub fn names_receivers(&self, clause: &Clause) -> bool {
        self.0[clause.rule].template.contains("{to}")
    }

    /// A clause in words, given its subjects with their number, and its receivers.
    pub fn say(
        &self,
        sim: &dyn Sim,
        clause: &Clause,
        (subjects, count): (&str, usize),
        to: &str,
    ) -> String {
        fill(&self.0[clause.rule].template, count, &|field| match field {
            "from" | "node" => Some(subjects.into()),
            "to" => Some(to.into()),
            _ => {
                let (_, value) = clause.values.iter().find(|(name, _)| name == field)?;
                Some(sim.labels().phrase(value))
            }
        })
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

fn prefix_of(node: &str) -> &str {
    node.trim_end_matches(|c: char| c.is_ascii_digit())
}

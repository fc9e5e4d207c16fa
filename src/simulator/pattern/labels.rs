//! The labels of nodes: what pictures and sentences call them.
//!
//! A label is the name that the user gave to the node, or else its role, with a number if the role has several nodes.
//! Sentences are written with [`Labels::nouns`]. Records, notes and the messages of checks have names such as `p0`, which
//! are replaced once, when they are shown.

use kernel::ids::{Names, NodeId};
use kernel::narrate::Line;
use kernel::prose::{self, plural};

use crate::declare::Role;
use crate::dyn_pattern::DynPattern;
use crate::sides::Sides;

/// Of more nodes than this, two are named.
const NAMED_MAX: usize = 4;

/// The labels of all nodes.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Labels {
    names: Names,
    labels: Names,
    nouns: Names,
    /// For each node whose label is only its role and a number: those two.
    numbered: Vec<Option<(&'static str, usize)>>,
    /// What the scenario says about the sides of its partitions.
    pub sides: Sides,
}

impl Labels {
    /// The labels of these nodes. `given` has the names that the user gave, each after the name of the
    /// node.
    pub fn new(roles: &[Role], names: &Names, given: &[(String, String)]) -> Labels {
        let (mut labels, mut numbered) = (names.clone(), vec![None; names.0.len()]);
        let mut role_of: Vec<Option<&Role>> = vec![None; names.0.len()];
        // Nodes that a scenario declares have names that say enough.
        let is_named = |role: &&Role| role.prefix.len() == 1 && role.prefix != Role::NODE.prefix;
        for role in roles.iter().filter(is_named) {
            let mine = |name: &str| role.has(name) && roles.iter().all(|it| it.prefix != name);
            let first = names.0.iter().position(|name| mine(name)).unwrap_or(names.0.len());
            let count = names.0[first..].iter().take_while(|name| mine(name)).count();
            for (number, index) in (first..first + count).enumerate() {
                role_of[index] = Some(role);
                numbered[index] = (count > 1).then_some((role.name, number));
                labels.0[index] = match count {
                    1 => role.name.into(),
                    _ => format!("{} {number}", role.name).into(),
                };
            }
        }
        for (name, label) in given {
            if let Some(id) = names.find(name) {
                labels.0[id.index()] = label.as_str().into();
                numbered[id.index()] = None;
            }
        }

        let mut nouns = labels.clone();
        for (noun, role) in nouns.0.iter_mut().zip(role_of) {
            if role.is_some_and(|role| role.takes_article(noun)) {
                *noun = format!("the {noun}").into();
            }
        }
        Labels { names: names.clone(), labels, nouns, numbered, sides: Sides::default() }
    }

    /// The label of each node.
    pub fn all(&self) -> &Names {
        &self.labels
    }

    /// What a sentence calls each node: `the coordinator`, `participant 0`, `payments`.
    pub fn nouns(&self) -> &Names {
        &self.nouns
    }

    /// Some nodes in a sentence: `participants 0, 1 and 3`, or `n0, n1 and others`.
    pub fn list(&self, nodes: &[NodeId]) -> String {
        let numbered: Option<Vec<(&str, usize)>> =
            nodes.iter().map(|node| self.numbered[node.index()]).collect();
        match (nodes, numbered.as_deref()) {
            // They are not counted, because only a part of a large broadcast is followed.
            ([first, second, ..], _) if nodes.len() > NAMED_MAX => {
                format!("{}, {} and others", self.nouns.of(*first), self.nouns.of(*second))
            }
            (_, Some(all @ [(role, _), _, _, ..])) if all.iter().all(|it| it.0 == *role) => {
                let numbers = Vec::from_iter(all.iter().map(|(_, number)| number.to_string()));
                format!("{} {}", plural(role), prose::list(&numbers))
            }
            _ => prose::list(&Vec::from_iter(nodes.iter().map(|node| self.nouns.of(*node)))),
        }
    }

    /// A clause with a capital, unless it begins with an identifier such as `n0`.
    pub fn capital(&self, clause: &str) -> String {
        prose::sentence_case(clause, &self.names)
    }

    /// The label of a node.
    pub fn of(&self, id: NodeId) -> &str {
        self.labels.of(id)
    }

    /// The label of a node, if it is not only its name.
    pub fn other_than_name(&self, id: NodeId) -> Option<&str> {
        Some(self.of(id)).filter(|label| *label != self.names.of(id))
    }

    /// The label with the name: `participant 0 (p0)`.
    pub fn with_name(&self, id: NodeId) -> String {
        match self.other_than_name(id) {
            Some(label) => format!("{label} ({})", self.names.of(id)),
            None => self.of(id).into(),
        }
    }

    /// A text with labels instead of names.
    pub fn substitute(&self, text: &str) -> String {
        self.replace(text, &|id, out| out.push_str(self.of(id)))
    }

    /// The same with [`Labels::nouns`], for a text that goes into a sentence.
    pub fn phrase(&self, text: &str) -> String {
        self.replace(text, &|id, out| {
            // Its author may have written the article.
            let has_article = out.ends_with(" the ") || out == "The ";
            out.push_str(if has_article { self.of(id) } else { self.nouns.of(id) });
        })
    }

    /// The same for a whole sentence.
    pub fn sentence(&self, text: &str) -> String {
        let phrase = self.phrase(text);
        if self.node_at(text).is_some() { self.capital(&phrase) } else { phrase }
    }

    /// A text in which a function writes something for each name of a node.
    fn replace(&self, text: &str, write: &dyn Fn(NodeId, &mut String)) -> String {
        let mut labelled = String::with_capacity(text.len());
        let mut rest = text;
        while let Some(start) = rest.find(char::is_alphanumeric) {
            let (before, from) = rest.split_at(start);
            let word = || from.find(|c: char| !c.is_alphanumeric()).unwrap_or(from.len());
            let node = self.node_at(from);
            let length = node.map_or_else(word, |id| self.names.of(id).len());
            labelled.push_str(before);
            match node {
                Some(id) => write(id, &mut labelled),
                None => labelled.push_str(&from[..length]),
            }
            rest = &from[length..];
        }
        labelled + rest
    }

    /// Labels with only the names that the user gave. Other nodes keep the names that scenarios use.
    pub fn given(names: &Names, given: &[(String, String)]) -> Labels {
        Labels::new(&[], names, given)
    }

    /// The label of the node with this name; any other word is returned as it is.
    pub fn of_name<'a>(&'a self, name: &'a str) -> &'a str {
        self.names.find(name).map_or(name, |id| self.of(id))
    }

    /// A line with labels instead of names.
    pub fn line(&self, line: &Line) -> Line {
        let place: Vec<&str> = line.place.split(' ').map(|word| self.of_name(word)).collect();
        Line { place: place.join(" "), text: self.substitute(&line.text), ..line.clone() }
    }

    /// The node with the longest name that a text begins with. Names can have several words: `api-v2-0`.
    fn node_at(&self, text: &str) -> Option<NodeId> {
        let is_joint = |c: char| c == '-' || c == '_';
        let mut name = text.split(|c: char| !c.is_alphanumeric() && !is_joint(c)).next()?;
        loop {
            // A name without a number may be an ordinary word of the sentence, such as `cache`.
            let is_numbered = name.ends_with(|c: char| c.is_ascii_digit());
            if let Some(id) = is_numbered.then(|| self.names.find(name)).flatten() {
                return Some(id);
            }
            name = &name[..name.rfind(is_joint)?];
        }
    }
}

/// What a pattern calls single nodes, each after the name of the node.
pub fn called(names: &Names, pattern: &dyn DynPattern) -> Vec<(String, String)> {
    let called = |id| Some((names.of(id).into(), pattern.label(id)?.into()));
    names.ids().filter_map(called).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::names::names;

    const ROLES: &[Role] = &[
        Role { name: "coordinator", prefix: "k", ..Role::NODE },
        Role { name: "participant", prefix: "p", ..Role::NODE },
        Role { name: "server", ..Role::NODE },
        Role::CLIENT,
    ];

    #[test]
    fn nodes_are_called_by_their_role_and_their_number() {
        let labels = Labels::new(ROLES, &names(ROLES, &[1, 2, 2, 1]), &[]);
        let all: Vec<&str> = (0..6).map(|id| labels.of(NodeId(id))).collect();
        assert_eq!(all, ["coordinator", "participant 0", "participant 1", "n0", "n1", "client"]);
        assert_eq!(labels.other_than_name(NodeId(3)), None);
    }

    #[test]
    fn a_sentence_has_articles_and_a_capital() {
        let given = [("p1".to_string(), "payments".to_string())];
        let labels = Labels::new(ROLES, &names(ROLES, &[1, 2, 2, 1]), &given);
        assert_eq!(
            labels.sentence("k0 asks p0 for c0"),
            "The coordinator asks participant 0 for the client"
        );
        assert_eq!(
            labels.sentence("p0 waits for the k0"),
            "Participant 0 waits for the coordinator"
        );
        assert_eq!(labels.sentence("p1 and n0 wait"), "Payments and n0 wait");

        let services = [("orders", "o"), ("bus", "b")];
        let mut roles = services.map(|(name, prefix)| Role { name, prefix, ..Role::NODE });
        roles[0].is_proper_noun = true;
        let labels = Labels::new(&roles, &names(&roles, &[1, 1]), &[]);
        assert_eq!(labels.sentence("o0 cannot reach b0"), "Orders cannot reach the bus");
    }

    #[test]
    fn three_nodes_of_a_role_share_their_noun() {
        let labels = Labels::new(ROLES, &names(ROLES, &[1, 4, 2, 1]), &[]);
        assert_eq!(labels.list(&[1, 2, 4].map(NodeId)), "participants 0, 1 and 3");
        assert_eq!(
            labels.list(&[0, 1, 2].map(NodeId)),
            "the coordinator, participant 0 and participant 1"
        );
    }

    #[test]
    fn names_that_users_chose_are_not_taken_for_others() {
        let roles =
            ["s3", "s", "v2", "api-v2-", "db_1"].map(|prefix| Role { prefix, ..Role::NODE });
        let names = names(&roles, &[1, 2, 1, 2, 1]);
        let given = [("v2", "old"), ("api-v2-1", "canary"), ("db_1", "orders")];
        let labels = Labels::new(&roles, &names, &given.map(|(a, b)| (a.into(), b.into())));
        assert_eq!(
            labels.substitute("s3, s0-s1, v2→api-v2-0, api-v2-1-db_1."),
            "s3, node 0-node 1, old→api-v2-0, canary-orders."
        );
        let role = |name| Role::index_of(&roles, name);
        assert_eq!(["s3", "s30", "api-v2-1", "v21"].map(role), [Some(0), Some(1), Some(3), None]);
    }

    #[test]
    fn a_text_has_the_names_that_the_user_gave() {
        let given = [("p1".to_string(), "payments".to_string())];
        let labels = Labels::new(ROLES, &names(ROLES, &[1, 2, 2, 1]), &given);
        assert_eq!(
            labels.substitute("p1’s vote: k0→p1, p0; not p11, xp1 or n1."),
            "payments’s vote: coordinator→payments, participant 0; not p11, xp1 or n1."
        );
    }
}

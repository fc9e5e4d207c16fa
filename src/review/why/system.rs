//! The design that is explained: its blocks and edges, what they are called, and their settings.

use std::cell::RefCell;
use std::collections::BTreeMap;

use kernel::ids::{Names, NodeId};
use kernel::time::Duration;
use pattern::architecture::{Architecture, Kind};
use pattern::editor::{Editor, Form, Part};
use pattern::tracing::Subject;
use scenario::Scenario;

use super::words;

pub struct System {
    pub architecture: Architecture,
    /// What each property is about.
    pub subjects: Vec<Subject>,
    pub names: Names,
    /// The role of each node.
    roles: Vec<u8>,
    statements: Vec<String>,
    editor: Option<&'static Editor>,
    /// The settings of the parts that were asked for, and the operations of the blocks.
    forms: RefCell<Vec<(Part, Option<Form>)>>,
    operations: RefCell<BTreeMap<usize, String>>,
}

impl System {
    /// That of a scenario whose nodes have these roles. The error says that it is no design.
    pub fn of(scenario: &Scenario, roles: &[u8]) -> Result<System, String> {
        let known = scenario.architecture().zip(scenario.pattern.language());
        let (architecture, language) = known.ok_or_else(|| {
            let pattern = scenario.pattern.info.id;
            format!(
                "Only designs can be explained, and this is a scenario of the pattern {pattern}"
            )
        })?;
        let statements = match &scenario.setup.statements[..] {
            [] => (scenario.pattern.read)(&[]).unwrap_or_default(),
            stated => stated.to_vec(),
        };
        Ok(System {
            architecture,
            subjects: language.subjects(&statements.iter().map(String::as_str).collect::<Vec<_>>()),
            names: scenario.names()?,
            roles: roles.to_vec(),
            statements,
            editor: scenario.pattern.editor,
            forms: RefCell::default(),
            operations: RefCell::default(),
        })
    }

    /// The block of a node. An autoscaler and a store of idempotency keys belong to their service.
    pub fn block_of(&self, node: NodeId) -> usize {
        let role = usize::from(self.roles[node.index()]);
        match role < self.architecture.blocks.len() {
            true => role,
            false => self.architecture.block_of(node).unwrap_or(0),
        }
    }

    /// The same for the nodes of a role.
    pub fn block_of_role(&self, role: u8) -> usize {
        self.block_of(NodeId(self.roles.partition_point(|it| *it < role) as u16))
    }

    /// What the nodes of a role are called together.
    pub fn role(&self, role: u8) -> &str {
        match self.architecture.blocks.get(usize::from(role)) {
            Some(block) => &block.label,
            None => self.names.of(NodeId(self.roles.partition_point(|it| *it < role) as u16)),
        }
    }

    pub fn block(&self, block: usize) -> &str {
        &self.architecture.blocks[block].label
    }

    pub fn kind(&self, block: usize) -> Kind {
        self.architecture.blocks[block].kind
    }

    /// What a node is called: as its block, if that has no other.
    pub fn node(&self, node: NodeId) -> &str {
        match self.architecture.blocks.get(usize::from(self.roles[node.index()])) {
            Some(block) if block.nodes.len() == 1 => &block.label,
            _ => self.names.of(node),
        }
    }

    /// `api → pay`.
    pub fn edge(&self, from: usize, to: usize) -> String {
        format!("{} → {}", self.block(from), self.block(to))
    }

    /// The value of a block's setting, unless it has none.
    pub fn setting(&self, block: usize, key: &str) -> Option<Setting> {
        self.read(&Part::Block(self.architecture.blocks[block].name.clone()), key)
    }

    /// The same for an edge.
    pub fn policy(&self, from: usize, to: usize, key: &str) -> Option<Setting> {
        let [from, to] = [from, to].map(|it| self.architecture.blocks[it].name.clone());
        self.read(&Part::Edge(from, to), key)
    }

    fn read(&self, part: &Part, key: &str) -> Option<Setting> {
        let found = self.form(part)?.settings.into_iter().find(|it| it.spec.key == key)?;
        let is_default = found.value == found.spec.default;
        (!is_default || !found.value.is_empty())
            .then_some(Setting { value: found.value, is_default })
    }

    /// Whether a block has an operation for the events of a topic.
    pub fn consumes(&self, block: usize, broker: usize, topic: &str) -> bool {
        let blocks = &self.architecture.blocks;
        let (event, mut known) =
            (format!("on {}.{topic}", blocks[broker].name), self.operations.borrow_mut());
        let operations = known.entry(block).or_insert_with(|| {
            self.form(&Part::Block(blocks[block].name.clone()))
                .and_then(|it| it.operations)
                .unwrap_or_default()
        });
        operations
            .lines()
            .any(|it| it.strip_prefix(&event).is_some_and(|it| it.starts_with([' ', ':'])))
    }

    fn form(&self, part: &Part) -> Option<Form> {
        let mut forms = self.forms.borrow_mut();
        if let Some((_, known)) = forms.iter().find(|it| it.0 == *part) {
            return known.clone();
        }
        let lines: Vec<&str> = self.statements.iter().map(String::as_str).collect();
        forms.push((part.clone(), self.editor.and_then(|it| (it.form)(&lines, part))));
        forms.last()?.1.clone()
    }

    /// Makes a sentence of a clause. A name at its beginning stays as it is written.
    pub fn sentence(&self, clause: &str) -> String {
        let labels = self.architecture.blocks.iter().map(|it| it.label.as_str());
        let nodes = self.names.0.iter().map(|it| &**it);
        let facts = self.subjects.iter().filter_map(|it| match it {
            Subject::Facts { first, .. } => first.as_deref(),
            _ => None,
        });
        let is_first = |name: &str| {
            clause.strip_prefix(name).is_some_and(|it| !it.starts_with(char::is_alphanumeric))
        };
        let mut letters = clause.chars();
        match letters.next() {
            None => String::new(),
            _ if labels.chain(nodes).chain(facts).any(is_first) => {
                format!("{clause}.")
            }
            Some(first) => format!("{}{}.", first.to_ascii_uppercase(), letters.as_str()),
        }
    }
}

/// The value of a setting, as it is written.
pub struct Setting {
    pub value: String,
    pub is_default: bool,
}

impl std::fmt::Display for Setting {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(&words::quantity(&self.value))
    }
}

impl Setting {
    pub fn duration(&self) -> Option<Duration> {
        self.value.parse().ok()
    }
}

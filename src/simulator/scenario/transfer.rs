//! Transfers actions from one scenario to another, to apply the same faults to another pattern or
//! to other parameters.
//!
//! Nodes correspond by name. If the other pattern has no node with the same name, the node with the
//! same number in the corresponding role is used: servers correspond to servers in the order of
//! their roles, and clients to clients. Whatever has no counterpart is left out and reported.

use std::cell::RefCell;

use super::Scenario;
use super::edit::renamed;
use super::timed::check_input;
use kernel::action::{Action, Timed};
use kernel::ids::{Names, NodeId};
use kernel::lists::PushNew;
use pattern::declare::{Info, Role};
use run::syntax;

/// The corresponding nodes in another scenario.
#[derive(Clone, Debug)]
pub struct Counterparts {
    from: Names,
    to: Names,
    nodes: Vec<Option<NodeId>>,
}

/// A transferred action, and the nodes that it leaves out.
#[derive(Clone, Debug, PartialEq)]
pub struct Transferred {
    /// The action.
    pub action: Action,
    /// A sentence about what is left out.
    pub lacks: Option<String>,
}

impl Counterparts {
    /// Finds the corresponding nodes. The error says which parameters are invalid.
    pub fn between(from: &Scenario, to: &Scenario) -> Result<Counterparts, String> {
        let (ours, theirs) = (from.names()?, to.names()?);
        let (info, others) = (from.info(), to.info());
        let roles = roles(info, others);
        let counterpart = |name: &str| {
            let index = Role::index_of(info.roles, name)?;
            let role: &Role = roles[index]?;
            let number = &name[info.roles[index].prefix.len()..];
            theirs.find(&format!("{}{number}", role.prefix))
        };
        let nodes = ours.0.iter().map(|name| counterpart(name)).collect();
        Ok(Counterparts { nodes, from: ours, to: theirs })
    }

    /// The counterpart of a node.
    pub fn of(&self, id: NodeId) -> Option<NodeId> {
        self.nodes.get(id.index()).copied().flatten()
    }

    /// Transfers an action. The error says why that is impossible.
    pub fn transfer(
        &self,
        action: &Action,
        from: &Scenario,
        to: &Scenario,
    ) -> Result<Transferred, String> {
        let refuse = |reason: &str| {
            Err(format!("“{}” was not carried over: {reason}", syntax::write(action, &self.from)))
        };
        let missing = RefCell::new(Vec::new());
        let find = |id: NodeId| {
            let found = self.of(id);
            if found.is_none() {
                missing.borrow_mut().push_new(self.from.of(id).to_string());
            }
            found
        };
        let transferred = renamed(action, &find);
        let missing = missing.into_inner().join(" ");
        let Some(transferred) = transferred else {
            return refuse(&format!("{missing} has no counterpart"));
        };
        match &transferred {
            Action::Drop(_) | Action::Delay(..) | Action::Duplicate(_) | Action::Deliver(_)
                if from.pattern.info.id != to.pattern.info.id =>
            {
                return refuse("the other pattern has other messages");
            }
            Action::Input(node, text)
                if check_input(to.pattern, &to.setup, (*node, self.to.of(*node)), text)
                    .is_err() =>
            {
                return refuse(&format!("{} does not take this input", self.to.of(*node)));
            }
            Action::Fire(_, kind) if to.pattern.info.timers.iter().all(|it| it.name != *kind) => {
                return refuse("the other pattern has no such timer");
            }
            // Actions on nodes and links are possible in every pattern.
            _ => {}
        }
        let lacks = (!missing.is_empty()).then(|| {
            let words = syntax::write(action, &self.from);
            format!("“{words}” was carried over without {missing}, which has no counterpart")
        });
        Ok(Transferred { action: transferred, lacks })
    }
}

impl Scenario {
    /// Applies the network, the seed, the actions and the length of this scenario to another one.
    /// Also returns sentences about what has no counterpart.
    pub fn same_faults(&self, mut other: Scenario) -> Result<(Scenario, Vec<String>), String> {
        other.setup.network = self.setup.network;
        other.setup.seed = self.setup.seed;
        other.setup.actions = Vec::new();
        other.notes = Vec::new();
        other = other.alone();
        other.goal = None;
        other.until = self.until;
        let counterparts = Counterparts::between(self, &other)?;
        let mut left = Vec::new();
        for Timed { at, action } in &self.setup.actions {
            match counterparts.transfer(action, self, &other) {
                Ok(Transferred { action, lacks }) => {
                    other.setup.actions.push(Timed { at: *at, action });
                    left.extend(lacks);
                }
                Err(sentence) => left.push(sentence),
            }
        }
        Ok((other, left))
    }
}

/// The corresponding role for each role of a pattern.
fn roles(from: &'static Info, to: &'static Info) -> Vec<Option<&'static Role>> {
    let alike = |a: &Role, b: &Role| a.prefix == b.prefix && a.fails == b.fails;
    let same: Vec<Option<&Role>> =
        from.roles.iter().map(|role| to.roles.iter().find(|it| alike(role, it))).collect();
    let mut free: Vec<&Role> =
        to.roles.iter().filter(|it| !from.roles.iter().any(|role| alike(role, it))).collect();
    let next = |(role, same): (&Role, Option<&'static Role>)| {
        same.or_else(|| {
            let index = free.iter().position(|it| it.fails == role.fails)?;
            Some(free.remove(index))
        })
    };
    from.roles.iter().zip(same).map(next).collect()
}

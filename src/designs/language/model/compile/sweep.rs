//! Compiles a sweep to a loop, and finds the requests that it shares with other operations.

use std::sync::Arc;

use pattern::diagnostic::Message;

use super::{Compiler, Inside};
use crate::model::scope::Scope;
use crate::model::{Address, Call, Expression, Instruction, Query, Request, Unfinished};
use crate::text::print;
use crate::text::tree::{self, Name, Step, Sweep};
use crate::text::walk::{committed, flatten};

/// The canonical text of each request that a sweep makes.
pub fn swept(tree: &tree::Tree) -> Vec<String> {
    let steps = tree.sweeps().flat_map(|(_, body)| flatten(body));
    steps
        .flat_map(|step| step.act.requests())
        .map(|request| print::request(tree, request))
        .collect()
}

impl Compiler<'_, '_> {
    pub(super) fn sweep(&mut self, sweep: &Sweep, steps: &[Step]) -> Option<()> {
        let Sweep { store: name, begun, finished, age } = sweep;
        let is_nested = |outer: &Inside| matches!(outer, Inside::Transaction(_) | Inside::Sweep);
        let nested = || "A sweep cannot be inside a transaction or another sweep".into();
        self.scope.require(!self.entered.iter().any(is_nested), name.position, nested);
        let Some(edge) = self.edge_to(&["store"], name) else {
            self.steps(steps);
            return None;
        };
        self.needs_primary(edge, name.position, "A sweep");
        let store = self.scope.edges[usize::from(edge)].to;

        let all = committed(self.scope.tree.all_steps(), &name.text);
        let own = committed(flatten(steps), &name.text);
        let mut resolve = |fact: &Name| {
            let count = |facts: &[&str]| facts.iter().filter(|known| **known == fact.text).count();
            if count(&all) == 0 {
                let problem = format!("No write to {name} commits “{fact}”");
                let advice = format!("a sweep sees only facts like write {name} fact {fact}");
                self.scope.remark(fact.position, Message::with_advice(problem, advice));
                return None;
            }
            Some((self.scope.fact(fact), count(&own) == count(&all)))
        };
        let begun = resolve(begun).map(|(fact, _)| fact);
        let finished: Vec<_> = finished.iter().filter_map(resolve).collect();
        let settling = finished.iter().filter(|(_, is_own)| *is_own).map(|(fact, _)| *fact);
        self.scope.at_mut(store).settling.extend(settling);
        let finished = finished.into_iter().map(|(fact, _)| fact).collect();

        let query = Query::Find(Arc::new(Unfinished { begun, finished, age: *age }));
        let requests = vec![Request { edge, key: Expression::default(), query, shared: None }];
        self.emit(Instruction::Sweep(*age));
        let call = Call { requests, into: None, via: None, undo: None };
        let find = self.emit(Instruction::Call(Box::new(call)));
        let shards = self.scope.at(store).node_count() / self.scope.at(store).replicas();
        let adopt = self.emit(Instruction::Adopt(shards, 0));

        // A request whose steps fail stays for the next sweep, and does not hold up the others.
        let handler = self.emit(Instruction::Try(0));
        let met = std::mem::take(&mut self.met);
        self.entered.push(Inside::Sweep);
        self.inside(Inside::Other, steps);
        self.entered.pop();
        self.met = met;
        self.emit(Instruction::Leave);
        self.land(handler);
        self.emit(Instruction::Again(find as Address));
        self.land(adopt);
        self.emit(Instruction::Leave);
        Some(())
    }

    /// The number that a request shares with its equals in a sweep and in other operations. A second one has another.
    pub(super) fn shared(&mut self, request: &tree::Request) -> Option<u32> {
        let Scope { swept, tree, .. } = &self.scope;
        swept.first()?;
        let text = print::request(tree, request);
        let index = swept.iter().position(|known| *known == text)?;
        self.met.push(index);
        Some((index << 16 | self.met.iter().filter(|met| **met == index).count()) as u32)
    }
}

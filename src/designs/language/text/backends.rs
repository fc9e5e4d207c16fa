//! Where load balancers send operations. The tree may still have unknown names and cycles.

use super::tree::{Block, Kind, Name, Tree};
use crate::keys;

impl Block {
    /// What a balancer passes requests to. Other blocks have no backends.
    pub fn backends(&self) -> Vec<Name> {
        self.settings.optional(keys::TO).unwrap_or_default()
    }

    /// The names of the operations that it declares for callers.
    pub fn callable_operations(&self) -> impl Iterator<Item = &str> {
        let callable = self.operations.iter().filter(|operation| operation.broker.is_none());
        callable.map(|operation| operation.name.text.as_str())
    }
}

impl Tree {
    /// The block with this name, its backends, their backends, and so on.
    pub fn with_backends(&self, name: &str) -> Vec<&Block> {
        let mut found: Vec<&Block> = self.block(name).into_iter().collect();
        let mut next = 0;
        while let Some(block) = found.get(next) {
            for backend in block.backends() {
                if found.iter().all(|known| known.name.text != backend.text) {
                    found.extend(self.block(&backend.text));
                }
            }
            next += 1;
        }
        found
    }

    /// The first backend to which a balancer passes an operation.
    pub fn backend_for(&self, balancer: &Block, operation: &str) -> Option<Name> {
        self.backends_for(balancer, operation).into_iter().next()
    }

    /// The backends that can take an operation: those that declare it, or else the external ones.
    pub fn backends_for(&self, balancer: &Block, operation: &str) -> Vec<Name> {
        let those = |serves: &dyn Fn(&Block) -> bool| {
            let mut backends = balancer.backends();
            backends.retain(|backend| self.with_backends(&backend.text).into_iter().any(serves));
            backends
        };
        let declaring = those(&|block| block.callable_operations().any(|name| name == operation));
        if declaring.is_empty() { those(&|block| block.kind == Kind::External) } else { declaring }
    }
}

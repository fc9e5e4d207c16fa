//! Load balancers. One runs as a service whose operations each call a backend and return its result, so it has all the
//! policies of an edge.

use kernel::action::Ppm;
use pattern::diagnostic::Message;

use super::scope::{Scope, unknown_operation};
use super::{Address, BlockId, Call, Condition, Expression, Instruction, Operand, Query, Request};
use crate::keys;
use crate::text::tables::Traffic;
use crate::text::tree::{self, Name};

/// Makes the edges from a balancer to its backends.
pub fn connect(scope: &mut Scope, id: BlockId, balancer: &tree::Block) {
    let Name { text: name, position } = &balancer.name;
    let backends = balancer.backends();
    if backends.is_empty() && !scope.damage.may_lack_settings(*position) {
        let advice = "write to= and the name of a service";
        scope.report(*position, Message::with_advice(format!("{name} has no backend"), advice));
    }

    for backend in &backends {
        if scope.tree.with_backends(&backend.text).iter().any(|block| block.name.text == *name) {
            scope.report(backend.position, format!("{name} would pass requests on to itself"));
        } else if let Some(to) = scope.block_of(&["service", "external", "balancer"], backend) {
            scope.edge(id, to);
        }
    }

    let incoming = scope.tree.edges.iter().filter(|edge| edge.to.text == *name);
    for setting in incoming.filter_map(|edge| edge.settings.chosen(keys::IDEMPOTENT)) {
        let advice =
            format!("write “idempotent” on the edge from {name}, which covers these retries too");
        let problem = "A balancer keeps no idempotency keys";
        scope.report(setting.position, Message::with_advice(problem, advice));
    }
}

/// The instructions with which a balancer passes an operation on.
pub fn forward(scope: &mut Scope, id: BlockId, operation: &Name) -> Option<Vec<Instruction>> {
    let tree = scope.tree;
    let balancer = &tree.blocks[usize::from(id)];
    // A backend without an edge has had its error.
    let edge_to = |backend: &Name| {
        let mut edges =
            scope.at(id).edges.iter().map(|edge| (*edge, scope.edges[usize::from(*edge)].to));
        edges.find(|(_, to)| scope.at(*to).name == backend.text)
    };
    let traffic = balancer.settings.choice(keys::TRAFFIC);
    let mut backends = tree.backends_for(balancer, &operation.text);
    backends.truncate(if traffic == Traffic::First { 1 } else { usize::MAX });
    if backends.is_empty() {
        balancer.backends().iter().map(edge_to).reduce(Option::and)??;
        let blocks = tree.with_backends(&balancer.name.text);
        let known = blocks.into_iter().flat_map(tree::Block::callable_operations);
        return scope
            .error(operation.position, unknown_operation(&balancer.name.text, operation, known));
    }
    let edges: Vec<_> = backends.iter().map(edge_to).collect::<Option<_>>()?;

    // Each backend but the last has a guard that leads on to the next one, and then a jump to the end.
    let guarded_length = if traffic == Traffic::Standby { 4 } else { 3 };
    let end = ((edges.len() - 1) * guarded_length + 1) as Address;
    let mut program = Vec::new();
    for (index, &(edge, to)) in edges.iter().enumerate() {
        let query =
            Query::Operation(scope.operation(to, operation)?, Expression::of(Operand::Value));
        let request = Request { edge, key: Expression::of(Operand::Key), query, shared: None };
        let call = Call { requests: vec![request], into: Some(0), via: None, undo: None };
        let call = Instruction::Call(Box::new(call));

        let next = (program.len() + guarded_length) as Address;
        let left = (edges.len() - index) as u32;
        match traffic {
            _ if left == 1 => program.push(call),
            Traffic::Standby => {
                program.extend([
                    Instruction::Try(next),
                    call,
                    Instruction::Leave,
                    Instruction::Jump(end),
                ]);
            }
            Traffic::First | Traffic::Shared => {
                let turn = Condition::Chance(Ppm(Ppm::ONE.0 / left));
                program.extend([Instruction::Unless(turn, next), call, Instruction::Jump(end)]);
            }
        }
    }
    program.push(Instruction::Result(Expression::of(Operand::Variable(0))));
    Some(program)
}

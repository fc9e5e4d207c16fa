//! Who waits for the workers, cores and connections of a node, and who holds them.

use kernel::ids::NodeId;
use kernel::order::by_key;
use kernel::time::Time;
use pattern::architecture::Kind;
use pattern::telemetry::{Activity, Pool};

use super::Run;
use super::waits::{self, Piece};
use crate::why::evidence::{Members, Window};
use crate::why::traces::SpanRef;

/// The queue of a pool at a moment.
pub struct Queue {
    pub waiting: usize,
    /// The time around that moment in which it is never empty.
    pub stretch: Window,
}

/// The time for which a span, or its transaction, has a member of a pool.
#[derive(Clone, Copy)]
pub struct Tenure<'a> {
    pub span: SpanRef<'a>,
    pub window: Window,
}

impl<'a> Run<'a> {
    /// The queue of a pool after all that happens at a moment.
    pub fn queue(&self, node: NodeId, pool: Pool, at: Time) -> Queue {
        let phases = self.at_node(node).flat_map(|span| span.get().phases());
        let waits = phases.filter(|(activity, ..)| *activity == Activity::Queued(pool));
        let mut waits: Vec<Window> = waits.map(|(_, from, to)| Window::new(from, to)).collect();
        by_key(&mut waits, |wait| wait.from.0);

        let mut stretch = Window::new(Time::ZERO, Time::ZERO);
        for wait in &waits {
            if wait.from <= stretch.to {
                stretch.to = stretch.to.max(wait.to);
            } else if wait.from <= at {
                stretch = *wait;
            }
        }
        let waiting = waits.iter().filter(|wait| wait.from <= at && at < wait.to).count();
        Queue { waiting, stretch: if waiting > 0 { stretch } else { Window::new(at, at) } }
    }

    /// The members of a node's full pool, or those of its whole block if requests wait at each replica.
    pub fn members(&self, node: NodeId, pool: Pool, at: Time) -> Members {
        let block = self.system.block_of(node);
        let size = self.system.pool_size(block, pool);
        let others = self.system.nodes(block).filter(|other| *other != node);
        let others: Vec<NodeId> = others.filter(|other| self.has_run(*other, at)).collect();
        let is_whole_block = others.iter().all(|other| self.queue(*other, pool, at).waiting > 0);
        let count = if is_whole_block { size * (others.len() + 1) } else { size };
        Members { node, pool, count, is_whole_block }
    }

    /// The holders of a pool during a window in which it is full. Then a member passes straight to its next holder.
    pub fn tenures(&self, node: NodeId, pool: Pool, window: Window) -> Vec<Tenure<'a>> {
        let mut takes = Vec::new();
        for span in self.at_node(node).take_while(|span| span.start < window.to) {
            let slots = span.slots.iter().filter(|(at, of, _)| *of == pool && *at < window.to);
            takes.extend(slots.map(|&(at, _, slot)| (slot, at, span)));
        }
        by_key(&mut takes, |(slot, at, _)| u64::from(*slot) << 48 | at.0);

        let tenures = takes.iter().enumerate().map(|(index, &(slot, since, span))| {
            let next = takes.get(index + 1).filter(|(other, ..)| *other == slot);
            Tenure { span, window: window.clip(since, next.map_or(window.to, |(_, at, _)| *at)) }
        });
        tenures.filter(|tenure| tenure.window.from < tenure.window.to).collect()
    }

    /// What a holder does. A connection stays with the transaction after its first statement.
    pub fn holding(&self, Tenure { span, window }: Tenure<'a>, pool: Pool) -> Vec<Piece<'a>> {
        let mut pieces = waits::pieces(span, window.from, window.to);
        let is_store = self.system.kind(self.block_of(span)) == Kind::Store;
        let coordinator = match pool {
            Pool::Connections(_) => span.parent(),
            _ => span.parent().and_then(SpanRef::parent).filter(|_| is_store),
        };

        let Some(coordinator) = coordinator else { return pieces };
        for piece in waits::pieces(coordinator, window.from.max(span.end), window.to) {
            match piece.span.children().find(|served| is_store && served.node == span.node) {
                Some(statement) => pieces.extend(waits::pieces(statement, piece.from, piece.to)),
                None => pieces.push(piece),
            }
        }
        pieces
    }
}

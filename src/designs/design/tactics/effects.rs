//! What the calls of an edge do, and so whether they can be repeated or left out.

use std::collections::BTreeSet;

use language::edit::{Edit, uses};
use language::keys;

use super::sequence::{self, Action, Event};
use super::survey::{Handler, Link, Part, Survey};
use crate::editor::graph;
use crate::text::tree::{Act, Kind, Request, Step};

impl<'a> Survey<'a> {
    /// The idempotency keys without which a repeated call or delivery of an edge would repeat an effect. One key for the
    /// whole call is not enough, because an attempt can fail after some of its effects.
    pub fn keys(&self, link: &Link<'a>) -> Vec<Option<Edit>> {
        let keys =
            self.effects(link).into_iter().filter_map(|effect| effect.set(keys::IDEMPOTENT, "on"));
        keys.map(Some).collect()
    }

    /// The edges to third parties at which a repeated call or delivery of an edge may repeat an effect.
    pub fn external_effects(&self, link: &Link<'a>) -> Vec<&Link<'a>> {
        self.effects(link).into_iter().filter(|effect| effect.to.is(Kind::External)).collect()
    }

    /// A third party at which a request has had an effect, without an `undo`, before the first write of an operation. The call
    /// may be the operation's own, or that of one which waits for it.
    pub fn external_before_writes(&self, handler: Handler<'a>) -> Option<Part<'a>> {
        let mut chain = graph::waiting_for(self.tree, handler.names());
        chain.insert(handler.names());

        self.handlers().filter(|member| chain.contains(&member.names())).find_map(|member| {
            let leads_to_writes = |event: &Event| match event.action {
                Action::Write(_) => member.names() == handler.names(),
                Action::Call(block, operation) => chain.contains(&(block, operation)),
                _ => false,
            };
            let events = sequence::of(self, member);
            let earlier = &events[..events.iter().position(leads_to_writes)?];
            earlier.iter().filter(|event| event.is_effect && !event.has_undo).find_map(|event| {
                let Action::Call(callee, _) = event.action else { return None };
                Some(self.external_effects(self.link(member.part.name(), callee)?).first()?.to)
            })
        })
    }

    /// Whether the design shows no effect of the calls of an edge.
    pub fn is_query(&self, link: &Link<'a>) -> bool {
        let states_facts = |part: Part| part.steps().any(|step| step.facts().next().is_some());
        self.effects(link)
            .iter()
            .all(|effect| effect.to.is(Kind::External) && !states_facts(effect.to))
    }

    /// Whether a repeated call of an edge repeats no effect.
    pub fn is_safe_to_repeat(&self, link: &Link<'a>) -> bool {
        let (effects, handlers) = self.reach(link);
        let has_key = |effect: &Link| effect.set(keys::IDEMPOTENT, "on").is_none();
        // No key helps then, because that of a failed attempt is released.
        let can_fail_after_fact =
            |handler| sequence::can_fail_after_fact(&sequence::of(self, handler));
        effects.into_iter().all(has_key) && !handlers.into_iter().any(can_fail_after_fact)
    }

    /// The edges on which the calls of this one write, publish, state a fact, or may have an effect at a third party.
    fn effects(&self, link: &Link<'a>) -> Vec<&Link<'a>> {
        self.reach(link).0
    }

    /// Those edges, and the operations that the calls run.
    fn reach(&self, link: &Link<'a>) -> (Vec<&Link<'a>>, Vec<Handler<'a>>) {
        let mut edges = BTreeSet::new();
        let mut handlers = Vec::new();
        let mut open: Vec<(Part, Handler)> = Vec::new();
        let mut seen = BTreeSet::new();

        if link.from.is(Kind::Balancer) {
            open.extend(self.serving(link.to, None).map(|handler| (link.from, handler)));
        }
        open.extend(link.consumers().map(|handler| (link.from, handler)));
        for step in link.from.steps() {
            self.follow(link.from, step, Some(link.to.name()), &mut edges, &mut open);
        }
        while let Some((caller, handler)) = open.pop() {
            if !seen.insert((caller.name(), handler.part.name(), &handler.operation.name.text)) {
                continue;
            }
            handlers.push(handler);
            for step in handler.operation.all_steps() {
                if matches!(step.act, Act::Fact(_)) {
                    // Behind a balancer, the last edge is the balancer's.
                    let callers = self.callers(handler.part.name());
                    let direct = self.link(caller.name(), handler.part.name());
                    let last = direct.or(callers.into_iter().find(|to| to.from.is(Kind::Balancer)));
                    edges.extend(last.map(|last| (last.from.name(), last.to.name())));
                }
                self.follow(handler.part, step, None, &mut edges, &mut open);
            }
        }

        // In the design's order, so that renaming a block does not reorder a repair.
        let has_effect = |link: &&Link| edges.contains(&(link.from.name(), link.to.name()));
        (self.links.iter().filter(has_effect).collect(), handlers)
    }

    /// Notes the effects of a step's requests, to `only` that block if one is given, and the operations that they run.
    fn follow(
        &self,
        caller: Part<'a>,
        step: &'a Step,
        only: Option<&str>,
        effects: &mut BTreeSet<(&'a str, &'a str)>,
        open: &mut Vec<(Part<'a>, Handler<'a>)>,
    ) {
        for request in step.act.requests() {
            let Some(callee) = self.part(&request.block().text) else { continue };
            let has_effect = match request {
                _ if only.is_some_and(|name| name != callee.name()) => false,
                Request::Write(_) => callee.is(Kind::Store),
                Request::Operation(call) | Request::Broadcast(call) => {
                    let known = open.len();
                    let handlers = self.serving(callee, Some(&call.operation.text));
                    open.extend(handlers.map(|handler| (caller, handler)));
                    // A result that is cached is that of a query.
                    let is_query = matches!(step.act, Act::Call { via: Some(_), .. });
                    // The steps of a third party's operation need not show all that it does.
                    (open.len() == known || callee.is(Kind::External)) && !is_query
                }
                _ => false,
            };
            if has_effect {
                effects.insert((caller.name(), callee.name()));
            }
        }
    }

    /// The operations with this name, or else all, that serve the calls of a block or of its backends.
    fn serving(
        &self,
        callee: Part<'a>,
        name: Option<&'a str>,
    ) -> impl Iterator<Item = Handler<'a>> {
        let blocks = self.tree.with_backends(callee.name()).into_iter();
        let handlers =
            blocks.filter_map(|block| self.part(&block.name.text)).flat_map(Part::handlers);
        handlers.filter(move |Handler { operation, .. }| {
            operation.broker.is_none() && name.is_none_or(|name| name == operation.name.text)
        })
    }

    /// Whether it makes sense to ask if the caller can do without an edge: it has other work, the calls record nothing, and
    /// no step needs their result.
    pub fn may_be_optional(&self, link: &Link<'a>) -> bool {
        let calls = |step: &Step| {
            step.act.requests().iter().any(|request| request.block().text == link.to.name())
        };
        let is_spared = |handler: Handler| {
            let is_needed = |step: &&Step| match &step.act {
                Act::Call { undo: Some(_), .. } => true,
                Act::Call { into: Some(result), .. } => {
                    uses(&handler.operation.steps, &result.text) > 0
                }
                _ => false,
            };
            let works = |step: &Step| matches!(step.act, Act::Work(_) | Act::Call { .. });
            let (own, others): (Vec<&Step>, Vec<&Step>) =
                handler.operation.all_steps().into_iter().partition(|step| calls(step));
            let has_other_work = others.into_iter().any(works)
                || own.iter().any(|step| step.act.requests().len() > 1);
            has_other_work && !own.iter().any(is_needed)
        };
        let decides = |step: &Step| matches!(step.act, Act::Fact(_) | Act::Reject);

        link.from.is(Kind::Service)
            && (link.to.is(Kind::Service) || link.to.is(Kind::External))
            && self.is_query(link)
            && !link.to.steps().any(decides)
            && link.from.handlers().filter(|handler| handler.uses(link.to.name())).all(is_spared)
    }
}

impl<'a> Link<'a> {
    /// The operations that consume the events that it delivers.
    pub fn consumers(&self) -> impl Iterator<Item = Handler<'a>> {
        self.to.handlers().filter(|handler| {
            handler.operation.broker.as_ref().is_some_and(|broker| broker.text == self.from.name())
        })
    }
}

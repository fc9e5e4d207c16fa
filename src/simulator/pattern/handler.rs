//! Calls the handlers of a pattern. Runs and explorations both use this, with their own nodes and
//! their own handling of the effects.

use std::sync::atomic::AtomicBool;

use crate::clients::Journal;
use crate::pattern::DRAWS_MAX;
use crate::{Cx, Pattern};
use kernel::clock::Clock;
use kernel::config::Config;
use kernel::effect::Effects;
use kernel::ids::{NodeId, Numbers};
use kernel::rng::Rng;
use kernel::time::Time;
use slab::Slab;

/// An event for a handler.
pub enum Event<'a, P: Pattern> {
    /// The node boots.
    Boot,
    /// A message from this sender arrives.
    Message(NodeId, P::Msg),
    /// A timer expires.
    Timer(P::Timer),
    /// The node gets an input.
    Input(&'a P::Input),
}

impl<'a, P: Pattern> Event<'a, P> {
    /// The same once more.
    #[cold]
    pub(crate) fn copy(&self) -> Event<'a, P> {
        match self {
            Event::Boot => Event::Boot,
            Event::Message(from, message) => Event::Message(*from, message.clone()),
            Event::Timer(timer) => Event::Timer(*timer),
            Event::Input(input) => Event::Input(*input),
        }
    }
}

/// A node, and what its handlers can read and change.
pub struct Subject<'a, P: Pattern> {
    /// The id of the node.
    pub id: NodeId,
    /// Its volatile state; `None` while it is down.
    pub node: &'a mut Option<P::Node>,
    /// Its disk.
    pub disk: &'a mut P::Disk,
    /// Its active timers, in the order in which they were set.
    pub timers: &'a mut Vec<P::Timer>,
    /// Its clock.
    pub clock: &'a Clock,
    /// The virtual time.
    pub at: Time,
    /// Its stream of random numbers.
    pub rng: &'a mut Rng,
    /// The numbers of the next operation and the next span.
    pub numbers: &'a mut Numbers,
    /// Where the messages go that it sends.
    pub messages: &'a mut Slab<P::Msg>,
    /// What it asks for. Its timers are set already.
    pub effects: &'a mut Effects,
}

/// What a handler has done besides its effects.
#[derive(Clone, Copy, Debug)]
#[must_use]
pub struct Handled {
    /// Whether it has read a clock.
    pub has_read_clock: bool,
    /// The reason that it has passed to [`Cx::bug`].
    pub bug: Option<&'static str>,
}

/// Lets a node handle an event.
#[inline]
pub fn dispatch<P: Pattern>(
    pattern: &P,
    config: &Config,
    subject: Subject<P>,
    event: Event<P>,
) -> Handled {
    subject.lend(config, None, |node, disk, cx| call(pattern, node, disk, event, cx))
}

impl<P: Pattern> Subject<'_, P> {
    /// Calls a function with the arguments of a handler.
    #[inline]
    pub(crate) fn lend(
        self,
        config: &Config,
        journal: Option<&mut Journal>,
        handler: impl FnOnce(&mut Option<P::Node>, &mut P::Disk, &mut Cx<P>),
    ) -> Handled {
        let Subject { id: me, node, disk, timers, clock, at, rng, numbers, messages, effects } =
            self;
        rng.limit_draws(DRAWS_MAX);
        let (has_read_clock, bug) = (AtomicBool::new(false), None);
        let mut cx = Cx {
            me,
            config,
            clock,
            at,
            rng,
            numbers,
            timers,
            messages,
            effects,
            journal,
            has_read_clock,
            bug,
        };
        handler(node, disk, &mut cx);
        Handled { has_read_clock: cx.has_read_clock.into_inner(), bug: cx.bug }
    }
}

/// Calls the handler for an event. This is compiled once for runs and explorations.
pub(crate) fn call<P: Pattern>(
    pattern: &P,
    node: &mut Option<P::Node>,
    disk: &mut P::Disk,
    event: Event<P>,
    cx: &mut Cx<P>,
) {
    match event {
        Event::Boot => *node = Some(pattern.boot(disk, cx)),
        Event::Message(from, msg) if let Some(node) = node => {
            pattern.on_message(node, disk, from, msg, cx)
        }
        Event::Timer(timer) if let Some(node) = node => pattern.on_timer(node, disk, timer, cx),
        Event::Input(input) if let Some(node) = node => pattern.on_input(node, disk, input, cx),
        _ => cx.bug("an event was passed to a node that is down"),
    }
}

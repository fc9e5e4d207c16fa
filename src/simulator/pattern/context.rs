//! The one argument through which a handler reaches everything but its own node.

use std::fmt::Display;
use std::ops::{Deref, DerefMut};

use kernel::history::{Call, Outcome};
use kernel::ids::{NodeId, OpId};
use kernel::time::{Duration, Time};

use crate::{Cx, Pattern};

/// The context of a handler: the pattern's parameters, the node's disk, and all that a [`Cx`] has.
///
/// A handler that holds on to a part of the disk while it sends takes the context apart:
/// `let Context { disk, cx, .. } = cx;`.
pub struct Context<'a, 'w, P: Pattern, D = <P as Pattern>::Disk> {
    /// The same as [`Context::params`].
    pub rules: &'a P,
    /// The node's disk. Changes are durable when the handler returns.
    pub disk: &'a mut D,
    /// The node's clock, random numbers, messages and timers.
    pub cx: &'a mut Cx<'w, P>,
}

impl<'a, 'w, P: Pattern, D> Context<'a, 'w, P, D> {
    /// Bundles the arguments of a handler.
    pub fn new(params: &'a P, disk: &'a mut D, cx: &'a mut Cx<'w, P>) -> Context<'a, 'w, P, D> {
        Context { rules: params, disk, cx }
    }

    /// The pattern's parameters and safeguards.
    pub fn params(&self) -> &'a P {
        self.rules
    }

    /// The context for a role that has its own part of the disk.
    pub fn with_disk<E>(&mut self, part: impl FnOnce(&mut D) -> &mut E) -> Context<'_, 'w, P, E> {
        Context { rules: self.rules, disk: part(self.disk), cx: self.cx }
    }
}

/// `DerefMut` reaches these too, but then their arguments could not read the context.
impl<P: Pattern, D> Context<'_, '_, P, D> {
    /// See [`Cx::send`].
    pub fn send(&mut self, to: NodeId, message: impl Into<P::Msg>) {
        self.cx.send(to, message.into());
    }

    /// See [`Cx::set_timer`].
    pub fn set_timer(&mut self, timer: P::Timer, after: Duration) {
        self.cx.set_timer(timer, after);
    }

    /// See [`Cx::add_timer`].
    pub fn add_timer(&mut self, timer: P::Timer, after: Duration) {
        self.cx.add_timer(timer, after);
    }

    /// See [`Cx::set_every`].
    pub fn set_every(&mut self, timer: P::Timer, every: Duration) {
        self.cx.set_every(timer, every);
    }

    /// See [`Cx::set_staggered`].
    pub fn set_staggered(&mut self, timer: P::Timer, every: Duration) {
        self.cx.set_staggered(timer, every);
    }

    /// See [`Cx::cancel_timer`].
    pub fn cancel_timer(&mut self, timer: P::Timer) {
        self.cx.cancel_timer(timer);
    }

    /// See [`Cx::note`].
    pub fn note(&mut self, text: impl Display) {
        self.cx.note(text);
    }

    /// See [`Cx::invoke`].
    pub fn invoke(&mut self, call: Call) -> OpId {
        self.cx.invoke(call)
    }

    /// See [`Cx::complete`].
    pub fn complete(&mut self, op: OpId, outcome: Outcome) {
        self.cx.complete(op, outcome);
    }

    /// See [`Cx::measure`].
    pub fn measure(&mut self, metric: impl Into<u8>, value: u32) {
        self.cx.measure(metric, value);
    }

    /// See [`Cx::measure_since`].
    pub fn measure_since(&mut self, metric: impl Into<u8>, began: Time) {
        self.cx.measure_since(metric, began);
    }
}

impl<'w, P: Pattern, D> Deref for Context<'_, 'w, P, D> {
    type Target = Cx<'w, P>;

    fn deref(&self) -> &Cx<'w, P> {
        self.cx
    }
}

impl<'w, P: Pattern, D> DerefMut for Context<'_, 'w, P, D> {
    fn deref_mut(&mut self) -> &mut Cx<'w, P> {
        self.cx
    }
}

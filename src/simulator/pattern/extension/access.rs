//! Lends the handlers and checks of a released pattern the run of the extended one.

use std::any::Any;
use std::marker::PhantomData;
use std::ops::Deref;
use std::panic::AssertUnwindSafe;
use std::sync::atomic::AtomicBool;

use slab::Slab;

use super::{Either, Extended, Extensible, Parameters};
use crate::declare::{Cluster, Nodes};
use crate::pattern::take_timer;
use crate::{Cx, HasKind, Pattern};
use kernel::effect::Effect;
use kernel::ids::NodeId;
use kernel::protocol::MessageHandle;
use kernel::time::Duration;

/// The options of a pattern without their type; none if the released pattern runs by itself.
type AnyOptions<'a> = Option<AssertUnwindSafe<&'a (dyn Any + Send + Sync)>>;

/// The options of a pattern, for the clauses of a property's scope.
pub struct Options<'a, P>(AnyOptions<'a>, PhantomData<fn() -> P>);

impl<P> Options<'_, P> {
    pub(crate) const DEFAULT: Self = Options(None, PhantomData);
}

impl<P: Extensible> Deref for Options<'_, P> {
    type Target = P::Options;

    fn deref(&self) -> &P::Options {
        typed::<P>(&self.0)
    }
}

fn typed<'a, P: Extensible>(options: &AnyOptions<'a>) -> &'a P::Options {
    options.as_ref().and_then(|it| it.0.downcast_ref()).unwrap_or(P::Options::DEFAULT)
}

/// Where the extended pattern keeps its messages and timers, which have other types than the released ones.
pub(crate) struct Host<'a, P: Pattern> {
    options: AnyOptions<'a>,
    pub(crate) messages: &'a mut dyn Messages<P::Msg>,
    pub(crate) timers: &'a mut dyn Timers<P::Timer>,
}

pub(crate) trait Messages<M>: Any + Send + Sync {
    /// Stores a released message, and returns its handle.
    fn store(&mut self, message: M) -> usize;
}

impl<M: Send + Sync + 'static, A: Send + Sync + 'static> Messages<M> for Slab<Either<M, A>> {
    fn store(&mut self, message: M) -> usize {
        self.insert(Either::Released(message))
    }
}

pub(crate) trait Timers<T>: Any + Send + Sync {
    /// Adds a released timer.
    fn add(&mut self, timer: T);
    /// Removes one, if it is set, and returns its index.
    fn take(&mut self, timer: T) -> Option<u32>;
}

impl<T: Eq + Send + Sync + 'static, A: Eq + Send + Sync + 'static> Timers<T> for Vec<Either<T, A>> {
    fn add(&mut self, timer: T) {
        self.push(Either::Released(timer));
    }

    fn take(&mut self, timer: T) -> Option<u32> {
        take_timer(self, &Either::Released(timer))
    }
}

type Message<P> = <Extended<P> as Pattern>::Msg;
type Timer<P> = <Extended<P> as Pattern>::Timer;

const NOT_EXTENDED: &str = "the default options need a message or a timer that was not released";

impl<'a, P: Extensible> Cx<'a, P> {
    /// The parameters that the pattern has gained.
    #[doc(hidden)]
    pub fn options(&self) -> &'a P::Options {
        self.host.as_ref().map_or(P::Options::DEFAULT, |host| typed::<P>(&host.options))
    }

    /// Like [`Cx::send`].
    #[doc(hidden)]
    pub fn send_added(&mut self, to: NodeId, msg: P::AddedMsg) {
        let kind = P::INFO.messages.len() as u8 + msg.kind();
        let all = self.host.as_mut().map(|host| &mut *host.0.messages as &mut dyn Any);
        let Some(all) = all.and_then(|it| it.downcast_mut::<Slab<Message<P>>>()) else {
            return self.bug(NOT_EXTENDED);
        };
        let handle = all.insert(Either::Added(kind, msg)) as MessageHandle;
        self.effects().list.push(Effect::Send(to, kind, handle));
    }

    /// Like [`Cx::set_timer`].
    #[doc(hidden)]
    pub fn set_added_timer(&mut self, timer: P::AddedTimer, after: Duration) {
        let timer = added::<P>(timer);
        let Some(all) = self.all_timers() else { return self.bug(NOT_EXTENDED) };
        let old = take_timer(all, &timer);
        all.push(timer);
        self.effects().list.push(Effect::SetTimer(timer.kind(), old, after));
    }

    /// Like [`Cx::cancel_timer`].
    #[doc(hidden)]
    pub fn cancel_added_timer(&mut self, timer: P::AddedTimer) {
        if let Some(index) = self.all_timers().and_then(|all| take_timer(all, &added::<P>(timer))) {
            self.effects().list.push(Effect::CancelTimer(index));
        }
    }

    fn all_timers(&mut self) -> Option<&mut Vec<Timer<P>>> {
        (&mut *self.host.as_mut()?.0.timers as &mut dyn Any).downcast_mut()
    }
}

fn added<P: Extensible>(timer: P::AddedTimer) -> Timer<P> {
    Either::Added(P::INFO.timers.len() as u8 + timer.kind(), timer)
}

impl<'a, P: Extensible> Cluster<'a, P> {
    /// The parameters that the pattern has gained.
    #[doc(hidden)]
    pub fn options(&self) -> &'a P::Options {
        typed::<P>(&self.nodes.options().0)
    }

    /// Like [`Cluster::received`].
    #[doc(hidden)]
    pub fn received_added(&self, kind: impl Into<u8>) -> bool {
        self.received(P::INFO.messages.len() as u8 + kind.into())
    }
}

impl<P: Extensible> Extended<P> {
    pub(crate) fn erased(&self) -> Options<'_, P> {
        Options(Some(AssertUnwindSafe(&self.options)), PhantomData)
    }

    /// Calls a handler of the released pattern.
    #[inline]
    pub(super) fn handle<T>(&self, cx: &mut Cx<Self>, call: impl FnOnce(&P, &mut Cx<P>) -> T) -> T {
        let host = Host { options: self.erased().0, messages: cx.messages, timers: cx.timers };
        let mut lent = Cx {
            me: cx.me,
            config: cx.config,
            clock: cx.clock,
            at: cx.at,
            rng: cx.rng,
            numbers: cx.numbers,
            timers: &mut Vec::new(),
            messages: &mut Slab::new(),
            effects: cx.effects,
            journal: cx.journal.as_deref_mut(),
            has_read_clock: AtomicBool::new(false),
            bug: cx.bug,
            host: Some(AssertUnwindSafe(host)),
        };
        let result = call(&self.released, &mut lent);
        *cx.has_read_clock.get_mut() |= lent.has_read_clock.into_inner();
        cx.bug = lent.bug;
        result
    }

    /// Calls a check of the released pattern.
    #[inline]
    pub(crate) fn check<T>(
        &self,
        of: &Cluster<Self>,
        call: impl FnOnce(&P, &Cluster<P>) -> T,
    ) -> T {
        let nodes = Released { nodes: of.nodes, pattern: self };
        of.lend(&nodes, |cluster| call(&self.released, cluster))
    }
}

/// The nodes of an extended pattern, as those of the released one.
struct Released<'a, P: Extensible> {
    nodes: &'a dyn Nodes<Extended<P>>,
    pattern: &'a Extended<P>,
}

impl<P: Extensible> Nodes<P> for Released<'_, P> {
    fn count(&self) -> u16 {
        self.nodes.count()
    }

    fn node(&self, id: NodeId) -> Option<&P::Node> {
        self.nodes.node(id)
    }

    fn disk(&self, id: NodeId) -> &P::Disk {
        self.nodes.disk(id)
    }

    fn name(&self, id: NodeId) -> &str {
        self.nodes.name(id)
    }

    fn message(&self) -> Option<(NodeId, &P::Msg)> {
        let (from, message) = self.nodes.message()?;
        Some((from, message.released()?))
    }

    fn options(&self) -> Options<'_, P> {
        self.pattern.erased()
    }
}

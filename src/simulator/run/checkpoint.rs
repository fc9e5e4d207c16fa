//! A state of a run from which it can continue.

use std::rc::Rc;
use std::sync::Arc;

use crate::frame::{ClockFrame, NodeFrame, TimerFrame};
use crate::monitor::Scrape;
use kernel::config::Config;
use kernel::host::ActiveTimer;
use kernel::ids::NodeId;
use kernel::order::by_key;
use kernel::prose;
use kernel::time::Time;
use kernel::trace::Trace;
use kernel::world::{Env, World};
use pattern::instance::ErasedPattern;
use pattern::view::NodeView;

/// What a message may carry beyond the kernel's estimate, in bytes: about one batch of a Raft log. The messages that
/// pile up at a stalled follower are such batches.
const PAYLOAD_BYTES: u64 = 700;

/// A world with the state of its pattern.
#[derive(Clone)]
pub(crate) struct Checkpoint {
    /// The world.
    pub(crate) world: World,
    /// The nodes.
    pub(crate) protocol: Box<dyn ErasedPattern>,
    /// The last scrape of its metrics, if the run is monitored.
    pub(crate) scraped: Option<Rc<Scrape>>,
}

impl Checkpoint {
    /// The number of records before it.
    pub(crate) fn records(&self) -> u32 {
        self.world.records
    }

    /// About how many bytes a copy takes. [`World::size`] decides where a run stops, so it cannot be raised.
    pub(crate) fn size(&self) -> u64 {
        self.world.size() + PAYLOAD_BYTES * u64::from(self.world.under_way)
    }

    /// The state of a node.
    pub(crate) fn node(&self, config: &Config, now: Time, id: NodeId, detailed: bool) -> NodeFrame {
        let host = &self.world.hosts[id.index()];
        let frame =
            |armed: &ActiveTimer| TimerFrame { kind: armed.kind, set: armed.set, due: armed.due };
        let timers = host.timers.iter().filter(|_| detailed);
        let mut timers: Vec<TimerFrame> = timers.map(frame).collect();
        by_key(&mut timers, |timer| timer.due.0 << 8 | u64::from(timer.kind));

        let mut view = if detailed { self.protocol.view(id) } else { NodeView::default() };
        let unanswered_since = self.protocol.unanswered_since(id, now);
        if let Some(since) = unanswered_since {
            view.field("request pending since", prose::time(since));
        }

        NodeFrame {
            id,
            name: Arc::clone(&config.names.0[id.index()]),
            role: config.roles[id.index()],
            status: host.status,
            state: host.state,
            moved: host.moved,
            timers,
            waiting: host.inbox.len() as u32,
            slow: host.slow,
            clock: ClockFrame::of(&host.clock, now),
            is_unanswered: unanswered_since.is_some(),
            view,
        }
    }

    /// Moves past the next event or action; false if there is none or a limit is reached.
    #[inline]
    pub(crate) fn step(&mut self, config: &Config, trace: &mut Trace) -> bool {
        self.world.step(&mut Env::new(self.protocol.as_mut(), config, trace))
    }
}

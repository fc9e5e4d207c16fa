//! What the machine and the process of a node do at a time.

use kernel::ids::NodeId;
use kernel::time::Time;
use language::input::Input;
use pattern::statistics::Phase;
use pattern::telemetry::{Change, OperationKind};

use super::Run;
use crate::why::evidence::BlockId;
use crate::why::traces::{Kind, SpanRef};

impl<'a> Run<'a> {
    /// The changes of a node up to a time, the last one first.
    pub fn changes(
        &self,
        node: NodeId,
        until: Time,
    ) -> impl Iterator<Item = (Time, Change)> + use<'a> {
        let all = self.traces.changes.iter().rev();
        all.filter(move |(at, of, _)| *of == node && *at <= until)
            .map(|(at, _, change)| (*at, *change))
    }

    /// The changes of the nodes of a block and of its autoscaler up to a time, the last one first.
    pub fn changes_in(
        &self,
        block: BlockId,
        until: Time,
    ) -> impl Iterator<Item = (Time, NodeId, Change)> + use<'a> {
        let (all, system) = (self.traces.changes.iter().rev().copied(), self.system);
        all.filter(move |(at, node, _)| *at <= until && system.block_of(*node) == block)
    }

    /// The phases that the process of a node has entered up to a time, the last one first.
    pub fn phases(
        &self,
        node: NodeId,
        until: Time,
    ) -> impl Iterator<Item = (Time, Phase)> + use<'a> {
        self.changes(node, until).filter_map(|(at, change)| match change {
            Change::Process(phase) => Some((at, phase)),
            _ => None,
        })
    }

    /// The same since the process was last ready.
    pub fn downtime(&self, node: NodeId, at: Time) -> impl Iterator<Item = (Time, Phase)> {
        self.phases(node, at).take_while(|(_, phase)| *phase != Phase::Ready)
    }

    /// The phase of a process at a time.
    pub fn phase(&self, node: NodeId, at: Time) -> Phase {
        let index = self.system.model.block_of(node).index_of(node);
        let service = self.system.service(self.system.block_of(node));
        let is_spare = service.is_some_and(|service| index >= service.replicas);
        let first = if is_spare { Phase::Stopped } else { Phase::Ready };
        self.phases(node, at).next().map_or(first, |(_, phase)| phase)
    }

    /// Since when the machine of a node is down, if it is at a time.
    pub fn down_since(&self, node: NodeId, at: Time) -> Option<Time> {
        let mut changes = self.changes(node, at);
        let last = changes.find(|(_, change)| matches!(change, Change::Down | Change::Up));
        last.filter(|(_, change)| *change == Change::Down).map(|(since, _)| since)
    }

    /// Whether a node takes requests at a time.
    pub fn is_serving(&self, node: NodeId, at: Time) -> bool {
        self.down_since(node, at).is_none() && self.phase(node, at) == Phase::Ready
    }

    /// Whether a node has served up to a time, and is no spare replica.
    pub fn has_run(&self, node: NodeId, at: Time) -> bool {
        self.phase(node, Time::ZERO) == Phase::Ready
            || self.phases(node, at).any(|(_, phase)| phase == Phase::Ready)
    }

    /// Whether the process of a node has stopped at exactly this time.
    pub fn stops_at(&self, node: NodeId, at: Time) -> bool {
        let mut phases = self.phases(node, at).take_while(|(since, _)| *since == at);
        phases.any(|(_, phase)| matches!(phase, Phase::Stopped | Phase::Starting | Phase::Crashed))
    }

    /// Whether the scenario kills a process at exactly this time.
    pub fn is_killed_at(&self, node: NodeId, at: Time) -> bool {
        let mut kills = self.case.faults.iter().filter(|fault| fault.input == Some(Input::Kill));
        kills.any(|fault| {
            let mut times = fault.actions.iter().map(|timed| timed.at);
            times.any(|time| time == at) && fault.nodes.contains(&node)
        })
    }

    /// The last of a node's peers to take over until a time, and when.
    pub fn last_takeover(&self, node: NodeId, until: Time) -> Option<(Time, NodeId)> {
        let changes = self.changes_in(self.system.block_of(node), until);
        let mut takeovers = changes.filter(|(at, peer, change)| {
            matches!(change, Change::Promoted | Change::Leads { .. })
                && *at > Time::ZERO
                && self.system.peers(node).any(|other| other == *peer)
        });
        takeovers.next().map(|(at, peer, _)| (at, peer))
    }

    /// Whether a node leads its peers at a time, as far as the run shows. The first of them leads at first.
    pub fn leads(&self, node: NodeId, at: Time) -> bool {
        let leader = self.last_takeover(node, at).map(|(_, peer)| peer);
        self.system.has_leader(self.system.block_of(node))
            && leader.or(self.system.peers(node).next()) == Some(node)
    }

    pub fn is_liveness_probe(&self, span: SpanRef) -> bool {
        let probe = self.system.model.block_of(span.node).liveness();
        span.kind == Kind::Request
            && probe
                .is_some_and(|(index, _)| span.operation.kind() == OperationKind::Declared(index))
    }
}

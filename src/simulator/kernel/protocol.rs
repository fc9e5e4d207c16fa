//! The interface between a world and a protocol, which has the nodes, the messages and the timers,
//! and calls the handlers.
//!
//! The kernel is compiled once and does not know the types of the protocols. The world decides what
//! happens in which order, and refers to messages and timers by index. The protocol has their
//! values. Its handlers tell the world what to do by adding to [`World::effects`].

use std::any::Any;

use crate::config::Config;
use crate::digest::Digest;
use crate::ids::{NodeId, RecordId};
use crate::time::Duration;
use crate::trace::Recorder;
use crate::users::RequestLedger;
use crate::world::World;

/// A running protocol.
pub trait Protocol: Any {
    /// Lets a node handle an event, and returns the state of the node after that. The effects are added
    /// to those of the world.
    fn handle(&mut self, world: &mut World, config: &Config, id: NodeId, call: &Call) -> u8;
    /// Checks the properties after an event of a node.
    fn check(&mut self, world: &mut World, recorder: &mut Recorder, id: NodeId, record: RecordId);
    /// Tells the world which properties apply, before any node boots.
    fn prepare(&mut self, world: &mut World);
    /// Checks the properties after a node has crashed or lost its disk.
    fn check_crash(
        &mut self,
        world: &mut World,
        recorder: &mut Recorder,
        id: NodeId,
        record: RecordId,
    );
    /// Checks the property with this index at a deadline that [`World::check_at`] has set.
    fn check_deadline(
        &mut self,
        world: &mut World,
        recorder: &mut Recorder,
        index: usize,
        id: NodeId,
        record: RecordId,
    );
    /// Tells the world what the liveness properties wait for. Returns the time until the next poll, if
    /// there are any.
    fn poll(&mut self, world: &mut World, config: &Config) -> Option<Duration>;
    /// About how many bytes its state takes, beyond what the world estimates from its own.
    fn memory(&self, world: &World) -> u64;
    /// A hash of the volatile state and the disk of a node, if it covers all that an input can change.
    fn state_hash(&self, id: NodeId) -> Option<u64>;
    /// What its handlers have entered of the users' requests.
    fn ledger(&mut self) -> &mut dyn RequestLedger;
    /// For how long after its sending a message is sent again if a cut has lost it; `None` if it stays lost.
    fn retransmits(&self, from: NodeId, to: NodeId, parcel: MessageHandle) -> Option<Duration>;
    /// Deletes the volatile state and the timers of a node, because it crashes.
    fn stop(&mut self, id: NodeId);
    /// Deletes the disk of a node.
    fn wipe(&mut self, id: NodeId);
    /// The content of a message in one short line.
    fn label(&self, parcel: MessageHandle) -> String;
    /// Adds the content of a message to a digest.
    fn hash(&self, parcel: MessageHandle, digest: &mut Digest);
    /// Copies a message, and returns the index of the copy.
    fn copy(&mut self, parcel: MessageHandle) -> MessageHandle;
    /// Deletes a message that will not be handled.
    fn discard(&mut self, parcel: MessageHandle);
}

/// An event that a node handles.
#[derive(Clone, Copy)]
pub enum Call<'a> {
    /// The node boots.
    Boot,
    /// A message from this sender arrives.
    Message(NodeId, MessageHandle),
    /// The timer with this index expires.
    Timer(usize),
    /// The node gets an input.
    Input(&'a str),
}

/// The index of a message in the protocol's table.
pub type MessageHandle = u32;

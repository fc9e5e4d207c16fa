//! A store without a primary, as Cassandra is. Any replica takes a read or a write, and asks the others until a
//! majority has responded. Of two writes, the one with the later timestamp wins.

use std::sync::Arc;

use common::quorum::{NodeSet, majority};
use kernel::ids::NodeId;
use kernel::time::Duration;

use super::data::{Entry, Row};
use super::execute::{Executed, overwritten};
use super::{Handler, Stage};
use crate::model::Key;
use crate::runtime::message::Message;
use crate::runtime::slots::Handle;
use crate::runtime::statement::{Commit, Verb, Version};
use crate::runtime::timers::Timer;

/// How long a replica waits for a majority.
const TIMEOUT: Duration = Duration::secs(1);

#[derive(Clone, Debug, Hash)]
pub enum Quorum {
    /// Asks for a row, and with a write also to store this version of it.
    Request { session: Handle, key: Key, written: Option<Row> },
    /// The row before that write.
    Response { session: Handle, row: Row },
}

/// A statement that waits for a majority.
#[derive(Clone, Debug, Hash)]
pub struct Gathering {
    responded: NodeSet,
    /// The latest version that a replica had before.
    latest: Row,
    commit: Option<Commit>,
}

impl Handler<'_, '_, '_> {
    pub(super) fn gather(
        &mut self,
        session: Handle,
        key: Key,
        mut commit: Option<Commit>,
    ) -> Executed {
        let (latest, me) = (self.row(key), self.replica());
        let version = Version((self.cx.kernel.now().0 + 1) << 8 | u64::from(me));
        let written = commit.as_mut().and_then(|commit| {
            commit.timestamp = Some(version);
            Some(Row::after(commit.writes.first()?, version, commit.request))
        });
        written.into_iter().for_each(|row| self.data.merge(key, row));
        for peer in self.peers() {
            self.cx.send(peer, Message::Quorum(Quorum::Request { session, key, written }));
        }
        if let Some(it) = self.it.sessions.get_mut(session) {
            it.stage = Stage::Replicating;
            it.gathering =
                Some(Box::new(Gathering { responded: NodeSet::of(NodeId(me)), latest, commit }));
        }
        self.cx.add_timer(Timer::Majority(session), TIMEOUT);
        Executed::Gathering
    }

    pub(super) fn on_quorum(&mut self, from: NodeId, message: Quorum) {
        let (handle, row) = match message {
            Quorum::Request { session, key, written } => {
                let row = self.row(key);
                written.into_iter().for_each(|row| self.data.merge(key, row));
                return self.cx.send(from, Message::Quorum(Quorum::Response { session, row }));
            }
            Quorum::Response { session, row } => (session, row),
        };
        let replica = NodeId(self.cx.block.index_of(from) % self.declared.replicas);
        let Some(session) = self.it.sessions.get_mut(handle) else { return };
        let Some(gathering) = &mut session.gathering else { return };
        gathering.responded.insert(replica);
        if row.version > gathering.latest.version {
            gathering.latest = row;
        }
        if gathering.responded.len() < majority(self.declared.replicas) {
            return;
        }
        let (key, origin, latest) = (session.statement.key, session.origin, gathering.latest);
        let gathered = self.cx.now.since(session.since);
        let reply = match (gathering.commit.take(), &session.statement.verb) {
            (Some(mut commit), Verb::Write(write)) => {
                for row in &mut commit.writes {
                    (row.before, row.overwrites) =
                        (latest.value, overwritten(write.seen, latest, origin.request));
                }
                self.append(Entry::Commit(Arc::new(commit)));
                self.reply(key, self.row(key))
            }
            _ => self.respond_with(&origin, key, latest, gathered),
        };
        self.succeed(handle, reply);
    }
}

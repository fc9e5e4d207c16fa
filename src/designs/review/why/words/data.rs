//! Says why a request reads or writes the wrong value.

use kernel::ids::NodeId;
use kernel::prose::{count, duration, time};
use language::model::{Mode, Shipping};

use super::clause::{Clause, clause};
use super::figures::delay;
use super::{Phrase, Writer, say};
use crate::why::evidence::{BlockId, Branch, Data, Missed, Overwrite, Staleness};

impl Writer<'_> {
    pub(super) fn data(&self, data: &Data) -> Phrase {
        match *data {
            Data::Read { node, request, key, .. } => {
                say!("request {request} reads key {key} from {}", self.node(node))
            }
            Data::Overwrite(ref write) => self.overwrite(write),
            Data::Blind { edge, key, .. } => {
                let (caller, store) = self.ends(edge);
                say!("{caller} writes key {key} of {store} without reading it first")
                    .note(clause!("nothing checks its value"))
            }
            Data::Lagging { edge, node, age, .. } => {
                let source = self.node(node);
                say!("the read goes to the replica {source}, which has not received that write after {}", duration(age))
                    .note(self.replication(edge.to))
                    .cause(clause!("the read goes to {source}, a lagging replica"))
            }
            Data::StaleEntry { node, key, writer, why } => self.stale_entry(node, key, writer, why),
            Data::EarlyInvalidation { edge, store, request, key, gap } => {
                let ((caller, cache), store) = (self.ends(edge), self.block(store));
                say!("request {request} invalidates key {key} in {cache}, {} before its write to {store} commits", duration(gap))
                    .note(clause!("it does not invalidate the entry again"))
                    .cause(clause!("{caller} invalidates {cache} before its write commits, and a concurrent read puts the stale value back"))
            }
            Data::Expired { edge, .. } => {
                let caller = self.block(edge.from);
                say!("{caller} serves an expired cache entry, however old, while its source fails")
            }
            Data::Branch(ref branch) => self.branch(branch),
            Data::TakesOver { node, from } => {
                let block = self.system.block_of(node);
                let role = if self.system.store(block).is_some() { "primary" } else { "leader" };
                let automatic = self.system.store(block).is_none_or(|store| {
                    !store.lacks_majority() && store.promote != language::model::Promote::Manual
                });
                say!(
                    "{}{} takes over as the {role}",
                    self.node(node),
                    self.other_region(node, from)
                )
                .note(self.takeover(block).filter(|_| automatic))
            }
            Data::Lost { old, new, writes, .. } if old == new => say!(
                "{} starts again without {}",
                self.node(new),
                count(writes, "acknowledged write")
            )
            .note(self.takeover(self.system.block_of(new))),
            Data::Lost { old, new, writes, .. } => {
                let (name, place) = (self.node(new), self.other_region(new, old));
                say!(
                    "{name} misses {} that {} acknowledges before the failover",
                    count(writes, "write"),
                    self.node(old)
                )
                .note(self.replication(self.system.block_of(old)))
                .cause(clause!(
                    "the failover to {name}{place} drops writes that were not replicated"
                ))
            }
            Data::LeaseExpired { store, request } => {
                say!("the lease expires, and {} grants it to request {request}", self.block(store))
            }
            Data::OldLeader { node, store, after, successor } => {
                let (name, target, after) = (self.node(node), self.block(store), duration(after));
                let is_unfenced = self.system.store(store).is_some_and(|store| !store.has_fencing);
                let phrase = match successor.map(|successor| self.node(successor)) {
                    None => say!("{name} writes to {target} {after} after it acquired its lease")
                        .cause(clause!("{name} writes after its lease has expired")),
                    Some(successor) => say!("a write of the old leader {name} reaches {target} {after} after {successor} has taken over")
                        .cause(clause!("{name} writes after {successor} has replaced it as the leader")),
                };
                phrase.note(is_unfenced.then(|| clause!("{target} does not check fencing tokens")))
            }
            Data::Overtakes { block, broker, early, late } => {
                let name = self.block(block);
                let reason = match broker {
                    Some(log) if self.system.partitions(log).is_some() => None,
                    Some(queue) => Some(clause!(
                        "{} has no partitions, so it keeps no order for a key",
                        self.block(queue)
                    )),
                    None => {
                        Some(clause!("nothing makes the requests of one key wait for each other"))
                    }
                };
                say!("request {early} overtakes request {late} at {name}")
                    .note(reason)
                    .cause(clause!("{name} does not process one key in order"))
            }
            Data::LateWrite { store, older, newer, gap } => {
                let name = self.block(store);
                say!("the write of request {older} reaches {name} {} after the newer one of request {newer}", duration(gap))
                    .cause(clause!("two updates of one key reach {name} out of order"))
            }
            Data::SeparateCommits { edge, next, .. } => {
                let (caller, store) = self.ends(edge);
                say!("{caller} commits its write to {store} on its own").note(match next {
                    Some((other, gap)) => clause!(
                        "its write to {} follows {} later, in another commit",
                        self.block(other),
                        duration(gap)
                    ),
                    None => clause!("no other write of the request balances it"),
                })
            }
        }
    }

    /// ` in the region us-west`, if a node is in another one than a second node.
    fn other_region(&self, node: NodeId, other: NodeId) -> String {
        let architecture = &self.system.architecture;
        let region = architecture
            .region_of(node)
            .filter(|region| Some(*region) != architecture.region_of(other));
        region
            .map(|region| format!(" in the region {}", architecture.regions[region].whole.name))
            .unwrap_or_default()
    }

    /// How the writes of a store get to its replicas.
    fn replication(&self, store: BlockId) -> Option<Clause> {
        let settings = self.system.store(store).filter(|store| store.has_backups())?;
        let (name, lag) = (self.block(store), duration(settings.lag));
        Some(match (settings.mode, settings.shipping) {
            (Mode::Async, Shipping::Batch) => {
                clause!("{name} replicates asynchronously, and sends its writes every {lag}")
            }
            (Mode::Async, Shipping::Stream) => {
                clause!("{name} replicates asynchronously, and sends each write after {lag}")
            }
            (mode, _) => clause!("{name} has mode={}", mode.word()),
        })
    }

    fn lifetime(&self, cache: BlockId) -> Option<Clause> {
        self.system.cache(cache).map(|settings| {
            clause!("the entries of {} live for {}", self.block(cache), delay(settings.ttl))
        })
    }

    fn overwrite(&self, write: &Overwrite) -> Phrase {
        let ((caller, store), Overwrite { request, key, gap, .. }) = (self.ends(write.edge), write);
        let phrase = say!(
            "request {request} writes key {key} based on what it read {} earlier",
            duration(*gap)
        );
        match write.stale_source {
            Some(source) => phrase
                .note(clause!("{} did not have the latest write at that time", self.node(source)))
                .cause(clause!(
                    "{caller} writes {store} based on a stale read from {}",
                    self.node(source)
                )),
            None => phrase
                .note(Clause::from(match write.is_transaction {
                    true => "that read has not locked the row",
                    false => {
                        "no transaction, lock or conditional write joins the read and the write"
                    }
                }))
                .cause(clause!(
                    "two requests at {caller} read and write the same row of {store} concurrently"
                )),
        }
    }

    fn stale_entry(&self, node: NodeId, key: u32, writer: u32, why: Staleness) -> Phrase {
        let name = self.owner(node);
        let phrase = match why {
            Staleness::Refilled(request) => {
                say!("request {request} puts a value of key {key} into {name} that lacks the write of request {writer}")
                    .cause(clause!("a concurrent request fills {name} with a stale value"))
            }
            Staleness::Lagging { request, replica } => {
                let replica = self.node(replica);
                say!("request {request} fills {name} from the replica {replica}, which lacks the write of request {writer}")
                    .cause(clause!("{name} is refilled from {replica}, a lagging replica"))
            }
            Staleness::UpdateFails => {
                say!("the update of {name} after that write does not arrive").cause(clause!("an update of {name} is lost"))
            }
            Staleness::UpdateMisses => say!("the update for that write does not reach the entry at {}", self.node(node))
                .cause(clause!("an update of {name} is lost")),
            Staleness::UpdatePending => say!("request {writer} has written key {key}, and has not got as far as updating {name}")
                .cause(clause!("{name} is not updated together with the write")),
            Staleness::NeverUpdated => say!("{name} keeps its entry for key {key}, because the write does not invalidate it")
                .cause(clause!("nothing invalidates {name} after a write")),
        };
        phrase.note(self.lifetime(self.system.block_of(node)))
    }

    fn branch(&self, branch: &Branch) -> Phrase {
        let ((name, store), Branch { request, key, value, writer, .. }) =
            (self.ends(branch.edge), branch);
        let (source, block, at) =
            (self.node(branch.source), self.system.block_of(branch.source), time(branch.written));
        let whose =
            if writer == request { "its own request".into() } else { format!("request {writer}") };

        let phrase = say!(
            "{name} reads {value} for key {key} from {source}, and a condition of request {request} depends on that"
        );
        match branch.why {
            Missed::Stale => phrase
                .note(clause!("the read misses the write that {whose} has made at {at}"))
                .note(self.lifetime(block).or_else(|| self.replication(block)))
                .cause(clause!("{name} decides on a stale read from {source}")),
            Missed::Uncommitted => phrase
                .note(clause!(
                    "the row is written in a transaction of {whose}, which only commits at {at}"
                ))
                .cause(clause!(
                    "{name} reads {store} before the transaction that writes the row has committed"
                )),
            Missed::Early => phrase
                .note(clause!("the write of {whose} only takes effect at {at}"))
                .cause(clause!(
                    "{name} checks {store} before a concurrent write, and acts on what it has read"
                )),
            Missed::Forgotten => phrase
                .note(clause!("the entry that {whose} has written at {at} is gone"))
                .note(self.lifetime(block))
                .cause(clause!("{name} decides on an entry that {store} has lost")),
        }
    }
}

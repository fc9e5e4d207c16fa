//! Says what a design lacks, and what a run without that flaw supposes.

use kernel::prose::duration;
use language::model::{Promote, Storage};

use super::clause::{Clause, clause};
use super::figures::delay;
use super::{Phrase, Writer, say};
use crate::why::evidence::Flaw;

impl Writer<'_> {
    pub(super) fn flaw(&self, flaw: Flaw) -> Phrase {
        let (system, site) = (self.system, flaw.site());
        let name = self.block(site.block);
        let role = if system.store(site.block).is_some() { "primary" } else { "leader" };
        let whole = match system.architecture.blocks[site.block].shards {
            2.. => clause!("a shard of {name}"),
            _ => clause!("{name}"),
        };
        let block = &system.model.blocks[site.block];

        match flaw {
            // The one node of such a broker may stand for a cluster or a managed service.
            Flaw::SingleNode(_) if block.keyword == "broker" && block.product.is_some() => {
                say!(whole => " is unavailable as a whole, and nothing stands in for it")
            }
            Flaw::SingleNode(_) => {
                say!(whole => " has only one node, and nothing stands in for it")
            }
            Flaw::OneZone(_) => say!("all nodes of {whole} are in one zone"),
            Flaw::OneRegion(_) => say!(whole => " runs in only one region"),
            Flaw::Colocated { node, replicas, is_zone, .. } => {
                let (all, place) =
                    (system.peers(node).count(), if is_zone { "zone" } else { "region" });
                say!(whole => " loses its quorum, as {replicas} of its {all} replicas share a {place}")
            }
            Flaw::SlowFailover(block) => {
                let text = clause!("{name} has to fail over to a new {role}");
                let timeout = duration(system.failover(block).unwrap_or_default());
                say!(text => ", and its failover timeout is {timeout}")
            }
            Flaw::NoFailover(block) => match system.store(block).map(|store| store.promote) {
                Some(Promote::Manual) => say!("{name} has no automatic failover"),
                Some(Promote::Region) => {
                    say!("{name} cannot elect a new primary in the same region")
                }
                _ => say!("{name} has no majority left to elect a new {role}"),
            },
            Flaw::LongTimeout(edge) => self.timeout(edge).unwrap_or_default().into(),
            Flaw::TightTimeout(edge) => {
                let (key, limit) = system.time_limit(edge).unwrap_or_default();
                say!(
                    "calls on {} now take longer than their {key} of {}",
                    self.edge(edge),
                    duration(limit)
                )
            }
            Flaw::NoQuota(_, load) => {
                say!("requests from {} use up the shared capacity of {name}", self.block(load))
            }
            Flaw::NoRetry(edge) => self.no_retries(edge).unwrap_or_default().into(),
            Flaw::HardDependency(edge) if system.cache(edge.to).is_some() => {
                say!("requests at {name} depend on {}, with no fallback", self.block(edge.to))
            }
            Flaw::HardDependency(edge) => {
                say!("requests at {name} depend on {}", self.block(edge.to))
            }
            Flaw::VolatileStorage(block) => match system.storage(block) {
                Storage::Memory => say!("{name} keeps its data only in memory"),
                _ => say!("{name} keeps its data on an ephemeral disk"),
            },
            Flaw::SlowStart(block) => {
                let start = system.service(block).map(|service| delay(service.lifecycle.start));
                say!("a new process of {name} needs {} to start", start.unwrap_or_default())
            }
            Flaw::Overlap(_) => say!("{name} starts a run while its previous one is still going")
                .cause(clause!("runs of the cron job {name} overlap")),
            Flaw::DualWrite(edge) => {
                let broker = self.block(edge.to);
                say!(
                    "{name} publishes to {broker} in a separate step after its other work, and nothing repeats that step"
                )
            }
            Flaw::EarlyMarker(edge) => {
                let store = self.block(edge.to);
                say!("the request is repeated at {name}, finds the marker that its failed attempt left in {store}, and returns early")
                    .cause(clause!("{name} writes its marker to {store} before the work is done, so the retry skips that work"))
            }
        }
    }

    pub(super) fn without(&self, flaw: Flaw) -> Clause {
        let name = self.block(flaw.site().block);
        let replica = match flaw {
            Flaw::HardDependency(edge) => {
                return clause!("with a short timeout and a fallback on {}", self.edge(edge));
            }
            Flaw::EarlyMarker(_) => return clause!("if {name} writes no marker"),
            Flaw::OneZone(_) => format!("a replica of {name} in another zone"),
            Flaw::OneRegion(_) => format!("a replica of {name} in another region"),
            _ => format!("another replica of {name}"),
        };
        clause!("if {replica} takes over immediately and unanswered work is retried there")
    }
}

//! The sentence below the figure. It is about harm, or else a failover, a fault, or how writes are acknowledged.

use super::*;
use common::tenure::silence;

impl Logs {
    pub(super) fn caption(&self, params: &Replication, cluster: &Cluster) -> String {
        self.harm(cluster)
            .or_else(|| self.failover(params, cluster))
            .or_else(|| self.fault(params, cluster))
            .unwrap_or_else(|| self.normal_case(params, cluster))
    }

    fn harm(&self, cluster: &Cluster) -> Option<String> {
        if let Some(Logged { write, .. }) = self.lost.first() {
            return Some(format!(
                "Write {write} was acknowledged, but a later primary did not have it: it is lost"
            ));
        }
        // A stale read is news only until the next write is acknowledged.
        let StaleRead { client, missed, .. } = self.causes.stale?;
        (self.acknowledged.last() == Some(&missed.logged)).then(|| {
            let client = cluster.name(client);
            format!(
                "Stale read: {client} did not see the acknowledged write {}",
                missed.logged.write
            )
        })
    }

    fn failover(&self, params: &Replication, cluster: &Cluster) -> Option<String> {
        let primary = cluster.name(self.primary.id);
        if let Some(Node::Manager(manager)) = cluster.node(THE_MANAGER)
            && manager.state == Managing::Reconfiguring
        {
            let heard = manager.reports.len();
            let total = params.replicas + 1;
            return Some(format!(
                "The manager has heard from {heard} of {total} databases, and needs more before it replaces {primary}"
            ));
        }

        let leads =
            |id| running(cluster, id).is_some_and(|server| server.state != Serving::Replica);
        if let Some(old) = params.servers().find(|id| *id != self.primary.id && leads(*id)) {
            let always_waits = params.mode != Mode::Async
                && params.wait_for_replica
                && params.fallback == Duration::ZERO;
            let consequence = if always_waits && params.fencing {
                "it cannot acknowledge new writes"
            } else {
                "what it acknowledges now will be lost"
            };
            let old = cluster.name(old);
            return Some(format!(
                "{old} still believes it is the primary, but {primary} has taken over: {consequence}"
            ));
        }

        let old = cluster.name(self.fenced(cluster)?);
        Some(format!("{old} was fenced: its log was rejected, so it has stepped down"))
    }

    fn fault(&self, params: &Replication, cluster: &Cluster) -> Option<String> {
        let primary = cluster.name(self.primary.id);
        if is_stopped(cluster, THE_MANAGER) {
            return Some(format!(
                "The manager is not running, so nobody can replace {primary} as the primary"
            ));
        }
        if !talk(cluster, self.primary.id, THE_MANAGER) {
            return Some(format!(
                "{primary} does not respond to the manager, which fails over after {} missed probes",
                params.misses
            ));
        }
        if let Some((_, unreachable)) = self.blocked(params, cluster) {
            let replica = cluster.name(unreachable[0]);
            return Some(format!(
                "{primary} cannot acknowledge writes, because they do not reach {replica}"
            ));
        }

        cluster.ids().filter(|id| *id != THE_MANAGER).find_map(|id| {
            let reason = silence(cluster, id, self.primary.id)?;
            let consequence =
                if params.is_server(id) { "it falls behind" } else { "it cannot write" };
            Some(format!(
                "{primary} is the primary, and {} {reason}, so {consequence}",
                cluster.name(id)
            ))
        })
    }

    fn normal_case(&self, params: &Replication, cluster: &Cluster) -> String {
        let Primary { id, epoch, .. } = self.primary;
        let when = if params.mode == Mode::Async
            || !params.wait_for_replica
            || is_degraded(cluster, id)
        {
            "without waiting for a replica".into()
        } else if params.mode == Mode::Chain {
            let members = &cluster.disk(id).server.config.members;
            let chain = join(members.iter().map(|id| cluster.name(*id)), " → ");
            return format!("Writes pass along the chain {chain}, and the tail acknowledges them");
        } else if params.mode == Mode::SemiSync && params.acks < params.replicas {
            format!("once they are on {} of {} replicas", params.acks, params.replicas)
        } else {
            "once every replica has them".into()
        };
        format!(
            "{} is the primary of epoch {epoch}, and acknowledges writes {when}",
            cluster.name(id)
        )
    }
}

//! Divides the requests of a caller among blocks, and gives each share the policy of its edge.

use language::keys;

use super::policies::{self, extend};
use super::ports::Protocol;
use super::routes::{Backend, Caller, Rule, Taken};
use super::{Cluster, pods};
use crate::graph::{Policy, Setting};

/// The sum of the weights of a caller's branches.
pub const WHOLE: u64 = 1_000_000;
pub const EQUAL_SHARES: &str = "each rule gets the same share of the requests";

/// The share of a caller's requests that goes to a block.
pub struct Branch {
    pub to: usize,
    /// Of [`WHOLE`].
    pub weight: u64,
    pub policy: Policy,
    /// Whether its policy is that of a rule for all requests.
    is_default: bool,
}

impl<'a> Cluster<'a> {
    /// One branch for each block that the rules lead to. No file says how often a rule matches.
    pub fn routed(&mut self, rules: &[(Caller<'a>, Taken<'_, 'a>)]) -> Vec<Branch> {
        let mut branches: Vec<Branch> = Vec::new();
        for (caller, Taken { rule, is_default }) in rules {
            let total: u64 = rule.backends.iter().map(|backend| backend.weight).sum();
            for backend in &rule.backends {
                for mut branch in self.spread(caller, Some(rule), backend) {
                    branch.weight = branch.weight * backend.weight / total / rules.len() as u64;
                    branch.is_default = *is_default;
                    self.join(&mut branches, branch);
                }
            }
        }
        branches
    }

    /// An edge has one policy, so the branches to a block become one.
    fn join(&mut self, branches: &mut Vec<Branch>, branch: Branch) {
        let Some(known) = branches.iter_mut().find(|known| known.to == branch.to) else {
            return branches.push(branch);
        };
        if !known.policy.has_effect_of(&branch.policy) {
            let head = "Their rules differ in their policies, and the default rule or else the first counts";
            self.remarks.add(head, self.graph.title(branch.to));
        }
        known.weight += branch.weight;
        if branch.is_default && !known.is_default {
            (known.policy, known.is_default) = (branch.policy, true);
        }
    }

    /// The branches to the blocks of one backend, with the policy of the rule that leads there, if any does.
    pub fn spread(
        &mut self,
        caller: &Caller<'a>,
        rule: Option<&Rule>,
        backend: &Backend<'a>,
    ) -> Vec<Branch> {
        let has_zones = !self.graph.regions.is_empty();
        let is_service = self.graph.kind(backend.host.component).is_service();
        let mut policy = rule.map(|rule| rule.policy.clone()).unwrap_or_default();
        if caller.is_proxied {
            if rule.is_none() && is_service && backend.protocol != Protocol::Tcp {
                policy = policies::mesh_default();
            }
            let retries = policy.settings.iter().any(|setting| setting.is(keys::RETRIES));
            if let Some(conditions) =
                rule.map_or(Some(""), |rule| rule.retry_on).filter(|_| retries)
            {
                policy.settings.push(Setting::new(
                    keys::RETRY_ON,
                    policies::retried_failures(conditions, backend.protocol),
                ));
            }
            extend(&mut policy, &self.destination_policy(caller, backend));
            // The proxy chooses a Pod itself, whatever the Service's session affinity is.
            policy.settings.extend(is_service.then(|| Setting::new(keys::BALANCE, "two-choices")));
        }
        if let Some(service) = &backend.host.service {
            extend(&mut policy, &policies::service(service, has_zones));
        }

        let blocks = self.endpoints(backend);
        if blocks.len() > 1 && (caller.workload.is_some() || rule.is_some()) {
            let head = "Calls go to each version in proportion to its Pods, in the design even while it is down";
            self.remarks.add(head, self.hosts.name(backend.host.id));
        }
        let pods: u64 = blocks.values().sum();
        let branch = |(to, own_pods): (usize, u64)| {
            let mut policy = policy.clone();
            extend(&mut policy, &self.readiness(to));
            Branch { to, weight: WHOLE * own_pods / pods, policy, is_default: false }
        };
        blocks.into_iter().map(branch).collect()
    }

    /// What holds for the calls of a block, whoever makes them.
    pub fn readiness(&self, block: usize) -> Policy {
        let workload = self.workload_of(block).filter(|_| self.graph.kind(block).is_service());
        workload.map(|index| pods::readiness(&self.workloads[index])).unwrap_or_default()
    }

    /// The policy of a branch as an arrow has it. An empty one would be replaced by that of unknown callers.
    pub fn arrow_policy(&self, branch: &Branch) -> Policy {
        let mut policy = branch.policy.clone();
        if policy == Policy::default() && !self.graph.components[branch.to].inbound.is_empty() {
            policy.why = "the policies of its other callers do not apply".into();
        }
        policy
    }
}

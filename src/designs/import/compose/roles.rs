//! Corrects the calls by what only Compose has: jobs that others wait for, labels for proxies, and dependencies that
//! only order the start. The rules for all formats are in [`crate::roles`].

use language::assumptions::Aspect;

use super::calls::Calls;
use crate::graph::{Arrow, Meaning};
use crate::kind::Kind;
use crate::roles;

/// Proxies that find their backends by labels or variables, each with the start of such a key.
const DISCOVERY: [(&str, &str); 3] =
    [("traefik", "traefik."), ("nginx-proxy", "VIRTUAL_HOST"), ("caddy", "caddy")];

impl Calls<'_> {
    pub fn apply_roles(&mut self) {
        self.inherit_from_jobs();
        // Which dependencies only order the start depends on who consumes, and on the backends of proxies.
        roles::connect_workers(self.graph);
        let routers = self.graph.of_kind(Kind::Router);
        routers.iter().for_each(|router| self.discover(*router));
        for router in routers {
            let networks = &self.networks;
            roles::guess_backends(self.graph, router, &|backend| networks.meet(router, backend));
        }

        self.drop_start_order();
        self.mark_backends();
        self.mark_services();
        self.mark_stated();
    }

    /// A service uses what it has the address of, unless others have the same setting, as from a shared file. Then it
    /// must also wait for it.
    fn mark_stated(&mut self) {
        for index in 0..self.graph.arrows.len() {
            let graph = &*self.graph;
            let Arrow { from, to, is_awaited, ref why, .. } = graph.arrows[index];
            let is_own = |key: &String| {
                let mut others = graph
                    .to(to)
                    .filter(|other| other.from != from && graph.kind(other.from).is_service());
                key.is_empty() || !others.any(|other| graph.keys(other.from, to).contains(key))
            };
            let is_stated =
                why.is_empty() && graph.keys(from, to).iter().any(|key| is_awaited || is_own(key));
            self.graph.arrows[index].stated.set(Aspect::Exists, is_stated);
        }
    }

    /// Marks the calls between services that have no address, and the services that are connected to nothing.
    fn mark_services(&mut self) {
        let services = self.graph.of_kind(Kind::Service);
        for at in 0..self.graph.arrows.len() {
            let Arrow { from, to, .. } = self.graph.arrows[at];
            if self.graph.kind(from) == Kind::Service
                && self.graph.kind(to).is_service()
                && self.graph.arrows[at].why.is_empty()
                && self.only_waits(from, to)
            {
                self.graph.arrows[at].why = "depends_on may only order the start".into();
            }
        }
        for at in services.iter().filter(|_| services.len() > 1) {
            let other_end = |arrow: &Arrow| if arrow.from == *at { arrow.to } else { arrow.from };
            if !self.graph.at(*at).any(|arrow| self.graph.is_block(other_end(arrow))) {
                self.graph.components[*at].note("no file names a call to or from it");
            }
        }
    }

    /// Whether a service has neither an address of another nor a link to it.
    fn only_waits(&self, from: usize, to: usize) -> bool {
        !self.graph.has_address(from, to)
            && self.services.get(to).is_some_and(|it| !self.services[from].links_to(it))
    }

    /// Whether a service seems to wait for another without calling it: they are processes of one application
    /// with one store, or it has the address of a third that calls the other.
    fn needs_no_call(&self, from: usize, to: usize) -> bool {
        let programs = [from, to].map(|at| self.graph.components[at].program.as_ref());
        let [Some(own), Some(other)] = programs else { return false };
        let shares_store =
            || self.graph.used(from, Kind::Store).iter().any(|it| self.graph.uses(to, *it));
        let mut callees = self.graph.addressed_by(from);
        self.graph.kind(from) == Kind::Service
            && self.only_waits(from, to)
            && (own.is_same(other) && own.shares_code(other) && shares_store()
                || callees
                    .any(|it| self.graph.kind(it).is_service() && self.graph.has_address(it, to)))
    }

    /// Says where only dependencies name the backends of a proxy.
    fn mark_backends(&mut self) {
        for router in self.graph.of_kind(Kind::Router) {
            let is_waited_for = |it: &Arrow| {
                self.graph.kind(it.to).is_service()
                    && it.why.is_empty()
                    && !self.graph.has_address(router, it.to)
            };
            if self.graph.from(router).any(is_waited_for) {
                self.graph.components[router]
                    .note("guess: its backends are the services that it waits for");
            }
        }
    }

    /// A service that waits for a migration uses what that prepares.
    fn inherit_from_jobs(&mut self) {
        let is_job = |calls: &Self, it: usize| calls.services.get(it).is_some_and(|it| it.is_job);
        for from in self.graph.of_kind(Kind::Service) {
            let mut jobs = self.graph.used(from, Kind::Omitted);
            let mut next = 0;
            while let Some(job) = jobs.get(next).copied() {
                next += 1;
                let targets: Vec<usize> =
                    self.graph.from(job).map(|it| it.to).filter(|_| is_job(self, job)).collect();
                for to in targets {
                    if self.graph.kind(to).is_passive() {
                        let why = format!(
                            "it waits for {}, which prepares this",
                            self.services[job].name
                        );
                        self.connect(from, to, &why);
                    } else if is_job(self, to) && !jobs.contains(&to) {
                        jobs.push(to);
                    }
                }
            }
        }
    }

    /// Connects a proxy to the services whose labels ask for it.
    fn discover(&mut self, router: usize) {
        let proxy = &self.services[router];
        let known =
            DISCOVERY.iter().find(|it| proxy.image.contains(it.0) || proxy.name.contains(it.0));
        let Some((_, prefix)) = known else { return };
        for (to, service) in self.services.iter().enumerate() {
            let is_off = service.tags().any(|it| it == ("traefik.enable", "false"));
            let is_served = matches!(self.graph.kind(to), Kind::Service | Kind::Router);
            if is_served && !is_off && service.tags().any(|it| it.0.starts_with(prefix)) {
                self.connect(router, to, "");
                self.graph.mention(router, to, "");
            }
        }
    }

    /// Drops the dependencies that are no calls: on a consumer, on one's own proxy, and of a proxy on a database.
    fn drop_start_order(&mut self) {
        let consumed = self.graph.arrows.iter().filter(|arrow| arrow.meaning == Meaning::Consumes);
        let consumers: Vec<usize> = consumed.map(|arrow| arrow.from).collect();
        let program = |at: usize| self.graph.components[at].program.as_ref();
        let mut dropped = Vec::new();
        let mut arrows = self.graph.arrows.clone();
        arrows.retain(|arrow| {
            let (from, to) = (arrow.from, arrow.to);
            let has_backend =
                || self.graph.from(from).any(|it| self.graph.kind(it.to).is_service());
            let is_order = match (self.graph.kind(from), self.graph.kind(to)) {
                _ if self.graph.has_address(from, to) || !arrow.why.is_empty() => false,
                (Kind::Service, Kind::Router) => self.graph.uses(to, from),
                (Kind::Router, kind) if kind.is_passive() => {
                    !self.services[from].is_built && has_backend()
                }
                (kind, Kind::Service) if kind.is_service() => {
                    let is_background =
                        consumers.contains(&to) || self.graph.components[to].period.is_some();
                    // A worker waits for the web server that shares its code, and its migrations.
                    let is_behind =
                        consumers.contains(&from) || roles::is_background(self.graph, from);
                    is_background && !self.graph.components[to].is_exposed
                        || is_behind
                            && program(from)
                                .zip(program(to))
                                .is_some_and(|(own, other)| own.shares_code(other))
                        || self.needs_no_call(from, to)
                }
                _ => false,
            };
            dropped.extend(
                is_order
                    .then(|| format!("{} → {}", self.services[from].name, self.services[to].name)),
            );
            !is_order
        });
        self.graph.arrows = arrows;
        self.graph
            .list("Dependencies left out, because they seem only to order the start", dropped);
    }
}

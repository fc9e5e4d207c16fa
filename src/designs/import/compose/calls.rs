//! Finds who calls whom: by dependencies, by addresses in settings, and by the configuration of proxies.

use std::collections::{BTreeMap, BTreeSet};

use super::Service;
use super::networks::Networks;
use super::project::{Files, Project};
use super::service::{Owned, listed, short_or};
use super::variables::{filled, missing, plain};
use crate::container::{self, Address, Reference};
use crate::graph::Graph;
use crate::kind::{Guess, Kind};
use crate::names::is_one_of;
use crate::source::has_ending;

/// The name under which a container reaches the published ports.
const HOST: &str = "host.docker.internal";

/// The calls that were found so far. Services have the indexes of their components.
pub struct Calls<'a> {
    pub graph: &'a mut Graph,
    pub services: &'a [Service<'a>],
    /// The services by their host names.
    hosts: BTreeMap<String, Vec<usize>>,
    /// The components of the undeclared hosts that may be secrets.
    unnamed: BTreeMap<String, usize>,
    pub networks: Networks<'a>,
    /// The arrows that the networks do not allow.
    unreachable: BTreeSet<String>,
    /// The variables without a value that stand for hosts or images.
    pub unset: BTreeSet<String>,
}

impl<'a> Calls<'a> {
    /// Adds the arrows that the services state.
    pub fn find(
        graph: &'a mut Graph,
        services: &'a [Service<'a>],
        project: &'a Project,
        files: &mut Files,
    ) -> Calls<'a> {
        let mut hosts: BTreeMap<String, Vec<usize>> = BTreeMap::new();
        for (at, service) in services.iter().enumerate() {
            for host in service.hosts().into_iter().chain([service.name.into()]) {
                hosts.entry(host.to_ascii_lowercase()).or_default().push(at);
            }
        }
        let networks = Networks::of(services, &project.networks);
        let (unnamed, unreachable, unset) = Default::default();
        let mut calls = Calls { graph, services, hosts, unnamed, networks, unreachable, unset };
        calls.identify_by_schemes();
        let mut unknown = Vec::new();
        for (from, service) in services.iter().enumerate() {
            for name in service.dependencies() {
                match services.iter().position(|it| it.name == name) {
                    Some(to) => calls.depend(from, to),
                    None => unknown.push(format!("{} → {name}", service.name)),
                }
            }
        }
        calls.graph.list("Dependencies left out, because no file defines their service", unknown);
        for (from, service) in services.iter().enumerate() {
            for (key, value) in service.value.get("environment").fields() {
                calls.read_setting(from, key, value.text());
            }
            calls.read_setting(from, "", &service.command);
            calls.read_build(from, service.value.get("build").get("args"));
            let configs = listed(service.value.get("configs")).iter();
            for config in configs.map(|it| project.configs.get(&short_or(it, "source"))) {
                calls.read_file(from, config.text());
            }
            if calls.graph.kind(from) == Kind::Router {
                calls.read_mounts(from, service.value.get("volumes"), files);
            } else if calls.graph.kind(from) == Kind::Service {
                calls.read_mounted_settings(from, service.value.get("volumes"), files);
                for text in
                    service.built_settings(project).iter().filter_map(|path| files.get(path))
                {
                    calls.guess_calls(from, &text, "a file in its build context has its address");
                }
            }
        }

        // A published port is reached through the host, whatever the networks are.
        let mut unreachable = std::mem::take(&mut calls.unreachable);
        for arrow in &calls.graph.arrows {
            let [from, to] = [arrow.from, arrow.to].map(|at| &calls.graph.components[at].id);
            unreachable.remove(&format!("{from} → {to}"));
        }
        calls
            .graph
            .list("Connections left out, because the networks do not allow them", unreachable);
        calls
    }

    fn identify_by_schemes(&mut self) {
        let mut references = Vec::new();
        for (from, service) in self.services.iter().enumerate() {
            let variables = service.value.get("environment").fields().iter();
            let settings = variables.map(|(key, value)| (&**key, value.text()));
            for (key, value) in settings.chain([("", service.command.as_str())]) {
                for address in container::addresses(key, &plain(value)) {
                    let named = self.resolve(from, &address.host).into_iter();
                    references.extend(named.map(|to| Reference::new(from, to, &address)));
                }
            }
        }
        container::identify_by_schemes(self.graph, &references);
    }

    /// Adds an arrow, unless these two have one, or no network in common.
    pub fn connect(&mut self, from: usize, to: usize, why: &str) {
        if self.networks.meet(from, to) {
            self.graph.add_use(from, to, why);
        } else if self.graph.is_block(from) && self.graph.is_block(to) {
            self.note_unreachable(from, self.services[to].name);
        }
    }

    fn note_unreachable(&mut self, from: usize, host: &str) {
        self.unreachable.insert(format!("{} → {host}", self.services[from].name));
    }

    /// Adds the arrow of a dependency.
    fn depend(&mut self, from: usize, to: usize) {
        let known = self.graph.arrows.len();
        self.connect(from, to, "");

        let dependency = self.services[from].value.get("depends_on").get(self.services[to].name);
        if let Some(arrow) = self.graph.arrows.get_mut(known) {
            arrow.is_awaited = true;
            arrow.is_optional = dependency.get("required").text().eq_ignore_ascii_case("false");
        }
    }

    /// Adds the arrow of an address in the network of its owner.
    fn address(&mut self, from: usize, to: usize, key: &str) {
        self.connect(from, to, "");
        if self.networks.meet(from, to) {
            self.graph.mention(from, to, key);
        }
    }

    /// Whether a host name of a service holds for another. An alias only does in its own network.
    fn knows(&self, from: usize, to: usize, host: &str) -> bool {
        let service = &self.services[to];
        let has_alias = |network: &Owned| {
            listed(network.get("aliases"))
                .iter()
                .any(|alias| alias.text().eq_ignore_ascii_case(host))
        };
        let networks = service.value.get("networks").fields().iter();
        let mut scopes = networks.filter(|(_, network)| has_alias(network)).peekable();

        scopes.peek().is_none()
            || service.name.eq_ignore_ascii_case(host)
            || scopes.any(|(key, _)| self.networks.is_in(from, key))
    }

    /// The services that answer to a host name, for one that asks. Several may share an alias.
    fn resolve(&self, from: usize, host: &str) -> Vec<usize> {
        let service = &self.services[from];
        let links =
            service.value.get("links").items().iter().filter_map(|it| it.text().split_once(':'));
        let linked = links
            .take(100)
            .find(|it| it.1.eq_ignore_ascii_case(host))
            .map(|it| it.0.to_ascii_lowercase());
        // Swarm has `tasks.web`, and a name may be followed by that of its network.
        let in_network =
            host.split_once('.').filter(|it| it.1.ends_with("default") || service.is_in(it.1));
        let names =
            [linked.as_deref(), Some(host), host.strip_prefix("tasks."), in_network.map(|it| it.0)];
        let mut found = names
            .into_iter()
            .flatten()
            .find_map(|it| self.hosts.get(it))
            .cloned()
            .unwrap_or_default();
        let is_near = |it: &usize| {
            self.graph.is_block(*it) && self.networks.meet(from, *it) && self.knows(from, *it, host)
        };
        if found.iter().any(is_near) {
            found.retain(is_near);
        }
        found.dedup();
        found
    }

    fn read_setting(&mut self, from: usize, key: &str, value: &str) {
        let runs = self.graph.is_block(from) && !self.graph.kind(from).is_passive();
        let text = plain(value).replace("localhost", HOST).replace("127.0.0.1", HOST);
        container::note_link(self.graph, from, key, &plain(value));
        for address in container::addresses(key, &text) {
            let mut found = self.resolve(from, &address.host);
            // A service without a network of its own is reached under the name of the one whose network it uses.
            for to in found.iter_mut().filter(|it| **it < self.services.len()) {
                let listens = |it: &usize| {
                    address.port.is_some_and(|port| self.services[*it].ports.contains(&port))
                };
                *to = self.neighbour(*to, &address).filter(listens).unwrap_or(*to);
            }
            let mut why = String::new();
            if address.host == HOST || found.is_empty() && self.is_public(&address) {
                found.extend(self.neighbour(from, &address));
                // A setting that the publisher has too is the application's own address, for links.
                let is_shared = |to: &usize| {
                    self.services[*to].value.get("environment").get(key).text() == value
                };
                found.extend(self.publisher(from, &address).filter(|it| runs && !is_shared(it)));
                why =
                    format!("a setting has the port {} of this service", address.port.unwrap_or(0));
            } else if found.is_empty() && runs {
                found.extend(self.undeclared(from, key, &address));
            }
            for to in found {
                if !why.is_empty() {
                    self.graph.add_use(from, to, &why);
                    self.graph.mention(from, to, key);
                } else if to >= self.services.len() || self.knows(from, to, &address.host) {
                    self.address(from, to, key);
                } else if runs {
                    self.note_unreachable(from, &address.host);
                }
            }
        }
        if runs && missing(value).next().is_some() {
            let found = container::addresses(key, &filled(value, |nth| format!("0unset{nth}")));
            let hosts = found.iter().filter_map(|it| it.host.strip_prefix("0unset")?.parse().ok());
            self.unset.extend(hosts.filter_map(|nth| missing(value).nth(nth)).map(String::from));
        }
    }

    /// Reads the URLs that are built into an image. Those of other hosts are mostly downloads.
    fn read_build(&mut self, from: usize, arguments: &Owned) {
        let listed = arguments.items().iter().filter_map(|it| it.text().split_once('='));
        for (key, value) in arguments.fields().iter().map(|it| (&*it.0, it.1.text())).chain(listed)
        {
            let is_inside = |it: &Address| {
                it.host == HOST || self.is_public(it) || !self.resolve(from, &it.host).is_empty()
            };
            let found = container::addresses(key, &plain(value).replace("localhost", HOST));
            if value.contains("://") && found.iter().all(is_inside) {
                self.read_setting(from, key, value);
            }
        }
    }

    /// Whether a URL seems to be that of the machine itself: an IP address with a port that a service publishes.
    fn is_public(&self, address: &Address) -> bool {
        let is_published = |port| self.services.iter().any(|it| it.published.contains(&port));
        address.scheme.starts_with("http")
            && address.host.split('.').all(|it| it.parse::<u8>().is_ok())
            && address.port.is_some_and(is_published)
    }

    /// The service that a local address means if several share a network stack: the one that listens on its port,
    /// or else the only other one.
    fn neighbour(&self, from: usize, address: &Address) -> Option<usize> {
        let stack = |at: usize| self.services[at].network_owner().unwrap_or(self.services[at].name);
        let (port, own) = (address.port?, stack(from));
        let others: Vec<usize> =
            (0..self.services.len()).filter(|it| *it != from && stack(*it) == own).collect();
        let listens = |at: &usize| self.services[*at].ports.contains(&port);
        match others[..] {
            [only] if !listens(&from) => Some(only),
            _ => others.into_iter().find(listens),
        }
    }

    /// The service that publishes the port of a local address. If that uses the asker, the address is a link back.
    fn publisher(&self, from: usize, address: &Address) -> Option<usize> {
        let port = address.port?;
        let publishes = |it: &usize| self.services[*it].published.contains(&port);
        let is_own = publishes(&from) || self.services[from].ports.contains(&port);
        let to = (0..self.services.len()).filter(publishes).find(|it| self.graph.is_block(*it))?;
        (!is_own && !self.graph.uses(to, from)).then_some(to)
    }

    /// The component for a host outside the project.
    fn undeclared(&mut self, from: usize, key: &str, address: &Address) -> Option<usize> {
        let Some(guess) = container::undeclared(key, address) else {
            if !address.is_doubtful && (address.port.is_some() || !address.scheme.is_empty()) {
                self.graph.ignore_setting(from, key);
            }
            return None;
        };
        // A name without a dot may be that of another project's container in the same network.
        if self.networks.is_enclosed(from) && address.host.contains('.') {
            self.note_unreachable(from, address.name(key));
            return None;
        }
        if guess.kind == Kind::External
            && self.services.iter().any(|it| it.public_hosts.contains(&address.host))
        {
            return None;
        }
        let component = if address.is_host {
            self.graph.component(&address.host)
        } else {
            // The same key can lead to different hosts, so the host tells them apart without being shown.
            *self.unnamed.entry(address.host.clone()).or_insert_with(|| {
                let id = format!("unnamed {}", self.graph.components.len());
                let component = self.graph.component(&id);
                self.graph.components[component].label = address.name(key).into();
                component
            })
        };
        if self.graph.components[component].guess == Guess::default() {
            self.graph.components[component].guess = guess;
        }
        Some(component)
    }

    /// Reads the files that are mounted into a proxy.
    fn read_mounts(&mut self, from: usize, volumes: &Owned, files: &mut Files) {
        for path in volumes.fields().iter().map(|it| it.1.text()).filter(|it| !it.is_empty()) {
            let name = path.rsplit(['/', '.']).next().unwrap_or_default();
            let paths =
                match is_one_of(name, "conf cfg template Caddyfile yml yaml toml json vcl ini") {
                    true => vec![path.to_string()],
                    false => ["default.conf", "nginx.conf", "haproxy.cfg", "Caddyfile"]
                        .map(|it| format!("{path}/{it}"))
                        .into(),
                };
            paths
                .iter()
                .filter_map(|it| files.get(it))
                .for_each(|text| self.read_file(from, &text));
        }
    }

    /// Reads the files with settings that are mounted into an application. They may be for other services too.
    fn read_mounted_settings(&mut self, from: usize, volumes: &Owned, files: &mut Files) {
        let paths = volumes.fields().iter().map(|(_, source)| source.text());
        let paths =
            paths.filter(|path| has_ending(path, "conf cfg env ini properties toml yaml yml"));
        for text in paths.filter_map(|path| files.get(path)) {
            self.guess_calls(from, &text, "a mounted file has its address");
        }
    }

    /// The services whose addresses are in the text of a file.
    fn named_in(&self, from: usize, text: &str) -> Vec<usize> {
        let addresses = container::addresses("", text);
        addresses.iter().flat_map(|address| self.resolve(from, &address.host)).collect()
    }

    fn guess_calls(&mut self, from: usize, text: &str, why: &str) {
        self.named_in(from, text).into_iter().for_each(|to| self.connect(from, to, why));
    }

    fn read_file(&mut self, from: usize, text: &str) {
        self.named_in(from, text).into_iter().for_each(|to| self.address(from, to, ""));
    }
}

//! The cluster's DNS: which component a host name leads to.

use std::collections::{BTreeMap, BTreeSet};

use super::Cluster;
use super::objects::{Object, first, is_same_namespace};
use crate::container::{self, Address, Container};
use crate::gather::Gather;
use crate::kind::{Guess, Kind};
use crate::names::is_one_of;

/// Top-level domains, which are no namespaces.
const DOMAINS: &str = "com org net io co ai cloud edu gov info us uk de eu cn internal local lan";

/// Tells the hosts of a cluster apart.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct HostId(usize);

/// A name under which a component is called.
#[derive(Clone, Copy)]
pub struct Host<'a> {
    /// [`Hosts::add`] sets it.
    pub id: HostId,
    pub namespace: &'a str,
    pub component: usize,
    /// The Service or ServiceEntry that declares it.
    pub service: Option<Object<'a>>,
}

impl<'a> Host<'a> {
    pub fn new(namespace: &'a str, component: usize) -> Host<'a> {
        Host { id: HostId(0), namespace, component, service: None }
    }
}

/// The hosts, and their names: that of a Service, or a whole domain name.
#[derive(Default)]
pub struct Hosts<'a> {
    all: Vec<Host<'a>>,
    names: Vec<String>,
    by_name: BTreeMap<String, Vec<HostId>>,
}

/// The Service and the namespace that a host name may stand for, the likelier first.
fn readings<'h>(host: &'h str, namespace: &'h str) -> Vec<(&'h str, &'h str)> {
    let labels: Vec<&str> = host.split('.').collect();
    let is_pod = |name: &str| name.ends_with(|c: char| c.is_ascii_digit()) && name.contains('-');
    match labels[..] {
        [name] => vec![(name, namespace)],
        [name, space, "svc", ..] | [_, name, space, "svc", ..] => vec![(name, space)],
        [name, space] if is_pod(name) => vec![(space, namespace), (name, space)],
        [name, space] | [name, space, "cluster", "local"] if !is_one_of(space, DOMAINS) => {
            vec![(name, space)]
        }
        [pod, name, space] if is_pod(pod) && !is_one_of(space, DOMAINS) => vec![(name, space)],
        _ => Vec::new(),
    }
}

/// Whether a host name can only be one of the cluster.
pub fn is_internal(host: &str) -> bool {
    !readings(host, "").is_empty()
}

/// Whether a host name in a namespace may be that of a Service.
pub fn may_name(host: &str, namespace: &str, service: &Object) -> bool {
    let is_service = |(name, space): (&str, &str)| {
        name == service.name && is_same_namespace(space, service.namespace)
    };
    host.starts_with(service.name) && readings(host, namespace).into_iter().any(is_service)
}

impl<'a> Hosts<'a> {
    pub fn add(&mut self, name: &str, host: Host<'a>) -> HostId {
        let (id, name) = (HostId(self.all.len()), name.to_ascii_lowercase());
        self.all.push(Host { id, ..host });
        self.by_name.entry(name.clone()).or_default().push(id);
        self.names.push(name);
        id
    }

    /// All hosts, in the order in which they were added.
    pub fn all(&self) -> Vec<Host<'a>> {
        self.all.clone()
    }

    pub fn name(&self, id: HostId) -> &str {
        &self.names[id.0]
    }

    /// The whole domain name of a host.
    pub fn full_name(&self, host: &Host) -> String {
        match self.name(host.id) {
            name if name.contains('.') => name.into(),
            name => format!("{name}.{}.svc.cluster.local", first(&[host.namespace, "default"])),
        }
    }

    /// Lets a host stand for another component.
    pub fn redirect(&mut self, id: HostId, component: usize) {
        self.all[id.0].component = component;
    }

    /// What a name means to a Pod in a namespace.
    pub fn find(&self, host: &str, namespace: &str) -> Option<Host<'a>> {
        let host = host.trim_end_matches('.').to_ascii_lowercase();
        let mut names = readings(&host, namespace);
        let wildcard = host.split_once('.').map(|(_, domain)| format!("*.{domain}"));
        names.extend(wildcard.iter().flat_map(|it| [(&*host, ""), (it, "")]));
        names.into_iter().find_map(|(name, space)| {
            let named = self.by_name.get(name)?.iter().map(|id| self.all[id.0]);
            let fitting = named.filter(|host| is_same_namespace(host.namespace, space));
            fitting.min_by_key(|host| host.namespace != space)
        })
    }

    /// The components that have a Service.
    pub fn with_services(&self) -> BTreeSet<usize> {
        self.all.iter().filter(|host| host.service.is_some()).map(|host| host.component).gather()
    }
}

impl<'a> Cluster<'a> {
    /// Adds a component. Its label has the namespace only if another one has its name.
    pub fn add(&mut self, name: &str, namespace: &str, guess: Guess) -> usize {
        let is_taken = self.graph.components.iter().any(|it| it.label == name);
        let id = format!("{name} {}", self.graph.components.len());
        let index = self.graph.component(&id);
        let component = &mut self.graph.components[index];
        component.label = match is_taken && !namespace.is_empty() {
            true => format!("{name}.{namespace}"),
            false => name.into(),
        };
        component.guess = guess;
        component.is_in_cluster = true;
        index
    }

    /// Adds a host that no workload stands for, with its component.
    pub fn add_host(&mut self, host: &str, namespace: &str, mut guess: Guess) -> Host<'a> {
        let host = host.trim_end_matches('.').to_ascii_lowercase();
        let reading = readings(&host, namespace).first().copied();
        if reading.is_some() && guess.kind == Kind::External {
            guess = missing(reading.map_or("", |it| it.0), &[]);
        }
        let (name, namespace) = reading.unwrap_or((&host, ""));
        let component = self.add(name.trim_start_matches("*."), namespace, guess);
        let host = Host::new("", component);
        Host { id: self.hosts.add(name, host), ..host }
    }

    /// The host of an address that may be a secret. Its component is named after the key of its setting.
    pub fn unnamed_host(&mut self, address: &Address, key: &str, guess: Guess) -> Host<'a> {
        // No route or address has a space, so nothing else resolves to it and shows it.
        let name = format!("unnamed {}", address.host.replace('.', " "));
        self.hosts.find(&name, "").unwrap_or_else(|| {
            let host = Host::new("", self.add(address.name(key), "", guess));
            Host { id: self.hosts.add(&name, host), ..host }
        })
    }

    /// A host that a route names, whether it is declared or not.
    pub fn routed_host(&mut self, host: &str, namespace: &str) -> Host<'a> {
        self.hosts.find(host, namespace).unwrap_or_else(|| {
            let why = "a route leads to it, but no file declares it";
            self.add_host(host, namespace, Guess::new(Kind::External, why))
        })
    }

    /// Adds the hosts that Istio's ServiceEntries declare.
    pub fn add_service_entries(&mut self) {
        let objects = self.objects;
        for entry in objects.of_kinds("ServiceEntry") {
            let ports = entry.at("spec.ports").items().iter();
            let port = ports.filter_map(|it| it.get("number").text().parse().ok()).next();
            let mut block = None;
            for host in entry.at("spec.hosts").items().iter().map(|it| it.text()) {
                if host.is_empty() || self.hosts.find(host, entry.namespace).is_some() {
                    continue;
                }
                let component = *block.get_or_insert_with(|| {
                    self.add(entry.name, entry.namespace, outside(host, port, &entry))
                });
                self.graph.components[component].aliases.push(host.into());
                self.hosts.add(host, Host { service: Some(entry), ..Host::new("", component) });
            }
        }
    }
}

/// The kind of something outside the cluster that an object points to.
pub fn outside(host: &str, port: Option<u16>, object: &Object) -> Guess {
    let address = Address { host: host.into(), port, ..Address::default() };
    let product = container::undeclared(object.name, &address).filter(|it| it.kind.is_passive());
    let why = format!("{} leads out of the cluster", object.title());
    Guess::new(product.map_or(Kind::External, |it| it.kind), why)
}

/// The kind of a host in the cluster whose workload is in no file.
pub fn missing(name: &str, ports: &[u16]) -> Guess {
    let guess = container::guess(&Container { name, ports, ..Container::default() });
    match guess.kind {
        Kind::Omitted => guess,
        kind if kind.is_passive() => {
            Guess::new(kind, format!("{}; no file has its workload", guess.why))
        }
        _ => Guess::new(Kind::Service, "no file has its workload"),
    }
}

//! Says which services can reach each other: those with a network in common.

use super::Service;
use super::service::Owned;

/// The most networks of a service that count.
const MAX_NETWORKS: usize = 64;

/// Where the services of a project are attached.
pub struct Networks<'a> {
    /// The top-level element `networks`.
    declared: &'a Owned,
    /// For each service, the names of its networks on the platform. `None` if it uses those of the host or of
    /// something outside the project, so that nothing can be ruled out.
    attached: Vec<Option<Vec<&'a str>>>,
    /// For each service, whether all its networks are `internal`.
    is_enclosed: Vec<bool>,
}

impl<'a> Networks<'a> {
    pub fn of(services: &[Service<'a>], declared: &'a Owned) -> Networks<'a> {
        let mut networks = Networks { declared, attached: Vec::new(), is_enclosed: Vec::new() };
        for service in services {
            let keys = keys(service, services);
            let is_internal =
                |key: &&str| declared.get(key).get("internal").text().eq_ignore_ascii_case("true");
            networks
                .is_enclosed
                .push(keys.as_ref().is_some_and(|keys| keys.iter().all(is_internal)));

            // The platform's own networks `host` and `none` act like the modes of these names.
            let names = keys.map(|keys| keys.into_iter().map(|key| networks.name(key)));
            let names = names.map(|names| Vec::from_iter(names.filter(|name| *name != "none")));
            networks.attached.push(names.filter(|names| !names.contains(&"host")));
        }
        networks
    }

    /// Two keys may stand for one network of the platform.
    fn name(&self, key: &'a str) -> &'a str {
        let network = self.declared.get(key);
        let names = [network.get("name").text(), network.get("external").get("name").text()];
        names.into_iter().find(|name| !name.is_empty()).unwrap_or(key)
    }

    /// Whether a service may be in the network with this key.
    pub fn is_in(&self, service: usize, key: &'a str) -> bool {
        self.attached[service].as_ref().is_none_or(|names| names.contains(&self.name(key)))
    }

    /// Whether two components may have a network in common. Those that are no services of the project may.
    pub fn meet(&self, from: usize, to: usize) -> bool {
        match (self.attached.get(from), self.attached.get(to)) {
            (Some(Some(own)), Some(Some(other))) => {
                from == to || own.iter().any(|name| other.contains(name))
            }
            _ => true,
        }
    }

    /// Whether a service has no way to the internet.
    pub fn is_enclosed(&self, service: usize) -> bool {
        self.is_enclosed[service]
    }
}

/// The keys of the networks of a service, if they are known.
fn keys<'a>(service: &Service<'a>, all: &[Service<'a>]) -> Option<Vec<&'a str>> {
    let host = service.network_owner();
    let owner =
        host.and_then(|name| all.iter().find(|other| other.name == name)).unwrap_or(service).value;
    let listed = owner.get("networks").fields();

    match owner.get("network_mode").text() {
        "none" => Some(Vec::new()),
        "" if !listed.is_empty() => {
            Some(listed.iter().take(MAX_NETWORKS).map(|(key, _)| &**key).collect())
        }
        // The service that it extends may be in a file that is missing.
        "" if *owner.get("extends") == Owned::NULL => Some(vec!["default"]),
        _ => None,
    }
}

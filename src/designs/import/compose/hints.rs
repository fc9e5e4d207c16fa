//! Corrects the kinds of services that their images and names leave open, by their places in the project.

use std::collections::BTreeMap;

use super::Service;
use crate::container::{COORDINATION, Role, TOOL, by_name};
use crate::gather::Gather;
use crate::graph::Graph;
use crate::kind::{Guess, Kind};
use crate::names::{is_one_of, split};

/// The proxies whose configuration is in a folder of their name in `/etc`.
const PROXIES: &str = "nginx haproxy caddy traefik envoy";

/// Finds proxies, registries, and tools that serve nobody.
pub fn apply(graph: &mut Graph, services: &[Service]) {
    let index: BTreeMap<&str, usize> = services.iter().map(|it| it.name).zip(0..).gather();
    let awaited: Vec<Vec<usize>> = services
        .iter()
        .map(|it| it.dependencies().iter().filter_map(|it| index.get(&**it).copied()).collect())
        .collect();
    let mut waiting = vec![0; services.len()];
    awaited.iter().flatten().for_each(|it| waiting[*it] += 1);
    for (at, service) in services.iter().enumerate() {
        if graph.components[at].guess != Guess::default() {
            continue;
        }
        let words = split(service.name);
        let ends = |any: &str| words.last().is_some_and(|it| is_one_of(it, any));
        let bare = words.join("-");
        let bare = bare.strip_suffix("-service").unwrap_or(&bare);
        let has_data = awaited[at].iter().any(|it| graph.kind(*it).is_passive());
        let mut targets = service.value.get("volumes").fields().iter();
        let proxy = targets.find_map(|it| {
            it.0.split_once("/etc/")?.1.split('/').next().filter(|it| is_one_of(it, PROXIES))
        });
        graph.components[at].guess = match proxy {
            Some(proxy) if !has_data && !awaited[at].is_empty() => {
                Guess::new(Kind::Router, format!("it mounts a configuration of {proxy}"))
            }
            _ if !has_data && is_one_of(bare, "edge gateway api-gateway") => {
                by_name(Role::Is(Kind::Router), service.name)
            }
            _ if !has_data && waiting[at] > 1 && is_one_of(bare, "discovery registry config") => {
                by_name(COORDINATION, service.name)
            }
            _ if waiting[at] == 0 && ends("backup backups test tests cli awscli") => {
                // With a fixed port on the host, or behind a proxy, it has users.
                if !service.published.is_empty() || !service.public_hosts.is_empty() {
                    continue;
                }
                by_name(TOOL, service.name)
            }
            _ => continue,
        };
    }
}

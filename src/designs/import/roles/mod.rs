//! Infers what components do for each other, by the same rules for every format.
//!
//! A reader only records evidence in the graph: names, arrows, the [`Program`](crate::graph::Program) of a container,
//! and the settings that mention other components. So a shop, a Redis and a worker become a producer, a job queue and
//! a consumer, whether they are in a Compose file, in manifests or in a diagram.
//!
//! - `settings` drops the arrows that are no calls: links, and lists of addresses that all services share.
//! - `jobs` connects workers to their queues, and `consumers` decides who else consumes, and who competes.
//! - `proxies` finds what stands in front of services, and `standbys` what takes over from what.
//! - `profiles` gives well-known products their defaults, and `servers` and `clients` what their configuration states.
//!
//! No rule changes what a trace has measured, or what the user has corrected. Each says why in a comment.
//!
//! | in the files | in the design |
//! |---|---|
//! | A worker, by its name or command | a consumer of its broker, without users; a port that nothing calls is taken for health checks |
//! | A Redis that a setting such as `CELERY_BROKER_URL` names, or that is a worker's only source of jobs | a broker |
//! | Several workers of a job queue; workers that differ only in their number | one consumer group, so each job runs once |
//! | Any other client of a broker | a consumer if nothing else gives it work, or else a producer; the application, if there is no other beside workers and schedulers |
//! | A worker or scheduler without addresses that shares another service's image or build | a user of that service's queue; a worker also uses its store |
//! | A worker and a service with its image, if no file says who uses any store or queue | users of the only store and the only queue |
//! | A worker without a queue or a caller | started every 5 s, a placeholder |
//! | A proxy's container without known backends | a router for the services that nothing else calls; in manifests, only if it is exposed and the only router |
//! | An external system between users and a service, such as a CDN | a call that waits; other arrows from external systems are `send` |
//! | Services that all have the same list of addresses, each its own included | calls only from the entry, and those of `depends_on`; a remark names the rest |
//! | A setting such as `HELP_URL`, `UPDATE_CHECK_URL` or `CORS_ORIGIN`; an arrow labelled `links to` | no call; a remark names it |
//! | PostgreSQL, MySQL, Kafka, RabbitMQ or SQS, also in a trace | its profile, such as `like=postgres`, except for distributions with their own failover, such as Patroni or RDS |
//!
//! A profile's `max-connections` follows the container's configuration, or is raised if the load needs that. Kafka gets as
//! many partitions as its consumers need.

mod clients;
mod consumers;
mod jobs;
mod profiles;
mod proxies;
mod servers;
mod settings;
mod standbys;

use kernel::time::Duration;

use crate::graph::Graph;
use crate::kind::Kind;
use crate::names::has_exact_word;

pub use clients::apply_configuration;
pub use consumers::{find_consumers, find_idle_consumers, group_competitors, start_pollers};
pub use jobs::{connect_workers, is_background, is_worker};
pub use profiles::set_profiles;
pub use proxies::{connect_lone_proxy, forwards, guess_backends};
pub use servers::{MAX_PARTITIONS, MAX_RETRIES, read_directives};
pub use settings::{drop_links, thin_shared_lists};
pub use standbys::{EQUAL_SHARES, find_standbys, says_failover};

/// How often a scheduler, or a worker without a queue, is started: often enough to be seen in a run.
pub const PERIOD: Duration = Duration::millis(5_000);

/// Whether a word of a component's name is one of these.
fn is_called(graph: &Graph, component: usize, words: &str) -> bool {
    has_exact_word(&graph.title(component), words)
}

/// The components of a kind that are containers, and whose steps no file gives.
fn containers(graph: &Graph, kind: Kind) -> Vec<usize> {
    let mut found = graph.of_kind(kind);
    found.retain(|at| {
        let component = &graph.components[*at];
        component.program.is_some() && component.operations.is_empty()
    });
    found
}

/// Whether any block has an arrow to a component.
fn has_caller(graph: &Graph, component: usize) -> bool {
    graph.to(component).any(|arrow| graph.is_block(arrow.from))
}

//! The defaults that decide the results of a review: the figures that its author did not choose, and may not know.

use kernel::prose::{self, duration, list_at_most, number};
use language::keys::key_name;
use language::model::{Block, Kind, Mode, Model, Promote, Source};

use crate::findings::gather;

/// The most blocks or edges that are named for one value.
const NAMED_MAX: usize = 6;

/// A setting of blocks, and its value if it matters to a block.
struct Deciding {
    key: &'static str,
    name: &'static str,
    value: fn(&Block) -> Option<String>,
}

const OF_BLOCKS: &[Deciding] = &[
    Deciding {
        key: key_name::WORKERS,
        name: "Workers per node",
        value: |block| {
            match &block.kind {
                Kind::Service(service) if block.keyword == "service" => {
                    Some(service.threads.workers)
                }
                Kind::Store(store) => Some(store.capacity.workers),
                _ => None,
            }
            .filter(|workers| *workers > 0)
            .map(number)
        },
    },
    Deciding {
        key: key_name::LAG,
        name: "Replication lag",
        value: |block| match &block.kind {
            Kind::Store(store)
                if store.has_backups()
                    && (store.mode == Mode::Async || store.reads != Source::Primary) =>
            {
                Some(duration(store.lag))
            }
            _ => None,
        },
    },
    Deciding {
        key: key_name::FAILOVER,
        name: "Failover timeout",
        value: |block| match &block.kind {
            Kind::Store(store) if store.has_backups() && store.promote != Promote::Manual => {
                Some(duration(store.failover))
            }
            Kind::Broker(broker) if broker.replicas > 1 => Some(duration(broker.failover)),
            _ => None,
        },
    },
    Deciding {
        key: key_name::SESSION_TIMEOUT,
        name: "Session timeout of consumers",
        value: |block| match &block.kind {
            Kind::Broker(broker) if broker.has_sessions() => Some(duration(broker.session_timeout)),
            _ => None,
        },
    },
];

/// A sentence for each kind of default that the design uses.
pub(super) fn sentences(model: &Model) -> Vec<String> {
    let of_blocks = OF_BLOCKS.iter().map(|setting| {
        let unstated = model
            .declared_blocks()
            .filter(|block| !model.written.block_has(&block.name, setting.key));
        let values =
            unstated.filter_map(|block| Some(((setting.value)(block)?, block.name.clone())));
        sentence(setting.name, values.collect())
    });

    let of_edges =
        [(true, "Timeout of a call"), (false, "Redelivery timeout")].map(|(is_call, name)| {
            let values = model.declared_edges().filter_map(|edge| {
                let [from, to] = [edge.from, edge.to].map(|block| model.block(block));
                // An outbox waits for its broker as a caller does.
                let is_delivery = matches!(from.kind, Kind::Broker(_));
                let waits = edge.call.is_some() || matches!(to.kind, Kind::Broker(_));
                let is_meant = if is_call { waits && !is_delivery } else { is_delivery };
                let place = prose::edge(&format!("{} -> {}", from.name, to.name));
                (is_meant && !model.written.edge_has(&from.name, &to.name, key_name::TIMEOUT))
                    .then(|| (duration(edge.policy.timeout), place))
            });
            sentence(name, values.collect())
        });

    let distance = model
        .placement
        .default_distance
        .map(|latency| format!("Latency between regions: {} each way.", duration(latency)));
    of_blocks.chain(of_edges).chain([distance]).flatten().collect()
}

/// `Failover timeout: 1 s for orders and users; 2 s for events.` Each item is a value and a place.
fn sentence(setting: &str, items: Vec<(String, String)>) -> Option<String> {
    let groups = gather(items, |(value, _), (other, _)| value == other);
    let terms = groups.iter().map(|group| {
        let places = Vec::from_iter(group.iter().map(|(_, place)| place));
        format!("{} for {}", group[0].0, list_at_most(&places, NAMED_MAX))
    });
    (!groups.is_empty()).then(|| format!("{setting}: {}.", Vec::from_iter(terms).join("; ")))
}

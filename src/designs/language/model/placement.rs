//! Places the nodes in zones and regions, and computes the distances between them.

use kernel::geography::Geography;
use kernel::ids::NodeId;
use kernel::time::Duration;
use pattern::diagnostic::Message;
use pattern::language::Group;

use super::scope::Scope;
use super::{BlockId, Kind};
use crate::keys::{self, Key};
use crate::limits;
use crate::text::tree::{Name, Region};

/// How much longer a message travels between two zones than within one.
const BETWEEN_ZONES: Duration = Duration::micros(500);
/// The same between two regions whose distance is not stated.
const BETWEEN_REGIONS: Duration = Duration::millis(40);

/// Where the nodes are. Without regions, all are in one place.
#[derive(Debug, Default)]
pub struct Placement {
    /// The regions, then their zones, each in the order of their declaration.
    places: Vec<Place>,
    /// The index of each node's place.
    nodes: Vec<u8>,
    pub geography: Option<Geography>,
    /// The latency between two regions for which the design states none, if there are such.
    pub default_distance: Option<Duration>,
    /// The regions and zones that have nodes.
    pub groups: Vec<Group>,
}

/// A zone, or a region as a whole.
#[derive(Debug)]
struct Place {
    name: String,
    region: u8,
    is_zone: bool,
}

impl Placement {
    /// The latency between each two regions, in both orders, after their names.
    pub fn distances(&self) -> Vec<([String; 2], Duration)> {
        let Some(geography) = &self.geography else { return Vec::new() };
        let regions = || self.places.iter().enumerate().filter(|(_, place)| !place.is_zone);
        let pairs = regions().flat_map(|one| regions().map(move |other| (one, other)));
        let pairs = pairs.filter(|((one, _), (other, _))| one != other);
        pairs
            .map(|((row, from), (column, to))| {
                ([from.name.clone(), to.name.clone()], geography.distances[row][column])
            })
            .collect()
    }

    /// Whether there are zones or regions to prefer.
    pub fn is_spread(&self) -> bool {
        !self.places.is_empty()
    }

    /// The index of a node's region.
    pub fn region(&self, node: NodeId) -> u8 {
        self.nodes.get(node.index()).map_or(0, |place| self.places[usize::from(*place)].region)
    }

    /// How many zones a node's region has, with those that are empty.
    pub fn zones_around(&self, node: NodeId) -> usize {
        self.places
            .iter()
            .filter(|place| place.is_zone && place.region == self.region(node))
            .count()
    }

    /// The names of the zones around a node, or else of all regions, with those that are empty. Its own is the last.
    pub fn alternatives(&self, node: NodeId, are_zones: bool) -> Vec<&str> {
        let is_near = |place: &Place| place.region == self.region(node);
        let is_own =
            |place: &&Place| is_near(place) && (!are_zones || self.name(node) == Some(&place.name));
        let places = self
            .places
            .iter()
            .filter(|place| place.is_zone == are_zones && (!are_zones || is_near(place)));

        let (own, others): (Vec<_>, Vec<_>) = places.partition(is_own);
        others.into_iter().chain(own).map(|place| place.name.as_str()).collect()
    }

    /// Whether two nodes are in the same zone.
    pub fn are_together(&self, a: NodeId, b: NodeId) -> bool {
        self.nodes.get(a.index()) == self.nodes.get(b.index())
    }

    /// The name of a node's zone or region.
    pub fn name(&self, node: NodeId) -> Option<&str> {
        self.nodes.get(node.index()).map(|place| &*self.places[usize::from(*place)].name)
    }

    fn find(&self, scope: &mut Scope, name: &Name, is_zone: bool) -> Option<u8> {
        let known = || (0..).zip(&self.places).filter(|(_, it)| it.is_zone == is_zone);
        known().find(|(_, it)| it.name == name.text).map(|(index, _)| index).or_else(|| {
            if scope.damage.may_lack_place(name) {
                return None;
            }
            let what = if is_zone { "zone" } else { "region" };
            let message = Message::unknown(what, &name.text, known().map(|(_, it)| &*it.name));
            scope.error(name.position, message)
        })
    }

    /// The places that a setting of a block names.
    fn named(&self, scope: &mut Scope, block: BlockId, key: Key<Vec<Name>>) -> Vec<u8> {
        let declared = scope.tree.blocks.get(usize::from(block));
        let names = declared.and_then(|it| it.settings.optional(key));
        names
            .iter()
            .flatten()
            .filter_map(|name| self.find(scope, name, key.name == keys::ZONE.name))
            .collect()
    }

    /// Places the nodes of a block. Returns whether they fail with their region: users and third parties do not,
    /// unless the design says where they are.
    fn spread(&mut self, scope: &mut Scope, id: BlockId) -> bool {
        let (named, zones) =
            (self.named(scope, id, keys::REGION), self.named(scope, id, keys::ZONE));
        if self.places.is_empty() {
            return false;
        }
        let block = scope.at(id);
        let has_zones = matches!(block.keyword, "service" | "balancer" | "store" | "cache")
            || matches!(&block.kind, Kind::Broker(broker) if broker.replicas > 1);
        let regions = if named.is_empty() { &[0] } else { &named[..] };
        for index in 0..usize::from(block.node_count()) {
            let (shard, replica) =
                (index / usize::from(block.replicas()), index % usize::from(block.replicas()));
            let region = regions[replica % regions.len()];
            let own = (0..).zip(&self.places).filter(|(_, it)| it.is_zone && it.region == region);
            let own: Vec<u8> = own.map(|(index, _)| index).collect();
            let earlier = (0..replica).filter(|it| regions[it % regions.len()] == region).count();
            self.nodes.push(match zones.len() {
                0 if has_zones => own[(earlier + shard) % own.len()],
                0 => region,
                count => zones[replica % count],
            });
        }
        has_zones || !named.is_empty() || matches!(block.kind, Kind::Broker(_))
    }
}

/// Places all nodes.
pub fn place(scope: &mut Scope) -> Placement {
    let mut placement = Placement { places: places(scope), ..Placement::default() };
    let mut members: Vec<NodeId> = Vec::new();
    for block in 0..scope.blocks.len() as BlockId {
        if placement.spread(scope, block) {
            members.extend(scope.at(block).ids());
        }
    }
    let mut stated = Vec::new();
    for distance in &scope.tree.distances {
        let [a, b] = distance.regions.each_ref().map(|name| placement.find(scope, name, false));
        let differ = || "A distance is between two different regions".into();
        scope.require(a != b || a.is_none(), distance.regions[1].position, differ);
        stated.extend(a.zip(b).map(|(a, b)| ([a.min(b), a.max(b)], distance.latency)));
    }
    let distance = |a: &Place, b: &Place| match a.region == b.region {
        true if a.is_zone && b.is_zone && a.name != b.name => BETWEEN_ZONES,
        true => Duration::ZERO,
        false => {
            let pair = [a.region.min(b.region), a.region.max(b.region)];
            stated.iter().rfind(|it| it.0 == pair).map_or(BETWEEN_REGIONS, |it| it.1)
        }
    };
    let places = &placement.places;
    let distances =
        places.iter().map(|a| places.iter().map(|b| distance(a, b)).collect()).collect();
    let regions = places.iter().filter(|place| !place.is_zone).map(|place| place.region);
    let lacks_distance = regions
        .clone()
        .any(|a| regions.clone().any(|b| a < b && stated.iter().all(|(pair, _)| *pair != [a, b])));
    let default_distance = lacks_distance.then_some(BETWEEN_REGIONS);
    let geography = Geography { places: placement.nodes.clone(), distances };
    let group = |(index, place): (u8, &Place)| {
        let is_in = |node: &NodeId| {
            index == placement.nodes[node.index()] || index == placement.region(*node)
        };
        let kind = if place.is_zone { "zone" } else { "region" };
        Group {
            kind,
            name: place.name.clone(),
            nodes: members.iter().copied().filter(is_in).collect(),
        }
    };
    let groups = (0..).zip(places).map(group).filter(|it| !it.nodes.is_empty()).collect();
    Placement {
        geography: placement.is_spread().then_some(geography),
        default_distance,
        groups,
        ..placement
    }
}

fn places(scope: &mut Scope) -> Vec<Place> {
    let (mut regions, mut zones): (Vec<Place>, Vec<Place>) = Default::default();
    for (region, declared) in (0..).zip(&scope.tree.regions) {
        let Name { text: name, position } = &declared.name;
        if regions.len() == limits::REGIONS {
            scope.report(*position, format!("A design has at most {} regions", limits::REGIONS));
            break;
        }
        let is_new = regions.iter().all(|it| it.name != *name);
        scope.require(is_new, *position, || format!("There is a region “{name}” already"));
        regions.push(Place { name: name.clone(), region, is_zone: false });
        zones.extend(zone_names(declared).into_iter().map(|name| Place {
            name,
            region,
            is_zone: true,
        }));
    }
    regions.into_iter().chain(zones).collect()
}

/// The names of a region's zones: `eu-west-1a`, or `east-a`.
pub fn zone_names(region: &Region) -> Vec<String> {
    let name = &region.name.text;
    let hyphen = if name.ends_with(|c: char| c.is_ascii_digit()) { "" } else { "-" };
    let letters = ('a'..).take(region.settings.optional(keys::ZONES).unwrap_or(1).into());
    letters.map(|it| format!("{name}{hyphen}{it}")).collect()
}

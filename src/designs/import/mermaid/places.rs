//! Finds cloud regions and availability zones in the titles of groups.

use language::keys;
use language::limits::{REGIONS, ZONES};

use crate::graph::{Graph, Setting, Settings};
use crate::names::{is_one_of, name, split, zone_name};
use crate::words::has_word;

const AREAS: &str = "us eu ap sa ca me af il cn europe asia australia northamerica southamerica";
const DIRECTIONS: &str = "north south east west central northeast northwest southeast southwest";
/// The region of zones that are in none.
const DEFAULT: &str = "main";

/// The `region` and `zone` of a node in groups with these titles. They are added to the known regions.
pub fn settings(groups: &[&str], regions: &mut Vec<(String, u16)>) -> Settings {
    let places: Vec<_> = groups.iter().map(|title| place(title)).collect();
    let zone = places.iter().find_map(|it| it.1).filter(|it| *it < ZONES);
    let region = places.into_iter().find_map(|it| it.0);
    let Some(region) = region.or(zone.map(|_| DEFAULT.into())) else { return Vec::new() };
    let zones = zone.map_or(1, |it| it + 1);
    match regions.iter().position(|it| it.0 == region) {
        Some(known) => regions[known].1 = zones.max(regions[known].1),
        None if regions.len() < REGIONS => regions.push((region.clone(), zones)),
        None => return Vec::new(),
    }
    let zone = zone.map(|index| Setting::new(keys::ZONE, zone_name(&region, index as u8)));
    [Setting::new(keys::REGION, region)].into_iter().chain(zone).collect()
}

/// Notes which components are in no region, if the diagram names any.
pub fn mark_outside(graph: &mut Graph) {
    let has_regions = graph.regions.iter().any(|(name, _)| name != DEFAULT);
    for component in &mut graph.components {
        component.is_outside_regions = has_regions && component.setting(keys::REGION).is_none();
    }
}

/// The region that a title names, and the index of its zone.
fn place(title: &str) -> (Option<String>, Option<u16>) {
    let words = split(title);
    let word = |at: usize| words.get(at).map_or("", String::as_str);
    for at in 0..words.len() {
        let (first, second, third) = (word(at), word(at + 1), word(at + 2));
        let direction = second.trim_end_matches(|c: char| c.is_ascii_digit());
        if is_one_of(first, AREAS) && is_one_of(direction, DIRECTIONS) && second.len() < 12 {
            // `us-east-1a` at AWS, and `us-east1-a` at Google.
            return match third.as_bytes() {
                [number @ b'1'..=b'9', ..] if third.len() <= 2 && direction == second => {
                    (Some(format!("{first}-{second}-{}", char::from(*number))), index(&third[1..]))
                }
                _ => (Some(format!("{first}-{second}")), index(third)),
            };
        }
        if is_one_of(first, DIRECTIONS) && is_one_of(second, AREAS) {
            return (Some(format!("{first}-{second}")), None);
        }
    }
    let zone = (0..words.len()).find_map(|at| match word(at) {
        "az" => index(word(at + 1)),
        "zone" if at == 0 || word(at - 1) == "availability" => index(word(at + 1)),
        other => index(other.strip_prefix("az")?),
    });
    (named_region(title), zone)
}

/// The region of a title such as `Region 1 (Primary)`, `DR site` or `Data center B`.
fn named_region(title: &str) -> Option<String> {
    const ROLES: &str = "primary secondary active passive standby backup dr";
    let whole = split(&title.to_lowercase().replace("data cent", "datacent"));
    let at =
        whole.iter().position(|word| is_one_of(word, "region datacenter datacentre dc site"))?;
    if whole.get(at + 1).is_some_and(|word| index(word).is_some()) {
        return name(&whole[at..at + 2].join("-"));
    }

    let head = split(title.split(['(', '[']).next()?);
    let words = if head.len() > 1 { head } else { whole.clone() };
    let is_place = whole[at] == "region" || has_word(title, ROLES);
    let is_one =
        is_place && (2..=3).contains(&words.len()) && !has_word(title, "multi cross per each any");
    name(&words.join("-")).filter(|name| is_one && name.len() < 40)
}

/// The index of the zone `b`, `2` or `1b`.
fn index(word: &str) -> Option<u16> {
    match word.as_bytes() {
        [letter @ b'a'..=b'f'] | [b'1'..=b'9', letter @ b'a'..=b'f'] => {
            Some((letter - b'a').into())
        }
        [digit @ b'1'..=b'6'] => Some((digit - b'1').into()),
        _ => None,
    }
}

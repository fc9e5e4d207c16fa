//! Where users have dropped things, and from which side those are cut off.
//!
//! ```text
//! # place b0 452,81 at 0.5s            a node of a pattern
//! # place card api0 452,81 at 0.5s     in a design: the card, zone or region that has this node, or this replica
//! # main side 2 at 0.5s                see `sides`
//! at 0.5s partition b0 | b1 b2
//! ```
//!
//! Each line belongs to the partition of its time, and a place lasts until the network heals. They change no run, so they are
//! written as comments, which earlier versions skip. Each branch lists all of its own. Like the pins of a design, they are
//! kept among the statements, so two setups differ if their places do. They come last there: see [`without`].

use super::Scenario;
use super::line::Statement;
use kernel::action::{Action, Timed};
use kernel::ids::NodeId;
use kernel::order::by_key;
use kernel::time::Time;
use run::frame::{Frame, is_cut_off};
use run::syntax::Tokens;

const PLACE: &str = "# place ";
const MAIN_SIDE: &str = "# main side ";
const HOME: &str = "home";

/// The width and the height of every stage, in the units of places.
pub const EXTENT: u16 = 1_000;

/// Where something was dropped.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Place {
    pub node: NodeId,
    /// What was dragged of a design. In a pattern it is the node, with its box if it has one.
    pub part: Option<Part>,
    /// From the left and from the top, up to [`EXTENT`]; `None` if the node was put back.
    pub centre: Option<[u16; 2]>,
}

pattern::macros::choices! {
    /// What has a node, and can be dragged in the diagram of a design.
    pub enum Part {
        Replica = "replica";
        Card = "card";
        Zone = "zone";
        Region = "region";
    }
}

/// One of these comments.
pub(crate) struct Stored {
    pub(crate) at: Time,
    pub(crate) fact: Fact,
}

#[derive(PartialEq)]
pub(crate) enum Fact {
    /// Names survive a change of the number of nodes.
    Place { name: String, part: Option<Part>, centre: Option<[u16; 2]> },
    /// The index of the main side.
    MainSide(usize),
}

impl Stored {
    /// `None` for any other line, which may be an ordinary comment.
    fn parse(line: &str) -> Option<Stored> {
        let rest = line.strip_prefix(PLACE).or_else(|| line.strip_prefix(MAIN_SIDE))?;
        let mut tokens = Tokens::of(rest);
        let words: Vec<_> = std::iter::from_fn(|| tokens.word("").ok()).collect();
        let [subject @ .., keyword, time] = &words[..] else { return None };
        if keyword.text != "at" {
            return None;
        }

        let place = |part, name: &str, centre: &str| {
            let coordinate = |text: &str| text.parse().ok().filter(|number| *number <= EXTENT);
            let centre = match centre.split_once(',') {
                Some((x, y)) => Some([coordinate(x)?, coordinate(y)?]),
                None if centre == HOME => None,
                None => return None,
            };
            Some(Fact::Place { name: name.into(), part, centre })
        };
        let fact = match (line.starts_with(PLACE), subject) {
            (true, [name, centre]) => place(None, name.text, centre.text)?,
            (true, [word, name, centre]) => {
                let part = *Part::ALL.iter().find(|part| part.word() == word.text)?;
                place(Some(part), name.text, centre.text)?
            }
            (false, [number]) => Fact::MainSide(number.text.parse::<usize>().ok()?.checked_sub(1)?),
            _ => return None,
        };
        Some(Stored { at: time.parse().ok()?, fact })
    }

    /// The same for a line of a scenario. The place of a pattern's node is an ordinary comment in a design, and vice versa.
    fn parse_in(line: &str, is_design: bool) -> Option<Stored> {
        Stored::parse(line).filter(|stored| match stored.fact {
            Fact::Place { part, .. } => part.is_some() == is_design,
            Fact::MainSide(_) => true,
        })
    }

    pub(crate) fn line(&self) -> String {
        match &self.fact {
            Fact::Place { name, part, centre } => {
                let part = part.map_or(String::new(), |part| format!("{} ", part.word()));
                let centre = centre.map_or(HOME.into(), |[x, y]| format!("{x},{y}"));
                format!("{PLACE}{part}{name} {centre} at {}", self.at)
            }
            Fact::MainSide(index) => format!("{MAIN_SIDE}{} at {}", index + 1, self.at),
        }
    }
}

/// The places that hold in a frame of a scenario's run, in the order of their drops.
pub fn at(scenario: &Scenario, frame: &Frame) -> Vec<Place> {
    let mut places: Vec<Place> = Vec::new();
    if frame.partition.is_empty() {
        return places;
    }

    let oldest = unhealed(scenario, frame.partitioned_at).last();
    let began = oldest.map_or(Time::NEVER, |(at, _)| at);
    for Stored { at, fact } in stored(scenario) {
        if let Fact::Place { name, part, centre } = fact
            && (began..=frame.partitioned_at).contains(&at)
            && let Some(node) = frame.nodes.iter().find(|node| *node.name == *name)
        {
            places.retain(|earlier| (earlier.node, earlier.part) != (node.id, part));
            places.push(Place { node: node.id, part, centre });
        }
    }
    // A design has its own arrangement, to which a part returns when it rejoins the system.
    places.retain(|place| place.part.is_none() || is_cut_off(frame, place.node));
    places
}

/// Gives something a place in the partition that holds at a time, if there is one.
pub fn set(scenario: &mut Scenario, now: Time, place: Place) -> Result<(), String> {
    let Some((at, _)) = unhealed(scenario, now).next() else { return Ok(()) };
    let Place { node, part, centre } = place;
    let name = scenario.names()?.of(node).to_string();

    let mut all = stored(scenario);
    all.retain(|other| match &other.fact {
        Fact::Place { name: its_name, part: its_part, .. } => {
            (other.at, its_name, *its_part) != (at, &name, part)
        }
        Fact::MainSide(_) => true,
    });
    all.push(Stored { at, fact: Fact::Place { name, part, centre } });
    store(scenario, all);
    Ok(())
}

/// The statements of a scenario without these comments: for a design, what its author has written.
pub fn without(scenario: &Scenario) -> &[String] {
    let statements = &scenario.setup.statements;
    let is_own = |line: &&String| Stored::parse_in(line, is_design(scenario)).is_some();
    &statements[..statements.len() - statements.iter().rev().take_while(is_own).count()]
}

/// Gives a scenario the design of another one, and keeps its own places.
pub fn take_design(scenario: &mut Scenario, from: &Scenario) {
    let own = stored(scenario);
    scenario.setup.statements = without(from).to_vec();
    store(scenario, own);
}

/// These comments among the lines of a trunk or a branch.
pub(crate) fn read(statements: &[Statement], scenario: &Scenario) -> Vec<Stored> {
    statements.iter().filter_map(|line| Stored::parse_in(&line.text, is_design(scenario))).collect()
}

/// Forgets those whose partition is gone.
pub(crate) fn prune(scenario: &mut Scenario) {
    store(scenario, stored(scenario));
}

pub(crate) fn is_place(statement: &str) -> bool {
    Stored::parse(statement).is_some()
}

pub(crate) fn is_place_in_design(statement: &str) -> bool {
    Stored::parse_in(statement, true).is_some()
}

pub(crate) fn stored(scenario: &Scenario) -> Vec<Stored> {
    let own = &scenario.setup.statements[without(scenario).len()..];
    own.iter().filter_map(|line| Stored::parse(line)).collect()
}

/// Replaces all of them. Those without a partition are left out.
pub(crate) fn store(scenario: &mut Scenario, mut all: Vec<Stored>) {
    // The statements of any other pattern cannot have comments.
    if !scenario.pattern.statements.is_empty() && !is_design(scenario) {
        return;
    }
    all.retain(|stored| partition_at(scenario, stored.at).is_some());
    by_key(&mut all, |stored| stored.at.0);

    let written = without(scenario).len();
    if written == 0 && is_design(scenario) && !all.is_empty() {
        // No statements stand for the default ones, but comments alone do not.
        scenario.setup.statements = (scenario.pattern.read)(&[]).unwrap_or_default();
    } else {
        scenario.setup.statements.truncate(written);
    }
    scenario.setup.statements.extend(all.iter().map(Stored::line));
}

fn is_design(scenario: &Scenario) -> bool {
    scenario.pattern.language().is_some()
}

/// The sides of the partition that begins at a time, unless it is healed immediately.
pub(crate) fn partition_at(scenario: &Scenario, time: Time) -> Option<&[Vec<NodeId>]> {
    let (at, sides) = unhealed(scenario, time).next()?;
    (at == time).then_some(sides)
}

/// The partitions between the last healing and a time, each after its own time, the latest first.
pub(crate) fn unhealed(
    scenario: &Scenario,
    now: Time,
) -> impl Iterator<Item = (Time, &[Vec<NodeId>])> {
    let heals = |timed: &Timed| matches!(&timed.action, Action::Heal(links) if links.is_empty());
    let since_healing = scenario.up_to(now).0.iter().rev().take_while(move |timed| !heals(timed));
    since_healing.filter_map(|timed| match &timed.action {
        Action::Partition(sides) => Some((timed.at, &sides[..])),
        _ => None,
    })
}

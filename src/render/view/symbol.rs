//! The symbols of nodes, as diagrams of systems draw them: a cylinder for a database, a log for a
//! broker, a dashed line for an outside system. The name of a node's role decides.

use crate::geometry::point;
use crate::text::decimal::tenths;
use pattern::declare::{Outline, Role};

/// The radius of the icon of a store or a log.
pub const RADIUS: f64 = 6.5;

/// What marks the card of a node as one of a well-known kind.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Symbol {
    /// A cylinder: it stores data.
    Store,
    /// A row of cells: it keeps messages in order.
    Log,
    /// A dashed line: somebody else runs it.
    Outside,
}

/// The roles that have a conventional symbol, by the last word of their name.
const CONVENTIONS: [(Symbol, &[&str]); 3] = [
    (
        Symbol::Store,
        &[
            "database", "storage", "store", "cache", "redis", "master", "primary", "replica",
            "shard", "account", "model",
        ],
    ),
    (Symbol::Log, &["broker", "bus", "queue"]),
    (Symbol::Outside, &["bank", "dependency", "provider"]),
];

impl Symbol {
    /// The symbol of nodes with this role. Clients have none.
    pub fn of(role: &Role) -> Option<Symbol> {
        if role.outline == Outline::Square {
            return None;
        }
        let noun = role.name.rsplit(' ').next().unwrap_or_default();
        let is_named = |nouns: &[&str]| nouns.iter().any(|it| it.eq_ignore_ascii_case(noun));
        CONVENTIONS.iter().find(|(_, nouns)| is_named(nouns)).map(|(symbol, _)| *symbol)
    }

    /// Its icon as SVG path data, around the origin.
    pub fn icon(self) -> Option<String> {
        let at = |x: f64, y: f64| point(x, y) * RADIUS;
        let corners = |x: f64, y: f64| [at(-x, -y), at(x, -y), at(x, y), at(-x, y)];
        match self {
            Symbol::Store => {
                let [a, b, c, d] = corners(0.86, 0.72);
                let arc = format!("A{} 0 0", at(0.86, 0.22));
                // The body, and then the front of its lid.
                Some(format!("M{a}{arc} 1 {b}L{c}{arc} 1 {d}ZM{a}{arc} 0 {b}"))
            }
            Symbol::Log => {
                let [a, b, c, d] = corners(1.04, 0.52);
                let wall = |x| format!("M{}v{}", at(x, -0.52), tenths(1.04 * RADIUS));
                Some(format!("M{a}L{b}L{c}L{d}Z{}{}", wall(-0.78), wall(0.78)))
            }
            Symbol::Outside => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_last_word_of_a_role_decides() {
        let of = |name, outline| Symbol::of(&Role { name, outline, ..Role::NODE });
        assert_eq!(of("event store", Outline::Hexagon), Some(Symbol::Store));
        assert_eq!(of("Redis", Outline::Circle), Some(Symbol::Store));
        assert_eq!(of("event bus", Outline::Hexagon), Some(Symbol::Log));
        assert_eq!(of("payment provider", Outline::Circle), Some(Symbol::Outside));
        assert_eq!(of("store front", Outline::Circle), None);
        assert_eq!(of("sliding log", Outline::Circle), None);
        assert_eq!(of("cache", Outline::Square), None);
    }
}

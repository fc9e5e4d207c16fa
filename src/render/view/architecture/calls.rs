//! Puts the numbers of a request's sequence diagram on the routes and cards of the design.

use kernel::time::Time;
use pattern::figure::sequence::{Place, Sequence};

use super::gesture::Grip;
use super::plan::Plan;
use super::route::along;
use super::scene::{Item, Subject};
use crate::drawing::{Element, Text};
use crate::figure::sequence::number;
use crate::geometry::{Point, Rect, point};

const DISC: f64 = 19.0;
/// So many places along a route are tried.
const PLACES: u8 = 40;
/// Up to this one, a number rather covers a metric than is left out.
const ESSENTIAL: usize = 14;

/// The numbers of the rows up to a time, as far as they have room among the `items`.
pub fn draw(plan: &Plan, sequence: &Sequence, until: Time, items: &[Item]) -> Item {
    let cards = items
        .iter()
        .filter(|item| matches!(item.subject, Subject::Grip(Grip::Card(_)) | Subject::Replica(_)));
    let mut taken = Vec::from_iter(cards.map(|item| item.area));
    let texts = items.iter().flat_map(|item| &item.elements).filter_map(Element::as_text);
    let texts = Vec::from_iter(texts.map(Text::area));
    let drawn = |index: &usize| items.iter().any(|item| item.subject == Subject::Route(*index));

    let mut elements = Vec::new();
    for (own, row) in sequence.numbered().filter(|(_, row)| row.at <= until) {
        let spot: Option<Point> = match row.place {
            Some(Place::Edge(edge)) => {
                let mut routes =
                    (0..plan.routes.len()).filter(drawn).map(|index| &plan.routes[index]);
                routes.find(|route| route.edges.contains(&edge)).and_then(|route| {
                    let spots =
                        (1..PLACES).map(|step| along(route, f64::from(step) / f64::from(PLACES)));
                    let is_clear = |at: &Point, others: &[Rect]| {
                        others.iter().all(|other| !other.overlaps(Rect::around(*at, DISC, DISC)))
                    };

                    let mut free = spots.filter(|at| is_clear(at, &taken));
                    let clear = free.clone().find(|at| is_clear(at, &texts));
                    clear.or_else(|| free.next().filter(|_| own <= Some(ESSENTIAL)))
                })
            }
            Some(Place::Node(node)) => {
                let card = plan.cards.iter().find(|card| card.nodes.contains(&node));
                card.map(|card| point(card.area.left + 2.0, card.area.top - 2.0))
            }
            None => None,
        };
        if let Some((own, at)) = own.zip(spot) {
            taken.push(Rect::around(at, DISC, DISC));
            elements.extend(number(own, row, at));
        }
    }
    Item::new(Subject::Annotation, String::new(), Rect::default(), elements)
}

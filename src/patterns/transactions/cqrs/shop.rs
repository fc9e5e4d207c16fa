//! What the shop knows of its products: the events, and the rows that a projection makes of them.

use std::fmt;

use common::unhashed::Unhashed;
use kernel::history::Key;
use kernel::ids::OpId;
use kernel::time::Time;
use kernel::vec_map::VecMap;

/// What has happened to a product, or what a command wants to happen.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Event {
    /// This many items were delivered.
    Delivered(u32),
    /// This many items were sold.
    Sold(u32),
}

/// An event in the log.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Entry {
    /// What has happened.
    pub event: Event,
    /// When it was appended, by the clock of the write model.
    pub at: Time,
    /// The client's operation.
    pub op: Unhashed<OpId>,
}

/// A row: what a page of the shop shows of a product.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Product {
    /// How many there are.
    pub left: i64,
    /// How many were sold.
    pub sold: i64,
}

/// The rows, and which events they contain.
#[derive(Clone, Debug, Default, Hash)]
pub struct Rows {
    /// How many events were counted.
    pub events: u32,
    /// The position of the last one in the log.
    pub last: u32,
    pub(super) products: VecMap<Key, Product>,
}

impl Rows {
    /// Counts an event: the projection.
    pub fn project(&mut self, position: u32, product: Key, event: Event) {
        let row = self.products.get_or_insert_with(product, Product::default);
        match event {
            Event::Delivered(count) => row.left += i64::from(count),
            Event::Sold(count) => {
                row.left -= i64::from(count);
                row.sold += i64::from(count);
            }
        }
        self.events += 1;
        self.last = self.last.max(position);
    }

    /// The row of a product.
    pub fn product(&self, product: Key) -> Product {
        self.products.get(&product).copied().unwrap_or_default()
    }

    /// All rows, in words.
    pub fn in_words(&self) -> impl Iterator<Item = String> {
        self.products.iter().map(|(key, it)| format!("{key}: {} left, {} sold", it.left, it.sold))
    }
}

impl fmt::Display for Event {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Event::Delivered(count) => write!(f, "deliver {count}"),
            Event::Sold(count) => write!(f, "sell {count}"),
        }
    }
}

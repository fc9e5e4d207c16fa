//! The shop's events, and the projection that turns them into one row for each product.

use super::*;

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
    pub event: Event,
    /// When it was appended, by the clock of the write model.
    pub at: Time,
    /// The operation of the command that caused the event, for the checks.
    pub op: Unhashed<OpId>,
}

/// A row: what a page of the shop shows of a product.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Product {
    /// The number of items in stock.
    pub left: i64,
    pub sold: i64,
}

/// The rows of a model, and which events they include.
#[derive(Clone, Debug, Default, Hash)]
pub struct Rows {
    /// How many events were applied. It equals `last` unless one was skipped or applied twice.
    pub events: u32,
    /// The highest log position that was applied.
    pub last: u32,
    pub(crate) products: VecMap<Key, Product>,
}

impl Rows {
    /// The projection. It is not idempotent, so each event must be applied exactly once.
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

    pub fn product(&self, product: Key) -> Product {
        self.products.get(&product).copied().unwrap_or_default()
    }
}

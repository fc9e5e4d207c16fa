//! Tells what an unknown image is from the addresses that lead to it: `mongodb://nest` makes `nest` a MongoDB.

use super::{Address, products};
use crate::graph::Graph;
use crate::kind::{Guess, Kind};
use products::{Product, Role};

/// An address in the settings of one container that names another.
pub struct Reference {
    from: usize,
    to: usize,
    /// What its scheme stands for.
    product: Option<Product>,
}

impl Reference {
    pub fn new(from: usize, to: usize, address: &Address) -> Reference {
        Reference { from, to, product: products::of_scheme(&address.scheme) }
    }
}

/// Makes stores, caches and brokers of the containers whose product nothing else tells.
pub fn identify_by_schemes(graph: &mut Graph, references: &[Reference]) {
    // A pooler or a proxy speaks the protocol of the server behind it.
    let mut passes_on = vec![false; graph.components.len()];
    for Reference { from, to, product } in references {
        passes_on[*from] |= from != to && (product.is_some() || graph.kind(*to).is_passive());
    }

    for Reference { to, product, .. } in references {
        let Some((product, Role::Is(kind))) = *product else { continue };
        let component = &mut graph.components[*to];
        let is_open = match component.guess.kind {
            Kind::Service => !passes_on[*to],
            known => known.is_passive() && component.product().is_none(),
        };
        if is_open && !component.guess.is_certain() {
            let why = format!("its address has the scheme of {product}");
            component.guess = Guess { product: Some(product), ..Guess::new(kind, why) };
        }
    }
}

//! What a part of a system is taken for, and why.

/// The note on a node that is a service only by default. A correction withdraws it.
pub const NO_CLUE: &str = "guess: nothing in the diagram tells its kind";

/// What a part of a system becomes in the design.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub enum Kind {
    /// It sends requests.
    Load,
    /// It handles requests, and calls everything that it uses.
    #[default]
    Service,
    /// A load balancer, proxy or gateway: a service that passes each request to one backend.
    Router,
    /// A third-party dependency.
    External,
    /// A database or an object store.
    Store,
    /// A cache.
    Cache,
    /// A message broker.
    Broker,
    /// It is left out, as monitoring and one-off jobs are.
    Omitted,
}

impl Kind {
    /// All kinds.
    pub const ALL: &'static [Kind] = {
        use Kind::*;
        &[Load, Service, Router, External, Store, Cache, Broker, Omitted]
    };

    /// Its name in lower case.
    pub fn word(self) -> &'static str {
        match self {
            Kind::Load => "load",
            Kind::Service => "service",
            Kind::Router => "router",
            Kind::External => "external",
            Kind::Store => "store",
            Kind::Cache => "cache",
            Kind::Broker => "broker",
            Kind::Omitted => "omitted",
        }
    }

    /// Whether it is declared as a service.
    pub(crate) fn is_service(self) -> bool {
        matches!(self, Kind::Service | Kind::Router)
    }

    /// Whether it holds data or events, and has no steps.
    pub(crate) fn is_passive(self) -> bool {
        matches!(self, Kind::Store | Kind::Cache | Kind::Broker)
    }
}

/// A kind with its reason. The default is a service, for no reason.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Guess {
    pub kind: Kind,
    /// A phrase that can follow "because": `its image is postgres`.
    pub why: String,
    /// Whether the source or the user says so. Then arrows and other files do not change the kind.
    pub is_stated: bool,
    pub basis: Basis,
    /// The well-known store, cache or broker that an address, a label or a span names.
    pub product: Option<&'static str>,
}

/// What a guess rests on, as far as later decisions depend on that.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Basis {
    #[default]
    Other,
    /// The image of a well-known product.
    Image,
    /// The user has corrected it.
    Correction,
    /// The id of a node in a diagram.
    Id,
    /// The group that it is drawn in.
    Group,
    /// A container runs once, and exits.
    RunsOnce,
    /// Settings only link to it.
    Link,
}

impl Guess {
    /// A kind that something suggests.
    pub fn new(kind: Kind, why: impl Into<String>) -> Guess {
        Guess { kind, why: why.into(), is_stated: false, basis: Basis::Other, product: None }
    }

    /// The same guess with its basis. One without a reason has none.
    pub fn based_on(self, basis: Basis) -> Guess {
        if self.why.is_empty() { self } else { Guess { basis, ..self } }
    }

    /// Whether the source, the user or a well-known image settles the kind.
    pub fn is_certain(&self) -> bool {
        self.is_stated || self.basis == Basis::Image
    }

    /// A kind that the source states.
    pub fn stated(kind: Kind, why: impl Into<String>) -> Guess {
        Guess { is_stated: true, ..Guess::new(kind, why) }
    }
}

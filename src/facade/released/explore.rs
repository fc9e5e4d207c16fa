//! The released names of the crate `explore`.

pub use ::explore::{explore, explore_with_coverage};
pub mod any_cluster {
    pub use ::explore::any_cluster::{AnyCluster, AnyConfiguration};
}
pub mod breadth_first {
    pub use ::explore::breadth_first::{
        ErrorTrace, Explored, StopReason, StopReason as Outcome, explore,
    };

    #[deprecated(note = "use `ErrorTrace`")]
    pub type CounterExample<M> = ErrorTrace<M>;
}
pub mod cluster {
    pub use ::explore::cluster::{ClusterModel, Step};
}
pub mod configuration {
    pub use ::explore::configuration::{Configuration, Flight, Machine, Memory};
}
pub mod coverage {
    pub use ::explore::coverage::{Coverage, Explorer, Unchecked};
}
pub mod fingerprint {
    pub use ::explore::fingerprint::{Fingerprinter, fingerprint, odds};
}
pub mod model {
    pub use ::explore::model::Model;
}

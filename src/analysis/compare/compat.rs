//! Former names, for programs written against earlier releases. Each module here is re-exported by
//! the module of the same name.

pub mod measured {
    /// Renamed to `ComparisonTable`.
    #[deprecated(note = "use `ComparisonTable`")]
    pub type Table = crate::measured::ComparisonTable;
}

pub mod spread {
    /// Renamed to `FinalStatus`.
    #[deprecated(note = "use `FinalStatus`")]
    pub use crate::spread::FinalStatus as Standing;
}

pub mod statistics {
    use crate::statistics::{RunMetric, RunStatistics};
    use run::Sim;
    use run::frame::Frame;

    /// Renamed to `RunMetric`.
    #[deprecated(note = "use `RunMetric`")]
    pub type Figure = crate::statistics::RunMetric;

    /// Renamed to `run_metrics`.
    #[deprecated(note = "use `run_metrics`")]
    pub fn figures(sim: &dyn Sim, frame: &Frame, statistics: &RunStatistics) -> Vec<RunMetric> {
        crate::statistics::run_metrics(sim, frame, statistics)
    }
}

//! The released names of the crate `compare`.

pub use ::compare::{
    AnswerDifference, Cause, Comparison, Divergence, NodeDivergence, PropertyDifference, Side,
    VisibleDifference, answer_differences, compare, property_differences, result_differences,
    visible_difference,
};
pub mod long_run {
    pub use ::compare::long_run::{SeedReport, run};
}
pub mod measured {
    pub use ::compare::measured::{
        CellMeasurement, Column, ComparisonTable, Grid, Measurement, RUNS, Summary, TABLES, Table,
        Unit,
    };
}
pub mod services {
    pub use ::compare::services::{Service, is_clear, services};
}
pub mod spread {
    pub use ::compare::spread::{
        FinalStatus, SeedProperty, SeedRun, Spread, Standing, Tally, run, run_with_results,
        spreads, tallies,
    };
}
pub mod statistics {
    pub use ::compare::statistics::{
        Figure, RunMetric, RunStatistics, Statistic, Unit, figures, run_metrics, statistics,
        statistics_without_records, title,
    };
}

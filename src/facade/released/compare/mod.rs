//! The released names of the crate `compare`.

pub use ::compare::{
    AnswerDifference, Cause, Comparison, Divergence, NodeDivergence, PropertyDifference, Side,
    VisibleDifference, answer_differences, compare, property_differences, result_differences,
    visible_difference,
};
pub mod long_run;
pub mod measured {
    pub use ::compare::measured::{
        CellMeasurement, Column, ComparisonTable, Grid, Measurement, RUNS, Summary, TABLES, Unit,
    };

    #[deprecated(note = "use `ComparisonTable`")]
    pub type Table = ComparisonTable;
}
pub mod services {
    pub use ::compare::services::{Service, is_clear, services};
}
pub mod spread;
pub mod statistics;

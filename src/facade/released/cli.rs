//! The released names of the crate `cli`.

pub use ::cli::{Io, main, main_with, run, silence_panics};
pub mod report {
    use ::run::Sim;
    use ::run::frame::PropertyFrame;
    use ::scenario::Scenario;

    pub use ::export::jsonl::kind;
    pub use ::operations::verdicts::{ending, idle, is_violated, named_result, result};

    /// A property and its status, in one line, with the names that the scenario gives to nodes.
    #[deprecated(note = "use `named_result`, which also says whether the property was exercised")]
    pub fn named_status(property: &PropertyFrame, sim: &dyn Sim, scenario: &Scenario) -> String {
        named_result(&property.clone().into(), sim, scenario)
    }

    /// A property and its status, in one line.
    #[deprecated(note = "use `result`, which also says whether the property was exercised")]
    pub fn status(property: &PropertyFrame) -> String {
        result(&property.clone().into())
    }
}

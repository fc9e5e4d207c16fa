//! The released names of the crate `export`.

pub use ::export::{BYTES_MAX, Counted, Excerpt, FORMATS, Format, Goal, Subject};
pub mod animated {
    pub use ::export::animated::{refusal, write};
}
pub mod clocks {
    pub use ::export::clocks::{Clock, Clocks};
}
pub mod design {
    use ::review::why::Chain;
    use ::run::frame::Frame;
    use ::view::stage::verdict::Verdict;

    pub use ::export::design::steps;

    /// Adds the cause to the verdict that a chain explains.
    pub fn add_cause(verdicts: &mut [Verdict], chain: &Chain, frame: &Frame) {
        let name = frame.properties.get(chain.property).map(|property| property.name);
        for verdict in verdicts.iter_mut().filter(|verdict| Some(verdict.property) == name) {
            ::export::design::add_cause(verdict, chain);
        }
    }
}
pub mod jepsen {
    pub use ::export::jepsen::{ABSENT, write};
}
pub mod json {
    pub use ::export::json::{Object, array, object, text};
}
pub mod jsonl {
    pub use ::export::jsonl::{assessment, idle, kind, property, remarks, write, write_state};
}
pub mod mermaid {
    pub use ::export::mermaid::write;
}
pub mod metrics {
    pub use ::export::metrics::write;
}
pub mod otlp {
    pub use ::export::otlp::{has_traces, write};
}
pub mod perfetto {
    pub use ::export::perfetto::write;
}
pub mod plantuml {
    pub use ::export::plantuml::write;
}
pub mod sequence {
    pub use ::export::sequence::{Arrow, End, Sequence, Step, clock};
}
pub mod shiviz {
    pub use ::export::shiviz::write;
}
pub mod spacetime {
    pub use ::export::spacetime::write;
}
pub mod svg {
    pub use ::export::svg::write;
}

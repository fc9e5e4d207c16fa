//! The released names of the crate `pattern`.

pub use ::pattern::{
    Cx, HasKind, InputKind, Pattern, Variant, charts, choices, doc, inputs, kinds, messages,
    metrics, params, properties, roles, states, timers,
};

#[doc(hidden)]
pub use ::pattern::clients::Detection;

pub mod adjacency {
    pub use ::pattern::adjacency::Adjacency;
}
pub mod architecture {
    pub use ::pattern::architecture::{Architecture, Block, Edge, Kind, Region};
}
pub mod assist {
    pub use ::pattern::assist::{Completion, Diagnostic, Token};
}
pub mod bugs {
    pub use ::pattern::bugs::{Bug, Mutation, Planted};
}
pub mod config {
    pub use ::pattern::config::{config, headings};
}
pub mod declare {
    pub use ::pattern::declare::{
        AlwaysCheck, Arrangement, Cause, Chart, Check, Cluster, Diagram, Edge, Form, Glyph, Info,
        InputSpec, MessageKind, Metric, Nodes, Outline, Param, ParamSpec, Property, Role, Room,
        Safeguard, SafeguardInfo, Series, Source, State, StatementError, StatementSpec, StoryPanel,
        StoryPanel as Telling, TimerKind, Tone,
    };
}
pub mod dyn_pattern {
    pub use ::pattern::dyn_pattern::DynPattern;
}
pub mod editor {
    pub use ::pattern::editor::{
        AnswerTimes, Change, Editor, Form, Part, Promises, Setting, SettingKind, SettingSpec,
    };
}
pub mod extension {
    pub use ::pattern::extension::{Either, Extended, Extensible, Options, Parameters};
}
pub mod fault {
    pub use ::pattern::fault::Fault;
}
pub mod fault_model {
    pub use ::pattern::fault_model::{FaultModel, drift_above};
}
pub mod figure {
    pub use ::pattern::figure::{
        Chip, Content, Figure, Fill, Hue, Illustration, Illustrator, Outage, Panel, Step,
    };
    pub mod causality {
        pub use ::pattern::figure::causality::{Causality, Event, Lane};
    }
    pub mod chart {
        pub use ::pattern::figure::chart::{Arrivals, Chart, Curve, Series};
    }
    pub mod graph {
        pub use ::pattern::figure::graph::{Arrow, Graph, Vertex};
    }
    pub mod grid {
        pub use ::pattern::figure::grid::{Cell, Column, Grid, Group, Row};
    }
    pub mod hash_trees {
        pub use ::pattern::figure::hash_trees::{HashTree, HashTrees};
    }
    pub mod histogram {
        pub use ::pattern::figure::histogram::{BINS, Histogram};
    }
    pub mod ledger {
        pub use ::pattern::figure::ledger::{Ledger, ROWS_MAX, Row, marked, plain};
    }
    pub mod offsets {
        pub use ::pattern::figure::offsets::{CELLS_MAX, Cell, Cursor, Offsets, Row};
    }
    pub mod plot {
        pub use ::pattern::figure::plot::Plot;
    }
    pub mod pools {
        pub use ::pattern::figure::pools::{Body, Pools, Row};
    }
    pub mod quorums {
        pub use ::pattern::figure::quorums::{Member, Quorums, Set};
    }
    pub mod ring {
        pub use ::pattern::figure::ring::{Bar, Key, Owner, Ring, VirtualNode};
    }
    pub mod steps {
        pub use ::pattern::figure::steps::{Link, Place, Steps, Tile};
    }
    pub mod timeline {
        pub use ::pattern::figure::timeline::{Entry, Lane, LaneId, Shape, Timeline};
    }
    pub mod tree {
        pub use ::pattern::figure::tree::{Row, Tree};
    }
    pub mod waterfall {
        pub use ::pattern::figure::waterfall::{Part, Span, Waterfall};
    }
}
pub mod handler {
    pub use ::pattern::handler::{Event, Handled, Subject, dispatch};

    use ::kernel::config::Config;
    use ::pattern::Pattern;

    #[deprecated(note = "use `dispatch`")]
    pub fn handle<P: Pattern>(pattern: &P, config: &Config, subject: Subject<P>, event: Event<P>) {
        let _ = dispatch(pattern, config, subject, event);
    }
}
pub mod instance {
    pub use ::pattern::instance::{ErasedPattern, Instance, Progress};
}
#[deprecated(note = "use `macros`")]
pub mod kit {
    pub use super::macros::{support as parts, *};
}
pub mod labels {
    pub use ::pattern::labels::{Labels, called};
}
pub mod language {
    pub use ::pattern::language::{Group, Language};
}
pub mod macros {
    pub use ::pattern::macros::{
        charts, choices, counts, help, inputs, keys, kinds, messages, metrics, ms, params,
        patience, percent, properties, ranges, roles, secs, spans, states, timers, unknown_input,
        wiring,
    };
    pub mod support {
        pub use ::pattern::macros::support::{
            Chart, Check, Choice, Diagram, Edge, Form, Glyph, HasKind, InputSpec, MessageKind,
            Metric, Param, ParamKind, ParamSpec, Property, PropertyInfo, Role, Safeguard,
            SafeguardInfo, Scope, Series, Slot, Source, State, TimerKind, Tone,
        };
    }
}
pub mod names {
    pub use ::pattern::names::{name, names};
}
pub mod odds {
    pub use ::pattern::odds::{attempts, both, not};
}
#[deprecated(note = "use `config`")]
pub mod plan {
    pub use ::pattern::config::{config as plan, headings};
}
pub mod prelude {
    pub use ::pattern::prelude::{
        Arrangement, Check, Cluster, Context, Cx, Duration, Extended, Extensible, Fault,
        Illustration, Info, InputKind, InputSpec, MessageView, Network, NodeId, NodeView, Outline,
        ParamSpec, Pattern, Ppm, Property, RecordId, Role, Room, Safeguard, Scope, Span,
        StoryPanel, Telling, Time, Tone, Verdict, charts, choices, collect, gathered, inputs, join,
        joined, kinds, longer, messages, metrics, ms, params, percent, properties, roles, secs,
        states, timers, wiring,
    };
}
pub mod scope {
    pub use ::pattern::scope::{
        Assumption, Condition, Doubt, Network, Scope, Subject, WorkKeys, WorkSentence, longer,
    };
}
pub mod statistics {
    pub use ::pattern::statistics::{Gauges, Histogram, Level, NodeStatus, Phase, Statistics};
}
pub mod tactics {
    pub use ::pattern::tactics::{Concern, Edit, Evidence, Proposal, Tactics};
}
pub mod tracing {
    pub use ::pattern::tracing::{Activity, Change, Effect, Event, Pool, Source, Subject, Tracer};
}
#[deprecated(note = "use `dyn_pattern::DynPattern`")]
pub mod untyped {
    pub use ::pattern::dyn_pattern::DynPattern as Untyped;
}
pub mod value {
    pub use ::pattern::value::{Choice, ParamKind, Slot, Value};
}
pub mod view {
    pub use ::pattern::view::{Badge, Field, MessageView, NodeView, collect, join};

    pub use ::pattern::prelude::{gathered, joined};
}
pub mod widget {
    pub use ::pattern::widget::{
        BucketView, Cell, LedgerEntry, LedgerView, LogCell, LogView, PoolView, QueueView,
        RingPoint, RingView, Row, TableView, Widget,
    };
}

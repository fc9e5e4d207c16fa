//! The released names of the crate `run`.

pub use ::run::{Run, Sim, config};

#[deprecated(note = "use `config`")]
pub fn plan(pattern: &dyn ::pattern::dyn_pattern::DynPattern) -> ::kernel::config::Config {
    config(pattern)
}
pub mod assessment {
    pub use ::run::assessment::{Assessment, PropertyResult, count};
}
pub mod condition {
    pub use ::run::condition::{Condition, DIAGRAMS, Declarations, parse, write};
}
pub mod entry {
    pub use ::run::entry::{Entry, ParamInfo, SafeguardInfo, Setup, configure};
}
pub mod exploration {
    pub use ::run::exploration::{
        Bounds, Budget, ErrorTrace, Exploration, ExplorationEnd, ExplorationOptions, Explore,
        Progress,
    };

    #[deprecated(note = "use `ErrorTrace`")]
    pub type Violation = ErrorTrace;
}
pub mod frame {
    pub use ::run::frame::{
        ClockFrame, DETAILED, Frame, NodeFrame, PropertyFrame, PropertyStatus, TimerFrame,
    };
}
pub mod idle {
    pub use ::run::idle::{IdleAction, idle};
}
pub mod line_reader {
    pub use ::run::line_reader::LineReader;
}
pub mod monitor {
    pub use ::run::monitor::{Sample, Window};
}
pub mod panic {
    pub use ::run::panic::message;
}
pub mod replay {
    pub use ::run::replay::Replay;
}
pub mod syntax {
    pub use ::run::syntax::{
        Declarations, Groups, INPUT_CHARS, LONGEST_DELAY, LONGEST_SWIZZLE, NO_SETTING, SLOWEST,
        SyntaxError, Token, Tokens, VERBS, kebab, nearest, node, parse, parse_change, plain,
        quoted, refused, shown, unknown, unknown_name_error, visible, write, write_change,
        write_link, write_message,
    };

    #[deprecated(note = "use `unknown_name_error`")]
    pub fn there_is_no<'k>(
        what: &str,
        text: &str,
        known: impl IntoIterator<Item = &'k str>,
    ) -> String {
        unknown_name_error(what, text, known)
    }
}
pub mod toy {
    pub use ::run::toy::{Disk, Input, Msg, Node, Timer, Toy};
}
pub mod watch {
    pub use ::run::watch::{Watch, WatchResult};
}

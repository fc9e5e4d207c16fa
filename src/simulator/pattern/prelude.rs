//! The names that almost every pattern uses: `use crate::prelude::*;`.

pub use crate::cluster::blame_sender;
pub use crate::context::Context;
pub use crate::declare::{
    Arrangement, Check, Cluster, Edge, Info, InputSpec, Outline, ParamSpec, Property, Role, Room,
    Safeguard, StoryPanel, Tone,
};
#[doc(hidden)]
pub use crate::fault::Fault;
pub use crate::figure::Illustration;
pub use crate::macros::{
    charts, choices, inputs, kinds, messages, metrics, ms, only_if, params, percent, properties,
    roles, secs, states, timers, wiring,
};
pub use crate::scope::{Network, Scope, longer};
pub use crate::unused::Unused;
pub use crate::view::{MessageView, NodeView, collect, join};
pub use crate::{Cx, InputKind, Pattern};
pub use kernel::action::Ppm;
pub use kernel::ids::{NodeId, RecordId};
pub use kernel::time::{Duration, Time};
pub use kernel::verdicts::Verdict;

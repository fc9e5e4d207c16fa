//! Whether an input is a request, a fault or a repair.

use kernel::time::Duration;

/// Whether an input is a request, a fault or a repair: the result of [`Pattern::input_kind`](crate::Pattern::input_kind).
/// It never changes a run. Timelines and verdicts use it to show when faults begin and end.
///
/// A lasting fault is named by the *condition* of its node: words that can follow "s0 is" and "s0 and s1 were".
///
/// ```
/// use faultline_pattern::prelude::*;
///
/// enum Input { Order, FlipBit, Stall(Duration), Slow, Fail, Recover }
///
/// fn input_kind(input: &Input) -> InputKind {
///     match input {
///         Input::Order => InputKind::REQUEST,
///         Input::FlipBit => InputKind::MOMENTARY_FAULT,
///         Input::Stall(duration) => InputKind::lasting_fault("stalled").ending_after(*duration),
///         Input::Slow => InputKind::lasting_fault("slow").replacing(&["failing"]),
///         Input::Fail => InputKind::lasting_fault("failing").replacing(&["slow"]),
///         Input::Recover => InputKind::repair(&["slow", "failing"]),
///     }
/// }
///
/// assert!(input_kind(&Input::Slow).is_fault);
/// assert_eq!(input_kind(&Input::Recover).ends, ["slow", "failing"]);
/// ```
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct InputKind {
    /// Whether it is a fault, momentary or lasting.
    pub is_fault: bool,
    /// The condition that it begins, if it is a lasting fault.
    pub begins: Option<&'static str>,
    /// The conditions of its node that it repairs or replaces.
    pub ends: &'static [&'static str],
    /// How long its condition lasts, if that ends by itself.
    pub duration: Option<Duration>,
    /// Whether its condition is stored on disk, so that a wipe ends it and a crash does not.
    pub survives_crash: bool,
    /// The part of the node that it concerns, such as one operation; `None` for the whole node.
    pub part: Option<String>,
}

impl InputKind {
    /// Ordinary work that a user or an operator asks for, such as a write or a checkpoint.
    pub const REQUEST: InputKind = InputKind::new(false, None, &[]);
    /// A fault that strikes once and needs no repair, such as a flipped bit or one failed request.
    pub const MOMENTARY_FAULT: InputKind = InputKind::new(true, None, &[]);

    const fn new(
        is_fault: bool,
        begins: Option<&'static str>,
        ends: &'static [&'static str],
    ) -> InputKind {
        InputKind { is_fault, begins, ends, duration: None, survives_crash: false, part: None }
    }

    /// A fault that lasts until it is repaired or replaced, or its node crashes. It replaces an earlier fault with the
    /// same condition.
    pub const fn lasting_fault(condition: &'static str) -> InputKind {
        InputKind::new(true, Some(condition), &[])
    }

    /// A repair of these conditions.
    pub const fn repair(conditions: &'static [&'static str]) -> InputKind {
        InputKind::new(false, None, conditions)
    }

    /// The same fault, which also ends these conditions.
    #[must_use]
    pub fn replacing(self, conditions: &'static [&'static str]) -> InputKind {
        InputKind { ends: conditions, ..self }
    }

    /// The same lasting fault, which ends by itself.
    #[must_use]
    pub fn ending_after(self, duration: Duration) -> InputKind {
        InputKind { duration: Some(duration), ..self }
    }

    /// The same lasting fault, which a crash does not end.
    #[must_use]
    pub fn surviving_crashes(self) -> InputKind {
        InputKind { survives_crash: true, ..self }
    }

    /// The same fault or repair, for only one part of the node.
    #[must_use]
    pub fn in_part(self, part: impl Into<String>) -> InputKind {
        InputKind { part: Some(part.into()), ..self }
    }
}

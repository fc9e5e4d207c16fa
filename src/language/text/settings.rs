//! The settings that a statement has, with their values.

use common::backoff::Backoff;
use kernel::action::Ppm;
use kernel::time::Duration;
use pattern::editor::{AnswerTimes, SettingSpec};

use super::tree::{Name, Position};
use crate::quantity::{Autoscale, Burst, Delay, Keys, Rate, Trip};

/// A setting that a kind of statement can have.
#[derive(Debug)]
pub struct Spec {
    /// Its key, its default and its help. An empty default means that it is off.
    pub about: SettingSpec,
    /// Other keys that people use for it.
    pub aliases: &'static [&'static str],
    pub syntax: Syntax,
}

/// How a value is written. Each has the [`Value`] of the same name.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Syntax {
    /// Nothing, `true`, `on`, `yes` or `1`; `false`, `off`, `no` or `0`.
    Flag,
    /// A whole number within these bounds.
    Number(i64, i64),
    /// `800ms`, from 0.1 ms to 24 h.
    Span,
    /// `1s..30s`, or one span for both ends.
    Spans,
    /// `5ms`, `2..5ms`, `80ms~`, `exp(5ms)`, `p50=10ms p99=80ms`
    Delay,
    /// `0.5%`
    Share,
    /// `80/s`
    Rate,
    /// One of these words.
    Choice(&'static [&'static str]),
    /// `1000`, `zipf(1000)`
    Keys,
    /// `full(50ms..1s)`
    Backoff,
    /// `50%/20/5s`
    Breaker,
    /// `30ms/80ms`
    Times,
    /// `events.placed`
    Event,
    /// `get`
    Name,
    /// `eu-west-1,us-east-1`
    Names,
    /// `"Zahlungsdienst für Europa"`: a text in any script, in quotation marks if it has more than letters and digits.
    Label,
    /// `3..12 at 70%`, or `3..12 at 100` for a queue or lag.
    Autoscale,
    /// `500/s over 60s`
    RateOver,
    /// `500/s for 5s every 30s`
    Burst,
}

/// The value of a setting.
#[derive(Clone, Debug)]
pub enum Value {
    Flag(bool),
    Number(i64),
    Span(Duration),
    Spans((Duration, Duration)),
    Delay(Delay),
    Share(Ppm),
    Rate(Rate),
    /// The index of the word.
    Choice(usize),
    Keys(Keys),
    Backoff(Backoff),
    Breaker(Trip),
    Times(AnswerTimes),
    Event((Name, Name)),
    Name(Name),
    Names(Vec<Name>),
    Label(String),
    Autoscale(Autoscale),
    RateOver((Rate, Duration)),
    Burst(Burst),
}

/// A setting as it was written.
#[derive(Clone, Debug)]
pub struct Setting {
    pub spec: &'static Spec,
    pub value: Value,
    pub position: Position,
}

/// The settings of a statement.
#[derive(Clone, Debug)]
pub struct Settings {
    /// Those that it can have, in their canonical order.
    pub table: &'static [Spec],
    /// Those that it has, without any that equal their default.
    pub given: Vec<Setting>,
}

/// The type of a [`Value`].
pub trait FromValue: Sized {
    fn from_value(value: Value) -> Option<Self>;
}

macro_rules! from_value {
    ($($variant:ident: $type:ty,)+) => {$(
        impl FromValue for $type {
            fn from_value(value: Value) -> Option<$type> {
                if let Value::$variant(it) = value { Some(it) } else { None }
            }
        }
    )+};
}

from_value! {
    Flag: bool, Number: i64, Span: Duration, Spans: (Duration, Duration), Delay: Delay, Share: Ppm, Rate: Rate,
    Choice: usize, Keys: Keys, Backoff: Backoff, Breaker: Trip, Times: AnswerTimes, Event: (Name, Name), Name: Name,
    Names: Vec<Name>, Label: String, Autoscale: Autoscale, RateOver: (Rate, Duration), Burst: Burst,
}

impl Settings {
    /// No settings of this table.
    pub fn none(table: &'static [Spec]) -> Settings {
        Settings { table, given: Vec::new() }
    }

    /// The setting with this key, if it was written.
    pub fn find(&self, key: &str) -> Option<&Setting> {
        self.given.iter().find(|it| it.spec.about.key == key)
    }

    /// The value of a key, or its default. A key that the table lacks has neither.
    pub fn optional<T: FromValue>(&self, key: &str) -> Option<T> {
        let default = || self.table.iter().find(|it| it.about.key == key)?.default_value();
        let value = self.find(key).map(|it| it.value.clone()).or_else(default)?;
        Some(T::from_value(value).expect("the table gives this setting another type"))
    }

    /// The value of a key that has a default.
    pub fn get<T: FromValue>(&self, key: &str) -> T {
        self.optional(key).expect("the table gives this setting no default")
    }

    /// Whether a flag is on.
    pub fn flag(&self, key: &str) -> bool {
        self.optional(key).unwrap_or(false)
    }

    /// The value of a number that the table bounds to 16 bits.
    pub fn count(&self, key: &str) -> Option<u16> {
        self.optional::<i64>(key).map(|it| it as u16)
    }

    /// The one of these values whose word a key has.
    pub fn choice<T: Copy>(&self, key: &str, all: &[T]) -> T {
        all[self.optional(key).unwrap_or(0)]
    }
}

impl Spec {
    /// Its value if it is not written.
    pub fn default_value(&self) -> Option<Value> {
        let text = Some(self.about.default).filter(|it| !it.is_empty())?;
        super::values::parse(self.syntax, text, Position::default()).ok()
    }
}

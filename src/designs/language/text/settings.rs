//! The settings that a statement has, with their values.

use common::backoff::Backoff;
use kernel::action::Ppm;
use kernel::time::Duration;
use pattern::editor::{AnswerTimes, SettingSpec};
use run::diagnostic::Located;

use super::tree::{Name, Position};
use crate::profiles::Profile;
use crate::quantity::{Autoscale, Burst, Delay, Keys, Pin, Portion, Rate, Size, Trip};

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
    /// Some of these words: `refused,timeout`.
    Choices(&'static [&'static str]),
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
    /// `kubernetes,grpc`: products that a statement with this keyword can be like.
    Products(&'static str),
    /// `"Zahlungsdienst für Europa"`: a text in any script, in quotation marks if it has more than letters and digits.
    Label,
    /// `3..12 at 70%`, or `3..12 at 100` for a queue or lag.
    Autoscale,
    /// `2` or `25%`, with the least count.
    Portion(u16),
    /// `480,-120`, or `480,0/480,200` for several cards.
    Pins,
    /// `512MB`, `2GiB`
    Size,
    /// `500/s over 60s`
    RateOver,
    /// `500/s for 5s every 30s`
    Burst,
}

/// The value of a setting.
#[derive(Clone, Debug)]
pub enum Value {
    /// Any setting without a default can be `off`, to override a profile.
    Flag(bool),
    Number(i64),
    Span(Duration),
    Spans((Duration, Duration)),
    Delay(Delay),
    Share(Ppm),
    Rate(Rate),
    /// The index of the word.
    Choice(usize),
    /// The indexes of the words, in ascending order.
    Choices(Vec<usize>),
    Keys(Keys),
    Backoff(Backoff),
    Breaker(Trip),
    Times(AnswerTimes),
    Event((Name, Name)),
    Name(Name),
    Names(Vec<Name>),
    Products(Vec<&'static Profile>),
    Label(String),
    Autoscale(Autoscale),
    Pins(Vec<Pin>),
    Size(Size),
    Portion(Portion),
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
    /// Those that it has, without any that only repeat their default.
    pub given: Vec<Setting>,
    /// Those of its profiles. Later ones override earlier ones, and given ones override all.
    pub inherited: Vec<Setting>,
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
    Choices: Vec<usize>, Pins: Vec<Pin>,
    Size: Size, Portion: Portion,
}

impl Settings {
    /// No settings of this table.
    pub fn none(table: &'static [Spec]) -> Settings {
        Settings { table, given: Vec::new(), inherited: Vec::new() }
    }

    /// The setting with this key, if it was written.
    pub fn written(&self, key: &str) -> Option<&Setting> {
        self.given.iter().find(|it| it.spec.about.key == key)
    }

    /// The setting with this key, if a profile has it.
    pub fn of_profile(&self, key: &str) -> Option<&Setting> {
        self.inherited.iter().rfind(|setting| setting.spec.about.key == key)
    }

    /// The setting with this key, if it was written or a profile has it.
    pub fn stated(&self, key: &str) -> Option<&Setting> {
        self.written(key).or_else(|| self.of_profile(key))
    }

    /// The setting with this key, if the text or a profile gives it another value than its default.
    pub fn find(&self, key: &str) -> Option<&Setting> {
        self.stated(key).filter(|setting| !setting.is_default())
    }

    /// The same without profiles. Only these can be mistakes: a figure of a profile may well have no effect.
    pub fn chosen(&self, key: &str) -> Option<&Setting> {
        self.written(key).filter(|setting| !setting.is_default())
    }

    /// Whether a setting has its default value, and overrides no profile with it.
    pub fn is_redundant(&self, setting: &Setting) -> bool {
        setting.is_default()
            && self.of_profile(setting.spec.about.key).is_none_or(Setting::is_default)
    }

    /// The value of a key, or its default. A key that the table lacks has neither.
    pub fn optional<T: FromValue>(&self, key: &str) -> Option<T> {
        // Statements share code that reads keys which some of them lack, so only a key of no table is a mistake.
        debug_assert!(super::tables::has_key(key), "no statement has the setting “{key}”");
        let default = || self.table.iter().find(|it| it.about.key == key)?.default_value();
        let value = self.stated(key).map(|it| it.value.clone()).or_else(default)?;
        if matches!(value, Value::Flag(false)) {
            return None;
        }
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

    /// Those of these values whose words a key has.
    pub fn choices<T: Copy>(&self, key: &str, all: &[T]) -> Vec<T> {
        self.get::<Vec<usize>>(key).into_iter().map(|index| all[index]).collect()
    }

    /// The one of these values whose word a key has.
    pub fn choice<T: Copy>(&self, key: &str, all: &[T]) -> T {
        all[self.optional(key).unwrap_or(0)]
    }
}

impl Spec {
    /// Whether the word `off` switches it off, and is no value of its own.
    pub fn can_be_off(&self) -> bool {
        let takes_words =
            matches!(self.syntax, Syntax::Choice(_) | Syntax::Name | Syntax::Names | Syntax::Label);
        self.about.default.is_empty() && !takes_words
    }

    /// Reads a text that is one of its values.
    pub fn parse(&self, text: &str) -> Result<Value, Located> {
        if text == "off" && self.can_be_off() {
            return Ok(Value::Flag(false));
        }
        super::values::parse(self.syntax, text, Position::default())
    }

    /// Its value if it is not written.
    pub fn default_value(&self) -> Option<Value> {
        let text = Some(self.about.default).filter(|it| !it.is_empty())?;
        super::values::parse(self.syntax, text, Position::default()).ok()
    }
}

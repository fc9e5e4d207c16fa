//! The settings that a statement has, with their values.

use common::backoff::Backoff;
use kernel::action::Ppm;
use kernel::time::Duration;
use pattern::diagnostic::Located;
use pattern::editor::{AnswerTimes, SettingSpec};

use super::tables::FailureClass;
use super::tree::{Name, Position};
use super::version::Since;
use crate::keys::Key;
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
    /// `None` if version 3 has it all.
    pub since: Option<Since>,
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

/// A type of which all settings are written alike.
pub trait HasSyntax {
    const SYNTAX: Syntax;
}

/// The types after the semicolon have bounds or words that differ between settings.
macro_rules! from_value {
    ($($plain:ident: $plain_type:ty),+; $($variant:ident: $type:ty),+) => {
        $(impl HasSyntax for $plain_type {
            const SYNTAX: Syntax = Syntax::$plain;
        })+
        from_value!($($plain: $plain_type,)+ $($variant: $type),+);
    };
    ($($variant:ident: $type:ty),+) => {$(
        impl FromValue for $type {
            fn from_value(value: Value) -> Option<$type> {
                if let Value::$variant(inner) = value { Some(inner) } else { None }
            }
        }
    )+};
}

from_value! {
    Flag: bool, Span: Duration, Spans: (Duration, Duration), Delay: Delay, Share: Ppm, Rate: Rate, Keys: Keys,
    Backoff: Backoff, Breaker: Trip, Times: AnswerTimes, Event: (Name, Name), Name: Name, Names: Vec<Name>, Label: String,
    Autoscale: Autoscale, RateOver: (Rate, Duration), Burst: Burst, Pins: Vec<Pin>, Size: Size;
    Number: i64, Portion: Portion
}

/// The tables bound each count to 16 bits.
impl FromValue for u16 {
    fn from_value(value: Value) -> Option<u16> {
        i64::from_value(value).map(|count| count as u16)
    }
}

impl HasSyntax for Vec<FailureClass> {
    const SYNTAX: Syntax = Syntax::Choices(FailureClass::WORDS);
}

impl FromValue for Vec<FailureClass> {
    fn from_value(value: Value) -> Option<Self> {
        let Value::Choices(indexes) = value else { return None };
        Some(indexes.into_iter().map(|index| FailureClass::ALL[index]).collect())
    }
}

impl Settings {
    /// No settings of this table.
    pub fn none(table: &'static [Spec]) -> Settings {
        Settings { table, given: Vec::new(), inherited: Vec::new() }
    }

    /// The setting with this key, if it was written.
    pub fn written(&self, key: impl AsRef<str>) -> Option<&Setting> {
        self.given.iter().find(|it| it.spec.about.key == key.as_ref())
    }

    /// The setting with this key, if a profile has it.
    pub fn of_profile(&self, key: impl AsRef<str>) -> Option<&Setting> {
        self.inherited.iter().rfind(|setting| setting.spec.about.key == key.as_ref())
    }

    /// The setting with this key, if it was written or a profile has it.
    pub fn stated(&self, key: impl AsRef<str>) -> Option<&Setting> {
        self.written(key.as_ref()).or_else(|| self.of_profile(key.as_ref()))
    }

    /// The setting with this key, if the text or a profile gives it another value than its default.
    pub fn find(&self, key: impl AsRef<str>) -> Option<&Setting> {
        self.stated(key).filter(|setting| !setting.is_default())
    }

    /// The same without profiles. Only these can be mistakes: a figure of a profile may well have no effect.
    pub fn chosen(&self, key: impl AsRef<str>) -> Option<&Setting> {
        self.written(key).filter(|setting| !setting.is_default())
    }

    /// Whether a setting has its default value, and overrides no profile with it.
    pub fn is_redundant(&self, setting: &Setting) -> bool {
        setting.is_default()
            && self.of_profile(setting.spec.about.key).is_none_or(Setting::is_default)
    }

    /// The value of a key or its default, unless that is off. Statements share code, so the table may lack the key.
    pub fn value(&self, key: &str) -> Option<Value> {
        let default = || self.table.iter().find(|spec| spec.about.key == key)?.default_value();
        let value = self.stated(key).map(|setting| setting.value.clone()).or_else(default);
        value.filter(|value| !matches!(value, Value::Flag(false)))
    }

    /// The [value](Settings::value) of a key, as its type.
    pub fn optional<T: FromValue>(&self, key: Key<T>) -> Option<T> {
        T::from_value(self.value(key.name)?)
    }

    /// The value of a key that has a default.
    pub fn get<T: FromValue>(&self, key: Key<T>) -> T {
        self.optional(key).expect("the table gives this setting no default")
    }

    /// Whether a flag is on.
    pub fn flag(&self, key: Key<bool>) -> bool {
        self.optional(key).unwrap_or(false)
    }

    /// The value of a choice. Where the table lacks the key, that is the first one.
    pub fn choice<T: FromValue>(&self, key: Key<T>) -> T {
        let value = self.value(key.name).unwrap_or(Value::Choice(0));
        T::from_value(value).expect("the key has no choices")
    }

    /// The value of a choice that says to what another setting applies. A profile must not take the effect from a setting that
    /// the design itself states, so then its choice does not count.
    pub fn scope<T: FromValue>(&self, key: Key<T>, setting: impl AsRef<str>) -> T {
        let ignores_profile = self.written(setting).is_some() && self.written(key).is_none();
        if ignores_profile { Settings::none(self.table).choice(key) } else { self.choice(key) }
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

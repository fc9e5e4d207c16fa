//! What a scenario can set: parameters, their words, and inputs.

/// Declares a pattern's parameters and safeguards: the struct that holds them, their defaults, and
/// the lists `PARAMS` and `SAFEGUARDS`.
///
/// A parameter has a type, a default, a label and, where its type has them, bounds. The type is
/// `u16` for a count, `Duration` for a length of time, `(Duration, Duration)` for a range that times are drawn
/// from, `Ppm` for a share, or an enum made by [`choices!`](crate::choices). The doc comment of a safeguard says what
/// is lost without it. All fields are public; safeguards are `bool`s, and on by default.
///
/// ```
/// use faultline_pattern::macros::{ms, params, secs};
/// use kernel::time::Duration;
///
/// params! {
///     /// The parameters of a small pattern.
///     pub struct Small {
///         /// How many nodes there are.
///         nodes: u16 = 5, "Nodes", in 2..=12;
///         /// How long a node waits for an answer.
///         answer_timeout: Duration = ms(200), "Answer timeout", in ms(1)..=secs(60);
///     }
///     safeguards {
///         /// Without it a leader goes on leading beside a higher one.
///         yields = "yield", "Giving way", breaks "gives-way";
///     }
/// }
///
/// assert_eq!(Small::PARAMS[1].about.key, "answer_timeout");
/// assert_eq!(Small::PARAMS[1].about.help, "How long a node waits for an answer.");
/// assert_eq!(Small::SAFEGUARDS[0].about.id, "yield");
/// assert!(Small::default().yields);
/// ```
#[macro_export]
macro_rules! params {
    (
        $(#[doc = $about:literal])*
        pub struct $pattern:ident {
            $(
                $(#[doc = $help:literal])+
                $key:ident: $type:tt = $default:expr, $label:literal $(, in $bounds:expr)?;
            )*
        }
        safeguards {
            $(
                $(#[doc = $lesson:literal])+
                $guard:ident = $id:literal, $name:literal, breaks $breaks:literal;
            )*
        }
    ) => {
        $(#[doc = $about])*
        #[derive(Clone, Copy, Debug)]
        pub struct $pattern {
            $($(#[doc = $help])+ pub $key: $type,)*
            $($(#[doc = $lesson])+ pub $guard: bool,)*
        }

        impl Default for $pattern {
            fn default() -> $pattern {
                // A constant is copied as a whole, which is less code than to set each field.
                *const { &$pattern { $($key: $default,)* $($guard: true,)* } }
            }
        }

        impl $pattern {
            /// The parameters, in the order in which they are shown.
            pub const PARAMS: &'static [$crate::macros::support::ParamSpec<$pattern>] = &[$(
                $crate::macros::support::ParamSpec {
                    about: $crate::macros::support::Param {
                        key: stringify!($key),
                        label: $label,
                        help: $crate::macros::help(concat!($($help),+)),
                        kind: $crate::params!(@kind $type $(, $bounds)?),
                    },
                    field: |it: &mut $pattern| $crate::params!(@slot $type, it.$key),
                },
            )*];
            /// The safeguards, in the order in which they are shown.
            pub const SAFEGUARDS: &'static [$crate::macros::support::Safeguard<$pattern>] = &[$(
                $crate::macros::support::Safeguard {
                    about: $crate::macros::support::SafeguardInfo {
                        id: $id,
                        name: $name,
                        lesson: $crate::macros::help(concat!($($lesson),+)),
                        breaks: $breaks,
                    },
                    field: |it: &mut $pattern| &mut it.$guard,
                },
            )*];
        }
    };
    (@kind u16, $bounds:expr) => { $crate::macros::counts($bounds) };
    (@kind Duration, $bounds:expr) => { $crate::macros::spans($bounds) };
    (@kind (Duration, Duration), $bounds:expr) => { $crate::macros::ranges($bounds) };
    (@kind Ppm) => { $crate::macros::support::ParamKind::Share };
    (@kind $choice:ident) => { $crate::macros::support::ParamKind::Choice($choice::WORDS) };
    (@slot u16, $field:expr) => { $crate::macros::support::Slot::Count(&mut $field) };
    (@slot Duration, $field:expr) => { $crate::macros::support::Slot::Span(&mut $field) };
    (@slot (Duration, Duration), $field:expr) => { $crate::macros::support::Slot::Range(&mut $field) };
    (@slot Ppm, $field:expr) => { $crate::macros::support::Slot::Share(&mut $field) };
    (@slot $choice:ident, $field:expr) => { $crate::macros::support::Slot::Word(&mut $field) };
}

/// Declares an enum that a parameter can hold, and the word that a scenario has for each variant:
/// `ALL`, `WORDS` and `word`.
///
/// ```
/// use faultline_pattern::macros::choices;
///
/// choices! {
///     /// Who speaks first.
///     pub enum Mode {
///         /// Workers send heartbeats.
///         Push = "push";
///         /// The registry asks.
///         Pull = "pull";
///     }
/// }
///
/// assert_eq!(Mode::WORDS, ["push", "pull"]);
/// assert_eq!(Mode::Pull.word(), "pull");
/// ```
#[macro_export]
macro_rules! choices {
    (
        $(#[doc = $about:literal])*
        $vis:vis enum $choice:ident {
            $($(#[doc = $what:literal])* $variant:ident = $word:literal;)+
        }
    ) => {
        $(#[doc = $about])*
        #[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
        #[allow(missing_docs)]
        $vis enum $choice {
            $($(#[doc = $what])* $variant,)+
        }

        #[allow(dead_code)]
        impl $choice {
            /// All of them, in the order of their declaration.
            pub const ALL: &'static [$choice] = &[$($choice::$variant),+];
            /// The word for each.
            pub const WORDS: &'static [&'static str] = &[$($word),+];

            /// The word for it.
            pub fn word(self) -> &'static str {
                $choice::WORDS[self as usize]
            }
        }

        impl $crate::macros::support::Choice for $choice {
            fn place(&self) -> u8 {
                *self as u8
            }

            fn choose(&mut self, place: u8) {
                if let Some(chosen) = $choice::ALL.get(usize::from(place)) {
                    *self = *chosen;
                }
            }
        }
    };
}

/// Declares what can be asked of nodes: the enum and the list `ALL`. The doc comment of each says what
/// it does, then come an example of how it is written and the roles that it can be given to.
///
/// Inputs that are words alone are read by `parse`.
///
/// ```
/// use faultline_pattern::macros::inputs;
///
/// const SERVER: u8 = 0;
///
/// inputs! {
///     /// What can be asked of the server.
///     pub enum Input {
///         /// Restarts the server's process.
///         Restart = "restart", for SERVER;
///     }
/// }
///
/// assert_eq!(Input::parse("restart"), Ok(Input::Restart));
/// assert!(Input::parse("start").unwrap_err().ends_with("write restart"));
/// assert_eq!(Input::ALL[0].roles, [SERVER]);
/// ```
///
/// If some have values in them, the pattern reads them all, and `unknown` is the sentence for what it
/// does not understand.
///
/// ```
/// # use faultline_pattern::macros::inputs;
/// # const CLIENT: u8 = 0;
/// inputs! {
///     /// What can be asked of a client.
///     pub enum Input {
///         /// Pays an invoice.
///         Pay(u32) = "pay 7", for CLIENT;
///         /// Forgets what it was about to pay.
///         Forget = "forget", for CLIENT;
///     }
/// }
///
/// fn parse(text: &str) -> Result<Input, String> {
///     let invoice = text.strip_prefix("pay ").and_then(|number| number.parse().ok());
///     let forget = (text == "forget").then_some(Input::Forget);
///     invoice.map(Input::Pay).or(forget).ok_or_else(|| Input::unknown(text))
/// }
///
/// assert_eq!(parse("pay 12"), Ok(Input::Pay(12)));
/// assert!(parse("pay all").unwrap_err().ends_with("write pay 7 or forget"));
/// ```
#[macro_export]
macro_rules! inputs {
    (
        $(#[doc = $about:literal])*
        $vis:vis enum $inputs:ident {
            $($(#[doc = $help:literal])+ $input:ident = $words:literal, for $($role:expr),+;)+
        }
    ) => {
        $crate::inputs! {
            @declare
            $(#[doc = $about])*
            $vis enum $inputs {
                $($(#[doc = $help])+ $input = $words, for $($role),+;)+
            }
        }

        impl $inputs {
            /// Reads an input; the sentence says which there are.
            $vis fn parse(text: &str) -> Result<$inputs, String> {
                let place = $inputs::ALL.iter().position(|input| input.example == text);
                place.map(|place| [$($inputs::$input),+][place]).ok_or_else(|| $inputs::unknown(text))
            }
        }
    };
    ($(#[doc = $about:literal])* $vis:vis enum $inputs:ident $declared:tt) => {
        $crate::inputs! { @declare $(#[doc = $about])* $vis enum $inputs $declared }
    };
    (
        @declare
        $(#[doc = $about:literal])*
        $vis:vis enum $inputs:ident {
            $(
                $(#[doc = $help:literal])+
                $input:ident $(($($value:ty),+))? = $example:literal, for $($role:expr),+;
            )+
        }
    ) => {
        $(#[doc = $about])*
        #[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
        #[allow(missing_docs)]
        $vis enum $inputs {
            $($(#[doc = $help])+ $input $(($($value),+))?,)+
        }

        impl $inputs {
            /// What there is to know of each.
            $vis const ALL: &'static [$crate::macros::support::InputSpec] = &[$(
                $crate::macros::support::InputSpec {
                    example: $example,
                    help: $crate::macros::help(concat!($($help),+)),
                    roles: &[$($role),+],
                },
            )+];

            /// What is said of a text that is none of them.
            $vis fn unknown(text: &str) -> String {
                $crate::macros::unknown_input(text, $inputs::ALL)
            }
        }
    };
}

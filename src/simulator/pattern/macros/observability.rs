//! What there is to see of a run: metrics, charts and properties.

/// Declares what nodes count and measure, each with its name and its unit, if it has one: an enum
/// for [`Cx::measure`](crate::Cx::measure), and the list `ALL`.
///
/// ```
/// use faultline_pattern::macros::metrics;
///
/// metrics! {
///     /// What clients measure.
///     pub enum Metric {
///         /// Calls that were answered.
///         Done = "calls done";
///         /// How long they took.
///         Took = "time of a call", "ms";
///     }
/// }
///
/// assert_eq!(Metric::ALL[1].unit, "ms");
/// assert_eq!(u8::from(Metric::Took), 1);
/// ```
#[macro_export]
macro_rules! metrics {
    (
        $(#[doc = $about:literal])*
        $vis:vis enum $metrics:ident {
            $($(#[doc = $what:literal])* $metric:ident = $name:literal $(, $unit:literal)?;)+
        }
    ) => {
        $(#[doc = $about])*
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        #[allow(missing_docs)]
        $vis enum $metrics {
            $($(#[doc = $what])* $metric,)+
        }

        impl $metrics {
            /// What there is to know of each.
            $vis const ALL: &'static [$crate::macros::support::Metric] = &[$(
                $crate::macros::support::Metric { name: $name, unit: concat!($($unit)?) },
            )+];
        }

        impl From<$metrics> for u8 {
            fn from(metric: $metrics) -> u8 {
                metric as u8
            }
        }
    };
}

/// A list of charts. The doc comment of each says which question it answers; then come its title,
/// its form, the width of its intervals, and its series. A series has a name, a tone and a source:
/// `sent` or `delivered` with a kind of message; `level`, `count` or `quantile` with a metric, the
/// last also with how many in a thousand of the values lie no higher.
///
/// ```
/// use faultline_pattern::declare::{Chart, Source};
/// use faultline_pattern::macros::{charts, ms};
///
/// enum Kind { Request }
/// enum Metric { Took }
///
/// const CHARTS: &[Chart] = charts! {
///     /// How much comes to the server?
///     "Requests per 100 ms": Bars, every ms(100) => {
///         "requests", Quiet, delivered Kind::Request;
///     }
///     /// How long do callers wait?
///     "Time of a call, in ms": Lines, every ms(500) => {
///         "median", Quiet, quantile Metric::Took, 500;
///     }
/// };
///
/// assert_eq!(CHARTS[0].series[0].source, Source::Delivered(0));
/// assert_eq!(CHARTS[1].series[0].source, Source::Quantile(0, 500));
/// ```
#[macro_export]
macro_rules! charts {
    ($(
        $(#[doc = $help:literal])+
        $title:literal: $form:ident, every $bucket:expr => {
            $($series:literal, $tone:ident, $source:ident $of:expr $(, $mille:literal)?;)+
        }
    )*) => {
        &[$(
            $crate::macros::support::Chart {
                title: $title,
                help: $crate::macros::help(concat!($($help),+)),
                form: $crate::macros::support::Form::$form,
                bucket: $bucket,
                series: &[$(
                    $crate::macros::support::Series {
                        name: $series,
                        tone: $crate::macros::support::Tone::$tone,
                        source: $crate::charts!(@source $source $of $(, $mille)?),
                    },
                )+],
            },
        )*]
    };
    (@source sent $kind:expr) => { $crate::macros::support::Source::Sent($kind as u8) };
    (@source delivered $kind:expr) => { $crate::macros::support::Source::Delivered($kind as u8) };
    (@source level $metric:expr) => { $crate::macros::support::Source::Level($metric as u8) };
    (@source count $metric:expr) => { $crate::macros::support::Source::Count($metric as u8) };
    (@source quantile $metric:expr, $mille:literal) => {
        $crate::macros::support::Source::Quantile($metric as u8, $mille)
    };
}

/// A list of properties: what the nodes of a pattern do, and how that is checked. The doc comment of
/// each is its sentence, without a full stop; then come its id, where it is stated, and its check:
///
/// * `always(check)`: a [`Check::Always`](crate::declare::Check).
/// * `eventually(unmet: …, sentence: …, within: …)`: a condition that must never stay unmet for a whole allowance, such
///   as having a leader. `unmet` finds what is missing, `sentence` says it in words, and `within` is the
///   allowance on the default network. Where much can be outstanding, `backlog: …` says how much longer it
///   takes because of that.
/// * `each(outstanding: …, sentence: …, within: …)`: the same for requests and other work, of which a busy system always has
///   some. `outstanding` lists it all, and each piece has its own allowance. A piece is known by its
///   hash, which must stay the same while it waits, and differ from that of all other pieces, later ones too.
/// * `history(checker)`: a [`Check::History`](crate::declare::Check).
///
/// Methods of [`Scope`](crate::scope::Scope) may follow the check. They make the constant `SCOPES` of the
/// pattern's type, which its implementation of [`Pattern`](crate::Pattern) names.
///
/// A property that the protocol does not guarantee says why: `limitation "..."`. That text is true of every
/// run, so it blames no fault: the faults of the run are added to it. If what breaks the property is a state,
/// which can end, `until` and a check follow: it is over when that check holds for all nodes.
///
/// ```text
/// properties! {
///     pub const PROPERTIES: [Property<Lock>];
///
///     /// No increment overwrites another
///     "no-lost-update" from "Kleppmann 2016": always(no_lost_update)
///         .only_if("only with fencing=on", |it| it.fencing)
///         .exercised_when(|_, _, cluster, _| cluster.received(Kind::Write))
///         .until_then("no write has reached the storage");
///
///     /// Every worker that asks for the lock gets it
///     "lock-granted" from "Burrows 2006": each(outstanding: asking, sentence: awaited, within: allowance)
///         .assumes(|it, network| network.outlasts("ttl", it.ttl, 1));
///
///     /// At most one worker believes it holds the lock
///     "one-at-a-time" from "Kleppmann 2016": always(one_at_a_time)
///         .exercised_when(holds).until_then("nobody has held the lock"),
///         limitation "a worker is not told when its lock expires",
///         until one_at_a_time;
/// }
/// ```
#[macro_export]
macro_rules! properties {
    (
        $vis:vis const $list:ident: [Property<$pattern:ty>];
        $(
            $(#[doc = $name:literal])+
            $id:literal from $source:literal: $check:ident($($part:expr),+)
                $(.$clause:ident($($argument:expr),* $(,)?))*
                $(, limitation $limitation:literal $(, until $until:expr)?)?;
        )+
    ) => {
        /// The properties, in the order in which they are shown.
        $vis const $list: &[$crate::macros::support::Property<$pattern>] = &[$(
            $crate::macros::support::Property {
                heading: $crate::macros::support::PropertyInfo {
                    id: $id,
                    name: $crate::macros::help(concat!($($name),+)),
                    source: $source,
                    limit: $crate::properties!(@optional $($limitation)?),
                },
                until: $crate::properties!(@optional $($($until)?)?),
                check: $crate::properties!(@$check $($part),+),
            },
        )+];

        impl $pattern {
            /// The scopes of the properties.
            #[allow(dead_code)]
            pub(crate) const SCOPES: &'static [$crate::macros::support::Scope<$pattern>] = &[$(
                $crate::properties!(@scope $pattern, $check $($part),+)$(.$clause($($argument),*))*,
            )+];
        }
    };
    (@scope $pattern:ty, each $work:expr, $awaited:expr, $($within:expr),+) => {
        $crate::macros::support::Scope::<$pattern>::ALL.work(
            |pattern, audit, cluster| $crate::macros::keys($work(pattern, audit, cluster)),
            |pattern, audit, cluster, index| {
                let piece = $work(pattern, audit, cluster).into_iter().nth(index);
                piece.map(|piece| $awaited(pattern, cluster, piece)).unwrap_or_default()
            },
        )
    };
    (@scope $pattern:ty, $check:ident $($part:expr),+) => { $crate::macros::support::Scope::<$pattern>::ALL };
    (@each $work:expr, $($part:expr),+) => {
        $crate::properties!(
            @eventually (|pattern, audit, cluster| $work(pattern, audit, cluster).into_iter().next()),
            $($part),+
        )
    };
    (@optional) => { None };
    (@optional $value:expr) => { Some($value) };
    (@always $check:expr) => { $crate::macros::support::Check::Always($check) };
    (@history $checker:expr) => { $crate::macros::support::Check::History($checker) };
    (@eventually $open:expr, $awaited:expr, $within:expr) => {
        $crate::properties!(@eventually $open, $awaited, $within, |_, _| $crate::macros::ms(0))
    };
    (@eventually $open:expr, $awaited:expr, $within:expr, $backlog:expr) => {
        $crate::macros::support::Check::Eventually {
            happened: |pattern, audit, cluster| $open(pattern, audit, cluster).is_none(),
            awaited: |pattern, audit, cluster| match $open(pattern, audit, cluster) {
                Some(open) => $awaited(pattern, cluster, open),
                None => String::new(),
            },
            within: |pattern, cluster| $crate::macros::patience(pattern, cluster, $within, $backlog),
        }
    };
    // A table whose parts have labels becomes one without them, for the first rule.
    (
        $vis:vis const $list:ident: [Property<$pattern:ty>];
        $(
            $(#[doc = $name:literal])+
            $id:literal from $source:literal:
                $(always($check:expr))?
                $(history($checker:expr))?
                $(eventually(
                    unmet: $unmet:expr, sentence: $unmet_sentence:expr, within: $met_within:expr
                    $(, backlog: $unmet_backlog:expr)? $(,)?
                ))?
                $(each(
                    outstanding: $work:expr, sentence: $work_sentence:expr, within: $done_within:expr
                    $(, backlog: $work_backlog:expr)? $(,)?
                ))?
                $(.$clause:ident($($argument:expr),* $(,)?))*
                $(, limitation $limitation:literal $(, until $until:expr)?)?;
        )+
    ) => {
        $crate::properties! {
            $vis const $list: [Property<$pattern>];
            $(
                $(#[doc = $name])+
                $id from $source:
                    $(always($check))?
                    $(history($checker))?
                    $(eventually($unmet, $unmet_sentence, $met_within $(, $unmet_backlog)?))?
                    $(each($work, $work_sentence, $done_within $(, $work_backlog)?))?
                    $(.$clause($($argument),*))*
                    $(, limitation $limitation $(, until $until)?)?;
            )+
        }
    };
}

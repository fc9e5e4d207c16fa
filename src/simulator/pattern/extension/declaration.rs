//! The lists that an extended pattern declares: those of the released pattern, and then its additions.
//!
//! The length of a constant array cannot depend on a type. So each list is the start of a table of fixed size, and a
//! list that outgrows its table does not compile.

use std::marker::PhantomData;

use super::{Extended, Extensible, Parameters};
use crate::declare::{
    Info, InputSpec, MessageKind, ParamSpec, Safeguard, SafeguardInfo, TimerKind,
};

/// An array of `$item::<P, I>()` for each index. A function pointer can carry its index only as a type parameter.
macro_rules! table {
    ($item:ident) => {
        table!($item, 0 1 2 3 4 5 6 7 8 9 10 11 12 13 14 15 16 17 18 19 20 21 22 23 24 25 26 27 28 29 30 31 32 33 34 35)
    };
    ($item:ident, $($index:literal)+) => { [$($item::<P, $index>()),+] };
}
pub(super) use table;

/// Two lists in one table. The filler takes the rest, since both may be empty. The released types are not `Copy`, so
/// their fields are copied.
macro_rules! joined {
    ($kind:ident, $first:expr, $second:expr, [$filler:expr; $size:literal]) => {{
        let (mut table, mut index) = ([const { $kind { ..$filler } }; $size], 0);
        while index < $first.len() + $second.len() {
            table[index] = match index.checked_sub($first.len()) {
                None => $kind { ..$first[index] },
                Some(index) => $kind { ..$second[index] },
            };
            index += 1;
        }
        table
    }};
}

const NO_INPUT: InputSpec = InputSpec { example: "", help: "", roles: &[] };

/// The start of a table.
pub(super) const fn start<T>(table: &'static [T], length: usize) -> &'static [T] {
    table.split_at(length).0
}

pub(super) struct Lists<P>(PhantomData<P>);

impl<P: Extensible> Lists<P> {
    const MESSAGES: &'static [MessageKind] =
        &joined!(MessageKind, P::INFO.messages, P::ADDED_MESSAGES, [P::INFO.messages[0]; 32]);
    const TIMERS: &'static [TimerKind] =
        &joined!(TimerKind, P::INFO.timers, P::ADDED_TIMERS, [P::INFO.timers[0]; 20]);
    const INPUT_TABLE: &'static [InputSpec] =
        &joined!(InputSpec, P::INPUTS, P::ADDED_INPUTS, [NO_INPUT; 20]);
    const PARAM_TABLE: &'static [ParamSpec<Extended<P>>] = &table!(param);
    const SAFEGUARD_TABLE: &'static [Safeguard<Extended<P>>] = &table!(safeguard);

    pub(super) const INFO: &'static Info = &Info {
        messages: start(Self::MESSAGES, P::INFO.messages.len() + P::ADDED_MESSAGES.len()),
        timers: start(Self::TIMERS, P::INFO.timers.len() + P::ADDED_TIMERS.len()),
        ..*P::INFO_WITH
    };
    pub(super) const INPUTS: &'static [InputSpec] =
        start(Self::INPUT_TABLE, P::INPUTS.len() + P::ADDED_INPUTS.len());
    pub(super) const PARAMS: &'static [ParamSpec<Extended<P>>] =
        start(Self::PARAM_TABLE, place::<P>(P::Options::PARAMETERS.len()));
    pub(super) const SAFEGUARDS: &'static [Safeguard<Extended<P>>] =
        start(Self::SAFEGUARD_TABLE, P::SAFEGUARDS.len() + P::Options::SWITCHES.len());
}

/// The index of the released parameter with the key of an option.
const fn replaced<P: Extensible>(option: usize) -> Option<usize> {
    let mut index = 0;
    while index < P::PARAMS.len() && option < P::Options::PARAMETERS.len() {
        if P::PARAMS[index].about.key.eq_ignore_ascii_case(P::Options::PARAMETERS[option].about.key)
        {
            return Some(index);
        }
        index += 1;
    }
    None
}

/// The index of an option among all parameters; after the last option, their number.
const fn place<P: Extensible>(option: usize) -> usize {
    if let Some(index) = replaced::<P>(option) {
        return index;
    }
    let (mut place, mut earlier) = (P::PARAMS.len(), 0);
    while earlier < option {
        place += replaced::<P>(earlier).is_none() as usize;
        earlier += 1;
    }
    place
}

/// The option that has an index among all parameters; the number of options if none has.
const fn option_at<P: Extensible>(index: usize) -> usize {
    let mut option = 0;
    while option < P::Options::PARAMETERS.len() && place::<P>(option) != index {
        option += 1;
    }
    option
}

const fn param<P: Extensible, const I: usize>() -> ParamSpec<Extended<P>> {
    if option_at::<P>(I) < P::Options::PARAMETERS.len() {
        ParamSpec {
            about: P::Options::PARAMETERS[option_at::<P>(I)].about,
            field: |it| {
                (P::Options::PARAMETERS[const { option_at::<P>(I) }].field)(&mut it.options)
            },
        }
    } else if I < P::PARAMS.len() {
        ParamSpec { about: P::PARAMS[I].about, field: |it| (P::PARAMS[I].field)(&mut it.released) }
    } else {
        param::<P, 0>()
    }
}

const fn safeguard<P: Extensible, const I: usize>() -> Safeguard<Extended<P>> {
    if I < P::SAFEGUARDS.len() {
        let about = P::SAFEGUARDS[I].about;
        Safeguard { about, field: |it| (P::SAFEGUARDS[I].field)(&mut it.released) }
    } else if I - P::SAFEGUARDS.len() < P::Options::SWITCHES.len() {
        Safeguard {
            about: P::Options::SWITCHES[I - P::SAFEGUARDS.len()].about,
            field: |it| (P::Options::SWITCHES[I - P::SAFEGUARDS.len()].field)(&mut it.options),
        }
    } else {
        unused()
    }
}

/// Fills a table, since a pattern may have no safeguard.
const fn unused<P>() -> Safeguard<P> {
    let about = SafeguardInfo { id: "", name: "", lesson: "", breaks: "" };
    Safeguard { about, field: |_| unreachable!("it is beyond the end of the list") }
}

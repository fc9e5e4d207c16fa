//! Reads promises, by matching them against their forms.

use kernel::action::Ppm;
use kernel::time::Duration;
use pattern::diagnostic::Located;

use super::scan::{Cursor, Read};
use super::tree::{Claim, Comparison, Name};
use super::units;
use crate::limits;

/// One way to write a promise.
///
/// In its pattern, `a|b` is either word, and what is in brackets can be left out. Capitals are slots: `N` a
/// name, `L` names with `and` between them, `E` a name or an event, `T` a time, `S` a share, `P` a percentile,
/// `C` a comparison, `I` a number with a sign, `U` an upper bound of a count.
struct Form {
    pattern: &'static str,
    example: &'static str,
    claim: fn(&Slots) -> Claim,
}

const fn form(pattern: &'static str, example: &'static str, claim: fn(&Slots) -> Claim) -> Form {
    Form { pattern, example, claim }
}

const ANSWERED: &str = "users answered within 2s for 99%";
const SUCCEEDS: &str = "99.9% of users succeed";
const PERCENTILE: &str = "p99 of users < 300ms";

/// The first one that matches counts.
#[rustfmt::skip]
const FORMS: &[Form] = &[
    form("recovers|recover within|in T", "recovers within 10s", |it| Claim::Recovers(it.time())),
    form("N at most once", "paid at most once", |it| Claim::AtMostOnce(it.name(0))),
    form("N => N within T", "placed => paid within 5s", |it| Claim::LeadsTo(it.name(0), it.name(1), it.time())),
    form("N leads to N within T", "placed leads to paid within 5s", |it| {
        Claim::LeadsTo(it.name(0), it.name(1), it.time())
    }),
    form("N exactly once [within T]", "paid exactly once", |it| {
        Claim::ExactlyOnce { after: None, fact: it.name(0), within: it.nth_time(0) }
    }),
    form("N => N exactly once [within T]", "placed => paid exactly once within 5s", |it| {
        Claim::ExactlyOnce { after: Some(it.name(0)), fact: it.name(1), within: it.nth_time(0) }
    }),
    form("N = N within T", "held = sold within 2s", |it| Claim::Equal(it.name(0), it.name(1), it.time())),
    form("never N and N", "never paid and cancelled", |it| Claim::Never(it.name(0), it.name(1))),
    form("never both N and N", "never paid and cancelled", |it| Claim::Never(it.name(0), it.name(1))),
    form("never N", "never leaked", |it| Claim::Never(it.name(0), it.name(0))),
    form("N in order [for each key][per|by key]", "mailed in order for each key", |it| Claim::InOrder(it.name(0))),
    form("N [are|is] answered within|in T for S [over T]", ANSWERED, Slots::answered),
    form("S of N [requests][are] answered within|in T [over T]", "99% of users answered within 2s", Slots::answered),
    form("S of N [requests] succeed|succeeds [over T]", SUCCEEDS, Slots::succeeds),
    form("N succeed|succeeds for S [over T]", "users succeed for 99.9%", Slots::succeeds),
    form("availability|success [rate] of N >= S [over T]", "availability of users >= 99.9%", Slots::succeeds),
    form("P [latency] of N [is] < T [over T]", PERCENTILE, Slots::percentile),
    form("N P [latency][is] < T [over T]", PERCENTILE, Slots::percentile),
    form("RTO|rto of N [is] < T", "RTO of users < 20s", |slots| Claim::Rto(slots.name(0), slots.time())),
    form("own writes are read from N", "own writes are read from orders", |it| Claim::OwnWrites(it.name(0))),
    form("read your [own] writes from|in N", "read your writes from orders", |it| Claim::OwnWrites(it.name(0))),
    form("no lost update|updates in|of|on N", "no lost update in accounts", |it| Claim::NoLostUpdate(it.name(0))),
    form("no old|stale leader overwrites N", "no old leader overwrites orders", |it| Claim::NoOldLeader(it.name(0))),
    form("acknowledged|acked writes stay|survive in N", "acknowledged writes stay in accounts", |it| {
        Claim::WritesStay(it.name(0))
    }),
    form("N C I", "accounts >= 0", |it| Claim::Bound(it.name(0), it.comparison, it.number)),
    form("N [is] never negative", "accounts is never negative", |it| Claim::Bound(it.name(0), Comparison::AtLeast, 0)),
    form("[the] sum of L [is|stays] constant [within T]", "sum of accounts is constant", |it| {
        Claim::ConstantSum(it.names.clone(), it.nth_time(0))
    }),
    form("reads from|of N [are] at most T stale|old", "reads from accounts are at most 1s stale", |it| {
        Claim::Staleness(it.name(0), it.time())
    }),
    form("N follows|follow E within T", "totals follows accounts within 5s", |it| {
        Claim::Follows { view: it.name(0), source: it.name(1), event: it.names.get(2).cloned(), within: it.time() }
    }),
    form("lag of N [is] < U", "lag of events < 1000", |it| Claim::LagBelow(it.name(0), it.number as u32)),
    form("lag of N [is] < T", "lag of events < 5s", |it| Claim::AgeBelow(it.name(0), it.time())),
    form("queue [length] of N [is] < U", "queue of api < 50", |it| Claim::QueueBelow(it.name(0), it.number as u32)),
];

/// What stood in the slots of a form.
#[derive(Clone)]
struct Slots {
    names: Vec<Name>,
    times: Vec<Duration>,
    share: Ppm,
    comparison: Comparison,
    number: i64,
    /// Whether a word or symbol of the form was found, so that it may be the one that is meant.
    is_likely: bool,
}

impl Slots {
    fn name(&self, index: usize) -> Name {
        self.names.get(index).cloned().unwrap_or_default()
    }

    fn nth_time(&self, index: usize) -> Option<Duration> {
        self.times.get(index).copied()
    }

    fn time(&self) -> Duration {
        self.nth_time(0).unwrap_or(Duration::ZERO)
    }

    fn answered(&self) -> Claim {
        Claim::Answered {
            load: self.name(0),
            within: self.time(),
            share: self.share,
            over: self.nth_time(1),
        }
    }

    fn succeeds(&self) -> Claim {
        Claim::Succeeds { load: self.name(0), share: self.share, over: self.nth_time(0) }
    }

    fn percentile(&self) -> Claim {
        Claim::Percentile {
            load: self.name(0),
            share: self.share,
            below: self.time(),
            over: self.nth_time(1),
        }
    }

    /// Reads one part of a pattern.
    fn read(&mut self, cursor: &mut Cursor, part: &str, example: &str) -> Read<()> {
        let (start, most) = (*cursor, i64::from(i32::MAX));
        match part {
            "N" | "L" | "E" => {
                self.names.push(cursor.name(&format!("a name as in {example}"))?);
                if part == "E" && cursor.is_at_dot() && cursor.eat(".") {
                    self.names.push(cursor.name("an event")?);
                }
                while part == "L" && (cursor.eat_any(&[",", "+"]) | cursor.keyword("and")) {
                    if self.names.len() == limits::PARTS {
                        return Err(
                            cursor.error(format!("A sum has at most {} stores", limits::PARTS))
                        );
                    }
                    self.names.push(cursor.name("a store")?);
                }
            }
            "T" => self.times.push(units::span(cursor)?),
            "S" => self.share = units::share(cursor)?,
            "P" => {
                self.share =
                    percentile(cursor).ok_or_else(|| start.expected("a percentile like p99"))?;
                self.is_likely = true;
            }
            "I" if units::is_share(start) => {
                return Err(
                    start.error(format!("Say which load a share is about, as in {SUCCEEDS}"))
                );
            }
            "I" if start.peek(units::span).is_ok() => {
                return Err(start.error(format!(
                    "Say which load or broker a time is about, as in {PERCENTILE} or lag of events < 5s"
                )));
            }
            "I" => self.number = units::integer(cursor, -limits::NUMBER, limits::NUMBER)?,
            "U" if self.comparison == Comparison::AtMost => {
                self.number = units::integer(cursor, 0, most - 1)? + 1
            }
            "U" => self.number = units::integer(cursor, 1, most)?,
            _ if self.literal(cursor, part) => self.is_likely = true,
            _ => {
                let word = part.split('|').next().unwrap_or(part);
                return Err(start.expected(&format!("“{word}” as in {example}")));
            }
        }
        Ok(())
    }

    /// Takes a word or a symbol of a pattern, in any of its spellings.
    fn literal(&mut self, cursor: &mut Cursor, part: &str) -> bool {
        use Comparison::{AtLeast, AtMost, Equal, Greater, Less};
        let allowed: &[Comparison] = match part {
            "=>" => return cursor.eat_any(&["=>", "⇒", "->", "→"]),
            "<" if cursor.keyword_of(&["below", "under"]).is_some() => return true,
            "<" => &[Less, AtMost],
            ">=" => &[Greater, AtLeast],
            "=" => &[Equal],
            "C" => &[],
            _ => return part.split('|').any(|word| cursor.keyword(word)),
        };
        let found = cursor.comparison().filter(|it| allowed.is_empty() || allowed.contains(it));
        found.map(|it| self.comparison = it).is_some()
    }
}

/// Takes `p99`, `p99.9`, or `p999` for the same.
fn percentile(cursor: &mut Cursor) -> Option<Ppm> {
    let word = cursor.take(|c| c.is_ascii_alphanumeric() || c == '.');
    let text = match word.strip_prefix(['p', 'P'])? {
        digits if digits.starts_with("999") => format!("99.{}%", &digits[2..]),
        digits => format!("{digits}%"),
    };
    units::whole(&text, units::share).ok().filter(|it| it.0 > 0)
}

/// Reads what follows the word `promise`. The error is that of the form that matches furthest.
pub fn read(start: Cursor) -> Read<Claim> {
    let mut furthest: Option<Located> = None;
    let mut note = |error: Located, slots: &Slots| {
        if slots.is_likely && furthest.as_ref().is_none_or(|it| it.at < error.at) {
            furthest = Some(error);
        }
    };
    'forms: for Form { pattern, example, claim } in FORMS {
        let (names, times, comparison) = (Vec::new(), Vec::new(), Comparison::Less);
        let mut slots =
            Slots { names, times, share: Ppm::ONE, comparison, number: 0, is_likely: false };
        let mut cursor = start;
        for (index, piece) in pattern.split(['[', ']']).enumerate() {
            let (before, is_optional) = ((cursor, slots.clone()), index % 2 == 1);
            let mut parts = piece.split_whitespace();
            let Err(error) = parts.try_for_each(|part| slots.read(&mut cursor, part, example))
            else {
                continue;
            };
            if !is_optional || error.at > before.0.position().at {
                note(error, &slots);
            }
            if !is_optional {
                continue 'forms;
            }
            (cursor, slots) = before;
        }
        match cursor.end() {
            Ok(()) => return Ok(claim(&slots)),
            Err(error) => note(error, &slots),
        }
    }
    Err(furthest.unwrap_or_else(|| {
        start.error(format!(
            "Write a promise like paid at most once, placed => paid within 5s, {ANSWERED}, {SUCCEEDS}, \
             {PERCENTILE}, no lost update in accounts, accounts >= 0, or recovers within 10s"
        ))
    }))
}

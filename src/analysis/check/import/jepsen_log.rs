//! Parses the logs of early Jepsen versions, with one event per line and any amount of whitespace:
//! `INFO  jepsen.util - 3 :ok :cas [2 0]`. Other lines are skipped.
//!
//! As in Porcupine, a failed compare-and-set was rejected because the register had another value. A
//! read of nil saw an empty register, which is the initial state. An operation that timed out may
//! have taken effect, even if the log says that it failed.

use super::pairing::{Completion, Event, History, Kind, Pairing, Recorded};
use super::{forms, words};
use crate::history::{Call, NEVER, Operation, Outcome, Value};

/// Reads a history.
pub fn read(text: &str) -> Result<History, String> {
    let mut pairing = Pairing::default();
    for (text, line) in text.lines().zip(1..) {
        match event(text, line).map_err(|reason| format!("line {line}: {reason}"))? {
            Some(Event { process: NEMESIS, .. }) => pairing.skip(),
            Some(event) => pairing.event(event)?,
            None => {}
        }
    }
    History::interpret(pairing.end()?, meaning)
}

/// The process id that stands for the nemesis.
const NEMESIS: u64 = u64::MAX;

/// Parses the event in a line, if it has one. The logger's name and a dash are followed by the
/// process, the event type, the operation and a value.
fn event(text: &str, line: usize) -> Result<Option<Event>, String> {
    let logged = text.split_once(" - ").map_or(text, |(_, logged)| logged);
    let (process, rest) = cut(logged);
    let (kind, rest) = cut(rest);
    let (f, value) = cut(rest);
    let number = process.parse().ok();
    let Some(kind) = kind.strip_prefix(':').filter(|_| !process.is_empty()) else {
        return Ok(None);
    };
    let Some(kind) = Kind::of(kind) else {
        // Other messages may have a colon in the same place.
        let other = format!("“:{kind}” is not one of :invoke, :ok, :fail, :info");
        return if number.is_some() { Err(other) } else { Ok(None) };
    };
    let process = match (process, number) {
        (":nemesis", _) => NEMESIS,
        (_, Some(number)) if number != NEMESIS => number,
        _ => return Err(format!("there is no process “{process}”")),
    };
    let f = f.strip_prefix(':').unwrap_or(f).into();
    // The values of nemesis events are not parsed.
    let value = if process == NEMESIS { Value::Nil } else { forms::one(value)? };
    Ok(Some(Event { line, process, kind, f, key: Value::Nil, value }))
}

fn meaning(recorded: Recorded) -> Result<Operation, String> {
    let Recorded { process, f, key, asked, told, invoked, returned, .. } = recorded;
    let call = words::call(&f, &asked)?;
    let outcome = match told {
        Completion::Ok(Value::Nil) if call == Call::Dequeue => Outcome::Refused,
        Completion::Ok(seen) if matches!(call, Call::Read | Call::Dequeue) => Outcome::Done(seen),
        Completion::Ok(_) => Outcome::Done(Value::Nil),
        // A failure with a reason, such as `:timed-out`.
        Completion::Fail(Value::Text(_)) | Completion::Unknown => Outcome::Unknown,
        Completion::Fail(_) if f == "cas" => Outcome::Refused,
        Completion::Fail(_) => Outcome::Failed,
    };
    let returned = if outcome == Outcome::Unknown { NEVER } else { returned };
    Ok(Operation { process, key, call, outcome, invoked, returned })
}

/// The first word, and what follows it.
fn cut(text: &str) -> (&str, &str) {
    let text = text.trim_start();
    text.split_at(text.find(char::is_whitespace).unwrap_or(text.len()))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::history::NEVER;

    #[test]
    fn gaps_may_be_tabs_or_blanks_and_other_lines_are_passed_over() {
        let history = read(
            "INFO  jepsen.util - 0\t:invoke\t:read\tnil\r
             INFO  jepsen.core - nothing to see
             INFO  jepsen.util - :nemesis :info   :start  nil

             INFO  jepsen.util - 0   :ok     :read   nil
             INFO  jepsen.util - 1   :invoke :cas    [1 2]
             INFO  jepsen.util - 1   :fail   :cas    [1 2]",
        );
        let history = history.expect("it is a history").operations;
        let told: Vec<_> =
            history.iter().map(|it| (it.to_string(), it.invoked, it.returned)).collect();
        let expected =
            [("read nil".into(), 0, 2), ("compare-and-set 1 to 2 (refused)".into(), 3, 4)];
        assert_eq!(told, expected);
    }

    #[test]
    fn what_timed_out_may_have_happened_whatever_it_is_called() {
        let history = read(
            "INFO  jepsen.util - 0\t:invoke\t:read\tnil
             INFO  jepsen.util - 1\t:invoke\t:write\t4
             INFO  jepsen.util - 0\t:fail\t:read\t:timed-out
             INFO  jepsen.util - 1\t:info\t:write\t:timed-out
             INFO  jepsen.util - 5\t:invoke\t:cas\t[4 0]",
        );
        let history = history.expect("it is a history").operations;
        assert!(history.iter().all(|it| it.outcome == Outcome::Unknown && it.returned == NEVER));
        let matters: Vec<_> = history.iter().map(|it| it.matters()).collect();
        assert_eq!(matters, [false, true, true]);
    }

    #[test]
    fn mistakes_are_told_with_their_line() {
        for (text, sentence) in [
            ("", "there is no event in it"),
            ("INFO jepsen.core - failed to start", "there is no event in it"),
            (
                "\n - 0 :invoke :cas 3",
                "line 2: compare-and-set takes two values in brackets, not “3”",
            ),
            (
                " - 0 :invoke :cas [3",
                "line 1: cannot be read: the text ends in the middle of a value",
            ),
            (" - 0 :ok :read 3", "line 1 completes an operation that process 0 did not invoke"),
            (" - 0 :okay :read 3", "line 1: “:okay” is not one of :invoke, :ok, :fail, :info"),
            (" - x0 :ok :read 3", "line 1: there is no process “x0”"),
        ] {
            assert_eq!(read(text).expect_err(text), sentence);
        }
    }
}

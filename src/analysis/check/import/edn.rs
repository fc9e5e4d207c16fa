//! Parses the histories that Jepsen stores and Knossos reads: maps in EDN or JSON, such as
//! `{:process 3, :type :invoke, :f :write, :value 2}`, in one vector or list or one after the
//! other.
//!
//! As in Knossos, a failed operation did not take effect, and a read of nil matches any value of a
//! register. For a queue or a set, nil means empty. Events of the process `:nemesis` describe
//! injected faults, and are only counted. Registers are initially nil.
//!
//! Since nil matches anything, Faultline's own exports write `:absent` for a read that found no value. A history with
//! such reads starts from that value, and one that appends to lists starts from the empty list.

use std::collections::BTreeMap;

use clojure_reader::edn::Edn;

use super::pairing::{Completion, Event, History, Kind, Pairing, Recorded, UNNUMBERED};
use super::{forms, keys, words};
use crate::history::{Access, Call, NEVER, Operation, Outcome, Value};

/// Reads a history.
pub fn read(text: &str) -> Result<History, String> {
    read_as(recorded(text)?, &KNOSSOS)
}

/// Reads a history of several objects, whose keys may be part of the values: `[key value]`.
pub fn read_keyed(text: &str) -> Result<History, String> {
    let mut recorded = recorded(text)?;
    keys::out_of_values(&mut recorded)?;
    read_as(recorded, &KNOSSOS)
}

/// How a format interprets nil and missing values.
pub(super) struct Dialect {
    /// Whether a read of nil matches any value.
    pub nil_says_nothing: bool,
    /// Otherwise, the value that nil stands for.
    pub missing: Value,
    /// The initial value of objects.
    pub initial: Value,
}

const KNOSSOS: Dialect =
    Dialect { nil_says_nothing: true, missing: Value::Nil, initial: Value::Nil };

/// The result of a read that found no value.
const ABSENT: &str = "absent";

/// Reads the operations without interpreting their names.
pub fn recorded(text: &str) -> Result<Vec<Recorded>, String> {
    let mut pairing = Pairing::default();
    let mut names = BTreeMap::new();
    let enclosed = forms::each(text, |line, form| {
        match event(line, form, &mut names).map_err(|reason| format!("line {line}: {reason}"))? {
            Some(event) => pairing.event(event),
            None => {
                pairing.skip();
                Ok(())
            }
        }
    })?;
    // `[]` is a history without events, but an empty file is more likely an accident.
    if enclosed {
        pairing.skip();
    }
    let mut recorded = pairing.end()?;
    keys::out_of_values_if_certain(&mut recorded)?;
    Ok(recorded)
}

static NIL: Edn<'static> = Edn::Nil;

/// Parses the event in a map; `None` for an event of the nemesis.
fn event(
    line: usize,
    form: &Edn,
    names: &mut BTreeMap<String, u64>,
) -> Result<Option<Event>, String> {
    let map = match form {
        // Newer versions print their events as records.
        Edn::Tagged(_, form) => form,
        form => form,
    };
    let Edn::Map(fields) = map else {
        return Err(format!("an event is a map, not {}", forms::shown(form)));
    };
    let field = |name: &'static str| fields.get(&Edn::key(name)).unwrap_or(&NIL);
    let Some(process) = process(field("process"), names)? else { return Ok(None) };
    let kind = name(field("type")).and_then(|name| Kind::of(&name)).ok_or_else(|| {
        let kind = forms::shown(field("type"));
        format!("its :type must be invoke, ok, fail or info, not {kind}")
    })?;
    let f = match field("f") {
        Edn::Nil => String::new(),
        f => name(f)
            .filter(|name| !name.contains(char::is_control))
            .ok_or_else(|| format!("its :f must be a name, not {}", forms::shown(f)))?,
    };
    let (key, value) = match key_and_value(field("key"), field("value")) {
        // An operation of unknown outcome may complete with anything, such as an exception.
        Err(_) if kind == Kind::Info => (Value::Nil, Value::Nil),
        read => read?,
    };
    Ok(Some(Event { line, process, kind, f, key, value }))
}

/// The id of a process; `None` for the nemesis. `names` assigns ids to processes that have names.
fn process(edn: &Edn, names: &mut BTreeMap<String, u64>) -> Result<Option<u64>, String> {
    let name = match edn {
        Edn::Nil => return Ok(Some(UNNUMBERED)),
        Edn::Int(number @ 0..) => return Ok(Some(number.unsigned_abs())),
        Edn::Int(number) => number.to_string(),
        other => name(other).ok_or_else(|| {
            format!("its :process must be an integer or a name, not {}", forms::shown(other))
        })?,
    };
    let next = UNNUMBERED + 1 + names.len() as u64;
    Ok(match name.parse() {
        Ok(number @ ..UNNUMBERED) => Some(number),
        _ if name == "nemesis" => None,
        _ => Some(*names.entry(name).or_insert(next)),
    })
}

/// Parses a keyword, a symbol or a string as a name, without a leading colon.
fn name(edn: &Edn) -> Option<String> {
    match edn {
        Edn::Key(name) | Edn::Symbol(name) | Edn::Str(name) => {
            Some(name.strip_prefix(':').unwrap_or(name).into())
        }
        _ => None,
    }
}

/// The key and the value of an event. Jepsen's tests of independent keys put both into a tuple, like
/// `#jepsen.independent/tuple [key value]` or `#jepsen.independent.Tuple{:key 1, :value 2}`.
fn key_and_value(key: &Edn, value: &Edn) -> Result<(Value, Value), String> {
    let is_tuple = |tag: &str| ["tuple", "Tuple", "MapEntry"].iter().any(|it| tag.ends_with(it));
    if !matches!(value, Edn::Tagged(tag, _) if is_tuple(tag)) {
        return Ok((forms::value(key)?, forms::value(value)?));
    }
    let is = |field: &Value, names: [&str; 2]| names.iter().any(|it| *field == Value::from(*it));
    match forms::value(value)? {
        Value::List(pair) if pair.len() == 2 => Ok((pair[0].clone(), pair[1].clone())),
        Value::Map(fields)
            if fields.len() == 2
                && is(&fields[0].0, ["k", "key"])
                && is(&fields[1].0, ["v", "value"]) =>
        {
            Ok((fields[0].1.clone(), fields[1].1.clone()))
        }
        other => Err(format!("a tuple is [key value], not “{other}”")),
    }
}

pub(super) fn read_as(recorded: Vec<Recorded>, dialect: &Dialect) -> Result<History, String> {
    let of_sets = recorded.iter().any(|it| it.f == "add");
    let enqueues_nil = recorded.iter().any(|it| {
        it.f == "enqueue"
            && it.asked == Value::Nil
            && matches!(it.told, Completion::Ok(Value::Nil) | Completion::Unknown)
    });
    let nil_means_empty = of_sets || (!enqueues_nil && recorded.iter().any(|it| it.f == "dequeue"));
    let mut history = History::interpret(recorded, |it| meaning(it, dialect, nil_means_empty))?;
    history.initial = match &dialect.initial {
        Value::Nil => no_value(&mut history.operations),
        initial => initial.clone(),
    };
    Ok(history)
}

/// How a history spells the value of an object that was never written. Reads that found no list or set become reads of
/// the empty one, to which elements can be added.
fn no_value(operations: &mut [Operation]) -> Value {
    let absent = Value::from(ABSENT);
    let found_nothing = Outcome::Done(absent.clone());
    let calls = || operations.iter().map(|operation| &operation.call);
    let is_ordinary = calls().any(|call| {
        matches!(call, Call::Write(new) | Call::Append(new) | Call::CompareAndSet(_, new) if *new == absent)
    });
    let has_elements = calls().any(|call| match call {
        Call::Append(value) => !matches!(value, Value::Text(_)),
        call => matches!(call, Call::Add(_)),
    });
    let only_reads = calls().all(|call| *call == Call::Read);

    let reads = operations.iter_mut().filter(|operation| operation.call == Call::Read);
    let mut initial = Value::Nil;
    for Operation { outcome, .. } in reads {
        let is_absent = *outcome == found_nothing && !is_ordinary;
        let is_empty = matches!(outcome, Outcome::Done(Value::List(seen)) if seen.is_empty());
        if has_elements && is_absent || is_empty && (has_elements || only_reads) {
            initial = Value::List(Vec::new());
            *outcome = Outcome::Done(initial.clone());
        } else if is_absent {
            initial = absent.clone();
        }
    }
    initial
}

fn meaning(
    recorded: Recorded,
    dialect: &Dialect,
    nil_means_empty: bool,
) -> Result<Operation, String> {
    let Recorded { process, f, key, asked, told, invoked, returned, .. } = recorded;
    let mut call = words::call(&f, &asked)?;
    let outcome = match told {
        Completion::Fail(_) => Outcome::Failed,
        Completion::Unknown => Outcome::Unknown,
        Completion::Ok(told) => match &call {
            Call::Read | Call::Dequeue => match told {
                Value::Nil if nil_means_empty && call == Call::Dequeue => Outcome::Refused,
                Value::Nil if nil_means_empty => Outcome::Done(Value::List(Vec::new())),
                Value::Nil if dialect.nil_says_nothing => Outcome::Unknown,
                Value::Nil => Outcome::Done(dialect.missing.clone()),
                seen => Outcome::Done(seen),
            },
            Call::Transaction(_) => {
                let (accesses, seen) = transacted(&told, dialect)?;
                call = Call::Transaction(accesses);
                Outcome::Done(Value::List(seen))
            }
            _ => {
                // The completion may contain arguments that the invocation left out.
                call = words::call(&f, if told == Value::Nil { &asked } else { &told })?;
                Outcome::Done(Value::Nil)
            }
        },
    };
    let returned = if outcome == Outcome::Unknown { NEVER } else { returned };
    Ok(Operation { process, key, call, outcome, invoked, returned })
}

/// The accesses and results of a transaction, from the value of its completion.
fn transacted(told: &Value, dialect: &Dialect) -> Result<(Vec<Access>, Vec<Value>), String> {
    let mut accesses = words::accesses(told)?;
    if dialect.nil_says_nothing {
        accesses
            .retain(|(access, seen)| matches!(access, Access::Write(..)) || *seen != Value::Nil);
    }
    Ok(accesses.into_iter().unzip())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::history::{NEVER, Operation};

    fn operations(text: &str) -> Vec<Operation> {
        read(text).expect("it is a history").operations
    }

    #[test]
    fn events_may_stand_in_a_vector_in_a_list_or_alone() {
        let events = "{:process 0, :type :invoke, :f :write, :value 1} ; a comment
            #jepsen.history.Op{:process 0, :type :ok, :f :write, :value 1, :time 1.5e9}";
        let [operation] = &operations(events)[..] else { panic!("one operation") };
        let told = (operation.to_string(), operation.invoked, operation.returned);
        assert_eq!(told, ("write 1".into(), 0, 1));
        for (before, after) in [("[", "]"), ("(", ")\n"), ("[", "] []")] {
            let same = operations(&[before, events, "\n", after].concat());
            assert_eq!(same, operations(events));
        }
    }

    #[test]
    fn what_failed_did_not_happen_and_a_read_of_nil_says_nothing() {
        let history = operations(
            "{:process 0, :type :invoke, :f :cas, :value [1 2]}
             {:process 0, :type :fail, :f :cas, :value [1 2]}
             {:process 0, :type :invoke, :f :read, :value nil}
             {:process 0, :type :ok, :f :read, :value nil}",
        );
        assert_eq!(history[0].outcome, Outcome::Failed);
        assert!(history.iter().all(|it| !it.matters()));
    }

    #[test]
    fn what_was_not_answered_is_unknown() {
        let history = operations(
            "{:process 0, :type :invoke, :f :write, :value 1}
             {:process :nemesis, :type :info, :f :kill, :value nil}
             {:process 0, :type :info, :f :write, :value \"no answer\"}
             {:process 10, :type :invoke, :f :write, :value 3}
             {:process 11, :type :invoke, :f :write, :value 2}
             {:process 10, :type :ok, :f :write, :value 3}",
        );
        let told: Vec<_> = history.iter().map(|it| (it.invoked, it.returned)).collect();
        assert_eq!(told, [(0, NEVER), (3, 5), (4, NEVER)]);
        assert_eq!(history[2].outcome, Outcome::Unknown);
    }

    #[test]
    fn processes_may_have_names_or_be_missing() {
        let history = operations(
            "{:process :a, :type :invoke, :f :write, :value 1}
             {:type :invoke, :f :read, :value 7}
             {:process :b, :type :info, :f :log, :value \"a remark\"}
             {:process \"3\", :type :invoke, :f :write, :value 2}
             {:type :ok, :f :read, :value 1}
             {:process :a, :type :ok, :f :write}",
        );
        let read = |it: &Operation| (it.process, it.to_string(), it.returned);
        let expected = [
            (UNNUMBERED + 1, "write 1".into(), 5),
            (UNNUMBERED, "read 1".into(), 4),
            (3, "write 2 (outcome unknown)".into(), NEVER),
        ];
        assert_eq!(history.iter().map(read).collect::<Vec<_>>(), expected);
    }

    #[test]
    fn json_says_the_same_as_clojure() {
        let edn = "{:process 0, :type :invoke, :f :cas, :value [0 1]}
                   {:process \"nemesis\", :type :info}
                   {:process 0, :type :ok, :f :cas, :value [0 1]}";
        let json = r#"[{"process":0,"type":"invoke","f":"cas","value":[0,1]},
                   {"process":"nemesis","type":"info"},
                   {"process":0,"type":"ok","f":"cas","value":[0,1]}]"#;
        assert_eq!(read(json), read(edn));
    }

    #[test]
    fn transactions_are_told_by_their_return() {
        let history = operations(
            "{:process 0, :type :invoke, :f :txn, :value [[:read :x nil] [:r :y nil] [:w :x 1]]}
             {:process 0, :type :ok, :f :txn, :value [[:read :x 0] [:r :y nil] [:w :x 1]]}",
        );
        assert_eq!(history[0].to_string(), "transaction [read x=0, write x=1]");
    }

    #[test]
    fn keys_stand_in_a_field_in_a_tuple_or_in_the_value() {
        let write = |asked: &str, read: &str, seen: &str| {
            format!(
                "{{:process 0, :type :invoke, :f :write, {asked}}}
                 {{:process 0, :type :ok, :f :write, {asked}}}
                 {{:process 0, :type :invoke, :f :read, {read}}}
                 {{:process 0, :type :ok, :f :read, {seen}}}"
            )
        };
        let fields = write(":key 7, :value 1", ":key 7, :value nil", ":key 7, :value 1");
        let expected = read(&fields);
        assert_eq!(expected.as_ref().expect("a history").operations[1].key, Value::Number(7));
        let tuple = "#jepsen.independent.Tuple [7 ";
        let tuples = write(":value [7 1]", ":value [7 nil]", ":value [7 1]");
        assert_eq!(read_keyed(&tuples), expected);
        let tagged = tuples.replace("[7 ", tuple);
        assert_eq!((read(&tagged), read_keyed(&tagged)), (expected.clone(), expected));
        assert_eq!(read(&tuples), read(&fields));
        for tag in ["#jepsen.independent/tuple [7 ", "#clojure.lang.MapEntry[7 "] {
            assert_eq!(read(&tuples.replace("[7 ", tag)), read(&fields));
        }
        let records =
            tuples.replace("[7 ", "#jepsen.independent.Tuple{:k 7, :v ").replace(']', "}");
        assert_eq!(read(&records), read(&fields));
        // A register whose values are pairs.
        let pairs = read_keyed(&write(":value [7 1]", ":value nil", ":value [7 1]"));
        assert_eq!(pairs.expect("a history").operations[0].to_string(), "write [7 1]");
        let mixed = write(":value 1", ":value [7 nil]", ":value [7 1]");
        let sentence = "line 1: other operations have [key value] for a value, this one has “1”";
        assert_eq!(read_keyed(&mixed).expect_err("mixed"), sentence);
    }

    #[test]
    fn mistakes_are_told_with_their_line() {
        let asked = "{:process 0 :type :invoke :f :write :value 1}\n";
        for (text, sentence) in [
            ("", "there is no event in it"),
            ("[1]", "line 1: an event is a map, not “1”"),
            ("[{:process 0", "line 1 cannot be read: the text ends in the middle of a value"),
            ("{}", "line 1: its :type must be invoke, ok, fail or info, not “nil”"),
            ("\n{:process 1.5}", "line 2: its :process must be an integer or a name, not “1.5”"),
            (
                "{:type :invoke :f :read}\n{:type :invoke :f :read}",
                "line 2 is invoked before line 1 completes, so they need different values of :process",
            ),
            (
                "{:type :ok :f :txn :value [[:r :x 1]]}",
                "line 1 completes an operation that was not invoked",
            ),
            ("{:process 0 :type :invoke}", "line 1: it has no :f"),
            (
                "{:process 0 :f :read :type :done}",
                "line 1: its :type must be invoke, ok, fail or info, not “:done”",
            ),
            ("{:process 0 :type :invoke :f :frob}", "line 1: the operation “frob” is not known"),
            (
                "{:process 0 :type :invoke :f \"fr\nob\"}",
                "line 1: its :f must be a name, not “\"fr\\nob\"”",
            ),
            (
                "{:process 0 :type :invoke :f :cas :value \"1\n2\"}",
                "line 1: compare-and-set takes two values in brackets, not ““1 2””",
            ),
            (
                "{:process 0 :type :invoke :f :cas :value 1}",
                "line 1: compare-and-set takes two values in brackets, not “1”",
            ),
            (
                "{:process 0 :type :ok :f :read :value 1}",
                "line 1 completes an operation that process 0 did not invoke",
            ),
            (
                &[asked, asked].concat(),
                "line 2: process 0 invokes an operation before the one on line 1 completes",
            ),
            (
                &[asked, "{:process 0 :type :ok :f :read :value 1}"].concat(),
                "line 2 completes “read”, but line 1 invoked “write”",
            ),
            (
                &[asked, "{:process 0 :type :ok :f :write :value 2}"].concat(),
                "line 2 completes “write 2”, but line 1 invoked “write 1”",
            ),
            (
                &[asked, "{:process 0 :type :ok :f :write :key 3 :value 1}"].concat(),
                "line 2 completes key 3, but line 1 invoked key nil",
            ),
        ] {
            assert_eq!(read(text).expect_err(text), sentence);
        }
        let deep = format!("{{:process 0 :type :invoke :f :write :value {}", "[".repeat(100_000));
        assert!(read(&deep).is_err());
        let deep = format!("{deep}{}}}", "]".repeat(100_000));
        assert_eq!(read(&deep).expect_err("deep"), "line 1: a value is nested too deeply");
        let deep = ["{1 ".repeat(5_000), "2".into(), "}".repeat(5_000)].concat();
        let deep = format!("{{:process 0 :type :invoke :f :write :value {deep}}}");
        assert_eq!(read(&deep).expect_err("deep"), "line 1: a value is nested too deeply");
    }

    #[test]
    fn maps_are_values_of_their_own() {
        let history = operations(
            "{:process 0, :type :invoke, :f :write, :value {0 10, 1 10}}
             {:process 0, :type :ok, :f :write, :value {1 10, 0 10}}",
        );
        assert_eq!(history[0].to_string(), "write {0 10, 1 10}");
        assert_ne!(history[0].call, Call::Write(Value::list([0u32, 10, 1, 10])));
    }
}

//! `faultline linearizable` as users and build servers use it.

use crate::common::program::{Printed, printed};

/// A write, and a later read that does not see it.
const STALE: &str = "\
{:process 0, :type :invoke, :f :write, :value 1}
{:process 0, :type :ok, :f :write, :value 1}
{:process 1, :type :invoke, :f :read, :value nil}
{:process 1, :type :ok, :f :read, :value 0}
";

fn judged(args: &[&str], input: &str) -> Printed {
    printed(&[&["linearizable"], args].concat(), input)
}

const REGISTER: [&str; 5] = ["-", "--model", "register", "--format", "edn"];

#[test]
fn a_history_that_is_linearizable_is_called_so() {
    let right = STALE.replace(":value 0}", ":value 1}");
    let told = "linearizable: 2 operations checked\n";
    assert_eq!(judged(&REGISTER, &right), (Some(0), told.into(), String::new()));
    // Half-written files begin like this in some editors, and other systems write JSON.
    assert_eq!(judged(&REGISTER, &["\u{feff}", &right].concat()).1, told);
    let json = r#"[{"process":0,"type":"invoke","f":"write","value":1},
                   {"process":0,"type":"ok","f":"write","value":1},
                   {"process":1,"type":"invoke","f":"read","value":null},
                   {"process":1,"type":"ok","f":"read","value":null}]"#;
    let told = "linearizable: 1 operation checked; 1 skipped: failed, or read without a response\n";
    for format in ["edn", "json"] {
        let args = ["-", "--model", "register", "--format", format];
        assert_eq!(judged(&args, json), (Some(0), told.into(), String::new()));
    }
}

#[test]
fn keys_in_values_are_told_apart() {
    let read = |key: u32, seen: u32| {
        format!(
            "{{:process 1, :type :invoke, :f :read, :value [{key} nil]}}
             {{:process 1, :type :ok, :f :read, :value [{key} {seen}]}}\n"
        )
    };
    let write = "{:process 0, :type :invoke, :f :write, :value [7 1]}
                 {:process 0, :type :ok, :f :write, :value [7 1]}\n";
    let args = ["-", "--model", "kv", "--format", "edn"];
    let right = [write, &read(7, 1), &read(8, 0)].concat();
    assert_eq!(judged(&args, &right).0, Some(1));
    assert_eq!(
        judged(&[&args[..], &["--initial", "0"]].concat(), &right).1,
        "linearizable: 3 operations checked\n"
    );
    let (status, out, _) = judged(&args, &[write, &read(7, 0)].concat());
    assert_eq!(status, Some(1));
    assert!(out.contains("cannot be placed: read 0 of key 7 by process 1"), "{out}");
}

#[test]
fn a_search_that_is_too_long_says_how_far_it_came() {
    let event = |process: u32, kind: &str, f: &str, value: u32| {
        format!("{{:process {process}, :type :{kind}, :f :{f}, :value {value}}}\n")
    };
    let writes = (0..30).map(|it| event(it, "invoke", "write", it + 1));
    let asked =
        (0..40).map(|it| event(30 + it, "invoke", "read", 0).replace(":value 0", ":value nil"));
    let told =
        (0..40).map(|it| event(30 + it, "ok", "read", if it == 39 { 77 } else { it % 30 + 1 }));
    let history: String = writes.chain(asked).chain(told).collect();
    let args = [&REGISTER[..], &["--steps", "5000"]].concat();
    let (status, out, err) = judged(&args, &history);
    let expected =
        "unknown after 5000 steps: 39 of 40 responses are explained\n70 operations checked\n";
    assert_eq!((status, out.as_str(), err.as_str()), (Some(1), expected, ""));
    let (_, out, _) = judged(&[&args[..], &["--json"]].concat(), &history);
    let expected = r#"{"verdict":"unknown","operations":70,"judged":70,"reached":{"steps":5000,"answers":40,"explained":39}}"#;
    assert_eq!(out.trim_end(), expected);
}

#[test]
fn of_one_that_is_not_the_operation_to_blame_is_named() {
    let (status, out, err) = judged(&REGISTER, STALE);
    let expected = "\
not linearizable: first operation that cannot be placed: read 0 by process 1 (invoked at event 2, \
                    returned at event 3)
the longest order that the model explains takes 1 of 2 operations; the last that changes anything \
                    is write 1 by process 0 (invoked at event 0, returned at event 1)
2 operations checked
";
    assert_eq!((status, out.as_str(), err.as_str()), (Some(1), expected, ""));
}

#[test]
fn json_says_the_same() {
    let args = [&REGISTER[..], &["--json"]].concat();
    let (status, out, _) = judged(&args, STALE);
    let row: serde_json::Value = serde_json::from_str(&out).expect("an object");
    let write = serde_json::json!({
        "process": 0, "operation": "write 1", "invoked": 0, "returned": 1
    });
    let expected = serde_json::json!({
        "verdict": "not linearizable",
        "operations": 2,
        "judged": 2,
        "culprit": {"process": 1, "operation": "read 0", "invoked": 2, "returned": 3},
        "after": write,
        "prefix": [write],
    });
    assert_eq!((status, row), (Some(1), expected));
    let (status, out, _) = judged(&args, &STALE.replace(":value 0}", ":value 1}"));
    let expected = r#"{"verdict":"linearizable","operations":2,"judged":2}"#;
    assert_eq!((status, out.trim_end()), (Some(0), expected));
}

#[test]
fn only_an_object_that_was_never_written_is_absent() {
    for (operations, status) in [
        ("read 0,write 1", 1),
        ("cas [0 1]", 1),
        ("read :absent,write 1,read 1", 0),
        ("write 1,read :absent", 1),
        ("read :absent,write :absent", 1),
        ("read :absent,append 1,read [1]", 0),
        ("read [],append 1,read [1]", 0),
        ("append 1,read :absent", 1),
    ] {
        let events = |operation: &str| {
            let (f, value) = operation.split_once(' ').expect("a name and a value");
            let argument = if f == "read" { "nil" } else { value };
            format!(
                "{{:type :invoke :f :{f} :value {argument}}} {{:type :ok :f :{f} :value {value}}}\n"
            )
        };
        let history: String = operations.split(',').map(events).collect();
        let args = ["-", "--model", "kv", "--format", "edn"];
        assert_eq!(judged(&args, &history).0, Some(status), "{operations}");
    }
}

#[test]
fn every_model_judges_both_ways() {
    let op = |process: u32, f: &str, asked: &str, printed: &str| {
        format!(
            "{{:process {process}, :type :invoke, :f :{f}, :value {asked}}}\n\
             {{:process {process}, :type :ok, :f :{f}, :value {printed}}}\n"
        )
    };
    let write = op(0, "write", "1", "1");
    let cases = [
        ("register", [&write[..], &op(1, "read", "nil", "1")].concat(), op(1, "read", "nil", "2")),
        ("cas-register", op(0, "cas", "[nil 1]", "[nil 1]"), op(1, "cas", "[0 2]", "[0 2]")),
        ("kv", op(0, "append", "1", "1"), op(1, "read", "nil", "[1 1]")),
        (
            "multi-register",
            op(0, "txn", "[[:write :x 1]]", "[[:write :x 1]]"),
            op(1, "txn", "[[:read :x nil] [:read :y nil]]", "[[:read :x 1] [:read :y 1]]"),
        ),
        ("mutex", op(0, "acquire", "nil", "nil"), op(1, "acquire", "nil", "nil")),
        ("queue", op(0, "enqueue", "1", "1"), op(1, "dequeue", "nil", "2")),
        (
            "set",
            op(0, "add", "1", "1") + &op(1, "read", "nil", "#{1}"),
            op(1, "read", "nil", "#{}"),
        ),
    ];
    for (model, right, more) in cases {
        let args = ["-", "--model", model, "--format", "edn"];
        let (status, out, err) = judged(&args, &right);
        assert_eq!(status, Some(0), "{model}: {err}");
        assert!(out.starts_with("linearizable: "), "{model}: {out}");
        let (status, out, err) = judged(&args, &[right, more].concat());
        assert_eq!(status, Some(1), "{model}: {out}{err}");
    }
}

#[test]
fn a_history_in_which_nothing_happened_is_unknown() {
    for (history, note) in [
        (STALE.replace(":ok", ":fail"), "no operation took effect or returned a value"),
        (STALE.replace(":ok", ":info"), "no operation took effect or returned a value"),
        ("{:process :nemesis, :type :info, :f :kill}".into(), "there is no operation of a client"),
    ] {
        let (status, out, _) = judged(&REGISTER, &history);
        assert_eq!(status, Some(1));
        assert!(out.starts_with("unknown: "), "{out}");
        assert!(out.contains(&format!("\nnote: {note}")), "{out}");
    }
}

#[test]
fn a_note_says_what_is_wrong_with_a_queue_or_a_set() {
    for (model, operations, note) in [
        (
            "queue",
            "enqueue 1,enqueue 2,dequeue nil,dequeue 2",
            "in that order, 1 is still at the head of the queue, and no dequeue ever returns it",
        ),
        (
            "queue",
            "enqueue 1,enqueue 2,dequeue 2,dequeue 1",
            "in that order, 1 is still at the head of the queue",
        ),
        ("queue", "enqueue 1,dequeue 1,dequeue 1", "1 was already dequeued"),
        ("queue", "enqueue 1,dequeue 7", "nobody had enqueued 7"),
        ("set", "add 1,read nil", "the read is missing 1, which was added before it began"),
        ("set", "add 1,read #{1 7}", "the read contains 7, which nobody had added"),
    ] {
        let events = |operation: &str| {
            let (f, value) = operation.split_once(' ').expect("a name and a value");
            format!("{{:type :invoke :f :{f}}} {{:type :ok :f :{f} :value {value}}}\n")
        };
        let history: String = operations.split(',').map(events).collect();
        let (status, out, _) =
            judged(&["-", "--model", model, "--format", "edn", "--json"], &history);
        let row: serde_json::Value = serde_json::from_str(&out).expect("an object");
        assert_eq!((status, &row["notes"]), (Some(1), &serde_json::json!([note])));
        assert!(row["culprit"]["process"].is_null(), "{out}");
    }
}

#[test]
fn mistakes_are_one_sentence() {
    for (args, input, sentence) in [
        (&[][..], "", "Expected a file with a history, or -"),
        (
            &["-"],
            "",
            "Expected --model and one of register, cas-register, kv, multi-register, mutex, queue, \
             set",
        ),
        (
            &["-", "--model", "register", "--format", "xml"],
            "",
            "There is no format “xml”; expected one of edn, json, jepsen-log, kv-log",
        ),
        (&REGISTER, "", "-: there is no event in it"),
        (&REGISTER, "{}", "-: line 1: its :type must be invoke, ok, fail or info, not “nil”"),
        (
            &REGISTER,
            "[{:process",
            "-: line 1 cannot be read: the text ends in the middle of a value",
        ),
        (
            &REGISTER,
            "\n{:process 0 :type :invoke :f :append :value 1}",
            "-: line 2 invokes “append 1”, which is not an operation of the model register, but of kv",
        ),
        (
            &["-", "--model", "register", "--format", "edn", "--steps", "x"],
            "",
            "--steps: “x” is not a number",
        ),
    ] {
        let printed = judged(args, input);
        assert_eq!(printed, (Some(2), String::new(), format!("{sentence}\n")), "{args:?}");
    }
}

#[test]
fn a_history_may_be_long_but_not_endless() {
    let file = tempfile::NamedTempFile::new().expect("a file");
    file.as_file().set_len((256 << 20) + 1).expect("it grows");
    let name = file.path().to_str().expect("text");
    let told = judged(&[&[name], &REGISTER[1..]].concat(), "");
    let sentence = format!("{name} is longer than 256 MiB, the limit for histories\n");
    assert_eq!(told, (Some(2), String::new(), sentence));
}

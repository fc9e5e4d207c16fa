//! `faultline check-history` as people and their build servers meet it.

use serde_json::json;

use crate::common::program::{Printed, printed};
use crate::common::starts;

/// Two transactions, neither of which has seen the other.
const SKEW: &str = "\
{:process 0 :type :invoke :f :txn :value [[:r :x nil] [:append :y 1]]}
{:process 1 :type :invoke :f :txn :value [[:r :y nil] [:append :x 1]]}
{:process 0 :type :ok :f :txn :value [[:r :x []] [:append :y 1]]}
{:process 1 :type :ok :f :txn :value [[:r :y []] [:append :x 1]]}
";

fn judged(args: &[&str], input: &str) -> Printed {
    printed(&[&["check-history", "-"], args].concat(), input)
}

const LISTS: [&str; 2] = ["--model", "list-append"];

#[test]
fn a_valid_history_is_called_so() {
    let right = SKEW.replace(":r :y []", ":r :y [1]");
    let told = "valid: 2 operations checked\nconsistency model strict-serializable: holds\n";
    assert_eq!(judged(&LISTS, &right), (Some(0), told.into(), String::new()));
    let (status, out, _) = judged(&[&LISTS[..], &["--json"]].concat(), &right);
    let expected = r#"{"verdict":"valid","operations":2,"anomalies":[],"notes":[],"consistency_models":["strict-serializable"],"violated":[],"unproven":[],"violated_variants":[],"remarks":[]}"#;
    assert_eq!((status, out.trim_end()), (Some(0), expected));
}

#[test]
fn of_an_invalid_one_the_cycle_is_told() {
    let (status, out, err) = judged(&LISTS, SKEW);
    let expected = "\
invalid: 2 operations checked
consistency model strict-serializable: violated
G2-item: line 3 read x before line 4 appended 1 to it; line 4 read y before line 3 appended 1 to it: \
                    so each of them would come before itself
  this rules out repeatable-read and every stronger model
";
    assert_eq!((status, out.as_str(), err.as_str()), (Some(1), expected, ""));
    let (status, out, _) = judged(&[&LISTS[..], &["--json"]].concat(), SKEW);
    let row: serde_json::Value = serde_json::from_str(&out).expect("an object");
    assert_eq!((status, row["verdict"].as_str()), (Some(1), Some("invalid")));
    let anomaly = &row["anomalies"][0];
    assert_eq!((&anomaly["name"], &anomaly["lines"]), (&"G2-item".into(), &json!([3, 4])));
}

/// The verdict for some consistency models, as JSON.
fn verdict(model: &str, models: &str, history: &str) -> serde_json::Value {
    let (_, out, err) =
        judged(&["--model", model, "--consistency-models", models, "--json"], history);
    serde_json::from_str(&out).expect(&err)
}

#[test]
fn each_consistency_model_of_a_list_has_its_result() {
    let row = verdict("list-append", "read-committed,snapshot-isolation, :serializable", SKEW);
    let models = json!(["read-committed", "snapshot-isolation", "serializable"]);
    assert_eq!((&row["consistency_models"], &row["violated"]), (&models, &json!(["serializable"])));
    assert_eq!(row["anomalies"][0]["rules_out"], "repeatable-read");
    let with = |models| judged(&[&LISTS[..], &["--consistency-models", models]].concat(), SKEW);
    assert_eq!(with("strong-snapshot-isolation").0, Some(0));
    let (status, _, err) = with("serializable,acid");
    assert_eq!(status, Some(2));
    starts(&err, "--consistency-models: There is no consistency model “acid”; expected");
}

/// A read misses an append that another process had completed.
const STALE: &str = "\
{:process 0 :type :invoke :f :txn :value [[:append :x 7]]}
{:process 0 :type :ok :f :txn :value [[:append :x 7]]}
{:process 1 :type :invoke :f :txn :value [[:r :x nil]]}
{:process 1 :type :ok :f :txn :value [[:r :x []]]}
";

#[test]
fn what_only_real_time_shows_is_a_remark_unless_the_model_is_strict() {
    let expected = "\
valid: 2 operations checked
consistency model serializable: holds
remark: the history is not strict-serializable
  G-single-realtime: line 4 read x before line 2 appended 7 to it; line 2 completed before line 4 \
                    began: so each of them would come before itself
";
    let lax = [&LISTS[..], &["--consistency-models", "serializable"]].concat();
    assert_eq!(judged(&lax, STALE), (Some(0), expected.into(), String::new()));
    assert_eq!(judged(&LISTS, STALE).0, Some(1));
    let register = STALE.replace(":append", ":w").replace(":x []", ":x nil");
    assert_eq!(judged(&["--model", "rw-register"], &register).0, Some(1));
    let models = "strong-session-serializable,strict-serializable";
    let row = verdict("list-append", models, STALE);
    assert_eq!(row["violated"], json!(["strict-serializable"]));
    assert_eq!(row["anomalies"][0]["name"], "G-single-realtime");
    let row = verdict("list-append", models, &STALE.replace(":process 1", ":process 0"));
    assert_eq!(row["violated"], row["consistency_models"]);
    assert_eq!(row["anomalies"][0]["name"], "G-single-process");
}

#[test]
fn transactions_need_no_process_no_invocation_and_no_line_of_their_own() {
    let anonymous = STALE.replace(":process 0", "").replace(":process 1", "");
    let row = verdict("list-append", "strong-session-serializable,strict-serializable", &anonymous);
    assert_eq!(row["violated"], json!(["strict-serializable"]));
    assert_eq!(row["notes"], json!(["transactions without a :process belong to no session"]));
    let completions = |history: &str| -> String {
        history.split_inclusive('\n').filter(|line| !line.contains(":invoke")).collect()
    };
    let row = verdict("list-append", "strict-serializable", &completions(STALE));
    let note = "transactions without an invocation may have begun at any time";
    assert_eq!((&row["verdict"], &row["notes"]), (&json!("valid"), &json!([note])));
    let (_, out, _) = judged(&LISTS, &completions(SKEW).replace('\n', " "));
    assert!(out.contains("G2-item: event 0 read x before event 1 appended 1 to it"), "{out}");
}

#[test]
fn a_history_that_tests_nothing_is_unknown() {
    let failed_read = "{:type :invoke :f :read} {:type :fail :f :read}";
    let blind_write =
        "{:type :invoke :f :txn :value [[:w :x 1]]} {:type :ok :f :txn :value [[:w :x 1]]}";
    for (args, history) in [
        (&["list-append"][..], &*SKEW.replace(":ok", ":fail")),
        (&["list-append"], &SKEW.replace(":ok", ":info")),
        (&["rw-register"], blind_write),
        (&["long-fork"], blind_write),
        (&["counter"], failed_read),
        (&["bank"], failed_read),
        (&["bank", "--total", "10"], failed_read),
    ] {
        let (status, out, _) = judged(&[&["--model"], args].concat(), history);
        assert_eq!(status, Some(1), "{args:?}");
        assert!(out.starts_with("unknown: ") && !out.contains("holds"), "{out}");
        assert!(out.ends_with("so there was nothing to check\n"), "{out}");
    }
    let expected =
        "unknown: 0 operations checked\nnote: there is no operation of a client in the history\n";
    assert_eq!(judged(&LISTS, "[]"), (Some(1), expected.into(), String::new()));
}

#[test]
fn a_bank_has_one_total() {
    let read = |balances: &str| {
        format!(
            r#"{{"process":0,"type":"invoke","f":"read"}}
               {{"process":0,"type":"ok","f":"read","value":{balances}}}"#
        )
    };
    let history = read(r#"{"0":12,"1":-2}"#);
    let bank = |args: &[&str]| judged(&[&["--model", "bank"], args].concat(), &history);
    assert_eq!(bank(&["--total", "10", "--overdraft"]).1, "valid: 1 operation checked\n");
    let expected = "\
invalid: 1 operation checked
negative-balance: line 2 read -2 for the balance of account 1
wrong-total: line 2 read a total of 10, not 11
";
    assert_eq!(bank(&["--total", "11"]), (Some(1), expected.into(), String::new()));
}

#[test]
fn mistakes_are_one_sentence() {
    for (args, input, sentence) in [
        (
            &[][..],
            "",
            "Expected --model and one of list-append, rw-register, bank, counter, set, set-full, \
             long-fork",
        ),
        (&LISTS, "{}", "-: line 1: its :type must be invoke, ok, fail or info, not “nil”"),
        (
            &["--model", "set", "--consistency-models", "serializable"],
            "",
            "--consistency-models is for the models list-append and rw-register",
        ),
        (&LISTS, "", "-: there is no event in it"),
        (
            &LISTS,
            "{:process 0 :type :invoke :f :read}",
            "-: line 1: the operation “read” is not known here; expected txn",
        ),
        (
            &[&LISTS[..], &["--total", "3"]].concat(),
            "",
            "--total and --overdraft are for the model bank",
        ),
    ] {
        let told = judged(args, input);
        assert_eq!(told, (Some(2), String::new(), format!("{sentence}\n")), "{args:?}");
    }
}

#[test]
fn the_example_of_the_help_is_right() {
    let (status, out, _) = judged(&["--help"], "");
    assert_eq!(status, Some(0));
    for event in SKEW.lines() {
        assert!(out.contains(event), "{event} is not in {out}");
    }
}

//! How arguments may be spelled, and the sentences for mistakes in them.

use crate::common::program::{BROKEN, out, printed, refusal};

#[test]
fn a_value_may_begin_with_a_minus() {
    let read = "{:process 0 :type :invoke :f :read} {:process 0 :type :ok :f :read :value -1}";
    let args = ["linearizable", "-", "--model", "register", "--format", "edn"];
    assert_eq!(printed(&args, read).0, Some(1));
    out(&[&args[..], &["--initial", "-1"]].concat(), read);
    for name in ["--json", "--", "-h"] {
        let sentence = refusal(&["run", "-", "--branch", name], BROKEN);
        assert!(sentence.contains(&format!("There is no branch “{name}”")), "{sentence}");
    }
}

#[test]
fn flags_may_be_between_scenarios() {
    let link = out(&["link", "-"], BROKEN);
    let link = link.trim_end();
    assert_eq!(out(&["digest", link, "--json", "-"], BROKEN).lines().count(), 2);
    assert!(out(&["compare", link, "--until", "0.2s", "-"], BROKEN).contains("are the same"));
}

#[test]
fn the_former_name_of_a_flag_means_the_same() {
    for (command, name, former, value) in [
        ("link -", "--page", "--base", "https://example.org/"),
        ("shrink - --attempts 1", "--page", "--base", "https://example.org/"),
        ("export - --as jsonl", "--until", "--to", "0.2s"),
        ("search raft --without majority --no-shrink", "--until", "--for", "3s"),
        ("measure sagas", "--seeds", "--runs", "1"),
    ] {
        let with = |flag| printed(&Vec::from_iter(command.split(' ').chain([flag, value])), BROKEN);
        let current = with(name);
        assert!(!current.1.is_empty(), "{current:?}");
        assert_eq!(current, with(former), "{command}");
    }
}

#[test]
fn mistakes_in_arguments_are_one_sentence() {
    for (args, sentence) in [
        (
            &["list", "--verbose"][..],
            "There is no flag “--verbose”; expected one of --json, --help",
        ),
        (&["search", "raft", "--seed=3"], "There is no flag “--seed”; did you mean “--seeds”?"),
        (&["help", "serach"], "There is no command “serach”; did you mean “search”?"),
        (&["serach"], "There is no command “serach”; did you mean “search”?"),
        (&["show", "ratf"], "There is no pattern “ratf”; did you mean “raft”?"),
        (
            &["export", "-", "--as", "mermiad"],
            "There is no format “mermiad”; did you mean “mermaid”?",
        ),
        (&["completions", "bsh"], "There is no shell “bsh”; did you mean “bash”?"),
        (
            &["measure"],
            "Expected a table: elections, consensus, transactions, sagas, isolation, rate-limiters, jitter, bulkheads, idempotency, partitioning, consistency",
        ),
        (&["check"], "Expected one or more scenarios to check"),
        (&["export", "-", "--as"], "The flag --as needs a value"),
        (&["search", "raft", "--without=a", "--without=b"], "The flag --without is given twice"),
        (&["search", "raft", "--for", "3601s"], "--until: a run is at most 3600s long"),
        (&["when", "-", "--moments", "0"], "--moments: “0” is not a number from 1 to 1000"),
        (&["run", "-", "--records", "-1"], "--records: “-1” is not a number up to 4294967295"),
        (&["run", "-", "--shard", "1/2"], "The flag --shard needs --seeds"),
        (&["digest", "--batch", "a", "b"], "--batch reads only one file"),
        (&["list", "a\nb"], "Unexpected argument “a\u{fffd}b”: list takes none"),
    ] {
        assert_eq!(refusal(args, ""), sentence, "{args:?}");
    }
}

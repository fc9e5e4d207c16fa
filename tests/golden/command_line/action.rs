//! The steps of the Action `.github/actions/review`, run as a runner would: on a local repository, with a local
//! archive of the built program, and with a `gh` that keeps its comments in a file.

use std::collections::BTreeMap;
use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};

use serde_json::{Value, json};

use super::repository::{Folder, Repository, SHOP, command, printed};

const ARCHIVE: &str = concat!("faultline-", env!("CARGO_PKG_VERSION"), "-x86_64-unknown-linux-gnu");

/// Answers the requests of the Action. The token `read` may not write, only `release` may download, and none belongs to
/// a user. A token `gh: …` is the error of every request. The file `lose` loses the response to the next write.
const GH: &str = r#"#!/usr/bin/env bash
set -eu
store=$RUNNER_TEMP/comments.json
case "$GH_TOKEN $2 $3 $4" in
  "gh: "*) echo "$GH_TOKEN" >&2; exit 1 ;;
  "release download --repo github.com/acme/"*) exec cp "$RUNNER_TEMP/$6" "$8" ;;
  *" download "*) echo "release not found" >&2; exit 1 ;;
  *" repos/acme/shop/issues/7/comments --paginate --jq") exec jq -r "$5" "$store" ;;
  "write repos/acme/shop/issues/7/comments --method POST")
    edit='. + [{id: (length + 1), user: {type: "Bot"}, body: $body}]' ;;
  "write repos/acme/shop/issues/comments/"*" --method PATCH") edit=".[${2##*/} - 1].body = \$body" ;;
  *) echo "gh: Resource not accessible by integration (HTTP 403)" >&2; exit 1 ;;
esac
jq --rawfile body "${6#body=@}" "$edit" "$store" >"$store.new"
mv "$store.new" "$store"
if rm "$RUNNER_TEMP/lose" 2>/dev/null; then echo "gh: HTTP 502" >&2; exit 1; fi
"#;

/// How the comment of the usual job begins. If this changes, each open pull request gets a second comment.
const MARKER: &str = "<!-- faultline review: job 2b61403e65bbb6052d42b1614b8227719653531a51d0e3427b6d42cd611258e3 -->";

/// No release is public.
const CURL: &str =
    "#!/bin/sh\necho 'curl: (22) The requested URL returned error: 404' >&2; exit 22\n";

/// The value of `${{ a || b }}`, or a literal. Only the outputs of steps may be missing.
fn evaluate(text: &str, context: &BTreeMap<String, String>) -> String {
    let Some(names) = text.strip_prefix("${{ ").and_then(|rest| rest.strip_suffix(" }}")) else {
        return text.into();
    };
    let names = names
        .split(" || ")
        .filter(|name| !name.starts_with("steps.") || context.contains_key(*name));
    names.map(|name| context[name].clone()).find(|value| !value.is_empty()).unwrap_or_default()
}

fn action() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join(".github/actions/review")
}

/// The lines `key: value` with this indentation. The Action's YAML has no other form.
fn entries(yaml: &str, indent: usize) -> BTreeMap<&str, &str> {
    let lines = yaml.lines().filter(|it| it.len() - it.trim_start().len() == indent);
    lines.filter_map(|it| it.trim_start().split_once(": ")).collect()
}

/// A pull request whose design has lost its idempotency key, and the runner's temporary folder.
struct Runner {
    repository: Repository,
    temporary: Folder,
    matrix: Value,
    /// The file of the workflow, and the id of the job.
    job: [&'static str; 2],
    /// The last commit of the pull request; empty for other events.
    head: String,
}

impl Runner {
    fn new() -> Runner {
        let repository = Repository::with(&[("my shop.faultline", SHOP)]);
        repository.git(&["update-ref", "refs/remotes/origin/main", "main"]);
        repository.write("my shop.faultline", &SHOP.replace(" idempotent", ""));
        repository.commit();
        let head = printed(command("git", repository.path()).args(["rev-parse", "HEAD"])).1;
        let runner = Runner {
            repository,
            temporary: Folder::with(&[]),
            matrix: Value::Null,
            job: ["design.yml", "job"],
            head: head.trim().into(),
        };
        // A debug build is too large to be packed for each test.
        let program = format!("#!/bin/sh\nexec '{}' \"$@\"\n", env!("CARGO_BIN_EXE_faultline"));
        for (path, text) in [
            ("bin/gh".into(), GH),
            ("bin/curl".into(), CURL),
            ("bin/sleep".into(), "#!/bin/sh\n"),
            (format!("{ARCHIVE}/faultline"), &program),
        ] {
            let path = runner.temporary.save(&path, text);
            fs::set_permissions(path, fs::Permissions::from_mode(0o755)).expect("a mode");
        }
        let pack = r#"tar -czf "$0.tar.gz" "$0" && { sha256sum "$0.tar.gz" || shasum -a 256 "$0.tar.gz"; } >"$0.tar.gz.sha256""#;
        assert_eq!(
            printed(command("sh", runner.temporary.path()).args(["-c", pack, ARCHIVE])).0,
            Some(0)
        );
        let quoted =
            json!([{ "id": 1, "user": { "type": "User" }, "body": format!("{MARKER} Hi") }]);
        runner.temporary.write("comments.json", &quoted.to_string());
        runner
    }

    /// A pull request that deletes the design, which is reviewed without a simulation.
    fn deleting() -> Runner {
        let runner = Runner::new();
        runner.repository.git(&["rm", "my shop.faultline"]);
        runner
    }

    fn comments(&self) -> Vec<String> {
        let comments: Vec<Value> =
            serde_json::from_str(&self.temporary.read("comments.json")).expect("JSON");
        comments.iter().map(|it| it["body"].as_str().expect("a body").into()).collect()
    }

    /// What each of the Action's comments says about the job that wrote it.
    fn signatures(&self) -> Vec<String> {
        let signature = |body: &String| Some(body.lines().last()?.split(" · ").next()?.into());
        self.comments()[1..].iter().filter_map(signature).collect()
    }

    /// Runs the steps and returns the first failure's exit status and the log.
    fn run(&self, inputs: &[(&str, &str)]) -> (Option<i32>, String) {
        let text = fs::read_to_string(action().join("action.yml")).expect("the Action");
        let (head, steps) = text.split_once("  steps:").expect("steps");
        let known = [
            ("token", "write"),
            ("action_repository", ""),
            ("event.pull_request.number", "7"),
            ("event.pull_request.head.sha", &self.head),
        ];
        let mut context: BTreeMap<String, String> =
            known.iter().map(|(key, value)| (format!("github.{key}"), value.to_string())).collect();
        context.insert("toJSON(matrix)".into(), format!("{:#}", self.matrix));
        let mut input = "";
        for line in head.lines().map(str::trim) {
            input = line.strip_suffix(':').unwrap_or(input);
            if let Some(default) = line.strip_prefix("default: ") {
                let default = evaluate(default.trim_matches('"'), &context);
                context.insert(format!("inputs.{input}"), default);
            }
        }
        let source = self.temporary.path().to_str().expect("text");
        for (name, value) in [("source", source)].iter().chain(inputs) {
            context.insert(format!("inputs.{name}"), value.to_string()).expect("a known input");
        }
        let [workflow, job] = self.job;
        let workflow = format!("acme/shop/.github/workflows/{workflow}@refs/pull/7/merge");
        let mut log = String::new();
        let mut outcome = Some(0);
        self.temporary.write("summary", "");
        for step in steps.split("\n    - ").skip(1) {
            let keys = entries(step, 6);
            let script = keys["run"];
            assert!(!script.contains("${{"), "{step}");
            match keys.get("if") {
                Some(condition) => assert_eq!(*condition, "${{ !cancelled() }}"),
                None if outcome != Some(0) => continue,
                None => {}
            }
            self.temporary.write("output", "");
            let mut bash = command("bash", self.repository.path());
            bash.args(["--noprofile", "--norc", "-eo", "pipefail", "-c", script])
                .env("PATH", format!("{source}/bin:{}", std::env::var("PATH").expect("a path")))
                .envs([("RUNNER_OS", "Linux"), ("RUNNER_ARCH", "X64"), ("RUNNER_TEMP", source)])
                .envs([
                    ("GITHUB_REPOSITORY", "acme/shop"),
                    ("GITHUB_BASE_REF", "main"),
                    ("GITHUB_WORKFLOW", "CI"),
                    ("GITHUB_WORKFLOW_REF", &workflow),
                    ("GITHUB_JOB", job),
                    ("GITHUB_SERVER_URL", "https://example.org"),
                    ("GITHUB_RUN_ID", "9"),
                ])
                .env("GITHUB_ACTION_PATH", action())
                .env("GITHUB_OUTPUT", self.temporary.file("output"))
                .env("GITHUB_STEP_SUMMARY", self.temporary.file("summary"));
            for (name, value) in entries(step, 8) {
                bash.env(name, evaluate(value, &context));
            }
            let (status, out, err) = printed(&mut bash);
            log.extend([out, err]);
            if outcome == Some(0) {
                outcome = status;
            }
            for (name, value) in
                self.temporary.read("output").lines().filter_map(|it| it.split_once('='))
            {
                let id = keys["id"];
                context.insert(format!("steps.{id}.outputs.{name}"), value.into());
            }
        }
        (outcome, log)
    }
}

#[test]
#[ignore = "needs bash, jq and tar"]
fn one_comment_is_created_and_then_updated() {
    let runner = Runner::new();
    let (status, log) =
        runner.run(&[("paths", "my shop.faultline\r\n\n"), ("page", "https://example.org/")]);
    assert!(status == Some(1) && log.contains("::error file=my shop.faultline,line=13,"), "{log}");
    let summary = runner.temporary.read("summary");
    assert!(summary.contains("this change breaks") && summary.contains("https://example.org/#1"));
    let log = "[Log](https://example.org/acme/shop/actions/runs/9)";
    let footer = format!("` design.yml / job ` · Commit {} · {log}", runner.head);
    assert_eq!(runner.comments()[1..], [format!("{MARKER}\n{summary}\n{footer}\n")]);

    runner.repository.write("my shop.faultline", SHOP);
    assert_eq!(runner.run(&[]), (Some(0), String::new()));
    let comments = runner.comments();
    assert!(comments.len() == 2 && comments[0].ends_with(" Hi"), "{comments:?}");
    assert!(comments[1].contains("no design has changed"), "{comments:?}");
}

#[test]
#[ignore = "needs bash, jq and tar"]
fn a_fork_gets_the_summary_and_the_annotations() {
    let runner = Runner::new();
    let (status, log) = runner.run(&[("token", "read")]);
    assert!(status == Some(1) && log.contains("::error file="), "{log}");
    assert!(log.contains("::notice title=Faultline::The comment could not be written"), "{log}");
    assert!(runner.temporary.read("summary").contains("this change breaks"));
    assert_eq!(runner.comments().len(), 1);
}

#[test]
#[ignore = "needs bash, jq and tar"]
fn there_is_no_comment_without_a_changed_design_or_if_it_is_switched_off() {
    let runner = Runner::new();
    assert_eq!(runner.run(&[("comment", "false")]).0, Some(1));
    runner.repository.write("my shop.faultline", SHOP);
    assert_eq!(runner.run(&[]), (Some(0), String::new()));
    assert_eq!(runner.comments().len(), 1);
}

#[test]
#[ignore = "needs bash, jq and tar"]
fn only_a_checkout_with_the_change_is_reviewed() {
    let mut runner = Runner::new();
    let refuses = |runner: &Runner, base: &str, reason: &str| {
        let (status, log) = runner.run(&[("base", base)]);
        assert!(status == Some(2) && runner.temporary.read("summary").contains(reason), "{log}");
    };
    refuses(&runner, "HEAD", "compared with itself");

    // The event pull_request_target gets the target branch, or a default branch that is ahead of it.
    runner.repository.git(&["checkout", "main"]);
    refuses(&runner, "", "lacks the pull request's commit");
    runner.repository.write("README.md", "Later");
    runner.repository.commit();
    refuses(&runner, "", "lacks the pull request's commit");

    // The event pull_request gets a merge.
    let author = ["-c", "user.name=A", "-c", "user.email=a@example.org"];
    runner.repository.git(&[&author[..], &["merge", "--no-edit", "topic"]].concat());
    assert_eq!(runner.run(&[]).0, Some(1));

    // A push has no pull request.
    runner.head.clear();
    refuses(&runner, "main", "compared with itself");
}

#[test]
#[ignore = "needs bash, jq and tar"]
fn each_workflow_and_each_job_has_its_comment() {
    let mut runner = Runner::deleting();
    for job in [["a.yml", "x"], ["b.yml", "x"], ["a.yml", "y"], ["b.yml", "x"]] {
        runner.job = job;
        assert_eq!(runner.run(&[]).0, Some(0));
    }
    assert_eq!(runner.signatures(), ["` a.yml / x `", "` b.yml / x `", "` a.yml / y `"]);
}

#[test]
#[ignore = "needs bash, jq and tar"]
fn wrong_inputs_stop_it_with_a_sentence() {
    let runner = Runner::new();
    for (input, value, part) in [
        ("sha256", "00", "not the expected one"),
        ("version", "9.9.9", "cannot be fetched"),
        ("version", "$(touch x)", "must name a release"),
        ("source", "ftp://", "must be an https address or a folder"),
        ("base", "main; touch x", "git knows no branch"),
        ("paths", "--json", "--json does not exist"),
    ] {
        let (status, log) = runner.run(&[(input, value)]);
        let errors: Vec<_> = log.lines().filter(|line| line.starts_with("::error")).collect();
        assert!(status == Some(2) && errors.len() == 1 && errors[0].contains(part), "{log}");
        assert!(runner.temporary.read("summary").contains(part));
    }
    assert!(!runner.repository.path().join("x").exists());
    runner.temporary.write(&format!("{ARCHIVE}.tar.gz"), "damaged");
    assert!(runner.run(&[]).1.contains("not the expected one"));
    assert_eq!(runner.comments().len(), 1);
}

#[test]
#[ignore = "needs bash, jq and tar"]
fn each_leg_of_a_matrix_and_each_label_has_its_comment() {
    let mut runner = Runner::deleting();
    for (team, label) in [("a", ""), ("b", ""), ("a", ""), ("c", "`\n--> @x"), ("d", "`\n--> @x")] {
        runner.matrix = json!({ "team": team });
        assert_eq!(runner.run(&[("label", label)]).0, Some(0));
    }
    let labels = [r#"{ "team": "a" }"#, r#"{ "team": "b" }"#, "  --> @x"];
    assert_eq!(runner.signatures(), labels.map(|label| format!("` design.yml / job / {label} `")));
}

#[test]
#[ignore = "needs bash, jq and tar"]
fn a_failure_replaces_the_earlier_comment() {
    let runner = Runner::deleting();
    assert_eq!(runner.run(&[]).0, Some(0));
    let fails_with = |inputs: &[(&str, &str)], reason: &str| {
        assert_eq!(runner.run(inputs).0, Some(2));
        let comments = runner.comments();
        assert!(comments.len() == 2 && comments[1].contains("was not reviewed"), "{comments:?}");
        assert!(comments[1].contains(reason), "{comments:?}");
    };
    fails_with(&[("version", "9.9.9")], "cannot be fetched");
    fails_with(&[("base", "gone")], "git knows no branch");

    runner.repository.git(&["fetch", "--depth=1", ".", "topic"]);
    fails_with(&[], "Give actions/checkout the input fetch-depth: 0");
    runner.repository.commit();
    assert_eq!(runner.run(&[("base", "HEAD~")]).0, Some(0), "this history is deep enough");
}

#[test]
#[ignore = "needs bash, jq and tar"]
fn an_outage_is_retried_and_not_blamed_on_permissions() {
    let runner = Runner::deleting();
    for error in ["gh: HTTP 502", "gh: API rate limit exceeded (HTTP 403)"] {
        let (status, log) = runner.run(&[("token", error)]);
        assert!(status == Some(0) && log.contains(error) && !log.contains("permission"), "{log}");
    }

    runner.temporary.write("lose", "");
    let (_, log) = runner.run(&[]);
    assert!(!log.contains("could not be written") && runner.comments().len() == 2, "{log}");
}

#[test]
#[ignore = "needs bash, jq and tar"]
fn a_private_release_is_downloaded_with_a_token() {
    let runner = Runner::deleting();
    for (source, token, status, part) in [
        ("", "release", 0, ""),
        ("https://github.com/acme/tools/releases/download/v1/", "release", 0, ""),
        ("", "", 2, "set source-token"),
        ("", "gh: HTTP 502", 2, "HTTP 502"),
        ("https://example.org/acme/tools/releases/download/v1", "release", 2, "error: 404"),
    ] {
        let (actual, log) = runner.run(&[("source", source), ("source-token", token)]);
        assert!(actual == Some(status) && log.contains(part), "{source}: {log}");
    }
}

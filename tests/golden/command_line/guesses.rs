//! The command `review` on a design with guesses: what each format says, and what becomes of answers.

use serde_json::json;

use super::repository::{self, Repository};
use crate::common::program::{json_rows, printed};

const DESIGN: &str = "\
faultline 3
pattern design
load users every 100ms assumed=rate
  do api.redirect
service api
  on redirect: clicks.count
service clicks  # from compose.yaml
  on count: work 1ms
edge users -> api timeout=1s
edge api -> clicks timeout=50ms assumed=call
promise 99% of users succeed
";
const FILE: &str = "links.faultline";
const QUICK: [&str; 4] = ["review", "--seeds", "1", "--no-capacity"];
const ANSWER: &str = "api:clicks.call=optional";
const TITLE: &str = "clicks may be a single point of failure";
const RESERVATION: &str = "Depends on the guess that api fails without clicks.";

#[test]
fn all_formats_name_the_guess_and_ask_about_it() {
    let review = |flags: &[&str]| printed(&[&QUICK[..], &["-"], flags].concat(), DESIGN).1;
    let question = "Does api fail if clicks is down?";
    for text in [review(&[]), review(&["--markdown"]).replace('`', "")] {
        for part in [
            "Follows from the files",
            TITLE,
            RESERVATION,
            question,
            ANSWER,
            "placeholders for rates",
        ] {
            assert!(text.contains(part), "{part}: {text}");
        }
    }
    assert!(review(&["--table"]).contains("\nSingle points of failure: api.\n"));

    let lines = review(&["--json", "--findings"]);
    let rows = json_rows(&lines);
    let [baseline, .., certain, doubtful, summary] = &rows[..] else { panic!("{lines}") };
    assert_eq!(baseline["assumed"], json!(["rate", "call"]));
    assert_eq!([&certain["basis"], &doubtful["basis"]], ["follows", "depends"]);
    assert_eq!(doubtful["guesses"], json!(["api fails without clicks"]));
    assert_eq!(summary["questions"][0]["choices"][1], json!({"label": "No", "answer": ANSWER}));
}

#[test]
fn an_answer_is_recorded_unless_the_file_would_lose_something() {
    let folder = Repository::with(&[(FILE, DESIGN)]);
    let review = |text: &str, answers: &[&str]| {
        folder.write(FILE, text);
        let mut program = folder.program();
        program.args(QUICK).arg(FILE).args(answers.iter().flat_map(|answer| ["--answer", answer]));
        let printed = repository::printed(&mut program);
        (printed, folder.read(FILE))
    };

    let ((_, out, err), saved) = review(DESIGN, &[ANSWER]);
    assert_eq!(err, "Recorded in links.faultline. Its old text is in links.faultline.bak.\n");
    assert_eq!(folder.read("links.faultline.bak"), DESIGN);
    assert!(!out.contains(TITLE) && !out.contains("--answer"), "{out}");
    assert_eq!(saved, DESIGN.replace("assumed=call", "fallback confirmed=call"));

    let with_action = format!("{DESIGN}at 1s crash clicks1\n")
        .replace("service clicks", "service clicks replicas=2");
    let ((_, out, err), saved) = review(&with_action, &[ANSWER, "clicks.replicas=1"]);
    assert!(err.contains("this review only") && out.contains(ANSWER), "{err}{out}");
    assert_eq!(saved, with_action);

    let ((status, _, err), saved) = review(DESIGN, &[ANSWER, "click.replicas=2"]);
    assert_eq!((status, saved.as_str()), (Some(2), DESIGN));
    assert!(err.contains("did you mean “clicks”?"), "{err}");
}

#[test]
fn the_review_of_a_change_names_the_same_guess() {
    let repository = Repository::changed(FILE, &DESIGN.replace("50ms", "50ms fallback"), DESIGN);
    let (_, comment, _) = repository.review(&["--seeds", "1"]);
    assert!(comment.contains("1 design based on guesses"), "{comment}");
    assert!(comment.contains(&format!("{TITLE}. {RESERVATION}")), "{comment}");
}

#[test]
fn a_review_in_which_nothing_ran_does_not_pass() {
    let idle = DESIGN.replace("load users every 100ms", "load users once at 1h");
    for flags in [&[][..], &["--table"], &["--json"]] {
        let (status, out, err) = printed(&[&["review", "-"], flags].concat(), &idle);
        assert_eq!(status, Some(1), "{out}");
        assert!((err + &out).starts_with("Nothing ran"), "{out}");
    }

    let repository = Repository::changed(FILE, DESIGN, &idle);
    let (status, comment, _) = repository.review(&["--seeds", "1"]);
    assert!(status == Some(2) && comment.contains("Nothing ran"), "{comment}");
}

//! Answers, the modes of calls, and what a new import keeps.

use pattern::editor::{Change, Part};

use super::{answer, carry_over};
use crate::assumptions::Answer;
use crate::editor::{EDITOR, calls, read};

const IMPORTED: &str = "\
load users open 10/s assumed=exists,rate,promise
  do api.get
load admins open 10/s assumed=exists
  do ads.get
service api assumed=replicas,times
  on get: work 2ms; read db via hot; ads.get; publish clicks.seen
service ads
  on get: read db
store db like=postgres assumed=replicas
cache hot
broker clicks
edge admins -> ads assumed=exists
edge api -> db timeout=1s assumed=call,timeout
edge ads -> db assumed=call
edge api -> hot assumed=call
edge api -> ads assumed=exists,call
edge api -> clicks assumed=call
promise users answered within 100ms for 99%";

fn lines(text: &str) -> Vec<&str> {
    text.lines().collect()
}

fn answered(text: &str, answers: &str) -> Result<String, String> {
    answers.split(' ').try_fold(text.to_string(), |text, words| {
        let parsed: Answer = words.parse()?;
        assert_eq!(parsed.to_string(), words);
        Ok(answer(&lines(&text), &parsed)?.join("\n"))
    })
}

#[test]
fn an_answer_sets_its_value_can_be_repeated_and_survives_a_new_import() {
    for (answers, expected) in [
        ("api:ads.call=optional", "edge api -> ads fallback confirmed=exists,call\n"),
        ("api:clicks.call=async", "; send "),
        ("api:hot.call=required", "read hot; read db via hot"),
        ("db.call=optional", "edge ads -> db fallback confirmed=call\n"),
        ("api:db.timeout=none", "edge api -> db assumed=call confirmed=timeout\n"),
        ("api:db.timeout=yes", "timeout=1s assumed=call confirmed=timeout\n"),
        ("api:ads.exists=no", "service ads not-called-by=api\n"),
        ("admins:ads.exists=no", "do api.get\nservice api"),
        ("api.replicas=3", "service api replicas=3 assumed=times confirmed=replicas\n"),
        ("db.replicas=2", "replicas=2 assumed=failover confirmed=replicas\n"),
        ("db.replicas=2 db.failover=automatic", "promote=any election=arbiter confirmed="),
        ("users.rate=200/s", "load users open 200/s assumed=exists,promise confirmed=rate\n"),
        ("users.promise=2s", "answered within 2s for 99%"),
    ] {
        let text = answered(IMPORTED, answers).unwrap();
        assert!(text.contains(expected), "{answers}: {text}");
        assert_eq!(answered(&text, answers).as_ref(), Ok(&text));

        let carried = carry_over(&lines(&text), &lines(IMPORTED)).unwrap();
        assert_eq!((carried.lines.join("\n"), carried.dropped), (text, Vec::new()), "{answers}");
    }
}

#[test]
fn an_import_that_knows_better_drops_an_answer_and_says_so() {
    let earlier = answered(IMPORTED, "api.replicas=3 api:ads.call=optional").unwrap();
    let later = answered(IMPORTED, "api:ads.exists=no").unwrap();
    let later = later.replace("api assumed=replicas,times", "api replicas=5");
    let carried = carry_over(&lines(&earlier), &lines(&later)).unwrap();

    assert_eq!(carried.lines.join("\n"), later);
    assert_eq!(
        carried.dropped[..2],
        [
            "The answer about “replicas” of api is dropped. The import states another value",
            "The answer about “exists” of api -> ads is dropped. api does not call ads",
        ]
    );
}

#[test]
fn a_wrong_answer_gets_a_sentence() {
    for (answers, expected) in [
        ("api", "Write an answer like"),
        ("api.replicas=", "Write an answer like"),
        ("api.replica=2", "replicas"),
        ("apy.replicas=2", "api"),
        ("api.rate=2/s", "api has no aspect “rate”"),
        ("db:api.exists=no", "db does not call api"),
        ("api.call=optional", "No edge to api"),
        ("api:db.call=async", "api needs the response of db"),
        ("api.times=5ms", "only the answer yes"),
    ] {
        let error = answered(IMPORTED, answers).unwrap_err();
        assert!(error.contains(expected), "{answers}: {error}");
    }
}

#[test]
fn an_edit_ends_the_guess_about_its_value_only() {
    let changed = |change| (EDITOR.change)(&lines(IMPORTED), &change).unwrap().join("\n");
    let set = |key: &str, value: &str| {
        let part = Part::Edge("api".into(), "db".into());
        changed(Change::Set { part, key: key.into(), value: value.into(), everywhere: false })
    };
    assert!(set("timeout", "2s").contains("timeout=2s assumed=call confirmed=timeout\n"));
    assert!(set("call", "required").contains("timeout=1s assumed=timeout confirmed=call\n"));
    assert!(!set("retries", "2").contains("confirmed"));

    assert!(changed(Change::Disconnect("api".into(), "ads".into())).contains("not-called-by=api"));
    let promise = Change::Promise("users answered within 100ms for 99%".into(), String::new());
    assert!(changed(promise).contains("confirmed=promise"));
}

#[test]
fn modes_are_read_from_the_steps_and_rewritten_without_loss() {
    // The steps, their mode, another mode, and the steps then, unless that is impossible.
    for (steps, mode, wanted, expected) in [
        ("write db", "required", "async", Some("send write db")),
        ("write db & b.get", "required", "async", Some("send write db; b.get")),
        ("send write db if 5%", "async", "required", Some("write db if 5%")),
        ("try read db else skip", "optional", "required", Some("read db")),
        ("try read db else b.get", "optional", "required", None),
        ("try: read db; b.get", "optional", "required", None),
        ("try read db else fail", "required", "required", Some("try read db else fail")),
        ("x = read db; return x", "required", "async", None),
        ("transaction: write db", "required", "optional", None),
    ] {
        let design =
            |steps| read(&["service a", &format!("  on get: {steps}"), "external b", "store db"]);
        let mut tree = design(steps).unwrap();
        assert_eq!(calls::mode(&tree, "a", "db").unwrap().word(), mode, "{steps}");

        let result = calls::set(&mut tree, "a", "db", calls::parse(wanted).unwrap());
        let expected = expected.map(|steps| crate::text::print(&design(steps).unwrap()));
        assert_eq!(result.ok().map(|()| crate::text::print(&tree)), expected, "{steps}");
    }
}

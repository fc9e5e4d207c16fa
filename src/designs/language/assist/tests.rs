//! Tests of what a text editor is told. In their texts, `|` is the cursor.

use pattern::assist::Completion;
use pattern::editor::Part;

use super::*;

const SHOP: &str = "load users open 20/s
  do api.ask
service api
  on ask: work 5ms; pay.charge; read orders; fact placed
service pay
  on charge: publish events.paid
store orders
broker events
edge users -> api timeout=2s
";

/// A design with every form of the language.
const EVERYTHING: &str = include_str!("../text/tests/everything.txt");

fn at_cursor(text: &str) -> (String, Vec<Completion>) {
    let plain = text.replace('|', "");
    let found = completions(&plain, text.find('|').expect("a cursor"));
    (plain, found)
}

fn labels(text: &str) -> Vec<String> {
    at_cursor(text).1.into_iter().map(|it| it.label).collect()
}

fn accept(text: &str, label: &str) -> String {
    let (mut plain, found) = at_cursor(text);
    let chosen =
        found.iter().find(|it| it.label == label).unwrap_or_else(|| panic!("{label} in {found:?}"));
    plain.replace_range(chosen.range.clone(), &chosen.text);
    plain.insert(chosen.selection.end, '|');
    plain
}

fn errors(text: &str) -> Vec<String> {
    diagnostics(text).into_iter().filter(|it| it.is_error).map(|it| it.message).collect()
}

#[test]
fn each_place_offers_what_belongs_there() {
    for (line, first) in [
        ("ser|", "service"),
        ("service b rep|", "replicas"),
        ("service b replicas=2 rep|", "max-replicas"),
        ("store b mode=ma|", "majority"),
        ("store b outbox=|", "events.paid"),
        ("load b |", "open"),
        ("edge api -> p|", "api -> pay"),
        ("edge api -> pay bre|", "breaker"),
        ("edge api -> pay breaker=|", "50%/20/5s"),
        ("promise placed at|", "placed at most once"),
        ("promise never sold and pl|", "placed"),
        ("service b\n  |", "on"),
        ("service b\n  on ev|", "events.paid"),
        ("service b\n  on x sa|", "saga"),
        ("service b\n  on x: ch|", "pay.charge"),
        ("service b\n  on x: y = read |", "orders"),
        ("service b\n  on x: read orders from r|", "replica"),
        ("service b\n  on x: ord|", "read orders"),
        ("service b\n  on x:\n    fact |", "placed"),
    ] {
        assert_eq!(
            labels(&format!("{SHOP}{line}")).first().map(String::as_str),
            Some(first),
            "{line}"
        );
    }
    for line in
        ["# ser|", "service b label=\"rep|", "service b queue=1|", "service b\n  on x: work 5|"]
    {
        assert_eq!(labels(&format!("{SHOP}{line}")), [""; 0], "{line}");
    }
}

#[test]
fn a_completion_indents_and_keeps_what_follows() {
    assert_eq!(
        accept("service a\n  on x: skip\n  sto|", "store"),
        "service a\n  on x: skip\nstore |"
    );
    assert_eq!(
        accept("service a\n  on x: skip\n  wo|", "work"),
        "service a\n  on x: skip\n    work 5ms|"
    );
    assert_eq!(accept("service a\n  on x: skip;wo|", "work"), "service a\n  on x: skip; work 5ms|");
    assert_eq!(accept("service a wor|kres=3", "workers"), "service a workers|=3");
    assert_eq!(accept("service a wor| queue=3", "workers"), "service a workers=| queue=3");
}

#[test]
fn what_is_declared_makes_the_design_valid() {
    let mut count = 0;
    for typed in [
        "mail",
        "mail.send",
        "pay.refund",
        "read stock",
        "read orders via prices",
        "publish jobs.new",
    ] {
        for step in ["work 5ms", "publish events.paid"] {
            let text = SHOP.replace(step, &format!("{step}; {typed}|"));
            for label in labels(&text).iter().filter(|it| it.starts_with(char::is_uppercase)) {
                assert_eq!(
                    errors(&accept(&text, label).replace('|', "")),
                    [""; 0],
                    "{typed}: {label}"
                );
                count += 1;
            }
        }
    }
    assert_eq!(count, 23);
    let above = accept("service a\n  on x: skip # no\nload b open 1/s\n  do a.y|", "Add y to a");
    assert_eq!(above, "service a\n  on x: skip # no\n  on y: work 5ms|\nload b open 1/s\n  do a.y");
}

#[test]
fn errors_and_warnings_are_at_their_words() {
    let marked = |text: &str| -> Vec<(String, bool)> {
        diagnostics(text).into_iter().map(|it| (text[it.range].to_string(), it.is_error)).collect()
    };
    let wrong = SHOP.replace("20/s", "öfter").replace("read orders", "read order");
    assert_eq!(marked(&wrong), [("öfter".into(), true), ("order".into(), true)]);
    let odd = format!(
        "{SHOP}service mail\n  on events.payed: skip\npromise sold at most once\nedge events -> mail hedge=1s"
    );
    assert_eq!(marked(&odd), ["events.payed", "sold", "hedge"].map(|it| (it.to_string(), false)));
    let unused = format!("{SHOP}service mail\n  on ask: skip");
    assert_eq!(diagnostics(&unused)[0].range.start, unused.len() - "ask: skip".len());
    assert_eq!(marked("# nothing\n"), [(String::new(), true)]);
}

#[test]
fn lines_and_parts_find_each_other() {
    let edge = |from: &str, to: &str| Part::Edge(from.into(), to.into());
    let at = |words| SHOP.find(words).expect("in the text");
    assert_eq!(part_at(SHOP, at("pay.charge")), Some(Part::Block("api".into())));
    assert_eq!(part_at(SHOP, at("timeout")), Some(edge("users", "api")));
    assert_eq!(position_of(SHOP, &Part::Block("orders".into())), Some(at("\nbroker")));
    assert_eq!(position_of(SHOP, &edge("api", "pay")), Some(at("pay.charge")));
    assert_eq!(part_at("service a\npromise x", 12), None);
}

#[test]
fn a_new_line_is_indented_by_its_place() {
    for (text, width) in [
        ("service a|", 2),
        ("store a|", 0),
        ("service a\n  on x:|", 4),
        ("service a\n  on x:\n    if 5%: # some|", 6),
        ("service a\n  on x: skip;| fail", 4),
        ("service a\n  on x: skip\n  |", 0),
        ("service a\n  on x: skip\n  |store", 0),
        ("service a\n  on x:\n    try:\n      skip\n    |fail", 4),
    ] {
        assert_eq!(
            indentation(&text.replace('|', ""), text.find('|').expect("a cursor")).len(),
            width,
            "{text}"
        );
    }
}

#[test]
fn a_line_is_highlighted() {
    let classes = |line: &str| {
        let all = tokens(line).into_iter().map(|it| format!("{}:{}", it.class, &line[it.range]));
        all.collect::<Vec<_>>().join(" ")
    };
    assert_eq!(
        classes("edge a->b budget=10% balance=least # c"),
        "keyword:edge name:a name:b key:budget number:10% key:balance comment:# c"
    );
    assert_eq!(
        classes("  on x: y = read read; a.b"),
        "keyword:on name:x keyword:read name:read name:a.b"
    );
    assert_eq!(
        classes("store s label=\"a # b\""),
        "keyword:store name:s key:label string:\"a # b\""
    );
}

#[test]
fn any_position_of_any_text_gives_ranges_within_it() {
    let odd = "größe → ü=\"é\n\t\u{a0}on é: é.é;→ # ü\nedge\u{a0}é-->é \npromise é\n\nservice é/5%/\"/s\n  do do;;x\u{3000}";
    for line in EVERYTHING.lines().step_by(3).chain(odd.lines()) {
        let text = format!("{SHOP}service z\n  on z:\n{line}");
        let mut end = 0;
        for token in tokens(line) {
            assert!(token.range.start >= end && line.get(token.range.clone()).is_some(), "{line}");
            end = token.range.end;
        }
        assert!(diagnostics(&text).iter().all(|it| text.get(it.range.clone()).is_some()), "{line}");
        for at in text.len() - line.len()..text.len() + 2 {
            let _ = (indentation(&text, at), part_at(&text, at));
            for it in completions(&text, at) {
                let mut changed = text.clone();
                changed.replace_range(it.range, &it.text);
                assert!(changed.get(it.selection).is_some(), "{line} at {at}");
            }
        }
    }
}

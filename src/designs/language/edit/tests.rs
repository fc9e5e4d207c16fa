//! What the rewrites make of steps, and where they leave them alone.

use super::{Alteration, Callee, Edit, Effect, OperationPath, Rewrite, apply};
use crate::text::tree::Kind;

/// The steps of `service s on op` after a rewrite, in a design with two stores, a cache, a broker and a dependency.
fn rewritten(steps: &str, key: &str, value: &str) -> Option<String> {
    let call = |block: &str, name: &str| Callee { block: block.into(), operation: name.into() };
    let rewrites = [
        Rewrite::Transaction { stores: vec!["a".into()] },
        Rewrite::Transaction { stores: vec!["a".into(), "b".into()] },
        Rewrite::Atomic { store: "a".into() },
        Rewrite::Conditional { store: "a".into() },
        Rewrite::Outbox { store: "a".into(), event: call("e", "done") },
        Rewrite::Invalidate { store: "a".into(), cache: "c".into() },
        Rewrite::CallFirst(call("x", "pay")),
        Rewrite::LockOrder,
        Rewrite::Shallow,
    ];
    let rewrite = rewrites.into_iter().find(|rewrite| rewrite.words() == (key, value.into()));
    let path = OperationPath::named(Kind::Service, "s", "op");
    edited(steps, Edit::new(Effect::Rewrite(path, rewrite.unwrap()), String::new()))
}

fn edited(steps: &str, edit: Edit) -> Option<String> {
    let steps: Vec<String> = steps.lines().map(|it| format!("    {it}")).collect();
    let mut lines = vec![
        "load l open 1/s",
        "  do s.op",
        "store a",
        "store b",
        "cache c",
        "broker e",
        "external x",
    ];
    lines.extend(["service s", "  on op:"].into_iter().chain(steps.iter().map(String::as_str)));
    let lines = apply(&lines, &[edit]).ok()?;
    let own = lines.iter().skip_while(|it| *it != "service s").skip(1).map(|it| it.trim());
    Some(own.collect::<Vec<_>>().join(" | "))
}

#[test]
fn steps_are_rewritten_with_their_comments() {
    for (steps, key, value, expected) in [
        (
            "work 1ms\nv = read a  # why\nwrite a v + 1\nx.tell",
            "transaction",
            "a",
            "on op: | work 1ms | transaction: | v = lock a  # why | write a v + 1 | x.tell",
        ),
        ("add a -1\nadd b 1", "transaction", "a b", "on op: | transaction: | add a -1 | add b 1"),
        (
            "add a -1\nfact taken  # why\nadd b 1\nfact given",
            "transaction",
            "a b",
            "on op: | transaction: | add a -1 | add b 1 | fact taken  # why | fact given",
        ),
        ("v = read a  # why\nwrite a v + 1", "atomic", "a", "on op: | add a 1  # why"),
        ("v = read a\nwrite a v", "conditional", "a", "on op: v = read a; write a v if unchanged"),
        (
            "write a\npublish e.done  # why",
            "outbox",
            "a e.done",
            "on op: | write a publish e.done  # why",
        ),
        ("write a[other]", "invalidate", "a c", "on op: write a[other]; invalidate c[other]"),
        ("lock a\nx.pay\nwrite a", "call_first", "x.pay", "on op: x.pay; lock a; write a"),
        (
            "transaction:\n  add b 1\n  add a 1",
            "lock_order",
            "",
            "on op: | transaction: | lock a | lock b | add b 1 | add a 1",
        ),
        ("work 1ms\nread a", "shallow", "", "on op: work 1ms"),
        (
            "transaction: write a; invalidate c",
            "invalidate",
            "a c",
            "on op: | transaction: write a | invalidate c",
        ),
        (
            "write a\ntry publish e.done else skip",
            "outbox",
            "a e.done",
            "on op: write a publish e.done",
        ),
    ] {
        assert_eq!(rewritten(steps, key, value).as_deref(), Some(expected), "{key}");
    }
}

#[test]
fn rewrites_that_would_change_what_an_operation_decides_do_not_apply() {
    for (steps, key, value) in [
        ("v = read a\nif v < 1: reject\nwrite a v - 1", "atomic", "a"),
        ("v = read a[other]\nwrite a v + 1", "atomic", "a"),
        ("write a\npublish e.done if 5%", "outbox", "a e.done"),
        ("v = lock a\nx.pay with v\nwrite a", "call_first", "x.pay"),
        ("v = lock a\nif v < 1: reject\nx.pay\nwrite a", "call_first", "x.pay"),
        ("transaction:\n  add a 1\n  add b 1", "lock_order", ""),
        ("lock a\nlock a[other]\nunlock a", "lock_order", ""),
        ("lock a\nlock a[other]\nwrite b", "lock_order", ""),
        ("v = 1\nlock a[v]\nlock a\nlock a[other]", "lock_order", ""),
        ("v = lock a\nwrite a v + 1", "transaction", "a"),
        ("write a\ninvalidate c", "invalidate", "a c"),
    ] {
        assert_eq!(rewritten(steps, key, value), None, "{key}: {steps}");
    }
}

#[test]
fn an_alteration_takes_away_one_thing_and_leaves_the_rest() {
    for (steps, alteration, expected) in [
        (
            "repeat 30: work 1ms; v = read a",
            Alteration::SingleCall("a".into()),
            Some("on op: | repeat 1: | work 1ms | v = read a | repeat 29: | work 1ms | v = 0"),
        ),
        (
            "x.one & x.two & read a\nx.three",
            Alteration::SingleCall("x".into()),
            Some("on op: x.one & read a; skip"),
        ),
        ("x.one\nread a\nread a", Alteration::SingleCall("x".into()), None),
        ("fail if 5%\nreject if 1%", Alteration::NoFail, Some("on op: skip if 5%; reject if 1%")),
        (
            "transaction:\n  lock table b\n  v = lock a\n  write a v if unchanged",
            Alteration::NoLocks,
            Some("on op: skip; v = read a from primary; write a v"),
        ),
        ("scan a", Alteration::SingleCall("a".into()), Some("on op: read a")),
        ("write a", Alteration::NoLocks, None),
    ] {
        let effect = Effect::Alter { kind: Kind::Service, block: "s".into(), alteration };
        let altered = edited(steps, Edit::new(effect, String::new()));
        assert_eq!(altered.as_deref(), expected, "{steps}");
    }
}

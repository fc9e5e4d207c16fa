//! What is accepted, and its canonical form.

use super::{CHECKOUT, EVERYTHING, canonical, errors};
use crate::text::tree::{Kind, Position};
use crate::text::{STATEMENTS, tables, values};

/// Each line is a text, ` ⟹ ` and its canonical form, both after a prefix. `⏎` is a line end.
#[track_caller]
fn same(prefix: &str, cases: &str) {
    for case in cases.lines().map(str::trim_start).filter(|it| !it.is_empty()) {
        let (text, expected) = case.split_once(" ⟹").expect("two texts");
        let [text, expected] =
            [text, expected.trim_start()].map(|it| format!("{prefix}{it}").replace('⏎', "\n"));
        assert_eq!(canonical(&text), expected, "{text}");
    }
}

#[test]
fn each_form_is_written_as_it_is_read() {
    assert_eq!(canonical(EVERYTHING), EVERYTHING.trim_end());
}

#[test]
fn the_example_loses_only_its_defaults_and_spaces() {
    let shorter = [" drain=10s", " isolation=read-committed", " commit=after"];
    let expected = shorter.iter().fold(CHECKOUT.to_string(), |text, gone| text.replace(gone, ""));
    let expected = expected.replace("10               #", "10  #").replace(")       #", ")  #");
    assert_eq!(canonical(CHECKOUT), expected);
}

#[test]
fn statements_have_one_order_and_one_keyword() {
    same("", "
        promise a at most once⏎edge a>b retry=1⏎db b⏎distance x -> y latency=1ms⏎region x ⟹ region x⏎distance x y 1ms⏎store b⏎edge a -> b retries=1⏎promise a at most once
        database orders_db; ⟹ store orders_db
        queue s3 ⟹ broker s3
        topic api-v2 ⟹ broker api-v2
        service PaymentService: threads=2 ⟹ service PaymentService workers=2
        edge a→b, retries=1 ⟹ edge a -> b retries=1
        edge a-b->c: retries=1 ⟹ edge a-b -> c retries=1
        edge a > b ⟹
        edge a>b retry=2 hedge=1s⏎edge b>a retry=1⏎edge a>b retry=0 timeout=1s ⟹ edge a -> b timeout=1s hedge=1s⏎edge b -> a retries=1
    ");
}

#[test]
fn quantities_are_accepted_as_people_type_them() {
    same(
        "load u ",
        "
        80/s ⟹ open 80/s
        open 80rps ⟹ open 80/s
        80 req/s ⟹ open 80/s
        80 requests per second ⟹ open 80/s
        open 1.5k/s ⟹ open 1500/s
        open 120/min ⟹ open 2/s
        open 80 rpm ⟹ open 80/min
        open 3600/h keys=1M ⟹ open 1/s keys=1000000
        open 1/s keys=zipf( 100_000 ) hot=50 % ⟹ open 1/s keys=zipf(100000) hot=50%
        open 1/s ramp = 5k/s over 2 minutes keys=1k ⟹ open 1/s ramp=5000/s over 2min
        every 100 ms ⟹ every 100ms
        every 5m ⟹ every 5min
        every 1min ⟹ every 60s
        every 1.5h ⟹ every 90min
        every 7200 seconds ⟹ every 2h
        every 0.1ms ⟹ every 100us
        closed 50 users think=0ms ⟹ closed 50
        closed 1 think=2-5ms ⟹ closed 1 think=2..5ms
        closed 1 think=2ms .. 5ms ⟹ closed 1 think=2..5ms
        closed 1 think=5ms..1s ⟹ closed 1 think=5ms..1s
        closed 1 think=5..5ms ⟹ closed 1 think=5ms
        once ⟹ once at 0ms
    ",
    );
}

#[test]
fn settings_are_accepted_as_people_type_them() {
    same(
        "edge a -> b ",
        "
        timeout: 800 ms, retries=2; ⟹ timeout=800ms retries=2
        retry = 2\ttimeout\u{a0}800ms ⟹ timeout=800ms retries=2
        pool_timeout=1s Balance=two_choices ⟹ pool-timeout=1s balance=two-choices
        breaker=50%/20 backoff=full(50ms..1s) ⟹ breaker=50%/20/5s
        backoff=100ms ⟹ backoff=fixed(100ms)
        backoff=exponential ⟹ backoff=exponential(50ms..1s)
        idempotent=false fallback=ON ⟹ fallback
        idempotent: yes, fallback off ⟹ idempotent
        idempotent= retry=1 key-ttl=1d ⟹ retries=1 idempotent
    ",
    );
    same(
        "",
        "
        external e p99=80ms, p50=10ms errors=0% ⟹ external e latency p50=10ms p99=80ms
        cache c latency=p50=1ms p99=2ms lifetime=1h ⟹ cache c ttl=1h latency p50=1ms p99=2ms
        store s read=p50: 2ms p99: 2ms connections=5 ⟹ store s read=2ms workers=5
        service s regions=a, b, async ⟹ service s async region=a,b
        service s zone=a,async,pods=2 ⟹ service s replicas=2 zone=a,async
        service s autoscale=3-12 at 70 % start=45s ⟹ service s autoscale=3..12 at 70% start=45s
        service s label=“a b” ⟹ service s label=\"a b\"
        service s label=„Lager # 2“ # why ⟹ service s label=\"Lager # 2\"  # why
        service s workers=1.000 queue=2.048 ⟹ service s workers=1000 queue=2048
        cache c size=1.000.000 ttl=1.500s ⟹ cache c ttl=1.5s size=1000000
        service s workers=1.500k ⟹ service s workers=1500
        accept single-node/db “An hour is fine” ⟹ accept single-node/db \"An hour is fine\"
        comment single-node/db „See # 4“ ⟹ comment single-node/db \"See # 4\"
        service s label=C#7 ⟹ service s label=\"C#7\"
    ",
    );
}

#[test]
fn each_default_can_be_written_and_is_left_out() {
    let kinds = [
        Kind::Load,
        Kind::Service,
        Kind::External,
        Kind::Balancer,
        Kind::Store,
        Kind::Cache,
        Kind::Broker,
    ];
    let arrivals = |kind: Kind| if kind.is_load() { " closed 1" } else { "" };
    let blocks = kinds.map(|it| (format!("{} a{} _", it.keyword(), arrivals(it)), tables::of(it)));
    let others = [
        ("edge a>b _", tables::EDGE),
        ("region a _", tables::REGION),
        ("service a\non b _: skip", tables::OPERATION),
    ];
    for (text, table) in blocks.into_iter().chain(others.map(|it| (it.0.to_string(), it.1))) {
        for spec in table.iter().filter(|it| !it.about.default.is_empty()) {
            let value = values::parse(spec.syntax, spec.about.default, Position::default());
            assert_eq!(
                value.map(|it| values::print(spec.syntax, &it)).as_deref(),
                Ok(spec.about.default)
            );
            for key in [spec.about.key].iter().chain(spec.aliases) {
                let written = text.replace('_', &format!("{key}={}", spec.about.default));
                assert_eq!(canonical(&written), canonical(&text.replace('_', "")));
            }
        }
    }
}

#[test]
fn steps_are_accepted_as_people_type_them() {
    same("store s\ncache c\nbroker e\nexternal x\nservice a\n  on go", "
        :work 5 ms;; sleep 1s; ⟹ : work 5ms; wait 1s
        :⏎\twork 5ms⏎\t  scatter b.c ⟹ : work 5ms; broadcast b.c
        : s.read; s.write; s.lock; c.get; c.put; a.get ⟹ : read s; write s; lock s; read c; write c; a.get
        : read x; write a; e.sent; publish a.go ⟹ : x.read; write a; publish e.sent; a.go
        : a.b undo a.c via c for 5 % ⟹ : a.b via c undo a.c for 5%
        : via c a.b&a.c ⟹ : a.b & a.c via c
        : v=read s; write s v-10+1k; fact f +1; fact g +2 ⟹ : v = read s; write s v + 990; fact f; fact g 2
        : write s fact f publish e.p through c if unchanged ⟹ : write s if unchanged through c fact f publish e.p
        : write s through c = 5; lock s exclusive ⟹ : write s 5 through c; lock s
        : fail if a ≥ 1; fail if a==1; fail if a≠-b; fail if 1 ≤ a ⟹ : fail if a >= 1; fail if a = 1; fail if a != -b; fail if 1 <= a
    ");
    same(
        "service a\n  on go ",
        "
        saga⏎    skip ⟹ saga: skip
        durable, p50=1ms p99=2ms: skip ⟹ saga latency p50=1ms p99=2ms: skip
    ",
    );
}

/// The steps of an operation with these lines, each in its line, without their first four spaces.
#[track_caller]
fn nested(text: &str) -> String {
    let printed = canonical(&format!("service a\n  on go:{text}"));
    printed.lines().skip(2).map(|it| &it[4..]).collect::<Vec<_>>().join("\n")
}

#[test]
fn bodies_end_where_they_seem_to() {
    for (text, expected) in [
        (
            "b = read a; if b < 10: fail; write a b - 10",
            "b = read a\nif b < 10: fail\nwrite a b - 10",
        ),
        ("if 5%: fail if 1%; a.b", "if 5%:\n  fail if 1%\n  a.b"),
        ("if 5%: a.b; else: a.c; a.d", "if 5%: a.b\nelse:\n  a.c\n  a.d"),
        (
            "if 5%: return; else if 6%: a.b else a.c; a.d",
            "if 5%: return\nelse if 6%: a.b\nelse: a.c\na.d",
        ),
        ("if 5%: if 6%: a.b else a.c", "if 5%:\n  if 6%: a.b\n  else: a.c"),
        ("try a.b else skip; a.c", "try a.b else skip\na.c"),
        ("try a.b else try a.c else fail", "try: a.b\nelse:\n  try a.c else fail"),
        ("if b > 1 then a.b; repeat 3 times a.c", "if b > 1:\n  a.b\n  repeat 3: a.c"),
        (
            "transaction: b = read a; if b < 1: reject; write a",
            "transaction:\n  b = read a\n  if b < 1: reject\n  write a",
        ),
        (" transaction snapshot\n    a.b\n    a.c", "transaction snapshot:\n  a.b\n  a.c"),
        (" if 5%: a.b\n    else: a.c\n    a.d", "if 5%: a.b\nelse: a.c\na.d"),
        ("\n   if 5%:\n    if 6%: a.b\n   else:\n    a.c", "if 5%:\n  if 6%: a.b\nelse: a.c"),
        ("\n\tif 5%: a.b\n\t\ta.c\n\n\ta.d", "if 5%:\n  a.b\n  a.c\na.d"),
        ("\n    if 5%:\n\t\ta.b\n\t\ta.c\n    a.d", "if 5%:\n  a.b\n  a.c\na.d"),
        ("\n     if 5%: a.b\n   a.c\n       a.d", "if 5%: a.b\na.c\na.d"),
        ("\n    if 5%: a.b\n    else:\n      if 6%: a.c", "if 5%: a.b\nelse if 6%: a.c"),
    ] {
        assert_eq!(nested(text), expected, "{text}");
    }
}

#[test]
fn an_operation_has_one_line_while_it_fits() {
    let lines = |name: usize| {
        canonical(&format!("service a\non go: skip; {}.{}", "a".repeat(50), "b".repeat(name)))
    };
    assert_eq!(lines(54).lines().map(str::len).collect::<Vec<_>>(), [9, 120]);
    assert_eq!(lines(55).lines().count(), 4);
}

#[test]
fn keywords_can_be_names() {
    let text = "\
load load open 1/s
  do service.on; else.if; send.send; via.undo
service service
  on on: read read; write if if 5%; lock table; lock table shared; lock table table; fact fact; fact if for 5%
  on else:
    cache = read cache via via
    try lock table else fact else
    try = wait.key
    queue.add with try
promise exactly exactly once
promise never at most once
promise never and and never
promise recovers => within within 1s
promise lag answered within 1s for 99%";
    assert_eq!(canonical(text), text);
}

#[test]
fn promises_are_accepted_as_people_type_them() {
    same(
        "promise ",
        "
        a ⇒ b within 5 s; ⟹ a => b within 5s
        a->b within 5s ⟹ a => b within 5s
        a leads to b within 5s ⟹ a => b within 5s
        a == b within 1m ⟹ a = b within 60s
        p99.9 of users <= 300ms ⟹ p99.9 of users < 300ms
        p999 latency of users below 1s ⟹ p99.9 of users < 1s
        users p50 ≤ 1s ⟹ p50 of users < 1s
        users succeed for 99.9% ⟹ 99.9% of users succeed
        availability of users >= 99 % over 10s ⟹ 99% of users succeed over 10s
        99% of users are answered in 2s ⟹ users answered within 2s for 99%
        no lost updates in x ⟹ no lost update in x
        read your writes from x ⟹ own writes are read from x
        x ≥ 1k ⟹ x >= 1000
        x is never negative ⟹ x >= 0
        the sum of a, b + c stays constant ⟹ sum of a and b and c is constant
        mailed in order ⟹ mailed in order for each key
        queue of api <= 50 ⟹ queue of api < 51
        lag of events < 5 min ⟹ lag of events < 5min
    ",
    );
}

#[test]
fn comments_stay_with_their_statements_and_steps() {
    let text = "\
## Loads
#
#   indented
load users open 1/s  # first
  # above do
  do a.go; skip  # after do
service a label=\"No # comment\"  # a \"quoted\" one
  on go:  # head
    # above if
    if 5%: fail  # after if
    # above else
    else if 6%:  # after else
      skip  # inside
    else:
      # last
      a.b
    try a.b else skip  # after try
edge a -> b  # nothing but this
# above the promise
promise a at most once  #
# the end";
    assert_eq!(canonical(text), text);
    assert_eq!(nested("\n   a.b; a.c #x"), "a.b\na.c  # x");
    assert_eq!(
        nested("\n   if 5%: a.b\n   # x\n   else: # y\n    a.c"),
        "if 5%: a.b\nelse:\n  # x\n  # y\n  a.c"
    );
    same(
        "",
        "
        # 1⏎edge a>b # 2⏎# 3⏎edge a>b # 4 ⟹ # 1⏎# 2⏎# 3⏎edge a -> b  # 4
        # 1⏎promise a >= 0⏎# 2⏎store a ⟹ # 2⏎store a⏎# 1⏎promise a >= 0
    ",
    );
}

#[test]
fn the_examples_of_statements_can_be_read() {
    let examples: Vec<&str> = STATEMENTS.iter().map(|it| it.example).collect();
    assert_eq!(errors(&examples.join("\n")), []);
}

//! Generated traces whose times are known, and the formats in which tools write spans.

use kernel::ids::Seed;
use kernel::rng::{Purpose, Rng};
use kernel::span::SpanStatus;
use kernel::time::{Duration, Time};

use super::{assert_has, parsed};
use crate::{Imported, import};

/// Writes spans, one object for each service and request.
struct Shop {
    rng: Rng,
    text: String,
    spans: u32,
}

impl Shop {
    fn new(seed: u64) -> Shop {
        Shop { rng: Rng::stream(Seed(seed), Purpose::Faults), text: String::new(), spans: 0 }
    }

    fn draw(&mut self, delay: &str) -> u64 {
        delay.parse::<language::quantity::Delay>().expect("a delay").draw(&mut self.rng).0
    }

    /// Writes a span, and returns its id. Times are in microseconds.
    fn span(
        &mut self,
        (trace, parent): (u32, u32),
        service: &str,
        (name, kind): (&str, u8),
        (start, end): (u64, u64),
        attributes: &[(&str, &str)],
    ) -> u32 {
        self.spans += 1;
        let id = self.spans;
        let parent = if parent == 0 { String::new() } else { format!("{parent:016x}") };
        // Some exporters write times as numbers.
        let quote = if id.is_multiple_of(2) { "\"" } else { "" };
        self.text += &format!(
            "{{\"resourceSpans\":[{{\"resource\":{{\"attributes\":[{{\"key\":\"service.name\",\"value\":\
             {{\"stringValue\":\"{service}\"}}}}]}},\"scopeSpans\":[{{\"scope\":{{\"name\":\"http\"}},\"spans\":[\
             {{\"traceId\":\"{trace:032x}\",\"spanId\":\"{id:016x}\",\"parentSpanId\":\"{parent}\",\
             \"name\":\"{name}\",\"kind\":{kind},\"startTimeUnixNano\":{quote}17{start:014}000{quote},\
             \"endTimeUnixNano\":{quote}17{end:014}000{quote},\"attributes\":[{}],\"status\":{{}},\
             \"flags\":1.5}}]}}]}}]}}\n",
            super::spans::attributes(attributes.iter().copied())
        );
        id
    }

    /// A request: the API works, asks two services at the same time, and then writes an order.
    fn request(&mut self, trace: u32, start: u64) {
        let work = self.draw("2..9ms");
        let (price, stock, write) = (self.draw("exp(12ms)"), self.draw("20ms~"), self.draw("5ms"));
        let called = start + work;
        let answered = called + price.max(stock) + 1_000;
        let end = answered + write + 1_000;
        let api = self.span((trace, 0), "api", ("POST /api/v1/orders", 2), (start, end), &[]);
        for (service, took, name) in [
            ("price-service", price, "shop.Prices/GetQuote"),
            ("stock-service", stock, "shop.Stock/Reserve"),
        ] {
            let whole = (called, called + took + 1_000);
            let call = self.span((trace, api), "api", (name, 3), whole, &[]);
            let inside = (called + 500, called + 500 + took);
            self.span((trace, call), service, (name, 2), inside, &[]);
        }
        let database = [
            ("db.system", "postgresql"),
            ("db.name", "orders"),
            ("db.statement", "INSERT INTO orders"),
        ];
        self.span((trace, api), "api", ("INSERT orders", 3), (answered, end), &database);
        let topic =
            [("messaging.system", "kafka"), ("messaging.destination.name", "orders-placed")];
        let sent =
            self.span((trace, api), "api", ("orders-placed publish", 4), (end - 100, end), &topic);
        let received = (end + 2_000, end + 2_000 + self.draw("30ms"));
        self.span((trace, sent), "mailer", ("orders-placed process", 5), received, &topic);
    }
}

fn shop(requests: u32) -> String {
    let mut shop = Shop::new(3);
    for request in 0..requests {
        shop.request(request + 1, 50_000 * u64::from(request));
    }
    shop.text
}

#[test]
fn a_trace_gives_calls_in_their_order_and_times() {
    let imported = import(&shop(1_500)).expect("it is a trace");
    let text = &imported.scenario;
    parsed(&imported.scenario);
    let lines = [
        "load users open 20/s",
        "  do api.post-orders",
        "& ",
        "write orders",
        "publish kafka.orders-placed",
        "  on kafka.orders-placed: work 30ms",
        "  on get-quote: work exp(12ms)",
        "  on reserve: work 20ms~",
        "store orders",
        "broker kafka",
    ];
    assert_has(text, &lines);
    assert_medians_agree(&imported);
    assert_eq!(imported.remarks, [""; 0]);
    // What was measured is beside what was made of it: of random times, in two digits.
    let api = text.lines().find(|line| line.starts_with("service api ")).expect("it has spans");
    let times = api
        .split(' ')
        .find_map(|word| word.strip_prefix("measured=")?.split_once("ms/"))
        .expect(api);
    let (median, high) = (times.0.parse::<u32>(), times.1.trim_end_matches("ms").parse::<u32>());
    assert!(
        (25..45).contains(&median.expect(api)) && (45..90).contains(&high.expect(api)),
        "{api}"
    );
}

/// Runs a design, and compares the median of each service with its `measured=`.
fn assert_medians_agree(imported: &Imported) {
    let text = &imported.scenario;
    // A run has spans of five requests a second, too few for a median unless each is a sum of many calls.
    let (seeds, seconds) = if text.contains("repeat") { (1, 10) } else { (5, 30) };
    let mut latencies = Vec::new();
    for seed in 1..=seeds {
        let scenario = text.replace("\nseed 1\n", &format!("\nseed {seed}\n"));
        let mut sim = parsed(&scenario).start().expect("it starts");
        sim.seek(Time(seconds * 1_000_000)).expect("it runs");
        let at = |record: kernel::ids::RecordId| sim.records()[record.index()].at;
        for span in sim.spans().iter() {
            let role = sim.info().roles[usize::from(sim.roles()[span.node.index()])].name;
            let closed = span.closed.filter(|it| it.1 != SpanStatus::Error);
            latencies
                .extend(closed.map(|it| (role.to_string(), at(it.0).since(at(span.opened)).0)));
        }
    }
    let mut compared = 0;
    for line in text.lines().filter(|it| it.starts_with("service ")) {
        let name = line.split(' ').nth(1).expect("a name");
        let measured = line.split("measured=").nth(1).and_then(|it| it.split(['/', ' ']).next());
        let Duration(measured) = measured.expect(line).parse().expect(line);
        let mut times: Vec<u64> =
            latencies.iter().filter(|it| it.0 == name).map(|it| it.1).collect();
        times.sort_unstable();
        let median = times[times.len() / 2];
        assert!(median.abs_diff(measured) <= measured / 5, "{name} takes {median} us\n{text}");
        compared += 1;
    }
    assert!(compared > 0, "{text}");
}

/// A call: the callee, its latency, and when it starts after the previous one has ended, or else with it.
type Planned = (&'static str, &'static str, bool);

/// Imports 200 requests of the service `web`, each with the calls that `plan` gives for its number.
fn generated(plan: fn(u32) -> Vec<Planned>) -> Imported {
    let mut shop = Shop::new(4);
    for trace in 1..=200 {
        let start = 100_000 * u64::from(trace);
        let (mut from, mut end, mut calls) = (start, start + shop.draw("2..4ms"), Vec::new());
        for (callee, delay, is_next) in plan(trace) {
            from = if is_next { end } else { from };
            let to = from + shop.draw(delay) + 400;
            end = if callee == "mail" { end } else { end.max(to) };
            calls.push((callee, from, to));
        }
        let web = shop.span((trace, 0), "web", ("GET /", 2), (start, end), &[]);
        for (callee, from, to) in calls {
            let database = [("db.system", "mysql")];
            let attributes = if callee == "db" { &database[..] } else { &[] };
            let call = shop.span((trace, web), "web", ("GET", 3), (from, to), attributes);
            if callee != "db" {
                shop.span((trace, call), callee, ("GET /", 2), (from + 200, to - 200), &[]);
            }
        }
    }
    import(&shop.text).expect("it is a trace")
}

#[test]
fn medians_agree_for_many_shapes() {
    type Shape = (fn(u32) -> Vec<Planned>, &'static str);
    let shapes: [Shape; 8] = [
        (|_| vec![("db", "3ms~", true); 40], "repeat 40: read mysql"),
        (|nth| vec![("db", "5ms", true); 5 + nth as usize % 21], "repeat 1"),
        (|_| [("a", "4ms", true), ("b", "exp(3ms)", true)].repeat(50), "repeat 50: a.get"),
        (|_| (0..12).map(|it| ("a", "20..30ms", it % 3 == 0)).collect(), "a.get & a.get & a.get"),
        (|_| vec![("mail", "800ms~", true)], "send mail.get"),
        (|nth| vec![if nth % 4 == 0 { ("a", "90ms", true) } else { ("b", "9ms~", true) }], "else"),
        (
            |nth| [("a", "50ms", true), ("db", "60ms", true)].repeat(usize::from(nth % 3 == 0)),
            "get-2",
        ),
        (|_| vec![("a", "p50=10ms p99=200ms", true), ("b", "exp(20ms)", false)], " & "),
    ];
    for (plan, wanted) in shapes {
        let imported = generated(plan);
        assert!(imported.scenario.contains(wanted), "{wanted}\n{}", imported.scenario);
        assert_medians_agree(&imported);
    }
}

#[test]
fn wrappers_and_duplicates_change_nothing() {
    let lines = shop(1);
    let wrapped =
        |open: &str| -> String { lines.lines().map(|it| format!("{{\"{open}\":{it}}}")).collect() };
    let plain = import(&lines).expect("it is a trace");
    for text in [
        wrapped("result"),
        wrapped("trace"),
        lines
            .replace("resourceSpans", "batches")
            .replace("scopeSpans", "instrumentationLibrarySpans"),
        lines.replace("\"kind\":2", "\"kind\":\"SPAN_KIND_SERVER\""),
        lines.replace("\"parentSpanId\":\"0000000000000001\"", "\"parentSpanId\":\"AAAAAAAAAAE=\""),
        lines.repeat(2),
    ] {
        assert_eq!(import(&text).as_ref(), Ok(&plain), "{text}");
    }
    let cut = import(&format!("{lines}{}", &lines[..70])).expect("the other lines are complete");
    assert_eq!(cut.scenario, plain.scenario);
    assert_eq!(import(&format!("{lines}{}\n", &lines[..70])).as_ref(), Ok(&cut));
    assert!(cut.remarks[0].contains("cut off in line 9"), "{:?}", cut.remarks);
}

#[test]
fn zipkin_shares_an_id_between_client_and_server() {
    let text = zipkin(&[
        (1, 0, "SERVER", "web", [1, 30], ""),
        (2, 1, "CLIENT", "web", [2, 22], ""),
        (2, 1, "SERVER", "cart", [3, 20], r#","shared":true"#),
        (3, 2, "CLIENT", "cart", [4, 9], r#","remoteEndpoint":{"serviceName":"mysql"}"#),
    ]);
    assert_has(&text, &["work 8ms; cart.get", "work 11ms; read mysql"]);
}

#[test]
fn errors_are_tolerated_or_retried_as_in_the_trace() {
    let mut shop = Shop::new(4);
    for trace in 1..=100 {
        let start = 100_000 * u64::from(trace);
        let web = shop.span((trace, 0), "web", ("GET /", 2), (start, start + 40_000), &[]);
        let fails = trace % 10 == 0;
        let calls = [("ads", fails), ("pay", fails), ("pay", false)];
        for (nth, (peer, failed)) in (0..).zip(&calls[..2 + usize::from(fails)]) {
            let attributes = [
                ("peer.service", *peer),
                ("http.status_code", if *failed { "503" } else { "200" }),
            ];
            let from = start + 10_000 * nth;
            shop.span((trace, web), "web", ("GET", 3), (from, from + 9_000), &attributes);
        }
    }
    let imported = import(&shop.text).expect("it is a trace");
    assert_has(&imported.scenario, &["try ads.call", "errors=10%", "retries=1"]);
    assert_medians_agree(&imported);
}

#[test]
fn a_pool_keeps_its_width_and_all_its_calls() {
    let mut shop = Shop::new(4);
    for trace in 1..=50 {
        let start = 100_000 * u64::from(trace);
        let (mut free, mut calls) = ([start + 100_000; 3], Vec::new());
        for _ in 0..10 {
            let to = free[0] + shop.draw("30..70ms");
            calls.push((free[0], to));
            free[0] = to + 100;
            free.sort_unstable();
        }
        let web = shop.span((trace, 0), "web", ("GET /", 2), (start, free[2]), &[]);
        for times in calls {
            shop.span((trace, web), "web", ("GET", 3), times, &[("peer.service", "maps")]);
        }
    }
    let imported = import(&shop.text).expect("it is a trace");
    let text = &imported.scenario;
    assert_has(text, &["repeat 3: maps.call & maps.call & maps.call  # guess: in rounds"]);
    assert!(text.matches("maps.call").count() == 4 && !text.contains(" if "), "{text}");
    assert_medians_agree(&imported);
}

/// A span: id, parent, kind, service, start and duration in milliseconds (0 for none), and other fields.
type ZipkinSpan<'a> = (u32, u32, &'a str, &'a str, [u32; 2], &'a str);

/// The design and the remarks of some spans.
fn zipkin(spans: &[ZipkinSpan]) -> String {
    let spans = spans.iter().map(|(id, parent, kind, service, [start, took], more)| {
        let duration = if *took > 0 { format!(r#","duration":{took}000"#) } else { String::new() };
        format!(
            r#"{{"traceId":"a","id":"{id}","parentId":"{parent}","kind":"{kind}","name":"get",
            "timestamp":1{start:06}000{duration},"localEndpoint":{{"serviceName":"{service}"}}{more}}}"#
        )
    });
    let text = format!("[[{}]]", spans.collect::<Vec<_>>().join(","));
    let imported = import(&text).expect("it is a trace");
    parsed(&imported.scenario);
    imported.scenario + &imported.remarks.join("\n")
}

#[test]
fn a_peer_with_the_name_of_its_caller_is_a_store_or_gets_a_remark() {
    let with = |tags: &str| {
        let more = format!(r#","remoteEndpoint":{{"serviceName":"cart"}},"tags":{{{tags}}}"#);
        zipkin(&[(1, 0, "SERVER", "cart", [0, 9], ""), (2, 1, "CLIENT", "cart", [1, 5], &more)])
    };
    for tags in [r#""cassandra.query":"DELETE FROM carts""#, r#""mongodb.command":"insert""#] {
        assert!(with(tags).contains("write cart-store"), "{}", with(tags));
    }
    assert!(with("").contains("cannot call itself"), "{}", with(""));
}

#[test]
fn parts_of_spans_are_no_service_and_a_missing_duration_gets_a_remark() {
    let text = zipkin(&[
        (1, 0, "SERVER", "web", [0, 30], ""),
        (2, 1, "", "", [3, 0], ""),
        (2, 1, "CLIENT", "web", [2, 0], ""),
        (2, 1, "CLIENT", "web", [2, 10], ""),
        (2, 1, "SERVER", "cart", [3, 8], ""),
        (3, 1, "CLIENT", "web", [20, 0], r#","remoteEndpoint":{"serviceName":"ads"}"#),
    ]);
    assert_has(&text, &["cart.get; ads.call", "!unnamed", "ends before the requests do: ads\n"]);
}

#[test]
fn events_that_only_cause_each_other_get_a_load() {
    let topic = r#","remoteEndpoint":{"serviceName":"kafka"},"tags":{"kafka.topic":"jobs"}"#;
    let text = zipkin(&[
        (1, 0, "CONSUMER", "planner", [0, 9], topic),
        (2, 1, "PRODUCER", "planner", [5, 1], topic),
        (3, 2, "CONSUMER", "audit", [8, 1], topic),
        (4, 3, "", "audit", [9, 4], r#","tags":{"error":""}"#),
    ]);
    assert_has(&text, &["do publish kafka.jobs", "audit failed in 1 of 1 requests"]);
}

#[test]
fn what_a_median_or_the_network_latency_hides_is_named() {
    let ads = r#","remoteEndpoint":{"serviceName":"ads"}"#;
    let mut spans =
        vec![(1, 0, "SERVER", "web", [0, 20], ""), (2, 1, "CLIENT", "web", [1, 2], ads)];
    spans.push((3, 0, "SERVER", "web", [100, 90], ""));
    spans.extend((0..5).map(|nth| (4 + nth, 3, "CLIENT", "web", [101 + 3 * nth, 2], ads)));
    assert_has(&zipkin(&spans), &["the slowest takes 90ms", "their mean in the trace is about 3"]);
    let text = zipkin(&[
        (1, 0, "SERVER", "web", [0, 100], ""),
        (2, 1, "CLIENT", "web", [1, 90], ""),
        (2, 1, "SERVER", "cart", [40, 10], ""),
    ]);
    assert!(text.contains("slower connections count as work of: web"), "{text}");
}

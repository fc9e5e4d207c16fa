//! Traces with the gaps and oddities of real ones: missing parents and kinds, queues, retries and samples.

use super::{imported, parsed};
use crate::Options;

/// OTLP for the spans of a trace. Each line has an id, the parent's, a service, a name, a kind, the start and the end
/// in microseconds, and attributes; `link=` is a link, and `@` marks an attribute of the resource.
fn trace(number: u64, lines: &str) -> String {
    let span = |line: &str| {
        let words: Vec<&str> = line.split_whitespace().collect();
        let [id, parent, service, name, kind, start, end] = words[..7] else { panic!("{line}") };
        let time = |it: &str| (100_000 * number + it.parse::<u64>().expect(line) + 1) * 1_000;
        let pairs = words[7..].iter().filter_map(|it| it.split_once('='));
        let resource =
            pairs.clone().filter_map(|(key, value)| Some((key.strip_prefix('@')?, value)));
        let resource = resource.chain([("service.name", service.trim_matches('-'))]);
        // A link within a trace need not name it.
        let own = if number.is_multiple_of(2) { String::new() } else { format!("f{number}") };
        let links = pairs.clone().filter(|it| it.0 == "link");
        let links = links.map(|it| format!(r#"{{"traceId":"{own}","spanId":"{}"}}"#, it.1));
        format!(
            r#"{{"resourceSpans":[{{"resource":{{"attributes":[{}]}},"scopeSpans":[{{"spans":[{{"traceId":"f{number}",
            "spanId":"{id}","parentSpanId":"{parent}","name":"{name}","kind":{kind},"links":[{}],
            "startTimeUnixNano":{},"endTimeUnixNano":{},"attributes":[{}]}}]}}]}}]}}"#,
            attributes(resource),
            Vec::from_iter(links).join(","),
            time(start),
            time(end),
            attributes(pairs.filter(|it| !it.0.starts_with('@')))
        )
    };
    lines.lines().map(span).collect::<Vec<_>>().join("\n") + "\n"
}

pub fn attributes<'a>(pairs: impl Iterator<Item = (&'a str, &'a str)>) -> String {
    let pair = |(key, value)| format!(r#"{{"key":"{key}","value":{{"stringValue":"{value}"}}}}"#);
    Vec::from_iter(pairs.map(pair)).join(",")
}

/// Ten traces a second.
pub fn traces(count: u64, lines: impl Fn(u64) -> String) -> String {
    (0..count).map(|it| trace(it, &lines(it))).collect()
}

/// Checks that the remarks and the design of some files have each phrase, except those that begin with `!`.
#[track_caller]
fn assert_gives(texts: &[String], phrases: &[&str]) {
    let texts = Vec::from_iter(texts.iter().map(String::as_str));
    let report = imported(&texts, &Options::default()).expect("they are traces");
    super::assert_phrases(&report, phrases);
    parsed(&report.scenario);
}

#[test]
fn a_span_behind_a_proxy_without_spans_belongs_to_the_call_around_it() {
    let lines = "1 0 web home 2 0 30000
                 2 1 web get 3 1000 25000 server.address=10.0.0.7
                 4 3 cart get 2 2000 24000
                 6 5 cart check 1 3000 4000";
    assert_gives(&[trace(0, lines)], &["; cart.get", "guessed from the times", "!host", "!check"]);
}

#[test]
fn the_pieces_of_one_trace_give_neither_a_rate_nor_parents_to_each_other() {
    let lines: String = (1..9).map(|it| format!("{it} ff s{it} get 2 {it}00 9000\n")).collect();
    assert_gives(&[trace(0, &lines)], &["too few requests", "requests begin there", "!edge s1"]);
}

#[test]
fn attributes_stand_in_for_a_missing_kind() {
    let lines = "1 0 web home 0 0 90000 http.url=http://web/
                 2 1 pay charge 0 1000 70000 http.url=http://pay/charge
                 3 2 pay card 0 2000 60000 http.url=https://cards.example/v1
                 4 1 web emit.placed 0 71000 75000 messaging.system=kafka
                 5 1 web chat 3 76000 80000 gen_ai.provider.name=openai";
    let phrases = ["pay.charge; publish kafka.placed; openai.call", "; cards-example.call"];
    assert_gives(&[trace(0, lines)], &phrases);
    let lines = "1 0 web home 2 0 9000\n2 1 web send 0 1000 7000 http.status_code=200";
    assert_gives(&[trace(0, lines)], &["unknown-peer.call"]);
    assert_gives(&[trace(0, &format!("{lines} asgi.event.type=http.response.start"))], &["!peer"]);
}

#[test]
fn odd_spans_are_neither_dropped_nor_changed_without_a_word() {
    let gives = |lines, phrases: &[&str]| assert_gives(&[trace(0, lines)], phrases);
    gives("1 0 web get 2 0 20", &["median in the trace is only 20us", "!measured"]);
    gives("1 0 - get 2 0 2000", &["all spans that name no service"]);
    gives("1 0 web get 2 0 2000\n1 0 web put 2 0 2000", &["on get", "on put"]);
    gives("1 0 web get 2 0 9000\n2 1 database SELECT 2 1000 5000", &["read database"]);
    let lines = "1 0 web get 2 0 9000\n2 1 web out 4 1000 5000\n3 2 mail post 3 2000 3000";
    gives(lines, &["send mail"]);
    let lines = "1 0 web get 2 0 9000\n2 1 web a 3 100 5000 error=true\n3 2 web b 3 200 4000";
    gives(lines, &["failed in 1"]);
    let lines = "1 0 web get 2 0 9000\n2 1 web a 3 100 5000\n3 2 web b 2 200 4000";
    gives(lines, &["cannot call itself"]);
    let idle = r#"{"resource":{"attributes":{"service.name":"spare"}}}"#;
    assert_gives(&[trace(0, "1 0 web get 2 0 900") + idle], &["have no spans: spare"]);
}

#[test]
fn overlapping_and_uneven_calls_keep_the_work_of_their_caller() {
    let lines = "1 0 web get 2 0 21000
                 2 1 web a 3 5000 15000
                 3 2 a get 2 6000 14000
                 4 1 web b 3 5000 21000
                 5 4 b get 2 6000 20000";
    assert_gives(&[trace(0, lines)], &["on get: work 5ms; ", ".get & ", "!all at once"]);
    let lines = "1 0 web get 2 0 45000
                 2 1 web a 3 5000 15000 peer.service=a
                 3 1 web a 3 15000 45000 peer.service=a";
    assert_gives(&[trace(0, lines)], &["work 5ms", "external a latency=19ms", "!may differ"]);
    let lines = format!("{lines}\n4 1 web b 3 1000 45000 peer.service=b");
    assert_gives(&[trace(0, &lines)], &["some follow each other during a longer one"]);
}

#[test]
fn further_attempts_are_no_further_calls() {
    let attempts = |start, attribute| {
        let first = "1 0 web get 2 0 30000\n2 1 web a 3 0 9000 peer.service=a";
        [trace(0, &format!("{first}\n3 1 web a 3 {start} 20000 peer.service=a {attribute}"))]
    };
    for attribute in ["faultline.attempt=2", "http.request.resend_count=1"] {
        assert_gives(&attempts(10_000, attribute), &["retries=1", "!repeat 2"]);
    }
    assert_gives(&attempts(5_000, "faultline.attempt=2"), &["Hedged calls", "!&", "!retries"]);
}

#[test]
fn unfinished_requests_count_only_for_the_rate() {
    let text = traces(30, |nth| match nth % 3 {
        0 => "1 0 web get 2 0 50000".into(),
        _ => "1 0 web get 2 0 1000 faultline.unfinished=true".into(),
    });
    assert_gives(&[text], &["open 10/s", "measured=50ms", "on get: work 50ms\n"]);
}

#[test]
fn services_that_compete_for_events_share_a_group() {
    let topic = "messaging.system=kafka messaging.destination.name=jobs";
    let of = |consumers: fn(u64) -> &'static str, more: &str| {
        [traces(30, |nth| {
            let consume = |it| format!("\n{it} 0 {it} process 5 9000 12000 link=2 {topic} {more}");
            let consumers: String = consumers(nth).chars().map(consume).collect();
            format!("1 0 web get 2 0 8000\n2 1 web send 4 1000 2000 {topic}{consumers}")
        })]
    };
    let either = |nth| if nth % 2 == 0 { "a" } else { "b" };
    assert_gives(&of(either, ""), &["group=jobs-consumers", "only one of these", "!only some"]);
    assert_gives(&of(either, "messaging.consumer.group.name=pool"), &["group=pool", "!only one"]);
    assert_gives(&of(|_| "ab", ""), &["!group=", "!only some", "open 10/s"]);
    assert_gives(
        &of(|nth| if nth % 3 == 0 { "ab" } else { "a" }, ""),
        &["only some in the trace: b"],
    );
}

#[test]
fn an_event_below_a_store_is_published_once_by_its_writer() {
    let topic = "messaging.system=kafka messaging.destination.name=placed";
    let lines = format!(
        "1 0 web get 2 0 9000\n2 1 mysql insert 2 1000 6000
         3 2 a process 5 20000 21000 {topic}\n4 2 b process 5 20000 21000 {topic}"
    );
    let phrases = ["write mysql; publish kafka.placed\n", "!nothing else calls", "latency=500us"];
    assert_gives(&[trace(0, &lines)], &phrases);
}

#[test]
fn a_sampled_trace_in_two_files_is_one_design() {
    let web = "1 0 web get 2 0 9000 sampler.type=probabilistic sampler.param=0.1";
    let files = [traces(20, |_| "2 1 cart get 2 1000 6000".into()), traces(20, |_| web.into())];
    assert_gives(&files, &["open 100/s", "stand for about 200", "; cart.get", "!lacks"]);
}

#[test]
fn an_export_keeps_its_names_and_a_regular_load() {
    let text = traces(20, |_| "1 0 Cron go 3 0 9000\n2 1 web get 2 1000 8000".into());
    let stated = r#""Cron"}},{"key":"faultline.kind","value":{"stringValue":"load"}}"#;
    assert_gives(&[text.replace(r#""Cron"}}"#, stated)], &["load Cron every 100ms"]);
}

#[test]
fn too_many_names_and_peers_are_put_together() {
    let word =
        |nth: u64| String::from_iter([nth / 26, nth % 26].map(|it| char::from(b'a' + it as u8)));
    let text = traces(130, |nth| {
        format!("1 0 web op{0} 2 0 9000\n2 1 web get 3 1000 6000 peer.service=p{0}x", word(nth))
    });
    assert_gives(&[text], &["the 40 most frequent", "Only 120 peers"]);
}

#[test]
fn passing_on_a_clients_mistake_is_not_tolerating_a_failure() {
    let http = "http.response.status_code";
    for (key, of_call, of_request, phrases) in [
        (http, 404, 404, &["!try", "!errors=", "!fail"][..]),
        (http, 403, 200, &["!try", "!errors="]),
        ("rpc.grpc.status_code", 5, 5, &["!try", "!errors="]),
        (http, 429, 429, &["!try", "errors=25%"]),
        (http, 503, 200, &["try", "errors=25%"]),
    ] {
        let text = traces(40, |nth| {
            let [request, call] = match nth % 4 {
                0 => [format!("{key}={of_request}"), format!("{key}={of_call} error=true")],
                _ => Default::default(),
            };
            format!(
                "1 0 web get 2 0 9000 {request}\n2 1 web get 3 1000 6000 peer.service=stock {call}"
            )
        });
        assert_gives(&[text], phrases);
    }
}

#[test]
fn a_measured_rate_stays_however_many_calls_it_causes() {
    let sampled = |probability: &str| {
        [traces(20, |_| {
            format!(
                "1 0 web get 2 0 9000 sampler.type=probabilistic sampler.param={probability}
                 2 1 cart get 2 1000 3000\n3 1 stock get 2 4000 6000"
            )
        })]
    };
    assert_gives(&sampled("0.01"), &["open 1000/s", "!here, there are", "!calls a second"]);
    assert_gives(&sampled("0.001"), &["open 10000/s", "!divided", "30000 calls a second"]);
    assert_gives(&sampled("0.00001"), &["here, there are 100000 a second"]);
}

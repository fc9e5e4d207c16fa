//! The tables and the JSON of metrics whose values are known.

use serde_json::{Value, json};

use super::*;

/// A part with ten seconds of requests that all take the same time.
fn part(kind: &'static str, name: &str, (requests, successes): (u64, u64), us: u64) -> Statistics {
    let mut part = Statistics::new(kind, name.into(), Duration::secs(10));
    (part.requests, part.successes) = (requests, successes);
    (0..successes).for_each(|_| part.latency.record(Duration(us)));
    part
}

/// The latencies are at the lower ends of the histogram's buckets, so all quantiles are exact.
fn shop() -> Vec<Statistics> {
    let mut users = part("load", "users", (100_000, 99_996), 12_288);
    users.add_errors("error", 1);
    users.add_errors("timeout", 3);
    let mut api = part("service", "api", (800, 700), 2_048);
    api.utilisation = Some((2, 3));
    api.queue = Some(Level { integral: 25_000_000, max: 64 });
    let mut prices = part("cache", "prices", (5, 5), 512);
    prices.hits = Some((4, 5));
    let mut edge = part("edge", "api -> pay", (200, 150), 1_048_576);
    edge.add_errors("timeout", 48);
    (edge.attempts, edge.utilisation) = (Some(375), Some((1, 2)));
    vec![api, users, edge, prices]
}

fn text(
    write: fn(&[Statistics], &mut dyn Write) -> io::Result<()>,
    parts: &[Statistics],
) -> String {
    let mut out = Vec::new();
    write(parts, &mut out).expect("memory can be written");
    String::from_utf8(out).expect("text")
}

#[test]
fn each_table_has_the_columns_that_its_rows_have() {
    let expected = "\
load   rate/s  success    mean     p50     p95     p99     max  errors
users   10000   99.99%  12.3ms  12.3ms  12.3ms  12.3ms  12.3ms  timeout 3, error 1

block   rate/s  success    mean     p50     p95     p99     max  utilisation  queue mean  queue max  hit ratio
api       80.0  100.00%  2.05ms  2.05ms  2.05ms  2.05ms  2.05ms        66.6%        2.50         64          -
prices    0.50  100.00%  0.51ms  0.51ms  0.51ms  0.51ms  0.51ms            -           -          -      80.0%
api: 100 of 800 requests still outstanding at the end

edge        rate/s  success   mean    p50    p95    p99    max  attempts/call  pool utilisation  errors
api -> pay    20.0   75.75%  1.05s  1.05s  1.05s  1.05s  1.05s           1.88             50.0%  timeout 48

";
    assert_eq!(text(print, &shop()), expected);
}

#[test]
fn nothing_is_divided_by_zero() {
    assert_eq!((text(print, &[]), text(write_json, &[])), (String::new(), String::new()));
    let mut idle = Statistics::new("edge", "a -> b".into(), Duration::ZERO);
    (idle.attempts, idle.utilisation) = (Some(0), Some((0, 0)));
    let idle = [idle];
    assert_eq!(text(print, &idle), "edge\na -> b\n\n");
    let row: Value = serde_json::from_str(&text(write_json, &idle)).expect("JSON");
    for field in ["rate", "success_rate", "amplification", "utilisation"] {
        assert_eq!(row.get(field), Some(&Value::Null), "{field}");
    }
}

#[test]
fn json_has_counts_and_ratios() {
    let text = text(write_json, &shop());
    let rows: Vec<Value> = text.lines().map(|it| serde_json::from_str(it).expect("JSON")).collect();
    let api = json!({
        "type": "metrics", "kind": "service", "name": "api", "time": 10_000_000,
        "requests": 800, "successes": 700, "errors": {}, "outstanding": 100, "overdue": 0,
        "rate": 80.0, "success_rate": 1.0,
        "latency": {"mean": 2_048, "p50": 2_048, "p95": 2_048, "p99": 2_048, "max": 2_048},
        "attempts": null, "amplification": null, "utilisation": 0.666_666,
        "queue": {"mean": 2.5, "max": 64}, "lag": null, "hit_ratio": null,
    });
    assert_eq!(rows[0], api);
    assert_eq!(rows[1]["errors"], json!({"error": 1, "timeout": 3}));
    assert_eq!(rows[1]["success_rate"], 0.999_96);
    assert_eq!(rows[2]["amplification"], 1.875);
    assert_eq!(rows[3]["hit_ratio"], 0.8);
}

#[test]
fn merged_runs_keep_their_rates_and_add_their_counts() {
    let mut sum = Vec::new();
    merge(&mut sum, shop());
    merge(&mut sum, shop());
    let doubled = text(print, &shop())
        .replace("timeout 3, error 1", "timeout 6, error 2")
        .replace("timeout 48", "timeout 96")
        .replace("100 of 800", "200 of 1,600");
    assert_eq!(text(print, &sum), doubled);
}

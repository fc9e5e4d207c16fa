//! How designs are read and written, and what is said about errors.

mod errors;
mod forms;
mod random;
mod reference;
mod upgrade;

use super::{parse, print};

/// The example of the documentation, as a person writes it.
const CHECKOUT: &str = "\
region eu-west-1 zones=3
load buyers open 80/s keys=zipf(100000)       # noon on a weekday
  do api.checkout
service api replicas=3 workers=32 queue=64 autoscale=3..12 at 70% start=45s drain=10s
  on checkout:
    balance = read accounts
    if balance < 10: fail
    write accounts balance - 10               # a lost update, unless it is in a transaction
    invalidate balances
    try recommendations.top else skip
    publish events.placed
store accounts replicas=3 shards=4 isolation=read-committed initial=100
cache balances ttl=5min
broker events partitions=12
service mailer replicas=4
  on events.placed group=mail commit=after: work 20ms; fact mailed
edge api -> recommendations timeout=200ms retries=1 bulkhead=8
promise no lost update in accounts
promise placed => mailed within 30s
promise p99 of buyers < 300ms";

/// Each form of each statement, step and promise, in the canonical spelling.
const EVERYTHING: &str = include_str!("everything.txt");

/// The line, the offset and the sentence of each error.
fn errors(text: &str) -> Vec<(usize, usize, String)> {
    let errors = parse(&text.lines().collect::<Vec<_>>(), &["until", "network"]).1;
    errors.into_iter().map(|it| (it.statement, it.at, it.message.to_string())).collect()
}

/// The canonical form of a text without errors, which must be its own canonical form.
#[track_caller]
fn canonical(text: &str) -> String {
    let once = |text: &str| {
        let (tree, errors) = parse(&text.lines().collect::<Vec<_>>(), &[]);
        assert_eq!(errors, [], "{text}");
        print(&tree).join("\n")
    };
    let printed = once(text);
    assert_eq!(once(&printed), printed, "{text}");
    printed
}

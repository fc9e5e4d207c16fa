//! The notice before a long review: how much work is ahead, and how to ask for less.

use super::args::Args;
use kernel::prose::count;
use review::faults::{Forecast, Traffic};
use run::syntax::shown;

/// What one thread of a modest machine simulates in a minute.
const RECORDS_PER_MINUTE: u64 = 60_000_000;

/// The notice for the design with this name. It suggests only flags that go with those given.
pub fn notice(name: &str, forecast: &Forecast, args: &Args) -> String {
    let is_change = args.revision().is_some();
    let scope = match args.shard {
        _ if is_change => " for this version alone",
        _ if args.pairs => " before any pair",
        Some(_) => " in all shards together",
        None => "",
    };
    let minutes = forecast.records.div_ceil(RECORDS_PER_MINUTE * args.threads.count() as u64);
    let mut text = format!(
        "{}: this is a long review: {} under {} may take {}{scope}.",
        shown(name),
        count(forecast.faults, "fault"),
        count(forecast.seeds, "seed"),
        count(minutes, "minute"),
    );

    text += " For less, shorten the faults with --for";
    if forecast.seeds > 1 {
        text += ", or pass --seeds 1";
    }
    if !is_change && !args.pairs && args.shard.is_none() {
        text += ", or run a part with --shard 1/8";
    }
    text += ".";

    if let Some(Traffic { load, rate, is_closed }) = &forecast.busiest {
        let remedy =
            if *is_closed { "fewer users or more think time (think=)" } else { "a lower rate" };
        let requests = count(*rate, "request");
        text += &format!(" The load {load} sends {requests} a second; {remedy} would help too.");
    }
    text
}

//! The arguments and the help of `run`.

use std::ops::Range;

use crate::flags::{self, RecordLimit, Threads};
use crate::overrides::Overrides;
use search::shard::Shard;

/// Runs a scenario and tells what happens, or measures many seeds
#[derive(clap::Args)]
#[command(long_about = DESCRIPTION, after_help = NOTES)]
pub struct Args {
    /// A scenario to run
    #[arg(value_name = "FILE|LINK|-")]
    pub scenario: String,
    #[command(flatten)]
    pub set: Overrides,
    /// Runs this branch instead of the trunk; its number works too
    #[arg(long, value_name = "NAME")]
    pub branch: Option<String>,
    /// Ends at a time, like 2.5s, or when a condition is true. With both, whichever comes first ends the run
    #[arg(long, value_name = "END")]
    pub until: Option<String>,
    #[command(flatten)]
    pub limit: RecordLimit,
    /// Prints every event, as it does in a pipe
    #[arg(long, conflicts_with_all = ["json", "metrics", "seeds"])]
    pub events: bool,
    /// Prints one JSON object per line, with times in microseconds
    #[arg(long)]
    pub json: bool,
    /// Prints only the metrics of a design's loads, blocks and edges
    #[arg(long, conflicts_with = "charts")]
    pub metrics: bool,
    /// Prints statistics of the runs with the seeds from 0 to N-1, or from A to B-1
    #[arg(long, value_name = "N|A..B", value_parser = flags::seeds)]
    pub seeds: Option<Range<u64>>,
    /// With --seeds: prints the pattern's charts instead, as CSV. For each series and time in
    /// seconds, it has the p10, median and p90 of all runs. The runs then continue after their
    /// condition
    #[arg(long)]
    pub charts: bool,
    /// With --seeds: divides the seeds into N parts and runs only the I-th
    #[arg(long, value_name = "I/N")]
    pub shard: Option<Shard>,
    #[command(flatten)]
    pub threads: Threads,
}

const DESCRIPTION: &str = "
In a terminal, it prints the page's numbered list or request, the headline, and the properties that
are broken or pending. In a pipe or with --events, it prints one line for every record, then the
status of each property at the end, and which actions had no effect.
The exit status is 1 if the run does not end as the scenario expects.

With --seeds it prints statistics of many runs instead, which differ only in their seeds: the
metrics of `faultline compare`, each with its mean, the range from p10 to p90, and the minimum
and maximum; and in how many runs each property holds, is not exercised,
pending, stuck or violated. If a condition ends the runs, the first metric is the time until
then. Runs of more than 5 million records discard them, and lack the metrics that need them;
--records N keeps up to 50 million.

A design also has tables with the metrics of its loads, blocks and edges; with --seeds, those of
all runs together. The success rate is successes / (successes + errors), rounded down. Latencies
are those of all requests that ended, and percentiles are within 1 %. attempts/call is the retry
amplification. The mean of a queue or a lag is the sum over all nodes, and the maximum is that
of one node.";

const NOTES: &str = r#"
Conditions for --until:

    "n0 is Leader or 10s"    "n0 sends RequestVote"     "election-safety is broken"
    "any is Leader"          "n1 gets AppendEntries"    "anything is broken"
    "c0 is answered"         "RequestVote"              "anyone is answered"

JSON output; the schema is docs/trace.schema.json:

    {"type":"scenario","title","pattern","nodes":[names],"text"}
    {"type":"record","id","at","kind","node","cause":id or null,"message":name or null,
     "place","text"}
    {"type":"property","id","name","source","standing","why","at","record","blame":[ids],
     "result","reason","nodes":[names],"weak_configuration"}
    {"type":"end","at","records","engine","digest","awaited":condition or null,
     "reached":id or null,"remarks":[text],"idle":[{"at","action","why"}],
     "metrics":[objects of the type metrics], only for a design}

With --seeds, there is an object for each run, in the order of the seeds, and then the
statistics. The runs of all shards together are those of the whole:

    {"type":"run","seed","at","properties":[{"id","standing","result"}],
     "figures":[{"what","unit":"", "us" or the pattern's own,"value"}]}
    {"type":"figure","what","unit","runs":how many have it,"mean","low","high",
     "lowest","highest"}
    {"type":"property","id","name","limited":true for a known limitation,"holds","pending",
     "stuck","violated","first":the first seed with which it is stuck or violated, or null,
     "results":the number of runs for each result that `faultline check` has}

For a design, an object for each load, block and edge comes last. --metrics prints only these.
Ratios are rounded down to six decimals, and what a part does not have is null:

    {"type":"metrics","kind":"load", "edge" or a block's keyword,"name","time","requests",
     "successes","errors":{reason:count},"outstanding","overdue","rate":per second,"success_rate",
     "latency":{"mean","p50","p95","p99","max"},"attempts","amplification","utilisation",
     "queue":{"mean","max"},"lag":{"mean","max"},"hit_ratio"}"#;

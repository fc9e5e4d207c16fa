//! The arguments and the help of `review`.

use std::ops::Range;

use crate::flags::{self, Threads};
use crate::overrides::Overrides;
use kernel::time::{Duration, Time};
use operations::review::Options;
use operations::review::answers::Answer;
use search::shard::Shard;

/// Shows which faults break a design, or what a change to it breaks
#[derive(Clone, clap::Args)]
#[command(long_about = DESCRIPTION, after_help = NOTES, override_usage = USAGE)]
pub struct Args {
    /// A scenario with a design; with --base REV, any files and folders
    #[arg(value_name = "FILE|LINK|-")]
    pub paths: Vec<String>,
    #[command(flatten)]
    pub set: Overrides,
    /// Compares the designs with their versions in git, at the merge base of REV and HEAD. A value
    /// that is an address means --page
    #[arg(long, value_name = "REV")]
    base: Option<String>,
    /// With --base REV, also prints annotations for GitHub Actions on the standard error
    #[arg(long)]
    pub annotations: bool,
    /// Reviews this branch instead of the trunk
    #[arg(long, value_name = "NAME")]
    pub branch: Option<String>,
    /// Answers a question about a guess, and records that in the design's file. Can be repeated
    #[arg(long = "answer", value_name = "PART.ASPECT=VALUE", conflicts_with = "assignments")]
    pub answers: Vec<Answer>,
    /// Also tries pairs of faults that are harmless alone
    #[arg(long)]
    pub pairs: bool,
    /// The seeds from 0 to N-1, or from A to B-1; default: up to 5, fewer for a design that takes
    /// long to simulate
    #[arg(long, value_name = "N|A..B", value_parser = flags::nonempty_seeds)]
    seeds: Option<Range<u64>>,
    /// How long each brief fault lasts; default: 5s
    #[arg(long = "for", value_name = "TIME", value_parser = flags::time)]
    outage: Option<Time>,
    /// Divides the faults into N parts and tries only the I-th
    #[arg(long, value_name = "I/N")]
    pub shard: Option<Shard>,
    #[command(flatten)]
    pub threads: Threads,
    /// Exits with 1 only if a finding is not accepted or nothing ran, and not for expected outages
    #[arg(long, conflicts_with = "show")]
    pub fail_on_open: bool,
    /// Leaves out the capacity and its findings
    #[arg(long)]
    pub no_capacity: bool,
    /// Prints a table of all faults for each promise, instead of the findings
    #[arg(long, conflicts_with = "json")]
    table: bool,
    /// Prints the scenario of one fault instead: "db down", "a slow and b down", or "no fault"
    #[arg(long, value_name = "FAULT", conflicts_with_all = ["markdown", "json", "pairs", "shard", "table"])]
    pub show: Option<String>,
    /// With --show, takes a run that breaks this promise: promise-1, or recovers
    #[arg(long, value_name = "ID", requires = "show")]
    pub property: Option<String>,
    /// Prints the review as Markdown that fits a GitHub comment; with --page, each finding, or each
    /// cell of --table, is a link to its run
    #[arg(long, conflicts_with = "json")]
    pub markdown: bool,
    /// Prints the review as one HTML document, with pictures and the engine that plays its runs
    #[arg(long, conflicts_with_all = ["markdown", "json", "table", "show"])]
    pub html: bool,
    /// With --html, leaves out the engine
    #[arg(long)]
    pub no_engine: bool,
    /// With --html or --markdown, searches for repairs of the first N open findings; default: as many
    /// as a fixed amount of simulation allows, and a cure in words for the others
    #[arg(long, value_name = "N", conflicts_with = "table")]
    pub repairs: Option<usize>,
    /// Prints a JSON object per line
    #[arg(long)]
    pub json: bool,
    /// With --json, adds a line for each finding, a summary and the capacity
    #[arg(long, requires = "json")]
    findings: bool,
    /// The address of the page, for links; default: the one in faultline.toml. With --base REV, the
    /// one in REV's faultline.toml, or else that of `faultline open`
    #[arg(long, value_name = "URL")]
    pub page: Option<String>,
}

const USAGE: &str = "faultline review [OPTIONS] <FILE|LINK|->
       faultline review [OPTIONS] --base <REV> [PATH]...";

const DESCRIPTION: &str = "
Each block, one of its replicas, each edge, zone and region fails in turn, comes back, and runs
on until the promises are decided.

    down       the machines crash
    slow       each step of work takes 3 s; on an edge, each message takes 1 s
    failing    half of the requests fail; an edge loses 20% of its messages
    cut off    the network loses everything to and from it
    restarted  the machines crash, and are back after 500 ms
    killed     the processes die, and their machines refuse connections

Further faults follow from the design: a node, zone or region that is down for good, a fault that
outlasts a timer, a leader that pauses or is cut off with a caller, a deploy, a surge, a flushed
cache, and the scenario as written.

The faults that break a promise are grouped by cause into findings, and ranked by harm. Each finding
has its size, its cause, and the command that repairs it. Outages of all replicas of a
needed block get one line. Findings about settings and capacity have no run, and fail only with
--fail-on-open. A design survives what it can lose for good, and rides out what is only brief.
The review ends with how much load the design takes, as `faultline capacity` says in more detail.

A finding has an id for each of its places. These lines of a design accept one, or keep a note:

    accept single-node/db/users \"An hour of downtime is fine\"
    comment duplicate/api/bank:charged \"Ask about idempotency keys\"

An imported design marks its guesses with assumed=. Each finding is then run again with the opposite
guesses, and listed as following from the files, depending on a guess, or untested. The review asks
up to five questions, and prints the flag for each answer. The value yes confirms any guess.

    api:db.call=required|optional|async    api:db.timeout=200ms|none    api:db.retries=2
    api:db.exists=no    db.replicas=3    db.failover=automatic|manual    api.workers=64
    users.rate=200/s    users.promise=500ms    db.call=required (all guessed calls to db)

With --base REV, it compares each changed scenario file and fence, with the files that it includes,
to its earlier version. It prints a Markdown comment for a pull request: the promises that changed,
the single faults that newly break them, success rate and p99, the cause, and a fix.";

const NOTES: &str = r#"
The exit status is 1 if a promise breaks or nothing ran, else 0. The results do not depend on the
number of threads, and the faults of all shards together are those of the whole review.

    faultline review shop.faultline --show "db down" | faultline why -

JSON output, with a line for the baseline and for each fault or pair; durations are in microseconds:

    {"type":"baseline"|"fault"|"pair","name","faults":[{"target","scope","mode","duration"}],"runs",
     "promises":[{"property","name","judged","broken":runs,"undecided":runs,
                  "size":{"requests","duration"} or null,
                  "scenario":text, or null if it held in all runs}]}

A fault that is for good has the duration null.
If "judged" is false, "broken" is 0 even if the run violates the promise.
If the design has guesses, the baseline also has "assumed":[aspects].

With --findings, these lines follow, and then those of `faultline capacity`. A finding also has the
fields above, for its fault and its promise. Those that the text folds into one share a number.
A weakness is a finding or a remark without a run:

    {"type":"finding","number","harm","title","extent","why","blocks":[names],"also":[faults],
     "basis":"stated"|"follows"|"depends"|"untested","guesses":[clauses],DECISION}
    {"type":"weakness","rule","remark","harm","basis","title","text":[sentences],"blocks":[names],
     "sources":["file:line"],DECISION}
    {"type":"summary","headline","findings":count,"weaknesses":count,
     "open":count,"unmatched":[sentences],
     "survives":[sentences],"rides_out":[sentences],"unchecked":[sentences],
     "expected":[faults],"unpromised":[faults],"undecided":[faults],"nothing_ran","caveat",
     "questions":[{"text","effect","choices":[{"label","answer"}]}]}

    DECISION: "ids","open_ids","accepted":true|false,"reasons","notes"
    harm: without-fault, data, story, no-recovery, single-point, deploy, spreads or capacity

With --base REV, the exit status is 1 if a promise that held before breaks, or if a new or stricter
one breaks as written, without a fault, or by damage to data. A fence can expect that, and a design
can accept it; an accepted finding that gets worse needs a new reason.
It is 2 if a design cannot be reviewed. In the JSON output, each pair is
[before,after], RUNS is {"broken","undecided","runs"} or null, and times are in microseconds:

    {"type":"design","file","block","branch","line","was","link","caveat","notes","errors",
     "status":"changed"|"new"|"deleted"|"ignored"|"equivalent",
     "promises":[{"property","name","line","edit","claims":pair,"runs":pair of RUNS,"trend",
                  "no_longer_exercised","expected","accepted","regression"}],
     "faults":[{"fault","property","name","trend","runs":pair of RUNS,"accepted","price","regression",
                "link"}],
     "findings":[{"trend":"new"|"accepted","title","ids","reasons","regression"}],
     "objections":[sentences, as from check],"resolved":[titles],
     "unmatched":[sentences],
     "single_faults":{"tried":pair,"breaking":pair,"not_counted"} or null,
     "metrics":[{"load","faults","seeds","success":SHIFT,"p99":SHIFT}],
     "chains":[{"property","name","fault","why","cause","steps":[{"at","text","detail"}],"link"}],
     "fix":{"headline","changes","diff","warning","price","story"} or null}
    {"type":"summary","base":commit,"designs","regressions","errors"}

    SHIFT: {"before","after","noise","moved"}
    edit:  unchanged, added, removed, weakened, tightened or changed
    trend: newly broken, breaks more often, undecided, fixed, breaks less often or same"#;

impl Args {
    pub fn options(&self) -> Options {
        Options { seeds: self.seeds.clone(), outage: self.outage.map(|it| Duration(it.0)) }
    }

    /// Whether the output has the findings, and not only the results of all faults.
    pub fn has_findings(&self) -> bool {
        if self.json { self.findings } else { !self.table }
    }

    /// The command that prints the scenario of a fault, under the same seeds and for as long as this one.
    pub fn show_command(&self, fault: &str, property: Option<&str>) -> String {
        self.command("review", "--seeds", format!("--show \"{fault}\""), property)
    }

    /// The command that repairs a finding, after the same review as this one.
    pub fn fix_command(&self, id: &str, property: Option<&str>) -> String {
        self.command("fix", "--review-seeds", format!("--finding {}", shell_word(id)), property)
    }

    fn command(
        &self,
        name: &str,
        seeds_flag: &str,
        subject: String,
        property: Option<&str>,
    ) -> String {
        let mut words = vec![format!("faultline {name} {}", shell_word(&self.paths[0]))];
        let flag =
            |flag: &str, value: &dyn ToString| format!("{flag} {}", shell_word(&value.to_string()));
        words.extend(self.answers.iter().map(|answer| flag("--answer", answer)));
        words.extend(self.set.assignments.iter().map(|pair| flag("--set", pair)));
        words.extend(self.branch.iter().map(|branch| flag("--branch", branch)));
        words.extend(
            self.seeds.iter().map(|seeds| format!("{seeds_flag} {}..{}", seeds.start, seeds.end)),
        );
        words.extend(self.outage.map(|outage| format!("--for {outage}")));
        words.push(subject);
        words.extend(property.map(|property| format!("--property {property}")));
        words.join(" ")
    }

    /// The value of `--base`, unless it is an address: one with a scheme or a port, or a path that no revision can be.
    pub fn revision(&self) -> Option<&str> {
        let is_address = |it: &str| {
            let has_port = it.split_once(':').is_some_and(|(host, rest)| {
                !host.contains('{') && rest.starts_with(|it: char| it.is_ascii_digit())
            });
            let is_path = it.starts_with(['/', '.']) || it.ends_with('/') || it.ends_with(".html");
            it.contains("://") || has_port || is_path
        };
        self.base.as_deref().filter(|it| !is_address(it))
    }

    /// The address of the page for the review of one design: from `--page`, from `--base`, or from the project.
    pub fn address(&self) -> Result<Option<String>, String> {
        flags::page(
            self.page.as_deref().or(self.base.as_deref()),
            self.paths.first().map_or(".", String::as_str),
        )
    }

    /// Fails if the arguments mix the review of a design with that of a change.
    pub fn check(&self) -> Result<(), String> {
        if self.no_engine && !self.html {
            return Err("--no-engine needs --html".into());
        }
        if self.repairs.is_some() && !self.html && !self.markdown {
            return Err("--repairs needs --html or --markdown".into());
        }
        if self.revision().is_some() {
            let flags = [
                ("--branch", self.branch.is_some()),
                ("--answer", !self.answers.is_empty()),
                ("--set", !self.set.is_empty()),
                ("--fail-on-open", self.fail_on_open),
                ("--pairs", self.pairs),
                ("--shard", self.shard.is_some()),
                ("--show", self.show.is_some()),
                ("--table", self.table),
                ("--html", self.html),
                ("--repairs", self.repairs.is_some()),
                ("--findings", self.findings),
            ];
            return flags.iter().find(|it| it.1).map_or(Ok(()), |(flag, _)| {
                Err(format!("The flags {flag} and --base REV cannot be used together"))
            });
        }
        match &self.paths[..] {
            _ if self.annotations => Err("--annotations needs --base with a git revision".into()),
            _ if self.base.is_some() && self.page.is_some() => {
                Err("--base and --page both name the page's address: keep --page".into())
            }
            [] => Err("Expected a scenario with a design, or --base with a git revision".into()),
            [_] => Ok(()),
            [_, other, ..] => Err(format!(
                "Unexpected argument {}: without --base REV, review takes only one",
                ::run::syntax::quoted(other)
            )),
        }
    }
}

/// A text as one word of a shell command. `shlex` would quote all of `key=value`, which an argument does not need.
fn shell_word(text: &str) -> String {
    let quote = |part| shlex::try_quote(part).unwrap_or_default();
    text.split('=').map(quote).collect::<Vec<_>>().join("=")
}

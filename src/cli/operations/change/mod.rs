//! What a change does to the designs in a git repository.
//!
//! `versions` pairs the scenarios that [`git`] reports as changed, and `branches` their branches. `renames` gives both
//! the same names, by their `structure`. `judge` compares each pair by its `promises`, its runs under many `seeds` and
//! its single `faults`, and `noise` and `decisions` say which differences count. The result is [`findings`].
//!
//! - **An existing promise fails a change only on evidence from both versions.** A violation in one version sends the
//!   other through further seeds, so that a rare violation that both have does not block a pull request. A new or
//!   stricter promise has no past, and has to hold by itself.
//! - **Findings are plain text until they are printed.** The comment passes users' text through `export::markdown`,
//!   and the annotations through their own escaping. The Action's inputs reach its scripts only as environment
//!   variables.

mod address;
mod branches;
mod decisions;
mod faults;
pub mod findings;
pub mod git;
mod guesses;
mod judge;
mod lab;
mod noise;
mod promises;
mod renames;
mod seeds;
mod structure;
mod tree;
mod versions;

pub use address::base_page;
pub use noise::{Shift, Tally, Trend};
pub use promises::Edit;
pub use seeds::Metrics;

use crate::environment::Environment;
use crate::problems::Problem;
use findings::Design;
use git::Repository;
use lab::Lab;
use review::faults::{Forecast, Options};
use versions::Version;

/// A change to review.
pub struct Request<'a> {
    /// The working tree, and the commit that it is compared with.
    pub repository: &'a Repository,
    /// Files, folders or `FILE#NAME`; without any, the whole repository.
    pub paths: &'a [String],
    /// The seeds, and how long a single fault lasts.
    pub options: Options,
    /// The address of the page, for links.
    pub page: &'a str,
}

/// The review of a change.
pub struct Report {
    /// The commit that it is compared with.
    pub base: String,
    /// The designs and branches that have changed, including those that cannot be reviewed.
    pub designs: Vec<Design>,
}

/// Reviews a change, and announces each design that takes long by its name. The error says why its files cannot be listed.
pub fn run(
    request: &Request,
    environment: &Environment,
    announce: &mut dyn FnMut(&str, &Forecast),
) -> Result<Report, String> {
    let pairs = versions::changed(request.repository, request.paths)?;
    let Environment { patterns, threads, .. } = *environment;
    let lab = Lab {
        name: "",
        patterns,
        options: &request.options,
        threads,
        page: request.page,
        explains: true,
    };

    let task = environment.progress.bar("reviewing", pairs.len() as u64, "designs");
    let mut designs = Vec::new();
    for (before, after) in &pairs {
        designs.extend(lab.review(before.as_ref(), after.as_ref(), announce));
        task.advance();
    }
    Ok(Report { base: request.repository.commit.clone(), designs })
}

/// The verdicts of [`run()`] on two texts of a scenario, without the search for causes and a fix.
pub fn verdicts(texts: [&str; 2], options: &Options, environment: &Environment) -> Vec<Design> {
    let Environment { patterns, threads, .. } = *environment;
    let lab = Lab { name: "", patterns, options, threads, page: "", explains: false };
    let [before, after] = texts.map(Version::of_text);
    lab.review(Some(&before), Some(&after), &mut |_, _| {})
}

impl Report {
    /// The number of promises and findings that fail the review.
    pub fn regressions(&self) -> usize {
        self.designs.iter().map(Design::regressions).sum()
    }

    /// Why some designs cannot be reviewed.
    pub fn errors(&self) -> Vec<Problem> {
        self.designs.iter().flat_map(|design| design.errors.clone()).collect()
    }
}

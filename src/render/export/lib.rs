//! Exports runs for other tools. Each format has its own file, with a function from an excerpt of a
//! run to bytes.
//!
//! The functions use no files and no clock, so the same scenario gives the same bytes, natively and
//! in the browser. Text diagrams share the module [`sequence`], and formats with causal order the
//! module [`clocks`].
//!
//! # Adding a format
//!
//! Write a file in `src/render/export` with one function from an `Excerpt` of a run to bytes, and add a row to `FORMATS`.
//! `UPDATE_GOLDEN=1 cargo test --test golden` writes its golden file and `docs/reference/cli.md`. Titles and notes must
//! stay text: add the format to `tests/golden/formats/hostile.rs`. If a program that reads the format is easy to get,
//! let it read the output in `tests/e2e/readers.spec.mjs`. A format that samples or cuts reports that with
//! `Excerpt::omit`.

pub mod animated;
pub mod capacity;
pub mod clocks;
mod column;
pub mod comparison;
pub mod contrast;
pub mod decision_table;
pub mod design;
pub mod embedded;
pub mod html;
pub mod jepsen;
pub mod json;
pub mod jsonl;
pub mod list;
mod machine;
pub mod markdown;
pub mod mermaid;
pub mod metrics;
mod moment;
mod objectives;
pub mod otlp;
pub mod perfetto;
pub mod plantuml;
pub mod report;
mod request;
pub mod rows;
pub mod sequence;
mod sheet;
pub mod shiviz;
mod slide;
pub mod spacetime;
pub mod svg;
pub mod table;
pub mod verdict;
pub mod whatif;

use std::collections::BTreeSet;
use std::io::{self, Write};
use std::ops::Range;

use kernel::ids::{NodeId, RecordId};
use kernel::narrate::Line;
use kernel::record::{EventKind, Record, Records};
use kernel::time::Time;
use pattern::labels::Labels;
use run::Sim;
use run::syntax::refused;
use scenario::{End, Ending, Note, Scenario, captions};
use view::image::svg::{LIGHT, Palette};
use view::narration::Narrator;
use view::text::count;

/// An export format.
pub struct Format {
    /// Its name on the command line, such as `mermaid`.
    pub id: &'static str,
    /// Its name on the page.
    pub name: &'static str,
    /// A sentence about the format and the programs that read it.
    pub summary: &'static str,
    /// The extension of its files, without the dot.
    pub extension: &'static str,
    /// The part of a run that it contains.
    pub subject: Subject,
    /// Writes an excerpt of a run.
    pub write: fn(&mut Excerpt, &mut dyn Write) -> io::Result<()>,
}

/// The part of a run that a format contains.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Subject {
    /// The last moment.
    Moment,
    /// All records.
    Records,
    /// The operations of clients. There must be at least one.
    Operations,
    /// Traces: the spans of nodes, or else of clients' operations. There must be at least one.
    Traces,
    /// An animation of the whole excerpt.
    Film,
}

/// All formats.
pub const FORMATS: &[Format] = &[
    Format {
        id: "svg",
        name: "Picture",
        summary: "a picture of one time: the cluster, its figure, the timeline and the notes",
        extension: "svg",
        subject: Subject::Moment,
        write: svg::write,
    },
    Format {
        id: "animated-svg",
        name: "Animation",
        summary: "an animated picture of a part of the run, for any browser",
        extension: "svg",
        subject: Subject::Film,
        write: animated::write,
    },
    Format {
        id: "spacetime-svg",
        name: "Space-time diagram",
        summary: "a space-time diagram: a line for each node, an arrow for each message",
        extension: "svg",
        subject: Subject::Records,
        write: spacetime::write,
    },
    Format {
        id: "mermaid",
        name: "Mermaid",
        summary: "a sequence diagram for Markdown on GitHub, GitLab and in many wikis",
        extension: "mmd",
        subject: Subject::Records,
        write: mermaid::write,
    },
    Format {
        id: "plantuml",
        name: "PlantUML",
        summary: "the same sequence diagram for PlantUML",
        extension: "puml",
        subject: Subject::Records,
        write: plantuml::write,
    },
    Format {
        id: "perfetto",
        name: "Perfetto",
        summary: "a timeline for https://ui.perfetto.dev, in the format of Chrome traces",
        extension: "json",
        subject: Subject::Records,
        write: perfetto::write,
    },
    Format {
        id: "shiviz",
        name: "ShiViz",
        summary: "a log with vector clocks for https://bestchai.bitbucket.io/shiviz",
        extension: "log",
        subject: Subject::Records,
        write: shiviz::write,
    },
    Format {
        id: "otlp",
        name: "OpenTelemetry",
        summary: "clients' operations, or the nodes' own spans, as OpenTelemetry traces",
        extension: "json",
        subject: Subject::Traces,
        write: otlp::write,
    },
    Format {
        id: "jepsen",
        name: "Jepsen history",
        summary: "clients' operations as a history for Knossos and other checkers",
        extension: "edn",
        subject: Subject::Operations,
        write: jepsen::write,
    },
    Format {
        id: "jsonl",
        name: "JSON lines",
        summary: "all records, one JSON object per line",
        extension: "jsonl",
        subject: Subject::Records,
        write: jsonl::write,
    },
    Format {
        id: "slide-svg",
        name: "Slide",
        summary: "a 16:9 picture of one time: the headline, the stage and how it came about",
        extension: "svg",
        subject: Subject::Moment,
        write: slide::write,
    },
];

/// A part of a run: from a time up to the run's cursor.
pub struct Excerpt<'a> {
    sim: &'a mut dyn Sim,
    scenario: &'a Scenario,
    from: Time,
    goal: Option<Goal>,
    palette: Palette,
    edited: bool,
    /// What the file lacks, one sentence each.
    omissions: Vec<String>,
}

/// The condition that was to end a run.
struct Goal {
    awaited: String,
    /// The record with which it became true.
    reached: Option<RecordId>,
}

/// The number of lines that are computed at once, because those of a long run would not fit into
/// memory.
const PORTION: u32 = 4_096;

impl<'a> Excerpt<'a> {
    /// An excerpt from `from` to the cursor of the run.
    pub fn new(sim: &'a mut dyn Sim, scenario: &'a Scenario, from: Time) -> Excerpt<'a> {
        Excerpt {
            sim,
            scenario,
            from,
            goal: None,
            palette: LIGHT,
            edited: false,
            omissions: Vec::new(),
        }
    }

    /// Adds how the run ended; nothing if it was stopped earlier.
    pub fn ending(mut self, end: &End, ending: Option<&Ending>) -> Excerpt<'a> {
        let reached = match ending {
            Some(Ending::Reached(record)) => Some(*record),
            Some(Ending::InTime | Ending::Missed) | None => None,
        };
        self.goal =
            end.goal.map(|goal| Goal { awaited: self.scenario.condition_in_words(&goal), reached });
        self
    }

    /// Sets whether the scenario is an edited story: it has a story's title, but a different run.
    pub fn edited(mut self, edited: bool) -> Excerpt<'a> {
        self.edited = edited;
        self
    }

    fn title(&self) -> String {
        view::narration::title(self.scenario, self.edited)
    }

    /// The notes of users, and the captions that hold in this run. Formats never read those of the scenario.
    fn notes(&self) -> Vec<Note> {
        captions::current_notes(self.scenario)
    }

    /// Like [`Excerpt::for_each_line`], for formats that people read: faults are in words.
    fn for_each_narrated_line(
        &mut self,
        mut take: impl FnMut(&dyn Sim, &Record, &Line) -> io::Result<()>,
    ) -> io::Result<()> {
        let names = self.sim.names().clone();
        let narrator = Narrator::of(self.scenario, &names);
        self.for_each_line(|sim, record, line| match record.what {
            EventKind::Acted(index) if !run::faults::is_request_record(record, sim) => {
                let text = narrator.action(&sim.actions()[index as usize]);
                take(sim, record, &Line { text, ..line.clone() })
            }
            _ => take(sim, record, line),
        })
    }

    /// Notes that the file lacks something, in a sentence without its full stop.
    fn omit(&mut self, sentence: String) {
        self.omissions.push(sentence);
    }

    /// What the format has sampled or cut while it wrote the excerpt, in sentences.
    pub fn omitted(&self) -> Option<String> {
        (!self.omissions.is_empty()).then(|| self.omissions.join(". ") + ".")
    }

    /// Notes it if the nodes have recorded spans for only some requests.
    fn omit_untraced(&mut self) {
        let (sim, range) = (&*self.sim, self.range());
        let roots = sim.spans().iter().filter(|it| it.parent.is_none());
        let roots: Vec<_> = roots.filter(|it| range.contains(&it.opened.0)).collect();
        // Requests are the operations of the history, or else those of the workload.
        let operations = sim.history().iter().map(|it| (it.client, it.invoked));
        let workload = sim.workload().iter().map(|it| (it.node, it.record));
        let traced_of = |requests: Vec<(NodeId, RecordId)>| {
            let requests = requests.iter().filter(|it| range.contains(&it.1.0));
            let clients: BTreeSet<NodeId> = requests.clone().map(|it| it.0).collect();
            let traced = roots.iter().filter(|it| clients.contains(&it.node)).count();
            (traced > 0).then(|| (traced, requests.count()))
        };
        let counts = traced_of(operations.collect()).or_else(|| traced_of(workload.collect()));
        if self.scenario.architecture().is_some() {
            let traced = count(roots.len() as u64);
            self.omit(format!(
                "There are spans for {traced} requests, at most 5 a second of each load"
            ));
        } else if let Some((traced, total)) = counts.filter(|it| it.0 < it.1) {
            let [traced, total] = [traced, total].map(|it| count(it as u64));
            self.omit(format!("The pattern records spans for {traced} of {total} requests"));
        }
    }

    /// Lets the run derive its figure. The cursor stays between the same two events, even if they have the same time.
    fn illustrate(&mut self) -> io::Result<()> {
        let position = self.sim.position();
        self.sim.illustrate().map_err(io::Error::other)?;
        while self.sim.position() > position && self.sim.step_back() {}
        Ok(())
    }

    /// Sets the colours of pictures.
    pub fn in_colours(mut self, palette: Palette) -> Excerpt<'a> {
        self.palette = palette;
        self
    }

    /// Why the excerpt cannot be written in a format, if it cannot.
    pub fn refusal(&self, format: &Format) -> Option<String> {
        let (from, to) = (self.from, self.to());
        match format.subject {
            Subject::Operations if !self.has_operations() => {
                Some(format!("The run records no operation of a client from {from} to {to}"))
            }
            Subject::Traces if !otlp::has_traces(self) => {
                Some(format!("No node records a trace from {from} to {to}"))
            }
            Subject::Film => animated::refusal(self),
            Subject::Moment | Subject::Records | Subject::Operations | Subject::Traces => None,
        }
    }

    /// The ids of its records.
    pub fn range(&self) -> Range<u32> {
        let end = self.sim.position();
        let start = self.sim.records().partition_point(|record| record.at < self.from) as u32;
        start.min(end)..end
    }

    /// All records up to its end.
    pub fn known(&self) -> Records {
        let mut records = self.sim.records().clone();
        records.truncate(self.sim.position() as usize);
        records
    }

    /// The time of its end.
    pub fn to(&self) -> Time {
        self.sim.now()
    }

    /// Calls a function with each record and its line, in order.
    pub fn for_each_line(
        &mut self,
        mut for_each_line: impl FnMut(&dyn Sim, &Record, &Line) -> io::Result<()>,
    ) -> io::Result<()> {
        let Range { start, end } = self.range();
        let mut reader = self.sim.line_reader(start);
        loop {
            for line in reader.read(end, PORTION).iter().take_while(|it| it.record.0 < end) {
                for_each_line(self.sim, &line.data, line)?;
            }
            if reader.at() >= end {
                return Ok(());
            }
        }
    }

    /// Like [`Excerpt::for_each_line`], with the names that the user gave to nodes.
    pub fn for_each_named_line(
        &mut self,
        mut visit: impl FnMut(&dyn Sim, &Record, &Line) -> io::Result<()>,
    ) -> io::Result<()> {
        if self.scenario.given_names.is_empty() {
            return self.for_each_line(visit);
        }
        let labels = self.given_labels();
        self.for_each_line(|sim, record, line| visit(sim, record, &labels.line(line)))
    }

    /// The names that the user gave to nodes.
    fn given_labels(&self) -> Labels {
        Labels::given(self.sim.names(), &self.scenario.given_names)
    }

    /// Whether it contains an operation of a client.
    pub fn has_operations(&self) -> bool {
        let range = self.range();
        self.sim.history().iter().any(|operation| range.contains(&operation.invoked.0))
    }
}

/// Counts the bytes that are written, because some exports are too large for the programs that read
/// them.
pub struct Counted<'a> {
    /// The underlying writer.
    pub out: &'a mut dyn Write,
    /// The number of bytes that can still be written before `full` is called.
    pub left: usize,
    /// Called once, when the limit is exceeded. An error ends the export.
    pub full: &'a mut dyn FnMut() -> io::Result<()>,
}

/// The size from which a file is too large for a program that runs in a browser.
pub const BYTES_MAX: usize = 50_000_000;

impl Write for Counted<'_> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        if self.left > 0 {
            self.left = self.left.saturating_sub(bytes.len());
            if self.left == 0 {
                (self.full)()?;
            }
        }
        self.out.write_all(bytes).map(|()| bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        self.out.flush()
    }
}

/// Replaces line breaks and other forbidden characters by spaces.
fn plain(text: &str) -> impl Iterator<Item = char> + '_ {
    text.chars().map(|c| if c.is_control() || refused(c) { ' ' } else { c })
}

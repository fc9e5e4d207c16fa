//! What a standalone file shows without scripts: the verdict, the picture and the notes of each of its runs.

use std::fmt;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use kernel::time::Time;
use run::Sim;
use run::entry::Entry;
use scenario::link::{ComparedScenario, Link};
use scenario::{BranchId, End, Scenario, captions, stories};
use view::image::svg::escape;
use view::text::clock;

use super::front::Front;
use crate::comparison::{self, Side};
use crate::verdict::{self, Verdict};
use crate::{Excerpt, svg};

/// The runs of a link. It displays as HTML.
pub struct Cover {
    link: String,
    site: Option<String>,
    /// One, or the two sides of a comparison.
    runs: Vec<Run>,
    picture: Picture,
}

struct Run {
    scenario: Scenario,
    /// Whether it is a story that was changed.
    edited: bool,
    /// The error says why the run did not reach its end.
    verdict: Result<Verdict, String>,
}

struct Picture {
    svg: Vec<u8>,
    description: String,
}

impl Cover {
    /// Runs the scenarios in a link's fragment. `site` is a page on which readers can open it too.
    /// A run with more than `records_max` records gets only the partial verdict that its picture has.
    pub fn of_link(
        link: &str,
        site: Option<&str>,
        records_max: Option<u32>,
        patterns: &'static [&'static Entry],
    ) -> Result<Cover, String> {
        let Link { text, moment } = Link::decode(link).map_err(|error| error.to_string())?;
        let compared = ComparedScenario::read(link).map_err(|error| error.to_string())?;
        let (at, branch) = moment.map(|moment| (moment.at, moment.branch)).unwrap_or_default();

        let run = |text: &str, branch: Option<String>| {
            let document = Scenario::parse(text, patterns).map_err(|error| error.to_string())?;
            let branch = branch.map_or(Ok(BranchId::Trunk), |word| document.find(&word))?;
            let scenario = &document.titled_run(branch);
            Ok::<Run, String>(Run {
                scenario: scenario.clone(),
                edited: stories::is_edited(scenario, patterns),
                verdict: ends_within(scenario, records_max).and_then(|()| verdict::of(scenario)),
            })
        };
        let mut runs = vec![run(&text, branch)?];
        runs.extend(compared.map(|other| run(&other.text, other.branch)).transpose()?);

        // A picture of the start shows nothing, but only a finished run has a telling moment.
        let is_finished = runs.iter().all(|run| run.verdict.is_ok());
        let at = (at > Time::ZERO || !is_finished).then_some(at);
        let picture = match &runs[..] {
            [first, second] => Picture::of_both([first, second], at)?,
            _ => Picture::of(&runs[0], at)?,
        };
        Ok(Cover { link: link.into(), site: site.map(String::from), runs, picture })
    }

    pub(super) fn front(&self) -> Front {
        Front {
            title: self.runs[0].title(),
            link: self.link.clone(),
            site: self.site.clone(),
            patterns: self.runs.iter().map(|run| run.scenario.pattern.info.id).collect(),
            has_design: self.runs.iter().any(|run| run.scenario.architecture().is_some()),
            main: self.to_string(),
        }
    }
}

impl Run {
    fn title(&self) -> String {
        view::narration::title(&self.scenario, self.edited)
    }

    /// The run at a time, or else at its end.
    fn sim(&self, at: Option<Time>) -> Result<Box<dyn Sim>, String> {
        let end = at.map_or(self.scenario.end(), |until| End { until, goal: None });
        verdict::run_to(&self.scenario, &end).map(|(sim, _)| sim)
    }

    fn excerpt<'a>(&'a self, sim: &'a mut dyn Sim) -> Excerpt<'a> {
        Excerpt::new(sim, &self.scenario, Time::ZERO).edited(self.edited)
    }
}

impl Picture {
    /// Draws a run at a time, or else at its telling moment.
    fn of(run: &Run, at: Option<Time>) -> Result<Picture, String> {
        let mut sim = run.sim(at)?;
        let mut excerpt = run.excerpt(sim.as_mut());

        let write = if at.is_some() { svg::write } else { svg::write_summary };
        let mut svg = Vec::new();
        write(&mut excerpt, &mut svg).map_err(|error| error.to_string())?;
        Ok(Picture { svg, description: svg::description(&excerpt) })
    }

    /// The same for the two sides of a comparison, at one time.
    fn of_both(runs: [&Run; 2], at: Option<Time>) -> Result<Picture, String> {
        let telling = runs.iter().find_map(|run| run.verdict.as_ref().ok()?.moment);
        let [first, second] = runs;
        let mut first_sim = first.sim(at.or(telling))?;
        let mut second_sim = second.sim(Some(first_sim.now()))?;
        let mut sides = [
            Side { name: first.title(), excerpt: first.excerpt(first_sim.as_mut()) },
            Side { name: second.title(), excerpt: second.excerpt(second_sim.as_mut()) },
        ];

        let mut svg = Vec::new();
        comparison::write(&mut sides, &mut svg).map_err(|error| error.to_string())?;
        Ok(Picture {
            svg,
            description: sides.map(|side| svg::description(&side.excerpt)).join(" "),
        })
    }
}

fn ends_within(scenario: &Scenario, records_max: Option<u32>) -> Result<(), String> {
    let Some(records_max) = records_max else { return Ok(()) };
    let mut sim = scenario.start()?;
    sim.forget();
    if sim.seek_bounded(scenario.until, records_max)? {
        return Ok(());
    }
    Err(format!("The run of {} was too long to finish while this file was saved", scenario.until))
}

impl fmt::Display for Cover {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        writeln!(f, "<main>")?;
        write!(
            f,
            "<p id=\"advice\">To play this run, open this file in a browser with JavaScript"
        )?;
        if let Some(site) = &self.site {
            write!(
                f,
                ", or <a href=\"{}{}\">open it online</a>",
                escape(site),
                escape(&self.link)
            )?;
        }
        writeln!(f, ".</p>")?;

        self.runs.iter().try_for_each(|run| run.fmt(f))?;
        let Picture { svg, description } = &self.picture;
        writeln!(f, "<img src=\"{}\" alt=\"{}\">", svg_address(svg), escape(description))?;

        // The picture has only the notes up to its moment.
        for (run, number) in self.runs.iter().zip(1..) {
            let notes = captions::current_notes(&run.scenario);
            match (notes.len(), self.runs.len()) {
                (0, _) => {}
                (_, 1) => writeln!(f, "<h2>All notes</h2>")?,
                _ => writeln!(f, "<h2>All notes of run {number}</h2>")?,
            }
            for note in notes {
                writeln!(f, "<p><strong>{}</strong> {}</p>", clock(note.at), escape(&note.text))?;
            }
        }
        writeln!(f, "</main>")
    }
}

impl fmt::Display for Run {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        writeln!(f, "<h1>{}</h1>", escape(&self.title()))?;
        match &self.verdict {
            Ok(Verdict { sentence, broken, .. }) => {
                writeln!(f, "<p><strong>{}</strong></p>", escape(sentence))?;
                for line in broken {
                    writeln!(f, "<p class=\"broken\">{}</p>", escape(line))?;
                }
            }
            Err(reason) => {
                writeln!(f, "<p><strong>No final verdict.</strong> {}.</p>", escape(reason))?
            }
        }
        Ok(())
    }
}

/// An SVG document as the address of an image, in which nothing can run.
pub(super) fn svg_address(svg: &[u8]) -> String {
    format!("data:image/svg+xml;base64,{}", STANDARD.encode(svg))
}

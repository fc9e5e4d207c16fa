//! A run for readers of documents, comments and conversations: its picture and its verdict.

use export::verdict::run_to;
use export::{Excerpt, FORMATS, animated, svg};
use kernel::time::{Duration, Time};
use run::Sim;
use scenario::{End, Scenario, stories};
use view::image::svg::Palette;

use crate::environment::Patterns;

pub use export::verdict::{Verdict, of as verdict};

/// What a picture shows. The default is a still of the run's telling moment.
#[derive(Clone, Copy, Default)]
pub struct Shot {
    /// The time of a still, or the time at which an animation ends.
    pub at: Option<Time>,
    /// Whether it is an animation.
    pub animated: bool,
}

/// A run as it is drawn.
pub struct Picture {
    /// The SVG document.
    pub svg: Vec<u8>,
    /// The text equivalent of its last moment.
    pub description: String,
}

/// Draws a scenario's run as SVG. The same arguments give the same bytes.
pub fn draw(
    scenario: &Scenario,
    palette: Palette,
    shot: Shot,
    patterns: Patterns,
) -> Result<Picture, String> {
    let end = shot.at.map_or(scenario.end(), |until| End { until, goal: None });
    let (mut sim, ending) = run_to(scenario, &end)?;
    let from = if shot.animated { film_start(sim.as_mut(), scenario, shot)? } else { None };
    let mut excerpt = Excerpt::new(sim.as_mut(), scenario, from.unwrap_or(Time::ZERO))
        .edited(stories::is_edited(scenario, patterns))
        .ending(&end, Some(&ending))
        .in_colours(palette);
    let write = match (from, shot.at) {
        (Some(_), _) => animated::write,
        (None, Some(_)) => svg::write,
        (None, None) => svg::write_summary,
    };
    let mut picture = Vec::new();
    write(&mut excerpt, &mut picture).map_err(|error| error.to_string())?;
    Ok(Picture { svg: picture, description: svg::description(&excerpt) })
}

/// When the animation of a run starts; `None` if there is nothing to animate. Of a run with too many messages, it
/// shows the last ones before the first violation, to which the cursor moves, or else before the end.
fn film_start(sim: &mut dyn Sim, scenario: &Scenario, shot: Shot) -> Result<Option<Time>, String> {
    if scenario.architecture().is_some() {
        return Ok((sim.now() > Time::ZERO).then_some(Time::ZERO));
    }
    let format = FORMATS.iter().find(|it| it.subject == export::Subject::Film);
    let fits = |sim: &mut dyn Sim, from| {
        format.is_some_and(|it| Excerpt::new(sim, scenario, from).refusal(it).is_none())
    };
    if shot.at.is_none() && !fits(sim, Time::ZERO) {
        let violations = sim.assess().into_iter().filter(|it| !it.is_stuck());
        if let Some(at) = violations.filter_map(|it| it.broken_at()).min() {
            sim.seek(at)?;
        }
    }
    let length = sim.now().since(Time::ZERO).0;
    let spans = std::iter::successors(Some(length), |span| (*span > 0).then(|| span * 3 / 4));
    Ok(spans.map(|span| Time::ZERO + Duration(length - span)).find(|from| fits(sim, *from)))
}

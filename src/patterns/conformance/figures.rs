//! A pattern's figure can be drawn at every size, at every time of every story, and does not change the run.

use crate::{Conformance, Failures};
use kernel::time::Time;
use run::Sim;
use scenario::Scenario;
use view::figure::{SMALLEST, defects, describe, draw, scales};

/// The sizes of a figure beside the cluster on a desktop and on a tablet, below it, and on a card.
/// Their widths are in proportion to the smallest letters, so that a figure that passed keeps passing when those grow.
const SIZES: [(f64, f64); 4] = [(524.0, 480.0), (360.0, 380.0), (546.0, 190.0), SMALLEST];
/// The most characters of a figure's sentence, with the names of nodes.
const SENTENCE_MAX: usize = 130;
/// Other runs than stories are drawn up to so many records.
const RECORDS: u32 = 20_000;

pub(crate) fn can_be_drawn(suite: &Conformance, failures: &mut Failures) {
    for story in suite.stories() {
        let moments = story.notes.iter().map(|it| it.at).collect();
        if let Err(wrong) = check_run(&story, moments, true) {
            failures.add(format!("“{}”: {wrong}", story.title));
        }
    }
}

/// Draws the figure of a scenario at these times and some others. In a story, no text may be cut either.
pub(crate) fn check_run(
    scenario: &Scenario,
    mut moments: Vec<Time>,
    is_story: bool,
) -> Result<(), String> {
    let mut sim = scenario.start()?;
    sim.illustrate()?;
    if sim.figure().is_none() {
        return Ok(());
    }
    if !is_story {
        sim.limit(RECORDS);
    }
    moments.extend((0..=6).map(|part| Time(scenario.until.0 * part / 6)));
    moments.sort();
    let mut figures = Vec::new();
    for at in moments {
        if let Err(reason) = sim.seek(at) {
            // Only random runs have a limit of records here.
            return if is_story { Err(reason) } else { Ok(()) };
        }
        check_moment(sim.as_ref(), scenario.until, is_story)
            .map_err(|wrong| format!("at {at}: {wrong}"))?;
        figures.push((at, sim.figure(), sim.digest()));
    }
    let (at, figure, digest) = figures.swap_remove(figures.len() / 2);
    let mut plain = scenario.start()?;
    plain.seek(at).and_then(|()| sim.seek(at))?;
    if sim.figure() != figure {
        return Err(format!("the figure at {at} is another after going back"));
    } else if plain.digest() != digest {
        return Err("the figure changes the run".into());
    }
    Ok(())
}

fn check_moment(sim: &dyn Sim, end: Time, is_story: bool) -> Result<(), String> {
    let (frame, mut figure) = (sim.frame(), sim.figure().ok_or("the figure is gone")?);
    scales::end_at(&mut figure, end);
    let sentence = &figure.sentence;
    if sentence.is_empty()
        || sentence.ends_with('.')
        || is_story && sentence.chars().count() > SENTENCE_MAX
    {
        return Err(format!("“{sentence}” is not one short sentence without a full stop"));
    }
    for size in SIZES {
        let items = draw(&figure, &frame, size);
        let cut =
            defects::first_cut(&items).filter(|_| is_story).map(|it| format!("“{it}” is cut"));
        let mute = (describe(&items).count() < 2).then(|| "it has no text equivalent".into());
        if let Some(wrong) = defects::first(&items, size).or(cut).or(mute) {
            return Err(format!("at the size {size:?}, {wrong}"));
        }
    }
    Ok(())
}

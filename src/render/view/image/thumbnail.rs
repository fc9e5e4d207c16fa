//! Thumbnails: small pictures of a scenario at an important moment, for lists of patterns and
//! stories.
//!
//! The run is computed in portions, so that creating many thumbnails does not block the page.

use super::svg::Palette;
use crate::architecture::details::Details;
use crate::architecture::marks::Marks;
use crate::architecture::plan::{Folding, Layout as DesignLayout};
use crate::architecture::readings::Readings;
use crate::architecture::scene::{self, Overlay};
use crate::architecture::svg::{document, framed};
use crate::cluster;
use crate::explanation::{self, Cache};
use crate::figure;
use crate::geometry::point;
use crate::layout::Layout;
use crate::stage::culprits;
use kernel::time::Time;
use pattern::architecture::Architecture;
use run::Sim;
use scenario::Scenario;

/// The size of a thumbnail. Those of the gallery's cards have this height, and the card's width.
pub const SIZE: (f64, f64) = (336.0, 210.0);

/// The space around a figure.
const MARGIN: f64 = 12.0;

/// A thumbnail that is being created.
pub struct Thumbnail {
    sim: Box<dyn Sim>,
    at: Time,
    /// The blocks and edges, if it is a design.
    architecture: Option<Architecture>,
    details: Details,
    size: (f64, f64),
}

impl Thumbnail {
    /// Begins the thumbnail of a scenario; the error says why it cannot be run.
    pub fn of(scenario: &Scenario) -> Result<Thumbnail, String> {
        let (mut sim, architecture) = (scenario.start()?, scenario.architecture());
        if architecture.is_some() {
            sim.monitor()?;
        }
        Ok(Thumbnail {
            sim,
            at: representative_moment(scenario),
            architecture,
            details: Details::of(scenario),
            size: SIZE,
        })
    }

    /// Begins the picture for a card of this width: the pattern's figure at the scenario's last note.
    pub fn for_card(scenario: &Scenario, width: f64) -> Result<Thumbnail, String> {
        let mut thumbnail = Thumbnail::of(scenario)?;
        thumbnail.sim.illustrate()?;
        thumbnail.at = scenario.notes.last().map_or(thumbnail.at, |note| note.at);
        thumbnail.size.0 = width.max(figure::SMALLEST.0 + 2.0 * MARGIN);
        Ok(thumbnail)
    }

    /// Continues to a later moment, for another picture.
    pub fn turn_to(&mut self, at: Time) {
        self.at = at;
    }

    /// Computes about `records` further records; true when the moment has been reached.
    pub fn resume(&mut self, records: u32) -> Result<bool, String> {
        self.sim.seek_bounded(self.at, records)
    }

    /// Draws the moment that has been reached.
    pub fn draw(&self, palette: &Palette) -> String {
        let (info, frame, size) = (self.sim.info(), self.sim.frame(), self.size);
        let results = self.sim.assess();
        let verdicts = culprits::verdicts(&*self.sim, &results);
        if let Some(architecture) = &self.architecture {
            let layout = DesignLayout::of(architecture, &self.details, &Folding::default());
            let plan = layout.on_stage((2.0 * size.0, 2.0 * size.1));
            let readings = Readings::of(architecture, &*self.sim, &frame);
            let overlay = Overlay { verdicts: &verdicts, ..Overlay::default() };
            let items = scene::draw(&plan, &readings, &self.details, &overlay, &Marks::default());
            return document(&items, plan.size, size, palette);
        }
        if let Some(figure) = self.sim.figure() {
            let items =
                figure::draw(&figure, &frame, (size.0 - 2.0 * MARGIN, size.1 - 2.0 * MARGIN));
            let (corner, body) = (point(MARGIN, MARGIN), figure::to_svg(&items, palette));
            return framed(
                &format!("<g transform=\"translate({corner})\">{body}</g>"),
                size,
                size,
                palette,
            );
        }

        // Cards and arrows need the room of a stage, so they are scaled down like a design.
        let stage = (2.0 * size.0, 2.0 * size.1);
        let layout =
            Layout::labelled(info, &frame.labels, self.sim.roles(), &frame.partition, stage);
        let story = observer::Story::of(&*self.sim, &results, None);
        let explanation = explanation::of_pattern(&*self.sim, &story, &mut Cache::default());
        let picture =
            cluster::svg::picture(&*self.sim, &layout, (&frame, &verdicts), &explanation, palette);
        framed(&picture, stage, size, palette)
    }
}

/// The moment that represents a scenario: its first note, or two fifths of its length.
fn representative_moment(scenario: &Scenario) -> Time {
    let noted = scenario.notes.first().map(|note| note.at);
    noted.unwrap_or(Time(scenario.until.0 / 5 * 2))
}

/// A data URL with the picture.
pub fn address(svg: &str) -> String {
    let mut address = String::with_capacity(svg.len() + svg.len() / 8);
    address.push_str("data:image/svg+xml,");
    for c in svg.chars() {
        match c {
            // The only characters that have a special meaning there.
            '%' => address.push_str("%25"),
            '#' => address.push_str("%23"),
            '\n' => address.push(' '),
            c => address.push(c),
        }
    }
    address
}

#[cfg(test)]
mod tests {
    use super::*;

    use crate::image::svg;
    use scenario::stories::stories;

    #[test]
    fn every_pattern_has_a_thumbnail_of_its_first_story() {
        for entry in catalogue::ALL {
            let story = stories(entry.info.doc, catalogue::ALL).flatten().next().expect("a story");
            let mut thumbnail = Thumbnail::of(&story).expect("the story starts");
            while !thumbnail.resume(1_000).expect("the story runs") {}
            assert_eq!(thumbnail.sim.now(), representative_moment(&story));
            let drawn = thumbnail.draw(&svg::LIGHT);
            assert!(drawn.matches("<text").count() >= 3, "{}: {drawn}", entry.info.id);
        }
    }

    #[test]
    fn a_card_shows_the_figure_at_the_last_note_in_its_own_width() {
        let fencing = catalogue::ALL.iter().find(|it| it.info.id == "fencing").expect("a pattern");
        let story = stories(fencing.info.doc, catalogue::ALL).flatten().nth(1).expect("a story");
        for (asked, width) in [(400.0, 400), (100.0, 330)] {
            let mut thumbnail = Thumbnail::for_card(&story, asked).expect("the story starts");
            while !thumbnail.resume(1_000).expect("the story runs") {}
            assert_eq!(Some(thumbnail.sim.now()), story.notes.last().map(|it| it.at));
            let (drawn, figure) =
                (thumbnail.draw(&svg::LIGHT), thumbnail.sim.figure().expect("a figure"));
            assert!(drawn.contains(&format!("width=\"{width}")), "{drawn}");
            assert!(drawn.contains(&figure.panels[0].title[..5]), "{drawn}");
        }
    }

    #[test]
    fn a_story_without_notes_is_shown_after_two_fifths() {
        let text = "faultline 1\npattern raft\nuntil 5s\n";
        let scenario = Scenario::parse(text, catalogue::ALL).expect("a scenario");
        assert_eq!(representative_moment(&scenario), Time(2_000_000));
    }

    #[test]
    fn what_an_address_would_take_for_its_own_is_encoded() {
        assert_eq!(address("<a b=\"#1\">\n50%"), "data:image/svg+xml,<a b=\"%231\"> 50%25");
    }
}

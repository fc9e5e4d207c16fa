//! Small pictures of the slides for their overview. They are made one after the other while the
//! overview is open, with a few milliseconds of work in each frame.

use crate::present::slides::Slide;
use crate::shared::AttrValue;
use compare::Side;
use scenario::Scenario;
use view::image::svg::{DARK, LIGHT};
use view::image::thumbnail;
use view::image::thumbnail::Thumbnail;

/// The number of records that are computed in one portion: about a millisecond of work.
const PORTION: u32 = 2_048;

/// The time for this work within one frame, in milliseconds.
pub const FRAME_MS: f64 = 6.0;

/// The pictures so far.
pub struct SlidePictures {
    /// For each pane, what draws its next picture; `None` after an error.
    pictures: [Option<Thumbnail>; 2],
    /// The addresses of the finished pictures, in the order of the slides.
    pub finished: Vec<AttrValue>,
    dark: bool,
}

impl SlidePictures {
    /// No pictures yet, of the scenarios in the panes.
    pub fn of(sides: [Option<&Scenario>; 2], dark: bool) -> SlidePictures {
        let pictures = sides.map(|it| it.and_then(|it| Thumbnail::of(it).ok()));
        SlidePictures { pictures, finished: Vec::new(), dark }
    }

    /// Whether the pictures are dark.
    pub fn is_dark(&self) -> bool {
        self.dark
    }

    /// Whether there are more pictures to draw.
    pub fn is_busy(&self, slides: &[Slide]) -> bool {
        slides.get(self.finished.len()).is_some_and(|it| self.pictures[shown(it)].is_some())
    }

    /// Works until `late` returns true. Returns whether there is a new picture.
    pub fn work(&mut self, slides: &[Slide], late: &dyn Fn() -> bool) -> bool {
        let before = self.finished.len();
        while self.is_busy(slides) && !late() {
            let slide = &slides[self.finished.len()];
            let slot = &mut self.pictures[shown(slide)];
            let Some(picture) = slot else { break };
            picture.turn_to(slide.at);
            match picture.resume(PORTION) {
                Ok(false) => {}
                Ok(true) => {
                    let svg = picture.draw(if self.dark { &DARK } else { &LIGHT });
                    self.finished.push(thumbnail::address(&svg).into());
                }
                // The overview shows the text of slides without a picture.
                Err(_) => *slot = None,
            }
        }
        self.finished.len() > before
    }
}

/// The index of the pane that the slide's picture shows: the left one if the slide is about both.
fn shown(slide: &Slide) -> usize {
    slide.side.unwrap_or(Side::A).index()
}

//! Small pictures of scenarios for lists. They are made one after the other while a list is open,
//! with a portion of work in each animation frame.

use crate::shared::AttrValue;
use scenario::Scenario;
use view::image::svg::{DARK, LIGHT};
use view::image::thumbnail;
use view::image::thumbnail::Thumbnail;

/// The number of records that are computed in one portion: a few milliseconds of work.
const PORTION: u32 = 4_096;

/// The maximum number of cached pictures. The rest of a longer list has none.
pub const MOST: usize = 200;

/// The finished pictures, and the one in progress.
#[derive(Default)]
pub struct Thumbnails {
    /// The addresses of the pictures, by the key of the scenario; empty if there is nothing to
    /// draw.
    finished: Vec<(String, AttrValue)>,
    /// The picture in progress, and whether its moment has been reached. Then it is drawn in the
    /// next frame.
    making: Option<(String, Thumbnail, bool)>,
    dark: bool,
    /// The width of the gallery's cards.
    card_width: f64,
}

impl Thumbnails {
    /// The picture for a key, if it is finished.
    pub fn of(&self, what: &str) -> Option<&AttrValue> {
        self.find(what).filter(|address| !address.is_empty())
    }

    /// Whether the picture for a key has not been made.
    pub fn lacks(&self, what: &str) -> bool {
        self.find(what).is_none()
    }

    /// Whether a picture is in progress.
    pub fn is_busy(&self) -> bool {
        self.making.is_some()
    }

    /// Discards the pictures if the theme has changed.
    pub fn match_look(&mut self, dark: bool) {
        if self.dark != dark {
            *self = Thumbnails { dark, card_width: self.card_width, ..Thumbnails::default() };
        }
    }

    /// Discards the pictures if the width of the cards has changed.
    pub fn match_card_width(&mut self, card_width: f64) {
        if self.card_width != card_width {
            *self = Thumbnails { dark: self.dark, card_width, ..Thumbnails::default() };
        }
    }

    /// Forgets the pictures that could not be made, so that they are tried again.
    pub fn retry(&mut self) {
        self.finished.retain(|(_, address)| !address.is_empty());
    }

    /// Begins the picture for a key. Without a scenario, the picture is empty.
    pub fn begin(&mut self, what: &str, scenario: Option<&Scenario>) {
        self.start(what, scenario.and_then(|it| Thumbnail::of(it).ok()));
    }

    /// The same for the card of the pattern with this id.
    pub fn begin_card(&mut self, id: &str, scenario: Option<&Scenario>) {
        self.start(id, scenario.and_then(|it| Thumbnail::for_card(it, self.card_width).ok()));
    }

    fn start(&mut self, what: &str, drawing: Option<Thumbnail>) {
        match drawing {
            Some(drawing) => self.making = Some((what.into(), drawing, false)),
            None => self.put(what.into(), AttrValue::default()),
        }
    }

    /// Continues the picture in progress; true if it is finished.
    pub fn resume(&mut self) -> bool {
        let Some((what, mut drawing, reached)) = self.making.take() else { return false };
        if reached {
            let svg = drawing.draw(if self.dark { &DARK } else { &LIGHT });
            self.put(what, thumbnail::address(&svg).into());
            return true;
        }
        match drawing.resume(PORTION) {
            Ok(reached) => self.making = Some((what, drawing, reached)),
            // The list shows the text of rows without a picture.
            Err(_) => self.put(what, AttrValue::default()),
        }
        self.making.is_none()
    }

    fn find(&self, what: &str) -> Option<&AttrValue> {
        self.finished.iter().find(|it| it.0 == what).map(|it| &it.1)
    }

    fn put(&mut self, what: String, address: AttrValue) {
        if self.finished.len() == MOST {
            self.finished.remove(0);
        }
        self.finished.push((what, address));
    }
}

//! Keeps the figure of a pane up to date with its run.

use crate::pane::Pane;
use crate::session::Session;
use crate::shared::ByAddress;
use kernel::time::Time;
use pattern::figure::Figure;
use run::frame::Frame;
use std::rc::Rc;
use view::drawing::colours::Owners;
use view::figure::{self, Item, SMALLEST};

/// The owners at a session's cursor, for what may be computed before its figure is drawn.
pub(crate) fn owners(session: &Session) -> Owners {
    Owners::of(session.figure().as_deref(), session.info(), session.frame())
}

/// A function that draws figures.
pub type Painter = fn(&Figure, &Frame, (f64, f64)) -> Vec<Item>;

/// A figure as it is drawn.
pub struct DrawnFigure {
    /// Its items. Those that have not changed keep their address.
    pub items: Vec<Rc<Item>>,
    /// The size for which they are drawn. On a very small or large stage, the browser scales them.
    pub size: (f64, f64),
}

/// The figure, the frame and the time at a cursor. A frame stays the same while only time passes.
pub(super) type Moment = (Option<ByAddress<Figure>>, ByAddress<Frame>, Time);

/// All on which a drawn figure depends: its moment, its size, and whether all kinds can be drawn.
pub(super) type Painted = (Moment, (f64, f64), bool);

impl Pane {
    pub fn figure(&self) -> Option<&DrawnFigure> {
        self.figure.as_ref()
    }

    pub fn owners(&self) -> &Owners {
        &self.owners
    }

    /// Lets it draw every kind of figure. Until then it draws only that of the opening scenario, which keeps the
    /// others out of the page's main file.
    pub fn allow_all_figures(&mut self) {
        self.painter = Some(figure::draw);
    }

    /// Draws the machine at the cursor, in the colours that the figure gives to owners. Returns whether it looks different.
    fn draw_machine(&mut self) -> bool {
        // That of a design is drawn with its diagram, since its counts change in every frame.
        !self.stage().is_design() && self.machine_painter.is_some_and(|paint| paint(self))
    }

    /// Draws the figure and the state machine at the cursor, as far as the pattern has them. Returns whether either looks
    /// different.
    pub fn draw_figure(&mut self) -> bool {
        self.follow_owners();
        self.draw_machine() | self.paint_figure()
    }

    fn moment(&self) -> Moment {
        let frame = ByAddress(Rc::clone(self.session.frame()));
        (self.session.figure().map(ByAddress), frame, self.session.now())
    }

    /// Finds the owners at the cursor.
    pub(crate) fn follow_owners(&mut self) {
        self.owners
            .get(self.moment(), || owners(&self.session).with_past_faults(self.session.run()));
    }

    fn paint_figure(&mut self) -> bool {
        let split = self.scene.split();
        let Some((data, card)) = self.session.figure().zip(split.figure) else {
            return std::mem::take(&mut self.figure).is_some();
        };
        let size = at_least_smallest(split.drawing_size(card));
        let Some(shown) = self.figure.renew((self.moment(), size, self.painter.is_some())) else {
            return false;
        };
        let (frame, now) = (self.session.frame(), self.session.now());
        let before = shown.take();
        let known = before.as_ref().map_or(&[][..], |it| &it.items);
        let draw = self.painter.unwrap_or(figure::draw_grids);
        // The cause is the line below the headline, and a frame stays the same while only time passes.
        let bare =
            data.cause.is_some().then(|| pattern::figure::Figure::clone(&data).with_cause(None));
        let drawn =
            draw(bare.as_ref().unwrap_or(&data), &Frame { now, ..Frame::clone(frame) }, size);
        let shared = |item: Item| match known.iter().find(|it| it.key == item.key) {
            Some(same) if **same == item => Rc::clone(same),
            _ => Rc::new(item),
        };
        let items: Vec<Rc<Item>> = drawn.into_iter().map(shared).collect();
        let is_same = items.iter().map(Rc::as_ptr).eq(known.iter().map(Rc::as_ptr));
        *shown = Some(DrawnFigure { items, size });
        !is_same
    }
}

/// A size with the same proportions that has room for a panel.
fn at_least_smallest((width, height): (f64, f64)) -> (f64, f64) {
    let enlarged = (SMALLEST.0 / width).max(SMALLEST.1 / height).max(1.0);
    (width * enlarged, height * enlarged)
}

#[cfg(test)]
mod tests {
    use crate::command::Command;
    use crate::model::Browser;
    use crate::testing::first_page;
    use crate::update::update;
    use std::collections::BTreeSet;

    #[test]
    fn playback_draws_the_figure_about_ten_times_a_second() {
        let mut model = first_page(Browser { reduced_motion: false, ..Browser::still() });
        update(&mut model, Command::Auto(false));

        // Ten seconds of animation frames.
        let mut drawn_at = BTreeSet::new();
        for frame in 0..600 {
            update(&mut model, Command::Frame(f64::from(frame) * 16.7));
            let ((.., at), ..) = model.panes.active().figure.key().expect("Raft has one");
            drawn_at.insert(*at);
        }
        assert!((90..130).contains(&drawn_at.len()), "{} times", drawn_at.len());
    }
}

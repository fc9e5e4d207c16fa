//! Scrapes the metrics of a monitored run while its world moves.

use std::rc::Rc;

use super::Run;
use kernel::time::Time;

impl Run {
    /// The time of the next scrape, if the run is monitored.
    pub(super) fn next_scrape(&self) -> Option<Time> {
        self.here.scraped.as_ref().map(|it| it.next())
    }

    /// Scrapes the metrics. The world is past all events up to the time at which that is due.
    pub(super) fn scrape(&mut self) {
        let Some(last) = self.here.scraped.take() else { return };
        let scrape = last.then(self.here.protocol.statistics(&self.here.world, last.next()));
        if self.samples.last().is_none_or(|it| it.to < scrape.at) {
            self.samples.push(Rc::new(scrape.since(&last)));
        }
        self.here.scraped = Some(Rc::new(scrape));
    }

    /// Makes the scrapes that are due before the next event.
    pub(super) fn scrape_until_next_event(&mut self) {
        while let Some(due) = self.next_scrape()
            && self.here.world.next_at(&self.config).is_some_and(|next| due < next)
        {
            self.scrape();
        }
    }
}

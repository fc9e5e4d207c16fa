//! The figure of Kafka: the replicas of the input partition, and what the consumer group has made of its records.

mod consumption;
mod losses;
mod replicas;

use super::{All, Edition, Pipeline, THE_CONTROLLER};
use consumption::Consumption;
use pattern::figure::cause::with_cause;
use pattern::figure::{Content, Figure, Illustrator, Step};
use replicas::Replicas;

/// How many records are remembered.
const REMEMBERED: usize = 24;

#[derive(Clone, Default)]
pub(super) struct Topics {
    replicas: Replicas,
    consumption: Consumption,
}

/// What a panel has to say.
enum News {
    /// The harm, and its cause.
    Violation(String, Option<String>),
    Trouble(String),
    Normal(String),
}

impl<P: Edition> Illustrator<P> for Topics {
    fn observe(&mut self, edition: &P, all: &All<P>, step: &Step<P>) {
        let it = edition.rules();
        self.replicas.losses.observe(edition, all, step);
        self.replicas.observe(it, all, step);
        self.consumption.observe(it, all, step);
    }

    fn figure(&self, edition: &P, all: &All<P>) -> Figure {
        let it = edition.rules();
        let (grid, news) = self.replicas.draw(it, all);
        let logs = ("Replicas of the partition", Content::Grid(grid), news);
        if it.consumers == 0 {
            return with_cause(Figure::new(logs.0, logs.1, logs.2.sentence()), logs.2.cause());
        }
        let (offsets, news) = self.consumption.draw(it, all);
        let title = if it.pipeline == Pipeline::Off { "Consumer group" } else { "Pipeline" };
        let group = (title, Content::Offsets(offsets), news);
        // The panel that these settings are about comes first. If that is the group, it has all the room until
        // something happens to the replicas.
        let is_about_group = it.pipeline != Pipeline::Off || it.batch_time() * 4 >= it.max_poll;
        let is_calm = all.disk(THE_CONTROLLER).metadata.version <= 1
            && !matches!(logs.2, News::Violation(..));
        let (first, second) = if is_about_group { (group, logs) } else { (logs, group) };
        let news = if second.2.urgency() < first.2.urgency() { second.2 } else { first.2 };
        let figure = Figure::new(first.0, first.1, news.sentence());
        let figure =
            if is_about_group && is_calm { figure } else { figure.and(second.0, second.1) };
        with_cause(figure, news.cause())
    }
}

impl News {
    fn sentence(&self) -> String {
        let (News::Violation(sentence, _) | News::Trouble(sentence) | News::Normal(sentence)) =
            self;
        sentence.clone()
    }

    fn cause(self) -> Option<String> {
        if let News::Violation(_, cause) = self { cause } else { None }
    }

    fn urgency(&self) -> u8 {
        match self {
            News::Violation(..) => 0,
            News::Trouble(_) => 1,
            News::Normal(_) => 2,
        }
    }
}

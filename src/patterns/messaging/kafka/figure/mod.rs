//! The figure of Kafka has two panels: the [`replicas`] of the input partition, and the [`consumption`] of its records.
//! Each proposes a caption, its [`News`], and the more urgent one is shown.

mod consumption;
mod losses;
mod replicas;

use super::controller::Partition;
use super::properties::{consumer, holders, partition, replica};
use super::protocol::log::{Replica, Topic, Value};
use super::{Acks, Cluster, Kafka, Message, Pipeline, THE_CONTROLLER, THE_PRODUCER, Timer};
use common::quorum::NodeSet;
use common::steps::{obstacle, stopped};
use kernel::vec_map::VecMap;
use pattern::figure::{Chip, Content, Figure, Fill, Hue, Illustrator, Panel, Step};
use pattern::prelude::*;

/// How many records are remembered.
const REMEMBERED: usize = 24;

#[derive(Clone, Default)]
pub(super) struct Topics {
    replicas: replicas::Replicas,
    consumption: consumption::Consumption,
}

/// What a panel has to say.
enum News {
    /// The harm, and its cause.
    Violation(String, Option<String>),
    Trouble(String),
    Normal(String),
}

impl Illustrator<Kafka> for Topics {
    fn observe(&mut self, params: &Kafka, cluster: &Cluster, step: &Step<Kafka>) {
        self.replicas.observe(params, cluster, step);
        self.consumption.observe(params, cluster, step);
    }

    fn figure(&self, params: &Kafka, cluster: &Cluster) -> Figure {
        let (logs, logs_news) = self.replicas.draw(params, cluster);
        if params.consumers == 0 {
            return logs_news.caption(vec![logs]);
        }
        let (group, group_news) = self.consumption.draw(params, cluster);

        // The panel that these settings are about comes first. If that is the group, it has all the room until
        // something happens to the replicas.
        let is_about_group =
            params.pipeline != Pipeline::Off || params.batch_time() * 4 >= params.max_poll;
        if !is_about_group {
            return logs_news.or(group_news).caption(vec![logs, group]);
        }
        // The metadata's version stays at 1 until the controller first changes it.
        let is_calm = cluster.disk(THE_CONTROLLER).metadata.version <= 1
            && !matches!(logs_news, News::Violation(..));
        group_news.or(logs_news).caption(if is_calm { vec![group] } else { vec![group, logs] })
    }
}

impl News {
    /// This news, unless the other is more urgent.
    fn or(self, other: News) -> News {
        match (&self, &other) {
            (News::Normal(_), News::Trouble(_) | News::Violation(..)) => other,
            (News::Trouble(_), News::Violation(..)) => other,
            _ => self,
        }
    }

    /// The figure with these panels, and this news below them.
    fn caption(self, panels: Vec<Panel>) -> Figure {
        let (sentence, cause) = match self {
            News::Violation(sentence, cause) => (sentence, cause),
            News::Trouble(sentence) | News::Normal(sentence) => (sentence, None),
        };
        Figure { panels, sentence, cause, outages: Vec::new() }
    }
}

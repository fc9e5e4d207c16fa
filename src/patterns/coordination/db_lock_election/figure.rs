//! The figure of an election by a row: whose lease the row has, who believes it is the leader, and the jobs;
//! with workers, also their partitions.

use super::owners;
use super::properties::{instance, leader};
use super::{DbLockElection, Job, Message, THE_DATABASE};
use common::tenure::{Tenures, Terms, sentence};
use kernel::vec_map::VecMap;
use pattern::figure::timeline::{Lane, LaneId};
use pattern::figure::{Chip, Figure, Fill, Hue, Illustrator, Step};
use pattern::prelude::*;

const TERMS: Terms = Terms { grant: "lease", holders: "leaders", first_client: 1 };
const TITLE: &str = "The leader row and the jobs";
/// The lane of the stored results.
const RESULTS: LaneId = LaneId(THE_DATABASE, 1);

#[derive(Clone, Default)]
pub(super) struct Row {
    tenures: Tenures,
    /// When the lease is due to end.
    due: Option<Time>,
    /// The last job that each instance has started.
    jobs: VecMap<NodeId, Job>,
    /// The number of stored results.
    results: usize,
    /// What has gone wrong with the last job.
    incident: Option<String>,
}

impl Illustrator<DbLockElection> for Row {
    fn observe(
        &mut self,
        it: &DbLockElection,
        cluster: &Cluster<DbLockElection>,
        step: &Step<DbLockElection>,
    ) {
        self.observe_row(cluster);
        if step.node == THE_DATABASE {
            self.observe_result(cluster, step);
        } else if step.node.0 <= it.instances {
            self.observe_instance(cluster, step);
        }
    }

    fn figure(&self, it: &DbLockElection, cluster: &Cluster<DbLockElection>) -> Figure {
        let lanes = [THE_DATABASE]
            .into_iter()
            .chain(it.instance_ids())
            .map(|id| Lane::new(id, cluster.name(id)));
        let lanes = collect(lanes.chain([Lane::new(RESULTS, "results")]));
        let row = cluster.disk(THE_DATABASE).row;
        let owner = row.filter(|it| !it.is_over(cluster.clock(THE_DATABASE))).map(|it| it.holder);
        let sentence = (owners::sentence(it, cluster).or_else(|| self.incident.clone()))
            .unwrap_or_else(|| sentence(&self.tenures, cluster, (THE_DATABASE, owner), "lease"));
        let timeline = self.tenures.timeline.show(lanes, it.lease * 2);
        if cluster.options().workers == 0 {
            return Figure::new(TITLE, timeline, sentence);
        }
        let grid = owners::grid(cluster, |id| TERMS.chip(id, "").hue);
        Figure::new("Partitions, and who assigned them", grid, sentence).and(TITLE, timeline)
    }
}

impl Row {
    /// The database has no timer, so the end of a lease is noticed at the next event of any node.
    fn observe_row(&mut self, cluster: &Cluster<DbLockElection>) {
        let row =
            cluster.disk(THE_DATABASE).row.filter(|it| !it.is_over(cluster.clock(THE_DATABASE)));
        let holder = row.map(|it| (it.holder, cluster.name(it.holder)));
        let due = row.map(|it| cluster.when(THE_DATABASE, it.until));
        let before = std::mem::replace(&mut self.due, due);
        let at = before.filter(|_| row.is_none()).map_or(cluster.now, |due| due.min(cluster.now));
        let here = (THE_DATABASE, at);
        let ended = self.tenures.grant(TERMS, here, holder, due);
        if holder.is_some() && ended.is_some() && before > Some(cluster.now) {
            self.tenures.mark(here, "taken before expiry|taken early", Hue::Violation);
        }
    }

    fn observe_result(&mut self, cluster: &Cluster<DbLockElection>, step: &Step<DbLockElection>) {
        let Some((by, &Message::Result(term, job))) = step.received() else { return };
        let (results, name) = (&cluster.disk(THE_DATABASE).results, cluster.name(by));
        let is_new = std::mem::replace(&mut self.results, results.len()) != results.len();
        let (text, hue) = if step.sent().any(|it| matches!(it.1, Message::NoRow(_))) {
            self.incident = Some(format!(
                "The database rejected the result of {name}, because term {term} is over"
            ));
            (format!("term {term} rejected|rejected"), Hue::Bad)
        } else if !is_new {
            return;
        } else if results.iter().rev().skip(1).take(16).any(|it| it.0 == job) {
            self.incident =
                Some(format!("The database stored a second result of job {job}, from {name}"));
            (format!("job {job} stored twice|stored twice"), Hue::Violation)
        } else {
            (format!("job {job} stored|job {job}"), TERMS.chip(by, "").hue)
        };
        let chip = Chip::new(text, hue, Fill::Solid);
        self.tenures.timeline.arrow((by.into(), step.sent_at), (RESULTS, cluster.now), chip);
    }

    fn observe_instance(&mut self, cluster: &Cluster<DbLockElection>, step: &Step<DbLockElection>) {
        let (node, here, term) = (step.node, (step.node, cluster.now), leader(cluster, step.node));
        let text = term.map(|term| format!("leader, term {term}|term {term}"));
        self.tenures.believe(TERMS, here, text, None);
        if matches!(step.received(), Some((_, Message::NoRow(of))) if Some(*of) == term) {
            self.tenures.mark(here, "ignores 0 rows", Hue::Violation);
        }
        let Some((job, _)) = instance(cluster, node).and_then(|it| it.job) else { return };
        if self.jobs.insert(node, job) == Some(job) {
            return;
        }
        let other = self.jobs.iter().find(|it| it.0 != node && it.1 == job);
        self.incident = other.map(|(other, _)| {
            format!(
                "Job {job} runs twice: {} and {} both started it",
                cluster.name(*other),
                cluster.name(node)
            )
        });
        match other {
            Some(_) => {
                self.tenures.mark(here, &format!("job {job} runs twice|runs twice"), Hue::Violation)
            }
            None => self.tenures.mark(here, &format!("starts job {job}|job {job}"), Hue::Quiet),
        }
    }
}

//! Chooses the screened faults that run again at the real rate.
//!
//! - **Whatever a finding says.** The cell that stands for a finding or an id, and the one with its most victims.
//! - **Faults under which a pool could fill.** They are grouped by their target and their result, and the hardest one
//!   of each group runs. If the real rate changes its result, so do all the others.

use language::decisions::FindingId;

use crate::faults::{FULL, Scope, Table};
use crate::findings::cause::Diagnosis;
use crate::findings::{identity, unconfirmed};

/// The pressure from which a pool could fill. Arrivals come in bursts, and a low rate measures them roughly.
const HIGH: u64 = FULL / 2;

/// The properties that an experiment has broken, each with its id unless the outage is expected.
type Breaches = Vec<(Option<usize>, Option<FindingId>)>;

/// The faults under which a pool could fill, as they were screened.
pub(super) struct Screening(Vec<Group>);

struct Group {
    /// The failed node or zone, if it is one, and the block that its callers lack.
    place: (Option<usize>, Option<usize>),
    breaches: Breaches,
    /// The hardest one first.
    experiments: Vec<usize>,
}

fn breaches(table: &Table, experiment: usize) -> Breaches {
    let cells = table.broken_by(Some(experiment)).into_iter();
    let id = |cell| Diagnosis::of(table, cell).as_ref().map(identity::of_diagnosis);
    cells.map(|cell| (cell.property, id(cell))).collect()
}

impl Screening {
    /// Sorts the faults of a table that has just got all their first results.
    pub fn of(table: &Table) -> Screening {
        let pressure = |experiment: usize| Some(table.screened(experiment)?.pressure);
        let mut hard = Vec::from_iter(0..table.singles());
        hard.retain(|experiment| pressure(*experiment) >= Some(HIGH));
        kernel::order::by_key(&mut hard, |experiment| !pressure(*experiment).unwrap_or(0));

        let mut groups: Vec<Group> = Vec::new();
        for experiment in hard {
            let index = table.faults(Some(experiment))[0].target;
            let target = &table.plan.targets[index];
            let is_whole = matches!(target.scope, Scope::Block | Scope::Edge);
            let place = ((!is_whole).then_some(index), target.blocks.last().copied());
            let breaches = breaches(table, experiment);
            match groups.iter_mut().find(|group| group.place == place && group.breaches == breaches)
            {
                Some(group) => group.experiments.push(experiment),
                None => groups.push(Group { place, breaches, experiments: vec![experiment] }),
            }
        }
        Screening(groups)
    }

    /// The experiments to confirm next. `is_first` says that none has been confirmed yet.
    pub fn open(&self, table: &Table, is_first: bool) -> Vec<usize> {
        let is_screened = |experiment: &usize| table.screened(*experiment).is_some();
        let mut open = unconfirmed(table, is_first);
        for Group { breaches: screened, experiments, .. } in &self.0 {
            let mut confirmed = experiments.iter().filter(|experiment| !is_screened(experiment));
            let has_changed = confirmed.any(|experiment| breaches(table, *experiment) != *screened);
            open.extend(if has_changed { &experiments[..] } else { &experiments[..1] });
        }

        let mut distinct = Vec::new();
        for experiment in open.into_iter().filter(is_screened) {
            distinct.extend((!distinct.contains(&experiment)).then_some(experiment));
        }
        distinct
    }
}

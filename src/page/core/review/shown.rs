//! What the panel of a review shows, as plain data.

use std::rc::Rc;

use crate::review::capacity::CapacityCard;
use crate::review::crew::Status;
use crate::review::faults::Faults;
use crate::review::findings::FindingList;
use crate::review::fixes::Fixes;
use crate::review::study::Study;
use review::faults::{Cell, Mode, Outcome, Row, Table};
use review::fix::Repair;
use review::guesses::Question;
use review::stages::Stage;
use review::why::Chain;

/// The id of the finding, or else of the cell, whose run is open.
pub const OPEN_CELL: &str = "open-cell";

/// The id of the panel's heading.
pub const HEADING: &str = "review-heading";

/// The number of rows, and of pairs, that are shown at first.
const FIRST_ROWS: usize = 10;

/// The panel.
pub struct ReviewPanel {
    /// The title or the name of the shown branch, if the review has added it.
    pub example: Option<String>,
    /// Whether the run multiplies its traffic, which the review does not.
    pub has_other_traffic: bool,
    /// The search for the chain, and its result; `None` unless the run is known to break a promise.
    pub why: Option<(Status, Option<Rc<Chain>>)>,
    /// The fixes for that promise.
    pub fixes: Option<FixList>,
    /// The guesses that change the result.
    pub questions: Vec<Question>,
    /// The table of faults; `None` until it is begun.
    pub faults: Option<FaultTable>,
    /// The findings of an earlier review, which stand in until the table is done.
    pub recalled: Option<FindingList>,
    /// The capacity; `None` until its search is begun.
    pub capacity: Option<CapacityCard>,
}

/// The state of the search for fixes.
#[derive(Default)]
pub struct FixList {
    /// Where it stands.
    pub status: Status,
    /// Its progress in thousandths.
    pub permille: u32,
    /// What it does, or what it has found.
    pub summary: String,
    /// The standard cure in words, unless a fix carries it out. It is known before any fix.
    pub advice: Vec<String>,
    /// The name and the address of the story that teaches that cure.
    pub story: Option<(String, String)>,
    /// The fixes, the best first.
    pub fixes: Vec<FixCard>,
    /// Changes that depend on what only the user knows.
    pub questions: Vec<String>,
    /// What was tried in vain, if there is no fix.
    pub unhelpful: Option<String>,
}

/// A fix.
pub struct FixCard {
    /// The cure in words, with its price.
    pub headline: String,
    /// The changed statements.
    pub lines: Vec<String>,
    /// The real configuration, its trade-offs and its assumptions. Code is between backticks.
    pub notes: Vec<String>,
    /// What it makes worse, and what stays broken.
    pub warnings: Vec<String>,
    /// The name and the address of the story that teaches it.
    pub story: Option<(String, String)>,
    /// The runs that support it, unless the summary says so for all fixes.
    pub support: Option<String>,
    /// What it achieves, over which faults and loads it has held, and where it has not.
    pub range: Vec<String>,
}

/// The table of faults.
#[derive(Default)]
pub struct FaultTable {
    /// Where it stands.
    pub status: Status,
    /// What its workers do.
    pub stage: &'static str,
    /// How many faults, guesses or findings of that stage are done, and how many it has; `None` if it has only one.
    pub progress: Option<(usize, usize)>,
    /// The findings.
    pub findings: FindingList,
    /// Whether the table is shown below them.
    pub is_shown: bool,
    /// The number of single faults.
    pub singles: usize,
    /// The promises that hold without any fault, by index.
    pub promises: Vec<(usize, &'static str)>,
    /// The one that the cells are about; `None` for any.
    pub property: Option<usize>,
    /// The name and the detail of each target, with its cells.
    pub rows: Vec<(String, String, [Option<CellButton>; Mode::ALL.len()])>,
    /// The faults that follow from the design, which have no column.
    pub derived: Vec<(String, CellButton)>,
    /// The number of rows and pairs that are not shown.
    pub hidden: usize,
    /// Whether the open run is that of a cell.
    pub has_open_cell: bool,
    /// Whether the user has asked for all.
    pub is_expanded: bool,
    /// How many pairs break a promise; `None` until they are asked for.
    pub summary_of_pairs: Option<String>,
    /// Those pairs.
    pub pairs: Vec<(String, CellButton)>,
    /// What the runs are, and what they leave out.
    pub remarks: String,
}

/// A cell that opens its run.
pub struct CellButton {
    /// The cell.
    pub cell: Cell,
    /// How many requests suffer in its run, if they were counted.
    pub size: Option<u64>,
    /// What it means, in words.
    pub title: String,
    /// Whether its run is open.
    pub is_open: bool,
}

impl FixList {
    /// The list for the state of a search. `page` is the address of a page that has all stories.
    pub fn of(fixes: &Fixes, page: Option<&str>) -> FixList {
        let status = fixes.crew.status.clone();
        let Some(work) = &fixes.work else {
            return FixList { status, ..FixList::default() };
        };
        let (progress, report) = (work.progress(), &work.report);
        let common = report.common_support().filter(|_| status == Status::Done);
        let summary = match (&status, &common) {
            (Status::Running | Status::Waiting, _) => {
                format!("{}: {} runs so far.", view::text::capital(progress.stage), progress.runs)
            }
            (_, Some(support)) => support.clone(),
            (Status::Done, None) => report.summary(),
            _ => format!("Stopped after {} runs.", progress.runs),
        };

        let advice = report.advice();
        let cure = report.cure.as_ref().filter(|_| !advice.is_empty());
        let cards = report.repairs.iter().map(|repair| FixCard::of(repair, common.is_none(), page));
        FixList {
            status,
            permille: progress.permille,
            summary,
            fixes: cards.collect(),
            unhelpful: report.did_not_help().filter(|_| report.repairs.is_empty()),
            story: cure.and_then(|cure| story_link(&cure.story, page)),
            advice,
            questions: report.questions.clone(),
        }
    }
}

fn story_link(story: &str, page: Option<&str>) -> Option<(String, String)> {
    Some((story.into(), format!("{}#{story}", page?)))
}

impl FixCard {
    fn of(repair: &Repair, has_own_support: bool, page: Option<&str>) -> FixCard {
        let limits = repair.limits().into_iter().map(|limit| format!("Limit: {limit}."));
        let assumptions = repair.assumption.iter().map(|sentence| format!("Assumes: {sentence}"));
        let trade_offs = repair.trade_off.iter().map(|sentence| format!("Trade-off: {sentence}"));
        let still_broken =
            repair.still_broken.iter().map(|name| format!("Stays broken: “{name}”."));

        FixCard {
            headline: repair.headline(),
            lines: repair.lines(),
            notes: repair
                .real_settings
                .iter()
                .cloned()
                .chain(trade_offs)
                .chain(assumptions)
                .collect(),
            warnings: repair.drawbacks().chain(still_broken).collect(),
            story: repair.story.as_ref().and_then(|story| story_link(story, page)),
            support: has_own_support.then(|| repair.support()),
            range: [repair.price()]
                .into_iter()
                .chain(repair.range())
                .chain(limits)
                .chain(repair.other_faults())
                .collect(),
        }
    }
}

impl FaultTable {
    /// The table as the user has chosen to see it. `opened` is the cell whose run is open.
    pub fn of(faults: &Faults, study: &Study, opened: Option<Cell>) -> FaultTable {
        let Faults { property, is_expanded, .. } = *faults;
        let status = faults.crew.status.clone();
        let progress = faults.work.progress();
        let stage = match progress.map(|progress| progress.stage) {
            Some(Stage::Survey) => "Running without faults",
            Some(Stage::Faults) | None => "Injecting faults",
            Some(Stage::Guesses) => "Testing the guesses",
            Some(Stage::Causes) => "Finding causes",
        };
        let Some((table, findings)) = faults.work.table().zip(study.findings()) else {
            return FaultTable { status, stage, ..FaultTable::default() };
        };
        let plan = &table.plan;
        let button = |cell: Cell| CellButton {
            size: table.size_of(&cell).map(|size| size.requests),
            title: title(table, &cell),
            is_open: opened.is_some_and(|it| match it.experiment {
                Some(_) => it.experiment == cell.experiment,
                None => it == cell,
            }),
            cell,
        };
        let (rows, pairs) = (table.rows(property), table.breaking_pairs(property));
        let mut derived = table.derived(property);
        kernel::order::by_key(&mut derived, |cell| cell.holds().into());
        let all = rows.len() + derived.len() + pairs.len();
        let most = if is_expanded { usize::MAX } else { FIRST_ROWS };
        let row = |it: &Row| {
            let target = &plan.targets[it.target];
            (target.name.clone(), target.detail.clone(), it.cells.map(|it| it.map(button)))
        };
        let rows: Vec<_> = rows.iter().take(most).map(row).collect();
        let named = |cell: Cell| (plan.describe(table.faults(cell.experiment)), button(cell));
        let [derived, pairs]: [Vec<_>; 2] =
            [derived, pairs].map(|cells| cells.into_iter().take(most).map(named).collect());
        let promises = plan.properties.iter().map(|it| it.1).enumerate();
        FaultTable {
            status,
            stage,
            progress: progress
                .map(|round| (round.done, round.total))
                .filter(|(_, total)| *total > 1),
            findings: FindingList::of(&findings, table, study, opened),
            is_shown: faults.shows_table,
            singles: table.singles(),
            promises: promises.filter(|it| plan.counts(it.0)).collect(),
            property,
            hidden: all - rows.len() - derived.len() - pairs.len(),
            derived,
            rows,
            has_open_cell: opened.is_some(),
            is_expanded,
            summary_of_pairs: table.summary_of_pairs(),
            pairs,
            remarks: plan.remarks().join(" "),
        }
    }
}

/// A cell in words, with the promises that broke.
fn title(table: &Table, cell: &Cell) -> String {
    let faults = match table.faults(cell.experiment) {
        [] => "No fault".into(),
        faults => table.plan.describe(faults),
    };
    let (result, count) = match cell.outcome() {
        Outcome::Held => ("held", cell.runs),
        Outcome::Undecided => ("undecided", cell.undecided),
        Outcome::SometimesBroken | Outcome::AlwaysBroken => ("broken", cell.broken),
    };
    let mut title = format!("{faults}: {result} in {count} of {} seeds", cell.runs);
    if let Some(size) = table.size_of(cell) {
        title += &format!("; {size}");
    }
    for property in table.broken_by(cell.experiment).iter().filter_map(|it| it.property) {
        if cell.property.is_none_or(|it| it == property) {
            title += &format!("\n{}", table.plan.properties[property].1);
        }
    }
    title
}

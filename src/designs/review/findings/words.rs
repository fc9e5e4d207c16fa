//! The sentences of findings. Each figure in them was measured in the run of the finding's cell, and each setting is the
//! design's.

use kernel::lists::{PushNew, distinct};
use kernel::order::by_key;
use kernel::prose::{
    agree, count, decimal, duration, either, exact_duration, list, list_at_most, number, time,
};
use kernel::time::Time;
use language::decisions::spell;
use language::keys::key_name;
use language::model::{Claim, Facts};
use pattern::architecture;

use super::cause::{Cause, CellSymptom, Reliance, is_loss, is_opaque, lost_blocks};
use super::reason::Failures;
use super::{Basis, Finding, Findings, Folded, Harm, Reason, TestedCause, Topic, Weakness};
use crate::faults::{Cell, Fault, LONGEST, Lapse, Length, Mode, Plan, Scope, Size, Table, Timer};
use crate::guesses::words::{placeholders, proviso};

/// The most terms in a list.
pub(crate) const LISTED: usize = 5;
/// The same for a list in which readers look for a certain block.
pub(super) const LISTED_IN_FULL: usize = 15;

/// Failed requests are the subject of a finding if they are more than this many times its own victims.
const OUTNUMBERS: u64 = 10;

pub fn headline(table: &Table, findings: &Findings) -> String {
    if let Some(sentence) = table.plan.nothing_ran() {
        return sentence;
    }

    let entries = findings.entries();
    let kinds = [
        (Basis::Follows, "follows from the files", "follow from the files"),
        (Basis::Depends, "depends on guesses", "depend on guesses"),
        (Basis::Untested, "may depend on guesses", "may depend on guesses"),
    ];
    let shares = kinds.into_iter().filter_map(|(basis, one, several)| {
        match entries.iter().filter(|entry| entry.basis == basis).count() {
            0 => None,
            1 if entries.len() == 1 => Some(format!("It {one}")),
            1 => Some(format!("1 {one}")),
            count if count == entries.len() => Some(format!("The findings {several}")),
            count => Some(format!("{count} {several}")),
        }
    });
    let found = match list_at_most(&shares.collect::<Vec<_>>(), LISTED).as_str() {
        "" => verdict(table, findings),
        shares => format!("{} {shares}.", verdict(table, findings)),
    };
    let warning = if findings.lacks_users { "No user reaches the application. " } else { "" };
    format!("{warning}{found}{}", findings.accepted_sentence())
}

fn verdict(table: &Table, findings: &Findings) -> String {
    let has_run = |experiment: &usize| table.runs(Some(*experiment)).is_some();
    let tried = (0..table.singles()).filter(has_run).count();
    let faults = match table.singles() {
        all if all == tried => count(all, "single fault"),
        all => format!("{tried} of the {}", count(all, "single fault")),
    };

    let plan = &table.plan;
    let anyway = (0..plan.properties.len()).filter(|property| !plan.counts(*property)).count();
    let others = findings.list.iter().filter(|finding| finding.harm != Harm::WithoutFault).count();
    let others = others + findings.losses.len();
    let origins = [
        (others, format!("from {faults}")),
        (findings.settings.len(), "from the settings".into()),
        (findings.capacity.len(), "about capacity".into()),
    ];
    let noun = if anyway == 0 { "finding" } else { "more finding" };
    let mut terms: Vec<String> = Vec::new();
    for (found, origin) in origins.into_iter().filter(|(found, _)| *found > 0) {
        let found = if terms.is_empty() { count(found, noun) } else { found.to_string() };
        terms.push(format!("{found} {origin}"));
    }

    let proviso = proviso(plan);
    let verdict = match anyway {
        0 if terms.is_empty() && findings.lacks_users => {
            return format!("Until one does, the review of {faults} says little.");
        }
        0 if terms.is_empty() && !findings.unlisted.is_empty() => {
            return format!(
                "No findings yet from {faults}: some break a promise, but only with a node count or a promise that no file states."
            );
        }
        0 if terms.is_empty() && plan.model.promises.is_empty() => {
            return format!("No findings from {faults}, but the design only promises to recover.");
        }
        0 if terms.is_empty() => return format!("No findings from {faults}{proviso}."),
        0 if others == 0 => {
            let none = if findings.restated.is_empty() { "none" } else { "no other" };
            return format!("{}, and {none} from {faults}.", list(&terms));
        }
        0 => return format!("{}.", list(&terms)),
        1 => format!("A promise breaks without any fault{proviso}."),
        count => format!("{count} promises break without any fault{proviso}."),
    };
    if terms.is_empty() { verdict } else { format!("{verdict} {}.", list(&terms)) }
}

pub fn expected(table: &Table, cells: Vec<Cell>) -> Option<Folded> {
    let plan = &table.plan;
    let mut names: Vec<&str> = Vec::new();
    let mut gray = 0;
    for fault in cells.iter().flat_map(|cell| table.faults(cell.experiment)) {
        let target = &plan.targets[fault.target];
        let block = *target.blocks.last()?;
        let has_gray_primary =
            !is_loss(fault.mode) && target.nodes.iter().any(|node| plan.survey.leads(*node));
        let name = match target.scope {
            Scope::Region if has_gray_primary && lost_blocks(plan, target).is_empty() => {
                gray += 1;
                continue;
            }
            Scope::Region => &target.name,
            Scope::Zone if is_loss(fault.mode) => {
                let opaque = target.blocks.iter().find(|block| is_opaque(plan, **block));
                opaque.map_or(target.name.as_str(), |block| plan.block_name(*block))
            }
            // Part of a block is only expected to take it down as its slow or failing primary.
            Scope::Zone | Scope::Node
                if target.scope == Scope::Zone || plan.survey.parts[block].running.len() > 1 =>
            {
                gray += 1;
                continue;
            }
            _ => plan.block_name(block),
        };
        names.push_new(name);
    }

    let whole = format!(
        "strikes all of a part that requests need ({}), or the calls to it",
        either(&names, LISTED_IN_FULL)
    );
    let primary = "makes a primary slow or return errors, which triggers no failover";
    let reasons = match (names.is_empty(), gray) {
        (_, 0) => whole,
        (true, _) => primary.into(),
        (false, _) => format!("{whole}; or that {primary}"),
    };
    let sentence = format!(
        "{}{}, without a finding: each is a fault that {reasons}.",
        count(cells.len(), "expected outage"),
        proviso(plan)
    );
    (!cells.is_empty()).then_some(Folded { sentence, cells })
}

pub fn evidence(table: &Table, finding: &Finding) -> String {
    let Cell { experiment, broken, runs, undecided, .. } = finding.cell;
    let promise = table.plan.properties[finding.property].1;
    let circumstance = match table.faults(experiment) {
        [] => "without a fault".into(),
        faults => format!("with {}", table.plan.describe(faults)),
    };
    let share = if runs > 1 { format!(" in {broken} of {runs} runs") } else { String::new() };
    let is_placeholder = table.plan.is_placeholder(finding.property);
    let kind = if is_placeholder { "The placeholder promise " } else { "" };
    let open = match undecided {
        0 => String::new(),
        _ => format!(", and was undecided at the end of {}", count(undecided, "other run")),
    };
    let mut text = format!("{kind}“{promise}” broke{share} {circumstance}{open}.");

    let quoted = |property: &usize| format!("“{}”", table.plan.properties[*property].1);
    let others: Vec<String> = finding.other_properties.iter().map(quoted).collect();
    if !others.is_empty() && !is_placeholder {
        let culprits = if experiment.is_some() { "faults" } else { "runs" };
        let others = list_at_most(&others, LISTED);
        text += &format!(" The {culprits} of this finding also break {others}.");
    }
    text
}

pub fn why(reason: &Reason, cause: Cause, basis: Basis) -> Option<String> {
    let is_fact = basis == Basis::Stated || basis == Basis::Follows && cause == Cause::Unreplicated;
    let opening = if is_fact { "Because" } else { "As modelled, because" };
    Some(format!("{opening} {}.", reason.clause.as_ref()?))
}

/// The further places of a finding's mechanism, unless its title has them.
pub fn other_places(finding: &Finding) -> Option<String> {
    let places = places(finding);
    (places.len() > 1 && finding.topic.is_none()).then(|| {
        format!("The same kind of cause was found at {}.", list_at_most(&places[1..], LISTED))
    })
}

fn places(finding: &Finding) -> Vec<String> {
    distinct(finding.causes.iter().map(TestedCause::place))
}

/// Where imported files state the single nodes of a finding.
pub fn sources(plan: &Plan, finding: &Finding) -> Option<String> {
    let blocks = finding.blocks.iter().filter(|_| finding.cause == Cause::Unreplicated);
    let origins = blocks.filter_map(|block| {
        plan.model.origins.of_block(plan.block_name(*block), key_name::REPLICAS)
    });
    let places: Vec<&str> = origins.map(|origin| origin.place.as_str()).collect();
    (!places.is_empty()).then(|| format!("See {}.", list(&places)))
}

pub fn also(table: &Table, others: &[Cell]) -> Option<String> {
    // The list is cut short, and a deploy or a pause tells more than yet another outage.
    let mut others = others.to_vec();
    by_key(&mut others, |cell| {
        table.faults(cell.experiment).iter().all(|fault| Mode::ALL.contains(&fault.mode)).into()
    });
    (!others.is_empty()).then(|| {
        format!(
            "Other faults with similar symptoms: {}{}.",
            faults(table, &others),
            proviso(&table.plan)
        )
    })
}

/// A finding as a line of the weakness that it restates.
pub fn restated(table: &Table, finding: &Finding) -> String {
    let proviso = if finding.basis.is_certain() { "" } else { proviso(&table.plan) };
    format!("A promise breaks with {}{proviso}.", faults(table, &[finding.cell]))
}

/// A finding as a line of the one that it is folded into.
pub fn folded(finding: &Finding) -> String {
    let detail = finding.reservation.as_ref().or(finding.why.as_ref());
    format!(
        "{} too.{}",
        finding.title,
        detail.map_or(String::new(), |sentence| format!(" {sentence}"))
    )
}

pub fn remark(opening: &str, Weakness { title, sentences, ids, .. }: &Weakness) -> String {
    format!("{opening}: {title} ({}). {}", spell(ids), sentences.join(" "))
}

/// What follows the size of a finding that does not count requests itself.
pub(super) fn failures(Failures { failed, requests }: Failures) -> String {
    format!(
        " In the same run, {} of {} {}.",
        number(failed),
        count(requests, "request"),
        agree(failed, "fails", "fail")
    )
}

pub fn pairs(table: &Table) -> Option<Folded> {
    let (mut sentence, cells) = (table.summary_of_pairs()?, table.breaking_pairs(None));
    if let Some(first) = cells.first() {
        sentence += &format!(" One is {}.", faults(table, &[*first]));
    }
    Some(Folded { sentence, cells })
}

/// The faults of some cells, as a list.
pub fn faults(table: &Table, cells: &[Cell]) -> String {
    let name = |cell: &Cell| match table.faults(cell.experiment) {
        pair @ [_, _] if cells.len() > 1 => format!("({})", table.plan.describe(pair)),
        faults => table.plan.describe(faults),
    };
    list_at_most(&cells.iter().map(name).collect::<Vec<_>>(), LISTED)
}

/// The size of a finding's own cell, and that of its `worst` one if that is larger by more than
/// the tenth that seeds make.
pub fn extent(symptom: &CellSymptom, size: Option<&Size>, worst: &CellSymptom) -> String {
    let CellSymptom { run, property, .. } = symptom;
    let message = run.messages.iter().find(|(broken, _)| broken == property);
    let at = time(run.broke(*property).unwrap_or(Time::ZERO));
    let remark = placeholders(symptom.plan.assumed()).map_or("", |_| " (placeholder figures)");
    match (size, message) {
        (Some(size), _) if worst.victims() > symptom.victims() + symptom.victims() / 10 => {
            let faults = worst.plan.describe(worst.faults);
            format!("{size}; {} with {faults}{remark}.", number(worst.victims()))
        }
        (Some(size), _) => format!("{size}{remark}."),
        (None, Some((_, message))) => format!("By {at}, {message}{remark}."),
        (None, None) => format!("The promise is broken by {at}{remark}."),
    }
}

/// The harm and the fault of a finding's own cell, or else its topic with the places where runs have shown that.
pub(super) fn title(
    finding: &Finding,
    symptom: &CellSymptom,
    failures: Option<Failures>,
) -> String {
    let Finding { basis, topic, harm, blocks, .. } = finding;
    let plan = symptom.plan;
    let faults = |tense| {
        let clauses: Vec<String> =
            symptom.faults.iter().map(|fault| circumstance(plan, fault, tense)).collect();
        clauses.join(" and ")
    };
    let has_mode = |mode| symptom.faults.iter().any(|fault| fault.mode == mode);
    // The work that a lasting outage strands is the least of its harm.
    let is_lasting = symptom.faults.iter().any(|fault| fault.length == Length::ForGood);
    let is_outage = is_lasting
        && failures.is_some_and(|failures| {
            failures.are_most() && failures.failed > OUTNUMBERS * symptom.victims()
        });
    let consequence = if is_outage { "Most requests fail".into() } else { consequence(symptom) };
    let names: Vec<&str> = blocks.iter().map(|block| plan.block_name(*block)).collect();
    let places = places(finding);
    let title = match (topic, harm) {
        (Some(Topic::SlowStarts), _) => {
            let delays = if basis.is_certain() { "delays" } else { "may delay" };
            let (names, limit) = (list_at_most(&places, LISTED), duration(plan.model.recovery));
            return format!("The slow start of {names} {delays} recovery beyond {limit}");
        }
        (Some(Topic::SingleNodes), _) => {
            let verdict = match (names.len(), basis.is_certain()) {
                (1, true) => "is a single point",
                (_, true) => "are single points",
                (1, false) => "may be a single point",
                (_, false) => "may be single points",
            };
            return format!("{} {verdict} of failure", list_at_most(&names, LISTED));
        }
        (Some(Topic::MissingTimeouts), _) => {
            let lack = agree(places.len(), "A timeout is", "Timeouts are");
            format!("{lack} missing or too long on {}", list_at_most(&places, LISTED))
        }
        (Some(Topic::Gaps), _) if names.len() > 1 => {
            format!(
                "Requests suffer until a failover or a health check takes effect at {}",
                list_at_most(&names, LISTED)
            )
        }
        _ if has_mode(Mode::Story) => format!("{consequence} in the scenario as written"),
        (_, Harm::WithoutFault) => format!("{consequence} without any fault"),
        (_, Harm::NoRecovery) => {
            format!(
                "No recovery within {} after {}",
                duration(plan.model.recovery),
                faults(Tense::Past)
            )
        }
        (_, Harm::Spreads) if !has_mode(Mode::Flushed) => {
            let is_backlog = matches!(
                plan.claim(finding.property),
                Some(Claim::LevelBelow(..) | Claim::AgeBelow(..))
            );
            let contrast = match symptom.reliance {
                Reliance::None if is_backlog => "the consumers do not need it",
                Reliance::None => "they do not need it",
                Reliance::Few => "most of them do not need it",
                Reliance::Fallback => "it is only their fallback",
                Reliance::Cache => "it is only a cache",
            };
            format!("{consequence} when {}, although {contrast}", faults(Tense::Present))
        }
        // No sentence about the cause names the block.
        _ if symptom.cause == Cause::OneZone && finding.causes.is_empty() => {
            let block = symptom.block.map_or("a needed block", |block| plan.block_name(block));
            format!("{consequence} when {}, and with it all of {block}", faults(Tense::Present))
        }
        _ => {
            format!("{consequence} when {}", faults(Tense::Present))
        }
    };
    if basis.is_certain() { title } else { title + proviso(plan) }
}

#[derive(Clone, Copy)]
enum Tense {
    Present,
    Past,
}

/// A fault as a clause: `the primary of db is down`.
fn circumstance(plan: &Plan, fault: &Fault, tense: Tense) -> String {
    let target = &plan.targets[fault.target];
    let block = &plan.design.blocks[target.blocks[0]];
    let running = &plan.survey.parts[target.blocks[0]].running;
    let subject = match target.scope {
        Scope::Node if running.len() > 1 => {
            let role = match (running.contains(&(target.nodes[0].0, true)), block.kind) {
                (true, architecture::Kind::Store) if block.shards > 1 => "a primary",
                (true, architecture::Kind::Store) => "the primary",
                (true, _) => "the leader",
                (false, _) => "one node",
            };
            format!("{role} of {}", block.name)
        }
        Scope::Block if Mode::ALL.contains(&fault.mode) => format!("all of {}", target.name),
        Scope::Edge => format!("the link {}", target.name),
        _ => target.name.clone(),
    };

    let traffic = |verbs: [&str; 2]| {
        let factor = decimal(u64::from(fault.traffic) * 10);
        format!(
            "traffic from {} {} to {factor} times its usual rate",
            block.name, verbs[tense as usize]
        )
    };
    let state = match (fault.mode, target.scope) {
        (Mode::Surging, _) => return traffic(["surges", "surged"]),
        (Mode::Growing, _) => return traffic(["grows", "grew"]),
        (Mode::Failing, Scope::Edge) => "losing messages".into(),
        (Mode::Failing, _) => "returning errors".into(),
        (Mode::CutOff, Scope::Edge) => "cut".into(),
        (Mode::Split, _) if let Some(caller) = plan.companion(fault) => {
            format!("partitioned off together with {caller}")
        }
        (mode, _) => mode.name().into(),
    };
    let length = match fault.length {
        Length::Brief => String::new(),
        // These two timers explain nothing in a title, and the longest outage may fall short of its own.
        Length::Outlasting(timer)
            if matches!(timer, Timer::Deadline | Timer::Probe) || fault.duration() >= LONGEST =>
        {
            format!(" for {}", exact_duration(fault.duration()))
        }
        Length::Outlasting(timer) => {
            format!(" for {}, which outlasts {}", exact_duration(fault.duration()), timer.name())
        }
        Length::ForGood => " for good".into(),
    };
    format!("{subject} {} {state}{length}", ["is", "was"][tense as usize])
}

/// What goes wrong, as the beginning of a title.
fn consequence(symptom: &CellSymptom) -> String {
    let CellSymptom { plan, run, property, .. } = *symptom;
    let block = |block: &u8| plan.block_name(usize::from(*block));
    let fact = |fact: &u16| &plan.model.facts[usize::from(*fact)];
    let lapse = run.toll(property).map(|toll| toll.lapse);
    let is_missing = matches!(lapse, Some(Lapse::Missing { .. }));
    let Some(claim) = plan.claim(property) else { return "Requests keep failing".into() };
    match claim {
        Claim::Objective(objective) if let Some(limit) = objective.rto => {
            format!(
                "Requests from {} fail for more than {}",
                block(&objective.load),
                duration(limit)
            )
        }
        Claim::Objective(objective) => {
            match plan.impact(run, property).map(|impact| impact.limit) {
                Some(Some(_)) => format!("Requests from {} are too slow", block(&objective.load)),
                Some(None) => format!("Requests from {} fail", block(&objective.load)),
                None => format!("Requests from {} miss their objective", block(&objective.load)),
            }
        }
        Claim::Facts(
            Facts::ExactlyOnce(Some(first), second, _) | Facts::LeadsTo(first, second, _),
        ) if is_missing => {
            format!("Requests are {} but not {}", fact(first), fact(second))
        }
        Claim::Facts(Facts::AtMostOnce(second)) => format!("Requests are {} twice", fact(second)),
        Claim::Facts(Facts::ExactlyOnce(_, second, _) | Facts::LeadsTo(_, second, _)) => {
            match lapse {
                Some(Lapse::Repeated(_)) => format!("Requests are {} twice", fact(second)),
                Some(Lapse::Late) => format!("Requests are {} too late", fact(second)),
                Some(_) => format!("Requests succeed but are not {}", fact(second)),
                None => format!("Requests are not {} as promised", fact(second)),
            }
        }
        Claim::Facts(Facts::Equal(first, second, _)) => {
            format!("The amounts of {} and {} differ", fact(first), fact(second))
        }
        Claim::Facts(Facts::Never(first, second)) if first == second => {
            format!("Requests are {}", fact(first))
        }
        Claim::Facts(Facts::Never(first, second)) => {
            format!("Requests are both {} and {}", fact(first), fact(second))
        }
        Claim::InOrder(first) => format!("Requests are {} out of order", fact(first)),
        Claim::OwnWrites(store) => format!("Requests miss their own writes to {}", block(store)),
        Claim::NoOldLeader(store) => format!("An old leader writes to {}", block(store)),
        Claim::NoLostUpdate(store) => format!("Updates of {} are lost", block(store)),
        Claim::WritesStay(store) => format!("Acknowledged writes to {} are lost", block(store)),
        Claim::Bound(store, ..) => format!("Rows of {} pass their bound", block(store)),
        Claim::ConstantSum(stores, _) => {
            format!(
                "The sum of {} changes",
                list_at_most(&stores.iter().map(block).collect::<Vec<_>>(), LISTED)
            )
        }
        Claim::Staleness(store, _) => format!("Reads from {} are stale", block(store)),
        Claim::Follows(projection) => {
            format!(
                "Changes of {} do not reach {} in time",
                block(&projection.source),
                block(&projection.view)
            )
        }
        Claim::LevelBelow(level, _) | Claim::AgeBelow(level, _) => {
            format!("The backlog of {} exceeds its limit", block(level))
        }
    }
}

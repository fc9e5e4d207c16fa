//! The review as one Markdown comment: the verdict, a few lines for each design, and folded details.
//!
//! The headline counts the promises that break, including new and expected ones. The gravest findings come first. Lists
//! and tables have at most 12 rows. To stay within GitHub's 65,536 characters, the comment drops the links of single
//! faults, then details, then the last designs; `--json` has everything.
//!
//! Names of files, blocks, branches and promises stay text: they cannot add markup, HTML, links or workflow commands.
//! An invisible word joiner (U+2060) follows the `@` of a mention and the `#` of a reference, so that nobody is
//! notified.

use export::markdown::{escape, fenced, link};
use kernel::prose::{count, time};
use kernel::time::Time;
use operations::change::findings::{
    Chain, Design, FaultChange, FindingTrend, Label, Level, Status, share,
};
use operations::change::{Edit, Metrics, Shift, Tally, Trend};
use operations::fix::words::markdown_list;

/// GitHub takes 65,536 characters. This leaves room for the last lines, and for what an Action adds.
const BYTES: usize = 64_000;
/// The most items in a list or rows in a table.
const ROWS: usize = 12;

/// How much is said about a design.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Detail {
    /// The list of findings, without links.
    Findings,
    /// Also the tables, chains and fix, and links to the main runs.
    Tables,
    /// Also a link for each fault.
    Links,
}

/// The comment. `is_local` says that its links lead to `faultline open`.
pub fn of(designs: &[Design], commit: &str, is_local: bool) -> String {
    let mut designs: Vec<&Design> = designs.iter().collect();
    let verdict = verdict(&designs);
    designs.sort_by_cached_key(|it| {
        let level = it.findings().first().map_or(Level::Notice, |it| it.level);
        (it.regressions() == 0, it.errors.is_empty(), level, it.status == Status::Equivalent)
    });
    // Every design gets its findings before any gets its details.
    let mut room = BYTES;
    let mut sections = Vec::new();
    for design in &designs {
        let section = section(design, Detail::Findings);
        let Some(rest) = room.checked_sub(section.len()) else { break };
        room = rest;
        sections.push(section);
    }
    let mut is_shortened = sections.len() < designs.len();
    for detail in [Detail::Tables, Detail::Links] {
        for (old, design) in sections.iter_mut().zip(&designs) {
            let new = section(design, detail);
            match (room + old.len()).checked_sub(new.len()) {
                Some(rest) => (room, *old) = (rest, new),
                None => is_shortened |= detail == Detail::Tables,
            }
        }
    }
    let mut footer = format!("Compared with {}.", commit.get(..10).unwrap_or(commit));
    if is_shortened {
        let (listed, all) = (sections.len(), count(designs.len(), "design"));
        footer += &format!(" Shortened to fit, with {listed} of {all}; `--json` has everything.");
    }
    if designs.iter().any(|it| it.link.is_some()) {
        footer += " Simulated runs are evidence, not proof.";
        footer += if is_local { " The links work while `faultline open` is running." } else { "" };
    }
    format!("## Faultline: {verdict}\n\n{}<sub>{footer}</sub>\n", sections.concat())
}

fn verdict(designs: &[&Design]) -> String {
    if designs.is_empty() {
        return "no design has changed".into();
    }
    let promises = || designs.iter().flat_map(|it| &it.promises);
    let (added, regressions): (Vec<_>, Vec<_>) =
        promises().filter(|promise| promise.regression).partition(|promise| promise.is_new_claim);
    let relaxed =
        promises().filter(|it| matches!(it.edit, Edit::Weakened | Edit::Changed | Edit::Removed));
    let fixed = promises().filter(|it| {
        it.trend == Trend::Fixed && !matches!(it.edit, Edit::Weakened | Edit::Changed)
    });
    let with_status = |status| designs.iter().filter(|it| it.status == status).count();
    let having = |has: fn(&Design) -> bool| designs.iter().filter(|design| has(design)).count();
    // These count the lines below the verdict, so that it cannot contradict them.
    let findings: Vec<_> = designs.iter().flat_map(|it| it.findings()).collect();
    let labelled = |label| findings.iter().filter(|it| it.label == label).count();
    let bad_news = [
        (having(|design| !design.errors.is_empty()), "design", "could not be reviewed"),
        (having(|design| !design.objections.is_empty()), "design", "unproven"),
        (labelled(Label::Broken), "implied promise", "broken"),
        (labelled(Label::BreaksMoreOften), "promise", "broken more often"),
        (labelled(Label::NewFailureMode), "promise", "with a new failure mode"),
        (labelled(Label::Vulnerable), "new promise", "broken by single faults"),
        (labelled(Label::BrokenAsExpected), "promise", "broken as expected"),
        (labelled(Label::BrokenAsAccepted), "promise", "broken as accepted"),
    ];
    let changes = designs.iter().flat_map(|design| &design.finding_changes);
    let data_at_risk =
        changes.filter(|finding| finding.regression).map(|finding| escape(&finding.title)).next();
    let resolved: usize = designs.iter().map(|design| design.resolved.len()).sum();
    let breaks = format!("breaks {}", count(regressions.len(), "promise"));
    let adds = format!("adds {}", count(added.len(), "broken promise"));
    let first = match (regressions.len(), added.len()) {
        (1.., 1..) => Some(format!("this change {breaks}, and {adds}")),
        (1.., 0) => Some(format!("this change {breaks}")),
        (0, 1..) => Some(format!("this change {adds}")),
        _ if let Some(title) = data_at_risk => Some(format!("this change adds a finding: {title}")),
        _ if labelled(Label::Price) > 0 => Some(format!(
            "this change resolves {}, at a price: {} newly broken under a fault",
            count(resolved, "finding"),
            count(labelled(Label::Price), "promise"),
        )),
        _ => bad_news.iter().all(|it| it.0 == 0).then(|| "no promise is newly broken".into()),
    };
    let others = bad_news.into_iter().chain([
        (relaxed.count(), "promise", "weakened or removed"),
        (labelled(Label::Undecided), "promise", "undecided"),
        (labelled(Label::NoLongerExercised), "promise", "no longer exercised"),
        (labelled(Label::NotExercised), "new promise", "not exercised"),
        (having(|design| design.has_unusable_base), "design", "without a base that runs"),
        (with_status(Status::Deleted), "design", "deleted"),
        (with_status(Status::Ignored), "design", "now ignored"),
        (fixed.count(), "promise", "fixed"),
        (having(|design| design.caveat.is_some()), "design", "based on guesses"),
    ]);
    let others = others.filter(|it| it.0 > 0).map(|it| format!("{} {}", count(it.0, it.1), it.2));
    first.into_iter().chain(others).collect::<Vec<_>>().join("; ")
}

fn section(design: &Design, detail: Detail) -> String {
    let mut title = format!("**{}**", escape(&design.name()));
    title += match design.status {
        Status::Changed => "",
        Status::New => " is new",
        Status::Deleted => " is deleted",
        Status::Ignored => " is now ignored",
        Status::Equivalent => " runs as before",
    };
    title.extend(design.was.iter().map(|it| format!(" (was {})", escape(it))));
    if detail > Detail::Findings {
        let label = if design.status == Status::New { "open it" } else { "before and after" };
        title.extend(design.link.iter().map(|it| format!(" · {}", link(label, it))));
    }
    let items: String = items(design, detail).iter().map(|it| format!("- {it}\n")).collect();
    let details = if detail > Detail::Findings { details(design, detail) } else { Vec::new() };
    let folded =
        format!("<details><summary>Details</summary>\n\n{}\n\n</details>", details.join("\n\n"));
    let parts = [title.as_str(), items.trim_end(), if details.is_empty() { "" } else { &folded }];
    parts.iter().filter(|it| !it.is_empty()).map(|it| format!("{it}\n\n")).collect()
}

/// What a reviewer sees without unfolding anything.
fn items(design: &Design, detail: Detail) -> Vec<String> {
    let labelled = |label: &str, text: &str| format!("**{label}:** {}", escape(text));
    let mut findings = design.findings();
    // A new design has its single faults in one line, below.
    findings.retain(|it| design.status != Status::New || it.label != Label::Vulnerable);
    let errors = design.errors.iter().map(|error| labelled("Not reviewed", &error.to_string()));
    let objections = (!design.objections.is_empty())
        .then(|| labelled("Unproven", &design.objections.join("; ")));
    let mut items = capped(
        errors
            .chain(objections)
            .chain(findings.iter().map(|it| labelled(it.label.word(), &it.sentence)))
            .collect(),
    );
    let is_quiet = items.is_empty() && design.status == Status::Changed;
    let mut causes = Vec::new();
    if let Some(chain) = design.chains.first() {
        let fault = chain.fault.as_ref().map(|it| format!("with {it}, ")).unwrap_or_default();
        let cause =
            if chain.is_circular { String::new() } else { format!(", because {}", chain.cause) };
        let sentences = match &chain.totals {
            Some(totals) => format!(
                "{fault}{} up to the violation{cause}. Over the whole run: {totals}",
                chain.why
            ),
            None => format!("{fault}{}{cause}.", chain.why),
        };
        let why =
            labelled(if design.caveat.is_some() { "Why, as modelled" } else { "Why" }, &sentences);
        let run = chain.link.iter().filter(|_| detail > Detail::Findings);
        causes.push(
            why + &run.map(|it| format!(" {}", link("See this run", it))).collect::<String>(),
        );
    }
    if let Some(fix) = &design.fix {
        let warning =
            fix.warning.as_ref().map(|warning| format!(" But {warning}.")).unwrap_or_default();
        let text = format!("{} ({}).{warning}", fix.headline, fix.changes.join("; "));
        let story = fix.story.as_ref().map(|story| format!(" {}", link("See how it works", story)));
        causes.push(labelled("Suggested fix", &text) + &story.unwrap_or_default());
    }
    let is_broken = |label| {
        matches!(
            label,
            Label::NewlyBroken | Label::NewAndBroken | Label::Broken | Label::BreaksMoreOften
        )
    };
    let last_broken = findings.iter().rposition(|it| is_broken(it.label));
    let first = usize::from(!design.objections.is_empty());
    let at = last_broken.map_or(0, |index| first + index + 1).min(items.len());
    items.splice(at..at, causes);
    if is_quiet {
        // A design that nearly everything breaks cannot get worse, and must not look sound for that.
        let still = design.single_faults.as_ref().and_then(|it| {
            let (breaking, tried) = (it.breaking[1].filter(|count| *count > 0)?, it.tried[1]?);
            Some(format!(", but {breaking} of {tried} single faults still break one"))
        });
        items.push(format!("No promise has a different result{}.", still.unwrap_or_default()));
    }
    items.extend(single_faults(design).filter(|_| design.status == Status::New));
    let decided = design.finding_changes.iter().map(|finding| match finding.trend {
        FindingTrend::New => {
            format!("{} (`{}`).", labelled("New finding", &finding.title), finding.ids.join(" "))
        }
        FindingTrend::Accepted => {
            labelled("Accepted", &format!("{}: “{}”.", finding.title, finding.reasons.join("; ")))
        }
    });
    let resolved = design.resolved.iter().map(|title| labelled("Resolved", title) + ".");
    let unmatched = design.unmatched.iter().map(|sentence| escape(sentence));
    items.extend(capped(decided.chain(resolved).chain(unmatched).collect()));
    items.extend(moves(&design.metrics));
    items.extend(design.notes.iter().chain(&design.caveat).map(|note| escape(note)));
    items
}

fn capped(mut items: Vec<String>) -> Vec<String> {
    if items.len() > ROWS {
        let more = items.split_off(ROWS - 1).len();
        items.push(format!("And {more} more."));
    }
    items
}

fn single_faults(design: &Design) -> Option<String> {
    let faults = design.single_faults.as_ref()?;
    let share =
        |side: usize| Some(format!("{} of {}", faults.breaking[side]?, faults.tried[side]?));
    let before = share(0).map(|it| format!(", before {it}")).unwrap_or_default();
    let mut line = format!("Single faults that break a promise: {}{before}.", share(1)?);
    if !faults.not_counted.is_empty() {
        let when = if before.is_empty() { "" } else { " now or before" };
        let names = escape(&faults.not_counted.join("”, “"));
        line += &format!(" Not counted, because broken without any fault{when}: “{names}”.");
    }
    Some(line)
}

/// A line for each load whose metrics have moved, or one that says that none have.
fn moves(metrics: &[Metrics]) -> Vec<String> {
    let line = |it: &Metrics| {
        let moved = it.shifts().into_iter().filter(|it| it.1.moved);
        let moved: Vec<_> = moved.map(|(name, _, [a, b])| format!("{name} {a} → {b}")).collect();
        let load = escape(&it.load);
        (!moved.is_empty())
            .then(|| format!("**Metrics** of {load} {}: {}.", it.condition(), moved.join(", ")))
    };
    let lines: Vec<String> = metrics.iter().filter_map(line).collect();
    match metrics.iter().all(|it| it.success.noise.is_some()) {
        _ if metrics.is_empty() || !lines.is_empty() => capped(lines),
        true => vec!["Success rate and p99 are the same or within noise.".into()],
        false => vec!["There are too few seeds to compare success rate and p99.".into()],
    }
}

/// The folded paragraphs.
fn details(design: &Design, detail: Detail) -> Vec<String> {
    let mut parts: Vec<String> = design.chains.iter().flat_map(chain).collect();
    if let Some(fix) = &design.fix {
        parts.extend(["**Suggested fix**".into(), fenced("diff", &fix.diff)]);
        parts.push(markdown_list(&fix.price));
    }
    let runs = |it: Option<Tally>| match it {
        None => "–".into(),
        Some(it) if it.undecided > 0 => format!("{} ({} undecided)", share(it), it.undecided),
        Some(it) => share(it),
    };
    let fault = |it: &FaultChange| {
        let (name, after) = (escape(it.fault.as_deref().unwrap_or("no fault")), runs(it.runs[1]));
        let address = it.link.as_ref().filter(|_| detail == Detail::Links);
        let after = address.map_or(after.clone(), |it| link(&after, it));
        format!("{name} | {} | {} | {after}", escape(it.name), runs(it.runs[0]))
    };
    parts.extend(single_faults(design).filter(|_| design.status != Status::New));
    let head = "single fault | promise | runs broken before | after";
    parts.extend(table(head, design.faults.iter().map(fault).collect()));
    let promises = design
        .promises
        .iter()
        .map(|it| format!("{} | {} | {}", escape(it.name), runs(it.runs[0]), runs(it.runs[1])));
    parts.extend(table(
        "promise, in the scenario as written | runs broken before | after",
        promises.collect(),
    ));
    let metrics = design.metrics.iter().map(|it| {
        let [success, p99] = it.shifts().map(|(_, shift, values)| cell(shift, values));
        format!("{}, {} | {success} | {p99} | {}", escape(&it.load), it.condition(), it.seeds)
    });
    parts.extend(table("load | mean success rate | mean p99 | seeds", metrics.collect()));
    parts
}

fn cell(shift: Shift, [before, after]: [String; 2]) -> String {
    match shift {
        Shift { moved: true, .. } => format!("**{before} → {after}**"),
        _ if before == after => format!("{after}, the same"),
        Shift { noise: Some(_), .. } => format!("{before} → {after}, within noise"),
        _ => format!("{before} → {after}, too few seeds to tell"),
    }
}

fn chain(chain: &Chain) -> [String; 2] {
    let fault = chain.fault.as_ref().map(|it| format!(" with {it}")).unwrap_or_default();
    let title = escape(&format!("Why “{}” breaks{fault}", chain.name));
    let steps = chain.steps.iter().zip(1..).map(|(it, number)| {
        format!(
            "{number}. {}: {}",
            time(Time(it.at)),
            escape(&format!("{} {}", it.text, it.detail))
        )
    });
    [format!("**{title}**"), steps.collect::<Vec<_>>().join("\n")]
}

fn table(head: &str, rows: Vec<String>) -> Option<String> {
    let rule = "---|".repeat(head.split('|').count());
    let rows: String = capped(rows).iter().map(|it| format!("\n| {it} |")).collect();
    (!rows.is_empty()).then(|| format!("| {head} |\n|{rule}{rows}"))
}

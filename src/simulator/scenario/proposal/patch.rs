//! The difference between two designs, as the lines of an option.
//!
//! ```text
//! edge checkout -> bank timeout=1s           sets this, and leaves the edge's other settings to the design
//! service checkout
//!   on order: publish jobs.charge            replaces this operation, or adds it
//! service billing                            adds what the design lacks
//!   on jobs.charge: bank.charge
//! remove service mailer
//! remove retries from edge checkout -> orders
//! remove on digest from service reports
//! order buyers checkout billing bank         where a new block is not to come last
//! ```
//!
//! Designs are in their canonical form, so splitting them into statements needs no parser. The result of a patch goes
//! through the parser like any design.

use kernel::order::by_key;
use pattern::diagnostic::Message;

const REMOVE: &str = "remove ";
const ORDER: &str = "order ";
const PIN: &str = "pin";
/// The words for the arrivals of a load, of which it has one.
const ARRIVALS: [&str; 4] = ["open", "every", "closed", "once"];

#[derive(Clone, Default)]
struct Design {
    /// The comments about the whole design, above and below its statements.
    margins: [Vec<String>; 2],
    statements: Vec<Statement>,
}

#[derive(Clone, Default, PartialEq)]
struct Statement {
    /// What identifies it: `service api`, `edge api -> db`, or a whole promise.
    head: String,
    settings: Vec<String>,
    operations: Vec<Operation>,
    /// The lines above it, and then what follows it in its line.
    comments: Vec<String>,
    remark: String,
}

#[derive(Clone, PartialEq)]
struct Operation {
    /// `on order`, or `do`.
    head: String,
    lines: Vec<String>,
}

/// The lines that turn one design into another.
pub fn between(base: &[String], changed: &[String]) -> Vec<String> {
    let (base, changed) = (Design::of(base), Design::of(changed));
    let gone = base.statements.iter().filter(|old| changed.find(&old.head).is_none());
    // An edge goes with its blocks.
    let gone = gone.filter(|old| old.ends().all(|name| changed.names().contains(&name)));
    let mut lines = Vec::from_iter(gone.map(|old| format!("{REMOVE}{}", old.head)));

    for new in &changed.statements {
        match base.find(&new.head) {
            Some(old) => lines.extend(old.changes_to(new)),
            None => lines.extend(new.lines()),
        }
    }

    // Nodes are numbered in the order of their blocks, so another order is another run.
    if base.with(&lines).is_ok_and(|patched| patched.names() != changed.names()) {
        lines.push(format!("{ORDER}{}", changed.names().join(" ")));
    }
    lines
}

/// A design with the lines of an option. The error names a line that removes what is not there.
pub fn apply(base: &[String], lines: &[String]) -> Result<Vec<String>, String> {
    Ok(Design::of(base).with(lines)?.lines())
}

/// Whether a line removes what the design does not have.
pub fn is_spent(base: &[String], line: &str) -> bool {
    line.strip_prefix(REMOVE).is_some_and(|target| Design::of(base).remove(target).is_err())
}

/// Whether a statement lapses when an option removes what it is about.
pub fn is_dependent(line: &str) -> bool {
    line.starts_with("edge ") || line.starts_with("promise ")
}

/// A design with what all its options share, taken from one of them: where its cards are, and its own comments.
pub fn with_layout_of(base: &[String], changed: &[String]) -> Vec<String> {
    let (mut base, changed) = (Design::of(base), Design::of(changed));
    for old in &mut base.statements {
        let Some(new) = changed.find(&old.head) else { continue };
        old.settings.retain(|setting| key(setting) != PIN);
        old.settings.extend(new.settings.iter().filter(|setting| key(setting) == PIN).cloned());
    }
    base.margins = changed.margins;
    base.lines()
}

/// The difference in words, the largest changes first. `label` gives the label of a block.
pub fn summary(base: &[String], changed: &[String], label: &dyn Fn(&str) -> String) -> Vec<String> {
    let (base, changed) = (Design::of(base), Design::of(changed));
    let subject = |statement: &Statement| match statement.name() {
        Some(name) => label(name),
        None if statement.keyword() == "edge" => {
            Vec::from_iter(statement.ends().map(label)).join(" → ")
        }
        None => statement.head.clone(),
    };

    let mut summary = Vec::new();
    for (sign, own, other) in [('+', &changed, &base), ('−', &base, &changed)] {
        let parts = own.statements.iter().filter(|statement| {
            let is_part = statement.name().is_some() || statement.keyword() == "promise";
            is_part && other.find(&statement.head).is_none()
        });
        summary.extend(parts.map(|part| format!("{sign} {}", subject(part))));
    }

    // An edge without settings has no statement.
    let joins_common_blocks = |edge: &&Statement| {
        let is_common = |name| [&base, &changed].iter().all(|own| own.names().contains(&name));
        edge.keyword() == "edge" && edge.ends().all(is_common)
    };
    let plain = Statement::default();
    let kept = changed.statements.iter().filter_map(|new| match base.find(&new.head) {
        None if joins_common_blocks(&new) => Some((new, &plain, new)),
        old => Some((new, old?, new)),
    });
    let reset = base.statements.iter().filter(|old| changed.find(&old.head).is_none());
    let reset = reset.filter(|old| joins_common_blocks(old) && changed.uses(old));
    let reset = reset.map(|old| (old, old, &plain));
    for (named, old, new) in kept.chain(reset) {
        let added = new.settings.iter().filter(|setting| !old.settings.contains(setting));
        let added = added.filter(|setting| key(setting) != PIN);
        let removed = old.keys_missing_in(new).filter(|key| *key != PIN);
        let mut words = Vec::from_iter(added.map(|setting| setting.replace('=', " ")));
        words.extend(removed.map(|key| format!("default {key}")));
        words.extend((old.operations != new.operations).then(|| changed_steps(old, new)));
        if !words.is_empty() {
            summary.push(format!("{}: {}", subject(named), words.join(", ")));
        }
    }
    summary
}

/// The first step that a block has gained, or else the first that it has lost.
fn changed_steps(old: &Statement, new: &Statement) -> String {
    let first_own = |own: &Statement, other: &Statement| {
        own.steps().find(|step| other.steps().all(|known| known != *step)).map(String::from)
    };
    let lost = || first_own(old, new).map(|step| format!("no {step}"));
    first_own(new, old).or_else(lost).unwrap_or_else(|| "steps rearranged".into())
}

impl Design {
    /// Whether one end of an edge names the other.
    fn uses(&self, edge: &Statement) -> bool {
        let is_end = |name: &str| edge.ends().any(|end| end == name);
        self.statements.iter().filter(|block| block.name().is_some_and(is_end)).any(|block| {
            let lines = block.operations.iter().flat_map(|operation| &operation.lines);
            let is_gap = |letter: char| !letter.is_alphanumeric() && !"-_".contains(letter);
            let mut words = lines.chain(&block.settings).flat_map(|line| line.split(is_gap));
            words.any(|word| is_end(word) && block.name() != Some(word))
        })
    }

    fn of(lines: &[String]) -> Design {
        let is_comment = |line: &String| line.trim_start().starts_with('#');
        let first = lines.iter().position(|line| !is_comment(line)).unwrap_or(lines.len());
        let above = lines[..first].iter().rposition(|line| line == "#").map_or(0, |at| at + 1);

        let mut statements: Vec<Statement> = Vec::new();
        let mut comments = Vec::new();
        let mut margin = usize::MAX;
        for line in &lines[above..] {
            let indentation = line.len() - line.trim_start().len();
            match statements.last_mut() {
                _ if is_comment(line) => comments.push(line.clone()),
                Some(block) if indentation > 0 => {
                    if indentation <= margin {
                        margin = indentation;
                        block.operations.push(Operation::begun_by(line));
                    }
                    // The operations of an option and of the design end up below one block.
                    let lines = comments.drain(..).chain([line.clone()]);
                    let aligned = lines.map(|line| {
                        let depth = (line.len() - line.trim_start().len()).saturating_sub(margin);
                        format!("  {}{}", " ".repeat(depth), line.trim_start())
                    });
                    if let Some(operation) = block.operations.last_mut() {
                        operation.lines.extend(aligned);
                    }
                }
                _ => {
                    margin = usize::MAX;
                    let comments = std::mem::take(&mut comments);
                    statements.push(Statement { comments, ..Statement::of(line) });
                }
            }
        }
        Design { margins: [lines[..above].to_vec(), comments], statements }
    }

    fn lines(&self) -> Vec<String> {
        let [above, below] = self.margins.clone();
        [above, self.statements.iter().flat_map(Statement::lines).collect(), below].concat()
    }

    fn find(&self, head: &str) -> Option<&Statement> {
        self.statements.iter().find(|statement| statement.head == head)
    }

    /// The names of its regions and blocks, in order.
    fn names(&self) -> Vec<&str> {
        let is_region = |statement: &&Statement| statement.keyword() == "region";
        let regions = self.statements.iter().filter(is_region);
        let others = self.statements.iter().filter(|statement| !is_region(statement));
        regions.chain(others).filter_map(Statement::name).collect()
    }

    fn with(&self, lines: &[String]) -> Result<Design, String> {
        let mut design = self.clone();
        let mut order = Vec::new();
        let mut stated = Vec::new();
        for line in lines {
            match (line.strip_prefix(REMOVE), line.strip_prefix(ORDER)) {
                (Some(target), _) => design.remove(target)?,
                (_, Some(names)) => order.extend(names.split_whitespace()),
                _ => stated.push(line.clone()),
            }
        }

        for new in Design::of(&stated).statements {
            match design.statements.iter_mut().find(|old| old.head == new.head) {
                Some(old) => old.merge(new),
                None => design.statements.push(new),
            }
        }

        if !order.is_empty() {
            by_key(&mut design.statements, |statement| {
                let listed = order.iter().position(|name| Some(*name) == statement.name());
                listed.map_or(u64::MAX, |position| position as u64)
            });
        }
        Ok(design)
    }

    /// Removes a statement, or a setting or an operation `from` one.
    fn remove(&mut self, target: &str) -> Result<(), String> {
        let whole = Statement::of(target);
        if whole.settings.is_empty() && self.find(&whole.head).is_some() {
            self.statements.retain(|statement| statement.head != whole.head);
            return Ok(());
        }

        let (part, head) = target.split_once(" from ").unwrap_or((target, target));
        let (part, head) = (part.trim(), Statement::of(head).head);
        let Some(owner) = self.statements.iter_mut().find(|owner| owner.head == head) else {
            let known = self.statements.iter().map(|statement| &*statement.head);
            return Err(Message::unknown("statement", &head, known).to_string());
        };
        let before = owner.clone();
        owner.settings.retain(|setting| key(setting) != part);
        owner.operations.retain(|operation| operation.head != part);
        if *owner == before {
            Err(format!("“{head}” has no “{part}” to remove"))
        } else {
            Ok(())
        }
    }
}

impl Statement {
    /// The statement of one line.
    fn of(line: &str) -> Statement {
        let is_edge = line.trim_start().starts_with("edge ");
        let mut words: Vec<String> = Vec::new();
        let (mut is_quoted, mut is_in_word) = (false, false);
        let mut remark = "";
        for (at, character) in line.char_indices() {
            is_quoted ^= character == '"';
            if character == '#' && !is_in_word && !is_quoted {
                remark = &line[at..];
                break;
            }
            let was_in_word = is_in_word;
            is_in_word = is_quoted || !character.is_whitespace();
            match words.last_mut() {
                Some(word) if is_in_word && was_in_word => word.push(character),
                _ if is_in_word => words.push(character.into()),
                _ => {}
            }
        }
        if is_edge && let Some(arrow) = words.iter().position(|word| word.contains("->")) {
            let spaced = words[arrow].replace("->", " -> ");
            words.splice(arrow..=arrow, spaced.split_whitespace().map(String::from));
        }

        let length = match words.first().map(String::as_str) {
            Some("edge") => 4,
            Some("distance") => 3,
            Some("promise" | "accept" | "comment") => usize::MAX,
            _ => 2,
        };
        let mut settings: Vec<String> = Vec::new();
        for word in words.split_off(length.min(words.len())) {
            // These go on with the setting before: `open 20/s`, `once at 5 s`, `latency p50=2ms p99=9ms`.
            let digits = word.strip_prefix('p').unwrap_or(&word);
            let goes_on = digits.starts_with(|first: char| first.is_ascii_digit())
                || ["at", "us", "ms", "s", "min", "h"].contains(&&*word);
            match settings.last_mut() {
                Some(setting) if goes_on => *setting += &format!(" {word}"),
                _ => settings.push(word),
            }
        }
        Statement { head: words.join(" "), settings, remark: remark.into(), ..Statement::default() }
    }

    fn lines(&self) -> Vec<String> {
        let code = [std::slice::from_ref(&self.head), &self.settings].concat().join(" ");
        let line = format!("{code}  {}", self.remark).trim_end().to_string();
        let operations = self.operations.iter().flat_map(|operation| operation.lines.clone());
        self.comments.iter().cloned().chain([line]).chain(operations).collect()
    }

    fn keyword(&self) -> &str {
        self.head.split(' ').next().unwrap_or_default()
    }

    /// The name of a block or a region.
    fn name(&self) -> Option<&str> {
        let (keyword, name) = self.head.split_once(' ')?;
        (!["edge", "distance", "promise", "accept", "comment"].contains(&keyword)).then_some(name)
    }

    /// The blocks of an edge.
    fn ends(&self) -> impl Iterator<Item = &str> {
        self.head.strip_prefix("edge ").into_iter().flat_map(|ends| ends.split(" -> "))
    }

    /// The steps of all its operations, without their comments.
    fn steps(&self) -> impl Iterator<Item = &str> {
        let lines = self.operations.iter().flat_map(|operation| &operation.lines);
        let code = lines.filter_map(|line| line.split('#').next()).map(str::trim);
        let bodies = code.map(|line| match line.strip_prefix("on ") {
            Some(operation) => operation.split_once(':').map_or("", |(_, steps)| steps),
            None => line.strip_prefix("do ").unwrap_or(line),
        });
        bodies.flat_map(|steps| steps.split(';')).map(str::trim).filter(|step| !step.is_empty())
    }

    fn keys_missing_in<'a>(&'a self, other: &Statement) -> impl Iterator<Item = &'a str> {
        let keys = self.settings.iter().map(|setting| key(setting));
        keys.filter(|own| other.settings.iter().all(|setting| key(setting) != *own))
    }

    fn merge(&mut self, new: Statement) {
        for setting in new.settings {
            match self.settings.iter_mut().find(|old| key(old) == key(&setting)) {
                Some(old) => *old = setting,
                None => self.settings.push(setting),
            }
        }
        for operation in new.operations {
            match self.operations.iter_mut().find(|old| old.head == operation.head) {
                Some(old) => *old = operation,
                None => self.operations.push(operation),
            }
        }
        if !new.comments.is_empty() {
            self.comments = new.comments;
        }
        if !new.remark.is_empty() {
            self.remark = new.remark;
        }
    }

    /// The lines that turn this statement into another with the same head.
    fn changes_to(&self, new: &Statement) -> Vec<String> {
        let mut stated = new.clone();
        stated.settings.retain(|setting| !self.settings.contains(setting));
        stated.operations.retain(|operation| !self.operations.contains(operation));
        if new.comments == self.comments {
            stated.comments.clear();
        }
        if new.remark == self.remark {
            stated.remark.clear();
        }

        let operations = self.operations.iter().map(|operation| &*operation.head);
        let gone = operations.filter(|head| new.operations.iter().all(|kept| kept.head != *head));
        let removals = self.keys_missing_in(new).chain(gone);
        let mut lines =
            Vec::from_iter(removals.map(|part| format!("{REMOVE}{part} from {}", self.head)));
        if stated != (Statement { head: self.head.clone(), ..Statement::default() }) {
            lines.extend(stated.lines());
        }

        // Some changes have no line, such as another order of operations. The whole statement is replaced then.
        let alone = Design { statements: vec![self.clone()], ..Design::default() };
        let is_exact = alone.with(&lines).is_ok_and(|patched| patched.statements[0].is_like(new));
        if is_exact {
            lines
        } else {
            [vec![format!("{REMOVE}{}", self.head)], new.lines()].concat()
        }
    }

    /// Whether two statements differ in nothing but the order of their settings.
    fn is_like(&self, other: &Statement) -> bool {
        self.settings.len() == other.settings.len()
            && self.settings.iter().all(|setting| other.settings.contains(setting))
            && *self == Statement { settings: self.settings.clone(), ..other.clone() }
    }
}

impl Operation {
    fn begun_by(line: &str) -> Operation {
        let mut words = line.split(':').next().unwrap_or(line).split_whitespace();
        let head = match words.next() {
            // Several groups can consume one event.
            Some("on") => {
                let name = words.next().into_iter();
                let group = words.filter(|word| word.starts_with("group="));
                Vec::from_iter(["on"].into_iter().chain(name).chain(group)).join(" ")
            }
            first => first.unwrap_or_default().into(),
        };
        Operation { head, lines: Vec::new() }
    }
}

fn key(setting: &str) -> &str {
    match setting.split(['=', ' ']).next().unwrap_or(setting) {
        word if ARRIVALS.contains(&word) && !setting.contains('=') => ARRIVALS[0],
        // The only setting of a distance has no key.
        word if word.starts_with(|first: char| first.is_ascii_digit()) => "",
        word => word,
    }
}

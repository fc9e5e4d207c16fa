//! The scenario that a call is about.
//!
//! A caller's text is a scenario, a document, a link, a story or a pattern, and is never taken for the name of a file.

use super::call::{Call, threads};
use crate::context::{Context, Failure};
use crate::{lookup, source};
use kernel::time::Time;
use operations::contents::{self, Contents};
use operations::document;
use operations::error::UnknownName;
use operations::review::{find_faults, find_property, plan, reproduce};
use operations::source::Source;
use pattern::diagnostic::Hint;
use review::faults::{Mode, Options, Plan};
use run::syntax::quoted;
use scenario::address::Address;
use scenario::salvage::is_wrapped_link;
use scenario::{Scenario, encoding};

/// What messages call the text of a call.
pub const NAME: &str = "scenario";
/// The most parts that an error lists.
const PARTS_LISTED: usize = 60;

/// One scenario, without branches to choose from, and with the call's fault.
pub struct Subject {
    pub scenario: Scenario,
    /// The time that its link or block selects.
    pub at: Option<Time>,
}

impl Subject {
    pub fn read(call: Call, cx: &mut Context) -> Result<Subject, Failure> {
        let sources = sources(call, cx)?;
        let [source] = &sources[..] else {
            let names = contents::names(sources.iter().filter_map(|it| it.block.as_ref()));
            return Err(
                format!("The document has several fences, so pass one as block: {names}").into()
            );
        };
        let (_, scenario) = source::selected(source, call.arguments.text("branch"), cx)?;
        let Some(fault) = call.arguments.text("fault") else {
            let linked = source.moment.as_ref().map(|it| it.at);
            let at = linked.or(source.block.as_ref().and_then(|it| it.attributes.at));
            return Ok(Subject { scenario, at });
        };

        // These are all the seeds under which the tool `review` can have seen the fault break a promise.
        let options = Options { seeds: Some(0..5), outage: None };
        let plan = plan(&scenario, &options, &cx.environment(threads()))?;
        let faults = find_faults(&plan, fault).map_err(|unknown| unknown_fault(&unknown, &plan))?;
        // The first seed that breaks anything may keep this property. The tool itself reports an unknown one.
        let property = call.arguments.text("property").and_then(|id| find_property(&plan, id).ok());
        Ok(Subject { scenario: reproduce(&plan, &faults, property)?.scenario, at: None })
    }
}

/// The error for an unknown fault. A suggestion may not be what was meant, so it comes with all that is accepted.
fn unknown_fault(unknown: &UnknownName, plan: &Plan) -> String {
    let message = unknown.message();
    if !matches!(message.hint(), Some(Hint::DidYouMean(_))) {
        return format!("fault: {message}");
    }

    let basic = plan.faults.iter().filter(|fault| fault.is_basic());
    let mut parts: Vec<&str> = basic.map(|fault| &*plan.targets[fault.target].name).collect();
    parts.dedup();
    if parts.len() > PARTS_LISTED {
        parts.splice(PARTS_LISTED.., ["and others that review lists"]);
    }
    format!(
        "fault: {message} A fault is a part ({}) followed by a mode ({}). One replica stands for all with the same role. Further faults, such as a deploy, have the names that review gives them.",
        parts.join(", "),
        Mode::ALL.map(Mode::name).join(", "),
    )
}

/// The scenarios in the arguments `scenario` and `block`: at least one.
pub fn sources(call: Call, cx: &mut Context) -> Result<Vec<Source>, Failure> {
    let text = encoding::normalise(call.arguments.text("scenario").unwrap_or_default());
    let (word, block) = (text.trim(), call.arguments.text("block"));
    if block.is_some() && !document::is_document(NAME, &text) {
        return Err("block: the scenario is not a Markdown document with fences".into());
    } else if !word.contains('\n')
        && let Some(entry) = names::named(word, cx.catalogue.entries())
    {
        return Ok(vec![Source {
            name: NAME.into(),
            ..source::open(&lookup::first_story(entry), cx)?
        }]);
    } else if word.is_empty() || word.contains(char::is_whitespace) && !is_wrapped_link(word) {
        return Ok(Contents::of(NAME, &text, block)?.parse_all(cx.catalogue.entries())?);
    }
    let is_story = Address::read(word).is_some_and(|it| cx.catalogue.get(&it.pattern).is_some());
    let is_link = source::is_link(word) && word.contains('#');
    if !is_story && !is_link {
        let meant = (!lookup::is_path(word)).then(|| lookup::resolve(word, cx.catalogue.entries()));
        return Err(format!(
            "{} is not a scenario, a Faultline link or a story: this server opens no file or address, so pass the text{}",
            quoted(word),
            meant.as_ref().map(lookup::suggestion).unwrap_or_default()
        )
        .into());
    }
    Ok(vec![Source { name: NAME.into(), ..source::open(word, cx)? }])
}

//! The tool `picture`: a verdict, a link, and a picture.
//!
//! Many clients cannot show SVG, and models cannot see it. So the default is text: a Mermaid flowchart for a design,
//! which many clients draw, and the text equivalent of the figure for a pattern. There is no animation, whose
//! hundreds of kilobytes would fill a model's context.

use super::answer::{Answer, Attachment};
use super::call::Call;
use super::subject::Subject;
use crate::context::{Context, Failure};
use crate::flags;
use kernel::host::Status;
use kernel::time::Time;
use operations::address::LOCAL_PAGE;
use operations::picture::{Shot, draw, verdict};
use pattern::architecture::{Architecture, Kind};
use scenario::{End, Scenario};
use view::image::svg::{DARK, LIGHT};

pub fn picture(call: Call, cx: &mut Context) -> Result<Answer, Failure> {
    let given = call.arguments.text("at").map(flags::time).transpose();
    let given = given.map_err(|reason| format!("at: {reason}"))?;
    let Subject { scenario, at } = Subject::read(call, cx)?;
    let format = call.arguments.text("format").unwrap_or("text");
    let verdict = verdict(&scenario)?;
    let shot = Shot { at: given.or(at), animated: false };
    let at = shot.at.or(verdict.moment);
    let mut answer = Answer::new(&verdict.sentence).line(verdict.broken.join("\n"));
    answer = match operations::link::to(&scenario, call.base, at) {
        Ok(link) if call.base == LOCAL_PAGE => {
            answer.line(format!("\nLink, which works while `faultline open` runs: {link}"))
        }
        Ok(link) => answer.line(format!("\nLink: {link}")),
        Err(reason) => answer.line(format!("\nNo link: {reason}")),
    };
    let palette = if call.arguments.is_on("dark") { DARK } else { LIGHT };
    let picture = || draw(&scenario, palette, shot, cx.catalogue.entries());
    Ok(match (format, scenario.architecture()) {
        ("text", Some(design)) => answer
            .next("show the user the link, and the flowchart below in a mermaid fence.")
            .attach(Attachment::Text(flowchart(&scenario, &design, at)?)),
        ("text", None) => {
            answer.line(format!("\n{}", picture()?.description)).next("show the user the link.")
        }
        _ => answer
            .next("save the attached SVG to a file, and show the user the link.")
            .attach(Attachment::Svg(String::from_utf8_lossy(&picture()?.svg).into())),
    })
}

/// The blocks and edges of a design, with the nodes that are down at a time or at the end.
fn flowchart(
    scenario: &Scenario,
    design: &Architecture,
    at: Option<Time>,
) -> Result<String, String> {
    let mut sim = scenario.start()?;
    at.map_or(scenario.end(), |until| End { until, goal: None }).reach(sim.as_mut())?;
    let mut lines = vec!["flowchart LR".to_string(), format!("%% at {}", sim.now())];
    for (index, block) in design.blocks.iter().enumerate() {
        let (open, close) = match block.kind {
            Kind::Load => ("([", "])"),
            Kind::Service => ("[", "]"),
            Kind::External => ("{{", "}}"),
            Kind::Store | Kind::Cache => ("[(", ")]"),
            Kind::Broker => ("[[", "]]"),
        };
        let nodes = block.nodes.len();
        let down = block.ids().filter(|id| sim.node(*id).status == Status::Down).count();
        let state = match down {
            0 => String::new(),
            _ if down == nodes => ": down".into(),
            _ => format!(": {down} of {nodes} nodes down"),
        };
        lines.push(format!("b{index}{open}\"{}{state}\"{close}", escape(&block.label)));
        lines.extend((down > 0).then(|| format!("style b{index} stroke:#d00,stroke-width:3px")));
    }
    for edge in &design.edges {
        let arrow = if edge.is_async { "-.->" } else { "-->" };
        lines.push(format!("b{} {arrow} b{}", edge.from, edge.to));
    }
    Ok(lines.join("\n  ") + "\n")
}

/// Keeps a label from being read as Mermaid, Markdown or HTML.
fn escape(label: &str) -> String {
    let is_plain = |c: char| c.is_alphanumeric() || " -.".contains(c);
    label
        .chars()
        .map(|c| if is_plain(c) { c.into() } else { format!("#{};", u32::from(c)) })
        .collect()
}

//! A review as an HTML document, which needs no script and no other file.
//!
//! It is a [standalone file](crate::html) whose link has the design, so it opens in Faultline again. If the page is packed
//! into it, the loader leaves the document in place, and starts the page in the tab that a finding's link opens.

use std::fmt::{self, Formatter};

use observer::Tone;
use review::decision_table::DecisionTable;
use review::report::{Example, Report, ReportEntry};
use scenario::link::{Link, LinkTarget};
use scenario::pins::same_design;
use scenario::{OptionId, Scenario, checkpoints};
use view::image::svg::escape;

use super::names::Names;
use super::outline::{self, COLOPHON, Fact, Part, status};
use super::pictures::{self, Figure};
use super::recap::Recap;
use crate::decision_table;
use crate::html::{Front, Packer};

const STYLE: &str = include_str!("document.css");

/// A review with its pictures.
pub struct Document<'a> {
    pub report: &'a Report,
    /// The [still](super::still) of each entry of the report.
    pub stills: Vec<Option<Result<Figure, String>>>,
    /// A page on which readers can open its runs.
    pub site: Option<&'a str>,
}

/// The element `main` of a document.
struct Main<'a> {
    document: &'a Document<'a>,
    /// The fragment of the link to the design.
    link: &'a str,
    has_engine: bool,
    names: Names,
}

impl Document<'_> {
    /// The whole file, without the page.
    pub fn without_engine(&self) -> Result<String, String> {
        Ok(self.front(false)?.alone(STYLE))
    }

    /// Begins a file with the page, given the content of [`SHELL`](crate::html::SHELL).
    pub fn with_engine(&self, shell_json: &[u8]) -> Result<Packer, String> {
        Packer::of_review(self.front(true)?, shell_json)
    }

    fn front(&self, has_engine: bool) -> Result<Front, String> {
        let Report { design, title, what_if, .. } = self.report;
        // The table goes on with the design, unless that is one of its options.
        let mut opened = design.clone();
        if let Some(DecisionTable { document, .. }) = what_if
            && same_design(&document.setup.statements, &design.setup.statements)
            && design.branches.is_empty()
        {
            opened.proposal.clone_from(&document.proposal);
        }
        let link = Link { text: opened.to_text(), moment: None }
            .encode()
            .map_err(|error| error.to_string())?;
        let link = checkpoints::add_of(&link, kernel::time::Time::ZERO, Some(design), None);
        let findings = self.report.entries.iter().map(|entry| entry.recalled.clone()).collect();
        let recap = Recap::new(design, self.report.date.clone(), findings).pack();
        let recap = recap.filter(|_| self.report.is_complete);
        let link = link + &recap.map_or(String::new(), |packed| format!("&reviewed={packed}"));
        Ok(Front {
            title: format!("Design review: {title}"),
            main: Main { document: self, link: &link, has_engine, names: Names::of(self.report) }
                .to_string(),
            site: self.site.map(String::from),
            patterns: vec![design.pattern.info.id],
            has_design: true,
            link,
        })
    }
}

impl fmt::Display for Main<'_> {
    fn fmt(&self, f: &mut Formatter) -> fmt::Result {
        let report = self.document.report;
        writeln!(f, "<main id=\"review\">\n<header>\n<p>Design review, {}</p>", report.date)?;
        self.button(f, "Open in Faultline", self.link)?;
        writeln!(f, "<h1>{}</h1>", escape(&report.title))?;
        self.part(f, &Part::List(&report.summary))?;
        writeln!(f, "</header>\n<p id=\"advice\"></p>")?;

        for section in outline::sections(report) {
            writeln!(f, "<section>\n<h2>{}</h2>", section.heading)?;
            section.parts.iter().try_for_each(|part| self.part(f, part))?;
            writeln!(f, "</section>")?;
        }

        let engine = match self.has_engine {
            true => "With JavaScript, this file plays the runs of its findings.",
            false => "This file does not include the engine.",
        };
        writeln!(
            f,
            "<footer>{COLOPHON} <span>{engine} Open it in Faultline to continue with the design and its decisions.</span></footer>\n</main>"
        )
    }
}

impl Main<'_> {
    fn prose(&self, text: &str) -> String {
        self.names.mark(text, escape, |name| format!("<code>{}</code>", escape(name)))
    }

    fn part(&self, f: &mut Formatter, part: &Part) -> fmt::Result {
        let report = self.document.report;
        match part {
            Part::Diagram => figure(f, &pictures::overview(report)),
            Part::Plot => pictures::plot(report).map_or(Ok(()), |plot| figure(f, &Ok(plot))),
            Part::Agenda if report.entries.is_empty() => Ok(()),
            Part::Agenda => {
                writeln!(f, "<nav aria-label=\"Findings\">")?;
                for entry in &report.entries {
                    writeln!(f, "<a href=\"#finding-{}\">{}</a>", entry.number, self.title(entry))?;
                }
                writeln!(f, "</nav>")
            }
            Part::Finding(entry) => self.finding(f, entry),
            Part::WhatIf(decision) => self.what_if(f, decision),
            Part::Paragraph(text) => writeln!(f, "<p>{}</p>", escape(text)),
            Part::List(items) => {
                writeln!(f, "<ul>")?;
                items.iter().try_for_each(|item| writeln!(f, "<li>{}</li>", self.prose(item)))?;
                writeln!(f, "</ul>")
            }
            Part::Table(titles, rows) => {
                writeln!(
                    f,
                    "<table>\n<thead><tr><th>{}</th></tr></thead>",
                    titles.map(escape).join("</th><th>")
                )?;
                for cells in rows {
                    writeln!(f, "<tr><td>{}</td></tr>", cells.map(escape).join("</td><td>"))?;
                }
                writeln!(f, "</table>")
            }
            Part::Code(lines) => {
                writeln!(
                    f,
                    "<pre>{}</pre>",
                    Vec::from_iter(lines.iter().map(|line| escape(line))).join("\n")
                )
            }
            Part::Folded(label, inner) => {
                writeln!(f, "<details>\n<summary>{label}</summary>")?;
                self.part(f, inner)?;
                writeln!(f, "</details>")
            }
        }
    }

    fn what_if(&self, f: &mut Formatter, decision: &DecisionTable) -> fmt::Result {
        let table = decision_table::table(decision, None);
        if !table.lead.is_empty() {
            writeln!(f, "<p><strong>{}</strong></p>", escape(&table.lead))?;
        }
        let heads = Vec::from_iter(table.heads.iter().map(|head| escape(head))).join("</th><th>");
        writeln!(f, "<table class=\"what-if\">\n<thead><tr><th>{heads}</th></tr></thead>")?;
        let mut fragments =
            (0..decision.cells.len()).map(|cell| decision_table::fragment(decision, cell));
        for row in &table.rows {
            write!(f, "<tr><th scope=\"row\">{}</th>", escape(&row.label))?;
            for cell in &row.cells {
                let class = match cell.tone {
                    Tone::Harm => " class=\"violation\"",
                    Tone::Warning => " class=\"outage\"",
                    Tone::Neutral | Tone::Good => "",
                };
                write!(f, "<td{class}>{} ", escape(&cell.text))?;
                if let Some(fragment) = fragments.next().flatten() {
                    self.button(f, "Open", &fragment)?;
                }
                write!(f, "</td>")?;
            }
            writeln!(f, "</tr>")?;
        }
        writeln!(f, "</table>\n<p><small>{}</small></p>", escape(&table.footnote))
    }

    fn finding(&self, f: &mut Formatter, entry: &ReportEntry) -> fmt::Result {
        let Document { report, stills, .. } = self.document;
        writeln!(
            f,
            "<article id=\"finding-{}\">\n<h3>{}</h3>\n<dl>",
            entry.number,
            self.title(entry)
        )?;
        for Fact { label, text, code, steps, remarks } in outline::facts(entry) {
            write!(f, "<dt>{label}</dt><dd>{}", self.prose(&text))?;
            if !code.is_empty() {
                self.part(f, &Part::Code(code))?;
            }
            for (label, step) in steps {
                write!(f, "<div><b>{label}:</b> {}</div>", self.prose(&step))?;
            }
            for remark in remarks {
                write!(f, "<small>{}</small>", self.prose(&remark))?;
            }
            writeln!(f, "</dd>")?;
        }
        writeln!(f, "<dt>Id</dt><dd><code>{}</code></dd>\n</dl>", escape(&entry.ids.join(" ")))?;

        let own = report.entries.iter().zip(stills).find(|(other, _)| other.number == entry.number);
        if let Some((_, Some(still))) = own {
            figure(f, still)?;
        }
        if let Some(link) = entry.example.as_ref().and_then(|run| playing(&report.design, run)) {
            self.button(f, "Play this run", &link)?;
        }
        writeln!(f, "</article>")
    }

    /// The number, title and status of a finding.
    fn title(&self, entry: &ReportEntry) -> String {
        let class = match entry.decision.is_open() {
            true if entry.is_violation => "violation",
            true => "outage",
            false => "accepted",
        };
        format!(
            "<span class=\"number {class}\">{}</span> <span>{}</span> <span class=\"status {class}\">{}</span>",
            entry.number,
            self.prose(&entry.title),
            status(&entry.decision)
        )
    }

    /// A link into the file's own page, which stays hidden unless the loader runs, or else into the site.
    fn button(&self, f: &mut Formatter, label: &str, fragment: &str) -> fmt::Result {
        let (base, hidden) = match self.document.site {
            _ if self.has_engine => ("", " hidden"),
            Some(site) => (site, ""),
            None => return Ok(()),
        };
        let address = escape(&format!("{base}{fragment}"));
        writeln!(
            f,
            "<a class=\"button\" href=\"{address}\" target=\"_blank\" rel=\"noopener\"{hidden}>{label}</a>"
        )
    }
}

fn figure(f: &mut Formatter, figure: &Result<Figure, String>) -> fmt::Result {
    let Figure { layouts, caption } = match figure {
        Ok(figure) => figure,
        Err(reason) => return writeln!(f, "<p><small>No picture. {}.</small></p>", escape(reason)),
    };
    let caption = escape(caption);
    writeln!(f, "<figure>")?;
    for (class, svg) in ["wide", "narrow"].into_iter().zip(layouts) {
        writeln!(f, "<div class=\"{class}\" role=\"img\" aria-label=\"{caption}\">{svg}</div>")?;
    }
    writeln!(f, "<figcaption>{caption}</figcaption>\n</figure>")
}

/// The fragment that plays a finding's run from its fault. The run is a trial, so the reader has the design as it is.
fn playing(design: &Scenario, example: &Example) -> Option<String> {
    let mut both = design.alone();
    let trial = both.try_out(&example.fault, OptionId::AsDrawn, &example.scenario).ok()?;
    let branch = both.link_parameter(trial);
    let moment = LinkTarget { at: example.onset, branch, selected: None, stamp: None };
    let fragment = Link { text: both.to_text(), moment: Some(moment) }.encode().ok()?;
    Some(format!("{fragment}&finding={}&play=1", example.property))
}

#[cfg(test)]
mod tests {
    use super::STYLE;
    use view::drawing::Colour::*;
    use view::drawing::svg::paint;
    use view::image::svg::{DARK, LIGHT};

    #[test]
    fn the_style_sheet_has_the_dark_palette() {
        let colours = [
            Card, Region, Track, Line, Ink, Quiet, Busy, Warning, Good, Fault, Violation, Amber,
            Violet, Teal, Olive,
        ];
        let pairs = colours.map(|colour| [paint(colour, &LIGHT), paint(colour, &DARK)]);
        for [light, dark] in pairs.into_iter().chain([[LIGHT.paper, DARK.paper]]) {
            for key in ["fill", "stroke"] {
                let rule = format!("[{key}=\"{light}\"] {{ {key}: {dark}; }}");
                assert!(STYLE.contains(&rule), "{rule}");
            }
        }
    }
}

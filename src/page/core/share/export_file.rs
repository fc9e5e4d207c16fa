//! Creates the file of an export.

use crate::comparison::names;
use crate::session::Session;
use crate::shared::AttrValue;
use export::comparison::{self, Side};
use export::{BYTES_MAX, Counted, Excerpt, Format, Subject};
use kernel::time::{Duration, Time};
use review::report::Report;
use run::Sim;
use scenario::Scenario;
use std::borrow::Cow;
use std::io;
use std::rc::Rc;
use view::image::svg::{DARK, LIGHT};

/// A file for the user.
pub struct ExportFile {
    /// Its content.
    pub bytes: Rc<Vec<u8>>,
    /// Its media type.
    pub mime: &'static str,
    /// The address at which the browser offers it; empty before that.
    pub url: AttrValue,
    /// Its file name.
    pub name: String,
    /// The address of the same picture in pixels, once it has been converted.
    pub pixels: Option<AttrValue>,
    /// What the format has sampled or cut, in sentences.
    pub omitted: Option<String>,
}

/// The maximum number of records in a file, because creating it blocks the page.
const RECORDS_MAX: usize = 200_000;

const TOO_MANY: &str = "This time range has too many events for the page: choose a shorter one, or use the command line";

/// The maximum number of characters in a file name without its extension.
const NAME_MAX: usize = 48;

impl ExportFile {
    fn new(bytes: Vec<u8>, scenario: &Scenario, format: &Format, omitted: Option<String>) -> Self {
        ExportFile {
            bytes: Rc::new(bytes),
            mime: mime(format.extension),
            url: AttrValue::default(),
            name: file_name(&scenario.title, scenario.pattern.info.id) + &ending(format),
            pixels: None,
            omitted,
        }
    }

    /// The content as text.
    pub fn text(&self) -> Cow<'_, str> {
        String::from_utf8_lossy(&self.bytes)
    }
}

/// Exports a part of a session's run; `edited` says that it is a story that was changed. The error says
/// why that is impossible.
pub fn create(
    (session, edited): (&mut Session, bool),
    format: &Format,
    time_range: &[String; 2],
    dark: bool,
) -> Result<ExportFile, String> {
    let now = session.now();
    let [from, to] = match format.subject {
        Subject::Moment => [Time::ZERO, now],
        _ => read(time_range, session)?,
    };
    let scenario = session.document().titled_run(session.branch());
    // A branch can have a title of its own, which is about its run.
    let edited = edited && scenario.title == session.document().title;
    let sim = session.sim();
    let mut bytes = Vec::new();
    let written = recall(sim, format, [from, to]).and_then(|()| {
        let palette = if dark { DARK } else { LIGHT };
        let mut excerpt = Excerpt::new(sim, &scenario, from).edited(edited).in_colours(palette);
        if excerpt.range().len() > RECORDS_MAX && format.subject != Subject::Moment {
            return Err(TOO_MANY.into());
        }
        if let Some(sentence) = excerpt.refusal(format) {
            return Err(sentence);
        }
        let mut full = || {
            let most = BYTES_MAX / 1_000_000;
            Err(io::Error::other(format!(
                "The file would be larger than {most} MB: choose a shorter time range, or use the command line"
            )))
        };
        let out = &mut Counted { out: &mut bytes, left: BYTES_MAX, full: &mut full };
        (format.write)(&mut excerpt, out).map_err(|error| error.to_string())?;
        Ok(excerpt.omitted())
    });
    // The export has moved the cursor.
    session.sim().seek(now)?;
    Ok(ExportFile::new(bytes, &scenario, format, written?))
}

/// Moves a run to the end of a time range, in a way that leaves the records of that range in memory.
fn recall(sim: &mut dyn Sim, format: &Format, [from, to]: [Time; 2]) -> Result<(), String> {
    if !sim.has_window() || format.subject == Subject::Moment {
        return sim.seek(to);
    }
    let records = sim.records();
    if records.partition_point(|it| it.at <= to) - records.partition_point(|it| it.at < from)
        > RECORDS_MAX
    {
        return Err(TOO_MANY.into());
    }
    sim.seek(from - Duration(1))?;
    let first = sim.position();
    match sim.seek_bounded(to, RECORDS_MAX as u32)? && sim.records().start() <= first as usize {
        true => Ok(()),
        false => Err(TOO_MANY.into()),
    }
}

/// What creates files. The page gets it with the chunk for sharing, and nothing else may call that code.
pub struct Exporter {
    /// All formats.
    pub formats: &'static [Format],
    pub(super) create: fn(Shown, &Format, &[String; 2], bool) -> Created,
    pub(super) create_pair: fn([Shown; 2], &Format, bool) -> Created,
    pub(super) comment: fn(&Report, Option<&str>) -> String,
}

/// The only one.
pub static EXPORTER: Exporter = Exporter {
    formats: export::FORMATS,
    create,
    create_pair,
    comment: |report, page| export::report::comment(report, page, &|_| None),
};

/// A session, and whether it is a story that was changed.
type Shown<'a> = (&'a mut Session, bool);
type Created = Result<ExportFile, String>;

/// The picture that compares two sessions, the left one first.
pub fn create_pair(
    sessions: [(&mut Session, bool); 2],
    format: &Format,
    dark: bool,
) -> Result<ExportFile, String> {
    let scenarios = sessions.each_ref().map(|(session, _)| Rc::clone(session.scenario()));
    let [left, right] = sessions;
    let mut sides = [side(left, &scenarios[0], dark)?, side(right, &scenarios[1], dark)?];

    let mut bytes = Vec::new();
    comparison::write(&mut sides, &mut bytes).map_err(|error| error.to_string())?;
    let omitted = sides.iter().find_map(|side| side.excerpt.omitted());
    Ok(ExportFile::new(bytes, &scenarios[0], format, omitted))
}

fn side<'a>(
    (session, edited): (&'a mut Session, bool),
    scenario: &'a Scenario,
    dark: bool,
) -> Result<Side<'a>, String> {
    let name = names::name(session, edited);
    let now = session.now();
    session.sim().seek(now)?;

    let excerpt = Excerpt::new(session.sim(), scenario, Time::ZERO).edited(edited);
    Ok(Side { name, excerpt: excerpt.in_colours(if dark { DARK } else { LIGHT }) })
}

/// Parses the typed start and end of a time range.
fn read(time_range: &[String; 2], session: &Session) -> Result<[Time; 2], String> {
    let mut times = [Time::ZERO; 2];
    for (time, text) in times.iter_mut().zip(time_range) {
        let text = text.trim();
        // A number without a unit is in seconds.
        let read = text.parse().or_else(|_| format!("{text}s").parse());
        *time = read.map_err(|_| format!("“{text}” is not a time: write 1.2s or 300ms"))?;
    }
    let known = session.known_until().max(session.now());
    match times {
        [from, to] if from > to => Err(format!("The time range ends at {to}, before it begins")),
        [_, to] if to > known => {
            Err(format!("The run has been simulated up to {known}: keep playing to export more"))
        }
        times => Ok(times),
    }
}

fn mime(extension: &str) -> &'static str {
    match extension {
        "svg" => "image/svg+xml",
        "json" => "application/json",
        _ => "text/plain;charset=utf-8",
    }
}

/// The end of a file name. Several formats have the same extension, so it also names the format.
fn ending(Format { id, extension, .. }: &Format) -> String {
    match id.trim_end_matches(extension).trim_end_matches('-') {
        "" => format!(".{extension}"),
        kind => format!("-{kind}.{extension}"),
    }
}

/// Turns a title into a file name that all systems accept.
pub(super) fn file_name(title: &str, otherwise: &str) -> String {
    let mut name = String::new();
    for c in title.chars() {
        if name.len() >= NAME_MAX {
            break;
        }
        match c.to_ascii_lowercase() {
            c if c.is_ascii_alphanumeric() => name.push(c),
            _ if name.ends_with('-') || name.is_empty() => {}
            _ => name.push('-'),
        }
    }
    let name = name.trim_end_matches('-');
    if name.is_empty() { otherwise.into() } else { name.into() }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::session_at;

    use export::FORMATS;

    #[test]
    fn a_file_is_named_for_its_title() {
        let split = "Split brain: the minority leader cannot commit, ever, whatever it tries";
        assert_eq!(file_name(split, "svg"), "split-brain-the-minority-leader-cannot-commit-ev");
        assert_eq!(file_name("../../etc/passwd", "svg"), "etc-passwd");
        assert_eq!(file_name("…", "svg"), "svg");
    }

    #[test]
    fn no_two_exports_of_a_scenario_have_the_same_name() {
        let endings: Vec<String> = FORMATS.iter().map(ending).collect();
        assert!(endings.iter().all(|it| endings.iter().filter(|other| *other == it).count() == 1));
        assert!(endings.contains(&"-otlp.json".into()) && endings.contains(&".svg".into()));
    }

    /// The picture that compares two scenarios at one second. The second one is an edited story.
    fn compared(texts: [&str; 2]) -> String {
        let [mut left, mut right] =
            texts.map(|text| session_at(&format!("faultline 3\n{text}"), Time(1_000_000)));
        let file = create_pair([(&mut left, false), (&mut right, true)], &FORMATS[0], false);
        file.expect("a picture").text().into_owned()
    }

    #[test]
    fn a_comparison_names_both_sides_and_what_differs() {
        let picture = compared([
            "title One\npattern raft\nseed 1\nat 0.5s crash n0\nuntil 3s\n",
            "title Two\npattern raft nodes=3\nseed 1\nat 0.5s crash n0\nat 2s crash n1\nuntil 3s\n",
        ]);
        assert!(picture.lines().next().is_some_and(|root| root.contains("width=\"830\"")));
        for text in [">1. One<", ">2. from: Two<", ">nodes: 5<", ">nodes: 3<", ">at 2.000 s: "] {
            assert!(picture.contains(text), "{text}");
        }
        assert!(!picture.contains(">seed: ") && !picture.contains(">at 0.500 s: "));
    }

    #[test]
    fn the_charts_of_a_comparison_have_one_scale() {
        let design = |work, until| {
            format!(
                "pattern design\nload users open 20/s\n  do api.get\nservice api\n  on get: work {work}\nuntil {until}\n"
            )
        };
        let picture = compared([&design("2ms", "8s"), &design("350ms", "2s")]);
        for label in [">max 400 ms<", ">8 s<"] {
            assert_eq!(picture.matches(label).count(), 2, "{label}");
        }
        assert!(
            picture.contains(">service api; on get: work 350ms<") && !picture.contains(">load ")
        );
    }

    #[test]
    fn a_figure_takes_the_scale_of_a_busier_one_beside_it() {
        let retry = |clients| format!("pattern retry clients={clients} start=0ms\nuntil 1s\n");
        let first_still = |own, other| {
            let picture = compared([&retry(own), &retry(other)]);
            let still = picture.split("<title>").nth(2).expect("a still");
            still.rsplit_once("</svg>").expect("its end").0.to_string()
        };
        assert!(first_still(20, 20) != first_still(20, 100));
        assert!(first_still(100, 20) == first_still(100, 100));
    }

    #[test]
    fn a_stretch_is_read_as_people_write_it() {
        let text = "faultline 1\npattern raft\nseed 1\nuntil 3s\n";
        let session = session_at(text, Time(1_000_000));
        let read = |from: &str, to: &str| read(&[from.into(), to.into()], &session);
        assert_eq!(read("300ms", " 1.2 "), Ok([Time(300_000), Time(1_200_000)]));
        assert!(read("1s", "0.5s").is_err_and(|it| it.contains("before it begins")));
        assert!(read("soon", "1s").is_err_and(|it| it.contains("“soon” is not a time")));
        assert!(read("0", "1000s").is_err_and(|it| it.contains("simulated up to")));
    }
}

//! What all pictures for documents have: a frame with the link to their moment, a heading, the verdict, the figure,
//! and a list of what has happened.

use std::io::{self, Write};

use super::Excerpt;
use super::column::Column;
use super::machine::MachineCard;
use super::verdict::WholeRun;
use kernel::time::Time;
use observer::{Headline, Tone};
use pattern::figure::Figure;
use run::Sim;
use scenario::link::{Link, LinkTarget, Stamp};
use scenario::sandbox::Mode;
use view::drawing::svg::elements;
use view::drawing::{Colour, Element, Font, Path, pill};
use view::explanation::{Event, Explanation};
use view::figure;
use view::figure::scales::{self, ChartTop};
use view::geometry::{Point, Rect, point};
use view::image::animation::keyframes::visibility;
use view::image::svg::{Palette, escape};
use view::shape::Anchor;
use view::stage::verdict::{Severity, Verdict};
use view::text::clock;

/// The width of every picture: that of a document's column on GitHub, so that the smallest text keeps its 11 px there.
pub(crate) const WIDTH: f64 = 830.0;
pub(crate) const MARGIN: f64 = 16.0;
/// The height of the title.
pub(crate) const HEAD: f64 = 48.0;
/// The distance between two lines of text.
pub(crate) const LEADING: f64 = 18.0;
/// The most notes that are listed.
const BEATS_MAX: usize = 12;

/// The elements of a picture, without the document around them.
pub(crate) struct Still {
    pub svg: String,
    pub height: f64,
    pub machine: MachineCard,
}

/// Writes a still as a document.
pub(crate) fn write_still(excerpt: &Excerpt, still: &Still, out: &mut dyn Write) -> io::Result<()> {
    begin(
        excerpt,
        (WIDTH, still.height),
        &format!("at {}", clock(excerpt.to())),
        &still.machine,
        out,
    )?;
    writeln!(out, "{}</svg>", still.svg)
}

/// Begins a document. `when` is its time or time range, such as `at 1.200 s`. Its description has the text
/// equivalent of the figure and of the state machine.
pub(crate) fn begin(
    excerpt: &Excerpt,
    size: (f64, f64),
    when: &str,
    machine: &MachineCard,
    out: &mut dyn Write,
) -> io::Result<()> {
    open(&excerpt.title(), when, size, &excerpt.palette, out)?;
    writeln!(out, "<desc>{}</desc>", escape(&description(excerpt, when, machine)))?;
    if let Some(link) = link(excerpt) {
        writeln!(out, "<metadata>{}</metadata>", escape(&link))?;
    }
    background(size, &excerpt.palette, out)
}

/// Opens the root element, and gives it its title.
pub(crate) fn open(
    title: &str,
    when: &str,
    (width, height): (f64, f64),
    palette: &Palette,
    out: &mut dyn Write,
) -> io::Result<()> {
    let title = escape(title);
    let (width, height) = (width as u32, height as u32);
    writeln!(
        out,
        r#"<svg xmlns="http://www.w3.org/2000/svg" width="{width}" height="{height}" viewBox="0 0 {width} {height}" role="img" aria-label="{title}, {when}" font-family="Inter, system-ui, sans-serif" fill="{}">"#,
        palette.ink
    )?;
    writeln!(out, "<title>{title}</title>")
}

pub(crate) fn background(
    (width, height): (f64, f64),
    palette: &Palette,
    out: &mut dyn Write,
) -> io::Result<()> {
    let (width, height) = (width as u32, height as u32);
    writeln!(out, r#"<rect width="{width}" height="{height}" fill="{}"/>"#, palette.paper)
}

/// The text equivalent of a document.
pub(crate) fn description(excerpt: &Excerpt, when: &str, machine: &MachineCard) -> String {
    let sim = &*excerpt.sim;
    let mut description = format!("{} {when}.", sim.info().name);
    if let Some(it) = sim.figure() {
        description += &format!(" {}.", sim.labels().sentence(&it.sentence));
        let items = figure::draw(&it, &sim.frame(), (500.0, 500.0));
        figure::describe(&items).for_each(|line| description += &format!(" {line}."));
    }
    for item in machine.items(sim) {
        description
            .extend((!item.description.is_empty()).then(|| format!(" {}.", item.description)));
    }
    description.extend(excerpt.omitted().map(|it| format!(" {it}")));
    description
}

/// The link to the excerpt's last moment, if the scenario is short enough.
pub(crate) fn link(excerpt: &Excerpt) -> Option<String> {
    let stamp = Some(Stamp { engine: kernel::REVISION, digest: excerpt.sim.digest() });
    let moment = LinkTarget { at: excerpt.to(), branch: None, selected: None, stamp };
    Link { text: excerpt.scenario.to_text(), moment: Some(moment) }.encode().ok()
}

/// The title in one line, which leaves so much room at its right. A long one gets smaller before it is cut.
pub(crate) fn title_line(title: &str, reserved: f64) -> Element {
    let room = WIDTH - 2.0 * MARGIN - reserved;
    let [large, small] = [18.0, 14.0].map(Font::bold);
    let font = if large.shorten(title, room) == title { large } else { small };
    font.write(&font.shorten(title, room), point(MARGIN, 32.0), Colour::Ink).into()
}

/// The top of a picture: the title, the time, the pattern, and the headline of the whole run.
pub(crate) fn head(excerpt: &Excerpt, title: &str, whole: Option<&WholeRun>) -> Column {
    let now =
        Font::plain(15.0).write(&clock(excerpt.to()), point(WIDTH - MARGIN, 32.0), Colour::Ink);
    let mut head = Column { right: WIDTH - MARGIN - 96.0, ..Column::below(9.0) };
    head.write(title, Font::bold(18.0), Colour::Ink);
    head.drawn.push(now.anchored(Anchor::End).into());

    head.right = WIDTH - MARGIN;
    head.bottom += 4.0;
    let pattern = excerpt.sim.info().name;
    if title != pattern {
        head.write(pattern, Font::plain(12.0), Colour::Quiet);
    }
    if let Some(whole) = whole {
        head.write(&whole.sentence(), Font::plain(13.0), Colour::Ink);
    }
    head.bottom += 12.0;
    head
}

/// The name of the pattern, and the title if it says more.
pub(crate) fn subject(excerpt: &Excerpt) -> String {
    let (pattern, title) = (excerpt.sim.info().name, excerpt.title());
    if title == pattern || Mode::with_title(&title).is_some() {
        pattern.into()
    } else {
        format!("{pattern} · {title}")
    }
}

/// A verdict on a plate below a height. Without one, the column is empty.
pub(crate) fn banner(verdict: Option<&Verdict>, top: f64) -> Column {
    let Some(verdict) = verdict else {
        return Column::below(top);
    };
    plate(&format!("{}: {}", verdict.heading(), verdict.why), colour(verdict), top)
}

/// A headline on a plate below a height.
pub(crate) fn headline(headline: &Headline, top: f64) -> Column {
    plate(&headline.to_string(), colour_of(headline.tone), top)
}

pub(crate) fn colour_of(tone: Tone) -> Colour {
    match tone {
        Tone::Harm => Colour::Violation,
        Tone::Warning => Colour::Amber,
        Tone::Neutral => Colour::Quiet,
        Tone::Good => Colour::Good,
    }
}

fn plate(sentence: &str, colour: Colour, top: f64) -> Column {
    let (left, right) = (MARGIN, WIDTH - MARGIN);
    let mut banner = Column { left: left + 12.0, right: right - 12.0, ..Column::below(top + 3.0) };
    banner.write(sentence, Font::plain(13.5), colour);

    let area = Rect { left, top, right, bottom: banner.bottom + 12.0 };
    let plate = Path::rounded(area, 6.0).filled(Colour::Card).stroked(colour, 1.0);
    banner.drawn.insert(0, plate.into());
    banner.bottom = area.bottom + 8.0;
    banner
}

fn colour(verdict: &Verdict) -> Colour {
    match verdict.severity {
        Severity::Over => Colour::Quiet,
        Severity::Limitation | Severity::Beyond => Colour::Amber,
        Severity::Stuck | Severity::Violated => Colour::Violation,
    }
}

/// The card with a figure at the cursor, as layers: the card, and then each item. None if there is no figure.
/// Its time axes need not reach beyond `end`.
pub(crate) fn figure_layers(
    sim: &dyn Sim,
    figure: Option<Figure>,
    end: Time,
    area: Rect,
    chart_tops: &[ChartTop],
    palette: &Palette,
) -> Vec<String> {
    let Some(mut data) = figure else { return Vec::new() };
    scales::end_at(&mut data, end);
    scales::raise(&mut data, chart_tops);
    let (card, inner) = (Path::rounded(area, 10.0).filled(Colour::Card), area.grown(-12.0));
    let mut items = figure::draw(&data, &sim.frame(), (inner.width(), inner.height()));
    items.iter_mut().for_each(|it| it.at = it.at + point(inner.left, inner.top));
    let card = elements(&[card.stroked(Colour::Line, 1.0).into()], palette);
    [card].into_iter().chain(items.chunks(1).map(|it| figure::to_svg(it, palette))).collect()
}

/// Something that has happened: a note, or an event of the numbered list.
pub(crate) struct Beat {
    pub at: Time,
    pub colour: Colour,
    text: String,
}

/// The notes up to the cursor, with the captions that still hold.
pub(crate) fn notes(excerpt: &Excerpt) -> Vec<Beat> {
    let notes = excerpt.notes().into_iter().filter(|it| it.at <= excerpt.to());
    let labels = excerpt.sim.labels();
    let mut notes: Vec<Beat> = notes
        .map(|it| Beat { at: it.at, colour: Colour::Ink, text: labels.sentence(&it.text) })
        .collect();
    notes.split_off(notes.len().saturating_sub(BEATS_MAX))
}

pub(crate) fn events(explanation: &Explanation) -> Vec<Beat> {
    let beat =
        |event: &Event| Beat { at: event.at, colour: event.colour(), text: event.sentence.clone() };
    explanation.events.iter().map(beat).collect()
}

/// Reports the notes that [`notes`] has no room for.
pub(crate) fn omit_early_notes(excerpt: &mut Excerpt) {
    let total = excerpt.notes().iter().filter(|it| it.at <= excerpt.to()).count();
    if total > BEATS_MAX {
        excerpt.omit(format!("The picture lists the last {BEATS_MAX} of {total} notes"));
    }
}

/// A list of beats below a point, and where it ends. With `is_numbered`, each has a number.
pub(crate) fn list(beats: &[Beat], is_numbered: bool, corner: Point) -> (Vec<Element>, f64) {
    let (mut drawn, mut y, font) = (Vec::new(), corner.y, Font::plain(13.0));
    let left = corner.x + if is_numbered { 92.0 } else { 62.0 };
    let room = WIDTH - MARGIN - left - 12.0;
    for (beat, number) in beats.iter().zip(1..) {
        y += 4.0;
        if is_numbered {
            drawn.extend(pill(
                &format!("{number}"),
                point(corner.x + 11.0, y + LEADING - 4.5),
                beat.colour,
            ));
        }
        let time =
            Font::plain(12.0).write(&clock(beat.at), point(left, y + LEADING), Colour::Quiet);
        drawn.push(time.anchored(Anchor::End).into());
        for line in font.wrap(&font.shorten(&beat.text, 4.0 * room), room) {
            y += LEADING;
            drawn.push(font.write(&line, point(left + 12.0, y), Colour::Ink).into());
        }
    }
    (drawn, y)
}

/// Moments that are shown one after the other, each from its time in milliseconds, in an animation that repeats at
/// `end`. A moment consists of layers, and one that does not change is written once.
pub(crate) fn flipbook(moments: &[(f64, Vec<String>)], end: f64) -> String {
    let mut out = String::new();
    for layer in 0..moments.iter().map(|it| it.1.len()).max().unwrap_or(0) {
        let mut next = 0;
        for run in moments.chunk_by(|a, b| a.1.get(layer) == b.1.get(layer)) {
            let is_first = next == 0;
            next += run.len();
            let Some(look) = run[0].1.get(layer).filter(|it| !it.is_empty()) else { continue };
            let changes = [
                (!is_first).then_some((run[0].0, true)),
                moments.get(next).map(|it| (it.0, false)),
            ];
            let keys: Vec<(f64, bool)> =
                [(0.0, is_first)].into_iter().chain(changes.into_iter().flatten()).collect();
            out.push_str("<g>");
            visibility(&mut out, &keys, end);
            out = out + look + "</g>\n";
        }
    }
    out
}

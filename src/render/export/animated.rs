//! Animated SVG: a picture of a time range that plays without a script, with messages, states and
//! partitions, the figure beside them, and below them the state machine and the events as text.
//!
//! It plays about ten times more slowly than virtual time. With reduced motion, it shows the last
//! moment. [`view::image::animation`] draws the stage.

use std::fmt::Write as _;
use std::io::{self, Write};

use super::Excerpt;
use super::machine::MachineCard;
use super::{sheet, svg};
use kernel::order::by_key;
use kernel::record::EventKind;
use kernel::time::{Duration, Time};
use observer::story::{is_client, report_of};
use observer::{Reruns, Story};
use view::drawing::colours::Owners;
use view::drawing::svg::elements;
use view::explanation::{Cache, explain};
use view::geometry::point;
use view::image::animation::Animation;
use view::image::animation::keyframes::{PlaybackTime, changes, moves, visibility};
use view::image::legend::legend;
use view::image::svg::{Palette, escape};
use view::layout;
use view::stage::culprits;
use view::text::{clock, count, speed};

/// The width and height of the stage.
const STAGE: (u32, u32) = (svg::STAGE.0 as u32, svg::STAGE.1 as u32);
/// The height of the title.
const HEAD: u32 = sheet::HEAD as u32;
/// The height of the events below the stage.
const FOOT: u32 = 92;
/// The maximum number of messages, to limit the size of the file.
const MESSAGES_MAX: usize = 800;
/// The number of times at which the figure is drawn.
const FIGURES: u64 = 32;
/// About how often the arrows are renewed. They have to stay long enough to be read.
const EXPLANATIONS: u64 = 10;
/// The maximum number of times at which the state machine is drawn, to limit the size of the file.
const MACHINES_MAX: u64 = 200;
/// The maximum number of events.
const LINES_MAX: usize = 160;
/// The number of visible events, and the height of a line.
const LINES: (usize, f64) = (3, 20.0);
/// The maximum length of an event in characters.
const CHARS_MAX: usize = 104;
/// A longer event has smaller letters.
const CHARS_LARGE: usize = 84;
/// A position outside of the picture.
const AWAY: f64 = 400.0;

/// Why an excerpt cannot be exported as an animation, if it cannot.
pub fn refusal(excerpt: &Excerpt) -> Option<String> {
    let (from, to) = (excerpt.from, excerpt.to());
    let range = excerpt.range();
    let records = excerpt.sim.records().range(range.start as usize..range.end as usize);
    let sent = records.filter(|it| matches!(it.what, EventKind::Sent { .. })).count();
    if from == to {
        Some(format!("No message is sent from {from} to {to}: choose a longer time range"))
    } else if sent > MESSAGES_MAX && excerpt.scenario.architecture().is_none() {
        let [sent, most] = [sent, MESSAGES_MAX].map(|it| count(it as u64));
        Some(format!(
            "From {from} to {to}, {sent} messages are sent, but an animated picture can show {most}: choose a shorter time range"
        ))
    } else {
        None
    }
}

/// Writes the animation.
pub fn write(excerpt: &mut Excerpt, out: &mut dyn Write) -> io::Result<()> {
    if let Some(architecture) = excerpt.scenario.architecture() {
        return super::design::write_animation(excerpt, architecture, out);
    }
    let (from, to, palette) = (excerpt.from, excerpt.to(), excerpt.palette);
    excerpt.illustrate()?;
    let lines = event_lines(excerpt)?;
    let info = excerpt.sim.info();
    let mut animation = Animation::new(info, excerpt.sim.roles().len(), &palette, from, to);
    roll(excerpt, &mut animation, (from, to)).map_err(io::Error::other)?;
    let figures = figures(excerpt, &animation.clock).map_err(io::Error::other)?;
    let story = Story::tested(&*excerpt.sim, &excerpt.sim.assess());
    let machine = MachineCard::of(excerpt, &story, f64::from(HEAD + STAGE.1));
    let machines = machines(excerpt, &machine, &animation.clock).map_err(io::Error::other)?;
    let (width, bottom) = (f64::from(STAGE.0), machine.bottom + f64::from(FOOT));
    let range = excerpt.range();
    let records = excerpt.sim.records().range(range.start as usize..range.end as usize);
    let row = (point(sheet::MARGIN, bottom + 4.0), width - 2.0 * sheet::MARGIN);
    let (legend, height) = legend(records, info, row, &palette);
    sheet::begin(
        excerpt,
        (width, bottom + height + 12.0),
        &format!("from {} to {}", clock(from), clock(to)),
        &machine,
        out,
    )?;
    let title = sheet::title_line(&excerpt.title(), 150.0);
    out.write_all(elements(&[title], &palette).as_bytes())?;
    let mut moving = String::new();
    ticks(&mut moving, &animation.clock, (from, to));
    let _ = writeln!(moving, r#"<g transform="translate(0 {HEAD})">{}</g>"#, animation.write());
    moving.push_str(&figures);
    moving.push_str(&machines);
    draw_events(&mut moving, &lines, machine.bottom, &animation.clock, &palette);
    bar(&mut moving, bottom, &animation.clock, &palette);
    writeln!(
        out,
        "{}{legend}</svg>",
        film_or_still(&moving, &last_moment(excerpt, &story, &machine, &lines))
    )
}

/// An animation, and the picture that replaces it for users who prefer reduced motion.
pub(crate) fn film_or_still(film: &str, still: &str) -> String {
    format!(
        "<style>@media (prefers-reduced-motion:reduce){{.faultline-film{{display:none}}.faultline-still{{display:inline}}}}</style>\n\
         <g class=\"faultline-film\">\n{film}</g>\n<g class=\"faultline-still\" display=\"none\">\n{still}</g>\n"
    )
}

/// The figure at several times of an excerpt, one after the other. The cursor ends at its previous time.
fn figures(excerpt: &mut Excerpt, playback: &PlaybackTime) -> Result<String, String> {
    let (from, span) = (excerpt.from, excerpt.to().since(excerpt.from));
    let (_, area) = svg::halves(excerpt.sim, svg::stage_below(sheet::HEAD));
    let mut moments = Vec::new();
    for step in 0..=FIGURES {
        let at = from + Duration(span.0 * step / FIGURES);
        excerpt.sim.seek(at)?;
        moments.push((
            playback.before(at),
            sheet::figure_layers(
                excerpt.sim,
                excerpt.sim.figure(),
                from + span,
                area,
                &[],
                &excerpt.palette,
            ),
        ));
    }
    Ok(sheet::flipbook(&moments, playback.end()))
}

/// The state machine after each change, as far as these can be told apart. The cursor ends at its previous time.
fn machines(
    excerpt: &mut Excerpt,
    card: &MachineCard,
    playback: &PlaybackTime,
) -> Result<String, String> {
    let (from, to) = (excerpt.from, excerpt.to());
    let step = Duration(to.since(from).0 / MACHINES_MAX + 1);
    let (mut moments, mut at) = (Vec::new(), from);
    loop {
        excerpt.sim.seek(at)?;
        moments.push((playback.before(at), card.layers(excerpt.sim, &excerpt.palette)));
        if at == to {
            return Ok(sheet::flipbook(&moments, playback.end()));
        }
        at = excerpt.sim.next_at().unwrap_or(to).max(at + step).min(to);
    }
}

/// Passes all frames of a time range to the animation. The cursor ends at its previous position.
fn roll(
    excerpt: &mut Excerpt,
    animation: &mut Animation,
    (from, to): (Time, Time),
) -> Result<(), String> {
    let sim = &mut *excerpt.sim;
    let (size, _) = svg::halves(sim, svg::stage_below(0.0));
    sim.seek(from)?;
    let mut partition = None;
    let mut cache = Cache::default();
    let mut reruns = Reruns::default();
    let mut arrows_due = from;
    let mut known = sim.position() as usize;
    loop {
        let mut frame = sim.frame();
        if partition.as_ref() != Some(&frame.partition) {
            animation
                .lay_out(layout::of_frame(excerpt.scenario, sim.info(), &frame, size), frame.now);
            partition = Some(frame.partition.clone());
            arrows_due = frame.now;
        }
        if let Some(layout) = animation.layout().filter(|it| !it.node_groups.is_empty()) {
            for id in &layout.drawn {
                frame.nodes[id.index()] = sim.node(*id);
            }
        }
        for record in sim.records().range(known..sim.position() as usize) {
            if let EventKind::Lost { from, why, .. } = record.what {
                animation.mark_lost(from, record.node, why, record.at);
            }
        }
        known = sim.position() as usize;
        let owners = Owners::of(sim.figure().as_ref(), sim.info(), &frame).with_past_faults(sim);
        let results = sim.assess();
        animation.show(&frame, &owners, &culprits::verdicts(sim, &results));

        let next = sim.next_at().filter(|at| *at <= to);
        if next.is_none_or(|next| next > arrows_due) {
            let mut story = Story::of(sim, &results, report_of(sim).as_ref());
            reruns.test(&mut story, sim, u32::MAX);
            animation.show_arrows(
                &frame,
                &owners,
                &explain(excerpt.scenario, sim, &story, &mut cache).events,
            );
            arrows_due = frame.now + Duration(to.since(from).0 / EXPLANATIONS);
        }
        let Some(next) = next else { break };
        sim.seek(next)?;
    }
    animation.end(to);
    sim.seek(to)
}

/// An event as text.
struct EventLine {
    at: Time,
    place: String,
    text: String,
    /// Whether it is a fault or a violation.
    fault: bool,
}

/// The events: actions, state changes, violations and notes.
fn event_lines(excerpt: &mut Excerpt) -> io::Result<Vec<EventLine>> {
    let mut lines = Vec::new();
    excerpt.for_each_narrated_line(|sim, record, line| {
        let is_request = run::faults::is_request_record(record, sim);
        let fault =
            !is_request && matches!(record.what, EventKind::Acted(_) | EventKind::Violated(_));
        let moved = matches!(record.what, EventKind::Moved { .. });
        // State changes of clients are left out, because they are too frequent.
        if fault || is_request || moved && !is_client(sim, record.node) {
            let (place, text) = (line.place.clone(), line.text.clone());
            lines.push(EventLine { at: line.at, place, text, fault });
        }
        Ok(())
    })?;
    if lines.len() > LINES_MAX {
        let total = count(lines.len() as u64);
        lines.retain(|it| it.fault);
        lines.truncate(LINES_MAX);
        let shown = lines.len();
        excerpt.omit(format!("The captions show only faults and notes: {shown} of {total} events"));
    }

    let range = excerpt.from..=excerpt.to();
    for note in excerpt.notes().into_iter().filter(|note| range.contains(&note.at)) {
        let place = note.node.map_or("", |id| excerpt.sim.names().of(id)).into();
        lines.push(EventLine { at: note.at, place, text: note.text, fault: false });
    }
    by_key(&mut lines, |it| it.at.0);
    let labels = excerpt.sim.labels();
    for line in &mut lines {
        line.text = labels.substitute(&line.text);
        line.place = labels.substitute(&line.place);
    }
    Ok(lines)
}

/// The displayed time: a text element for each step.
fn ticks(out: &mut String, playback: &PlaybackTime, (from, to): (Time, Time)) {
    let (x, tick) = (STAGE.0 - 24, playback.tick());
    let rate = speed(1.0 / playback.slowness());
    let _ = write!(
        out,
        r#"<g font-size="15" text-anchor="end"><text x="{}" y="32" font-size="12" fill-opacity=".65">{rate}</text>"#,
        x - 84
    );
    let mut at = from;
    loop {
        let next = Time((at.0 / tick.0 + 1) * tick.0);
        let now = clock(at.min(to));
        let last = at >= to;
        let shown = if at == from { "visible" } else { "hidden" };
        let _ = write!(out, r#"<text x="{x}" y="32" visibility="{shown}">{now}"#);
        let mut keys = vec![(0.0, at == from)];
        if at > from {
            keys.push((playback.before(at.min(to)), true));
        }
        keys.extend((!last).then(|| (playback.before(next.min(to)), false)));
        visibility(out, &keys, playback.end());
        out.push_str("</text>\n");
        if last {
            break;
        }
        at = next.min(to);
    }
    out.push_str("</g>\n");
}

/// The events below a height. Each appears at the bottom, and moves up when others follow.
fn draw_events(
    out: &mut String,
    lines: &[EventLine],
    top: f64,
    playback: &PlaybackTime,
    palette: &Palette,
) {
    let top = top + 26.0;
    let _ = writeln!(out, r#"<g font-size="13" transform="translate(0 {top})">"#);
    for (index, line) in lines.iter().enumerate() {
        let mut keys = vec![(0.0, AWAY)];
        for higher in 0..LINES.0 {
            let Some(pusher) = lines.get(index + higher) else { break };
            keys.push((playback.before(pusher.at), (LINES.0 - 1 - higher) as f64 * LINES.1));
        }
        keys.extend(lines.get(index + LINES.0).map(|it| (playback.before(it.at), AWAY)));
        let _ = write!(out, r#"<g transform="translate(0 {AWAY})">"#);
        moves(out, &keys, playback.end(), false, |y| format!("0 {y}"));
        words(out, line, palette);
        out.push_str("</g>\n");
    }
    out.push_str("</g>\n");
}

fn words(out: &mut String, line: &EventLine, palette: &Palette) {
    let ink = if line.fault { palette.fault } else { palette.ink };
    let mut text: String = line.text.chars().take(CHARS_MAX).collect();
    if text.len() < line.text.len() {
        text.push('…');
    }
    let size = if text.chars().count() > CHARS_LARGE { r#" font-size="11""# } else { "" };
    let (at, place, text) = (clock(line.at), escape(&line.place), escape(&text));
    let _ = write!(
        out,
        r#"<text x="16" fill-opacity=".65">{at}</text><text x="104">{place}</text><text x="224" fill="{ink}"{size}>{text}</text>"#
    );
}

/// The progress bar, above a height.
fn bar(out: &mut String, bottom: f64, playback: &PlaybackTime, palette: &Palette) {
    let (width, y, line) = (STAGE.0, bottom as u32 - 4, palette.line);
    let _ = write!(
        out,
        r#"<rect y="{y}" width="{width}" height="4" fill="{line}"/><rect y="{y}" width="0" height="4" fill="{}">"#,
        palette.tones[0]
    );
    changes(out, "width", &playback.progress(), playback.end(), |share| {
        ((share * f64::from(STAGE.0) + 0.5) as u32).to_string()
    });
    out.push_str("</rect>\n");
}

/// The last moment, for users who prefer reduced motion.
fn last_moment(
    excerpt: &Excerpt,
    story: &Story,
    machine: &MachineCard,
    lines: &[EventLine],
) -> String {
    let (sim, palette) = (&*excerpt.sim, &excerpt.palette);
    let explanation = explain(excerpt.scenario, sim, story, &mut Cache::default());
    let mut out =
        svg::stage(excerpt, &explanation, story.figure(sim), svg::stage_below(sheet::HEAD), &[]);
    out.extend(machine.layers(sim, palette));
    let (x, now) = (STAGE.0 - 24, clock(excerpt.to()));
    let _ = writeln!(out, r#"<text x="{x}" y="32" font-size="15" text-anchor="end">{now}</text>"#);
    let latest = lines.len().saturating_sub(LINES.0);
    for (index, line) in lines[latest..].iter().enumerate() {
        let y = machine.bottom + 26.0 + index as f64 * LINES.1;
        let _ = write!(out, r#"<g font-size="13" transform="translate(0 {y})">"#);
        words(&mut out, line, palette);
        out.push_str("</g>\n");
    }
    out
}

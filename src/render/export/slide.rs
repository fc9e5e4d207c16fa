//! The page's picture, shaped like a slide: the headline and its reason, the stage, and the numbered list or a design's request.

use std::io::{self, Write};

use super::column::Column;
use super::list::Account;
use super::machine::MachineCard;
use super::{Excerpt, objectives, request, sheet, svg};
use kernel::time::Time;
use observer::{Headline, Story};
use pattern::architecture::Architecture;
use pattern::figure::sequence::Sequence;
use scenario::captions;
use view::architecture::calls;
use view::architecture::details::Details;
use view::architecture::marks::Marks;
use view::architecture::plan::{Folding, Layout};
use view::architecture::readings::Readings;
use view::architecture::scene::{Overlay, draw};
use view::architecture::svg::framed;
use view::cluster::arrows::number;
use view::drawing::svg::elements;
use view::drawing::{Colour, Font};
use view::explanation::Event;
use view::geometry::{Rect, point};
use view::shape::Anchor;
use view::stage::culprits;
use view::text::{capital, clock};

const SIZE: (f64, f64) = (1120.0, 630.0);
const MARGIN: f64 = 24.0;
/// The height of the list: four lines, which hold the longest sentences in a fifth of the width.
const LIST: f64 = 88.0;
const REQUEST_WIDTH: f64 = 500.0;
/// A note is cut to about two lines, so that the stage keeps its room.
const NOTE_WIDTH_MAX: f64 = 2_000.0;

/// Writes a picture of the excerpt's last moment.
pub fn write(excerpt: &mut Excerpt, out: &mut dyn Write) -> io::Result<()> {
    let design = excerpt.scenario.architecture();
    match design {
        Some(_) => excerpt.sim.monitor().map_err(io::Error::other)?,
        None => excerpt.illustrate()?,
    }
    let (sim, palette) = (&*excerpt.sim, &excerpt.palette);
    let story = Story::tested(sim, &objectives::assess(excerpt.scenario, sim));
    let Account { list: explanation, reason, request } =
        super::list::of_story(excerpt.scenario, sim, &story);

    let head = head(excerpt, &story, reason);
    let area =
        Rect { left: 0.0, top: head.bottom + 14.0, right: SIZE.0, bottom: SIZE.1 - LIST - 12.0 };
    let stage = match &design {
        Some(design) => diagram(excerpt, design, request, Rect { bottom: SIZE.1 - 12.0, ..area }),
        // The cause is the line below the headline.
        None => svg::stage(
            excerpt,
            &explanation,
            story.figure(sim).map(|figure| figure.with_cause(None)),
            area,
            &[],
        ),
    };
    let events = if design.is_some() { &[][..] } else { &explanation.events };
    let texts = elements(&[head.drawn, list(events).drawn].concat(), palette);

    sheet::begin(
        excerpt,
        SIZE,
        &format!("at {}", clock(sim.now())),
        &MachineCard::of(excerpt, &story, 0.0),
        out,
    )?;
    writeln!(out, "{stage}{texts}</svg>")
}

/// The pattern and the time, the headline, the faults, the line that says why, and the latest note of a user.
fn head(excerpt: &Excerpt, story: &Story, reason: Option<String>) -> Column {
    let (sim, small) = (&*excerpt.sim, Font::plain(13.0));
    let mut head = Column { left: MARGIN, right: SIZE.0 - MARGIN, ..Column::below(10.0) };
    head.write(
        &small.shorten(&sheet::subject(excerpt), SIZE.0 - 6.0 * MARGIN),
        small,
        Colour::Quiet,
    );
    let now = small.write(&clock(sim.now()), point(head.right, head.bottom), Colour::Quiet);
    head.drawn.push(now.anchored(Anchor::End).into());

    let Headline { lead, numbers, tone, .. } = story.headline(sim);
    head.bottom += 4.0;
    head.write(&format!("{lead}."), Font::bold(20.0), sheet::colour_of(tone));
    let numbers = Vec::from_iter(numbers.iter().map(ToString::to_string)).join(" · ");
    for line in [capital(&numbers)].into_iter().chain(view::narration::faults(story, sim)) {
        if !line.is_empty() {
            head.write(&small.shorten(&line, NOTE_WIDTH_MAX), small, Colour::Quiet);
        }
    }

    // A caption that still holds takes the second line, as on the page.
    let is_told = sim.now() < captions::own_run_from(excerpt.scenario);
    let note = excerpt.notes().into_iter().rfind(|note| note.at <= sim.now());
    let lines = match note {
        Some(caption) if is_told => vec![sim.labels().sentence(&caption.text)],
        note => {
            let note = note.map(|note| format!("Note: {}", sim.labels().sentence(&note.text)));
            reason.into_iter().chain(note).collect()
        }
    };
    let font = Font::plain(14.0);
    for line in lines {
        head.bottom += 2.0;
        head.write(&font.shorten(&line, NOTE_WIDTH_MAX), font, Colour::Ink);
    }
    head
}

fn diagram(
    excerpt: &Excerpt,
    design: &Architecture,
    sequence: Option<Sequence>,
    area: Rect,
) -> String {
    let (sim, palette) = (&*excerpt.sim, &excerpt.palette);
    let beside = Rect { left: area.right - REQUEST_WIDTH, right: area.right - MARGIN, ..area };
    let size = (if sequence.is_some() { beside.left } else { area.right }, area.height());
    let details = Details::of(excerpt.scenario);
    let frame = sim.frame();
    let places = scenario::places::at(excerpt.scenario, &frame);
    let layout = Layout::of(design, &details, &Folding::default());
    let plan = layout.with_places(places.clone()).on_stage(size);

    let verdicts = culprits::verdicts(sim, &sim.assess());
    let overlay = Overlay { verdicts: &verdicts, ..Overlay::default() };
    let mut items = draw(
        &plan,
        &Readings::of(design, sim, &frame),
        &details,
        &overlay,
        &Marks { places, ..Marks::default() },
    );
    let mut request = String::new();
    if let Some(sequence) = &sequence {
        items.push(calls::draw(&plan, sequence, Time::NEVER, &items));
        request = request::svg(sequence, beside, Time::NEVER, palette).0;
    }
    let body: String = items.iter().map(|item| elements(&item.elements, palette)).collect();
    format!(
        "<g transform=\"translate({})\">\n{}</g>\n{request}",
        point(0.0, area.top),
        framed(&body, plan.size, size, palette)
    )
}

/// The events side by side.
fn list(events: &[Event]) -> Column {
    let width = (SIZE.0 - 2.0 * MARGIN) / events.len().max(1) as f64;
    let mut list = Column::below(0.0);
    for (index, event) in events.iter().enumerate() {
        let left = MARGIN + index as f64 * width;
        (list.left, list.right, list.bottom) =
            (left + 26.0, left + width - 8.0, SIZE.1 - LIST - 8.0);
        list.drawn.extend(number(
            index + 1,
            event.colour(),
            point(left + 10.0, list.bottom + 13.0),
        ));
        list.write(&event.sentence, Font::plain(12.5), Colour::Ink);
    }
    list
}

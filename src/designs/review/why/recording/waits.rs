//! Where the time of a span goes: its critical path.

use kernel::time::Time;
use pattern::telemetry::Activity;

use crate::why::evidence::{Wait, Window, percent};
use crate::why::traces::{Kind, SpanRef};

/// How many pieces stand for all, where each takes some work to follow.
const SAMPLE: usize = 48;

/// A stretch of time, with the span that waits in it: for a call and for its connection, that of the call.
#[derive(Clone, Copy)]
pub struct Piece<'a> {
    pub wait: Wait,
    pub span: SpanRef<'a>,
    pub from: Time,
    pub to: Time,
}

/// The wait that takes most of some time.
pub struct Dominant<'a> {
    /// Its pieces, the longest first.
    pub pieces: Vec<Piece<'a>>,
    /// Its share of the time in percent.
    pub share: u64,
}

/// Some time at the end of a critical path. A call stands for its time in the network, and between its attempts.
#[derive(Clone, Copy)]
pub struct Leaf<'a> {
    pub wait: Wait,
    pub span: SpanRef<'a>,
    pub micros: u64,
}

impl Piece<'_> {
    pub fn window(&self) -> Window {
        Window::new(self.from, self.to)
    }

    pub fn micros(&self) -> u64 {
        self.to.since(self.from).0
    }
}

/// What a span waits for between two times.
pub fn pieces(span: SpanRef<'_>, from: Time, to: Time) -> Vec<Piece<'_>> {
    let mut all = Vec::new();
    // Caches and brokers report no activities.
    let whole = span.activities.is_empty().then_some((Activity::Working, span.start, span.end));
    for (activity, start, end) in span.phases().chain(whole) {
        let (from, to) = (start.max(from), end.min(to));
        let wait = match (activity, span.callee()) {
            _ if from >= to => continue,
            (Activity::Queued(pool), _) => Wait::Queue(pool),
            (_, Some(callee)) => Wait::Call(callee),
            (Activity::Calling, None) => {
                all.extend(awaited(span, start).into_iter().flat_map(|it| pieces(it, from, to)));
                continue;
            }
            (Activity::Locked { .. }, _) => Wait::Lock,
            (Activity::Working | Activity::Sleeping, _) => Wait::Work,
            (Activity::BackingOff, _) => Wait::Backoff,
            (Activity::Replicating, _) => Wait::Replication,
        };
        match all.last_mut() {
            // The attempts of a call and the pauses between them are one wait.
            Some(last) if span.callee().is_some() && last.wait == wait => last.to = to,
            _ => all.push(Piece { wait, span, from, to }),
        }
    }
    all
}

/// Of the calls that a span has begun at a time, the one that ends last.
fn awaited(span: SpanRef<'_>, at: Time) -> Option<SpanRef<'_>> {
    let (spans, children) = (&span.trace.spans, &span.trace.spans[span.index].children);
    let first = children.partition_point(|it| spans[*it].start < at);
    let begun = children[first..].iter().map(|it| span.trace.at(*it));
    let begun = begun.take_while(|it| it.start == at);
    begun
        .filter(|it| matches!(it.kind, Kind::Call { is_awaited: true, .. }))
        .max_by_key(|it| it.end)
}

/// The wait to which most of the time of some pieces goes.
pub fn dominant(mut pieces: Vec<Piece<'_>>) -> Option<Dominant<'_>> {
    let mut sums: Vec<(Wait, u64)> = Vec::new();
    for piece in &pieces {
        match sums.iter_mut().find(|it| it.0 == piece.wait) {
            Some((_, sum)) => *sum += piece.micros(),
            None => sums.push((piece.wait, piece.micros())),
        }
    }
    let (wait, most) = sums.iter().copied().max_by_key(|it| it.1)?;
    pieces.retain(|it| it.wait == wait);
    kernel::order::by_key(&mut pieces, |it| u64::MAX - it.micros());
    Some(Dominant { pieces, share: percent(most, sums.iter().map(|(_, sum)| sum).sum()) })
}

/// Some of the pieces, evenly spread.
fn sample<'a>(pieces: &[Piece<'a>]) -> Vec<Piece<'a>> {
    pieces.iter().step_by(pieces.len().div_ceil(SAMPLE).max(1)).copied().collect()
}

/// Where the time of a sample of some pieces goes, if each call is followed down.
pub fn leaves<'a>(pieces: &[Piece<'a>]) -> Vec<Leaf<'a>> {
    let mut open = sample(pieces);
    let mut leaves = Vec::new();
    while let Some(piece @ Piece { wait, span, .. }) = open.pop() {
        let mut micros = piece.micros();
        if matches!(wait, Wait::Call(_)) {
            for (index, attempt) in span.attempts.iter().enumerate() {
                let window = piece.window().clip(attempt.start, attempt.end);
                let is_awaited = window.from < window.to && !attempt.is_hedged;
                let Some(served) = is_awaited.then(|| span.served(index)).flatten() else {
                    continue;
                };
                let inner = self::pieces(served, window.from, window.to);
                micros = micros.saturating_sub(inner.iter().map(Piece::micros).sum());
                open.extend(inner);
            }
        }
        leaves.push(Leaf { wait, span, micros });
    }
    leaves
}

/// The percentage of the time of some leaves that those of a kind take.
pub fn share(leaves: &[Leaf], is_such: &dyn Fn(&Leaf) -> bool) -> u64 {
    let such = leaves.iter().filter(|leaf| is_such(leaf)).map(|leaf| leaf.micros).sum();
    percent(such, leaves.iter().map(|leaf| leaf.micros).sum())
}

/// One of some pieces of the same wait. Of calls, it is one that ends up in a queue, if many do: the others only show
/// what the holders there do, and following that queue shows it as well.
pub fn typical<'a>(pieces: &[Piece<'a>]) -> Piece<'a> {
    let is_queue = |leaf: &Leaf| matches!(leaf.wait, Wait::Queue(_) | Wait::Lock);
    let sample = sample(pieces);
    let is_queued = |piece: &&Piece| share(&leaves(&[**piece]), &is_queue) >= 50;
    let queued: Vec<Piece> = sample.iter().filter(is_queued).copied().collect();

    let time = |pieces: &[Piece]| pieces.iter().map(Piece::micros).sum::<u64>();
    match queued.first() {
        Some(first) if time(&queued) * 10 >= time(&sample) => *first,
        _ => pieces[0],
    }
}

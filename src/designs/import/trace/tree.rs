//! Connects spans with their parents, guesses those that are missing, and drops spans that were exported twice.

use kernel::order::by_key;

use super::spans::{SpanKind, TraceSpan};

/// The most spans with one id that are compared.
const MAX_NAMESAKES: usize = 16;
/// The most spans that are considered as the parent of an orphan.
const MAX_OPEN: usize = 64;

/// The spans of all traces, each after its parent.
pub struct Tree {
    pub spans: Vec<TraceSpan>,
    pub parents: Vec<Option<usize>>,
    /// The spans that each one links to. `None` stands for one that the trace lacks.
    pub links: Vec<Vec<Option<usize>>>,
    /// The numbers of spans whose parents are missing: those that have got another, and the rest.
    pub adopted: usize,
    pub orphans: usize,
}

impl Tree {
    /// Orders spans by their ids. `links` are those of [`super::spans::Spans`].
    /// A part of a span may have the name `unnamed`, and the service `nameless`.
    pub fn of(
        mut all: Vec<TraceSpan>,
        links: &[u64],
        unnamed: usize,
        nameless: Option<usize>,
    ) -> Tree {
        let is_part =
            |it: &TraceSpan| Some(it.service) == nameless && it.kind == SpanKind::Internal;
        if nameless.is_some() {
            by_key(&mut all, |it| is_part(it).into());
        }
        by_key(&mut all, |it| it.id);
        let mut spans: Vec<TraceSpan> = Vec::with_capacity(all.len());
        for span in all {
            let is_same = |it: &TraceSpan| {
                it.id == span.id && is_part(&span) && Some(it.service) != nameless
                    || (it.id, it.kind, it.service, it.start)
                        == (span.id, span.kind, span.service, span.start)
                        && (it.name == span.name || it.name == unnamed || span.name == unnamed)
            };
            match spans.iter_mut().rev().take(MAX_NAMESAKES).find(|it| is_same(it)) {
                Some(known) if known.service != span.service => {}
                Some(known) => {
                    known.end = known.end.max(span.end);
                    known.is_unfinished &= span.is_unfinished;
                }
                None => spans.push(span),
            }
        }
        let with_id = |id: u64| {
            let (first, spans) = (spans.partition_point(|it| it.id < id), &spans);
            (first..spans.len())
                .take(MAX_NAMESAKES)
                .take_while(move |it| id != 0 && spans[*it].id == id)
        };
        let parent = |span: &TraceSpan| {
            // In Zipkin, the server's span may have the id of the client's.
            let client =
                |it: &usize| span.kind == SpanKind::Server && spans[*it].kind == SpanKind::Client;
            let fit = |it: &usize| {
                let it = &spans[*it];
                (it.service == span.service, it.kind == SpanKind::Server, it.start <= span.start)
            };
            let named = || with_id(span.parent).filter(|_| span.parent != span.id).max_by_key(fit);
            with_id(span.id).find(client).or_else(named)
        };
        let mut parents: Vec<Option<usize>> = spans.iter().map(parent).collect();
        let missing = (0..spans.len()).filter(|it| is_orphan(&spans[*it], parents[*it])).count();
        let adopted = if missing > 0 { adopt(&spans, &mut parents) } else { 0 };
        let mut starts: Vec<usize> = (0..spans.len()).collect();
        by_key(&mut starts, |it| spans[*it].start);
        let (order, places) = parents_first(&starts, &mut parents);
        let link = |at: &usize| {
            let ids = &links[spans[*at].first_link..][..spans[*at].link_count];
            ids.iter().map(|id| with_id(*id).next().map(|linked| places[linked])).collect()
        };
        Tree {
            parents: order.iter().map(|it| parents[*it].map(|it| places[it])).collect(),
            links: order.iter().map(link).collect(),
            spans: order.iter().map(|it| spans[*it]).collect(),
            adopted,
            orphans: missing - adopted,
        }
    }
}

fn is_orphan(span: &TraceSpan, parent: Option<usize>) -> bool {
    parent.is_none() && span.parent != 0 && span.parent != span.id
}

/// Gives each orphan a span of its trace during which it runs: for a server's span, a call without a callee, or else
/// the innermost that is no call. Returns how many have got one.
fn adopt(spans: &[TraceSpan], parents: &mut [Option<usize>]) -> usize {
    let mut order: Vec<usize> = (0..spans.len()).collect();
    by_key(&mut order, |it| u64::MAX - spans[*it].end);
    by_key(&mut order, |it| spans[*it].start);
    by_key(&mut order, |it| spans[*it].trace);
    let mut has_children = vec![false; spans.len()];
    parents.iter().flatten().for_each(|it| has_children[*it] = true);
    // For each span, the missing parent above it. Siblings do not adopt each other.
    let mut origins = vec![0; spans.len()];
    let (mut open, mut adopted) = (Vec::<usize>::new(), vec![false; spans.len()]);
    for at in order {
        let span = &spans[at];
        open.retain(|it| spans[*it].trace == span.trace && spans[*it].end >= span.start);
        origins[at] = parents[at].map_or(span.parent, |it| origins[it]);
        if is_orphan(span, parents[at])
            && !matches!(span.kind, SpanKind::Consumer | SpanKind::Receiver)
        {
            let around = open.iter().rev().copied();
            let mut around =
                around.filter(|it| spans[*it].end >= span.end && origins[*it] != span.parent);
            let is_foreign = |it: usize| spans[it].service != span.service;
            let serves = span.kind == SpanKind::Server;
            let calls = around.clone().filter(|it| {
                serves
                    && spans[*it].kind == SpanKind::Client
                    && !has_children[*it]
                    && is_foreign(*it)
            });
            // A long call of something else may happen to surround it.
            let call = calls.clone().find(|it| spans[*it].name == span.name);
            let call =
                call.or_else(|| calls.clone().find(|it| spans[*it].took() / 4 <= span.took()));
            let can_hold = |it: &usize| {
                !matches!(spans[*it].kind, SpanKind::Client | SpanKind::Producer)
                    && (is_foreign(*it) || !(serves && adopted[*it]))
            };
            let own = around.clone().filter(can_hold).find(|it| !serves && !is_foreign(*it));
            parents[at] = call.or(own).or_else(|| around.find(can_hold));
            parents[at].iter().for_each(|it| has_children[*it] = true);
            adopted[at] = parents[at].is_some();
        }
        if open.len() == MAX_OPEN {
            open.remove(MAX_OPEN / 2);
        }
        open.push(at);
    }
    adopted.into_iter().filter(|it| *it).count()
}

/// An order in which parents come first, and the place of each span in it. A cycle of parents is cut.
fn parents_first(starts: &[usize], parents: &mut [Option<usize>]) -> (Vec<usize>, Vec<usize>) {
    const NEW: usize = usize::MAX;
    const ON_PATH: usize = NEW - 1;
    let (mut order, mut places) = (Vec::new(), vec![NEW; parents.len()]);
    let mut path = Vec::new();
    for start in starts {
        let mut next = Some(*start);
        while let Some(at) = next.filter(|it| places[*it] == NEW) {
            places[at] = ON_PATH;
            path.push(at);
            parents[at] = parents[at].filter(|it| places[*it] != ON_PATH);
            next = parents[at];
        }
        while let Some(at) = path.pop() {
            places[at] = order.len();
            order.push(at);
        }
    }
    (order, places)
}

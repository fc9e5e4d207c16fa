//! Explains anomalies of data: races, stale reads, lost writes, old leaders, and events out of order.

use kernel::ids::NodeId;
use kernel::time::Duration;
use pattern::architecture::Kind as Block;
use pattern::language::Subject;
use pattern::telemetry::OperationKind::{Acquire, Commit, Get, Invalidate, Lock, Put, Read};
use pattern::telemetry::{Change, Effect};

use super::effects::done;
use super::promises::{subject, witness};
use crate::why::evidence::{Data, Edge, Goal, Overwrite, Staleness};
use crate::why::graph::{Answer, Question};
use crate::why::recording::{MarkRef, Run, Write};
use crate::why::traces::{SpanRef, Trace};

/// Asks why a request has changed a row in the same way before one of its writes, if it has.
pub fn repeated_write<'a>(writes: &[Write<'a>], last: Write<'a>) -> Option<Question<'a>> {
    let first = writes.iter().find(|write| {
        write.is_of(last.effect.trace)
            && (write.key, write.change) == (last.key, last.change)
            && write.effect.span().map(|span| span.operation.block())
                == last.effect.span().map(|span| span.operation.block())
            && write.version != last.version
            && write.at() <= last.at()
    })?;
    Some(Question::Twice { first: first.effect, second: last.effect })
}

/// A request writes a row after a rival has, whose write its own read has not seen.
pub fn overwrite<'a>(run: &Run<'a>, question: &Question<'a>) -> Option<Answer<'a>> {
    let &Question::Overwrite { store, request, key } = question else { return None };
    let writes = run.writes(store, run.symptom.at);
    let own =
        *writes.iter().rfind(|write| write.effect.request() == request && write.key == key)?;
    let (trace, statement) = (own.effect.trace, own.effect.span()?);
    let edge = run.edge_to(statement);

    let read = trace.refs().rfind(|read| {
        let is_of_store = run.block_of(*read) == store && (read.serves(Read) || read.serves(Lock));
        (is_of_store || read.serves(Get) && !read.is_miss)
            && read.key == Some(key)
            && read.end <= statement.start
    });
    let twice = || repeated_write(&writes, own).map(Answer::from);
    let Some(read) = read else {
        return twice()
            .or_else(|| redone(run, &writes, own))
            .or_else(|| Some(Data::Blind { edge, request, key }.at(own.at()).into()));
    };

    let loaded =
        trace.loaded.iter().filter(|loaded| loaded.at >= read.end).filter_map(|loaded| loaded.row);
    let seen = loaded
        .filter(|row| usize::from(row.store) == store && row.key == key)
        .map(|row| row.version)
        .next();
    let rival = writes
        .iter()
        .rfind(|write| write.key == key && !write.is_of(trace) && write.version < own.version);
    let is_unseen = |rival: &&Write| {
        seen.map_or(rival.at() >= read.end || read.node != statement.node, |seen| {
            seen < rival.version
        })
    };
    let decision = Question::Decision { trace, span: None, until: own.at() };
    let Some(rival) = rival.filter(is_unseen) else { return twice().or(Some(decision.into())) };

    // A lease was meant to keep the two apart.
    let overrun = [own, *rival].into_iter().find_map(|write| late_holder(run, store, write));
    if let Some(answer) = overrun {
        return Some(answer.shows([done(rival.effect)]));
    }

    let is_stale = rival.at() < read.end && read.node != own.effect.mark.node;
    let overwrite = Overwrite {
        edge,
        request,
        key,
        gap: own.at().since(read.end),
        stale_source: is_stale.then_some(read.node),
        is_transaction: statement.serves(Commit),
    };
    let read = Data::Read { edge: run.edge_to(read), node: read.node, request, key }.at(read.end);
    Some(Answer::new().shows([
        Data::Overwrite(Box::new(overwrite)).at(own.at()),
        done(rival.effect),
        read,
    ]))
}

/// A cron job repeats a write of its earlier run, which has failed before it saved its progress.
fn redone<'a>(run: &Run<'a>, writes: &[Write<'a>], own: Write<'a>) -> Option<Answer<'a>> {
    let job = run.load_of(own.effect.trace);
    run.system.load(job?).filter(|load| load.is_job)?;
    let earlier =
        writes.iter().rfind(|write| write.key == own.key && write.version < own.version)?;
    let trace = earlier.effect.trace;

    let start =
        |trace: &Trace| trace.loaded.first()?.row.map(|row| (row.store, row.key, row.version));
    let (progress, ..) = start(trace).filter(|row| Some(*row) == start(own.effect.trace))?;
    let goal = Goal::Write(progress.into());
    (run.load_of(trace) == job && trace.root()?.has_failed(own.at()))
        .then(|| Question::Missing { trace, after: Some(earlier.effect), goal }.into())
}

/// A read misses a write: at a replica, in a cache, or after a failover.
pub fn stale_read<'a>(run: &Run<'a>, question: &Question<'a>) -> Option<Answer<'a>> {
    let &Subject::Reads(store) = subject(run, question)? else { return None };
    let (trace, at) = (witness(run)?, run.symptom.at);
    let (read, key, version) =
        MarkRef::all(trace).rev().find_map(|read| match read.mark.effect {
            Effect::Read { store: of, key, version }
                if usize::from(of) == store && read.mark.at == at =>
            {
                Some((read, key, version))
            }
            _ => None,
        })?;

    let writes = run.writes(store, at);
    let missed = || writes.iter().filter(|write| write.key == key && write.version > version);
    let write = *missed().find(|write| write.is_of(trace)).or(missed().next())?;
    let (node, request) = (read.mark.node, read.request());
    let block = run.system.block_of(node);

    let answer = match run.system.kind(block) {
        Block::Cache => stale_entry(run, node, write),
        Block::Store => lost_writes(run, node).filter(|_| run.leads(node, at)).or_else(|| {
            let (edge, age) = (run.edge_to(read.span()?), at.since(write.at()));
            let is_replica = node != write.effect.mark.node;
            is_replica.then(|| Data::Lagging { edge, node, request, key, age }.at(at).into())
        })?,
        _ => {
            let failed = trace
                .refs()
                .rfind(|call| call.node == node && call.callee().is_some() && call.has_failed(at));
            let finding = Data::Expired { edge: Edge { from: block, to: store }, request }.at(at);
            Answer::from(finding).asks(failed.map(Question::FailedCall))
        }
    };
    Some(answer.shows([done(write.effect)]))
}

/// The replica from which a request that fills a cache has read the row, if it did so after the write had committed.
fn lagging_source(run: &Run, fill: SpanRef, write: Write) -> Option<NodeId> {
    let primary = write.effect.mark.node;
    let read = fill.trace.refs().rfind(|read| {
        read.serves(Read)
            && run.block_of(*read) == run.system.block_of(primary)
            && read.end <= fill.start
    })?;
    (read.node != primary && read.start > write.at()).then_some(read.node)
}

/// Why a node of a cache still has an entry from before a write.
fn stale_entry<'a>(run: &Run<'a>, node: NodeId, write: Write<'a>) -> Answer<'a> {
    let (cache, at, trace) = (run.system.block_of(node), run.symptom.at, write.effect.trace);
    let update = trace
        .refs()
        .rfind(|call| call.callee() == Some(cache as u8) && call.operation.kind() != Get);
    let fills = run.at_node(node).filter(|put| {
        put.serves(Put) && put.key == Some(write.key) && !put.is_in(trace) && put.error.is_none()
    });
    // An entry that is removed before the write can be filled again with the old value in between.
    let cleared = update.map_or(write.at(), |update| update.start.min(write.at()));
    let refill = fills.filter(|put| (cleared..=at).contains(&put.end)).max_by_key(|put| put.end);

    let owner = write.effect.span().and_then(SpanRef::parent).and_then(SpanRef::parent);
    let is_cut_short = owner.is_some_and(|owner| owner.error.is_some() || owner.end > at);
    let (since, why, next) = match (refill, update) {
        (Some(put), _) => {
            let request = put.request();
            let why =
                lagging_source(run, put, write).map_or(Staleness::Refilled(request), |replica| {
                    Staleness::Lagging { request, replica }
                });
            (put.end, why, None)
        }
        (_, Some(call)) if call.start > at => (write.at(), Staleness::UpdatePending, None),
        (_, Some(call)) if call.error.is_some() || call.end > at => {
            (call.start, Staleness::UpdateFails, Some(Question::trouble(call, at)))
        }
        (_, Some(call)) => (call.start, Staleness::UpdateMisses, None),
        _ if is_cut_short => {
            (write.at(), Staleness::UpdatePending, owner.map(|owner| Question::trouble(owner, at)))
        }
        _ => (write.at(), Staleness::NeverUpdated, None),
    };
    let finding = Data::StaleEntry { node, key: write.key, writer: write.effect.request(), why };
    let early = update.filter(|call| {
        refill.is_some()
            && call.operation.kind() == Invalidate
            && call.error.is_none()
            && call.end < write.at()
    });
    let early = early.map(|call| {
        let (store, gap) =
            (run.system.block_of(write.effect.mark.node), write.at().since(call.end));
        let (edge, request) = (run.edge_of(call), call.request());
        Data::EarlyInvalidation { edge, store, request, key: write.key, gap }.at(call.end)
    });
    Answer::from(finding.at(since)).shows(early).asks(next)
}

/// Acknowledged writes are gone, also where that shows in a sum.
pub fn durability<'a>(run: &Run<'a>, question: &Question<'a>) -> Option<Answer<'a>> {
    let (Subject::Durability(_) | Subject::Sum(_)) = subject(run, question)? else { return None };
    lost_writes(run, run.symptom.node?)
}

/// The last replica that has become the primary of a node's shard lacks acknowledged writes.
pub fn lost_writes<'a>(run: &Run<'a>, node: NodeId) -> Option<Answer<'a>> {
    let (store, until) = (run.system.block_of(node), run.symptom.at);
    let is_peer = |other: NodeId| run.system.peers(node).any(|peer| peer == other);
    let (since, new, version) =
        run.changes_in(store, until).find_map(|(at, peer, change)| match change {
            Change::Leads { version } if is_peer(peer) => Some((at, peer, version)),
            _ => None,
        })?;

    let mut lost = run.writes(store, until);
    lost.retain(|write| {
        let writer = write.effect.mark.node;
        is_peer(writer) && write.version > version && (writer != new || write.at() < since)
    });
    let (old, first) = (lost.first()?.effect.mark.node, lost.first()?.at());
    lost.retain(|write| write.effect.mark.node == old);

    let finding = Data::Lost { old, new, writes: lost.len(), until }.at(if old == new {
        since
    } else {
        first
    });
    let takeover = (old != new).then(|| Data::TakesOver { node: new, from: old }.at(since));
    Some(Answer::new().shows(takeover).shows([finding]))
}

/// The last write to the store of a promise about old leaders.
fn fenced_write<'a>(run: &Run<'a>, question: &Question<'a>) -> Option<(usize, Write<'a>)> {
    let &Subject::Fencing(store) = subject(run, question)? else { return None };
    Some((store, run.writes(store, run.symptom.at).pop()?))
}

/// The holder of a lease writes after another request has got it.
pub fn expired_lease<'a>(run: &Run<'a>, question: &Question<'a>) -> Option<Answer<'a>> {
    let (store, write) = fenced_write(run, question)?;
    late_holder(run, store, write)
}

/// Explains a write to a store, if another request has got the writer's lease before it.
fn late_holder<'a>(run: &Run<'a>, store: usize, write: Write<'a>) -> Option<Answer<'a>> {
    let at = write.at();
    let is_grant = |span: &SpanRef| span.serves(Acquire) && span.error.is_none() && span.end <= at;
    let lease = write.effect.trace.refs().find(is_grant)?;
    let (owner, locks) = (lease.parent()?.parent()?, run.block_of(lease));
    let rivals = run
        .served(locks)
        .filter(|rival| is_grant(rival) && rival.key == lease.key && rival.end > lease.end);
    let rival = rivals.min_by_key(|rival| rival.end)?;

    let late =
        Data::OldLeader { node: owner.node, store, after: at.since(lease.end), successor: None };
    let expired = Data::LeaseExpired { store: locks, request: rival.request() }.at(rival.end);
    let answer = Answer::new().shows([late.at(at), expired]).follows(write.effect.request());
    Some(answer.asks([Question::delay(owner, lease.end, at)]))
}

/// A leader writes after another has taken over.
pub fn old_leader<'a>(run: &Run<'a>, question: &Question<'a>) -> Option<Answer<'a>> {
    let ((store, write), at) = (fenced_write(run, question)?, run.symptom.at);
    let mut writers =
        write.effect.span()?.ancestors().filter(|above| above.callee().is_none()).skip(1);
    let (node, since, new) = writers.find_map(|writer| {
        let mut changes = run.changes_in(run.block_of(writer), at);
        let (since, new, _) =
            changes.find(|(_, new, change)| *change == Change::Promoted && *new != writer.node)?;
        Some((writer.node, since, new))
    })?;

    let late = Data::OldLeader { node, store, after: at.since(since), successor: Some(new) }.at(at);
    let takeover = Data::TakesOver { node: new, from: node }.at(since);
    Some(Answer::new().shows([late, takeover]).follows(write.effect.request()))
}

/// A request has a fact after another one that came later.
pub fn reordering<'a>(run: &Run<'a>, question: &Question<'a>) -> Option<Answer<'a>> {
    let Subject::Order(fact) = subject(run, question)? else { return None };
    let (late, early, at) =
        (witness(run)?, run.traces.of(run.symptom.witness.rival?)?, run.symptom.at);
    let stated = |trace: &'a Trace| run.facts(trace, fact, at).first().map(|fact| fact.effect);
    let work = |effect: MarkRef<'a>| {
        let span = effect.span()?;
        Some(span.ancestors().find(|above| above.is_consumption()).unwrap_or(span))
    };
    let (slow, overtaken) = (work(stated(late)?)?, stated(early)?.mark.at);

    let broker = run.broker_of(slow);
    let mut earlier = late.refs().take(slow.index);
    let first_try =
        earlier.find(|other| other.kind == slow.kind && other.operation == slow.operation);
    let next = match (first_try.filter(|_| broker.is_some()), late.root()) {
        (Some(span), _) => Question::Redelivery { span, at },
        (_, Some(root)) if broker.is_none() && slow.start > overtaken => {
            Question::delay(root, root.start, at)
        }
        _ => Question::delay(slow, slow.start, at + Duration(1)),
    };
    let finding = Data::Overtakes {
        block: run.block_of(slow),
        broker,
        early: early.request?,
        late: late.request?,
    };
    Some(Answer::from(finding.at(overtaken)).asks([next]))
}

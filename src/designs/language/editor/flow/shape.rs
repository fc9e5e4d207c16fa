//! Sees a call with its repetition and its fallback as one step.
//!
//! ```text
//! try:
//!   repeat 3: cards.charge    the core
//! else: wallet.charge
//! ```
//!
//! Any other step with steps inside is a group, whose steps are listed one by one.

use std::mem::take;

use super::address;
use crate::editor::Done;
use crate::flow::StepId;
use crate::text::tree::{Act, Call, Comments, Request, Row, Step, Tree, Write};
use crate::text::walk::each_step;

#[derive(Clone, Copy)]
pub struct Shape<'a> {
    pub core: &'a Step,
    pub repeat: Option<u16>,
    /// The steps after `else`, if the core is tried.
    pub otherwise: Option<&'a [Step]>,
}

impl<'a> Shape<'a> {
    pub fn of(step: &'a Step) -> Shape<'a> {
        let plain = Shape { core: step, repeat: None, otherwise: None };
        let mut shape = plain;
        if let Act::Try(body, otherwise) = &step.act
            && let [core] = &body[..]
            && let [] | [Step { act: Act::Skip | Act::Call { .. }, guard: None, .. }] =
                &otherwise[..]
        {
            shape = Shape { core, otherwise: Some(otherwise), ..shape };
        }
        if let Act::Repeat(times, body) = &shape.core.act
            && let [core] = &body[..]
        {
            shape = Shape { core, repeat: Some(*times), ..shape };
        }
        if shape.requests().is_empty() { plain } else { shape }
    }

    pub fn is_group(self) -> bool {
        !self.core.act.bodies().is_empty()
    }

    /// The requests of the core, without its compensation.
    pub fn requests(self) -> &'a [Request] {
        match &self.core.act {
            Act::Call { requests, .. } => requests,
            Act::Send(request) => std::slice::from_ref(request),
            _ => &[],
        }
    }

    /// The only request, which a fan-out sends several times.
    pub fn request(self, tree: &Tree) -> Option<&'a Request> {
        let (first, others) = self.requests().split_first()?;
        let text = |request| crate::text::print::request(tree, request);
        others.iter().all(|other| text(other) == text(first)).then_some(first)
    }

    /// The call that is made if the core fails.
    pub fn fallback(self) -> Option<&'a Step> {
        self.otherwise?.first().filter(|step| !matches!(step.act, Act::Skip))
    }

    /// The step with this shape. It gets all comments of the step that it replaces.
    pub fn replacing(self, old: &Step) -> Step {
        let mut step = self.core.clone();
        if let Some(times) = self.repeat {
            step = Step::new(Act::Repeat(times, vec![step]));
        }
        if let Some(otherwise) = self.otherwise {
            step = Step::new(Act::Try(vec![step], otherwise.to_vec()));
        }
        take_comments(&mut step);
        Step { comments: take_comments(&mut old.clone()), ..step }
    }
}

/// Removes the comments of a step and of all steps inside it, and returns them.
pub fn take_comments(step: &mut Step) -> Comments {
    let mut all = Comments::default();
    each_step(std::slice::from_mut(step), &mut |step| all.append(take(&mut step.comments)));
    all
}

pub fn core_mut<'a>(tree: &'a mut Tree, id: &StepId) -> Done<&'a mut Step> {
    let shape = Shape::of(address::step(tree, id)?);
    let levels = usize::from(shape.repeat.is_some()) + usize::from(shape.otherwise.is_some());
    address::step_mut(tree, &(0..levels).fold(id.clone(), |outer, _| outer.inside(false)))
}

pub const UNFIT: &str = "This step does not have that option";

/// Changes the only request of a step, in all copies of a fan-out.
pub fn change_request(
    tree: &mut Tree,
    id: &StepId,
    change: &dyn Fn(&mut Request) -> Option<()>,
) -> Done {
    let shape = Shape::of(address::step(tree, id)?);
    let copies = shape.request(tree).map(|_| shape.requests().len()).ok_or(UNFIT)?;
    let requests = core_mut(tree, id)?.act.requests_mut();
    Ok(requests.into_iter().take(copies).try_for_each(change).ok_or(UNFIT)?)
}

/// The operation that a request calls, or the event that it publishes.
pub fn call_of(request: &Request) -> Option<&Call> {
    match request {
        Request::Operation(call) | Request::Broadcast(call) => Some(call),
        Request::Write(write) => write.publish.as_ref(),
        _ => None,
    }
}

/// The requests of a step that does nothing but wait for them.
pub fn plain_requests(step: &Step) -> Option<&[Request]> {
    match (&step.act, &step.guard) {
        (Act::Call { into: None, requests, via: None, undo: None }, None) => Some(requests),
        _ => None,
    }
}

/// Whether a list has only the `skip` that stands for no steps.
pub fn is_vacant(steps: &[Step]) -> bool {
    matches!(steps, [Step { act: Act::Skip, comments, .. }] if comments.is_empty())
}

pub fn change_write(tree: &mut Tree, id: &StepId, change: &dyn Fn(&mut Write)) -> Done {
    change_request(tree, id, &|request| {
        let Request::Write(write) = request else { return None };
        change(write);
        Some(())
    })
}

impl Request {
    pub(super) fn row_mut(&mut self) -> Option<&mut Row> {
        match self {
            Request::Read(row, _) | Request::Lock { row, .. } | Request::Invalidate(row) => {
                Some(row)
            }
            Request::Write(write) => Some(&mut write.row),
            _ => None,
        }
    }
}

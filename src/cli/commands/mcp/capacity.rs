//! The tool `capacity`: the report of the command, and the next step.

use super::answer::Answer;
use super::call::{Call, threads};
use super::subject::Subject;
use crate::commands::capacity::plain;
use crate::context::{Context, Failure};
use operations::capacity::{Options, run};

pub fn capacity(call: Call, cx: &mut Context) -> Result<Answer, Failure> {
    let scenario = Subject::read(call, cx)?.scenario;
    let report = run(&scenario, Options::default(), &cx.environment(threads()))?;

    Ok(Answer::new(plain(&report)).next(match report.holds_today() {
        _ if !report.placeholders.is_empty() => {
            "capacity again with the real service times and workers, or review."
        }
        Some(true) => "capacity again with more of the limiting resource, or review.",
        _ => "why or fix, with the same scenario, since today's load does not hold.",
    }))
}

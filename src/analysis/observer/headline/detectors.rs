//! What a headline says about a failure detector, whose service is to tell running nodes from dead ones.

use kernel::prose::{self, count, number};
use pattern::clients::Detection;
use run::Sim;
use run::faults::{self, Episode, Target};

use super::{Cause, Clause, Kind, Tone};

/// `8 of 8 running workers are declared dead`. A single one is named by the property that it breaks.
pub(super) fn mistakes(detection: Detection) -> Option<Clause> {
    let Detection { noun, verdict, running, misjudged, .. } = detection;
    let all = count(running, &format!("running {noun}"));
    let lead = format!("{} of {all} are {verdict}", number(misjudged));
    let clause = Clause::new(Kind::Guarantee, Tone::Warning, lead).about(misjudged as u64);
    (misjudged > 1).then_some(Clause { cause: Cause::Wanted, ..clause })
}

/// `none of the 3 running workers is declared dead`.
pub(super) fn accuracy(detection: Detection) -> Option<String> {
    let Detection { noun, verdict, running, misjudged, .. } = detection;
    let sentence = || match running {
        1 => format!("the only running {noun} is not {verdict}"),
        _ => format!("none of the {} is {verdict}", count(running, &format!("running {noun}"))),
    };
    (running > 0 && misjudged == 0).then(sentence)
}

/// `the crash of n7 was detected within 8.3 s`, unless a running node is taken for dead.
pub(super) fn detection_time(sim: &dyn Sim, detection: Detection) -> Option<String> {
    let (node, detected_at) = detection.detected.filter(|_| detection.misjudged == 0)?;
    let is_its_crash = |fault: &Episode| {
        (fault.kind, fault.target) == (faults::Kind::Down, Target::Node(node))
            && fault.from <= detected_at
    };
    let crash = faults::of(sim).into_iter().rfind(is_its_crash)?;
    let time = prose::duration(detected_at.since(crash.from));
    Some(format!("the crash of {} was detected within {time}", sim.names().of(node)))
}

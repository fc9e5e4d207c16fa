//! The verdict in the picture: the properties that do not hold, each with a sentence and the nodes that
//! it concerns.

use crate::text;
use kernel::ids::{NodeId, RecordId};
use kernel::order::by_key;
use kernel::time::Time;
use kernel::world::{BEYOND, WEAK};
use pattern::labels::Labels;
use run::assessment::{Assessment, PropertyResult};
use run::frame::{PropertyFrame, PropertyStatus};

/// How serious a verdict is, the least serious first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Severity {
    /// The pattern does not guarantee the property, and its violation has ended.
    Over,
    /// The pattern does not guarantee the property.
    Limitation,
    /// The property is violated outside the fault model.
    Beyond,
    /// A liveness property has missed its deadline, although no fault explains it.
    Stuck,
    /// The property is violated.
    Violated,
}

impl Severity {
    /// How serious it is if this property is violated.
    pub fn of_violation(property: &PropertyFrame) -> Severity {
        match property.limit {
            Some(_) => Severity::Limitation,
            None if property.beyond => Severity::Beyond,
            None => Severity::Violated,
        }
    }

    /// How serious the result of a property is; `None` unless it is violated.
    pub fn of(assessment: &Assessment) -> Option<Severity> {
        match assessment.result {
            PropertyResult::Limitation if assessment.property.over => Some(Severity::Over),
            PropertyResult::Limitation => Some(Severity::Limitation),
            PropertyResult::OutsideFaultModel => Some(Severity::Beyond),
            PropertyResult::Stuck => Some(Severity::Stuck),
            PropertyResult::Violated => Some(Severity::Violated),
            _ => None,
        }
    }

    /// The class of its colour.
    pub fn class(self) -> &'static str {
        match self {
            Severity::Over => "over",
            Severity::Limitation | Severity::Beyond => "limitation",
            Severity::Stuck => "stuck",
            Severity::Violated => "violated",
        }
    }

    /// Its name, a term that is used for nothing else.
    pub fn name(self) -> &'static str {
        match self {
            Severity::Over => "known limitation, now over",
            Severity::Limitation => "known limitation",
            Severity::Beyond => BEYOND,
            Severity::Stuck => "stuck",
            Severity::Violated => "violated",
        }
    }

    /// The sign as two paths on the grid of icons: its outline, and what is inside. Violations have a
    /// diamond with an exclamation mark, which nothing else has, and known limitations an empty circle.
    pub fn sign(self) -> [&'static str; 2] {
        match self {
            Severity::Over | Severity::Limitation | Severity::Beyond => {
                ["M13 8a5 5 0 1 1-10 0a5 5 0 1 1 10 0Z", ""]
            }
            Severity::Stuck | Severity::Violated => {
                ["M8 0.5L15.5 8L8 15.5L0.5 8Z", "M8 4.2V8.6M8 11.4V11.5"]
            }
        }
    }
}

/// A property that does not hold.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Verdict {
    /// How serious this is.
    pub severity: Severity,
    /// Since when.
    pub at: Time,
    /// The property, as a sentence.
    pub property: &'static str,
    /// The reason, as a sentence.
    pub why: String,
    /// The nodes that it concerns; none if it is over.
    pub nodes: Vec<NodeId>,
    /// The record of the violation.
    pub record: Option<RecordId>,
    /// The index of the property.
    pub index: usize,
    is_weak_configuration: bool,
}

impl Verdict {
    fn of(index: usize, assessment: &Assessment, labels: &Labels) -> Option<Verdict> {
        let severity = Severity::of(assessment)?;
        let violation = assessment.violation.as_ref()?;
        let record = match &assessment.property.status {
            PropertyStatus::Violated(breach) => Some(breach.record),
            _ => None,
        };
        Some(Verdict {
            severity,
            at: assessment.broken_at()?,
            property: assessment.property.name,
            why: labels.substitute(&violation.message),
            nodes: if severity > Severity::Over { violation.nodes.clone() } else { Vec::new() },
            record,
            index,
            is_weak_configuration: assessment.is_weak_configuration,
        })
    }

    /// The term for its severity.
    pub fn term(&self) -> &'static str {
        term(self.severity, self.is_weak_configuration)
    }

    /// What has happened, with its time.
    pub fn heading(&self) -> String {
        let at = text::clock(self.at);
        match self.severity {
            Severity::Over => format!("Known limitation at {at}, now over"),
            Severity::Limitation | Severity::Beyond => {
                format!("{}, at {at}", text::capital(self.term()))
            }
            Severity::Stuck => format!("Stuck since {at}"),
            Severity::Violated => format!("Violated at {at}"),
        }
    }
}

/// The term for a severity, which tells a weak configuration from a fault outside the model.
pub fn term(severity: Severity, is_weak_configuration: bool) -> &'static str {
    if severity == Severity::Beyond && is_weak_configuration { WEAK } else { severity.name() }
}

/// The properties that are violated: the most serious ones first, and of those the earliest.
pub fn verdicts_of(assessments: &[Assessment], labels: &Labels) -> Vec<Verdict> {
    let verdict = |(index, assessment)| Verdict::of(index, assessment, labels);
    let mut found: Vec<Verdict> = assessments.iter().enumerate().filter_map(verdict).collect();
    // Times need far fewer than 60 bits.
    by_key(&mut found, |verdict| {
        (Severity::Violated as u64 - verdict.severity as u64) << 60 | verdict.at.0
    });
    found
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_cluster::run_to_end;
    use kernel::ids::Names;
    use scenario::Scenario;

    /// The verdicts at the end of a scenario, and the names of all nodes.
    fn final_verdicts(text: &str) -> (Vec<Verdict>, Names) {
        let sim = run_to_end(text);
        (verdicts_of(&sim.assess(), sim.labels()), sim.names().clone())
    }

    #[test]
    fn a_verdict_concerns_the_nodes_that_its_reason_names() {
        let (verdicts, names) = final_verdicts(
            "faultline 1\npattern raft nodes=3 clients=0 election_timeout=5..6s\nwithout durable-vote\n\
             seed 3\nat 0.1s cut n0-n2\nat 0.1s input n0 timeout\nat 0.3s cut n0-n1\nat 0.4s crash n1\n\
             at 0.5s restart n1\nat 0.6s input n2 timeout\nuntil 1s\n",
        );
        let worst = &verdicts[0];
        assert_eq!(worst.severity, Severity::Violated);
        let nodes: Vec<&str> = worst.nodes.iter().map(|id| names.of(*id)).collect();
        assert_eq!(nodes, ["n2", "n0"], "{}", worst.why);
        assert!(worst.heading().starts_with("Violated at 0.6"), "{}", worst.heading());
    }

    #[test]
    fn a_verdict_marks_its_node_and_not_one_whose_name_is_a_part_of_it() {
        let (verdicts, names) = final_verdicts(
            "faultline 1\npattern design\nload users open 20/s\n  do api.buy\nservice api\n  \
             on buy: api-pay.charge\nservice api-pay\n  on charge: fact charged; work 300ms\n\
             edge api>api-pay timeout=100ms retry=2\npromise charged at most once\nuntil 2s\n",
        );
        let nodes: Vec<&str> = verdicts[0].nodes.iter().map(|id| names.of(*id)).collect();
        assert_eq!(nodes, ["api-pay"], "{}", verdicts[0].why);
    }

    #[test]
    fn a_known_limitation_is_no_violation() {
        let (verdicts, _) = final_verdicts(
            "faultline 1\npattern bully\nseed 2\nat 1s partition n0 n1 | n2 n3 n4\nuntil 5s\n",
        );
        assert_eq!(verdicts[0].severity, Severity::Limitation);
        assert_eq!(verdicts[0].nodes.len(), 2, "{}", verdicts[0].why);
    }

    #[test]
    fn a_known_limitation_that_is_over_marks_no_node() {
        let (verdicts, _) = final_verdicts(
            "faultline 1\npattern split-brain\nseed 1\nat 1.2s partition n0 n1 | n2 n3 n4\n\
             at 3.5s heal\nuntil 4s\n",
        );
        assert_eq!((verdicts[0].severity, verdicts[0].nodes.len()), (Severity::Over, 0));
        let heading = verdicts[0].heading();
        assert!(heading.starts_with("Known limitation at 1.557 s, now over"), "{heading}");
    }

    #[test]
    fn what_is_violated_after_the_loss_of_a_disk_is_no_known_limitation() {
        let (verdicts, _) = final_verdicts(
            "faultline 1\npattern raft\nseed 1\nat 1s wipe n0 n1 n2 n3 n4\n\
             at 1.1s restart n0 n1 n2 n3 n4\nuntil 3s\n",
        );
        assert_eq!(verdicts[0].severity, Severity::Beyond);
        let heading = verdicts[0].heading();
        assert!(heading.starts_with("Outside the fault model, at 1."), "{heading}");
    }

    #[test]
    fn a_weak_configuration_is_told_from_another_property_of_the_same_name() {
        let status = PropertyStatus::Stuck { since: Time::ZERO, awaited: "a leader".into() };
        let scenario = Scenario::parse("faultline 1\npattern raft\n", catalogue::ALL).unwrap();
        let sim = scenario.start().unwrap();
        let property = PropertyFrame {
            beyond: true,
            limit: None,
            status,
            ..sim.frame().properties[0].clone()
        };
        let mut results = [Assessment::from(property.clone()), Assessment::from(property)];
        results[1].is_weak_configuration = true;

        let verdicts = verdicts_of(&results, sim.labels());
        let term_of = |index| verdicts.iter().find(|found| found.index == index).map(Verdict::term);
        assert_eq!([0, 1].map(term_of), [Some(BEYOND), Some(WEAK)]);
    }

    #[test]
    fn nothing_is_said_while_all_properties_hold() {
        assert_eq!(final_verdicts("faultline 1\npattern raft\nseed 1\nuntil 3s\n").0, []);
    }
}

//! The violation that a block expects, and whether a run has it.

use run::assessment::{Assessment, PropertyResult};

/// The value of the attribute `expect`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Expected {
    /// Any property is violated or stuck.
    Violation,
    /// Each property with one of these ids is violated or stuck, even as a known limitation or outside the fault
    /// model.
    Properties(Vec<String>),
}

impl Expected {
    pub(super) fn read(value: &str) -> Result<Expected, String> {
        let ids: Vec<String> = value.split(',').map(String::from).collect();
        match (ids.iter().any(|id| id == "violation"), ids.len()) {
            (false, _) => Ok(Expected::Properties(ids)),
            (true, 1) => Ok(Expected::Violation),
            (true, _) => Err("Expect either “violation” or a list of properties, not both".into()),
        }
    }

    /// The words after `expect=`.
    pub fn words(&self) -> Vec<&str> {
        match self {
            Expected::Violation => vec!["violation"],
            Expected::Properties(ids) => ids.iter().map(String::as_str).collect(),
        }
    }

    /// Whether a property is violated or stuck, and is expected to be.
    pub fn covers(&self, assessment: &Assessment) -> bool {
        let Assessment { property, result, .. } = assessment;
        match self {
            Expected::Violation => {
                matches!(result, PropertyResult::Violated | PropertyResult::Stuck)
            }
            Expected::Properties(ids) => {
                result.is_broken() && ids.iter().any(|id| id == property.id)
            }
        }
    }

    /// A sentence for each expected violation that a run with these results does not have.
    pub fn unmet(&self, results: &[Assessment]) -> Vec<String> {
        match self {
            Expected::Violation if results.iter().any(|it| self.covers(it)) => Vec::new(),
            Expected::Violation => {
                let excused = results.iter().find(|it| it.result.is_broken());
                let hint = excused.map_or_else(String::new, |it| {
                    let (result, id) = (it.result.name(), it.property.id);
                    format!("; “{result}” counts only if the property is named: expect={id}")
                });
                vec![format!("expected a violation, but there is none{hint}")]
            }
            Expected::Properties(ids) => {
                let named = results.iter().filter(|it| ids.iter().any(|id| id == it.property.id));
                let sentence = |it: &Assessment| {
                    let (id, name, result) = (it.property.id, it.property.name, it.result.name());
                    format!("expected a violation of {id}, but its result is “{result}”: {name}")
                };
                named.filter(|it| !self.covers(it)).map(sentence).collect()
            }
        }
    }
}

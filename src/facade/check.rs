//! Whether a scenario passes, as the facade offers it.

use crate::{Error, Scenario, Time};
use operations::check::{self, Options, Request};
use operations::progress::Progress;
use operations::source::Source;

/// The result of [`Scenario::check`].
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct CheckReport {
    /// Whether the trunk and all branches pass.
    pub passed: bool,
    /// What is wrong with those that fail. Later releases may word these sentences differently.
    pub failures: Vec<String>,
}

impl Scenario {
    /// Runs the trunk and all branches, and judges them like `faultline check`. Unlike the absence of
    /// [violations](crate::Simulation::violations), a pass means that some run has exercised a promise, and that the
    /// design does not rely on the defaults of an old header.
    pub fn check(&self) -> Result<CheckReport, Error> {
        let source = Source::named("scenario", self.inner.clone());
        let requests = Request::for_branches(&source, [], None, Options::default())
            .map_err(|problems| Error::Invalid(problems.to_string()))?;
        let task = Progress::default().spinner("checking");

        let mut checked = CheckReport { passed: true, failures: Vec::new() };
        for request in &requests {
            let report = check::run(request, &task).map_err(|error| match error {
                check::Error::InvalidEnd(reason) => Error::Invalid(reason),
                check::Error::TooLong(reason) => Error::Limit { at: Time::ZERO, reason },
                check::Error::Failed(problems) => Error::Invalid(problems.to_string()),
            })?;
            if let Some(reason) = report.stopped {
                return Err(Error::Limit { at: Time(report.state.at), reason });
            }
            if !report.passed {
                let broken = report.properties.into_iter().filter(|found| found.result.is_broken());
                checked.passed = false;
                checked.failures.extend(broken.map(|property| property.sentence));
                checked.failures.extend(report.objections);
            }
        }
        Ok(checked)
    }
}

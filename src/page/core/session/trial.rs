//! The runs of a design besides its own: those of options, cells and findings.
//!
//! Each is the document's [trial](scenario::proposal), which has faults but no design of its own. So looking at one forks
//! nothing, and an edit that is made there goes to its option.

use std::rc::Rc;

use scenario::pins::same_design;
use scenario::places::without;
use scenario::{BranchId, OptionId, Scenario};

use super::{Session, Version};

/// The run to show for an id: an option or a question is tried out, so that the user's faults leave it as it is.
pub(super) fn of(document: &mut Scenario, id: BranchId) -> Result<BranchId, String> {
    let (BranchId::Option(_) | BranchId::Question(_)) = id else { return Ok(id) };
    let run = document.branch(id).ok_or("There is no such option or question")?.clone();
    let name = document.proposal.question(id).map(|question| question.name.clone());
    document.try_out(&name.unwrap_or_default(), document.proposal.option_of(id), &run)
}

impl Session {
    /// The option whose design is shown.
    pub fn option(&self) -> OptionId {
        self.version.option()
    }

    /// The name of the question or the finding whose faults are shown; empty for any others.
    pub fn question(&self) -> &str {
        self.version.question()
    }

    /// The index of the property that the shown run is about, if it is that of a finding.
    pub fn finding(&self) -> Option<usize> {
        self.version.finding
    }

    /// The document and the run that a review is about: the shown one, or the option of a trial.
    pub fn reviewed_branch(&self) -> (u32, BranchId) {
        let branch = match (self.branch(), self.option()) {
            (BranchId::Trial(_), OptionId::AsDrawn) => BranchId::Trunk,
            (_, OptionId::Variant(index)) => BranchId::Option(index),
            (branch, _) => branch,
        };
        (self.document_id(), branch)
    }

    pub fn reviewed(&self) -> &Scenario {
        self.document().branch(self.reviewed_branch().1).unwrap_or(&self.shown)
    }

    /// Switches to a changed version, and returns the one before. Only an edit makes the document the user's work. The
    /// change is no [`Edit`](crate::command::Edit), so that its code can stay in a lazy chunk.
    pub(crate) fn revise(
        &mut self,
        is_edit: bool,
        change: &dyn Fn(&mut Version) -> Result<(), String>,
    ) -> Result<Version, String> {
        let edits = self.version.edits + u32::from(is_edit);
        let mut next = Version { edits, ..self.version.clone() };
        change(&mut next)?;
        if next.document.branch(next.branch).is_none() {
            // The change has taken away the targets of the shown faults.
            next.show_trunk();
        }
        let before = self.snapshot();
        self.switch_to(next)?;
        Ok(before)
    }
}

impl Version {
    fn option(&self) -> OptionId {
        self.document.proposal.option_of(self.branch)
    }

    fn question(&self) -> &str {
        self.document.proposal.question(self.branch).map_or("", |trial| &trial.name)
    }

    pub(crate) fn document_mut(&mut self) -> &mut Scenario {
        Rc::make_mut(&mut self.document)
    }

    /// Shows a run of an option under a name.
    pub(crate) fn try_out(
        &mut self,
        name: &str,
        option: OptionId,
        run: &Scenario,
    ) -> Result<(), String> {
        self.branch = self.document_mut().try_out(name, option, run)?;
        self.finding = None;
        Ok(())
    }

    /// The same for the run of a finding about a property.
    pub(crate) fn show_finding(
        &mut self,
        title: &str,
        run: &Scenario,
        property: Option<usize>,
    ) -> Result<(), String> {
        self.try_out(title, self.option(), run)?;
        self.finding = property;
        Ok(())
    }

    /// Takes the shown run for that of a finding, as a link says. Older links have that run as a branch.
    pub(crate) fn regard_as_finding(&mut self, property: usize) -> Result<(), String> {
        let run = self.shown().clone();
        if let BranchId::Branch(index) = self.branch
            && without(&run) == without(&self.document)
        {
            let name = self.document.branch_name(self.branch);
            self.remove(index)?;
            self.try_out(
                if run.title.is_empty() { &name } else { &run.title },
                OptionId::AsDrawn,
                &run,
            )?;
        }
        self.finding = Some(property);
        Ok(())
    }

    /// Shows another option under the same faults, or without any if it lacks their targets.
    pub(crate) fn choose(&mut self, option: OptionId) -> Result<(), String> {
        let (shown, design) = (self.shown(), self.document.option(option)?);
        let own = self.document.option(self.option())?;
        let (name, mut run) = match shown.carried(own, design) {
            Ok(run) => (self.question().to_string(), run),
            Err(_) => (String::new(), review::faults::workload(design)),
        };
        // They were written about the other option's run.
        run.notes.clear();
        self.show_run(&name, option, &run)
    }

    /// Shows an option without faults.
    pub(crate) fn show_workload(&mut self, option: OptionId) -> Result<(), String> {
        let mut run = review::faults::workload(self.document.option(option)?);
        run.notes.clear();
        self.show_run("", option, &run)
    }

    fn show_run(&mut self, name: &str, option: OptionId, run: &Scenario) -> Result<(), String> {
        if option == OptionId::AsDrawn && run.setup.actions == self.document.setup.actions {
            self.show_trunk();
            return Ok(());
        }
        self.try_out(name, option, run)
    }

    pub(crate) fn show_trunk(&mut self) {
        self.document_mut().end_trials();
        (self.branch, self.finding) = (BranchId::Trunk, None);
    }

    /// Shows a run that was found for the shown one. Another design becomes an option under this name, unless it is one.
    pub(super) fn try_found(&mut self, name: &str, run: &Scenario) -> Result<(), String> {
        let has_design = |option: &OptionId| {
            let design = self.document.option(*option);
            design.is_ok_and(|design| same_design(without(design), without(run)))
        };
        let mut options = [self.option()].into_iter().chain(self.document.proposal.option_ids());
        let option = match options.find(has_design) {
            Some(option) => option,
            None => {
                // The network of the run may be that of a question.
                let mut design = run.alone();
                design.setup.network = self.document.option(self.option())?.setup.network;
                self.document_mut().add_option(name, &design)?
            }
        };
        let is_same_question = option != self.option();
        let name = if is_same_question { self.question().to_string() } else { name.into() };
        self.try_out(&name, option, run)
    }

    /// Moves the faults of the shown run into a question. `question` is that run with the end that it is to have.
    pub(crate) fn keep_question(&mut self, name: &str, question: &Scenario) -> Result<(), String> {
        let (option, shown) = (self.option(), self.branch);
        let load = review::faults::workload(question).setup.actions;
        let document = self.document_mut();
        document.add_question(name, option, question)?;
        document.edit(shown, |run| {
            run.setup.actions = load;
            run.notes.clear();
            Ok(())
        })?;
        self.unname_trial();
        if shown == BranchId::Trunk {
            self.written = Rc::new(Scenario { until: self.written.until, ..self.document.alone() });
        }
        Ok(())
    }

    /// The shown run no longer has the faults of its question or its finding.
    pub(super) fn unname_trial(&mut self) {
        if let BranchId::Trial(index) = self.branch {
            self.document_mut().proposal.trials[index].name.clear();
        }
        self.finding = None;
    }
}

//! Changes a proposal, and keeps it in step with its design.

use run::syntax;

use super::carry::renames;
use super::text::{design_of, idle};
use super::{AS_DRAWN, OptionId, Proposal, Question, Recommendation, Variant, patch};
use crate::fork::numbered;
use crate::{BranchId, Scenario, limits, places, print};

impl Proposal {
    pub fn find_option(&self, name: &str) -> Option<OptionId> {
        self.option_ids().find(|option| self.option_name(*option).eq_ignore_ascii_case(name))
    }

    pub(super) fn check_room_for_option(&self) -> Result<(), String> {
        check_room(self.options.len(), limits::OPTIONS, "options besides the design as drawn")
    }

    pub(super) fn check_room_for_question(&self, is_trial: bool) -> Result<(), String> {
        match is_trial {
            true => check_room(self.trials.len(), limits::QUESTIONS, "runs with notes"),
            false => check_room(self.questions.len(), limits::QUESTIONS, "questions"),
        }
    }

    /// Normalises the name of a new option, or of the one with an index.
    pub(super) fn valid_option_name(
        &self,
        text: &str,
        own: Option<usize>,
    ) -> Result<String, String> {
        let names = self.options.iter().map(|option| &*option.name);
        valid_name(text, "option", names.chain([self.option_name(OptionId::AsDrawn)]), own)
    }

    pub(super) fn valid_question_name(
        &self,
        text: &str,
        own: Option<usize>,
    ) -> Result<String, String> {
        valid_name(text, "question", self.questions.iter().map(|question| &*question.name), own)
    }

    /// Renames an option or a question. The trunk is the design as drawn.
    pub fn rename(&mut self, id: BranchId, text: &str) -> Result<(), String> {
        match id {
            BranchId::Trunk => {
                let name = self.valid_option_name(text, Some(self.options.len()))?;
                self.baseline = Some(name).filter(|name| name != AS_DRAWN);
            }
            BranchId::Option(index) if index < self.options.len() => {
                self.options[index].name = self.valid_option_name(text, Some(index))?;
            }
            BranchId::Question(index) if index < self.questions.len() => {
                let name = self.valid_question_name(text, Some(index))?;
                let former = std::mem::replace(&mut self.questions[index].name, name.clone());
                for trial in self.trials.iter_mut().filter(|trial| trial.name == former) {
                    trial.name.clone_from(&name);
                }
            }
            _ => return Err("There is no such option or question".into()),
        }
        Ok(())
    }

    pub fn recommend(&mut self, option: Option<OptionId>, reason: &str) -> Result<(), String> {
        let reason = syntax::plain(reason, limits::NOTE_CHARS)?;
        self.recommendation = option.map(|option| Recommendation { option, reason });
        Ok(())
    }
}

fn check_room(count: usize, limit: usize, what: &str) -> Result<(), String> {
    if count < limit { Ok(()) } else { Err(format!("A design has at most {limit} {what}")) }
}

fn valid_name<'a>(
    text: &str,
    noun: &str,
    taken: impl Iterator<Item = &'a str>,
    own: Option<usize>,
) -> Result<String, String> {
    let name = syntax::plain(text, limits::TITLE_CHARS)?;
    let mut others = taken.enumerate().filter(|(index, _)| Some(*index) != own);
    if name.is_empty() {
        Err(format!("Each {noun} needs a name"))
    } else if others.any(|(_, other)| other.eq_ignore_ascii_case(&name)) {
        Err(format!("Another {noun} is called {}", syntax::quoted(&name)))
    } else {
        Ok(name)
    }
}

/// The first valid name with these words and a number.
fn free_name(
    words: &str,
    valid: &dyn Fn(&str) -> Result<String, String>,
) -> Result<String, String> {
    let candidates = numbered(words, limits::TITLE_CHARS).take(limits::QUESTIONS + 1);
    candidates.map(|name| valid(&name)).find(Result::is_ok).unwrap_or_else(|| valid(words))
}

impl Scenario {
    /// Adds the design and the network of `changed` as an option. A name that is taken gets a number.
    pub fn add_option(&mut self, name: &str, changed: &Scenario) -> Result<OptionId, String> {
        self.proposal.check_room_for_option()?;
        let name = free_name(name, &|name| self.proposal.valid_option_name(name, None))?;
        let variant = Variant::of(name, changed, self);
        variant.run.as_ref().map_err(String::clone)?;
        self.proposal.options.push(variant);
        Ok(OptionId::Variant(self.proposal.options.len() - 1))
    }

    /// Adds the faults of a run of an option as a question.
    pub fn add_question(
        &mut self,
        name: &str,
        option: OptionId,
        run: &Scenario,
    ) -> Result<BranchId, String> {
        self.proposal.check_room_for_question(false)?;
        let name = free_name(name, &|name| self.proposal.valid_question_name(name, None))?;

        // A question needs its option only if it would lose something on the way to the design and back.
        let design = self.option(option)?;
        let on_design = run.carried(design, self).ok().filter(|carried| {
            carried.carried(self, design).is_ok_and(|back| back.setup.actions == run.setup.actions)
        });
        let question = match on_design {
            Some(carried) => Question::of(name, OptionId::AsDrawn, &carried, self),
            None => Question::of(name, option, run, self),
        };
        self.proposal.questions.push(question?);
        Ok(BranchId::Question(self.proposal.questions.len() - 1))
    }

    /// Makes a run of an option the trial. It replaces those without notes, and finds its notes again if it has had any.
    pub fn try_out(
        &mut self,
        name: &str,
        option: OptionId,
        run: &Scenario,
    ) -> Result<BranchId, String> {
        let name = numbered(name, limits::TITLE_CHARS).next().unwrap_or_default();
        let trial = Question::of(name, option, run, self)?;
        self.end_trials();

        let is_same = |earlier: &Question| {
            let setups = [earlier, &trial].map(|own| own.run.as_ref().map(|run| &run.setup));
            earlier.option == option && setups[0] == setups[1]
        };
        let known = self.proposal.trials.iter().position(is_same);
        if known.is_none() {
            self.proposal.check_room_for_question(true)?;
            self.proposal.trials.push(trial);
        }
        Ok(BranchId::Trial(known.unwrap_or(self.proposal.trials.len() - 1)))
    }

    /// Forgets the trials that have no notes of their own.
    pub fn end_trials(&mut self) {
        let Proposal { trials, questions, .. } = &mut self.proposal;
        let is_note = |line: &&String| line.split_whitespace().nth(2) == Some("note");
        trials.retain(|trial| {
            let is_own = |line| questions.iter().all(|question| !question.lines.contains(line));
            trial.lines.iter().filter(is_note).any(is_own)
        });
    }

    pub fn remove_question(&mut self, index: usize) {
        if index < self.proposal.questions.len() {
            self.proposal.questions.remove(index);
        }
    }

    /// Removes an option with its trials. The questions that were asked of it pass to the design.
    pub fn remove_option(&mut self, index: usize) {
        if index >= self.proposal.options.len() {
            return;
        }
        let gone = OptionId::Variant(index);
        self.proposal.trials.retain(|trial| trial.option != gone);
        self.proposal.recommendation.take_if(|recommendation| recommendation.option == gone);
        self.dissolve(index, &self.clone());
    }

    /// Makes an option the design. The others stay the same differences, where these still fit.
    pub fn adopt_option(&mut self, index: usize) -> Result<(), String> {
        let before = self.clone();
        self.take_design_of(before.option(OptionId::Variant(index))?)?;
        self.realign_branches();
        self.dissolve(index, &before);
        // A given name was that of the design which is gone now.
        if let Some(name) = &mut self.proposal.baseline {
            name.clone_from(&before.proposal.options[index].name);
        }

        let others =
            before.proposal.options.iter().enumerate().filter(|(other, _)| *other != index);
        for (position, (_, former)) in others.enumerate() {
            if let (Err(_), Ok(run)) = (&self.proposal.options[position].run, &former.run) {
                self.proposal.options[position] = Variant::of(former.name.clone(), run, self);
            }
        }
        self.follow_design(&self.clone());
        Ok(())
    }

    /// Takes an option out of the list. Whatever has named it names the design from now on.
    fn dissolve(&mut self, index: usize, before: &Scenario) {
        let moved = |option| match option {
            OptionId::Variant(other) if other == index => OptionId::AsDrawn,
            OptionId::Variant(other) if other > index => OptionId::Variant(other - 1),
            option => option,
        };
        self.proposal.options.remove(index);
        if let Some(recommendation) = &mut self.proposal.recommendation {
            recommendation.option = moved(recommendation.option);
        }
        self.derive_again(before, &moved);
    }

    /// Changes the run of an option, a question or a trial. A change of its design goes to its option.
    pub(crate) fn edit_in_proposal<T>(
        &mut self,
        id: BranchId,
        change: impl FnOnce(&mut Scenario) -> Result<T, String>,
    ) -> Result<T, String> {
        let before = self.branch(id).ok_or("There is no such run")?.clone();
        let mut after = before.clone();
        let result = change(&mut after)?;
        places::prune(&mut after);

        let option = self.proposal.option_of(id);
        if !has_design_of(&before, &after) {
            let mut design = idle(&after);
            let stated = print::changed(&after.setup.network, &before.setup.network);
            design.setup.network = self.option(option)?.setup.network.with(stated);
            self.redesign(option, &design)?;
        }

        if let Some(name) = self.proposal.question(id).map(|question| question.name.clone()) {
            let question = Question::of(name, option, &after, self)?;
            match id {
                BranchId::Trial(index) => self.proposal.trials[index] = question,
                BranchId::Question(index) => self.proposal.questions[index] = question,
                _ => {}
            }
        }
        Ok(result)
    }

    /// Gives an option the design and the network of `changed`.
    fn redesign(&mut self, option: OptionId, changed: &Scenario) -> Result<(), String> {
        let before = self.clone();
        match option {
            OptionId::AsDrawn => self.take_design_of(changed)?,
            OptionId::Variant(index) => {
                let shared = patch::with_layout_of(&design_of(self), &design_of(changed));
                self.set_statements(&shared.join("\n"))?;
                self.take_switches_of(changed)?;

                let name = self.proposal.options[index].name.clone();
                let variant = Variant::of(name, changed, self);
                variant.run.as_ref().map_err(String::clone)?;
                self.proposal.options[index] = variant;
            }
        }
        self.derive_again(&before, &|option| option);
        Ok(())
    }

    /// Gives the trunk another design, and keeps the actions that still have their targets.
    fn take_design_of(&mut self, changed: &Scenario) -> Result<(), String> {
        for rename in renames(self, changed) {
            self.change_design(&rename)?;
        }
        self.set_statements(&design_of(changed).join("\n"))?;
        self.setup.network = changed.setup.network;
        self.take_switches_of(changed)
    }

    /// An option cannot state the parameters and safeguards of a pattern, so those are the trunk's.
    fn take_switches_of(&mut self, changed: &Scenario) -> Result<(), String> {
        let mut switched = self.clone();
        switched.setup.params.clone_from(&changed.setup.params);
        switched.setup.without.clone_from(&changed.setup.without);
        if switched.setup != self.setup {
            self.replace(switched)?;
        }
        Ok(())
    }

    /// Derives the options and the questions again, if the trunk's design is not that of `before`.
    pub fn follow_design(&mut self, before: &Scenario) {
        let is_same = has_design_of(self, before)
            && (self.setup.seed, &self.given_names) == (before.setup.seed, &before.given_names);
        if !self.proposal.is_empty() && (!is_same || !self.proposal.misfits().is_empty()) {
            self.derive_again(before, &|option| option);
        }
    }

    /// `moved` gives the present id of each option of `before`.
    fn derive_again(&mut self, before: &Scenario, moved: &dyn Fn(OptionId) -> OptionId) {
        let mut proposal = std::mem::take(&mut self.proposal);
        let [base, former] = [&*self, before].map(design_of);
        let renames = renames(before, self);
        for option in &mut proposal.options {
            if !renames.is_empty() {
                *option = option.renamed(&renames, before).unwrap_or_else(|| option.clone());
            }
            let mut lines = std::mem::take(&mut option.lines);
            // The design has removed that itself. A line that has never fitted stays, to be corrected.
            lines.retain(|line| !patch::is_spent(&base, line) || patch::is_spent(&former, line));
            *option = Variant::new(option.name.clone(), lines, self);
        }
        self.proposal.options = std::mem::take(&mut proposal.options);

        for question in proposal.questions.iter_mut().chain(&mut proposal.trials) {
            *question = self.followed(question, moved(question.option), before);
        }
        self.proposal =
            Proposal { options: std::mem::take(&mut self.proposal.options), ..proposal };
    }

    /// A question of `before` in this document.
    fn followed(&self, question: &Question, option: OptionId, before: &Scenario) -> Question {
        let as_written = Question::new(question.name.clone(), option, question.lines.clone(), self);
        let (Ok(old), Ok(new)) = (before.option(question.option), self.option(option)) else {
            return as_written;
        };
        // While the nodes are the same, so are the lines, with their comments.
        if old.names() == new.names() {
            return as_written;
        }

        let carried = question.on(new, before).and_then(|mut run| {
            if run.setup.seed == old.setup.seed {
                run.setup.seed = new.setup.seed;
            }
            Question::of(question.name.clone(), option, &run, self)
        });
        carried.unwrap_or(as_written)
    }
}

impl Variant {
    /// Its difference from a design once some blocks have new names in both.
    fn renamed(&self, renames: &[pattern::editor::Change], design: &Scenario) -> Option<Variant> {
        let (mut run, mut design) = (self.run.clone().ok()?, idle(design));
        for rename in renames {
            design.change_design(rename).ok()?;
            // The option may have removed that block.
            _ = run.change_design(rename);
        }
        Some(Variant::of(self.name.clone(), &run, &design))
    }
}

/// Whether two runs differ only in what happens to them.
pub(super) fn has_design_of(one: &Scenario, other: &Scenario) -> bool {
    let (ours, theirs) = (&one.setup, &other.setup);
    places::without(one) == places::without(other)
        && (&ours.params, &ours.without, ours.network)
            == (&theirs.params, &theirs.without, theirs.network)
}

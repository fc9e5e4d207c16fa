//! Saved work plays as fast after a restart of the browser as before.

use std::collections::BTreeMap;

use crate::command::{Command, Edit};
use crate::effect::Effect;
use crate::model::Model;
use crate::playback::SPEEDS;
use crate::startup::update::StartupSources;
use crate::storage::command::StorageCommand;
use crate::storage::entry::Entry;
use crate::testing::open_from;
use crate::update::update;

/// What the browser has stored.
#[derive(Default)]
struct Profile(BTreeMap<String, String>);

impl Profile {
    fn entries(&self) -> Vec<Entry> {
        self.0.clone().into_iter().map(|(key, value)| Entry { key, value }).collect()
    }

    fn start(&self, fragment: Option<&str>) -> Model {
        let fragment = fragment.map(Into::into);
        open_from(&StartupSources { fragment, stored: self.entries(), tab: None })
    }

    fn run(&mut self, model: &mut Model, command: Command) {
        for effect in update(model, command) {
            let answer = match effect {
                Effect::ReadStored(command) => {
                    StorageCommand::Stored(self.entries(), Box::new(command))
                }
                Effect::Save(saving) => {
                    self.0.insert(saving.entry.key.clone(), saving.entry.value.clone());
                    StorageCommand::Saved(saving, true)
                }
                Effect::Store(key, value) => {
                    self.0.insert(key.into(), value);
                    continue;
                }
                _ => continue,
            };
            self.run(model, Command::Storage(answer));
        }
    }
}

#[test]
fn saved_work_keeps_its_speed() {
    let edit = || Command::Edit(Edit::Title("Mine".into()));
    for (commands, expected) in [
        (vec![Command::NewDesign(1), edit()], "1×"),
        (vec![Command::NewDesign(1), edit(), Command::Faster(true)], "2×"),
        (vec![Command::NewDesign(1), edit(), Command::Faster(true), Command::Faster(false)], "1×"),
        (vec![Command::OpenPattern("raft", 0), Command::Speed(8), edit()], "5×"),
    ] {
        let mut profile = Profile::default();
        let mut model = profile.start(None);
        commands.into_iter().for_each(|command| profile.run(&mut model, command));

        assert_eq!(SPEEDS[model.playback.speed()].1, expected);
        assert_eq!(SPEEDS[profile.start(None).playback.speed()].1, expected);
        let other = Some("#fencing");
        assert_eq!(
            profile.start(other).playback.speed(),
            Profile::default().start(other).playback.speed()
        );
    }
}

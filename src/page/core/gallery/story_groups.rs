//! The groups in the menu of a pattern's stories.
//!
//! `group=disk-faults` in the fence of a story puts it and the following ones under the heading “Disk faults”.

use kernel::prose::capital;
use scenario::Scenario;
use std::rc::Rc;

/// The stories under one heading.
pub struct StoryGroup {
    /// Empty for the stories before the first group.
    pub heading: String,
    pub stories: Vec<Rc<Scenario>>,
}

/// Groups all stories of a pattern, in the order in which the groups first appear.
pub fn of(stories: &[Rc<Scenario>]) -> Vec<StoryGroup> {
    let mut fences = commonmark::fences(stories.first().map_or("", |story| story.pattern.info.doc));
    fences.retain(|fence| fence.language() == "faultline");
    // The opening scenario comes first, and has no fence.
    let (opening, documented) = stories.split_at(stories.len().saturating_sub(fences.len()));

    let mut groups = vec![StoryGroup { heading: String::new(), stories: opening.to_vec() }];
    let mut current = 0;
    for (story, fence) in documented.iter().zip(fences) {
        if let Some(id) = fence.info.split(' ').find_map(|word| word.strip_prefix("group=")) {
            let heading = capital(&id.replace('-', " "));
            current =
                groups.iter().position(|group| group.heading == heading).unwrap_or(groups.len());
            if current == groups.len() {
                groups.push(StoryGroup { heading, stories: Vec::new() });
            }
        }
        groups[current].stories.push(Rc::clone(story));
    }
    groups
}

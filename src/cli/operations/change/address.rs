//! The address for the links of a change's review. Reviewers trust those links, so the change has no say in it.

use super::git::{Repository, ancestors};
use crate::address::{PROJECT_FILE, page_at_or_above, page_in_file};

/// The address in the project file that the base revision has at or above `near`, or else at or above the working
/// folder. Without one, a project file outside the repository counts.
pub fn base_page(repository: &Repository, near: &str) -> Result<Option<String>, String> {
    let starts = [near, "."].map(|start| repository.path_of(start));
    for folder in starts.iter().flatten().flat_map(|start| ancestors(start)) {
        let path = format!("{folder}/{PROJECT_FILE}");
        let path = path.trim_start_matches('/');
        if let Some(bytes) = repository.read_from_revision(path) {
            return page_in_file(path, &bytes);
        }
    }
    repository.root.parent().map_or(Ok(None), page_at_or_above)
}

//! Which parts of the page's program need which. They are a tree with the main file at its root, and code that
//! several parts use belongs to the last part that all of them need.
//!
//! This file is also added to the source of the splitter, so that it agrees with the loader.

/// The part with the code that several others use. It has no function of its own.
pub const SHARED: &str = "shared";

/// The parts that are loaded for a part, in order. The last one is that part.
pub fn path(part: &str) -> Vec<&str> {
    let mut path = match part {
        // Raft opens at the first visit, which should need no third file.
        "raft" | SHARED => Vec::new(),
        "share" | "search" => path("rest"),
        // They start workers, which then get their part from the page.
        "tools" => path("search"),
        "import" => path("design"),
        _ => path(SHARED),
    };
    path.push(part);
    path
}

/// The part for code that two parts use; `None` is the main file.
#[allow(dead_code, reason = "the splitter calls it")]
pub fn common<'a>(one: &'a str, other: &str) -> Option<&'a str> {
    let other = path(other);
    path(one).into_iter().rfind(|part| other.contains(part))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn code_belongs_to_the_last_part_that_its_users_need() {
        assert_eq!(common("outbox", "outbox"), Some("outbox"));
        assert_eq!(common("tools", "share"), Some("rest"));
        assert_eq!(common("import", "design"), Some("design"));
        assert_eq!(common("tools", "outbox"), Some(SHARED));
        assert_eq!(common("outbox", "raft"), None);
    }
}

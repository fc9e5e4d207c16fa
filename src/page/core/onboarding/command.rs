//! Commands for the tour and the hints for new users.

/// A step that the page suggests to new users.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum OnboardingStep {
    /// Partition the network.
    Partitioned,
    /// Heal it.
    Healed,
    /// Look at the properties.
    LookedAtProperties,
    /// Go back in time.
    WentBack,
    /// Start a search for a violation.
    Searched,
    /// Create a link.
    Shared,
}

/// What a user does with the tour.
#[derive(Clone, Debug, PartialEq)]
pub enum TourCommand {
    /// Starts the tour.
    Start,
    /// Goes to the next step, or ends at the last.
    Next,
    /// Leaves the tour.
    Leave,
    /// Points at a single step, without continuing the tour.
    Point(usize),
    /// The user has done something that the page suggests.
    Done(OnboardingStep),
}

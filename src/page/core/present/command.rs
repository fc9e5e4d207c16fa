//! Commands for the presentation.

/// What a user does with the presentation.
#[derive(Clone, Debug, PartialEq)]
pub enum PresentCommand {
    /// Starts with the title slide.
    Start,
    /// Ends the presentation at the slide's time.
    Leave,
    /// Plays to the next slide; if the run is already playing there, jumps to it.
    Next,
    /// Goes to the previous slide.
    Previous,
    /// Goes to the title slide.
    First,
    /// Goes to the last slide.
    Last,
    /// Goes to a slide, by its index.
    Go(usize),
    /// Leaves a what-if branch and returns to the slide.
    Return,
    /// Starts or stops the playback.
    Play,
    /// Opens or closes the overview of all slides.
    Overview,
    /// Enters or leaves full screen.
    FullScreen,
    /// The browser has entered or left full screen.
    FullScreenChanged(bool),
    /// The text was pressed at this x coordinate.
    Press(f64),
    /// The pointer was released at this x coordinate.
    Release(f64),
    /// Copies a link that opens the presentation.
    CopyLink,
    /// Whether the browser has copied the link.
    Copied(bool),
}

impl PresentCommand {
    /// Whether the command only navigates between slides.
    pub fn is_navigation(&self) -> bool {
        use PresentCommand::*;
        matches!(
            self,
            Next | Previous | First | Last | Go(_) | Play | Leave | Press(_) | Release(_)
        )
    }
}

//! The tabs of the side panel.

/// The tabs of the side panel.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Tab {
    /// The panels that the user has collected.
    #[default]
    Watch,
    /// The design that the scenario declares, if it is one.
    Design,
    /// Details of the selected node or message.
    Inspect,
    /// All records, as a table.
    Events,
    /// The operations of clients, if the pattern has clients.
    History,
    /// The actions of the scenario.
    Faults,
    /// Parameters, safeguards and network.
    Setup,
    /// The search for violations.
    Break,
    /// The pattern's charts, if it has any.
    Charts,
    /// Spans as a waterfall, if there are any.
    Trace,
    /// The difference between two panes, while there are two.
    Compare,
    /// The pattern's documentation.
    About,
}

impl Tab {
    /// All tabs, in order, with their names.
    pub const ALL: [(Tab, &'static str); 12] = [
        (Tab::Compare, "Compare"),
        (Tab::Watch, "Watch"),
        (Tab::Design, "Design"),
        (Tab::Inspect, "Inspect"),
        (Tab::Events, "Events"),
        (Tab::History, "History"),
        (Tab::Faults, "Faults"),
        (Tab::Setup, "Setup"),
        (Tab::Break, "Break"),
        (Tab::Charts, "Charts"),
        (Tab::Trace, "Trace"),
        (Tab::About, "About"),
    ];

    /// The id of the tab's button.
    pub fn id(self) -> &'static str {
        match self {
            Tab::Watch => "tab-Watch",
            Tab::Design => "tab-Design",
            Tab::Inspect => "tab-Inspect",
            Tab::Events => "tab-Events",
            Tab::History => "tab-History",
            Tab::Faults => "tab-Faults",
            Tab::Setup => "tab-Setup",
            Tab::Break => "tab-Break",
            Tab::Charts => "tab-Charts",
            Tab::Trace => "tab-Trace",
            Tab::Compare => "tab-Compare",
            Tab::About => "tab-About",
        }
    }
}

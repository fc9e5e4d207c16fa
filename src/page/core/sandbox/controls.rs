//! The buttons for requests, and the main settings. They are a function of its scenario, so they follow undo and links.

use crate::stage::Stage;
use kernel::action::Action;
use kernel::ids::NodeId;
use kernel::lists::PushNew;
use pattern::declare::{Info, Outline};
use pattern::value::{ParamKind, Value};
use run::entry::ParamInfo;
use run::frame::NodeFrame;
use scenario::Scenario;
use scenario::sandbox::{self, Declaration};
use view::text;

/// The number of buttons and settings of a pattern that declares none.
const CONTROLS_MAX: usize = 4;

/// The number of buttons for a pattern that declares none.
const DERIVED_BUTTONS: usize = 3;

/// A count with more values than these is no list, unless the pattern chooses some.
const LISTED_MAX: u64 = 12;

/// In a declared request, this stands for a number that no earlier one has.
const COUNTER: &str = "#";

/// What a sandbox offers.
#[derive(Debug)]
pub struct Controls {
    /// The main requests.
    pub buttons: Vec<Button>,
    /// The main parameters.
    pub settings: Vec<Setting>,
}

/// A button that makes a request.
#[derive(Debug, PartialEq)]
pub struct Button {
    /// What it is called instead of the input's first word.
    pub name: String,
    /// The node that gets the input.
    pub node: NodeId,
    /// The input.
    pub input: String,
}

/// A parameter with a list of values.
#[derive(Debug)]
pub struct Setting {
    /// The parameter.
    pub param: ParamInfo,
    /// Its value in the scenario.
    pub value: Value,
    /// The values to choose from, which include that.
    pub values: Vec<Value>,
}

impl Button {
    /// Its name and the input's arguments: `Write x=5`.
    pub fn label(&self) -> String {
        format!("{}{}", self.name, &self.input[verb(&self.input).len()..])
    }
}

impl Controls {
    /// The controls for a scenario with these nodes.
    pub fn of(
        scenario: &Scenario,
        declaration: &Declaration,
        info: &Info,
        nodes: &[NodeFrame],
    ) -> Controls {
        let params = (scenario.pattern.params)();
        let (templates, settings): (Vec<Button>, Vec<Setting>) = if declaration.is_empty() {
            let templates = derived_buttons(scenario, info, nodes);
            let settings = params.iter().filter_map(|param| setting(scenario, *param, ""));
            let settings = settings.take(CONTROLS_MAX - templates.len()).collect();
            (templates, settings)
        } else {
            let templates = declaration
                .lines("request")
                .filter_map(|line| declared_button(line, scenario, nodes));
            let settings = declaration.lines("setting").filter_map(|line| {
                let (key, values) = line.split_once(' ').unwrap_or((line, ""));
                setting(scenario, *params.iter().find(|param| param.key == key)?, values)
            });
            (templates.collect(), settings.collect())
        };

        let mut buttons: Vec<Button> =
            templates.iter().map(|template| next(template, &templates, scenario)).collect();
        buttons.retain(|button| accepts(scenario, button.node, &button.input));
        buttons.dedup();
        Controls { buttons, settings }
    }
}

/// The label of the button for the input with this index among the actions, if there is such a button.
pub(super) fn label(
    scenario: &Scenario,
    action: u32,
    declaration: &Declaration,
    info: &Info,
    nodes: &[NodeFrame],
) -> Option<String> {
    let Action::Input(node, input) = &scenario.setup.actions.get(action as usize)?.action else {
        return None;
    };

    // Buttons change with each request: `pay 1` first makes a payment, and then repeats it.
    let mut before = scenario.clone();
    before.setup.actions.truncate(action as usize);
    let buttons = Controls::of(&before, declaration, info, nodes).buttons;

    let pressed = buttons.iter().find(|button| button.node == *node && button.input == *input);
    let is_alike = |button: &&Button| verb(&button.input) == verb(input);
    let name = pressed.or_else(|| buttons.iter().find(is_alike))?.name.clone();
    Some(Button { name, node: *node, input: input.clone() }.label())
}

/// Whether a node of a scenario accepts an input.
pub fn accepts(scenario: &Scenario, node: NodeId, input: &str) -> bool {
    (scenario.pattern.check_input)(&scenario.setup, node, input).is_ok()
}

fn verb(input: &str) -> &str {
    input.split(' ').next().unwrap_or(input)
}

/// Reads `Write: c0 put x=#` or `Add when data_type=or-set,rga: n0 add A`; `None` if the scenario has another mode.
fn declared_button(line: &str, scenario: &Scenario, nodes: &[NodeFrame]) -> Option<Button> {
    let (head, action) = line.split_once(": ")?;
    let (name, condition) = sandbox::split_condition(head);
    if !sandbox::holds(condition, scenario) {
        return None;
    }

    // In a smaller cluster, the last node of the role stands in.
    let (target, input) = action.split_once(' ')?;
    let prefix = |name: &str| name.trim_end_matches(|c: char| c.is_ascii_digit()).to_string();
    let named = nodes.iter().find(|node| *node.name == *target);
    let node = named.or_else(|| nodes.iter().rfind(|node| prefix(&node.name) == prefix(target)))?;
    Some(Button { name: name.into(), node: node.id, input: input.into() })
}

/// The pattern's first inputs, each for a client if one accepts it. A design has one request for each load instead,
/// because its other inputs are faults, which the menus of its blocks offer.
fn derived_buttons(scenario: &Scenario, info: &Info, nodes: &[NodeFrame]) -> Vec<Button> {
    let button = |node: &NodeFrame, input: &str| {
        let name = text::capital(verb(input));
        accepts(scenario, node.id, input).then(|| Button {
            name,
            node: node.id,
            input: input.into(),
        })
    };
    let clients =
        nodes.iter().filter(|node| info.roles[usize::from(node.role)].outline == Outline::Square);
    let mut inputs = scenario.pattern.inputs.iter().map(|input| input.example);

    if Stage::of(scenario.pattern).is_design() {
        let request = inputs.next().unwrap_or_default();
        return clients.filter_map(|load| button(load, request)).take(DERIVED_BUTTONS).collect();
    }
    let first_taker = |input| clients.clone().chain(nodes).find_map(|node| button(node, input));
    inputs.filter_map(first_taker).take(DERIVED_BUTTONS).collect()
}

/// What a button requests next. It repeats the node and the arguments of the latest such request, unless it shares
/// its verb with another button.
fn next(template: &Button, all: &[Button], scenario: &Scenario) -> Button {
    let is_alike = |input: &str| verb(input) == verb(&template.input);
    let earlier = scenario.setup.actions.iter().filter_map(|timed| match &timed.action {
        Action::Input(node, input) if is_alike(input) => Some((*node, input.as_str())),
        _ => None,
    });

    let is_alone = all.iter().filter(|other| is_alike(&other.input)).count() == 1;
    let declared = template.input.replace(COUNTER, "0");
    let (node, input) =
        earlier.clone().next_back().filter(|_| is_alone).unwrap_or((template.node, &declared));

    let mut input = input.to_string();
    if let Some(digits) = first_number(&input).filter(|_| template.input.contains(COUNTER)) {
        let used = earlier.filter_map(|(_, input)| input[first_number(input)?].parse::<u32>().ok());
        input.replace_range(digits, &used.max().unwrap_or(0).saturating_add(1).to_string());
    }
    Button { name: template.name.clone(), node, input }
}

/// Where the first number of an input is. The digits in a name, such as `s4`, are none.
fn first_number(input: &str) -> Option<std::ops::Range<usize>> {
    let before = input
        .as_bytes()
        .windows(2)
        .position(|pair| b" =".contains(&pair[0]) && pair[1].is_ascii_digit())?;
    let length = input[before + 1..].bytes().take_while(u8::is_ascii_digit).count();
    Some(before + 1..before + 1 + length)
}

/// A setting with these values, or with all that the parameter has; `None` if those are too many.
fn setting(scenario: &Scenario, param: ParamInfo, listed: &str) -> Option<Setting> {
    let mut values: Vec<Value> = match param.kind {
        _ if !listed.is_empty() => {
            listed.split(' ').map(|text| param.kind.parse(text).ok()).collect::<Option<_>>()?
        }
        ParamKind::Choice(words) => words.iter().map(|word| Value::Choice(word)).collect(),
        ParamKind::Count(low, high) if high - low < LISTED_MAX => {
            (low..=high).map(Value::Count).collect()
        }
        _ => return None,
    };

    let (_, value) = sandbox::param(scenario, param.key)?;
    values.push_new(value);
    Some(Setting { param, value, values })
}

//! Connects the files of a pattern with the trait [`Pattern`](crate::Pattern).

/// Writes the items of [`Pattern`](crate::Pattern) that only point to another file of the pattern.
///
/// The types `Node`, `Disk`, `Timer`, `Audit` and, unless `message` names another, `Message` must be in scope.
/// The entries have this order, and those after `properties` can be left out or written by hand.
///
/// ```text
/// impl Pattern for Bully {
///     wiring! {
///         handlers: Node,               // a type or a module: see below
///         info: &INFO,
///         properties: properties::PROPERTIES,
///         message: Packet,
///         input: Input,                 // `input: Request = LIST` if its list is not `ALL`
///         parse: Input::parse,          // fn(&str) -> Result<Input, String>
///         figure: figure::Elections,
///         state: view::state,           // fn(&Node) -> u8
///         view: view::node,             // fn(&Self, &Node, &Disk) -> NodeView
///         view_disk: view::disk,        // fn(&Self, &Disk) -> NodeView
///         describe: view::message,      // fn(&Self, &Message) -> MessageView
///         observe: Audit::observe,      // fn(&mut Audit, &Self, &Cluster<Self>, NodeId)
///         testify: testimony::give,     // fn(&Self, &Evidence<Self>, &mut Testimony)
///     }
///
///     fn topology(&self) -> Vec<u16> {
///         vec![self.nodes]
///     }
/// }
/// ```
///
/// The handlers get a [`Context`](crate::context::Context):
///
/// ```text
/// fn boot(cx: &mut Context) -> Node
/// fn on_message(node: &mut Node, from: NodeId, message: Message, cx: &mut Context)
/// fn on_timer(node: &mut Node, timer: Timer, cx: &mut Context)
/// fn on_input(node: &mut Node, input: &Input, cx: &mut Context)    // only with `input`
/// ```
#[macro_export]
macro_rules! wiring {
    (
        handlers: $handlers:ident,
        info: $info:expr,
        properties: $properties:expr,
        $(message: $message:ty,)?
        $(input: $input:ty $(= $inputs:expr)?,)?
        $(parse: $parse:path,)?
        $(figure: $figure:ty,)?
        $(state: $state:path,)?
        $(view: $view:path,)?
        $(view_disk: $view_disk:path,)?
        $(describe: $describe:path,)?
        $(observe: $observe:path,)?
        $(testify: $testify:path,)?
    ) => {
        const INFO: &'static $crate::declare::Info = $info;
        const PARAMS: &'static [$crate::declare::ParamSpec<Self>] = Self::PARAMS;
        const SAFEGUARDS: &'static [$crate::declare::Safeguard<Self>] = Self::SAFEGUARDS;
        const PROPERTIES: &'static [$crate::declare::Property<Self>] = $properties;
        const SCOPES: &'static [$crate::scope::Scope<Self>] = Self::SCOPES;
        $(const FIGURE: Option<$crate::figure::Illustration<Self>> =
            $crate::figure::Illustration::by::<$figure>();)?

        type Node = Node;
        type Disk = Disk;
        type Timer = Timer;
        type Audit = Audit;
        $crate::wiring!(@message $($message)?);
        $crate::wiring!(@input $handlers $(, $input $(, $inputs)?)?);

        fn boot(&self, disk: &mut Disk, cx: &mut $crate::Cx<Self>) -> Node {
            $handlers::boot(&mut $crate::context::Context::new(self, disk, cx))
        }

        fn on_message(
            &self,
            node: &mut Node,
            disk: &mut Disk,
            from: $crate::prelude::NodeId,
            message: Self::Msg,
            cx: &mut $crate::Cx<Self>,
        ) {
            $handlers::on_message(node, from, message, &mut $crate::context::Context::new(self, disk, cx));
        }

        fn on_timer(&self, node: &mut Node, disk: &mut Disk, timer: Timer, cx: &mut $crate::Cx<Self>) {
            $handlers::on_timer(node, timer, &mut $crate::context::Context::new(self, disk, cx));
        }

        $(fn parse_input(&self, text: &str) -> Result<Self::Input, String> {
            $parse(text)
        })?

        $(fn state(&self, node: &Node) -> u8 {
            $state(node)
        })?

        $(fn view(&self, node: &Node, disk: &Disk) -> $crate::view::NodeView {
            $view(self, node, disk)
        })?

        $(fn view_disk(&self, disk: &Disk) -> $crate::view::NodeView {
            $view_disk(self, disk)
        })?

        $(fn describe(&self, message: &Self::Msg) -> $crate::view::MessageView {
            $describe(self, message)
        })?

        $(fn observe(&self, audit: &mut Audit, cluster: &$crate::declare::Cluster<Self>, id: $crate::prelude::NodeId) {
            $observe(audit, self, cluster, id);
        })?

        $(fn testify(&self, evidence: &$crate::clients::Evidence<Self>, testimony: &mut $crate::clients::Testimony) {
            $testify(self, evidence, testimony);
        })?
    };
    (@message) => { type Msg = Message; };
    (@message $message:ty) => { type Msg = $message; };
    (@input $handlers:ident) => {
        const INPUTS: &'static [$crate::declare::InputSpec] = &[];
        type Input = ();
    };
    (@input $handlers:ident, $input:ty) => { $crate::wiring!(@input $handlers, $input, <$input>::ALL); };
    (@input $handlers:ident, $input:ty, $inputs:expr) => {
        const INPUTS: &'static [$crate::declare::InputSpec] = $inputs;
        type Input = $input;

        fn on_input(&self, node: &mut Node, disk: &mut Disk, input: &$input, cx: &mut $crate::Cx<Self>) {
            $handlers::on_input(node, input, &mut $crate::context::Context::new(self, disk, cx));
        }
    };
}

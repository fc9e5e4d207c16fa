//! What the implementations of [`Blocking`](super::Blocking) have in common.

/// The part of [`Pattern`](pattern::Pattern) that is the same in all implementations of [`Blocking`](super::Blocking): the types of a node, and its
/// handlers. The pattern has an `Input` with the variants `Request`, `Slow` and `Recover`.
macro_rules! handlers {
    () => {
        type Node = $crate::shared::blocking::Node;
        type Disk = $crate::shared::blocking::Disk;
        type Msg = $crate::shared::blocking::Message;
        type Timer = $crate::shared::blocking::Timer;
        type Input = Input;

        fn boot(&self, disk: &mut Self::Disk, cx: &mut Cx<Self>) -> Self::Node {
            Self::Node::boot(&mut common::context::Context::new(self, disk, cx))
        }

        fn on_message(
            &self,
            node: &mut Self::Node,
            disk: &mut Self::Disk,
            from: NodeId,
            message: Self::Msg,
            cx: &mut Cx<Self>,
        ) {
            node.on_message(&mut common::context::Context::new(self, disk, cx), from, message);
        }

        fn on_timer(
            &self,
            node: &mut Self::Node,
            disk: &mut Self::Disk,
            timer: Self::Timer,
            cx: &mut Cx<Self>,
        ) {
            node.on_timer(&mut common::context::Context::new(self, disk, cx), timer);
        }

        fn parse_input(&self, text: &str) -> Result<Input, String> {
            Input::parse(text)
        }

        fn on_input(
            &self,
            node: &mut Self::Node,
            disk: &mut Self::Disk,
            input: &Input,
            cx: &mut Cx<Self>,
        ) {
            let ctx = &mut common::context::Context::new(self, disk, cx);
            match input {
                Input::Request => node.ask(ctx),
                Input::Slow => node.set_slow(ctx, true),
                Input::Recover => node.set_slow(ctx, false),
            }
        }

        fn input_kind(&self, _: NodeId, input: &Input) -> InputKind {
            match input {
                Input::Request => InputKind::REQUEST,
                Input::Slow => InputKind::lasting_fault("slow"),
                Input::Recover => InputKind::repair(&["slow"]),
            }
        }

        fn undo(&self, _: NodeId, input: &Input) -> Option<String> {
            (*input == Input::Slow).then(|| "recover".into())
        }

        fn state(&self, node: &Self::Node) -> u8 {
            node.state()
        }

        fn view(&self, node: &Self::Node, _: &Self::Disk) -> NodeView {
            node.view()
        }

        fn describe(&self, message: &Self::Msg) -> MessageView {
            message.describe()
        }
    };
}
pub(crate) use handlers;

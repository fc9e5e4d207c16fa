//! Lets a released pattern gain parameters, messages and inputs, although its types are frozen.
//!
//! Such a pattern has two *editions*: the released type, which the library exports, and `Current`, which the catalogue
//! lists. The handlers and views are written for `Current`. The released type runs them with the default options, under
//! which they send only what its messages can express. Checks, figures and planted bugs are written for any `Edition`,
//! because a `Cluster` belongs to one type.
//!
//! The traits are declared in the pattern's `options.rs` and are private to it, so none becomes part of the API.

/// Declares `Current` and `Edition`, and implements `Pattern` for the released type by forwarding to `Current`.
///
/// The numbers are the indexes of all parameters, safeguards and options. The module must have `Options` with the new
/// parameters. The messages and inputs of `Current` must convert `From` the released `Message` and `Input`, and its
/// message must implement `Wire`.
#[macro_export]
macro_rules! edition {
    (
        params [$($param:literal)*], safeguards [$($safeguard:literal)*], options [$($option:literal)*];
        impl Pattern for $released:ident { $($item:item)* }
    ) => {
        /// The pattern with all that it has gained since its release.
        #[derive(Clone, Copy, Debug, Default)]
        pub struct Current {
            pub(super) released: $released,
            pub(super) options: Options,
        }

        impl Current {
            pub(super) const PARAMS: &'static [ParamSpec<Current>] = &[
                $(ParamSpec {
                    about: $released::PARAMS[$param].about,
                    field: |current| ($released::PARAMS[$param].field)(&mut current.released),
                },)*
                $(ParamSpec {
                    about: Options::PARAMS[$option].about,
                    field: |current| (Options::PARAMS[$option].field)(&mut current.options),
                },)*
            ];
            pub(super) const SAFEGUARDS: &'static [Safeguard<Current>] = &[$(Safeguard {
                about: $released::SAFEGUARDS[$safeguard].about,
                field: |current| ($released::SAFEGUARDS[$safeguard].field)(&mut current.released),
            },)*];

            fn of(released: &$released) -> Current {
                Current { released: *released, options: Options::default() }
            }
        }

        const _: () = assert!(
            Current::PARAMS.len() == $released::PARAMS.len() + Options::PARAMS.len()
                && Current::SAFEGUARDS.len() == $released::SAFEGUARDS.len(),
            "an index is missing"
        );

        impl std::ops::Deref for Current {
            type Target = $released;

            fn deref(&self) -> &$released {
                &self.released
            }
        }

        impl Pattern for $released {
            const INFO: &'static Info = $crate::without_options!(INFO);
            const PARAMS: &'static [ParamSpec<Self>] = $released::PARAMS;
            const SAFEGUARDS: &'static [Safeguard<Self>] = $released::SAFEGUARDS;
            const UNUSED: &'static [Unused] = Current::UNUSED;
            const PROPERTIES: &'static [Property<Self>] = properties::RELEASED;
            const SCOPES: &'static [Scope<Self>] = $released::SCOPES;
            const CHECKS_MESSAGES: bool = Current::CHECKS_MESSAGES;
            const INPUTS: &'static [InputSpec] = Input::ALL;

            type Node = Node;
            type Disk = Disk;
            type Msg = Message;
            type Timer = Timer;
            type Input = Input;
            type Audit = Audit;

            $($item)*

            fn boot(&self, disk: &mut Disk, cx: &mut Cx<Self>) -> Node {
                self.as_current(cx, |current, cx| current.boot(disk, cx))
            }

            fn on_message(&self, node: &mut Node, disk: &mut Disk, from: NodeId, message: Message, cx: &mut Cx<Self>) {
                self.as_current(cx, |current, cx| current.on_message(node, disk, from, message.into(), cx));
            }

            fn on_timer(&self, node: &mut Node, disk: &mut Disk, timer: Timer, cx: &mut Cx<Self>) {
                self.as_current(cx, |current, cx| current.on_timer(node, disk, timer, cx));
            }

            fn on_input(&self, node: &mut Node, disk: &mut Disk, input: &Input, cx: &mut Cx<Self>) {
                self.as_current(cx, |current, cx| current.on_input(node, disk, &(*input).into(), cx));
            }

            fn input_kind(&self, node: NodeId, input: &Input) -> InputKind {
                Current::of(self).input_kind(node, &(*input).into())
            }

            fn adjust(&mut self) -> Vec<String> {
                let mut current = Current::of(self);
                let remarks = current.adjust();
                *self = current.released;
                remarks
            }

            fn topology(&self) -> Vec<u16> {
                Current::of(self).topology()
            }

            fn state(&self, node: &Node) -> u8 {
                Current::of(self).state(node)
            }

            fn allows(&self, role: u8, edge: &Edge) -> bool {
                Current::of(self).allows(role, edge)
            }

            fn view(&self, node: &Node, disk: &Disk) -> NodeView {
                Current::of(self).view(node, disk)
            }

            fn view_disk(&self, disk: &Disk) -> NodeView {
                Current::of(self).view_disk(disk)
            }

            fn describe(&self, message: &Message) -> MessageView {
                Current::of(self).describe(&Clone::clone(message).into())
            }
        }

        /// The released type, or the current one.
        pub(super) trait Edition: Pattern<Node = Node, Disk = Disk, Timer = Timer, Audit = Audit, Msg: Wire> {
            fn params(&self) -> &$released;

            #[allow(dead_code, reason = "few checks depend on an option")]
            fn options(&self) -> Options;

            /// Runs a handler of `Current`.
            fn as_current<T>(&self, cx: &mut Cx<Self>, handler: impl FnOnce(&Current, &mut Cx<Current>) -> T) -> T;
        }

        impl Edition for $released {
            fn params(&self) -> &$released {
                self
            }

            fn options(&self) -> Options {
                Options::default()
            }

            fn as_current<T>(&self, cx: &mut Cx<Self>, handler: impl FnOnce(&Current, &mut Cx<Current>) -> T) -> T {
                let released = |message: <Current as Pattern>::Msg| message.as_released().cloned();
                ::pattern::handler::as_edition(cx, released, |cx| handler(&Current::of(self), cx))
            }
        }

        impl Edition for Current {
            fn params(&self) -> &$released {
                &self.released
            }

            fn options(&self) -> Options {
                self.options
            }

            fn as_current<T>(&self, cx: &mut Cx<Self>, handler: impl FnOnce(&Current, &mut Cx<Current>) -> T) -> T {
                handler(self, cx)
            }
        }

        /// The message of an edition.
        pub(super) trait Wire: Into<<Current as Pattern>::Msg> {
            /// `None` if the released type lacks it.
            fn as_released(&self) -> Option<&Message>;
        }

        impl Wire for Message {
            fn as_released(&self) -> Option<&Message> {
                Some(self)
            }
        }

        /// A sender or receiver and its message, if both editions have that message.
        pub(super) fn released((peer, message): (NodeId, &impl Wire)) -> Option<(NodeId, &Message)> {
            Some((peer, message.as_released()?))
        }
    };
}

/// Declares the same properties for both editions: `PROPERTIES` and `RELEASED`.
#[macro_export]
macro_rules! edition_properties {
    (for $released:ident; $($properties:tt)+) => {
        properties! { pub(super) const PROPERTIES: [Property<super::Current>]; $($properties)+ }
        properties! { pub(super) const RELEASED: [Property<$released>]; $($properties)+ }
    };
}

//! The graph of waits and data flow behind a violation.
//!
//! Its vertices are [`Question`]s about the run, and an edge leads from each to those on which its [`Answer`] depends.
//! The graph grows from the violation, depth first, by the first of the [`RULES`] that can answer each question.

use std::mem::discriminant;

use kernel::ids::NodeId;
use kernel::time::Time;

use super::evidence::{BlockId, Edge, Finding, Goal, Wait, Window};
use super::recording::waits::Piece;
use super::recording::{MarkRef, Run, Subscription};
use super::rules::RULES;
use super::traces::{SpanRef, Trace};

/// The most vertices. A path through a dozen blocks has about 60, and requests can wait for each other in a circle.
const VERTICES: usize = 200;

/// Something to explain.
#[derive(Clone)]
pub enum Question<'a> {
    /// Why is the promise broken, as far as it is about one request, one key or one queue?
    Violation,

    /// Where does the time of a span go?
    Delay {
        span: SpanRef<'a>,
        window: Window,
    },
    /// Why does one of its waits take so long? A wait without length is that of a request that finds a queue full.
    Wait(Piece<'a>),
    /// Why has an attempt of a call no response until a time?
    NoResponse {
        call: SpanRef<'a>,
        attempt: usize,
        until: Time,
    },
    /// Why is an event not processed and committed by a time?
    LateEvent {
        event: Subscription<'a>,
        at: Time,
    },
    /// Why has no consumer begun with it?
    Backlog {
        event: Subscription<'a>,
        at: Time,
    },

    /// Why does the work of a node fail?
    Failure(SpanRef<'a>),
    FailedCall(SpanRef<'a>),
    FailedAttempt {
        call: SpanRef<'a>,
        attempt: usize,
    },
    /// Why does a process not serve at a time, although it has a request or gets this call?
    Stopped {
        node: NodeId,
        at: Time,
        call: Option<SpanRef<'a>>,
    },
    /// Why does a process die at a time?
    Death {
        node: NodeId,
        at: Time,
    },

    /// Why does a block get so many requests? In the end they all go to the block `loaded`.
    Demand {
        block: BlockId,
        loaded: BlockId,
        window: Window,
        only_retries: bool,
    },
    /// Why has an edge more attempts than calls?
    Attempts {
        edge: Edge,
        loaded: BlockId,
        window: Window,
    },
    /// Why has it so many calls?
    Calls {
        edge: Edge,
        loaded: Option<BlockId>,
        window: Window,
    },
    /// Does a node get more than its share?
    Skew {
        node: NodeId,
        window: Window,
    },
    /// Do the statements of a store crowd on one row?
    HotRow {
        store: BlockId,
        key: u32,
        window: Window,
    },
    /// Does a block lack replicas? If it is not overloaded, the workers of this node wait for something else.
    Supply {
        node: NodeId,
        at: Time,
        is_overloaded: bool,
    },
    /// Does a caller go on using an impaired replica?
    Routing {
        call: SpanRef<'a>,
        node: NodeId,
        at: Time,
    },
    /// Is a process busy with its start-up operation?
    Startup {
        node: NodeId,
        at: Time,
    },

    /// Why has a request had the same effect twice?
    Twice {
        first: MarkRef<'a>,
        second: MarkRef<'a>,
    },
    /// Why has a request, after an effect or its success, not reached a goal by the violation?
    Missing {
        trace: &'a Trace,
        after: Option<MarkRef<'a>>,
        goal: Goal,
    },
    /// Why is an event delivered again after this span, as far as that has happened by a time?
    Redelivery {
        span: SpanRef<'a>,
        at: Time,
    },
    /// Why does a request write a row that has changed?
    Overwrite {
        store: BlockId,
        request: u32,
        key: u32,
    },
    /// Does a condition of a request, or of one of its spans, depend on a read that has missed a write?
    Decision {
        trace: &'a Trace,
        span: Option<usize>,
        until: Time,
    },
}

/// How the answer to a question bears on the one that has raised it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Link {
    /// It waits for that.
    Wait,
    /// Its error comes from there.
    Failure,
    /// Its effects or its data come from there.
    Data,
    /// That may add to it. Such a question often has no answer.
    Contribution,
}

/// What a rule says: its evidence, the nearest to the violation first, and what that leaves to explain.
#[derive(Default)]
pub struct Answer<'a> {
    findings: Vec<Finding>,
    questions: Vec<Question<'a>>,
    /// The request that shows it, if the rule has chosen one.
    request: Option<u32>,
}

struct Vertex<'a> {
    question: Question<'a>,
    /// `None` if no rule has an answer.
    findings: Option<Vec<Finding>>,
    /// The vertices on which it depends.
    successors: Vec<usize>,
}

/// The vertices in the order of their discovery. The first is the root.
pub struct Graph<'a> {
    vertices: Vec<Vertex<'a>>,
    /// The request that the first rule to choose one has chosen.
    pub request: Option<u32>,
}

impl<'a> Question<'a> {
    /// Why has a span failed by a time, or is still open then, or else was slow?
    pub fn trouble(span: SpanRef<'a>, at: Time) -> Question<'a> {
        match (span.has_failed(at), span.callee()) {
            (false, _) => Question::delay(span, span.start, at),
            (true, Some(_)) => Question::FailedCall(span),
            (true, None) => Question::Failure(span),
        }
    }

    pub fn delay(span: SpanRef<'a>, from: Time, to: Time) -> Question<'a> {
        Question::Delay { span, window: Window::new(from, to) }
    }

    fn link(&self) -> Link {
        use Question::*;

        match self {
            Delay { .. } | Wait(_) | NoResponse { .. } | LateEvent { .. } | Backlog { .. } => {
                Link::Wait
            }
            Failure(_) | FailedCall(_) | FailedAttempt { .. } | Stopped { .. } | Death { .. } => {
                Link::Failure
            }
            Violation | Twice { .. } | Missing { .. } | Redelivery { .. } | Overwrite { .. } => {
                Link::Data
            }
            Demand { .. }
            | Attempts { .. }
            | Calls { .. }
            | Skew { .. }
            | HotRow { .. }
            | Supply { .. }
            | Routing { .. }
            | Startup { .. }
            | Decision { .. } => Link::Contribution,
        }
    }

    /// The block that it is about.
    fn block(&self, run: &Run) -> Option<BlockId> {
        use Question::*;

        Some(match *self {
            Delay { span, .. } | Wait(Piece { span, .. }) | Failure(span) => run.block_of(span),
            FailedCall(call) | FailedAttempt { call, .. } | NoResponse { call, .. } => {
                run.edge_of(call).to
            }
            Redelivery { span, .. } => run.block_of(span),
            LateEvent { event, .. } | Backlog { event, .. } => event.edge.from,
            Stopped { node, .. } | Death { node, .. } | Supply { node, .. } => {
                run.system.block_of(node)
            }
            Demand { block, .. } | Overwrite { store: block, .. } => block,
            _ => return None,
        })
    }

    /// Whether it asks the same as another about a block's state, even if for another request or at another time.
    fn repeats(&self, other: &Question, run: &Run) -> bool {
        use Question::*;

        let is_alike = match (self, other) {
            (Wait(Piece { wait: wait @ self::Wait::Queue(_), .. }), Wait(other)) => {
                *wait == other.wait
            }
            (Attempts { edge, .. }, Attempts { edge: other, .. })
            | (Calls { edge, .. }, Calls { edge: other, .. }) => edge == other,
            (Backlog { event, .. }, Backlog { event: other, .. }) => event.edge == other.edge,
            (Demand { only_retries, .. }, Demand { only_retries: other, .. }) => {
                *only_retries || !other
            }
            (Death { .. } | Supply { .. }, _) => discriminant(self) == discriminant(other),
            _ => false,
        };
        is_alike && self.block(run) == other.block(run)
    }
}

impl<'a> Answer<'a> {
    /// An answer without evidence of its own. If it asks nothing either, an injected fault says it all.
    pub fn new() -> Answer<'a> {
        Answer::default()
    }

    /// Adds no, one or several findings.
    pub fn shows(mut self, findings: impl IntoIterator<Item = Finding>) -> Answer<'a> {
        self.findings.extend(findings);
        self
    }

    /// Adds no, one or several questions.
    pub fn asks(mut self, questions: impl IntoIterator<Item = Question<'a>>) -> Answer<'a> {
        self.questions.extend(questions);
        self
    }

    pub fn follows(self, request: u32) -> Answer<'a> {
        Answer { request: Some(request), ..self }
    }

    pub fn and(self, other: Answer<'a>) -> Answer<'a> {
        self.shows(other.findings).asks(other.questions)
    }
}

impl<'a> From<Finding> for Answer<'a> {
    fn from(finding: Finding) -> Answer<'a> {
        Answer::new().shows([finding])
    }
}

impl<'a> From<Question<'a>> for Answer<'a> {
    fn from(question: Question<'a>) -> Answer<'a> {
        Answer::new().asks([question])
    }
}

impl<'a> Graph<'a> {
    /// Answers a question, and all that come of it.
    pub fn grow(run: &Run<'a>, root: Question<'a>) -> Graph<'a> {
        let mut graph = Graph { vertices: Vec::new(), request: None };
        graph.visit(run, root);
        graph
    }

    fn visit(&mut self, run: &Run<'a>, question: Question<'a>) -> Option<usize> {
        let known = self.vertices.iter().position(|vertex| question.repeats(&vertex.question, run));
        if known.is_some() || self.vertices.len() >= VERTICES {
            return known;
        }

        let index = self.vertices.len();
        let answer = RULES.iter().find_map(|rule| rule(run, &question));
        self.vertices.push(Vertex { question, findings: None, successors: Vec::new() });
        if let Some(Answer { findings, questions, request }) = answer {
            self.request = self.request.or(request);
            self.vertices[index].findings = Some(findings);
            self.vertices[index].successors =
                questions.into_iter().filter_map(|next| self.visit(run, next)).collect();
        }
        Some(index)
    }

    /// All evidence, from the violation to its causes.
    pub fn findings(&self) -> Vec<Finding> {
        let answered = self.vertices.iter().filter_map(|vertex| vertex.findings.as_ref());
        answered.flatten().cloned().collect()
    }

    /// Where the critical path ends in a question without an answer, if it does. The block is that of the question.
    pub fn dead_end(&self, run: &Run) -> Option<Option<BlockId>> {
        let mut index = 0;
        loop {
            let vertex = &self.vertices[index];
            if vertex.findings.is_none() {
                return Some(vertex.question.block(run));
            }

            // An edge back to a known vertex closes a circle.
            index = vertex.successors.iter().copied().find(|next| {
                *next > index && self.vertices[*next].question.link() != Link::Contribution
            })?;
        }
    }
}

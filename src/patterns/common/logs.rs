//! The figure of a replicated log: a row for each replica, aligned by index and coloured by term. It remembers
//! what was committed and what was overwritten, which the logs themselves do not show.
//!
//! A protocol implements `Replicated` and passes each event to `Logs::observe`. `Logs::grid` draws the picture, and
//! `Logs::violation` or `leadership` gives the caption. In a label, `|` separates ever shorter forms.

use std::collections::VecDeque;
use std::panic::{RefUnwindSafe, UnwindSafe};

use super::quorum::{NodeSet, reached_by};
use super::steps::{stopped, subject};
use kernel::prose::list;
use pattern::figure::grid::{Cell, Column, Grid, Row};
use pattern::figure::{Chip, Fill, Hue};
use pattern::prelude::*;

/// How many of the latest indexes are remembered and shown.
const WINDOW: u64 = 12;
/// A replica gets a note if it lacks more committed entries than this.
const USUAL_LAG: u64 = 3;
/// An overwritten entry is outlined until the commit index is this far beyond it.
const OUTLINED_FOR: u64 = 4;
/// The keys of the columns for terms and votes. The key of any other column is its index in the log.
const TERM: u64 = u64::MAX - 1;
const VOTE: u64 = u64::MAX - 2;

/// A protocol whose first nodes have logs. Indexes count from 1.
pub trait Replicated: Pattern {
    /// What an entry holds. Entries conflict if this differs.
    type Content: Clone + PartialEq + UnwindSafe + RefUnwindSafe;
    /// The protocol's vocabulary, for the labels.
    const WORDS: Words;
    /// How many nodes have a log.
    fn replicas(&self) -> u16;
    /// The state of one of those nodes.
    fn replica(&self, cluster: &Cluster<Self>, id: NodeId) -> Replica;
    /// The term and the content of an entry.
    fn entry(disk: &Self::Disk, index: u64) -> Option<(u64, Self::Content)>;
    /// The text of an entry.
    fn text(&self, content: &Self::Content) -> String;
    /// Whether a leader can commit with these voters.
    fn commits(&self, _: &Cluster<Self>, leader: &Replica, voters: NodeSet) -> bool {
        voters.len() >= leader.needed
    }
}

/// What a protocol calls things.
pub struct Words {
    /// A leader's period, such as a term or an epoch.
    pub term: &'static str,
    /// A position in the log.
    pub index: &'static str,
    /// The number that the protocol gives to the first position.
    pub first: u64,
    /// The verb for making an entry final.
    pub commit: &'static str,
    /// The participle of that verb.
    pub committed: &'static str,
    /// The mark of the last committed entry.
    pub cursor: &'static str,
    /// The support for a candidate.
    pub vote: &'static str,
    /// The length of a usual entry.
    pub letters: u8,
}

/// The role of a replica in elections.
#[derive(Clone, Copy, Default, PartialEq)]
pub enum Part {
    /// It is down, or has no say.
    #[default]
    None,
    /// It accepts a leader's entries.
    Follower,
    /// It asks for votes.
    Candidate,
    /// It believes it is the leader.
    Leader,
}

/// The state of a replica.
#[derive(Clone, Copy, Default, PartialEq)]
pub struct Replica {
    /// Its role in elections.
    pub part: Part,
    /// Its current term.
    pub term: u64,
    /// Whom it supports in that term.
    pub vote: Option<NodeId>,
    /// The voters as far as it knows.
    pub voters: NodeSet,
    /// How many of them elect a leader.
    pub needed: u16,
    /// The last index in its snapshot.
    pub base: u64,
    /// Its commit index.
    pub commit: u64,
    /// The last index in its log.
    pub last: u64,
}

/// What is remembered of the logs.
#[derive(Clone)]
pub struct Logs<C> {
    /// One for each replica.
    seen: Vec<Seen<C>>,
    /// The latest entries that were committed, each as the first node to do so had it.
    committed: VecDeque<Committed<C>>,
    /// The first of them that another entry has contradicted.
    conflict: Option<Committed<C>>,
}

/// A replica as it was last observed.
#[derive(Clone)]
struct Seen<C> {
    replica: Replica,
    /// The terms of the first uncommitted and the last entry. They reveal an overwrite that keeps the log's length.
    end_terms: [Option<u64>; 2],
    /// The latest entries, each after its index.
    tail: Vec<(u64, C)>,
    /// The entries that were overwritten or truncated, each after its index.
    lost: Vec<(u64, C)>,
}

/// A node that has a log, and its present state.
struct Server {
    id: NodeId,
    state: Replica,
}

#[derive(Clone)]
struct Committed<C> {
    index: u64,
    content: C,
    /// The term in which it was committed.
    term: u64,
}

impl<C> Default for Logs<C> {
    fn default() -> Logs<C> {
        Logs { seen: Vec::new(), committed: VecDeque::new(), conflict: None }
    }
}

/// The first of the latest indexes up to this one.
fn window(last: u64) -> u64 {
    last.saturating_sub(WINDOW) + 1
}

/// The longest form of an entry's text, in quotes if it has several words.
fn word(text: String) -> String {
    let form = text.split('|').next().unwrap_or_default();
    if form.contains(' ') { format!("“{form}”") } else { form.into() }
}

fn hue(term: u64) -> Hue {
    term.checked_sub(1).map_or(Hue::Quiet, |series| Hue::Series(series as u32))
}

impl<C: Clone + PartialEq> Logs<C> {
    /// The highest index that any node has committed.
    pub fn commit(&self) -> u64 {
        self.committed.back().map_or(0, |entry| entry.index)
    }

    /// The latest entries that were committed, with their indexes.
    pub fn committed(&self) -> impl DoubleEndedIterator<Item = (u64, &C)> {
        self.committed.iter().map(|entry| (entry.index, &entry.content))
    }

    /// The first committed entry that another has contradicted, after its index.
    pub fn conflict(&self) -> Option<(u64, &C)> {
        self.conflict.as_ref().map(|entry| (entry.index, &entry.content))
    }

    /// Forgets the entries of a node after an index, so that they do not count as overwritten.
    pub fn forget_after(&mut self, id: NodeId, last: u64) {
        if let Some(seen) = self.seen.get_mut(id.index()) {
            seen.tail.retain(|(index, _)| *index <= last);
        }
    }

    /// Takes in the state of a node that an event has changed.
    pub fn observe<P>(&mut self, pattern: &P, cluster: &Cluster<P>, id: NodeId)
    where
        P: Replicated<Content = C>,
    {
        if id.0 >= pattern.replicas() {
            return;
        }
        let unseen = || Seen {
            replica: Replica::default(),
            end_terms: [None; 2],
            tail: Vec::new(),
            lost: Vec::new(),
        };
        self.seen.resize_with(pattern.replicas().into(), unseen);

        let replica = pattern.replica(cluster, id);
        let term_at = |index| P::entry(cluster.disk(id), index).map(|(term, _)| term);
        let end_terms = [replica.commit + 1, replica.last].map(term_at);
        let seen = &mut self.seen[id.index()];
        if seen.replica == replica && seen.end_terms == end_terms {
            return;
        }
        seen.replica = replica;
        seen.end_terms = end_terms;

        // An entry that has changed or vanished is lost, unless the snapshot has absorbed it.
        let content = |index| content_at(cluster, id, index);
        for (index, old) in std::mem::take(&mut seen.tail) {
            if index > replica.base && content(index).as_ref() != Some(&old) {
                seen.lost.retain(|(at, _)| *at != index && at + 2 * WINDOW > replica.last);
                seen.lost.push((index, old));
            }
        }
        let latest = window(replica.last)..=replica.last;
        seen.tail.extend(latest.filter_map(|index| Some((index, content(index)?))));

        // The first replica to commit an index fixes the entry that all others must have there.
        for index in window(replica.commit).max(self.commit() + 1)..=replica.commit {
            let committed = |content| Committed { index, content, term: replica.term };
            self.committed.extend(content(index).map(committed));
        }
        self.committed.drain(..self.committed.len().saturating_sub(2 * WINDOW as usize));

        if self.conflict.is_none() {
            let is_contradicted = |entry: &&Committed<C>| {
                let mut replicas = cluster.ids().zip(&self.seen);
                replicas.any(|(id, seen)| contradicts(cluster, id, &seen.replica, entry))
            };
            self.conflict = self.committed.iter().find(is_contradicted).cloned();
        }
    }

    /// The logs, with the evidence of what went wrong. The row of a node has the node's index.
    pub fn grid<P: Replicated<Content = C>>(&self, pattern: &P, cluster: &Cluster<P>) -> Grid {
        let words = P::WORDS;
        let servers = servers(pattern, cluster);
        let commit = self.commit();

        // Uncommitted entries fill at most half of the window, and a contradicted entry never scrolls out of it.
        let longest = servers.iter().map(|server| server.state.last).max().unwrap_or(0);
        let last = longest.clamp(commit, commit + WINDOW / 2);
        let pinned = self.conflict.iter().map(|entry| entry.index).filter(|at| *at < window(last));
        let indexes = collect(pinned.chain(window(last)..=last + WINDOW));
        let mut columns = vec![Column::new(TERM, words.term), Column::new(VOTE, words.vote)];
        columns.extend(indexes.iter().map(|index| Column::new(*index, index - 1 + words.first)));

        let row = |server| self.row(pattern, cluster, server, &indexes, last);
        let mut grid = Grid {
            heading: words.index.into(),
            columns,
            fixed: 2,
            is_sequence: true,
            letters: words.letters,
            rows: collect(servers.iter().map(row)),
            groups: Vec::new(),
            cursor: (commit > 0).then(|| (commit, words.cursor.into())),
            legend: vec![
                Chip::new(words.committed, Hue::Quiet, Fill::Light),
                Chip::new(format!("not {}", words.committed), Hue::Quiet, Fill::Dashed),
            ],
        };
        self.mark_election(&mut grid, &servers, &words);
        self.mark_losses(&mut grid, pattern, cluster, &servers);
        grid
    }

    /// A server's term, its vote, its entries up to `last`, and the number of those beyond.
    fn row<P: Replicated<Content = C>>(
        &self,
        pattern: &P,
        cluster: &Cluster<P>,
        server: &Server,
        indexes: &[u64],
        last: u64,
    ) -> Row {
        let Server { id, state } = *server;
        let (status, fill) = match state.part {
            Part::None => (None, Fill::Outline),
            Part::Follower => (Some(("follower".into(), Hue::Quiet)), Fill::Light),
            Part::Candidate => (Some(("candidate".into(), Hue::Trying)), Fill::Dashed),
            Part::Leader => (Some(("leader".into(), Hue::Leading)), Fill::Solid),
        };
        let term = Cell::new(state.term, hue(state.term), fill);
        let vote = |candidate| Cell::new(cluster.name(candidate), hue(state.term), Fill::Outline);
        let mut cells = vec![Some(term), state.vote.map(vote)];
        for &index in indexes {
            cells.push(if index <= last {
                self.cell(pattern, cluster, server, index)
            } else if index == last + 1 && index <= state.last {
                let hidden = state.last - last;
                Some(Cell::new(format!("+{hidden}"), Hue::Quiet, Fill::Dashed).with("more"))
            } else {
                None
            });
        }

        // Committed entries can be lost, and nobody is behind those.
        let lasts = (0..pattern.replicas()).map(|at| pattern.replica(cluster, NodeId(at)).last);
        let lag = self.commit().min(lasts.max().unwrap_or(0)).saturating_sub(state.last);
        let behind = || (format!("{lag} entries behind|{lag} behind"), Hue::Quiet);
        let note = without_quorum(pattern, cluster, server).or((lag > USUAL_LAG).then(behind));
        Row { status, note, ..Row::of(id, cluster.name(id), cells) }
    }

    /// An entry, with the one that it has overwritten or else its term.
    fn cell<P: Replicated<Content = C>>(
        &self,
        pattern: &P,
        cluster: &Cluster<P>,
        server: &Server,
        index: u64,
    ) -> Option<Cell> {
        if index <= server.state.base {
            let snapshot = Cell::new("snapshot|snap", Hue::Quiet, Fill::Light);
            return Some(Cell { spans: true, ..snapshot });
        }
        let (term, content) = P::entry(cluster.disk(server.id), index)?;
        // An entry is drawn as committed even if this server has not learned that yet.
        let mut known = self.committed.iter().chain(&self.conflict);
        let is_committed = index <= server.state.commit
            || known.any(|entry| entry.index == index && entry.content == content);
        let fill = if is_committed { Fill::Light } else { Fill::Dashed };
        let cell = Cell::new(pattern.text(&content), hue(term), fill);
        Some(match self.lost(server.id, index) {
            Some(old) if *old != content => {
                Cell { is_replacement: true, ..cell.with(pattern.text(old)) }
            }
            _ => cell.with(format!("{}{term}", &P::WORDS.term[..1])),
        })
    }

    fn lost(&self, id: NodeId, index: u64) -> Option<&C> {
        self.seen.get(id.index())?.lost.iter().find(|(at, _)| *at == index).map(|(_, old)| old)
    }

    /// Marks two leaders of one term, and the votes of an election until its winner has committed something.
    fn mark_election(&self, grid: &mut Grid, servers: &[Server], words: &Words) {
        if let Some([a, b]) = two_leaders(servers) {
            let text = format!("two leaders in one {}|two leaders", words.term);
            return grid.outline(TERM, vec![a.id.index(), b.id.index()], text, Hue::Violation);
        }
        let contender = latest(servers, Part::Leader).or(latest(servers, Part::Candidate));
        let Some(&Server { id, state }) = contender else { return };
        let votes =
            rows(servers, &|voter| voter.state.term == state.term && voter.state.vote == Some(id));
        let share = format!("{} of {}", votes.len(), state.voters.len());
        let has_committed = self.committed.back().is_some_and(|entry| entry.term >= state.term);
        if state.part == Part::Candidate {
            grid.outline(VOTE, votes, format!("{share}, needs {}", state.needed), Hue::Trying);
        } else if self.conflict.is_none() && !has_committed {
            grid.outline(VOTE, votes, format!("elected by {share}|elected"), hue(state.term));
        }
    }

    /// Marks a committed entry that was contradicted, or else the first of the recently overwritten entries.
    fn mark_losses<P: Replicated<Content = C>>(
        &self,
        grid: &mut Grid,
        pattern: &P,
        cluster: &Cluster<P>,
        servers: &[Server],
    ) {
        let committed = P::WORDS.committed;
        let Some(entry) = &self.conflict else {
            let lost = self.seen.iter().flat_map(|seen| &seen.lost).map(|(index, _)| *index);
            if let Some(index) = lost.filter(|index| index + OUTLINED_FOR > self.commit()).min() {
                let losers = rows(servers, &|server| self.lost(server.id, index).is_some());
                let label = format!("un{committed}, overwritten|overwritten");
                grid.outline(index, losers, label, Hue::Bad);
            }
            return;
        };

        let held = |server: &Server| content_at(cluster, server.id, entry.index);
        let keepers = rows(servers, &|server| held(server).as_ref() == Some(&entry.content));
        let others = rows(servers, &|server| {
            held(server).is_some_and(|content| content != entry.content)
                || contradicts(cluster, server.id, &server.state, entry)
        });
        let text = word(pattern.text(&entry.content));
        let (label, hue) = match self.rival(cluster, servers) {
            Some(rival) => {
                let rival = word(pattern.text(&rival));
                (format!("{text} and {rival} both {committed}|two {committed}"), Hue::Violation)
            }
            None => (format!("{committed} {text} lost|entry lost"), Hue::Quiet),
        };
        grid.violation(entry.index, others, label);
        grid.outline(entry.index, keepers, "", hue);
    }

    /// The entry that is committed in place of the contradicted one, while that is still committed somewhere too.
    fn rival<P: Replicated<Content = C>>(
        &self,
        cluster: &Cluster<P>,
        servers: &[Server],
    ) -> Option<C> {
        let Committed { index, content: original, .. } = self.conflict.as_ref()?;
        let committers = servers.iter().filter(|server| server.state.commit >= *index);
        let contents =
            collect(committers.filter_map(|server| content_at(cluster, server.id, *index)));
        if !contents.contains(original) {
            return None;
        }
        contents.into_iter().find(|content| content != original)
    }

    /// The violation that the logs show, in words.
    pub fn violation<P: Replicated<Content = C>>(
        &self,
        pattern: &P,
        cluster: &Cluster<P>,
    ) -> Option<String> {
        let Words { term, index, first, committed, .. } = P::WORDS;
        let servers = servers(pattern, cluster);
        if let Some([a, b]) = two_leaders(&servers) {
            let [name, other] = [a.id, b.id].map(|id| cluster.name(id));
            return Some(format!(
                "Split brain: {name} and {other} are both the leader of {term} {}",
                a.state.term
            ));
        }
        let lost = self.conflict.as_ref().filter(|entry| entry.index + WINDOW > self.commit())?;
        let at = lost.index - 1 + first;
        Some(match self.rival(cluster, &servers) {
            Some(_) => format!(
                "The logs have diverged: two different entries are {committed} at {index} {at}"
            ),
            None => format!(
                "The entry that was {committed} at {index} {at} is lost: a later leader does not have it"
            ),
        })
    }
}

impl Server {
    /// The voters that it can talk to.
    fn reached<P: Pattern>(&self, cluster: &Cluster<P>) -> NodeSet {
        reached_by(cluster, self.id, self.state.voters)
    }

    fn has_quorum<P: Replicated>(&self, pattern: &P, cluster: &Cluster<P>) -> bool {
        pattern.commits(cluster, &self.state, self.reached(cluster))
    }
}

fn servers<P: Replicated>(pattern: &P, cluster: &Cluster<P>) -> Vec<Server> {
    let ids = (0..pattern.replicas()).map(NodeId);
    collect(ids.map(|id| Server { id, state: pattern.replica(cluster, id) }))
}

/// The rows of the servers that meet a condition.
fn rows(servers: &[Server], is_marked: &dyn Fn(&Server) -> bool) -> Vec<usize> {
    collect(servers.iter().filter(|server| is_marked(server)).map(|server| server.id.index()))
}

fn content_at<P: Replicated>(cluster: &Cluster<P>, id: NodeId, index: u64) -> Option<P::Content> {
    P::entry(cluster.disk(id), index).map(|(_, content)| content)
}

/// The note of a running leader that reaches too few voters.
fn without_quorum<P: Replicated>(
    pattern: &P,
    cluster: &Cluster<P>,
    server: &Server,
) -> Option<(String, Hue)> {
    let is_leading = server.state.part == Part::Leader && !cluster.is_paused(server.id);
    if !is_leading || server.has_quorum(pattern, cluster) {
        return None;
    }
    let share = format!("{} of {}", server.reached(cluster).len(), server.state.voters.len());
    let commit = P::WORDS.commit;
    Some((format!("{share}: no quorum, cannot {commit}|{share}: no quorum|no quorum"), Hue::Bad))
}

/// Whether a node lacks a committed entry, although it has committed that index or leads a later term.
fn contradicts<P: Replicated>(
    cluster: &Cluster<P>,
    id: NodeId,
    replica: &Replica,
    entry: &Committed<P::Content>,
) -> bool {
    let is_later_leader = replica.part == Part::Leader && replica.term > entry.term;
    (entry.index <= replica.commit || is_later_leader)
        && entry.index > replica.base
        && content_at(cluster, id, entry.index).as_ref() != Some(&entry.content)
}

/// The server with this part that has the highest term.
fn latest(servers: &[Server], part: Part) -> Option<&Server> {
    servers.iter().filter(|server| server.state.part == part).max_by_key(|server| server.state.term)
}

/// Two leaders of the same term.
fn two_leaders(servers: &[Server]) -> Option<[&Server; 2]> {
    let leaders = || servers.iter().filter(|server| server.state.part == Part::Leader);
    leaders()
        .find_map(|a| Some([a, leaders().find(|b| b.id > a.id && b.state.term == a.state.term)?]))
}

/// Whether two nodes run and can exchange messages.
pub fn talk<P: Pattern>(cluster: &Cluster<P>, a: NodeId, b: NodeId) -> bool {
    let runs = |id| stopped(cluster, id).is_none();
    runs(a) && runs(b) && !cluster.is_cut(a, b) && !cluster.is_cut(b, a)
}

/// Who leads and whether it can commit, in words. `clients` are those that need the leader.
pub fn leadership<P: Replicated>(
    pattern: &P,
    cluster: &Cluster<P>,
    mut clients: impl Iterator<Item = NodeId>,
) -> String {
    let Words { term, commit, .. } = P::WORDS;
    let servers = servers(pattern, cluster);
    let has_quorum = |server: &Server| server.has_quorum(pattern, cluster);
    let is_stale = |server: &&Server| server.state.part == Part::Leader && !has_quorum(server);
    if let Some(stale) = servers.iter().find(is_stale) {
        return stale_leader(cluster, &servers, stale);
    }
    let Some(leader) = latest(&servers, Part::Leader) else {
        return no_leader(pattern, cluster, &servers);
    };

    let leads = format!("{} leads {term} {}", cluster.name(leader.id), leader.state.term);
    let missing = leader.state.voters.without(leader.reached(cluster));
    let voters = leader.state.voters.len();
    let share = format!("{} of {voters}", voters - missing.len());
    let is_losing_elections = |server: &&Server| {
        missing.contains(server.id)
            && server.state.term > leader.state.term
            && talk(cluster, server.id, server.id)
            && !has_quorum(server)
    };
    let minority =
        collect(servers.iter().filter(is_losing_elections).map(|server| cluster.name(server.id)));
    let is_cut = |id: &NodeId| cluster.is_cut(*id, leader.id) || cluster.is_cut(leader.id, *id);

    if let Some(client) = clients.find(is_cut) {
        format!("{leads} and can {commit}, but {} cannot reach it", cluster.name(client))
    } else if !minority.is_empty() {
        let who = subject(&minority, "is", "are");
        format!(
            "{leads} and {commit}s with {share}; {who} in a minority, where every election fails"
        )
    } else if missing.is_empty() {
        format!("{leads}, and {commit}s each entry once a quorum has stored it")
    } else {
        let names = list(&collect(missing.iter().map(|id| cluster.name(id))));
        format!("{leads} without {names}: {share} are enough to {commit}")
    }
}

/// The caption for a leader without a quorum, which also says whether the others can replace it.
fn stale_leader<P: Replicated>(cluster: &Cluster<P>, servers: &[Server], stale: &Server) -> String {
    let Words { term, commit, .. } = P::WORDS;
    let name = cluster.name(stale.id);
    // Servers that still hear the leader may refuse to replace it.
    let is_free = |id: &NodeId| cluster.is_paused(stale.id) || cluster.is_cut(stale.id, *id);
    let can_replace = |server: &Server| {
        let votes = server.reached(cluster).iter().filter(is_free).count();
        is_free(&server.id) && votes >= server.state.needed.into()
    };
    let next = match latest(servers, Part::Leader) {
        Some(leader) if leader.id != stale.id => {
            format!("; {} leads {term} {}", cluster.name(leader.id), leader.state.term)
        }
        _ if servers.iter().any(can_replace) => "; the others can elect a new one".into(),
        _ => String::new(),
    };

    if cluster.is_paused(stale.id) {
        format!("{name} is paused, and will still believe it is the leader when it resumes{next}")
    } else {
        let share = format!("{} of {}", stale.reached(cluster).len(), stale.state.voters.len());
        format!(
            "{name} still believes it is the leader, but it reaches only {share} and cannot {commit}{next}"
        )
    }
}

/// The caption while nobody leads.
fn no_leader<P: Replicated>(pattern: &P, cluster: &Cluster<P>, servers: &[Server]) -> String {
    let Words { term, committed, vote, .. } = P::WORDS;
    let electable = || servers.iter().filter(|server| server.has_quorum(pattern, cluster));
    let candidates = electable().filter(|server| server.state.part == Part::Candidate);
    match candidates.max_by_key(|server| server.state.term) {
        Some(Server { id, state: Replica { term: number, needed, .. } }) => format!(
            "{} is a candidate for {term} {number}, and needs {needed} {}s to become the leader",
            cluster.name(*id),
            word(vote.into())
        ),
        None if electable().next().is_none() => format!(
            "No majority is connected: no leader can be elected, and nothing can be {committed}"
        ),
        None => "There is no leader: the first follower to time out will start an election".into(),
    }
}

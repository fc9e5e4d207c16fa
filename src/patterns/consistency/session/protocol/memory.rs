//! What a session remembers of its writes and reads, so that it never sees less than before. It uses one of three
//! mechanisms: a token that servers must have reached, a cache that it adds to their responses, or a sticky replica.

pub use crate::session::Mechanism;

use super::*;
use crate::session::SessionGuarantees as Params;
use kernel::vec_map::VecMap;

/// The memory of a session. Like a browser's cookies, it survives a restart of the client.
#[derive(Clone, Debug, Default, Hash)]
pub struct Memory {
    /// The token: the highest log position that the session has written or read.
    pub(crate) token: Lsn,
    /// The cache: the values that the session has written and read.
    pub(crate) cache: VecMap<Key, Vec<Post>>,
    /// Without the safeguard `merged_cache`: when each cached list expires, by the client's clock.
    expires: VecMap<Key, Time>,
    /// The replica of a sticky session.
    pub(crate) replica: Option<NodeId>,
}

impl Memory {
    /// A write of the session was acknowledged.
    pub(super) fn has_written(&mut self, params: &Params, key: Key, post: Post) {
        match params.mechanism() {
            Some(Mechanism::Token) => self.token = self.token.max(post.lsn),
            Some(Mechanism::Cache) => {
                merge(self.cache.get_or_insert_with(key, Vec::new), &[post]);
            }
            // The replica itself has the write.
            Some(Mechanism::Sticky) | None => {}
        }
    }

    /// The session has read a list from a server that is new enough; returns what the client sees.
    pub(super) fn has_read(
        &mut self,
        params: &Params,
        key: Key,
        lsn: Lsn,
        mut posts: Vec<Post>,
    ) -> Vec<Post> {
        match params.mechanism() {
            // Without the safeguard `read_set`, a later read may go to a server that lacks what this one has shown.
            Some(Mechanism::Token) if params.read_set => self.token = self.token.max(lsn),
            Some(Mechanism::Cache) => {
                let known = self.cache.get_or_insert_with(key, Vec::new);
                // Without this safeguard, the cache replaces the response, and hides the writes of other sessions.
                if !params.merged_cache && !known.is_empty() {
                    return known.clone();
                }
                merge(&mut posts, known);
                if params.read_set {
                    known.clone_from(&posts);
                }
            }
            Some(Mechanism::Token | Mechanism::Sticky) | None => {}
        }
        posts
    }

    /// What the session knows of a list without asking a server.
    pub(super) fn cached(&self, key: Key) -> &[Post] {
        self.cache.get(&key).map_or(&[], Vec::as_slice)
    }
}

/// Drops a cached list a TTL after its first use. A cache that is merged with responses needs no expiry.
pub(super) fn expire(key: Key, cx: &mut Context) {
    let ttl = cx.params().cache_ttl;
    if cx.params().merged_cache || ttl == Duration::ZERO {
        return;
    }
    let now = cx.now();
    if cx.disk.memory.expires.get(&key).is_none_or(|end| *end <= now) {
        cx.disk.memory.expires.insert(key, now + ttl);
        cx.disk.memory.cache.remove(&key);
    }
}

/// Inserts the missing values of another list by log position. The list's own values keep their order.
fn merge(list: &mut Vec<Post>, other: &[Post]) {
    // Long lists differ only near their ends.
    let common = list.iter().zip(other).take_while(|(own, theirs)| own == theirs).count();
    for post in &other[common..] {
        if !list.contains(post) {
            let index = list.iter().position(|later| later.lsn > post.lsn);
            list.insert(index.unwrap_or(list.len()), *post);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const T: Key = Key(b't');

    fn post(lsn: Lsn) -> Post {
        Post { lsn, value: lsn * 10 }
    }

    fn by(mechanism: Mechanism) -> Params {
        Params { mechanism, ..Params::default() }
    }

    #[test]
    fn a_token_rises_with_what_is_written_and_read_and_never_falls() {
        let params = by(Mechanism::Token);
        let mut memory = Memory::default();
        memory.has_written(&params, T, post(3));
        memory.has_read(&params, T, 5, vec![post(3)]);
        memory.has_read(&params, T, 4, vec![post(3)]);
        assert_eq!(memory.token, 5);
    }

    #[test]
    fn a_cache_adds_what_an_older_server_lacks() {
        let params = by(Mechanism::Cache);
        let mut memory = Memory::default();
        memory.has_written(&params, T, post(4));
        let shown = memory.has_read(&params, T, 2, vec![post(1), post(2)]);
        assert_eq!(shown, [1, 2, 4].map(post));
        let shown = memory.has_read(&params, T, 5, [1, 2, 3, 4, 5].map(post).to_vec());
        assert_eq!(shown, [1, 2, 3, 4, 5].map(post));
        assert_eq!(memory.has_read(&params, T, 1, vec![post(1)]), shown);
    }

    #[test]
    fn without_the_read_set_only_writes_are_remembered() {
        for mechanism in [Mechanism::Token, Mechanism::Cache] {
            let params = Params { read_set: false, ..by(mechanism) };
            let mut memory = Memory::default();
            memory.has_written(&params, T, post(2));
            memory.has_read(&params, T, 3, [1, 2, 3].map(post).to_vec());
            let shown = memory.has_read(&params, T, 1, vec![post(1)]);
            assert!(memory.token <= 2 && !shown.contains(&post(3)), "{mechanism:?}: {memory:?}");
        }
    }
}

//! The requests of a client. It waits for one answer at a time, and further requests queue.
//!
//! Servers that handle one request at a time use [`Requests`] too.

use super::queue::Queue;
use kernel::history::{Call, Key};

/// The requests of a client: `R` is a queued request, `W` one that waits for its answer.
#[derive(Clone, Debug, Hash)]
pub struct Requests<R, W> {
    waiting: Option<W>,
    queue: Queue<R>,
}

impl<R, W> Default for Requests<R, W> {
    fn default() -> Requests<R, W> {
        Requests { waiting: None, queue: Queue::default() }
    }
}

impl<R, W> Requests<R, W> {
    /// Queues a request. [`start_next`](Requests::start_next) returns it when it is its turn.
    pub fn push(&mut self, request: R) {
        self.queue.push(request);
    }

    /// The request to make now: the oldest in the queue, unless another one waits for its answer.
    pub fn start_next(&mut self) -> Option<R> {
        if self.waiting.is_some() { None } else { self.queue.pop() }
    }

    /// A request was made, and waits for its answer.
    pub fn wait(&mut self, waiting: W) -> &mut W {
        self.waiting.insert(waiting)
    }

    /// The request that waits for its answer.
    pub fn waiting(&self) -> Option<&W> {
        self.waiting.as_ref()
    }

    /// The request that waits for its answer, to be changed.
    pub fn waiting_mut(&mut self) -> Option<&mut W> {
        self.waiting.as_mut()
    }

    /// Whether no request waits for its answer.
    pub fn is_idle(&self) -> bool {
        self.waiting.is_none()
    }

    /// Ends the waiting request if it matches. Answers may be late or duplicated.
    pub fn end_if(&mut self, described: impl FnOnce(&W) -> bool) -> Option<W> {
        self.waiting.take_if(|waiting| described(waiting))
    }

    /// Ends the waiting request.
    pub fn end(&mut self) -> Option<W> {
        self.waiting.take()
    }

    /// What waits in the queue, the next first.
    pub fn queue(&self) -> &[R] {
        &self.queue
    }
}

/// Reads what a client is to ask for, as the history writes it: `get x`, `put x=1`, `append 1 to x`.
pub fn parse_call(text: &str) -> Option<Call> {
    let number = |text: &str| text.parse().ok().filter(|_| !text.starts_with('+'));
    let key = |text: &str| match text.as_bytes() {
        [letter] if letter.is_ascii_lowercase() => Some(Key(*letter)),
        _ => None,
    };
    let words: Vec<&str> = text.split(' ').collect();
    match words.as_slice() {
        ["get", from] => Some(Call::Read(key(from)?)),
        ["put", setting] => {
            let (to, value) = setting.split_once('=')?;
            Some(Call::Write(key(to)?, number(value)?))
        }
        ["append", value, "to", list] => Some(Call::Append(key(list)?, number(value)?)),
        _ => None,
    }
}

/// The number of something that an input names; the error says which there are.
#[inline(never)]
pub fn numbered(
    what: &str,
    word: &str,
    count: u16,
    name: &dyn Fn(u16) -> String,
) -> Result<u16, String> {
    (0..count).find(|number| name(*number) == word).ok_or_else(|| {
        let (first, last) = (name(0), name(count - 1));
        format!("There is no {what} “{word}”; there are {first} to {last}")
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn calls_are_read_as_the_history_writes_them() {
        let x = Key(b'x');
        for call in [Call::Read(x), Call::Write(x, 7), Call::Append(x, u32::MAX)] {
            assert_eq!(parse_call(&call.to_string()), Some(call));
        }
        for text in ["", "get", "get X", "get xy", "put x", "put xy=1", "put x=", "put x=+1"] {
            assert_eq!(parse_call(text), None, "{text}");
        }
        for text in ["put x=4294967296", "append x", "append +7 to x", "append  to x", "lock x"] {
            assert_eq!(parse_call(text), None, "{text}");
        }
    }

    #[test]
    fn one_request_waits_at_a_time_and_the_others_follow_in_order() {
        let mut requests: Requests<char, u32> = Requests::default();
        assert!(requests.is_idle() && requests.start_next().is_none());
        requests.push('a');
        requests.push('b');
        assert_eq!(requests.start_next(), Some('a'));
        requests.wait(1);
        assert_eq!((requests.start_next(), requests.queue().len()), (None, 1));
        // An answer to an earlier request ends nothing.
        assert_eq!(requests.end_if(|number| *number == 0), None);
        assert_eq!(requests.end_if(|number| *number == 1), Some(1));
        assert_eq!(requests.start_next(), Some('b'));
        requests.wait(2);
        *requests.waiting_mut().expect("one waits") += 1;
        assert_eq!(requests.waiting(), Some(&3));
        assert_eq!((requests.end(), requests.end()), (Some(3), None));
    }
}

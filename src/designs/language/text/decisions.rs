//! Reads and edits the statements `accept` and `comment`.

use pattern::diagnostic::Message;

use super::lines::closing_marks;
use super::scan::{Cursor, Read};
use super::tree::{Comments, DecisionLine, Position, Tree};
use crate::decisions::{Decision, DecisionEdit, DecisionKind, FindingId, one_line};

const ID: &str = "the id of a finding, like single-node/db/users";

/// Reads what follows the keyword.
pub fn read(kind: DecisionKind, cursor: &mut Cursor) -> Read<Decision> {
    let mut ids = vec![id(cursor)?];
    if !cursor.rest().contains(|c| closing_marks(c).is_some()) {
        return Err(cursor.error("End this line with a reason or a note in \"quotation marks\""));
    }
    let (start, closing) = loop {
        let start = *cursor;
        if let Some(closing) = cursor.opening_mark() {
            break (start, closing);
        }
        cursor.eat(",");
        ids.push(id(cursor)?);
    };

    let inner = cursor.rest().strip_suffix(closing);
    let Some(inner) = inner.filter(|inner| !inner.replace("\"\"", "").contains('"')) else {
        return Err(start.error(Message::with_advice(
            format!("This text has to end the line, with the quotation mark {}", closing[0]),
            "write \"\" for a quotation mark inside it",
        )));
    };
    let text = one_line(&inner.replace("\"\"", "\"")).map_err(|sentence| start.error(sentence))?;
    Ok(Decision { kind, ids, text })
}

fn id(cursor: &mut Cursor) -> Read<FindingId> {
    let mechanism = cursor.name(ID)?.text;
    let mut names = |mark, what| -> Read<Vec<String>> {
        let mut names = Vec::new();
        while cursor.touches() && cursor.eat(mark) {
            names.push(cursor.name(what)?.text);
        }
        Ok(names)
    };
    Ok(FindingId { mechanism, blocks: names("/", "a block")?, facts: names(":", "a fact")? })
}

pub fn apply(tree: &mut Tree, edit: &DecisionEdit) -> Result<(), String> {
    match edit {
        DecisionEdit::Add(decision) => tree.decisions.push(DecisionLine {
            position: Position::default(),
            decision: Decision { text: one_line(&decision.text)?, ..decision.clone() },
            comments: Comments::default(),
        }),
        DecisionEdit::Withdraw(withdrawn) => tree.decisions.retain_mut(|line| {
            let Decision { kind, ids, text } = &mut line.decision;
            for gone in withdrawn.iter().filter(|gone| gone.kind == *kind && gone.text == *text) {
                ids.retain(|id| !gone.ids.contains(id));
            }
            !ids.is_empty()
        }),
    }
    Ok(())
}

//! Draws a ledger: its balance, and below it the entries, the newest last.

use super::{LINE, Piece, head};
use crate::geometry::Rect;
use crate::shape::{Anchor, Ink, cut, frame, line, width};
use kernel::prose;
use pattern::declare::Tone;
use pattern::widget::{LedgerEntry, LedgerView};

/// Describes a ledger: `Alice: 3 entries, balance $ 100, which is wrong`.
pub fn words(ledger: &LedgerView) -> String {
    let entries = prose::count(ledger.length, "entry");
    let wrong = if ledger.wrong { ", which is wrong" } else { "" };
    format!("{}: {entries}, balance {}{wrong}", ledger.name, ledger.balance)
}

/// The balance, and the newest entries that fit.
pub fn draw(ledger: &LedgerView, room: Rect, size: f64, out: &mut Vec<Piece>) {
    let (ink, mark) = if ledger.wrong { (Ink::Wrong, "! ") } else { (Ink::Value, "") };
    let fit = ((room.height() / (1.2 * size)) as usize).max(1);
    let wanted = ledger.entries.len().max(1) + 1;
    let pitch = (room.height() / fit.min(wanted) as f64).min(LINE * size);
    let shown = ledger.entries.len().min(fit - 1);
    let hidden = ledger.length.saturating_sub(shown as u32);
    let name = match hidden {
        0 => ledger.name.clone(),
        hidden => format!("{} +{hidden}", ledger.name),
    };
    let top = Rect { bottom: room.top + pitch, ..room };
    let bottom = room.top + pitch * (shown + 1) as f64;
    let ground = Rect { bottom: bottom.min(room.bottom), ..room };
    let mut elements = vec![frame(ground, 3.0)];
    let inside = Rect {
        left: room.left + 2.0,
        top: room.top + 1.5,
        right: room.right - 2.0,
        bottom: room.top + 1.5 + 2.0 * size,
    };
    head(&name, (&format!("{mark}{}", ledger.balance), ink), inside, size, &mut elements);
    out.push(Piece { class: "ledger", title: words(ledger), elements });
    let newest = &ledger.entries[ledger.entries.len() - shown..];
    let mut foot = top.bottom + 0.66 * pitch;
    for entry in newest {
        out.push(piece(entry, (room.left + 3.0, room.right - 3.0), foot, size));
        foot += pitch;
    }
}

fn piece(entry: &LedgerEntry, (left, right): (f64, f64), foot: f64, size: f64) -> Piece {
    let ink = if entry.tone == Tone::Bad { Ink::Wrong } else { Ink::Value };
    let amount = cut(&entry.amount, right - left, size, ink);
    let taken = width(&amount, size, ink) + 3.0;
    Piece {
        class: "entry",
        title: format!("{}: {}", entry.what, entry.amount),
        elements: [
            line(&entry.what, (left, right - taken), foot, Anchor::Start, size, Ink::Label),
            line(&amount, (left, right), foot, Anchor::End, size, ink),
        ]
        .into_iter()
        .flatten()
        .collect(),
    }
}

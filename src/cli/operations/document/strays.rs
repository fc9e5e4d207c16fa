//! Scenarios that are meant as blocks and are none: the language is misspelt, or Markdown sees no fence there.
//!
//! Each becomes a block with an error, so that no build passes without having checked it.

use commonmark::Fence;
use run::syntax::{nearest, quoted};

use super::block::Block;
use super::includes;
use super::syntax::{LANGUAGE, MARGIN, after_language, first_statement, is_version};

/// The error for a fence of another language, if that looks like ours.
pub fn misspelt(fence: &Fence) -> Option<Block> {
    if !is_nearly_ours(fence.info) || !first_statement(&fence.text).is_some_and(begins_scenario) {
        return None;
    }
    let info = quoted(fence.info.trim());
    let sentence = format!("This scenario is marked {info}; did you mean “{LANGUAGE}”?");
    Some(Block::unreadable(fence.line, fence.before, fence.text.clone(), sentence))
}

/// The errors for the first `limit` opening lines that are neither in a fence nor in a comment.
pub fn misplaced(document: &str, fences: &[Fence], limit: usize) -> Vec<Block> {
    let mut lines: Vec<&str> = commonmark::lines(document).collect();
    for fence in fences.iter().filter(|fence| !is_directive(fence)) {
        let end = lines.len().min(fence.last_line() as usize);
        lines[fence.line as usize - 1..end].fill("");
    }

    let mut strays = Vec::new();
    let mut is_comment = false;
    for (index, line) in lines.iter().enumerate() {
        is_comment |= line.trim_start_matches(MARGIN).starts_with("<!--");
        if !is_comment && strays.len() < limit {
            strays.extend(opened_at(index, &lines));
        }
        is_comment &= !line.contains("-->");
    }
    strays
}

fn opened_at(index: usize, lines: &[&str]) -> Option<Block> {
    let marker = |line: &str| line.find("``").or_else(|| line.find("~~"));
    let (before, opening) = lines[index].split_at(marker(lines[index])?);
    let info = opening.trim_start_matches(['`', '~']);
    if !is_nearly_ours(info) || is_example(before, &lines[..index]) {
        return None;
    }
    let content = lines[index + 1..].iter().take_while(|line| marker(line).is_none());
    let text: String = content.flat_map(|line| [line.trim_start_matches(MARGIN), "\n"]).collect();
    first_statement(&text).filter(|line| begins_scenario(line))?;

    let advice = if opening.len() - info.len() < 3 {
        "open it with three backticks"
    } else if !before.trim_matches(MARGIN).is_empty() {
        "start it on a line of its own, below a blank line"
    } else if lines[..index].last().is_some_and(|above| above.trim_end().ends_with('>')) {
        "put a blank line above it"
    } else {
        "move it out of the HTML or directive around it"
    };
    let sentence =
        format!("Markdown does not read this as a fence: {advice}, or add the attribute ignore");
    Some(Block::unreadable(index as u32 + 1, before, text, sentence))
}

/// Whether a fence is quoted as indented code below prose or a heading, and not indented inside some tool's container.
fn is_example(before: &str, above: &[&str]) -> bool {
    let is_code = |line: &str| line.starts_with("    ") || line.starts_with('\t');
    let mut context = above.iter().rev().filter(|line| !line.trim().is_empty() && !is_code(line));
    is_code(before)
        && context.next().is_none_or(|line| !line.trim_start().starts_with(['<', ':', '{', '/']))
}

/// Whether a fence is a directive of MyST, such as `{tab-item}`, whose content is Markdown.
fn is_directive(fence: &Fence) -> bool {
    let name = fence.language().strip_prefix('{').and_then(|rest| rest.strip_suffix('}'));
    name.is_some_and(|name| !name.starts_with('.') && !name.starts_with("code"))
        && after_language(fence.info).is_none()
}

/// Whether an info string has a word like our language, and does not ask to be ignored.
fn is_nearly_ours(info: &str) -> bool {
    let info = info.to_lowercase();
    let words = || info.split([' ', '\t', ',', '{', '}']).map(|word| word.trim_matches('.'));
    words().any(|word| nearest(word, &[LANGUAGE]).is_some()) && words().all(|word| word != "ignore")
}

fn begins_scenario(line: &str) -> bool {
    is_version(line) || line.starts_with("pattern ") || includes::directive(line).is_some()
}

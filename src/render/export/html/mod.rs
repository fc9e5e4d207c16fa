//! A standalone HTML file: a link, and as much of the page as its scenarios need.
//!
//! | part | content |
//! |---|---|
//! | `<script data-faultline-file="1">` | the fragment of the link, as data; `1` is the version of this format |
//! | `<main>` | the [`Cover`] or a [review](crate::report), which is all that a reader without scripts sees |
//! | `<script data-path="…">` | each file of the page, as data: zlib, then Base64 |
//! | `<script>` | the loader, which replaces a cover by the page, and a review once a link asks for that |
//!
//! The page's build provides the loader and the content security policy, in [`SHELL`]. A file has
//! that too, so the page inside it can write the next file. [`link_in`] reads only the first part.

mod cover;
mod front;
mod pack;

pub use cover::Cover;
pub(crate) use front::Front;
pub use pack::{Packer, SHELL};

/// The attribute of the element with the link.
const MARK: &str = "data-faultline-file";

/// The version that is written, and the newest one that is read.
const VERSION: u32 = 1;

/// Whether a text is an HTML document.
pub fn is_html(text: &str) -> bool {
    let text = text.trim_start();
    let begins_with =
        |start: &str| text.get(..start.len()).is_some_and(|own| own.eq_ignore_ascii_case(start));
    begins_with("<!doctype html") || begins_with("<html")
}

/// The fragment of the link in an HTML document. The error is a sentence without its subject.
pub fn link_in(html: &str) -> Result<&str, String> {
    let foreign = "is an HTML file, but not one that Faultline has saved";
    let (_, rest) = html.split_once(MARK).ok_or(foreign)?;

    let value = rest.trim_start_matches(['=', '"', '\'']);
    let digits = value.split(|c: char| !c.is_ascii_digit()).next().unwrap_or_default();
    let version: u32 = digits.parse().map_err(|_| foreign)?;
    if version > VERSION {
        return Err(format!(
            "was saved by a newer Faultline (file version {version}; this one reads up to {VERSION}): \
             open it in a browser"
        ));
    }

    let content = rest.split_once('>').and_then(|(_, content)| content.split_once('<'));
    let (link, _) = content.ok_or("was cut off: ask for it again")?;
    Ok(link.trim())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_link_is_found_after_a_formatter_or_a_minifier() {
        for html in [
            "<!DOCTYPE html>\r\n<script\r\n  data-faultline-file='1'\r\n  type=\"text/plain\"\r\n>\r\n  #1az&t=1s\r\n</script>",
            "<html><script data-faultline-file=1>#1az&t=1s</script>",
        ] {
            assert!(is_html(html));
            assert_eq!(link_in(html), Ok("#1az&t=1s"));
        }
        assert!(!is_html("# On HTML\n\n<!doctype html>") && !is_html("ééééééééé"));
    }

    #[test]
    fn other_files_get_a_sentence() {
        for (html, reason) in [
            ("<html><p>Hello", "not one that Faultline has saved"),
            ("<html><script data-faultline-file=\"2\">#1az</script>", "newer Faultline"),
            ("<html><script data-faultline-file=\"1\">#1a", "cut off"),
        ] {
            assert!(link_in(html).unwrap_err().contains(reason), "{html}");
        }
    }
}

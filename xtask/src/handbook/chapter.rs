//! The chapter of one pattern: its document, with a link to the page in place of each story.
//!
//! The stories' scenarios are over half of all words, and would flood the manual's search.

pub struct Pattern {
    pub id: String,
    pub name: String,
    pub summary: String,
    /// Its `doc.md`, with `\n` as line ends.
    pub document: String,
    /// The files of its protocol, each after its path from the root. A design has none.
    pub protocol: Vec<(String, String)>,
}

pub struct Story<'a> {
    pub id: &'a str,
    title: &'a str,
    pub text: &'a str,
}

/// Opens and closes a fence. A Markdown parser would delay the first `serve`; `book.spec.mjs` checks that no story is missed.
const FENCE: &str = "\n```";

impl Story<'_> {
    /// Reads what is between the backticks of a fence.
    fn read(fence: &str) -> Option<Story<'_>> {
        let (attributes, text) = fence.strip_prefix("faultline ")?.split_once('\n')?;
        let id = attributes.split(' ').find_map(|word| word.strip_prefix("id="))?;
        let title = text.lines().find_map(|line| line.strip_prefix("title "))?;
        Some(Story { id, title, text })
    }
}

impl Pattern {
    pub fn stories(&self) -> impl Iterator<Item = Story<'_>> {
        self.document.split(FENCE).skip(1).step_by(2).filter_map(Story::read)
    }

    /// The chapter as Markdown. It quotes the two other chapters where they link to it.
    pub fn chapter(&self, products: &str, measurements: &str) -> String {
        let Pattern { id, name, summary, .. } = self;
        let mut chapter = format!("# {name}\n\n{}\n\n", escape(summary));
        let (label, run) = match self.document.lines().any(|line| line.starts_with("invite ")) {
            true => ("open the live run", "live"),
            false => ("open the sandbox", "sandbox"),
        };
        chapter += &format!("- **Try it:** [{label}](../../#{id}/{run}), ");
        chapter += &format!("or list its settings with `faultline show {id}`\n");

        if !self.protocol.is_empty() {
            chapter += &format!("- **Read it:** [the protocol's source](protocols/{id}.md)\n");
        }

        let link = format!("/handbook/{id}.md");
        let row = products.lines().find(|line| line.starts_with('|') && line.contains(&link));
        if let Some(cell) = row.and_then(|row| row.split('|').nth(2)) {
            chapter += &format!("- **[Products](products.md):** {}\n", cell.trim());
        }
        let tables = measurements.split("\n## ").skip(1).filter(|table| table.contains(&link));
        for heading in tables.filter_map(|table| table.lines().next()) {
            let anchor = heading.to_lowercase().replace(' ', "-");
            chapter += &format!("- **Measured:** [{heading}](measurements.md#{anchor})\n");
        }
        chapter + &self.body()
    }

    /// The chapter with the source of its protocol, because the book cannot know where the repository is published.
    pub fn source_chapter(&self) -> String {
        let mut chapter = format!("# {}: the protocol\n", self.name);
        for (path, code) in &self.protocol {
            chapter += &format!("\n`{path}`\n\n````rust,ignore\n{code}````\n");
        }
        chapter
    }

    fn body(&self) -> String {
        // The first section continues the summary, so that a search for the pattern's name finds both as one.
        let document = self.document.trim_start_matches("# What it is\n");
        let mut pieces = document.split(FENCE);
        let mut body = String::new();
        let mut has_still = false;
        while let Some(prose) = pieces.next() {
            body += &prose.replace("\n#", "\n##");
            let Some(fence) = pieces.next() else { break };
            if let Some(story) = Story::read(fence) {
                if !has_still {
                    body += &self.still(&story);
                    has_still = true;
                }
                body += &format!("\n<p class=\"story\">{}</p>", self.link(&story));
            } else if !fence.starts_with("sandbox") {
                body += &format!("{FENCE}{fence}{FENCE}");
            }
        }
        body
    }

    fn link(&self, story: &Story) -> String {
        let (pattern, id, title) = (&self.id, story.id, escape(story.title));
        format!("<a href=\"../../#{pattern}/{id}\" title=\"Run this story\">{title}</a>")
    }

    /// Both pictures, of which `manual.css` shows the one for the theme.
    fn still(&self, story: &Story) -> String {
        let (id, title) = (&self.id, escape(story.title));
        let images = ["light", "dark"].map(|theme| {
            format!("<img class=\"for-{theme}\" src=\"stills/{id}-{theme}.svg\" alt=\"Picture of “{title}”\">")
        });
        format!("\n<p class=\"still\">{}</p>\n", images.concat())
    }
}

fn escape(text: &str) -> String {
    text.replace('&', "&amp;").replace('<', "&lt;").replace('"', "&quot;")
}

#[cfg(test)]
pub mod tests {
    use super::*;

    pub fn lock() -> Pattern {
        let document = "# What it is\n\nA lock.\n\n```faultline id=late works\ntitle R <W & \"N\"\nseed 1\n```\n\n\
                        > A lesson.\n\n# Sources\n\n```text\n# kept\n```\n\n```sandbox\npause 0s\n```\n";
        let [id, name, summary] = ["db-lock", "Lock", "One holder."].map(String::from);
        let protocol = vec![("protocol.rs".into(), "//! A lock.\n".into())];
        Pattern { id, name, summary, document: document.into(), protocol }
    }

    #[test]
    fn a_chapter_has_the_prose_and_links_to_stories_products_and_measurements() {
        let products =
            "| [A](../handbook/lock.md) | Other |\n| [B](../handbook/db-lock.md) | Own |";
        let measurements = "# M\n## Other\n## Row locks\n[B](../handbook/db-lock.md)";
        let chapter = lock().chapter(products, measurements);
        for part in [
            "(protocols/db-lock.md)\n",
            ":** Own\n",
            "(measurements.md#row-locks)\n\nA lock.\n",
            "stills/db-lock-dark.svg",
            "href=\"../../#db-lock/late\"",
            ">R &lt;W &amp; &quot;N&quot;</a></p>\n\n> A lesson.\n\n## Sources\n\n```text\n# kept\n```\n",
        ] {
            assert!(chapter.contains(part), "{part}\n{chapter}");
        }
        assert!(!["Other", "seed", "pause"].iter().any(|word| chapter.contains(word)), "{chapter}");
    }
}

//! Draws progress on a fake terminal, at given times.

use indicatif::TermLike;

use super::*;

/// The current line of a terminal.
#[derive(Clone, Debug, Default)]
struct Line(Arc<Mutex<String>>);

impl Line {
    fn text(&self) -> String {
        self.0.lock().expect("a lock").trim().into()
    }
}

impl TermLike for Line {
    fn width(&self) -> u16 {
        80
    }
    fn move_cursor_up(&self, _: usize) -> io::Result<()> {
        Ok(())
    }
    fn move_cursor_down(&self, _: usize) -> io::Result<()> {
        Ok(())
    }
    fn move_cursor_right(&self, _: usize) -> io::Result<()> {
        Ok(())
    }
    fn move_cursor_left(&self, _: usize) -> io::Result<()> {
        Ok(())
    }
    fn write_line(&self, text: &str) -> io::Result<()> {
        self.write_str(text)
    }
    fn write_str(&self, text: &str) -> io::Result<()> {
        let mut line = self.0.lock().expect("a lock");
        *line += text;
        *line = line.rsplit('\r').next().unwrap_or_default().into();
        Ok(())
    }
    fn clear_line(&self) -> io::Result<()> {
        self.write_str("\r")
    }
    fn flush(&self) -> io::Result<()> {
        Ok(())
    }
}

fn terminal() -> (Terminal, Line) {
    let line = Line::default();
    let shared = line.clone();
    let target = move || ProgressDrawTarget::term_like(Box::new(shared.clone()));
    (Terminal::on(Box::new(target)), line)
}

/// Draws as if the command had been quiet for so long.
fn draw_after(terminal: &Terminal, quiet: Duration) {
    let mut screen = terminal.screen().expect("a terminal");
    let now = screen.quiet_since + quiet;
    screen.draw(now);
}

#[test]
fn progress_appears_after_the_delay_and_ends_with_its_task() {
    let (terminal, line) = terminal();
    let task = terminal.progress().bar("searching", 2_000, "schedules");
    task.advance();
    task.detail(|| "1 found".into());
    task.unit_detail(|| "of one schedule".into());
    draw_after(&terminal, DELAY / 2);
    assert_eq!(line.text(), "");
    draw_after(&terminal, DELAY);
    let text = line.text();
    assert!(text.contains("] 1 of 2,000 schedules (") && text.ends_with("1 found"), "{text}");
    drop(task);
    draw_after(&terminal, DELAY);
    assert_eq!(line.text(), "");
}

#[test]
fn output_erases_progress_until_its_line_is_complete() {
    let (terminal, line) = terminal();
    let _task = terminal.progress().spinner("running");
    draw_after(&terminal, DELAY);
    assert!(line.text().starts_with("running "));
    let mut out = terminal.guard(Vec::new());
    write!(out, "half a").expect("a buffer");
    draw_after(&terminal, DELAY);
    assert_eq!(line.text(), "");
    writeln!(out, " line").expect("a buffer");
    draw_after(&terminal, DELAY);
    assert!(line.text().starts_with("running "));
    assert_eq!(out.stream, b"half a line\n");
}

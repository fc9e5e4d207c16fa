//! The size of the lines for other branches below the lanes.

/// The height of the line of a branch.
pub const PITCH: f64 = 17.0;

/// The maximum number of lines, because the lanes of the nodes are more important.
pub const MOST: usize = 4;

/// The total height of the lines for so many branches. With more than [`MOST`], a last line
/// counts the others.
pub fn height(branches: usize) -> f64 {
    if branches == 0 { 0.0 } else { branches.min(MOST + 1) as f64 * PITCH + 4.0 }
}

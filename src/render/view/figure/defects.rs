//! Finds what is wrong with a drawn figure, for tests.

use super::Item;
use crate::drawing::Element;
use crate::geometry::Rect;

/// The first defect of a figure of this size: a text outside of it or over another, or a shape with a negative size.
pub fn first(items: &[Item], (width, height): (f64, f64)) -> Option<String> {
    let whole = Rect { left: 0.0, top: 0.0, right: width, bottom: height }.grown(1.0);
    let mut texts: Vec<(&str, Rect)> = Vec::new();
    for item in items {
        for element in &item.elements {
            let text = match element {
                Element::Text(text) if !text.text.is_empty() => text,
                Element::Path(path) if path.data.contains("--") => {
                    return Some(format!("“{}” has a negative size", item.key));
                }
                Element::Text(_) | Element::Path(_) => continue,
            };
            let area = text.area().moved(item.at);
            if !whole.covers(area) {
                return Some(format!("“{}” is outside", text.text));
            } else if let Some(other) = texts.iter().find(|it| it.1.overlaps(area.grown(-0.5))) {
                return Some(format!("“{}” lies over “{}”", text.text, other.0));
            }
            texts.push((&text.text, area));
        }
    }
    None
}

/// The same for elements that are no figure.
#[cfg(test)]
pub(crate) fn among(elements: &[Element], size: (f64, f64)) -> Option<String> {
    first(&[Item::new("", String::new(), elements.to_vec())], size)
}

/// The first text that was cut to fit.
pub fn first_cut(items: &[Item]) -> Option<&str> {
    let texts = items.iter().flat_map(|it| &it.elements).filter_map(Element::as_text);
    texts.map(|text| text.text.as_str()).find(|text| text.contains('…') && *text != "…")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::drawing::{Colour, Font};
    use crate::geometry::point;

    fn item(key: &str, text: &str, x: f64) -> Item {
        let elements = vec![Font::plain(12.0).write(text, point(0.0, 20.0), Colour::Ink).into()];
        Item { at: point(x, 0.0), ..Item::new(key, String::new(), elements) }
    }

    #[test]
    fn each_defect_is_found() {
        let defect = |second: Item| first(&[item("a", "leader", 0.0), second], (200.0, 40.0));
        assert_eq!(defect(item("b", "follower", 100.0)), None);
        assert_eq!(defect(item("b", "follower", 20.0)).unwrap(), "“follower” lies over “leader”");
        assert_eq!(defect(item("b", "follower", 180.0)).unwrap(), "“follower” is outside");
        assert_eq!(
            first_cut(&[item("a", "leader", 0.0), item("b", "fol…er", 0.0)]),
            Some("fol…er")
        );
    }
}

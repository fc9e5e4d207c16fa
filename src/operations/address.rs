//! The address of the page, for the links in reports.

/// The address on which `faultline open` serves the page by default.
pub const LOCAL_PAGE: &str = "http://127.0.0.1:8357/";

/// The given address of the page, or else [`LOCAL_PAGE`]. Characters that would end a link in Markdown or HTML are
/// percent-encoded.
pub fn page_address(given: Option<&str>) -> Result<String, String> {
    let address = given.unwrap_or(LOCAL_PAGE);
    if address.contains('#') {
        return Err(format!("The address {address} already has a fragment"));
    }
    let scheme = address.split(['/', '?']).next().and_then(|start| start.split_once(':'));
    let is_web = |scheme: &str| ["http", "https"].iter().any(|it| it.eq_ignore_ascii_case(scheme));
    if address.is_empty() || scheme.is_some_and(|(scheme, _)| !is_web(scheme)) {
        return Err(format!("“{address}” is not the address of a page: start it with https://"));
    }
    Ok(percent_encoded(address, "/:?&=%+,;@"))
}

/// A text in which all bytes but letters, digits, `-._~` and those in `kept` are percent-encoded.
pub(crate) fn percent_encoded(text: &str, kept: &str) -> String {
    let is_kept = |c: char| c.is_ascii_alphanumeric() || "-._~".contains(c) || kept.contains(c);
    let encode = |c: char| if is_kept(c) { c.into() } else { format!("%{:02X}", u32::from(c)) };
    text.bytes().map(char::from).map(encode).collect()
}

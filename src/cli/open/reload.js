// Makes the page follow the file that `faultline open` watches. The server adds this script to
// index.html, with the link to the file's scenario; a change of the file becomes a new link in the
// address bar.
//
// It polls with short requests. Browsers allow six connections to a host, so six tabs with a
// waiting request each would block all others.

{
  /**
   * @typedef {object} FileState
   * @property {string | null} link The link to the last valid content of the file.
   * @property {string | null} error Why its current content is invalid.
   */

  const POLL_MS = 250;
  const RETRY_MS = 2_000;
  const STORAGE_KEY = "faultline-open.link";

  /**
   * The last link that this tab got from the server. It outlasts a reload, which therefore keeps
   * what the user has changed on the page.
   * @type {string | null}
   */
  let lastLink = null;

  /** @param {string} link */
  const remember = (link) => {
    lastLink = link;
    try {
      sessionStorage.setItem(STORAGE_KEY, link);
    } catch {
      // Without storage, a reload shows the file again.
    }
  };

  const banner = document.createElement("p");
  banner.id = "file-error";
  banner.setAttribute("role", "alert");
  // The content security policy forbids style attributes, but not these properties.
  Object.assign(banner.style, {
    position: "fixed",
    zIndex: "9",
    inset: "56px 12px auto",
    margin: "0 auto",
    maxWidth: "560px",
    padding: "12px 16px",
    border: "1px solid var(--line)",
    borderLeft: "3px solid var(--fault)",
    borderRadius: "6px",
    background: "var(--paper)",
    overflowWrap: "anywhere",
    whiteSpace: "pre-line",
    cursor: "pointer",
  });
  banner.title = "Click to dismiss";
  banner.addEventListener("click", () => banner.remove());

  /** @param {string | null} sentence What is wrong; nothing removes the banner. */
  const report = (sentence) => {
    if (banner.textContent === (sentence ?? "")) return;
    banner.textContent = sentence;
    if (sentence) document.body.append(banner);
    else banner.remove();
  };

  const poll = async () => {
    try {
      /** @type {FileState} */
      const { link, error } = await (await fetch("open/state.json")).json();
      report(error);
      if (link && link !== lastLink) {
        remember(link);
        location.hash = link;
      }
      setTimeout(poll, POLL_MS);
    } catch {
      report("faultline open has stopped, so this page no longer follows the file.");
      setTimeout(poll, RETRY_MS);
    }
  };

  /** @param {string | undefined} link The link at the time when the page was served. */
  const start = (link) => {
    try {
      lastLink = sessionStorage.getItem(STORAGE_KEY);
    } catch {
      // As in a new tab.
    }
    if (link && link !== lastLink) {
      // A new tab with a link of its own shows that, until the file changes.
      if (lastLink || !location.hash) history.replaceState(null, "", link);
      remember(link);
    }
    document.addEventListener("DOMContentLoaded", poll);
  };

  // An embedded page keeps the scenario that it was given.
  if (window.top === window) start(document.currentScript?.dataset.link);
}

// Adds a link to the page to the manual's toolbar, highlights scenarios, and copies only the commands of a transcript.

{
  const link = document.createElement("a");
  link.className = "open-page";
  link.textContent = "Open Faultline";
  // This script is in manual/theme/.
  link.href = new URL("../../", /** @type {HTMLScriptElement} */ (document.currentScript).src).href;
  document.querySelector(".right-buttons")?.append(link);

  /**
   * mdBook's copy of highlight.js.
   * @type {{ registerLanguage(name: string, grammar: () => object): void, highlightBlock(code: Element): void }}
   */
  const hljs = Reflect.get(window, "hljs");
  hljs.registerLanguage("faultline", () => ({
    contains: [
      { className: "comment", begin: /(^| )#.*/ },
      { className: "keyword", begin: /^ *[a-z]+\b/ },
    ],
  }));
  for (const code of document.querySelectorAll("code.language-faultline")) hljs.highlightBlock(code);

  for (const code of document.querySelectorAll("code.language-console")) {
    const commands = (code.textContent ?? "").match(/(?<=^\$ ).*/gm) ?? [];
    /** @param {ClipboardEvent} event */
    const copyCommands = (event) => {
      event.clipboardData?.setData("text/plain", commands.join("\n"));
      event.preventDefault();
    };
    // mdBook starts copying when the click has bubbled up.
    const button = code.parentElement?.querySelector(".clip-button");
    button?.addEventListener("click", () => document.addEventListener("copy", copyCommands, { once: true }));
  }
}

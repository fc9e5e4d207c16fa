// Adds a link to the page to the manual's toolbar, and highlights scenarios.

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
}

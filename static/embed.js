// The element `<faultline-run>`, for other people's pages: a sandboxed frame with the embedded page, which loads when it
// scrolls into view. See `docs/guides/embedding.md`. Faultline's own page never loads this file.
//
// It has to work under any content security policy that admits it and its frame. So it fetches nothing, parses no HTML,
// and constructs its style sheet. It is a classic script, because a module from another origin would need CORS.

(() => {
  const NAME = "faultline-run";
  if (customElements.get(NAME)) return;

  /** This file's address; empty if it is inline or part of a module. */
  const SCRIPT = document.currentScript instanceof HTMLScriptElement ? document.currentScript.src : "";

  /** The tab that “Open in Faultline” opens has to leave the sandbox, in which its forms could not be submitted. */
  const SANDBOX = "allow-scripts allow-same-origin allow-popups allow-popups-to-escape-sandbox allow-downloads";

  /** The parameters of a link that are only true of its own time. */
  const OF_THE_MOMENT = /^(t|e|d|k|wd|wk)=/;

  /**
   * On a phone, the figure is below the cluster and not beside it, so the default is taller.
   * @param {number} height In pixels; NaN for the default.
   */
  const styles = (height) => `
    :host { display: block; box-sizing: border-box; height: ${height || 480}px; overflow: auto; border: 1px solid #8886; border-radius: 6px; }
    @media (max-width: 600px) { :host { height: ${height || 700}px; } }
    :host([hidden]) { display: none; }
    iframe { display: block; width: 100%; height: 100%; border: 0; }
    a { display: grid; place-content: center; height: 100%; color: inherit; outline-offset: -4px; }
    p, p + slot { display: block; margin: 1em; }
    a + slot, iframe + slot { display: none; }
    @media print {
      :host { break-inside: avoid; }
      a { display: none; }
      a + slot { display: contents; }
    }`;

  /**
   * The URL for an address; throws unless it is http(s).
   * @param {string} address
   * @param {string} subject What the error calls the address.
   */
  function webUrl(address, subject) {
    const url = URL.canParse(address, document.baseURI) ? new URL(address, document.baseURI) : undefined;
    if (url?.protocol !== "http:" && url?.protocol !== "https:") throw new Error(`${subject} is not an http or https address.`);
    return url;
  }

  /**
   * The fragment of a link or a story address, without `#`. The rest of a link is ignored: it often names its author's machine.
   * @param {string} link
   */
  function fragmentOf(link) {
    if (/^[a-z][\w-]*(\/[\w-]*)?\/?(&|$)/i.test(link)) return link;
    const fragment = link.startsWith("#") ? link.slice(1) : webUrl(link, "The link").hash.slice(1);
    if (!fragment) throw new Error("Expected a story address, such as raft/split-brain, or a link with a scenario after its #.");
    return fragment;
  }

  /**
   * A text without the blank lines around it and the indentation of the HTML.
   * @param {string} text
   */
  function dedent(text) {
    const lines = text.replace(/^\s*\n/, "").trimEnd().split("\n");
    const indent = lines.reduce((least, line) => (line.trim() ? Math.min(least, line.search(/\S/)) : least), Infinity);
    return lines.map((line) => `${line.slice(indent)}\n`).join("");
  }

  /**
   * The fragment for a scenario, as in `src/simulator/scenario/link.rs`. The uncompressed form could not begin with a comment.
   * @param {string} scenario
   */
  async function pack(scenario) {
    const stream = new Blob([scenario]).stream().pipeThrough(new CompressionStream("deflate"));
    const bytes = new Uint8Array(await new Response(stream).arrayBuffer());
    const base64 = btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(""));
    return `1${base64.replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "")}z`;
  }

  /**
   * What an element shows, and the name that it has without a `label`.
   * @param {Element} element
   * @returns {Promise<{ fragment: string, name?: string }>}
   */
  async function sourceOf(element) {
    const link = element.querySelector("a[href*='#']");
    const source = element.getAttribute("src") || element.querySelector("pre")?.textContent || link?.getAttribute("href");
    const text = source || element.textContent;
    if (!text?.trim()) throw new Error("It needs a story address, a link or a scenario, in its src attribute or as its content.");
    if (/\S\s+\S/.test(text)) return { fragment: await pack(dedent(text)), name: /^\s*title +(.+)/m.exec(text)?.[1] };
    const fragment = fragmentOf(text.trim());
    const story = /^[a-z][\w/-]*(?=&|$)/i.exec(fragment)?.[0];
    return { fragment, name: element.querySelector("img")?.alt || link?.textContent?.trim() || story };
  }

  /**
   * The addresses of an element's run: on the full page, and on the embedded one.
   * @param {Element} element
   * @param {string} fragment
   */
  function addressesOf(element, fragment) {
    const page = element.getAttribute("page");
    if (!page && !SCRIPT.startsWith("http")) throw new Error("It needs the address of Faultline in its page attribute.");
    const url = webUrl(page || new URL("..", SCRIPT).href, "The page attribute");
    const at = element.getAttribute("at")?.trim();
    const [payload, ...given] = fragment.split("&");
    const parameters = given.filter((it) => it !== "embed=1" && !(at && OF_THE_MOMENT.test(it)));
    if (element.hasAttribute("present")) parameters.unshift("present=1");
    if (at) parameters.push(`t=${encodeURIComponent(at)}`);
    const address = (/** @type {string[]} */ ...flags) => new URL(`#${[payload, ...flags, ...parameters].join("&")}`, url).href;
    return { full: address(), embedded: address("embed=1") };
  }

  class FaultlineRun extends HTMLElement {
    static observedAttributes = ["src", "page", "at", "present", "label", "height"];

    #root = this.attachShadow({ mode: "open" });
    #sheet = new CSSStyleSheet();
    /**
     * A link until the element is in view, and then the frame; or an error message.
     * @type {HTMLElement}
     */
    #view = document.createElement("a");
    /** The address of the frame, which may not be loaded yet. */
    #address = "";
    #title = "";
    /** Counts the updates, so that a slow one cannot overwrite a later one. */
    #updates = 0;
    #viewport = new IntersectionObserver((entries) => entries.at(-1)?.isIntersecting && this.#load());

    constructor() {
      super();
      this.#root.adoptedStyleSheets = [this.#sheet];
      this.#root.append(this.#view, document.createElement("slot"));
      const content = { subtree: true, childList: true, characterData: true, attributeFilter: ["href", "alt"] };
      new MutationObserver(this.#update).observe(this, content);
    }

    connectedCallback() {
      this.#update();
    }

    disconnectedCallback() {
      this.#updates++;
      this.#viewport.disconnect();
      // A frame would load as soon as the element is inserted again, in view or not.
      this.#address = "";
      this.#show(document.createElement("a"));
    }

    attributeChangedCallback() {
      this.#update();
    }

    #update = async () => {
      if (!this.isConnected) return;
      const height = Number.parseFloat(/^\s*[\d.]+(px)?\s*$/.exec(this.getAttribute("height") ?? "")?.[0] ?? "");
      this.#sheet.replaceSync(styles(height));
      // The parser may not have reached the end of the content.
      if (document.readyState === "loading") return document.addEventListener("readystatechange", this.#update, { once: true });
      const update = ++this.#updates;
      try {
        const { fragment, name } = await sourceOf(this);
        if (update !== this.#updates) return;
        const { full, embedded } = addressesOf(this, fragment);
        this.#title = this.getAttribute("label")?.trim() || (name ? `Faultline run: ${name}` : "Faultline run");
        if (embedded !== this.#address) {
          this.#address = embedded;
          // The link lets the keyboard reach an element that is out of view.
          this.#show(Object.assign(document.createElement("a"), { href: full }));
          this.#viewport.observe(this);
        }
        this.#view[this.#view instanceof HTMLIFrameElement ? "title" : "textContent"] = this.#title;
      } catch (error) {
        if (update !== this.#updates) return;
        this.#address = "";
        this.#viewport.disconnect();
        const textContent = `This Faultline run cannot be shown. ${error instanceof Error ? error.message : error}`;
        this.#show(Object.assign(document.createElement("p"), { textContent }));
      }
    };

    /** Each address gets a new frame, since navigating the old one would add to the reader's history. */
    #load() {
      if (!this.#address || this.#view instanceof HTMLIFrameElement) return;
      this.#viewport.disconnect();
      const frame = document.createElement("iframe");
      frame.setAttribute("sandbox", SANDBOX);
      this.#show(Object.assign(frame, { title: this.#title, referrerPolicy: "no-referrer", src: this.#address }));
    }

    /**
     * Replaces the view. The new one gets the focus only if the old one had it.
     * @param {HTMLElement} view
     */
    #show(view) {
      const hadFocus = this.#root.activeElement === this.#view;
      this.#view.replaceWith(view);
      this.#view = view;
      if (hadFocus) view.focus({ preventScroll: true });
    }
  }

  customElements.define(NAME, FaultlineRun);
})();

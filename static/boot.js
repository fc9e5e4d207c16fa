// Starts the page: loads the module that Trunk has built, with the WebAssembly binary. If the page
// cannot start, or has stopped because of a panic, it shows a message. The exports of the module
// are at `window.faultline`, for tests and for the browser's console.
"use strict";

{
  const { js, wasm, parts, styles } = document.currentScript.dataset;
  const message = document.getElementById("boot-message");

  // An embedded page has another layout, in which the empty stage has to be measured.
  const embedded = /[&]embed=1/.test(location.hash);
  document.getElementById("starting").classList.toggle("embed", embedded);

  const say = (sentence) => {
    if (!message.hidden) return;
    message.textContent = sentence;
    message.hidden = false;
  };

  // Once a scenario is changed, its link is removed from the address, and the browser stores it.
  const kept = () => `${location.hash ? "The link in the address bar" : "This browser"} keeps your scenario.`;

  const isPanic = (error) =>
    typeof WebAssembly === "object" && error instanceof WebAssembly.RuntimeError;

  const stopped = (error) => {
    if (isPanic(error)) say(`Faultline has stopped on an error of its own: please reload. ${kept()}`);
  };

  window.addEventListener("error", (event) => stopped(event.error));
  window.addEventListener("unhandledrejection", (event) => stopped(event.reason));

  // What the user does before the page listens is repeated for it then. Characters other than Space are not, because
  // they may have been meant for a field that was not there yet.
  const missed = [];
  const early = new AbortController();
  const note = (event) => /^\S$/.test(event.key) || missed.push(event);
  for (const kind of ["keydown", "keyup", "hashchange"]) {
    window.addEventListener(kind, note, { signal: early.signal });
  }
  window.addEventListener("listening", () => {
    early.abort();
    for (const event of missed) window.dispatchEvent(event);
  });

  // How long the page has the processor and the network to itself before all of it is stored.
  const QUIET_MS = 1_000;

  // Stores the page, so that it works offline.
  // Embedded pages cache nothing. If the browser refuses, the next visit tries again.
  const keepForLater = async () => {
    if (!navigator.serviceWorker || window.top !== window || embedded) return;
    try {
      await navigator.serviceWorker.register(new URL("sw.js", document.baseURI));
      await navigator.serviceWorker.ready;
      document.documentElement.dataset.offline = "ready";
    } catch {
      // The page needs the network, as before.
    }
  };

  const add = (link) => document.head.append(Object.assign(document.createElement("link"), link));

  // The time in which the browser can draw the first picture, with nothing else to do.
  const FIRST_PICTURE_MS = 50;
  const RETRY_MS = 3_000;

  // The published page has the styles of later views in a file of their own.
  const addStyles = () => {
    const sentence = `Some styles could not be loaded: please check the connection, or reload. ${kept()}`;
    const onload = () => (message.hidden ||= message.textContent.startsWith("Some styles"));
    const onerror = ({ target }) => {
      target.remove();
      say(sentence);
      setTimeout(addStyles, RETRY_MS);
    };
    add({ rel: "stylesheet", href: styles, onload, onerror });
  };

  // The scenario in the address, as far as it can be read here.
  const scenario = async () => {
    const packed = /^#1([\w-]+)z/.exec(location.hash)?.[1];
    if (!packed) return decodeURIComponent(location.hash);
    const bytes = atob(packed.replaceAll("-", "+").replaceAll("_", "/"));
    const blob = new Blob([Uint8Array.from(bytes, (byte) => byte.charCodeAt(0))]);
    return new Response(blob.stream().pipeThrough(new DecompressionStream("deflate"))).text();
  };

  // Whether the page has something else to open than the opening scenario.
  const isReturning = () =>
    location.hash || Object.keys({ ...localStorage, ...sessionStorage }).some((key) => /^faultline\.(work|kept|tab)/.test(key));

  // Fetches parts of the program at the same time as its main file: at the first visit the pattern of
  // the opening scenario, later what opens links and saved scenarios, and the pattern that a link
  // names. Without this, they are fetched later.
  const preload = async (loaded) => {
    const load = (isNeeded) => {
      for (const href of parts.split(" ").filter((href) => isNeeded(href.match(/(\w+)-\w+\.wasm$/)[1]))) {
        add({ rel: "preload", as: "fetch", crossOrigin: "anonymous", href });
        loaded.then((module) => module.compilePart(href.split("/").pop())).catch(() => {});
      }
    };
    if (!isReturning()) return load((name) => name === "raft");
    load((name) => name === "opener" || name === "shared");
    const text = await scenario();
    load((name) => text.includes(`pattern ${name.replaceAll("_", "-")}`));
  };

  const start = async () => {
    if (typeof WebAssembly !== "object") {
      say("Faultline needs WebAssembly, which this browser does not have or does not allow.");
      return;
    }
    const [script, binary] = [js, wasm].map((file) => new URL(file, document.baseURI));
    // The program is compiled while it and the module arrive. If a host gives it another type than
    // browsers compile at once, the module loads it in its own way.
    const compiled = WebAssembly.compileStreaming(fetch(binary)).catch(() => binary);
    const loaded = import(script);
    preload(loaded).catch(() => {});
    try {
      const module = await loaded;
      await module.default({ module_or_path: await compiled });
      window.faultline = module;
      if (styles) setTimeout(addStyles, FIRST_PICTURE_MS);
      setTimeout(keepForLater, QUIET_MS);
    } catch (error) {
      stopped(error);
      say(`Faultline could not be loaded: please check the connection and reload. ${kept()}`);
      console.error(error);
    }
  };

  start();
}

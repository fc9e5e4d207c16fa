// Starts the page: loads the module that Trunk has built, with the WebAssembly binary. If the page
// cannot start, or has stopped because of a panic, it shows a message. The exports of the module
// are at `window.faultline`, for tests and for the browser's console. Begin to read at `start`, near
// the end; what precedes it handles crashes and preloads.
"use strict";

{
  const { js, wasm, parts, styles } = document.currentScript.dataset;
  const message = document.getElementById("boot-message");

  // A standalone file brings the program, and keeps no crash marks: it has no other scenario to open.
  const standalone = window.faultlineFile;

  // An embedded page has another layout, in which the empty stage has to be measured.
  const embedded = /[&](amp;)?embed=1/.test(location.hash);
  document.getElementById("starting").classList.toggle("embed", embedded);

  if (location.hash) document.querySelector("#starting .welcome").remove();

  const say = (sentence) => {
    if (!message.hidden) return;
    message.textContent = sentence;
    message.hidden = false;
  };

  // A scenario that is too large for a link is only stored by the browser.
  const kept = () => `${location.hash ? "The link in the address bar" : "This browser"} keeps your scenario.`;

  // While the page works, its scenario is in the storage, under a key that a timer removes again. If the tab hangs,
  // the key stays. The next start moves it to the scenarios that have crashed, where a panic puts it directly, and the
  // program saves these without running them (`src/page/core/storage/crashed.rs`).
  const WORKING = "faultline.busy.";
  const CRASHED = "faultline.crashed.";
  const MARKED_MS = 250;
  const HUNG_MS = 5_000;
  const tab = Math.random().toString(36).slice(2);

  // The scenario that the page shows, the one that it is computing, and the one in the storage; each as a file.
  let shown, current, marked;
  let unmarking;
  let hasCrashed = false;
  let hasLeft = false;

  // Stores a value, or removes it; false if the browser refuses. Embedded pages store nothing.
  const store = (key, value) => {
    try {
      if (embedded || standalone) return false;
      if (value) localStorage.setItem(key, value);
      else localStorage.removeItem(key);
      return true;
    } catch {
      return false;
    }
  };

  const unmark = () => {
    clearTimeout(unmarking);
    if (marked) store(WORKING + tab);
    marked = undefined;
  };

  const mark = () => {
    if (hasCrashed || hasLeft || current === marked) return;
    if (!marked) unmarking = setTimeout(unmark, MARKED_MS);
    marked = current;
    store(WORKING + tab, `${Date.now()}\n${marked}`);
  };

  // Browsers discard hidden tabs without notice, which is no crash.
  document.addEventListener("visibilitychange", unmark);
  window.addEventListener("pageshow", () => (hasLeft = false));
  window.addEventListener("pagehide", () => {
    hasLeft = true;
    unmark();
  });

  // Finds the tabs that have hung. The mark of a tab that is alive soon changes.
  const findHung = () => {
    const marks = Object.entries(embedded ? {} : localStorage).filter(([key]) => key.startsWith(WORKING));
    const watch = async ([key, value]) => {
      const deadline = Math.min(Number.parseInt(value), Date.now()) + HUNG_MS;
      while (localStorage.getItem(key) === value) {
        if (Date.now() < deadline) await new Promise((done) => setTimeout(done, 50));
        else return store(key) && store(key.replace(WORKING, CRASHED), value.slice(value.indexOf("\n") + 1));
      }
    };
    return Promise.all(marks.map(watch));
  };

  const crash = (reason) => {
    if (hasCrashed) return;
    hasCrashed = true;
    unmark();
    const file = current;
    const isSaved = file && store(CRASHED + tab, file);
    document.body.append(document.getElementById("crash-template").content);
    const part = (name) => document.getElementById(`crash-${name}`);
    const [copy, download, proceed, scenario] = ["copy", "download", "continue", "scenario"].map(part);
    let advice = "Continue reloads the page.";
    if (isSaved) advice = "Your scenario is saved in this browser. Continue reloads the page without running it again.";
    else if (file) advice = "Your scenario is not saved here: copy or download it to keep it.";
    part("text").textContent = `This is a bug in Faultline; please report it. ${advice}`;
    part("reason").textContent = reason;
    scenario.value = file ?? "";
    if (!file) for (const element of [scenario, copy, download]) element.remove();
    // An embedded page has nothing else to show.
    if (embedded) proceed.remove();
    copy.onclick = async () => {
      scenario.select();
      try {
        await navigator.clipboard.writeText(file);
        copy.textContent = "Copied";
      } catch {
        copy.textContent = "Copy the selected text";
      }
    };
    download.onclick = () => {
      const href = `data:text/plain;charset=utf-8,${encodeURIComponent(file)}`;
      Object.assign(document.createElement("a"), { href, download: "crash.faultline" }).click();
    };
    proceed.onclick = () => {
      try {
        // Nothing tells the next start to pass over the scenario, so it must not find it.
        if (!isSaved) history.replaceState(null, "", location.pathname + location.search);
        if (!isSaved) sessionStorage.removeItem("faultline.tab");
      } finally {
        location.reload();
      }
    };
    // The page behind the dialog no longer responds, so it gets no events, and the dialog stays open.
    for (const kind of ["keydown", "keyup", "beforeunload"]) {
      window.addEventListener(kind, (event) => event.stopImmediatePropagation(), true);
    }
    const dialog = document.getElementById("crash");
    dialog.onclose = () => dialog.showModal();
    dialog.showModal();
  };

  // What the program reports: see `src/page/dom/crash_guard.rs`.
  window.faultlineGuard = {
    showing(file) {
      shown = current = file;
      if (marked) mark();
    },
    trying(file) {
      current = file;
      mark();
    },
    working() {
      current = shown ?? current;
      if (!marked && !document.hidden) mark();
    },
    panicked: crash,
  };

  // A trap, or a stack that has overflowed in the program.
  const isPanic = (error) =>
    typeof WebAssembly === "object" &&
    (error instanceof WebAssembly.RuntimeError ||
      (/^(Range|Internal)Error$/.test(error?.name) && /wasm-function/.test(error.stack)));

  const stopped = (error) => {
    if (isPanic(error)) crash(error.message);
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
    if (!navigator.serviceWorker || window.top !== window || embedded || standalone) return;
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
    const story = /^#([\w-]+)(\/|&|$)/.exec(location.hash)?.[1];
    if (story && !/^\d/.test(story)) return `pattern ${story}`;
    const packed = /^#1([\w-]+)z/.exec(location.hash)?.[1];
    if (!packed) return decodeURIComponent(location.hash);
    const bytes = atob(packed.replaceAll("-", "+").replaceAll("_", "/"));
    const blob = new Blob([Uint8Array.from(bytes, (byte) => byte.charCodeAt(0))]);
    // Firefox reports a damaged link on the console if a Response reads it.
    const reader = blob.stream().pipeThrough(new DecompressionStream("deflate")).pipeThrough(new TextDecoderStream()).getReader();
    let text = "";
    for (let part = await reader.read(); !part.done; part = await reader.read()) text += part.value;
    return text;
  };

  // Whether the page has something else to open than the opening scenario.
  const isReturning = () =>
    location.hash || Object.keys({ ...localStorage, ...sessionStorage }).some((key) => /^faultline\.(work|kept|tab|crashed|busy)/.test(key));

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
    load((name) => ["drag", "shared", "opener"].includes(name));
    const text = await scenario();
    load((name) => text.includes(`pattern ${name.replaceAll("_", "-")}`));
  };

  const start = async () => {
    if (typeof WebAssembly !== "object") {
      say("Faultline needs WebAssembly, which this browser does not have or does not allow.");
      return;
    }
    const [script, binary] = [js, wasm].map((file) => file && new URL(file, document.baseURI));
    // The program is compiled while it and the module arrive. If a host gives it another type than
    // browsers compile at once, the module loads it in its own way.
    const compiled = standalone?.binary ?? WebAssembly.compileStreaming(fetch(binary)).catch(() => binary);
    const loaded = standalone?.program ?? import(script);
    if (parts) preload(loaded).catch(() => {});
    const hung = Promise.resolve().then(findHung).catch(() => {});
    try {
      const module = await loaded;
      await hung;
      await module.default({ module_or_path: await compiled });
      window.faultline = module;
      if (styles) setTimeout(addStyles, FIRST_PICTURE_MS);
      setTimeout(keepForLater, QUIET_MS);
    } catch (error) {
      stopped(error);
      if (!hasCrashed) say(`Faultline could not be loaded: please check the connection and reload. ${kept()}`);
      console.error(error);
    }
  };

  start();
}

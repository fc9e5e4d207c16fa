// Drives WebKitGTK through W3C WebDriver, because Playwright only drives its own patched build. It needs an X display.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

/** For each command and each wait. The driver can hang. */
const TIMEOUT_MS = 180_000;

/**
 * Polls until a value is truthy, and returns it.
 * @template T
 * @param {string} what
 * @param {() => Promise<T>} read
 */
async function poll(what, read) {
  for (const deadline = Date.now() + TIMEOUT_MS; Date.now() < deadline; await sleep(200)) {
    const value = await read();
    if (value) return value;
  }
  throw new Error(`Timed out waiting for ${what}`);
}

/**
 * @param {string} method
 * @param {string} url
 * @param {object} [body]
 */
async function request(method, url, body) {
  const response = await fetch(url, { method, body: JSON.stringify(body), signal: AbortSignal.timeout(TIMEOUT_MS) });
  const { value } = await response.json();
  if (!response.ok) throw new Error(`${url}: ${value.error}: ${value.message}`);
  return value;
}

async function freePort() {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address();
  await once(server.close(), "close");
  return port;
}

/**
 * Starts a browser with an empty profile, and ends it afterwards.
 * @param {(tab: Tab) => Promise<void>} use
 */
export async function withWebKit(use) {
  const home = await mkdtemp(join(tmpdir(), "faultline-webkit-"));
  const port = await freePort();
  const root = `http://127.0.0.1:${port}`;
  // A virtual display has neither a GPU nor an accessibility bus.
  const env = { ...process.env, HOME: home, WEBKIT_DISABLE_COMPOSITING_MODE: "1", NO_AT_BRIDGE: "1" };
  const driver = spawn("WebKitWebDriver", [`--port=${port}`], { env, stdio: "ignore" });
  try {
    await once(driver, "spawn");
    await poll("the driver", () => request("GET", `${root}/status`).catch(() => null));
    const alwaysMatch = {
      timeouts: { script: TIMEOUT_MS },
      "webkitgtk:browserOptions": { args: ["--automation", "--geometry=1440x900"] },
    };
    const { sessionId } = await request("POST", `${root}/session`, { capabilities: { alwaysMatch } });
    const session = `${root}/session/${sessionId}`;
    await use(new Tab(session)).finally(() => request("DELETE", session));
  } finally {
    driver.kill();
    await rm(home, { recursive: true, force: true, maxRetries: 5 });
  }
}

export class Tab {
  /** @param {string} session Its URL. */
  constructor(session) {
    this.session = session;
  }

  /** @param {string} address It is loaded even if only its fragment is new. */
  async load(address) {
    for (const url of ["about:blank", address]) await request("POST", `${this.session}/url`, { url });
  }

  /**
   * @param {Function} inPage
   * @param {...unknown} args
   */
  evaluate(inPage, ...args) {
    return request("POST", `${this.session}/execute/sync`, { script: `return (${inPage})(...arguments)`, args });
  }

  /**
   * Waits until an element is shown and has stopped moving, and returns its centre.
   * @param {string} selector
   * @param {string} text Part of its content.
   * @returns {Promise<{ x: number, y: number }>}
   */
  find(selector, text = "") {
    const centre = (selector, text) => {
      const matches = [...document.querySelectorAll(selector)].filter((element) => element.textContent.includes(text));
      const box = matches.map((element) => element.getBoundingClientRect()).find(({ width, height }) => width + height > 0);
      return box && { x: Math.round(box.x + box.width / 2), y: Math.round(box.y + box.height / 2) };
    };
    let previous;
    return poll(`${selector} ${text}`, async () => {
      const point = await this.evaluate(centre, selector, text);
      const isStill = point?.x === previous?.x && point?.y === previous?.y;
      previous = point;
      return isStill && point;
    });
  }

  /**
   * @param {string} selector
   * @param {string} [text]
   */
  async click(selector, text) {
    await this.drag(await this.find(selector, text));
  }

  /** @param {...{ x: number, y: number }} path The mouse is pressed at the first point, and released at the last. */
  async drag(...path) {
    const [first, ...rest] = path.map((point) => ({ type: "pointerMove", ...point }));
    const actions = [first, { type: "pointerDown", button: 0 }, ...rest, { type: "pointerUp", button: 0 }];
    await request("POST", `${this.session}/actions`, { actions: [{ type: "pointer", id: "mouse", actions }] });
  }
}

// The manual's screenshots and its animation. With UPDATE_GOLDEN they are written to `docs/pictures`.
//
// Pixels depend on a machine's fonts, so they are not compared. Instead, `pictures/NAME.txt` records the
// headings and controls on each screen, and a picture is outdated when the page has others.

import { readFile, writeFile } from "node:fs/promises";
import { expect } from "./fixtures.mjs";

const IS_UPDATING = "UPDATE_GOLDEN" in process.env;

/** A palette makes the files about a third as large. */
const COLOURS = 256;

/** Most cards and listings of the gallery are out of sight. Notices, offers and the results of a review come and go in their own time. */
const IGNORED = "li.card, .listings, .banners, .offer, .traffic, .flow-foot, [data-status]";

/** The distinct labels of the headings and controls, without the numbers, which depend on the moment. */
async function labels(page) {
  const labelled = page.locator(`:is(h1, h2, h3, button):not(:is(${IGNORED}) *)`).filter({ visible: true });
  const texts = await labelled.evaluateAll((all) => all.map((element) => {
    const shown = element.cloneNode(true);
    for (const hidden of shown.querySelectorAll(".visually-hidden")) hidden.remove();
    return shown.textContent;
  }));
  const plain = texts.map((text) => text.replace(/\d[\d.,]*/g, "#").replace(/\s+/g, " ").trim());
  return `${[...new Set(plain)].filter(Boolean).sort().join("\n")}\n`;
}

/** The frames of a PNG file, which is animated if there are several. */
export class Film {
  frames = [];

  constructor(page) {
    this.page = page;
  }

  /** Adds the screen as a frame that lasts this long. */
  async shoot(milliseconds) {
    if (IS_UPDATING) this.frames.push({ png: await this.page.screenshot({ animations: "disabled" }), milliseconds });
  }

  /** Writes the picture, or checks that it is current. */
  async finish(name) {
    const record = new URL(`pictures/${name}.txt`, import.meta.url);
    if (!IS_UPDATING) {
      const advice = `${name}.png is current; if not, run \`cargo xtask manual\``;
      await expect.poll(() => labels(this.page), advice).toBe(await readFile(record, "utf8"));
      return;
    }

    await writeFile(record, await labels(this.page));
    const { default: UPNG } = await import("upng-js");
    const { width, height } = this.page.viewportSize();
    const pixels = this.frames.map((frame) => UPNG.toRGBA8(UPNG.decode(frame.png))[0]);
    const delays = this.frames.map((frame) => frame.milliseconds);
    const file = new URL(`../../docs/pictures/${name}.png`, import.meta.url);
    await writeFile(file, Buffer.from(UPNG.encode(pixels, width, height, COLOURS, delays)));
  }
}

/** Writes or checks a screenshot. */
export async function picture(page, name) {
  await page.mouse.move(0, 0);
  // A check polls the labels instead, since the network does not always become idle while a review restarts.
  if (IS_UPDATING) await page.waitForLoadState("networkidle");
  // The offer comes from a worker.
  if (IS_UPDATING && (await page.locator(".offer").count())) await expect.poll(() => page.workers().length).toBe(0);
  const film = new Film(page);
  await film.shoot(0);
  await film.finish(name);
}

/** Draws the mouse pointer, which screenshots lack. */
export function showPointer(page) {
  return page.evaluate(() => {
    const pointer = document.body.appendChild(document.createElement("div"));
    Object.assign(pointer.style, {
      position: "fixed",
      zIndex: 1000,
      width: "20px",
      height: "30px",
      background: "black",
      clipPath: "polygon(0 0, 100% 62%, 58% 64%, 80% 94%, 62% 100%, 40% 69%, 0 88%)",
      pointerEvents: "none",
    });
    const follow = (event) => Object.assign(pointer.style, { left: `${event.clientX}px`, top: `${event.clientY}px` });
    addEventListener("pointermove", follow, true);
  });
}

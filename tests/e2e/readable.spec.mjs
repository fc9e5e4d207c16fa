// The stage can be read: no text is too small, leaves the stage, or covers another.

import { test, expect, open } from "./fixtures.mjs";
import { written } from "./page.mjs";
import { stories } from "./scenarios.mjs";

test.use({ unfolded: true });

/** In pixels. A design has 12 too, unless it must be scaled down to be wholly in view, as the largest ones are on the small stage. */
const SMALLEST = { cluster: 12, design: 9 };

/** The first story of each pattern, with the time of its last note. */
async function firstStories() {
  const first = new Map();
  for (const text of await stories()) {
    const [, pattern] = /^pattern (\S+)/m.exec(text);
    const [, at] = [...text.matchAll(/^at (\S+) +note/gm)].at(-1);
    if (!first.has(pattern)) first.set(pattern, { text, at });
  }
  return first;
}

/** What is wrong with the texts on the stage. */
function unreadable(smallest) {
  const stage = document.querySelector("#stage");
  const whole = stage.getBoundingClientRect();
  const visible = [...stage.querySelectorAll("text")].filter((it) => it.textContent.trim() && it.getClientRects().length > 0);
  const texts = visible.map((it) => {
    const { a, d, e, f } = it.getScreenCTM();
    const { x, y, width, height } = it.getBBox();
    // Letters take the middle of their line.
    const [top, bottom] = [y + 0.2 * height, y + 0.8 * height];
    const size = Number.parseFloat(getComputedStyle(it).fontSize) * d;
    return { words: it.textContent, inDiagram: !!it.closest(".architecture"), size, left: a * x + e, right: a * (x + width) + e, top: d * top + f, bottom: d * bottom + f };
  });
  const outside = (it) => it.left < whole.left || it.right > whole.right || it.top < whole.top || it.bottom > whole.bottom;
  const covers = (a, b) =>
    Math.min(a.right, b.right) - Math.max(a.left, b.left) > 1 && Math.min(a.bottom, b.bottom) - Math.max(a.top, b.top) > 1;
  // In a diagram, a number on the corner of a card lies above the end of an edge's label.
  const isBadgeOnLabel = (label, badge) => label.inDiagram && /^\d$/.test(badge.words);
  return [
    texts.length > 0 ? [] : "there is no text",
    texts.filter((it) => it.size < smallest - 0.01).map((it) => `${it.words}: ${it.size} px`),
    texts.filter(outside).map((it) => `${it.words}: outside`),
    texts.flatMap((a, nth) => texts.slice(nth + 1).filter((b) => covers(a, b) && !isBadgeOnLabel(a, b)).map((b) => `${a.words} covers ${b.words}`)),
  ].flat();
}

/** Opens each story at its last note, and checks its texts. */
async function expectReadable(page, chosen) {
  for (const [pattern, { text, at }] of chosen) {
    await page.goto("about:blank");
    await open(page, `${written(text)}&t=${at}`);
    const isDesign = (await page.locator("#stage [data-block]").count()) > 0;
    expect.soft(await page.evaluate(unreadable, isDesign ? SMALLEST.design : SMALLEST.cluster), pattern).toEqual([]);
  }
}

for (const [width, height] of [[1440, 900], [1024, 768]]) {
  test.describe(`${width} × ${height}`, () => {
    test.use({ viewport: { width, height } });

    test("every text on the stage can be read, in a story of each pattern", { tag: "@soak" }, async ({ page }) => {
      test.slow();
      await expectReadable(page, await firstStories());
    });
  });
}

test("every text on a small stage can be read, in a story of every tenth pattern", async ({ page }) => {
  await page.setViewportSize({ width: 1024, height: 768 });
  await expectReadable(page, [...(await firstStories())].filter((_, index) => index % 10 === 0));
});

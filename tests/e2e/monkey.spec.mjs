// Half an hour of a run at ten times its speed, while somebody does whatever comes to their mind: the
// page goes on, does not grow, and returns to where it began by undoing everything.
//
// What is done follows from MONKEY_SEED, which a failure names. MONKEY_SECONDS changes the duration.

import { test, expect, open } from "./fixtures.mjs";
import { moment, RAFT, seek, written } from "./page.mjs";

test.use({ unfolded: true });

const { MONKEY_SEED = String(Date.now() % 1e6), MONKEY_SECONDS = "180" } = process.env;

/** The keys that act on the run, its scenario and the view of it. */
const KEYS = [" ", ".", ",", "n", "p", "Home", "d", "[", "]", "]", "x", "+", "-", "0", "h", "w", "Escape", "Control+z", "Control+Shift+Z"];

/** Numbers from 0 to 1 that follow from a seed. */
function* numbers(seed) {
  for (let state = seed; ; ) {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    yield state / 2 ** 32;
  }
}

test("the page withstands everything that a seed does to it", { tag: "@soak" }, async ({ page }) => {
  const seconds = Number(MONKEY_SECONDS);
  // Undoing the gestures can take as long as making them.
  test.setTimeout((2 * seconds + 60) * 1_000);
  test.info().annotations.push({ type: "measured", description: `MONKEY_SEED=${MONKEY_SEED}` });
  const end = Date.now() + seconds * 1_000;
  await withstands(page, Number(MONKEY_SEED), () => Date.now() < end);
});

test("the page withstands a hundred random gestures", ({ page }) => withstands(page, 1, (step) => step <= 100));

/** Makes the gestures of a seed while `continues` holds for their number, then undoes them. */
async function withstands(page, seed, continues) {
  const drawn = numbers(seed);
  const draw = (below) => Math.floor(drawn.next().value * below);
  const pick = (list) => list[draw(list.length)];

  await open(page, written(RAFT));
  await seek(page, 1);
  const before = await moment(page);
  const stage = await page.locator("#stage").boundingBox();
  const point = () => [stage.x + draw(stage.width), stage.y + draw(stage.height)];
  const acts = [
    () => page.keyboard.press(pick(KEYS)),
    () => page.mouse.click(...point()),
    async () => {
      await page.mouse.move(...point());
      await page.mouse.down();
      await page.mouse.move(...point(), { steps: 3 });
      await page.mouse.up();
    },
    async () => {
      const nodes = await page.locator("#stage [data-node] .body").all();
      const box = await pick(nodes)?.boundingBox();
      if (!box) return;
      // A zoomed stage has nodes outside the window.
      const [x, y, { width, height }] = [box.x + box.width / 2, box.y + box.height / 2, page.viewportSize()];
      if (x >= 0 && y >= 0 && x < width && y < height) await page.mouse.click(x, y);
    },
    // A button of the open menu.
    () => page.evaluate((share) => {
      const buttons = [...document.querySelectorAll(".box button:enabled")];
      buttons[Math.floor(share * buttons.length)]?.click();
    }, drawn.next().value),
  ];
  const most = { elements: 0, wasm: 0, heap: 0 };
  for (let step = 0; continues(step); step += 1) {
    await pick(acts)();
    if (step % 50) continue;
    await expect(page.locator("#boot-message")).toBeHidden();
    const now = await page.evaluate(async () => ({
      elements: document.querySelectorAll("*").length,
      wasm: (await window.faultline.default()).memory.buffer.byteLength / 2 ** 20,
      heap: (performance.memory?.usedJSHeapSize ?? 0) / 2 ** 20,
    }));
    for (const [what, value] of Object.entries(now)) most[what] = Math.max(most[what], Math.round(value));
  }
  test.info().annotations.push({ type: "measured", description: `at most ${JSON.stringify(most)} MiB` });
  expect(most.elements).toBeLessThan(5_000);
  expect(most.wasm).toBeLessThan(256);
  expect(most.heap).toBeLessThan(128);

  for (let times = 0; times < 4; times += 1) await page.keyboard.press("Escape");
  const undo = page.getByRole("button", { name: /^Undo/ });
  while (await undo.isEnabled()) await page.keyboard.press("Control+z");
  await page.keyboard.press("Home");
  await seek(page, 1);
  // Clicks on the timeline are not exact to the microsecond.
  const digest = (until) => page.evaluate((text) => window.faultline.digest(text), RAFT.replace("3s", `${until}us`));
  const { now, digest: after } = await moment(page);
  expect(after).toBe(await digest(now));
  expect(before.digest).toBe(await digest(before.now));
}

// The texts of the stage: the kinds of messages below it, and the label of a partition line.

import { test, expect, open } from "./fixtures.mjs";
import { written } from "./page.mjs";

test.use({ unfolded: true });

/** No message is lost, and clients make no requests. */
const QUIET = "faultline 1\npattern raft nodes=3 clients=0\nseed 1\nuntil 2s\n";

const kinds = (page) => page.getByRole("list", { name: "Kinds of messages" }).locator("li");
const stage = (page) => page.locator("#stage").boundingBox();

test("the legend lists the kinds of messages of the run, in one line with a fixed position", async ({ page }) => {
  await open(page, `${written(QUIET)}&t=0s`);
  const before = await kinds(page).allTextContents();
  expect(before.map((it) => it.trim())).toEqual(["RequestVote", "VoteGranted", "Heartbeat", "HeartbeatResponse"]);
  const room = await stage(page);
  const tops = await kinds(page).evaluateAll((list) => list.map((it) => it.getBoundingClientRect().top));
  expect(new Set(tops).size).toBe(1);
  // When a node fails, its messages are lost, and new kinds appear.
  await page.locator('[data-node="n0"]').focus();
  await page.keyboard.press("Enter");
  await page.getByRole("button", { name: "Crash" }).click();
  await expect(kinds(page).last()).toHaveText("lost");
  expect(await stage(page)).toEqual(room);
  await page.keyboard.press("Control+z");
  await expect(kinds(page)).toHaveText(before);
  expect(await stage(page)).toEqual(room);
});

test("the label of a partition line only offers to heal it if this is possible", async ({ page }) => {
  const parted = written("faultline 1\npattern raft\nseed 1\nat 0.4s partition n0 n1 | n2 n3 n4\nat 1s note - Two sides\nuntil 2s\n");
  await open(page, `${parted}&t=1s`);
  const label = page.locator(".fault-pill");
  await expect(label.locator("text")).toHaveText("heal");
  await expect(label).toHaveAttribute("role", "button");
  // From the title directly to the note.
  for (const key of ["Shift+P", "ArrowRight", "ArrowRight"]) await page.keyboard.press(key);
  await expect(label.locator("text")).toHaveText("since 0.400 s");
  await expect(label).not.toHaveAttribute("role", "button");
  await open(page, `${parted}&t=1s&embed=1`);
  await expect(label.locator("text")).toHaveText("since 0.400 s");
});

for (const width of [1440, 1024, 390]) {
  test(`the buttons of the timeline are in line with their neighbours, ${width} wide`, async ({ page }) => {
    await page.setViewportSize({ width, height: 844 });
    await open(page, "");
    const middles = async (selector) =>
      page.locator(selector).evaluateAll((list) => list.map((it) => {
        const { top, height } = it.getBoundingClientRect();
        return top + height / 2;
      }));
    const row = await middles(".strip-tools button");
    // On a narrow page, they have their own row.
    const all = width > 760 ? [...row, ...(await middles(".transport > button, .transport > output"))] : row;
    expect(Math.max(...all) - Math.min(...all)).toBeLessThan(1);
  });
}

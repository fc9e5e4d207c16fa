// Properties, their violations, and the events that caused them.

import { test, expect, open } from "./fixtures.mjs";
import { moment, runUntil, written } from "./page.mjs";

test.use({ unfolded: true });

/** A server that forgets its vote: two leaders in one term. */
const FORGETFUL = `faultline 1
pattern raft nodes=3 clients=0 election_timeout=5..6s
without durable-vote
seed 3
at 0.1s cut n0-n2
at 0.1s input n0 timeout
at 0.3s cut n0-n1
at 0.4s crash n1
at 0.5s restart n1
at 0.6s input n2 timeout
until 1s
`;

test("a violated property leads to its time, and to the events that caused it", { tag: "@main" }, async ({ page }) => {
  await open(page, written(FORGETFUL));
  await runUntil(page, "anything is broken");
  const broken = page.locator('[data-standing="violated"]').first();
  await expect(broken).toContainText("Election Safety: at most one leader per term");
  // The stage tells it too: with a sentence, and with a sign on each of the two leaders.
  const sentence = page.locator(".verdict.violated");
  await expect(sentence).toContainText(/Two leaders were elected in the same term\. “Election Safety” violated at /);
  await expect(page.locator("#stage .sign.violated")).toHaveCount(2);
  const { now } = await moment(page);
  // To the time at which the first of the two was elected.
  const blames = broken.getByRole("list", { name: "Causes" }).getByRole("button");
  await blames.first().focus();
  await page.keyboard.press("Enter");
  await expect.poll(async () => (await moment(page)).now).toBeLessThan(now);
  await expect(broken).toHaveCount(0);
  await expect(sentence).toHaveCount(0);
  // Back to the violation with the property itself.
  await page.locator("#timeline").focus();
  await page.keyboard.press("End");
  await broken.locator("button.property").click();
  await expect.poll(async () => (await moment(page)).now).toBe(now);
});

test("a loss that the settings allow is counted above the properties", async ({ page }) => {
  await open(page, written(`faultline 1
pattern kafka acks=0 consumers=0 every=0ms
at 0.5s input p0 send
at 0.9s cut p0>b0
at 1s input p0 send
at 1.5s heal
until 10s
`));
  await page.locator("#stage").focus();
  await page.keyboard.press("End");
  await expect(page.getByRole("group", { name: "What clients saw" })).toContainText("1 acknowledged record lost, as acks=0 allows");
});

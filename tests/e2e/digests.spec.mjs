// The same scenario gives the same run natively and in the browser, event by event. The whole
// project depends on this.

import { test, expect, open } from "./fixtures.mjs";
import { digestsNatively, stories, troubled } from "./scenarios.mjs";

const RUNS = 500;

test(`${RUNS} runs with faults have the same digests natively and in the browser`, async ({
  page,
}) => {
  const scenarios = Array.from({ length: RUNS }, (_, number) => troubled(number));
  const native = digestsNatively(scenarios);

  await open(page);
  const started = Date.now();
  const browser = await page.evaluate(
    (texts) => Promise.all(texts.map((text) => window.faultline.digest(text))),
    scenarios,
  );
  const description = `${RUNS} runs of 5 s in ${Date.now() - started} ms in the browser`;
  test.info().annotations.push({ type: "measured", description });

  expect(browser).toEqual(native);
  // If all digests were the same, the comparison would prove nothing.
  expect(new Set(native).size).toBe(RUNS);
});

test("every story of every pattern has the same digest, with other seeds too", async ({
  page,
}) => {
  const told = await stories();
  const seeded = (seed) => told.map((story) => story.replace(/^seed .*$/m, `seed ${seed}`));
  const scenarios = [...told, ...seeded("first"), ...seeded("second")];
  const native = digestsNatively(scenarios);

  await open(page);
  const digests = (texts) => Promise.all(texts.map((text) => window.faultline.digest(text)));
  expect(await page.evaluate(digests, scenarios)).toEqual(native);
  expect(told.length, "stories of fourteen patterns or more").toBeGreaterThan(56);
  // All stories differ, and most of them contain randomness.
  expect(new Set(native).size).toBeGreaterThan(2 * told.length);
});

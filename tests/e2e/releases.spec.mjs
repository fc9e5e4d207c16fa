// A link that another engine has made says from when its run differs, flags its later notes, and
// offers the release that made it, if the site has that release.

import { test, expect, open, running } from "./fixtures.mjs";
import { addNote, show, written } from "./page.mjs";

const STORY =
  "faultline 1\ntitle A story\npattern raft\nseed 1\nat 1s note - Early\nat 3s note - Late\nuntil 4s\n";

/** The same story, with a run that differs from 2.5 s on. */
const OTHER_RUN = STORY.replace("until", "at 2.5s crash n0\nuntil");

const RELEASES = [
  { version: "0.0.2", engine: 1 },
  { version: "0.0.1", engine: 1 },
];

const banner = (page) => page.locator(".banner").filter({ hasText: "made with engine 1," });
const offer = (page) => page.getByRole("link", { name: /^Open in Faultline/ });

/** A link to the story at 3 s, as engine 1 would make it if it gave the story the run of `run`. */
async function linkOfEngineOne(page, run) {
  await open(page, `${written(run)}&t=3s`);
  await page.locator("#share").click();
  const shared = await page.locator("#link").inputValue();
  expect(shared).toMatch(/&k=\d+-0\.2s-[0-9a-f]{60}z&t=3s&e=\d+&d=/);
  await page.goto("about:blank");
  const parameters = shared.slice(shared.indexOf("&k="));
  return written(STORY) + parameters.replace(/&k=\d+/, "&k=1").replace(/&e=\d+/, "&e=1");
}

/** Answers requests for the list of releases, and returns their addresses as they come. */
async function serveList(page, response) {
  const requested = [];
  await page.route("**/releases.json", (route) => {
    requested.push(route.request().url());
    return route.fulfill(response);
  });
  return requested;
}

/** Serves the built page under the paths of releases as well. */
async function serveReleases(page) {
  const folder = /\/(v|engine)\/[\d.]+\//;
  await page.route(folder, async (route) => {
    const response = await route.fetch({ url: route.request().url().replace(folder, "/") });
    await route.fulfill({ response });
  });
}

test("a link says from when its run differs, and flags the notes after that", async ({ page, host }) => {
  const requested = await serveList(page, { json: RELEASES });
  const link = await linkOfEngineOne(page, OTHER_RUN);
  await open(page, link);
  await expect(banner(page)).toContainText("the same until 2.4s and diverges by 2.6s");
  await expect(banner(page)).toHaveAttribute("role", "alert");
  await expect(offer(page)).toHaveText("Open in Faultline 0.0.2");
  await expect(offer(page)).toHaveAttribute("href", `${host.url}engine/1/#${link}`);
  expect(requested).toEqual([`${host.url}releases.json`]);

  await expect(page.locator(".sender-note.outdated")).toContainText(/May no longer be true: Late/);
  await show(page, "Faults");
  await expect(page.locator(".notes .words")).toHaveText(["Early", "May no longer be true: Late"]);
});

test.describe("on a site without releases", () => {
  // The browser reports the missing file on its console.
  test.use({ tolerant: true });

  test("the engine is named, and no release is offered", async ({ page }) => {
    await serveList(page, { status: 404, body: "There is no such file." });
    const link = await linkOfEngineOne(page, OTHER_RUN);
    const answered = page.waitForResponse("**/releases.json");
    await open(page, link);
    await answered;
    await show(page, "Faults");
    await expect(page.locator(".notes .outdated")).toHaveCount(1);
    await expect(banner(page)).toBeVisible();
    await expect(offer(page)).toHaveCount(0);
  });
});

test("one release leads to another, which leaves newer work alone", { tag: "@chromium" }, async ({ page, host }) => {
  const newer = '{"faultline_saved":99,"edited_ms":99999999999999,"panes":{"grid":[]}}';
  const requested = await serveList(page, { json: RELEASES });
  await serveReleases(page);
  const link = await linkOfEngineOne(page, OTHER_RUN);
  await page.goto(`./v/0.9.0/#${link}`);
  await running(page);
  await page.evaluate((value) => localStorage.setItem("faultline.work.9-9", value), newer);

  await offer(page).click();
  await page.waitForURL((url) => url.href === `${host.url}engine/1/#${link}`);
  await running(page);
  await expect(page.getByLabel("Title")).toHaveValue("A story");
  expect(new Set(requested)).toEqual(new Set([`${host.url}releases.json`]));

  await addNote(page, "Mine");
  const stored = () => page.evaluate(() => ({ ...localStorage }));
  const saved = async () => Object.entries(await stored()).filter(([key]) => key.startsWith("faultline.work."));
  await expect.poll(async () => (await saved()).some(([, value]) => value.includes("Mine"))).toBe(true);
  expect((await stored())["faultline.work.9-9"]).toBe(newer);
  // Without the routes, a part that the page still fetches would be missing.
  await page.goto("about:blank");
  await page.unrouteAll({ behavior: "ignoreErrors" });
});

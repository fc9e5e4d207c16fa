// A run travels as one HTML file to a browser that has no server and no saved work, and comes back.

import { spawnSync } from "node:child_process";
import { mkdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { downloaded, interceptDownloads } from "./downloads.mjs";
import { test as base, expect, open, running } from "./fixtures.mjs";
import { actions, addNote, choose, drag, middle, moment, RAFT, seek, turnTo, written } from "./page.mjs";
import { CHECKOUT } from "./scenarios.mjs";
import { DIST } from "./server.mjs";

const { FAULTLINE = join(DIST, "../target/debug/faultline") } = process.env;

const DESIGN = `faultline 3
title Payments
pattern design
load users every 200ms
  do api.order
service api
  on order: pay.charge
service pay
  on charge: fact charged; work 10ms
edge users -> api timeout=2s
edge api -> pay timeout=100ms retries=1
promise charged at most once
at 1s input pay latency 150ms
until 3s
`;

const MARKUP = `</title></script><img id=bad src=x> "&amp;" <!--`;

const test = base.extend({
  /** Opens a file in a fresh profile. The test fails if it reports an error or requests anything. */
  receive: async ({ browser, browserName }, use) => {
    const contexts = [];
    const complaints = [];
    await use(async (file, options = {}) => {
      const context = await browser.newContext(options);
      contexts.push(context);
      if (browserName === "firefox") await context.addInitScript(interceptDownloads);
      const address = pathToFileURL(file).href;
      context.on("console", (message) => message.type() === "error" && complaints.push(message.text()));
      context.on("weberror", (error) => complaints.push(error.error().message));
      context.on("request", (request) => {
        const isOwn = [address, "blob:", "data:"].some((start) => request.url().startsWith(start));
        if (!isOwn) complaints.push(request.url());
      });
      const page = await context.newPage();
      await page.goto(address);
      return page;
    });
    await Promise.all(contexts.map((context) => context.close()));
    expect(complaints).toEqual([]);
  },
});

test.use({ unfolded: true });

function faultline(args, input) {
  const { outputDir: cwd } = test.info();
  mkdirSync(cwd, { recursive: true });
  return spawnSync(FAULTLINE, args, { input, cwd, encoding: "utf8", env: { ...process.env, FAULTLINE_PAGE: DIST } });
}

function exported(scenario, ...flags) {
  const file = test.info().outputPath("für review.html");
  const { status, stderr } = faultline(["export", "-", "--as", "html", "--output", file, ...flags], scenario);
  expect(status, stderr).toBe(0);
  return file;
}

/** Saves a file from the share dialog. */
async function save(page, name) {
  await page.locator("#share").click();
  const file = test.info().outputPath(name);
  const { bytes } = await downloaded(page, () => page.getByRole("button", { name: "Save HTML file" }).click());
  writeFileSync(file, bytes);
  await expect(page.locator("#share-dialog")).toContainText(/\.html, [\d.]+ MB/);
  await page.keyboard.press("Escape");
  return file;
}

async function dragAway(page, node) {
  const stage = await page.locator(".canvas").first().boundingBox();
  const { y } = await middle(page, node);
  await drag(page, node, { x: stage.x + stage.width - 8, y });
}

const note = (page, text) => page.locator(".current > .sender-note").filter({ hasText: text });

test("a file has its pattern's text, and no link to the manual", async ({ receive }) => {
  const page = await receive(exported(RAFT));
  await choose(page, "More", "About");
  const text = page.getByRole("article", { name: "About Raft" });
  await expect(text.getByRole("heading", { name: "Sources" })).toBeVisible();
  await expect(text.getByRole("link")).toHaveCount(0);
});

test("an edited story travels as a file, and comes back with a note", { tag: "@main" }, async ({ page, receive }) => {
  await open(page, "two-phase-commit&t=0.14s");
  await dragAway(page, "p1");
  await seek(page, 0.22);
  const sent = await moment(page);

  const reviewer = await receive(await save(page, "sent.html"));
  await running(reviewer);
  expect(await moment(reviewer)).toEqual(sent);
  await expect(reviewer.locator(".app")).not.toContainText("Every participant has committed");

  await addNote(reviewer, "Who releases the locks?");
  const answer = await save(reviewer, "answer.html");
  await reviewer.reload();
  await expect(note(reviewer, "Who releases")).toBeVisible();

  const author = await receive(answer);
  await expect(note(author, "Who releases")).toBeVisible();
  await page.locator("#open-file").setInputFiles(answer);
  await expect(note(page, "Who releases")).toBeVisible();
  expect(await moment(page)).toEqual(sent);
});

test("a review is saved as a document, plays a finding, and opens again with its decision", async ({ page, receive }) => {
  const decided = `${DESIGN.replace("faultline 3", "faultline 4")}promise 99% of users succeed
accept single-node/api/users single-node/pay/users "<b>Until May</b>"\n`;
  await open(page, written(decided));
  await page.locator("#share").click();
  await page.getByRole("tab", { name: "Review" }).click();
  const button = page.getByRole("button", { name: "Save review" });
  await expect(button).toBeEnabled({ timeout: 60_000 });
  const file = test.info().outputPath("review.html");
  writeFileSync(file, (await downloaded(page, () => button.click())).bytes);
  await page.keyboard.press("Escape");
  await open(page, "two-phase-commit&t=0.14s");

  const reader = await receive(file);
  await expect(reader.locator("article").last()).toContainText("Accepted: <b>Until May</b>");
  const opening = reader.context().waitForEvent("page");
  await reader.getByRole("link", { name: "Play this run" }).first().click();
  const player = await opening;
  await expect(player.getByRole("list", { name: "Faults of this run" })).toBeVisible({ timeout: 60_000 });
  await expect(player.getByRole("tab", { name: "Break", selected: true })).toBeVisible();
  await player.close();

  await page.locator("#open-file").setInputFiles(file);
  await expect(page).toHaveTitle(/Payments/);
  expect(faultline(["unlink", await save(page, "again.html")]).stdout).toContain("Until May");
});

test("a design is reviewed by workers in its file, and comes back with a note", { tag: "@main" }, async ({ receive }) => {
  const reviewer = await receive(exported(DESIGN, "--at", "3s"));
  await running(reviewer);
  expect(faultline(["digest", "-"], DESIGN).stdout).toContain((await moment(reviewer)).digest);

  await addNote(reviewer, "Needs an idempotency key");
  const answer = await save(reviewer, "answer.html");
  expect(faultline(["unlink", answer]).stdout).toContain("Needs an idempotency key");

  // A review never falls back to the main thread.
  await choose(reviewer, "More", "Edit");
  await turnTo(reviewer, "Compare");
  const review = reviewer.getByRole("region", { name: "Review", exact: true });
  await expect(review).toHaveAttribute("data-status", "done", { timeout: 60_000 });
  await expect(review).toContainText(/retr/);
});

test("the table of a design is in its file, and a reply's marks are in the reply's", async ({ page, receive }) => {
  test.slow();
  await open(page, written(CHECKOUT));
  const reader = await receive(await save(page, "options.html"));
  await expect(reader.locator(".compare td button")).toHaveCount(11, { timeout: 60_000 });
  await expect(reader.locator(".compare mark")).toHaveCount(0);

  await reader.getByRole("button", { name: "+ Question" }).click();
  await dragAway(reader, "bank");
  await reader.getByRole("button", { name: "Keep as a question" }).click();
  await addNote(reader, "And without the bank?");

  const author = await receive(await save(reader, "reply.html"));
  const news = author.getByRole("group", { name: "New in this reply" }).getByRole("button");
  await expect(news).toHaveCount(2);
  await expect(news.filter({ hasText: "And without the bank?" })).toBeVisible();
  await turnTo(author, "Compare");
  await expect(author.locator(".compare th:has(mark)")).toHaveText([/^bank cut off/]);
});

test("the reviewer plays, seeks, drags and compares", async ({ receive }) => {
  const reviewer = await receive(exported(RAFT));
  await running(reviewer);
  await reviewer.keyboard.press("Space");
  await expect.poll(async () => (await moment(reviewer)).now).toBeGreaterThan(0);
  await reviewer.keyboard.press("Space");

  await seek(reviewer, 1);
  await dragAway(reviewer, "n1");
  expect(await actions(reviewer)).toHaveLength(1);

  await choose(reviewer, "More", "Compare");
  await reviewer.getByRole("button", { name: "A copy" }).click();
  const author = await receive(await save(reviewer, "both.html"));
  await expect(author.locator(".half")).toHaveCount(2);

  await author.evaluate(() => location.assign("#paxos"));
  await expect(author.getByText(/Paxos is not in this file/).first()).toBeVisible();
});

test("without scripts it shows picture, verdict and notes, all as text", { tag: "@chromium" }, async ({ receive }) => {
  const file = exported(DESIGN.replace("Payments", MARKUP).replace("until", `at 2s note - ${MARKUP}\nuntil`));
  const reader = await receive(file, { javaScriptEnabled: false });
  await expect(reader.locator("h1")).toHaveText(MARKUP);
  await expect(reader.locator("main p").last()).toContainText(MARKUP);
  await expect(reader.locator(".broken")).toContainText(/charged/i);
  await expect(reader.locator("#bad")).toHaveCount(0);
  expect(await reader.locator("img").evaluate((image) => image.naturalWidth)).toBeGreaterThan(600);

  const megabytes = statSync(file).size / 1e6;
  test.info().annotations.push({ type: "measured", description: `a design as an HTML file: ${megabytes.toFixed(2)} MB` });
  expect(megabytes).toBeLessThan(4.9);
});

test.describe("a file that somebody has changed", () => {
  test.use({ tolerant: true });

  test("runs no added script, in a browser or in Faultline", async ({ page }) => {
    const file = exported(RAFT);
    writeFileSync(file, readFileSync(file, "utf8").replace("<main>", "<script>window.added = true</script><main>"));
    await page.goto(pathToFileURL(file).href);
    await running(page);
    expect(await page.evaluate(() => window.added)).toBeUndefined();

    await open(page);
    await page.locator("#open-file").setInputFiles(file);
    await expect(page).toHaveTitle(/^A test/);
    expect(await page.evaluate(() => window.added)).toBeUndefined();
  });

  test("keeps its cover if the engine is damaged", async ({ page }) => {
    const file = exported(RAFT);
    writeFileSync(file, readFileSync(file, "utf8").replace(/(_bg\.wasm">.{400}).{400}/, "$1"));
    await page.goto(pathToFileURL(file).href);
    await expect(page.getByRole("alert")).toContainText("damaged");
    await expect(page.locator("img")).toBeVisible();
  });
});

test("Share warns of a loopback link, and uses the team's page if there is one", async ({ page, receive }) => {
  await open(page, written(RAFT));
  await page.keyboard.press("s");
  await expect(page.locator("#share-dialog")).toContainText("This link works only on this computer.");

  writeFileSync(test.info().outputPath("faultline.toml"), 'page = "https://example.org/sim/"\n');
  const reviewer = await receive(exported(RAFT));
  await running(reviewer);
  await reviewer.keyboard.press("s");
  await expect(reviewer.locator("#link")).toHaveValue(/^https:\/\/example\.org\/sim\/#1/);
  await expect(reviewer.locator("#share-dialog")).not.toContainText("only on this computer");
});

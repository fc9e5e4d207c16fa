// The canvas: a design is drawn, set up, arranged and shared, by mouse, keyboard and finger.

import AxeBuilder from "./axe.mjs";
import { Person } from "./person.mjs";
import { fingersOn, middleOf, tapOn } from "./fingers.mjs";
import { expect, open, running, test } from "./fixtures.mjs";
import { actions, choose, connect, drag, finished, middle, show, turnTo, write } from "./page.mjs";

const LAPTOP = { width: 1366, height: 650 };

test.use({ viewport: LAPTOP });

const button = (page, name) => page.getByRole("button", { name, exact: true });
const card = (page, name) => page.locator(`.block[data-node="${name}"]`);
const edge = (page, name) => page.locator(`[data-link="${name}"]`);
const text = (page) => page.getByRole("textbox", { name: "Design", exact: true });

/** Goes from the first screen to a design to start from, with its text. */
async function begin(page, start) {
  await open(page);
  const person = new Person(page);
  await person.press("Design a system");
  await person.press(start);
  await person.press("Text");
  await expect(text(page)).toBeFocused();
  // The cursor has selected its block.
  await page.locator("#stage").press("Escape");
  return person;
}

/** The name of each card, and its place on the stage. */
function layout(page) {
  return page.locator(".block").evaluateAll((cards) =>
    cards.map((block) => {
      const { x, y } = block.querySelector(".body").getBoundingClientRect();
      return `${block.dataset.node} ${Math.round(x)} ${Math.round(y)}`;
    }),
  );
}

test("a URL shortener goes from the first screen to a shared finding in 25 gestures @main", async ({ page, browser }) => {
  await page.context().grantPermissions(["clipboard-read", "clipboard-write"]);
  await open(page);
  const person = new Person(page);

  await person.press("Design a system");
  await person.add("Balancer");
  await person.add("Service");
  await person.point("lb");
  await person.choose("Product", "nginx");
  await person.point("api");
  await person.press("More replicas");
  await expect(page.getByLabel("Replicas", { exact: true })).toHaveValue("2");
  await person.press("More replicas");
  await person.press("get 90%");
  await person.add("Cache");
  await person.add("Database");
  await person.press("update 10%");
  await person.connect("api", "db");
  await person.add("Queue");
  await person.connect("queue", "service");
  for (const [block, product] of [["cache", "Redis"], ["queue", "Kafka"], ["db", "PostgreSQL"]]) {
    await person.point(block);
    await person.choose("Product", product);
  }
  await person.press("More replicas");
  await expect(page.getByText("A primary and a standby")).toBeVisible();
  await person.press("Compare", "tab");

  // While the review runs, a worse fault with the same cause can take a finding's place.
  const review = await finished(page, "Review");
  await person.press(await review.getByRole("button", { name: /^Show the run/ }).first().getAttribute("aria-label"));
  await expect(page.locator(".bar .asked")).toBeVisible();
  await person.press("Share this moment");
  test.info().annotations.push({ type: "measured", description: `${person}` });
  expect(person.gestures).toBeLessThanOrEqual(25);

  const copied = () => page.evaluate(() => navigator.clipboard.readText().catch(String));
  await expect.poll(copied).toMatch(/^http/);
  const recipient = await browser.newPage({ viewport: LAPTOP, reducedMotion: "reduce" });
  await recipient.goto(await copied());
  await running(recipient);
  const digest = await page.locator(".app").getAttribute("data-digest");
  await expect(recipient.locator(".app")).toHaveAttribute("data-digest", digest);
  await expect.poll(() => layout(recipient)).toEqual(await layout(page));

  expect(await actions(recipient)).not.toEqual([]);
  await show(recipient, "Design");
  for (const line of [
    /balancer lb to=api like=nginx/,
    /service api replicas=3/,
    /on get: work 5ms; read db via cache/,
    /on update: work 5ms; write db; publish queue\.sent/,
    /store db like=postgres replicas=2/,
    /cache cache like=redis/,
    /broker queue like=kafka/,
    /on queue\.sent/,
  ]) {
    await expect(text(recipient)).toHaveValue(line);
  }
  await recipient.close();
});

test("the diagram has half of the window and one layout in every tab", async ({ page }) => {
  await begin(page, "Web application");
  const first = await layout(page);
  for (const tab of ["Test", "Watch", "Inspect", "Design"]) {
    await show(page, tab);
    const { width, height } = await page.locator("#stage").boundingBox();
    expect((width * height) / (LAPTOP.width * LAPTOP.height), tab).toBeGreaterThanOrEqual(0.5);
    expect(await layout(page), tab).toEqual(first);
  }
});

test("settings are made where one points, and a wrong one changes nothing", async ({ page }) => {
  const person = await begin(page, "Web application");
  await person.select("users");
  await person.write("Rate", "250");
  await person.press("Steps of view");
  await person.write("Name of the request", "redirect");
  await person.write("Share of the traffic", "95");
  await person.press("Text");
  await expect(text(page)).toBeFocused();
  await expect(text(page)).toHaveValue(/open 250\/s\s+do:\s+95%: lb\.redirect\s+5%: lb\.save/);

  await person.name("db", "links");
  await person.choose("Product", "MySQL");
  await person.press("main-b");
  await person.press("Automatic failover", "switch");
  await expect(text(page)).toHaveValue(/store links like=mysql .*election=arbiter zone=main-a,main-c/);

  await person.select("web", "links");
  await person.write("Timeout", "200");
  await person.press("More retries");
  await person.press("Optional");
  await expect(text(page)).toHaveValue(/edge web -> links timeout=200ms retries=1 fallback/);

  await person.write("Timeout", "soon");
  await expect(page.getByRole("dialog").getByRole("alert")).toContainText("soon");
  await expect(page.getByLabel("Timeout", { exact: true })).toHaveValue("200ms");
  expect((await new AxeBuilder({ page }).include(".stage").analyze()).violations).toEqual([]);

  await person.select("cache");
  await person.write("Hit rate", "80");
  await expect(page.getByText("Sized for 80% hits")).toBeVisible();
  await person.select("web");
  await person.write("Rate limit", "500");
  await person.write("Regions", "west");
  await expect(text(page)).toHaveValue(/region west.*service web [^\n]*limit=500\/s[^\n]*region=main,west/s);

  await person.press("Close");
  await page.locator("#stage").getByRole("button", { name: /^region west/i }).press("Enter");
  await person.write("Name of the region", "europe");
  await expect(text(page)).toHaveValue(/region=main,europe/);
});

test("an arrow from a balancer shares its traffic, and a region has its distances", async ({ page }) => {
  await begin(page, "Web application");
  await text(page).fill(
    `region eu\nregion us\nload users open 20/s\n  do front.ask\nbalancer front to=api
service api\n  on ask: work 5ms\nservice copy region=us\n  on ask: work 5ms\n`,
  );
  await expect(card(page, "copy")).toBeVisible();
  await connect(page, "front", "copy");
  await expect(text(page)).toHaveValue(/balancer front to=api,copy traffic=shared/);

  await page.getByRole("button", { name: /^region eu/ }).press("Enter");
  // Firefox reports a change on Enter only for text that was typed.
  await page.getByLabel("Distance to us").press("ControlOrMeta+A");
  await page.keyboard.type("70ms");
  await page.keyboard.press("Enter");
  await expect(text(page)).toHaveValue(/distance eu us 70ms/);
});

test("Delete removes a card or an edge, and undo brings it back", async ({ page }) => {
  const person = await begin(page, "Web application");
  const before = await text(page).inputValue();
  const label = await middleOf(page.locator("#stage text", { hasText: "round robin" }));
  await page.mouse.click(label.x, label.y);
  await expect(page.getByRole("dialog", { name: "Edge lb to web" })).toBeVisible();
  await person.select("web", "cache");
  await page.keyboard.press("Delete");
  await expect(edge(page, "web-cache")).toHaveCount(0);
  await connect(page, "cache", "db");
  await expect(text(page)).toHaveValue(/read db via cache/);

  await person.select("lb");
  await page.keyboard.press("Delete");
  await expect(edge(page, "users-web")).toBeAttached();
  for (let step = 0; step < 3; step++) await page.keyboard.press("Control+z");
  await expect(text(page)).toHaveValue(before);
});

test("a drag pins a card in Design, and partitions it in Break", async ({ page }) => {
  const person = await begin(page, "Web application");
  const lower = async (name) => {
    const { x, y } = await middle(page, name);
    await drag(page, name, { x, y: y + 110 });
  };

  await lower("lb");
  await expect(text(page)).toHaveValue(/balancer lb .*pin=/);
  await card(page, "web").press("Shift+ArrowUp");
  await expect(text(page)).toHaveValue(/service web .*pin=/);
  await person.select("lb");
  await person.press("Unpin");
  await expect(text(page)).not.toHaveValue(/balancer lb .*pin=/);
  await expect(text(page)).toHaveValue(/service web .*pin=/);
  await choose(page, "More", "Arrange automatically");
  await expect(text(page)).not.toHaveValue(/pin=/);

  await turnTo(page, "Break");
  await expect(button(page, "Heal")).toBeHidden();
  await lower("lb");
  await expect(card(page, "lb")).toContainText("cut off");
  await show(page, "Design");
  await expect(text(page)).not.toHaveValue(/pin=/);
});

test("keys add, name, connect and delete a block", async ({ page }) => {
  await begin(page, "One service");
  await button(page, "Add Queue").press("Enter");
  await card(page, "queue").press("Enter");
  await page.getByLabel("Product").press("r");
  await page.keyboard.press("Escape");
  await card(page, "queue").press("F2");
  await expect(page.getByLabel("Name of queue")).toBeFocused();
  await page.keyboard.type("Order Events\n");
  await expect(text(page)).toHaveValue(/broker Order-Events like=rabbitmq/);

  await card(page, "api").press("Enter");
  await page.getByLabel("Connect to").selectOption("Order-Events");
  await button(page, "Add External").press("Enter");
  await expect(text(page)).toHaveValue(/publish Order-Events\.sent; partner\.ask/);
  await card(page, "Order-Events").press("Delete");
  await expect(text(page)).toHaveValue(/on get: work 5ms; partner\.ask/);

  await expect(button(page, "get 90%")).toHaveAttribute("aria-pressed", "true");
  await button(page, "Text").first().press("Enter");
  await button(page, "+ must happen").first().press("Enter");
  await expect(button(page, "must happen").first()).toBeFocused();
});

test("the keys after a rename go into the next field", async ({ page }) => {
  const person = await begin(page, "One service");
  await person.name("users", "borrowers-at-the-counter");
  await expect(page.getByLabel("Rate", { exact: true })).toBeFocused();
  await page.keyboard.press("Backspace");
  await page.keyboard.type("15\n");
  await expect(text(page)).toHaveValue(/load borrowers-at-the-counter open 15\/s/);

  await person.select("api");
  await write(page.getByLabel("Name", { exact: true }), "the-desk-at-the-entrance");
  await person.press("More replicas");
  await expect(page.getByLabel("Replicas", { exact: true })).toHaveValue("2");
  await page.keyboard.press("Backspace");
  await page.keyboard.press("Enter");
  await expect(text(page)).toHaveValue(/service the-desk-at-the-entrance replicas=3/);
});

test("keys add a request, and add, move, set and delete its steps", async ({ page }) => {
  const person = await begin(page, "Web application");
  const control = (step, name) => person.step(step).getByRole("button", { name });
  await button(page, "Add Request").press("Enter");
  await expect(page.getByLabel("Name of the request")).toBeFocused();
  await page.keyboard.type("export\n");
  await expect(button(page, "export 10%")).toHaveAttribute("aria-pressed", "true");

  const add = person.handler("web").getByRole("button", { name: "Add Step" });
  for (const step of ["Read db", "Invalidate cache"]) {
    await add.press("Enter");
    await expect(button(page, "Work")).toBeFocused();
    await button(page, step).press("Enter");
    await expect(control(step, "Options")).toBeFocused();
  }
  await control("Work", "Move down").press("Enter");
  await expect(person.steps("web")).toHaveText(["Read db", "Work", "Invalidate cache"]);
  await expect(control("Work", "Move down")).toBeFocused();
  await page.keyboard.press("Enter");
  await expect(person.steps("web")).toHaveText(["Read db", "Invalidate cache", "Work"]);

  await control("Work", "Time").press("Enter");
  await expect(person.step("Work").getByRole("textbox")).toBeFocused();
  await page.keyboard.type("soon\n");
  await expect(person.step("Work").getByRole("alert")).toContainText("soon");
  expect((await new AxeBuilder({ page }).include(".side").analyze()).violations).toEqual([]);
  await person.step("Work").getByRole("textbox").fill("70");
  await page.keyboard.press("Escape");
  await expect(control("Work", "Time: 5ms")).toBeFocused();

  await control("Invalidate cache", "Options").press("Enter");
  await expect(page.locator(".picks button").first()).toBeFocused();
  await button(page, "Delete step").press("Enter");
  await expect(control("Work", "Options")).toBeFocused();
  await person.press("Text");
  await expect(text(page)).toHaveValue(/on export: read db; work 5ms\n/);
});

test("a story gets the palette on request, and its slides never", async ({ page }) => {
  await open(page, "payment");
  const tools = page.locator(".palette, .handle");
  await expect(tools).toHaveCount(0);
  await turnTo(page, "Design");
  await expect(button(page, "Add Service")).toBeVisible();
  await choose(page, "More", "Present");
  await expect(tools).toHaveCount(0);
});

test.describe("on a phone", () => {
  test.use({ viewport: { width: 390, height: 844 }, hasTouch: true });

  test("fingers add a database, connect it, give it a standby and edit its step @chromium", async ({ page }) => {
    await open(page);
    await button(page, "Design a system").tap();
    await button(page, "Add Database").tap();
    const target = await middle(page, "db");
    await (await fingersOn(page)).drag(await middleOf(page.locator('.handle[data-of="api"]')), target);
    await expect(edge(page, "api-db")).toBeAttached();

    await tapOn(page, card(page, "db").locator(".body"));
    await page.getByLabel("Product").selectOption("MySQL");
    await button(page, "More replicas").tap();
    await expect(page.getByText("A primary and a standby")).toBeInViewport();

    await button(page, "Steps of get").tap();
    await expect(page.getByLabel("Name of the request")).toBeInViewport();
    await button(page, "Access: write").tap();
    await button(page, "Read").tap();
    await expect(new Person(page).steps("api")).toHaveText(["Work", "Read db"]);
    expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(390);
  });
});

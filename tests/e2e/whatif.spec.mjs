// The offer after a fault, and the table of changes. The tests of the page's core follow the offer in every card.

import AxeBuilder from "./axe.mjs";
import { expect, open, test } from "./fixtures.mjs";
import { drag, menu } from "./page.mjs";

test.use({ viewport: { width: 1366, height: 650 } });

const next = (page) => page.getByRole("group", { name: "Next step" });
const table = (page) => page.getByRole("region", { name: "What if" });

async function cutPrimary(page) {
	await open(page, "split-brain/live&t=3s");
	const stage = await page.locator("#stage").boundingBox();
	await drag(page, "n0", { x: stage.x + 8, y: stage.y + 8 });
	await expect(next(page)).toContainText("With “Quorum” off");
	expect(await page.locator("#stage").boundingBox()).toEqual(stage);
}

test("a drag leads to an offer, its lesson and the next card @main", async ({
	page,
}) => {
	await cutPrimary(page);
	const follow = next(page).getByRole("button", { name: "Try without it" });
	await follow.click();
	await expect(page.locator(".verdict")).toContainText("writes were lost");

	await next(page).getByRole("button", { name: "Back" }).click();
	await expect(page.locator(".narration")).toContainText("took over");
	await follow.press("Enter");
	await next(page).getByRole("button", { name: "Next card" }).click();
	await expect(page).toHaveURL(/#(?!split-brain)[\w-]+\/live$/);
	await expect(next(page)).toBeHidden();
});

test("a row opens its run, and the copied table links to the same", async ({
	page,
}) => {
	await page.context().grantPermissions(["clipboard-read", "clipboard-write"]);
	await cutPrimary(page);
	const toggle = next(page).getByRole("button", { name: "What if" });
	await toggle.press("Enter");
	await expect(table(page)).toBeFocused();
	await table(page)
		.getByRole("button", { name: "Quorum: off", exact: true })
		.click();
	await expect(table(page).locator("[aria-current]")).toContainText("Quorum");
	await expect(page.locator(".verdict")).toContainText("writes were lost");
	const headline = await page.locator(".verdict").innerText();
	const { violations } = await new AxeBuilder({ page }).analyze();
	expect(violations).toEqual([]);

	await table(page).getByRole("button", { name: "Copy as Markdown" }).click();
	await expect(page.locator(".banner")).toContainText("is copied");
	const markdown = await page.evaluate(() => navigator.clipboard.readText());
	await page.keyboard.press("Escape");
	await expect(toggle).toBeFocused();

	const reader = await page.context().newPage();
	await reader.goto(markdown.match(/\[Quorum: off\]\(<(.+?)>\)/)[1]);
	await expect(reader.locator(".verdict")).toHaveText(headline, {
		useInnerText: true,
	});
});

test("a worker loads the rival pattern, and so does its row", async ({
	page,
}) => {
	await open(page, "two-phase-commit/live&t=3s");
	await menu(page, "k0");
	await page.getByRole("button", { name: "Crash", exact: true }).click();
	await next(page).getByRole("button", { name: "What if" }).click();
	await table(page)
		.getByRole("button", { name: "Three-phase commit", exact: true })
		.click();
	await expect(page.locator("#stage")).toHaveAccessibleName(/Three-phase/);
});

test("two chips beside a lesson keep their names, and it keeps its question", async ({
	page,
}) => {
	await open(page, "three-phase-commit/live&t=1s");
	await page.getByRole("button", { name: "Crash the coordinator" }).click();
	await next(page).getByRole("button", { name: "Try without it" }).click();
	await expect(next(page).getByText("Can we finish")).toBeVisible();
	const cut = await page
		.locator(".fault-chips span span span:first-child")
		.evaluateAll((names) => names.map((it) => it.scrollWidth > it.clientWidth));
	expect(cut).toEqual([false, false]);
});

test("on a phone, the offer and the table fit", async ({ page }) => {
	await page.setViewportSize({ width: 390, height: 664 });
	await cutPrimary(page);
	const sentence = next(page).getByRole("status");
	expect(
		await sentence.evaluate((line) => line.scrollHeight - line.clientHeight),
	).toBeLessThanOrEqual(1);
	await next(page).getByRole("button", { name: "What if" }).click();
	await expect(table(page).getByRole("table")).toBeInViewport({ ratio: 1 });
});

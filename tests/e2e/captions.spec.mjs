// The caption line: it tells a story beat by beat without moving the stage, explains what the user does, and leads to
// the remedy. Slides and embedded pages have it too.

import { readFile } from "node:fs/promises";
import { expect, open, test } from "./fixtures.mjs";
import { drag, middle, written } from "./page.mjs";

/** The text of the first story of a coordination pattern whose fence and text match. */
async function story(folder, wanted) {
	const doc = await readFile(
		new URL(
			`../../src/patterns/coordination/${folder}/doc.md`,
			import.meta.url,
		),
		"utf8",
	);
	const block = doc
		.match(/^```faultline[\s\S]*?^```$/gm)
		.find((it) => wanted.test(it));
	return block.slice(block.indexOf("\n") + 1, -3);
}

const BROKEN = /^without token-check$/m;
const words = (page) => page.locator(".narration p");

/** Goes through a story with its button, and calls `look` at each caption. */
async function readThrough(page, look = async () => {}) {
	const [next, beat] = [
		page.getByRole("button", { name: "Next caption" }),
		page.locator(".narration .beat"),
	];
	await expect(next).toBeVisible();
	const [first, count] = (await beat.textContent()).split(" of ").map(Number);
	await next.focus();
	for (let begun = first + 1; begun <= count; begun += 1) {
		await page.keyboard.press("Enter");
		await expect(beat).toHaveText(`${begun} of ${count}`);
		await look();
	}
	await expect(next).toBeFocused();
	await expect(page.locator(".narration .moral")).toBeVisible();
}

for (const [width, height] of [
	[1440, 900],
	[1024, 768],
	[390, 844],
]) {
	test(`captions fit their line and never move the stage at ${width} px`, async ({
		page,
	}) => {
		await page.setViewportSize({ width, height });
		await open(page, written(await story("fencing", BROKEN)));
		const size = await page.locator("#stage").getAttribute("viewBox");
		const look = async () => {
			expect(
				await words(page).evaluate((it) => it.scrollHeight - it.clientHeight),
			).toBeLessThanOrEqual(1);
			await expect(page.locator("#stage")).toHaveAttribute("viewBox", size);
			await expect(page.locator(".current > .sender-note")).toHaveCount(0);
		};
		await readThrough(page, look);
		await look();
	});
}

test("one button runs the remedy beside a story that broke", {
	tag: "@main",
}, async ({ page }) => {
	await open(page, written(await story("fencing", BROKEN)));
	await readThrough(page);
	await page.getByRole("button", { name: "Run the fix" }).click();
	await expect(page.locator(".side-head .title").last()).toHaveText(/: on$/);
	await page.keyboard.press("End");
	await expect(
		page.locator(".half").first().locator(".verdict.violated"),
	).toBeVisible();
	await expect(
		page.locator(".half").last().locator(".verdict.violated"),
	).toHaveCount(0);
	await expect(words(page).last()).toHaveClass("live");
});

test("the first drag takes the opening's caption away, and gets a chip", async ({
	page,
}) => {
	await open(page);
	await expect(words(page)).toHaveClass("told");
	if ((await page.locator(".narration .beat").textContent()) === "1 of 2") {
		await page.getByRole("button", { name: "Next caption" }).click();
	}
	await expect(words(page)).toContainText("n3 is the leader");
	await expect(page.locator('[data-node="n3"] .marked')).toBeAttached();
	const [{ x, y }, stage] = [
		await middle(page, "n3"),
		await page.locator("#stage").boundingBox(),
	];
	await drag(page, "n3", {
		x:
			x < stage.x + stage.width / 2 ? stage.x + 10 : stage.x + stage.width - 10,
		y,
	});
	await expect(words(page)).toHaveClass("live");
	await expect(page.locator(".fault-chips")).toContainText("n3 cut off");
});

test("an embedded story has captions that can be stepped through", async ({
	page,
}) => {
	await open(page, `${written(await story("fencing", BROKEN))}&embed=1`);
	await readThrough(page);
	await expect(page.getByRole("button", { name: "Run the fix" })).toHaveCount(
		0,
	);
});

test("slides have a timeline, below their headline and above their words", async ({
	page,
}) => {
	await open(page, written(await story("fencing", BROKEN)));
	await page.keyboard.press("Shift+P");
	await expect(page.locator("#deck")).toBeFocused();
	await page.keyboard.press("End");
	const parts = [
		".verdict",
		"#timeline",
		".deck .words p",
	].map((it) => page.locator(it));
	for (const part of parts) await expect(part).toBeVisible();
	const boxes = await Promise.all(parts.map((it) => it.boundingBox()));
	for (const [index, box] of boxes.slice(1).entries()) {
		expect(box.y).toBeGreaterThanOrEqual(boxes[index].y + boxes[index].height);
	}
});

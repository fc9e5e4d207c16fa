// Somebody who builds a design with mouse and keyboard, and whose gestures are counted.

import { expect } from "./fixtures.mjs";

export class Person {
  /** Presses, choices and typed texts. */
  gestures = 0;
  /** Typed characters. */
  characters = 0;
  began = Date.now();

  constructor(page) {
    this.page = page;
  }

  async press(name, role = "button") {
    this.gestures += 1;
    await this.page.getByRole(role, { name, exact: true }).click();
  }

  /** Presses a block on the stage, or the link between two. */
  async select(from, to = from) {
    this.gestures += 1;
    if (from === to) await this.page.locator(`[data-node="${from}"] .body`).click();
    else await this.page.locator(`[data-link="${from}-${to}"]`).press("Enter");
    const title = from === to ? new RegExp(`(^| )${from}$`) : `${from} calls ${to}`;
    await expect(this.page.getByRole("button", { name: title, exact: true }).first()).toBeVisible();
  }

  async type(text) {
    this.gestures += 1;
    this.characters += text.length;
    await this.page.keyboard.type(text);
  }

  /** Adds a block next to the selected one, and gives it a name. */
  async add(kind, name) {
    await this.press(kind);
    await this.name(name);
  }

  /** Gives the selected block a name. */
  async name(name) {
    await this.press("Rename");
    await expect(this.page.locator("#node-name")).toBeFocused();
    await this.type(name);
    await this.page.keyboard.press("Enter");
    await expect(this.page.locator(`[data-node^="${name}"]`).first()).toBeVisible();
  }

  async choose(list, value) {
    this.gestures += 1;
    await this.page.getByLabel(list, { exact: true }).selectOption(value);
  }

  /** Replaces what a field says. */
  async write(field, text) {
    this.gestures += 1;
    await this.page.getByLabel(field, { exact: true }).last().click();
    await this.page.keyboard.press("Control+A");
    await this.type(text);
    await this.page.keyboard.press("Tab");
  }

  /** Lets the page break a promise, and returns the steps of the smallest scenario that does. */
  async search(promise) {
    await this.press("Break", "tab");
    await this.choose("Looking for", { label: promise });
    await this.press("Search");
    const search = this.page.locator("[data-search]");
    await expect(search).toHaveAttribute("data-search", "broken", { timeout: 120_000 });
    return this.page.getByRole("list", { name: "Steps" }).getByRole("listitem").allInnerTexts();
  }

  /** What it took. */
  toString() {
    const seconds = Math.round((Date.now() - this.began) / 1_000);
    return `${this.gestures} gestures, ${this.characters} characters, ${seconds} s`;
  }
}

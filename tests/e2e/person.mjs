// Somebody who builds a design with mouse and keyboard, and whose gestures are counted.

import { expect } from "./fixtures.mjs";
import { connect } from "./page.mjs";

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
    const popover = (name) => this.page.getByRole("dialog", { name });
    // Closing one that may be in the way counts too.
    if (await popover(/^(Block|Edge) /).count()) await this.press("Close");
    if (from === to) await this.page.locator(`[data-node="${from}"] .body`).click();
    else await this.page.locator(`[data-link="${from}-${to}"]`).press("Enter");
    await expect(popover(from === to ? `Block ${from}` : `Edge ${from} to ${to}`)).toBeVisible();
  }

  /** Drags a call from one block to another. */
  async connect(from, to) {
    this.gestures += 1;
    await connect(this.page, from, to);
    await expect(this.page.locator(`[data-link="${from}-${to}"]`)).toBeAttached();
  }

  async type(text) {
    this.gestures += 1;
    this.characters += text.length;
    await this.page.keyboard.type(text);
  }

  /** Adds something from the palette, with an entry of its menu if it has one. */
  async add(kind, entry) {
    await this.press(`Add ${kind}`);
    if (entry) await this.press(entry, "menuitem");
  }

  /** Selects a block, and gives it another name. */
  async name(block, name) {
    await this.select(block);
    await this.write("Name", name);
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
    await this.page.keyboard.press("ControlOrMeta+A");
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

// Steps that the tests of lessons and puzzles share.

/** @typedef {import("playwright-core").Page} Page */

/** @type {(page: Page, name: string) => import("playwright-core").Locator} */
export const button = (page, name) => page.getByRole("button", { name, exact: true });

/** @type {(page: Page, name: string) => Promise<void>} */
export const press = (page, name) => button(page, name).click();

/**
 * Waits until the lesson shows a text.
 * @type {(page: Page, text: string | RegExp) => Promise<void>}
 */
export const narrates = (page, text) => page.locator(".narrator").filter({ hasText: text }).waitFor({ timeout: 60_000 });

/** @type {(page: Page, step: number) => Promise<void>} */
export const isAtStep = (page, step) => page.getByRole("img", { name: `Step ${step} of` }).waitFor();

/**
 * Goes to a step by its dash in the progress bar.
 * @param {Page} page
 * @param {number} step counted from 1
 */
export async function goToStep(page, step) {
  await page.getByTitle(`Step ${step} of`).dispatchEvent("click");
  await isAtStep(page, step);
}

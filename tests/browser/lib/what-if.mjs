// What the view "What if" shows.

/** Waits until the text has been read or refused. */
export const answered = (page) => page.locator(".question-cards section, .typed-text [aria-invalid]").first().waitFor({ state: "attached" });

/** The terms in each row of the table. */
export const termsOf = (page) =>
  page.locator(".what-if .log-row:has(.log-peer i)").evaluateAll((rows) => rows.map((row) => [...row.querySelectorAll(".slot")].flatMap((it) => it.textContent.match(/\d+/) ?? []).join(" ")));

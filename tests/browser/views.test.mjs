// Every view in the window that leaves the least room; `nightly/views.test.mjs` has all combinations.

import { test } from "node:test";

import { assertViews } from "./lib/views.mjs";

test("all is in reach at 375 × 667, dark, zh-CN", (t) =>
  assertViews(t, { width: 375, height: 667, look: "dark", locale: "zh-CN", axe: true }));

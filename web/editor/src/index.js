// What `window.raftEditor()` of `www/start.js` resolves to.

/// <reference path="./bundled.d.ts" />
/* global SKELETONS */

export { startRunner } from "./runner.js";
export * from "./view.js";

/** The texts of `skeleton.js` and `store-skeleton.js`, and of their translations. */
export const skeletons = SKELETONS;

// What `window.raftEditor()` of `www/start.js` resolves to.

/// <reference path="./bundled.d.ts" />
/* global SKELETON */

export { startRunner } from "./runner.js";
export * from "./view.js";

/** The text of `skeleton.js`. */
export const skeleton = SKELETON;

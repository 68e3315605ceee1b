// The recommended rules of ESLint, and for TypeScript those of typescript-eslint.

import js from "@eslint/js";
import { defineConfig } from "eslint/config";
import globals from "globals";
import typescript from "typescript-eslint";

export default defineConfig(
  js.configs.recommended,
  { files: ["**/*.{ts,mts,cts,tsx}"], extends: [typescript.configs.recommended] },
  { files: ["**/*.jsx"], languageOptions: { parserOptions: { ecmaFeatures: { jsx: true } } } },
  { files: ["www/**", "web/editor/src/**"], languageOptions: { globals: { ...globals.browser, ...globals.worker } } },
  // A test runs in Node.js, and hands functions to the page.
  {
    ignores: ["www/**", "web/editor/src/**"],
    languageOptions: { globals: { ...globals.node, ...globals.browser } },
  },
  // A learner's file leaves its classes to the runtime, and its skeleton uses no parameter yet.
  {
    files: ["tests/labs/javascript/**", "**/*skeleton*.js"],
    languageOptions: { sourceType: "script", globals: { Raft: "readonly", Service: "readonly" } },
    rules: { "no-unused-vars": ["error", { varsIgnorePattern: "^(Peer|Store)$", args: "none" }] },
  },
);

// Random visits with a ledger. `cargo xtask test long-visits` sets `VISITS`, for many more of them.

import { testWorkVisits } from "./lib/work-visit.mjs";

/** These export a cluster after a takeover, keep a branch, and write a lesson in two tabs. */
const QUICK_SEEDS = [15, 18, 35];

const { VISITS, FIRST_VISIT } = process.env;
const chosen = Array.from({ length: Number(VISITS ?? 1) }, (_, at) => Number(FIRST_VISIT ?? 1) + at);
testWorkVisits(VISITS || FIRST_VISIT ? chosen : QUICK_SEEDS);

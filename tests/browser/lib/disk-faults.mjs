// The faults of a disk, as commands.

/** @type {(peer: number, ...faults: unknown[]) => object[]} */
const onDisk = (peer, ...faults) => faults.map((fault) => ({ disk: { peer, fault } }));

/**
 * For each fault, the commands before a write and those after it.
 *
 * @type {Record<string, (peer: number) => [object[], object[]]>}
 */
export const DISK_FAULTS = {
  slow: (peer) => [onDisk(peer, { slow: { sync: { min_us: 100_000, max_us: 300_000 } } }), []],
  full: (peer) => [onDisk(peer, "full"), []],
  fail_write: (peer) => [onDisk(peer, "fail_write"), []],
  fail_sync: (peer) => [onDisk(peer, "fail_sync"), []],
  tear: (peer) => [onDisk(peer, "tear"), []],
  corrupt: (peer) => [[], onDisk(peer, { corrupt: { record: 0 } })],
  lie: (peer) => [onDisk(peer, "lie"), []],
  roll_back: (peer) => [onDisk(peer, "keep_image"), onDisk(peer, "roll_back")],
  wipe: (peer) => [[], onDisk(peer, "wipe")],
};

/** @type {(page: import("playwright-core").Page, commands: object[]) => Promise<void>} */
export const applyAll = (page, commands) => page.evaluate((all) => all.forEach((it) => window.raft.apply(it)), commands);

// The names that `bundle.mjs` and `www/start.js` provide.

declare const SKELETON: string;

declare function raftEditorWorker(): Worker;

/** The bindings of `checks/src/lib.rs`. */
declare module "raft-checks" {
  export default function init(options: { module_or_path: WebAssembly.Module }): Promise<unknown>;
  export function work(job: string, host: object): void;
}

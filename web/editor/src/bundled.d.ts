// The names that `bundle.mjs`, `www/start.js` and, for the skeletons, the runtime provide.

declare class Raft {}

declare class Service {}

declare const SKELETONS: Record<"peer" | "store", { en: string; zh: string }>;

declare function raftEditorWorker(): Worker;

/** The bindings of `checks/src/lib.rs`. */
declare module "raft-checks" {
  export default function init(options: { module_or_path: WebAssembly.Module }): Promise<unknown>;
  export function runtime(): string;
  export function limits(): string;
  export function work(job: string, host: object): void;
}

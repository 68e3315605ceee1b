// Installs the packages of the lock file, unless they are installed already.

import { execSync } from "node:child_process";
import { existsSync, readFileSync, writeFileSync } from "node:fs";

const folder = new URL(".", import.meta.url);
const stamp = new URL("node_modules/installed-from.txt", folder);
// esbuild has another package for each system.
const wanted = `${process.platform} ${process.arch}\n${readFileSync(new URL("package-lock.json", folder))}`;

if (!existsSync(stamp) || readFileSync(stamp, "utf8") !== wanted) {
  try {
    execSync("npm ci --include=dev --ignore-scripts --prefer-offline", { cwd: folder, stdio: "inherit" });
  } catch {
    // npm or the shell has said why.
    process.exit(1);
  }
  writeFileSync(stamp, wanted);
}

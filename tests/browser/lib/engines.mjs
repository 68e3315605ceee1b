// Firefox and WebKitGTK as the system installs them, which Playwright cannot drive. Each engine writes
// IndexedDB, hands out locks and hides tabs in a way of its own.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFile, rm, writeFile } from "node:fs/promises";
import { connect } from "node:net";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { setTimeout as delay } from "node:timers/promises";
import { fileURLToPath } from "node:url";

import { defer } from "./cleanup.mjs";
import { speak } from "./webdriver.mjs";

/** How long a browser, the page or the cluster may take for anything, in milliseconds. */
const PATIENCE_MS = 300_000;

/** The engines, by name: how each starts, and which lines of its output tell of an error in the page. */
export const ENGINES = {
  Firefox: {
    program: process.env.FIREFOX,
    connect: startFirefox,
    isError: (line) => /^JavaScript error: http|^console\.error: "/.test(line),
  },
  WebKitGTK: {
    program: process.env.WEBKIT_PYTHON,
    connect: startWebKit,
    // It does not know every word of the page's policy, and need not.
    isError: (line) => /^CONSOLE .*ERROR/.test(line) && !/Unrecognized Content-Security-Policy/.test(line),
  },
};

const FIREFOX_SETTINGS = `
user_pref("marionette.port", 0);
user_pref("browser.dom.window.dump.enabled", true);
user_pref("devtools.console.stdout.content", true);
`;

async function startFirefox(program, profile, run) {
  await writeFile(join(profile, "user.js"), FIREFOX_SETTINGS);
  const portFile = join(profile, "MarionetteActivePort");
  await rm(portFile, { force: true });
  run(program, ["--headless", "--marionette", "--no-remote", "--profile", profile]);
  const port = await until(() => readFile(portFile, "utf8").catch(() => ""), "Marionette");
  const send = await speak(connect(Number(port), "127.0.0.1"));
  await send("NewSession");
  await send("SetTimeouts", { script: PATIENCE_MS });
  return send;
}

async function startWebKit(program, profile, run) {
  const screen = run("Xvfb", ["-displayfd", "3", "-nolisten", "tcp"]);
  const signal = AbortSignal.timeout(PATIENCE_MS);
  const [display] = await once(screen.stdio[3], "data", { signal });
  const env = { ...process.env, DISPLAY: `:${display}`.trim(), GDK_BACKEND: "x11" };
  const script = fileURLToPath(new URL("webkit.py", import.meta.url));
  return speak(run(program, [script, profile], env).stdio[3]);
}

/**
 * Starts an engine for the test `t`, at whose end it is gone. What the page stores is in the folder
 * `profile`, for the next browser that is started with it. `errors` has what a page should not do.
 */
export async function start(t, engine, profile) {
  const output = [];
  const own = [];
  const run = (program, args, env = process.env) => {
    // A process group of its own, so that all of its processes can be killed at once.
    const child = spawn(program, args, { stdio: ["ignore", "pipe", "pipe", "pipe"], env, detached: true });
    for (const stream of [child.stdout, child.stderr]) {
      createInterface(stream).on("line", (line) => output.push(line));
    }
    running.add(child);
    own.push(child);
    return child;
  };
  const kill = async () => {
    const ended = own.splice(0).map((child) => {
      const closed = once(child, "close");
      end(child);
      return closed;
    });
    await Promise.all(ended);
  };
  defer(t, kill);
  const send = await engine.connect(engine.program, profile, run).catch((cause) => {
    throw new Error(`${engine.program} did not start\n${output.join("\n")}`, { cause });
  });
  return {
    get errors() {
      return output.filter(engine.isError);
    },
    /** Ends the browser as a power cut would: SIGKILL, nothing flushed. */
    kill,
    /** Opens `url` in a new tab and waits until the page is ready. */
    async open(url) {
      const { handle } = await send("NewWindow", { type: "tab" });
      const tab = new Tab(send, handle);
      await tab.load("Navigate", { url });
      return tab;
    },
  };
}

const running = new Set();

function end(child) {
  if (running.delete(child)) process.kill(-child.pid, "SIGKILL");
}

// Whoever interrupts the tests does not want to look for their browsers.
process.on("exit", () => running.forEach(end));
for (const signal of ["SIGINT", "SIGTERM"]) process.once(signal, () => process.exit(1));

/** A tab with the page. What is asked of it brings it to the front. */
class Tab {
  #send;
  #handle;

  constructor(send, handle) {
    this.#send = send;
    this.#handle = handle;
  }

  async load(command, parameters) {
    await this.#send("SwitchToWindow", { handle: this.#handle });
    await this.#send(command, parameters);
    await this.until(() => window.raft !== undefined);
  }

  reload() {
    return this.load("Refresh", {});
  }

  /** What `inPage` returns, or its promise resolves to, when the page calls it with `args`. */
  async evaluate(inPage, ...args) {
    await this.#send("SwitchToWindow", { handle: this.#handle });
    const script = `const [args, done] = arguments;
      new Promise((resolve) => resolve((${inPage})(...args)))
        .then((value) => done({ value }), (error) => done({ error: String(error) }));`;
    const { value: answer } = await this.#send("ExecuteAsyncScript", { script, args: [args] });
    if (answer.error) throw new Error(answer.error);
    return answer.value;
  }

  /** Waits until what `inPage` returns is true. */
  until(inPage, ...args) {
    return until(() => this.evaluate(inPage, ...args), inPage);
  }

  /** Presses the button of this name, as soon as there is one. A shortcut is no part of the name. */
  press(name) {
    return this.until((name) => {
      const words = (button) => [...button.childNodes].flatMap((it) => (it.nodeName === "KBD" ? [] : it.textContent));
      const nameOf = (button) => button.getAttribute("aria-label") ?? words(button).join("").trim();
      const button = [...document.querySelectorAll("button")].find((button) => nameOf(button) === name);
      button?.click();
      return button !== undefined;
    }, name);
  }
}

async function until(ask, what) {
  const end = performance.now() + PATIENCE_MS;
  for (;;) {
    const answer = await ask();
    if (answer) return answer;
    if (performance.now() > end) throw new Error(`never came: ${what}`);
    await delay(20);
  }
}

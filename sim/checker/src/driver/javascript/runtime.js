// Answers the questions of docs/peer-protocol.md with the student's classes `Peer` and `Store`. Before
// `hello`, the host asks `compile` or `load`.
//
// A stage asks thousands of questions, and QuickJS is an interpreter. `stringify`, spreading, `for of`
// and destructuring an array each cost it as much as ten to a hundred calls, so the code that runs
// for each tick and message has as few of them as it can.

import { answerOfStep, answerWith } from "./answers.js";
import { CALL_TIMEOUT_US, beginRequest, endCall } from "./clients.js";
import { EMPTY_DISK, diskOf } from "./disk.js";
import { BEFORE_COMPILING, BEFORE_RUNNING, explain } from "./explain.js";
import { changedFields } from "./fields.js";
import { noteCovered } from "./messages.js";
import { ROLES, Raft, network } from "./raft.js";
import { takeNews } from "./reads.js";
import { Misuse, STAGE, allIds, callMethod, methodNamed, parse, print, run, shown, sourceIn, stringify } from "./run.js";
import { Service, serve, startStore, takeSnapshot } from "./service.js";
import { changedSlips, lookForSlips, watched } from "./slips.js";

/** @import { Machine } from "./run.js" */
/** @typedef {Record<string, any>} Question */

const TICK_US = 50_000;
// Under another name, `eval` sees only global names.
const evaluate = eval;

/** @type {Machine[]} By id. */
const machines = [];
/** @type {Question} */
let question = {};
/** @type {() => any[]} Runs the script, and returns its `Peer` and its `Store`. */
let runScript;
let chance = 1;
/** @type {Set<unknown>} The classes of ours whose subclass needs no further check. */
const checked = new Set();

// Chance and time come from the run. The generator is Lehmer's, whose product fits into 53 bits.
Math.random = () => ((chance = (chance * 48271) % 2147483647) - 1) / 2147483646;
Object.assign(globalThis, {
  Raft,
  Service,
  Date: { now: () => Math.floor(run.nowUs / 1000) },
  console: { log: print, info: print, debug: print, warn: print, error: print },
});
// Nothing would run their callbacks.
for (const name of ["Promise", "queueMicrotask"]) Reflect.deleteProperty(globalThis, name);

/** @param {Question} question */
function prepare({ do: task, code, stage, sources }) {
  const text = code.startsWith("#!") ? `//${code.slice(2)}` : code;
  run.lines = text.split("\n");
  if (task === "load") {
    [run.stage, run.hasSources] = [stage, sources];
    runScript = evaluate(`${BEFORE_RUNNING}${text}\n;return [Peer, typeof Store === "undefined" ? undefined : Store]})`);
    if (sources) lookForSlips([Raft.prototype, Service.prototype]);
    return;
  }
  try {
    evaluate(BEFORE_COMPILING + text);
  } catch (thrown) {
    if (thrown !== 0) throw thrown;
  }
}

/** @type {(id: number) => Machine} */
function newMachine(id) {
  // Before the stage of crashes, all that the peer had at its crash counts as saved.
  if (run.stage < STAGE.crashes && machines[id]) run.disks[id] = diskOf(machines[id].peer);
  const [steps, saved] = [[{ events: [], notes: [] }], run.disks[id] ?? EMPTY_DISK];
  return { id, applied: 0, steps, saved, beforeStore: [], covered: new Map(), waiting: new Map(), fields: new Map() };
}

/** The last stage that the script has the classes for. */
function lastStage() {
  run.machine = newMachine(0);
  return runScript()[1]?.prototype instanceof Service ? STAGE.reads : STAGE.snapshots;
}

/** @param {Question} question */
function hello({ peers, seed }) {
  run.size = peers;
  const stage = (run.stage ||= lastStage());
  chance = 1 + (((seed % 2147483646) * 7919 + 104729) % 2147483646);
  const store = stage >= STAGE.serve ? { store: "append", call_timeout_us: CALL_TIMEOUT_US } : {};
  // A store makes its own snapshots, one stage after its first.
  const snapshots = stage >= STAGE.snapshots && stage !== STAGE.serve;
  return { protocol: 1, peers: allIds(), tick_us: TICK_US, stage, tasks: true, snapshots, ...store };
}

/**
 * Refuses a class that would silently do nothing.
 * @param {any} Own
 * @param {any} Given The class that it extends.
 */
function checkMethods(Own, Given) {
  if (checked.has(Given)) return;
  checked.add(Given);
  for (const name of Object.getOwnPropertyNames(Own.prototype)) {
    const value = Object.getOwnPropertyDescriptor(Own.prototype, name)?.value;
    if (value?.[Symbol.toStringTag] === "AsyncFunction") throw new Misuse("async").at(/\basync\b/);
    if (name !== "constructor" && Object.hasOwn(Given.prototype, name)) {
      throw new Misuse("own_method", name, Given.name).at(methodNamed(name));
    }
  }
}

/** Each start runs the whole script again, so that peers share no variables, and a crash loses them. */
function start() {
  const [Peer, Store] = runScript();
  if (!(Peer?.prototype instanceof Raft)) throw new Misuse("no_class").at(/\bPeer\b/);
  checkMethods(Peer, Raft);
  const hasStore = run.stage >= STAGE.serve;
  if (hasStore && !(Store?.prototype instanceof Service)) throw new Misuse("no_store").at(/\bStore\b/);
  if (hasStore) checkMethods(Store, Service);
  run.handler = "constructor";
  new Peer();
  if (hasStore) startStore(Store);
  const { peer, applied, steps, id } = run.machine;
  const [ownRole] = Object.entries(peer).find(([name, value]) => name !== "role" && ROLES.includes(value)) ?? [];
  if (ownRole === "state" || ownRole === "status") {
    throw new Misuse("own_role", ownRole).at(new RegExp(`\\b${ownRole}\\s*=[^=]`));
  }
  // The rules must know that the service begins empty, although the log does not.
  if (peer.log.base > applied) steps[0].events.push({ do: "apply", peer: id, index: 0, snapshot: true });
}

function tick() {
  const { peer, store } = run.machine;
  callMethod(peer, "onTick");
  if (store && "onTick" in store) callMethod(store, "onTick");
}

/** @type {(id: number, keep: boolean) => void} */
function deliver(id, keep) {
  const { json = "", news } = network.get(id) ?? {};
  const message = parse(json);
  if (!keep) network.delete(id);
  run.sender = message.from;
  noteCovered(message);
  takeNews(news);
  const returned = callMethod(run.machine.peer, "onMessage", watched(message));
  if (returned === undefined) return;
  const result = { ...returned };
  if (result.term !== undefined && (result.voteGranted ?? result.success) !== undefined) {
    throw new Misuse("returned", shown(result)).at(/\breturn\s*\{/);
  }
}

/** Checks what may be wrong for a moment inside a handler, but not at its end. */
function checkIndexes() {
  const { machine } = run;
  const { peer, applied, earlyApply, earlyCommit } = machine;
  machine.earlyApply = machine.earlyCommit = undefined;
  if (earlyCommit && peer.commitIndex > peer.log.lastIndex) {
    throw new Misuse("commit_beyond", peer.commitIndex, peer.log.lastIndex).at(earlyCommit);
  }
  if (earlyApply && applied > peer.commitIndex) {
    throw new Misuse("not_committed", applied, peer.commitIndex).at(earlyApply);
  }
}

/**
 * A leader may save a newer term first and become a follower after that. The rules would see it
 * lead that term while the disk writes, so the change of its role is shown with that of its term.
 * @param {Machine} machine
 */
function showRoleWithTerm({ steps }) {
  const saved = steps.findIndex(({ events }) => events.some((it) => it.do === "state" && "term" in it));
  if (saved < 0 || steps[saved].events.some((it) => "role" in it)) return;
  for (const { events } of steps.slice(saved + 1)) {
    const at = events.findIndex((it) => "role" in it);
    if (at >= 0) return void steps[saved].events.push(...events.splice(at, 1));
  }
}

/**
 * A peer may become a candidate first and raise its term after that. The picture would show a
 * campaign in the old term, so the term is shown first.
 * @param {Machine} machine
 */
function showTermBeforeCampaign({ steps }) {
  for (const { events } of steps) {
    const role = events.findIndex((it) => it.role === "candidate");
    const term = events.findIndex((it) => it.do === "state" && "term" in it);
    if (role >= 0 && role < term) events.splice(role, 0, ...events.splice(term, 1));
  }
}

/**
 * Returns the answer.
 * @param {Question} question
 */
function runPeer({ ask, do: task, peer: id, id: messageId, keep, command }) {
  if (task === "start") machines[id] = newMachine(id);
  const machine = (run.machine = machines[id]);
  const { steps, applied, peer } = machine;
  const hasLed = peer?.role === "leader";
  run.events = run.notes = run.sender = 0;
  run.handler = "";
  if (task === "saved") run.disks[id] = /** @type {any} */ (steps.shift()).disk;
  else if (task === "start") start();
  else if (task === "tick") tick();
  else if (task === "propose") callMethod(peer, "onPropose", command);
  // A service takes no snapshot of what the log's snapshot has already.
  else if (task === "compact" && applied > peer.log.base) callMethod(peer, "onCompact", applied, takeSnapshot());
  else if (task === "deliver") deliver(messageId, keep);
  else if (task === "serve") serve(messageId);
  checkIndexes();
  if (!hasLed && task === "tick" && run.events > 0) showTermBeforeCampaign(machine);
  if (hasLed && steps.length > 1 && task !== "saved") showRoleWithTerm(machine);
  const fields = run.hasSources && task !== "saved" ? changedFields(task === "tick" && run.events === 0) : undefined;
  return answerOfStep(ask, steps[0], fields);
}

/**
 * The answer to a question that has thrown. It leaves out the changes of the unfinished handler,
 * because the rules would take them for a state that lasts.
 * @param {unknown} thrown
 */
function failure(thrown) {
  const { mistake, stack } = explain(thrown, question.ask === undefined);
  if (question.ask === undefined) return { mistake };
  const { id: peer, steps } = run.machine;
  const crash = { do: "crash", peer, error: mistake.text.en, source: sourceIn(stack).slice(0, 8) };
  const notes = steps.flatMap((step) => step.notes);
  // No peer is to blame for a flood: it is often a stall, which the rules can explain.
  const ending = mistake.kind === "flood" ? { events: notes, error: crash.error } : { events: [...notes, crash] };
  return { answer: question.ask, ...ending, mistake: { ...mistake, peer, at_us: run.nowUs }, slips: changedSlips() };
}

/**
 * Returns the answer to a line. It catches nothing: if it throws, the host makes room in the engine
 * and calls it again, with `null` and what was thrown.
 * @param {string | null} line
 * @param {unknown} [thrown]
 */
export function answer(line, thrown) {
  if (line === null) return stringify(failure(thrown));
  question = parse(line);
  const { ask, at, do: task } = question;
  run.nowUs = at;
  if (ask === undefined) {
    prepare(question);
    return "{}";
  }
  if (task === "hello") return stringify({ answer: ask, ...hello(question) });
  if (task === "lose") network.delete(question.id);
  else if (task === "request") return answerWith(ask, stringify(beginRequest(question)));
  else if (task === "return" || task === "fail") return answerWith(ask, stringify(endCall(question.id, task === "fail")));
  else if (task !== "crash" && task !== "store") return runPeer(question);
  return answerWith(ask, "");
}

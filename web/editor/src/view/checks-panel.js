// The bar of the stages, the task with its checks, and the heading of an opened run.

import { button, element, icon, prose } from "./dom.js";
import { said, say } from "./language.js";
import { LIVE_US_MAX } from "./live.js";
import { headlineOf } from "./marks.js";
import { stages } from "./stages.js";
import { titleOf } from "./titles.js";

/** @import { Standing } from "./checks.js" */
/** @import { Mistake } from "./types.js" */
/** @import { Workspace } from "./workspace.js" */

const PAPER = "https://raft.github.io/raft.pdf";
/** A check with no more runs than this is over before its progress could be read. */
const FEW_RUNS = 10;

/** @param {Standing} standing */
function wordFor({ status, isOld }) {
  const word = {
    open: say("not run", "未运行"),
    running: say("running", "运行中"),
    passed: say("passed", "通过"),
    failed: say("failed", "失败"),
    "not-reached": say("not reached", "未到达"),
    mistake: say("stopped", "已停止"),
  }[status];
  return isOld ? say(`${word} before your edit`, `修改前：${word}`) : word;
}

/** @type {(standing: Standing, number?: number) => HTMLElement} */
function sign({ status, isOld }, number) {
  const inside = { passed: icon("check"), failed: icon("close"), "not-reached": icon("minus"), mistake: "!", running: "", open: number && String(number) };
  return element(`span.standing.${status}${isOld ? ".old" : ""}`, { "aria-hidden": true }, inside[status] || "");
}

/** @param {Workspace} workspace */
export function stageBar(workspace) {
  const items = stages().map(({ name }, at) => {
    const [stage, standing] = [at + 1, workspace.checks.standingOfStage(at + 1)];
    const attributes = {
      "aria-current": stage === workspace.stage && "step",
      "aria-label": `${stage}. ${name}: ${wordFor(standing)}`,
      onclick: () => workspace.openStage(stage),
    };
    return element("li", {}, element("button", attributes, sign(standing, stage), " ", element("span.name", {}, name)));
  });
  return [element("ol", {}, items)];
}

/** @param {Workspace} workspace */
export function checksPanel(workspace) {
  const { stage, checks } = workspace;
  const { goal, steps, sections, figure = 2 } = stages()[stage - 1];
  const earlier = checks.failingBefore(stage);
  const rows = (/** @type {string[]} */ names) => element("ul.check-list", {}, names.map((check) => row(workspace, check)));
  const source = element("a.link", { href: PAPER, target: "_blank", rel: "noopener" }, say(`Paper: ${sections}`, `论文：${sections}`), figure > 0 && say(`, figure ${figure}`, `，图 ${figure}`));
  return [
    element("header", {}, element("h2", {}, say(`Stage ${stage}: ${goal}`, `第 ${stage} 阶段：${goal}`)), source),
    element("ul.task", {}, steps.map((step) => element("li", {}, prose(step)))),
    rows(checks.of(stage)),
    element("div", {}, earlier.length > 0 && [element("h3", {}, say("Earlier stages", "之前的阶段")), rows(earlier)]),
    element("div.summary", { role: "status" }, summary(workspace)),
  ];
}

/** @type {(workspace: Workspace, check: string) => HTMLElement} */
function row(workspace, check) {
  const { checks } = workspace;
  const [standing, result, running] = [checks.standing(check), checks.results.get(check), checks.running];
  let note = [element("span", {}, wordFor(standing))];
  if (running?.check === check && running.runs > FEW_RUNS) {
    const { done, runs } = running;
    note = [element("progress", { max: runs, value: done, "aria-hidden": true }), element("span", {}, `${done} / ${runs}`)];
  } else if (standing.status === "passed" && !standing.isOld && result?.isRuledOut) {
    note = [element("span", {}, say("ruled out", "已排除"))];
  } else if (standing.status === "passed" && !standing.isOld && result && result.runs > 1) {
    note = [element("span", {}, say(`passed ${result.runs} runs`, `通过 ${result.runs} 次运行`))];
  }
  const isChosen = workspace.chosen === check && standing.status !== "passed";
  const attributes = { disabled: !result, "aria-current": isChosen, onclick: () => workspace.openCheck(check) };
  const opens = isChosen ? element("span.opens", {}, say("Open", "打开")) : icon("right");
  const reason = isChosen && (result?.awaited ? said(result.awaited) : standing.status === "failed" && workspace.moment?.headline);
  const what = element("span.what-of", {}, element("span.title", {}, titleOf(check)), reason && element("span.reason", {}, prose(reason)));
  return element("li", {}, element("button", attributes, sign(standing), what, element("small", {}, note), opens));
}

/**
 * What the last run of the checks has shown, and what it has covered.
 *
 * @param {Workspace} workspace
 */
function summary(workspace) {
  const { stage, checks, mistake, chosen } = workspace;
  if (workspace.lacksStore) {
    const add = button("main", () => workspace.addStore(), say("Add its skeleton", "添加骨架"));
    return [element("div.box.info", {}, element("p", {}, say("Your file has no store yet.", "你的文件里还没有存储。")), add)];
  }
  if (mistake) return [mistakeBox(workspace, mistake), ...slipBoxes(workspace)];
  if (workspace.isChecking) {
    const { running } = checks;
    const count = running && running.runs > FEW_RUNS ? `, ${running.done} / ${running.runs}` : "";
    const now = running && `${say("Stage", "阶段")} ${checks.stageOf(running.check)}: ${titleOf(running.check)}${count}`;
    // A screen reader cannot keep up with the progress.
    return [element("p.hint", {}, say("Checking… ", "正在检查… "), element("span", { "aria-hidden": true }, now))];
  }
  const passed = checks.passedUpTo(stage);
  const own = checks.standingOfStage(stage);
  if (!passed && own.status === "passed" && !own.isOld && checks.failingBefore(stage).length === 0) {
    const title = say(`Stage ${stage} passed. `, `第 ${stage} 阶段通过。`);
    const limit = say("Not all earlier stages were checked with this code.", "之前的阶段尚未全部用这份代码检查。");
    return [element("div.box.info", {}, element("p", {}, element("b", {}, title), limit), nextButton(workspace))];
  }
  if (!passed) {
    const standing = chosen && checks.standing(chosen);
    const fails = standing && !standing.isOld && standing.status !== "passed";
    return fails ? [element("p.sr-only", {}, `${titleOf(chosen)}: ${wordFor(standing)}`), ...slipBoxes(workspace)] : [];
  }
  const isLast = stage === checks.names.length;
  const title = stage === 1 ? say("Stage 1 passed.", "第 1 阶段通过。") : say(`Stages 1 to ${stage} passed.`, `第 1 至 ${stage} 阶段通过。`);
  const covered = say(` ${passed.checks} checks in ${passed.runs} runs. `, `共 ${passed.checks} 项检查，${passed.runs} 次运行。`);
  const avoided = passed.ruledOut > 0 && say(`Your Raft never reaches the situation tested by ${passed.ruledOut} of them. `, `你的 Raft 不会进入其中 ${passed.ruledOut} 项的情形。`);
  const limit = isLast ? say("Other runs may still break it.", "其他运行仍可能暴露问题。") : say("Later stages were not checked.", "之后的阶段尚未检查。");
  return [element("div.box.passed", {}, element("p", {}, element("b", {}, title), covered, avoided, limit), nextButton(workspace))];
}

/** @param {Workspace} workspace */
function nextButton(workspace) {
  return workspace.stage === workspace.checks.names.length
    ? button("main", () => workspace.playLive(), say("Try to break it", "试着弄坏它"))
    : button("main", () => workspace.openStage(workspace.stage + 1), say("Next stage", "下一阶段"));
}

/** @type {(workspace: Workspace, line: number | null | undefined) => HTMLElement | false} */
function lineButton(workspace, line) {
  const show = () => {
    workspace.set({ tab: "code" });
    workspace.code.goTo(line ?? 1);
    workspace.code.focus();
  };
  return !!line && button("soft", show, say("Show the line", "查看该行"));
}

/** @type {(workspace: Workspace, mistake: Mistake) => HTMLElement} */
function mistakeBox(workspace, mistake) {
  // Beside the list of checks, a mistake with a line is explained at that line.
  const text = element(mistake.line && workspace.view === "checks" ? "span.sr-only" : "span", {}, " ", prose(said(mistake.text)));
  return element("div.box.stopped", {}, element("p", {}, element("b", {}, headlineOf(mistake)), text), lineButton(workspace, mistake.line));
}

/** @param {Workspace} workspace */
const slipBoxes = (workspace) =>
  workspace.slips.map(({ text, line }) =>
    element("div.box.slip", {}, element("p", {}, element("b", {}, say("A possible cause: ", "可能的原因：")), prose(said(text))), lineButton(workspace, line)),
  );

/** @param {Workspace} workspace */
export function runHead(workspace) {
  const { live, chosen, mistake } = workspace;
  const back = element("button.quiet.only-icon", { "aria-label": say("Back to the checks", "返回检查列表"), onclick: () => workspace.showChecks() }, icon("left"));
  const box = (/** @type {string} */ look, /** @type {string} */ text) => element(`div.box.${look}`, {}, element("p", {}, prose(text)));
  if (live) {
    const seconds = LIVE_US_MAX / 1e6;
    const title = element("h2", {}, say("Five peers run your code", "五个节点正在运行你的代码"));
    const waits = element("small.awaited", { hidden: !live.isAwaited }, sign({ status: "running", isOld: false }), say("computing", "计算中"));
    const another = button("link", () => workspace.playAnother(), say("New run", "重新开始"));
    return [
      element("header", {}, back, title, waits, another),
      mistake && mistakeBox(workspace, mistake),
      ...slipBoxes(workspace),
      live.hasEnded && box("info", say(`A live run ends after ${seconds} s. Go back in time, or start a new run.`, `实时运行在 ${seconds} 秒后结束。可以回到过去，或重新开始。`)),
    ];
  }
  if (!chosen) return [];
  const [standing, result] = [workspace.checks.standing(chosen), workspace.checks.results.get(chosen)];
  const awaited = result?.awaited && `${said(result.awaited)} ${say("So this check does not pass.", "因此这项检查不算通过。")}`;
  return [
    element("header", {}, back, element("h2", {}, titleOf(chosen)), sign(standing), element("small", {}, wordFor(standing))),
    awaited && box("stopped", awaited),
    result?.isRuledOut && box("info", say("Your Raft never reaches this situation and violates no invariant, so the check passes.", "你的 Raft 不会进入这种情形，也没有违反任何不变式。这算作通过。")),
    result?.mistake && mistakeBox(workspace, mistake ?? result.mistake),
    ...slipBoxes(workspace),
  ];
}

// What stands below the code: a peer's own fields, and in live play the console of the store.

import { element } from "./dom.js";
import { say } from "./language.js";

/** @import { Field, Request } from "./shown-run.js" */
/** @import { Workspace } from "./workspace.js" */

const REQUESTS_SHOWN = 3;
/** The worker would cut a longer key or value. */
const WORD_CHARS_MAX = 200;

/** @param {Workspace} workspace */
export function fieldsPanel({ fields, moment }) {
  if (!fields || !moment) return [];
  const title = say(`Your fields on peer ${moment.peer}`, `节点 ${moment.peer} 上你的字段`);
  const none = say("Fields of `this` show here; private ones and variables outside the class do not.", "这里显示 `this` 的字段；私有字段和类之外的变量不会显示。");
  const list = element("div.field-list", { tabindex: 0, role: "group", "aria-label": title }, element("dl", {}, fields.map(field)));
  return [element("h2", {}, title), fields.length > 0 ? list : element("p.hint", {}, none.replaceAll("`", ""))];
}

/** @param {Field} field */
function field({ name, text, before, hasChanged }) {
  const old = hasChanged && before !== undefined && [element("del", {}, before), " → "];
  return element(hasChanged ? "div.changed" : "div", {}, element("dt", {}, name), element("dd", {}, old || [], text));
}

/** The console is made once, because drawing it again would disturb the typing. */
export class Console {
  host = element("section.own-console");
  said = element("ol", { "aria-live": "polite" });
  #input = document.createElement("input");
  #send = element("button.soft", { type: "submit" });
  #isWrong = false;

  /** @param {Workspace} workspace */
  constructor(workspace) {
    Object.assign(this.#input, { autocomplete: "off", autocapitalize: "off", spellcheck: false, enterKeyHint: "send" });
    /** @param {Event} event */
    const onsubmit = (event) => {
      event.preventDefault();
      const request = parseRequest(this.#input.value);
      this.#isWrong = !request && this.#input.value.trim() !== "";
      if (request) {
        workspace.page.request(request.key, request.value);
        this.#input.value = "";
      }
      workspace.set({});
    };
    this.host.append(this.said, element("form.ask", { onsubmit }, element("span", { "aria-hidden": true }, "›"), this.#input, this.#send));
  }

  /**
   * Updates the input line, and returns what stands above it.
   *
   * @param {Workspace} workspace
   */
  draw({ requests }) {
    this.host.hidden = !requests;
    this.#input.placeholder = say("put x 8, or get x", "put x 8 或 get x");
    this.#input.ariaLabel = say("A request to your store", "向你的存储发送请求");
    this.#send.textContent = say("Send", "发送");
    const usage = say(`Type put, a key and a value, or get and a key, each of at most ${WORD_CHARS_MAX} characters. Only the checks send appends.`, `请输入 put、键和值，或者 get 和键，各自最多 ${WORD_CHARS_MAX} 个字符。只有检查才会发送 append。`);
    return [...(requests ?? []).slice(-REQUESTS_SHOWN).map(requestLine), this.#isWrong && element("li.wrong", {}, usage)];
  }
}

/** @type {(line: string) => { key: string, value?: string } | undefined} */
function parseRequest(line) {
  const [, op = "", key, value] = /^\s*(put|get)\s+(\S+)(?:\s+(\S.*?))?\s*$/i.exec(line) ?? [];
  const isWhole = op !== "" && (op.toLowerCase() === "put") === (value !== undefined);
  return isWhole && [key, value ?? ""].every((word) => word.length <= WORD_CHARS_MAX) ? { key, value } : undefined;
}

/** @param {Request} request */
function requestLine({ op, key, value, outcome, read }) {
  let answer = say("ok", "成功");
  if (outcome === undefined) answer = say("waiting…", "等待中…");
  else if (outcome !== "ok") answer = say("unknown: it may or may not take effect", "结果未知：可能生效，也可能不生效");
  else if (op === "get") answer = read ?? say("no value", "没有值");
  return element("li", {}, element("code", {}, `${op} ${key} ${value ?? ""}`.trim()), " → ", element(outcome === "ok" ? "b" : "span", {}, answer));
}

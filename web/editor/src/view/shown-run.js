// A run that the worker has made, as the picture and the panels below the code need it.

import { said, say } from "./language.js";
import { titleOf } from "./titles.js";

/** @import { RecordedEvent, Run } from "./types.js" */

/**
 * @typedef {{ name: string, text: string, before?: string, hasChanged: boolean }} Field
 * @typedef {{ op: string, key: string, value?: string, outcome?: string, read?: string }} Request
 */

export class ShownRun {
  /** The lines about requests and their answers. @type {RecordedEvent[]} */
  #clientLines;

  /**
   * @param {Run} run
   * @param {string} code The code that has made it.
   * @param {string} [check] None in live play.
   */
  constructor(run, code, check) {
    this.run = run;
    this.code = code;
    this.check = check;
    this.#clientLines = (run.recording.match(/^\{"at":\d+,"do":"(request|answer)".*$/gm) ?? []).map((line) => JSON.parse(line));
  }

  /** The recording for the picture, with its notes in the page's language. */
  get recording() {
    const { recording, about, translations } = this.run;
    /** @param {string} text */
    const translated = (text) => {
      const zh = Object.hasOwn(translations, text) ? translations[text] : text;
      return text === about && this.check ? say(text, `${titleOf(this.check)}。`) : said({ en: text, zh });
    };
    return (
      recording
        // The page would narrate the last line as "The test passes", also if a check was not reached.
        .replace(/^.*"do":"end","passed":true.*$/m, "")
        // A caption has no room for the error, which stands above the picture and at its line.
        .replace(/("do":"crash","error":)"(?:[^"\\]|\\.)*"/, '$1""')
        .replace(/("do":"note","text":)("(?:[^"\\]|\\.)*")/g, (_, start, text) => start + JSON.stringify(translated(JSON.parse(text))))
    );
  }

  /**
   * The student's own fields of a peer at a time.
   *
   * @type {(peer: number, nowUs: number) => Field[]}
   */
  fieldsAt(peer, nowUs) {
    const changes = this.run.fields.filter((it) => it.peer === peer && it.at_us <= nowUs);
    const life = changes.slice(Math.max(0, changes.findLastIndex((it) => it.starts)));
    /** @type {Map<string, Field>} */
    const fields = new Map();
    for (const { at_us, starts, values } of life) {
      const hasChanged = !starts && at_us === life.at(-1)?.at_us;
      for (const [name, text] of Object.entries(values)) fields.set(name, { name, text, before: fields.get(name)?.text, hasChanged });
    }
    return [...fields.values()];
  }

  /**
   * The requests of clients up to a time, with the answers that they have by then.
   *
   * @type {(nowUs: number) => Request[]}
   */
  requestsAt(nowUs) {
    /** @type {Map<number | undefined, Request>} */
    const requests = new Map();
    for (const { id, op = "", key = "", value, outcome } of this.#clientLines.filter(({ at }) => at <= nowUs)) {
      const asked = requests.get(id);
      requests.set(id, asked ? { ...asked, outcome, read: value } : { op, key, value });
    }
    return [...requests.values()];
  }
}

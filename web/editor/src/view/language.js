// The language of the page. As in its Rust program, a text stands beside its translation.

/** @import { Text } from "./types.js" */

const isChinese = () => document.documentElement.lang.startsWith("zh");

/** @type {<T>(en: T, zh: T) => T} */
export const say = (en, zh) => (isChinese() ? zh : en);

/** @type {(text: Text) => string} */
export const said = ({ en, zh }) => say(en, zh);

/**
 * A time as the page's clock shows it.
 *
 * @param {number} us
 */
export const time = (us) => `${(Math.floor(us / 1000) / 1000).toFixed(3)} ${say("s", "秒")}`;

// Builds elements. Texts only ever become text nodes, so a stranger's code cannot add markup.

/** @typedef {Node | string | false | null | undefined} Child */

/**
 * An attribute that is false or undefined is left out. A function becomes a handler.
 *
 * @param {string} selector A tag with classes, such as `button.soft`.
 * @param {Record<string, string | number | boolean | undefined | ((event: Event) => unknown)>} [attributes]
 * @param {...(Child | Child[])} children
 */
export function element(selector, attributes = {}, ...children) {
  const [tag, ...classes] = selector.split(".");
  const node = document.createElement(tag);
  if (classes.length > 0) node.className = classes.join(" ");
  for (const [name, value] of Object.entries(attributes)) {
    if (typeof value === "function") Reflect.set(node, name, value);
    else if (value !== false && value !== undefined) node.setAttribute(name, String(value));
  }
  for (const child of children.flat()) if (child) node.append(child);
  return node;
}

/** @type {(classes: string, onclick: () => unknown, ...children: Child[]) => HTMLElement} */
export const button = (classes, onclick, ...children) => element(`button.${classes}`, { onclick }, children);

/**
 * Shows the `parts in backticks` as code.
 *
 * @param {string} text
 */
export const prose = (text) => text.split("`").map((part, at) => (at % 2 ? element("code", {}, part) : part));

/** The paths of `web/src/widgets/icon.rs`. */
const ICONS = {
  check: "M5 12.5l4.5 4.5L19 7.5",
  close: "M6 6l12 12M18 6 6 18",
  code: "M9 7l-5 5 5 5M15 7l5 5-5 5",
  down: "M6 9l6 6 6-6",
  help: "M9.2 9.2a2.9 2.9 0 1 1 4.3 2.6c-1 .6-1.5 1.1-1.5 2.2M12 17.5h.01M12 3a9 9 0 1 0 0 18 9 9 0 0 0 0-18",
  left: "M15 6l-6 6 6 6",
  link: "M10 14a4 4 0 0 0 5.7 0l3-3a4 4 0 0 0-5.7-5.7l-1 1M14 10a4 4 0 0 0-5.7 0l-3 3a4 4 0 0 0 5.7 5.7l1-1",
  minus: "M5 12h14",
  open: "M12 15V4m-4 4 4-4 4 4M5 13v6h14v-6",
  play: "M8 5v14l11-7z",
  plus: "M12 5v14M5 12h14",
  right: "M9 6l6 6-6 6",
  save: "M12 4v11m-4-4 4 4 4-4M5 13v6h14v-6",
  text: "M6 3h12v18H6zM9 8h6M9 12h6M9 16h3",
  trash: "M5 7h14M9 7V4h6v3M7 7l1 13h8l1-13",
};

/** @param {keyof typeof ICONS} name */
export function icon(name) {
  const [svg, path] = ["svg", "path"].map((tag) => document.createElementNS("http://www.w3.org/2000/svg", tag));
  svg.setAttribute("class", "sign");
  svg.setAttribute("viewBox", "0 0 24 24");
  svg.setAttribute("aria-hidden", "true");
  path.setAttribute("d", ICONS[name]);
  svg.append(path);
  return svg;
}

/**
 * Makes the children of `parent` look like `wanted`. It keeps the nodes that it can, so that a
 * button keeps its focus, and a click is not lost while results arrive.
 *
 * @param {Node} parent
 * @param {Child[]} wanted
 */
export function patch(parent, wanted) {
  const nodes = wanted.flatMap((child) => (typeof child === "string" ? [new Text(child)] : child ? [child] : []));
  nodes.forEach((next, at) => {
    const old = parent.childNodes[at];
    if (!old) parent.appendChild(next);
    else if (old.nodeName !== next.nodeName) old.replaceWith(next);
    else if (old instanceof Element && next instanceof Element) patchElement(old, next);
    else if (old.nodeValue !== next.nodeValue) old.nodeValue = next.nodeValue;
  });
  while (parent.childNodes.length > nodes.length) parent.lastChild?.remove();
}

/** @type {(old: Element, next: Element) => void} */
function patchElement(old, next) {
  for (const name of old.getAttributeNames()) {
    // The user opens and closes a menu.
    if (!next.hasAttribute(name) && name !== "open") old.removeAttribute(name);
  }
  for (const { name, value } of next.attributes) {
    if (old.getAttribute(name) !== value) old.setAttribute(name, value);
  }
  for (const handler of ["onclick", "onkeydown"]) Reflect.set(old, handler, Reflect.get(next, handler));
  patch(old, [...next.childNodes]);
}

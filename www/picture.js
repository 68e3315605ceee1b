// Turns a table of logs into SVG or PNG. It copies the boxes and texts that the browser has laid
// out, so the file looks like the page, and no second code knows how logs are drawn.

const MARGIN = 12;
const PNG_SCALE = 3;

/**
 * @param {string} name
 * @param {Record<string, string | number>} attributes
 * @returns {SVGElement}
 */
function shape(name, attributes) {
  const element = document.createElementNS("http://www.w3.org/2000/svg", name);
  for (const [key, value] of Object.entries(attributes)) {
    element.setAttribute(key, typeof value === "number" ? value.toFixed(1) : value);
  }
  return element;
}

/**
 * The background, the border and the outline of an element.
 * @param {DOMRect} box
 * @param {CSSStyleDeclaration} style
 * @returns {SVGElement[]}
 */
function boxShapes({ x, y, width, height }, style) {
  const radius = Math.min(parseFloat(style.borderTopLeftRadius), height / 2);
  /** @type {(by: number, paint: Record<string, string | number>) => SVGElement} */
  const grown = (by, paint) =>
    shape("rect", { x: x - by, y: y - by, width: width + 2 * by, height: height + 2 * by, rx: Math.max(0, radius + by), ...paint });
  const shapes = style.backgroundColor === "rgba(0, 0, 0, 0)" ? [] : [grown(0, { fill: style.backgroundColor })];
  /** @type {(kind: string, stroke: string, thickness: number, offset?: number) => void} */
  const addLine = (kind, stroke, thickness, offset = -thickness) => {
    const paint = { fill: "none", stroke, "stroke-width": thickness, "stroke-dasharray": kind === "dashed" ? "5 3" : "none" };
    if (kind !== "none") shapes.push(grown(offset + thickness / 2, paint));
  };
  const [, colour, spread] = /^(.*\)) 0px 0px 0px (\S+) inset$/.exec(style.boxShadow) ?? [];
  if (colour && spread) addLine("solid", colour, parseFloat(spread));
  addLine(style.borderTopStyle, style.borderTopColor, parseFloat(style.borderTopWidth));
  addLine(style.outlineStyle, style.outlineColor, parseFloat(style.outlineWidth), parseFloat(style.outlineOffset));
  return shapes;
}

/**
 * @param {Text} node
 * @param {CSSStyleDeclaration} style
 * @returns {SVGElement}
 */
function textShape(node, style) {
  const range = document.createRange();
  range.selectNodeContents(node);
  const { x, y, height } = range.getBoundingClientRect();
  const size = parseFloat(style.fontSize);
  // Programs for slides ignore `dominant-baseline`.
  const text = shape("text", { x, y: y + height / 2 + 0.35 * size, fill: style.color, "font-size": size });
  for (const name of ["font-family", "font-weight"]) text.setAttribute(name, style.getPropertyValue(name));
  text.setAttribute("text-decoration", style.textDecorationLine);
  text.textContent = node.data;
  return text;
}

/**
 * @param {Element} element
 * @returns {SVGElement[]}
 */
function shapesOf(element) {
  const [box, style] = [element.getBoundingClientRect(), getComputedStyle(element)];
  if (box.width <= 1) return [];
  if (element instanceof SVGPathElement) {
    const { a, b, c, d, e, f } = element.getScreenCTM() ?? new DOMMatrix();
    const transform = `matrix(${[a, b, c, d, e, f].join(" ")})`;
    return [shape("path", { d: element.getAttribute("d") ?? "", fill: style.fill, stroke: style.stroke, transform })];
  }
  const content = [...element.childNodes].flatMap((child) => {
    if (child instanceof Element) return shapesOf(child);
    return child instanceof Text && child.data.trim() ? [textShape(child, style)] : [];
  });
  return [...boxShapes(box, style), ...content];
}

/**
 * @param {Element} element
 * @param {"svg" | "png"} format
 * @returns {Promise<Blob | null>}
 */
export async function pictureOf(element, format) {
  const box = element.getBoundingClientRect();
  const [x, y, width, height] = [box.x - MARGIN, box.y - MARGIN, box.width + 2 * MARGIN, box.height + 2 * MARGIN];
  const svg = shape("svg", { width, height, viewBox: [x, y, width, height].join(" ") });
  const fill = getComputedStyle(element).getPropertyValue("--panel");
  svg.append(shape("rect", { x, y, width, height, fill }), ...shapesOf(element));
  const text = new XMLSerializer().serializeToString(svg);
  if (format === "svg") return new Blob([text], { type: "image/svg+xml" });

  const image = new Image();
  image.src = `data:image/svg+xml,${encodeURIComponent(text)}`;
  await image.decode();
  const canvas = document.createElement("canvas");
  [canvas.width, canvas.height] = [width * PNG_SCALE, height * PNG_SCALE];
  canvas.getContext("2d")?.drawImage(image, 0, 0, canvas.width, canvas.height);
  return new Promise((resolve) => {
    canvas.toBlob(resolve);
  });
}

// Ranks the places of the page together with the answers of the manual, by the manual's own search.
//
// A place is indexed with its texts in all languages, so a query may be in either, or mix them.

/** @import { Section } from "./manual/sections.js" */
/**
 * The title, the description and further texts of a place, for each language. The reader's comes first.
 * @typedef {string[][]} Texts
 */
/** @typedef {[isBug: boolean, texts: Texts]} Place */
/** @typedef {{ address: string, title: string, detail: string }} Result The address of a place is its number. */
/**
 * @typedef {object} Loader
 * @property {((file: "manual/ranking.js") => Promise<typeof import("./manual/ranking.js")>) &
 *   ((file: "manual/sections.js") => Promise<typeof import("./manual/sections.js")>)} raftImport
 */

const { raftImport } = /** @type {Window & typeof globalThis & Loader} */ (window);

const TRANSLATED = ["faq", "troubleshooting"];
const RESULTS_MAX = 8;
/** Ninety short texts about bugs would crowd out the answer to a question on how Raft works. */
const BUG_WEIGHT = 0.8;

/** @type {{ places: string, index: Promise<import("./manual/ranking.js").IndexedSection[]> } | undefined} */
let cached;

/** @type {(address: string, texts: Texts) => Section} */
const sectionOf = (address, texts) => ({
  address,
  page: "",
  heading: texts.map(([title]) => title).join("\n"),
  blocks: texts.flatMap((all) => all.slice(1)),
});

/** @param {boolean} isChinese */
async function answers(isChinese) {
  const { sectionsOf } = await raftImport("manual/sections.js");
  const pages = TRANSLATED.map(async (page) => {
    const files = isChinese ? [".zh.html", ".html"] : [".html", ".zh.html"];
    const [own, other] = await Promise.all(files.map((file) => sectionsOf(`manual/${page}${file}`, "")));
    // A translation has the headings of its original.
    const texts = own.map((section, at) => [section, other[at] ?? section].map((it) => [it.heading, ...it.blocks]));
    return own.map(({ address }, at) => sectionOf(address, texts[at]));
  });
  const terms = sectionsOf("manual/glossary.html", "").then((sections) =>
    sections.flatMap(({ address, blocks }) => blocks.map((row) => sectionOf(address, [row.split(" · ")]))),
  );
  return (await Promise.all([...pages, terms])).flat();
}

/** @type {(places: string, isChinese: boolean) => Promise<import("./manual/ranking.js").IndexedSection[]>} */
async function indexOf(places, isChinese) {
  const [{ createIndex }, manual] = await Promise.all([raftImport("manual/ranking.js"), answers(isChinese)]);
  const own = /** @type {Place[]} */ (JSON.parse(places)).map(([isBug, texts], at) => ({
    ...sectionOf(String(at), texts),
    weight: isBug ? BUG_WEIGHT : 1,
  }));
  return createIndex([...own, ...manual]);
}

/**
 * @param {string} places Each `Place`, as JSON.
 * @param {boolean} isChinese
 * @param {string} query
 * @returns {Promise<string>} The best `Result`s, as JSON.
 */
export async function find(places, isChinese, query) {
  if (cached?.places !== places) cached = { places, index: indexOf(places, isChinese) };
  const index = await cached.index.catch((error) => {
    cached = undefined;
    throw error;
  });
  const { search } = await raftImport("manual/ranking.js");
  const found = search(index, query);
  // Enter takes the first result, and "Faults" must not start random ones.
  const name = query.trim().toLowerCase();
  const named = found.filter(({ section }) => section.heading.toLowerCase().split("\n").includes(name));
  const first = named.filter(({ section }) => /^\d+$/.test(section.address));
  const results = [...new Set([...first, ...found])].slice(0, RESULTS_MAX);
  return JSON.stringify(
    results.map(({ section: { address, heading, blocks } }) => ({ address, title: heading.split("\n")[0], detail: blocks[0] ?? "" })),
  );
}

// The address of the editor: `#write=4`, or with code `#write=4&code=…`. The code is compressed with
// zlib, whose checksum finds a damaged link, and written in base64url. Once that code is
// saved beside the user's own draft, `#write=4&draft=…` names the copy in this browser.

import { base64urlnopad } from "@scure/base";

/** The size of a file that the worker accepts. */
export const CODE_BYTES_MAX = 200_000;
/** The length of the page's other links, which chat programs pass on whole. */
const LINK_MAX = 8192;

export const address = () => new URLSearchParams(location.hash.slice(1));

/** @type {(stage: number, rest: Record<string, string>) => string} */
export const addressOf = (stage, rest) => `${location.origin}${location.pathname}#${new URLSearchParams({ write: String(stage), ...rest })}`;

/**
 * Resolves to undefined if the code is too long for a link, or would not come out of it again.
 *
 * @type {(code: string, stage: number) => Promise<string | undefined>}
 */
export async function linkTo(code, stage) {
  const plain = new Blob([code]);
  const bytes = await new Response(plain.stream().pipeThrough(new CompressionStream("deflate"))).arrayBuffer();
  if (plain.size > CODE_BYTES_MAX || bytes.byteLength > LINK_MAX) return undefined;
  const packed = base64urlnopad.encode(new Uint8Array(bytes));
  const link = addressOf(stage, { code: packed });
  return link.length <= LINK_MAX && (await unpack(packed)) !== undefined ? link : undefined;
}

/**
 * Resolves to undefined if the link is damaged, or holds more than a file may.
 *
 * @param {string} packed
 */
export async function unpack(packed) {
  if (packed.length > LINK_MAX) return undefined;
  try {
    const bytes = Uint8Array.from(base64urlnopad.decode(packed));
    // zlib packs at most about 1,000 to 1, so this takes a few megabytes at worst.
    const stream = new Blob([bytes]).stream().pipeThrough(new DecompressionStream("deflate"));
    return await textOf(await new Response(stream).blob());
  } catch {
    return undefined;
  }
}

/**
 * Resolves to undefined if the file is too large, or neither UTF-8 nor UTF-16 with a byte-order mark.
 *
 * @param {Blob} file
 */
export async function textOf(file) {
  if (file.size > 2 * CODE_BYTES_MAX + 2) return undefined;
  try {
    const reader = new FileReader();
    reader.readAsText(file);
    await new Promise((resolve) => (reader.onloadend = resolve));
    const text = /** @type {string} */ (reader.result);
    // The reader reports no errors, and a valid file may have U+FFFD, too.
    if (text.includes("\uFFFD")) new TextDecoder("utf-8", { fatal: true }).decode(await file.arrayBuffer());
    return text.includes("\0") || new Blob([text]).size > CODE_BYTES_MAX ? undefined : text;
  } catch {
    return undefined;
  }
}

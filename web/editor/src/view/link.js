// The address of the editor: `#write=4`, or with code `#write=4&code=…`. The code is compressed with
// zlib, whose checksum finds a damaged link, and written in base64url.

/** The size of a file that the worker accepts. */
export const CODE_BYTES_MAX = 200_000;
/** The length of the page's other links, which chat programs pass on whole. */
const LINK_MAX = 8192;

export const address = () => new URLSearchParams(location.hash.slice(1));

/** @type {(stage: number, packed?: string) => string} */
export const addressOf = (stage, packed) =>
  `${location.origin}${location.pathname}#write=${stage}${packed ? `&code=${packed}` : ""}`;

/**
 * Resolves to undefined if the code is too long for a link.
 *
 * @type {(code: string, stage: number) => Promise<string | undefined>}
 */
export async function linkTo(code, stage) {
  const plain = new Blob([code]);
  const bytes = await new Response(plain.stream().pipeThrough(new CompressionStream("deflate"))).arrayBuffer();
  if (plain.size > CODE_BYTES_MAX || bytes.byteLength > LINK_MAX) return undefined;
  const base64 = btoa(String.fromCharCode(...new Uint8Array(bytes)));
  const link = addressOf(stage, base64.replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", ""));
  return link.length <= LINK_MAX ? link : undefined;
}

/**
 * Resolves to undefined if the link is damaged, or holds more than a file may.
 *
 * @param {string} packed
 */
export async function unpack(packed) {
  if (packed.length > LINK_MAX) return undefined;
  try {
    const bytes = Uint8Array.from(atob(packed.replaceAll("-", "+").replaceAll("_", "/")), (it) => it.charCodeAt(0));
    // zlib packs at most about 1,000 to 1, so this takes a few megabytes at worst.
    const stream = new Blob([bytes]).stream().pipeThrough(new DecompressionStream("deflate"));
    return await textOf(await new Response(stream).blob());
  } catch {
    return undefined;
  }
}

/**
 * Resolves to undefined if the file is too large, or no text in UTF-8 or UTF-16.
 *
 * @param {Blob} file
 */
export async function textOf(file) {
  if (file.size > 2 * CODE_BYTES_MAX + 2) return undefined;
  try {
    const bytes = new Uint8Array(await file.arrayBuffer());
    const text = new TextDecoder(encodingOf(bytes), { fatal: true }).decode(bytes);
    return text.includes("\0") || new Blob([text]).size > CODE_BYTES_MAX ? undefined : text;
  } catch {
    return undefined;
  }
}

/**
 * UTF-16 begins with its mark, or with an ASCII character, whose other byte is 0.
 *
 * @param {Uint8Array} bytes
 */
function encodingOf([first, second]) {
  if ((first === 0xff && second === 0xfe) || second === 0) return "utf-16le";
  return (first === 0xfe && second === 0xff) || first === 0 ? "utf-16be" : "utf-8";
}

// The engine of the page: QuickJS in wasm. `sim/checker/src/driver/javascript/mod.rs` says what it must do.
//
// This file uses none of the package's own JavaScript. So the imports below are all that a
// student's or a stranger's code can reach, and none of them does anything outside the engine.
//
// An *image* is the whole state of an engine. A new engine is the same wasm instance with an image
// written over it: to make an instance, evaluate the runtime and compile the script would take longer
// than a short run. The first question brings the script. An engine is deterministic, so the image after
// that question is kept, and later runs of the same script begin with it.

/** @typedef {{ bytes: Uint8Array, stackPointer: number, fuel: number }} Image */

// eval, RegExp, JSON, Proxy, Map and Set, typed arrays, Promise. `Date` would bring a clock.
const INTRINSICS = 2 | 4 | 8 | 16 | 32 | 64 | 128;
const STACK_BYTES = 128 << 10;
const BAD_FILE = 8;
const PAGE_BYTES = 64 << 10;
/** Free memory in the image, so that a usual run need not grow it. */
const SPARE_BYTES = 512 << 10;
/** A job compiles its script, and loads it without and with sources. Each image has about 3 MB. */
const BEGINNINGS_MAX = 3;

/**
 * An instance of QuickJS that has not run yet.
 * @param {WebAssembly.Module} module
 * @param {() => boolean} interrupts Is asked after each 10,000 jumps and calls.
 */
function instantiate(module, interrupts) {
  const nothing = () => 0;
  const noFile = () => BAD_FILE;
  const { exports } = new WebAssembly.Instance(module, {
    env: {
      host_interrupt: () => Number(interrupts()),
      host_call: nothing,
      host_get_timezone_offset: nothing,
      host_module_load: nothing,
      host_module_normalize: nothing,
      host_promise_rejection: nothing,
    },
    wasi_snapshot_preview1: {
      /** @type {(clock: number, precision: bigint, at: number) => number} */
      clock_time_get: (_clock, _precision, at) => (bytes().fill(0, at, at + 8), 0),
      random_get: nothing,
      fd_close: noFile,
      fd_fdstat_get: noFile,
      fd_seek: noFile,
      fd_write: noFile,
    },
  });
  const memory = /** @type {WebAssembly.Memory} */ (exports.memory);
  const stackPointer = /** @type {WebAssembly.Global} */ (exports.__stack_pointer);
  const quickjs = /** @type {Record<string, (...values: number[]) => number>} */ (exports);
  let view = new Uint8Array(memory.buffer);
  // A view becomes empty when the memory grows.
  const bytes = () => (view.length > 0 ? view : (view = new Uint8Array(memory.buffer)));

  /** @type {(text: Uint8Array, use: (at: number, length: number) => number) => number} */
  function withText(text, use) {
    const at = quickjs.wasm_malloc(text.length + 1);
    if (!at) throw new Error("out of memory");
    bytes().set(text, at);
    bytes()[at + text.length] = 0;
    const result = use(at, text.length);
    quickjs.wasm_free(at);
    return result;
  }

  /** @param {number} value It is freed. */
  function textOf(value) {
    const at = quickjs.qjs_is_exception(value) ? 0 : quickjs.qjs_get_string(value);
    if (!at) throw new Error("the runtime has failed");
    const text = bytes().slice(at, bytes().indexOf(0, at));
    quickjs.qjs_free_cstring(at);
    quickjs.qjs_free_value(value);
    return text;
  }

  return { quickjs, memory, stackPointer, bytes, withText, textOf };
}

/**
 * Evaluates the runtime, and returns the addresses that a call of it needs.
 * @param {ReturnType<typeof instantiate>} instance
 * @param {string} runtime
 * @param {number} heapBytes
 */
function evaluate({ quickjs, withText }, runtime, heapBytes) {
  quickjs._initialize();
  quickjs.qjs_init2(INTRINSICS);
  quickjs.qjs_set_memory_limit(heapBytes);
  quickjs.qjs_set_max_stack_size(STACK_BYTES);
  quickjs.qjs_set_interrupt_handler(1);
  const [text, name] = [runtime, "runtime"].map((it) => new TextEncoder().encode(it));
  const answer = withText(text, (at, length) => withText(name, (nameAt) => quickjs.qjs_eval(at, length, nameAt, 0)));
  const [self, argv] = [quickjs.qjs_get_undefined(), quickjs.wasm_malloc(8)];
  quickjs.wasm_free(quickjs.wasm_malloc(SPARE_BYTES));
  return { answer, self, argv };
}

/**
 * There is one engine at a time: `start` ends the one before, and `end` frees what it has allocated.
 * @param {WebAssembly.Module} module
 * @param {string} runtime
 * @param {{ fuel: number, refill: number, heapBytes: number }} limits
 */
export function enginesOf(module, runtime, limits) {
  let fuel = limits.fuel;
  const interrupts = () => --fuel < 0;
  let instance = instantiate(module, interrupts);
  const { answer, self, argv } = evaluate(instance, runtime, limits.heapBytes);
  fuel = limits.fuel;
  const fresh = takeImage();
  /** @type {Map<string, { image: Image, answer: Uint8Array }>} What each of the latest first questions has led to. */
  const beginnings = new Map();
  /** The number of the engine that may be asked. */
  let current = 0;

  /** @returns {Image} */
  function takeImage() {
    return { bytes: instance.bytes().slice(), stackPointer: instance.stackPointer.value, fuel };
  }

  /** @param {number} most In bytes. A wasm memory cannot shrink, so this replaces an instance that has more. */
  function limitMemory(most) {
    if (instance.bytes().length > most) instance = instantiate(module, interrupts);
  }

  /** @param {Image} image */
  function restore(image) {
    limitMemory(image.bytes.length);
    const missing = image.bytes.length - instance.bytes().length;
    if (missing > 0) instance.memory.grow(missing / PAGE_BYTES);
    instance.bytes().set(image.bytes);
    instance.stackPointer.value = image.stackPointer;
    fuel = image.fuel;
  }

  /** @param {number[]} values They are freed. */
  function call(...values) {
    const { quickjs, bytes } = instance;
    new Uint32Array(bytes().buffer, argv, values.length).set(values);
    const result = quickjs.qjs_call(answer, self, values.length, argv);
    for (const value of values) quickjs.qjs_free_value(value);
    return result;
  }

  /** @param {Uint8Array} line */
  function ask(line) {
    const { quickjs, withText, textOf } = instance;
    fuel = Math.min(fuel + limits.refill, limits.fuel);
    const result = call(withText(line, quickjs.qjs_new_string));
    if (!quickjs.qjs_is_exception(result)) return textOf(result);
    fuel = limits.fuel;
    quickjs.qjs_set_memory_limit(2 * limits.heapBytes);
    return textOf(call(quickjs.qjs_get_null(), quickjs.qjs_get_exception()));
  }

  /** @param {Uint8Array} line */
  function askFirst(line) {
    const key = new TextDecoder().decode(line);
    const known = beginnings.get(key);
    restore(known?.image ?? fresh);
    const beginning = known ?? { answer: ask(line), image: takeImage() };
    beginnings.delete(key);
    beginnings.set(key, beginning);
    for (const old of [...beginnings.keys()].slice(0, -BEGINNINGS_MAX)) beginnings.delete(old);
    return beginning.answer;
  }

  function start() {
    const number = ++current;
    let hasBegun = false;
    return {
      /** @param {Uint8Array} line UTF-8, like the answer. This throws if the engine is broken. */
      ask(line) {
        if (number !== current) throw new Error("the engine has ended");
        if (hasBegun) return ask(line);
        hasBegun = true;
        return askFirst(line);
      },
    };
  }

  function end() {
    current += 1;
    limitMemory(fresh.bytes.length);
  }

  return { start, end };
}

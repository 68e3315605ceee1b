// Shows the errors that the wasm program cannot show itself: it did not load, cannot start, or has
// crashed.
//
// This script must also run in a browser that is too old for the rest of the page, to tell the user
// so. It therefore uses only ES5 syntax.
(function () {
  "use strict";

  var root = document.documentElement;

  function chosen(what) {
    try {
      return localStorage.getItem("raft-playground-" + what);
    } catch (_) {
      return null; // Without localStorage there is no saved choice.
    }
  }

  // Choose language and theme like the program, which takes over later. Otherwise the page would
  // change its language, or flash from light to dark.
  var tags = [chosen("language")].concat(navigator.languages || navigator.language);
  var spoken = tags.filter(function (tag) {
    return /^(en|zh)/i.test(tag);
  });
  root.lang = (spoken[0] || "en").slice(0, 2).toLowerCase();
  var theme = chosen("theme");
  if (theme === "light" || theme === "dark") root.setAttribute("data-theme", theme);

  // The fragment of a shared run has no `=`. A fragment with view settings has `key=value` pairs.
  if (/^#[^=]+$/.test(location.hash)) root.setAttribute("data-shared", "");

  function onReady(action) {
    if (document.readyState === "loading") document.addEventListener("DOMContentLoaded", action);
    else action();
  }

  function onClick(id, action) {
    document.getElementById(id).addEventListener("click", action);
  }

  /** Shows the error box `id` and its paragraph `id-kind`. `reason` is the technical detail. */
  function show(id, kind, reason) {
    var part = document.getElementById(id + "-" + kind);
    if (part) part.hidden = false;
    document.getElementById(id + "-reason").textContent = reason;
    document.getElementById(id).hidden = false;
    var button = document.getElementById(id + "-reload");
    if (button) button.focus();
  }

  // Show only the first error, because later ones follow from it.
  var stopped = false;
  function stop(action) {
    if (stopped) return;
    stopped = true;
    onReady(action);
  }

  /**
   * Returns the placeholder that is shown while the program loads, or null once the program runs.
   */
  function waiting() {
    return document.querySelector("#app > .frame");
  }

  /**
   * Removes the app and shows an error box instead, because the program did not load or must not
   * start.
   */
  function replace(id, kind, reason) {
    var app = document.getElementById("app");
    if (app) app.parentNode.removeChild(app);
    show(id, kind, reason);
  }

  // A small module that uses every feature of WebAssembly that the program needs: reference types,
  // several results, bulk memory, sign extension and saturating conversions.
  var WASM = [
    0, 97, 115, 109, 1, 0, 0, 0, 1, 7, 1, 96, 1, 127, 2, 127, 127, 3, 2, 1, 0, 4, 4, 1, 111, 0, 0,
    5, 3, 1, 0, 0, 10, 23, 1, 21, 0, 32, 0, 192, 67, 0, 0, 0, 0, 252, 0, 65, 0, 65, 0, 65, 0, 252,
    11, 0, 11,
  ];

  /**
   * Returns true if the page may run WebAssembly. A browser that does not know the keyword
   * 'wasm-unsafe-eval' of the content policy validates a module, but refuses to run it.
   */
  function runsWasm() {
    try {
      return Boolean(new WebAssembly.Instance(new WebAssembly.Module(new Uint8Array(WASM))));
    } catch (error) {
      return false;
    }
  }

  /**
   * Lists the required features that this browser lacks. docs/playground.md names the oldest
   * supported browsers.
   */
  function lacking() {
    var lacks = [];
    function need(name, there) {
      if (!there) lacks.push(name);
    }
    if (WebAssembly.validate(new Uint8Array(WASM))) need("CSP 'wasm-unsafe-eval'", runsWasm());
    else lacks.push("WebAssembly 2.0");
    need("WebAssembly.compileStreaming", WebAssembly.compileStreaming);
    need("<script type=module>", "noModule" in HTMLScriptElement.prototype);
    need("<dialog>", window.HTMLDialogElement && HTMLDialogElement.prototype.showModal);
    var classes = ["BigInt", "TextDecoder", "ReadableStream", "ResizeObserver", "PointerEvent"];
    classes.forEach(function (name) {
      need(name, name in window);
    });
    return lacks;
  }

  // Shows that the browser is not supported. `start.js` sees `data-unfit` and starts nothing.
  function refuse(kind, reason) {
    root.setAttribute("data-unfit", "");
    stop(function () {
      replace("unfit", kind, reason);
    });
  }
  if (typeof WebAssembly !== "object") return refuse("wasm", "WebAssembly");
  var lacks = lacking();
  if (lacks.length) return refuse("old", lacks.join(", "));

  // An embedded page shows fewer controls. Give the placeholder the same layout before the program
  // runs. The browser calls the observer before it paints.
  if (/[?&]embed=1(&|$)/.test(location.search)) {
    new MutationObserver(function (_, observer) {
      var app = document.querySelector(".frame > .app");
      if (!app) return;
      app.className += " embedded";
      observer.disconnect();
    }).observe(document.body, { childList: true, subtree: true });
  }

  // Browser extensions also run scripts in the page, and their errors must be ignored. Our code is
  // a file in the page's folder, or the wasm program, whose stack frames have addresses like
  // `wasm://wasm/1a2b` or `wasm-function[7]`.
  var folder = new URL(".", document.baseURI).href;
  function isOurs(address) {
    var isInside = address.slice(0, folder.length) === folder;
    // Our scripts are files. A script with the address of the page itself was inserted by somebody
    // else.
    return (isInside && /^[^?#]*\.(js|wasm|css)\b/.test(address)) || /^wasm[:-]/.test(address);
  }

  /** Returns the first address in the stack trace of `error`, or "" if there is none. */
  function origin(error) {
    var stack = String((error && error.stack) || "");
    // Some browsers start the stack trace with the message, which may contain addresses too.
    var calls = stack.replace(error && error.message, "");
    return (/[a-z-]+:\/\/[^\s)]+|wasm-function/.exec(calls) || [""])[0];
  }

  function crash(reason) {
    stop(function () {
      show("crash", "", String((reason && reason.stack) || reason));
    });
  }

  // This key is in sessionStorage from an automatic reload until the program starts. It prevents a
  // second automatic reload.
  var ANEW = "raft-playground-anew";
  var hasStarted = false;
  function mayLoadAnew() {
    // A part that a link needs fails after the start, when the key is gone.
    if (hasStarted) return false;
    try {
      if (sessionStorage.getItem(ANEW)) return false;
      sessionStorage.setItem(ANEW, "1");
      return true;
    } catch (_) {
      return false; // Without sessionStorage, nothing could stop an endless loop of reloads.
    }
  }
  addEventListener("TrunkApplicationStarted", function () {
    hasStarted = true;
    try {
      sessionStorage.removeItem(ANEW);
    } catch (_) {
      // If sessionStorage is not available, the key was never set.
    }
  });

  /**
   * Reloads the page and bypasses all caches. A cached file may be damaged, or may belong to a
   * release that the server has replaced.
   */
  function loadAnew() {
    function ask(file) {
      return fetch(file, { cache: "reload" }).catch(ignore);
    }
    function ignore() {}
    function reload() {
      location.reload();
    }
    var tags = document.querySelectorAll("script[integrity], link[integrity]");
    var files = [].map.call(tags, function (tag) {
      return ask(tag.src || tag.href);
    });
    // Unregister the service worker only if the server is reachable, because otherwise its cache is
    // the only copy of the page. A request for `sw.js` tests this: it always goes to the server.
    var forgotten = ask("sw.js").then(function (answer) {
      if (!answer || !answer.ok) return;
      return navigator.serviceWorker.getRegistration().then(function (registration) {
        // Without a worker of our own, this is that of a site above our path.
        var isOurs = registration && registration.scope === new URL(".", answer.url).href;
        return isOurs && registration.unregister();
      });
    });
    Promise.all(files.concat(forgotten.catch(ignore))).then(reload);
  }

  /** Handles a program that did not load. `kind` is `offline`, `refused` or `missing`. */
  function fail(kind, reason) {
    stop(function () {
      // After the first failure, reload automatically. After the second, show the error.
      if (kind !== "offline" && waiting() && mayLoadAnew()) loadAnew();
      else replace("failed", kind, reason);
    });
  }

  function failToLoad(address) {
    fail(navigator.onLine ? "missing" : "offline", address + " has not been loaded");
  }

  addEventListener("raft-failed", function (event) {
    var error = event.detail;
    if (error.kind) fail(error.kind, error.message);
    else crash(error);
  });
  addEventListener("unhandledrejection", function (event) {
    if (isOurs(origin(event.reason)) && !isOfCaller(event.reason)) crash(event.reason);
  });
  /**
   * Returns true if `window.raft` threw `error` because another script made a bad call. That is not
   * a crash of the page.
   */
  function isOfCaller(error) {
    return Boolean(error && error.ofCaller);
  }
  // If a file does not load, only its own element gets the event. So listen in the capture phase. A
  // script element that fails after the program has started is ignored.
  function onError(event) {
    var target = event.target;
    if (target === window) {
      var known = isOurs(event.filename || "") || isOurs(origin(event.error));
      if (known && !isOfCaller(event.error)) crash(event.error || event.message);
    } else if (target instanceof HTMLScriptElement && isOurs(target.src)) {
      onReady(function () {
        if (waiting()) failToLoad(target.src);
      });
    }
  }
  addEventListener("error", onError, true);
  onReady(function () {
    // A script runs only after the style sheets before it have loaded or failed. Their error events
    // are already over, so check each sheet here.
    var styles = document.querySelectorAll("link[rel=stylesheet]");
    [].forEach.call(styles, function (style) {
      if (isOurs(style.href) && !style.sheet) failToLoad(style.href);
    });
    onClick("crash-reload", function () {
      location.reload();
    });
    onClick("failed-reload", loadAnew);
    onClick("crash-copy", function () {
      var text = document.getElementById("crash-reason").textContent;
      if (navigator.clipboard) navigator.clipboard.writeText(text);
    });
  });
})();

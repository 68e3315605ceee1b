// Stands in for a browser's translator. The words stay as they are.

/** Runs in the page. Merges the text nodes of each element into one `<font>`, after its other children. */
export function translateForEver() {
  const translate = () => {
    for (const parent of document.querySelectorAll("#app *:not(font, code, kbd, textarea, option, svg *)")) {
      const texts = [...parent.childNodes].filter((node) => node instanceof Text);
      const words = texts.map(({ data }) => data).join("");
      if (!parent.translate || !/\p{L}/u.test(words)) continue;
      for (const text of texts) text.remove();
      parent.append(Object.assign(document.createElement("font"), { textContent: words }));
    }
  };
  setInterval(translate, 50);
}

// Follows a page that has moved to its new location, and keeps the anchor.

/**
 * The link to the new page, and one for each section whose anchor has changed.
 * @type {HTMLAnchorElement[]}
 */
const [page, ...sections] = [...document.querySelectorAll("a")];
const section = sections.find(({ id }) => `#${encodeURI(id)}` === location.hash);
if (location.hash) page.hash = location.hash;
location.replace((section ?? page).href);

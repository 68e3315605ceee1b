// Shows the manual in the theme that the user has chosen on the page.

try {
  const theme = localStorage.getItem("raft-playground-theme");
  if (theme === "light" || theme === "dark") document.documentElement.dataset.theme = theme;
} catch {
  // Without localStorage there is no saved choice, and the manual follows the system.
}

// CI runs the first variant of a slow flow. `cargo xtask test long-e2e` runs all, for the files that
// the script `variants` of package.json lists.

export const variants = (all) => (process.env.ALL_VARIANTS ? all : all.slice(0, 1));

//! Reads the order of each crate's modules, and finds the imports that violate it.

use crate::source::Sources;

/// The order of one crate.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct Order {
    /// The root file of the crate.
    pub(crate) root: String,
    /// The modules from top to bottom. Modules in the same row do not import each other.
    rows: Vec<Vec<String>>,
}

/// Reads `order.txt`.
///
/// # Errors
/// A line cannot be understood.
pub(crate) fn parse(text: &str) -> Result<Vec<Order>, String> {
    let mut orders: Vec<Order> = Vec::new();
    for (number, line) in (1..).zip(text.lines()) {
        let refuse = |why: &str| format!("order.txt:{number}: {why}");
        let content = line.split('#').next().unwrap_or_default();
        let words: Vec<_> = content.split_whitespace().map(str::to_owned).collect();
        if words.is_empty() {
            continue;
        }
        if !line.starts_with(' ') {
            let [root] = words.as_slice() else {
                return Err(refuse("expected a single crate root file"));
            };
            orders.push(Order { root: root.clone(), ..Order::default() });
            continue;
        }
        let order =
            orders.last_mut().ok_or_else(|| refuse("expected a crate root before this line"))?;
        order.rows.push(words);
    }
    Ok(orders)
}

impl Order {
    fn row(&self, module: &str) -> Option<usize> {
        self.rows.iter().position(|row| row.iter().any(|name| name == module))
    }

    /// Returns one message for each violation of this order, and for each outdated line of it.
    pub(crate) fn problems(&self, sources: &Sources) -> Vec<String> {
        let mut problems = Vec::new();
        for module in sources.modules.iter().filter(|module| self.row(module).is_none()) {
            problems
                .push(format!("{}: module {module} is missing from the module order", self.root));
        }
        for module in self.rows.iter().flatten().filter(|name| !sources.modules.contains(*name)) {
            problems.push(format!("{}: module {module} does not exist", self.root));
        }
        for import in &sources.imports {
            let (Some(from), Some(to)) = (self.row(&import.from), self.row(&import.to)) else {
                continue;
            };
            if to > from {
                continue;
            }
            let place = if to < from { "above" } else { "beside" };
            let (file, line) = (import.file.display(), import.line);
            let (from, to) = (&import.from, &import.to);
            problems
                .push(format!("{file}:{line}: {from} imports {to}, which is listed {place} it"));
        }
        problems
    }
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use super::*;
    use crate::source;

    /// The problems of a crate with one file.
    fn problems(order: &str, code: &str) -> Vec<String> {
        let [order] = parse(order).unwrap().try_into().unwrap();
        let sources = source::read(Path::new("lib.rs"), &|_| Some(code.to_owned())).unwrap();
        order.problems(&sources)
    }

    const DOWN: &str = "mod top { use crate::low; }\n";

    #[test]
    fn imports_down_are_right_and_imports_up_are_named_with_their_line() {
        let order = "lib.rs\n  top\n  low\n";
        assert!(problems(order, &format!("{DOWN}mod low {{}}")).is_empty());
        let up = "mod top {}\nmod low { use crate::top; }";
        assert_eq!(problems(order, up), ["lib.rs:2: low imports top, which is listed above it"]);
    }

    #[test]
    fn no_order_allows_a_circle() {
        let circle = format!("{DOWN}mod low {{ use crate::top; }}");
        for order in ["lib.rs\n top\n low", "lib.rs\n low\n top", "lib.rs\n top low"] {
            assert!(!problems(order, &circle).is_empty(), "{order}");
        }
    }

    #[test]
    fn every_module_has_one_place() {
        let expected = [
            "lib.rs: module new is missing from the module order",
            "lib.rs: module old does not exist",
        ];
        assert_eq!(problems("lib.rs\n  old", "mod new {}"), expected);
    }

    #[test]
    fn a_line_that_makes_no_sense_is_refused() {
        for text in ["  a", "lib.rs main.rs"] {
            assert!(parse(text).unwrap_err().starts_with("order.txt:"), "{text}");
        }
    }
}

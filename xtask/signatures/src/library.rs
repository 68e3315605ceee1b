//! The types of all public items of a library, by the path that a user writes.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::{Map, Value, json};

/// The maximum nesting depth to visit. It stops the walk when re-exports form a cycle.
const DEPTH_MAX: usize = 8;

/// The public items of a library.
#[derive(Debug, Default, PartialEq)]
pub(crate) struct Library {
    /// Types by path.
    types: BTreeMap<String, Value>,
    /// Types that are also exported under an old name: pairs of the old and the new name.
    renamed: BTreeSet<(String, String)>,
}

impl Library {
    /// Reads the JSON output of rustdoc. Returns `None` if the format is unknown.
    pub(crate) fn read(json: &Value) -> Option<Self> {
        let index = json["index"].as_object()?;
        let mut walk = Walk { index, found: BTreeMap::new(), renamed: BTreeSet::new() };
        let root = walk.item(&json["root"])?;
        walk.all(&root["inner"]["module"]["items"], root["name"].as_str()?, 0);
        Some(Self { types: walk.found, renamed: walk.renamed })
    }

    /// Lists the items that `new` lacks or that have another type there.
    pub(crate) fn changes(&self, new: &Self) -> Vec<String> {
        let changed = self.types.iter().filter_map(|(path, old)| match new.types.get(path) {
            Some(now) if new.is_same(old, now) => None,
            Some(new) => Some(format!("{path}\n  was {old}\n  is  {new}")),
            None => Some(format!("{path} is gone")),
        });
        changed.collect()
    }

    /// Returns true if the type `old` from the older version equals the type `new` from this
    /// version. A renamed type counts as equal while its old name is still exported.
    fn is_same(&self, old: &Value, new: &Value) -> bool {
        match (old, new) {
            (Value::Object(old), Value::Object(new)) => {
                let same = |(name, old): (&String, &Value)| match (old, new.get(name)) {
                    (Value::String(old), Some(Value::String(new))) if name == "path" => {
                        old == new || self.renamed.contains(&(old.clone(), new.clone()))
                    }
                    (old, new) => new.is_some_and(|new| self.is_same(old, new)),
                };
                old.len() == new.len() && old.iter().all(same)
            }
            (Value::Array(old), Value::Array(new)) => {
                old.len() == new.len()
                    && old.iter().zip(new).all(|(old, new)| self.is_same(old, new))
            }
            _ => old == new,
        }
    }
}

struct Walk<'a> {
    index: &'a Map<String, Value>,
    found: BTreeMap<String, Value>,
    renamed: BTreeSet<(String, String)>,
}

impl<'a> Walk<'a> {
    fn item(&self, id: &Value) -> Option<&'a Value> {
        self.index.get(&id.as_u64()?.to_string())
    }

    fn all(&mut self, ids: &Value, path: &str, depth: usize) {
        for id in ids.as_array().into_iter().flatten() {
            let Some(item) = self.item(id) else { continue };
            // Rustdoc gives enum variants and trait items the visibility `default`. They count as
            // public here, because their enum or trait is public.
            if ["public", "default"].iter().any(|word| item["visibility"] == *word) {
                self.visit(item, item["name"].as_str().unwrap_or_default(), path, depth);
            }
        }
    }

    fn visit(&mut self, item: &'a Value, name: &str, path: &str, depth: usize) {
        let inner = item["inner"].as_object().and_then(|inner| inner.iter().next());
        let Some((kind, inner)) = inner.filter(|_| depth <= DEPTH_MAX) else { return };
        let (path, depth) = (format!("{path}::{name}"), depth + 1);
        match kind.as_str() {
            "use" => self.exported(inner, path.trim_end_matches("::"), depth),
            "module" => self.all(&inner["items"], &path, depth),
            "struct" | "enum" | "union" | "variant" | "trait" => {
                self.found.insert(path.clone(), json!(kind));
                let parts = [
                    &inner["kind"]["plain"]["fields"],
                    &inner["kind"]["struct"]["fields"],
                    &inner["kind"]["tuple"],
                    &inner["variants"],
                    &inner["items"],
                    &inner["impls"],
                ];
                parts.into_iter().for_each(|ids| self.all(ids, &path, depth));
            }
            // Methods of traits are listed with the trait.
            "impl" if inner["trait"].is_null() => {
                self.all(&inner["items"], path.trim_end_matches("::"), depth);
            }
            "function" => {
                let inputs = inner["sig"]["inputs"].as_array().into_iter().flatten();
                let inputs: Vec<_> = inputs.map(|input| plain(&input[1])).collect();
                let (output, generics) =
                    (plain(&inner["sig"]["output"]), plain(&inner["generics"]));
                self.found.insert(path, json!([inputs, output, generics]));
            }
            "struct_field" => drop(self.found.insert(path, plain(inner))),
            "constant" | "assoc_const" | "type_alias" | "static" => {
                self.found.insert(path, plain(&inner["type"]));
            }
            _ => {}
        }
    }

    /// Adds a re-exported item under the path of the re-export.
    fn exported(&mut self, inner: &Value, path: &str, depth: usize) {
        let Some(item) = self.item(&inner["id"]) else { return };
        if inner["is_glob"] == true {
            let of = &item["inner"];
            for ids in [&of["module"]["items"], &of["enum"]["variants"]] {
                self.all(ids, path, depth);
            }
        } else {
            let name = inner["name"].as_str().unwrap_or_default();
            if let Some(own) = item["name"].as_str().filter(|own| *own != name) {
                self.renamed.insert((name.to_owned(), own.to_owned()));
            }
            self.visit(item, name, path, depth);
        }
    }
}

/// Normalises a type for comparison. Removes rustdoc's ids, which differ in each run, and shortens
/// each path to its last name.
fn plain(of: &Value) -> Value {
    match of {
        Value::Object(parts) => {
            let parts = parts.iter().filter(|(name, _)| *name != "id");
            let part = |(name, part): (&String, &Value)| {
                let last = part.as_str().and_then(|path| path.rsplit("::").next());
                let part = last.filter(|_| name == "path").map_or_else(|| plain(part), Value::from);
                (name.clone(), part)
            };
            Value::Object(parts.map(part).collect())
        }
        Value::Array(parts) => parts.iter().map(plain).collect(),
        other => other.clone(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A library that re-exports `Peer` from a private module. `Peer::step` takes the type
    /// `argument`.
    fn library(argument: &str, id: u64) -> Library {
        let item = |name: Value, visibility: &str, inner: Value| json!({ "name": name, "visibility": visibility, "inner": inner });
        let argument = json!({ "resolved_path": { "path": argument, "id": id, "args": null } });
        let sig = json!({ "inputs": [["self", { "generic": "Self" }], ["it", argument]] });
        let json = json!({ "root": 0, "index": {
            "0": item(json!("lib"), "public", json!({ "module": { "items": [1, 2] } })),
            "1": item(json!("inner"), "crate", json!({ "module": { "items": [3] } })),
            "2": item(json!(null), "public", json!({ "use": { "name": "Peer", "id": 3 } })),
            "3": item(json!("Peer"), "public", json!({ "struct": { "impls": [4] } })),
            "4": item(json!(null), "default", json!({ "impl": { "trait": null, "items": [5] } })),
            "5": item(json!("step"), "public", json!({ "function": { "sig": sig } })),
        } });
        Library::read(&json).unwrap()
    }

    #[test]
    fn an_argument_of_another_type_is_named_with_its_function() {
        let changes = library("Message", 7).changes(&library("Entry", 7));
        assert_eq!(changes.len(), 1);
        assert!(changes[0].starts_with("lib::Peer::step\n  was "), "{changes:?}");
    }

    #[test]
    fn a_renamed_argument_is_the_same_as_long_as_its_old_name_is_exported() {
        let (old, mut new) = (library("Message", 7), library("Letter", 7));
        assert_eq!(old.changes(&new).len(), 1);
        new.renamed.insert(("Message".into(), "Letter".into()));
        assert!(old.changes(&new).is_empty());
    }

    #[test]
    fn a_removed_item_is_named() {
        let mut new = library("Message", 7);
        new.types.remove("lib::Peer::step").unwrap();
        assert_eq!(library("Message", 7).changes(&new), ["lib::Peer::step is gone"]);
        assert!(new.changes(&library("Message", 7)).is_empty(), "more is no loss");
    }

    #[test]
    fn ids_and_paths_in_a_type_do_not_matter() {
        assert_eq!(library("Message", 7), library("crate::message::Message", 8));
    }

    #[test]
    fn an_unknown_format_is_refused() {
        assert_eq!(Library::read(&json!({})), None);
        assert_eq!(Library::read(&json!([1])), None);
    }
}

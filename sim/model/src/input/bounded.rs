//! Deserializes lists and maps up to a maximum length. A longer one is refused at its first extra
//! item.

use std::collections::BTreeMap;
use std::fmt;
use std::marker::PhantomData;

use serde::de::{Deserialize, Deserializer, Error, MapAccess, SeqAccess, Visitor};

/// A list with at most `MAX` items.
pub fn list<'de, D, T, const MAX: usize>(from: D) -> Result<Vec<T>, D::Error>
where
    D: Deserializer<'de>,
    T: Deserialize<'de>,
{
    from.deserialize_seq(List::<T, MAX>(PhantomData))
}

/// At most `MAX` lists with at most `MAX` numbers each.
pub(crate) fn lists<'de, D, const MAX: usize>(from: D) -> Result<Vec<Vec<u64>>, D::Error>
where
    D: Deserializer<'de>,
{
    let lists: Vec<Numbers<MAX>> = list::<_, _, MAX>(from)?;
    Ok(lists.into_iter().map(|numbers| numbers.0).collect())
}

/// At most `MAX` values with names.
pub fn map<'de, D, T, const MAX: usize>(from: D) -> Result<BTreeMap<String, T>, D::Error>
where
    D: Deserializer<'de>,
    T: Deserialize<'de>,
{
    from.deserialize_map(Map::<T, MAX>(PhantomData))
}

struct Numbers<const MAX: usize>(Vec<u64>);

impl<'de, const MAX: usize> Deserialize<'de> for Numbers<MAX> {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        list::<_, _, MAX>(from).map(Self)
    }
}

struct List<T, const MAX: usize>(PhantomData<T>);

impl<'de, T: Deserialize<'de>, const MAX: usize> Visitor<'de> for List<T, MAX> {
    type Value = Vec<T>;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "a list of at most {MAX} items")
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut from: A) -> Result<Vec<T>, A::Error> {
        let mut list = Vec::new();
        while let Some(item) = from.next_element()? {
            if list.len() == MAX {
                return Err(too_many(MAX));
            }
            list.push(item);
        }
        Ok(list)
    }
}

struct Map<T, const MAX: usize>(PhantomData<T>);

impl<'de, T: Deserialize<'de>, const MAX: usize> Visitor<'de> for Map<T, MAX> {
    type Value = BTreeMap<String, T>;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "an object with at most {MAX} fields")
    }

    fn visit_map<A: MapAccess<'de>>(self, mut from: A) -> Result<Self::Value, A::Error> {
        let mut map = BTreeMap::new();
        while let Some((name, value)) = from.next_entry()? {
            if map.len() == MAX {
                return Err(too_many(MAX));
            }
            map.insert(name, value);
        }
        Ok(map)
    }
}

fn too_many<E: Error>(max: usize) -> E {
    E::custom(format_args!("the number of items exceeds the limit of {max}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_too_long_list_is_refused_at_its_first_extra_item() {
        let read = |json: &str| {
            list::<_, u8, 3>(&mut serde_json::Deserializer::from_str(json))
                .map_err(|error| error.to_string())
        };
        assert_eq!(read("[1,2,3]"), Ok(vec![1, 2, 3]));
        // The rest of the text is not read.
        let refused = read("[1,2,3,4,!").unwrap_err();
        assert!(refused.contains("limit of 3"), "{refused}");
        assert!(read("{}").unwrap_err().contains("a list of at most 3"));
    }

    #[test]
    fn lists_of_lists_and_maps_are_bounded_too() {
        let lists = |json: &str| lists::<_, 2>(&mut serde_json::Deserializer::from_str(json));
        assert_eq!(lists("[[1,2],[]]").unwrap(), [vec![1, 2], vec![]]);
        assert!(lists("[[1,2,3]]").is_err() && lists("[[],[],[]]").is_err());
        let map = |json: &str| map::<_, String, 1>(&mut serde_json::Deserializer::from_str(json));
        assert_eq!(map(r#"{"a":"b"}"#).unwrap().len(), 1);
        assert!(map(r#"{"a":"b","c":"d"}"#).is_err());
    }
}

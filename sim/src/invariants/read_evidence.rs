//! Deserializes [`Evidence`] with one loop for all variants. A derived implementation has a
//! separate loop for each variant, which would make the page's download larger.

use std::fmt;

use serde::de::{
    DeserializeSeed, EnumAccess, Error, IgnoredAny, IntoDeserializer as _, MapAccess,
    VariantAccess as _, Visitor,
};
use serde::{Deserialize, Deserializer};

use super::Evidence;

impl<'de> Deserialize<'de> for Evidence {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        from.deserialize_enum("Evidence", &[], Variant(String::new()))
    }
}

/// Reads the name of a variant, and then the fields of the variant with that name.
struct Variant(String);

impl<'de> Visitor<'de> for Variant {
    type Value = Evidence;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a fact of a violation")
    }

    fn visit_enum<A: EnumAccess<'de>>(self, from: A) -> Result<Evidence, A::Error> {
        let (name, fields) = from.variant()?;
        fields.newtype_variant_seed(Self(name))
    }

    fn visit_map<A: MapAccess<'de>>(self, mut fields: A) -> Result<Evidence, A::Error> {
        Evidence::from_fields(&self.0, &mut fields)
    }
}

impl<'de> DeserializeSeed<'de> for Variant {
    type Value = Evidence;

    fn deserialize<D: Deserializer<'de>>(self, from: D) -> Result<Evidence, D::Error> {
        from.deserialize_map(self)
    }
}

/// A variable that receives the value of one field during deserialization.
pub(super) trait Slot<'de, A: MapAccess<'de>> {
    fn read(&mut self, from: &mut A) -> Result<(), A::Error>;

    /// Sets a missing optional field to `None`. Returns false if a required field is missing.
    fn complete(&mut self) -> bool;
}

impl<'de, A: MapAccess<'de>, T: Deserialize<'de>> Slot<'de, A> for Option<T> {
    fn read(&mut self, from: &mut A) -> Result<(), A::Error> {
        *self = Some(from.next_value()?);
        Ok(())
    }

    fn complete(&mut self) -> bool {
        if self.is_none() {
            let absent: Result<T, A::Error> = T::deserialize(().into_deserializer());
            *self = absent.ok();
        }
        self.is_some()
    }
}

/// Reads each field into the slot with its name. After a success, no slot is empty.
#[inline(never)]
pub(super) fn fill<'de, A: MapAccess<'de>>(
    from: &mut A,
    names: &[&'static str],
    slots: &mut [&mut dyn Slot<'de, A>],
) -> Result<(), A::Error> {
    while let Some(key) = from.next_key::<String>()? {
        match names.iter().position(|name| *name == key) {
            Some(at) => slots[at].read(from)?,
            None => from.next_value().map(|IgnoredAny| ())?,
        }
    }
    let missing = slots.iter_mut().position(|slot| !slot.complete());
    missing.map_or(Ok(()), |at| Err(Error::missing_field(names[at])))
}

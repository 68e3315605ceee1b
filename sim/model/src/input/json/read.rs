//! Converts values into types of the program, with `serde`.
//!
//! The methods that are marked `inline(never)` would otherwise be copied into every field of every type that
//! is read, and make the page's program a fifth larger.

use std::borrow::Cow;
use std::fmt;

use serde::de::{
    DeserializeSeed, Deserializer, EnumAccess, Error, Expected, MapAccess, SeqAccess, Unexpected,
    VariantAccess, Visitor,
};

use super::{JsonError, JsonKind, JsonProblem, Node, Value};

impl Error for JsonError {
    fn custom<T: fmt::Display>(why: T) -> Self {
        Self::new(0, why.to_string())
    }

    fn invalid_type(found: Unexpected<'_>, expected: &dyn Expected) -> Self {
        let found = match found {
            Unexpected::Unit => "null".into(),
            Unexpected::Map => "an object".into(),
            Unexpected::Seq => "a list".into(),
            other => other.to_string(),
        };
        Self::unexpected(0, &found, JsonKind::Other(expected.to_string()))
    }

    fn missing_field(field: &'static str) -> Self {
        Self::new(0, JsonProblem::MissingField(field.into()))
    }

    fn unknown_field(field: &str, known: &'static [&'static str]) -> Self {
        Self::new(0, JsonProblem::UnknownField { name: field.into(), known })
    }

    fn unknown_variant(variant: &str, known: &'static [&'static str]) -> Self {
        Self::new(0, JsonProblem::UnknownVariant { name: variant.into(), known })
    }
}

impl JsonError {
    fn unexpected(line: usize, found: &dyn ToString, expected: JsonKind) -> Self {
        Self::new(line, JsonProblem::Unexpected { found: found.to_string(), expected })
    }

    /// Sets the line of the error, unless a more exact one is known.
    #[inline(never)]
    fn on(mut self, line: usize) -> Self {
        if self.0.line == 0 {
            self.0.line = line;
        }
        self
    }

    #[inline(never)]
    fn within(mut self, outer: &str) -> Self {
        let field = &mut self.0.field;
        let joint = if field.is_empty() || field.starts_with('[') { "" } else { "." };
        *field = format!("{outer}{joint}{field}");
        self
    }
}

impl<'de> Node<'de> {
    fn integer(&self) -> Option<i128> {
        self.number().and_then(super::Decimal::whole)
    }

    /// The error for this value when a value of kind `expected` is required.
    fn refused(&self, expected: JsonKind) -> JsonError {
        JsonError::unexpected(self.line, self, expected)
    }

    #[inline(never)]
    fn read_integer<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, JsonError> {
        let number = self.integer().ok_or_else(|| self.refused(JsonKind::WholeNumber))?;
        let read = match (u64::try_from(number), i64::try_from(number)) {
            (Ok(number), _) => visitor.visit_u64(number),
            (_, Ok(number)) => visitor.visit_i64(number),
            _ => Err(JsonError::custom(format!("the number {self} is out of range"))),
        };
        read.map_err(|error: JsonError| error.on(self.line))
    }

    #[inline(never)]
    fn read_list<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, JsonError> {
        let Value::List(items) = self.value else { return Err(self.refused(JsonKind::List)) };
        let read = visitor.visit_seq(Items { at: 0, rest: items.into_iter() });
        read.map_err(|error: JsonError| error.on(self.line))
    }

    #[inline(never)]
    fn read_object<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, JsonError> {
        let Value::Object(members) = self.value else {
            return Err(self.refused(JsonKind::Object));
        };
        let read = visitor.visit_map(Members { rest: members.into_iter(), next: None });
        read.map_err(|error: JsonError| error.on(self.line))
    }

    /// Reads the name of a field or of a variant.
    #[inline(never)]
    fn read_name<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, JsonError> {
        let Value::Text(name) = self.value else { return Err(self.refused(JsonKind::Name)) };
        visitor.visit_str(&name).map_err(|error: JsonError| error.on(self.line))
    }

    #[inline(never)]
    fn read_text<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, JsonError> {
        let read = match self.value {
            Value::Text(Cow::Borrowed(text)) => visitor.visit_borrowed_str(text),
            Value::Text(Cow::Owned(text)) => visitor.visit_string(text),
            Value::Number(word) => visitor.visit_str(&super::number_text(word)),
            _ => return Err(self.refused(JsonKind::Text)),
        };
        read.map_err(|error: JsonError| error.on(self.line))
    }
}

/// Implements each listed serde method by calling the method `$read`.
macro_rules! read {
    ($($method:ident)* => $read:ident) => {
        $(fn $method<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, JsonError> {
            self.$read(visitor)
        })*
    };
}

impl<'de> Deserializer<'de> for Node<'de> {
    type Error = JsonError;

    #[inline(never)]
    fn deserialize_any<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, JsonError> {
        match self.value {
            Value::Null => visitor.visit_unit(),
            Value::Bool(is) => visitor.visit_bool(is),
            Value::Number(_) if self.integer().is_some() => return self.read_integer(visitor),
            Value::Number(word) => visitor.visit_f64(word.parse().unwrap_or(f64::NAN)),
            Value::Text(_) => return self.read_text(visitor),
            Value::List(_) => return self.read_list(visitor),
            Value::Object(_) => return self.read_object(visitor),
        }
        .map_err(|error: JsonError| error.on(self.line))
    }

    read! {
        deserialize_i8 deserialize_i16 deserialize_i32 deserialize_i64 deserialize_i128
        deserialize_u8 deserialize_u16 deserialize_u32 deserialize_u64 deserialize_u128
        => read_integer
    }
    read! { deserialize_str deserialize_string => read_text }
    read! { deserialize_identifier => read_name }
    read! { deserialize_seq => read_list }
    read! { deserialize_map => read_object }

    fn deserialize_tuple<V: Visitor<'de>>(
        self,
        _: usize,
        visitor: V,
    ) -> Result<V::Value, JsonError> {
        self.read_list(visitor)
    }

    fn deserialize_tuple_struct<V: Visitor<'de>>(
        self,
        _: &'static str,
        _: usize,
        visitor: V,
    ) -> Result<V::Value, JsonError> {
        self.read_list(visitor)
    }

    fn deserialize_struct<V: Visitor<'de>>(
        self,
        _: &'static str,
        _: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, JsonError> {
        self.read_object(visitor)
    }

    fn deserialize_bool<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, JsonError> {
        match &self.value {
            Value::Bool(is) => visitor.visit_bool(*is),
            Value::Text(text) if text == "true" => visitor.visit_bool(true),
            Value::Text(text) if text == "false" => visitor.visit_bool(false),
            _ => Err(self.refused(JsonKind::Flag)),
        }
    }

    fn deserialize_option<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, JsonError> {
        match self.value {
            Value::Null => visitor.visit_none(),
            _ => visitor.visit_some(self),
        }
    }

    fn deserialize_newtype_struct<V: Visitor<'de>>(
        self,
        _: &'static str,
        visitor: V,
    ) -> Result<V::Value, JsonError> {
        visitor.visit_newtype_struct(self)
    }

    /// Reads a variant from its name, or from an object that maps the name to the variant's
    /// content.
    fn deserialize_enum<V: Visitor<'de>>(
        self,
        _: &'static str,
        _: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, JsonError> {
        let line = self.line;
        visitor.visit_enum(self.into_variant()?).map_err(|error: JsonError| error.on(line))
    }

    serde::forward_to_deserialize_any! {
        f32 f64 char bytes byte_buf unit unit_struct ignored_any
    }
}

struct Items<'de> {
    at: usize,
    rest: std::vec::IntoIter<Node<'de>>,
}

impl<'de> SeqAccess<'de> for Items<'de> {
    type Error = JsonError;

    #[inline(never)]
    fn next_element_seed<T: DeserializeSeed<'de>>(
        &mut self,
        seed: T,
    ) -> Result<Option<T::Value>, JsonError> {
        let at = self.at;
        self.at += 1;
        let item = self.rest.next().map(|node| seed.deserialize(node));
        item.transpose().map_err(|error| error.within(&format!("[{at}]")))
    }
}

struct Members<'de> {
    rest: std::vec::IntoIter<(Cow<'de, str>, Node<'de>)>,
    next: Option<(Cow<'de, str>, Node<'de>)>,
}

impl<'de> Members<'de> {
    /// The name of the next field. Skips a field that is null, as if it were missing.
    fn next_name(&mut self) -> Option<Node<'de>> {
        let (name, node) = self.rest.find(|(_, node)| !node.is_null())?;
        let line = node.line;
        self.next = Some((name.clone(), node));
        Some(Node { line, value: Value::Text(name), is_edn: false })
    }

    /// Returns the current field's name, for error messages, and its value.
    fn next_value(&mut self) -> Result<(Cow<'de, str>, Node<'de>), JsonError> {
        self.next.take().ok_or_else(|| JsonError::custom("missing value"))
    }
}

impl<'de> MapAccess<'de> for Members<'de> {
    type Error = JsonError;

    #[inline(never)]
    fn next_key_seed<K: DeserializeSeed<'de>>(
        &mut self,
        seed: K,
    ) -> Result<Option<K::Value>, JsonError> {
        self.next_name().map(|name| seed.deserialize(name)).transpose()
    }

    #[inline(never)]
    fn next_value_seed<V: DeserializeSeed<'de>>(&mut self, seed: V) -> Result<V::Value, JsonError> {
        let (name, node) = self.next_value()?;
        seed.deserialize(node).map_err(|error| error.within(&name))
    }
}

struct Variant<'de> {
    name: Cow<'de, str>,
    content: Option<Node<'de>>,
}

impl<'de> Node<'de> {
    fn into_variant(self) -> Result<Variant<'de>, JsonError> {
        match self.value {
            Value::Text(name) => Ok(Variant { name, content: None }),
            Value::Object(mut members) if members.len() == 1 => {
                let (name, content) = members.remove(0);
                Ok(Variant { name, content: Some(content) })
            }
            _ => Err(self.refused(JsonKind::Name)),
        }
    }
}

impl<'de> EnumAccess<'de> for Variant<'de> {
    type Error = JsonError;
    type Variant = Self;

    fn variant_seed<V: DeserializeSeed<'de>>(self, seed: V) -> Result<(V::Value, Self), JsonError> {
        let value = Value::Text(self.name.clone());
        Ok((seed.deserialize(Node { line: 0, value, is_edn: false })?, self))
    }
}

impl<'de> Variant<'de> {
    /// Returns the name and its content.
    fn content(self) -> Result<(Cow<'de, str>, Node<'de>), JsonError> {
        let Self { name, content } = self;
        match content {
            Some(content) => Ok((name, content)),
            None => Err(JsonError::custom(format!("{name} is missing required fields"))),
        }
    }
}

impl<'de> VariantAccess<'de> for Variant<'de> {
    type Error = JsonError;

    fn unit_variant(self) -> Result<(), JsonError> {
        match self.content.filter(|content| !content.is_null()) {
            None => Ok(()),
            Some(content) => {
                let why = format!("expected no value, found {content}");
                Err(JsonError::new(content.line, why).within(&self.name))
            }
        }
    }

    fn newtype_variant_seed<T: DeserializeSeed<'de>>(self, seed: T) -> Result<T::Value, JsonError> {
        let (name, content) = self.content()?;
        seed.deserialize(content).map_err(|error| error.within(&name))
    }

    fn tuple_variant<V: Visitor<'de>>(self, _: usize, visitor: V) -> Result<V::Value, JsonError> {
        let (name, content) = self.content()?;
        content.read_list(visitor).map_err(|error| error.within(&name))
    }

    fn struct_variant<V: Visitor<'de>>(
        self,
        _: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, JsonError> {
        let (name, content) = self.content()?;
        content.read_object(visitor).map_err(|error| error.within(&name))
    }
}

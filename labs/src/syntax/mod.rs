//! Reads Go with Go's own parser.
//!
//! The program in `go/syntax` reports the kind and the position of each node of a file. Kinds and
//! fields have their names of [`go/ast`](https://pkg.go.dev/go/ast), such as `CallExpr` and `Args`.
//! We never print a tree: [`Edits`] put text at the positions and add no line, so that Go's errors
//! and panics name the lines that the student sees.

mod edits;
mod function;
mod parser;
mod tree;

pub(crate) use self::edits::Edits;
pub(crate) use self::function::{Function, Parameter};
pub(crate) use self::parser::Parser;
pub(crate) use self::tree::{File, Node};

//! Reads files and links. They may come from strangers, so nothing in them is trusted.
//!
//! | file | what it reads |
//! | --- | --- |
//! | `text.rs` | the text of a decoded file |
//! | `colour.rs` | text with the colour codes of a terminal |
//! | `json/` | JSON, with the place of each mistake |
//! | `bounded.rs` | lists in JSON, up to their longest legal length |

pub mod bounded;
mod colour;
pub mod json;
pub mod text;

pub use self::colour::without_colours;

//! Reads files and links. They may come from strangers, so nothing in them is trusted.
//!
//! | file | what it reads |
//! | --- | --- |
//! | `text.rs` | text files in any encoding that people save them in |
//! | `colour.rs` | text with the colour codes of a terminal |
//! | `json/` | JSON, with the place of each mistake |
//! | `bounded.rs` | lists in JSON, up to their longest legal length |
//! | `base64.rs` | bytes in links |

pub(crate) mod base64;
pub(crate) mod bounded;
pub(crate) mod colour;
pub(crate) mod json;
pub mod text;

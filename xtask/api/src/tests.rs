//! rustdoc describes small libraries, so these tests also fail if `public-api` cannot read the JSON
//! of a new toolchain.

use std::fs;
use std::process::Command;

use crate::library::Library;

const RELEASE: &str = "
    pub mod net {
        #[derive(Clone)]
        pub struct Letter { pub to: u64 }
        impl Letter { pub fn size(&self) -> usize { 0 } }
        pub fn send(_: Letter) {}
    }
    #[doc(hidden)]
    pub fn plumbing() {}
    pub const PORTS: [u16; 1] = [1];
";

fn library(source: &str) -> Library {
    let folder = tempfile::tempdir().unwrap();
    fs::write(folder.path().join("post.rs"), source).unwrap();
    let mut rustdoc = Command::new("rustdoc");
    rustdoc.env("RUSTC_BOOTSTRAP", "1").arg(folder.path().join("post.rs"));
    rustdoc.args(["-Zunstable-options", "--output-format=json", "--document-hidden-items"]);
    assert!(rustdoc.args(["--edition=2024", "-o"]).arg(folder.path()).status().unwrap().success());
    Library::read(&folder.path().join("post.json")).unwrap()
}

fn lost_after(old: &str, new: &str) -> Vec<String> {
    assert!(RELEASE.contains(old));
    library(&RELEASE.replace(old, new)).lost_since(&library(RELEASE))
}

#[test]
fn another_type_is_a_loss() {
    assert_eq!(lost_after("to: u64", "to: u32"), ["pub net::Letter::to: u64"]);
    assert_eq!(lost_after("_: Letter", "_: &Letter"), ["pub fn net::send(net::Letter)"]);
    assert_eq!(lost_after("-> usize", "-> u8"), ["pub fn net::Letter::size(&self) -> usize"]);
}

#[test]
fn a_hidden_item_and_a_derived_trait_are_promised_too() {
    assert_eq!(lost_after("pub fn plumbing", "fn plumbing"), ["pub fn post::plumbing()"]);
    assert_eq!(lost_after("#[derive(Clone)]", ""), ["impl Clone for net::Letter"]);
}

#[test]
fn growth_is_no_loss() {
    assert_eq!(lost_after("pub to: u64", "pub to: u64, pub from: u64"), [""; 0]);
    assert_eq!(lost_after("pub fn size", "pub const fn size"), [""; 0]);
}

#[test]
fn only_the_growing_tables_may_change_their_length() {
    assert_eq!(lost_after("[u16; 1] = [1]", "[u16; 2] = [1, 2]"), ["pub const PORTS: [u16; 1]"]);
    let zoo = |n| library(&format!("pub mod bugs {{ pub const BUGS: [u8; {n}] = [0; {n}]; }}"));
    assert_eq!(zoo(2).lost_since(&zoo(1)), [""; 0]);
}

#[test]
fn a_struct_may_become_exhaustive_but_not_the_reverse() {
    let (closed, open) = (library("pub struct A;"), library("#[non_exhaustive] pub struct A;"));
    assert_eq!(closed.lost_since(&open), [""; 0]);
    assert_eq!(open.lost_since(&closed), ["pub struct A"]);
}

#[test]
fn an_item_may_move_and_get_a_new_name_while_its_old_path_stays() {
    let moved = RELEASE.replace("mod net", "mod wire").replace("Letter", "Message");
    let with_aliases = |aliases| library(&format!("{moved} pub mod net {{ {aliases} }}"));
    let kept = with_aliases("pub use crate::wire::{Message as Letter, send};");
    assert_eq!(kept.lost_since(&library(RELEASE)), [""; 0]);
    assert!(kept.listing().contains(&"pub use wire::Message as net::Letter".to_owned()));
    let lost = with_aliases("pub use crate::wire::send;").lost_since(&library(RELEASE));
    assert!(lost.contains(&"pub struct post::net::Letter".to_owned()), "{lost:?}");
}

#[test]
fn the_listing_grows_with_all_but_the_internal_module() {
    let listing = |more: &str| library(&format!("{RELEASE} {more}")).listing();
    assert_eq!(listing("pub mod internal { pub struct Pipe { pub width: u8 } }"), listing(""));
    assert_eq!(listing("#[doc(hidden)] pub fn more() {}").len(), listing("").len() + 1);
}

#[test]
fn a_file_of_another_kind_is_refused_by_name() {
    let error = Library::read("Cargo.toml".as_ref()).unwrap_err();
    assert_eq!(error.to_string(), "cannot read Cargo.toml as rustdoc's JSON");
}

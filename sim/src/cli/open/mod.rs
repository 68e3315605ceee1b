//! The command `open`: serves the page and some files, and opens them in a browser.
//!
//! | file | content |
//! | --- | --- |
//! | `page.rs` | the files of the page |
//! | `inputs.rs` | the user's files |
//! | `simulated.rs` | the moment at which a scenario, a trace or a link opens |
//! | `site.rs` | which file has which path |
//! | `browser.rs` | starts a browser, or says how to reach the page |

mod browser;
mod inputs;
mod page;
mod simulated;
mod site;

use std::future::ready;
use std::net::TcpListener;
use std::sync::Arc;

use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};
use raft_checker::verdict::Colour;
use serde_json::json;

use self::site::Site;
use crate::args::{OpenArgs, PORT};
use crate::interrupt;
use crate::output::Output;

/// The number of ports to try if the user names none.
const PORTS_TRIED: u16 = 20;

/// Serves until the process ends.
pub(crate) fn open(args: &OpenArgs, out: &Output) -> Result<u8, String> {
    serve(page::files(out)?, args, "", out)
}

/// Serves the page, and opens it with a view setting.
pub(crate) fn with_view(name: &str, value: &str, out: &Output) -> Result<u8, String> {
    let value = utf8_percent_encode(value, NON_ALPHANUMERIC);
    serve(page::files(out)?, &OpenArgs::default(), &format!("#{name}={value}"), out)
}

/// Runs a command with `--open`, and then opens the files that it has told the user to open.
pub(crate) fn after(
    command: impl FnOnce() -> Result<u8, String>,
    out: &Output,
) -> Result<u8, String> {
    // Without a page, fail before the long work.
    let page = page::files(out)?;
    let code = command()?;
    let files = out.files_to_open();
    if files.is_empty() || interrupt::has_happened() {
        return Ok(code);
    }
    interrupt::release()?;
    serve(page, &OpenArgs { files, ..OpenArgs::default() }, "", out)
}

fn serve(page: page::Files, args: &OpenArgs, fragment: &str, out: &Output) -> Result<u8, String> {
    let site = Site::new(page, inputs::read(&args.files, out)?)?;
    let listener = listen(args)?;
    let port = listener.local_addr().map_err(|error| error.to_string())?.port();
    let start = if args.manual { site::MANUAL } else { site.start() };
    let url = raft_server::address(port) + start + fragment;
    if args.port.is_none() && port != PORT {
        let note = format!(
            "port {PORT} is in use, possibly by another `raft-sim open`. Clusters saved on that \
             port will not appear on port {port}."
        );
        out.say(&out.paint(Colour::Yellow, &note));
    }
    out.say(&format!("serving {url} until you press Ctrl-C"));
    out.tell(&json!({ "url": url, "port": port }));
    browser::show(&url, port, args.no_browser, out);
    let site = Arc::new(site);
    match raft_server::serve_compressed(listener, move |name, _| ready(site.find(&name))) {
        Err(error) => Err(format!("cannot serve the playground: {error}")),
    }
}

fn listen(args: &OpenArgs) -> Result<TcpListener, String> {
    let listen = match args.all_interfaces {
        true => raft_server::listen_on_all_interfaces,
        false => raft_server::listen,
    };
    let Some(port) = args.port else {
        let last = PORT + PORTS_TRIED - 1;
        let free = (PORT..=last).find_map(|port| listen(port).ok());
        return free
            .ok_or(format!("ports {PORT} to {last} are in use; choose another with --port"));
    };
    listen(port).map_err(|error| format!("cannot listen on port {port}: {error}"))
}

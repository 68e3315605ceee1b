//! What `raft-sim open` serves, to whom, and on which port. The page here is a stand-in;
//! `tests/browser/open.test.mjs` uses the real one.

use std::fs;
use std::io::{BufRead as _, BufReader, Lines, Read as _, Write as _};
use std::net::TcpStream;
use std::path::PathBuf;
use std::process::{Child, ChildStdout, Command, Stdio};
use std::sync::Mutex;

use raft_world::sharing::SharedRun;
use serde_json::{Value, json};

use crate::support::assert_mentions;

const RECORDING: &str = include_str!("../../www/example-recording.jsonl");

/// A test's own folder, with a page in `dist`, a recording, and a file that is never named.
struct Folder(PathBuf);

impl Folder {
    fn new(test: &str) -> Self {
        let folder = PathBuf::from(env!("CARGO_TARGET_TMPDIR")).join("open").join(test);
        let _ = fs::remove_dir_all(&folder);
        fs::create_dir_all(folder.join("dist/manual")).unwrap();
        for (name, text) in [
            ("dist/index.html", "<html lang=\"en\">"),
            ("dist/page.wasm", "wasm"),
            ("dist/manual/contents.html", "manual"),
            ("run.jsonl", RECORDING),
            ("other.txt", "not named"),
        ] {
            fs::write(folder.join(name), text).unwrap();
        }
        Self(folder)
    }

    /// The program on a machine without a display.
    fn command(&self, args: &str) -> Command {
        let mut command = Command::new(env!("CARGO_BIN_EXE_raft-sim"));
        command.args(args.split(' ')).current_dir(&self.0).env("RAFT_PLAYGROUND_DIST", "dist");
        for name in ["BROWSER", "DISPLAY", "WAYLAND_DISPLAY", "SSH_CONNECTION", "WSL_DISTRO_NAME"] {
            command.env_remove(name);
        }
        command
    }

    fn open(&self, args: &str) -> Server {
        Server::start(self.command(args).arg("--no-browser"))
    }

    fn stdout(&self, args: &str) -> String {
        String::from_utf8(self.command(args).output().unwrap().stdout).unwrap()
    }
}

/// The error message of a command that must end with code 2.
fn refusal(command: &mut Command) -> String {
    let output = command.output().unwrap();
    assert_eq!(output.status.code(), Some(2), "{output:?}");
    String::from_utf8(output.stderr).unwrap()
}

struct Server {
    process: Child,
    lines: Lines<BufReader<ChildStdout>>,
    /// What it printed before its address.
    notes: String,
    url: String,
    port: u16,
}

impl Server {
    fn start(command: &mut Command) -> Self {
        let mut process = command.stdout(Stdio::piped()).spawn().unwrap();
        let lines = BufReader::new(process.stdout.take().unwrap()).lines();
        let mut server = Self { process, lines, notes: String::new(), url: String::new(), port: 0 };
        loop {
            let line = server.line();
            let Some(rest) = line.strip_prefix("serving http://127.0.0.1:") else {
                server.notes += &line;
                continue;
            };
            server.url = line.split(' ').nth(1).unwrap().into();
            server.port = rest.split('/').next().unwrap().parse().unwrap();
            return server;
        }
    }

    fn line(&mut self) -> String {
        self.lines.next().expect("the program has ended").unwrap()
    }

    /// Returns the status, the headers and the body of the answer.
    fn ask(&self, request: &str, headers: &str) -> (u16, String, String) {
        let (mut stream, mut answer) =
            (TcpStream::connect(("127.0.0.1", self.port)).unwrap(), String::new());
        let request = format!("{request} HTTP/1.1\r\n{headers}\r\nConnection: close\r\n\r\n");
        stream.write_all(request.as_bytes()).unwrap();
        stream.read_to_string(&mut answer).unwrap();
        let (head, body) = answer.split_once("\r\n\r\n").unwrap();
        (head[9..12].parse().unwrap(), head.into(), body.into())
    }

    fn get(&self, path: &str) -> (u16, String, String) {
        self.ask(&format!("GET {path}"), &format!("Host: 127.0.0.1:{}", self.port))
    }

    /// The path of one of the user's files, or of their `list`.
    fn path(&self, name: &str) -> String {
        format!("/files/{}/{name}", self.url.split_once("#files=").unwrap().1)
    }

    fn file(&self, name: &str) -> String {
        self.get(&self.path(name)).2
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        self.process.kill().unwrap();
        self.process.wait().unwrap();
    }
}

#[test]
fn it_serves_the_page_and_the_named_files_and_nothing_else() {
    let server = Folder::new("files").open("open --port 0 run.jsonl");
    assert_eq!(server.get("/?seed=1").2, "<html data-raft-sim lang=\"en\">");
    assert!(server.get("/page.wasm").1.contains("content-type: application/wasm"));
    assert_eq!(server.get("/manual/contents.html").2, "manual");
    assert_eq!(server.get("/manual/").2, "manual");
    assert!(server.get("/manual").1.contains("location: /manual/\r\n"));
    let list: Value = serde_json::from_str(&server.file("list")).unwrap();
    assert_eq!(list, json!({ "names": ["run.jsonl"], "plays_log": false }));
    assert_eq!(server.file("0"), RECORDING);
    let (second, outside) = (server.path("1"), server.path("../../../other.txt"));
    for path in ["/other.txt", "/../other.txt", "/run.jsonl", "/files/0/0", &second, &outside] {
        assert_eq!(server.get(path).0, 404, "{path}");
    }
    assert_eq!(server.ask("POST /", "Host: localhost").0, 405);
}

/// On Linux, 127.0.0.2 is a second address of the machine itself.
#[test]
#[cfg(target_os = "linux")]
fn only_on_request_does_it_listen_on_other_addresses() {
    let folder = Folder::new("interfaces");
    for (args, is_reached) in [("open --port 0", false), ("open --port 0 --all-interfaces", true)] {
        let server = folder.open(args);
        assert_eq!(TcpStream::connect(("127.0.0.2", server.port)).is_ok(), is_reached, "{args}");
        assert_eq!(server.ask("GET /", "Host: example.org").0, 403);
    }
}

#[test]
fn other_hosts_and_origins_are_refused() {
    let server = Folder::new("hosts").open("open --port 0 run.jsonl");
    let status = |headers| server.ask(&format!("GET {}", server.path("0")), headers).0;
    for own in [
        "Host: localhost",
        "Host: [::1]:9000",
        "Host: localhost:9000\r\nOrigin: http://localhost:9000",
    ] {
        assert_eq!(status(own), 200, "{own}");
    }
    for other in [
        "Accept: */*",
        "Host: example.org",
        "Host: localhost.example.org:7238",
        "Host: 127.0.0.1:7238\r\nOrigin: https://example.org",
        "Host: 127.0.0.1:7238\r\nOrigin: http://127.0.0.1:8080",
        "Host: 127.0.0.1:7238\r\nOrigin: null",
    ] {
        assert_eq!(status(other), 403, "{other}");
    }
    assert!(server.get("/").1.contains("cross-origin-resource-policy: same-origin"));
}

/// Held by each test that uses the default port, because tests run at the same time.
static DEFAULT_PORT: Mutex<()> = Mutex::new(());

#[test]
fn it_keeps_its_port_and_says_so_if_it_cannot() {
    let _lock = DEFAULT_PORT.lock();
    let folder = Folder::new("port");
    let first = folder.open("open");
    let (port, second) = (first.port, folder.open("open --manual"));
    assert_eq!(port == 7238, first.notes.is_empty());
    assert!(second.port > port && second.notes.contains("7238 is in use"), "{}", second.notes);
    assert!(second.url.ends_with("/manual/contents.html"));
    let error = refusal(&mut folder.command(&format!("open --port {port}")));
    assert_mentions(&error, &["listen", &format!("port {port}")]);
    assert_eq!(first.get("/").0, 200);
    drop(first);
    assert_eq!(folder.open("open").port, port);
}

#[test]
#[cfg(unix)]
#[ignore = "needs Python: cargo xtask test slow"]
fn peers_opens_its_finding_until_ctrl_c() {
    let _lock = DEFAULT_PORT.lock();
    let folder = Folder::new("finding");
    let port = folder.open("open").port;
    let raft = include_str!("../examples/raft.py");
    let loses_vote = raft.replace("dumps([self.term, self.vote,", "dumps([self.term, -1,");
    fs::write(folder.0.join("raft.py"), loses_vote).unwrap();
    let mut command = folder.command("peers --open --scenario voter-restarts --exec");
    let mut server = Server::start(command.arg("python3 raft.py").env("BROWSER", "true"));
    assert!(server.notes.contains("see it: raft-sim open recordings/voter-restarts-0.jsonl"));
    assert!(server.port == port && server.file("list").contains("voter-restarts-0.jsonl"));
    let stop = format!("kill -INT {}", server.process.id());
    assert!(Command::new("sh").args(["-c", &stop]).status().unwrap().success());
    assert!(!server.process.wait().unwrap().success());
}

#[test]
fn a_scenario_its_trace_and_its_link_are_served_at_their_broken_rule() {
    let folder = Folder::new("simulated");
    let sweep = folder.stdout("sweep --seeds 0..100 --bug 4 --stop-after 1 --json --out .");
    let failure = &serde_json::from_str::<Value>(&sweep).unwrap()["failures"][0];
    let scenario = format!("seed-{}.json", failure["seed"]);
    folder.stdout(&format!("trace {scenario} --out trace.jsonl"));
    let told = folder.stdout(&format!("run {scenario}"));
    let link = told.split_once("open it: ").unwrap().1.trim().trim_start_matches("raft-sim open ");
    for file in [&scenario, "trace.jsonl", link] {
        let run = SharedRun::from_text(&folder.open(&format!("open --port 0 {file}")).file("0"));
        let world = run.unwrap().play().unwrap();
        assert_eq!(world.now_us(), failure["violation"]["at_us"], "{file}");
        assert_eq!(world.violations().len(), 1, "{file}");
    }
}

#[test]
fn a_folder_stands_for_its_recordings() {
    let server = Folder::new("folder").open("open --port 0 .");
    assert!(server.file("list").contains(r#"["run.jsonl"]"#));
}

#[test]
fn files_that_the_page_cannot_show_are_refused_in_the_terminal() {
    let folder = Folder::new("refused");
    let scenario = r#"{"version":1,"seed":1,"peers":3}"#;
    for (name, text) in [("empty", " "), ("a.json", scenario), ("cut.json", &scenario[..20])] {
        fs::write(folder.0.join(name), text).unwrap();
    }
    for (files, reason) in [
        ("missing.jsonl", &["missing.jsonl: "][..]),
        ("empty", &["empty: ", "is empty"]),
        ("cut.json", &["cut.json: "]),
        ("#1damaged", &["link: "]),
        ("dist", &["dist", "no recording"]),
        ("a.json run.jsonl", &["a.json", "separately"]),
    ] {
        let error = refusal(&mut folder.command(&format!("open --port 0 --no-browser {files}")));
        assert_mentions(&error, reason);
    }
}

#[test]
#[cfg(not(feature = "page"))]
fn a_build_without_the_page_says_how_to_get_it() {
    let folder = Folder::new("no-page");
    let error = refusal(folder.command("open run.jsonl").env_remove("RAFT_PLAYGROUND_DIST"));
    assert!(error.contains("cargo install --locked --path sim --features page"), "{error}");
    let early = refusal(folder.command("record --open").env_remove("RAFT_PLAYGROUND_DIST"));
    assert_eq!(early, error);
    let error = refusal(folder.command("open").env("RAFT_PLAYGROUND_DIST", "."));
    assert_mentions(&error, &["RAFT_PLAYGROUND_DIST", "index.html"]);
}

#[test]
fn over_ssh_and_in_wsl_it_says_how_the_browser_reaches_it() {
    let folder = Folder::new("remote");
    let mut command = folder.command("open --port 0");
    command.env("SSH_CONNECTION", "192.0.2.1 50000 192.0.2.2 2222").env("USER", "ada");
    let mut server = Server::start(&mut command);
    let port = server.port;
    assert!(server.line().contains("SSH"));
    assert_eq!(server.line(), format!("  ssh -N -L {port}:127.0.0.1:{port} -p 2222 ada@192.0.2.2"));

    let mut command = folder.command("open --port 0 --no-browser");
    let mut server = Server::start(command.env("WSL_DISTRO_NAME", "Debian"));
    assert_mentions(&server.line(), &["WSL", "Windows"]);
}

#[test]
#[cfg(unix)]
fn the_browser_gets_the_address() {
    let folder = Folder::new("browser");
    let browser = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/support/browser.sh");
    // Reading a named pipe waits until the browser has written.
    let pipe = folder.0.join("url");
    assert!(Command::new("mkfifo").arg(&pipe).status().unwrap().success());
    let server = Server::start(folder.command("open --port 0 run.jsonl").env("BROWSER", browser));
    assert_eq!(fs::read_to_string(pipe).unwrap().trim(), server.url);
}

#[test]
fn play_ends_with_the_command_that_shows_its_file() {
    let folder = Folder::new("closing-line");
    fs::write(folder.0.join("$run.jsonl"), RECORDING).unwrap();
    assert!(folder.stdout("play run.jsonl").contains("see it: raft-sim open "));
    if cfg!(unix) {
        assert!(folder.stdout("play $run.jsonl").ends_with("raft-sim open '$run.jsonl'\n"));
    }
    let hosted = folder.stdout("play run.jsonl --page https://example.org/");
    let last = hosted.lines().last().unwrap();
    assert_mentions(last, &["see it: ", "https://example.org/ ", "drop run.jsonl"]);
}

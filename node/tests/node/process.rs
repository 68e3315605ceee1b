//! `raft-kv-server` as a child process, and a client for it.

use std::io::{self, BufRead as _, BufReader, Read as _, Write as _};
use std::net::{SocketAddr, TcpStream};
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::sync::mpsc::{Receiver, channel};
use std::time::Duration;

pub(crate) const PROGRAM: &str = env!("CARGO_BIN_EXE_raft-kv-server");
/// Whatever takes this long counts as hanging.
pub(crate) const HANG: Duration = Duration::from_secs(120);

/// It is killed with this value.
pub(crate) struct Server {
    pub(crate) child: Child,
    pub(crate) peer: SocketAddr,
    pub(crate) http: SocketAddr,
    pub(crate) log: Receiver<String>,
}

impl Server {
    /// `setup` is for the shell that becomes the server.
    pub(crate) fn start(setup: &str, data: &Path, args: &str) -> Self {
        Self::start_program(PROGRAM, setup, data, args)
    }

    /// Creates a cluster with `args`, and runs the command that this prints.
    pub(crate) fn create(setup: &str, data: &Path, args: &str) -> Self {
        Self::create_with_program(PROGRAM, setup, data, args)
    }

    pub(crate) fn create_with_program(program: &str, setup: &str, data: &Path, args: &str) -> Self {
        let created = shell(program, setup, data, args).output().unwrap();
        assert!(created.status.success(), "{created:?}");
        let line = str::from_utf8(&created.stdout).unwrap().lines().last().unwrap();
        Self::spawn(Command::new("sh").args(["-c", &format!("{setup}\nexec {line}")]))
    }

    pub(crate) fn start_program(program: &str, setup: &str, data: &Path, args: &str) -> Self {
        Self::spawn(&mut shell(program, setup, data, args))
    }

    fn spawn(command: &mut Command) -> Self {
        let mut child = command.stderr(Stdio::piped()).spawn().unwrap();
        let (lines, (sender, log)) =
            (BufReader::new(child.stderr.take().unwrap()).lines(), channel());
        std::thread::spawn(move || {
            lines.map_while(Result::ok).try_for_each(|line| sender.send(line))
        });
        let [peer, http] =
            ["for peers on ", "for HTTP on "].map(|it| find(&log, it).parse().unwrap());
        Self { child, peer, http, log }
    }

    pub(crate) fn signal(&self, name: &str) {
        let script = format!("kill -{name} {}", self.child.id());
        assert!(Command::new("sh").args(["-c", &script]).status().unwrap().success());
    }

    pub(crate) fn call(
        &self,
        request: &str,
        headers: &str,
        body: impl AsRef<[u8]>,
    ) -> (u16, String) {
        Client::connect(self.http, HANG).unwrap().call(request, headers, body.as_ref()).unwrap()
    }
}

pub(crate) fn shell(program: &str, setup: &str, data: &Path, args: &str) -> Command {
    let script = format!(
        "{setup}\nexec \"$0\" --data \"$1\" --listen 127.0.0.1:0 --http 127.0.0.1:0 {args}"
    );
    let mut command = Command::new("sh");
    command.args(["-c", &script, program]).arg(data);
    command
}

impl Drop for Server {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
        if std::thread::panicking() {
            self.log.iter().for_each(|line| eprintln!("{}: {line}", self.peer));
        }
    }
}

/// Waits for a line with `text`, and returns what follows it.
pub(crate) fn find(log: &Receiver<String>, text: &str) -> String {
    let mut skipped = Vec::new();
    while let Ok(line) = log.recv_timeout(HANG) {
        if let Some((_, rest)) = line.split_once(text) {
            return rest.into();
        }
        skipped.push(line);
    }
    panic!("no {text:?} in {skipped:#?}");
}

pub(crate) struct Client(BufReader<TcpStream>);

impl Client {
    pub(crate) fn connect(address: SocketAddr, timeout: Duration) -> io::Result<Self> {
        let socket = TcpStream::connect_timeout(&address, timeout)?;
        socket.set_read_timeout(Some(timeout))?;
        Ok(Self(BufReader::new(socket)))
    }

    /// Returns the status and the body.
    pub(crate) fn call(
        &mut self,
        request: &str,
        headers: &str,
        body: &[u8],
    ) -> io::Result<(u16, String)> {
        let (status, body) = self.call_for_bytes(request, headers, body)?;
        Ok((status, String::from_utf8_lossy(&body).into()))
    }

    pub(crate) fn call_for_bytes(
        &mut self,
        request: &str,
        headers: &str,
        body: &[u8],
    ) -> io::Result<(u16, Vec<u8>)> {
        let head = format!("{request} HTTP/1.1\r\n{headers}content-length: {}\r\n\r\n", body.len());
        self.0.get_mut().write_all(&[head.as_bytes(), body].concat())?;
        let mut head = String::new();
        while !head.ends_with("\r\n\r\n") {
            if self.0.read_line(&mut head)? == 0 {
                return Err(io::ErrorKind::UnexpectedEof.into());
            }
        }
        let length = head.lines().find_map(|line| line.strip_prefix("content-length: "));
        let mut body = vec![0; length.unwrap().parse().unwrap()];
        self.0.read_exact(&mut body)?;
        Ok((head[9..12].parse().unwrap(), body))
    }
}

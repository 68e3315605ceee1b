//! A fixed address in front of a server, whose connections a test can cut.

use std::io::{self, Read as _};
use std::net::{Shutdown, SocketAddr, TcpListener, TcpStream};
use std::sync::{Arc, Mutex};
use std::thread;

#[derive(Default)]
struct Route {
    target: Option<SocketAddr>,
    sockets: Vec<TcpStream>,
    bytes_max: Option<u64>,
}

pub(crate) struct Proxy {
    pub(crate) address: SocketAddr,
    route: Arc<Mutex<Route>>,
}

impl Proxy {
    pub(crate) fn new() -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let proxy = Self { address: listener.local_addr().unwrap(), route: Arc::default() };
        let route = proxy.route.clone();
        thread::spawn(move || {
            for socket in listener.incoming().flatten() {
                let _ = route.lock().unwrap().connect(socket);
            }
        });
        proxy
    }

    /// Each new connection is cut after this many bytes.
    pub(crate) fn limit_connections(&self, bytes_max: Option<u64>) {
        self.route.lock().unwrap().bytes_max = bytes_max;
    }

    /// Cuts all connections. New ones go to `target`, or are closed.
    pub(crate) fn route(&self, target: Option<SocketAddr>) {
        let mut route = self.route.lock().unwrap();
        route.target = target;
        route.sockets.drain(..).for_each(|socket| drop(socket.shutdown(Shutdown::Both)));
    }
}

impl Route {
    fn connect(&mut self, client: TcpStream) -> io::Result<()> {
        let Some(target) = self.target else { return Ok(()) };
        let server = TcpStream::connect(target)?;
        for (from, to) in [(&client, &server), (&server, &client)] {
            let mut from = from.try_clone()?.take(self.bytes_max.unwrap_or(u64::MAX));
            let mut to = to.try_clone()?;
            to.set_nodelay(true)?;
            thread::spawn(move || {
                let _ = io::copy(&mut from, &mut to);
                to.shutdown(Shutdown::Both)
            });
        }
        self.sockets.push(client);
        Ok(())
    }
}

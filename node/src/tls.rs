//! Connections with mutual TLS, or plain ones.

use std::io;
use std::path::Path;
use std::sync::Arc;

use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::TcpStream;
use tokio_rustls::rustls::pki_types::ServerName;

use crate::address;
use crate::certificates::Certificates;
use crate::error::Result;
use crate::options::{Options, Tls};

pub(crate) trait Stream: AsyncRead + AsyncWrite + Send + Unpin {}
impl<T: AsyncRead + AsyncWrite + Send + Unpin> Stream for T {}

#[derive(Clone)]
pub(crate) enum Security {
    LoopbackOnly,
    Insecure,
    Tls(Arc<Certificates>),
}

impl Security {
    pub(crate) fn for_peers(options: &Options) -> Result<Self> {
        Self::trusting(options, |tls| &tls.ca)
    }

    pub(crate) fn for_clients(options: &Options) -> Result<Self> {
        Self::trusting(options, |tls| tls.client_ca.as_ref().unwrap_or(&tls.ca))
    }

    pub(crate) fn for_probes(options: &Options) -> Self {
        if options.is_loopback_only() { Self::LoopbackOnly } else { Self::Insecure }
    }

    fn trusting(options: &Options, authority: fn(&Tls) -> &Path) -> Result<Self> {
        let Some(tls) = &options.tls else {
            return Ok(if options.insecure { Self::Insecure } else { Self::LoopbackOnly });
        };
        Ok(Self::Tls(Certificates::load(authority(tls), &tls.certificate, &tls.key)?.into()))
    }

    pub(crate) async fn accept(&self, socket: TcpStream) -> io::Result<Box<dyn Stream>> {
        socket.set_nodelay(true)?;
        let Self::Tls(certificates) = self else { return Ok(Box::new(socket)) };
        let (acceptor, _) = certificates.current();
        Ok(Box::new(acceptor.accept(socket).await?))
    }

    pub(crate) async fn connect(&self, address: &str) -> io::Result<Box<dyn Stream>> {
        let (host, port) = address::split(address).map_err(io::Error::other)?;
        if matches!(self, Self::LoopbackOnly) && !address::is_loopback(host) {
            return Err(io::Error::other(
                "non-loopback peer connections require TLS or --insecure",
            ));
        }
        let socket = TcpStream::connect((host, port)).await?;
        socket.set_nodelay(true)?;
        let Self::Tls(certificates) = self else { return Ok(Box::new(socket)) };
        let name = ServerName::try_from(host.to_owned()).map_err(io::Error::other)?;
        let (_, connector) = certificates.current();
        Ok(Box::new(connector.connect(name, socket).await?))
    }
}

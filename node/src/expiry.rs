//! Ends a TLS connection when the certificate of its other end expires.

use std::io;
use std::pin::Pin;
use std::task::{Context, Poll, ready};

use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio_rustls::rustls::Error;
use tokio_rustls::rustls::pki_types::UnixTime;

/// Verifies the certificate of a connection for a given time.
pub(crate) type Verify = Box<dyn Fn(UnixTime) -> Result<(), Error> + Send>;

/// A stream that hands over what it has read only while the certificate is valid.
pub(crate) struct UntilExpiry<S> {
    stream: S,
    verify: Verify,
    /// Certificates count whole seconds, so one check in each is enough.
    verified_at: UnixTime,
}

impl<S> UntilExpiry<S> {
    /// Call it right after the handshake.
    pub(crate) fn new(stream: S, verify: Verify) -> Self {
        Self { stream, verify, verified_at: UnixTime::now() }
    }
}

impl<S: AsyncRead + Unpin> AsyncRead for UntilExpiry<S> {
    fn poll_read(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        let filled = buffer.filled().len();
        ready!(Pin::new(&mut self.stream).poll_read(context, buffer))?;
        let now = UnixTime::now();
        if now != self.verified_at
            && let Err(error) = (self.verify)(now)
        {
            buffer.set_filled(filled);
            return Poll::Ready(Err(io::Error::new(io::ErrorKind::InvalidData, error)));
        }
        self.verified_at = now;
        Poll::Ready(Ok(()))
    }
}

impl<S: AsyncWrite + Unpin> AsyncWrite for UntilExpiry<S> {
    fn poll_write(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        bytes: &[u8],
    ) -> Poll<io::Result<usize>> {
        Pin::new(&mut self.stream).poll_write(context, bytes)
    }

    fn poll_flush(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_flush(context)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_shutdown(context)
    }
}

#[tokio::test]
async fn an_open_connection_gives_no_bytes_after_its_certificate_has_expired() {
    use tokio::io::AsyncReadExt as _;
    use tokio_rustls::rustls::CertificateError::Expired;
    for verdict in [Ok(()), Err(Error::from(Expired))] {
        let is_valid = verdict.is_ok();
        let mut stream = UntilExpiry::new(&b"GET"[..], Box::new(move |_| verdict.clone()));
        stream.verified_at = UnixTime::since_unix_epoch(std::time::Duration::ZERO);
        assert_eq!(stream.read_u8().await.ok(), is_valid.then_some(b'G'));
    }
}

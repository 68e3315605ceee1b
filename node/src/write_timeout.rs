//! Ends a connection whose other side reads too slowly.

use std::io::{self, IoSlice};
use std::pin::Pin;
use std::task::{Context, Poll, ready};
use std::time::Duration;

use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::time::{Sleep, sleep};

use crate::throttle::warn_throttled;

/// A reader must take this much within the timeout, so a byte now and then does not keep it alive.
const STEP_BYTES: usize = 1 << 20;

pub(crate) struct WriteTimeout<S> {
    stream: S,
    timeout: Duration,
    /// Runs from the first write that had to wait, with the bytes that were written since.
    timer: Option<(Pin<Box<Sleep>>, usize)>,
}

impl<S> WriteTimeout<S> {
    pub(crate) fn new(stream: S, timeout: Duration) -> Self {
        Self { stream, timeout, timer: None }
    }

    fn limit<T>(&mut self, poll: Poll<io::Result<T>>, cx: &mut Context<'_>) -> Poll<io::Result<T>> {
        if poll.is_ready() {
            return poll;
        }
        let (timer, _) = self.timer.get_or_insert_with(|| (Box::pin(sleep(self.timeout)), 0));
        ready!(timer.as_mut().poll(cx));
        warn_throttled!("connection closed: the client reads its response too slowly");
        Poll::Ready(Err(io::ErrorKind::TimedOut.into()))
    }
}

impl<S: AsyncRead + Unpin> AsyncRead for WriteTimeout<S> {
    fn poll_read(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_read(cx, buffer)
    }
}

impl<S: AsyncWrite + Unpin> AsyncWrite for WriteTimeout<S> {
    fn poll_write(
        self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        bytes: &[u8],
    ) -> Poll<io::Result<usize>> {
        self.poll_write_vectored(cx, &[IoSlice::new(bytes)])
    }

    fn poll_write_vectored(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        slices: &[IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        let poll = Pin::new(&mut self.stream).poll_write_vectored(cx, slices);
        let count = ready!(self.limit(poll, cx))?;
        self.timer.take_if(|(_, written)| {
            *written += count;
            *written >= STEP_BYTES
        });
        Poll::Ready(Ok(count))
    }

    /// Otherwise hyper would copy each response into a buffer that no limit counts.
    fn is_write_vectored(&self) -> bool {
        true
    }

    fn poll_flush(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        let poll = Pin::new(&mut self.stream).poll_flush(cx);
        self.limit(poll, cx).map_ok(|()| self.timer = None)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        let poll = Pin::new(&mut self.stream).poll_shutdown(cx);
        self.limit(poll, cx)
    }
}

#[cfg(test)]
#[tokio::test]
async fn a_reader_that_takes_single_bytes_is_cut_off() {
    use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
    let (near, mut far) = tokio::io::duplex(1);
    tokio::spawn(async move { while far.read_u8().await.is_ok() {} });
    let result = WriteTimeout::new(near, Duration::ZERO).write_all(&vec![0; STEP_BYTES]).await;
    assert_eq!(result.unwrap_err().kind(), io::ErrorKind::TimedOut);
}

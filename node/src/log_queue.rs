//! Writes log lines on a thread of its own, so that a log that nobody reads stops nothing.
//!
//! A line normally waits until it is written, so none is lost when the process exits. Once the
//! output is stuck, lines wait in a bounded queue instead, and further ones are counted and dropped.

use std::io::{self, Write};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering::Relaxed};
use std::sync::mpsc::{RecvTimeoutError, Sender, SyncSender, channel, sync_channel};
use std::thread;
use std::time::Duration;

const QUEUED_LINES: usize = 1024;
/// After this time, the output counts as stuck until the queue is empty.
const PATIENCE: Duration = Duration::from_millis(100);

pub(crate) struct LogQueue {
    /// The thread drops a line's sender when it has written the line.
    lines: SyncSender<(Vec<u8>, Sender<()>)>,
    backlog: Arc<Backlog>,
}

#[derive(Default)]
struct Backlog {
    is_stuck: AtomicBool,
    dropped: AtomicUsize,
}

impl LogQueue {
    pub(crate) fn spawn(mut output: impl Write + Send + 'static) -> io::Result<Self> {
        let (lines, queue) = sync_channel(QUEUED_LINES);
        let log = Self { lines, backlog: Arc::default() };
        let backlog = log.backlog.clone();
        thread::Builder::new().name("raft-log".into()).spawn(move || {
            while let Ok(first) = queue.recv() {
                for (line, _waiting) in [first].into_iter().chain(queue.try_iter()) {
                    let _ = output.write_all(&line);
                }
                backlog.is_stuck.store(false, Relaxed);
                if let dropped @ 1.. = backlog.dropped.swap(0, Relaxed) {
                    let _ =
                        writeln!(output, "dropped {dropped} lines, because the log was not read");
                }
            }
        })?;
        Ok(log)
    }
}

impl Write for &LogQueue {
    fn write(&mut self, line: &[u8]) -> io::Result<usize> {
        let (waiting, written) = channel();
        if self.lines.try_send((line.into(), waiting)).is_err() {
            self.backlog.dropped.fetch_add(1, Relaxed);
        } else if !self.backlog.is_stuck.load(Relaxed)
            && written.recv_timeout(PATIENCE) == Err(RecvTimeoutError::Timeout)
        {
            self.backlog.is_stuck.store(true, Relaxed);
        }
        Ok(line.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

#[test]
fn a_stuck_output_blocks_no_line_and_each_is_written_or_counted() {
    let (reader, writer) = io::pipe().unwrap();
    let (log, line) = (LogQueue::spawn(writer).unwrap(), format!("{:999}\n", ""));
    (0..5000).for_each(|_| (&log).write_all(line.as_bytes()).unwrap());
    drop(log);
    let text = io::read_to_string(reader).unwrap();
    let dropped: usize = text.split_whitespace().filter_map(|it| it.parse::<usize>().ok()).sum();
    assert!(dropped > 0);
    assert_eq!(text.matches(&line).count() + dropped, 5000);
}

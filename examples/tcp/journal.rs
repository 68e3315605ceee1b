//! The disk of a peer: one file, to which each [`Ready`](raft_core::Ready) adds a record.
//!
//! ```text
//! file:   MAGIC, frame, frame, ...
//! frame:  length, checksum of the record, checksum of these two, record, END
//! ```
//!
//! Each frame is flushed before the next one is written, so a crash can tear only the last frame:
//! its end is missing or consists of zeros. No message depends on a torn frame, and it is cut.
//!
//! Everything else is damage, and the peer refuses to start, because it may have acknowledged the
//! data. That includes a wrong checksum in a last frame that has its `END`. A disk that writes the
//! end of a frame before the middle can thus cause a needless refusal, which is the safe mistake.
//! The first frame cannot be torn, because a file gets its name only when it is complete.
//!
//! No format can tell a torn end from flushed frames that a disk has later dropped or zeroed.

use std::collections::BTreeMap;
use std::fs::{self, File, OpenOptions};
use std::io::{self, Write as _};
use std::path::{Path, PathBuf};

use raft_core::eraftpb::{ConfState, Entry, HardState, Snapshot};
use raft_core::prost::{self, Message as _};
use raft_core::{MemStorage, Storage as _, StorageError};

use crate::{Result, journal_v1};

/// The start of the file, with the version of its format.
const MAGIC: &[u8] = b"RAFTJNL2";
/// The size of the length and the two checksums.
const HEADER_BYTES: usize = 12;
/// The last byte of a frame. A record may end with zeros; this byte separates them from the zeros
/// of a torn end.
const END: u8 = 0xff;

#[derive(Clone, PartialEq, prost::Message)]
#[prost(prost_path = "raft_core::prost")]
pub(crate) struct JournalId {
    #[prost(uint64, tag = "1")]
    pub(crate) peer: u64,
    #[prost(uint64, tag = "2")]
    pub(crate) id: u64,
}

/// Changes that are written together.
#[derive(Clone, PartialEq, prost::Message)]
#[prost(prost_path = "raft_core::prost")]
pub(crate) struct Record {
    /// The first members of the cluster.
    #[prost(message, optional, tag = "1")]
    pub(crate) members: Option<ConfState>,
    /// A snapshot that replaces the whole log.
    #[prost(message, optional, tag = "2")]
    pub(crate) snapshot: Option<Snapshot>,
    /// Entries that replace all entries from their first index on.
    #[prost(message, repeated, tag = "3")]
    pub(crate) entries: Vec<Entry>,
    /// Term, vote and commit index.
    #[prost(message, optional, tag = "4")]
    pub(crate) hard_state: Option<HardState>,
    /// How often the peer has started, or 0 if the number is unchanged.
    #[prost(uint64, tag = "5")]
    pub(crate) starts: u64,
    /// Additions to [`Journal::journal_ids`].
    #[prost(message, repeated, tag = "6")]
    pub(crate) journal_ids: Vec<JournalId>,
    /// The number of the cluster's first members, or 0 if it is unchanged.
    #[prost(uint64, tag = "7")]
    pub(crate) first_member_count: u64,
}

impl Record {
    /// Applies the record to `log`, both after writing it and at each start.
    pub(crate) fn apply_to(&self, log: &mut MemStorage) -> Result<(), StorageError> {
        if let Some(members) = &self.members {
            log.set_conf_state(members.clone());
        }
        if let Some(snapshot) = &self.snapshot {
            log.apply_snapshot(snapshot.clone())?;
        }
        log.append(&self.entries)?;
        if let Some(state) = self.hard_state {
            log.set_hard_state(state);
        }
        Ok(())
    }
}

/// After an error the content of the file is unknown. The peer must stop and open it again.
#[derive(Default)]
pub(crate) struct Journal {
    path: PathBuf,
    /// `None` until the first record creates the file.
    file: Option<File>,
    /// How often the peer has started.
    pub(crate) starts: u64,
    /// The journal ids of this peer and of the peers that it has met. See `contacts.rs`.
    pub(crate) journal_ids: BTreeMap<u64, u64>,
    /// The number of the cluster's first members, or 0 if it is unknown.
    pub(crate) first_member_count: u64,
}

impl Journal {
    /// Reads the journal and cuts a torn end. A damaged file stays as it is.
    pub(crate) fn open(path: &Path) -> Result<(Self, MemStorage)> {
        let mut journal = Self { path: std::path::absolute(path)?, ..Self::default() };
        let mut log = MemStorage::new();
        let bytes = match fs::read(path) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok((journal, log)),
            bytes => bytes?,
        };
        let is_current = bytes.starts_with(MAGIC);
        let frames = if is_current { read_frames(&bytes) } else { journal_v1::read_frames(&bytes) };
        let (bodies, length) = frames.map_err(|(position, damage)| {
            format!("the journal is damaged at byte {position}: {damage}")
        })?;
        let records = bodies.into_iter().map(Record::decode).collect::<Result<Vec<_>, _>>()?;
        for record in &records {
            record.apply_to(&mut log)?;
            journal.remember(record);
        }
        if is_current {
            let file = OpenOptions::new().append(true).open(path)?;
            file.set_len(length as u64)?;
            // A killed process may have written a frame or renamed the file without a flush.
            file.sync_all()?;
            flush_name(&journal.path)?;
            journal.file = Some(file);
        } else {
            journal.replace(&records)?;
        }
        if length < bytes.len() {
            eprintln!("cut a torn end of {} bytes from the journal", bytes.len() - length);
        }
        Ok((journal, log))
    }

    /// Returns true if there is no file yet.
    pub(crate) fn is_new(&self) -> bool {
        self.file.is_none()
    }

    /// Writes a record. It is on disk when the function returns.
    pub(crate) fn write(&mut self, record: &Record) -> Result<()> {
        self.remember(record);
        let Some(file) = &mut self.file else { return self.replace(std::slice::from_ref(record)) };
        file.write_all(&frame(record)?)?;
        Ok(file.sync_data()?)
    }

    /// Replaces the journal by the content of `log`, which has a snapshot.
    pub(crate) fn rewrite(&mut self, log: &MemStorage) -> Result<()> {
        self.replace(&[Record {
            members: None,
            snapshot: Some(log.snapshot()?),
            entries: log.all_entries().to_vec(),
            hard_state: Some(log.initial_state()?.hard_state),
            starts: self.starts,
            journal_ids: self
                .journal_ids
                .iter()
                .map(|(&peer, &id)| JournalId { peer, id })
                .collect(),
            first_member_count: self.first_member_count,
        }])
    }

    fn remember(&mut self, record: &Record) {
        self.starts = self.starts.max(record.starts);
        self.first_member_count = self.first_member_count.max(record.first_member_count);
        self.journal_ids.extend(record.journal_ids.iter().map(|known| (known.peer, known.id)));
    }

    /// A crash leaves either the whole old file or the whole new one.
    fn replace(&mut self, records: &[Record]) -> Result<()> {
        let new = self.path.with_extension("new");
        let mut file = File::create(&new)?;
        file.write_all(MAGIC)?;
        for record in records {
            file.write_all(&frame(record)?)?;
        }
        file.sync_all()?;
        fs::rename(&new, &self.path)?;
        flush_name(&self.path)?;
        self.file = Some(file);
        Ok(())
    }
}

fn frame(record: &Record) -> Result<Vec<u8>> {
    let body = record.encode_to_vec();
    let length = u32::try_from(body.len())?.to_be_bytes();
    let header = [length, checksum(&body)].concat();
    Ok([header.as_slice(), &checksum(&header), &body, &[END]].concat())
}

fn checksum(bytes: &[u8]) -> [u8; 4] {
    crc32fast::hash(bytes).to_be_bytes()
}

/// The position of a damaged frame, and what is wrong with it.
type Damage = (usize, &'static str);

/// Returns the encoded records and the length of the file without a torn end.
fn read_frames(bytes: &[u8]) -> Result<(Vec<&[u8]>, usize), Damage> {
    let written = bytes.iter().rposition(|&byte| byte != 0).map_or(0, |last| last + 1);
    let (mut bodies, mut position) = (Vec::new(), MAGIC.len());
    while let Some(body) = read_frame(&bytes[position..written]).map_err(|why| (position, why))? {
        bodies.push(body);
        position += HEADER_BYTES + body.len() + 1;
    }
    if bodies.is_empty() {
        return Err((position, "the first record is incomplete"));
    }
    Ok((bodies, position))
}

/// Returns the encoded record of the first frame, or `None` if the frame is incomplete.
fn read_frame(bytes: &[u8]) -> Result<Option<&[u8]>, &'static str> {
    let Some((header, rest)) = bytes.split_first_chunk::<HEADER_BYTES>() else { return Ok(None) };
    // Without this checksum, a damaged length would look like a torn end.
    if checksum(&header[..8]) != header[8..] {
        return Err("the header of a record has a wrong checksum");
    }
    let length = u32::from_be_bytes([header[0], header[1], header[2], header[3]]);
    match rest.split_at_checked(length as usize) {
        None | Some((_, [])) => Ok(None),
        Some((body, _)) if checksum(body) != header[4..8] => Err("a record has a wrong checksum"),
        Some((body, [END, ..])) => Ok(Some(body)),
        Some(_) => Err("a record has a wrong last byte"),
    }
}

/// Creates a folder and its parents so that they survive a power failure. The path is absolute.
pub(crate) fn create_folder(path: &Path) -> io::Result<()> {
    let missing: Vec<_> = path.ancestors().take_while(|folder| !folder.exists()).collect();
    fs::create_dir_all(path)?;
    missing.into_iter().try_for_each(flush_name)
}

/// Flushes the folder that contains `path`. Otherwise a power failure could undo a new name.
fn flush_name(path: &Path) -> io::Result<()> {
    match path.parent() {
        Some(folder) if cfg!(unix) => File::open(folder)?.sync_all(),
        _ => Ok(()),
    }
}

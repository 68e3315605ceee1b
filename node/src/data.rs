//! Opens a node's file, or creates it.

use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};

use raft_kv::{Batches, Engines};
use raft_kv_native::NativeStore;

use crate::entrance::{self, Sources};
use crate::error::{Error, Result};
use crate::machine::Program;
use crate::options::{Options, Start};
use crate::rng::random_id;

/// A node's open file.
pub(crate) struct Disk {
    store: NativeStore,
    path: PathBuf,
}

impl Disk {
    pub(crate) fn commit(&mut self, batches: &Batches) -> Result<()> {
        self.store.commit(batches, true).map_err(|error| disk_error(&self.path, &error))
    }
}

pub(crate) fn open(options: &Options, program: Program) -> Result<(Disk, Engines)> {
    let path = options.file();
    if !path.try_exists().map_err(|error| Error::io(path.display(), &error))? {
        create(&path, &entrance::first_records(options, program, random_id()?, options)?)?;
    } else if matches!(options.start, Start::Restore(_) | Start::Recover(_)) {
        let advice = "choose an empty folder, or omit --restore and --recover to continue";
        return Err(Error::Config(format!("{} already exists: {advice}", path.display())));
    }
    let (mut store, engines) = open_existing(&path)?;
    entrance::check_own_data(options, program, &engines)?;
    #[cfg(unix)]
    if let Err(error) = close_to_other_users(&path) {
        tracing::warn!("other users can read {}: {error}", path.display());
    }
    // It can take longer than an election timeout, so a running member never does it.
    if store.is_worth_compacting().is_ok_and(|worth| worth) {
        tracing::info!("compacting {}", path.display());
        store.compact().map_err(|error| disk_error(&path, &error))?;
    }
    Ok((Disk { store, path }, engines))
}

fn open_existing(path: &Path) -> Result<(NativeStore, Engines)> {
    let bytes = fs::metadata(path).map_err(|error| Error::io(path.display(), &error))?.len();
    tracing::info!("loading {} ({bytes} bytes)", path.display());
    let (store, engines) = NativeStore::open(path).map_err(|error| disk_error(path, &error))?;
    if engines.kv.is_empty() {
        return Err(Error::Damaged(format!("the contents of {} have been lost", path.display())));
    }
    Ok((store, engines))
}

impl Sources for Options {
    fn backup(&self, file: &Path) -> Result<Vec<u8>> {
        tracing::info!("loading the backup {}", file.display());
        fs::read(file).map_err(|error| Error::io(file.display(), &error))
    }

    fn survivor(&self, folder: &Path) -> Result<Engines> {
        Ok(open_existing(&folder.join(&self.file_name))?.1)
    }
}

/// Release 0.4.0 has left its file open to all users. A mode that an operator has narrowed stays.
#[cfg(unix)]
fn close_to_other_users(path: &Path) -> io::Result<()> {
    use std::os::unix::fs::PermissionsExt as _;
    if fs::metadata(path)?.permissions().mode() & 0o007 == 0 {
        return Ok(());
    }
    fs::set_permissions(path, fs::Permissions::from_mode(0o600))
}

/// The file gets its name when it is complete. So an empty file is damage, never a first start.
pub(crate) fn create(path: &Path, batches: &Batches) -> Result<()> {
    let failed = |error: io::Error| Error::io(path.display(), &error);
    let path = &std::path::absolute(path).map_err(failed)?;
    let new_names: Vec<_> = path.ancestors().take_while(|it| !it.exists()).collect();
    let mut builder = fs::DirBuilder::new();
    #[cfg(unix)]
    std::os::unix::fs::DirBuilderExt::mode(&mut builder, 0o700);
    path.parent()
        .map_or(Ok(()), |folder| builder.recursive(true).create(folder))
        .map_err(failed)?;
    let draft = path.with_added_extension(format!("{:x}.new", random_id()?));
    let written = NativeStore::open(&draft).and_then(|(mut store, _)| store.commit(batches, true));
    // Unlike a rename, a link cannot replace the file of a node that started at the same time.
    let named = written
        .map_err(|error| disk_error(path, &error))
        .and_then(|()| fs::hard_link(&draft, path).map_err(failed));
    named.and(fs::remove_file(&draft).map_err(failed))?;
    let mut folders = new_names.into_iter().filter_map(Path::parent).filter(|_| cfg!(unix));
    folders.try_for_each(|folder| File::open(folder)?.sync_all()).map_err(failed)
}

fn disk_error(path: &Path, error: &raft_kv_native::Error) -> Error {
    use raft_kv_native::Error::{Damaged, Full, InUse, NotAStore, Version};
    let path = path.display();
    match error {
        Full(cause) => Error::DiskFull(format!("{path}: {cause}")),
        Damaged(_) | NotAStore(_) => Error::Damaged(format!(
            "{path}: {error}. Remove this member and rejoin with an empty folder"
        )),
        InUse | Version { .. } => Error::Config(format!("{path}: {error}")),
        _ => Error::Io(format!("{path}: {error}")),
    }
}

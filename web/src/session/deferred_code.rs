//! Loads the deferred code for an action, and tells the user why that action waits or fails.

use std::future::pending;

use yew::platform::pinned::oneshot;

use super::launch_options::LaunchOptions;
use super::{Notice, NoticeKind, RecordingAction, Session, WRITE};
use crate::platform::deferred_code::DeferredCode;

impl LaunchOptions {
    pub(crate) fn needs_deferred_code(&self) -> bool {
        self.view.contains_key(WRITE) || RecordingAction::of_view(&self.view).is_some()
    }
}

impl Session {
    pub(crate) fn awaits_deferred_code(&self) -> bool {
        self.notices.borrow().iter().any(|notice| notice.kind == NoticeKind::CodeLoads)
    }

    /// After a failure, waits until the user tries again. Only the latest action goes on then.
    pub(super) async fn load_deferred_code(&self) -> DeferredCode {
        loop {
            self.remove_notice(&NoticeKind::CodeNotLoaded);
            if let Some(code) = DeferredCode::loaded() {
                return code;
            }
            self.show_notice(NoticeKind::CodeLoads);
            let has_failed = DeferredCode::load().await.is_none();
            self.remove_notice(&NoticeKind::CodeLoads);
            if has_failed {
                self.show_notice(NoticeKind::CodeNotLoaded);
                let (resume, resumed) = oneshot::channel();
                self.retry_loading.replace(Some(resume));
                if resumed.await.is_err() {
                    pending::<()>().await;
                }
            }
        }
    }

    /// Loads the part that `notice` reports as missing.
    pub(crate) fn retry_loading(&self, notice: &Notice) {
        self.dismiss(notice);
        if notice.kind == NoticeKind::NoGallery {
            self.want_gallery();
        } else if let Some(resume) = self.retry_loading.take() {
            let _ = resume.send(());
        }
    }
}

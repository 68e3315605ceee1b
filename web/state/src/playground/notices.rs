//! Shows notices, and does what their buttons say.

use super::Playground;
use crate::effect::{Access, Effect};
use crate::notices::{Notice, NoticeAction, NoticeKind, Subject};
use crate::view::Dialog;

impl Playground {
    pub fn notices(&self) -> impl Iterator<Item = &Notice> {
        let applies = |it: &&Notice| it.kind != NoticeKind::NotPersistent || self.shows_kept_work();
        self.run().notices.iter().chain(self.notices.iter().filter(applies))
    }

    pub(super) fn notify(&mut self, kind: NoticeKind) {
        self.notify_about(kind, self.cluster);
    }

    /// Adds a notice, unless it is shown already.
    pub(super) fn notify_about(&mut self, kind: NoticeKind, cluster: u64) {
        let notices = match kind.subject() {
            Subject::Run => &mut self.run_mut().notices,
            _ => &mut self.notices,
        };
        let notice = Notice { kind, cluster };
        if !notices.contains(&notice) {
            notices.push(notice);
            self.mark_changed();
        }
    }

    pub(super) fn remove_notice(&mut self, kind: &NoticeKind) {
        self.remove_notices(&|notice| notice.kind == *kind);
    }

    pub(super) fn remove_notices(&mut self, is_over: &dyn Fn(&Notice) -> bool) {
        self.notices.retain(|notice| !is_over(notice));
        self.run_mut().notices.retain(|notice| !is_over(notice));
        self.mark_changed();
    }

    pub(super) fn remedy(&mut self, notice: &Notice, action: NoticeAction) {
        let access = match action {
            NoticeAction::ShowClusters => return self.open_dialog(Some(Dialog::Clusters)),
            NoticeAction::Observe => return self.observe(notice.cluster),
            NoticeAction::Export => return self.rescue(notice.cluster),
            NoticeAction::SaveWork => return self.download_last_work(),
            NoticeAction::Update => return self.effects.push(Effect::TakeUpdate),
            NoticeAction::Reload => return self.effects.push(Effect::Reload),
            NoticeAction::TryAgain => {
                self.remove_notice(&notice.kind);
                return self.try_again();
            }
            NoticeAction::OpenSavedCluster => Access::Open,
            NoticeAction::TakeOver => Access::TakeOver,
            NoticeAction::Erase => Access::Erase,
        };
        self.remove_notices(&|other| other == notice);
        self.open_cluster(notice.cluster, access);
    }
}

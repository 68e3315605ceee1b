//! The parked run, side branches, and reads in the past.

use super::format::clock_time;
use super::{Lang, say, texts};

texts! {
    parked_run { "Parked run" "暂停的运行" }
    past_changed { "You changed the past." "你改变了过去。" }
    branch_is_not_saved { "This branch is not saved." "此分支未保存。" }
    unsaved_branch { "branch in memory only" "分支仅在内存" }
    keep_branch { "Keep this" "保留此分支" }
    keep_branch_hint {
        "Saves this branch in place of your run. What your run wrote after the branch began is no longer saved"
        "保存此分支并取代你的运行。你的运行在分叉之后写入的内容将不再保存"
    }
    undo_loss { "Undo" "撤销" }
    return_to_run { "Return" "返回" }
    return_to_run_label { "Leave this and return to your run" "返回 你的运行" }
    previous_cluster_kept {
        "Your earlier cluster is saved under Clusters, in the menu ⋯."
        "你之前的集群保存在菜单 ⋯ 的“集群”中。"
    }
}

impl Lang {
    pub(crate) fn parked_at(self, at_us: u64) -> String {
        let time = clock_time(at_us);
        say!(self, "Your run is parked at {time}.", "你的运行停在 {time}。")
    }

    pub(crate) fn read_on_copy(self, at_us: u64) -> String {
        let time = clock_time(at_us);
        say!(
            self,
            "Read at {time} on a copy. Your run is unchanged.",
            "在 {time} 的副本上读取。你的运行没有改变。"
        )
    }
}

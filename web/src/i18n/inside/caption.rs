//! The caption about the peer whose inside is shown: a headline, and an explanation.

use raft_sim::World;
use raft_sim::internal::inside::{Marks, Phase, Reply};

use crate::i18n::{Lang, say};
use crate::model::entry_text::request_label;
use crate::model::inside::caption::InsideClaim;

impl Lang {
    #[rustfmt::skip]
    pub(crate) fn inside_headline(self, claim: &InsideClaim, world: &World, peer: u64) -> String {
        use InsideClaim::*;
        let named = |reply: &Reply| (request_label(world, reply.request), reply.error.unwrap_or("ok"));
        match claim {
            NoPeer => self.with_stop(self.inside_no_peer()),
            Destroyed => say!(self, "Peer {peer} was removed, and deletes its data.", "节点 {peer} 已被移除，正在删除数据。"),
            Started => say!(self, "Peer {peer} has started from its disk.", "节点 {peer} 已从磁盘启动。"),
            Refused(reply) => {
                let (what, error) = named(reply);
                say!(self, "Peer {peer} has refused {what}: {error}.", "节点 {peer} 拒绝了 {what}：{error}。")
            }
            SentBeforeSaving => say!(self, "Peer {peer} has sent before it saved.", "节点 {peer} 还没保存就发送了。"),
            SnapshotUnsaved(_) => say!(self, "A snapshot is about to replace log and keys.", "快照即将取代日志和键。"),
            Compacts(_) => say!(self, "Log GC is an entry like any other.", "日志 GC 也是一个普通的条目。"),
            EntryUnsaved(index) => say!(self, "Entry {index} is not saved yet.", "条目 {index} 还没有保存。"),
            NotApplied(index) => say!(self, "Entry {index} is committed, but not applied.", "条目 {index} 已提交，但还没应用。"),
            StateUnsaved => say!(self, "The new state is not saved yet.", "新状态还没有保存。"),
            NotDurable => say!(self, "This write is not safe on the disk.", "这次写入还没有安全落盘。"),
            SavedUntold => say!(self, "Written, but nobody has been told.", "已写入，但还没告诉任何人。"),
            OnlyMessages => say!(self, "This Ready has nothing to save.", "这个 Ready 没有要保存的内容。"),
            SendsSnapshot { to, .. } => say!(self, "Peer {peer} has made a snapshot for peer {to}.", "节点 {peer} 为节点 {to} 生成了快照。"),
            WillReply(reply) => {
                let (what, result) = named(reply);
                say!(self, "The reply to {what} will be {result}.", "对 {what} 的回复将是 {result}。")
            }
            NotAdvanced(_) => say!(self, "Done, but Raft does not know.", "工作已完成，但 Raft 还不知道。"),
            Replied(reply) => {
                let (what, result) = named(reply);
                say!(self, "Peer {peer} has replied to {what}: {result}.", "节点 {peer} 已回复 {what}：{result}。")
            }
            AppliedTwice { .. } => say!(self, "One request has run twice.", "同一个请求执行了两次。"),
            Installed(_) => say!(self, "A snapshot has replaced log and keys.", "快照已取代日志和键。"),
            Compacted(deleted) => {
                let entries = self.inside_entries(deleted);
                say!(self, "Log GC has deleted {entries}.", "日志 GC 删除了{entries}。")
            }
            Applied(index) => say!(self, "Peer {peer} has applied entry {index}.", "节点 {peer} 已应用条目 {index}。"),
            Saved(index) => say!(self, "Peer {peer} has saved entry {index}.", "节点 {peer} 已保存条目 {index}。"),
            StateSaved => say!(self, "Peer {peer} has saved its new state.", "节点 {peer} 已保存新状态。"),
            Down => say!(self, "Peer {peer} is down.", "节点 {peer} 已停机。"),
            WriteLost => say!(self, "The write is lost, and nobody relies on it.", "这次写入丢了，但没人依赖它。"),
            ReplyLost { request, .. } => {
                let what = request_label(world, *request);
                say!(self, "{what} survived, but its reply is lost.", "{what} 保住了，但回复丢了。")
            }
            WriteSurvived(_) => say!(self, "The write has survived the crash.", "这次写入在崩溃后仍在。"),
        }
    }

    #[rustfmt::skip]
    pub(crate) fn inside_explanation(self, claim: &InsideClaim) -> String {
        use InsideClaim::*;
        match claim {
            NoPeer => say!(self, "If it becomes a member, the leader’s first message creates the peer.", "它成为成员后，领导者的第一条消息会创建节点。"),
            Destroyed => say!(self, "Only a tombstone stays, so that a late message cannot create the peer again.", "只留下一个墓碑记录，以免迟到的消息再次创建这个节点。"),
            Started => say!(self, "It has read term, vote and log from raftdb, and the applied index from kvdb.", "它从 raftdb 读出任期、投票和日志，从 kvdb 读出已应用的索引。"),
            Refused(_) => say!(self, "A refusal adds no entry and needs no write, so it does not wait for a Ready.", "拒绝不产生条目，也不需要写盘，所以不用等 Ready。"),
            SentBeforeSaving => say!(self, "If a crash loses the write, others may rely on something that this peer no longer has.", "如果崩溃丢掉这次写入，别人可能还依赖着这个节点已经没有的东西。"),
            SnapshotUnsaved(index) => say!(self, "It holds all keys as of entry {index}. The disk still has the old state, so the reply must wait.", "它包含截至条目 {index} 的所有键。磁盘上还是旧状态，所以回复必须等待。"),
            Compacts(deleted) => {
                let entries = self.inside_entries(deleted);
                say!(self, "Applying it deletes {entries}, whose effect stays in kvdb. A snapshot is made only if a follower needs one.", "应用它会删除{entries}，其效果留在 kvdb 中。只有跟随者需要时才生成快照。")
            }
            EntryUnsaved(_) | StateUnsaved => say!(self, "A crash now can lose it. That breaks no promise, because messages and replies wait for the write.", "此刻崩溃可能丢掉它。这不违背任何承诺，因为消息和回复都在等这次写入。"),
            NotApplied(_) => say!(self, "It was saved in the log first. The next write puts its effect into kvdb, together with the applied index.", "它先被保存进日志。下一次写入把它的效果连同已应用的索引一起写进 kvdb。"),
            NotDurable => say!(self, "Raft can lose a commit index and apply entries again. It must never lose a vote or an acknowledged entry.", "Raft 可以丢掉提交索引并重新应用条目，但绝不能丢掉投票或已确认的条目。"),
            SavedUntold => say!(self, "Now the messages may leave: what they promise survives a crash. The marks in memory follow only with Advance.", "现在可以发消息了：它们承诺的内容在崩溃后仍在。内存中的标记要到 Advance 才跟上。"),
            OnlyMessages => say!(self, "Term, vote and log have not changed, so its messages need not wait for the disk.", "任期、投票和日志都没变，所以消息不必等磁盘。"),
            SendsSnapshot { index, .. } => say!(self, "The log cannot bring that peer up to date. It gets the keys of kvdb instead, as of entry {index}.", "靠日志已无法让那个节点赶上，所以改发 kvdb 中截至条目 {index} 的键。"),
            WillReply(reply) | Replied(reply) => match reply.error {
                None => say!(self, "A write gets ok when its own entry is applied. If an entry of another term takes its place, it gets StaleCommand.", "写请求在自己的条目被应用时得到 ok。如果别的任期的条目占了它的位置，就得到 StaleCommand。"),
                Some(Reply::STALE_COMMAND) => say!(self, "This peer will never apply the entry that the client waits for: it has applied another leader’s entry or snapshot.", "这个节点永远不会应用客户端等待的条目：它已应用了另一个领导者的条目或快照。"),
                Some(_) => say!(self, "The store checks a command again when it executes it, and has refused this one.", "存储在执行命令时会再检查一次，并拒绝了这条命令。"),
            },
            NotAdvanced(Marks { stabled, applied }) => say!(self, "RaftLog still has stabled {stabled} and applied {applied}. Advance reports the work, and the peer can take its next Ready.", "RaftLog 里仍是 stabled {stabled}、applied {applied}。Advance 报告工作完成，之后节点才能取下一个 Ready。"),
            AppliedTwice { index, first } => say!(self, "It was sent again, so it is in entries {first} and {index}. Without sessions, the store cannot tell a retry from a new request.", "它被重发过，所以同时在条目 {first} 和 {index} 中。没有会话，存储分不清重试和新请求。"),
            Installed(index) => say!(self, "kvdb got the leader’s keys as of entry {index}, and the log goes on from there.", "kvdb 得到了领导者截至条目 {index} 的键，日志从那里继续。"),
            Compacted(_) => say!(self, "The effect stays in kvdb. GC makes no snapshot: that happens only if a follower needs one.", "其效果留在 kvdb 中。GC 不生成快照：只有跟随者需要时才生成。"),
            Applied(_) => say!(self, "Its effect and the applied index went into kvdb in one write, so a restart will not apply it again.", "它的效果和已应用的索引在同一次写入中进入 kvdb，所以重启后不会再次应用。"),
            Saved(_) => say!(self, "It is in raftdb, but not yet in kvdb. An entry is saved first, and applied once the peer knows that it is committed.", "它在 raftdb 里，但还不在 kvdb 里。条目先保存，等节点知道它已提交后再应用。"),
            StateSaved => say!(self, "Term and vote must survive a crash, or the peer could vote twice in one term.", "任期和投票必须在崩溃后仍在，否则节点可能在同一任期投两次票。"),
            Down => say!(self, "Only its disk is left. A restart rebuilds the memory from it.", "只剩下磁盘。重启时会据此重建内存。"),
            WriteLost => say!(self, "Its messages and replies never left. That is why a peer writes before it sends.", "它的消息和回复都没有发出。这就是先写盘再发送的原因。"),
            ReplyLost { has_session: false, .. } => say!(self, "If the client tries again, the write can run twice, because it has no session.", "如果客户端重试，这次写入可能执行两次，因为它没有会话。"),
            ReplyLost { has_session: true, .. } => say!(self, "If the client tries again, its session keeps the write from running twice.", "如果客户端重试，会话能防止这次写入执行两次。"),
            WriteSurvived(Phase::Advance) => say!(self, "Advance changes only the memory, so nothing is missing: a restart reads the marks from the disk.", "Advance 只改变内存，所以什么都不缺：重启时会从磁盘读出这些标记。"),
            WriteSurvived(_) => say!(self, "A disk may hold more than the peer has promised, but never less.", "磁盘上的内容可以多于节点的承诺，但绝不能少。"),
        }
    }
}

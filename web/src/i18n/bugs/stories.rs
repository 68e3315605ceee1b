//! The failure that each bug of `raft_sim::bugs` causes.

use raft_sim::bugs::BUGS;

/// Row `n - 1` describes bug `n`, in English and Chinese.
pub(super) const STORIES: [[&str; 2]; BUGS.len()] = [
    [
        "Peer 1 leads again and finds an entry of an older term on a majority. It takes the entry for safe, but another leader may still replace it: figure 8 of the paper.",
        "节点 1 再次当选，发现一个旧任期的条目已在多数节点上，便认为它已提交。但别的领导者仍可能覆盖它，这就是论文的图 8。",
    ],
    [
        "A peer gives its vote and crashes. It has forgotten the vote when it comes back, and may vote for another peer in the same term.",
        "节点投票后崩溃。它重启后已忘记这一票，可能在同一任期再投给别的节点。",
    ],
    [
        "A peer starts an election and crashes. It comes back in the old term, and may live through the new one twice.",
        "节点发起选举后崩溃。它重启后回到旧任期，可能把新任期再经历一次。",
    ],
    [
        "Peers 1 and 2 ask for votes at the same moment. Peer 3 forgets that it has said yes to one, and says yes to the other: both may lead.",
        "节点 1 和 2 同时请求投票。节点 3 忘了已同意其中一个，又同意了另一个：两者都可能当选。",
    ],
    [
        "Peer 3 is cut off while a key is written. Back again, it asks for votes and gets them, so the new leader lacks a write that was confirmed to the client.",
        "写入一个键时节点 3 被隔离。它回来后请求投票并当选，于是新领导者缺少一个已向客户端确认的写入。",
    ],
    [
        "Peer 1 has an old entry that nobody else has. Its log is as long as the others', so it is elected, and replaces an entry that was committed.",
        "节点 1 有一个别人都没有的旧条目。它的日志与别人一样长，因此当选，并覆盖了已提交的条目。",
    ],
    [
        "Peer 3 misses a write. Its log ends in the same term as the others', only earlier, so it is elected without the write.",
        "节点 3 缺少一个写入。它的日志末尾与别人任期相同，只是更短，却仍然当选。",
    ],
    [
        "An old message comes a second time. Peer 2 has its entry already, but deletes all that follows, and that was counted as stored.",
        "一条旧消息重复到达。节点 2 已有其中的条目，却删掉了其后的全部条目，而这些条目已被计为保存。",
    ],
    [
        "The leader says that all up to entry 9 is committed. Peer 1 has an entry 9, but another one, and applies that.",
        "领导者说条目 9 及之前都已提交。节点 1 也有条目 9，却是另一个条目，它把这个条目应用了。",
    ],
    [
        "A heartbeat does not compare logs. It tells peer 1 how far the leader has committed, and peer 1 commits an old entry that it has at that place.",
        "心跳不比较日志。它告诉节点 1 领导者提交到了哪里，节点 1 就在同一位置提交了自己的旧条目。",
    ],
    [
        "A new leader does not know yet which entries are committed. It answers a read at once, without a write that was confirmed to its client.",
        "新领导者还不知道哪些条目已提交。它立即回答读请求，漏掉了已向客户端确认的写入。",
    ],
    [
        "Peers 1 and 2 are cut off, and the others elect a leader. Peer 1 asks peer 2 alone whether it still leads, and answers with an old value.",
        "节点 1、2 被隔离，其余节点选出了新领导者。节点 1 只向节点 2 确认自己仍是领导者，便返回了旧值。",
    ],
    [
        "The clock of peer 1 runs ten times too slowly. Its lease seems valid while the others have long elected a new leader, so it answers with an old value.",
        "节点 1 的时钟慢了十倍。别人早已选出新领导者，它却以为租约仍然有效，于是返回旧值。",
    ],
    [
        "Peer 1 does not know that peer 2 leads by now. Peer 3 takes entries from both of them, and loses what peer 2 has committed.",
        "节点 1 不知道节点 2 已是领导者。节点 3 同时接受两者的条目，丢掉了节点 2 已提交的内容。",
    ],
    [
        "The leader sends one entry. Peer 1 confirms its whole log, old entries included, and the leader takes them for copies of its own.",
        "领导者发送一个条目。节点 1 却确认了整份日志，包括旧条目，领导者误以为那是自己条目的副本。",
    ],
    [
        "Peer 2 lacks an entry and says so. The leader counts the answer as a copy, and commits what peer 2 never had.",
        "节点 2 缺少一个条目并拒绝追加。领导者却把回复计为一个副本，提交了节点 2 从未有过的条目。",
    ],
    [
        "Peer 1 asks for votes before its own vote is on disk. If it crashes now, it forgets that vote and may give it to another peer.",
        "节点 1 自己的选票还没有落盘，就去请求投票。如果此时崩溃，它会忘记这一票，可能再投给别人。",
    ],
    [
        "The disk of the leader is slow. It counts itself and one follower, and commits an entry that a single disk holds.",
        "领导者的磁盘很慢。它把自己和一个跟随者计入，提交了一个只在一块磁盘上的条目。",
    ],
    [
        "Peer 1 asks for votes in two terms. The answers from the first one arrive in the second and are counted there, so a term gets two leaders.",
        "节点 1 先后在两个任期请求投票。第一次的回复在第二个任期才到，却被计入，于是一个任期有了两个领导者。",
    ],
    [
        "Peer 1 gets one vote in each of two terms and adds them up. Together they make a majority that never existed.",
        "节点 1 在两个任期各得到一票，并把它们相加，凑出了一个从未存在的多数派。",
    ],
    [
        "One peer of three is enough to elect a leader and to commit. The other two know nothing of it.",
        "三个节点中只要一个就能选出领导者并提交条目，另外两个毫不知情。",
    ],
    [
        "The network brings a request twice. The number of the request shows that it is the same one, but nobody looks at it.",
        "网络把同一请求送到两次。请求的编号表明它们是同一个，却没有节点检查。",
    ],
    [
        "Peer 1 has an old entry where the new leader has another one. It keeps its own and commits it.",
        "节点 1 的某个位置上是旧条目，新领导者在那里是另一个条目。节点 1 保留自己的并提交。",
    ],
    [
        "Peer 3 misses an entry. It takes the next one all the same, and confirms a log with a hole.",
        "节点 3 缺少一个条目，却照样接受下一个，确认了一份有缺口的日志。",
    ],
    [
        "Peer 1 has an entry at the right place, but of another term. It adds the leader's next entry behind it: two histories in one log.",
        "节点 1 在该位置有条目，但任期不同。它把领导者的下一个条目接在后面：一份日志里混入了两段历史。",
    ],
    [
        "All peers vote for themselves. A new term should bring new votes, but they keep the old ones, and nobody is ever elected.",
        "所有节点都投给自己。新任期本应重新投票，它们却一直保留旧选票，永远选不出领导者。",
    ],
    [
        "Peer 1 refuses an entry, because it lacks those before it. The leader sends the same entry again and again.",
        "节点 1 缺少之前的条目，因此拒绝追加。领导者却一再发送同一个条目。",
    ],
    [
        "All peers ask for votes at the same moment and vote for themselves, in each term anew.",
        "所有节点同时请求投票，并都投给自己，每个任期都是如此。",
    ],
    [
        "Two peers ask at the same time, and both get half of the votes. They ask again without a new term, and get the same answers for ever.",
        "两个节点同时请求投票，各得一半。它们不进入新任期就再次请求，得到的回复永远一样。",
    ],
    [
        "The leader knows that six writes are committed, but its store has only some of them yet. It answers from the store at once.",
        "领导者知道六个写入已提交，但存储中只应用了一部分，它却立即从存储中回答。",
    ],
    [
        "For one read, peer 1 asks whether it still leads. The answers come late and are used for a second read, too, though another peer was elected meanwhile.",
        "节点 1 为一个读请求确认自己仍是领导者。迟到的回复也被用于第二个读请求，而其间别的节点已当选。",
    ],
    [
        "Peer 2 confirms an entry, and the answer is held up. When it arrives, another entry stands at that place, and is counted as stored.",
        "节点 2 确认了一个条目，回复却被延迟。等它到达时，同一位置已是另一个条目，却被计为已保存。",
    ],
    [
        "A peer gives its vote in a term that it has not entered. So it does not remember the vote, and may give another one.",
        "节点没有进入新任期，却在其中投了票。它不会记住这一票，因而可能再投一次。",
    ],
    [
        "Peer 3 missed a write and cannot win, but always asks first. The others say no and start to wait anew, so those who could win never ask.",
        "节点 3 缺少写入，无法当选，却总是最先请求投票。其他节点拒绝后又重新计时，能当选的节点始终没有机会。",
    ],
    [
        "The network brings the vote of peer 2 twice. Counted twice, it makes peer 1 a leader with two of five votes.",
        "网络把节点 2 的选票送到两次。重复计票后，节点 1 只凭五票中的两票就成了领导者。",
    ],
    [
        "Peer 4 starts from a snapshot. It does not know which requests were executed, so it executes one again that all others skip.",
        "节点 4 从快照开始运行。它不知道哪些请求已执行过，于是再次执行了别人都跳过的请求。",
    ],
    [
        "Peer 4 joins by a snapshot and restarts. It has forgotten who has a vote, and counts other majorities than the rest.",
        "节点 4 通过快照加入后重启。它忘了谁有投票权，计算出的多数派与别人不同。",
    ],
    [
        "A slow copy of a snapshot reaches peer 4 when it has long gone on. It goes back to the snapshot and loses what came after.",
        "一份迟到的快照到达节点 4，而它早已更新。它退回到快照的状态，丢掉了之后的内容。",
    ],
    [
        "The disk of the leader is slow, so its store lags behind. It labels a snapshot of the store with the newest committed entry, and peer 4 never gets those between.",
        "领导者的磁盘很慢，存储落后于已提交的位置。它给快照标上最新的提交位置，节点 4 就永远得不到中间的条目。",
    ],
    [
        "Peer 1 has old entries and gets a snapshot. It keeps its entries after the end of the snapshot, though the leader never had them.",
        "节点 1 有旧条目，又收到快照。它保留了快照末尾之后的条目，而领导者从未有过这些条目。",
    ],
    [
        "Peer 1 replaces two old entries by one new entry. The second old one stays on its disk, and is there again after the next start.",
        "节点 1 用一个新条目替换了两个旧条目。第二个旧条目仍留在磁盘上，重启后再次出现。",
    ],
    [
        "Peer 4 gets two snapshots. When the first is saved, it confirms the second, which is not on its disk yet.",
        "节点 4 先后收到两份快照。第一份落盘后，它却确认了尚未落盘的第二份。",
    ],
    [
        "Three peers have stored up to 4, 9 and 5. Sorted, the middle one is 5: a majority has that. Unsorted it is 9, which only the leader has.",
        "三个节点分别保存到 4、9、5。排序后中间是 5，多数派都有。不排序就取到 9，而只有领导者有它。",
    ],
    [
        "A new leader adds a peer before it has committed an entry of its own. It may not know of a change that its predecessor has begun.",
        "新领导者还没有提交自己任期的条目就添加节点。它可能不知道前任已开始的成员变更。",
    ],
    [
        "The second change begins before the first is done. A majority before and a majority after the two need not share a peer.",
        "第一次变更尚未完成，第二次就开始了。变更前后的两个多数派可能没有共同的节点。",
    ],
    [
        "Peers 4 and 5 are to replace 2 and 3. Until that is done, old and new members must both agree, but the new ones elect a leader alone.",
        "节点 4、5 将替换节点 2、3。完成之前，新旧两组成员都必须同意，但新成员独自选出了领导者。",
    ],
    [
        "In the paper, a change of members counts as soon as it is in the log. If its entry is replaced, the old members must be back.",
        "论文中，成员变更一进入日志就生效。如果该条目被替换，应恢复原来的成员。",
    ],
    [
        "Peer 1 leads until its own removal is committed. Its own copy does not count any more, but it counts it.",
        "节点 1 在自己的移除提交之前仍是领导者。它自己的副本已不应计入，却仍被计入。",
    ],
    [
        "Peer 4 only learns and has no vote. The leader counts its copy, and commits what one of three voters has.",
        "节点 4 只是学习者，没有投票权。领导者却计入它的副本，提交了三个投票者中只有一个拥有的条目。",
    ],
    [
        "Peer 3 was cut off, returns and only asks who would vote for it. The question alone raises the term and unseats a healthy leader.",
        "节点 3 被隔离后回来，只是询问谁会投票给它。仅仅这一询问就提高了任期，使正常工作的领导者退位。",
    ],
    [
        "Peer 3 missed a write. It asks who would vote for it and hears yes, starts an election that it cannot win, and unseats a healthy leader.",
        "节点 3 缺少写入。它询问谁会投票给它，得到同意，于是发起一场赢不了的选举，使正常工作的领导者退位。",
    ],
    [
        "The leader can send but hears nobody. Its heartbeats keep the others from electing a new one, and no write is ever done.",
        "领导者能发送却收不到任何消息。它的心跳使其他节点无法选出新领导者，写入永远无法完成。",
    ],
    [
        "Peer 4 needs entries that the leader has dropped. Only a snapshot could help it, and it never gets one.",
        "节点 4 需要的条目已被领导者丢弃，只有快照能帮它，而它永远收不到。",
    ],
    [
        "The leader waits for an answer before it sends more. The message was lost, so the answer never comes, and peer 3 gets nothing again.",
        "领导者要等到回复才继续发送。消息已丢失，回复不会到来，节点 3 再也收不到任何条目。",
    ],
    [
        "The program sends in an order that differs from start to start. The same run cannot be played twice, so no bug can be looked at again.",
        "程序每次启动后的发送次序都不同。同一运行无法重放，缺陷也就无法重现。",
    ],
    [
        "A run in the browser differs from the same run on a server, so a bug found there does not show here.",
        "浏览器中的运行与服务器上的不同，在那里发现的缺陷在这里无法重现。",
    ],
    [
        "Peer 4 crashes while it saves a snapshot. Its log says that the entries are there, and its store has none of them.",
        "节点 4 在保存快照时崩溃。日志显示条目已在，存储中却一个也没有。",
    ],
    [
        "A client writes two keys at once and is told that both are written. The second one is not there.",
        "客户端一次写入两个键，并被告知都已写入，第二个却不存在。",
    ],
    [
        "A client deletes all keys before x. The key x goes with them.",
        "客户端删除 x 之前的所有键，x 也一起被删除。",
    ],
    [
        "A client deletes all keys of an empty store, and is told that there was one.",
        "客户端删除空存储中的所有键，却被告知删除了一个。",
    ],
    [
        "A client asks for one pair of key and value, and gets two.",
        "客户端只要一个键值对，却得到两个。",
    ],
    [
        "A client writes an empty value. When it reads the key, it is told that there is no such key.",
        "客户端写入空值，读取时却被告知没有这个键。",
    ],
    [
        "A client wants to replace a value, but the key holds another one. It should hear which, and is told that there is no such key.",
        "客户端想替换一个值，但键的值已不同。它应得知现有的值，却被告知没有这个键。",
    ],
    [
        "The answer to a write is lost, and the client asks again. The store knows that it is done, but has not kept the answer.",
        "写入的回复丢失，客户端再次请求。存储知道已执行过，却没有保留当时的回答。",
    ],
    [
        "Peer 1 is cut off with a write that nobody else has. The new leader puts another entry there, and peer 1 tells its client that the write is done.",
        "节点 1 被隔离，手中的写入别人都没有。新领导者在同一位置写入了别的条目，节点 1 却告诉客户端写入完成。",
    ],
    [
        "Peer 1 is cut off with a write, and another entry takes its place. Its client should hear that the write is lost, but waits for ever.",
        "节点 1 被隔离，手中的写入被别的条目取代。客户端应得知写入已丢失，却一直等待。",
    ],
    [
        "A client writes a key and deletes it. The disk keeps it, so it is there again after the next start.",
        "客户端写入一个键又删除它。磁盘没有删掉它，重启后它再次出现。",
    ],
    [
        "The store remembers the last requests of a thousand clients. It has forgotten one of them, but executes its request all the same, perhaps for the second time.",
        "存储只记住一千个客户端的最近请求。某个客户端已被遗忘，它的请求却仍被执行，也许已是第二次。",
    ],
    [
        "To make room, the store forgets the client that has just asked, not the one that has been silent for longest.",
        "为腾出空间，存储忘记了刚刚发出请求的客户端，而不是最久没有请求的那个。",
    ],
    [
        "A large snapshot goes in several pieces. A write between them shows in the later ones only, so the pieces do not fit together.",
        "较大的快照分几段发送。其间的写入只出现在后面几段里，各段不再一致。",
    ],
    [
        "While members change, old and new ones must both agree. Peer 1 asks only the new ones, so the old ones may elect a leader that lacks the entry.",
        "成员变更期间，新旧成员都必须同意。节点 1 只问了新成员，旧成员可能选出缺少该条目的领导者。",
    ],
    [
        "An answer from an earlier term reaches peer 1 late. Peer 1 takes it as proof that it still leads, and serves an old value.",
        "更早任期的回答迟到了。节点 1 以此认定自己仍是领导者，返回了旧值。",
    ],
    [
        "The others have promised peer 1 not to vote for a while. They restart and vote at once, while peer 1 still serves reads by its lease.",
        "其他节点曾向节点 1 承诺暂不投票。它们重启后立即投票，而节点 1 仍凭租约处理读请求。",
    ],
    [
        "The log of peer 1 is as long as the others, but ends in an older term. It is elected, and lacks a committed entry.",
        "节点 1 的日志和别人一样长，但末尾任期更旧。它当选了，却缺少已提交的条目。",
    ],
    [
        "Four peers are split in the middle. Peer 1 leads and commits with one other peer, and the other half could do the same.",
        "四个节点被分成两半。节点 1 只靠另一个节点就当选并提交，另一半也能这样做。",
    ],
    [
        "Peer 1 has three answers of five, and two of them are votes. It leads, while three peers elect peer 3 in the same term.",
        "五个节点中节点 1 得到三个回答，其中两个是赞成票。它成为领导者，而同一任期里三个节点选出了节点 3。",
    ],
    [
        "A client writes twice. A copy of the first write arrives after the second, and brings the old value back.",
        "客户端写了两次。第一次写入的副本在第二次之后到达，旧值又回来了。",
    ],
    [
        "Peer 1 leads again and sends an entry of an old term. Peer 2 keeps its own newer entry at that place, so the logs differ.",
        "节点 1 再次当选，发来一个旧任期的条目。节点 2 保留了自己在该位置上更新的条目，两份日志从此不同。",
    ],
    [
        "Late answers confirm an old read of peer 1. It also serves a newer read, although another peer leads by now.",
        "迟到的回答确认了节点 1 较早的读请求。它连较新的读请求也一并处理，而此时领导者已是别的节点。",
    ],
    [
        "Peer 1 has one committed write left to apply. It answers a read before that, and the read misses the write.",
        "节点 1 还有一个已提交的写入没有应用。它提前回答了读请求，结果漏掉了这次写入。",
    ],
    [
        "Peer 1 wins and forgets its own vote. A candidate that loses forgets it, too, and may vote again in the same term.",
        "节点 1 当选后忘了自己投过票。落选的候选人也会忘记，可能在同一任期再投一票。",
    ],
    [
        "Peer 3 is a term ahead, but cannot win. It tells peer 1, which does not step down, so peer 3 never catches up.",
        "节点 3 的任期更新，却无法当选。节点 1 收到它的回答后不退位，节点 3 永远追不上。",
    ],
    [
        "A copy of a rejection arrives after peer 2 has caught up. Peer 1 forgets what peer 2 has acknowledged.",
        "节点 2 追上之后，一份拒绝的副本才到达。节点 1 忘了节点 2 已确认的条目。",
    ],
    [
        "Only two of five peers have a write. A heartbeat tells peer 2 to commit it.",
        "五个节点中只有两个有这次写入，心跳却让节点 2 提交它。",
    ],
    [
        "One answer acknowledges several writes. Peer 1 commits one entry for each answer, so the last write waits for ever.",
        "一个回答确认了多次写入。节点 1 每个回答只提交一个条目，最后的写入永远等不到提交。",
    ],
    [
        "An old order to take over reaches peer 2 late. It is elected at once, while peer 3 still serves reads by its lease.",
        "旧的接任指令迟到了。节点 2 立即当选，而节点 3 仍凭租约处理读请求。",
    ],
    [
        "A snapshot contains one entry more than it says. Peer 4 would apply that entry twice.",
        "快照比它声明的多含一个条目，节点 4 会把该条目应用两次。",
    ],
    [
        "Peer 3 misses the removal of peer 4 and gets a snapshot. It keeps peer 4 as a voter, and counts other majorities.",
        "节点 3 错过了节点 4 的移除，随后收到快照。它仍把节点 4 当作投票者，算出的多数派与别人不同。",
    ],
    [
        "A client gives up a lost write. Its next write skips a number, and gets an old answer without being executed.",
        "客户端放弃了一次丢失的写入。下一次写入跳过一个序号，没有执行就得到了旧的回答。",
    ],
    [
        "Peer 3 has not yet applied that two peers joined. It wins with two votes of five, and lacks a committed write.",
        "节点 3 还没应用两个节点加入的变更。它凭五票中的两票当选，却缺少已提交的写入。",
    ],
];

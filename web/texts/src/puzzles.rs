//! Texts of the puzzles and of their results. What belongs to one puzzle is in its file.

use raft_model::scenario::{Command, Links, Op};
use raft_page_model::connectivity::peer_cut_off_by;

use super::{Lang, say, texts};

texts! {
    puzzles { "Puzzles" "谜题" }
    next_unsolved { "Next puzzle" "下一道谜题" }
    puzzles_hint {
        "Each cluster has a hidden bug. Provoke it, then name it."
        "每个集群都藏着一个错误。先让它暴露，再说出它是什么。"
    }
    puzzle_number(number: usize) { "Puzzle {number}" "谜题 {number}" }
    puzzle_title(number: usize, title: &str) { "Puzzle {number}: {title}" "谜题 {number}：{title}" }
    with_hidden_bug { "with a hidden bug" "藏着一个错误" }
    leave_puzzle { "Leave the puzzle" "离开谜题" }
    back_to_puzzle { "Back to the puzzle" "回到谜题" }
    no_puzzle(id: &str) { "there is no puzzle {id}" "没有谜题 {id}" }
    puzzle_hides_bugs { "The list of bugs is closed during a puzzle." "解谜期间不能查看错误列表。" }
    not_in_puzzle(moves: usize, minutes: u64) {
        "A puzzle runs for up to {minutes} minutes. It takes up to {moves} single moves that fit into a link, in your own run, after its set-up, and no fault that breaks even a correct Raft."
        "谜题最多运行 {minutes} 分钟。它只接受你在自己的运行中、在布置完成之后的单个操作，最多 {moves} 步，且要能放进链接，也不接受连正确的 Raft 都承受不了的故障。"
    }
    puzzle_time_is_up(minutes: u64) {
        "The clock has stopped, because a result holds at most {minutes} minutes. Go back in time, and go on from there."
        "时钟已停止，因为结果最多包含 {minutes} 分钟。请回到之前的时刻，从那里继续。"
    }
    attempt_from_link { "This attempt is from a link, and is not saved." "这次尝试来自链接，不会保存。" }
    attempt_not_kept {
        "This browser cannot keep your attempt. Copy its link under Share before you leave."
        "此浏览器无法保存你的尝试。离开之前请在“分享”中复制它的链接。"
    }
    open_own_attempt { "Open my own" "打开我自己的" }
    open_solution { "Open my solution" "打开我的解法" }
    moves_changed_in_other_tab { "Another tab has replaced this tab’s moves in the puzzle." "另一个标签页替换了此标签页在谜题中的操作。" }
    break_a_rule { "Break it" "触发违规" }
    name_the_cause { "Name the cause" "说出原因" }
    how_to_play {
        "A correct Raft never allows this. Click a peer, a link or a message to act. Here a peer asks for votes only when you tell it to. Pause to deliver, hold or drop each message."
        "正确的 Raft 绝不允许这种事。点击节点、链路或消息来操作。这里的节点只在你下令时才请求投票。暂停后可以逐条送达、扣住或丢弃消息。"
    }
    write_to_peer { "Write to peer" "写入节点" }
    read_from_peer { "Read from peer" "读取节点" }
    your_moves { "Your moves" "你的操作" }
    undo_move { "Undo" "撤销" }
    undo_last_move { "Undo the last move" "撤销最后一步" }
    show_hint { "Show a hint" "显示一条提示" }
    show_last_hint { "Show the last hint" "显示最后一条提示" }
    what_is_the_bug { "Invariant violated. What is the bug?" "不变式被违反了。错误是什么？" }
    cause_breaks_nothing(key: &str) {
        "Not {key}: with that bug, your moves violate no invariant."
        "不是 {key}：如果是那个错误，你的操作不会违反任何不变式。"
    }
    cause_breaks_other(key: &str, rule: &str) {
        "Not {key}: with that bug, your moves violate only a different invariant: {rule}."
        "不是 {key}：如果是那个错误，你的操作只会违反另一条不变式：{rule}。"
    }
    cause_breaks_same(key: &str) {
        "Not {key}, although your moves would expose that bug too. Fewer moves tell the two apart."
        "不是 {key}，不过你的操作也会暴露那个错误。用更少的操作就能区分两者。"
    }
    watch_that_run { "Watch that run" "观看那次运行" }
    watching_other_bug { "Your moves, on a Raft with this bug instead:" "你的操作，换到有这个错误的 Raft 上：" }
    watching_correct_raft { "Your moves, on a correct Raft" "你的操作，在正确的 Raft 上" }
    back_to_my_run { "Back to my run" "回到我的运行" }
    play_on_correct_raft { "Play my moves on a correct Raft" "在正确的 Raft 上重放我的操作" }
    solved_with(hints: usize, tries: usize) {
        "Hints used: {hints}. Tries to name the cause: {tries}."
        "用了 {hints} 条提示，第 {tries} 次说对了原因。"
    }
    hand_in { "Hand it in, or show a friend" "提交，或给朋友看看" }
    hand_in_hint { "The link replays your moves, so it gives the solution away." "链接会重放你的操作，所以会泄露解法。" }
    hand_out { "Hand out this puzzle" "布置这道谜题" }
    hand_out_hint {
        "The link has none of your moves. Paste the results that come back into Lessons, “Check results”."
        "链接里没有你的操作。收到结果后，把它们粘贴到“课程”里的“检查结果”中。"
    }
    my_work { "Hand in my work so far" "提交我目前的进展" }
    my_work_hint {
        "The link has your moves, your hints and your name. You can hand it in unfinished."
        "链接里有你的操作、用过的提示和你的姓名。没做完也可以提交。"
    }
    the_bug { "The bug: " "错误：" }
    in_correct_raft { "In a correct Raft: " "正确的 Raft 中：" }
    your_name { "Name or student number (optional)" "姓名或学号（可不填）" }
    copy_my_result { "Copy my result" "复制我的结果" }
    try_fewer_moves { "Try in fewer moves" "试试更少的步数" }
    next_puzzle { "Next puzzle" "下一道谜题" }

    check_results { "Check results" "检查结果" }
    paste_links { "Paste links, or any text that contains them, or drop a file" "粘贴链接或含有链接的任何文字，或拖入文件" }
    results_empty {
        "Students get their link from “Copy my result” at the end of a puzzle, or earlier from “Share”. Nothing leaves this page, and a reload empties the table."
        "学生解完谜题后，用“复制我的结果”得到链接；没解完时用“分享”。任何内容都不会离开此页面，刷新后表格会清空。"
    }
    results_trust {
        "Moves and causes are checked here. Names, hints and tries are what each link says: good for homework, not for an exam."
        "操作和原因在这里检验。姓名、提示数和尝试次数以链接所写为准：适合作业，不适合考试。"
    }
    paste_too_long(mib: usize) { "Nothing was added: the text cannot be read, or has more than {mib} MiB." "没有添加任何内容：文字无法读取，或超过了 {mib} MiB。" }
    paste_too_many(rows: usize) { "Nothing was added: the table holds at most {rows} results." "没有添加任何内容：表格最多容纳 {rows} 个结果。" }
    paste_without_link { "This text has no new link." "这段文字里没有新的链接。" }
    file_not_added(name: &str, why: &str) { "{name}: {why}" "{name}：{why}" }
    clear_results { "Clear" "清空" }
    save_as_csv { "Save as CSV" "保存为 CSV" }
    unreadable_links { "Links that cannot be checked" "无法检查的链接" }
    solved_of(solved: usize, all: usize) { "{solved} of {all} solved" "{all} 个中有 {solved} 个已解出" }
    still_replaying(count: usize) { "{count} still to replay" "还有 {count} 个待重放" }
    nameless_result(number: usize) { "Result {number}" "结果 {number}" }
    column_name { "Name" "姓名" }
    column_puzzle { "Puzzle" "谜题" }
    column_result { "Replayed here" "重放结果" }
    column_tries { "Tries" "尝试次数" }
    column_hints { "Hints" "提示" }
    column_moves { "Moves" "步数" }
    column_run { "Leaders’ terms" "领导者的任期" }
    column_note { "Note" "备注" }
    column_same_moves { "Same moves as" "操作相同者" }
    column_line { "Line" "行" }
    same_moves_as(other: &str) { "same moves as {other}" "与 {other} 的操作相同" }
    line_of_paste(line: usize) { "line {line} of the pasted text" "所粘贴文字的第 {line} 行" }
    result_repeated(status: &str) { "{status} (name repeated, not counted)" "{status}（姓名重复，不计入）" }
    result_solved { "Solved" "已解出" }
    result_without_cause { "Rule broken, cause not named" "违反了不变式，未说出原因" }
    result_not_solved { "Not solved" "未解出" }
    result_replaying { "Replaying…" "正在重放…" }
    result_cut_short { "the link is cut short or damaged" "链接不完整或已损坏" }
    result_of_no_puzzle { "the link is not the result of a puzzle" "链接不是谜题的结果" }
    result_is_puzzle_address { "the puzzle’s own address, without moves" "这是谜题本身的地址，不含任何操作" }
    result_is_other_address { "no result is found in this address" "此地址中没有找到结果" }
    column_other_version { "Other version" "其他版本" }
    results_of_other_version(here: &str) {
        "Some results were made with another version; see their notes. This page is version {here}, and may replay their moves differently. Check an unsolved one in its own version."
        "有些结果来自其他版本，见备注。本页面为版本 {here}，重放的过程可能不同。未解出的结果请用原来的版本再检查。"
    }
    result_of_unknown_puzzle { "this page does not have the link’s puzzle" "此页面没有链接中的谜题" }
    result_with_forbidden_move { "the link has a move that the puzzle does not allow" "链接中有谜题不允许的操作" }
    result_too_long(moves: usize, minutes: u64) {
        "the run has more than {moves} moves or {minutes} minutes"
        "运行超过了 {moves} 步或 {minutes} 分钟"
    }
    row_solved { "The moves violate the puzzle’s invariant, and the cause is right." "这些操作违反了谜题指定的不变式，原因也说对了。" }
    row_without_cause { "The moves violate the puzzle’s invariant, but no guess names the bug." "这些操作违反了谜题指定的不变式，但没有说对错误。" }
    row_not_solved { "Ten seconds after the last move, the puzzle’s invariant still holds." "最后一步之后十秒，谜题指定的不变式仍然成立。" }
    row_unreadable(line: usize) { "It is in line {line} of the pasted text. Ask for the link again." "它在所粘贴文字的第 {line} 行。请对方重新发送链接。" }
    watch_this_run { "Watch this run" "观看这次运行" }
}

impl Lang {
    pub fn solved_in(self, moves: usize) -> String {
        let noun = if moves == 1 { "move" } else { "moves" };
        say!(self, "Solved, in {moves} {noun}.", "用 {moves} 步解出。")
    }

    pub fn moves_removed(self, moves: usize) -> String {
        let noun = if moves == 1 { "move was" } else { "moves were" };
        say!(
            self,
            "{moves} {noun} removed from your attempt.",
            "已从你的尝试中删除 {moves} 步操作。"
        )
    }

    pub fn results_cleared(self, rows: usize) -> String {
        let noun = if rows == 1 { "result was" } else { "results were" };
        say!(self, "{rows} {noun} cleared.", "已清空 {rows} 个结果。")
    }

    /// The commands of one move. Links that are cut or mended together are listed together.
    pub fn puzzle_move(self, commands: &[Command]) -> String {
        let [Command::Link { fault, .. }, _, ..] = commands else {
            let parts: Vec<_> = commands.iter().map(|it| self.short_command(it)).collect();
            return parts.join(self.semicolon());
        };
        let ways = commands.iter().flat_map(|command| match *command {
            Command::Link { on: Links::One { from, to }, .. } => vec![(from, to)],
            Command::Link { on: Links::Between { a, b }, .. } => vec![(a, b), (b, a)],
            _ => Vec::new(),
        });
        let links = self.list(&self.link_names(&ways.collect::<Vec<_>>()));
        format!("{} {links}", fault.verb(self.into()))
    }

    /// A command, in fewer words than [`command`](Self::command) needs for the usual ones.
    fn short_command(self, command: &Command) -> String {
        match command {
            _ if let Some(peer) = peer_cut_off_by(command) => self.isolate_peer(peer),
            Command::Request { op: Op::Put { key, value }, to: Some(to), .. } => {
                say!(self, "Write {key}={value} to peer {to}", "向节点 {to} 写入 {key}={value}")
            }
            Command::Request { op: Op::Get { key }, to: Some(to), .. } => {
                say!(self, "Read {key} from peer {to}", "从节点 {to} 读取 {key}")
            }
            Command::Partition { groups } if let [group] = &groups[..] => {
                let peers = self.peers(group);
                say!(self, "Cut off {peers}", "隔离{peers}")
            }
            _ => self.command(command),
        }
    }

    /// A bug of the zoo as the cause in a puzzle. Empty for a bug that no puzzle offers.
    #[rustfmt::skip]
    pub fn cause_of_puzzle(self, bug: u32) -> &'static str {
        match bug {
            1 => say!(self, &"A leader commits entries of earlier terms by counting replicas.", &"领导者靠数副本来提交之前任期的条目。"),
            4 => say!(self, &"A peer can vote twice in one term.", &"节点可以在一个任期内投两次票。"),
            5 => say!(self, &"Voters do not look at the candidate’s log.", &"投票者不看候选者的日志。"),
            6 => say!(self, &"Voters compare only the lengths of two logs.", &"投票者只比较两份日志的长度。"),
            7 => say!(self, &"Voters compare only the last terms of two logs.", &"投票者只比较两份日志最后的任期。"),
            8 => say!(self, &"Each AppendEntries deletes the entries after its own.", &"每个 AppendEntries 都删除它所带条目之后的条目。"),
            11 => say!(self, &"A new leader serves reads before its no-op is committed.", &"新领导者在空条目提交之前就处理读请求。"),
            12 => say!(self, &"A leader serves reads without hearing from a majority.", &"领导者没有得到多数派的确认就处理读请求。"),
            16 => say!(self, &"A leader counts a rejected AppendEntries as stored.", &"领导者把被拒绝的 AppendEntries 算作已保存。"),
            19 => say!(self, &"A candidate counts a vote from an earlier term.", &"候选者把之前任期的选票也算上。"),
            23 => say!(self, &"A follower keeps entries that conflict with the leader’s.", &"跟随者保留与领导者冲突的条目。"),
            25 => say!(self, &"The consistency check ignores prevLogTerm.", &"一致性检查忽略 prevLogTerm。"),
            30 => say!(self, &"A read is served before earlier writes are applied.", &"之前的写入还没应用，读请求就得到了回复。"),
            35 => say!(self, &"A vote that arrives twice is counted twice.", &"到达两次的选票被算了两次。"),
            84 => say!(self, &"A heartbeat makes a follower commit all that it has.", &"心跳让跟随者提交它拥有的全部条目。"),
            _ => "",
        }
    }
}

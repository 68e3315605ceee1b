//! Recordings written as short scripts. The tests of the command include this file, too.

/// A file of three peers from lines such as `0 state term=1 role='leader'`. Each line is a
/// millisecond later than the one before; `;` joins the lines of one change, and `-` is no peer.
/// A line such as `@500` lets the time pass to that millisecond.
pub(super) fn file(script: &str) -> String {
    let mut text = String::from("{\"recording\":1,\"peers\":[0,1,2]}\n");
    let mut step = 0;
    for line in script.lines().map(str::trim).filter(|line| !line.is_empty()) {
        if let Some(ms) = line.strip_prefix('@') {
            step = ms.parse().unwrap();
            continue;
        }
        step += 1;
        let (peer, actions) = line.split_once(' ').unwrap();
        for action in actions.split(';') {
            let mut words = action.split_whitespace();
            let (peer, name) = (peer.replace('-', "null"), words.next().unwrap());
            let fields: String =
                words.map(|field| format!(",'{}", field.replacen('=', "':", 1))).collect();
            text += &format!("{{'at':{step}000,'peer':{peer},'do':'{name}'{fields}}}\n")
                .replace('\'', "\"");
        }
    }
    text
}

/// Peer 1 elects peer 0 for term 1, and both have entry 1, which is committed. Peer 2 hears nothing.
pub(super) const HEALTHY: &str = "
    0 start; state term=0 role='follower' vote=-1 commit=0; log after=0 entries=[]
    1 start; state term=0 role='follower' vote=-1 commit=0; log after=0 entries=[]
    2 start; state term=0 role='follower' vote=-1 commit=0; log after=0 entries=[]
    0 state term=1 role='candidate' vote=0; send id=1 to=1 type='RequestVote' term=1; send id=2 to=2 type='vote' term=1
    1 receive id=1; state term=1 vote=0; send id=3 to=0 type='MsgVoteResp' answers=1 term=1 reject=false
    0 receive id=3; state role='leader'
    0 log after=0 entries=[[1,'a']]; send id=4 to=1 type='Raft.AppendEntries' term=1 index=0 entries=1
    1 receive id=4; log after=0 entries=[[1,'a']]
    0 reply id=4 reject=false; state commit=1; apply index=1 command='a'
";

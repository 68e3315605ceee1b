//! Texts with known readings. A slash separates their logs.

use raft_model::scenario::TextStyle::English;
use raft_model::scenario::WorldRng;

use super::seeds;
use crate::parse::report::Problem;
use crate::parse::{Reading, parse, text_of};

fn check(cases: &[(&str, &str)]) {
    let wrong: Vec<_> = (cases.iter())
        .map(|(text, logs)| (text, logs, parse(text).map(|it| it.logs.to_string())))
        .filter(|(_, logs, read)| *read != Ok(logs.replace('/', "\n") + "\n"))
        .collect();
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
fn typed_logs_are_read() {
    check(&[
        ("\u{feff}1,1,2\r\n\r\n1\t1 down\r\n-\r\n", "1 1 2/1 1 down/-"),
        ("S1: [1, 2]\nS2 = []\nS3 [1][3] (crashed)", "S1: 1 2/S2: -/S3: 1 3 down"),
        ("（ａ）　１，２\n节点 2：【１、３】 宕机", "(a): 1 2/节点 2: 1 3 down"),
        ("1. 1 2\n2) 1", "1.: 1 2/2): 1"),
        ("1 2 3\n1 2", "1 2 3/1 2"),
        ("leader of term 3  1 3\nold (a) 1 2  <- stale", "leader of term 3: 1 3/old (a): 1 2"),
        ("A (slow, old): 1; B: 1 2  C: 1.", "A (slow, old): 1/B: 1 2/C: 1"),
        ("A (down): 1\nB: 1 <- crashed\nC: 1", "A: 1 down/B: 1 down/C: 1"),
        ("alice: 1 2 3\nbob: 1 1 3\ncarol: 2", "alice: 1 2 3/bob: 1 1 3/carol: 2"),
        ("L: 1 2\nF1: 1\nF2:", "L: 1 2/F1: 1/F2: -"),
        ("\u{1b}[31m1 2\u{1b}[0m\n1", "1 2/1"),
        ("1114\n11", "1 1 1 4/1 1"),
        ("11 12\n11", "11 12/11,"),
        ("0 1 1\n0", "1 1/-"),
        ("After the leader has crashed:\nS1: [1][2][ ]\nS2: [1][ ][ ]", "S1: 1 2/S2: 1"),
        ("Leader: [1,2] - new\nFollower: [1] - behind", "Leader: 1 2/Follower: 1"),
        ("- 0 1 2\n- 1 2\n- 1", "index: 0 1/1 2/1"),
        ("// S1: 1 2\n// S2: 1", "S1: 1 2/S2: 1"),
        ("- **S1**: `1 2`\n- **S2**: `1`", "S1: 1 2/S2: 1"),
    ]);
}

fn check_refused(cases: &[(&str, usize)]) {
    let wrong: Vec<_> = (cases.iter())
        .map(|(text, line)| (text, line, parse(text).map(|it| it.logs.to_string())))
        .filter(|(_, line, read)| !read.as_ref().is_err_and(|it| it.line == **line))
        .collect();
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
fn a_label_may_have_any_words() {
    for text in [
        "S1: 1 3/S2 led term 2: 1 2/S3: 1",
        "S1 lacks index 3: 1 2/S2: 1/S3: 1",
        "S1: 1/S2: 1/S3 voted: 2",
        "last term leader: 1 1/S2: 1/S3: 1",
        "S1: 1/S2: 1/stale S3: 1 2/S4 at commit 0: -",
        "(a): 1/(b): 1/(c) missed a term: 1 2",
        "节点1: 1/节点2: 1/节点3任期落后: 1 2",
        "S1: 1/the slow one: 1 2/S3: 1",
        "ann: 1 1/terminus: 1 1/committee: 1/slotnik: 1 2",
        "ann: 1 1/ben led term 2: 1 2/eve is slow: 1",
        "Leader of term 3: 3/Follower 1: 1/Follower 2 committed: 1",
    ] {
        check(&[(&text.replace('/', "\n"), text)]);
    }
}

#[test]
fn a_peer_is_not_taken_for_a_variable_or_a_header() {
    check(&[
        ("Leader slow applied  1:put(a,6)\nS2  -\nS3  -", "Leader slow applied: 1/S2: -/S3: -"),
        ("Leader terms: 1 1 2\nS1: 1\nS2: 1", "Leader terms: 1 1 2/S1: 1/S2: 1"),
        ("ann: 1 1\nben: 1\neve missed a term: 1 2", "ann: 1 1/ben: 1/eve missed a term: 1 2"),
        ("S1: 1\nS2 with nextIndex 2: 1 1", "S1: 1/S2 with nextIndex 2: 1 1"),
        (
            "ann: 1 1\nben has 2 disks: 1\neve has 3 disks: 1",
            "ann: 1 1/ben has 2 disks: 1/eve has 3 disks: 1",
        ),
        ("Leader: 1 2\nLeader of term 1: 1 1", "Leader: 1 2/Leader of term 1: 1 1"),
        ("S1: 1\nS2: 1\nLeader nextIndex: 2 2", "S1: 1/S2: 1"),
        ("    1\nann: t1\nben: t1", "ann: 1/ben: 1"),
        ("Raft log index: 4 5\nS1: 1 2\nS2: 1", "index: 4 5/S1: 1 2/S2: 1"),
        ("S1: 1 2\nS2: 1\nlast index: 2 3", "S1: 1 2/S2: 1"),
    ]);
    check_refused(&[
        ("ann slot: 1 2 3\nben: 1 2\neve: 1", 1),
        ("Leader index: 1 2 3\nS2: 1 2\nS3: 1", 1),
        ("Leader commit: 1\nS2: 1 2\nS3: 1", 1),
        ("S1: 1\nS2: 1\n\nold term holder: 1 1", 4),
        ("S1: 1\nS2: 1\nspare -", 3),
        ("S1: 1 1\nS2: 1\nextra: 1:x=3", 3),
        ("the slow one 2\nS1 1 1\nS2 1", 1),
        ("old primary,,\nS1,1,1\nS2,1,", 1),
        ("Ann: 2\nBen: [1, 1]\nEve: [1]", 1),
        ("|primary|1|2|\n|-|-|-|\n|S1|1|2|\n|S2|1||", 1),
        ("S1: 1\nS2: 1\nS3 has 1 entry.", 3),
        ("  1 is behind\n  -\n  1", 1),
        ("Leader,,\nben next to index,1,2", 2),
        ("Leader of old;S2;S3\n1;1;", 1),
        ("primary,1,2,3\nS2,1,1,\nS3,1,,", 1),
    ]);
}

#[test]
fn a_title_or_a_summary_is_not_taken_for_a_peer() {
    check_refused(&[
        ("Round: 8\n\nann,ben\n,1", 1),
        ("Candidate: 7\n\nS1: 1\nS2: 1", 1),
        ("Leader: 1 2\ndb-2: 1\nRound: 1", 3),
        ("Week: 3\nAnn: 1 1\nBen: 1 2", 1),
        ("Week: 1\nAnn: 1 1\nBen: 1 2", 1),
        ("Sprint: 1\nann: 1 1\nben: 1 2", 1),
        ("ann: 1 1\nben: 1 2\nClients: 1", 3),
        ("Box: 1 2\nann: 1 1\nben: 1 2", 1),
        ("Sprint: 2\nAnn: 1 1\nBen: 1 2", 1),
        ("Sprint: 1\n\nAnn: 1 1\nBen: 1 2", 1),
        ("Ann: 1 1\nBen: 1 2\nPoints: 1", 3),
        ("ann: 1 1\nben: 1 2\nanswer: 1 1", 3),
        ("Leader election: 1\nS1: 1\nS2: 1", 1),
        ("Leader: 1 2\nFollower: 1\nLeader sends: 1 2", 3),
        ("S1: 1 1\nS2: 1 1\nspare: 2 2", 3),
        ("S1 1 1\nS2 1 1\nspare 1", 3),
        ("Round: 12\nServer = [1, 2]\nann = [1]\nben = []", 1),
        ("voters: [1, 2]\nS1: [1, 2]\nS2: [1]", 1),
        ("Ann: 1 1\nBen: 1\nComments (12)", 3),
        ("a: 1 1\nb: 1\nwith n = 3", 3),
        ("S_1: 1 1\nS_2: 1\nplan b: 3", 3),
        ("S1: 1 1\nS2: 1\nmatch index on the leader: 1 2", 3),
        ("Ann 2 2\nBen 2\nDoes Ann vote for Ben? (2)", 3),
        ("S1,4,4\nS2,4,\nsame as leader,2,1", 3),
        ("(a) 1 1\n(b) 1\n\n(a) 3", 4),
        ("| Leader | S2 very slow |\n|-|-|\n| 1 | |\n| 2 | |", 1),
    ]);
    check(&[
        ("Sprint: 8\n\n1 2\n1 2", "1 2/1 2"),
        ("Question 3\nS1 1 1\nS2 1\nPage 1", "S1: 1 1/S2: 1"),
        ("Ann: 1 1\nBen: 1 2\nEve: 1", "Ann: 1 1/Ben: 1 2/Eve: 1"),
    ]);
}

#[test]
fn what_earlier_versions_read_rightly_is_read_again() {
    check(&[
        ("idx 1 2 3\nterm (L) 1 4 4\nterm (F) 1", "term (L): 1 4 4/term (F): 1"),
        ("Leader: 1 1 2\nFollower: 1 1\n          0 1", "index: 0 1 2/Leader: 1 1 2/Follower: 1 1"),
        ("| S1: 1 2 |\n| S2: 1 |\n| first gap |", "S1: 1 2/S2: 1"),
        ("谁能成为leader<br>\n<p> a 1 1\n<p> b 1", "a: 1 1/b: 1"),
        ("A: [1: k=4, 2: k=5]\nB: [1: k=4]", "A: 1 2/B: 1"),
        ("S1: [1, 2]  tail: index=2\nS2: [1]  tail: index=1", "S1: 1 2/S2: 1"),
        ("Leader: 1 2\nFollower's log: 1\n\nFollower: says no", "Leader: 1 2/Followers log: 1"),
        ("index 1 2\n  1 1 leader\na 1 1\nb 1", ": 1 1/a: 1 1/b: 1"),
        ("A: [term=3, op=a]\nB: []", "A: 3/B: -"),
        ("| Leader  Follower |\n| Log: [1, 1]  Log: [1] |", "Log: 1 1/Log: 1"),
    ]);
}

#[test]
fn names_and_titles_of_earlier_versions_are_told_apart() {
    check(&[
        ("I: 1 2\nII: 1", "I: 1 2/II: 1"),
        ("i: 1 2\nj: 1\nk: 1", "i: 1 2/j: 1/k: 1"),
        ("log[0] = [1, 1]\nlog[1] = []", "log[0]: 1 1/log[1]: -"),
        ("a: <<1, 2>>\nb: <<>>", "a: 1 2/b: -"),
        ("$S_1$: $[1, 1]$\n$S_2$: $[1]$", "S_1: 1 1/S_2: 1"),
        ("S1: 1 1\nS2: 1\nlearner: 1 1", "S1: 1 1/S2: 1/learner: 1 1"),
        ("dc1.r1: 1 1\ndc1.r2: 1", "dc1.r1: 1 1/dc1.r2: 1"),
        ("r-east: 1 1\nr-west: 1\nhub: 1 2", "r-east: 1 1/r-west: 1/hub: 1 2"),
        ("S 1: 1 1\nS 2: 1", "S 1: 1 1/S 2: 1"),
        ("S_{1} = ⟨1⟩\nS_{2} = ⟨⟩", "S_{1}: 1/S_{2}: -"),
        ("S1 (led terms 1, 3): 1 3\nS2: 1", "S1 (led terms 1, 3): 1 3/S2: 1"),
        ("Date: 2024-03-18\nS1: 1 1\nS2: 1", "S1: 1 1/S2: 1"),
        ("Name: ______\nVersion: 1.4\nS1: 1 1\nS2: 1", "S1: 1 1/S2: 1"),
        ("A: 1 1\nB: 1\nXTerm: 1\nPossible leaders: A, B", "A: 1 1/B: 1"),
        ("S1 [1]\nS2 []\nCan the entry at index 1 be lost? Yes / No", "S1: 1/S2: -"),
        ("node,terms,commands\nA,1 2,a b\nB,1,a", "A: 1 2/B: 1"),
        ("S₁ 1\nS₂ 1 1", "S₁: 1/S₂: 1 1"),
        ("commit-svc-1: 1 1\ncommit-svc-2: 1 2", "commit-svc-1: 1 1/commit-svc-2: 1 2"),
        ("Leader [1, 2]\nben [1, 1]", "Leader: 1 2/ben: 1 1"),
        ("mine: 1 1\ntheirs: 1 2", "mine: 1 1/theirs: 1 2"),
        ("S1 has [1, 1].\nS2 has [1].", "S1 has: 1 1/S2 has: 1"),
        ("index,1,2\ncommand,x=1,y=2\nS1,1,1\nS2,1,#N/A", "S1: 1 1/S2: 1"),
        ("S1: 1 1\nS2: 1\nState machine: x=3", "S1: 1 1/S2: 1"),
        ("[1, 1] S1\n[1] S2", "1 1/1"),
        ("Problem 2 (8 points)\nS1: 1 2*\nS2: 1\n* = new", "S1: 1 2/S2: 1"),
        ("Week: 4\nS1: [1, 1]\nS2: [1]", "S1: 1 1/S2: 1"),
        ("Given:\nann: 1 1\nben: 1\nHint: count them", "ann: 1 1/ben: 1"),
        ("S1: 1 2 <- append here\nS2: 1 2 # delete this", "S1: 1 2/S2: 1 2"),
        ("Ann: 1 1\nCount: 1 2", "Ann: 1 1/Count: 1 2"),
        ("S1：1 3（任期3）\nS2：1", "S1: 1 3/S2: 1"),
        ("ann: 1\nben: 1 1", "ann: 1/ben: 1 1"),
        ("ann,1,1\nben,1,2\neve,3,", "ann: 1 1/ben: 1 2/eve: 3"),
        ("Old leader: 1\nNew leader: 1 2", "Old leader: 1/New leader: 1 2"),
        ("primary: 1 1 2\nS2: 1 1\nS3: 1", "primary: 1 1 2/S2: 1 1/S3: 1"),
        ("S1: 1 1\nS2: 1\nnew node: 1 2", "S1: 1 1/S2: 1/new node: 1 2"),
        ("ann: 1 1\nben 1 1", "ann: 1 1/ben: 1 1"),
        ("S1: 1 1\n1 1", "S1: 1 1/: 1 1"),
        ("quiz: 1 1\nann: 1\nben for exam: 1 2", "quiz: 1 1/ann: 1/ben for exam: 1 2"),
        ("ann is safe: 1 2 3\nben: 1 2", "ann is safe: 1 2 3/ben: 1 2"),
        ("S1: 1\nS2: 1\nS3's disk: 1 2", "S1: 1/S2: 1/S3s disk: 1 2"),
        (
            "Leader 1 2\nold Follower 1 1\nFollower 2 -",
            "Leader: 1 2/old Follower 1: 1/Follower 2: -",
        ),
        ("ann,2,3\nben,2,", "ann: 2 3/ben: 2"),
        ("ann: 112\nben: 11\neve: 1", "ann: 1 1 2/ben: 1 1/eve: 1"),
        ("S1 1 1\nS2 is very slow 1", "S1: 1 1/S2 is very slow: 1"),
        ("Site,1,2\nSite 1,1,1\nSite 2,1,", "Site 1: 1 1/Site 2: 1"),
        ("Box: 1 2\nS1: [1, 1]\nS2: [1]", "S1: 1 1/S2: 1"),
        ("Ann,1,\nBen,1,1", "Ann: 1/Ben: 1 1"),
        ("Leader 1 2\nben 1 1\neve 1", "Leader: 1 2/ben: 1 1/eve: 1"),
        ("(a): 1\n(b): 1\nstale (c): 2", "(a): 1/(b): 1/stale (c): 2"),
        ("  10 11\nann 1 2\nben 1 2", "index: 10 11/ann: 1 2/ben: 1 2"),
        ("db1: 1 1\ndb2: 1\ncache1: 1 2", "db1: 1 1/db2: 1/cache1: 1 2"),
        ("10.0.0.1: 1 1\n10.0.0.2: 1", "10.0.0.1: 1 1/10.0.0.2: 1"),
        ("ServerA: 1\nServerB: 1 1", "ServerA: 1/ServerB: 1 1"),
        ("Server 1  2\nServer 2  2", "Server 1: 2/Server 2: 2"),
        ("Leader  1 1\nServer 2 slow  1 1", "Leader: 1 1/Server 2 slow: 1 1"),
        ("index,1,2\nann,,\nben,1,1", "ann: -/ben: 1 1"),
        ("Host 1,1\nHost 2,1\nHost 3 is slow,", "Host 1: 1/Host 2: 1/Host 3 is slow: -"),
        ("S1 slow,,\nS2,1,1\nS3,1,", "S1 slow: -/S2: 1 1/S3: 1"),
        ("LSN,10,11\nS1,1,1\nS2,1,", "index: 10 11/S1: 1 1/S2: 1"),
        ("S1: 1 1\nS2: 1\nLeader: S1\nLeader commitIndex: 1", "S1: 1 1/S2: 1"),
        ("S1: 1 1\nS2: 1\n\n(a) 3\n(b) 2", "S1: 1 1/S2: 1"),
    ]);
}

/// Earlier versions chose one of the two readings.
#[test]
fn a_text_that_two_authors_could_write_is_refused() {
    for (text, line) in [
        // An odd name, or a title or a summary.
        ("S1: 1 1\nS2: 1\nother: 1 1", 3),
        ("spare one,2,\nS1,1,1\nS2,1,", 1),
        ("Backup 2\nS1 1 1\nS2 1", 1),
        ("ann,1,1\nben,1,1\nall,2,2", 3),
        ("May 1\nBen 1 1", 1),
        ("Mark: 2\nBen: 1 1", 1),
        ("Ann: 1 1\nBen: 1\nMax: 2", 3),
        ("Ann: 1 1\nBen: 1\n\nMax: 1", 4),
        ("ann: 1 1\nben: 1\nsafe one: 1 1", 3),
        ("ann: 1 1\nben: 1\neve voted: 1", 3),
        // An empty log, or a title or a note.
        ("Export,,\nS1,1,1\nS2,1,", 1),
        ("Ann 1 1\nBen 1\nThanks", 3),
        ("S1,1\nspare,\nS3,1", 2),
        ("S1:\n1 1\nS2:\nS3:\n1", 3),
        ("S1: 1\nS2: 1\nS3 is new", 3),
        // A log, or indexes.
        ("site,1,2\nhome,1,", 1),
        ("main: 1 2 3 4\nspare: 1 1", 1),
        ("Follower,1,2\nS1,1,1\nS2,1,", 1),
        ("\"index\nof entry x\",1,2\nann,1,1\nben,1,", 2),
        ("|Box|1|\n|-|-|\n|ann|1|\n|ben|1|", 1),
        ("Box,1,2\nS1,1,1\nS2,1,", 1),
        ("|ann|1|2|\n|-|-|-|\n|ben|1|3|", 1),
        ("A: [1][2][3]\nB: [1][2]", 1),
        ("A: 1[t1] 2[t1]\nB: 1[t1]", 1),
        ("A: 1(t1) 2(t1)\nB: 1(t1)", 1),
        ("1 2 3 4 5 6\n1 1 2 2 3\n1 1", 1),
        // A term, or the number of a peer.
        ("Leader 1 2\nben 1 2", 2),
        ("S1 1 1\nS2 led term 2 -", 2),
        ("Leader  1 1\nFollower 2 (old)  1 1", 2),
        ("ann [1, 2]\nread replica 2 [1]", 2),
        ("S1 1 1\nS2 term 1 1 2", 2),
        ("node 1 1 2\nprimary 1 2", 1),
        ("Site 1 1 1\nold Site 2 1\nSite 3 1 1", 2),
        ("Leader: 1\nS1: 1 1\nS2: 1", 1),
        // A second peer, or the same one later.
        ("Leader: 1 2\nFollower: 1\nFollower in sync: 1 2", 3),
        ("S1: 1\nS2: 1\nLeader appends: 2 2", 3),
        ("S1 before: 1 1\nS1 after: 1 2", 2),
        ("S1: 1 1\nS2: 1\nS2 is down", 3),
        ("S1 (old): 1 1\nS1 (new): 1 2", 2),
        // One peer, or several.
        ("S1, S2: 1 1\nS3: 1", 1),
        ("A: 1 1\nB and C: 1", 2),
        ("S1: 1 1\nS2-S4: 1 2", 2),
        ("S1: 1 1\nS2: 1\nCrashed: none", 3),
        // A term, or another number.
        ("S1: 1 2 2 2\nS2: 1 2   2 entries behind", 2),
        ("(term, value)\nS1: (1,10) (2,20)\nS2: (1,10)", 2),
        ("s1: [u8; 2] = [1, 1]\ns2: [u8; 1] = [1]", 1),
        (",A,B,C\n1,S1,1,1\n2,S2,1,", 1),
        // A command, or a remark.
        ("S1: 1 2 load=3\nS2: 1 2 load=1", 2),
    ] {
        check_refused(&[(text, line)]);
    }
}

#[test]
fn a_column_with_another_heading_has_no_entries() {
    check_refused(&[
        ("node,currentTerm,1,2\nn1,1,1,1\nn2,1,1,", 1),
        ("node;port;entry 1;entry 2\nn1;1;1;1\nn2;1;1;", 1),
        ("name;log;age\nann;1,1;5\nben;1;2", 1),
        ("|id|state|epoch|e1|\n|-|-|-|-|\n|S1|leader|2|2|\n|S2|follower|2|1|", 1),
        ("node,term,log,\n,,1,2\nn1,1,1,1\nn2,1,1,", 2),
        ("Node  Epoch  Log\nS1    2      1 2\nS2    2      1", 1),
        ("Node  currentTerm | 1 2\nS1    2           | 1 1\nS2    2           | 1", 1),
        ("NAME  TERM  LOG\nS1    2     1,2\nS2    2     1", 1),
        ("Node Term Log\nS1 2 1 2\nS2 2 1", 1),
    ]);
    check(&[
        ("node,entry 1,entry 2,remark\nn1,1,1,fast\nn2,1,,slow", "n1: 1 1/n2: 1"),
        ("node,log,\nn1,1,1\nn2,1,", "n1: 1 1/n2: 1"),
        ("Node  Log  Remark\nS1    1 2  fast\nS2    1    slow", "S1: 1 2/S2: 1"),
    ]);
}

#[test]
fn a_heading_is_skipped_only_where_no_id_is_missing() {
    for (text, line) in [
        ("Exported data,,\nS1,1,1\nS2,1,", 1),
        ("|Box|1|2|\n|-|-|-|\n|S1|1|1|\n|S2|1||", 1),
        ("S1: 1 1\nOther side:\nS2: 1", 2),
    ] {
        check(&[(text, "S1: 1 1/S2: 1")]);
        check_refused(&[(&text.replace("S2", "S4").replace("S1", "S2"), line)]);
    }
}

#[test]
fn json_may_enclose_the_logs() {
    check(&[
        ("{\"n1\": [1, 2],\n \"n2\": []}", "n1: 1 2/n2: -"),
        ("{\n\"ann\": [1, 2],\n\"ben\": [1]\n}", "ann: 1 2/ben: 1"),
        (r#"{"a": [1, 2], "b": [1]}"#, "a: 1 2/b: 1"),
        (r#"{"a": "1 2", "b": "1"}"#, "a: 1 2/b: 1"),
        ("[[1, 2],\n [1]]", "1 2/1"),
        ("logs = [[1, 1, 2],\n        [1, 1],\n        [1]]", "1 1 2/1 1/1"),
    ]);
}

#[test]
fn a_line_break_does_not_turn_the_entries_of_one_log_into_peers() {
    for text in ["log = [[1,1],\n[2,1],\n[3,2]]", "leader = [[1,1],[1,2],\r\n[2,3]]"] {
        assert_eq!(parse(&text.replace(['\r', '\n'], "")).unwrap().lines.len(), 1);
        for remark in ["", " # first", " // 2 more", "\n# first", " (old)", "\n"] {
            let inside = text.replacen('\n', &format!("{remark}\n"), 1);
            for text in [inside, format!("{text}{remark}"), format!("{text};{remark}")] {
                assert!(parse(&text).is_err(), "{text}");
            }
        }
    }
}

#[test]
fn the_lists_of_a_variable_are_peers_only_if_they_differ_in_length() {
    let lists = ["[1]", "[2]", "[1,1]", "[1,5]", "[2,9]", "[1,1,2]", "[1,2,7]"];
    for (a, b, c) in lists.iter().flat_map(|a| lists.map(|b| lists.map(|c| (a, b, c)))).flatten() {
        let text = format!("log = [{a},\n{b},\n{c}]");
        let may_be_one_log = a.len() == b.len() && b.len() == c.len()
            || parse(&text.replace('\n', "")).is_ok_and(|it| it.lines.len() == 1);
        assert_eq!(parse(&text).is_ok_and(|it| it.lines.len() > 1), !may_be_one_log, "{text}");
    }
}

#[test]
fn a_list_of_terms_beside_the_logs_is_never_prose() {
    check_refused(&[
        ("S1: 1\nS2: 1\nThe third one has 1 1 2 since 3 days.", 3),
        ("S1: 1\n\nS2: 1\n\nThe third one has [1, 2] or 3.", 5),
        ("S1: 1\nS2: 1\nlost a term: 1 2", 3),
        ("ann: 1 1\nben: 1\ntheir terms: 3 3", 3),
        ("ann: 1 1\nben: 1\nthe committed prefix: 1 1", 3),
        ("primary: 1 2 3\nS1: 1 2\nS2: 1", 1),
        ("{a [1 2]\n b [1]\n c [1]})", 1),
        ("our leader: 1 2 2\nfollower: 1\nappendEntry: 2 2", 3),
        ("{a, []int{1, 1}},\n{b, []int{1, 2}},", 1),
        ("(a, list[1, 1]),\n(b, list[1, 2]),", 1),
        ("S1: 1 1 1\nS2: 1 1 1\n2 3", 3),
        ("Leader: 1 1\n#2: 1 1", 2),
        ("longest: 1 1 1 1\nhighest term: 1 1 7\nshortest: 1", 2),
        ("Ann has 1, 1\nBen has 1, 2\nEve has 1.", 3),
        ("A: set x (term 1), del x (term 3)\nB: set x (term 1)", 1),
        ("    ___ ___\nS1 |_1_|_1_|", 2),
        (",server,t1,t2\n0,A,1,2.0", 2),
        ("Leader: [1, 2]\nAppendEntries: [2]\nFollower: [1]", 2),
    ]);
    for variable in [
        "nextIndex: 2 2",
        "nextIndex for S3: 2",
        "term of S1: 2",
        "S3 crashes in term 2",
        "S1 matchIndex: [1, 1]",
        "Leader's term: 3",
        "当前任期：3",
    ] {
        check(&[(&format!("S1: 1\nS2: 1\n{variable}"), "S1: 1/S2: 1")]);
    }
}

#[test]
fn nothing_that_tells_logs_apart_is_discarded() {
    for [one, other] in [
        ["1:x=1 2:x=5", "1:x=1 2:x=9"],
        ["[1: k=4]", "[1: k=5]"],
        ["t1 t2 k=4", "t1 t2 k=5"],
        ["1a 2b", "1a 2c"],
        ["1 2", "1 2'"],
        ["1 x←3 | 2 y←1", "1 x←3 | 2 y←2"],
        ["1 add, 2 mov", "1 sub"],
        ["[1 add, 2 mov]", "[1 sub]"],
        ["1 2 (x=5)", "1 2 (x=9)"],
        ["1 2[noop]", "1 2[read]"],
        ["set k 1 (term 2)", "set k 7 (term 2)"],
        ["1 2 (put a)", "1 2 (put b)"],
        ["[1, 2] commands: a b", "[1, 2] commands: a c"],
        ["(term 2, put a)", "(term 2, put b)"],
        ["[a(term=1)]", "[b(term=1)]"],
    ] {
        check_refused(&[(&format!("A: {one}\nB: {other}"), 2)]);
        assert!(parse(&format!("A: {one}\nB: {one}")).is_ok(), "{one}");
    }
    check_refused(&[("A: 1 2\nx=1 x=5\nB: 1 2\nx=1 x=9", 3), ("A: 1 2\nx=1 x=5\nB: 1\nx=1", 4)]);
    check_refused(&[("node,log,last command\nA,1 2,buy\nB,1 2,sell", 3)]);
    check_refused(&[("node,log,commands\nA,1 2,buy buy\nB,1,sell", 3)]);
    check_refused(&[("S1 terms: 1 2\nS1 data: a b\nS2 terms: 1 2\nS2 data: a c", 3)]);
    check(&[("A: 1 2\nx=1 x=5\nB: 1 2\nx=1 x=5", "A: 1 2/B: 1 2")]);
    for log in [
        "[1, P, Q]",
        "[1 more]",
        "[1, ...]",
        "1 P Q",
        "1 ?",
        "1 α",
        "[1][P]",
        "[1][new]",
        "1, <b>3</b>",
        "1, noop",
    ] {
        check_refused(&[(&format!("A: 1, 3, 3\nB: {log}"), 2)]);
    }
    check(&[
        ("A: 1 2 commit=2\nB: 1 2 commit=1", "A: 1 2/B: 1 2"),
        ("A: 1 2 votes=3\nB: 1 2 votes=1", "A: 1 2/B: 1 2"),
        ("A: 1 2 L\nB: 1 2 a stale one", "A: 1 2/B: 1 2"),
        ("A: 1:x=1 2:y\nB: 1 2", "A: 1 2/B: 1 2"),
        ("A,1,2,fast\nB,1,,slow\nC,1,null", "A: 1 2/B: 1/C: 1"),
    ]);
}

#[test]
fn an_empty_log_needs_a_mark_or_a_name_like_the_others() {
    check(&[
        ("Raft homework,,\n,,\nann,1,1\nben,,\neve,-,", "ann: 1 1/ben: -/eve: -"),
        ("name,first,second,\nann,1,1,\nben,1,,", "ann: 1 1/ben: 1"),
        ("Figure 7,,\nS1,1,2\nS2,,", "S1: 1 2/S2: -"),
        ("Leader,1,2\nFollower,,", "Leader: 1 2/Follower: -"),
    ]);
    check_refused(&[
        ("homework,,\nann,1,1\nben,1,", 1),
        ("ann,1,1\nben,1,\neve,,", 3),
        ("ann: 1 1\nben: 1\neve:", 3),
        ("leader = [1, 2]\nfollower_logs = {\na: [1]\nb: [1]\n}", 2),
        ("Machine 12,,\n,,\nann,1,1\nben,1,", 1),
        ("blue-1: 1\ngreen-1:\nblue-2: 1 2", 2),
        ("blue-1: 1\nblue-2: 1 2\ngreen-1:", 3),
        ("Q3,,\nS1,1,1\nS2,1,", 1),
        ("Leader election,,\nS1,1,2\nS2,,", 1),
        ("Ann,1,1\nBen next week,,", 2),
        ("Primary,,\nS1,1,1\nS2,1,", 1),
        ("the new one,,\nS2,1,1\nS3,1,", 1),
        ("the new node,,\nS1,1,1\nS2,1,", 1),
        ("S1: 1\nS2: 1\nspare: no entries", 3),
        ("S1: 1\nS2: 1\nnew node: just joined", 3),
        ("Leader: 1\nCandidate: 1\n\nFollower: none", 4),
        ("ann: 1 1\nben: 1\neve is down", 3),
        ("ann: 1 1\nben: 1\neve has nothing yet", 3),
        ("1 1\n1\nS3:", 3),
        ("S1: 1\nS2: 1\nS3: S1", 3),
        ("节点1：1\n节点2：1\n新节点：暂无日志", 3),
        ("S1: 1\nS2: 1\nlearner:", 3),
        ("ann: 1 1\nben: 1\nthe new one:", 3),
        ("Log of Ann:\nLog of Ben: 1 1\nLog of Eve: 1", 1),
        ("Server A's log is empty.\nServer B: 1\nServer C: 1", 1),
        ("eve:\nann: 1 1\nben: 1", 1),
    ]);
}

#[test]
fn a_number_may_belong_to_a_name() {
    check(&[
        ("Server 1 1 2\nServer 2 1 - -", "Server 1: 1 2/Server 2: 1"),
        ("Replica 1,1,2\nReplica 2,1,", "Replica 1: 1 2/Replica 2: 1"),
        ("| Host 7 | 1 | 2 |\n| Host 3 | 1 | |", "Host 7: 1 2/Host 3: 1"),
        ("Leader 1 2\nFollower 1 1 2\nFollower 2 1", "Leader: 1 2/Follower 1: 1 2/Follower 2: 1"),
        ("Leader,1,2\nFollower 1 at commit 2,1,", "Leader: 1 2/Follower 1 at commit 2: 1"),
        ("old peer 1 1 1\nnew peer 2 2 2", "old peer 1: 1 1/new peer 2: 2 2"),
        ("1 = [1, 2]\n2 = [1]", "1: 1 2/2: 1"),
        ("id,1,2\n1,1,2\n2,2,\n3,3,3", "1: 1 2/2: 2/3: 3 3"),
        ("1 1 2\n2 1 2\n3 1", "1: 1 2/2: 1 2/3: 1"),
    ]);
}

#[test]
fn entries_may_have_commands_and_indexes() {
    check(&[
        ("S1: [1:put(a,5), 3:del(a)]\nS2: [1:put(a,5)]", "S1: 1 3/S2: 1"),
        ("S1: (t1, a=5) (t3, a=7)\nS2: (t1, a=5)", "S1: 1 3/S2: 1"),
        ("S1: (term 2, put a) (term 2, add 5)\nS2: (term 2, put a)", "S1: 2 2/S2: 2"),
        ("1:x=3 2:y=1\n1:x=3", "1 2/1"),
        ("A: 1 x←3 | 2 y←1\nB: 1 x←3", "A: 1 2/B: 1"),
        ("A: 1 add, 1 mov 7, 2 mov 9\nB: 1 add", "A: 1 1 2/B: 1"),
        ("A: (1,1) (2,1) (3,2)\nB: (1,1)", "A: 1 1 2/B: 1"),
        ("A: 1.1 1.2 3.3\nB: 1.1", "A: 1 1 3/B: 1"),
        ("A: [a(term=1), b(term=2)]\nB: [a(term=1)]", "A: 1 2/B: 1"),
        ("A: [term 1, x] [term 2, y] (last term: 2)\nB: [term 1, x]", "A: 1 2/B: 1"),
        ("A: [_][T1][T2]\nB: [_][T1]", "A: 1 2/B: 1"),
        ("A: [1x] [2y] matchIndex = 2\nB: [1x] conflict at 2", "A: 1 2/B: 1"),
        ("A: T1 T1 T2\nB: T1", "A: 1 1 2/B: 1"),
        ("S0: [{0 <nil>} {1 101} {1 102}]\nS1: [{0 <nil>}]", "S0: 1 1/S1: -"),
        (r#"a: [{"index": 7, "term": 2}] b: [{"index": 7, "term": 3}]"#, "index: 7 8/a: 2/b: 3"),
        ("S1 term=3 log=[1,1,2]\nS2 term=2 log=[1]", "S1: 1 1 2/S2: 1"),
    ]);
}

#[test]
fn tables_are_read_without_their_headers_and_totals() {
    check(&[
        ("| index | 1 | 2 |\n|---|---|---|\n| a | 1 | 1 |\n| b | | |", "a: 1 1/b: -"),
        ("|Server|1|2|\n|-|-|-|\n|A|1|1|\n|B|1||down|", "A: 1 1/B: 1 down"),
        ("    10 11 12\nS1: 3\nS2: 3 3 4", "index: 10 11 12/S1: 3/S2: 3 3 4"),
        ("sep=,\nQuestion 3,,\nServer,1,2\nS1,1,2\nS2,1,\nTotal,2,2", "S1: 1 2/S2: 1"),
        ("\"S1\";\"1,2\"\n\"S2\";\"1\"", "S1: 1 2/S2: 1"),
        ("index,S1,S2\n1,1,1\n2,2,", "S1: 1 2/S2: 1"),
        ("S1 index: 1 2\nS1 term: 1 1\nS2 index: 1 2\nS2 term: 1 3", "S1 term: 1 1/S2 term: 1 3"),
        ("index,1,2\nS1 1,1\nS2 1,", "S1: 1 1/S2: 1"),
        ("|Node|Log|\n|-|-|\n|ann|1 1|\n|ben (old, down)|1|", "ann: 1 1/ben: 1 down"),
        ("index,S1,S2,,\n1,1,1,,\n2,2,,,", "S1: 1 2/S2: 1"),
        ("| Leader | Follower |\n|--|--|\n| 1 | 1 |\n| 2 | |", "Leader: 1 2/Follower: 1"),
        (
            "Leader:\nindex 1 2\nterm 1 3\nFollower:\nindex 1 2\nterm 1 2",
            "Leader: 1 3/Follower: 1 2",
        ),
    ]);
}

#[test]
fn all_that_is_skipped_or_ambiguous_is_reported() {
    let text =
        "Question 3\n    10 11\nS1: 1 1 (slowed down, lost a slot)\nS2: 1 // mine\ncommitIndex: 1";
    let parsed = parse(text).unwrap();
    let skipped: Vec<_> = parsed.skipped.iter().map(|it| (it.line, &*it.text)).collect();
    assert_eq!(
        skipped,
        [(1, "Question 3"), (3, "(slowed down, lost a slot)"), (4, "mine"), (5, "commitIndex: 1")]
    );
    assert_eq!(parsed.readings, [Reading::Indexes(2)]);
    assert_eq!(
        (&*parsed.logs.to_string(), &*parsed.lines),
        ("index: 10 11\nS1: 1 1\nS2: 1\n", &[3, 4][..])
    );
    for (text, reading) in [
        ("1114\n11", Reading::Digits("1114".into())),
        ("0 1\n0", Reading::DummyEntry),
        ("A: (1,5) (2,5)", Reading::TermOf("(2,5)".into(), 5)),
        ("1 1\n2 1\n3 1", Reading::FirstColumn),
        ("index,S1,S2\n1,1,1\n2,2,", Reading::Columns(1)),
    ] {
        assert_eq!(parse(text).unwrap().readings, [reading]);
    }
}

#[test]
fn a_mistake_or_a_second_reading_is_refused_with_its_line() {
    let no_term = |word: &str| Problem::NoTerm(word.into());
    let (many_peers, many_entries, long) = ("1\n".repeat(10), "1 ".repeat(21), "1".repeat(9_000));
    let cases = [
        (" \n", 0, Problem::NoLogs),
        ("Who can win?", 0, Problem::NoLogs),
        ("1\n\n1 x 2", 3, no_term("x")),
        ("S1: 1\nS2: 1 x 2\nS3: 1", 2, no_term("x")),
        ("S1: t1 add t2 mov\nS2: t1 add", 1, no_term("add")),
        ("S1,NaN,1\nS2,1,1", 1, no_term("NaN")),
        ("1 -1", 1, no_term("-1")),
        ("1 0", 1, no_term("0")),
        ("1 1000", 1, no_term("1000")),
        ("|A|1||2|", 1, Problem::Hole),
        ("S1,1,1\nS2,,1", 2, Problem::Hole),
        ("1 - 2", 1, Problem::Hole),
        ("    1 2 3\nS1: 1 1 2\nS2:     2", 3, Problem::Hole),
        ("A: (1,1) (2,1)\nB: (2,1)", 2, Problem::Hole),
        ("[[1,1],[1]]", 1, Problem::Groups),
        ("A: (1,7) (1,9)", 1, Problem::Groups),
        ("| S1 | 3 | 1 1 |\n| S2 | 3 | 1 |", 1, Problem::Groups),
        ("S1: 1:a 2:b 3:c (terms: 1, 1, 2)\nS2: 1:a", 1, Problem::Groups),
        ("Leader log: [1]\nFollower log: [1]\n\nLeader sends: [2]", 4, Problem::TwoReadings),
        ("1,2,3\n1,1,2\n1,1,", 1, Problem::TwoReadings),
        ("Server 0\nServer 1 1\nServer 2 1", 1, Problem::TwoReadings),
        ("Log: 1 2 3\nLeader: 1 2 2", 1, Problem::TwoReadings),
        ("S1,1,2\nS2,1,1\nMax,1,2", 3, Problem::TwoReadings),
        ("Server,1,2\nalice,1,1\nbob,1,", 1, Problem::TwoReadings),
        ("S1: 1 1\nS2: 1\n(a) 1 2\n(b) 1\nS3: 1", 3, Problem::TwoReadings),
        ("1,1,2\n2,2,2\n3,3,", 1, Problem::NameOrTerm),
        ("S1: 1\nS2: 1\nLater:\nS1: 1 2\nS2: 1", 4, Problem::RepeatedName("S1".into())),
        ("1\n1\nLater:\n1 2\n1", 3, Problem::TextBetween),
        ("Entry 1,Entry 2\n1,2\n1,1", 1, Problem::TwoReadings),
        ("No.,S1,S2\n1,1,1\n2,2,", 1, Problem::TwoReadings),
        ("index,S1,S2,\n1,1,1,1\n2,2,,", 1, Problem::TwoReadings),
        ("ann,ben\n1,1\n2,", 1, Problem::TwoReadings),
        ("Leader  1 1 2\nFollower 1  1 2", 2, Problem::NameOrTerm),
        ("peer 1 1 2", 1, Problem::NameOrTerm),
        ("S1 S2\n1 1\n2", 1, Problem::Columns),
        (&many_peers, 10, Problem::ManyPeers),
        (&many_entries, 1, Problem::ManyEntries),
        (&long, 0, Problem::LongText),
        (&"a\n".repeat(201), 0, Problem::LongText),
    ];
    let wrong: Vec<_> = (cases.into_iter())
        .map(|(text, line, problem)| (text, (line, problem), parse(text)))
        .filter(|(_, expected, read)| {
            read.clone().err().map(|it| (it.line, it.problem)).as_ref() != Some(expected)
        })
        .collect();
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
fn whatever_is_read_is_written_so_that_it_reads_the_same() {
    let parts = [
        "1", "2", "0", " ", " ", "\n", "\n", ",", ":", "-", "(", ")", "[", "]", "|", "a", "节点",
        "down", "#", "*", "\u{1b}", "\t", "\"", "=", "<", ">", "t", "term", "S1", "S2", ".", "é",
    ];
    for seed in seeds(1) {
        let rng = &mut WorldRng::new(seed);
        let text: String = (0..rng.below(20)).map(|_| rng.pick(&parts)).collect();
        let Ok(parsed) = parse(&text) else { continue };
        let again = parse(&text_of(parsed.logs.clone())).unwrap();
        let without_names = |logs: &crate::logs::Logs| -> Vec<_> {
            logs.rows().map(|(_, terms, is_down)| (terms.to_vec(), is_down)).collect()
        };
        assert_eq!(without_names(&again.logs), without_names(&parsed.logs), "{text:?}");
        assert_eq!(again.notes(English), [""; 0], "{text:?}");
    }
}

#[test]
fn a_down_word_that_is_no_mark_is_refused_in_names_and_entries_but_not_in_remarks() {
    let read = |line: &str| parse(&format!("S1: 1 1 2\nS2: 1 1\n{line}"));
    for line in ["S3[Crashed]: 1 1 3", "S3 (offline since noon): 1 1 3", "S3: 1 1 3（宕机）"] {
        assert!(read(line).ok().is_none_or(|parsed| parsed.logs.peers[2].is_down), "{line}");
    }
    for line in [
        "S3（宕机）：1 1 3",
        "S3(down): 1 1 3",
        "S3_dead: 1 1 3",
        "S3已崩溃: 1 1 3",
        "S3: 1 1 3(down)",
    ] {
        let error = read(line).unwrap_err();
        assert!(matches!(error.problem, Problem::MisplacedDown(_)) && error.line == 3, "{line}");
    }
    for (line, is_down) in [
        ("S3 (down): 1 1 3", true),
        ("S3: 1 1 3 down", true),
        ("S3: 1 1 3 # was down before", false),
        ("S3 (downtown): 1 1 3", false),
    ] {
        assert_eq!(read(line).unwrap().logs.peers[2].is_down, is_down, "{line}");
    }
}

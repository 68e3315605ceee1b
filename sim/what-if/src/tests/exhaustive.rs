//! Compares the answers with a plain search of all runs of small clusters. That search goes
//! forwards, overwrites entries, and shares no code with the answers.

use std::collections::HashSet;

use crate::answers::Answers;
use crate::logs::Logs;

/// Sorted logs.
type Cluster = Vec<Vec<u64>>;

fn wins(cluster: &Cluster, peer: usize) -> bool {
    let key = |log: &Vec<u64>| (log.last().copied(), log.len());
    2 * cluster.iter().filter(|log| key(log) <= key(&cluster[peer])).count() > cluster.len()
}

/// Adds all that one more term can make of the clusters. No log grows beyond `length` by it.
fn add_term(clusters: &mut HashSet<Cluster>, term: u64, length: usize) {
    let mut open = Vec::new();
    for cluster in clusters.iter() {
        for peer in (0..cluster.len()).filter(|&peer| wins(cluster, peer)) {
            let mut followers = cluster.clone();
            open.push((followers.remove(peer), followers));
        }
    }
    let mut seen = HashSet::new();
    while let Some((leader, mut followers)) = open.pop() {
        followers.sort();
        if !seen.insert((leader.clone(), followers.clone())) {
            continue;
        }
        if leader.len() < length {
            open.push(([&leader[..], &[term]].concat(), followers.clone()));
        }
        for (peer, log) in followers.iter().enumerate() {
            if let Some(at) = (0..leader.len()).find(|&at| log.get(at) != Some(&leader[at])) {
                let mut next = followers.clone();
                next[peer].truncate(at);
                next[peer].push(leader[at]);
                open.push((leader.clone(), next));
            }
        }
        followers.push(leader);
        followers.sort();
        clusters.insert(followers);
    }
}

/// Adds terms without new entries until nothing new comes up.
fn add_all_copies(clusters: &mut HashSet<Cluster>) {
    let mut known = 0;
    while std::mem::replace(&mut known, clusters.len()) < clusters.len() {
        add_term(clusters, 0, 0);
    }
}

/// All sorted lists of `length` of the `items`.
fn sorted_lists<T: Clone>(items: &[T], length: usize) -> Vec<Vec<T>> {
    let from = |at: usize| {
        let rests = sorted_lists(&items[at..], length - 1).into_iter();
        rests.map(move |rest| [&items[at..=at], &rest].concat())
    };
    if length == 0 { vec![Vec::new()] } else { (0..items.len()).flat_map(from).collect() }
}

fn safe_length(cluster: &Cluster, term: u64, length: usize) -> usize {
    let mut future = HashSet::from([cluster.clone()]);
    add_term(&mut future, term, length);
    add_all_copies(&mut future);
    let mut leaders = Vec::new();
    for cluster in &future {
        leaders.extend((0..cluster.len()).filter(|&it| wins(cluster, it)).map(|it| &cluster[it]));
    }
    let is_shared = |&at: &usize| leaders.iter().all(|log| log.get(at) == Some(&leaders[0][at]));
    (0..leaders[0].len()).take_while(is_shared).count()
}

fn compare(peers: usize, length: usize, terms: u64) {
    let mut reached = HashSet::from([vec![Vec::new(); peers]]);
    (1..=terms + 1).for_each(|term| add_term(&mut reached, term, length));
    add_all_copies(&mut reached);
    let all_terms: Vec<_> = (1..=terms).collect();
    let mut logs: Vec<_> = (0..=length).flat_map(|it| sorted_lists(&all_terms, it)).collect();
    logs.sort();
    let (clusters, mut possible, mut undecided) = (sorted_lists(&logs, peers), 0, 0);
    for cluster in &clusters {
        let answers = Answers::of(Logs::unnamed(cluster.clone()));
        let winners: Vec<_> = (0..peers).filter(|&peer| wins(cluster, peer)).collect();
        assert_eq!(answers.winners(), winners, "{cluster:?}");
        match answers.can_occur() {
            Some(can_occur) => assert_eq!(can_occur, reached.contains(cluster), "{cluster:?}"),
            None => undecided += 1,
        }
        if reached.contains(cluster) {
            possible += 1;
            let safe = safe_length(cluster, terms + 1, length);
            assert_eq!(answers.safe().unwrap().len(), safe, "{cluster:?}");
        }
    }
    let all = clusters.len();
    println!(
        "{peers} peers, {length} entries, {terms} terms: {all} clusters, {possible} possible, {undecided} undecided"
    );
    assert!(undecided * 100 <= all);
}

#[test]
#[ignore = "slow: cargo xtask test slow"]
fn the_answers_are_those_of_an_exhaustive_search() {
    for (peers, length, terms) in [(1, 3, 3), (2, 3, 4), (3, 3, 4), (4, 2, 4), (5, 2, 3)] {
        compare(peers, length, terms);
    }
}

#[test]
#[ignore = "takes minutes: cargo xtask test long-what-if"]
fn so_are_those_about_larger_clusters() {
    for (peers, length, terms) in [(3, 4, 6), (4, 3, 5), (5, 2, 6), (7, 1, 4)] {
        compare(peers, length, terms);
    }
}

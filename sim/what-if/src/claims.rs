//! The runs that show the answers. Each goes on from the history of the logs.

use raft_model::say;
use raft_model::scenario::{Command, Settings};
use raft_world::sharing::SharedRun;

use super::answers::Answers;
use super::conflict::Cell;
use super::history::History;
use super::logs::last_term;
use super::narration;
use super::repair::Pair;
use super::round::Round;
use super::run::{LATENCY_US, Run, id, play};

/// What a run shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Claim {
    /// The history that leads to the logs.
    Occurs,
    Wins(usize),
    IsLost(Cell),
    /// The round trips of [`Method::Core`].
    Repairs(Pair),
}

impl Answers {
    /// A lesson that shows `claim`. `None` if the claim does not hold on the real core.
    pub(super) fn run(&self, claim: Claim) -> Option<SharedRun> {
        let cluster = match claim {
            Claim::Repairs(pair) => &self.cluster_led_by(pair.leader)?,
            _ => self,
        };
        let mut run = cluster.play_history()?;
        let first = if claim == Claim::Occurs { 0 } else { run.steps.len() };
        if let Claim::Repairs(_) = claim {
            let append_bytes_max = Settings::default().append_bytes_max;
            let settings = Settings { append_bytes_max, ..run.world.scenario().settings };
            run.restart(run.world.disks_after_power_cut(), settings)?;
        }
        if claim != Claim::Occurs {
            let added: Vec<_> = cluster.peers().skip(self.peers().len()).collect();
            run.step(Vec::new(), 0, &|style| {
                narration::start(&added, style) + &self.numbers_of_names(style)
            })?;
        }
        match claim {
            Claim::Occurs => run.lesson(first, &|style| {
                say!(style, "How these logs can occur", "这些日志如何出现")
            }),
            Claim::Wins(peer) => {
                let mut round = Round::repair(&run.logs, self.next_term(), peer);
                run.down().into_iter().for_each(|peer| round.received[peer] = 0);
                run.round(&round)?;
                let peer = peer + 1;
                run.lesson(first, &|style| say!(style, "Peer {peer} wins", "节点 {peer} 当选"))
            }
            Claim::Repairs(pair) => {
                run.repair(cluster, pair)?;
                let (leader, follower) = (id(pair.leader), id(pair.follower));
                run.lesson(first, &|style| {
                    say!(
                        style,
                        "How peer {leader} repairs peer {follower}",
                        "节点 {leader} 如何修复节点 {follower}"
                    )
                })
            }
            Claim::IsLost(entry) => {
                let restarts: Vec<_> = run
                    .down()
                    .into_iter()
                    .map(|peer| Command::Restart { peer: id(peer) })
                    .collect();
                if !restarts.is_empty() {
                    run.step(restarts, LATENCY_US, &|style| {
                        say!(style, "All peers are up again.", "所有节点都已恢复。")
                    })?;
                }
                self.loss(entry)?.iter().try_for_each(|round| run.round(round))?;
                let (index, term) = (entry.1, last_term(self.prefix(entry)));
                run.step(Vec::new(), 0, &|style| {
                    say!(
                        style,
                        "Entry {index} from term {term} is no longer in any log. It was never \
                         committed.",
                        "任期 {term} 的条目 {index} 已不在任何日志中。它从未被提交。"
                    )
                })?;
                run.lesson(first, &|style| {
                    say!(
                        style,
                        "How entry {index} from term {term} is lost",
                        "任期 {term} 的条目 {index} 如何丢失"
                    )
                })
            }
        }
    }

    /// A cluster that starts from disks with the logs. Its timeouts leave the elections to the user,
    /// and its other settings are the usual ones.
    pub(super) fn cluster(&self) -> Option<SharedRun> {
        let mut run = self.play_history()?;
        let Settings { election_tick, first_index, .. } = run.world.scenario().settings;
        let settings = Settings { election_tick, first_index, ..Settings::default() };
        run.restart(run.world.disks_after_power_cut(), settings)?;
        play(&mut run.world, &self.crashes(), 0)?;
        Some(SharedRun::of(&run.world))
    }

    fn crashes(&self) -> Vec<Command> {
        let down = self.peers().filter(|&peer| self.is_down(peer));
        down.map(|peer| Command::Crash { peer: id(peer) }).collect()
    }

    fn play_history(&self) -> Option<Run> {
        let History::Found(history) = &self.history else { return None };
        let mut run = Run::new(self.peers().len())?;
        run.step(Vec::new(), 0, &|style| {
            say!(style, "All logs are empty.", "所有日志都是空的。") + &self.numbers_of_names(style)
        })?;
        history.iter().try_for_each(|round| run.round(round))?;
        // Only the disks go on. A request or a filter of the history would change the logs later.
        run.step_from_disks(run.world.disks_after_power_cut(), self.crashes(), &|style| {
            say!(
                style,
                "After a power cut there is no leader, and these are your logs.",
                "一次断电之后没有领导者，这就是你的日志。"
            )
        })?;
        Some(run)
    }
}

//! The election timer starts again for a granted vote, the leader and an own campaign, and for
//! nothing else of the current or an older term.
//!
//! No line shows the timer, so these rules read it off the times of campaigns. They judge only a
//! Raft whose tasks are binding, in a run whose clocks are steady.

use super::MessageRule::*;
use super::duties::REACTION_US;
use super::{Breaches, Change, Sent};
use crate::recording::{MessageType, PEERS_MAX, position};

/// The shortest timeout is three ticks, and a reply may wait for the first of them.
const TOO_SOON_US: u64 = 75_000;
/// No election timeout is this long.
const TOO_LONG_US: u64 = 5_000_000;
/// Messages that come at least this often can hold a timer back.
const STREAM_GAP_US: u64 = 300_000;
/// Timeouts that differ by less are the same number of ticks.
const JITTER_US: u64 = 20_000;
/// With three possible timeouts, so many equal ones in a row have a chance of 1 in 14 million.
const EQUAL_TIMEOUTS_MAX: u64 = 15;

#[derive(Default)]
pub(super) struct Timers([Timer; PEERS_MAX]);

/// Numbers without a unit are positions of events.
#[derive(Default)]
struct Timer {
    /// The latest request of each peer that may restart the timer.
    requests: [Option<usize>; PEERS_MAX],
    /// The latest such request that has its reply, and that reply.
    restart: Option<[usize; 2]>,
    granted_term: Option<u64>,
    /// The first request of its latest campaign.
    campaign: Option<usize>,
    pre_vote_us: Option<u64>,
    /// The time between its last two campaigns, and how often it has been the same.
    timeouts: (u64, u64),
    /// The first and the last time in a stream of messages that must not restart the timer.
    stream_us: Option<[u64; 2]>,
}

impl Timers {
    pub(super) fn follow(&mut self, change: &Change<'_>, found: &mut Breaches) {
        let (timer, recording) = (&mut self.0[position(change.place.id)], change.recording);
        if change.starts() {
            *timer = Timer::default();
        }
        if let Some(sent) = Sent::arriving(recording, change.place.event) {
            timer.receive(change, sent, found);
        }
        for sent in recording.lines_of(change.place.event).filter_map(|it| Sent::at(recording, it))
        {
            match sent.message.kind {
                MessageType::Vote | MessageType::PreVote => timer.campaign(change, sent, found),
                _ if sent.is_reply() => timer.reply(change, sent),
                _ => {}
            }
        }
    }
}

impl Timer {
    fn receive(&mut self, change: &Change<'_>, sent: Sent<'_>, found: &mut Breaches) {
        let (recording, term, own) = (change.recording, sent.term(), change.before.term);
        if sent.is_request() && term >= own {
            self.requests[position(recording.id_of(sent.from))] = Some(sent.line);
        }
        let is_void = term < own || term == own && sent.message.kind == MessageType::Vote;
        if !is_void || change.peer.leads() {
            self.stream_us = None;
            return;
        }
        let lines = recording.lines_of(change.place.event);
        let now_us = recording.events[lines.start].at_us;
        let stream = self.stream_us.filter(|[_, last_us]| now_us <= last_us + STREAM_GAP_US);
        let first_us = stream.map_or(now_us, |[first_us, _]| first_us);
        self.stream_us = Some([first_us, now_us]);
        if now_us - first_us >= TOO_LONG_US {
            let numbers = [term.unwrap_or(0), TOO_LONG_US / 1_000_000];
            found.add(
                change,
                [sent.line, lines.start, lines.end - 1],
                (TimerHeldBack, numbers, None),
            );
        }
    }

    fn reply(&mut self, change: &Change<'_>, reply: Sent<'_>) {
        let recording = change.recording;
        let request =
            self.requests.get(position(recording.id_of(reply.message.to))).copied().flatten();
        let Some(request) = request
            .and_then(|line| Sent::at(recording, line))
            .filter(|it| it.term() == reply.term())
        else {
            return;
        };
        // To repeat a vote is not to grant it.
        let restarts = match reply.message.kind {
            MessageType::VoteResponse => {
                reply.is_grant()
                    && self.granted_term.replace(reply.term().unwrap_or(0)) < reply.term()
            }
            _ => request.is_of_leader(),
        };
        if restarts {
            self.restart = Some([request.line, reply.line]);
        }
        self.stream_us.take_if(|_| restarts || reply.is_grant());
    }

    fn campaign(&mut self, change: &Change<'_>, sent: Sent<'_>, found: &mut Breaches) {
        let recording = change.recording;
        let at_us = |line: usize| recording.events[line].at_us;
        let (now_us, is_pre_vote) = (at_us(sent.line), sent.message.kind == MessageType::PreVote);
        let last = self.campaign.and_then(|line| Sent::at(recording, line));
        let is_new = !is_pre_vote && sent.term() > last.and_then(Sent::term);
        // With pre-vote, the timer begins the poll, whose requests may be repeated.
        let timer_ran_out = match is_pre_vote {
            true => self.pre_vote_us.replace(now_us).is_none_or(|it| it + REACTION_US < now_us),
            false => is_new && self.pre_vote_us.is_none(),
        };
        self.stream_us = None;
        if let Some([send, reply]) = self.restart.take_if(|_| timer_ran_out)
            && now_us - at_us(reply) < TOO_SOON_US
        {
            let is_for_vote = Sent::at(recording, reply).is_some_and(Sent::is_grant);
            let rule = if is_for_vote { TimerNotReset } else { LeaderNotHeard };
            found.add(
                change,
                [send, sent.line, sent.line],
                (rule, [0, (now_us - at_us(reply)) / 1_000], None),
            );
        }
        if let Some(last) = last.filter(|_| is_new) {
            let (timeout_us, (earlier_us, repeats)) = (now_us - at_us(last.line), self.timeouts);
            let repeats = if timeout_us.abs_diff(earlier_us) < JITTER_US { repeats + 1 } else { 0 };
            self.timeouts = (timeout_us, repeats);
            let rule = match timeout_us < TOO_SOON_US {
                true => Some(CampaignTooSoon),
                false => (repeats >= EQUAL_TIMEOUTS_MAX).then_some(TimeoutNotRandom),
            };
            if let Some(rule) = rule {
                found.add(
                    change,
                    [last.line, sent.line, sent.line],
                    (rule, [repeats + 1, timeout_us / 1_000], None),
                );
            }
        }
        self.campaign = is_new.then_some(sent.line).or(self.campaign);
    }
}

//! Turns the faults that `recording/clients` has found into findings.

use raft_model::invariants::evidence::{Evidence, Peers};

use super::{EventAtPeer, Findings};
use crate::recording::clients::Deadline;

pub(super) fn report(findings: &mut Findings<'_>) {
    let recording = findings.recording;
    for fault in &recording.clients.faults {
        let place = |line: usize| EventAtPeer { event: recording.moment_of(line).events, id: 0 };
        let facts = recording.facts_of(fault);
        let [mut before, mut now] = facts.map(|(line, asked, answer)| {
            let (client, request) = (asked.client, asked.to_string());
            let fact = match answer {
                Some(answer) => {
                    Evidence::ClientGets { client, request, answer: answer.text(asked) }
                }
                None => Evidence::ClientCalls { client, request },
            };
            (place(line), fact)
        });
        let (deadline, asked, _) = facts[1];
        if let Some(Deadline { since_us, peers, .. }) = &fault.deadline {
            let healed = recording.events[..=deadline].partition_point(|it| it.at_us <= *since_us);
            let ids = peers.iter().map(|peer| recording.id_of(*peer)).filter(|id| *id != 0);
            let peers = Peers(ids.collect());
            before = (place(healed.saturating_sub(1)), Evidence::Healthy { peers });
            now.1 = Evidence::ClientWaits { client: asked.client, request: asked.to_string() };
        }
        findings.add(fault.symptom, None, [before, now]);
    }
}

//! Ties the breaches to the failures that they explain, and makes findings of the certain others.

use raft_model::invariants::evidence::Evidence;

use super::MessageRule::{VoteForOlderLog, WrongLastLogTerm};
use super::{EventAtPeer, Sent};
use crate::recording::checks::{finding, sighting};
use crate::recording::course::Course;
use crate::recording::wrong_message::WrongMessage;
use crate::recording::{Content, Finding, Recording, Symptom};

/// The recording must have its other findings and its stall.
pub(in crate::recording) fn report(recording: &mut Recording, breaches: &[WrongMessage]) {
    recording.explain_by(breaches);
    for breach in breaches {
        let is_told = recording.wrong_messages().any(|told| told.rule == breach.rule);
        if !is_told
            && can_stand_alone(recording, breach)
            && let Some(finding) = finding_of(recording, breach)
        {
            let at = recording.findings.partition_point(|it| it.moment() <= finding.moment());
            recording.findings.insert(at, finding);
        }
    }
}

fn can_stand_alone(recording: &Recording, breach: &WrongMessage) -> bool {
    // Other recordings may leave changes out, and TinyKV's tests set states themselves.
    let is_of_driver = recording.header.hidden_faults && recording.has(Content::Deadlines);
    let shows_every_change = recording.course() == Course::Mit || is_of_driver;
    // A lab that only elects need not look at logs, and each stage has its own checks.
    let is_due = recording.header.stage.is_none()
        && (recording.has(Content::Applies)
            || !matches!(breach.rule, VoteForOlderLog | WrongLastLogTerm));
    // After the harm, peers act on states that Raft never has.
    let is_first = recording.first_harmful().is_none_or(|it| breach.moment <= it.moment());
    is_first && (recording.header.tasks || shows_every_change && is_due)
}

fn finding_of(recording: &Recording, breach: &WrongMessage) -> Option<Finding> {
    let sent = Sent::at(recording, breach.send)?;
    let sender = EventAtPeer {
        event: recording.moment_of(sent.line).events,
        id: recording.id_of(sent.from),
    };
    let place = EventAtPeer { event: breach.moment.events, id: breach.id };
    let proof = match &breach.proof {
        Some(proof) => proof.clone(),
        None if recording.header.tasks => reaction(recording, breach, place)?,
        None => return None,
    };
    let sends = sending(sent, sender)?;
    let facts = [(sender, sends), (place, proof)];
    let finding = finding(recording, Symptom::WrongMessage(breach.rule), None, facts);
    Some(Finding { wrong_message: Some(breach.clone()), ..finding })
}

fn sending(sent: Sent<'_>, sender: EventAtPeer) -> Option<Evidence> {
    let message = sent.message.kind.rpc().into();
    Some(Evidence::Sends { peer: sender.peer(), message, term: sent.term()? })
}

/// The second fact of a broken task: what the peer sends, or else its term.
fn reaction(recording: &Recording, breach: &WrongMessage, place: EventAtPeer) -> Option<Evidence> {
    let sent = Sent::at(recording, breach.line).filter(|_| breach.line != breach.send);
    sent.and_then(|sent| sending(sent, place)).or_else(|| {
        Some(Evidence::HadTerm {
            peer: place.peer(),
            value: sighting(recording, place).peer.state.term?,
        })
    })
}

//! Ties the breaches to the failures that they explain, and makes findings of the certain others.

use super::MessageRule::{VoteForOlderLog, WrongLastLogTerm};
use super::{EventAtPeer, Sent};
use crate::invariants::Evidence;
use crate::recording::checks::{finding, sighting};
use crate::recording::course::Course;
use crate::recording::wrong_message::{WrongMessage, WrongMessages};
use crate::recording::{Content, Finding, Recording};

/// The recording must have its other findings and its stall.
pub(in crate::recording) fn report(recording: &mut Recording, breaches: &[WrongMessage]) {
    recording.wrong_messages = WrongMessages::explaining(recording, breaches);
    for breach in breaches {
        let is_told = recording.wrong_messages.all().any(|told| told.rule == breach.rule);
        if !is_told
            && can_stand_alone(recording, breach)
            && let Some(finding) = finding_of(recording, breach)
        {
            recording.wrong_messages.alone.push((finding.violation.clone(), breach.clone()));
            let at = recording.findings.partition_point(|it| it.moment() <= finding.moment());
            recording.findings.insert(at, finding);
        }
    }
}

fn can_stand_alone(recording: &Recording, breach: &WrongMessage) -> bool {
    // Other recordings may leave changes out, and TinyKV's tests set states themselves.
    let is_of_driver = recording.origin.hidden_faults && recording.has(Content::Deadlines);
    let shows_every_change = recording.course() == Course::Mit || is_of_driver;
    // A lab that only elects need not look at logs, and each stage has its own checks.
    let is_due = recording.origin.stage.is_none()
        && (recording.has(Content::Applies)
            || !matches!(breach.rule, VoteForOlderLog | WrongLastLogTerm));
    // After the harm, peers act on states that Raft never has.
    let is_first = recording.first_harmful().is_none_or(|it| breach.moment <= it.moment());
    is_first && (recording.origin.tasks || shows_every_change && is_due)
}

/// `Symptom` is released and cannot grow, so the finding has the one that the rule prevents.
fn finding_of(recording: &Recording, breach: &WrongMessage) -> Option<Finding> {
    let sent = Sent::at(recording, breach.send)?;
    let sender = EventAtPeer {
        event: recording.moment_of(sent.line).events,
        id: recording.id_of(sent.from),
    };
    let place = EventAtPeer { event: breach.moment.events, id: breach.id };
    let proof = match &breach.proof {
        Some(proof) => proof.clone(),
        None if recording.origin.tasks => reaction(recording, breach, place)?,
        None => return None,
    };
    let sends = sending(sent, sender)?;
    Some(finding(recording, breach.rule.symptoms()[0], None, [(sender, sends), (place, proof)]))
}

fn sending(sent: Sent<'_>, sender: EventAtPeer) -> Option<Evidence> {
    let message = format!("Raft.{}", sent.message.kind.rpc());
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

//! Guesses the events of a line from its words.

use super::sentence::{Sentence, is_role};
use super::words::Sense::{self, *};

/// The guess for a line.
#[derive(Default)]
pub(super) struct Meaning {
    /// The events that the line states plainly.
    pub(super) plain: Vec<String>,
    /// The events that are likely. They are good for the picture, but not for a finding.
    pub(super) likely: Vec<String>,
    /// The words that become placeholders, each with its name.
    pub(super) placeholders: Vec<(usize, &'static str)>,
    /// The token at which a command begins that takes the rest of the line.
    pub(super) command_token: Option<usize>,
    /// True if only the start of the line matters.
    pub(super) is_prefix: bool,
}

impl Meaning {
    fn of(event: impl Into<String>, is_plain: bool) -> Self {
        let (events, none) = (vec![event.into()], Vec::new());
        let (plain, likely) = if is_plain { (events, none) } else { (none, events) };
        Self { plain, likely, ..Self::default() }
    }

    fn with(mut self, name: &'static str, word: Option<usize>) -> Self {
        self.placeholders.extend(word.map(|word| (word, name)));
        self
    }
}

pub(super) fn meaning(line: &Sentence<'_>) -> Option<Meaning> {
    let rules = [new_role, vote, message, apply, commit, life, command, timeout];
    let own_term = line.terms().into_iter().find(|term| !term.is_of_message).map(|term| term.at);
    let prefix_term = own_term.filter(|at| *at < line.body());
    let meaning = match rules.into_iter().find_map(|rule| rule(line)) {
        Some(meaning) => meaning,
        None if prefix_term.is_some() => Meaning {
            is_prefix: true,
            ..Meaning::of(prefix_state(line), false).with("term", prefix_term)
        },
        None => new_term(line, own_term?)?,
    };
    Some(meaning.with("peer", Some(line.subject)))
}

fn state_with(role: Sense) -> &'static str {
    match role {
        Leader => "state role=leader",
        Candidate => "state role=candidate",
        Follower => "state role=follower",
        _ => "state",
    }
}

/// The state with which each line begins, as in `[S1 T3 Leader]`.
fn prefix_state(line: &Sentence<'_>) -> String {
    let role = line.find(&[Leader, Candidate, Follower]).filter(|at| *at < line.body());
    // In `S1 T3 leader 2 is gone` the role is another peer's.
    let own = role.filter(|at| line.sense(at + 1) != Number);
    state_with(own.map_or(Other, |at| line.sense(at))).into()
}

/// `updates its term to 3`
fn new_term(line: &Sentence<'_>, term: usize) -> Option<Meaning> {
    let changes = line.has_before(&[Become, Update], term) || line.before(term, 1) == To;
    let is_fact = !line.has_before(&[Not, Index, Commit], term);
    (changes && is_fact).then(|| Meaning::of("state", false).with("term", Some(term)))
}

/// `becomes leader in term 3`, `Follower -> Candidate`, `starts an election`
fn new_role(line: &Sentence<'_>) -> Option<Meaning> {
    let (body, other) = (line.body(), line.other_peer());
    let names_new_role = |at: &usize| match line.before(*at, 1) {
        Become => true,
        Is => *at == body + 1 || line.has_before(&[Become, Win], *at),
        To => is_role(line.before(*at, 2)) || line.has_before(&[Become, Update, StepDown], *at),
        _ => false,
    };
    let roles = (line.start..line.words.len()).filter(|at| is_role(line.sense(*at)));
    let named = roles.filter(|at| other != Some(at + 1)).rfind(names_new_role);
    let campaigns = line.find(&[Election, Vote]).filter(|at| {
        let (is_election, verb) = (line.sense(*at) == Election, line.before(*at, 1));
        verb == Begin && other.is_none() || is_election && line.sense(at + 1) == Begin
    });
    let (at, role) = (named.map(|at| (at, line.sense(at))))
        .or_else(|| Some((line.find(&[Win])?, Leader)))
        .or_else(|| line.has(&[Term, Leader]).then_some((line.find(&[StepDown])?, Follower)))
        .or_else(|| Some((campaigns?, Candidate)))?;
    let is_about_other = role != Follower && other.is_some_and(|other| other < at);
    let is_denied = matches!(line.before(at, 2), Not) || line.before(at, 1) == Not;
    if is_about_other || is_denied || role == Leader && line.has_before(&[Not], at) {
        return None;
    }
    // A line that names several terms usually ends with the new one.
    let terms = line.terms();
    let mut own = terms.iter().filter(|term| !term.is_of_message || role == Candidate);
    let term = if role == Candidate { own.clone().find(|it| it.at > at) } else { None };
    let term = term.or_else(|| own.next_back()).map(|term| term.at);
    let is_plain = match term {
        Some(term) => terms.len() == 1 && other.is_none() || role == Leader && term > at,
        None => role != Leader,
    };
    let mut meaning = Meaning::of(state_with(role), is_plain).with("term", term);
    if role == Candidate && line.has(&[Timeout]) {
        meaning.plain.insert(0, "timeout".into());
    }
    Some(meaning)
}

/// Returns true if the subject gets the message from `other`.
fn is_incoming(line: &Sentence<'_>, other: usize) -> Option<bool> {
    match (line.find(&[Send, Receive]).map(|verb| line.sense(verb)), line.preposition(other)) {
        (Some(verb), _) => Some(verb == Receive),
        (None, From | By) => Some(true),
        (None, To) => Some(false),
        (None, _) => None,
    }
}

/// The `true` or `false` after a word such as `granted`.
fn flag(line: &Sentence<'_>) -> Option<usize> {
    (line.start..line.words.len())
        .find(|at| line.sense(*at) == Flag && line.before(*at, 1) == Grant)
}

/// A message of this type from or to `other`. `answer` is for an answer that has no flag.
fn transfer(
    line: &Sentence<'_>,
    other: usize,
    is_incoming: bool,
    kind: &str,
    answer: &str,
) -> Meaning {
    let flag = flag(line).filter(|_| kind.ends_with("_response"));
    let answer = if flag.is_some() { "" } else { answer };
    let (event, end) = if is_incoming { ("receive", "from") } else { ("send", "to") };
    let meaning = Meaning::of(format!("{event} type={kind}{answer}"), true);
    let mut meaning = meaning.with(end, Some(other)).with("success", flag);
    let term = line.terms().first().copied();
    let is_own = term.is_some_and(|term| !term.is_of_message && term.at < line.body());
    if is_own {
        meaning.likely.push(prefix_state(line));
    }
    meaning.with("term", term.filter(|_| is_own || !is_incoming).map(|term| term.at))
}

/// `votes for S1`, `asks S2 for a vote`, `got a vote from S2`
fn vote(line: &Sentence<'_>) -> Option<Meaning> {
    let (word, other) = (line.find(&[Vote, RequestVote, Grant])?, line.other_peer()?);
    let is_vote = line.has(&[Vote, RequestVote]) || line.text(word).to_lowercase().contains("vote");
    if !is_vote || line.has_before(&[Append, Heartbeat, Snapshot], word) {
        return None;
    }
    let decision = line.find(&[Reject, Grant, Not]).filter(|_| flag(line).is_none());
    let decision = decision.map(|at| (at, line.sense(at)));
    let (incoming, asks) = (is_incoming(line, other), line.has(&[RequestVote]));
    let answers = line.has(&[Reply]) || flag(line).is_some() || decision.is_some();
    if asks && !answers {
        let is_incoming = incoming == Some(true)
            && (line.has(&[Receive]) || line.before(other, 2) == By || other < word);
        return Some(transfer(line, other, is_incoming, "vote", ""));
    }
    // The line of a handler names the request that came in, and the answer that goes out.
    let decides = decision.is_some_and(|(at, _)| at == line.body() && at < other);
    let is_handler = (decides || asks && !line.has(&[Reply])) && line.preposition(other) != By;
    let is_incoming = incoming == Some(true) && !is_handler;
    let is_for = line.sense(word) == Vote && !line.has(&[Send, Reply]) && other <= word + 3;
    let answer = match decision {
        Some((_, Not)) => return None,
        Some((_, Reject)) => " success=false",
        Some(_) => " success=true",
        None if is_for && (is_incoming || other > word) => " success=true",
        None if answers => "",
        None => return None,
    };
    let mut meaning = transfer(line, other, is_incoming, "vote_response", answer);
    if !is_incoming && answer == " success=true" {
        // The term of this line may be the candidate's, which the voter has taken.
        meaning.likely = vec!["state vote={to}".into()];
    }
    // A line that names several terms may mean another one.
    if !is_incoming && line.terms().len() > 1 && answer != " success=false" {
        meaning.likely.append(&mut meaning.plain);
    }
    Some(meaning)
}

/// `sends a heartbeat to S1`, `<- S2 AppendEntriesReply success=true`
fn message(line: &Sentence<'_>) -> Option<Meaning> {
    let (word, other) = (line.find(&[Append, Heartbeat, Snapshot])?, line.other_peer()?);
    if line.has_before(&[Not], word.max(other)) {
        return None;
    }
    let kind = match line.sense(word) {
        Append => "append",
        Heartbeat => "heartbeat",
        _ => "snapshot",
    };
    if line.has_before(&[Reject], word.min(other)) && line.preposition(other) != By {
        return Some(transfer(line, other, false, &format!("{kind}_response"), " success=false"));
    }
    let is_incoming = is_incoming(line, other)?;
    let sender = if is_incoming { other } else { line.subject };
    let is_reply = line.find(&[Reply]).is_some_and(|at| at <= word.max(other) + 1)
        || line.before(sender, 1) == Follower;
    let kind = if is_reply { format!("{kind}_response") } else { kind.into() };
    Some(transfer(line, other, is_incoming, &kind, ""))
}

/// The first word with this sense, if the line is mainly about it.
fn topic(line: &Sentence<'_>, sense: Sense) -> Option<usize> {
    line.find(&[sense])
        .filter(|at| *at <= line.body() + 3 && !line.has_before(&[Not, Foreign], *at))
}

/// The number of the first word with this sense.
fn named_value(line: &Sentence<'_>, sense: Sense) -> Option<usize> {
    let is_name = |at: &usize| line.sense(*at) == sense && line.before(*at, 1) != Foreign;
    (line.start..line.words.len()).filter(is_name).find_map(|name| line.value_of(name))
}

/// `applies 3: x=1`, `apply index=3 cmd=101`
fn apply(line: &Sentence<'_>) -> Option<Meaning> {
    let word = topic(line, Apply).filter(|_| !line.has(&[Snapshot, Service]))?;
    let index = line.value_of(word).or_else(|| named_value(line, Index))?;
    // In `applies (1, 2)` either number may be the index.
    if line.sense(index + 1) == Number && line.tokens[line.words[index].token + 1].text == "," {
        return None;
    }
    let command = named_value(line, Command);
    let after = line.words[index].token + 1;
    let marks = line.tokens[after..].iter().map(|token| token.text);
    let has_colon =
        command.is_none() && marks.take(2).eq([":", " "]) && line.words.len() <= index + 4;
    let is_range = line.before(index, 1) == To;
    let command = command.filter(|_| !is_range);
    // `{id}` matches only a number, while `{command}` could run on into the next entry.
    let event = if command.is_some() { "apply command={id}" } else { "apply" };
    let meaning = Meaning::of(event, command.is_some() || has_colon && !is_range);
    let meaning = meaning.with("index", Some(index)).with("id", command);
    Some(Meaning { command_token: (has_colon && !is_range).then_some(after + 2), ..meaning })
}

/// `advances commitIndex from 2 to 3`, `commits entry 3`
fn commit(line: &Sentence<'_>) -> Option<Meaning> {
    let index = line.value_of(topic(line, Commit)?)?;
    Some(Meaning::of("state", false).with("commit", Some(index)))
}

/// `restarts`, `is killed`
fn life(line: &Sentence<'_>) -> Option<Meaning> {
    let body = line.body();
    let is_alone = |at: &usize| line.words.len() <= body + 2 && *at + 1 == line.words.len();
    let word = topic(line, Restart)
        .or_else(|| topic(line, Begin).filter(|at| *at == body).filter(is_alone));
    let topics = [Not, Election, Timeout, Snapshot, Heartbeat, Append, RequestVote, Index, Foreign];
    if let Some(word) = word {
        return (!line.has_before(&topics, word + 3)).then(|| Meaning::of("start", true));
    }
    topic(line, Crash).filter(|at| *at == body || line.sense(body) == Is).filter(is_alone)?;
    Some(Meaning::of("crash", true))
}

/// `receives command 101`
fn command(line: &Sentence<'_>) -> Option<Meaning> {
    let word = [Receive, Begin].into_iter().find_map(|verb| topic(line, verb))?;
    let command =
        named_value(line, Command).filter(|at| *at > word && line.other_peer().is_none())?;
    Some(Meaning::of("propose", true).with("command", Some(command)))
}

/// `election timeout`
fn timeout(line: &Sentence<'_>) -> Option<Meaning> {
    let word = topic(line, Timeout).filter(|_| !line.has(&[Not]) && line.other_peer().is_none())?;
    let is_first = word == line.body() + usize::from(line.before(word, 1) == Election);
    (is_first && line.sense(word + 1) != Number && line.sense(word + 1) != Is)
        .then(|| Meaning::of("timeout", true))
}

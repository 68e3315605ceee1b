//! One entry, such as `2`, `t2`, `2:x=3` or `(5, 2)`, and which of its numbers is the term.

use super::report::Problem;
use super::tokens::{
    counts_up, group, has_index_label, is_number, is_term_label, outside, starts_with_digit,
};
use crate::logs::TERM_MAX;

/// What stands before a number. Numbers after any other word belong to a command.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Field {
    /// The word `term`.
    Term,
    /// The letter `t`.
    T,
    Index,
    /// Nothing. It is the number of such fields before this one.
    Bare(usize),
}

#[derive(Clone, Debug)]
pub(super) struct Entry {
    pub(super) text: String,
    /// The command that follows it after a space.
    pub(super) command: String,
    fields: Vec<(Field, u64)>,
}

impl Entry {
    /// `None` if no number of the item can be a term.
    pub(super) fn of(item: &str) -> Option<Self> {
        // In `e1(term=2)`, the brackets have the term.
        let start = item.find('(').filter(|_| item.starts_with(char::is_alphabetic));
        let inner = start.and_then(|at| Self::of(&item[at..]));
        if let Some(inner) = inner.filter(|it| it.get(Field::Term).is_some()) {
            return Some(Self { text: item.into(), ..inner });
        }
        let content = group(item).map(|(_, content)| content);
        let entry = Self {
            text: item.into(),
            command: String::new(),
            fields: fields(content.unwrap_or(item)),
        };
        let has_term = entry.fields.iter().any(|(field, _)| *field != Field::Index);
        let label = item.split(|c: char| c.is_ascii_digit() || " :=".contains(c)).next()?;
        let begins_with_it =
            starts_with_digit(item) || is_term_label(label) || label.eq_ignore_ascii_case("t");
        (has_term && (content.is_some() || begins_with_it)).then_some(entry)
    }

    pub(super) fn get(&self, field: Field) -> Option<u64> {
        self.fields.iter().find(|(own, _)| *own == field).map(|(_, number)| *number)
    }

    pub(super) fn first_number(&self) -> u64 {
        self.fields.first().map_or(0, |(_, number)| *number)
    }

    /// Returns true for a number, which may stand in brackets.
    pub(super) fn is_number(&self) -> bool {
        is_number(group(&self.text).map_or(&*self.text, |(_, content)| content.trim()))
    }

    /// The bracket of an entry such as `(2, put a)`.
    pub(super) fn tuple_bracket(&self) -> Option<char> {
        group(&self.text).map(|(bracket, _)| bracket).filter(|_| !self.is_number())
    }

    fn has_other_term(&self) -> bool {
        let text = [&*self.text, &self.command].concat();
        let rest = text.trim_start_matches(|c: char| !c.is_ascii_digit());
        let inner = rest.find(['(', '[']).and_then(|at| Self::of(&rest[at..]));
        let term = inner.and_then(|it| it.get(Field::Term).or(it.get(Field::T)));
        term.is_some_and(|it| it != self.first_number())
    }

    fn bare_numbers(&self) -> usize {
        self.fields.iter().filter(|(field, _)| matches!(field, Field::Bare(_))).count()
    }
}

fn fields(content: &str) -> Vec<(Field, u64)> {
    let content: String = outside(content).map(|(_, c)| c).collect();
    let (mut fields, mut bare) = (Vec::new(), 0);
    for mut rest in content.split([',', ';']) {
        let mut has_words = false;
        while let Some(start) = rest.find(|c: char| c.is_ascii_digit()) {
            let (before, from_number) = rest.split_at(start);
            let end = from_number.find(|c: char| !c.is_ascii_digit());
            let (number, after) = from_number.split_at(end.unwrap_or(from_number.len()));
            let mut words = before.split(|c: char| !c.is_alphabetic()).filter(|it| !it.is_empty());
            let word = words.next_back();
            // In a phrase such as "leader in term 2", the word labels no field.
            let labels = words.next().is_none() || before.trim_end().ends_with([':', '=']);
            has_words |= word.is_some();
            let field = match word {
                Some(word) if labels && is_term_label(word) => Some(Field::Term),
                Some("t" | "T") if labels => Some(Field::T),
                Some(word) if labels && has_index_label(word) => Some(Field::Index),
                _ if has_words => None,
                _ => Some(Field::Bare(bare)),
            };
            bare += usize::from(field == Some(Field::Bare(bare)));
            fields.extend(field.map(|field| (field, number.parse().unwrap_or(u64::MAX))));
            rest = after;
        }
    }
    fields
}

/// The fields that hold the term and, if there is one, the index.
///
/// # Errors
/// The entries differ in their form, or several fields may be the term. It names a log by its position.
pub(super) fn term_and_index(
    logs: &[&[Entry]],
    boxes_hold_terms: bool,
) -> Result<(Field, Option<Field>), (usize, Problem)> {
    let entries = || logs.iter().flat_map(|log| log.iter());
    let Some(first) = entries().next() else { return Ok((Field::Bare(0), None)) };
    let position =
        |is_wrong: &dyn Fn(&Entry) -> bool| logs.iter().position(|log| log.iter().any(is_wrong));
    let is_shared = |field: &Field| entries().all(|entry| entry.get(*field).is_some());
    let column = |field: Field| -> Vec<Vec<u64>> {
        logs.iter().map(|log| log.iter().filter_map(|entry| entry.get(field)).collect()).collect()
    };
    let bare: Vec<Field> = (0..first.bare_numbers()).map(Field::Bare).filter(is_shared).collect();
    let is_index = |field: &Field| {
        let logs = column(*field);
        logs.iter().all(|log| counts_up(log)) && logs.iter().any(|log| log.len() > 1)
    };
    let index_beside = |term: Field| {
        let counting = bare.iter().copied().filter(|field| *field != term).find(is_index);
        Ok((term, Some(Field::Index).filter(is_shared).or(counting)))
    };
    if let Some(term) = [Field::Term, Field::T].into_iter().find(is_shared) {
        return index_beside(term);
    }
    let has_only_numbers = |entry: &Entry| !entry.text.contains(char::is_alphabetic);
    let count = entries().find(|it| has_only_numbers(it)).map(Entry::bare_numbers);
    let differs = |entry: &Entry| {
        entry.bare_numbers() == 0
            || entry.tuple_bracket().is_some() != first.tuple_bracket().is_some()
            || has_only_numbers(entry) && Some(entry.bare_numbers()) != count
    };
    // In `[1][2][3]` and `4[t2]`, the number may be the index.
    let is_boxed = |log: &&[Entry]| log.len() > 2 && group(&log[0].text).is_some();
    let has_only_indexes = !boxes_hold_terms
        && matches!(&bare[..], [only] if is_index(only))
        && logs.iter().filter_map(|log| log.first()).all(|it| it.first_number() == 1)
        && logs.iter().any(is_boxed);
    if let Some(at) = position(&|it| differs(it) || has_only_indexes || it.has_other_term()) {
        return Err((at, Problem::Groups));
    }
    // Each test rules out fields, unless it would rule out all.
    let can_be_term = |field: &Field| {
        let mut terms = column(*field).into_iter().flat_map(|log| log.into_iter().enumerate());
        terms.all(|(at, term)| term <= TERM_MAX && (term > 0 || at == 0))
    };
    let mut terms = bare.clone();
    for test in [&can_be_term as &dyn Fn(&Field) -> bool, &|field| !is_index(field)] {
        if terms.iter().any(test) {
            terms.retain(test);
        }
    }
    match terms.split_first() {
        Some((term, others)) if others.iter().all(|it| column(*it) == column(*term)) => {
            index_beside(*term)
        }
        _ => Err((position(&|_| true).unwrap_or(0), Problem::Groups)),
    }
}

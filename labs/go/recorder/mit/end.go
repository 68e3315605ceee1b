// Finds the end of a log. Some Rafts truncate it by lowering a number, and leave the old entries in
// the slice. Every number may be that end, until it fails to follow a growth of the slice.
//
// Other numbers follow the growth and fall, too. So a number hides no entry that the peer may still
// hold, until the peer has confirmed it: by a write or a refusal that ignores the slots behind it.

package raft

type recEnd struct {
	ID          int
	Field       recField
	Initial     int64 // the field's value for an empty log
	CountsSlots bool  // it falls when a snapshot shortens the slice
}

func (p *recPeer) guessEnds() (guesses []recEnd) {
	for _, field := range p.smallNumbers(nil) {
		for _, countsSlots := range []bool{false, true} {
			guesses = append(guesses, recEnd{len(guesses), field, field.number(p.raft), countsSlots})
		}
	}
	return guesses
}

func (p *recPeer) endBy(guess recEnd, place recPlace) int64 {
	end := guess.Field.number(p.raft) - guess.Initial
	if guess.CountsSlots && recLayout.HasPlaceholder {
		return end + place.first
	} else if guess.CountsSlots && place.snapshot > 0 {
		return end + place.first - 1
	}
	return end
}

// followEnds drops the guesses that cannot be the end of this slice.
func (p *recPeer) followEnds(lastSlot int64, place recPlace) {
	least, hasMoved := place.snapshot, place.snapshot != p.snapshot
	if p.hasLog && !hasMoved && lastSlot > p.lastSlot {
		least = lastSlot
	} else if hasMoved && !p.receivedSnapshots[place.snapshot] {
		least = recMax(least, p.last())
	}
	kept := recLayout.Ends[:0]
	for _, guess := range recLayout.Ends {
		// A snapshot shows in which of the two ways a field counts.
		end, other := p.endBy(guess, place), guess
		other.CountsSlots = !guess.CountsSlots
		mayFit := least <= end && end < lastSlot && !(hasMoved && p.endBy(other, place) == lastSlot)
		if mayFit || end == lastSlot || lastSlot == place.snapshot {
			kept, p.ends[guess.ID] = append(kept, guess), end
		}
	}
	recLayout.Ends, p.lastSlot = kept, lastSlot
}

// findEnd returns the index of the log's last entry.
func (p *recPeer) findEnd(slots recSlots, place recPlace) int64 {
	lastSlot := slots.last(place)
	if p.followEnds(lastSlot, place); lastSlot == place.snapshot {
		return lastSlot
	}
	isOld := func(index int64) bool { return p.holds(index, slots.at(index-place.first)) }
	p.confirmEnds(func(end int64) bool {
		return p.hasLog && recMax(place.snapshot, p.snapshot) < end && end < lastSlot && !isOld(end) && (end >= p.last() || isOld(end+1))
	})
	last := int64(-1)
	for _, guess := range recLayout.Ends {
		end := p.ends[guess.ID]
		keepsAll := p.hasLog && end >= p.last() || !p.hasLog && end > 0 && end == p.lastAtCrash
		if recLayout.EndIsConfirmed || end < lastSlot && (keepsAll || p.isOverruled(end+1)) {
			last = recMax(last, end)
		}
	}
	if last < 0 {
		return lastSlot
	}
	return last
}

// confirmEnds keeps the guesses that explain what the peer has done, if any does.
func (p *recPeer) confirmEnds(explains func(end int64) bool) {
	var guesses []recEnd
	for _, guess := range recLayout.Ends {
		if explains(p.ends[guess.ID]) {
			guesses = append(guesses, guess)
		}
	}
	if guesses != nil {
		recLayout.Ends, recLayout.EndIsConfirmed = guesses, true
	}
}

// A recEntryID is an index and a term.
type recEntryID struct{ index, term int64 }

// termAt returns the term of an entry at the latest reading, or -1.
func (p *recPeer) termAt(index int64) int64 {
	if index <= p.snapshot || index > p.last() {
		return -1
	}
	return p.entries[index-p.snapshot-1].term
}

// noteLeadersEntry takes the entry that a request of the current leader names.
func (p *recPeer) noteLeadersEntry(named recEntryID) {
	if own := p.termAt(named.index); named.term > 0 && own > 0 && own != named.term {
		p.conflict = recEntryID{named.index, own}
	} else if own == named.term && named.index >= p.conflict.index {
		p.conflict = recEntryID{}
	}
}

// isOverruled returns true if a leader's log differs from this one at the index or before it.
func (p *recPeer) isOverruled(index int64) bool {
	return p.conflict.index <= index && p.termAt(p.conflict.index) == p.conflict.term
}

// noteRefusal takes the entry that a refused AppendEntries of the current leader names.
func (p *recPeer) noteRefusal(named recEntryID) {
	if named.term > 0 && p.termAt(named.index) == named.term {
		p.confirmEnds(func(end int64) bool { return end < named.index })
	}
}

package predict

// idsPerTick is how many rows prediction can make in a tick. Further ones share the last id.
const idsPerTick = 64

// madeIDs has the provisional ids of the ticks that are played ahead.
//
// Who makes rows in a tick changes from one prediction to the next, with the input that others are assumed to have. Ids
// that were only counted up would then pass from one player's row to another's.
type madeIDs map[uint32]*tickIDs

// tickIDs has the ids of one tick. Each is a slot in it.
type tickIDs struct {
	calls  int                // of NewID, in this prediction
	kept   int                // calls as of the match's copy
	slots  [idsPerTick]uint8  // by call; a permutation
	owners [idsPerTick]uint64 // by slot: 1 + the player whose row has had it, or 0
}

func madeID(tick uint32, slot uint8) uint32 { return Made | tick*idsPerTick&(Made-1) | uint32(slot) }

// restart begins a prediction from the state of a tick. Past ticks stay while a late press uses their ids.
func (m madeIDs) restart(from uint32) {
	for tick, t := range m {
		if tick <= from && t.calls == 0 {
			delete(m, tick)
		}
		t.calls = 0
	}
}

// keep notes the ids that have been given out.
func (m madeIDs) keep() {
	for _, t := range m {
		t.kept = t.calls
	}
}

// resume takes back all later ones.
func (m madeIDs) resume() {
	for _, t := range m {
		t.calls = t.kept
	}
}

// next returns a new id.
func (m madeIDs) next(tick uint32) uint32 {
	t := m[tick]
	if t == nil {
		t = &tickIDs{}
		for i := range t.slots {
			t.slots[i] = uint8(i)
		}
		m[tick] = t
	}
	t.calls = min(t.calls+1, idsPerTick)
	return madeID(tick, t.slots[t.calls-1])
}

// settle takes the owners of the rows that were made, by id. If one has an id that was another player's, it changes the
// order in which ids are returned, and reports that the prediction must be repeated.
func (m madeIDs) settle(owners map[uint32]uint32) (changed bool) {
	for tick, t := range m {
		var byCall [idsPerTick]uint64 // as tickIDs.owners
		conflict := false
		for call, slot := range t.slots[:t.calls] {
			if owner, ok := owners[madeID(tick, slot)]; ok {
				byCall[call] = 1 + uint64(owner)
				conflict = conflict || t.owners[slot] != 0 && t.owners[slot] != byCall[call]
			}
		}
		var taken [idsPerTick]bool
		for call, owner := range byCall[:t.calls] {
			if owner == 0 {
				continue
			}
			if conflict {
				t.assign(call, t.slotFor(owner, &taken))
			}
			t.owners[t.slots[call]], taken[t.slots[call]] = owner, true
		}
		changed = changed || conflict
	}
	return changed
}

// slotFor returns the first slot that is not taken: an owner's, or else an unused one, or else any.
func (t *tickIDs) slotFor(owner uint64, taken *[idsPerTick]bool) uint8 {
	best, bestRank := 0, 0
	for slot, had := range t.owners {
		rank := 1
		if had == owner {
			rank = 3
		} else if had == 0 {
			rank = 2
		}
		if !taken[slot] && rank > bestRank {
			best, bestRank = slot, rank
		}
	}
	return uint8(best)
}

func (t *tickIDs) assign(call int, slot uint8) {
	for i := range t.slots {
		if t.slots[i] == slot {
			t.slots[i], t.slots[call] = t.slots[call], slot
			return
		}
	}
}

// press is a sample in which a button goes down, and the tick for which it was first predicted.
type press struct{ player, seq, tick uint32 }

// idTick returns the tick whose ids the present one uses. A press that is sent or applied later than expected takes its
// ids along, so that its rows stay the same ones.
func (p *Player) idTick() uint32 {
	before, this := p.answered, press{player: p.me, tick: p.tick.N}
	for _, s := range p.plan {
		if s.Tick == this.tick && s.Buttons&^before.Buttons != 0 {
			this.seq = max(s.Seq, before.Seq+1) // the held input has no number yet
		}
		before = s.Input
	}
	if this.seq == 0 {
		return this.tick
	}
	for _, known := range p.presses {
		if known.player == this.player && known.seq == this.seq {
			return known.tick
		}
	}
	copy(p.presses[1:], p.presses[:])
	p.presses[0] = this
	return this.tick
}

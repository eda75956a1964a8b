package predict

// The predictions from one state mostly differ only in their last ticks, whose input is still being made: a mouse moves
// in every frame. So a match of package structs keeps a copy of its state after the newest sample, and the next
// prediction resumes from there.

// resumption is what a Player has besides the match's copy.
type resumption struct {
	possible bool // the match can keep copies
	// The copy is not free, so it is made only after a prediction has gone back, from this state or the one before.
	wentBack, wentBackBefore bool

	valid    bool // there is a copy, of a prediction from this state
	tick     uint32
	played   []Sample // up to that tick
	made     bool
	messages int

	marks []mark // as of the state
	own   int    // the length of State.Own then
}

// goBack takes the match to the latest tick, up to a given one, from which the plan can be played.
func (p *Player) goBack(s *State, to uint32) {
	k := &p.kept
	switch {
	case !s.Unchanged:
		k.wentBack, k.wentBackBefore = false, k.wentBack
		p.restart(s)
	case !p.made && len(p.played) > 0 && p.follows(p.played, p.tick.N, to):
	case k.valid && p.follows(k.played, k.tick, to):
		k.wentBack = true
		p.resume(s)
	default:
		k.wentBack = true
		p.restart(s)
	}
}

// follows reports whether the plan has the samples that were played up to a tick, which is not after the tick to.
func (p *Player) follows(played []Sample, tick, to uint32) bool {
	n := len(played)
	if tick > to || len(p.plan) <= n || p.plan[n].Tick <= tick {
		return false
	}
	for i, a := range played {
		if b := p.plan[i]; a.Tick != b.Tick || a.Buttons != b.Buttons || a.Axes != b.Axes || a.Extra != b.Extra ||
			a.Repeated != b.Repeated {
			return false
		}
	}
	return true
}

// keep has the match copy its state if that is of the newest sample, or of the tick to before that.
func (p *Player) keep(s *State, to uint32) {
	k, n := &p.kept, len(s.Waiting)
	if !k.possible || !k.wentBack && !k.wentBackBefore || n == 0 || p.tick.N != min(to, s.Waiting[n-1].Tick) {
		return
	}
	p.typed.Keep()
	p.ids.keep()
	k.valid, k.tick = true, p.tick.N
	k.made, k.messages = p.made, len(p.messages)
	k.played = k.played[:0]
	for i := 0; p.plan[i].Tick <= k.tick; i++ {
		k.played = append(k.played, p.plan[i])
	}
}

// resume takes the match back to its copy.
func (p *Player) resume(s *State) {
	k := &p.kept
	p.typed.Resume()
	p.ids.resume()
	p.tick.N, p.made = k.tick, k.made
	p.messages = p.messages[:k.messages]
	p.marks, s.Own = append(p.marks[:0], k.marks...), s.Own[:k.own]
}

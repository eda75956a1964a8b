package fanout

import (
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/netcode/internal/cohort"
)

// group is a set of members who are sent the same bytes and so share one compression window: those of one team, or
// without one, at one rate of state frames, and where rows have a place, in one square of the map. At the full rate and
// without a team, a keyframe brings a newcomer the window's last bytes (windowPrefix), and a member who is already
// playing enters gradually (allFor). In a team the window is reset instead, because a newcomer must not see what the
// team saw before. It is also reset at the lower rates, where a link has no room for a prefix. A member with a window
// of their own stays outside.
type group struct {
	team    *stream // nil: no team
	step    int     // of the rate, as in pace
	from    *square // from where they look; nil: no row has a place
	window  *cohort.Window
	members []*Member
	base    uint32 // number of the state frame that everybody inside has
	nearHas *shot  // what they have of the rows near them
	inside  int    // members whose inflater has seen the window, as of this tick
	waiting bool   // somebody waits for a reset
	reset   uint32 // tick of the last one

	// This tick's frames; valid if built.
	built      bool
	all, mates Frame // mates: the team's
	near       Frame
	nearNext   *nearCoded // what they have after it
	first      *Member    // inside
	alone      []byte     // all for those who are entering; empty: not asked for yet
	prefix     []byte     // the frame that prefixed was sent in
	prefixed   *coded     // nil: none this tick
}

// outsideSeconds is how long a member who missed a frame is served outside of the window.
const outsideSeconds = 5

// groupOf returns the group of a team, or of those without, at a rate, in a square. It adds one if there is none.
func (f *Fanout) groupOf(team game.Channel, step int, from *square) *group {
	for _, g := range f.groups {
		if g.channel() == team && g.step == step && g.from == from {
			return g
		}
	}
	g := &group{step: step, from: from}
	if i := slices.IndexFunc(f.teams, func(s *stream) bool { return s.channel == team }); i >= 0 {
		g.team = f.teams[i]
	} else if team != game.All {
		g.team = newStream(f.Tables, team, f.ring)
		f.teams = append(f.teams, g.team)
	}
	g.window = f.Compressor.NewWindow()
	f.groups = append(f.groups, g)
	return g
}

// channel is the team's; All without one.
func (g *group) channel() game.Channel {
	if g.team == nil {
		return game.All
	}
	return g.team.channel
}

// enter puts a member into the group of their team at a rate, and out of the one where they are.
func (f *Fanout) enter(p *Member, step int) {
	old, g := p.group, f.groupOf(p.team, step, f.windowOf(p))
	p.group = g
	g.members = append(g.members, p)
	p.inside = false
	if old != nil {
		f.leaveGroup(p, old)
	}
}

// leaveGroup takes a member out of a group; an empty group is dropped, and so is a team's stream that nobody reads.
func (f *Fanout) leaveGroup(p *Member, g *group) {
	i := slices.Index(g.members, p)
	if g.members = slices.Delete(g.members, i, i+1); len(g.members) > 0 {
		return
	}
	g.window.Close()
	f.groups = slices.DeleteFunc(f.groups, func(o *group) bool { return o == g })
	if !slices.ContainsFunc(f.groups, func(o *group) bool { return o.team == g.team }) {
		f.teams = slices.DeleteFunc(f.teams, func(s *stream) bool { return s == g.team })
	}
}

// begin opens a tick: who is inside, whether the window is due for a reset, and what those inside are sent. If some of
// them are paused and others due, the window stays with the more numerous.
func (g *group) begin(f *Fanout) {
	g.built, g.prefixed = false, nil
	g.inside, g.first = 0, nil
	due, paused := 0, 0
	for _, p := range g.members {
		if !p.inside {
			continue
		}
		if !p.hasAny || p.has != g.base || !f.reaches(p) || g.from != nil && p.sight.has != g.nearHas {
			p.inside = false // they missed a frame of the window
			continue
		}
		g.inside++
		if p.paused { // they may have gone to another square since Decide
			paused++
			continue
		}
		g.first = p
		if p.due() {
			due++
		}
	}
	if g.waiting && (paused == 0 || due > paused) && (g.inside == 0 || f.now.tick-g.reset >= f.Hz) {
		due += g.restart(f)
	}
	if due > paused {
		g.build(f)
	}
}

// restartWindows has every group begin with an empty window in this frame.
func (f *Fanout) restartWindows() {
	for _, p := range f.members {
		p.inside, p.group.waiting = false, true
	}
}

// restart empties the window, which lets everybody in who has the same state as those inside, or if nobody is, the same as the
// one who was served last. It returns how many come in.
func (g *group) restart(f *Fanout) int {
	f.enters = f.enters[:0]
	for _, p := range g.members {
		if p.inside || !p.hasAny || p.resumed || !f.reaches(p) || !p.due() || !f.mayEnter(p) {
			continue
		}
		if g.inside == 0 && (len(f.enters) == 0 || p.has > g.base) {
			g.base, g.nearHas, f.enters = p.has, p.sight.has, f.enters[:0]
		}
		if p.has == g.base && (g.from == nil || p.sight.has == g.nearHas) {
			f.enters = append(f.enters, p)
		}
	}
	if len(f.enters) == 0 {
		return 0
	}
	g.window.Reset()
	g.waiting, g.reset = false, f.now.tick
	n := len(f.enters)
	for _, p := range f.enters {
		p.inside, p.entering = true, false
	}
	g.first = f.enters[0]
	clear(f.enters)
	g.inside += n
	return n
}

// build makes the frames that everybody inside gets. From here on whoever is not sent them is outside.
func (g *group) build(f *Fanout) {
	g.built = true
	g.mates = Frame{Bytes: g.mates.Bytes[:0]}
	g.alone = g.alone[:0]
	if g.team != nil {
		if c := f.encode(g.team, !g.team.has(g.base), g.base); !c.predicted {
			g.mates = f.through(g.window, &g.mates.Bytes, c)
		}
	}
	g.buildNear(f)
	g.all = f.through(g.window, &g.all.Bytes, f.encode(f.all, false, g.base))
	g.base = f.now.number
}

// buildNear makes the frame about the rows near them, if they all look from one square.
func (g *group) buildNear(f *Fanout) {
	g.near, g.nearNext = Frame{Bytes: g.near.Bytes[:0]}, nil
	if g.from == nil {
		return
	}
	if c := f.nearby(g.first, false); c != nil {
		g.near = f.through(g.window, &g.near.Bytes, c)
	}
	if g.nearNext = g.first.sight.next; g.nearNext != nil {
		g.nearHas = g.nearNext.now
	} else {
		g.nearHas = nil
	}
}

// primes reports whether a newcomer can enter without a reset. If nobody is inside, a reset costs nobody anything.
//
// A newcomer can read the window's last bytes. Where members may have been paused, those would tell when some of them
// saw a change. With secret teams, they would tell whether anybody else has no team.
func (g *group) primes(f *Fanout) bool {
	return g.team == nil && g.from == nil && g.step == 0 && g.built && f.uneven == 0 && !f.SecretTeams
}

// allFor returns the frame of channel All for a member inside. One who is entering gets the same message compressed by
// itself, until such messages have filled their inflater's window. A prefix would be quicker, but it is dozens of times
// as large as a frame, and on a narrow link the frames behind it would come late enough to freeze the picture.
func (g *group) allFor(f *Fanout, p *Member) Frame {
	if !p.entering || g.all.Bytes[0]&deflatedBit == 0 {
		return g.all
	}
	if len(g.alone) == 0 {
		f.scratch = g.window.AppendAlone(f.scratch[:0], f.encode(f.all, false, p.has).msg())
		g.alone = AppendFrame(g.alone, true, f.scratch)
	}
	p.entering = !g.window.Admit(p.enteredAt)
	return Frame{Bytes: g.alone, Plain: g.all.Plain}
}

// windowPrefix returns a frame with a message of channel All that also brings the receiver's inflater in line with the window.
func (g *group) windowPrefix(f *Fanout, c *coded) []byte {
	if g.prefixed != c {
		f.scratch = g.window.Prime(f.scratch[:0], c.msg())
		g.prefix, g.prefixed = AppendFrame(g.prefix[:0], true, f.scratch), c
	}
	return g.prefix
}

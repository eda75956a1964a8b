package fanout

import (
	"slices"
	"sync/atomic"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/game/prefetch"
	"github.com/overtime-server/overtime/netcode/delta"
	"github.com/overtime-server/overtime/netcode/internal/cohort"
	"github.com/overtime-server/overtime/netcode/internal/pace"
)

// Config is what a Fanout is made from.
type Config struct {
	Tables     *delta.Tables
	Compressor *cohort.Compressor
	Epoch      uint32
	Hz, Every  uint32 // ticks per second, and per state frame
	Seats      int
	Near       game.Interest
	Atomic     bool // see game.Def
	MaxPartial int  // members who may have a view of their own
	Defers     bool // the caller compresses large messages; see Frame.Deferred
	Lockstep   bool // every member is sent every state frame, so no older base is kept
	Stats      Stats

	SecretTeams bool // see game.Def
}

// Stats are the counters that a Fanout keeps up to date, shared by all of a server.
type Stats struct {
	Partial     *atomic.Int64  // members who are sent some rows only
	RowsLeft    *atomic.Uint64 // rows that their frames left as they predict them, though they were not so
	RowsDropped *atomic.Uint64 // rows left out because the rules put them twice
}

// count adds to a counter that all matches share. It writes nothing for the usual 0.
func count(to *atomic.Uint64, n int) {
	if n > 0 {
		to.Add(uint64(n))
	}
}

// Fanout is the state of one match as its members are sent it.
type Fanout struct {
	Config

	// These may be set before the first frame. A Config outlives its match, so it must not refer to that.
	See       func(*game.Sight) // marks the rows that a player predicts; may be nil
	GameKinds int               // how many of the kinds are the game's, and so for See

	ring   int // snapshots kept per channel
	memory prefetch.Set

	now      frameContext
	all      *stream
	allHash  uint32    // of its latest snapshot
	teams    []*stream // of the groups
	groups   []*group  // with members only
	members  []*Member
	near     *near // nil: no row has had a place
	partial  int   // members with a view of their own
	teamZero bool  // the game has shown rows to Team(0): those without a team share that channel
	uneven   int   // calls of Build until the windows hold only frames that all members were due; see group.primes

	enc     delta.Encoder
	scratch []byte     // deflated payloads
	ownBuf  []byte     // frames of own rows
	edited  []game.Row // of withOwnAck
	enters  []*Member  // into a group's window
	sight   game.Sight // of keepPredicted
	write   Write
	packed  struct{ texts, own, team, near, all, messages []byte } // memory of its frames, if they are one member's
}

// frameContext is the state frame at hand.
type frameContext struct {
	tick    uint32
	number  uint32
	rows    *game.Rows
	beside  bool // there are rows in channels loop.Beside, which come last
	opt     delta.Options
	held    bool // no snapshots were built for it; see Hold
	changed bool // channel All differs from the frame before

	private, repeated int // bytes that were compressed; see maxPrivate and maxRepeated
}

// New returns the fan-out of a match without members.
func New(c Config) *Fanout {
	f := &Fanout{Config: c, ring: ringSize(int(max(1, c.Hz/c.Every)), c.Seats)}
	if c.Lockstep {
		f.ring = 2
	}
	f.all = newStream(c.Tables, game.All, f.ring)
	return f
}

// Next begins a state frame. Called again for the same tick, it only notes where the rows are now.
func (f *Fanout) Next(tick uint32, rows *game.Rows) {
	if f.now.held {
		f.renumber(tick - f.Every)
	} else if f.now.rows != nil && tick == f.now.tick {
		f.now.rows = rows
		return
	}
	f.prefetch()
	number := tick / f.Every
	f.now = frameContext{tick: tick, number: number, rows: rows, opt: delta.Options{
		Epoch: f.Epoch, FullHash: number%max(1, f.Hz/f.Every) == 0,
	}}
	if all := rows.Loose(); len(all) > 0 {
		f.now.beside = all[len(all)-1].Channel >= loop.Beside(0)
	}
	if !f.teamZero && len(rows.Channel(game.Team(0))) > 0 {
		f.teamZero = true
		for _, p := range f.members {
			if p.team == game.All {
				f.Move(p, p.ownTeam)
			}
		}
	}
	f.all.next(tick, number, rows)
	count(f.Stats.RowsDropped, f.all.now.Dropped())
	f.all.ring.Trim(maxRingBytes, f.isBase)
	for _, s := range f.teams {
		s.next(tick, number, rows)
		s.ring.Trim(maxRingBytes/len(f.teams), f.isBase)
	}
	for _, p := range f.members {
		f.watch(p)
	}
	f.nextNear()
	f.compare()
}

// Decide says what becomes of this frame for a member, which decides the member's group too. keyframe: the client has asked for one.
func (f *Fanout) Decide(p *Member, l pace.Lag, keyframe bool) {
	p.wantsKey, p.paused = keyframe, false
	p.what = f.pace(p, l)
	switch {
	case p.view != nil && !p.pace.Partial():
		p.view.whole = true
		f.enter(p, p.pace.Step())
	case p.view == nil && f.mayStartPartial(p):
		f.startPartial(p)
	case p.pace.Step() != p.group.step || p.view == nil && p.group.from != f.windowOf(p):
		f.enter(p, p.pace.Step())
	}
	f.chooseWindow(p)
}

// Need says what a member's frame must not leave out, because of the messages that follow it.
type Need uint8

// What a frame may have to hold.
const (
	NeedNothing Need = iota
	NeedEvents       // all but the changes of linear fields
	NeedAll
)

// Require sets what this frame must hold for a member who is Partial. It is called between Decide and Build.
func (f *Fanout) Require(p *Member, n Need) { p.view.need = n }

// Build makes what the groups share. Called once everything is decided. calm says that members may be paused at this
// time. It must not depend on anything that a member may not see.
func (f *Fanout) Build(calm bool) {
	if calm {
		f.uneven = 2 // the first frame after that gives everybody the same base
	} else if f.uneven > 0 {
		f.uneven--
		if f.uneven == 0 {
			f.restartWindows()
		}
	}
	for _, g := range f.groups {
		g.begin(f)
	}
}

// Frame is a WebSocket frame that is ready to be written, or several private ones. It may be empty.
type Frame struct {
	Bytes []byte
	Plain []byte // the same messages in frames without compression

	// Deferred says that Bytes is Plain, and too large to be compressed within a tick. The caller may compress it by
	// itself. The member is in no window then.
	Deferred bool
}

// NeedsWhole reports whether State will encode whole channels for a member, who has joined, resumed or lost the base.
func (f *Fanout) NeedsWhole(p *Member) bool { return p.resumed || f.needsKey(p) }

func (f *Fanout) needsKey(p *Member) bool { return p.wantsKey || !p.hasAny || !f.reaches(p) }

// Write is what a member is sent for a state frame. All of it must be sent, in the order of the fields.
type Write struct {
	Texts, Own Frame
	Shared     [3]Frame // the team's, that of what is near them, and that of channel All
	Messages   Frame
	Key        bool // the rows need no base
}

// StateBytes returns the size of all but the messages.
func (w *Write) StateBytes() int { return len(w.Texts.Bytes) + len(w.Own.Bytes) + w.sharedBytes() }

func (w *Write) sharedBytes() int {
	return len(w.Shared[0].Bytes) + len(w.Shared[1].Bytes) + len(w.Shared[2].Bytes)
}

// State returns what a member is sent for this state frame, given their texts and messages as uncompressed frames. It
// is valid until the next call.
func (f *Fanout) State(p *Member, texts, messages []byte) *Write {
	w := &f.write
	if w.Key = f.needsKey(p); w.Key || !p.group.built {
		p.inside = false
	}
	w.Texts = f.private(p, &f.packed.texts, texts)
	w.Own = f.private(p, &f.packed.own, f.ownFrames(p, w.Key || p.resumed))
	if p.view != nil {
		p.view.spent = len(w.Own.Bytes)
		f.keepPredicted(p)
	}
	w.Shared = f.shared(p, w.Key)
	if p.view != nil {
		p.view.wire += w.sharedBytes()
	}
	w.Messages = f.private(p, &f.packed.messages, messages)
	f.weigh(p, w)
	return w
}

// Sent notes that all of State is on its way.
func (f *Fanout) Sent(p *Member, key bool) {
	if p.view != nil {
		f.sentPartial(p, key)
	} else if f.near != nil {
		f.sentNear(p)
	}
	p.has, p.hasAny, p.resumed, p.sent = f.now.number, true, false, p.shown
}

// Has reports whether a member has been sent every row of the state frame of a tick.
func (f *Fanout) Has(p *Member, tick uint32) bool {
	return p.hasAny && !p.resumed && !p.wantsKey && p.view == nil && p.has == tick/f.Every
}

// Missed notes that a member was not sent this state frame.
func (f *Fanout) Missed(p *Member) {
	if p.inside && p.group.built {
		p.inside = false
	}
	p.stableFrom = f.now.tick + outsideSeconds*f.Hz
}

// shared returns the shared frames in the form that fits the member.
func (f *Fanout) shared(p *Member, key bool) (out [3]Frame) {
	g := p.group
	if p.inside {
		if g.from == nil {
			return [3]Frame{g.mates, f.nearPlain(p), g.allFor(f, p)}
		}
		p.sight.next = g.nearNext
		return [3]Frame{g.mates, g.near, g.all}
	}
	if g.team != nil {
		// A team's rows of before cannot be vouched for after a resume: the hello names the hash of All only.
		c := f.message(p.view, g.team, key || p.resumed || p.view == nil && !g.team.has(p.has), p.has)
		if !c.predicted {
			out[0] = f.frameForOne(p, &f.packed.team, c)
		}
	}
	out[1] = f.nearFrame(p, key || p.resumed)
	c := f.message(p.view, f.all, key, p.has)
	p.entering = false
	if f.mayEnter(p) {
		switch {
		case !g.primes(f):
			g.waiting = true
		case key && f.defers(p, c): // the member enters with the next frame
		case key:
			p.inside = true
			out[2] = Frame{Bytes: g.windowPrefix(f, c), Plain: c.plain}
			return out
		default:
			p.inside, p.entering, p.enteredAt = true, true, g.window.Position()
		}
	}
	out[2] = f.frameForOne(p, &f.packed.all, c)
	return out
}

// Close ends the fan-out.
func (f *Fanout) Close() {
	for _, p := range f.members {
		f.stopPartial(p)
	}
	for _, g := range f.groups {
		g.window.Close()
	}
	f.members, f.groups, f.teams, f.near = nil, nil, nil, nil
}

// Group says who shares a compression window.
type Group struct {
	Members int
	Inside  int    // of those, who have seen the window
	Reset   uint32 // tick at which it was last emptied
}

// Groups returns the groups that there are.
func (f *Fanout) Groups() []Group {
	all := make([]Group, 0, len(f.groups))
	for _, g := range f.groups {
		all = append(all, Group{len(g.members), g.inside, g.reset})
	}
	return all
}

// Partial returns how many members have a view of their own.
func (f *Fanout) Partial() int { return f.partial }

// Join adds a member, who begins with a keyframe. The member's memory is the caller's.
func (f *Fanout) Join(p *Member, player, team uint32, spectator bool, class cohort.Class) {
	*p = Member{player: player, spectator: spectator, ownTeam: team, teamNumber: team, team: f.teamOf(team),
		class: class}
	if !spectator {
		p.own.snapshots[0] = delta.NewSnapshot(f.Tables, game.Own(player))
	}
	f.enter(p, 0)
	f.members = append(f.members, p)
}

// Resume takes in what a returning member says to have, as of tick now: a delta from there is sent only if the ring has the same. tick 0 is nothing.
func (f *Fanout) Resume(p *Member, epoch, tick, hash, now uint32) {
	p.resumed = true
	if number := tick / f.Every; epoch == f.Epoch && tick%f.Every == 0 && f.all.has(number) {
		if s := f.all.ring.At(number); s.Hash() == hash {
			p.has, p.hasAny = number, true
			p.stableFrom = now + f.Hz // the new connection has yet to show that it is stable
		}
	}
}

// Move puts a member into another team: they begin anew with a keyframe of All, which makes the client drop the channel of the old team.
func (f *Fanout) Move(p *Member, team uint32) {
	p.ownTeam = team
	p.teamNumber, p.team = p.shownTeam(), f.teamOf(p.shownTeam())
	f.stopPartial(p)
	f.enter(p, p.group.step)
	p.hasAny = false
}

// Leave removes a member.
func (f *Fanout) Leave(p *Member) {
	if i := slices.Index(f.members, p); i >= 0 {
		f.members = slices.Delete(f.members, i, i+1)
		f.stopPartial(p)
		f.leaveNear(p)
		f.leaveGroup(p, p.group)
	}
}

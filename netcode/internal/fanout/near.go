package fanout

import (
	"cmp"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/netcode/delta"
	"github.com/overtime-server/overtime/netcode/internal/cohort"
	"github.com/overtime-server/overtime/netcode/internal/interest"
)

// near is channel game.Near: everybody is sent the rows near them. Who looks from the same square of the map has the same rows (package interest), and is sent
// the same bytes, made once. Who goes to another square gets a delta from what they have to what is seen from there, and another one after it, for rows that came
// into their sight have no displacement at first; from then on they share the bytes of that square.
type near struct {
	layer          // of what everybody may see, with all squares that somebody looks from
	teams []*layer // of what only one team may see, with those that its members look from
	free  []*shot

	panoramas []*panorama
	nowhere   square // of those who look from nowhere
	crowded   bool   // there are so many squares that they have no windows
}

// layer is the rows with a place of one channel. A team sees from a square what everybody sees there; where there are rows of its own, it has both in a view of
// its own.
type layer struct {
	channel game.Channel
	members int         // of a team
	ring    *delta.Ring // of two
	now     *delta.Snapshot
	places  []interest.Place // of its rows, by their index in a delta.Pick
	squares interest.Map[view]
	resting resting
}

type square = interest.Square[view]

// view is what is seen from a square.
type view struct {
	now, was *shot // at this state frame, and the one before
	coded    []*nearCoded
	used     int
	public   []int32   // of a team's view: the rows in it that everybody may see
	resting  []seenRow // ascending by id; valid if looked
	looked   bool
}

// shot is a snapshot that members have. It is used again when nobody has it any more.
type shot struct {
	*delta.Snapshot
	refs int
	of   *view // whose rows it has: from one of the state frame before, the next one of that view is one delta for all
}

// nearCoded is a message for those who have the same snapshot.
type nearCoded struct {
	coded
	base, now *shot // base nil: it is a keyframe; now: what they have after it
}

// sight is what a Fanout keeps about what a member sees.
type sight struct {
	from *square    // from where they look at this state frame
	team *layer     // of their team; nil: it has had no rows of its own
	own  *square    // the same square there
	has  *shot      // what the client has; nil: nothing, or a view of their own
	next *nearCoded // what State returned
	eye  interest.Place

	around bool // from and own are those of a panorama
}

// nextNear takes in the rows with a place of a state frame.
func (f *Fanout) nextNear() {
	n := f.near
	if n == nil {
		if !f.now.rows.Placed() {
			return
		}
		n = &near{layer: f.newLayer(game.Near)}
		n.squares.Interest = f.Near
		f.near = n
	}
	teams := hasTeams(f.now.rows.Loose())
	n.squares.Begin()
	for _, l := range n.teams {
		l.squares.Begin()
	}
	for _, p := range f.members {
		f.look(p, teams)
	}
	n.teams = slices.DeleteFunc(n.teams, func(l *layer) bool { return l.members == 0 })
	n.layer.next(f)
	squares, dropped := n.see()
	for _, s := range dropped {
		s.Data.clear(n)
	}
	for _, s := range squares {
		v := &s.Data
		n.squares.Fit(s, n.places, nil, nil)
		v.next(n, delta.Pick{Of: n.now, Rows: s.Rows}, delta.Pick{})
		if v.was != nil && v.was.refs > 1 { // somebody has it: encoded while both are in the processor's cache
			f.encodeNear(v, v.was, v.now.hold())
		}
	}
	n.nowhere.Data.next(n, delta.Pick{Of: n.now}, delta.Pick{})
	views := len(squares)
	for _, l := range n.teams {
		views += f.nextTeam(l)
	}
	f.nextPanoramas()
	n.crowded = views > maxNearWindows || n.crowded && views > maxNearWindows/2
}

// hasTeams reports whether sorted rows have some of channel NearTeam.
func hasTeams(rows []game.Row) bool {
	i, _ := slices.BinarySearchFunc(rows, game.NearTeam(0), func(r game.Row, c game.Channel) int { return cmp.Compare(r.Channel, c) })
	return i < len(rows) && rows[i].Channel.IsNear()
}

// look finds the square that a member looks from. teams says that this state frame has rows for teams.
func (f *Fanout) look(p *Member, teams bool) {
	s := &p.sight
	if team := game.NearTeam(p.teamNumber); s.team == nil || s.team.channel != team {
		s.leave()
		if teams && len(f.now.rows.Channel(team)) > 0 {
			s.enter(f.near.ofTeam(f, team))
		}
	}
	if p.hasLens() && p.lens.Shows.Player == 0 {
		f.lookAround(p)
		return
	}
	if s.around {
		s.from, s.own, s.around = nil, nil, false
	}
	x, y, ok := f.now.rows.Eye(cmp.Or(p.lens.Shows.Player, p.player))
	if !ok && f.Near != (game.Interest{}) {
		s.from, s.own = &f.near.nowhere, nil
		return
	}
	if s.from == &f.near.nowhere {
		s.from = nil
	}
	s.eye = interest.Place{X: x, Y: y}
	s.from = f.near.squares.From(s.from, s.eye)
	if s.team != nil {
		s.own = s.team.squares.Like(s.own, s.from)
	}
}

func (s *sight) enter(l *layer) {
	s.team = l
	l.members++
}

// leave takes a member out of the layer of their team. What the client has stays.
func (s *sight) leave() {
	if s.team != nil {
		s.team.members--
		s.team, s.own = nil, nil
	}
}

// picks returns the rows that a member sees: those that everybody may see, and those of their team.
func (s *sight) picks(n *near) (all, team delta.Pick) {
	if s.from == &n.nowhere || s.own == nil || len(s.own.Rows) == 0 {
		return delta.Pick{Of: n.now, Rows: s.from.Rows}, delta.Pick{}
	}
	return delta.Pick{Of: n.now, Rows: s.own.Data.public}, delta.Pick{Of: s.team.now, Rows: s.own.Rows}
}

// view returns the view that has them.
func (s *sight) view() *view {
	if s.own == nil || len(s.own.Rows) == 0 {
		return &s.from.Data
	}
	return &s.own.Data
}

func (f *Fanout) newLayer(c game.Channel) layer {
	return layer{channel: c, ring: delta.NewRing(f.Tables, game.Near, 2)}
}

// ofTeam returns the layer of a team.
func (n *near) ofTeam(f *Fanout, team game.Channel) *layer {
	for _, l := range n.teams {
		if l.channel == team {
			return l
		}
	}
	l := f.newLayer(team)
	l.squares.Interest = f.Near
	n.teams = append(n.teams, &l)
	return &l
}

// nextTeam finds what a team sees besides, and returns the number of its views.
func (f *Fanout) nextTeam(l *layer) (views int) {
	n := f.near
	l.next(f)
	squares, dropped := l.squares.SeeAll(l.places)
	for _, s := range dropped {
		s.Data.clear(n)
	}
	for _, s := range squares {
		if len(s.Rows) == 0 {
			s.Data.clear(n)
			continue
		}
		v := &s.Data
		v.public = l.squares.Fit(s, l.places, n.places, n.squares.Find(s).Rows)
		v.next(n, delta.Pick{Of: n.now, Rows: v.public}, delta.Pick{Of: l.now, Rows: s.Rows})
		count(f.Stats.RowsDropped, v.now.Dropped())
		views++
	}
	return views
}

// next takes in what is seen at this state frame.
func (v *view) next(n *near, all, team delta.Pick) {
	v.forget(n)
	n.release(v.was)
	v.was, v.now = v.now, n.shot(v)
	var was *delta.Snapshot
	if v.was != nil {
		was = v.was.Snapshot
	}
	v.now.Part(was, all, team)
}

// clear lets go of everything.
func (v *view) clear(n *near) {
	v.forget(n)
	n.release(v.was)
	n.release(v.now)
	v.was, v.now, v.resting, v.looked = nil, nil, v.resting[:0], false
}

// forget lets go of the messages of the last state frame.
func (v *view) forget(n *near) {
	for _, c := range v.coded[:v.used] {
		n.release(c.now)
		c.base, c.now = nil, nil
	}
	v.used = 0
}

// shot returns a snapshot for use, held once.
func (n *near) shot(of *view) *shot {
	if k := len(n.free); k > 0 {
		s := n.free[k-1]
		n.free = n.free[:k-1]
		s.refs, s.of = 1, of
		return s
	}
	return &shot{delta.NewSnapshot(n.now.Tables(), game.Near), 1, of}
}

func (s *shot) hold() *shot { s.refs++; return s }

func (n *near) release(s *shot) {
	if s == nil {
		return
	}
	if s.refs--; s.refs == 0 {
		n.free = append(n.free, s)
	}
}

// nearMessage returns what a member is sent about the rows near them, nil if they need not be told that there are none.
func (f *Fanout) nearMessage(p *Member, key bool) *nearCoded {
	s := &p.sight
	v := s.view()
	base := s.has
	if key {
		base = nil
	}
	if base == nil && v.now.Len() == 0 {
		return nil
	}
	for _, c := range v.coded[:v.used] {
		if c.base == base {
			return c
		}
	}
	if base == nil || base.Frame()+1 != f.now.number || base.of == v {
		return f.encodeNear(v, base, v.now.hold())
	}
	now := f.near.shot(v) // they come from elsewhere
	all, team := s.picks(f.near)
	now.Part(base.Snapshot, all, team)
	return f.encodeNear(v, base, now)
}

// encodeNear adds the message from base, nil for a keyframe, to a view's. It takes over the caller's hold of now.
func (f *Fanout) encodeNear(v *view, base, now *shot) *nearCoded {
	if v.used == len(v.coded) {
		v.coded = append(v.coded, new(nearCoded))
	}
	c := v.coded[v.used]
	v.used++
	c.base, c.now, c.key, c.deflated = base, now, base == nil, c.deflated[:0]
	var from *delta.Snapshot
	if base != nil {
		from = base.Snapshot
	}
	f.put(&c.coded, from, c.now.Snapshot)
	c.predicted = from != nil && !f.now.opt.FullHash && f.enc.Empty()
	return c
}

// nearby returns a member's message about the rows near them, nil if there is nothing to say, and notes what they will have.
func (f *Fanout) nearby(p *Member, key bool) *coded {
	s := &p.sight
	s.next = nil
	if f.near == nil || s.from == nil {
		return nil
	}
	c := (*coded)(nil)
	if v := p.view; v != nil && v.near.view != nil && !key {
		if v.near.tick != f.now.tick {
			v.nearness = f.near.nearness(v.nearness[:0], s)
			v.near.view.Prefer(v.nearness)
			v.encode(f, &v.near, s.view().now.Snapshot)
		}
		c = &v.near.coded
	} else if s.next = f.nearMessage(p, key); s.next != nil {
		c = &s.next.coded
	}
	if c == nil || c.predicted {
		return nil
	}
	return c
}

// nearness appends how near the rows are to a member that they see, in the order of their view.
func (n *near) nearness(dst []uint8, s *sight) []uint8 {
	all, team := s.picks(n)
	for len(all.Rows)+len(team.Rows) > 0 {
		from, pick := &n.layer, &all
		if len(all.Rows) == 0 || len(team.Rows) > 0 && team.ID() < all.ID() {
			from, pick = s.team, &team
		} else if len(team.Rows) > 0 && team.ID() == all.ID() {
			team.Rows = team.Rows[1:] // dropped
		}
		dst = n.squares.Nearness(dst, from.places, pick.Rows[:1], s.eye)
		pick.Rows = pick.Rows[1:]
	}
	return dst
}

// nearFrame returns that as a frame for one who is outside of their group's window.
func (f *Fanout) nearFrame(p *Member, key bool) (out Frame) {
	switch c := f.nearby(p, key); {
	case c == nil:
	case f.crowded() && len(c.plain) < compressFrom && p.window == nil:
		out = Frame{Bytes: c.plain, Plain: c.plain}
	default:
		out = f.frameForOne(p, &f.packed.near, c)
	}
	return out
}

// compressFrom is how large a frame must be to be compressed by itself, if it is private, or one of hundreds about what
// is near: smaller ones gain little.
const compressFrom = 400

// nearPlain is the same for one in a window that members of many squares share: it is not compressed, so that their inflaters do not see it.
func (f *Fanout) nearPlain(p *Member) (out Frame) {
	if c := f.nearby(p, false); c != nil {
		out = Frame{Bytes: c.plain, Plain: c.plain}
	}
	return out
}

// maxNearWindows is up to how many squares each has a compression window. For more an engine each would take more time than it saves: then the members of
// all squares share one for channel All, and what is near them is sent as it is, which is a tenth more.
const maxNearWindows = cohort.MaxStreams

func (f *Fanout) crowded() bool { return f.near != nil && f.near.crowded }

// windowOf returns the square whose window a member may share; nil: it depends on no square.
func (f *Fanout) windowOf(p *Member) *square {
	if f.crowded() {
		return nil
	}
	return p.sight.from
}

// sentNear notes that a member has what nearFrame returned.
func (f *Fanout) sentNear(p *Member) {
	s := &p.sight
	if s.next != nil {
		old := s.has
		s.has = s.next.now.hold()
		f.near.release(old)
	} else {
		f.Blind(p)
	}
	s.next = nil
}

// Blind notes that a member has no rows with a place.
func (f *Fanout) Blind(p *Member) {
	if p.sight.has != nil {
		f.near.release(p.sight.has)
		p.sight.has = nil
	}
}

// InSight returns the rows with a place that a member sees at this state frame, nil if there have never been any. It is valid until the next one.
func (f *Fanout) InSight(p *Member) *delta.Snapshot {
	if f.near == nil || p.sight.from == nil {
		return nil
	}
	return p.sight.view().now.Snapshot
}

// EachNewInSight calls f for the rows of InSight. It may leave out those that the member was last sent as they are.
func (f *Fanout) EachNewInSight(p *Member, each func(kind uint8, row []int32)) {
	var has *delta.Snapshot
	if p.sight.has != nil {
		has = p.sight.has.Snapshot
	}
	if now := f.InSight(p); now != nil {
		now.EachBeyond(has, each)
	}
}

// leaveNear ends a member's part.
func (f *Fanout) leaveNear(p *Member) {
	f.Blind(p)
	p.sight.leave()
}

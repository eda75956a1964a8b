package fanout

import (
	"cmp"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/netcode/delta"
	"github.com/overtime-server/overtime/netcode/internal/interest"
)

// A member with a lens gets other rows in the channels that they have anyway, so a client needs to know nothing of
// viewpoints. Own and Beside have the rows of a followed player, or Beside has those of game.Def.ViewRows.

// noRows is a channel that nobody receives. Players have numbers far below this.
var noRows = game.Own(1<<30 - 1)

// Aim gives a member a lens for the next call of Next, or with nil their own view. It reports whether that changes
// their viewpoint or their team's channel.
func (f *Fanout) Aim(p *Member, lens *loop.Lens) (changed bool) {
	was := p.lens.Shows
	if p.lens = (loop.Lens{}); lens != nil {
		p.lens = *lens
	}
	opens := (p.lens.Shows.Player != 0 || p.lens.Owner != 0) && p.own.snapshots[0] == nil
	if opens {
		p.own.snapshots[0] = delta.NewSnapshot(f.Tables, game.Own(p.player))
	}
	if opens || p.shownTeam() != p.teamNumber {
		f.Move(p, p.ownTeam)
		return true
	}
	return p.lens.Shows != was
}

// Shows returns the member's viewpoint.
func (p *Member) Shows() game.Viewpoint { return p.lens.Shows }

// Team returns the team whose rows the member is sent.
func (p *Member) Team() uint32 { return p.teamNumber }

func (p *Member) hasLens() bool { return p.lens.Shows != game.Viewpoint{} }

func (p *Member) shownTeam() uint32 {
	if p.hasLens() {
		return p.lens.Team
	}
	return p.ownTeam
}

// Channels returns those of the game whose rows the member is sent, apart from the rows with a place.
func (p *Member) Channels() [4]game.Channel {
	own, beside := p.sources()
	return [...]game.Channel{game.All, game.Team(p.teamNumber), own, beside}
}

// sources returns where the rows of the member's private channels come from.
func (p *Member) sources() (own, beside game.Channel) {
	switch v := p.lens.Shows; {
	case v.Player != 0:
		return game.Own(v.Player), loop.Beside(v.Player)
	case p.lens.Owner != 0:
		return game.Own(p.lens.Owner), v.Channel()
	case p.hasLens():
		return noRows, v.Channel()
	case p.spectator:
		return noRows, noRows
	}
	return game.Own(p.player), loop.Beside(p.player)
}

// withOwnAck returns a followed player's rows without their acknowledgements, and with the member's.
func (f *Fanout) withOwnAck(p *Member, rows []game.Row) []game.Row {
	if len(rows) > 0 && rows[0].ID == loop.AckID {
		rows = rows[1:]
	}
	if p.lens.Owner != 0 {
		rows = f.withoutSeen(&p.lens, rows)
	}
	if p.spectator {
		return rows
	}
	if own, _ := f.now.rows.Split(game.Own(p.player)); len(own) > 0 && own[0].ID == loop.AckID {
		f.edited = append(append(f.edited[:0], own[0]), rows...)
		return f.edited
	}
	return rows
}

// withoutSeen returns the rows of a lens's owner without those that its viewpoint has too.
func (f *Fanout) withoutSeen(lens *loop.Lens, rows []game.Row) []game.Row {
	seen := f.now.rows.Channel(lens.Shows.Channel())
	if len(seen) == 0 {
		return rows
	}
	return slices.DeleteFunc(slices.Clone(rows), func(r game.Row) bool {
		i, found := slices.BinarySearchFunc(seen, r.ID, func(x game.Row, id uint32) int {
			return cmp.Compare(x.ID, id)
		})
		return found && seen[i].Kind == r.Kind
	})
}

// panorama takes the place of a square for a team's viewpoint or the overview.
type panorama struct {
	lens      loop.Lens
	all, own  square           // as sight.from and sight.own
	team      *layer           // as sight.team
	eyes      []interest.Place // ascending by X
	lookedFor bool             // in this state frame
}

// lookAround is look for a member at a panorama.
func (f *Fanout) lookAround(p *Member) {
	n, s := f.near, &p.sight
	i := slices.IndexFunc(n.panoramas, func(x *panorama) bool {
		return x.lens.Shows == p.lens.Shows && x.lens.Team == p.lens.Team
	})
	if i < 0 {
		i, n.panoramas = len(n.panoramas), append(n.panoramas, new(panorama))
	}
	x := n.panoramas[i]
	x.lens, x.team, x.lookedFor = p.lens, s.team, true
	s.from, s.own, s.around = &x.all, &x.own, true
}

// nextPanoramas follows the layers, and drops the panoramas that nobody has.
func (f *Fanout) nextPanoramas() {
	n := f.near
	n.panoramas = slices.DeleteFunc(n.panoramas, func(x *panorama) bool {
		if !x.lookedFor {
			x.all.Data.clear(n)
			x.own.Data.clear(n)
			return true
		}
		x.next(f)
		return false
	})
}

func (x *panorama) next(f *Fanout) {
	n := f.near
	x.lookedFor, x.eyes = false, x.eyes[:0]
	for _, player := range x.lens.Eyes {
		if eyeX, eyeY, ok := f.now.rows.Eye(player); ok {
			x.eyes = append(x.eyes, interest.Place{X: eyeX, Y: eyeY})
		}
	}
	slices.SortFunc(x.eyes, func(a, b interest.Place) int { return cmp.Compare(a.X, b.X) })
	x.all.Rows, x.own.Rows = x.pick(x.all.Rows[:0], &n.layer, f.Near), x.own.Rows[:0]
	if x.team != nil {
		x.own.Rows = x.pick(x.own.Rows, x.team, f.Near)
	}
	all := delta.Pick{Of: n.now, Rows: x.all.Rows}
	if len(x.own.Rows) == 0 {
		x.own.Data.clear(n)
		x.all.Data.next(n, all, delta.Pick{})
		return
	}
	x.all.Data.clear(n)
	x.own.Data.public = x.all.Rows
	x.own.Data.next(n, all, delta.Pick{Of: x.team.now, Rows: x.own.Rows})
}

// pick appends the rows of a layer that are within reach of any eye, ascending by id.
func (x *panorama) pick(rows []int32, l *layer, near game.Interest) []int32 {
	slots, everything := l.resting.slots, x.lens.Shows.Overview || near == game.Interest{}
	for i, at := range l.places {
		if (i >= len(slots) || slots[i].used) && (everything || x.reaches(at, int64(near.Reach))) {
			rows = append(rows, int32(i))
		}
	}
	if len(slots) > 0 {
		id := func(i int32) uint32 { return (&delta.Pick{Of: l.now, Rows: []int32{i}}).ID() }
		slices.SortFunc(rows, func(a, b int32) int { return cmp.Compare(id(a), id(b)) })
	}
	return rows
}

func (x *panorama) reaches(at interest.Place, reach int64) bool {
	i, _ := slices.BinarySearchFunc(x.eyes, int64(at.X)-reach, func(eye interest.Place, left int64) int {
		return cmp.Compare(int64(eye.X), left)
	})
	for ; i < len(x.eyes) && int64(x.eyes[i].X) <= int64(at.X)+reach; i++ {
		if dy := int64(at.Y) - int64(x.eyes[i].Y); max(dy, -dy) <= reach {
			return true
		}
	}
	return false
}

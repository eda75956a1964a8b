package predict

import (
	"errors"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/binding"
	"github.com/overtime-server/overtime/game/internal/heapsort"
	"github.com/overtime-server/overtime/game/internal/jsonscan"
)

// logic is a Player that takes and returns the server's rows.
type logic struct {
	player  *Player
	binding *binding.Binding // nil if the server has the same kinds
	state   State
	rows    []Row
}

func (l *logic) open(def *game.Def, setup game.Setup, kinds []game.Kind, description jsonscan.Value) (err error) {
	defer catch(&err)
	setup.Seed, setup.Round = 1, 1
	l.player, err = New(*def, setup)
	if err != nil || binding.Same(def.Kinds, kinds) {
		return err
	}
	l.binding, err = binding.New(l.player.match, def.Kinds, kinds, description)
	if err != nil {
		return errors.New("the game's logic was built for another version of the server: " + err.Error())
	}
	l.binding.Prepare(l.player.match)
	l.player.binding = l.binding
	return nil
}

// input translates input for the server.
func (l *logic) input(in game.Input) game.Input {
	if l.binding == nil {
		return in
	}
	return l.binding.Input(in)
}

// play is Player.TryPlay from a world. Each row has its kind, and those that are only interpolated are left out.
func (l *logic) play(w *world, to uint32, now game.Input) ([]Row, error) {
	s := &l.state
	if !s.Unchanged {
		s.Tick, s.Clock, s.Texts, s.WithOthers = w.Tick, w.clock, w.text, true
		if l.binding == nil {
			s.Rows, s.Revisions = w.Rows, w.Revisions
		} else {
			l.binding.ToLocal(&s.Sight, &w.Sight)
		}
	}
	all, err := l.player.TryPlay(s, to, now)
	s.Unchanged = true
	rows := all[:0]
	for _, r := range all {
		if r.Is == nil && r.Next == nil {
			had := leading(s.Rows[binding.Search(s.Rows, r.ID):], r.ID)
			if len(had) == 0 {
				continue
			}
			r.Kind = had[0].Kind
		}
		if len(r.Is) != len(r.Next) && r.Next != nil { // the id may have passed to another kind
			r.Is = nil
		}
		if r.Lag[0] < 1 || r.Lag[1] < 1 {
			rows = append(rows, r)
		}
	}
	if l.binding != nil {
		rows = l.toServer(rows, w)
	}
	return rows, err
}

func (l *logic) toServer(local []Row, w *world) []Row {
	var none Row
	find := func(id uint32) *Row {
		i := firstIndex(len(local), func(i int) bool { return local[i].ID >= id })
		if i < len(local) && local[i].ID == id {
			return &local[i]
		}
		return &none
	}
	rows := l.rows[:0]
	for _, r := range local {
		l.binding.ServerRows(r.ID, r.Kind, func(id uint32, kind uint8) {
			r.ID, r.Kind = id, kind
			r.Is = l.binding.ToServer(id, kind, func(id uint32) []int32 { return find(id).Is })
			r.Next = l.binding.ToServer(id, kind, func(id uint32) []int32 { return find(id).Next })
			if r.Is != nil || r.Next != nil || binding.Find(w.Rows, id, kind) != nil {
				rows = append(rows, r)
			}
		})
	}
	heapsort.Sort(len(rows), func(i, j int) bool { return rows[i].ID < rows[j].ID },
		func(i, j int) { rows[i], rows[j] = rows[j], rows[i] })
	l.rows = rows
	return rows
}

// firstIndex is sort.Search, without that package.
func firstIndex(n int, reached func(int) bool) int {
	low := 0
	for low < n {
		if middle := (low + n) / 2; reached(middle) {
			n = middle
		} else {
			low = middle + 1
		}
	}
	return low
}

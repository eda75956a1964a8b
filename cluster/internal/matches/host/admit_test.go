package host

import (
	"strings"
	"testing"

	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/game/loop"
)

func TestRefusal(t *testing.T) {
	list := func(players string) (all []Reservation) {
		for player := range strings.FieldsSeq(players) {
			all = append(all, Reservation{Player: player})
		}
		return all
	}
	for name, c := range map[string]struct {
		change          func(*loop.Info)
		moved           bool
		pending, wanted string
		want            error
	}{
		"free seats":              {wanted: "a b"},
		"too few for a party":     {wanted: "a b c", want: vocab.ErrMatchFull},
		"reserved for others":     {pending: "x y", wanted: "a", want: vocab.ErrMatchFull},
		"reserved for the player": {pending: "a x", wanted: "a"},
		"a reserved seat is taken": {
			change: func(i *loop.Info) { i.Taken = 3 }, pending: "a", wanted: "a", want: vocab.ErrMatchFull,
		},
		"seated in a full and locked match": {
			change: func(i *loop.Info) { i.Taken, i.Locked = 3, true }, pending: "x", wanted: "seated",
		},
		"locked":             {change: func(i *loop.Info) { i.Locked = true }, wanted: "a", want: vocab.ErrLocked},
		"kicked before full": {pending: "x y", wanted: "a kicked", want: vocab.ErrRemoved},
		"over":               {change: func(i *loop.Info) { i.Outcome = loop.OverEmpty }, wanted: "seated", want: vocab.ErrOver},
		"moved before over": {
			change: func(i *loop.Info) { i.Outcome = loop.OverMoved }, moved: true, wanted: "a", want: vocab.ErrMoved,
		},
	} {
		i := &loop.Info{Seats: 3, Taken: 1, Present: []string{"seated"}, Removed: []string{"kicked"}}
		if c.change != nil {
			c.change(i)
		}
		if got := refusal(i, c.moved, list(c.pending), list(c.wanted)); got != c.want {
			t.Errorf("%s: %v, want %v", name, got, c.want)
		}
	}
}

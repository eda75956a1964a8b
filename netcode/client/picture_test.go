package client

import (
	"testing"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/schema"
)

// namedView has one row, whose text has a number that differs from node to node.
type namedView struct {
	game.View
	tick   uint32
	number int32
}

func (v namedView) Tick() uint32 { return v.tick }

func (v namedView) Each(_ uint8, f func(uint32, []int32)) { f(1, []int32{int32(v.tick), v.number}) }

func (v namedView) Text(number int32) string {
	if number == v.number {
		return "Ann"
	}
	return "somebody else"
}

func TestPictureAcrossFailoverAndEnd(t *testing.T) {
	w := &schema.Welcome{Match: "m", Hz: 10, Every: 1, Kinds: []schema.Kind{{Name: "ship", Fields: []schema.Field{
		{Name: "x", Bits: 16, Linear: true}, {Name: "name", Bits: 32, Text: true},
	}}}}
	var p picture
	check := func(when string, now time.Duration) Row {
		t.Helper()
		p.pass(now)
		rows := p.rows(nil, "ship")
		if len(rows) != 1 || rows[0].Text("name") != "Ann" || rows[0].Text("x") != "" {
			t.Fatalf("%s: rows %+v", when, rows)
		}
		return rows[0]
	}
	p.start(w)
	for tick := uint32(1); tick <= 20; tick++ {
		now := time.Duration(tick) * 100 * time.Millisecond
		if tick == 10 {
			p.start(w)
			check("between the welcome and the first frame", now)
		}
		p.push(copyState(namedView{tick: tick, number: 1 + int32(tick/10)}, w.Kinds), now)
		check("while playing", now)
	}
	p.frozen = true
	for _, now := range []time.Duration{2 * time.Second, time.Minute} {
		if x := check("after the end", now).Get("x"); x != 20 {
			t.Errorf("x is %v at %v, want the final 20", x, now)
		}
	}
}

package client

import (
	"slices"
	"testing"
	"time"

	"github.com/overtime-server/overtime/bots/relay"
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

// lossyScreen plays two minutes at 30 Hz over a lossy link. It returns how often the picture went back in time, and the
// sorted times from the screen to the tick of the input, in ms.
func lossyScreen(rtt time.Duration, loss float64) (back int, lags []float64) {
	line := relay.NewLine(relay.Profile{RTT: rtt, Jitter: 4 * time.Millisecond, Loss: loss}, 3, false)
	var p picture
	var c clock
	p.start(&schema.Welcome{Hz: 30, Every: 1})
	c.start(30, 0, 0)
	c.pong(rtt, rtt, rtt.Seconds()*15, 0)
	tick, due := uint32(1), line.Send(time.Second/30, 100)
	for now := time.Second; now < 2*time.Minute; now += time.Second / 60 {
		for ; due <= now; due = line.Send(time.Duration(tick)*time.Second/30, 100) {
			c.frame(due, tick)
			p.push(state{tick: tick}, due)
			tick++
		}
		before := p.at
		if p.pass(now); p.at < before {
			back++
		}
		c.lead.screen = c.lead.of(p.delay)
		lags = append(lags, (c.inputTick(now)-p.at)*1000/30)
	}
	slices.Sort(lags)
	return back, lags
}

func TestPictureNeverGoesBackUnderLoss(t *testing.T) {
	for _, loss := range []float64{0.01, 0.02, 0.05} {
		if back, _ := lossyScreen(200*time.Millisecond, loss); back != 0 {
			t.Errorf("%v loss: back in time %d times", loss, back)
		}
	}
}

func TestLagStaysWithinRewindUnderLoss(t *testing.T) {
	if _, lags := lossyScreen(100*time.Millisecond, 0.02); at(lags, 0.75) > game.MaxRewind+5 || at(lags, 0.75) < 250 {
		t.Errorf("%.0f ms from the screen to the tick of the input", at(lags, 0.75))
	}
}

func TestMomentBetweenFramesThatWereLeftOut(t *testing.T) {
	p := picture{every: 2, states: []state{{tick: 12}, {tick: 20}}, at: 17}
	if tick, frac := p.seen(); tick != 16 || frac != 128 {
		t.Errorf("tick %d and %d/256, want 16 and a half", tick, frac)
	}
}

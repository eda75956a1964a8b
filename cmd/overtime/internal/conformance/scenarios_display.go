package conformance

import (
	"fmt"
	"slices"
	"time"

	"github.com/overtime-server/overtime/game"
)

// displayScenarios check optional features: what a client offers a game on top of the protocol.
var displayScenarios = []Scenario{
	{Name: "interpolation", About: "moves rows smoothly between frames (optional)", run: interpolation, timed: true},
	{Name: "prediction", About: "shows the player's row ahead of the server (optional)", run: prediction, timed: true},
	{Name: "row-events", About: "reports each row as added and removed once (optional)", run: rowEvents},
}

// drawn is the default row's x on screen, with the newest tick that the client had then.
type drawn struct {
	x    float64
	tick uint32
}

// watchRunner lets the client settle, and returns what it draws in the next two seconds.
func watchRunner(d *driver) (list []drawn) {
	d.await("draw", 0, "nothing was drawn") // a driver may still be loading its prediction
	d.awaitFrames(scriptHz, "state frames stopped")
	var first int
	d.t.locked(func() { first = len(d.all) })
	d.awaitFrames(2*scriptHz, "state frames stopped")
	d.t.locked(func() {
		var tick uint32
		for _, e := range d.all[first:] {
			if e.Event == "frame" {
				tick = e.Tick
			} else if rows := e.rows("runner"); e.Event == "draw" && len(rows) == 1 && tick != 0 {
				list = append(list, drawn{rows[0].number(1), tick})
			}
		}
	})
	if len(list) < scriptHz {
		d.t.fail("the row was drawn %d times in two seconds, want about 120", len(list))
	}
	return list
}

// share returns the fraction of a list for which f is true.
func share(list []drawn, f func(i int, d drawn) bool) float64 {
	n := 0
	for i, d := range list {
		if f(i, d) {
			n++
		}
	}
	return float64(n) / float64(len(list))
}

func interpolation(t *trial) {
	d, p := t.script().play("interpolation")
	checkInterpolated(d)
	p.jump(d, earlier)
	checkInterpolated(d)
}

// earlier is how far a restore takes the match back: nearly to its start.
const earlier = -30 * time.Second

func checkInterpolated(d *driver) {
	t, list := d.t, watchRunner(d)
	step := float64(runnerX(1))
	if share(list, func(_ int, d drawn) bool { return d.x != step*float64(int(d.x/step)) }) < 0.5 {
		t.fail("a moving row is drawn only at the positions of state frames")
	}
	if share(list, func(i int, d drawn) bool { return i > 0 && d.x < list[i-1].x }) > 0.02 {
		t.fail("a row that moves steadily forward is drawn moving back")
	}
	behind := func(_ int, d drawn) bool { lag := float64(d.tick) - d.x/step; return lag > 0 && lag < 12 }
	if share(list, behind) < 0.7 {
		t.fail("a moving row is not drawn a few ticks behind the newest state")
	}
}

// prediction has the server move the row as the driver's step function does with the driver's controls.
func prediction(t *trial) {
	step := int32(wantAxes[0]) * runnerSpeed / 32767
	s := t.script()
	s.populate = func(r *game.Rows, tick uint32) {
		r.Add(game.All, runnerID, kindRunner, scriptPlayer, int32(tick)*step, 500)
	}
	d, p := s.play("prediction")
	ahead := func(_ int, d drawn) bool { lead := d.x/float64(step) - float64(d.tick); return lead > 0.5 && lead < 12 }
	if share(watchRunner(d), ahead) < 0.7 {
		t.fail("the player's own row is not drawn a few ticks ahead of the newest state")
	}
	p.jump(d, earlier)
	if share(watchRunner(d), ahead) < 0.7 {
		t.fail("after the match has gone back, the player's own row is not drawn a few ticks ahead of it")
	}
}

func rowEvents(t *trial) {
	s := t.script()
	show := func(xs map[uint32]int32) {
		t.locked(func() {
			s.populate = func(r *game.Rows, _ uint32) {
				for id, x := range xs {
					r.Add(game.All, id, kindRunner, 0, x, 0)
				}
			}
		})
	}
	show(map[uint32]int32{1: 5})
	d, p := s.play("row-events")
	d.await("added", 0, "a row was not reported as added")
	show(map[uint32]int32{1: 6, 2: 0})
	d.await("added", 1, "a new row was not reported as added")
	d.await("changed", 0, "a changed row was not reported")

	p.cut()
	p = s.home.accept("the client did not reconnect after its connection broke")
	t.locked(func() { s.epoch++ })
	show(map[uint32]int32{1: 6, 3: 0})
	playAgain(d, p, "a failover")
	d.await("removed", 0, "a row that disappeared during a failover was not reported as removed")
	d.awaitFrames(10, "state frames stopped")
	t.locked(func() {
		var got []string
		for _, e := range d.all {
			if e.Event == "added" || e.Event == "changed" || e.Event == "removed" {
				got = append(got, fmt.Sprint(e.ID, " ", e.Event))
			}
		}
		slices.Sort(got)
		if want := []string{"1 added", "1 changed", "2 added", "2 removed", "3 added"}; !slices.Equal(got, want) {
			t.fail("across a failover the row events are %q, want %q", got, want)
		}
	})
}

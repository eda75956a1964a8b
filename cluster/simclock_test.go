package cluster

import (
	"context"
	"database/sql"
	"os"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/matchfile"
	"github.com/overtime-server/overtime/cluster/internal/peers"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/structs"
)

// wantTime checks that the clock of a match is some time ahead of the true one.
func (w *farmWorld) wantTime(match string, ahead time.Duration) {
	w.t.Helper()
	if off := time.Until(time.UnixMilli(int64(w.look(match).Now))) - ahead; off.Abs() > 500*time.Millisecond {
		w.fail("the clock of %s is off by %v", match, off)
	}
}

// wantRipe checks that so many crops have ripened, and how late the last one may have.
func (w *farmWorld) wantRipe(match string, count int, late time.Duration) {
	w.t.Helper()
	got := w.look(match).Late
	if len(got) != count || count > 0 && (got[count-1] < 0 || int64(got[count-1]) > late.Milliseconds()) {
		w.fail("crops were late by %v ms, want %d with at most %v", got, count, late)
	}
}

func TestSimAWrongClockMovesNoMatch(t *testing.T) {
	for _, skew := range []time.Duration{time.Hour, -time.Hour} {
		seeds(t, 1, func(sim *simWorld) {
			w := sim.openFarms(false)
			w.skews[2] = skew
			w.start()
			time.Sleep(2 * time.Second)
			wrong := w.nodes[1]
			for _, n := range w.nodes {
				list, _ := n.problems(context.Background(), "", peers.Nothing{})
				ms := time.Duration(operator{n.Node, n.Node.host}.Counters().Cluster.Gauges["clock_skew_ms"])
				if reported := len(list) == 1 && list[0].Kind == "clock"; reported != (n == wrong) ||
					reported && (ms*time.Millisecond-skew).Abs() > time.Second {
					w.fail("%s has the problems %v, and a skew of %d ms", n.name, list, ms)
				}
			}
			var id string
			for name := "a"; id == "" && len(name) < 20; name += "a" { // one that the wrong node will take over
				match := w.farm(name)
				w.play(w.enterFarm(w.guest(name), name))
				time.Sleep(time.Second)
				w.wantTime(match, 0)
				if rec, _ := wrong.router.Record(match); rec.Standby == wrong.id {
					id = match
				}
			}
			onFarm(w, id, farmPlant, 30*game.Minute)
			onFarm(w, id, farmPlant, 40*game.Second)
			rec, _ := wrong.router.Record(id)
			w.kill(w.byID(rec.Owner))
			w.endure(45 * time.Second) // two nodes are left, which disagree
			if wrong.Node.host.Get(id) == nil || !w.logged("this node's clock differs") {
				w.fail("the wrong node does not have the match, or has not logged its clock")
			}
			w.wantTime(id, 0)
			w.wantRipe(id, 1, 200*time.Millisecond)
		})
	}
}

func TestSimASecondNodeFollowsTheFirst(t *testing.T) {
	seeds(t, 1, func(sim *simWorld) {
		w := sim.openFarms(false)
		w.skews[2] = -time.Hour
		w.grow(1)
		time.Sleep(time.Second)
		second := w.add()
		check := func(when string) {
			if off := time.Until(second.Node.host.Now()); off.Abs() > 100*time.Millisecond {
				w.fail("%s, its time is off by %v", when, off)
			}
		}
		check("at its start")
		time.Sleep(3 * time.Second)
		w.shutDown(0, w.nodes[0])
		w.endure(30 * time.Second)
		check("when it is alone")
	})
}

func TestSimWorldsWakeForTheirDates(t *testing.T) {
	for _, single := range []bool{true, false} {
		seeds(t, 1, func(sim *simWorld) {
			const year = 365 * 24 * time.Hour
			w := sim.openFarms(single)
			w.start()
			id, began := w.farm("a"), time.Now()
			until := func(d time.Duration) { w.endure(time.Until(began.Add(d))) }
			for _, d := range []time.Duration{20 * time.Second, 50 * time.Second, 100 * time.Second, 9 * year} {
				onFarm(w, id, farmPlant, game.Time(d.Milliseconds()))
			}
			w.untilAllSleep()
			until(25 * time.Second)
			w.wantRipe(id, 1, 1500*time.Millisecond)

			w.untilAllSleep()
			w.redeploy(time.Until(began.Add(60 * time.Second)))
			until(70 * time.Second)
			w.wantRipe(id, 2, 13*time.Second)

			w.untilAllSleep()
			next := farmRules()
			next.Def.Version, next.Def.Loads, next.Def.Hz = 2, []uint32{1}, 20
			w.games = []game.Def{next.Game()}
			w.redeploy(5 * time.Second)
			until(105 * time.Second)
			w.wantRipe(id, 3, 1500*time.Millisecond)

			w.untilAllSleep()
			if wake := time.Until(w.wakeOf(id)); wake < 6*year || wake > 9*year { // ticks count only so far
				w.fail("the world wakes in %v", wake)
			}
		})
	}
}

// wakeOf returns the stored deadline of a world that sleeps.
func (w *farmWorld) wakeOf(id string) time.Time {
	if w.single {
		data, _ := os.ReadFile(matchFile(w.alive()[0].cfg.Data, id))
		f, err := matchfile.Decode(data)
		if err != nil {
			w.t.Fatal(err)
		}
		return f.Wake
	}
	var due int64
	db, err := sql.Open("sqlite", w.store)
	if err == nil {
		defer db.Close()
		err = db.QueryRow(`SELECT due FROM overtime_matches WHERE id = $1`, id).Scan(&due)
	}
	if err != nil {
		w.t.Fatal(err)
	}
	return time.UnixMilli(due)
}

func TestSimADeployTurnsTheClockOn(t *testing.T) {
	for _, version := range []uint32{1, 2} { // its author may forget to raise it
		seeds(t, 1, func(sim *simWorld) {
			w := sim.openFarms(false)
			before, after := farmRules(), farmRules()
			before.Def.Clock = false
			if after.Def.Version = version; version > 1 {
				after.Def.Loads = []uint32{1}
			}
			deploy := func(rules structs.Rules[farm]) {
				old := w.alive()
				w.games = []game.Def{rules.Game()}
				for _, n := range old {
					w.grow(1)
					w.shutDown(0, n)
				}
				time.Sleep(3 * time.Second)
			}
			wantFormat := func(id string, want journal.Format) {
				t.Helper()
				w.look(id)
				time.Sleep(time.Second)
				rec, _ := w.alive()[0].router.Record(id)
				n := w.byID(rec.Owner)
				m := n.Node.host.Get(id)
				p, _ := m.Protection()
				if shown := (operator{n.Node, n.Node.host}).Counters().MatchFormat; m.Header().Format != want ||
					shown != int(want) || !p.Protected {
					w.fail("format %d, shown as %d, want %d; %+v", m.Header().Format, shown, want, p)
				}
			}
			w.games = []game.Def{before.Game()}
			w.start()
			asleep, awake := w.farm("a"), w.farm("b")
			ada := w.play(w.enterFarm(w.guest("b"), "b"))
			wantFormat(awake, journal.Format5)
			time.Sleep(6 * time.Second)
			deploy(after)
			for _, id := range []string{asleep, awake} {
				wantFormat(id, journal.Format6)
				w.wantTime(id, 0)
				onFarm(w, id, farmPlant, game.Hour)
			}
			deploy(before)
			for _, id := range []string{asleep, awake} {
				wantFormat(id, journal.Format6)
			}
			if len(ada.ended) > 0 {
				w.fail("the player has lost the match: %v", <-ada.ended)
			}
			w.wantJoined(awake, "b")
		})
	}
}

func TestSimAJumpWakesWorlds(t *testing.T) {
	seeds(t, 1, func(sim *simWorld) {
		w, ahead := sim.openFarms(false), make(chan time.Duration, 1)
		w.more = func(c *Config) { c.net.ahead = ahead }
		ahead <- time.Minute
		w.grow(1)
		id := w.farm("a")
		w.wantTime(id, time.Minute)
		onFarm(w, id, farmPlant, game.Hour)
		onFarm(w, id, farmPlant, game.Hour+30*game.Second)
		w.untilAllSleep()
		ahead <- time.Minute + time.Hour
		if time.Sleep(time.Second); w.awake() != 1 {
			w.fail("the world sleeps on")
		}
		time.Sleep(40 * time.Second)
		w.wantRipe(id, 2, 1500*time.Millisecond)
		w.wantTime(id, time.Minute+time.Hour)
	})
}

package sim

import (
	"cmp"
	"database/sql"
	"os"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/matches/matchfile"
	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/structs"
)

// wantTime checks that the clock of a match is some time ahead of the true one.
func (w *farmWorld) wantTime(match string, ahead time.Duration) {
	w.T.Helper()
	if off := time.Until(time.UnixMilli(int64(w.look(match).Now))) - ahead; off.Abs() > 500*time.Millisecond {
		w.Fail("the clock of %s is off by %v", match, off)
	}
}

// wantRipe checks that so many crops have ripened, and how late the last one may have.
func (w *farmWorld) wantRipe(match string, count int, late time.Duration) {
	w.T.Helper()
	got := w.look(match).Late
	if len(got) != count || count > 0 && (got[count-1] < 0 || int64(got[count-1]) > late.Milliseconds()) {
		w.Fail("crops were late by %v ms, want %d with at most %v", got, count, late)
	}
}

func TestSimAWrongClockMovesNoMatch(t *testing.T) {
	for _, skew := range []time.Duration{time.Hour, -time.Hour} {
		simtest.Seeds(t, 1, func(sim *simtest.World) {
			w := openFarms(sim, false)
			w.skews[2] = skew
			w.start()
			time.Sleep(2 * time.Second)
			wrong := w.Nodes[1]
			for _, n := range w.Nodes {
				list := w.Problems(n)
				ms := time.Duration(n.Operator.Counters().Cluster.Gauges["clock_skew_ms"])
				if reported := len(list) == 1 && list[0].Kind == "clock"; reported != (n == wrong) ||
					reported && (ms*time.Millisecond-skew).Abs() > time.Second {
					w.Fail("%s has the problems %v, and a skew of %d ms", n.Name, list, ms)
				}
			}
			var id string
			for name := "a"; id == "" && len(name) < 20; name += "a" { // one that the wrong node will take over
				match := w.farm(name)
				w.play(w.enterFarm(w.guest(name), name))
				time.Sleep(time.Second)
				w.wantTime(match, 0)
				if rec, _ := wrong.Router.Record(match); rec.Standby == wrong.ID {
					id = match
				}
			}
			onFarm(w, id, farmPlant, 30*game.Minute)
			onFarm(w, id, farmPlant, 40*game.Second)
			rec, _ := wrong.Router.Record(id)
			w.Kill(w.ByID(rec.Owner))
			w.Endure(45 * time.Second) // two nodes are left, which disagree
			if wrong.Host.Get(id) == nil || !w.Log.Has("this node's clock differs") {
				w.Fail("the wrong node does not have the match, or has not logged its clock")
			}
			w.wantTime(id, 0)
			w.wantRipe(id, 1, 200*time.Millisecond)
		})
	}
}

func TestSimASecondNodeFollowsTheFirst(t *testing.T) {
	simtest.Seeds(t, 1, func(sim *simtest.World) {
		w := openFarms(sim, false)
		w.skews[2] = -time.Hour
		w.Grow(1)
		time.Sleep(time.Second)
		second := w.Add()
		check := func(when string) {
			if off := time.Until(second.Host.Now()); off.Abs() > 100*time.Millisecond {
				w.Fail("%s, its time is off by %v", when, off)
			}
		}
		check("at its start")
		time.Sleep(3 * time.Second)
		w.ShutDown(0, w.Nodes[0])
		w.Endure(30 * time.Second)
		check("when it is alone")
	})
}

func TestSimWorldsWakeForTheirDates(t *testing.T) {
	for _, single := range []bool{true, false} {
		simtest.Seeds(t, 1, func(sim *simtest.World) {
			const year = 365 * 24 * time.Hour
			w := openFarms(sim, single)
			w.start()
			id, began := w.farm("a"), time.Now()
			until := func(d time.Duration) { w.Endure(time.Until(began.Add(d))) }
			for _, d := range []time.Duration{20 * time.Second, 50 * time.Second, 100 * time.Second, 9 * year} {
				onFarm(w, id, farmPlant, game.Time(d.Milliseconds()))
			}
			w.UntilAllSleep()
			until(25 * time.Second)
			w.wantRipe(id, 1, 1500*time.Millisecond)

			w.UntilAllSleep()
			w.Redeploy(time.Until(began.Add(60 * time.Second)))
			until(70 * time.Second)
			w.wantRipe(id, 2, 13*time.Second)

			w.UntilAllSleep()
			next := farmRules()
			next.Def.Version, next.Def.Loads, next.Def.Hz = 2, []uint32{1}, 20
			w.Games = []game.Def{next.Game()}
			w.Redeploy(5 * time.Second)
			until(105 * time.Second)
			w.wantRipe(id, 3, 1500*time.Millisecond)

			w.UntilAllSleep()
			if wake := time.Until(w.wakeOf(id)); wake < 6*year || wake > 9*year { // ticks count only so far
				w.Fail("the world wakes in %v", wake)
			}
		})
	}
}

// wakeOf returns the stored deadline of a world that sleeps.
func (w *farmWorld) wakeOf(id string) time.Time {
	if w.Single {
		data, _ := os.ReadFile(simtest.MatchFile(w.Alive()[0].Config.Data, id))
		f, err := matchfile.Decode(data)
		if err != nil {
			w.T.Fatal(err)
		}
		return f.Wake
	}
	var due int64
	db, err := sql.Open("sqlite", w.Store)
	if err == nil {
		defer db.Close()
		err = db.QueryRow(`SELECT due FROM overtime_matches WHERE id = $1`, id).Scan(&due)
	}
	if err != nil {
		w.T.Fatal(err)
	}
	return time.UnixMilli(due)
}

func TestSimADeployTurnsTheClockOn(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	for _, version := range []uint32{1, 2} { // its author may forget to raise it
		simtest.Seeds(t, 1, func(sim *simtest.World) {
			w := openFarms(sim, false)
			before, after := farmRules(), farmRules()
			before.Def.Clock = false
			if after.Def.Version = version; version > 1 {
				after.Def.Loads = []uint32{1}
			}
			deploy := func(rules structs.Rules[farm]) {
				old := w.Alive()
				w.Games = []game.Def{rules.Game()}
				for _, n := range old {
					w.Grow(1)
					w.ShutDown(0, n)
				}
				time.Sleep(3 * time.Second)
			}
			wantFormat := func(id string, want journal.Format) {
				t.Helper()
				w.look(id)
				time.Sleep(time.Second)
				rec, _ := w.Alive()[0].Router.Record(id)
				n := w.ByID(rec.Owner)
				m := n.Host.Get(id)
				p, _ := m.Protection()
				if shown := n.Operator.Counters().MatchFormat; m.Header().Format != want ||
					shown != int(want) || !p.Protected {
					w.Fail("format %d, shown as %d, want %d; %+v", m.Header().Format, shown, want, p)
				}
			}
			w.Games = []game.Def{before.Game()}
			w.start()
			asleep, awake := w.farm("a"), w.farm("b")
			ada := w.play(w.enterFarm(w.guest("b"), "b"))
			wantFormat(awake, cmp.Or(w.Format, journal.Latest()))
			time.Sleep(6 * time.Second)
			deploy(after)
			for _, id := range []string{asleep, awake} {
				wantFormat(id, cmp.Or(w.Format, journal.Latest()))
				w.wantTime(id, 0)
				onFarm(w, id, farmPlant, game.Hour)
			}
			deploy(before)
			for _, id := range []string{asleep, awake} {
				wantFormat(id, cmp.Or(w.Format, journal.Latest()))
			}
			if len(ada.ended) > 0 {
				w.Fail("the player has lost the match: %v", <-ada.ended)
			}
			w.wantJoined(awake, "b")
		})
	}
}

func TestSimAJumpWakesWorlds(t *testing.T) {
	simtest.Seeds(t, 1, func(sim *simtest.World) {
		w, ahead := openFarms(sim, false), make(chan time.Duration, 1)
		w.more = func(c *cluster.Config) { nodetest.Env(c).Ahead = ahead }
		ahead <- time.Minute
		w.Grow(1)
		id := w.farm("a")
		w.wantTime(id, time.Minute)
		onFarm(w, id, farmPlant, game.Hour)
		onFarm(w, id, farmPlant, game.Hour+30*game.Second)
		w.UntilAllSleep()
		ahead <- time.Minute + time.Hour
		if time.Sleep(time.Second); w.Awake() != 1 {
			w.Fail("the world sleeps on")
		}
		time.Sleep(40 * time.Second)
		w.wantRipe(id, 2, 1500*time.Millisecond)
		w.wantTime(id, time.Minute+time.Hour)
	})
}

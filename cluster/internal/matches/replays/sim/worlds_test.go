package sim

import (
	"net/http"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
)

func inRealm(t *testing.T, f func(r *simtest.RealmWorld, w world, m *simtest.Match)) {
	simtest.Run(t, 1, func(sim *simtest.World) {
		r := sim.OpenRealm(false, false)
		r.Format, r.Games[0].Replays, r.Games[0].OpenReplays = journal.Latest(), true, true
		r.Grow(3)
		time.Sleep(5 * time.Second)
		f(r, world{r.DiskWorld}, &simtest.Match{ID: r.Found("north", 1)})
	})
}

func TestSimAnEndThatIsUndoneOpensNothing(t *testing.T) {
	inRealm(t, func(r *simtest.RealmWorld, w world, m *simtest.Match) {
		w.Stay("ga", "realm", "north")
		time.Sleep(15 * time.Second)
		_, answer := w.Ask(w.AnyNode(w.Rand), "ga", "POST", "/v1/replays", map[string]string{"match_id": m.ID})
		r.SetDatabase(func() { r.Outage = true })
		w.Hosts(m)[0].Host.Get(m.ID).Stop(loop.OverFinished)
		time.Sleep(3 * time.Second)
		data := w.Crash(w.Alive()...)
		r.SetDatabase(func() { r.Outage = false })
		w.BootCluster(data...)
		time.Sleep(90 * time.Second)
		w.Stay("gb", "realm", "north")
		time.Sleep(10 * time.Second)
		if x := w.index(pathOf(answer)); x.ids() != "player-1" || !x.Live || len(x.Spans) < 2 {
			w.Fail("the index of the revived world is %+v", x)
		}
	})
}

func TestSimARestoreHidesNoEvidence(t *testing.T) {
	inRealm(t, func(_ *simtest.RealmWorld, w world, m *simtest.Match) {
		time.Sleep(12 * time.Second)
		earlier := w.Operate(http.StatusOK, "GET", "/v1/worlds/"+m.ID+"/export", nil)
		vandal, _ := w.Stay("ga", "realm", "north")
		time.Sleep(20 * time.Second)
		link := w.link(m, 0, "players")
		before := w.index(link).segments()
		vandal.Cancel()
		w.Operate(http.StatusOK, "POST", "/v1/worlds/import?replace=true", earlier)
		w.Stay("gb", "realm", "north")
		time.Sleep(8 * time.Second)
		x, last := w.index(link), len(before)-1
		if after := x.segments(); len(after) < last+3 || after[last] != before[last] {
			w.Fail("the segments were %s, and are %s", before, after)
		}
		w.get(http.StatusOK, link+"/player-1"+before[last])
	})
}

package conformance

import (
	"encoding/json"
	"net"
	"net/http"
	"net/http/httputil"
	"net/url"
	"slices"
	"time"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/schema"
)

// lastingScenarios check what lasting games need of a client: the match's time, and the way back to a seat.
var lastingScenarios = []Scenario{
	{Name: "clock-idle", About: "has the time of a real node, also while it is idle", run: clockIdle, timed: true},
	{Name: "clock", About: "follows the match's clock, and gives it to step functions", run: clock, timed: true},
	{Name: "rejoin", About: "returns to a held seat after a crash, if it is asked to", run: rejoin},
	{Name: "lost", About: "stops if its node is gone and the cluster does not know the match", run: lostMatch},
}

const (
	featureClock  = "clock"
	featureRejoin = "rejoin"
	featureLost   = "lost"

	// scriptDate is far from any device's date, and its lower half has the highest bit set.
	scriptDate game.Time = 600<<32 | 0xfff00000
	// timeTolerance covers the way of a frame and of the driver's line, and the drift that a node allows.
	timeTolerance = 300
)

// watchTime lets time pass, and checks what the client has said about the time meanwhile.
func (d *driver) watchTime(span time.Duration, want func(time.Time) game.Time) {
	t := d.t
	var first int
	t.locked(func() { first = len(d.events["time"]) })
	t.pause(span)
	t.locked(func() {
		all, same := d.events["time"], 0
		for i := max(1, first); i < len(all); i++ {
			got := all[i].Time
			if off := got - want(all[i].at); off < -timeTolerance || off > timeTolerance {
				t.fail("the client's time is %d, which is off by %d ms", got, off)
			}
			if got < all[i-1].Time {
				t.fail("the client's time went back by %d ms", all[i-1].Time-got)
			}
			if got == all[i-1].Time {
				same++
			}
		}
		if n := len(all) - first; n < 10 || same > n/5 {
			t.fail("the client's time stood still in %d of %d reports", same, n)
		}
	})
}

func clock(t *trial) {
	s, def := t.script(), drill()
	def.Clock = true
	s.clock = game.Clock{Tick: firstTick, Time: scriptDate, Hz: scriptHz}
	step := int32(wantAxes[0]) * runnerSpeed / 32767
	s.kinds = loop.Kinds(def)
	s.populate = func(r *game.Rows, tick uint32) {
		r.Add(game.All, runnerID, kindRunner, scriptPlayer, int32(tick)*step, 500)
	}
	want := func(at time.Time) game.Time { return s.clock.Time + game.Time(at.Sub(s.began).Milliseconds()) }
	d, _ := s.play(featureClock)
	d.watchTime(time.Second, want)
	if slices.Contains(d.await("ready", 0, "").Features, "prediction") {
		d.await("step", scriptHz, "the step function is not called")
		t.locked(func() {
			e := d.last("step")
			x, _ := e.Value.(float64)
			if tick := uint32(int32(x) / step); e.Time != s.clock.At(tick) {
				t.fail("the step function of tick %d has the time %d, want %d", tick, e.Time, s.clock.At(tick))
			}
		})
	}
	t.locked(func() { s.clock.Time -= 100 }) // as after a rewind
	d.watchTime(time.Second, want)
	t.locked(func() { s.clock.Time += game.Day })
	d.awaitFrames(10, "state frames stopped")
	d.watchTime(time.Second, want)
}

func clockIdle(t *trial) {
	r := t.single(nodeConfig{Clock: true}, 0)
	d := r.join(task{Feature: featureClock})
	r.order("rest")
	d.watchTime(5*time.Second, func(at time.Time) game.Time { return game.Time(at.UnixMilli()) })
}

func rejoin(t *trial) {
	n := t.startNode(nodeConfig{})
	job := task{Feature: featureRejoin, Server: n.Players, MatchName: "harbor", Guest: t.guest(n)}
	enter := func(games ...string) (*driver, event) {
		job.Rejoin = games
		d := t.start(job)
		d.awaitPlaying("the client did not enter a match")
		return d, d.await("welcome", 0, "")
	}
	d, harbor := enter("drill")
	r := &rig{t: t, nodes: []*node{n}, owner: n, match: harbor.Match}
	r.travel()
	r.awaitArrival(d, 0, "the client did not follow a transfer")
	for _, c := range []struct {
		games []string
		want  string
	}{{[]string{"chess", "drill"}, r.match}, {[]string{"chess"}, harbor.Match}} {
		_ = d.process.Kill()
		var got event
		if d, got = enter(c.games...); got.Match != c.want {
			t.fail("with a seat in %s, rejoining %q leads to %s, want %s", r.match, c.games, got.Match, c.want)
		}
	}
}

// lostMatch gets its place through another address, which answers for the rest of a cluster when the node is gone.
func lostMatch(t *trial) {
	n := t.startNode(nodeConfig{})
	target, err := url.Parse(n.Players)
	t.must(err)
	ln, err := net.Listen("tcp", anyPort)
	t.must(err)
	front := &http.Server{ReadHeaderTimeout: setUpTimeout, Handler: &httputil.ReverseProxy{
		Rewrite:      func(r *httputil.ProxyRequest) { r.SetURL(target) },
		Transport:    &http.Transport{DisableKeepAlives: true},
		ErrorHandler: func(w http.ResponseWriter, _ *http.Request, _ error) { admin.Fail(w, admin.ErrNotFound) },
	}}
	t.cleanup(func() { front.Close() })
	t.background.Go(func() { _ = front.Serve(ln) }) // until it is closed
	d := t.start(task{Feature: featureLost, Server: "http://" + ln.Addr().String()})
	d.awaitPlaying("the client did not enter a match")
	_ = n.Kill()
	d.awaitEnd(int(schema.CloseMatchOver), "its node was gone, and GET /v1/route said not-found")
}

// guest returns the token of a new guest.
func (t *trial) guest(n *node) string {
	client := http.Client{Timeout: setUpTimeout, Transport: &http.Transport{DisableKeepAlives: true}}
	resp, err := client.Post(n.Players+"/v1/guest", "", nil)
	t.must(err)
	defer resp.Body.Close()
	var guest struct{ Token string }
	t.must(json.NewDecoder(resp.Body).Decode(&guest))
	return guest.Token
}

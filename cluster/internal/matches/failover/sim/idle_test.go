package sim

import (
	"context"
	"fmt"
	"os"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/netcode/client"
	"github.com/overtime-server/overtime/netcode/token"
)

// patient is a game that counts in secret, and shows its counters only after a command and when its timer fires.
type patient struct {
	Hidden, Shown patientCounters
	Due           uint32
}

type patientCounters struct {
	Tick, Steps int32
	Held        int32 // ticks in which player 1 pressed a button
	Drops       int32
	Commands    int32
}

const patientTimer = 137 // ticks from the command "timer"

func patientGame(hz, every int, exact bool) game.Def {
	var fields []game.Field
	for _, name := range []string{"tick", "steps", "held", "drops", "commands"} {
		fields = append(fields, game.Field{Name: name, Bits: 24})
	}
	return game.Def{
		Name: "patient", Version: 1, Hz: hz, Every: every, Seats: 4, Exact: exact,
		Kinds: []game.Kind{{Name: "counters", Fields: fields}},
		New:   func(game.Setup) (game.Match, error) { return &patient{}, nil },
	}
}

func (m *patient) Step(t *game.Tick) {
	h, show := &m.Hidden, t.N == m.Due
	h.Tick, h.Steps = int32(t.N), h.Steps+1
	if in, ok := t.Input(1); ok && in.Buttons != 0 {
		h.Held++
	}
	for _, e := range t.Events {
		switch e.Kind {
		case game.EventDrop:
			h.Drops++
		case game.EventCommand:
			if h.Commands, show = h.Commands+1, true; string(e.Data) == "timer" {
				m.Due = t.N + patientTimer
			}
		}
	}
	if show {
		m.Shown = *h
	}
}

func (m *patient) Rows(r *game.Rows) {
	s := &m.Shown
	r.Add(game.All, 1, 0, s.Tick, s.Steps, s.Held, s.Drops, s.Commands)
}

func (m *patient) Save(b []byte) []byte { return game.SaveJSON(b, m) }
func (m *patient) Load(b []byte) error  { return game.LoadJSON(b, m) }

// waiter is a player whose handler sends the same controls for every frame.
type waiter struct {
	client.Nop
	client *client.Client

	mu      sync.Mutex
	buttons uint16
	stopped bool // sends no controls
	ticks   []uint32
	seen    patientCounters
	seenAt  time.Time
}

func (p *waiter) Frame(c *client.Client, tick uint32) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.ticks = append(p.ticks, tick); c.View().Tick() != tick {
		panic(fmt.Sprintf("frame %d has the view of tick %d", tick, c.View().Tick()))
	}
	c.View().Each(0, func(_ uint32, v []int32) {
		if now := (patientCounters{v[0], v[1], v[2], v[3], v[4]}); now != p.seen {
			p.seen, p.seenAt = now, time.Now()
		}
	})
	if !p.stopped {
		c.Send(game.Input{Buttons: p.buttons})
	}
}

func (p *waiter) set(buttons uint16, stopped bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.buttons, p.stopped = buttons, stopped
}

func (p *waiter) last() (patientCounters, time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.seen, p.seenAt
}

// takeTicks returns the ticks of the frames since the last call.
func (p *waiter) takeTicks() (ticks []uint32) {
	p.mu.Lock()
	defer p.mu.Unlock()
	ticks, p.ticks = p.ticks, nil
	return ticks
}

// quietWorld has one match of the game patient, with a watcher as player 1 and an actor as player 2.
type quietWorld struct {
	*simtest.World
	hz      int
	match   *simtest.Match
	watcher *waiter
	actor   *client.Session
	ctx     context.Context
}

// begin creates the match, and waits until it is quiet.
func (w *quietWorld) begin() (end func()) {
	ctx, cancel := context.WithCancel(context.Background())
	w.ctx, w.match = ctx, w.Create(w.AnyNode(w.Rand), 0)
	w.watcher = w.watch("watcher", func(*client.Config) {})
	time.Sleep(time.Second)
	var err error
	if w.actor, err = client.PlayConfig(ctx, w.config("actor")); err != nil {
		w.T.Fatal(err)
	}
	time.Sleep(4 * time.Second)
	if !w.watcher.client.Stats().Quiet {
		w.Fail("the match is not quiet")
	}
	return cancel
}

func (w *quietWorld) config(id string) client.Config {
	signed, err := w.Keys.SignPlayer(token.Player{Match: w.match.ID, ID: id, Expiry: time.Now().Add(time.Hour)})
	if err != nil {
		w.T.Fatal(err)
	}
	locator := &simtest.Player{World: w.World, Match: w.match, Machine: w.Net.Host("p-" + id), Rand: w.Fork()}
	return client.Config{URL: w.owner().PlayURL(), Token: signed, Dial: locator.Machine.Dial, Locate: locator.Locate}
}

func (w *quietWorld) watch(id string, change func(*client.Config)) *waiter {
	p, cfg := &waiter{}, w.config(id)
	cfg.Handler = p
	change(&cfg)
	var err error
	if p.client, err = client.New(cfg); err != nil {
		w.T.Fatal(err)
	}
	go func() { _ = p.client.Run(w.ctx) }()
	return p
}

func (w *quietWorld) owner() *simtest.Node { return w.Hosts(w.match)[0] }

// command has the actor send a command, and returns what the watcher sees of it and how long that took.
func (w *quietWorld) command(text string) (patientCounters, time.Duration) {
	w.T.Helper()
	before, _ := w.watcher.last()
	start := time.Now()
	if err := w.actor.Command([]byte(text)); err != nil {
		w.T.Fatal(err)
	}
	applied := func() bool { now, _ := w.watcher.last(); return now.Commands > before.Commands }
	if !w.Eventually(15*time.Second, applied) {
		w.T.Fatalf("%s: the command had no effect", w.Clock())
	}
	now, at := w.watcher.last()
	return now, at.Sub(start)
}

func (w *quietWorld) ticksOf(d time.Duration) int32 {
	return int32(d * time.Duration(w.hz) / time.Second)
}

// heartbeat returns the time between two frames of the quiet match.
func (w *quietWorld) heartbeat() time.Duration {
	if w.hz > 10 {
		return 400 * time.Millisecond
	}
	return loop.MaxQuiet
}

// wantOnTime checks that the game was stepped for every tick of the time between two commands.
func (w *quietWorld) wantOnTime(before, after patientCounters, passed time.Duration) {
	ticks := after.Tick - before.Tick
	if after.Steps-before.Steps != ticks || ticks < w.ticksOf(passed-time.Second) ||
		ticks > w.ticksOf(passed+200*time.Millisecond) {
		w.Fail("%d steps and %d ticks in %v", after.Steps-before.Steps, ticks, passed)
	}
	if after.Drops != 0 || after.Commands != before.Commands+1 {
		w.Fail("after %+v: %+v", before, after)
	}
}

// changes counts how often a number changes within a time.
func changes(within time.Duration, read func() int64) (count int) {
	const step = 100 * time.Millisecond
	for last := read(); within > 0; within -= step {
		time.Sleep(step)
		if now := read(); now != last {
			last, count = now, count+1
		}
	}
	return count
}

// quietCluster runs f on three nodes, for kinds of games.
func quietCluster(t *testing.T, f func(w *quietWorld)) {
	for i, c := range []struct {
		hz, every int
		exact     bool
	}{{10, 1, true}, {30, 1, false}, {60, 3, true}} {
		t.Run(fmt.Sprintf("%d Hz", c.hz), func(t *testing.T) {
			simtest.Run(t, *simtest.FirstSeed+uint64(i), func(sim *simtest.World) {
				w := &quietWorld{World: sim, hz: c.hz}
				w.Change = func(cfg *cluster.Config) { cfg.Games = []game.Def{patientGame(c.hz, c.every, c.exact)} }
				w.Grow(3)
				defer w.begin()()
				f(w)
			})
		})
	}
}

// A quiet match sends next to nothing, while the game and the players' programs notice no difference.
func TestSimQuietMatch(t *testing.T) {
	quietCluster(t, func(w *quietWorld) {
		const span = 30 * time.Second
		tick, h := time.Second/time.Duration(w.hz), w.owner().Host.Get(w.match.ID)
		every := int32(h.Config().Every)
		w.watcher.set(1, false)
		time.Sleep(time.Second)
		first, _ := w.command("show")
		start, before := time.Now(), w.watcher.client.Stats()
		w.watcher.takeTicks()
		batches := changes(span, func() int64 {
			return int64(w.owner().Operator.Counters().Cluster.Totals["replica_messages"])
		})
		after, ticks := w.watcher.client.Stats(), w.watcher.takeTicks()
		messages := after.MessagesIn - before.MessagesIn
		beats := uint64(span / w.heartbeat())
		if n := after.Frames - before.Frames; n > beats+2 || after.Sent != before.Sent || messages > beats+10 {
			w.Fail("%d frames in %d messages, and %d samples", n, messages, after.Sent-before.Sent)
		}
		if batches < int(beats)-1 || batches > int(beats)+2 {
			w.Fail("the standby was sent ticks %d times", batches)
		}
		if n := int32(len(ticks)); n < w.ticksOf(span)/every-2 || len(slices.Compact(ticks)) != int(n) ||
			!slices.IsSorted(ticks) {
			w.Fail("the handler was called for the ticks %v", ticks)
		}
		second, took := w.command("timer")
		if limit := tick*time.Duration(every+1) + 10*time.Millisecond; took > limit {
			w.Fail("a command took %v, want at most %v", took, limit)
		}
		w.wantOnTime(first, second, time.Since(start))
		if second.Held-first.Held != second.Tick-first.Tick {
			w.Fail("the button was down in %d ticks of %d", second.Held-first.Held, second.Tick-first.Tick)
		}

		_, set := w.watcher.last()
		w.watcher.set(1, true)
		time.Sleep(tick * (patientTimer + 10))
		fired, at := w.watcher.last()
		late := at.Sub(set) - patientTimer*tick
		if fired.Tick != second.Tick+patientTimer || late.Abs() > tick*time.Duration(every) {
			w.Fail("the timer of tick %d fired in tick %d, %v late", second.Tick, fired.Tick, late)
		}
		repeats := int32(max(game.MaxRepeat, game.MaxRepeat*w.hz/game.DefaultHz))
		if n := fired.Held - second.Held; n > repeats+4*every+w.ticksOf(20*time.Millisecond) {
			w.Fail("the button was down for %d ticks after the last call of Send", n)
		}
		s := w.watcher.client.Stats()
		if s.Reconnects+s.Keyframes+s.HashMismatches != 1 || s.Applied+s.Merged+s.Late != s.Sent || w.Laggards() != 0 {
			w.Fail("%+v, %d slow standbys", s, w.Laggards())
		}
		if err := w.AllProtected(); err != nil {
			w.Fail("%v", err)
		}
	})
}

// A client that does not know of quiet matches gets a frame before it would ask for one, and all while it sends input.
func TestSimQuietMatchWithOlderClient(t *testing.T) {
	quietCluster(t, func(w *quietWorld) {
		var longest time.Duration
		old := w.watch("old", func(c *client.Config) {
			c.NoQuiet, c.Gap = true, func(d time.Duration) { longest = max(longest, d) }
		})
		count := func() int32 {
			time.Sleep(2 * time.Second)
			old.takeTicks()
			time.Sleep(9 * time.Second)
			return int32(len(old.takeTicks()))
		}
		every := int32(w.owner().Host.Get(w.match.ID).Config().Every)
		if n := count(); n < w.ticksOf(9*time.Second)/every-1 {
			w.Fail("%d frames while it sends input", n)
		}
		old.set(0, true)
		if n := count(); n < 29 || n > 31 {
			w.Fail("%d frames in 9 s", n)
		}
		want, _ := w.command("show")
		time.Sleep(100 * time.Millisecond)
		if got, _ := old.last(); got != want || longest > 320*time.Millisecond || old.client.Stats().Keyframes != 1 {
			w.Fail("it sees %+v, want %+v; longest gap %v; %+v", got, want, longest, old.client.Stats())
		}
	})
}

// Whatever happens to the nodes of a quiet match, it loses neither time nor players.
func TestSimQuietMatchSurvives(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	standby := func(w *quietWorld) *simtest.Node { return w.ByID(w.owner().Failover.Record(w.match.ID).Standby) }
	cutOff := func(w *quietWorld) { // from the other nodes, not from the players
		for _, n := range w.Alive() {
			w.Net.Cut(w.owner().Machine, n.Machine, n != w.owner())
			w.Net.Cut(n.Machine, w.owner().Machine, n != w.owner())
		}
	}
	for name, c := range map[string]struct {
		fault      func(w *quietWorld)
		reconnects uint64
	}{
		"owner killed":   {func(w *quietWorld) { w.Kill(w.owner()) }, 1},
		"owner frozen":   {func(w *quietWorld) { w.Pause(w.owner(), true) }, 1},
		"owner cut off":  {cutOff, 1},
		"owner drained":  {func(w *quietWorld) { w.Stop(w.owner(), 10*time.Second) }, 1},
		"standby killed": {func(w *quietWorld) { w.Kill(standby(w)) }, 0},
		"standby frozen": {func(w *quietWorld) { w.Pause(standby(w), true) }, 0},
	} {
		t.Run(name, func(t *testing.T) {
			quietCluster(t, func(w *quietWorld) {
				first, _ := w.command("show")
				start := time.Now()
				time.Sleep(3*time.Second + time.Duration(w.Rand.Int64N(int64(3*time.Second))))
				c.fault(w)
				time.Sleep(8 * time.Second)
				second, _ := w.command("show")
				w.wantOnTime(first, second, time.Since(start))
				stayed := c.reconnects == 0 // a frozen owner goes on running here, and finds its standby slow
				if s := w.watcher.client.Stats(); s.Reconnects != c.reconnects || stayed && w.Laggards() != 0 {
					w.Fail("%d reconnects, %d slow standbys", s.Reconnects, w.Laggards())
				}
			})
		})
	}
}

// An operator's order is confirmed without waiting for the heartbeat, even if it changes nothing.
func TestSimQuietMatchCommitsOrders(t *testing.T) {
	quietCluster(t, func(w *quietWorld) {
		h := w.owner().Host.Get(w.match.ID)
		for _, order := range []func() error{
			func() error { return h.Admin([]byte("x")) },
			func() error { return h.Kick("nobody", "") },
			func() error { return h.Pause(true) },
		} {
			time.Sleep(time.Second)
			start := time.Now()
			if err := h.Commit(w.ctx, order); err != nil || w.ticksOf(time.Since(start)) > 3 {
				w.Fail("after %v: %v", time.Since(start), err)
			}
		}
	})
}

// A player who acts notices a frozen owner without waiting for the heartbeat.
func TestSimQuietMatchFrozenOwnerIsNoticed(t *testing.T) {
	quietCluster(t, func(w *quietWorld) {
		first, _ := w.command("show")
		time.Sleep(100 * time.Millisecond)
		w.Pause(w.owner(), true)
		if err := w.actor.Command([]byte("show")); err != nil {
			w.T.Fatal(err)
		}
		if !w.Eventually(1200*time.Millisecond, func() bool {
			w.actor.Update()
			rows := w.actor.Rows("counters")
			return len(rows) == 1 && int32(rows[0].Get("commands")) == first.Commands+1
		}) {
			w.Fail("no answer: %+v", w.actor.Status())
		}
	})
}

// fidget is a player whose input changes in every frame, so that they get every frame.
type fidget struct{ client.Nop }

func (fidget) Frame(c *client.Client, tick uint32) { c.Send(game.Input{Buttons: uint16(tick)}) }

// Above 10 Hz, a player who rests is back at most half a second after one who plays, even if the owner freezes just
// after a heartbeat.
func TestSimRestingPlayerNoticesFrozenOwner(t *testing.T) {
	quietCluster(t, func(w *quietWorld) {
		if w.hz <= 10 {
			return
		}
		resting := w.watcher.client
		active := w.watch("active", func(c *client.Config) { c.Handler = fidget{} }).client
		time.Sleep(5 * time.Second)
		if active.Stats().Frames < 95 || !resting.Stats().Quiet {
			w.Fail("active: %+v, resting: %+v", active.Stats(), resting.Stats())
		}
		for frames := resting.Stats().Frames; resting.Stats().Frames == frames; {
			time.Sleep(time.Millisecond)
		}
		w.Pause(w.owner(), true)
		var activeAway, restingAway time.Duration
		for range 5000 {
			time.Sleep(time.Millisecond)
			if active.Stats().Reconnects == 0 {
				activeAway += time.Millisecond
			}
			if resting.Stats().Reconnects == 0 {
				restingAway += time.Millisecond
			}
		}
		w.T.Logf("the active player is back after %v, the resting one after %v", activeAway, restingAway)
		if activeAway > 2*time.Second || restingAway > activeAway+500*time.Millisecond {
			w.Fail("back after %v and %v", activeAway, restingAway)
		}
	})
}

// On a durable node, a quiet match writes in batches, and a crash takes back nothing that players saw.
func TestSimQuietMatchOnDisk(t *testing.T) {
	for _, exact := range []bool{true, false} {
		simtest.Run(t, *simtest.FirstSeed, func(sim *simtest.World) {
			disk := &simtest.DiskWorld{World: sim, Single: true}
			disk.Adjust = func(c *cluster.Config) { c.Games = []game.Def{patientGame(30, 1, exact)} }
			n := disk.Boot("")
			w := &quietWorld{World: sim, hz: 30}
			defer w.begin()()
			writes := changes(30*time.Second, func() int64 {
				synctest.Wait()
				info, err := os.Stat(simtest.MatchFile(n.Config.Data, w.match.ID))
				if err != nil {
					t.Fatal(err)
				}
				return info.Size()
			})
			if beats := int(30 * time.Second / w.heartbeat()); writes < beats-1 || writes > beats+2 {
				w.Fail("%d writes in 30 s", writes)
			}
			first, _ := w.command("show")
			time.Sleep(5 * time.Second)
			disk.Boot(disk.Crash(n)[0])
			second, _ := w.command("show")
			ticks := second.Tick - first.Tick
			if second.Commands != first.Commands+1 || second.Steps-first.Steps != ticks ||
				ticks < w.ticksOf(2*time.Second) {
				w.Fail("before the crash %+v, after it %+v", first, second)
			}
		})
	}
}

// The standby of a quiet match is up to 3 s behind, but nobody has waited for those ticks.
func TestSimQuietFailoverIsRecordedFromTheFailure(t *testing.T) {
	quietCluster(t, func(w *quietWorld) {
		w.command("show")
		time.Sleep(2500 * time.Millisecond)
		failed := time.Now()
		w.Kill(w.owner())
		time.Sleep(5 * time.Second)
		log, err := loop.DecodeDiagnostics(w.owner().Host.Get(w.match.ID).Diagnostics())
		if err != nil {
			w.T.Fatal(err)
		}
		x := log.Incidents[len(log.Incidents)-1]
		if x.Node != w.owner().ID || x.From < failed.UnixMilli()-10 || x.Worst > 500 {
			w.Fail("the owner failed at %d: %+v", failed.UnixMilli(), x)
		}
	})
}

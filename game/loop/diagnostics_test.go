package loop

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/diagnostics"
	"github.com/overtime-server/overtime/game/journal"
)

func diagnosed(c *Config) { c.Node, c.Format = "n1", journal.Latest() }

func logOf(t *testing.T, m *Match) *diagnostics.Log {
	t.Helper()
	log, err := diagnostics.Decode(m.Diagnostics())
	ok(t, err)
	return log
}

// pinging reports a round trip every second.
func pinging(m *Match, l *link, seconds int, trip time.Duration) {
	for range seconds {
		m.RoundTrip(l, trip)
		wait(30)
	}
}

func TestDelaysHaveTheirCause(t *testing.T) {
	const delay = 1200 * time.Millisecond
	type rig struct {
		m             *Match
		slow, stopped atomic.Bool
	}
	for name, x := range map[string]struct {
		happen func(*rig)
		want   diagnostics.Kind
	}{
		"slow step":        {func(r *rig) { r.slow.Store(true) }, diagnostics.SlowTick},
		"frozen in a step": {func(r *rig) { r.stopped.Store(true); r.slow.Store(true) }, diagnostics.LateTick},
		"frozen between steps": {func(r *rig) {
			go r.m.Look(func(uint32, game.Match) { time.Sleep(delay) })
		}, diagnostics.LateTick},
		"slow disk": {func(r *rig) {
			r.m.Limit(r.m.tick.Load())
			time.AfterFunc(delay, func() { r.m.Limit(Solo) })
		}, diagnostics.HeldOutput},
	} {
		t.Run(name, func(t *testing.T) {
			bubble(t, func(t *testing.T) {
				r := &rig{}
				r.m, _, _ = startFollowed(t, 0, func(c *Config) {
					diagnosed(c)
					c.Game = counterDef(func(*counter, *game.Tick) {
						if r.slow.Swap(false) {
							time.Sleep(delay)
						}
					})
					c.Stopped = func(from, to time.Time) (d time.Duration) {
						if r.stopped.Load() {
							d = to.Sub(from)
						}
						return d
					}
				})
				a := enter(t, r.m, "a", who("a"))
				pinging(r.m, a, 3, 30*time.Millisecond)
				x.happen(r)
				wait(40)
				r.m.Stalled(a, delay)
				pinging(r.m, a, 2, delay) // its pong has waited too
				log := logOf(t, r.m)
				got := log.Incidents[1:]
				if len(got) != 1 || got[0].Kind != x.want || got[0].Worst < 1100 || got[0].Worst > 1300 {
					t.Errorf("the match has %+v", got)
				}
				if p := log.Players[0]; len(p.Incidents) != 0 || len(p.Intervals) != 1 || p.Intervals[0].MaxPing != 30 {
					t.Errorf("the player has %+v", p)
				}
			})
		})
	}
}

func TestStallsOfAllPlayersAreAnOutage(t *testing.T) {
	bubble(t, func(t *testing.T) {
		m, _ := startTest(t, diagnosed)
		a, b := enter(t, m, "a", who("a")), enter(t, m, "b", who("b"))
		m.Stalled(a, time.Second)
		wait(300)
		m.Stalled(a, 2*time.Second)
		m.Stalled(b, 2*time.Second)
		wait(60)
		log := logOf(t, m)
		if len(log.Incidents) != 2 || log.Incidents[1].Kind != diagnostics.Outage || log.Find("a").Stalls != 1 ||
			log.Find("b").Stalls != 0 {
			t.Errorf("%+v, %+v, %+v", log, log.Players[0], log.Players[1])
		}
	})
}

func TestDiagnosticsSurviveAFailover(t *testing.T) {
	for _, format := range []journal.Format{journal.Format7, journal.Latest()} {
		bubble(t, func(t *testing.T) {
			m, _, f := startFollowed(t, 0, func(c *Config) { c.Node, c.Format = "n1", format })
			a, b := enter(t, m, "a", who("a")), enter(t, m, "b", who("b"))
			enter(t, m, "deleted", who("deleted"))
			pinging(m, a, 3, 400*time.Millisecond)
			if got := m.Info().Roster[0].PingMS; got != 400 {
				t.Errorf("the roster has a ping of %d ms", got)
			}
			m.OverLimit(a)
			cut(m, a)
			wait(30)
			enter(t, m, "a again", resume(a))
			wait(30)
			ok(t, m.Forget("deleted", ""))
			wait(3)
			f.cut = true
			m.Retire(OverMoved, "")
			<-m.Done()
			if bytes.Contains(f.core.Save(), []byte("deleted")) {
				t.Error("the standby has the deleted player")
			}
			if replicated := f.core.diagnostics.data != ""; replicated != (format == journal.Latest()) {
				t.Errorf("format %d: replicated: %t", format, replicated)
			}

			wait(15)
			next, _ := takeOver(t, m, f, func(c *Config) { c.Node = "n2" })
			wait(15)
			enter(t, next, "b again", resume(b))
			wait(90) // a does not follow
			log := logOf(t, next)
			if x := log.Incidents[len(log.Incidents)-1]; x.Node != "n2" || x.Worst < 950 || x.Worst > 1100 {
				t.Errorf("the failover is %+v", x)
			}
			if !slices.Equal(next.Diagnosed(nil), []string{"a", "b"}) || len(log.Find("b").Incidents) != 0 {
				t.Errorf("the players are %v, and b has %+v", next.Diagnosed(nil), log.Find("b"))
			}
			p := log.Find("a")
			if log.Local != (format == journal.Format7) || !log.Local && (len(p.Incidents) != 1 || p.Reconnects != 1 ||
				p.Intervals[0].Ping != 400 || p.Intervals[len(p.Intervals)-1].Refused != 1) {
				t.Errorf("format %d: local: %t; a has %+v", format, log.Local, p)
			}
		})
	}
}

func TestDiagnosticsInTheState(t *testing.T) {
	for _, large := range []bool{false, true} {
		c := sectionCore(t, journal.Latest(), false)
		c.head.LargeSaves = large
		var before State
		hashes := map[uint64]bool{}
		for _, data := range []string{strings.Repeat("x", 5000), "", "", strings.Repeat("y", 5000), "", "z", "", ""} {
			c.TakeState(&before)
			ok(t, c.Apply(&journal.Record{Tick: c.tick + 1, Diagnostics: data}))
			state := bytes.Clone(c.Save())
			loaded, err := Upgrade(c.def, c.head, state)
			ok(t, err)
			if loaded.diagnostics != c.diagnostics || StateHash(state) != c.Hash() || len(state)-c.hashedAt > 1000 {
				t.Fatalf("tick %d: %d bytes are hashed, or the state differs", c.tick, len(state)-c.hashedAt)
			}
			hashes[c.diagnostics.sum] = true
			loaded.diagnostics, loaded.savedFor = savedDiagnostics{}, 0
			if bare, err := WithoutDiagnostics(c.head, state); err != nil || !bytes.Equal(bare, loaded.Save()) {
				t.Fatalf("tick %d: without diagnostics, the state differs otherwise too (%v)", c.tick, err)
			}
			state[c.hashedAt-1]++
			if err := loaded.Load(state); !errors.Is(err, errState) || StateHash(state) == c.Hash() {
				t.Fatalf("a damaged state: %v", err)
			}
		}
		if len(hashes) != 3 {
			t.Errorf("the state has had %d diagnostics", len(hashes))
		}
	}
}

func heapDef(c *Config) {
	c.Game = game.Def{Name: "heap", Version: 1, New: func(game.Setup) (game.Match, error) { return &heap{}, nil },
		Kinds: []game.Kind{{Name: "stone", Fields: []game.Field{{Name: "size", Bits: 8}}}}}
}

func TestDiagnosticsTakeNoRoomFromTheGame(t *testing.T) {
	for _, format := range []journal.Format{journal.Format7, journal.Latest()} {
		bubble(t, func(t *testing.T) {
			m, s, f := startFollowed(t, 0, func(c *Config) { heapDef(c); c.Node, c.Format = "n1", format })
			a := enter(t, m, "a", who("a"))
			pinging(m, a, 2, 400*time.Millisecond)
			room := journal.MaxState - m.StateSize() + f.core.diagnostics.size()
			tell(t, m, a, fmt.Sprint("hidden ", room-50))
			ok(t, m.Pause(false))
			m.Freeze(m.tick.Load()+1, func(uint32) {}) // which journals the log
			wait(2)
			if size := m.StateSize(); s.over != 0 || size < journal.MaxState-50 || size > journal.MaxState {
				t.Fatalf("format %d: outcome %v with %d bytes", format, s.over, size)
			}
			f.cut = true
			m.Retire(OverMoved, "")
			<-m.Done()

			f.core.Raise(journal.Latest())
			if f.core.head.Format != format {
				t.Error("a full state was raised")
			}
			next, s := takeOver(t, m, f, func(c *Config) { heapDef(c); c.Node = "n2" })
			a = enter(t, next, "a again", resume(a))
			if s.over != 0 || next.StateSize() > journal.MaxState || next.Diagnosed(nil) == nil {
				t.Fatalf("format %d: outcome %v with %d bytes on the next node", format, s.over, next.StateSize())
			}
			tell(t, next, a, fmt.Sprint("hidden ", 50-room))
			pinging(next, a, 6, 400*time.Millisecond)
			stop(next)
			if next.core.diagnostics.data == "" && format == journal.Latest() {
				t.Errorf("format %d: a state that has shrunk lacks the diagnostics", format)
			}
		})
	}
}

func TestSpectatorsNeitherFakeNorHideAnOutage(t *testing.T) {
	bubble(t, func(t *testing.T) {
		m, _ := startTest(t, diagnosed)
		players := []*link{enter(t, m, "a", who("a")), enter(t, m, "b", who("b"))}
		var spectators []*link
		for i := range 8 {
			w := who(fmt.Sprint("s", i))
			w.Who.Spectator = true
			spectators = append(spectators, enter(t, m, w.Who.ID, w))
		}
		stall := func(links ...*link) diagnostics.Cause {
			wait(30 * 70)
			for _, l := range links {
				m.Stalled(l, 3*time.Second)
			}
			wait(40)
			now := time.Now().UnixMilli()
			return logOf(t, m).Explain(now, now).Cause
		}
		got := []diagnostics.Cause{stall(players...), stall(spectators...), stall(players[0])}
		if !slices.Equal(got, []diagnostics.Cause{diagnostics.Node, diagnostics.NoLag, diagnostics.Network}) {
			t.Errorf("stalls of both players, of all spectators and of one player are due to %v", got)
		}
	})
}

func TestDisconnectEndsWithItsSeat(t *testing.T) {
	bubble(t, func(t *testing.T) {
		m, _, f := startFollowed(t, 0, func(c *Config) { diagnosed(c); c.World, c.Empty = true, -1 })
		cut(m, enter(t, m, "a", who("a")))
		wait(30 * 600)
		a := enter(t, m, "a later", who("a"))
		wait(30 * 120)
		m.Stalled(a, 3*time.Second)
		wait(300)
		f.cut = true
		m.Retire(OverMoved, "")
		<-m.Done()
		wait(15)
		next, _ := takeOver(t, m, f, func(c *Config) { c.Node = "n2" })
		wait(3)
		enter(t, next, "a again", resume(a))
		log, now := logOf(t, next), time.Now().UnixMilli()
		p, v := log.Find("a"), log.Explain(now, now)
		if p.Stalls != 1 || p.Reconnects != 0 || v.Cause != diagnostics.Node {
			t.Errorf("%+v: %+v", v, p)
		}
	})
}

func TestHangingUpIsLagOnlyWithAReturn(t *testing.T) {
	bubble(t, func(t *testing.T) {
		m, _ := startTest(t, diagnosed)
		closes, returns := enter(t, m, "closes", who("closes")), enter(t, m, "returns", who("returns"))
		lost := enter(t, m, "lost", who("lost"))
		wait(30)
		m.Look(func(uint32, game.Match) { time.Sleep(220 * time.Millisecond) })
		wait(120)
		for _, l := range []*link{closes, returns} {
			l.closed = true
			m.HangUp(l)
		}
		cut(m, lost)
		wait(29)
		enter(t, m, "returns again", resume(returns))
		for id, want := range map[string]string{
			"closes": "the node ran a tick", "returns": "reconnected after 1.0 s", "lost": "the connection was lost",
		} {
			if v := logOf(t, m).Only(id).Explain(0, time.Now().UnixMilli()); !strings.Contains(v.Text, want) {
				t.Errorf("%s: %+v, want %q", id, v, want)
			}
		}
	})
}

func TestLoneClientCannotFloodTheJournal(t *testing.T) {
	bubble(t, func(t *testing.T) {
		var records atomic.Int32
		var last atomic.Value
		m, _, _ := startFollowed(t, 0, func(c *Config) {
			diagnosed(c)
			c.Observe = func(_ *Core, rec *journal.Record) {
				if rec != nil && rec.Diagnostics != "" {
					records.Add(1)
					last.Store(rec.Diagnostics)
				}
			}
		})
		l := enter(t, m, "a", who("a"))
		began := time.Now()
		for i := range 100 {
			cut(m, l)
			wait(2)
			l = enter(t, m, fmt.Sprint("a", i), resume(l))
		}
		cut(m, l)
		if n, took := records.Load(), time.Since(began); n > 2+int32(took.Seconds()) {
			t.Errorf("the log was journaled %d times in %v", n, took)
		}
		m.FlushDiagnostics()
		wait(1)
		log, err := diagnostics.Decode([]byte(last.Load().(string)))
		if ok(t, err); log.Players[0].Reconnects != 100 || !log.Players[0].Disconnected() {
			t.Errorf("after a flush, the journal has %+v", log.Players[0])
		}
	})
}

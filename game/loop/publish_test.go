package loop

import (
	"fmt"
	"log/slog"
	"reflect"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/calls"
	"github.com/overtime-server/overtime/game/journal"
)

// busyConfig returns a match that saves its players in every tick, and emits an event in every third.
func busyConfig(cost time.Duration) Config {
	def := counterDef(func(_ *counter, t *game.Tick) {
		time.Sleep(cost)
		for _, p := range t.Players {
			t.Save(p.Number, fmt.Append(nil, t.N))
		}
		if t.N%3 == 0 {
			t.Emit("third", []byte("1"))
		}
	})
	def.Saves = true
	return Config{
		ID: "m", Game: def, Hz: 30, Seats: 200, Format: journal.Latest(), Progress: true, Dispatch: func() {},
		Log: slog.New(slog.DiscardHandler),
	}
}

func withLease(id string, lease int) Attach {
	return Attach{Who: journal.Join{ID: id, Lease: uint64(lease)}}
}

// A standby that replays a heavy tick, or a slow disk, releases each tick only after later ones were stepped.
func TestInfoAndFramesFollowALateRelease(t *testing.T) {
	const ms = time.Millisecond
	for _, c := range []struct {
		hz, every   int
		cost, delay time.Duration
	}{
		{30, 1, 20 * ms, 21 * ms}, {30, 1, 32 * ms, 60 * ms}, {30, 1, 50 * ms, 51 * ms}, {5, 1, 150 * ms, 160 * ms},
		{30, 1, 0, 120 * ms}, {60, 3, 0, 240 * ms}, {128, 1, 0, 240 * ms},
	} {
		t.Run(fmt.Sprintf("%d Hz, cost %v, delay %v", c.hz, c.cost, c.delay), func(t *testing.T) {
			bubble(t, func(t *testing.T) {
				cfg, replica, out := busyConfig(c.cost), &tape{}, newLedger(nil)
				cfg.Hz, cfg.Every, cfg.Replica = c.hz, c.every, replica
				m, err := newMatch(cfg, out)
				ok(t, err)
				replica.onTick = func(rec *journal.Record) {
					tick := rec.Tick
					time.AfterFunc(c.delay, func() { m.Release(tick) })
				}
				out.frame = func(f *Frame) {
					if i := m.Info(); !f.Shed && i.Tick+uint32(c.hz) <= f.Tick {
						t.Errorf("frame %d left with the Info of tick %d", f.Tick, i.Tick)
					}
				}
				go m.run()
				time.Sleep(2 * time.Second)
				ok(t, m.Attach("a", withLease("a", 1)))
				time.Sleep(8 * time.Second)
				i := m.Info()
				stop(m)
				if len(i.Playing) != 1 || len(i.Pending.Saves) != 1 || i.Pending.Saves[0].Tick != i.Tick {
					t.Errorf("tick %d has players %v and saves %v", i.Tick, i.Playing, i.Pending.Saves)
				}
				if len(out.sent) < len(out.states)*9/10 {
					t.Errorf("%d of %d frames left", len(out.sent), len(out.states))
				}
			})
		})
	}
}

// Whatever the releases, Info has the players and the outbox of the released tick, and nothing of a later one.
func TestInfoIsThatOfTheReleasedTick(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		cfg := busyConfig(0)
		cfg.Hz, cfg.Replica = 10, &tape{}
		m, err := newMatch(cfg, newLedger(t))
		if err != nil {
			t.Fatal(err)
		}
		truth, released := []*Info{m.describe()}, 0
		for tick := 1; tick <= 60; tick++ {
			n := rapid.IntRange(1, 5).Draw(t, "player")
			switch id := fmt.Sprint(n); rapid.IntRange(0, 15).Draw(t, "act") {
			case 0, 1:
				if m.plan.links[id] == nil {
					_ = m.Attach(id, withLease(id, n))
				}
			case 2:
				_ = m.Leave(id)
			case 3:
				m.Detach(id)
			case 4:
				_ = m.Kick(id, "out")
			case 5:
				_ = m.Spooled(uint32(released))
			case 6:
				if s := m.plan.links[id]; s != nil {
					_ = m.Command(id, s.command+1, fmt.Append(nil, "lock ", tick%2))
				}
			}
			m.step(0, true)
			if m.core.stopped { // it was empty for too long; run would now publish the last Info
				return
			}
			truth = append(truth, m.describe())
			released = max(released, tick-rapid.IntRange(0, 12).Draw(t, "lag"))
			m.Release(uint32(released))
			m.flush()

			got, want := *m.Info(), *truth[released]
			if got.Tick > want.Tick || got.Tick+10 <= want.Tick {
				t.Fatalf("Info of tick %d, released is %d", got.Tick, released)
			}
			own := truth[got.Tick] // these fields do not cause an Info
			want.Tick, want.Scores, want.Pending.Saves = own.Tick, own.Scores, own.Pending.Saves
			want.TickTime, want.TickMost = got.TickTime, got.TickMost
			if !reflect.DeepEqual(got, want) {
				t.Fatalf("released is %d:\n got %+v\nwant %+v", released, got, want)
			}
		}
	})
}

// The node knows of a join, a leave or a kick before the player does, also when Infos are merged.
func TestInfoPrecedesAnswers(t *testing.T) {
	for name, lag := range map[string]int{"no replica": -1, "at once": 0, "late": 2, "overflow": maxHeldInfos + 9} {
		t.Run(name, func(t *testing.T) {
			cfg, out := busyConfig(0), newLedger(nil)
			if lag >= 0 {
				cfg.Replica = &tape{}
			}
			m, err := newMatch(cfg, out)
			ok(t, err)
			out.check = func(a answer) {
				if slices.Contains(m.Info().Present, a.link) != (a.kind == outJoined) {
					t.Errorf("%+v was answered with the Info of tick %d", a, m.Info().Tick)
				}
			}
			const players = 100
			for n := range 3 * players {
				switch id := fmt.Sprint(n % players); {
				case n < players:
					ok(t, m.Attach(id, who(id)))
				case n%2 == 0:
					ok(t, m.Leave(id))
				default:
					ok(t, m.Kick(id, "out"))
				}
				m.Release(uint32(max(0, n+1-lag)))
				m.step(0, true)
				if len(m.infos.held) > maxHeldInfos {
					t.Fatalf("%d Infos wait", len(m.infos.held))
				}
			}
			merged := m.cfg.Stats.InfosMerged.Load()
			if len(out.answers) != 2*players || merged > 0 != (lag > maxHeldInfos) {
				t.Errorf("%d answers, %d Infos merged", len(out.answers), merged)
			}
		})
	}
}

type skippingSink struct{ *ledger }

func (skippingSink) Skip(*Frame) bool { return true }

type deferringTape struct{ tape }

func (*deferringTape) Defer(*journal.Record)     {}
func (*deferringTape) Checkpoint(uint32, []byte) {}

func TestQuietTicksAdvanceOnlyTheClockUntilARefresh(t *testing.T) {
	bubble(t, func(t *testing.T) {
		replica := &deferringTape{}
		def := counterDef(func(c *counter, t *game.Tick) { c.slots = []slot{{player: 1, sum: int32(t.N)}} })
		m, err := newMatch(Config{ID: "m", Game: def, Hz: 30, Replica: replica}, skippingSink{newLedger(nil)})
		ok(t, err)
		ok(t, m.Attach("a", who("a")))
		for range 65 {
			m.step(0, true)
			m.Release(replica.last)
		}
		if i := m.Info(); replica.last >= 30 || i.Tick != 60 || i.Scores[0].Points > int32(replica.last) {
			t.Fatalf("released is %d, Info of tick %d has scores %v", replica.last, i.Tick, i.Scores)
		}

		replica.onTick = func(rec *journal.Record) {
			if len(rec.Events) > 0 {
				t.Errorf("Refresh journaled %v", rec.Events)
			}
		}
		m.Refresh(64)
		m.step(0, true)
		if i := m.Info(); replica.last != 66 || i.Tick != 60 {
			t.Fatalf("before the release: recorded %d, Info of tick %d", replica.last, i.Tick)
		}
		m.Release(66)
		m.step(0, true)
		if i := m.Info(); i.Tick != 66 || i.Scores[0].Points != 66 {
			t.Errorf("Info of tick %d has scores %v", i.Tick, i.Scores)
		}
	})
}

// A new owner that stops before its first release never shows the calls that it has inherited.
func TestLastInfoHasNoPaymentWithoutItsGrant(t *testing.T) {
	cfg := busyConfig(0)
	cfg.Replica = &tape{}
	m, err := newMatch(cfg, newLedger(nil))
	ok(t, err)
	m.step(0, true)
	sendGold(m.core)
	m.core.pending.QueueSave(m.core.facts(), &journal.Join{ID: "a", Lease: 1})
	m.core.pending.QueueSave(m.core.facts(), &journal.Join{ID: "b", Lease: 2})
	m.publishFirst()
	m.abandon()
	if p := m.Info().Pending; len(p.Calls) != 0 || len(p.Saves) != 1 || p.Saves[0].ID != "b" {
		t.Errorf("pending: %+v", p)
	}
}

func TestLastInfoHasTheRefusalsThatNoStepHasSeen(t *testing.T) {
	m, err := newMatch(busyConfig(0), newLedger(nil))
	ok(t, err)
	for range 2 {
		sendGold(m.core)
	}
	answerCall(t, m.core, 1, nil)
	answerCall(t, m.core, 2, storeRefusal(calls.NoPlayer))
	m.finish(OverFinished, "")
	if list := m.Info().Pending.Calls; len(list) != 1 || list[0].Number != 2 || !list[0].Paid {
		t.Errorf("pending: %+v", list)
	}
}

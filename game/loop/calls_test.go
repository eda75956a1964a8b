package loop

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/cause"
	"github.com/overtime-server/overtime/game/journal"
)

// scribe is a game that does what its commands say, and whose state is the list of what it has seen.
type scribe struct{ seen []string }

func scribeDef() game.Def {
	return game.Def{
		Name: "scribe", Version: 1, Exact: true, Pause: 1, Services: []string{"shop", "oracle"},
		Arrivals: []string{"gift"},
		Kinds:    []game.Kind{{Name: "none", Fields: []game.Field{{Name: "x", Bits: 8}}}},
		New: func(s game.Setup) (game.Match, error) {
			m := new(scribe)
			if s.Previous != nil {
				_ = m.Load(s.Previous)
				m.note("round %d", s.Round)
			}
			return m, nil
		},
	}
}

func (m *scribe) note(format string, args ...any) {
	m.seen = append(m.seen, fmt.Sprintf(format, args...))
}
func (m *scribe) Rows(*game.Rows)      {}
func (m *scribe) Save(b []byte) []byte { return append(b, strings.Join(m.seen, "\n")...) }

func (m *scribe) Load(b []byte) error {
	m.seen = strings.FieldsFunc(string(b), func(r rune) bool { return r == '\n' })
	return nil
}

func (m *scribe) Step(t *game.Tick) {
	for _, e := range t.Events {
		if e.Kind == game.EventLeave {
			m.note("left %d", e.Player)
		}
		if e.Kind == game.EventCommand {
			for order := range strings.SplitSeq(string(e.Data), ",") {
				m.obey(t, order)
			}
		}
	}
	for _, a := range t.Answers {
		if string(a.Reply) == "boom" || string(a.Request) == "cursed" {
			panic("boom")
		}
		if string(a.Reply) == "emit" {
			t.Emit("first", nil)
			t.Emit("second", nil)
			continue
		}
		m.note("%s: %s%s", a.Request, a.Reply, kindOf(a.Err))
	}
	for _, r := range t.Transferred {
		m.note("sent %s%v: %s", r.Data, r.Players, kindOf(r.Err))
	}
	for _, a := range t.Arrivals {
		m.note("got %s%v from %s", a.Data, a.Players, a.From.Match)
	}
	for i := range t.Invocations {
		switch in := &t.Invocations[i]; in.Method {
		case "echo":
			m.note("echo")
			in.Reply = in.Argument
		case "refuse":
			in.Err = errors.New("no")
		case "boom":
			panic("boom")
		case "nil":
			in.Err = (*strconv.NumError)(nil) // whose Error panics
		}
	}
}

func (m *scribe) obey(t *game.Tick, order string) {
	var err error
	switch verb, object, _ := strings.Cut(order, " "); verb {
	case "buy":
		err = t.Call(game.Call{Service: "shop", Request: []byte(object), Note: []byte("note")})
	case "ask":
		err = t.Call(game.Call{Service: "oracle", Request: []byte(object), Timeout: 10, ReadOnly: true})
	case "send":
		err = t.Transfer(game.Transfer{Kind: "gift", To: game.Destination{Name: "far"}, Data: []byte(object)})
	case "travel":
		err = t.Transfer(game.Transfer{Kind: "gift", Players: []uint32{1}, Data: []byte(object)})
	case "flood":
		for err == nil {
			err = t.Call(game.Call{Service: "shop"})
		}
	case "emit":
		t.Emit(object, nil)
	case "log":
		for range len(object) {
			t.Log("hello", "seen", &m.seen)
		}
	case "say":
		m.note("%s, intermission %t", object, t.Intermission)
	case "kick":
		t.Kick(2, "bye")
	case "end":
		t.End([]byte("1"))
	case "finish":
		t.Finish([]byte("2"))
	case "boom":
		panic("boom")
	}
	if err != nil {
		m.note("%s: %s", order, kindOf(err))
	}
}

func kindOf(err error) string {
	switch {
	case err == nil:
		return ""
	case errors.Is(err, game.ErrCallRefused):
		return "refused"
	case errors.Is(err, game.ErrCallUnknown):
		return "unknown"
	}
	return "error " + err.Error()
}

// startScribe is startRecorded with one player.
func startScribe(t *testing.T, change func(*Config)) (*Match, *link) {
	t.Helper()
	m := startRecorded(t, change)
	return m, enter(t, m, "a", who("a"))
}

// startRecorded starts a match with an outbox, by default of the scribe. At the end, its recording must replay.
func startRecorded(t *testing.T, change func(*Config)) *Match {
	t.Helper()
	var recording bytes.Buffer
	var def game.Def
	t.Cleanup(func() {
		r, err := journal.NewReader(&recording)
		ok(t, err)
		core, err := NewCore(def, r.Header())
		ok(t, err)
		for e, err := r.Next(); err == nil; e, err = r.Next() {
			if e.Kind == journal.KindRecord {
				ok(t, core.Replay([]journal.Record{*e.Record}))
				ok(t, core.Load(slices.Clone(core.Save())))
			}
		}
	})
	m, _ := startTest(t, func(c *Config) {
		c.Game, c.Dispatch, c.Record, c.Owner = scribeDef(), func() {}, &recording, 1
		if change != nil {
			change(c)
		}
		def = c.Game
	})
	m.Release(Solo)
	return m
}

func wantSeen(t *testing.T, m *Match, want ...string) {
	t.Helper()
	wait(3)
	var seen []string
	ok(t, m.Look(func(_ uint32, w game.Match) { seen = slices.Clone(w.(*scribe).seen) }))
	if !slices.Equal(seen, want) {
		t.Fatalf("the game has seen %q, want %q", seen, want)
	}
}

func TestAnswersReachTheGameOnce(t *testing.T) {
	bubble(t, func(t *testing.T) {
		m, l := startScribe(t, nil)
		tell(t, m, l, "buy a,buy b,buy c,buy d,ask e")
		if got := m.Info().Pending.Calls; len(got) != 5 || got[0].Inherited || string(got[1].Request) != "b" {
			t.Fatalf("pending: %+v", got)
		}
		ok(t, m.Resolve(2, []byte("B"), nil))
		ok(t, m.Resolve(2, []byte("again"), nil))
		ok(t, m.Resolve(9, []byte("never asked"), nil))
		wait(1)
		ok(t, m.Resolve(2, []byte("late"), nil))
		ok(t, m.Resolve(1, nil, errors.New("sold out")))
		ok(t, m.Resolve(3, nil, fmt.Errorf("busy: %w", game.ErrCallRefused)))
		ok(t, m.Resolve(4, make([]byte, game.MaxCallData+1), nil))
		wait(10)
		ok(t, m.Resolve(5, []byte("after its timeout"), nil))
		wantSeen(t, m, "b: B", "a: error sold out", "c: refused", "d: unknown", "e: unknown")
		if left := m.Info().Pending.Calls; len(left) > 0 {
			t.Errorf("still pending: %+v", left)
		}
	})
}

// Answers that have piled up arrive in one tick. That must not cost the game their events.
func TestEventsOfManyAnswersInOneTick(t *testing.T) {
	bubble(t, func(t *testing.T) {
		m, l := startScribe(t, nil)
		tell(t, m, l, "flood")
		for _, call := range m.Info().Pending.Calls {
			ok(t, m.Resolve(call.Number, []byte("emit"), nil))
		}
		wait(3)
		events := m.Info().Pending.Events
		if len(events) != 2*game.MaxPendingCalls || events[len(events)-1].Index != len(events)-1 {
			t.Errorf("%d events of %d answers", len(events), game.MaxPendingCalls)
		}
	})
}

// stalling is a scribe that undoes its Steps while stall is set.
type stalling struct {
	scribe
	stall *atomic.Bool
}

func (m *stalling) Stalled() bool { return m.stall.Load() }

func (m *stalling) Step(t *game.Tick) {
	before := slices.Clone(m.seen)
	if m.scribe.Step(t); m.Stalled() {
		m.seen = before
	}
}

func TestAnswersWaitWhileTheGameIsStalled(t *testing.T) {
	bubble(t, func(t *testing.T) {
		var stall atomic.Bool
		m, _ := startTest(t, func(c *Config) {
			c.Game, c.Dispatch = scribeDef(), func() {}
			c.Game.Exact = false
			c.Game.New = func(game.Setup) (game.Match, error) { return &stalling{stall: &stall}, nil }
		})
		m.Release(Solo)
		l := enter(t, m, "a", who("a"))
		tell(t, m, l, "buy a")
		stall.Store(true)
		ok(t, m.Resolve(1, []byte("A"), nil))
		tell(t, m, l, "buy undone")
		replies, err := m.Invoke("echo", []byte("hi"))
		ok(t, err)
		if r := <-replies; !errors.Is(r.Err, ErrNotInvoked) {
			t.Errorf("an invocation gets %+v", r)
		}
		wait(3)
		stall.Store(false)
		wait(3)
		var seen []string
		ok(t, m.Look(func(_ uint32, w game.Match) { seen = slices.Clone(w.(*stalling).seen) }))
		if pending := m.Info().Pending.Calls; !slices.Equal(seen, []string{"a: A"}) || len(pending) > 0 {
			t.Errorf("the game has seen %q, and %+v is pending", seen, pending)
		}
	})
}

func TestOutboxShowsOnlyReleasedTicks(t *testing.T) {
	bubble(t, func(t *testing.T) {
		m, l := startScribe(t, func(c *Config) { c.Replica = new(tape) })
		m.Hold()
		tell(t, m, l, "buy a,emit x")
		first := m.Tick()
		tell(t, m, l, "buy b,emit y")
		if p := m.Info().Pending; len(p.Calls)+len(p.Events) > 0 {
			t.Fatalf("before the release: %+v", p)
		}
		m.Release(first) // the standby stays behind
		wait(1)
		if p := m.Info().Pending; len(p.Calls) != 1 || len(p.Events) != 1 || p.Events[0].Name != "x" {
			t.Fatalf("after the first release: %+v", p)
		}
		m.Release(Solo)
		ok(t, m.Spooled(first))
		wait(2)
		if p := m.Info().Pending; len(p.Calls) != 2 || len(p.Events) != 1 || p.Events[0].Name != "y" {
			t.Fatalf("after the confirmation: %+v", p)
		}
	})
}

// Two owners that continue the same state give its calls the same keys, and their own calls different ones.
func TestKeysDifferAfterARestore(t *testing.T) {
	bubble(t, func(t *testing.T) {
		m, l := startScribe(t, nil)
		tell(t, m, l, "buy a")
		m.Retire(OverMoved, "moved")
		<-m.Done()
		var calls [2][]Call
		for i := range calls {
			core, err := Upgrade(scribeDef(), m.Header(), m.Core().Save())
			ok(t, err)
			cfg := Config{ID: "m", Game: scribeDef(), Dispatch: func() {}, Owner: uint64(2 + i),
				Log: slog.New(slog.DiscardHandler)}
			next, err := Continue(cfg, core, &sink{t: t, cfg: cfg})
			ok(t, err)
			tell(t, next, enter(t, next, "a", resume(l)), "buy b")
			calls[i] = next.Info().Pending.Calls
			stop(next)
		}
		a, b := calls[0], calls[1]
		if len(a) != 2 || len(b) != 2 || a[0].Owner != b[0].Owner || a[1].Owner == b[1].Owner ||
			a[1].Number != b[1].Number || !a[0].Inherited || a[1].Inherited {
			t.Errorf("calls: %+v", calls)
		}
	})
}

func TestWhichTicksNeedASync(t *testing.T) {
	for order, want := range map[string][2]bool{"buy a": {true, true}, "ask a": {}, "emit a": {false, true}} {
		bubble(t, func(t *testing.T) {
			m, l := startScribe(t, nil)
			tell(t, m, l, order+",finish")
			<-m.Done()
			if got := [2]bool{m.Core().NeedsSync(false), m.Core().NeedsSync(true)}; got != want {
				t.Errorf("%s: %v without and with a webhook for events, want %v", order, got, want)
			}
		})
	}
}

func TestCallsThatAreRefused(t *testing.T) {
	bubble(t, func(t *testing.T) {
		m, l := startScribe(t, nil)
		tell(t, m, l, "flood,ask still possible")
		wantSeen(t, m, "flood: refused")
		if n := len(m.Info().Pending.Calls); n != game.MaxPendingCalls+1 {
			t.Errorf("%d calls are pending", n)
		}
		old, l := startScribe(t, func(c *Config) { c.Format = journal.Format3 })
		tell(t, old, l, "buy a")
		wantSeen(t, old, "buy a: refused")
	})
}

func TestAnswersWaitWhileTheRulesDoNotRun(t *testing.T) {
	bubble(t, func(t *testing.T) {
		m, l := startScribe(t, nil)
		tell(t, m, l, "buy a,end")
		ok(t, m.Resolve(1, []byte("A"), nil))
		wantSeen(t, m)
		wait(30)
		wantSeen(t, m, "a: A")
		tell(t, m, l, "buy b")
		ok(t, m.Pause(true))
		ok(t, m.Resolve(2, []byte("B"), nil))
		wantSeen(t, m, "a: A")
		ok(t, m.Pause(false))
		wantSeen(t, m, "a: A", "b: B")
	})
}

// A panic costs no answer but the one that causes it, and never the match.
func TestPanicsBesideAnswers(t *testing.T) {
	bubble(t, func(t *testing.T) {
		m, l := startScribe(t, nil)
		tell(t, m, l, "buy a,buy b,buy cursed,buy d,buy e")
		ok(t, m.Resolve(5, []byte("E"), nil))
		tell(t, m, l, "buy undone,boom")
		for number, reply := range []string{"A", "boom", "C", "D"} {
			ok(t, m.Resolve(uint32(number+1), []byte(reply), nil))
		}
		wait(10)
		wantSeen(t, m, "e: E", "a: A", "d: D", "b: unknown")
		if i := m.Info(); i.Outcome != 0 || len(i.Pending.Calls) > 0 {
			t.Errorf("outcome %v, pending %+v", i.Outcome, i.Pending.Calls)
		}
	})
}

func TestInvoke(t *testing.T) {
	bubble(t, func(t *testing.T) {
		m, l := startScribe(t, func(c *Config) { c.Replica = new(tape) })
		invoke := func(method string) <-chan Reply {
			replies, err := m.Invoke(method, []byte("hi"))
			ok(t, err)
			return replies
		}
		if r := <-invoke("echo"); string(r.Data) != "hi" || r.Err != nil {
			t.Errorf("echo: %+v", r)
		}
		if r := <-invoke("refuse"); r.Err == nil || r.Err.Error() != "no" {
			t.Errorf("refuse: %+v", r)
		}
		for _, method := range []string{"missing", "boom", "boom", "boom", "nil"} {
			if r := <-invoke(method); !errors.Is(r.Err, ErrNotInvoked) {
				t.Errorf("%s: %+v", method, r)
			}
		}
		tell(t, m, l, "end")
		if r := <-invoke("echo"); !errors.Is(r.Err, ErrNotInvoked) || !strings.Contains(r.Err.Error(), "round") {
			t.Errorf("between rounds: %+v", r)
		}
		wait(40)
		m.Hold()
		held := invoke("echo")
		wait(3)
		if len(held) > 0 {
			t.Fatalf("a reply before its release: %+v", <-held)
		}
		unseen := invoke("echo")
		m.Retire(OverMoved, "moved")
		if a, b := <-held, <-unseen; !errors.Is(a.Err, ErrUnreleased) || !errors.Is(b.Err, ErrOver) {
			t.Errorf("after a move: %+v and %+v", a, b)
		}
	})
}

func TestIntermission(t *testing.T) {
	bubble(t, func(t *testing.T) {
		m, l := startScribe(t, func(c *Config) { c.Game.Intermission, c.Game.Pause = true, 60 })
		other := enter(t, m, "b", who("b"))
		tell(t, m, l, "buy a,end")
		ok(t, m.Resolve(1, []byte("A"), nil))
		wait(1)
		tell(t, m, l, "say hi")
		tell(t, m, l, "end") // the round starts with the next tick, in which a player leaves
		ok(t, m.Leave(other))
		wait(1)
		tell(t, m, l, "say go")
		wantSeen(t, m, "a: A", "hi, intermission true", "left 2", "round 2", "go, intermission false")
		tell(t, m, l, "end")
		tell(t, m, l, "finish")
		<-m.Done()
		if i := m.Info(); i.Outcome != OverFinished || len(i.Results) != 2 || string(i.Result) != "1" {
			t.Errorf("%+v", i)
		}
	})
}

// The state that a round passes on must not list a player who was kicked in the last tick before it.
func TestKickAtTheEndOfAnIntermission(t *testing.T) {
	bubble(t, func(t *testing.T) {
		m, l := startScribe(t, func(c *Config) { c.Game.Intermission, c.Game.Pause = true, 60 })
		enter(t, m, "b", who("b"))
		tell(t, m, l, "end")
		tell(t, m, l, "end") // the round starts with the next tick
		tell(t, m, l, "kick")
		wantSeen(t, m, "left 2", "round 2")
	})
}

func TestLogPrintsOnceWithMatchAndTick(t *testing.T) {
	bubble(t, func(t *testing.T) {
		var out bytes.Buffer
		m, l := startScribe(t, func(c *Config) { c.Log = slog.New(slog.NewTextHandler(&out, nil)) })
		other := enter(t, m, "b", who("b"))
		ok(t, m.Command(other, 1, []byte("boom"))) // so the tick runs several times
		tell(t, m, l, "log x,say later")
		want := fmt.Sprintf("msg=hello match=m game=scribe tick=%d seen=&[]\n", m.Tick())
		wait(30)
		if strings.Count(out.String(), "msg=hello") != 1 || !strings.Contains(out.String(), want) {
			t.Errorf("want %q once in\n%s", want, &out)
		}
		tell(t, m, l, "log "+strings.Repeat("x", 3*cause.MaxLogRate))
		if n := strings.Count(out.String(), "msg=hello"); n != 1+cause.MaxLogRate ||
			!strings.Contains(out.String(), "dropped") {
			t.Errorf("%d lines", n)
		}
	})
}

func TestEmptyMatchWaitsForAnswers(t *testing.T) {
	bubble(t, func(t *testing.T) {
		m, l := startScribe(t, nil)
		tell(t, m, l, "buy a,buy never")
		ok(t, m.Leave(l))
		wait(30 * 50)
		ok(t, m.Resolve(1, []byte("A"), nil))
		wantSeen(t, m, "left 1", "a: A")
		wait(30 * 20)
		if i := m.Info(); i.Outcome != OverEmpty || len(i.Pending.Calls) != 1 {
			t.Errorf("after 70 s: outcome %v, pending %+v", i.Outcome, i.Pending.Calls)
		}
	})
}

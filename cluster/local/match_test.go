package local

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
	"github.com/overtime-server/overtime/schema"
)

type purse struct{ Gold int32 }

type miner struct {
	Number uint32 `show:"player"`
	Purse  purse
}

type mine struct {
	Miners  []miner `show:"all"`
	Dug     int32   // all the gold of this match
	Steps   int32
	Answers []string
}

func (m *mine) purse(player uint32) *purse {
	if i := slices.IndexFunc(m.Miners, func(p miner) bool { return p.Number == player }); i >= 0 {
		return &m.Miners[i].Purse
	}
	return nil
}

var (
	oracle = structs.Service[string, string]{Name: "oracle"}
	gift   = structs.Grant[int32]{Name: "gift"}
	lift   = structs.Transfer[int32]{Name: "lift"}
)

func mineGame(version uint32, loads ...uint32) game.Def {
	command := func(name string, f func(m *mine, t *structs.Tick, player uint32)) structs.Handler[mine] {
		return structs.Command(name, func(m *mine, t *structs.Tick, player uint32, _ struct{}) error {
			f(m, t, player)
			return nil
		})
	}
	return structs.Rules[mine]{
		Def:  game.Def{Name: "mine", Version: version, Loads: loads, Seats: 4, Saves: true},
		Join: func(m *mine, _ *structs.Tick, p game.Player) { m.Miners = append(m.Miners, miner{Number: p.Number}) },
		Step: func(m *mine, _ *structs.Tick) { m.Steps++ },
		Commands: []structs.Handler[mine]{
			command("dig", func(m *mine, _ *structs.Tick, player uint32) {
				m.Dug++
				m.purse(player).Gold++
			}),
			command("ask", func(_ *mine, t *structs.Tick, _ uint32) { oracle.Call(t, "why") }),
			command("reach", func(_ *mine, t *structs.Tick, player uint32) {
				t.AddPoints("gold", t.Player(player).ID, 1)
				t.Tick.Emit("dug", []byte("1"))
				gift.Send(t, "bob", 1)
				lift.Send(t, game.Destination{Game: "mine"}, 1, player)
			}),
			command("finish", func(_ *mine, t *structs.Tick, _ uint32) { t.Finish(nil) }),
		},
		Handlers: []structs.Handler[mine]{
			structs.PlayerSave((*mine).purse),
			structs.GrantOutcome(gift, func(m *mine, _ *structs.Tick, _ string, _ int32, err error) {
				m.Answers = append(m.Answers, fmt.Sprint(err))
			}),
			structs.Outcome(lift, func(m *mine, _ *structs.Tick, _ int32, r game.TransferResult) {
				m.Answers = append(m.Answers, fmt.Sprint(r.Err))
			}),
			structs.Answer(oracle, func(m *mine, _ *structs.Tick, _, reply string, err error) error {
				if err != nil {
					reply = err.Error()
				}
				m.Answers = append(m.Answers, reply)
				return nil
			}),
		},
	}.Game()
}

// device has the storage, and every content that it has ever had.
type device struct {
	t     *testing.T
	serve func(context.Context, string, []byte) ([]byte, error)

	mu      sync.Mutex
	history []map[string][]byte
	log     bytes.Buffer
}

func (d *device) Write(line []byte) (int, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.log.Write(line)
}

func (d *device) logged() string {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.log.String()
}

// reload returns the match of a page that is loaded now, already closed, and who has had a seat in it.
func (d *device) reload() (*Match, []Player) {
	m := (&device{t: d.t, history: []map[string][]byte{d.entries()}}).open(mineGame(1), Options{})
	defer m.Close()
	return m, m.Players()
}

func onDevice(t *testing.T, test func(t *testing.T, d *device)) {
	synctest.Test(t, func(t *testing.T) {
		test(t, &device{t: t, history: []map[string][]byte{{}}})
		time.Sleep(time.Minute) // for the timers of connections
	})
}

func (d *device) entries() map[string][]byte {
	d.mu.Lock()
	defer d.mu.Unlock()
	return maps.Clone(d.history[len(d.history)-1])
}

func (d *device) store(changes map[string][]byte) {
	next := d.entries()
	maps.Copy(next, changes)
	maps.DeleteFunc(next, func(_ string, value []byte) bool { return value == nil })
	d.mu.Lock()
	defer d.mu.Unlock()
	d.history = append(d.history, next)
}

func (d *device) open(def game.Def, o Options) *Match {
	d.t.Helper()
	cfg := Config{
		Game: def, Options: o, Log: slog.New(slog.NewTextHandler(d, nil)), Stored: d.entries(), Store: d.store,
	}
	if d.serve != nil {
		cfg.Services, cfg.Serve = def.Services, d.serve
	}
	m, err := Open(cfg)
	if err != nil {
		d.t.Fatal(err)
	}
	return m
}

// seat is the least of a client.
type seat struct {
	*Socket
	writer   schema.ClientWriter
	commands uint32
	closed   chan string
}

func (d *device) enter(m *Match, name string) *seat {
	d.t.Helper()
	token, err := m.Enter(Player{Name: name}, nil)
	if err != nil {
		d.t.Fatal(err)
	}
	s := &seat{closed: make(chan string, 1)}
	s.Socket = m.Dial(func([]byte) {}, func(_ uint16, reason string) { s.closed <- reason })
	s.send(s.writer.Hello(&schema.Hello{Version: schema.Version, Token: token}))
	return s
}

func (s *seat) send(message []byte) {
	s.Send(bytes.Clone(message))
	time.Sleep(200 * time.Millisecond)
}

func (s *seat) command(names ...string) {
	for _, name := range names {
		s.commands++
		s.send(s.writer.Command(s.commands, []byte(name)))
	}
}

func look(t *testing.T, m *Match) (state mine) {
	t.Helper()
	err := m.match.Look(func(_ uint32, world game.Match) {
		state = *structs.State[mine](world)
		state.Miners = slices.Clone(state.Miners)
	})
	if err != nil {
		t.Fatal(err)
	}
	return state
}

// Whenever the page dies, the match continues with its seats, and a new one with the saves of the same tick.
func TestEveryStoredMomentIsOfOneTick(t *testing.T) {
	onDevice(t, func(t *testing.T, d *device) {
		m := d.open(mineGame(1), Options{})
		ada := d.enter(m, "Ada")
		ada.command("dig", "dig", "dig")
		if look(t, m).Dug != 3 {
			t.Fatalf("state %+v", look(t, m))
		}
		m.Close()
		var seen []int32
		for _, entries := range d.history[1:] {
			reloaded := &device{t: t, history: []map[string][]byte{entries}}
			m := reloaded.open(mineGame(1), Options{})
			state, players := look(t, m), m.Players()
			m.Close()
			reloaded.history = reloaded.history[:1]
			fresh := reloaded.open(mineGame(1), Options{Fresh: true})
			reloaded.enter(fresh, "Ada")
			next := look(t, fresh)
			fresh.Close()
			if m.Continued != (len(players) > 0) || fresh.Continued || len(players) != len(state.Miners) ||
				next.Dug != 0 || next.Miners[0].Purse.Gold != state.Dug {
				t.Errorf("continued with %+v for %v; then a new match with %+v", state, players, next)
			}
			seen = append(seen, state.Dug)
		}
		if seen = slices.Compact(seen); !slices.Equal(seen, []int32{0, 1, 2, 3}) {
			t.Errorf("stored %v, want every command", seen)
		}
	})
}

// A page enters the players of a match that continues, so their list must be neither old nor empty.
func TestReloadFindsWhoHasSeats(t *testing.T) {
	onDevice(t, func(t *testing.T, d *device) {
		expect := func(when string, seats int) {
			t.Helper()
			if m, players := d.reload(); len(players) != seats || m.Continued != (seats > 0) {
				t.Errorf("%s: continued: %v, with %v", when, m.Continued, players)
			}
		}
		def := mineGame(1)
		m := d.open(def, Options{Bots: new(1)})
		time.Sleep(5 * time.Second)
		expect("before anybody has entered", 0)
		m.Close()
		expect("after closing that", 0)
		m = d.open(def, Options{})
		d.enter(m, "Ada")
		for range 3 { // with a save that does not change
			bob := d.enter(m, "Bob")
			expect("after a join", 2)
			bob.send(bob.writer.Leave())
			expect("after a leave", 1)
		}
		m.Close()
	})
}

func TestEarlierVersionTakesMatchBack(t *testing.T) {
	for oldest, continues := range map[uint32]bool{0: true, 2: false} {
		onDevice(t, func(t *testing.T, d *device) {
			later := mineGame(2, 1)
			later.MinRollback = oldest
			m := d.open(later, Options{})
			d.enter(m, "Ada").command("dig")
			m.Close()
			m = d.open(mineGame(1), Options{})
			d.enter(m, "Ada")
			state := look(t, m)
			m.Close()
			if m.Continued != continues || state.Dug == 1 != continues || state.Miners[0].Purse.Gold != 1 {
				t.Errorf("MinRollback %d: continued: %v (%v), with %+v", oldest, m.Continued, m.Unloadable, state)
			}
		})
	}
}

func TestPausesWhileHeldOrAlone(t *testing.T) {
	onDevice(t, func(t *testing.T, d *device) {
		m := d.open(mineGame(1), Options{Bots: new(2)})
		expect := func(when string, runs bool) {
			t.Helper()
			time.Sleep(time.Second)
			before := look(t, m).Steps
			time.Sleep(2 * time.Minute) // longer than a seat is held
			if state := look(t, m); state.Steps > before != runs || len(state.Miners) != 3 {
				t.Errorf("%s: %+v after %d steps", when, state, before)
			}
		}
		time.Sleep(5 * time.Minute)
		ada := d.enter(m, "Ada")
		expect("playing", true)
		m.Hold(true)
		expect("held", false)
		m.Hold(false)
		expect("let go", true)
		ada.Close()
		expect("disconnected", false)
		m.Close()
		m = d.open(mineGame(1), Options{})
		expect("reloaded", false)
		d.enter(m, "Ada")
		expect("back", true)
		if i := m.match.Info(); i.Online != 3 {
			t.Errorf("the roster is %+v", i.Roster)
		}
		m.Close()
	})
}

func TestEndedMatchLeavesOnlySaves(t *testing.T) {
	for name, end := range map[string]func(*seat){
		"finished": func(s *seat) { s.command("finish") },
		"left":     func(s *seat) { s.send(s.writer.Leave()) },
	} {
		onDevice(t, func(t *testing.T, d *device) {
			m := d.open(mineGame(1), Options{Bots: new(1)})
			ada := d.enter(m, "Ada")
			ada.command("dig")
			end(ada)
			time.Sleep(15 * time.Second)
			if _, err := m.Enter(Player{}, nil); err == nil {
				t.Errorf("%s: the match goes on", name)
			}
			m.Close()
			m = d.open(mineGame(1), Options{})
			d.enter(m, "Ada")
			d.enter(m, "Bob")
			if got := look(t, m); m.Continued || got.Miners[0].Purse.Gold != 1 || got.Miners[1].Purse.Gold != 0 {
				t.Errorf("%s: the next match has %+v", name, got)
			}
			m.Close()
		})
	}
}

func TestMatchThatCannotBeLoadedIsKept(t *testing.T) {
	for name, c := range map[string]struct {
		def               game.Def
		damage, continues bool
	}{
		"listed version":   {mineGame(2, 1), false, true},
		"unlisted version": {mineGame(2), false, false},
		"damaged":          {mineGame(1), true, false},
	} {
		onDevice(t, func(t *testing.T, d *device) {
			m := d.open(mineGame(1), Options{})
			d.enter(m, "Ada").command("dig")
			m.Close()
			stored := d.entries()[matchEntry]
			if c.damage {
				stored[len(stored)-1]++
			}
			m = d.open(c.def, Options{})
			d.enter(m, "Ada")
			state := look(t, m)
			m.Close()
			kept := false
			for name, value := range d.entries() {
				kept = kept || strings.HasPrefix(name, keptPrefix) && bytes.Equal(value, stored)
			}
			if m.Continued != c.continues || m.Unloadable == nil != c.continues || kept == c.continues ||
				state.Dug == 1 != c.continues || state.Miners[0].Purse.Gold != 1 {
				t.Errorf("%s: continued: %v (%v), kept: %v, with %+v", name, m.Continued, m.Unloadable, kept, state)
			}
		})
	}
}

func TestSaveThatCannotBeReadIsKept(t *testing.T) {
	for _, entry := range []string{"", "{", `{"version":1,"data":"eyJHb2xkIjoibXVjaCJ9"}`} { // {"Gold":"much"}
		onDevice(t, func(t *testing.T, d *device) {
			d.store(map[string][]byte{savePrefix + "guest-1": []byte(entry)})
			m := d.open(mineGame(1), Options{})
			s := d.enter(m, "")
			time.Sleep(15 * time.Second)
			m.Close()
			reason, now := <-s.closed, d.entries()[savePrefix+"guest-1"]
			if !strings.Contains(reason, "save") || now == nil || string(now) != entry {
				t.Errorf("%q has become %q; the player was told %q", entry, now, reason)
			}
		})
	}
}

func TestCallsAreAnsweredOnceAndAfterReload(t *testing.T) {
	onDevice(t, func(t *testing.T, d *device) {
		d.serve = func(ctx context.Context, _ string, _ []byte) ([]byte, error) {
			<-ctx.Done()
			return nil, errors.New("too late")
		}
		m := d.open(mineGame(1), Options{})
		d.enter(m, "Ada").command("ask")
		m.Close()
		asked := make(chan string, 10)
		d.serve = func(_ context.Context, service string, request []byte) ([]byte, error) {
			asked <- service + " " + strings.TrimSpace(string(request))
			time.Sleep(3 * time.Second)
			return []byte(`"because"`), nil
		}
		m = d.open(mineGame(1), Options{})
		d.enter(m, "Ada")
		time.Sleep(5 * time.Second)
		got := look(t, m).Answers
		if !slices.Equal(got, []string{"because"}) || len(asked) != 1 || <-asked != `oracle "why"` {
			t.Errorf("answers %q, with %d calls left", got, len(asked))
		}
		m.Close()
	})
}

func TestMissingAndMisspeltServicesAreNamed(t *testing.T) {
	onDevice(t, func(t *testing.T, d *device) {
		_, err := Open(Config{Game: mineGame(1), Services: []string{"orakel"}, Log: slog.Default(), Store: d.store})
		if err == nil || !strings.Contains(err.Error(), `no service "orakel"; its services are ["oracle"]`) {
			t.Errorf("a misspelt service: %v", err)
		}
		m := d.open(mineGame(1), Options{})
		d.enter(m, "Ada").command("ask")
		time.Sleep(time.Second)
		answers := look(t, m).Answers
		m.Close()
		const want = "the local match has no service oracle"
		if len(answers) != 1 || !strings.Contains(answers[0], want) || !strings.Contains(d.logged(), want) {
			t.Errorf("the game got %q, and the log has %q", answers, d.logged())
		}
	})
}

func TestGrantsAndTransfersAreRefusedByName(t *testing.T) {
	onDevice(t, func(t *testing.T, d *device) {
		m := d.open(mineGame(1), Options{})
		d.enter(m, "Ada").command("reach", "dig")
		time.Sleep(3 * time.Second)
		state, left := look(t, m), m.match.Info().Pending
		m.Close()
		answers := strings.Join(state.Answers, "\n")
		if len(state.Answers) != 2 || !strings.Contains(answers, "no grants") ||
			!strings.Contains(answers, "no transfers") || state.Dug != 1 || len(left.Calls)+len(left.Events) > 0 {
			t.Errorf("the state is %+v, and %+v is pending", state, left)
		}
	})
}

func TestWrongOptionsChangeNothing(t *testing.T) {
	onDevice(t, func(t *testing.T, d *device) {
		for want, o := range map[string]Options{"bots is -1": {Bots: new(-1)}, "seats is 999": {Seats: 999}} {
			_, err := Open(Config{Game: mineGame(1), Options: o, Log: slog.Default(), Store: d.store})
			if err == nil || !strings.Contains(err.Error(), want) || len(d.history) > 1 {
				t.Errorf("got %v and %d writes, want %q", err, len(d.history)-1, want)
			}
		}
	})
}

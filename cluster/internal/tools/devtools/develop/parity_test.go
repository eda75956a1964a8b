package develop

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	review "github.com/overtime-server/overtime/cluster/internal/storage/rehearsal"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/game/structs"
)

// These tests compare a game under Guard with the same game on a server, for as long as its logic does not fail.

type purse struct{ Gold, Gems int }

type stall[Save any] struct {
	Open     bool `show:"all"`
	Purse    Save
	Receipts structs.Collection[uint32, int]
}

var (
	coin   = structs.Grant[int]{Name: "coin"}
	oracle = structs.Service[int, int]{Name: "oracle"}
)

// market pays a coin to a player in some ticks, and asks a service whose answers it cannot read.
func market[Save any](name string, pay func(*Save)) game.Def {
	type state = stall[Save]
	return structs.Rules[state]{
		Def: game.Def{Name: name, Version: 1, Hz: 2, Saves: true, SaveName: "market"},
		Start: func(_ *state, s game.Setup) error {
			if s.Seed == 0 {
				return errors.New("a question about types must not start a match")
			}
			return nil
		},
		Door: func(*state, game.Visitor) error { return nil },
		Handlers: []structs.Handler[state]{
			structs.PlayerSave(func(s *state, _ uint32) *Save { return &s.Purse }),
			structs.Receive(coin, func(s *state, t *structs.Tick, _ uint32, _ int) error {
				s.Open = true // which is undone
				t.Log("the purse is full")
				return errors.New("no room")
			}),
			structs.Answer(oracle, func(*state, *structs.Tick, int, int, error) error { return errors.New("not now") }),
			structs.Timer(func(s *state, t *structs.Tick, x payment) {
				pay(&s.Purse)
				s.Receipts.Set(t.N, 1)
				coin.SendFrom(t, "ann", x.To, 1)
				coin.Send(t, x.To, 1) // a reward, which waits instead of being refunded
			}),
		},
		Join: func(_ *state, t *structs.Tick, _ game.Player) {
			t.After(1, payment{"bob"})
			t.After(2, payment{"crowded"})
			oracle.Call(t, 1)
		},
	}.Game()
}

type payment struct{ To string }

func payGold(p *purse) { p.Gold-- }

func guard(t *testing.T, def game.Def, o Order) game.Def {
	return Guard(def, o, func(kind, text string) { t.Errorf("the author is told of %s: %s", kind, text) })
}

// tooMany is the refusal of the store for a player who has too many grants.
type tooMany struct{}

func (tooMany) Error() string                { return "too many grants wait" }
func (tooMany) Unwrap() error                { return game.ErrCallRefused }
func (tooMany) RefusalCode() journal.Refusal { return journal.RefusedTooMany }

type nobody struct{}

func (nobody) Joined(loop.Link, loop.Seat)            {}
func (nobody) Refused(loop.Link, loop.Refusal)        {}
func (nobody) Gone(loop.Link, loop.Departure, string) {}
func (nobody) Frame(*loop.Frame)                      {}
func (nobody) Over(loop.Outcome, string)              {}

// transcript plays a match for 70 seconds, in the place of its node and its store, and then ends it. It returns the
// states, calls and lines of the log in their order.
func transcript(t *testing.T, def game.Def) []string {
	var out bytes.Buffer
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	synctest.Test(t, func(t *testing.T) {
		def = def.WithDefaults()
		core, err := loop.NewCore(def, journal.Header{Match: "m", Game: def.Name, Version: def.Version, Seed: 1,
			Hz: def.Hz, Every: 1, Seats: 2, SeatHold: 2, Store: true, Outbox: true, Format: journal.Latest()})
		if err != nil {
			t.Fatal(err)
		}
		cfg := loop.Config{ID: "m", Game: def, Empty: -1, Dispatch: func() {}, Owner: 1,
			Log: slog.New(slog.NewTextHandler(&out, nil))}
		m, err := loop.ContinueManually(cfg, core)
		if err != nil {
			t.Fatal(err)
		}
		must(m.Attach("ann", loop.Attach{Who: journal.Join{ID: "ann", Save: `{"Gold":9}`, Lease: 1}}))
		for range 70 * def.Hz {
			if core.Tick() == 10 {
				_, err := m.Grant(1, 1, game.Grant{To: "ann", Kind: coin.Name, Data: []byte("1")})
				must(err)
			}
			if why := m.Step(); why != "" {
				t.Fatal(why)
			}
			fmt.Fprintf(&out, "tick %d: hash %x, %d wait, %x\n", core.Tick(), core.Hash(), core.Waiting(), core.Save())
			must(m.Stored(core.Tick()))
			must(m.Spooled(core.Tick()))
			for _, call := range core.Calls() {
				fmt.Fprintln(&out, "call", describeCall(call))
				must(m.Resolve(call.Number, []byte(`"no number"`), refusalOf(call)))
			}
		}
		ending, err := loop.Continue(cfg, core, nobody{})
		if err != nil {
			t.Fatal(err)
		}
		synctest.Wait() // for its first tick
		ending.Stop(loop.OverFinished)
		<-ending.Done()
		for _, call := range ending.Info().Pending.Calls {
			fmt.Fprintln(&out, "last call", describeCall(call))
		}
	})
	return strings.Split(out.String(), "\n")
}

func refusalOf(call loop.Call) error {
	if g, _ := call.Grant(); g.To == "crowded" {
		return tooMany{}
	}
	return nil
}

func describeCall(c loop.Call) string {
	g, _ := c.Grant()
	return fmt.Sprintf("%s to %q, paid %v, repeats %q, %q", c.Service, g.To, c.Paid, c.Repeats, c.Request)
}

func TestAMatchRunsAsOnAServer(t *testing.T) {
	wrapped := market("market", payGold)
	create := wrapped.New
	wrapped.Door = nil // which needs the match of package structs
	wrapped.New = func(s game.Setup) (game.Match, error) {
		m, err := create(s)
		return struct{ game.Match }{m}, err
	}
	onRows := definition(func(_ *rules, t *game.Tick) {
		if t.N == 20 {
			t.End([]byte("{}"))
		}
	})
	onRows.Version, onRows.Saves = 1, true
	common := []string{`call overtime.grant to "bob"`, `call overtime.grant to "crowded", paid true`,
		`msg="event waits"`}
	for name, c := range map[string]struct {
		def  game.Def
		want []string // so that the script is known to get there
	}{
		"on structs": {market("market", payGold),
			append([]string{`last call overtime.grant to "crowded", paid true`, `msg="event lost"`}, common...)},
		"in a wrapper of its own": {wrapped, common},
		"on rows":                 {onRows, []string{"tick 20:"}},
	} {
		t.Run(name, func(t *testing.T) {
			server, dev := transcript(t, c.def), transcript(t, guard(t, c.def, order(t, 1)))
			for _, want := range c.want {
				if !slices.ContainsFunc(server, func(line string) bool { return strings.Contains(line, want) }) {
					t.Errorf("a server has no line with %s", want)
				}
			}
			for i := range min(len(server), len(dev)) { // only the last line of each is empty
				if server[i] != dev[i] {
					t.Fatalf("on a server:\n%.300s\nunder guard:\n%.300s", server[i], dev[i])
				}
			}
		})
	}
}

func TestSharedSavesAreComparedAsOnAServer(t *testing.T) {
	town, crypt := market("market", payGold), market("crypt", func(*struct{ Gold int }) {})
	server := review.SharedSaveLosses([]game.Def{town, crypt})
	dev := review.SharedSaveLosses([]game.Def{guard(t, town, order(t, 1)), guard(t, crypt, order(t, 1))})
	if len(server) != 1 || !slices.Equal(server, dev) {
		t.Errorf("a server warns %q, and overtime dev %q", server, dev)
	}
}

func TestCorrectedSavesAreCheckedAsOnAServer(t *testing.T) {
	// This game shows the type of its saves only to a visitor, and has a command that fails without an argument.
	type shop struct {
		Open bool `show:"all"`
	}
	visited := structs.Rules[shop]{
		Def:  game.Def{Name: "shop", Version: 1, Saves: true},
		Door: func(*shop, game.Visitor) error { return nil },
		Join: func(_ *shop, t *structs.Tick, p game.Player) { _, _ = structs.Saved[purse](t, p.Number) },
		Commands: []structs.Handler[shop]{
			structs.Command("buy", func(*shop, *structs.Tick, uint32, []int) error { panic("no item") }),
		},
	}.Game()
	for _, def := range []game.Def{market("market", payGold), visited} {
		o := order(t, 1)
		guarded := guard(t, def, o)
		before, _ := os.ReadDir(o.States)
		for _, save := range []string{`{"Gold":"much"}`, `{"Gold":1,"Pearls":2}`} {
			dev := fmt.Sprint(review.SaveLosses(guarded, []byte(save))) // first, while the game is unvisited
			server := fmt.Sprint(review.SaveLosses(def, []byte(save)))
			if server == "[] <nil>" || server != dev {
				t.Errorf("%s, %s: a server says %s, and overtime dev %s", def.Name, save, server, dev)
			}
		}
		if after, _ := os.ReadDir(o.States); len(after) != len(before) {
			t.Errorf("%s: the check has left files: %v", def.Name, after)
		}
	}
}

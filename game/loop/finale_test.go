package loop

import (
	"bytes"
	"errors"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/structs"
)

// duel scores the gold of its players, which a purchase raises.
type duel struct {
	Purses [4]wallet
	Seated [4]bool
	Played int32 `show:"all"` // runs of anything but answers and leaves
}

func (m *duel) Scores(table []game.Score) []game.Score {
	for player, seated := range m.Seated {
		if seated {
			table = append(table, game.Score{Player: uint32(player), Points: m.Purses[player].Gold})
		}
	}
	return table
}

func duelDef(rounds int) game.Def {
	type tick = structs.Tick
	ending := func(name string, end func(*tick, any)) structs.Handler[duel] {
		return structs.Command(name, func(m *duel, t *tick, _ uint32, _ struct{}) error {
			m.Played++
			end(t, "won")
			return nil
		})
	}
	return structs.Rules[duel]{
		Def:    game.Def{Name: "duel", Version: 1, Exact: true, Saves: true, Seats: 3, Rounds: rounds},
		Result: "",
		Join:   func(m *duel, _ *tick, p game.Player) { m.Seated[p.Number] = true },
		Leave: func(m *duel, _ *tick, player uint32) {
			m.Seated[player] = false
			m.Purses[player].Gold += 100
		},
		Step: func(m *duel, _ *tick) { m.Played++ },
		Commands: []structs.Handler[duel]{
			ending("finish", (*tick).Finish), ending("end", (*tick).End),
			structs.Command("tip", func(_ *duel, t *tick, player uint32, _ struct{}) error {
				till.Call(t, player)
				return nil
			}),
			structs.Command("home", func(_ *duel, t *tick, _ uint32, _ struct{}) error {
				t.Finish("won")
				town := game.Destination{Name: "town"}
				return t.Tick.Transfer(game.Transfer{Kind: "home", Players: []uint32{1, 2}, To: town})
			}),
			structs.Await("buy", till, func(m *duel, _ *tick, player uint32, _ struct{}) (uint32, error) {
				m.Played++
				return player, nil
			}),
		},
		Handlers: []structs.Handler[duel]{
			structs.PlayerSave(func(m *duel, player uint32) *wallet { return &m.Purses[player] }),
			structs.Handle(recipeMethod, func(m *duel, _ *tick, _ recipe) (bool, error) { m.Played++; return true, nil }),
			structs.Answer(till, func(m *duel, t *tick, player uint32, amount int32, _ error) error {
				m.Purses[player].Gold += amount
				t.Finish("overturned")
				return nil
			}),
		},
	}.Game()
}

// duelRig is a match in which "a" has an open purchase. Each player has 10 gold.
type duelRig struct {
	*Match
	t    *testing.T
	a, b *link
	log  bytes.Buffer
}

func inDuel(t *testing.T, rounds int, run func(*duelRig)) { inDuelAt(t, journal.Latest(), rounds, run) }

func inDuelAt(t *testing.T, f journal.Format, rounds int, run func(*duelRig)) {
	bubble(t, func(t *testing.T) {
		d := &duelRig{t: t}
		d.Match = startRecorded(t, func(c *Config) {
			c.Game, c.Progress = duelDef(rounds), true
			c.Format = f
			c.Rounds, c.Log = Rounds(rounds), slog.New(slog.NewTextHandler(&d.log, nil))
		})
		d.a, d.b = d.enter("a"), d.enter("b")
		d.send(d.a, "buy#1")
		run(d)
	})
}

func (d *duelRig) enter(id string) *link {
	a := who(id)
	a.Who.Lease, a.Who.Save = uint64(id[0]), `{"Gold":10}`
	return enter(d.t, d.Match, id, a)
}

func (d *duelRig) send(l *link, command string) { tell(d.t, d.Match, l, command) }

// saves returns those that wait for the store, as "id:save".
func (d *duelRig) saves() (list []string) {
	for _, s := range d.Info().Pending.Saves {
		list = append(list, s.ID+":"+s.Data)
	}
	slices.Sort(list)
	return list
}

func (d *duelRig) played() (n int32) {
	ok(d.t, d.Look(func(_ uint32, w game.Match) { n = structs.State[duel](w).Played }))
	return n
}

func TestPurchaseOutlastsEveryEnd(t *testing.T) {
	for name, c := range map[string]struct {
		rounds  int
		end     func(*duelRig)
		result  string
		outcome Outcome
	}{
		"finish":     {0, func(d *duelRig) { d.send(d.b, "finish") }, `"won"`, OverFinished},
		"last round": {1, func(d *duelRig) { d.send(d.b, "end") }, `"won"`, OverFinished},
		"operator":   {0, func(d *duelRig) { _ = d.Finish([]byte("x")) }, "x", OverFinished},
		"deletion":   {0, func(d *duelRig) { d.Stop(OverFinished) }, "", OverFinished},
		"shutdown":   {0, func(d *duelRig) { d.Stop(OverShutdown) }, "", OverShutdown},
		"in a pause": {0, func(d *duelRig) { _ = d.Pause(true); wait(2); _ = d.Finish([]byte("x")) }, "x", OverFinished},
		"then a shutdown": {0, func(d *duelRig) { d.send(d.b, "finish"); d.Stop(OverShutdown) }, `"won"`,
			OverFinished},
		"then an operator": {0, func(d *duelRig) {
			d.send(d.b, "finish")
			_, _ = d.Pause(true), d.Finish([]byte("x"))
		}, `"won"`, OverFinished},
	} {
		t.Run(name, func(t *testing.T) {
			inDuel(t, c.rounds, func(d *duelRig) {
				t := d.t
				c.end(d)
				wait(3)
				fixed, played := d.Info(), d.played()
				if string(fixed.Result) != c.result || fixed.Outcome != 0 || !fixed.Locked || len(fixed.Scores) != 2 ||
					len(fixed.Pending.Rounds) != min(1, len(c.result)) {
					t.Fatalf("right after the end: %+v", fixed)
				}
				d.send(d.a, "buy")
				reply, _ := d.Invoke("recipe", []byte("{}"))
				ok(t, d.Remove("b", "left"))
				ok(t, d.Leave(d.a))
				wait(20)
				if err := (<-reply).Err; !errors.Is(err, ErrNotInvoked) || d.played() != played {
					t.Errorf("the game has played on: %v", err)
				}
				ok(t, d.Resolve(1, []byte("3"), nil))
				wait(2)
				last := d.Info()
				if last.Outcome != c.outcome || string(last.Result) != c.result || !slices.Equal(last.Scores, fixed.Scores) ||
					len(last.Pending.Rounds) != len(fixed.Pending.Rounds) {
					t.Errorf("at last: %+v", last)
				}
				if got := d.saves(); !slices.Equal(got, []string{`a:{"Gold":13}`, `b:{"Gold":110}`}) {
					t.Errorf("the saves are %v", got)
				}
			})
		})
	}
}

func TestEndBetweenRoundsWritesNoSaveOfANewcomer(t *testing.T) {
	inDuel(t, 0, func(d *duelRig) {
		d.send(d.b, "end")
		d.enter("c")
		ok(d.t, d.Resolve(1, []byte("3"), nil))
		wait(2)
		ok(d.t, d.Finish(nil))
		<-d.Done()
		if got := d.saves(); !slices.Equal(got, []string{`a:{"Gold":13}`}) {
			d.t.Errorf("the saves are %v", got)
		}
	})
}

func TestEndWaitsForABuyerButNotForEver(t *testing.T) {
	for _, c := range []struct {
		format   journal.Format
		answered bool
		want     time.Duration
	}{
		{journal.Latest(), true, 0}, {journal.Latest(), false, 5 * time.Minute},
		{journal.Format11, false, 10 * time.Second},
	} {
		answered, want := c.answered, c.want
		inDuelAt(t, c.format, 0, func(d *duelRig) {
			if answered {
				ok(d.t, d.Resolve(1, []byte("3"), nil))
				d.send(d.b, "nothing") // the answer's handler ends the match
			} else {
				d.send(d.b, "finish")
			}
			began := time.Now()
			<-d.Done()
			lost := strings.Contains(d.log.String(), `event="answer till"`)
			if took := time.Since(began); (took-want).Abs() > time.Second/10 || lost == answered {
				d.t.Errorf("answered %t: it ends after %v, and logs %s", answered, took, &d.log)
			}
		})
	}
}

func TestOnlyBuyersStayForASlowService(t *testing.T) {
	for name, end := range map[string]func(*duelRig){
		"game":     func(d *duelRig) { d.send(d.b, "finish") },
		"operator": func(d *duelRig) { _ = d.Finish([]byte("x")) },
	} {
		inDuel(t, 0, func(d *duelRig) {
			end(d)
			wait(3)
			again := &link{name: "again"}
			ok(d.t, d.Attach(again, who("b")))
			wait(60 * 30)
			i := d.Info()
			if d.a.gone != 0 || d.b.gone != GoneOver || again.refused != RefusedOver || !i.Lingering ||
				!slices.Equal(i.Dismissed, []string{"b"}) || !slices.Equal(i.Playing, []string{"a"}) {
				d.t.Fatalf("%s: gone %v and %v, refused %v, %+v", name, d.a.gone, d.b.gone, again.refused, i)
			}
			ok(d.t, d.Resolve(1, []byte("3"), nil))
			<-d.Done()
			if i := d.Info(); !slices.Equal(d.saves(), []string{`a:{"Gold":13}`}) || len(i.Roster) != 2 {
				d.t.Errorf("%s: the saves are %v, and the players %v", name, d.saves(), i.Roster)
			}
		})
	}
}

func TestPlayersStayForAnAnswerThatIsNoPurchase(t *testing.T) {
	inDuel(t, 0, func(d *duelRig) {
		d.send(d.b, "tip")
		d.send(d.b, "finish")
		wait(9 * 30)
		early := d.b.gone
		wait(2 * 30)
		if early != 0 || d.b.gone != GoneOver || d.a.gone != 0 {
			d.t.Errorf("b is gone: %v, then %v; a: %v", early, d.b.gone, d.a.gone)
		}
	})
}

func TestPlayerWhoTravelsWithABuyerStays(t *testing.T) {
	inDuel(t, 0, func(d *duelRig) {
		d.send(d.b, "home")
		wait(15 * 30)
		if i := d.Info(); !i.Lingering || len(i.Moving) != 2 || d.b.gone != 0 {
			d.t.Errorf("b is gone: %v, in %+v", d.b.gone, i)
		}
	})
}

func TestShutdownDoesNotWaitForASlowService(t *testing.T) {
	inDuel(t, 0, func(d *duelRig) {
		d.send(d.b, "finish")
		wait(30)
		began := time.Now()
		d.Stop(OverShutdown)
		<-d.Done()
		if time.Since(began) > shutdownGrace+time.Second/10 {
			d.t.Errorf("it ends after %v", time.Since(began))
		}
	})
}

func TestMatchOfAQueueIsConcludedBeforeItsBuyerIsServed(t *testing.T) {
	bubble(t, func(t *testing.T) {
		d := &duelRig{t: t}
		d.Match, _ = startTest(t, func(c *Config) {
			c.Game, c.Progress = duelDef(0), true
			c.Lineup, c.Dispatch = game.Lineup{{ID: "a"}, {ID: "b"}}, func() {}
		})
		d.Release(Solo)
		d.a, d.b = d.enter("a"), d.enter("b")
		d.send(d.a, "buy#1")
		d.send(d.b, "finish")
		wait(3)
		early := d.Info()
		wait(70 * 30)
		if i := d.Info(); !early.Concluded || !i.Concluded || i.Outcome != 0 || i.Leaver("b") {
			t.Errorf("concluded at once: %v; later: %+v", early.Concluded, i)
		}
	})
}

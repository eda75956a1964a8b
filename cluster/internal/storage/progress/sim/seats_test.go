package sim

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/structs"
)

// At a table, players begin with 100 coins. Leaving one costs a coin.
type (
	table struct {
		Purses map[uint32]*coins
		Played int32 `show:"all"`
	}
	coins    struct{ Coins int32 }
	interest struct{}
)

var (
	tableTrip = structs.Transfer[int32]{Name: "trip"} // with 30 coins
	tableMint = structs.Service[uint32, int32]{Name: "mint"}
)

// tableGame returns a game that can sleep if it is turn-based. All have one save.
func tableGame(name string, turnBased bool) game.Def {
	type tick = structs.Tick
	rules := structs.Rules[table]{
		Def: game.Def{Name: name, Version: 1, Hz: 10, Seats: 4, SeatHold: 3600, Exact: true, Saves: true,
			SaveName: "table", Worlds: name == "town", Named: func(string) ([]byte, error) { return nil, nil }},
		Start: func(m *table, _ game.Setup) error { m.Purses = map[uint32]*coins{}; return nil },
		Join:  func(m *table, _ *tick, p game.Player) { m.Purses[p.Number] = &coins{100} },
		Leave: func(m *table, _ *tick, player uint32) { m.Purses[player].Coins-- },
		Commands: []structs.Handler[table]{
			structs.Command("give", func(m *table, t *tick, player uint32, amount int32) error {
				for _, p := range t.Players {
					m.Purses[player].Coins -= amount
					m.Purses[p.Number].Coins += amount
				}
				return nil
			}),
			structs.Command("spend", func(m *table, _ *tick, player uint32, amount int32) error {
				m.Purses[player].Coins -= amount
				return nil
			}),
			structs.Command("invest", func(_ *table, t *tick, _ uint32, seconds float64) error {
				t.After(seconds, interest{})
				return nil
			}),
			structs.Command("travel", func(m *table, t *tick, player uint32, to string) error {
				m.Purses[player].Coins -= 30
				tableTrip.Send(t, game.Destination{Game: to, Name: "north"}, 30, player)
				return nil
			}),
			structs.Await("buy", tableMint, func(_ *table, _ *tick, player uint32, _ int32) (uint32, error) {
				return player, nil
			}),
		},
		Handlers: []structs.Handler[table]{
			structs.PlayerSave(func(m *table, player uint32) *coins { return m.Purses[player] }),
			structs.Outcome(tableTrip, func(*table, *tick, int32, game.TransferResult) {}),
			structs.Arrival(tableTrip, func(m *table, _ *tick, amount int32, a game.Arrival) {
				m.Purses[a.Players[0]].Coins += amount
			}),
			structs.Answer(tableMint, func(m *table, _ *tick, player uint32, amount int32, err error) error {
				m.Purses[player].Coins += amount
				return err
			}),
			structs.Timer(func(m *table, t *tick, _ interest) {
				for _, p := range t.Players {
					m.Purses[p.Number].Coins += 1000
				}
			}),
		},
	}
	if !turnBased {
		rules.Step = func(*table, *tick) {}
	}
	return rules.Game()
}

func mint(context.Context, cluster.Call, uint32) (int32, error) {
	time.Sleep(14 * time.Second)
	return 7, nil
}

type tables struct{ *simtest.RealmWorld }

// atTables runs a test on some numbers of nodes. Format 0 is the latest.
func atTables(t *testing.T, format journal.Format, sizes []int, test func(w tables)) {
	for _, size := range sizes {
		t.Run(fmt.Sprint(size, " nodes, format ", format), func(t *testing.T) {
			simtest.Seeds(t, 1, func(sim *simtest.World) {
				w := tables{sim.OpenRealm(size == 1, false)}
				w.Games = []game.Def{tableGame("live", false), tableGame("mail", true), tableGame("town", false),
					tableGame("hall", false)}
				w.Games[3].SaveName = "hall"
				adjust := w.Adjust
				w.Adjust = func(c *cluster.Config) {
					adjust(c)
					c.Durable = size == 1 // so that matches sleep
					c.Services = append(c.Services, cluster.Serve(tableMint, mint))
				}
				w.Format = format
				if size == 1 {
					w.Boot("")
				} else {
					w.Grow(size)
				}
				test(w)
			})
		})
	}
}

var oneAndThree = []int{1, 3}

// tab is a player's client.
type tab struct {
	*simtest.Player
	*simtest.Visitor
	match string
	ended error // once Done is closed
}

func (w tables) connect(id string, place cluster.Place) *tab {
	x := &tab{Visitor: new(simtest.Visitor), match: place.Match}
	x.Player = w.Spawn(id, func(ctx context.Context, p *simtest.Player) {
		x.ended = w.PlayAt(ctx, p, x.Visitor, place)
	})
	return x
}

func (w tables) place(id, game, name string) cluster.Place {
	w.T.Helper()
	n := w.AnyNode(w.Rand)
	place, err := w.EnterAs(n.Machine, n, id, game, name)
	if err != nil {
		w.T.Fatal(err)
	}
	return place
}

func (w tables) open(id, game, name string) *tab {
	w.T.Helper()
	x := w.connect(id, w.place(id, game, name))
	if !w.Eventually(time.Minute, func() bool { return x.Visitor.Frames.Load() > 0 }) {
		w.Fail("%s does not get into %s: %s", id, name, x.end())
	}
	return x
}

// end returns why the tab's connection has ended, or "".
func (x *tab) end() string {
	select {
	case <-x.Done:
		return fmt.Sprint(x.ended)
	default:
		return ""
	}
}

// send waits until an idle match has sent the frame that the command follows.
func (x *tab) send(command string) {
	x.Command.Store(new([]byte(command)))
	for n := 0; n < 100 && x.Command.Load() != nil; n++ {
		time.Sleep(100 * time.Millisecond)
	}
	time.Sleep(time.Second)
}

func (w tables) owner(match string) *simtest.Node {
	for _, n := range w.Alive() {
		if n.Host.Get(match) != nil {
			return n
		}
	}
	return nil
}

func (w tables) seated(x *tab) bool {
	n := w.owner(x.match)
	return n != nil && n.Host.Get(x.match).Info().Seated(x.ID)
}

// want checks the coins of "ga", "gb" and so on.
func (w tables) want(amounts ...int32) {
	w.T.Helper()
	for k, want := range amounts {
		id := fmt.Sprintf("g%c", 'a'+k)
		got, err := cluster.ReadSave[coins](context.Background(), w.AnyNode(w.Rand).Node, id, "table")
		if got.Coins != want {
			w.Fail("%s has %d coins, want %d: %v", id, got.Coins, want, err)
		}
	}
}

// drop disconnects tabs, whose seats stay.
func (w tables) drop(tabs ...*tab) {
	for _, x := range tabs {
		x.Machine.Kill()
		x.Cancel()
	}
}

func TestSimEntryRemovesAPlayerFromTheirOtherMatch(t *testing.T) {
	for _, format := range []journal.Format{journal.Previous, 0} {
		atTables(t, format, oneAndThree, func(w tables) {
			first := w.open("ga", "live", "north")
			w.open("gb", "live", "north")
			first.send("give 30")
			second := w.open("ga", "live", "south")
			time.Sleep(time.Second)
			if w.seated(first) || !strings.Contains(first.end(), "entered another match") {
				w.Fail("the first tab plays on: %s", first.end())
			}
			second.send("spend 9")
			w.want(60, 130)
			w.open("ga", "live", "north").send("give 9")
			w.want(50, 139)
		})
	}
}

func TestSimOneOfSimultaneousEntriesGetsTheSave(t *testing.T) {
	atTables(t, 0, oneAndThree, func(w tables) {
		w.SetDatabase(func() { w.Latency = 20 * time.Millisecond })
		for round := range 5 {
			id := fmt.Sprint("g", round)
			places := []cluster.Place{}
			tabs := []*tab{}
			for _, name := range []string{"north", "south", "east"} {
				places = append(places, w.place(id, "live", fmt.Sprint(name, round)))
			}
			for _, place := range places {
				tabs = append(tabs, w.connect(id, place))
				time.Sleep(time.Duration(round) * 15 * time.Millisecond)
			}
			seats := 0
			w.Eventually(10*time.Second, func() bool {
				seats = 0
				for _, x := range tabs {
					if w.seated(x) {
						seats++
					}
				}
				return seats > 1
			})
			if seats != 1 {
				w.Fail("%s has %d seats", id, seats)
			}
		}
	})
}

func TestSimTurnBasedSeatYieldsItsSave(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	for _, other := range []string{"live", "mail", "town"} {
		atTables(t, 0, oneAndThree, func(w tables) {
			first, bob := w.open("ga", "mail", "north"), w.open("gb", "mail", "north")
			first.send("spend 10")
			second := w.open("ga", other, "south")
			first.send("give 90")
			bob.send("give 1")
			if w.Log.Has("in use in another match") {
				w.Fail("a refused command is reported")
			}
			second.send("spend 20")
			w.want(70, 100)
			if !w.seated(first) || first.end() != "" {
				w.Fail("the seat is gone: %s", first.end())
			}
			w.open("ga", "mail", "north").send("give 5")
			if other == "mail" {
				w.want(65, 105)
			} else {
				w.want(64, 105)
			}
		})
	}
}

func TestSimTransferReturnsTheSaveToAYieldedSeat(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	for _, from := range []string{"live", "town"} {
		atTables(t, 0, oneAndThree, func(w tables) {
			w.open("ga", "mail", "north")
			w.open("ga", from, "south").send(`travel "mail"`)
			time.Sleep(5 * time.Second)
			w.want(99)
		})
	}
}

func TestSimTransferWaitsForAPurchaseInAnotherMatch(t *testing.T) {
	for _, c := range []struct {
		buyer string
		want  int32
	}{{"mail", 137}, {"live", 136}} {
		atTables(t, 0, oneAndThree, func(w tables) {
			hall := w.open("ga", "hall", "west")
			w.open("ga", c.buyer, "south").send("buy 1")
			hall.send(`travel "town"`)
			time.Sleep(25 * time.Second)
			w.want(c.want)
		})
	}
}

func TestSimEntryWaitsForASlowPurchase(t *testing.T) {
	for buyer, want := range map[string]int32{"mail": 102, "live": 101} {
		atTables(t, 0, oneAndThree, func(w tables) {
			w.open("ga", buyer, "north").send("buy 1")
			w.open("ga", "live", "south").send("spend 5")
			w.want(want)
		})
	}
}

func TestSimOldTabThatMissesItsRemovalStaysOut(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	for _, format := range []journal.Format{journal.Previous, 0} {
		atTables(t, format, oneAndThree, func(w tables) {
			first := w.open("ga", "live", "north")
			w.open("gb", "live", "north")
			w.Endure(3 * time.Second)
			cut := func(on bool) {
				for _, n := range w.Alive() {
					w.Net.Cut(n.Machine, first.Machine, on)
				}
			}
			cut(true)
			second := w.open("ga", "live", "south")
			w.Endure(3 * time.Second)
			if len(w.Alive()) > 1 { // its successor has no farewell
				w.Kill(w.owner(first.match))
			}
			w.Endure(10 * time.Second)
			cut(false)
			w.Endure(30 * time.Second)
			if !strings.Contains(first.end(), "entered another match") || !w.seated(second) {
				w.Fail("the old tab has ended with %q, and the new one with %q", first.end(), second.end())
			}
		})
	}
}

func TestSimFreeSaveReturnsToARunningMatch(t *testing.T) {
	atTables(t, 0, oneAndThree, func(w tables) {
		first := w.open("ga", "mail", "north")
		second := w.open("ga", "live", "south")
		second.send("spend 20")
		w.finish(second)
		time.Sleep(3 * time.Second)
		first.send("spend 5")
		w.want(75)
	})
}

func TestSimPausedMatchKeepsItsPlayer(t *testing.T) {
	atTables(t, 0, oneAndThree, func(w tables) {
		first := w.open("ga", "live", "north")
		w.open("gb", "live", "north")
		pause := func(on bool) {
			w.Operate(http.StatusAccepted, "POST", "/v1/matches/"+first.match+"/pause", map[string]any{"paused": on})
			time.Sleep(time.Second)
		}
		pause(true)
		first.send("give 100")
		w.open("ga", "live", "south").send("spend 20")
		pause(false)
		if !w.seated(first) {
			w.Fail("the seat is gone")
		}
		w.want(80, 100)
	})
}

func TestSimSleepingMatchYieldsWithoutWaking(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	for _, c := range []struct {
		other       string
		stays       bool
		want, later int32
	}{{"live", true, 1079, 1069}, {"town", true, 1079, 1069}, {"live", false, 1080, 1070}} {
		atTables(t, 0, oneAndThree, func(w tables) {
			first, bob := w.open("ga", "mail", "north"), w.open("gb", "mail", "north")
			first.send("invest 120")
			w.drop(first, bob)
			w.UntilAllSleep()
			second := w.open("ga", c.other, "south")
			if w.owner(first.match) != nil {
				w.Fail("the entry has woken the match")
			}
			second.send("spend 20")
			if !c.stays {
				w.finish(second)
			}
			w.Endure(90 * time.Second)
			if c.stays && !w.seated(second) {
				w.Fail("the save is taken back at once")
			}
			w.Endure(100 * time.Second)
			w.want(c.want, 1100)
			if w.Log.Has("in use in another match") || w.seated(second) {
				w.Fail("a timer that waits is reported, or has not taken the save back")
			}
			w.awaitSleepExcept(second.match)
			w.open("ga", "mail", "north").send("give 10")
			w.want(c.later, 1110)
		})
	}
}

func (w tables) awaitSleepExcept(match string) {
	w.Eventually(time.Minute, func() bool { return w.Awake() == 0 || w.Awake() == 1 && w.owner(match) != nil })
}

func TestSimEntryDoesNotMakeALeaver(t *testing.T) {
	atTables(t, 0, oneAndThree, func(w tables) {
		var tickets []string
		for _, id := range []string{"ga", "gb"} {
			body := map[string]any{"queue": "q", "game": "live", "size": 2, "players": []any{map[string]any{"id": id}}}
			tickets = append(tickets, w.Operate(http.StatusCreated, "POST", "/v1/tickets", body)["ticket_id"].(string))
		}
		var tabs []*tab
		for k, id := range []string{"ga", "gb"} {
			var x cluster.TicketInfo
			text, _ := json.Marshal(w.Operate(http.StatusOK, "GET", "/v1/tickets/"+tickets[k]+"?wait=10s", nil))
			if err := json.Unmarshal(text, &x); err != nil || x.Assignment == nil {
				w.T.Fatalf("%s: %v", text, err)
			}
			a := x.Assignment
			tabs = append(tabs, w.connect(id, cluster.Place{Match: a.Match, URL: a.URL, Token: a.Tokens[id]}))
		}
		time.Sleep(3 * time.Second)
		second := w.connect("ga", w.place("ga", "live", "south"))
		time.Sleep(3 * time.Second)
		if !strings.Contains(second.end(), tabs[0].match) || !w.seated(tabs[0]) {
			w.Fail("the entry has ended with %q", second.end())
		}
		tabs[0].send("give 10")
		w.finish(tabs[0])
		time.Sleep(time.Second)
		w.open("ga", "live", "south").send("spend 1")
		w.want(89, 110)
	})
}

func TestSimHolderFailsOverDuringAnEntry(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	for _, game := range []string{"live", "mail"} {
		for _, after := range []time.Duration{0, 150 * time.Millisecond, 300 * time.Millisecond, 2 * time.Second} {
			atTables(t, 0, []int{3}, func(w tables) {
				first := w.open("ga", game, "north")
				w.open("gb", game, "north")
				w.Endure(3 * time.Second)
				first.send("give 30")
				holder := w.owner(first.match)
				second := w.connect("ga", w.place("ga", "live", "south"))
				time.Sleep(after)
				w.Kill(holder)
				w.Endure(20 * time.Second)
				if second.end() != "" || second.Visitor.Frames.Load() == 0 {
					second = w.open("ga", "live", "east") // it was on that node too
				}
				first.send("give 70")
				second.send("spend 20")
				got, _ := cluster.ReadSave[coins](context.Background(), w.AnyNode(w.Rand).Node, "ga", "table")
				w.want(got.Coins, 130)
				if got.Coins < 48 || got.Coins > 50 { // by the seats that they have left
					w.Fail("ga has %d coins", got.Coins)
				}
			})
		}
	}
}

func (w tables) finish(x *tab) {
	w.Operate(http.StatusOK, "POST", "/v1/matches/"+x.match+"/end", map[string]any{"result": "over"})
}

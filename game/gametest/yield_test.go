package gametest

import (
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

type (
	parlor struct {
		Stacks map[uint32]*stack
		Moves  int32 `show:"all"`
	}
	stack   struct{ Chips int32 }
	timeout struct{ Player uint32 }
)

// parlorGame returns a game in which a bet costs a chip. victim says who else loses one: "others", or the "late" player
// a day later.
func parlorGame(name string, turnBased bool, victim string) game.Def {
	return parlorRules(name, turnBased, victim).Game()
}

func parlorRules(name string, turnBased bool, victim string) structs.Rules[parlor] {
	type tick = structs.Tick
	rules := structs.Rules[parlor]{
		Def: game.Def{Name: name, Version: 1, Seats: 2, Exact: true, Saves: true, SaveName: "chips",
			Named: func(string) ([]byte, error) { return nil, nil }},
		Start: func(m *parlor, _ game.Setup) error { m.Stacks = map[uint32]*stack{}; return nil },
		Join:  func(m *parlor, _ *tick, p game.Player) { m.Stacks[p.Number] = &stack{100} },
		Leave: func(m *parlor, _ *tick, player uint32) { delete(m.Stacks, player) },
		Commands: []structs.Handler[parlor]{structs.Command("bet", func(m *parlor, t *tick, player uint32,
			_ struct{}) error {
			m.Moves++
			for _, p := range t.Players {
				if x := m.Stacks[p.Number]; x != nil && (p.Number == player || victim == "others") {
					x.Chips--
				}
			}
			t.After(24*3600, timeout{player})
			return nil
		})},
		Handlers: []structs.Handler[parlor]{
			structs.PlayerSave(func(m *parlor, player uint32) *stack { return m.Stacks[player] }),
			structs.Timer(func(m *parlor, _ *tick, x timeout) {
				if s := m.Stacks[x.Player]; s != nil && victim == "late" {
					s.Chips--
				}
			}),
		},
	}
	if !turnBased {
		rules.Step = func(*parlor, *tick) {}
	}
	return rules
}

var (
	chipSale = structs.Service[uint32, int32]{Name: "sale"}
	chipTrip = structs.Transfer[int32]{Name: "trip"}
)

// casinoGame is a parlor in which a player can take 30 chips to the match "a" of "mail", or end the match with a
// purchase.
func casinoGame(name string, turnBased bool) game.Def {
	type tick = structs.Tick
	rules := parlorRules(name, turnBased, "")
	rules.Commands = append(rules.Commands,
		structs.Command("travel", func(m *parlor, t *tick, player uint32, _ struct{}) error {
			m.Stacks[player].Chips -= 30
			chipTrip.Send(t, game.Destination{Game: "mail", Name: "a"}, 30, player)
			return nil
		}),
		structs.Await("buy", chipSale, func(_ *parlor, t *tick, player uint32, _ struct{}) (uint32, error) {
			t.Finish(nil)
			return player, nil
		}))
	rules.Handlers = append(rules.Handlers,
		structs.Outcome(chipTrip, func(*parlor, *tick, int32, game.TransferResult) {}),
		structs.Arrival(chipTrip, func(m *parlor, _ *tick, chips int32, a game.Arrival) {
			m.Stacks[a.Players[0]].Chips += chips + 1
		}),
		structs.Answer(chipSale, func(m *parlor, _ *tick, player uint32, chips int32, err error) error {
			m.Stacks[player].Chips += chips
			return err
		}))
	return rules.Game()
}

func TestSaveFollowsAPlayerWhole(t *testing.T) {
	for command, want := range map[string]int32{"travel": 101, "buy": 107} {
		c := NewCluster(casinoGame("live", false), casinoGame("mail", true))
		c.Services = map[string]Service{"sale": Fake(func(uint32) (int32, error) { return 7, nil })}
		enter := func(kind, name string) (*Sim, uint32) {
			s, number, err := c.Enter(game.Destination{Game: kind, Name: name}, game.Player{ID: "ada"})
			if err != nil {
				t.Fatal(err)
			}
			c.Step()
			return s, number
		}
		mail, inMail := enter("mail", "a")
		live, inLive := enter("live", "b")
		live.Command(inLive, []byte(command+"#1 {}"))
		c.Step()
		if command == "buy" {
			enter("mail", "a")
		}
		c.Run(5)
		if got := structs.State[parlor](mail.Match).Stacks[inMail].Chips; got != want {
			t.Errorf("%s: %d chips, want %d", command, got, want)
		}
	}
}

func TestOneSeatHasASave(t *testing.T) {
	c := NewCluster(parlorGame("live", false, ""), parlorGame("mail", true, ""))
	enter := func(kind, name string) (*Sim, uint32) {
		t.Helper()
		s, number, err := c.Enter(game.Destination{Game: kind, Name: name}, game.Player{ID: "ada"})
		if err != nil {
			t.Fatal(err)
		}
		c.Step()
		return s, number
	}
	bet := func(s *Sim, number uint32, want string) {
		t.Helper()
		s.Command(number, []byte("bet#1 {}"))
		c.Step()
		if string(c.Saves[SaveKey{"chips", "ada"}]) != `{"Chips":`+want+`}` {
			t.Fatalf("the save is %s, want %s chips", c.Saves[SaveKey{"chips", "ada"}], want)
		}
	}
	mail, inMail := enter("mail", "a")
	bet(mail, inMail, "99")
	live, inLive := enter("live", "b")
	bet(live, inLive, "98")
	bet(mail, inMail, "98")
	if len(mail.Sent) != 1 || !strings.Contains(string(mail.Sent[0].Data), "in use in another match") {
		t.Errorf("the reply is %q", mail.Sent)
	}
	enter("mail", "a")
	bet(mail, inMail, "97")
	if live.Player(inLive) != nil {
		t.Error("the player has two seats with the save")
	}
	live, inLive = enter("live", "b")
	bet(live, inLive, "96")
	live.Leave(inLive)
	c.Step()
	bet(mail, inMail, "95")

	ranked, _ := c.Match(game.Destination{Game: "live", Name: "ranked"})
	ranked.Expect(game.Entry{ID: "ada"})
	enter("live", "ranked")
	if _, _, err := c.Enter(game.Destination{Game: "live", Name: "b"}, game.Player{ID: "ada"}); err == nil {
		t.Error("an entry makes the player a leaver")
	}
}

func TestEmptySaveReplacesTheCopyOfAYieldedSeat(t *testing.T) {
	c, key := NewCluster(parlorGame("live", false, ""), parlorGame("mail", true, "")), SaveKey{"chips", "ada"}
	enter := func(kind string) (*Sim, uint32) {
		t.Helper()
		s, number, err := c.Enter(game.Destination{Game: kind, Name: kind}, game.Player{ID: "ada"})
		if err != nil {
			t.Fatal(err)
		}
		c.Step()
		return s, number
	}
	mail, inMail := enter("mail")
	mail.Command(inMail, []byte("bet#1 {}"))
	c.Step()
	enter("live")
	delete(c.Saves, key)
	c.renew(mail, inMail)
	mail.Step()
	if got := structs.State[parlor](mail.Match).Stacks[inMail].Chips; got != 100 {
		t.Errorf("the seat has %d chips, want those of a new player", got)
	}
}

func TestCheckFindsChangesOfAnAbsentPlayersSave(t *testing.T) {
	for _, c := range []struct {
		turnBased    bool
		victim, want string
	}{{true, "", ""}, {true, "others", "in a command"}, {true, "late", "in a timer"}, {false, "others", ""}} {
		in := &inspection{succeeded: map[string]bool{}}
		if err := verify(parlorGame("parlor", c.turnBased, c.victim), Options{Runs: 1, Ticks: 200}, in); err != nil {
			t.Fatal(err)
		}
		found := ""
		for _, f := range in.found {
			if f.Rule == "absent-save" && f.Fails && strings.Contains(f.Fix, "grant") {
				found = f.Problem
			}
		}
		if (found == "") != (c.want == "") || !strings.Contains(found, c.want) {
			t.Errorf("%+v: found %q", c, found)
		}
	}
}

func TestClusterTakesAnAwaitedSaveBack(t *testing.T) {
	rules := parlorRules("mail", true, "late")
	rules.Leave = func(m *parlor, _ *structs.Tick, player uint32) { m.Stacks[player].Chips -= 10 }
	hurry := func(_ *parlor, t *structs.Tick, _, p uint32) error {
		t.After(1, timeout{p})
		return nil
	}
	rules.Commands = append(rules.Commands, structs.Command("hurry", hurry))
	for name, want := range map[string]string{"timer": `{"Chips":98}`, "leave": `{"Chips":90}`} {
		c := NewCluster(rules.Game(), parlorGame("live", false, ""))
		enter := func(kind, id string) (*Sim, uint32) {
			s, number, err := c.Enter(game.Destination{Game: kind, Name: kind}, game.Player{ID: id})
			if err != nil {
				t.Fatal(err)
			}
			c.Step()
			return s, number
		}
		mail, ada := enter("mail", "ada")
		_, bob := enter("mail", "bob")
		live, _ := enter("live", "ada")
		if name == "leave" {
			mail.Leave(ada)
		} else {
			mail.Command(bob, []byte("hurry 1"))
			c.Run(40)
			mail.Command(ada, []byte("bet {}")) // which waits too
		}
		save := func() string { return string(c.Saves[SaveKey{"chips", "ada"}]) }
		c.Run(59 * 30)
		if save() != `{"Chips":100}` || len(live.Players) != 1 {
			t.Errorf("%s: the save is %s, and the other match has %v", name, save(), live.Players)
		}
		c.Run(60)
		if save() != want || len(live.Players) != 0 {
			t.Errorf("%s: a minute later, the save is %s, and the other match has %v", name, save(), live.Players)
		}
	}
}

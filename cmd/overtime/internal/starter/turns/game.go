package main

import (
	"errors"
	"slices"
	"strconv"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

// Liar's dice. Players see only their own dice, and take turns to bid how many dice on the whole table show a face.
// Whoever doubts a bid has all dice revealed, and the one who was wrong loses a die. The last player with dice wins.

const (
	hz          = 10
	diceEach    = 3
	turnSeconds = 30
	botSeconds  = 2 // that a bot thinks
)

// Match is the complete state of a running match. Clients receive the fields that have a show tag.
type Match struct {
	Players []Player `show:"all"`
	Turn    uint32   `show:"all"` // number of the player whose turn it is; 0 before the start and after the end
	Bid     *Bid     `show:"all"` // the highest so far
	Last    *Reveal  `show:"all"` // what the last doubt revealed
	Seconds uint32   `show:"all"` // left for this turn
	Due     uint32   // tick at which the turn times out
}

type Player struct {
	Number uint32  `show:"player"`
	Name   string  `show:"all"`
	Count  int32   `show:"all"` // of dice
	Dice   []int32 `show:"own"` // never sent to anybody else
	Left   bool    // the server plays for them
}

type Bid struct {
	By    uint32 `show:"all"`
	Count int32  `show:"all"`
	Face  int32  `show:"all"`
}

type Reveal struct {
	Bid   Bid     `show:"all"`
	Dice  []int32 `show:"all"`
	Loser string  `show:"all"`
}

// Raise is the argument of the command bid.
type Raise struct{ Count, Face int32 }

// Notice is a message.
type Notice struct{ Text string }

type Result struct {
	Winner uint32
	Name   string
}

// Game describes the game to the server.
func Game() game.Def {
	return structs.Rules[Match]{
		Def:     game.Def{Name: "mygame", Version: 1, Hz: hz, Seats: 6, Exact: true, Renames: true},
		Join:    (*Match).join,
		Renamed: (*Match).renamed,
		Leave:   (*Match).leave,
		Commands: []structs.Handler[Match]{
			structs.Command("start", (*Match).start),
			structs.Command("bid", (*Match).bid),
			structs.Command("doubt", (*Match).doubt),
		},
		Step:     (*Match).step,
		Postpone: func(m *Match, ticks uint32) { m.Due += ticks }, // while an operator pauses the match
		Messages: []any{Notice{}},
		Result:   Result{},
		Bot:      (*Match).think,
		Bots:     func(*Match) int { return 0 }, // makes those of --bots give way to people
	}.Game()
}

func (m *Match) join(_ *structs.Tick, p game.Player) {
	if m.Turn == 0 {
		m.Players = append(m.Players, Player{Number: p.Number, Name: nameOf(p), Count: diceEach})
	}
}

func (m *Match) renamed(_ *structs.Tick, p game.Player) {
	if player := m.player(p.Number); player != nil {
		player.Name = nameOf(p)
	}
}

func nameOf(p game.Player) string {
	if p.Name == "Guest" { // the name of everybody who has not chosen one
		return "Guest " + strconv.Itoa(int(p.Number))
	}
	return p.Name
}

func (m *Match) leave(t *structs.Tick, number uint32) {
	if m.Turn == 0 {
		m.Players = slices.DeleteFunc(m.Players, func(p Player) bool { return p.Number == number })
	} else if p := m.player(number); p != nil {
		p.Left = true
		t.Send(game.All, Notice{p.Name + " has left. The server plays for them."})
	}
}

// The error of a command goes to the player who sent it.
func (m *Match) start(t *structs.Tick, from uint32, _ struct{}) error {
	switch {
	case m.Turn != 0:
		return errors.New("the game has already started")
	case len(m.Players) < 2:
		return errors.New("wait for a second player")
	}
	t.Lock(true)
	m.roll(t, from)
	return nil
}

func (m *Match) bid(t *structs.Tick, from uint32, r Raise) error {
	switch {
	case from != m.Turn:
		return errors.New("it is not your turn")
	case r.Face < 1 || r.Face > 6 || r.Count < 1 || r.Count > m.diceOnTable():
		return errors.New("there are no such dice")
	case m.Bid != nil && (r.Count < m.Bid.Count || r.Count == m.Bid.Count && r.Face <= m.Bid.Face):
		return errors.New("bid more dice, or as many of a higher face")
	}
	m.Bid = &Bid{By: from, Count: r.Count, Face: r.Face}
	m.passTurn(t, from)
	return nil
}

func (m *Match) doubt(t *structs.Tick, from uint32, _ struct{}) error {
	switch {
	case from != m.Turn:
		return errors.New("it is not your turn")
	case m.Bid == nil:
		return errors.New("there is no bid to doubt")
	}
	var dice []int32
	for _, p := range m.Players {
		dice = append(dice, p.Dice...)
	}
	slices.Sort(dice)
	loser := m.player(from)
	if countFace(dice, m.Bid.Face) < m.Bid.Count {
		loser = m.player(m.Bid.By)
	}
	loser.Count--
	m.Last = &Reveal{Bid: *m.Bid, Dice: dice, Loser: loser.Name}
	m.roll(t, loser.Number)
	return nil
}

// step runs once per tick. It moves for a player who has left or takes too long.
func (m *Match) step(t *structs.Tick) {
	if m.Turn == 0 {
		return
	}
	if p := m.player(m.Turn); t.N >= m.Due || p.Left && m.Due-t.N < (turnSeconds-botSeconds)*hz {
		t.Send(game.Own(p.Number), Notice{"You ran out of time."})
		if raise, ok := m.suggest(p); !ok || m.bid(t, p.Number, raise) != nil {
			_ = m.doubt(t, p.Number, struct{}{}) // it cannot fail: without a bid, there is always a raise
		}
	}
	m.Seconds = (m.Due - t.N + hz - 1) / hz
}

// roll gives everybody new dice, and the turn to the player after one; or it ends the match.
func (m *Match) roll(t *structs.Tick, after uint32) {
	m.Bid = nil
	for i := range m.Players {
		p := &m.Players[i]
		p.Dice = nil
		for range p.Count {
			t.Host.(game.Reseeder).Reseed() // so that no die tells anything about another
			p.Dice = append(p.Dice, int32(t.Rand.Range(1, 6)))
		}
	}
	m.passTurn(t, after)
	if next := m.player(m.Turn); next.Count == m.diceOnTable() {
		t.Finish(Result{Winner: next.Number, Name: next.Name})
		m.Turn = 0
	}
}

// passTurn gives the turn to the next player who has dice.
func (m *Match) passTurn(t *structs.Tick, after uint32) {
	i := slices.IndexFunc(m.Players, func(p Player) bool { return p.Number == after })
	for range m.Players {
		if i = (i + 1) % len(m.Players); m.Players[i].Count > 0 {
			break
		}
	}
	m.Turn, m.Due = m.Players[i].Number, t.N+turnSeconds*hz
}

// think plays for a bot. Here, m has only what that player can see.
func (m *Match) think(b *structs.Bot) {
	me := m.player(b.Player)
	if m.Turn != b.Player || len(me.Dice) == 0 || m.Seconds > turnSeconds-botSeconds {
		return
	}
	if raise, ok := m.suggest(me); ok {
		b.Send("bid", raise)
	} else {
		b.Send("doubt", struct{}{})
	}
}

// suggest returns a bid for a player, or false if they should doubt. It looks only at that player's dice.
func (m *Match) suggest(p *Player) (Raise, bool) {
	raise := Raise{Count: 1, Face: p.Dice[0]}
	if m.Bid == nil {
		return raise, true
	}
	if raise.Count = m.Bid.Count; raise.Face <= m.Bid.Face {
		raise.Count++
	}
	expected := countFace(p.Dice, m.Bid.Face) + (m.diceOnTable()-p.Count+3)/6
	return raise, m.Bid.Count <= expected && raise.Count <= m.diceOnTable()
}

func (m *Match) player(number uint32) *Player {
	if i := slices.IndexFunc(m.Players, func(p Player) bool { return p.Number == number }); i >= 0 {
		return &m.Players[i]
	}
	return nil
}

func (m *Match) diceOnTable() (n int32) {
	for _, p := range m.Players {
		n += p.Count
	}
	return n
}

func countFace(dice []int32, face int32) (n int32) {
	for _, d := range dice {
		if d == face {
			n++
		}
	}
	return n
}

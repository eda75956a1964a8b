// Package cards is a turn-based game: players discard their cards one by one, each on a card of the same suit or rank.
// It shows commands, hidden hands, texts and a result.
//
// With the settings {"turn_seconds": 86400} and a long seat hold, a match can be played over days. It sleeps while
// nobody is connected, and emits the event "turn" so that a backend can notify the player.
package cards

import (
	"encoding/json"
	"fmt"
	"slices"

	"github.com/overtime-server/overtime/game"
)

const (
	hz       = 10
	seats    = 4
	patience = 20 * hz // ticks that a player may think, unless the settings say otherwise
	deal     = 5       // cards for each player
	start    = 3 * hz  // ticks that two players wait for others
)

// Kinds of rows.
const (
	kindTable  = iota // one row, for all
	kindPlayer        // for all
	kindCard          // in the hand of the player who sees it; the id is the card
)

// card is a number from 0: the suit times 8 plus the rank.
type card = uint32

var (
	suits = [...]string{"clubs", "spades", "hearts", "diamonds"}
	ranks = [...]string{"7", "8", "9", "10", "jack", "queen", "king", "ace"}
)

func name(c card) string { return ranks[c%8] + " of " + suits[c/8] }

// fits reports whether a card may lie on another.
func fits(c, on card) bool { return c/8 == on/8 || c%8 == on%8 }

type player struct {
	Number uint32
	ID     string // from the player's token: the result names them by it
	Name   string
	Hand   []card
}

type match struct {
	Deck, Pile []card // the last one of each is on top; no pile: nobody has cards yet
	Players    []player
	Turn       int    // whose turn it is, in Players
	Since      uint32 // tick in which the turn, or the wait for players, began
	News       string

	patience uint32 // from the settings, and so not saved
}

// Game returns the definition of the game.
func Game() game.Def {
	return game.Def{
		Name:    "cards",
		Version: 1,
		Exact:   true,
		Hz:      hz,
		Seats:   seats,
		Renames: true,
		Kinds: []game.Kind{
			kindTable: {Name: "table", Fields: []game.Field{
				{Name: "top", Bits: 6, Signed: true}, // the top card of the pile, or -1
				{Name: "turn", Bits: 32},             // number of the player whose turn it is
				{Name: "deck", Bits: 6},              // cards left in the deck
				{Name: "news", Bits: 32, Text: true},
			}},
			kindPlayer: {Name: "player", Fields: []game.Field{
				{Name: "name", Bits: 32, Text: true},
				{Name: "cards", Bits: 6},
			}},
			kindCard: {Name: "card", Fields: []game.Field{
				{Name: "fits", Bits: 1}, // 1 if the card can be played
			}},
		},
		New:   newMatch,
		Brain: func(game.BrainSetup) game.Brain { return &brain{} },
	}
}

func newMatch(s game.Setup) (game.Match, error) {
	m := &match{News: "Waiting for players", patience: patience}
	var settings map[string]any
	_ = json.Unmarshal(s.Settings, &settings) // other settings have no effect
	if v, given := settings["turn_seconds"]; given {
		seconds, _ := v.(float64)
		if seconds < 1 || seconds > game.MaxSeatHold {
			return nil, fmt.Errorf("%w: turn_seconds is %v, want 1 to %d", game.ErrSettings, v, game.MaxSeatHold)
		}
		m.patience = uint32(seconds) * uint32(s.Hz)
	}
	return m, nil
}

// NextDeadline implements game.Sleeper. It mirrors the timeouts at the end of Step.
func (m *match) NextDeadline() uint32 {
	switch {
	case m.Pile == nil && len(m.Players) >= 2:
		return m.Since + start + 1
	case m.Pile != nil && len(m.Players) > 0:
		return m.Since + m.patience + 1
	}
	return 0
}

// Postpone implements game.Postponer.
func (m *match) Postpone(ticks uint32) { m.Since += ticks }

func (m *match) Step(t *game.Tick) {
	for _, e := range t.Events {
		i := slices.IndexFunc(m.Players, func(p player) bool { return p.Number == e.Player })
		switch e.Kind {
		case game.EventJoin:
			if p := t.Player(e.Player); !p.Spectator && m.Pile == nil {
				m.Players = append(m.Players, player{Number: p.Number, ID: p.ID, Name: p.Name})
				m.Since = t.N
			}
		case game.EventRename:
			if p := t.Player(e.Player); i >= 0 && p.Number != 0 { // or else they have left within this tick
				m.Players[i].Name = p.Name
			}
		case game.EventLeave:
			if i >= 0 {
				m.leave(t, i)
			}
		case game.EventCommand:
			if i >= 0 && i == m.Turn && m.Pile != nil {
				m.obey(t, string(e.Data))
			}
		}
	}
	switch {
	case m.Pile == nil && len(m.Players) >= 2 && (len(m.Players) == seats || t.N-m.Since > start):
		m.deal(t)
	case m.Pile != nil && len(m.Players) > 0 && t.N-m.Since > m.patience:
		m.obey(t, "draw")
	}
}

// deal gives everybody their cards. From now on nobody new comes in.
func (m *match) deal(t *game.Tick) {
	for c := range card(len(suits) * len(ranks)) {
		m.Deck = append(m.Deck, c)
	}
	m.shuffle(t)
	for i := range m.Players {
		for range deal {
			m.Players[i].Hand = append(m.Players[i].Hand, m.draw(t))
		}
	}
	m.Pile = []card{m.draw(t)}
	t.Lock(true)
	m.next(t, t.Rand.IntN(len(m.Players)), "The cards are dealt")
}

func (m *match) shuffle(t *game.Tick) {
	t.Shuffle(len(m.Deck), func(i, j int) { m.Deck[i], m.Deck[j] = m.Deck[j], m.Deck[i] })
}

// draw takes a card from the deck. An empty deck is refilled from the pile.
func (m *match) draw(t *game.Tick) card {
	if len(m.Deck) == 0 {
		top := len(m.Pile) - 1
		m.Deck = slices.Clone(m.Pile[:top])
		m.Pile = []card{m.Pile[top]}
		m.shuffle(t)
	}
	c := m.Deck[len(m.Deck)-1]
	m.Deck = m.Deck[:len(m.Deck)-1]
	return c
}

// next begins the turn of a player.
func (m *match) next(t *game.Tick, i int, news string) {
	m.Turn = i % len(m.Players)
	m.Since = t.N
	m.News = news
	turn, _ := json.Marshal(map[string]string{"player_id": m.Players[m.Turn].ID})
	t.Emit("turn", turn)
}

// obey does what the player whose turn it is says: "draw", or "play" and a card. Anything else has no effect.
func (m *match) obey(t *game.Tick, command string) {
	p := &m.Players[m.Turn]
	if command == "draw" {
		if len(m.Deck)+len(m.Pile) > 1 {
			p.Hand = append(p.Hand, m.draw(t))
		}
		m.next(t, m.Turn+1, p.Name+" draws a card")
		return
	}
	var c card
	if _, err := fmt.Sscanf(command, "play %d", &c); err != nil {
		return
	}
	i := slices.Index(p.Hand, c)
	if i < 0 || !fits(c, m.Pile[len(m.Pile)-1]) {
		t.Send(game.Own(p.Number), []byte("You cannot play that card"))
		return
	}
	p.Hand = slices.Delete(p.Hand, i, i+1)
	m.Pile = append(m.Pile, c)
	if len(p.Hand) == 0 {
		m.win(t, p)
		return
	}
	m.next(t, m.Turn+1, fmt.Sprintf("%s plays the %s", p.Name, name(c)))
}

// leave puts the cards of a player under the deck. The last one who stays wins.
func (m *match) leave(t *game.Tick, i int) {
	gone := m.Players[i]
	m.Players = slices.Delete(m.Players, i, i+1)
	if m.Pile == nil {
		return
	}
	m.Deck = slices.Insert(m.Deck, 0, gone.Hand...)
	m.News = gone.Name + " has left"
	switch {
	case i < m.Turn:
		m.Turn--
	case i == m.Turn && len(m.Players) > 0:
		m.next(t, m.Turn, m.News)
	}
	if len(m.Players) == 1 {
		m.win(t, &m.Players[0])
	}
}

func (m *match) win(t *game.Tick, p *player) {
	m.News = p.Name + " wins"
	result, _ := json.Marshal(map[string]string{"winner": p.ID, "name": p.Name})
	t.Finish(result)
}

func (m *match) Rows(r *game.Rows) {
	top, turn := int32(-1), uint32(0)
	if m.Pile != nil {
		top = int32(m.Pile[len(m.Pile)-1])
	}
	for i, p := range m.Players {
		r.Add(game.All, p.Number, kindPlayer, r.Text(p.Name), int32(len(p.Hand)))
		if i == m.Turn && m.Pile != nil {
			turn = p.Number
		}
		for _, c := range p.Hand {
			row := r.Put(game.Own(p.Number), c, kindCard)
			if fits(c, card(top)) {
				row[0] = 1
			}
		}
	}
	r.Add(game.All, 0, kindTable, top, int32(turn), int32(len(m.Deck)), r.Text(m.News))
}

func (m *match) Save(b []byte) []byte { return game.SaveJSON(b, m) }

func (m *match) Load(b []byte) error {
	patience := m.patience
	err := game.LoadJSON(b, m)
	m.patience = patience
	return err
}

// brain plays the first card that fits, after a second's thought.
type brain struct{ thoughts int }

// Think implements game.Brain: there are no controls.
func (*brain) Think(game.View, uint32) game.Input { return game.Input{} }

// Commands implements game.Commander.
func (b *brain) Commands(v game.View, me uint32) [][]byte {
	mine, command := false, "draw"
	v.Each(kindTable, func(_ uint32, row []int32) { mine = row[1] == int32(me) })
	v.Each(kindCard, func(id uint32, row []int32) {
		if row[0] == 1 {
			command = fmt.Sprint("play ", id)
		}
	})
	b.thoughts++
	if !mine || b.thoughts < hz {
		return nil
	}
	b.thoughts = 0
	return [][]byte{[]byte(command)}
}

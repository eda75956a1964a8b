// Package leaks is the game of the search for leaks, and game.ts is its twin. It puts a marker of its own into each kind
// of place that some players may not see.
package leaks

import (
	"encoding/json"
	"errors"
	"slices"
	"strings"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

// These are the only markers in the code. The others are put together while the game runs.
const (
	password = "zqcommand-none-gameqz"
	answer   = "zqrequest-none-gameqz"
)

// mark returns the marker of a place, a tag and a player's name.
func mark(place, tag, owner string) string { return "zq" + place + "-" + tag + "-" + owner + "qz" }

// Secrets has a field for each audience.
type Secrets struct {
	None string
	Own  string `show:"own"`
	Team string `show:"team"`
	All  string `show:"all"`
}

func secrets(place, owner string) Secrets {
	return Secrets{
		mark(place, "none", owner), mark(place, "own", owner), mark(place, "team", owner), mark(place, "all", owner),
	}
}

// Numbers is Secrets for numbers, which are sent in another way than strings. Each is 73000000, plus 100 times the
// index of its field, plus the player's seat.
type Numbers struct {
	None int32
	Own  int32 `show:"own"`
	Team int32 `show:"team"`
	All  int32 `show:"all"`
}

// Save has secrets of its own, and more within a list.
type Save struct {
	None  string
	Own   string    `show:"own"`
	Team  string    `show:"team"`
	All   string    `show:"all"`
	Chest []Secrets `show:"all"`
}

// Player is a player's element.
type Player struct {
	Number  uint32  `show:"player"`
	X       int32   `show:"linear"`
	Secrets Secrets `show:"all"`
	Numbers Numbers `show:"all"`
	Save    Save    `show:"all"`
}

// Match is the state.
type Match struct {
	Players []*Player `show:"predict"`
	Kept    []Secrets // what the settings, timers and transfers have brought
}

// Note is a message, a reply or a result.
type Note struct {
	Number  uint32  `show:"player"`
	Secrets Secrets `show:"all"`
}

// Options are the settings. A game with own or team fields in those does not start.
type Options struct {
	None string
	All  string `show:"all"`
}

// Brought are the options of a player or a spectator.
type Brought struct{ Word string }

// Alarm is a timer.
type Alarm struct{ Secrets Secrets }

var journey = structs.Transfer[Secrets]{Name: "journey"}

// seats has the players' names. The first letter of a name says its team.
var seats = []string{"ann", "amy", "bob", "stan"}

func (m *Match) player(number uint32) *Player {
	if i := slices.IndexFunc(m.Players, func(p *Player) bool { return p.Number == number }); i >= 0 {
		return m.Players[i]
	}
	return nil
}

func (m *Match) join(t *structs.Tick, p game.Player, b Brought) {
	m.Kept = append(m.Kept, Secrets{None: strings.ToUpper(b.Word)})
	t.SetTeam(p.Number, uint32(p.Name[0]))
	n := 73000000 + int32(slices.Index(seats, p.Name))
	m.Players = append(m.Players,
		&Player{Number: p.Number, Secrets: secrets("state", p.Name), Numbers: Numbers{n, n + 100, n + 200, n + 300}})
}

func note(t *structs.Tick, place string, player uint32) Note {
	return Note{player, secrets(place, t.Player(player).Name)}
}

func (m *Match) speak(t *structs.Tick, player uint32, _ struct{}) (Note, error) {
	p := t.Player(player)
	s := secrets("save", p.Name)
	m.player(player).Save = Save{s.None, s.Own, s.Team, s.All, []Secrets{secrets("chest", p.Name)}}
	t.Send(game.All, note(t, "toall", player))
	t.Send(game.Team(p.Team), note(t, "toteam", player))
	t.Send(game.Own(player), note(t, "toown", player))
	t.After(0.1, Alarm{secrets("timer", p.Name)})
	t.Log(mark("log", "none", p.Name))
	return note(t, "reply", player), nil
}

func (m *Match) regret(t *structs.Tick, player uint32, _ struct{}) error {
	undone := note(t, "undone", player)
	m.player(player).Secrets = undone.Secrets
	t.Send(game.All, undone)
	return errors.New(mark("refusal", "own", t.Player(player).Name))
}

// audit shows the test that the markers exist which no player may get.
func (m *Match) audit(*structs.Tick, uint32, struct{}) (string, error) {
	var all []string
	for _, s := range m.Kept {
		all = append(all, s.None, s.Own, s.Team, s.All)
	}
	for _, p := range m.Players {
		number, err := json.Marshal(p.Numbers.None)
		if err != nil {
			return "", err
		}
		all = append(all, p.Secrets.None, string(number))
	}
	return strings.Join(all, " "), nil
}

func rules() structs.Rules[Match] {
	type handler = structs.Handler[Match]
	return structs.Rules[Match]{
		Def: game.Def{
			Name: "vault", Version: 1, Exact: true, Hz: 10, Seats: 6, Pause: 1, Saves: true, SaveName: "hoard",
			Watchable: true, Replays: true,
			Room: func(request []byte) ([]byte, error) {
				var asked struct{ Host string }
				if err := json.Unmarshal(request, &asked); err != nil {
					return nil, err
				}
				return json.Marshal(Options{mark("settings", "none", asked.Host), mark("settings", "all", asked.Host)})
			},
		},
		Settings: structs.Settings(Options{}, func(m *Match, o Options) error {
			m.Kept = append(m.Kept, Secrets{None: o.None})
			return nil
		}),
		Options: structs.Options(Brought{}, func(*Match, game.Visitor, Brought) error { return nil }, (*Match).join),
		Listing: func(*Match) any { return Note{Secrets: secrets("listing", "stan")} },
		Leave: func(m *Match, _ *structs.Tick, player uint32) {
			m.Players = slices.DeleteFunc(m.Players, func(p *Player) bool { return p.Number == player })
		},
		Input: structs.Input(func(m *Match, _ *structs.Tick, player uint32, in struct{ X int8 }) {
			if p := m.player(player); p != nil {
				p.X += 4711 * int32(in.X)
			}
		}),
		Commands: []handler{
			structs.Request("speak", (*Match).speak),
			structs.Command("regret", (*Match).regret),
			structs.Command("crash", func(_ *Match, t *structs.Tick, player uint32, _ struct{}) error {
				panic(mark("panic", "none", t.Player(player).Name))
			}),
			structs.Command("open", func(_ *Match, _ *structs.Tick, _ uint32, word string) error {
				if word != password {
					return errors.New("wrong")
				}
				return nil
			}),
			structs.Request("guess", func(_ *Match, _ *structs.Tick, _ uint32, word string) (bool, error) {
				return word == answer, nil
			}).AllowSpectators(),
			structs.Request("audit", (*Match).audit).AllowSpectators(),
			structs.Command("travel", func(_ *Match, t *structs.Tick, player uint32, _ struct{}) error {
				to := game.Destination{Game: "hall", Name: "hall"}
				journey.Send(t, to, secrets("transfer", t.Player(player).Name), player)
				return nil
			}),
			structs.Command("end", func(_ *Match, t *structs.Tick, player uint32, _ struct{}) error {
				t.End(note(t, "round", player))
				return nil
			}),
			structs.Command("finish", func(_ *Match, t *structs.Tick, player uint32, _ struct{}) error {
				t.Finish(note(t, "result", player))
				return nil
			}),
		},
		Handlers: []handler{
			structs.PlayerSave(func(m *Match, player uint32) *Save {
				if p := m.player(player); p != nil {
					return &p.Save
				}
				return nil
			}),
			structs.Timer(func(m *Match, _ *structs.Tick, a Alarm) { m.Kept = append(m.Kept, a.Secrets) }),
			structs.Arrival(journey, func(m *Match, _ *structs.Tick, s Secrets, _ game.Arrival) {
				m.Kept = append(m.Kept, s)
			}),
		},
		Messages: []any{Note{}},
		Result:   Note{},
	}
}

// Game returns the game that has rooms.
func Game() game.Def { return rules().Game() }

// Hall returns the game of a world, which shares the other's saves.
func Hall() game.Def {
	r := rules()
	r.Def.Name, r.Def.Worlds = "hall", true
	r.Def.Room, r.Def.Named = nil, func(string) ([]byte, error) { return nil, nil }
	return r.Game()
}

// Playernode is the server on which the C# and Godot clients test their calls to the player API: a real node with a
// SQLite store, and an OpenID Connect issuer on loopback. It keeps its files in the working directory, among them
// id-token, which signs in Ada with the provider "test". It must be built inside ./cluster, to import signintest.
package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"net/http/httptest"
	"os"

	_ "modernc.org/sqlite"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/players/signin/signintest"
	"github.com/overtime-server/overtime/cluster/playernode/sketch"
	"github.com/overtime-server/overtime/cluster/server"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

// names is a game in which players score the length of their name, which is also their save. The command "finish" ends
// the match.
type names struct{ Points map[uint32]int32 }

func (n *names) Step(t *game.Tick) {
	for _, e := range t.Events {
		switch {
		case e.Kind == game.EventJoin:
			name := t.Player(e.Player).Name
			n.Points[e.Player] = int32(len(name))
			t.Save(e.Player, []byte(name))
		case string(e.Data) == "finish":
			t.Finish(nil)
		}
	}
}

func (n *names) Rows(*game.Rows)     {}
func (n *names) Load(b []byte) error { return json.Unmarshal(b, n) }

func (n *names) Save(b []byte) []byte {
	state, _ := json.Marshal(n) // a map of numbers cannot fail
	return append(b, state...)
}

func (n *names) Scores(s []game.Score) []game.Score {
	for player, points := range n.Points {
		s = append(s, game.Score{Player: player, Points: points})
	}
	return s
}

func checkRoom(request []byte) ([]byte, error) {
	if bytes.Contains(request, []byte("lava")) {
		return nil, errors.New("there is no such map")
	}
	return request, nil
}

type town struct {
	Name    string `show:"all"`
	Visited bool
}

// named returns a game of named matches that have the players' saves. A world takes those who enter it out of others.
func named(name string, worlds bool) game.Def {
	return structs.Rules[town]{
		Def: game.Def{Name: name, Version: 1, Saves: true, Worlds: worlds,
			Named: func(string) ([]byte, error) { return nil, nil }},
		Start: func(m *town, s game.Setup) error { m.Name = s.Name; return nil },
		Step:  func(m *town, t *structs.Tick) { m.Visited = m.Visited || len(t.Players) > 0 },
		Door: func(m *town, _ game.Visitor) error {
			if m.Name == "vault" || m.Name == "cell" && m.Visited {
				return errors.New("friends only")
			}
			return nil
		},
	}.Game()
}

type clubEntry struct {
	Color    int32
	Password string
}

type clubSettings struct {
	Mode     string `show:"all"`
	Password string
}

type club struct {
	Settings clubSettings `show:"all"`
	Colors   int32        `show:"all"`
	Members  int32        `show:"all"`
}

// clubGame lists the sum of its players' colors. A match without a mode ends with two players, and that sum.
func clubGame() game.Def {
	return structs.Rules[club]{
		Def: game.Def{Name: "club", Version: 1, Room: checkRoom, QuickplaySettings: true, Watchable: true},
		Settings: structs.Settings(clubSettings{}, func(m *club, s clubSettings) error {
			m.Settings = s
			return nil
		}),
		Options: structs.Options(clubEntry{}, func(m *club, _ game.Visitor, e clubEntry) error {
			if e.Password != m.Settings.Password {
				return errors.New("wrong password")
			}
			return nil
		}, func(m *club, t *structs.Tick, _ game.Player, e clubEntry) {
			m.Colors, m.Members = m.Colors+e.Color, m.Members+1
			if m.Members == 2 && m.Settings.Mode == "" {
				t.Finish(m.Colors)
			}
		}),
		Listing: func(m *club) any { return map[string]int32{"colors": m.Colors} },
		Step:    func(*club, *structs.Tick) {},
		Result:  int32(0),
	}.Game()
}

func main() {
	issuer := signintest.New("")
	issuer.URL = httptest.NewServer(issuer).URL
	for name, content := range map[string]string{
		"id-token": issuer.Token("ada", map[string]any{"nickname": "Ada"}),
		"players.json": fmt.Sprintf(`{"queues": {"duel": {}, "raid": {}, "club": {}, "members": {"accounts": true}},
			"sign_in": {"test": {"issuer": %q, "audience": %q}}}`, issuer.URL, signintest.Audience),
		"queues.json": `{"queues": {"duel": {"size": 2, "backfill": false}, "members": {"size": 2},
			"club": {"game": "club", "size": 2, "backfill": false},
			"raid": {"size": 2, "backfill": false, "ready_check": "60s", "roles": {"tank": 1, "healer": 1},
				"choices": {"map": ["dust", "mill"]}}}}`,
	} {
		if err := os.WriteFile(name, []byte(content), 0o600); err != nil {
			log.Fatal(err)
		}
	}
	server.Main(cluster.Config{Games: []game.Def{{
		Name: "names", Version: 1, Seats: 4, Saves: true, Room: checkRoom, Watchable: true,
		PublicSettings: func(all []byte) []byte { return all },
		Kinds:          []game.Kind{{Name: "unused", Fields: []game.Field{{Name: "x", Bits: 8}}}},
		New:            func(game.Setup) (game.Match, error) { return &names{map[uint32]int32{}}, nil },
	}, echo(), named("town", true), named("channel", false), sketch.Game(), clubGame()},
		Services: []cluster.Service{cluster.Serve(slow, doubleSlowly)}, Handler: routes})
}

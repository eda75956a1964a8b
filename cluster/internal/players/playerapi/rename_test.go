package playerapi_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/netcode/client"
)

func renamingGame() game.Def {
	def := visitsGame()
	def.Saves, def.Renames = false, true
	def.Named = func(string) ([]byte, error) { return nil, nil }
	return def
}

func (n node) wantNames(t *testing.T, match, want string) {
	t.Helper()
	var shown struct{ Roster []struct{ Name string } }
	answer := n.operate(t, "GET", "/v1/matches/"+match, "")
	check(t, json.Unmarshal([]byte(answer), &shown))
	if got := fmt.Sprint(shown.Roster); got != want {
		t.Errorf("the players are %s, want %s", got, want)
	}
}

func TestEachWayBackToASeatRenames(t *testing.T) {
	simtest.Loopback(t, func(t *testing.T) {
		ctx, play := t.Context(), connect(t)
		nodes := startCluster(t, cluster.Config{Games: []game.Def{renamingGame()}}, start)
		for way, enter := range map[string]func(*client.Server, client.Place) (client.Place, error){
			"quickplay": func(s *client.Server, _ client.Place) (client.Place, error) { return s.Quickplay(ctx, "") },
			"enter":     func(s *client.Server, _ client.Place) (client.Place, error) { return s.Enter(ctx, "", "inn") },
			"code": func(s *client.Server, room client.Place) (client.Place, error) {
				if room.Code == "" {
					return s.CreateRoom(ctx, client.RoomOptions{})
				}
				return s.JoinCode(ctx, room.Code)
			},
		} {
			player := nodes[0].player("")
			seat := play(enter(player, client.Place{}))
			for i, n := range nodes {
				want := fmt.Sprint(way, i)
				for _, name := range []string{" " + want + "\n", "", "\t"} { // the others are no names
					player.URL, player.Name = n.url, name
					_, err := enter(player, seat.Place)
					check(t, err)
					n.wantNames(t, seat.Match, "[{"+want+"}]")
				}
			}
		}
	})
}

func TestOnAuthDecidesAboutANewNameAndTheDoorDoesNot(t *testing.T) {
	simtest.Loopback(t, func(t *testing.T) {
		var closed atomic.Bool
		def := renamingGame()
		def.Door = func(game.Match, game.Visitor) error {
			if closed.Load() {
				return errors.New("closed")
			}
			return nil
		}
		n := start(t, cluster.Config{Games: []game.Def{def}, OnAuth: func(_ context.Context, v *cluster.Visit) error {
			if v.Player.Name == "Rude" {
				return cluster.Refuse("choose another name")
			}
			v.Player.Name = strings.ToUpper(v.Player.Name)
			return nil
		}})
		player := n.player("Ada")
		room := connect(t)(player.CreateRoom(t.Context(), client.RoomOptions{}))
		closed.Store(true)
		n.event(t, room.Match, "lock")
		player.Name = "Rude"
		_, err := player.Join(t.Context(), room.Match)
		wantProblem(t, err, "refused", "another name")
		n.wantNames(t, room.Match, "[{ADA}]")
		player.Name = "Bo"
		_, err = player.Join(t.Context(), room.Match)
		check(t, err)
		n.wantNames(t, room.Match, "[{BO}]")
	})
}

// sendsOn is visits, in which the operator's event "send" transfers the first player to the match named cellar.
type sendsOn struct{ *visits }

func (sendsOn) Step(t *game.Tick) {
	for _, e := range t.Events {
		if string(e.Data) == `"send"` {
			to := game.Destination{Name: "cellar"}
			_ = t.Transfer(game.Transfer{Kind: "walk", To: to, Players: []uint32{t.Players[0].Number}})
		}
	}
}

func TestOnAuthSeesTheMatchThatGetsANewName(t *testing.T) {
	for _, way := range []string{"kept", "onward by quickplay", "onward by enter"} {
		t.Run(way, func(t *testing.T) {
			simtest.Loopback(t, func(t *testing.T) {
				def := renamingGame()
				def.Arrivals = []string{"walk"}
				def.New = func(game.Setup) (game.Match, error) { return sendsOn{&visits{}}, nil }
				var last atomic.Pointer[cluster.Visit]
				onAuth := func(_ context.Context, v *cluster.Visit) error {
					last.Store(v)
					if v.Match == "" {
						return nil
					}
					if v.Player.Name == "Rude" {
						return cluster.Refuse("choose another name")
					}
					v.Player.Name = strings.ToUpper(v.Player.Name)
					return nil
				}
				n := start(t, cluster.Config{Games: []game.Def{def}, OnAuth: onAuth})
				player, matchName := n.player("Ada"), ""
				enter := func() (client.Place, error) { return player.Quickplay(t.Context(), "") }
				if way == "onward by enter" {
					enter = func() (client.Place, error) { return player.Enter(t.Context(), "", "inn") }
				}
				first := connect(t)(enter())
				first.disconnect()
				if way != "kept" {
					n.event(t, first.Match, "send")
					matchName = "cellar"
				}
				time.Sleep(2 * time.Second)
				player.Name = "Rude"
				_, err := enter()
				wantProblem(t, err, "refused", "another name")
				player.Name = "Bo"
				place, err := enter()
				check(t, err)
				if v := last.Load(); v.Match != place.Match || v.MatchName != matchName || v.Creates {
					t.Errorf("OnAuth saw %q, named %q, want %q, named %q", v.Match, v.MatchName, place.Match, matchName)
				}
				n.wantNames(t, place.Match, "[{BO}]")
			})
		})
	}
}

func TestANameFromABackendsTicketStays(t *testing.T) {
	simtest.Loopback(t, func(t *testing.T) {
		n := start(t, cluster.Config{Games: []game.Def{renamingGame()}, Players: file(t, `{"queues": {"duel": {}}}`)})
		ada, bob := n.player("Ada"), n.player("Bob")
		own, err := ada.Enter(t.Context(), "", "inn")
		check(t, err)
		var made struct {
			ID string `json:"ticket_id"`
		}
		ticket := fmt.Sprintf(`{"queue": "duel", "players": [{"id": %q, "name": "Signed"}]}`, own.Player)
		check(t, json.Unmarshal([]byte(n.operate(t, "POST", "/v1/tickets", ticket)), &made))
		match := connect(t)(bob.Queue(t.Context(), "duel", client.QueueOptions{})).Match
		var polled struct{ Place struct{ URL, Token string } }
		_, answer := do(t, "GET", n.url+"/v1/queue/"+made.ID+"?wait=5s", "", "Authorization", "Bearer "+ada.Token)
		check(t, json.Unmarshal([]byte(answer), &polled))
		connect(t)(client.Place{Match: match, URL: polled.Place.URL, Token: polled.Place.Token}, nil)
		for _, player := range []*client.Server{ada, bob} {
			player.Name = "New"
			_, err = player.Join(t.Context(), match)
			check(t, err)
		}
		n.wantNames(t, match, "[{New} {Signed}]")
	})
}

func TestRoomSettingsHaveALimitThatIsNamed(t *testing.T) {
	simtest.Loopback(t, func(t *testing.T) {
		def := renamingGame()
		def.Room = func(request []byte) ([]byte, error) { return json.Marshal(json.RawMessage(request)) } // escapes <
		player := start(t, cluster.Config{Games: []game.Def{def}}).player("Ada")
		create := func(size int) (client.Place, error) {
			words := strings.Repeat("x", size-len(`{"words":""}`))
			return player.CreateRoom(t.Context(), client.RoomOptions{Settings: map[string]string{"words": words}})
		}
		connect(t)(create(32 << 10))
		for _, size := range []int{32<<10 + 1, 100 << 10} {
			_, err := create(size)
			wantProblem(t, err, "too-large", "settings are too large: the limit is 32 KiB")
		}
		status, answer := do(t, "POST", player.URL+"/v1/rooms", `{"settings":"`+strings.Repeat("<", 20<<10)+`"}`)
		if status != 413 || !strings.Contains(answer, "64 KiB") {
			t.Errorf("settings that the game makes too large: %d %s", status, answer)
		}
	})
}

package playerapi_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"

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

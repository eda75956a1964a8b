package playerapi_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/netcode/client"
)

func TestWatch(t *testing.T) { simtest.Loopback(t, testWatch) }

func testWatch(t *testing.T) {
	open, closed := visitsGame(), visitsGame()
	open.Watchable, closed.Name = true, "closed"
	open.Door = func(_ game.Match, v game.Visitor) error {
		if v.Spectator && v.Name == "spy" {
			return errors.New("no spies")
		}
		return nil
	}
	nodes := startCluster(t, cluster.Config{Games: []game.Def{open, closed}}, start)
	ctx, ann, bob := t.Context(), nodes[0].player("ann"), nodes[1].player("bob")
	room := connect(t)(ann.CreateRoom(ctx, client.RoomOptions{}))
	nodes[0].event(t, room.Match, "lock")

	if !connect(t)(bob.WatchCode(ctx, room.Code)).Spectator {
		t.Error("the place is not a spectator's")
	}
	_, err := bob.Join(ctx, room.Match)
	wantProblem(t, err, "match-locked", "")
	if matches, err := bob.Matches(ctx); err != nil || len(matches) > 0 {
		t.Errorf("a spectator has seats in %v, error %v", matches, err)
	}
	_, err = ann.Watch(ctx, room.Match)
	wantProblem(t, err, "player-busy", "join it instead")
	_, err = nodes[2].player("spy").Watch(ctx, room.Match)
	wantProblem(t, err, "refused", "no spies")
	_, err = bob.Watch(ctx, connect(t)(ann.Quickplay(ctx, "closed")).Match)
	wantProblem(t, err, "forbidden", "cannot be watched")
}

func TestSpectatorByOnAuthHoldsNoSeat(t *testing.T) {
	simtest.Loopback(t, func(t *testing.T) {
		cfg := cluster.Config{Games: []game.Def{visitsGame()}}
		cfg.OnAuth = func(_ context.Context, v *cluster.Visit) error {
			v.Player.Spectator = v.Player.Name == "coach"
			return nil
		}
		ctx, n := t.Context(), startCluster(t, cfg, start)[0]
		room := connect(t)(n.player("ann").CreateRoom(ctx, client.RoomOptions{Seats: 2}))
		coach := n.player("coach")
		connect(t)(coach.Join(ctx, room.Match))
		connect(t)(n.player("bob").Join(ctx, room.Match))
		connect(t)(coach.Join(ctx, room.Match)) // after a reload, although the room is full
	})
}

func TestBackendsSpectatorDisplacesAnAnonymousOne(t *testing.T) {
	simtest.Loopback(t, func(t *testing.T) {
		cfg := cluster.Config{Games: []game.Def{visitsGame()}}
		cfg.Games[0].Watchable, cfg.OnAuth = true, func(context.Context, *cluster.Visit) error { return nil }
		ctx, n := t.Context(), startCluster(t, cfg, start)[0]
		room := connect(t)(n.player("ann").CreateRoom(ctx, client.RoomOptions{}))
		var newest *session
		for range 64 {
			newest = connect(t)(n.player("fan").Watch(ctx, room.Match))
		}
		path, body := "/v1/matches/"+room.Match+"/tokens", `{"players":[{"id":"referee",%s}]}`
		for fields, want := range map[string]string{
			`"viewpoint":{"team":1}`:                               "only a spectator",
			`"spectator":true,"viewpoint":{}`:                      "exactly one",
			`"spectator":true,"viewpoint":{"team":1,"player":"a"}`: "exactly one",
			`"spectator":true,"viewpoint":{"overview":true}`:       "Def.Overview",
		} {
			status, answer := do(t, "POST", n.admin+path, fmt.Sprintf(body, fields))
			if status != 400 || !strings.Contains(answer, want) {
				t.Errorf("%s: %d %s", fields, status, answer)
			}
		}
		var got struct{ Tokens map[string]string }
		answer := n.operate(t, "POST", path, fmt.Sprintf(body, `"spectator":true,"viewpoint":{"team":1}`))
		err := json.Unmarshal([]byte(answer), &got)
		connect(t)(client.Place{URL: room.URL, Token: got.Tokens["referee"]}, err)
		newest.wantEnd(t, "too many spectators")
	})
}

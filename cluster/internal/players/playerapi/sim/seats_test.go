package sim

import (
	"context"
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/netcode/token"
)

// growSmall starts nodes for some players each, with a game of 16 seats.
func growSmall(w *simtest.World, nodes, players int) {
	w.Change = func(c *cluster.Config) {
		c.MaxPlayers, c.Rooms = players, 1
		c.Games[0].Seats, c.Games[0].Hz = 16, 5
	}
	w.Grow(nodes)
	time.Sleep(5 * time.Second)
}

func wantStatus(w *simtest.World, want int, player, path string, body any) (match string) {
	w.T.Helper()
	status, got := w.Ask(w.AnyNode(w.Rand), player, "POST", path, body)
	if status != want {
		w.T.Fatalf("%s of %s: %d %v, want %d", path, player, status, got, want)
	}
	return fmt.Sprint(got["match_id"])
}

var forFour = map[string]int{"seats": 4}

func byID(match string) map[string]string { return map[string]string{"match_id": match} }

func wantPlaying(w *simtest.World, p *simtest.Player, want bool) {
	w.T.Helper()
	if _, plays := p.Last(); plays != want {
		w.Fail("%s plays: %v, want %v", p.ID, plays, want)
	}
}

func TestSimFriendsOfANewRoomPassTheLine(t *testing.T) {
	for _, nodes := range []int{1, 3} {
		t.Run(fmt.Sprint(nodes, " nodes"), func(t *testing.T) {
			simtest.Seeds(t, 1, func(w *simtest.World) {
				growSmall(w, nodes, 6)
				var rooms []string
				for i := range nodes {
					rooms = append(rooms, wantStatus(w, http.StatusCreated, fmt.Sprint("host", i), "/v1/rooms", forFour))
				}
				next := w.WaitInLine("next", "/v1/rooms", forFour)
				for i, room := range rooms {
					for k, query := range []string{"", "?line=new", "?line=new"} {
						wantStatus(w, http.StatusOK, fmt.Sprint("friend", i, k), "/v1/join"+query, byID(room))
					}
					wantStatus(w, http.StatusConflict, "fifth", "/v1/join?line=new", byID(room))
				}
				if next.Place() != "" {
					w.Fail("a room for four has started on two free seats")
				}
				if err := w.End(w.Alive()[0], rooms[0], "{}"); err != nil {
					t.Fatal(err)
				}
				w.WantServed(5*time.Second, next)
			})
		})
	}
}

func TestSimOnlyTheNewestRoomKeepsItsSeats(t *testing.T) {
	simtest.Seeds(t, 1, func(w *simtest.World) {
		growSmall(w, 3, 8)
		for range 9 { // all their seats would be half as many again as the nodes have
			wantStatus(w, http.StatusCreated, "restless", "/v1/rooms", forFour)
			time.Sleep(100 * time.Millisecond)
		}
		wantStatus(w, http.StatusCreated, "other", "/v1/rooms", forFour)
	})
}

func TestSimALateFriendWaitsInLine(t *testing.T) {
	simtest.Seeds(t, 1, func(w *simtest.World) {
		growSmall(w, 1, 4)
		n := w.Nodes[0]
		room := wantStatus(w, http.StatusCreated, "host", "/v1/rooms", forFour)
		w.TakeSeat(n, room, "host")
		other := w.WaitInLine("other", "/v1/rooms", map[string]int{"seats": 3})
		time.Sleep(20 * time.Second)
		if other.Place() != "" {
			w.Fail("the seats of a new room are given away")
		}
		w.WantServed(10*time.Second, other)
		w.TakeSeat(n, other.Place(), "other")
		wantStatus(w, http.StatusServiceUnavailable, "released", "/v1/join", byID(room))
		first, second := w.WaitInLine("first", "/v1/join", byID(room)), w.WaitInLine("second", "/v1/join", byID(room))
		wantStatus(w, http.StatusOK, "host", "/v1/join?line=new", byID(room))
		var guests []*simtest.Player
		for _, id := range []string{"x", "y"} {
			wantStatus(w, http.StatusOK, id, "/v1/join", byID(other.Place()))
			guests = append(guests, w.TakeSeat(n, other.Place(), id))
		}
		time.Sleep(30 * time.Second)
		guests[0].Client.Leave()
		for end := time.Now().Add(3 * time.Second); time.Now().Before(end); time.Sleep(50 * time.Millisecond) {
			if status, _ := w.Ask(n, "pushy", "POST", "/v1/join", byID(other.Place())); status == http.StatusOK {
				t.Fatal("a newcomer has got the seat for which others wait")
			}
		}
		w.WantServed(time.Second, first, second)
	})
}

func TestSimARoomLargerThanItsNodeStarts(t *testing.T) {
	simtest.Seeds(t, 1, func(w *simtest.World) {
		growSmall(w, 1, 8)
		wantStatus(w, http.StatusOK, "resident", "/v1/quickplay", nil)
		room := wantStatus(w, http.StatusCreated, "host", "/v1/rooms", nil)
		for i := range 6 {
			wantStatus(w, http.StatusOK, fmt.Sprint("friend", i), "/v1/join", byID(room))
		}
		wantStatus(w, http.StatusServiceUnavailable, "ninth", "/v1/join", byID(room))
	})
}

func TestSimAPromisedSeatCanBeTakenOnAFullNode(t *testing.T) {
	simtest.Seeds(t, 1, func(w *simtest.World) {
		growSmall(w, 1, 2)
		n := w.Nodes[0]
		match := wantStatus(w, http.StatusOK, "quick", "/v1/quickplay", nil)
		wantStatus(w, http.StatusOK, "slow", "/v1/quickplay", nil)
		wantPlaying(w, w.TakeSeat(n, match, "quick"), true)
		watch := func(id string) *simtest.Player {
			signed, _ := w.Keys.SignPlayer(
				token.Player{Match: match, ID: id, Spectator: true, Expiry: time.Now().Add(time.Hour)})
			defer time.Sleep(time.Second)
			return w.Enter(&simtest.Match{ID: match}, id, n.PlayURL(), signed)
		}
		wantPlaying(w, watch("viewer"), true)
		wantPlaying(w, w.TakeSeat(n, match, "slow"), true)
		wantPlaying(w, w.TakeSeat(n, match, "quick"), true) // a second tab
		wantPlaying(w, watch("latecomer"), false)
		wantPlaying(w, w.TakeSeat(n, match, "uninvited"), false)
	})
}

func TestSimEachKeyOfABackendHasItsPlace(t *testing.T) {
	simtest.Seeds(t, 1, func(w *simtest.World) {
		w.Change = func(c *cluster.Config) { c.MaxMatches = 1 }
		w.Grow(1)
		match := fmt.Sprint(w.Operate(http.StatusCreated, "POST", "/v1/matches", map[string]any{})["match_id"])
		made := make(chan [2]string, 3)
		keys := []string{"first", "second", "third"}
		for _, key := range keys {
			w.Spawn(key, func(ctx context.Context, _ *simtest.Player) {
				for ; ctx.Err() == nil; time.Sleep(time.Second) {
					if status, got := w.Call(w.Nodes[0], "POST", "/v1/matches", key, "{}"); status/100 == 2 {
						made <- [2]string{key, fmt.Sprint(got["match_id"])}
						return
					}
				}
			})
			time.Sleep(4300 * time.Millisecond)
		}
		for _, key := range keys {
			if err := w.End(w.Nodes[0], match, "{}"); err != nil {
				t.Fatal(err)
			}
			if !w.Eventually(6*time.Second, func() bool { return len(made) > 0 }) {
				t.Fatalf("the %s key gets no match", key)
			}
			got := <-made
			match = got[1]
			if got[0] != key {
				t.Fatalf("the %s key has passed the %s", got[0], key)
			}
		}
	})
}

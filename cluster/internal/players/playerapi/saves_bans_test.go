package playerapi_test

import (
	"strings"
	"testing"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/netcode/client"
)

func awaitSave(t *testing.T, s *client.Server, want string) {
	t.Helper()
	awaitProfile(t, s, "the save is "+want, func(p client.Profile) bool { return string(p.Saves["visits"]) == want })
}

func awaitBoard(t *testing.T, s *client.Server, want string) {
	t.Helper()
	eventually(t, "the board has "+want, func() bool {
		b, err := s.Board(t.Context(), "visits", client.Page{})
		var names []string
		for _, e := range b.Entries {
			names = append(names, e.Name)
		}
		return err == nil && strings.Join(names, " ") == want
	})
}

func TestRefusedJoinLeavesTheSaveWithItsMatch(t *testing.T) {
	onBothStores(t, func(t *testing.T, address string) {
		ctx, play := t.Context(), connect(t)
		n := start(t, cluster.Config{Store: address})
		ada := n.player("Ada")
		own := play(ada.Quickplay(ctx, ""))
		room := play(n.player("Bo").CreateRoom(ctx, client.RoomOptions{}))
		invited, err := ada.JoinCode(ctx, room.Code)
		check(t, err)
		n.event(t, room.Match, "lock")
		eventually(t, "the room is locked", func() bool {
			_, err := n.player("Cy").JoinCode(ctx, room.Code)
			return err != nil && strings.Contains(err.Error(), "not accepting")
		})
		dial(t, invited).wantEnd(t, "")
		n.event(t, own.Match, "save 9")
		own.disconnect()
		awaitSave(t, ada, "save 9")
	})
}

func TestSaveReturnsFromAMatchThatDidNotChangeIt(t *testing.T) {
	onBothStores(t, func(t *testing.T, address string) {
		ctx, play := t.Context(), connect(t)
		n := start(t, cluster.Config{Store: address})
		ada := n.player("Ada")
		own := play(ada.Quickplay(ctx, ""))
		room := play(n.player("Bo").CreateRoom(ctx, client.RoomOptions{}))
		// so that it does not count the visit
		n.operate(t, "POST", "/v1/matches/"+room.Match+"/pause", `{"paused":true}`)
		play(ada.JoinCode(ctx, room.Code))
		own.disconnect()
		n.event(t, own.Match, "save 8")
		eventually(t, "the change is dropped while Ada is in the room", func() bool {
			return strings.Contains(n.operate(t, "GET", "/metrics", ""), `kind="save_change_dropped"} 1`)
		})
		awaitSave(t, ada, "1")
		n.operate(t, "POST", "/v1/matches/"+room.Match+"/kick", `{"player":"`+own.Player+`"}`)
		awaitProfile(t, ada, "the first match has the save again", func(p client.Profile) bool {
			n.event(t, own.Match, "save 9")
			return string(p.Saves["visits"]) == "save 9"
		})
	})
}

func TestBanEnds(t *testing.T) {
	onBothStores(t, func(t *testing.T, address string) {
		ctx, play := t.Context(), connect(t)
		n := start(t, cluster.Config{Store: address})
		ada, eve := n.player("Ada"), n.player("Eve Evans")
		match := play(ada.Quickplay(ctx, "")).Match
		seat := play(eve.Join(ctx, match))
		n.event(t, match, "round")
		awaitBoard(t, ada, "Eve Evans Ada")
		ban := "/v1/players/" + seat.Player + "/ban"
		n.operate(t, "POST", ban, `{"reason":"spam"}`)
		seat.wantEnd(t, "spam")
		awaitBoard(t, ada, "Ada")
		n.operate(t, "POST", ban, `{"seconds":1}`)
		awaitBoard(t, ada, "Eve Evans Ada")
		play(eve.Join(ctx, match))
	})
}

func TestDeletedInARunningRound(t *testing.T) {
	onBothStores(t, func(t *testing.T, address string) {
		ctx, play := t.Context(), connect(t)
		n := start(t, withClub(t, cluster.Config{Store: address}))
		ada, eve := n.player("Ada"), n.player("Eve Evans")
		match := play(ada.Quickplay(ctx, "")).Match
		guest := play(eve.Join(ctx, match)).Player
		signIn(t, eve, "eve")
		check(t, eve.DeleteProfile(ctx))
		n.event(t, match, "finish")
		awaitBoard(t, ada, "Ada")
		if left := n.operate(t, "GET", "/v1/players/"+guest, ""); strings.Contains(left, "Eve") {
			t.Errorf("after the deletion: %s", left)
		}

		signIn(t, eve, "eve")
		n.event(t, play(eve.Quickplay(ctx, "")).Match, "finish")
		awaitBoard(t, ada, "Eve Evans Ada")
	})
}

func TestDeletedPlayerReturnsAsANewOne(t *testing.T) {
	onBothStores(t, func(t *testing.T, address string) {
		ctx, play := t.Context(), connect(t)
		n := start(t, withClub(t, cluster.Config{Store: address}))
		eve := n.player("Eve")
		signIn(t, eve, "eve")
		place, err := eve.Quickplay(ctx, "")
		seat := play(place, err)
		n.event(t, seat.Match, "save old")
		check(t, eve.DeleteProfile(ctx))
		seat.wantEnd(t, "your data has been deleted")
		signIn(t, eve, "eve")
		play(place, nil).disconnect()
		awaitSave(t, eve, "1") // the first visit
	})
}

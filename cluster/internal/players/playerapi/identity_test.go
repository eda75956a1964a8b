package playerapi_test

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/netcode/client"
)

// withClub adds a provider that takes every token as the subject, and a queue.
func withClub(t *testing.T, cfg cluster.Config) cluster.Config {
	cfg.Players, cfg.SeatHold = file(t, `{"queues": {"casual": {}, "ranked": {"accounts": true}}}`), time.Hour
	cfg.SignIn = map[string]cluster.SignIn{"club": func(_ context.Context, token string) (cluster.Account, error) {
		return cluster.Account{Subject: token}, nil
	}}
	return cfg
}

func signIn(t *testing.T, s *client.Server, subject string) client.Account {
	t.Helper()
	account, err := s.SignIn(t.Context(), "club", subject)
	check(t, err)
	return account
}

// device returns a client that has signed in without having been a guest.
func device(t *testing.T, n node, subject string) *client.Server {
	t.Helper()
	s := n.player("")
	signIn(t, s, subject)
	return s
}

func wantMatches(t *testing.T, s *client.Server, count int) {
	t.Helper()
	var last string
	defer func() {
		if t.Failed() {
			t.Logf("the player's matches: %s; want %d", last, count)
		}
	}()
	eventually(t, "the player's matches are listed", func() bool {
		list, err := s.Matches(t.Context())
		last = fmt.Sprintf("%+v, %v", list, err)
		return err == nil && len(list) == count
	})
}

func (s *session) wantEnd(t *testing.T, text string) {
	t.Helper()
	select {
	case err := <-s.ended:
		if err == nil || !strings.Contains(err.Error(), text) {
			t.Errorf("the session ended with %v, want %q", err, text)
		}
	case <-time.After(patience):
		t.Fatal("the session goes on")
	}
}

func TestSeatsAndResultsFollowIntoTheAccount(t *testing.T) {
	test := func(t *testing.T, store string) {
		ctx, play := t.Context(), connect(t)
		cfg := withClub(t, cluster.Config{Store: store, Data: t.TempDir(), Durable: true})
		n := start(t, cfg)
		ada, _, ended := missedEnd(t, n)
		room := play(ada.CreateRoom(ctx, client.RoomOptions{Seats: 1}))
		room.disconnect()
		account := signIn(t, ada, "ada")
		if !account.Kept {
			t.Error("the guest is not kept")
		}
		n.stop()
		if store != "off" { // as after v0.3.0, only the store knows
			check(t, os.Remove(filepath.Join(cfg.Data, "identities.jsonl")))
		}

		n = start(t, cfg)
		ada = device(t, n, "ada")
		wantMatches(t, ada, 1)
		wantListed(t, ada, ended, 1)
		place, err := ada.Join(ctx, ended.Match)
		check(t, err)
		wantResult(t, place)
		back := play(ada.JoinCode(ctx, room.Code)) // the only seat is the guest's
		n.operate(t, "POST", "/v1/matches/"+room.Match+"/kick", `{"player":"`+account.Player+`","reason":"rude"}`)
		back.wantEnd(t, "rude")
		_, err = ada.JoinCode(ctx, room.Code)
		wantProblem(t, err, "player-removed", "")
	}
	t.Run("no store", func(t *testing.T) { simtest.Loopback(t, func(t *testing.T) { test(t, "off") }) })
	onBothStores(t, test)
}

// Only the store knows that the guest with the seat has become this account.
func TestListsWaitForASlowStoreOrArePartial(t *testing.T) {
	simtest.Loopback(t, func(t *testing.T) {
		cfg := withClub(t, cluster.Config{Data: t.TempDir(), Durable: true})
		var latency atomic.Int64
		nodetest.Env(&cfg).Store = func(ctx context.Context, query func(context.Context) error) error {
			time.Sleep(time.Duration(latency.Load()))
			return query(ctx)
		}
		n := start(t, cfg)
		ada := n.player("Ada")
		room := connect(t)(ada.CreateRoom(t.Context(), client.RoomOptions{}))
		room.disconnect()
		signIn(t, ada, "ada")
		n.stop()
		check(t, os.Remove(filepath.Join(cfg.Data, "identities.jsonl")))
		n = start(t, cfg)
		for _, c := range []struct {
			latency    time.Duration
			list, want string
		}{
			{2500 * time.Millisecond, "matches", `"partial":true`},
			{2500 * time.Millisecond, "results", `"partial":true`},
			{600 * time.Millisecond, "matches", room.Match},
		} {
			latency.Store(int64(c.latency))
			time.Sleep(10 * time.Second)
			_, got := do(t, "GET", n.url+"/v1/me/"+c.list, "", "Authorization", "Bearer "+ada.Token)
			if !strings.Contains(got, c.want) {
				t.Errorf("%+v: %s", c, got)
			}
		}
	})
}

func TestEveryNodeKnowsTheAccount(t *testing.T) {
	simtest.Loopback(t, func(t *testing.T) {
		ctx, play := t.Context(), connect(t)
		nodes := startCluster(t, withClub(t, cluster.Config{}), start)
		ada := nodes[0].player("Ada")
		open := play(ada.Quickplay(ctx, ""))
		for range 3 {
			play(ada.CreateRoom(ctx, client.RoomOptions{}))
		}
		signIn(t, ada, "ada")
		for _, n := range nodes {
			wantMatches(t, device(t, n, "ada"), 4)
		}
		play(device(t, nodes[2], "ada").Quickplay(ctx, ""))
		open.wantEnd(t, "") // replaced
	})
}

func TestNewNodeLearnsTheAccounts(t *testing.T) {
	simtest.Loopback(t, func(t *testing.T) {
		var last cluster.Config
		nodes := startCluster(t, withClub(t, cluster.Config{}), func(t testing.TB, cfg cluster.Config) node {
			last = cfg
			return start(t, cfg)
		})
		ada := nodes[0].player("Ada")
		_, err := ada.CreateRoom(t.Context(), client.RoomOptions{})
		check(t, err)
		guest := *ada
		account := signIn(t, ada, "ada")
		last.Gossip = "127.0.0.1:0"
		guest.URL = start(t, last).url
		eventually(t, "the new node knows that the guest belongs to an account", func() bool {
			other := guest
			return !signIn(t, &other, "another").Kept
		})
		if again := signIn(t, &guest, "ada"); !again.Kept || again.Player != account.Player {
			t.Errorf("signing in again: %+v", again)
		}
	})
}

func TestPartyAfterSigningIn(t *testing.T) {
	simtest.Loopback(t, func(t *testing.T) {
		ctx, play := t.Context(), connect(t)
		n := start(t, withClub(t, cluster.Config{}))
		ada, bo := n.player("Ada"), n.player("Bo")
		room := play(ada.CreateRoom(ctx, client.RoomOptions{}))
		play(bo.JoinCode(ctx, room.Code))
		signIn(t, ada, "ada")
		signIn(t, bo, "bo")
		_, adaPlace := queue(ctx, ada, "ranked", room.Code)
		_, boPlace := queue(ctx, bo, "ranked", room.Code)
		if a, b := play(adaPlace()), play(boPlace()); a.Match != b.Match {
			t.Errorf("matches %s and %s", a.Match, b.Match)
		}
	})
}

func TestTicketFollowsIntoTheAccount(t *testing.T) {
	simtest.Loopback(t, func(t *testing.T) {
		ctx, n := t.Context(), start(t, withClub(t, cluster.Config{}))
		ada := n.player("Ada")
		_, err := ada.CreateRoom(ctx, client.RoomOptions{})
		check(t, err)
		enter := func() (ticket struct {
			ID string `json:"ticket_id"`
		}) {
			_, answer := do(t, "POST", n.url+"/v1/queue", `{"queue":"casual"}`, "Authorization", "Bearer "+ada.Token)
			check(t, json.Unmarshal([]byte(answer), &ticket))
			return ticket
		}
		before := enter()
		signIn(t, ada, "ada")
		if after := enter(); before.ID == "" || after != before {
			t.Errorf("the guest has ticket %q, the account %q", before.ID, after.ID)
		}
		_, adaPlace := queue(ctx, ada, "casual", "")
		_, boPlace := queue(ctx, n.player("Bo"), "casual", "")
		if a, b := connect(t)(adaPlace()), connect(t)(boPlace()); a.Match != b.Match {
			t.Errorf("matches %s and %s", a.Match, b.Match)
		}
	})
}

func TestBansFollowBothWays(t *testing.T) {
	onBothStores(t, func(t *testing.T, address string) {
		ctx, play := t.Context(), connect(t)
		n := start(t, withClub(t, cluster.Config{Store: address}))
		eve := n.player("Eve")
		seat := play(eve.Quickplay(ctx, ""))
		guest := *eve
		account := signIn(t, eve, "eve")
		for _, ids := range [][2]string{{account.Player, seat.Player}, {seat.Player, account.Player}} {
			n.operate(t, "POST", "/v1/players/"+ids[0]+"/ban", `{"reason":"spam"}`)
			for _, s := range []*client.Server{eve, &guest} {
				_, err := s.Quickplay(ctx, "")
				wantProblem(t, err, "banned", "spam")
			}
			_, err := guest.SignIn(ctx, "club", "another")
			wantProblem(t, err, "banned", "spam")
			n.operate(t, "DELETE", "/v1/players/"+ids[1]+"/ban", "")
			play(eve.CreateRoom(ctx, client.RoomOptions{}))
		}
		seat.wantEnd(t, "spam")
	})
}

func TestGuestOfAnAccountWithProgress(t *testing.T) {
	simtest.Loopback(t, func(t *testing.T) {
		ctx, play := t.Context(), connect(t)
		n := start(t, withClub(t, cluster.Config{Data: t.TempDir()}))
		phone, shared := n.player("Countess"), n.player("")
		signIn(t, phone, "ada")
		play(phone.CreateRoom(ctx, client.RoomOptions{}))
		awaitProfile(t, phone, "a save", func(p client.Profile) bool { return len(p.Saves) == 1 })
		play(shared.CreateRoom(ctx, client.RoomOptions{}))
		guest := *shared
		if account := signIn(t, shared, "ada"); account.Kept || account.Name != "Countess" {
			t.Errorf("account %+v", account)
		}
		wantMatches(t, shared, 1) // the guest's seat stays theirs
		wantMatches(t, &guest, 1)

		play(guest.CreateRoom(ctx, client.RoomOptions{})) // after signing out
		wantMatches(t, &guest, 2)
		wantMatches(t, phone, 1)
	})
}

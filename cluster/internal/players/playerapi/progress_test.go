package playerapi_test

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/url"
	"os"
	"os/exec"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/storage/store/storetest"
	"github.com/overtime-server/overtime/cluster/internal/testing/logtest"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/netcode/client"
)

func awaitProfile(t *testing.T, s *client.Server, what string, holds func(client.Profile) bool) {
	t.Helper()
	eventually(t, what, func() bool {
		p, err := s.Profile(t.Context())
		return err == nil && holds(p)
	})
}

func TestRankedMatch(t *testing.T) {
	onBothStores(t, func(t *testing.T, address string) {
		ctx, play := t.Context(), connect(t)
		issuer, players := withIssuer(t)
		onAuth := func(_ context.Context, v *cluster.Visit) error {
			if v.Account && v.Action == "queue" {
				return cluster.Refuse(fmt.Sprintf("skill %.0f", v.Skill))
			}
			return nil
		}
		n := start(t, cluster.Config{Store: address, Players: players, OnAuth: onAuth})
		ada, bob := n.player("Ada"), n.player("Bob'); --<i>")
		_, adaPlace := queue(ctx, ada, "casual", "")
		_, bobPlace := queue(ctx, bob, "casual", "")
		match := play(adaPlace()).Match
		quitter := play(bobPlace()).Player
		n.operate(t, "POST", "/v1/players/"+quitter+"/ban", `{"reason":"cheating"}`)
		eventually(t, "Bob is gone", func() bool {
			return !strings.Contains(n.operate(t, "GET", "/v1/players/"+quitter,
				""), match)
		})
		n.event(t, match, "finish")
		awaitProfile(t, ada, "Ada wins although Bob had more points",
			func(p client.Profile) bool { return p.Ratings["casual"] > 1000 })
		n.operate(t, "DELETE", "/v1/players/"+quitter+"/ban", "") // boards hide banned players
		board, err := ada.Board(ctx, "visits", client.Page{Limit: 1})
		check(t, err)
		if top := board.Entries[0]; top.Name != bob.Name || top.Points != 12 || board.Me.Rank != 2 || board.Next == "" {
			t.Errorf("board %+v, me %+v", board, board.Me)
		}
		n.operate(t, "POST", "/v1/players/"+quitter+"/ban", `{"reason":"cheating"}`)
		if found := n.operate(t, "GET", "/v1/players?q="+url.QueryEscape(bob.Name), ""); !strings.Contains(found,
			"cheating") {
			t.Errorf("found %s", found)
		}

		account, err := ada.SignIn(ctx, "test", issuer.Token("ada", nil))
		if err != nil || !account.Kept {
			t.Fatalf("%+v, %v", account, err)
		}
		awaitProfile(t, ada, "the account has the guest's progress", func(p client.Profile) bool {
			return p.Account && p.Scores["visits"] == 3 && string(p.Saves["visits"]) == "1"
		})
		_, err = ada.Queue(ctx, "casual", client.QueueOptions{})
		wantProblem(t, err, "refused", "skill 1105")

		check(t, bob.DeleteProfile(ctx))
		if left := n.operate(t, "GET", "/v1/players/"+quitter, ""); strings.Contains(left, "visits") ||
			!strings.Contains(left, "cheating") {
			t.Errorf("after the deletion: %s", left)
		}
		for _, board := range []string{"a\x00b", "\xff", strings.Repeat("x", 129)} {
			_, err = n.player("").Board(ctx, board, client.Page{})
			wantProblem(t, err, "invalid", "board")
		}
	})
}

func TestSavesFollowThePlayer(t *testing.T) {
	onBothStores(t, func(t *testing.T, address string) {
		ctx, play := t.Context(), connect(t)
		cfg := cluster.Config{Store: address, Data: t.TempDir()}
		n := start(t, cfg)
		ada := n.player("Ada")
		for range 5 { // without leaving the previous match
			play(ada.CreateRoom(ctx, client.RoomOptions{}))
		}
		n.stop()
		ada.URL = start(t, cfg).url
		play(ada.Quickplay(ctx, ""))
		awaitProfile(t, ada, "six visits", func(p client.Profile) bool { return string(p.Saves["visits"]) == "6" })
	})
}

func TestOnResult(t *testing.T) {
	simtest.Loopback(t, func(t *testing.T) {
		n := start(t, cluster.Config{Data: t.TempDir(), OnResult: func(r cluster.Result, w *cluster.Writes) {
			if r.Round == 1 {
				panic("a bug")
			}
			for _, p := range r.Players {
				w.Add("total / ü", p.ID, p.Points)
				w.Add("", p.ID, 1)
			}
		}})
		ada := n.player("Ada")
		match := connect(t)(ada.Quickplay(t.Context(), "")).Match
		for round := range 3 {
			n.event(t, match, "round")
			eventually(t, "the next round", func() bool {
				return strings.Contains(n.operate(t, "GET", "/v1/matches/"+match, ""), fmt.Sprintf(`"round":%d`,
					round+2))
			})
		}
		eventually(t, "two rounds count", func() bool {
			b, err := ada.Board(t.Context(), "total / ü", client.Page{})
			return err == nil && b.Me != nil && b.Me.Points == 6
		})
	})
}

func TestBanOnAllNodes(t *testing.T) {
	t.Parallel()
	ctx, nodes := t.Context(), startCluster(t, cluster.Config{Store: storetest.Postgres(t)}, start)
	eve := nodes[0].player("Eve")
	var sessions []*session
	for range 4 {
		sessions = append(sessions, connect(t)(eve.CreateRoom(ctx, client.RoomOptions{})))
	}
	unused, err := eve.CreateRoom(ctx, client.RoomOptions{})
	check(t, err)
	nodes[1].operate(t, "POST", "/v1/players/"+unused.Player+"/ban", `{"reason":"spam","seconds":3600}`)
	for _, s := range append(sessions, dial(t, unused)) {
		select {
		case err := <-s.ended:
			if err == nil || !strings.Contains(err.Error(), "spam") {
				t.Errorf("session ended with %v", err)
			}
		case <-time.After(patience):
			t.Fatal("a session goes on")
		}
	}
	eve.URL = nodes[2].url
	_, err = eve.Quickplay(ctx, "")
	wantProblem(t, err, "banned", "UTC: spam")
	nodes[0].operate(t, "DELETE", "/v1/players/"+unused.Player+"/ban", "")
	connect(t)(eve.Quickplay(ctx, ""))
}

func TestOutageAndRestart(t *testing.T) {
	t.Parallel()
	ctx, db := t.Context(), storetest.NewProxy(t, storetest.Postgres(t))
	cfg := cluster.Config{Store: db.URL, Data: t.TempDir()}
	n := start(t, cfg)
	ada := n.player("Ada")
	match := connect(t)(ada.Quickplay(ctx, "")).Match
	db.SetDown(true)
	n.event(t, match, "finish")
	eventually(t, "the result is spooled",
		func() bool { return !strings.Contains(n.operate(t, "GET", "/v1/store", ""), `"spooled":0`) })
	n.stop()

	ada.URL = start(t, cfg).url
	_, err := ada.Board(ctx, "visits", client.Page{})
	wantProblem(t, err, "unreachable", "try again")
	place, err := ada.Quickplay(ctx, "")
	check(t, err)
	s := dial(t, place)
	select {
	case <-s.welcomed:
		t.Fatal("admitted without a save")
	case <-time.After(500 * time.Millisecond):
	}
	db.SetDown(false)
	s.await(t)
	awaitProfile(t, ada, "nothing is lost", func(p client.Profile) bool {
		return string(p.Saves["visits"]) == "2" && p.Scores["visits"] == 3
	})
}

func TestStoreMistakes(t *testing.T) {
	_, secret := keyring(t)
	for want, cfg := range map[string]cluster.Config{
		"postgres://":    {Store: storetest.SQLite(t), Gossip: "127.0.0.1:0", SecretFile: secret},
		"not a database": {Store: file(t, strings.Repeat("text\n", 200))},
	} {
		if _, err := cluster.Start(complete(cfg)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %q", err, want)
		}
	}
	u, err := url.Parse(storetest.Postgres(t))
	check(t, err)
	u.User = url.UserPassword("overtime", "hunter2")
	_, err = cluster.Start(complete(cluster.Config{Store: u.String()}))
	if err == nil || !strings.Contains(err.Error(), "password") || strings.Contains(err.Error(), "hunter2") {
		t.Errorf("wrong password: %v", err)
	}
}

// processConfig is the part of a cluster.Config that a child process gets.
type processConfig struct {
	Store, SecretFile, Gossip, Link string
	Join                            []string
}

const processVariable = "OVERTIME_TEST_NODE"

// TestMain runs a node instead of the tests in the processes of startProcess.
func TestMain(m *testing.M) {
	var c processConfig
	if json.Unmarshal([]byte(os.Getenv(processVariable)), &c) != nil {
		os.Exit(m.Run())
	}
	n, err := cluster.Start(complete(cluster.Config{Store: c.Store, SecretFile: c.SecretFile, Gossip: c.Gossip,
		Link: c.Link, Join: c.Join}))
	if err != nil {
		panic(err)
	}
	fmt.Println(n.URL(), n.AdminURL(), gossipAddress(n))
	_, _ = io.Copy(io.Discard, os.Stdin) // until the parent is gone
}

// startProcess starts a node whose stop kills it.
func startProcess(t testing.TB, c cluster.Config) (n node) {
	config, err := json.Marshal(processConfig{c.Store, c.SecretFile, c.Gossip, c.Link, c.Join})
	check(t, err)
	cmd := exec.Command(os.Args[0])
	cmd.Env, cmd.Stderr = append(os.Environ(), processVariable+"="+string(config)), logtest.New(t)
	_, err = cmd.StdinPipe()
	check(t, err)
	out, err := cmd.StdoutPipe()
	check(t, err)
	check(t, cmd.Start())
	n.stop = sync.OnceFunc(func() { _ = cmd.Process.Kill(); _ = cmd.Wait() })
	t.Cleanup(n.stop)
	_, err = fmt.Fscan(bufio.NewReader(out), &n.url, &n.admin, &n.gossip)
	check(t, err)
	return n
}

func TestResultSurvivesKill(t *testing.T) {
	if testing.Short() {
		t.Skip("starts clusters of processes")
	}
	t.Parallel()
	for _, c := range []struct {
		event  string
		outage bool
	}{{"round", false}, {"round", true}, {"finish", true}} {
		t.Run(fmt.Sprint(c), func(t *testing.T) {
			ctx, db := t.Context(), storetest.NewProxy(t, storetest.Postgres(t))
			nodes := startCluster(t, cluster.Config{Store: db.URL}, startProcess)
			ada := nodes[0].player("Ada")
			s := connect(t)(ada.Quickplay(ctx, ""))
			room := connect(t)(nodes[0].player("Bob").CreateRoom(ctx, client.RoomOptions{}))
			for _, match := range []string{s.Match, room.Match} {
				eventually(t, "the match is protected", func() bool {
					return strings.Contains(nodes[0].operate(t, "GET", "/v1/matches/"+match, ""), `"protected":true`)
				})
			}
			db.SetDown(c.outage)
			nodes[0].event(t, s.Match, c.event)
			if c.event == "finish" {
				eventually(t, "the match is over", func() bool {
					status, _ := do(t, "GET", nodes[0].url+"/v1/route?match="+s.Match, "")
					return status == 404
				})
			}
			killed := 0
			for _, n := range nodes {
				if strings.Contains(s.URL, strings.TrimPrefix(n.url, "http:")+"/") {
					n.stop()
					killed++
				} else {
					ada.URL = n.url
				}
			}
			if db.SetDown(false); killed != 1 {
				t.Fatalf("%d nodes have the address %s", killed, s.URL)
			}
			awaitProfile(t, ada, "the result arrives", func(p client.Profile) bool { return p.Scores["visits"] == 3 })
			eventually(t, "the code still works",
				func() bool { _, err := ada.JoinCode(ctx, room.Code); return err == nil })
			time.Sleep(2 * time.Second) // for the other copies
			if b, err := ada.Board(ctx, "visits", client.Page{}); err != nil || b.Me.Rounds != 1 {
				t.Errorf("entry %+v, %v", b.Me, err)
			}
		})
	}
}

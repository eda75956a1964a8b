package playerapi_test

import (
	"fmt"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/storage/store/storetest"
	"github.com/overtime-server/overtime/netcode/client"
)

func (n node) awaitText(t *testing.T, path string, texts ...string) {
	t.Helper()
	for _, text := range texts {
		eventually(t, path+" has "+text, func() bool { return strings.Contains(n.operate(t, "GET", path, ""), text) })
	}
}

func awaitVisits(t *testing.T, player *client.Server, visits string) {
	t.Helper()
	awaitProfile(t, player, "the score and the save are stored", func(p client.Profile) bool {
		return string(p.Saves["visits"]) == visits && p.Scores["visits"] == int64(len(player.Name))
	})
}

func TestClusterBehindAPooler(t *testing.T) {
	t.Parallel()
	for _, n := range startCluster(t, cluster.Config{Store: storetest.Pooled(t)}, start) {
		ada := n.player("Ada")
		n.event(t, connect(t)(ada.Quickplay(t.Context(), "")).Match, "finish")
		awaitVisits(t, ada, "1")
	}
}

func TestSwitchover(t *testing.T) {
	if testing.Short() {
		t.Skip("starts two servers")
	}
	t.Parallel()
	primary, replica := storetest.Replicated(t)
	name := storetest.NewProxy(t, primary.URL)
	byName := start(t, cluster.Config{Store: name.URL})
	list := storetest.Edit(t, primary.URL, func(u *url.URL) { u.Host += "," + replica.Host })
	byList := start(t, cluster.Config{Store: list})
	ada, bob := byName.player("Ada"), byList.player("Bob")
	adaMatch := connect(t)(ada.Quickplay(t.Context(), "")).Match
	bobMatch := connect(t)(bob.Quickplay(t.Context(), "")).Match

	primary.SwitchOver(replica)
	byName.event(t, adaMatch, "finish")
	byList.event(t, bobMatch, "finish")
	awaitVisits(t, bob, "1")
	byName.awaitText(t, "/v1/store", "read only", `"available":false`)
	late := start(t, cluster.Config{Store: name.URL}) // while the name still leads to the standby

	name.SetTarget(replica.Host)
	awaitVisits(t, ada, "1")
	byName.awaitText(t, "/v1/store", `"available":true`, `"spooled":0`)
	connect(t)(late.player("Eve").Quickplay(t.Context(), ""))
}

// onScores runs a statement before every insertion of scores.
func onScores(t *testing.T, address, statement string) {
	storetest.Exec(t, address, `CREATE OR REPLACE FUNCTION fault() RETURNS trigger LANGUAGE plpgsql AS $$
		BEGIN `+statement+`; RETURN NULL; END $$;
		CREATE OR REPLACE TRIGGER fault BEFORE INSERT ON overtime_scores EXECUTE FUNCTION fault()`)
}

func TestStatusFollowsWrites(t *testing.T) {
	t.Parallel()
	address := storetest.Postgres(t)
	n := start(t, cluster.Config{Store: address})
	ada := n.player("Ada")
	onScores(t, address, `RAISE disk_full`)
	n.event(t, connect(t)(ada.Quickplay(t.Context(), "")).Match, "finish")
	n.awaitText(t, "/v1/store", `"available":false`, "disk_full", `"spooled":1`)
	n.awaitText(t, "/v1/problems", "the store is unavailable", "wait for the store: 1")
	n.awaitText(t, "/metrics", "overtime_store_available 0\n", "overtime_store_spooled 1\n")
	_, err := ada.Board(t.Context(), "visits", client.Page{})
	check(t, err)
	onScores(t, address, `NULL`)
	awaitVisits(t, ada, "1")
	n.awaitText(t, "/metrics", "overtime_store_available 1\n", "overtime_store_spool_oldest_seconds 0\n")

	// A failed ban leaves nothing in the spool that could show the recovery.
	storetest.Exec(t, address, `ALTER TABLE overtime_counters ADD CONSTRAINT fault CHECK (false) NOT VALID`)
	if status, _ := do(t, "POST", n.admin+"/v1/players/eve/ban", "{}"); status != 503 {
		t.Errorf("a ban that is not stored has status %d", status)
	}
	n.awaitText(t, "/v1/store", `"available":false`)
	storetest.Exec(t, address, `ALTER TABLE overtime_counters DROP CONSTRAINT fault`)
	n.awaitText(t, "/v1/store", `"available":true`)
}

func TestDistantDatabase(t *testing.T) {
	if testing.Short() {
		t.Skip("waits for the network")
	}
	t.Parallel()
	network := storetest.NewProxy(t, storetest.Postgres(t))
	network.SetRoundTrip(250 * time.Millisecond)
	n := start(t, cluster.Config{Store: network.URL})
	ada := n.player("Ada")
	n.event(t, connect(t)(ada.Quickplay(t.Context(), "")).Match, "finish")
	awaitVisits(t, ada, "1")
}

// BenchmarkDistantRound measures from the end of a rated round until it is in a database that is 150 ms away.
func BenchmarkDistantRound(b *testing.B) {
	ctx, address := b.Context(), storetest.Postgres(b)
	network := storetest.NewProxy(b, address)
	network.SetRoundTrip(150 * time.Millisecond)
	n := start(b, cluster.Config{Store: network.URL, OnResult: func(_ cluster.Result, w *cluster.Writes) {
		w.Default()
		w.Rate("ranked")
	}})
	near := start(b, cluster.Config{Store: address}).player("Observer")
	var match string
	for _, name := range []string{"Ada", "Grace"} {
		place, err := n.player(name).Quickplay(ctx, "")
		check(b, err)
		match = dial(b, place).await(b).Match
	}
	var sum, longest time.Duration
	polls := 0
	for round := int64(1); b.Loop(); round++ {
		time.Sleep(2*time.Second + time.Duration(round)*370*time.Millisecond%time.Second) // connections become idle
		began := time.Now()
		do(b, "POST", n.admin+"/v1/matches/"+match+"/admin", `"round"`)
		eventually(b, fmt.Sprint("round ", round), func() bool {
			polls++
			board, err := near.Board(ctx, "rating:ranked", client.Page{Limit: 2 + polls%99}) // not from the cache
			return err == nil && len(board.Entries) == 2 && board.Entries[0].Rounds == round
		})
		took := time.Since(began)
		sum, longest = sum+took, max(longest, took)
	}
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(sum.Seconds()/float64(b.N), "s/round")
	b.ReportMetric(longest.Seconds(), "s/longest")
}

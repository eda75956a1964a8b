package playerapi_test

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/netcode/client"
)

// A node opens the players file, the database and the store's spool of each release; see README.md in their folder.
func TestReleasedProgress(t *testing.T) {
	t.Parallel()
	t.Run("474c762", func(t *testing.T) { checkReleasedProgress(t, "474c762", "", "oidc", "own", "steam") })
	t.Run("ba55478c", func(t *testing.T) {
		checkReleasedProgress(t, "ba55478c", "ada", "discord", "oidc", "own", "steam") // its board is public
	})
}

// checkReleasedProgress takes the id that a guest sees of a backend's player, and the providers of the players file.
func checkReleasedProgress(t *testing.T, commit, shown string, providers ...string) {
	released := "../../../testdata/" + commit + "/"
	ctx, data := t.Context(), t.TempDir()
	db, err := os.ReadFile(released + "data/players.db")
	check(t, err)
	check(t, os.WriteFile(filepath.Join(data, "players.db"), db, 0o600))
	check(t, os.CopyFS(filepath.Join(data, "store-spool"), os.DirFS(released+"data/store-spool")))
	own := func(_ context.Context, token string) (cluster.Account, error) {
		return cluster.Account{Subject: token}, nil
	}
	n := start(t, cluster.Config{
		Data: data, Players: released + "config/players.json", SignIn: map[string]cluster.SignIn{"own": own},
	})

	bo := n.player("Bo")
	features, err := bo.Features(ctx)
	if !slices.Equal(features.Queues, []string{"casual", "ranked"}) ||
		!slices.Equal(features.Providers, providers) {
		t.Errorf("features %+v, error %v", features, err)
	}
	_, err = bo.Queue(ctx, "ranked", client.QueueOptions{})
	wantProblem(t, err, "account-required", "")

	if account, err := bo.SignIn(ctx, "own", "bo"); err != nil || account.Player != "uok2hkkhyhmxfdtrktgi2" {
		t.Errorf("the same subject is now %+v, error %v", account, err)
	}
	if p, err := bo.Profile(ctx); !p.Account || p.Scores["tally"] != 120 || string(p.Saves["tally"]) != "+20" {
		t.Errorf("profile %+v, error %v", p, err)
	}

	eventually(t, "the spooled result and save are stored", func() bool {
		board, err := bo.Board(ctx, "tally", client.Page{})
		const save = "KzMrNSsxKzArNDArMTE=" // +3+5+1+0+40+11
		return err == nil && len(board.Entries) == 2 && board.Entries[1].Rounds == 4 &&
			board.Entries[1].Player == shown && strings.Contains(n.operate(t, "GET", "/v1/players/ada", ""), save)
	})
}

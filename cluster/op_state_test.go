package cluster_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

func TestStateIsForTheFullKeyOnly(t *testing.T) {
	t.Parallel()
	type riddle struct {
		Round  int32 `show:"all"`
		Answer string
	}
	def := structs.Rules[riddle]{
		Def:   game.Def{Name: "riddle", Version: 1},
		Start: func(r *riddle, _ game.Setup) error { r.Answer = "giraffe"; return nil },
	}.Game()
	n := nodetest.Start(t, func(c *cluster.Config) { c.Games, c.AdminKey, c.AdminReadKey = []game.Def{def}, "full", "read" })
	match, err := n.Create(t.Context(), cluster.Match{Game: "riddle"})
	if err != nil {
		t.Fatal(err)
	}
	url := n.AdminURL() + "/v1/matches/" + match + "/state"
	a := nodetest.Do(t, "GET", url, "", "Authorization", "Bearer full")
	if !strings.Contains(string(a.Body), `"state":{"Round":0,"Answer":"giraffe"}`) {
		t.Errorf("status %d: %s", a.Status, a.Body)
	}
	wantStatus(t, nodetest.Do(t, "GET", url, "", "Authorization", "Bearer read"), http.StatusForbidden)
	wantStatus(t, nodetest.Do(t, "GET", url, ""), http.StatusUnauthorized)
}

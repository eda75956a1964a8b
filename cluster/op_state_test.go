package cluster

import (
	"net/http"
	"strings"
	"testing"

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
	n := startNode(t, func(c *Config) { c.Games, c.AdminKey, c.AdminReadKey = []game.Def{def}, "full", "read" })
	match, err := n.Create(t.Context(), Match{Game: "riddle"})
	if err != nil {
		t.Fatal(err)
	}
	url := n.AdminURL() + "/v1/matches/" + match + "/state"
	a := do(t, "GET", url, "", "Authorization", "Bearer full")
	if !strings.Contains(string(a.body), `"state":{"Round":0,"Answer":"giraffe"}`) {
		t.Errorf("status %d: %s", a.status, a.body)
	}
	wantStatus(t, do(t, "GET", url, "", "Authorization", "Bearer read"), http.StatusForbidden)
	wantStatus(t, do(t, "GET", url, ""), http.StatusUnauthorized)
}

package playerapi_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/netcode/client"
)

// jsonOfSize returns a JSON string.
func jsonOfSize(size int) string { return `"` + strings.Repeat("x", size-2) + `"` }

// beforeLargeSettings has a game that makes large settings of the request true.
func beforeLargeSettings() cluster.Config {
	def := visitsGame()
	def.Saves, def.PublicSettings = false, nil
	def.Room = func(request []byte) ([]byte, error) {
		if string(request) == "true" {
			return []byte(jsonOfSize(8 << 10)), nil
		}
		return request, nil
	}
	return cluster.Config{Games: []game.Def{def}, ConfirmFormat: int(journal.Format9)}
}

func (n node) createRoomWith(t *testing.T, settings string) (status int, answer string) {
	return do(t, "POST", n.url+"/v1/rooms", `{"settings":`+settings+`}`)
}

// wantNamedLimit checks that the limit which a refusal names is exact.
func (n node) wantNamedLimit(t *testing.T) {
	t.Helper()
	var limit int
	status, answer := n.createRoomWith(t, jsonOfSize(20<<10))
	_, named, _ := strings.Cut(answer, "the limit is ")
	if _, err := fmt.Sscanf(named, "%d bytes until match format 10", &limit); status != 413 || err != nil {
		t.Fatalf("large settings: %d %s", status, answer)
	}
	escaped := `"` + strings.Repeat("<", limit/2) + `"`
	for settings, want := range map[string]int{jsonOfSize(limit): 201, jsonOfSize(limit + 1): 413, escaped: 413} {
		if status, answer := n.createRoomWith(t, settings); status != want {
			t.Errorf("%d bytes, with a limit of %d: %d %s", len(settings), limit, status, answer)
		}
	}
}

func TestAClusterRefusesSettingsThatItsFormatCannotReplicate(t *testing.T) {
	simtest.Loopback(t, func(t *testing.T) {
		nodes := startCluster(t, beforeLargeSettings(), start)
		time.Sleep(5 * time.Second)
		n := nodes[0]
		n.wantNamedLimit(t)
		if status, answer := n.createRoomWith(t, "true"); status != 413 {
			t.Errorf("settings that the game makes too large: %d %s", status, answer)
		}
		status, answer := do(t, "POST", n.admin+"/v1/matches", `{"settings":`+jsonOfSize(8<<10)+`}`)
		if status != 400 || !strings.Contains(answer, "until match format 10") {
			t.Errorf("a backend's settings: %d %s", status, answer)
		}
		if problems := n.operate(t, "GET", "/v1/problems", ""); strings.Contains(problems, "visits") {
			t.Errorf("the game is blamed: %s", problems)
		}
	})
}

func TestASingleNodeRefusesOnlyPlayersSettingsThatItsFormatCannotReplicate(t *testing.T) {
	simtest.Loopback(t, func(t *testing.T) {
		cfg := beforeLargeSettings()
		cfg.Data, cfg.Durable = t.TempDir(), true
		n := start(t, cfg)
		n.wantNamedLimit(t)
		connect(t)(n.player("Ada").CreateRoom(t.Context(), client.RoomOptions{Settings: true}))
		n.operate(t, "POST", "/v1/matches", `{"settings":`+jsonOfSize(20<<10)+`}`)
	})
}

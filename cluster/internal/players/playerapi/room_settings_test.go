package playerapi_test

import (
	"strings"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
)

// jsonOfSize returns a JSON string.
func jsonOfSize(size int) string { return `"` + strings.Repeat("x", size-2) + `"` }

// withLargeSettings has a game that makes large settings of the request true.
func withLargeSettings() cluster.Config {
	def := visitsGame()
	def.Saves, def.PublicSettings = false, nil
	def.Room = func(request []byte) ([]byte, error) {
		if string(request) == "true" {
			return []byte(jsonOfSize(8 << 10)), nil
		}
		return request, nil
	}
	return cluster.Config{Games: []game.Def{def}, ConfirmFormat: int(journal.Previous)}
}

func (n node) createRoomWith(t *testing.T, settings string) (status int, answer string) {
	return do(t, "POST", n.url+"/v1/rooms", `{"settings":`+settings+`}`)
}

func TestAClusterTakesLargeSettings(t *testing.T) {
	simtest.Loopback(t, func(t *testing.T) {
		n := startCluster(t, withLargeSettings(), start)[0]
		time.Sleep(5 * time.Second)
		for _, settings := range []string{jsonOfSize(20 << 10), "true"} {
			if status, answer := n.createRoomWith(t, settings); status != 201 {
				t.Errorf("%d bytes: %d %s", len(settings), status, answer)
			}
		}
		n.operate(t, "POST", "/v1/matches", `{"settings":`+jsonOfSize(20<<10)+`}`)
	})
}

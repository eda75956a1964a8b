package lobby

import (
	"encoding/json"
	"fmt"
	"testing"

	"github.com/overtime-server/overtime/cluster/internal/players/matchmaker"
)

func TestUnknownRegionsLeaveRoomForKnownOnes(t *testing.T) {
	for _, lenient := range []bool{false, true} {
		m := NewMatcher("m")
		m.SetRegions([]string{"eu"})
		add := func(id string, latency map[string]int) ([]matchmaker.Player, error) {
			players, err := m.FitRegions("q", []matchmaker.Player{{ID: id, Latency: latency}}, lenient)
			if err == nil {
				request, _ := json.Marshal(matchmaker.Request{Game: "g", Players: players})
				m.Observe(&Ticket{ID: id, Queue: "q", State: matchmaker.Waiting, Request: request})
			}
			return players, err
		}
		for i := range 100 {
			_, err := add(fmt.Sprint("p", i), map[string]int{fmt.Sprint("relay", i): 80})
			if refused := !lenient && i >= matchmaker.MaxRegions-1; refused != (err != nil) {
				t.Fatalf("lenient %v, ticket %d: %v", lenient, i, err)
			}
		}
		got, err := add("ann", map[string]int{"eu": 30, "moon": 2000})
		if expired := m.Expired(); err != nil || fmt.Sprint(got[0].Latency) != "map[eu:30]" || len(expired) > 0 {
			t.Errorf("lenient %v: %+v, %v; expired %v", lenient, got, err, expired)
		}
	}
}

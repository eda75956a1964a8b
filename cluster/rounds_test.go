package cluster_test

import (
	"encoding/json"
	"fmt"
	"testing"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
	"github.com/overtime-server/overtime/game"
)

// series is a game of three rounds of a tick each; a round's result is its number.
type series struct{ round int }

func (s *series) Step(t *game.Tick)    { t.End(fmt.Appendf(nil, `{"round":%d}`, s.round)) }
func (s *series) Rows(*game.Rows)      {}
func (s *series) Save(b []byte) []byte { return append(b, byte(s.round)) }
func (s *series) Load(b []byte) error  { s.round = int(b[0]); return nil }

// One document has the results of all rounds of a match.
func TestResultsOfAllRounds(t *testing.T) {
	t.Parallel()
	round := 0
	n := nodetest.Start(t, func(c *cluster.Config) {
		c.Games = append(c.Games, game.Def{Name: "series", Rounds: 3, Unattended: true, Kinds: []game.Kind{{Name: "score", Fields: []game.Field{{Name: "points", Bits: 8}}}}, New: func(game.Setup) (game.Match, error) {
			round++
			return &series{round}, nil
		}})
	})
	id := nodetest.Do(t, "POST", n.AdminURL()+"/v1/matches", `{"game":"series","pause_seconds":1}`).Field(t, "match_id")
	var m struct {
		State  string
		Result struct{ Round int }
		Rounds []struct {
			Round  int
			Result struct{ Round int }
		}
	}
	nodetest.Eventually(t, "the match is over", func() bool {
		a := nodetest.Do(t, "GET", n.AdminURL()+"/v1/matches/"+id, "")
		return json.Unmarshal(a.Body, &m) == nil && m.State == "ended" && len(m.Rounds) > 0
	})
	if len(m.Rounds) != 3 || m.Result.Round != m.Rounds[2].Result.Round {
		t.Errorf("%+v", m)
	}
	for i, r := range m.Rounds {
		if r.Round != i+1 || r.Result.Round != m.Rounds[0].Result.Round+i {
			t.Errorf("round %d: %+v", i+1, r)
		}
	}
}

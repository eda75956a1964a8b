package sim

import (
	"fmt"
	"maps"
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
)

// roundTicks is how often a round of secretRound ends: between two state frames, and in the middle of a segment.
const roundTicks = 601

// secretRound is a game in which each of two players is told the round's number in secret.
type secretRound uint32

func (secretRound) Save(b []byte) []byte { return b }
func (secretRound) Load([]byte) error    { return nil }

func (m secretRound) Step(t *game.Tick) {
	if t.N%roundTicks == 0 {
		t.End(fmt.Append(nil, "round ", m))
	}
}

func (m secretRound) Rows(r *game.Rows) {
	r.Add(game.Own(1), 1, 0, int32(m), 0)
	r.Add(game.Own(2), 1, 0, int32(m), 0)
}

func TestSimOpenRoundsShowAllOfAFinishedRoundAndNothingAfterIt(t *testing.T) {
	simtest.Run(t, 1, func(sim *simtest.World) {
		w := record(sim.UseDisks(false), func(c *cluster.Config) {
			def := &c.Games[0]
			def.Hz, def.Every = 30, 3
			def.Pause, def.OpenRounds = 1, true
			def.SightView = true
			def.New = func(s game.Setup) (game.Match, error) { return secretRound(s.Round), nil }
		})
		w.Grow(3)
		time.Sleep(5 * time.Second)
		made := w.Operate(http.StatusCreated, "POST", "/v1/matches", map[string]any{})
		m := &simtest.Match{ID: made["match_id"].(string)}
		began := time.Now()
		w.TakeSeat(w.AnyNode(w.Rand), m.ID, "ann")
		w.TakeSeat(w.AnyNode(w.Rand), m.ID, "bo")
		_, answer := w.Ask(w.AnyNode(w.Rand), "ann", "POST", "/v1/replays", map[string]string{"match_id": m.ID})
		link, backend := pathOf(answer), w.link(m, 0, "player-1")
		if x := w.index(link); x.ids() != "player-1" {
			w.Fail("in the first round the index is %+v", x)
		}
		w.get(http.StatusForbidden, link+"/player-2"+w.index(link).segments()[0])

		for round := uint32(1); round <= 2; round++ {
			time.Sleep(time.Until(began.Add(time.Duration(20*round+8) * time.Second)))
			end, x := (round*roundTicks+2)/3*3, w.index(link)
			if x.ids() != "player-1 player-2 sight public" || int(30*x.Viewpoints[1].To+0.5) != int(end) {
				w.T.Fatalf("after round %d the index is %+v", round, x)
			}
			var open, closed []string
			for _, name := range x.segments() {
				if _, _, last := parseSegment(name); last <= end {
					open = append(open, name)
				} else {
					closed = append(closed, name)
				}
			}
			other := w.watchSegments(link, "player-2", open)
			latest := slices.Max(slices.Collect(maps.Values(other.chains)))
			if other.chains[end] != uint64(round) || latest != uint64(round) ||
				!slices.Contains(other.messages, fmt.Sprint("round ", round)) {
				w.Fail("round %d: the other player has the secrets %v and the messages %q", round, other.chains,
					other.messages)
			}
			if own := w.watchSegments(link, "player-1", closed); own.chains[end+60] != uint64(round+1) {
				w.Fail("round %d: the own viewpoint goes on with %v", round, own.chains)
			}
			epoch, first, _ := parseSegment(open[len(open)-1])
			for _, name := range append(closed, fmt.Sprintf("/%d/%d-%d", epoch, first, end+3)) {
				w.get(http.StatusNotFound, link+"/player-2"+name)
			}
			w.get(http.StatusForbidden, backend+"/player-2"+open[0])
			w.Boot("")
			w.Kill(w.Hosts(m)[0])
		}
		time.Sleep(5 * time.Second)
		w.end(m)
		if all := w.watch(link, "player-2"); slices.Max(slices.Collect(maps.Values(all.chains))) != 3 {
			w.Fail("after the match, the other player has %v", all.chains)
		}
	})
}

func parseSegment(name string) (epoch, first, last uint32) {
	_, _ = fmt.Sscanf(name, "/%d/%d-%d", &epoch, &first, &last) // index.segments has made it
	return epoch, first, last
}

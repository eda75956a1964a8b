package playerapi_test

import (
	"encoding/json"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/netcode/client"
	"github.com/overtime-server/overtime/schema"
)

const won = `{"winner":2}`

// missedEnd plays a match that Ada has left open when it ends. It returns her place in it.
func missedEnd(t *testing.T, n node) (ada, bo *client.Server, place client.Place) {
	ada, bo = n.player("Ada"), n.player("Bo")
	place, err := ada.CreateRoom(t.Context(), client.RoomOptions{})
	check(t, err)
	first := dial(t, place).await(t)
	connect(t)(bo.JoinCode(t.Context(), place.Code))
	first.disconnect()
	eventually(t, "Ada is offline", func() bool {
		return strings.Contains(n.operate(t, "GET", "/v1/matches/"+place.Match, ""), `"players":2,"online":1`)
	})
	n.operate(t, "POST", "/v1/matches/"+place.Match+"/end", `{"result":`+won+`}`)
	return ada, bo, place
}

type listener struct {
	client.Nop
	player  uint32
	results []string
}

func (l *listener) Welcome(_ *client.Client, w *schema.Welcome, _ bool) { l.player = w.Player }

func (l *listener) Message(_ *client.Client, kind uint8, data []byte) {
	if kind == loop.MessageResult {
		l.results = append(l.results, string(data))
	}
}

// wantResult checks that connecting to a place gives Ada the result once, and then ends.
func wantResult(t *testing.T, p client.Place) {
	t.Helper()
	var l listener
	cfg := p.Config(&l)
	cfg.Log = slog.New(slog.DiscardHandler)
	cfg.Dial = nodetest.Net.Dial
	c, err := client.New(cfg)
	check(t, err)
	if err = c.Run(t.Context()); len(l.results) != 1 || l.results[0] != won || l.player != 1 {
		t.Errorf("player %d got %q, then %v", l.player, l.results, err)
	}
}

func wantListed(t *testing.T, s *client.Server, p client.Place, player uint32) {
	t.Helper()
	list, err := s.Results(t.Context())
	check(t, err)
	if len(list) != 1 || list[0].Match != p.Match || list[0].Code != p.Code || list[0].Outcome != "finished" ||
		list[0].Player != player || string(list[0].Result) != won {
		t.Errorf("%s has the results %+v", s.Name, list)
	}
}

func TestAbsentPlayerLearnsTheResultAfterARestart(t *testing.T) {
	simtest.Loopback(t, func(t *testing.T) {
		ctx, cfg := t.Context(), cluster.Config{Data: t.TempDir(), SeatHold: time.Hour}
		n := start(t, cfg)
		ada, bo, place := missedEnd(t, n)
		n.stop()
		n = start(t, cfg)
		ada.URL, bo.URL = n.url, n.url
		wantListed(t, ada, place, 1)
		wantListed(t, bo, place, 2)

		again, err := ada.JoinCode(ctx, place.Code)
		check(t, err)
		wantResult(t, again)
		stranger := n.player("Cy")
		if list, err := stranger.Results(ctx); err != nil || len(list) > 0 {
			t.Errorf("a stranger has %+v, %v", list, err)
		}
		for _, s := range []*client.Server{ada, bo, stranger} { // clients rely on this refusal to move on
			_, err = s.Join(ctx, place.Match)
			wantProblem(t, err, "not-found", "")
		}

		join := func(guest string) (int, string) {
			return do(t, "POST", n.url+"/v1/join?ended=true", `{"match_id":"`+place.Match+`"}`,
				"Authorization", "Bearer "+guest)
		}
		if status, answer := join(ada.Token); status != 200 {
			t.Errorf("asking for the ended match: %s", answer)
		}
		var guest struct{ Token string }
		_, answer := do(t, "POST", n.url+"/v1/guest", "")
		check(t, json.Unmarshal([]byte(answer), &guest))
		if status, answer := join(guest.Token); status != 404 {
			t.Errorf("a stranger asking for the ended match: %s", answer)
		}
	})
}

func TestAbsentPlayerLearnsTheResultFromOtherNodes(t *testing.T) {
	simtest.Loopback(t, func(t *testing.T) {
		nodes := startCluster(t, cluster.Config{SeatHold: time.Hour}, start)
		ada, _, place := missedEnd(t, nodes[0])
		var others []node
		for _, n := range nodes {
			if strings.Contains(place.URL, strings.TrimPrefix(n.url, "http")+"/") {
				n.stop()
			} else {
				others = append(others, n)
			}
		}
		ada.URL = others[0].url
		again, err := ada.Join(t.Context(), place.Match)
		check(t, err)
		for _, n := range others {
			ada.URL, again.URL = n.url, "ws"+strings.TrimPrefix(n.url, "http")+"/v1/play"
			wantListed(t, ada, place, 1)
			wantResult(t, again)
		}
	})
}

func TestPlayerLearnsThatAMatchDidNotFinish(t *testing.T) {
	simtest.Loopback(t, func(t *testing.T) {
		ctx, cfg := t.Context(), cluster.Config{Data: t.TempDir(), SeatHold: time.Hour}
		n := start(t, cfg)
		ada := n.player("Ada")
		match := connect(t)(ada.CreateRoom(ctx, client.RoomOptions{})).Match
		eventually(t, "Ada has a seat", func() bool { list, _ := ada.Matches(ctx); return len(list) == 1 })
		n.stop()
		ada.URL = start(t, cfg).url
		if list, err := ada.Results(ctx); len(list) != 1 || list[0].Outcome != "shutdown" || list[0].Result != nil {
			t.Errorf("results %+v, error %v", list, err)
		}
		_, err := ada.Join(ctx, match)
		wantProblem(t, err, "not-found", "")
	})
}

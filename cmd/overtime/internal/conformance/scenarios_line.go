package conformance

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/overtime-server/overtime/schema"
)

var lineScenarios = []Scenario{
	{Name: "line", About: "waits in line at a full server, and reports its position", run: waitInLine},
	{Name: "line-proxy", About: "keeps its place through a proxy's errors, on any node", run: waitBehindProxy},
	{Name: "line-ticket", About: "polls a ticket at the node's pace, through a proxy's errors", run: waitWithTicket},
	{Name: "line-join", About: "waits in line to join a match", run: waitToJoin},
	{Name: "line-restart", About: "keeps its place across a restart, unless the player cancels", run: restartInLine},
	{Name: "line-turn", About: "keeps its token until the player is in the match", run: keepTurn},
	{Name: "first-node-dead", About: "asks the match's node about it if its first node has died", run: firstNodeDead},
	{Name: "first-node-frozen", About: "does so within seconds if that node hangs", run: firstNodeFrozen, timed: true},
}

const (
	featurePending  = "pending"
	featureFallback = "fallback"

	quickplayRoute = "POST /v1/quickplay"
	cancelPosition = 99 // at which a driver cancels
	fullProblem    = `"type":"urn:overtime:problem:full","detail":"full"`
	shedAnswer     = `{"line":{"text":"busy","rest_s":2}}`
	scriptRest     = 2 * time.Second // as in shedAnswer
)

func waitInLine(t *trial) {
	r := t.single(nodeConfig{MaxMatches: 1}, 0) // quickplay may not enter that match
	d := t.start(task{Server: r.owner.Players, Feature: "line"})
	t.await("the client did not keep reporting position 1", func() bool {
		return len(d.events["waiting"]) >= 2 && d.last("waiting").Value == 1.0
	})
	req, err := http.NewRequestWithContext(t.ctx, http.MethodDelete, r.owner.Admin+"/v1/matches/"+r.match, nil)
	t.must(err)
	resp, err := http.DefaultClient.Do(req)
	t.must(err)
	t.must(resp.Body.Close())
	d.awaitPlaying("the client did not enter a match once the server had room")
}

// poll waits for a request that may wait in line, and checks its parameters line and wait.
func (f *front) poll(route, line, wait, when string) *request {
	r := f.accept(route, when)
	if q := r.query; q.Get("line") != line || q.Get("wait") != wait || q.Get("pending") != "true" {
		f.t.fail("the client's query is %s %s, want line %q, wait %q and pending true", q.Encode(), when, line, wait)
	}
	return r
}

// pollAfterRest answers a request with a body that has scriptRest, and returns the next one.
func (f *front) pollAfterRest(r *request, status int, body, line, wait string) *request {
	answered := time.Now()
	r.answer(status, body)
	r = f.poll(r.route, line, wait, "after the response "+body)
	if rest := r.at.Sub(answered); rest < scriptRest*9/10 {
		f.t.fail("the client paused for only %v after the response %s", rest.Round(time.Millisecond), body)
	}
	return r
}

// inLine returns the body of a pending response.
func inLine(token string, position int, rest time.Duration) string {
	return fmt.Sprintf(`{"line":{"token":%q,"position":%d,"rest_s":%g,"waited_s":1,"text":"in line"}}`,
		token, position, rest.Seconds())
}

// place returns the body of a place in the scripted match.
func (s *script) place() string {
	return fmt.Sprintf(`{"match_id":%q,"game":%q,"url":%q,"token":%q,"player_id":"ann"}`,
		s.match, s.game, s.home.url, playerToken)
}

// admit lets in a client that has got a place.
func (s *script) admit(d *driver) {
	s.home.accept("the client did not connect to the place that it had waited for").welcome()
	d.await("welcome", 0, "the client did not report the welcome")
}

// checkPositions checks the known positions that the client has reported.
func (d *driver) checkPositions(want ...float64) {
	var got []float64
	d.t.locked(func() {
		for _, e := range d.events["waiting"] {
			if position, _ := e.Value.(float64); position > 0 {
				got = append(got, position)
			}
		}
	})
	if got = slices.Compact(got); !slices.Equal(got, want) {
		d.t.fail("the client reported the positions %v, want %v", got, want)
	}
}

func waitBehindProxy(t *trial) {
	s, f := t.script(), t.front()
	d := t.start(task{Server: f.url, Feature: featurePending})
	r := f.poll(quickplayRoute, "new", "", "at first")
	f.pollAfterRest(r, http.StatusAccepted, shedAnswer, "new", "").errorPage(http.StatusBadGateway)
	r = f.poll(quickplayRoute, "new", "", "after a proxy's 502")
	r = f.pollAfterRest(r, http.StatusAccepted, inLine("a", 151, scriptRest), "a", "10s")
	r.answer(http.StatusAccepted, inLine("a", 150, 0))
	f.poll(quickplayRoute, "a", "3s", "at position 150").errorPage(http.StatusGatewayTimeout)
	f.poll(quickplayRoute, "a", "3s", "after a proxy's 504").cut()
	f.poll(quickplayRoute, "a", "3s", "after a broken connection").errorPage(http.StatusNotFound)
	r = f.poll(quickplayRoute, "a", "3s", "after a proxy's 404")
	r = f.pollAfterRest(r, http.StatusAccepted, shedAnswer, "a", "3s")
	r.answer(http.StatusServiceUnavailable, "{"+fullProblem+","+inLine("b", 3, 0)[1:]) // as from an earlier release
	f.poll(quickplayRoute, "b", "3s", "after a 503 with a token").answer(http.StatusOK, s.place())
	s.admit(d)
	d.checkPositions(151, 150, 3)
}

func waitWithTicket(t *trial) {
	const (
		enter, poll = "POST /v1/queue", "GET /v1/queue/t"
		waiting     = `{"ticket_id":"t","state":"waiting","reason":"capacity","position":151,"waited_s":1,"text":"full"`
	)
	s, f := t.script(), t.front()
	d := t.start(task{Server: f.url, Feature: featurePending, Queue: "duel"})
	r := f.pollAfterRest(f.poll(enter, "", "", "at first"), http.StatusAccepted, shedAnswer, "", "")
	r.answer(http.StatusOK, waiting+"}")
	r = f.pollAfterRest(f.accept(poll, "for its ticket"), http.StatusOK, waiting+`,"rest_s":2}`, "", "10s")
	r.errorPage(http.StatusNotFound)
	r = f.pollAfterRest(f.poll(poll, "", "10s", "after a proxy's 404"), http.StatusAccepted, shedAnswer, "", "10s")
	r.answer(http.StatusOK, `{"ticket_id":"t","state":"assigned","place":`+s.place()+"}")
	s.admit(d)
	d.checkPositions(151)
}

func waitToJoin(t *trial) {
	const join = "POST /v1/join"
	s, f := t.script(), t.front()
	d := t.start(task{Server: f.url, Feature: featurePending, Match: s.match})
	f.poll(join, "new", "", "at first").answer(http.StatusServiceUnavailable, "{"+fullProblem+"}")
	f.poll(join, "new", "", "after a 503 without a token").answer(http.StatusAccepted, inLine("a", 2, 0))
	f.poll(join, "a", "3s", "at position 2").answer(http.StatusOK, s.place())
	s.admit(d)
	d.checkPositions(2)
}

func restartInLine(t *trial) {
	f := t.front()
	job := task{Server: f.url, Feature: featurePending, Folder: t.tempDir()}
	restart := func(d *driver) *driver {
		_ = d.process.Kill()
		d.process.State()
		t.locked(func() { f.waiting = nil })
		return t.start(job)
	}
	d := t.start(job)
	f.poll(quickplayRoute, "new", "", "at first").answer(http.StatusAccepted, inLine("a", 5, 0))
	f.poll(quickplayRoute, "a", "3s", "at position 5")

	d = restart(d)
	f.poll(quickplayRoute, "a", "", "after a restart").errorPage(http.StatusBadGateway)
	r := f.accept(quickplayRoute, "after a restart and a proxy's 502")
	if line := r.query.Get("line"); line != "a" {
		t.fail("the client sent line=%s after a restart and a proxy's 502, want its token", line)
	}
	r.answer(http.StatusAccepted, inLine("a", cancelPosition, 0))
	d.await("cancelled", 0, "the call did not end when it was cancelled")

	restart(d)
	f.poll(quickplayRoute, "new", "", "after the player had cancelled")
}

func keepTurn(t *trial) {
	s, f := t.script(), t.front()
	d := t.start(task{Server: f.url, Feature: featurePending, Unused: 1})
	f.poll(quickplayRoute, "new", "", "at first").answer(http.StatusAccepted, inLine("a", 1, 0))
	f.poll(quickplayRoute, "a", "3s", "at position 1").answer(http.StatusOK, s.place())
	f.poll(quickplayRoute, "a", "", "after a place that it has not used").answer(http.StatusOK, s.place())
	s.admit(d)
	f.poll(quickplayRoute, "new", "", "once the player was in the match")
}

func firstNodeDead(t *trial) { fallBack(t, func(f *front) { f.stop() }) }

func firstNodeFrozen(t *trial) { fallBack(t, func(*front) {}) } // it holds all requests

// fallBack moves the match away from the node of the place, and to one that is served under a path.
func fallBack(t *trial, fault func(first *front)) {
	const limit = 6 * time.Second
	s := t.script()
	first, api := t.front(), t.front()
	second := s.listen()
	t.locked(func() { second.url, second.api = strings.Replace(second.url, "/v1/", "/game/v1/", 1), api })
	d := t.start(task{Server: first.url, Feature: featureFallback})
	first.accept(quickplayRoute, "at first").answer(http.StatusOK, s.place())
	p := s.home.accept("the client did not connect to its place")
	fault(first)
	s.home.stop()
	p.send(func(w *schema.ServerWriter) []byte { return w.Move(schema.Move{URL: second.url}) })
	p.close(schema.CloseMoved, second.url)
	second.accept("the client did not follow a move").welcome()
	for i, call := range []struct{ route, body string }{
		{"POST /game/v1/reports", `{}`},
		{"POST /game/v1/replays", `{"url":"http://a/v1/replays/r","token":"r","expires":"2100-01-01T00:00:00Z"}`},
	} {
		began := time.Now()
		r := api.accept(call.route, "to the match's node")
		if took := r.at.Sub(began); took > limit {
			t.fail("the client turned to the match's node only after %v", took.Round(time.Second))
		}
		r.answer(http.StatusOK, call.body)
		if e := d.await("answered", i, "the call did not end with the answer to "+call.route); e.Text != "" {
			t.fail("the call failed in spite of the answer to %s: %s", call.route, e.Text)
		}
	}
}

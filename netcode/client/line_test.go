package client

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// lineScript answers each request with the next "STATUS BODY", and repeats the last. "" is a dead node, and "open"
// a request that is held until it is aborted.
type lineScript struct {
	answers, queries []string
	times            []time.Time
	timeouts         []time.Duration
}

func (s *lineScript) RoundTrip(r *http.Request) (*http.Response, error) {
	status, body, ok := strings.Cut(s.answers[min(len(s.queries), len(s.answers)-1)], " ")
	s.queries, s.times = append(s.queries, r.URL.RawQuery), append(s.times, time.Now())
	deadline, _ := r.Context().Deadline()
	s.timeouts = append(s.timeouts, time.Until(deadline))
	if status == "open" {
		<-r.Context().Done()
	}
	if !ok {
		return nil, errors.New("connection refused")
	}
	resp := &http.Response{Status: status, Header: http.Header{}, Body: io.NopCloser(strings.NewReader(body))}
	if status == "503" || status == "429" {
		resp.Header.Set("Retry-After", "3")
	}
	_, err := fmt.Sscan(status, &resp.StatusCode)
	return resp, err
}

func (s *lineScript) server() *Server {
	return &Server{URL: "http://one", Token: "guest", HTTP: &http.Client{Transport: s, Timeout: 10 * time.Second}}
}

const (
	answerFull   = `503 {"type":"urn:overtime:problem:full","detail":"no room"}`
	answerInLine = `503 {"type":"urn:overtime:problem:full",
		"line":{"token":"a","position":7,"estimate_s":150,"text":"number 7"}}`
	answerPending = `202 {"line":{"token":"a","position":7,"text":"no room: you are number 7 in line"}}`
)

func TestLineOutlastsFailures(t *testing.T) {
	for _, call := range []func(context.Context, *Server) (Place, error){
		func(ctx context.Context, s *Server) (Place, error) { return s.Quickplay(ctx, "") },
		func(ctx context.Context, s *Server) (Place, error) { return s.Enter(ctx, "", "north") },
		func(ctx context.Context, s *Server) (Place, error) { return s.CreateRoom(ctx, RoomOptions{}) },
	} {
		synctest.Test(t, func(t *testing.T) {
			script := &lineScript{answers: slices.Concat(
				[]string{answerFull, answerInLine, answerFull, "429 {}", "502 <html>", "404 gone", "401 who", "200 <html>"},
				make([]string, 100),
				[]string{`200 {"match_id":"m"}`})}
			var seen []string
			place, err := call(WithQueueStatus(t.Context(), func(s QueueStatus) {
				seen = append(seen, fmt.Sprintln(s.Reason, s.Position, s.Summary()))
			}), script.server())
			const want = "capacity 0 no room\ncapacity 7 number 7 (about 3 min)\n" +
				"capacity 0 the server is not responding\n"
			if got := strings.Join(slices.Compact(seen), ""); err != nil || place.Match != "m" || got != want {
				t.Errorf("%+v, %v after\n%s", place, err, got)
			}
			queries := []string{"line=new&pending=true", "line=a&wait=3s&pending=true"}
			if got := slices.Compact(script.queries); !slices.Equal(got, queries) {
				t.Errorf("queries: %q", got)
			}
			if got := slices.Compact(script.timeouts); fmt.Sprint(got) != "[10s 13s]" {
				t.Errorf("timeouts: %v", got)
			}
			pause := func(i int) time.Duration { return script.times[i+1].Sub(script.times[i]) }
			if pause(0) < 3*time.Second || pause(1) != time.Second || pause(50) == pause(51) {
				t.Errorf("pauses: %v, %v, and later %v, %v", pause(0), pause(1), pause(50), pause(51))
			}
		})
	}
}

func TestLineEnds(t *testing.T) {
	for want, answers := range map[string][]string{
		"full":         {answerInLine},
		"start-failed": {answerInLine, `500 {"type":"start-failed"}`},
		"banned":       {answerInLine, `403 {"type":"banned"}`},
		"match-full":   {answerPending, `409 {"type":"match-full"}`},
		"unreachable":  {`503 {"type":"unreachable"}`}, // before any wait
	} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
			defer cancel()
			_, err := (&lineScript{answers: answers}).server().Quickplay(ctx, "")
			e, ok := errors.AsType[*ServerError](err)
			if !ok || e.Type != want || errors.Is(err, context.DeadlineExceeded) != (want == "full") {
				t.Errorf("got %v, want %s", err, want)
			}
		})
	}
}

func TestCallerWhoCanNeitherSeeNorCancelGivesUp(t *testing.T) {
	for _, call := range []func(context.Context, *Server) (Place, error){
		func(ctx context.Context, s *Server) (Place, error) { return s.Quickplay(ctx, "") },
		func(ctx context.Context, s *Server) (Place, error) { return s.Enter(ctx, "", "north") },
		func(ctx context.Context, s *Server) (Place, error) { return s.CreateRoom(ctx, RoomOptions{}) },
	} {
		synctest.Test(t, func(t *testing.T) {
			held := append(slices.Repeat([]string{answerInLine}, 5), "open")
			for _, answers := range [][]string{{answerFull}, {answerInLine}, {answerInLine, ""}, {answerPending}, held} {
				began := time.Now()
				_, err := call(context.Background(), (&lineScript{answers: answers}).server())
				e, ok := errors.AsType[*ServerError](err)
				if took := time.Since(began); !ok || e.Type != "full" || took != 15*time.Second {
					t.Errorf("%v after %v", err, took)
				}
			}
			late := append(slices.Repeat([]string{answerInLine}, 60), `200 {"match_id":"m"}`)
			watching := WithQueueStatus(context.Background(), func(QueueStatus) {})
			for _, ctx := range []context.Context{t.Context(), watching} {
				if _, err := call(ctx, (&lineScript{answers: late}).server()); err != nil {
					t.Errorf("with %v: %v", ctx, err)
				}
			}
		})
	}
}

func TestOnlyATicketThatWaitsForRoomOutlastsAnOutage(t *testing.T) {
	for _, reason := range []string{"capacity", "players"} {
		synctest.Test(t, func(t *testing.T) {
			script := &lineScript{answers: slices.Concat(
				[]string{`200 {"ticket_id":"t","position":4,"reason":"` + reason + `"}`}, make([]string, 100),
				[]string{`200 {"place":{"match_id":"m"}}`})}
			var seen []int
			show := func(s QueueStatus) { seen = append(seen, s.Position) }
			_, err := script.server().Queue(t.Context(), "q", QueueOptions{Status: show})
			want := map[string][]int{"capacity": {4, 0}, "players": {4}}[reason]
			if seen = slices.Compact(seen); !slices.Equal(seen, want) || (err == nil) != (reason == "capacity") {
				t.Errorf("%v after the positions %v", err, seen)
			}
		})
	}
}

func TestWaitReportsRefusalsAndSlowsDownWithoutAPlace(t *testing.T) {
	for _, c := range []struct {
		first         string
		queue, placed bool
	}{
		{first: answerFull},
		{first: answerFull, queue: true},
		{first: answerInLine, placed: true},
		{first: `200 {"ticket_id":"t","reason":"capacity"}`, queue: true, placed: true},
	} {
		synctest.Test(t, func(t *testing.T) {
			script := &lineScript{answers: slices.Concat(
				[]string{c.first}, slices.Repeat([]string{"429 {}"}, 50), []string{`200 {"place":{}}`})}
			reports := 0
			ctx := WithQueueStatus(t.Context(), func(QueueStatus) { reports++ })
			var err error
			if c.queue {
				_, err = script.server().Queue(ctx, "q", QueueOptions{})
			} else {
				_, err = script.server().Quickplay(ctx, "")
			}
			var longest float64
			for i, at := range script.times[1:] {
				longest = max(longest, at.Sub(script.times[i]).Seconds())
			}
			want, low, high := 51, 15.0, 33.0
			if c.placed {
				want, low, high = 47, 3, 7
			}
			if err != nil || reports != want || longest < low || longest > high {
				t.Errorf("%+v: %v after %d statuses, and pauses of up to %.1f s", c, err, reports, longest)
			}
		})
	}
}

func TestNodeSetsThePaceOfPolls(t *testing.T) {
	const shed, place = `202 {"line":{"text":"busy","rest_s":9}}`, `200 {"match_id":"m","place":{"match_id":"m"}}`
	for answer, query := range map[string]string{
		`200 {"ticket_id":"t","reason":"capacity","position":151,"rest_s":12.5}`: "wait=10s&pending=true",
		`202 {"line":{"token":"a","position":151,"rest_s":12.5}}`:                "line=a&wait=10s&pending=true",
		`202 {"line":{"token":"a","position":150,"rest_s":12.5}}`:                "line=a&wait=3s&pending=true",
	} {
		synctest.Test(t, func(t *testing.T) {
			script := &lineScript{answers: []string{answer, answer, shed, place}}
			var err error
			if strings.Contains(answer, "ticket_id") {
				_, err = script.server().Queue(t.Context(), "q", QueueOptions{})
			} else {
				_, err = script.server().Quickplay(t.Context(), "")
			}
			pauses := fmt.Sprint(script.times[2].Sub(script.times[1]), script.times[3].Sub(script.times[2]))
			if err != nil || pauses != "12.5s 9s" || script.queries[2] != query || script.queries[3] != query {
				t.Errorf("%v after %q, with pauses of %s", err, script.queries, pauses)
			}
		})
	}
}

func TestOutageBeforeTheFirstAnswer(t *testing.T) {
	for _, c := range []struct {
		shown       bool
		token       string
		least, most time.Duration
	}{
		{},
		{shown: true},
		{token: "a", least: blindWait, most: blindWait + 7*time.Second},
	} {
		for _, answer := range []string{"", "502 <html>"} {
			synctest.Test(t, func(t *testing.T) {
				ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
				defer cancel()
				if c.shown {
					ctx = WithQueueStatus(ctx, func(QueueStatus) {})
				}
				s, began := (&lineScript{answers: []string{answer}}).server(), time.Now()
				s.LineToken = c.token
				_, err := s.Quickplay(ctx, "")
				if took := time.Since(began); err == nil || took < c.least || took > c.most || s.LineToken != c.token {
					t.Errorf("%+v, %q: %v after %v", c, answer, err, took)
				}
			})
		}
	}
}

func TestTurnIsKeptForHalfAnHour(t *testing.T) {
	for minutes, want := range map[time.Duration]string{29: "line=a&pending=true", 31: "line=new&pending=true"} {
		synctest.Test(t, func(t *testing.T) {
			script := &lineScript{answers: []string{answerPending, `200 {"match_id":"m"}`}}
			s := script.server()
			_, first := s.Quickplay(t.Context(), "")
			time.Sleep(minutes * time.Minute)
			if _, err := s.Quickplay(t.Context(), ""); first != nil || err != nil || script.queries[2] != want {
				t.Errorf("after %d minutes: %v, %v, %q", minutes, first, err, script.queries)
			}
		})
	}
}

func TestJoinWaitsOnlyForACallerWhoSeesTheLine(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		script := &lineScript{answers: []string{answerFull, answerFull, answerPending, `200 {"match_id":"m"}`}}
		_, refused := script.server().JoinCode(t.Context(), "ABC")
		_, err := script.server().JoinCode(WithQueueStatus(t.Context(), func(QueueStatus) {}), "ABC")
		want := []string{"", "line=new&pending=true", "line=new&pending=true", "line=a&wait=3s&pending=true"}
		if refused == nil || err != nil || !slices.Equal(script.queries, want) {
			t.Errorf("%v, and then %v after %q", refused, err, script.queries)
		}
	})
}

func TestTheNextTicketPresentsALostOnesPlace(t *testing.T) {
	const entered, inLine = `200 {"ticket_id":"t"}`, `200 {"ticket_id":"t","line_token":"proof"}`
	synctest.Test(t, func(t *testing.T) {
		script := &lineScript{answers: []string{entered, inLine, `404 {"type":"no-such-ticket"}`, entered, "open", "204 "}}
		s := script.server()
		if _, err := s.Queue(t.Context(), "q", QueueOptions{}); err == nil || s.LineToken != "proof" {
			t.Fatalf("token %q after %v", s.LineToken, err)
		}
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		_, err := s.Queue(ctx, "q", QueueOptions{})
		if !strings.HasSuffix(script.queries[4], "&line=proof") || s.LineToken != "" {
			t.Errorf("token %q after the queries %q and %v", s.LineToken, script.queries, err)
		}
	})
}

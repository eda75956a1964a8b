package client

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"net/http"
	"net/url"
	"time"
)

// reasonCapacity is the QueueStatus.Reason of a player who waits for room on the servers.
const reasonCapacity = "capacity"

// staleAfter is the number of failed requests in a row after which a position is no longer shown.
const staleAfter = 5

// blindWait is how long a caller waits who can neither see the line nor cancel, and how long one who has a stored
// place waits for a node's first answer.
const blindWait = 15 * time.Second

// lineTokenLife is how long the token of a place in line is good for.
const lineTokenLife = 30 * time.Minute

// pendingQuery asks for status 202 in place of a 503 that only says to wait, which proxies take for a failure.
const pendingQuery = "pending=true"

type statusKey struct{}

// WithQueueStatus returns a context that makes the calls of [Server] report to f while the player waits: in line for
// a full server, or in a queue without QueueOptions.Status. f runs on the goroutine of the call, every few seconds.
// With such a context, Join and JoinCode wait in line too.
func WithQueueStatus(ctx context.Context, f func(QueueStatus)) context.Context {
	return context.WithValue(ctx, statusKey{}, f)
}

// statusFunc returns the function of WithQueueStatus, or nil.
func statusFunc(ctx context.Context) func(QueueStatus) {
	f, _ := ctx.Value(statusKey{}).(func(QueueStatus))
	return f
}

func reportStatus(ctx context.Context, s QueueStatus) {
	if f := statusFunc(ctx); f != nil {
		f(s)
	}
}

// Summary returns a line for the player: Text, which names the position, and the estimate if there is one.
func (s QueueStatus) Summary() string {
	switch {
	case s.Estimate == nil || *s.Estimate <= 0 || s.Hopeless:
		return s.Text
	case *s.Estimate < 90:
		return fmt.Sprintf("%s (about %.0f s)", s.Text, math.Ceil(*s.Estimate))
	}
	return fmt.Sprintf("%s (about %.0f min)", s.Text, math.Round(*s.Estimate/60))
}

// linePlace is the answer to a player who waits. It has no Token if the node was too busy to look their place up.
type linePlace struct {
	QueueStatus
	pacing
	Token string
}

// pacing is the part of an answer that tells a waiting player when to ask again.
type pacing struct {
	Rest float64 `json:"rest_s"`
}

func (p pacing) rest() time.Duration { return time.Duration(min(p.Rest, 60) * float64(time.Second)) }

// stillWaiting returns the error that status 202 with a line stands for, or nil for any other response.
func stillWaiting(resp *http.Response, text []byte) *ServerError {
	var answer struct{ Line *linePlace }
	if resp.StatusCode != http.StatusAccepted || json.Unmarshal(text, &answer) != nil || answer.Line == nil {
		return nil
	}
	return &ServerError{
		Status: http.StatusServiceUnavailable, Type: "full", Detail: "the servers are full", Retry: queuePause,
		line: answer.Line,
	}
}

// isCrowded reports whether the server works, but has too many players. e may be nil.
func (e *ServerError) isCrowded() bool {
	return e != nil && e.Status == http.StatusServiceUnavailable && (e.Type == "full" || e.Type == "busy")
}

// retryPause returns the pause after some failures in a row, the last of which is e, or nil without a response. Its
// random part keeps a crowd from returning all at once. That grows to 30 s, or to 4 s with a place to keep.
func retryPause(e *ServerError, failures int, keepPlace bool) time.Duration {
	pause := queuePause
	if e != nil {
		pause = max(pause, e.Retry)
	}
	if e != nil && e.line != nil && e.line.Rest > 0 {
		return max(pause, e.line.rest())
	}
	steps := min(failures, 8)
	if !keepPlace {
		steps = min(steps*steps, 60)
	}
	return pause + rand.N(time.Duration(steps)*time.Second/2)
}

// pollTime returns the length of a long poll at a position in line. A turn ends it anyway.
func pollTime(position int) time.Duration {
	if position > 150 {
		return 10 * time.Second
	}
	return 3 * time.Second
}

// reportFailure shows a failed request in place of a position. e is nil if there was no response.
func reportFailure(ctx context.Context, e *ServerError, waited time.Duration) {
	text := notResponding
	if e != nil {
		text = e.Detail
	}
	if e != nil && e.line != nil {
		text = e.line.Text
	}
	reportStatus(ctx, QueueStatus{State: "waiting", Reason: reasonCapacity, Text: text, Waited: waited.Seconds()})
}

// isTransient reports whether a player who waits for room outlasts an error.
func isTransient(err error) bool {
	e, _ := errors.AsType[*ServerError](err)
	return isForeign(err) || e != nil && (e.Retry != 0 || e.isCrowded())
}

// isOutage reports whether the network or a proxy says that no node can be reached.
func isOutage(err error) bool {
	if e, ok := errors.AsType[*ServerError](err); ok {
		return e.Type == "" && e.Status >= http.StatusInternalServerError
	}
	_, ok := errors.AsType[*url.Error](err)
	return ok
}

// A datedToken is a line token, and when a node has last sent it or the program has first presented it.
type datedToken struct {
	token string
	at    time.Time
}

// setLineToken dates a token by the wall clock, which also runs while the device sleeps.
func (s *Server) setLineToken(token string) {
	s.LineToken, s.dated = token, datedToken{token, time.Now().Round(0)}
}

// restoreLineToken takes up the place in line of an earlier call or run, unless it has expired.
func (s *Server) restoreLineToken() {
	s.LineToken = cmp.Or(s.LineToken, s.visits.swapTurn(""))
	switch {
	case s.LineToken == "":
	case s.LineToken != s.dated.token:
		s.setLineToken(s.LineToken)
	case time.Since(s.dated.at) > lineTokenLife:
		s.LineToken = ""
	}
}

// waitInLine repeats a request for a place while the servers are full. From then on, only ctx, blindWait or a
// permanent error ends the wait. It keeps s.LineToken up to date.
func (s *Server) waitInLine(ctx context.Context, send func(ctx context.Context, query string) error) error {
	blind := ctx.Done() == nil && statusFunc(ctx) == nil
	s.restoreLineToken()
	var full error // the last refusal for want of room
	wait, failures := "", 0
	began := time.Now()
	for request := ctx; ; request = once(ctx) {
		sent := time.Now()
		err := send(request, "?line="+url.QueryEscape(cmp.Or(s.LineToken, "new"))+wait+"&"+pendingQuery)
		refused, _ := errors.AsType[*ServerError](err)
		if refused.isCrowded() {
			full = err
		}
		returning := s.LineToken != "" && (isOutage(err) || refused != nil && refused.Retry != 0)
		reaching := time.Since(began) < blindWait && returning
		if ctx.Done() == nil && blind && (full != nil || reaching) {
			var stop context.CancelFunc
			ctx, stop = context.WithTimeout(ctx, blindWait)
			defer stop()
		}
		switch {
		case err != nil && ctx.Err() != nil:
		case !isTransient(err), full == nil && !reaching:
			return err
		case refused != nil && refused.line != nil && refused.line.Token != "":
			line := refused.line
			s.setLineToken(line.Token)
			failures = 0
			wait = "&wait=" + pollTime(line.Position).String()
			line.State, line.Reason = "waiting", reasonCapacity
			reportStatus(ctx, line.QueueStatus)
			pauseFor(ctx, max(line.rest(), queuePause-time.Since(sent)))
		default:
			failures++
			if wait == "" || failures >= staleAfter || refused != nil && refused.line != nil {
				reportFailure(ctx, refused, time.Since(began))
			}
			pauseFor(ctx, retryPause(refused, failures, s.LineToken != "" || full == nil))
		}
		if ctx.Err() != nil && blind {
			return cmp.Or(full, err)
		}
		if ctx.Err() != nil {
			s.LineToken = ""
			return fmt.Errorf("%w: %w", ctx.Err(), cmp.Or(full, err))
		}
	}
}

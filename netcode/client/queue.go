package client

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"net/url"
	"sync/atomic"
	"time"
)

// QueueOptions holds the options for [Server.Queue].
type QueueOptions struct {
	Party   string             // the code of the player's room, to queue together; all its players must pass it
	Latency map[string]float64 // round-trip time to each region, in ms; nil: see Server.Region
	Status  func(QueueStatus)  // called on the goroutine of Queue while the player waits; may be nil

	Roles   []string            // that the player would take, in order of preference; nil: any
	Choices map[string][]string // the values that the player would play, such as maps; a missing name: any

	// Accept asks the player whether they are ready, once for each ready check. It runs on a goroutine of its own, and
	// should return when ctx is done, which means that the check is over. Returning false before that declines the
	// match. If Accept is nil, a queue with a ready check refuses the player.
	Accept func(ctx context.Context, c ReadyCheck) bool
}

// QueueStatus describes the progress of [Server.Queue], or of a wait in line; see [WithQueueStatus].
type QueueStatus struct {
	State  string  // gathering (the party is not ready), waiting or accepting
	Text   string  // a description that can be shown to the player
	Waited float64 `json:"waited_s"` // seconds

	Reason   string      // a stable code for Text, such as "players" or "leaver_wait"; later servers may add some
	Estimate *float64    `json:"estimate_s"` // of the further wait, in seconds; nil if it is not known
	Hopeless bool        // waiting cannot help, as with a ping that the queue never accepts
	Accept   *ReadyCheck // while State is accepting

	// Position is the player's place in line, from 1, while the servers are full and Reason is "capacity". It is 0 if
	// it is not known. Region is where they wait, if the servers have regions.
	Position int
	Region   string
}

// A ReadyCheck asks the players of a proposed match to accept it.
type ReadyCheck struct {
	ID                string
	Left              float64 `json:"left_s"` // seconds
	Accepted, Players int
	Mine              bool // this player has accepted
}

const (
	queuePause    = time.Second     // between the requests of a party that gathers, and after a failure
	queuePatience = time.Minute     // for a server that fails
	leaveTime     = 2 * time.Second // for each request after the player has given up

	// The refusals for their ping at which a player is measured again: the first, and one about 30 s later.
	firstRemeasure, lastRemeasure = 1, 11
)

// body leaves out the options that are not set.
func (o *QueueOptions) body(queue, name string) map[string]any {
	body := map[string]any{"queue": queue, "name": name, "party": o.Party}
	if o.Latency != nil {
		body["latency_ms"] = o.Latency
	}
	if len(o.Roles) > 0 {
		body["roles"] = o.Roles
	}
	if len(o.Choices) > 0 {
		body["choices"] = o.Choices
	}
	if o.Accept != nil {
		body["can_accept"] = true
	}
	return body
}

// Queue joins a matchmaking queue, and blocks until the player has a place in a match. If ctx is done first, it leaves
// the queue and returns ctx.Err(). It retries temporary failures for up to a minute, and without a limit while the
// servers are full. If the ticket expires, or the player's party does not accept a match, the error is a
// [*ServerError] of type "ticket-expired", with a Reason.
func (s *Server) Queue(ctx context.Context, queue string, o QueueOptions) (Place, error) {
	options, err := encodeUnlessEmpty("options", s.Options)
	if err != nil {
		return Place{}, err
	}
	place, err := s.awaitTicket(ctx, queue, o)
	if err != nil || options == nil {
		return place, err
	}
	// A ticket has no options, so they follow by join. The ticket's place stays, for the team and claims in it.
	for began := time.Now(); ; pauseFor(ctx, queuePause) {
		_, err := s.rejoin(ctx, place.Match, true)
		if err == nil {
			return place, nil
		}
		if !isTransient(err) || ctx.Err() != nil || time.Since(began) > queuePatience {
			return Place{}, err
		}
	}
}

// awaitTicket is Queue without the player's options.
func (s *Server) awaitTicket(ctx context.Context, queue string, o QueueOptions) (Place, error) {
	ticket, wait, reached := "", time.Duration(0), time.Now()
	ctx = about(ctx, o.Party)
	s.restoreLineToken()
	// The request for a ticket outlasts ctx for a moment, because only its answer names the ticket to give up.
	entering, cancel := context.WithCancel(context.WithoutCancel(ctx))
	defer cancel()
	defer context.AfterFunc(ctx, func() { time.AfterFunc(leaveTime, cancel) })()
	asked := prompt{accept: o.Accept}
	defer asked.close()
	if o.Status != nil {
		ctx = WithQueueStatus(ctx, o.Status)
	}
	failures, refusals, full, began := 0, 0, false, time.Now()
	for ctx.Err() == nil {
		var t struct {
			QueueStatus
			pacing
			ID      string `json:"ticket_id"`
			Place   *placeAnswer
			Line    string `json:"line_token"`
			Role    string
			Choices json.RawMessage
		}
		var err error
		if ticket == "" {
			err = s.nearby(ctx, true, o.body(queue, s.Name), func(body map[string]any) error {
				return s.asPlayer(once(entering), http.MethodPost, "v1/queue?"+pendingQuery, body, &t)
			})
			ticket = t.ID
		} else {
			path := "v1/queue/" + ticket + "?wait=" + wait.String() + "&" + pendingQuery + asked.query()
			if s.LineToken != "" {
				path += "&line=" + url.QueryEscape(s.LineToken)
			}
			err = s.asPlayer(once(ctx), http.MethodGet, path, nil, &t)
			if err == nil || wait == 0 {
				wait = pollTime(t.Position)
			}
		}
		if t.Line != "" {
			s.setLineToken(t.Line)
		}
		if t.Hopeless && t.Reason == "ping" && o.Latency == nil {
			refusals++
			if s.remeasure(ctx, refusals, ticket, o.Party) {
				ticket, wait = "", 0
				continue
			}
		}
		refused, _ := errors.AsType[*ServerError](err)
		full = full || refused.isCrowded()
		switch {
		case refused != nil && refused.Type == "no-such-ticket" && asked.declined.Load(): // as the check ended
			return Place{}, ticketExpired("declined", "you declined the match")
		case refused != nil && refused.Retry == 0 && !(full && isTransient(err)),
			err != nil && !full && time.Since(reached) > queuePatience:
			return Place{}, err
		case t.Place != nil:
			t.Place.Role, t.Place.choices = t.Role, string(t.Choices)
			return s.take(*t.Place), nil
		case t.State == "expired":
			return Place{}, ticketExpired(t.Reason, t.Text)
		case err == nil:
			reached, failures, full = time.Now(), 0, t.Reason == reasonCapacity
			asked.follow(ctx, *s, ticket, t.Accept)
			reportStatus(ctx, t.QueueStatus)
		}
		if err != nil {
			failures++
			inLine := refused != nil && refused.line != nil
			if full && ctx.Err() == nil && (ticket == "" || failures >= staleAfter || inLine) {
				reportFailure(ctx, refused, time.Since(began))
			}
			pauseFor(ctx, retryPause(refused, failures, !full || ticket != "" || o.Party != ""))
		} else if ticket == "" {
			pauseFor(ctx, queuePause)
		} else {
			pauseFor(ctx, t.rest())
		}
	}
	s.LineToken = ""
	s.leaveQueue(context.WithoutCancel(ctx), ticket, o.Party)
	return Place{}, ctx.Err()
}

// remeasure has the next ticket measure the regions again, if that is due after so many refusals for the player's ping.
// It reports whether it has given up the ticket. That of a party stays, or the wait of the others would end.
func (s *Server) remeasure(ctx context.Context, refusals int, ticket, party string) bool {
	if refusals != firstRemeasure && refusals != lastRemeasure {
		return false
	}
	s.measured = nil
	if party == "" {
		s.leaveQueue(context.WithoutCancel(ctx), ticket, "")
	}
	return party == ""
}

func ticketExpired(reason, text string) error {
	return &ServerError{Status: http.StatusGone, Type: "ticket-expired", Detail: text, Reason: reason}
}

func pauseFor(ctx context.Context, d time.Duration) {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
}

// Choice returns the value that the queue has chosen for the match, such as its map. It returns "" if the queue has no
// such choice, or if the place was not returned by [Server.Queue].
func (p Place) Choice(name string) string {
	var choices map[string]string
	_ = json.Unmarshal([]byte(p.choices), &choices) // empty if there are none
	return choices[name]
}

// prompt runs QueueOptions.Accept for the current ready check, while Queue goes on polling.
type prompt struct {
	accept   func(context.Context, ReadyCheck) bool
	check    string
	cancel   context.CancelFunc
	declined atomic.Bool
}

func (p *prompt) query() string {
	if p.check == "" {
		return ""
	}
	return "&seen=" + url.QueryEscape(p.check)
}

func (p *prompt) close() {
	if p.cancel != nil {
		p.cancel()
	}
	p.check, p.cancel = "", nil
}

// follow takes the check of a poll, or nil. s is a copy, since a Server is not safe for concurrent use.
func (p *prompt) follow(ctx context.Context, s Server, ticket string, c *ReadyCheck) {
	if c != nil && c.ID == p.check {
		return
	}
	p.close()
	if c == nil {
		return
	}
	p.check = c.ID
	if !c.Mine && p.accept != nil {
		ctx, p.cancel = context.WithCancel(ctx)
		go p.answer(ctx, &s, ticket, *c)
	}
}

// answer asks the player, and sends their answer. The poll learns what has come of it.
func (p *prompt) answer(ctx context.Context, s *Server, ticket string, c ReadyCheck) {
	method, path := http.MethodPost, "v1/queue/"+ticket+"/accept"
	if !p.accept(ctx, c) && ctx.Err() == nil {
		method, path = http.MethodDelete, "v1/queue/"+ticket
		p.declined.Store(true)
	}
	for ; ctx.Err() == nil; pauseFor(ctx, queuePause) {
		err := s.call(ctx, method, path, nil, nil)
		if refused, ok := errors.AsType[*ServerError](err); err == nil || ok && refused.Retry == 0 {
			return
		}
	}
}

// leaveQueue may fail: the server cancels a ticket that nobody asks about.
func (s *Server) leaveQueue(ctx context.Context, ticket, party string) {
	ctx, cancel := context.WithTimeout(ctx, leaveTime)
	defer cancel()
	if ticket != "" {
		_ = s.call(ctx, http.MethodDelete, "v1/queue/"+ticket, nil, nil)
	} else if party != "" {
		_ = s.call(ctx, http.MethodDelete, "v1/parties/"+url.PathEscape(party), nil, nil)
	}
}

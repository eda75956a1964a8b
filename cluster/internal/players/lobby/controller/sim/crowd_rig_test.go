package sim

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"net/url"
	"slices"
	"sync"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/simnet"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/netcode/token"
)

type object = map[string]any

// way is a request that leads into a match.
type way struct {
	path string
	body object
}

var (
	byQuickplay = way{"/v1/quickplay", nil}
	byRoom      = way{"/v1/rooms", nil}
)

func byQueue(name string) way { return way{"/v1/queue", object{"queue": name}} }
func byName(name string) way  { return way{"/v1/enter", object{"match_name": name}} }

// crowd is players behind one address, whose requests each go to a random node. Those of send do not connect.
type crowd struct {
	*simtest.World
	home *simnet.Host
	life time.Duration // after which a match is ended; 0: never

	through []*simtest.Node // that players ask; nil: all
	current bool            // its clients take pending responses, and rest

	mu      sync.Mutex    // guards the following, and the fields of fans
	rises   int           // answers with a higher position than the one before
	silence time.Duration // the longest between two positions of one player
	fans    []*fan
}

// fan is one player of a crowd.
type fan struct {
	ID          string
	Cancel      func() // closes their tab
	way         way
	came, ended time.Time
	match       string
	last        reply
	token       string                      // of their place in line
	told        time.Time                   // their position
	estimates   map[time.Time]time.Duration // by when they were given
}

// reply is a place, a ticket or a problem.
type reply struct {
	lineStatus
	Status              int
	Type, Detail, State string
	Reason              string
	Match               string         `json:"match_id"`
	Ticket              string         `json:"ticket_id"`
	Place               *cluster.Place // also of a reply that is one
	Line                *lineStatus
	LineToken           string `json:"line_token"`
	retryAfter          string
}

type lineStatus struct {
	Token, Text, Region string
	Position            int
	Estimate            float64 `json:"estimate_s"`
	Rest                float64 `json:"rest_s"`
}

// newCrowd prepares nodes with a game for two, and room for some matches each. change may be nil.
func newCrowd(w *simtest.World, matches int, change func(*cluster.Config)) *crowd {
	queues := writeQueues(w.T, `{"queues":{"duel":{"size":2,"timeout":"30s"},"pair":{"size":2},"six":{"size":6},
		"check":{"size":2,"ready_check":"5s"}}}`)
	players := writeQueues(w.T, `{"queues":{"duel":{},"pair":{},"six":{},"check":{}}}`)
	w.Change = func(c *cluster.Config) {
		c.Queues, c.Players, c.MaxMatches, c.AddressMatches, c.Rooms = queues, players, matches, 1000, 1
		c.Games[0].Seats, c.Games[0].Hz = 2, 5
		c.Games[0].Named = func(string) ([]byte, error) { return nil, nil }
		if change != nil {
			change(c)
		}
	}
	return &crowd{World: w, home: w.Net.Host("home")}
}

// door returns nil while no node runs.
func (c *crowd) door(rng *rand.Rand) *simtest.Node {
	if c.through == nil {
		return c.AnyNode(rng)
	}
	return c.through[rng.IntN(len(c.through))]
}

// ask makes one request. The reply is empty if the node has not answered.
func (c *crowd) ask(ctx context.Context, n *simtest.Node, player, method, path string, body object) (got reply) {
	if n == nil {
		return got
	}
	bearer, _ := c.Keys.SignGuest(token.Guest{ID: player, Name: player, Expiry: time.Now().Add(time.Hour)})
	text, _ := json.Marshal(body)
	if body == nil {
		text = nil
	}
	r, _ := http.NewRequestWithContext(ctx, method, "http://"+n.Machine.Addr(8080)+path, bytes.NewReader(text))
	r.Header.Set("Authorization", "Bearer "+bearer)
	r.Header.Set("Content-Type", "application/json")
	transport := &http.Transport{DialContext: c.home.Dial, DisableKeepAlives: true}
	resp, err := (&http.Client{Transport: transport, Timeout: 15 * time.Second}).Do(r)
	if err != nil {
		return got
	}
	defer resp.Body.Close()
	text, _ = io.ReadAll(resp.Body) // the node may have been killed
	_ = json.Unmarshal(text, &got)
	if got.Match != "" && got.Ticket == "" {
		_ = json.Unmarshal(text, &got.Place)
	}
	got.retryAfter = resp.Header.Get("Retry-After")
	if got.Line != nil {
		got.lineStatus = *got.Line
	}
	if got.Place != nil {
		got.Match = got.Place.Match
	}
	return got
}

// once asks for a place without repeating that.
func (c *crowd) once(player string, by way, query string) reply {
	return c.ask(c.T.Context(), c.door(c.Rand), player, "POST", by.path+query, by.body)
}

// send lets a player wait as the clients do, until they have a match or close their tab.
func (c *crowd) send(id string, by way, patience time.Duration) *fan {
	f := &fan{ID: id, way: by, came: time.Now(), estimates: map[time.Time]time.Duration{}}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.fans = append(c.fans, f)
	p := c.Spawn(id, func(life context.Context, p *simtest.Player) {
		ctx, cancel := context.WithTimeout(life, patience)
		defer cancel()
		match := c.wait(ctx, p.Rand, f).Match
		c.mu.Lock()
		f.match, f.ended = match, time.Now()
		c.mu.Unlock()
		for match != "" && c.life > 0 && life.Err() == nil && time.Since(f.ended) < c.life+5*time.Second {
			time.Sleep(max(time.Second, c.life-time.Since(f.ended)))
			if c.End(c.AnyNode(p.Rand), match, "{}") == nil {
				return
			}
		}
	})
	f.Cancel = p.Cancel
	return f
}

// wait returns the reply that has a match, or one that is final. It is empty if ctx ends first.
func (c *crowd) wait(ctx context.Context, rng *rand.Rand, f *fan) reply {
	method := "POST"
	path := f.way.path
	body := f.way.body
	query := url.Values{"line": {cmp.Or(f.token, "new")}}
	if c.current {
		query.Set("pending", "true")
	}
	if path == "/v1/queue" {
		query.Del("line")
	}
	for ctx.Err() == nil {
		next := time.Now().Add(time.Second)
		got := c.ask(ctx, c.door(rng), f.ID, method, path+"?"+query.Encode(), body)
		wait := "3s"
		if c.current && got.Position > 150 {
			wait = "10s"
		}
		switch {
		case got.Match != "":
			return got
		case got.State == "expired" || got.Status == http.StatusTooManyRequests:
			c.Fail("%s is told %+v", f.ID, got)
			return got
		case got.Status/100 == 4:
			return got
		case got.Token != "":
			query.Set("line", got.Token)
			query.Set("wait", wait)
		case got.Ticket != "" && method == "POST":
			method, path, body, next = "GET", "/v1/queue/"+got.Ticket, nil, time.Now()
		case got.Ticket != "":
			query.Set("wait", wait)
			next = time.Now()
		case got.State == "" && c.current: // after a failure
			next = time.Now().Add(time.Second + time.Duration(rng.Int64N(int64(3*time.Second))))
		}
		if c.current && got.Rest > 0 {
			next = time.Now().Add(time.Duration(got.Rest * float64(time.Second)))
		}
		c.note(f, got)
		sleep(ctx, time.Until(next))
	}
	return reply{}
}

// note keeps what a waiting player has been told.
func (c *crowd) note(f *fan, got reply) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if f.last.Position > 0 && got.Position > f.last.Position {
		c.rises++
	}
	if got.Position > 0 {
		c.silence, f.told = max(c.silence, time.Since(cmp.Or(f.told, time.Now()))), time.Now()
	}
	f.last, f.token = got, cmp.Or(got.Token, f.token)
	if got.Estimate > 0 && got.Position > 0 {
		f.estimates[time.Now()] = time.Duration(got.Estimate) * time.Second
	}
}

// sleep reports whether the time has passed before ctx has ended.
func sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-time.After(d):
		return ctx.Err() == nil
	case <-ctx.Done():
		return false
	}
}

// see returns a copy of a player's state.
func (c *crowd) see(f *fan) fan {
	c.mu.Lock()
	defer c.mu.Unlock()
	return *f
}

// served returns the match that a player gets within some seconds.
func (c *crowd) served(f *fan) string {
	c.T.Helper()
	if !c.Eventually(6*time.Second, func() bool { return c.see(f).match != "" }) {
		c.T.Fatalf("%s still waits: %+v", f.ID, c.see(f).last)
	}
	return c.see(f).match
}

// fill creates matches until the nodes are full.
func (c *crowd) fill(body string) (matches []string) {
	for refused := 0; refused < 5; time.Sleep(500 * time.Millisecond) {
		refused++
		if status, got := c.Call(c.Alive()[0], "POST", "/v1/matches", "", body); status == http.StatusCreated {
			matches, refused = append(matches, fmt.Sprint(got["match_id"])), 0
		}
	}
	return matches
}

func (c *crowd) end(match string) {
	if err := c.End(c.Alive()[0], match, "{}"); err != nil {
		c.Fail("ending %s: %v", match, err)
	}
}

// order counts the players who were served, and those of them who passed an equal one who had come 5 s earlier.
// Answers that are less than half a second apart count as simultaneous.
func (c *crowd) order() (served, passing int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, f := range c.fans {
		if f.match == "" {
			continue
		}
		served++
		if slices.ContainsFunc(c.fans, func(x *fan) bool {
			waits := x.ended.IsZero() || x.ended.Sub(f.ended) > time.Second/2
			return waits && x.way.path == f.way.path && f.came.Sub(x.came) >= 5*time.Second
		}) {
			passing++
		}
	}
	return served, passing
}

// goodEstimates counts the estimates that served players were given since a time, and those that were right within a
// factor of 2, or 5 s.
func (c *crowd) goodEstimates(since time.Time) (good, all int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, f := range c.fans {
		for at, estimate := range f.estimates {
			if took := f.ended.Sub(at); f.match != "" && at.After(since) {
				all++
				if (took - estimate).Abs() <= max(5*time.Second, min(took, estimate)) {
					good++
				}
			}
		}
	}
	return good, all
}

// leaderTraffic returns how many calls and bytes the leader sends and receives in a second, over a period.
func (c *crowd) leaderTraffic(d time.Duration) (calls, bytes float64) {
	before := lobbyOwner(c.World).Operator.Counters().Cluster.Totals
	time.Sleep(d)
	after := lobbyOwner(c.World).Operator.Counters().Cluster.Totals
	rate := func(name string) float64 {
		return float64(after[name+"_in"]+after[name+"_out"]-before[name+"_in"]-before[name+"_out"]) / d.Seconds()
	}
	return rate("link_calls"), rate("link_bytes")
}

// problems returns the texts of all nodes' problems of the kind "players".
func (c *crowd) problems() (texts []string) {
	for _, n := range c.Alive() {
		for _, p := range c.Problems(n) {
			if p.Kind == "players" {
				texts = append(texts, p.Text)
			}
		}
	}
	return texts
}

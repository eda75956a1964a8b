package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/server"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/netcode/client"
	"github.com/overtime-server/overtime/schema"
)

// This file is also compiled into the last release, like the games, so it may use only what that has.

// scriptPatience bounds each wait of a script. Only a release that lacks the awaited behavior uses it up.
const scriptPatience = time.Minute

// scriptedServer is a program of unchanged games, and the scripts that play them at the same time on one node.
type scriptedServer struct {
	games   []game.Def
	flags   []string
	files   map[string]string // by name: the contents of a file in the node's working folder
	scripts map[string]func(*script)
}

// scriptedServers has the servers by their value of asProgram.
var scriptedServers = map[string]scriptedServer{}

// runScripted runs the server of that name and exits, or returns if there is none. The command "play URL ADMIN" runs
// its scripts with the client of the same build, and prints their notes.
func runScripted(name string) {
	srv, ok := scriptedServers[name]
	if !ok {
		return
	}
	play := func(c *server.Call) error {
		var all sync.WaitGroup
		roomy := !slices.Contains(srv.flags, "--max-matches")
		for title, run := range srv.scripts {
			all.Go(func() { run(&script{name + "/" + title, c.Args[0], c.Args[1], roomy}) })
		}
		all.Wait()
		return nil
	}
	commands := []server.Command{{Name: "play", Run: play}}
	(&server.Program{Config: cluster.Config{Games: srv.games}, Commands: commands}).Main()
}

// script is one situation. It waits for events and ticks, never for the clock, so that load changes none of its notes.
type script struct {
	name, url, admin string
	roomy            bool // the node is full only while a busy machine leaves it short of CPU
}

// note prints a line of the transcript.
func (s *script) note(label string, value any) { fmt.Printf("%s/%s: %v\n", s.name, label, value) }

// must ends the process after an error that leaves nothing to observe.
func (s *script) must(err error) {
	if err != nil {
		fmt.Fprintf(os.Stderr, "%s: %v\n", s.name, err)
		os.Exit(1)
	}
}

// eventually reports whether something holds within scriptPatience.
func (s *script) eventually(holds func() bool) bool {
	for end := time.Now().Add(scriptPatience); !holds(); time.Sleep(50 * time.Millisecond) {
		if time.Now().After(end) {
			return false
		}
	}
	return true
}

// await is eventually for what the script cannot do without.
func (s *script) await(what string, holds func() bool) {
	if !s.eventually(holds) {
		s.must(fmt.Errorf("%s: not within %v", what, scriptPatience))
	}
}

// operate calls the admin API until it succeeds.
func (s *script) operate(method, path, body string, into any) {
	s.await(method+" "+path, func() bool {
		r, err := http.NewRequest(method, s.admin+path, strings.NewReader(body))
		s.must(err)
		r.Header.Set("Content-Type", "application/json")
		resp, err := http.DefaultClient.Do(r)
		s.must(err)
		defer resp.Body.Close()
		return resp.StatusCode/100 == 2 && json.NewDecoder(resp.Body).Decode(into) == nil
	})
}

// actor is a scripted player.
type actor struct {
	*client.Server
	script  *script
	place   client.Place
	session *client.Session
	calls   int
	replies map[string]string // by the id of the call
	results []string
}

func (s *script) guest(name string) *actor {
	return &actor{script: s, Server: &client.Server{URL: s.url, Name: name, HTTP: &http.Client{Transport: s}}}
}

// RoundTrip repeats a request that a roomy node refuses for its load, unless the client waits in line with it.
func (s *script) RoundTrip(r *http.Request) (resp *http.Response, err error) {
	s.await(r.URL.Path, func() bool {
		again := r.Clone(r.Context())
		if r.GetBody != nil {
			again.Body, _ = r.GetBody() // of a buffer
		}
		resp, err = http.DefaultTransport.RoundTrip(again)
		if err != nil || resp.StatusCode != http.StatusServiceUnavailable || !s.roomy || r.URL.Query().Has("line") {
			return true
		}
		_ = resp.Body.Close()
		return false
	})
	return resp, err
}

// persist repeats a request for a place while a roomy node refuses it for its load.
func (a *actor) persist(request func() (client.Place, error)) (p client.Place, err error) {
	a.script.eventually(func() bool {
		p, err = request()
		refused, _ := errors.AsType[*client.ServerError](err)
		return !a.script.roomy || refused == nil || refused.Status != http.StatusServiceUnavailable
	})
	return p, err
}

func (a *actor) Quickplay(ctx context.Context, game string) (client.Place, error) {
	return a.persist(func() (client.Place, error) { return a.Server.Quickplay(ctx, game) })
}

func (a *actor) Enter(ctx context.Context, game, name string) (client.Place, error) {
	return a.persist(func() (client.Place, error) { return a.Server.Enter(ctx, game, name) })
}

func (a *actor) CreateRoom(ctx context.Context, o client.RoomOptions) (client.Place, error) {
	return a.persist(func() (client.Place, error) { return a.Server.CreateRoom(ctx, o) })
}

// invited returns a player in a new match of the backend.
func (s *script) invited(spec string) *actor {
	var made struct {
		ID     string `json:"match_id"`
		URL    string
		Tokens map[string]string
	}
	s.operate("POST", "/v1/matches", spec, &made)
	s.operate("POST", "/v1/matches/"+made.ID+"/tokens", `{"players":[{"id":"invited"}]}`, &made)
	place := client.Place{Server: s.url, Match: made.ID, URL: made.URL, Token: made.Tokens["invited"]}
	return s.guest("").join(place, nil)
}

// try connects to the place that a call has returned. It returns "admitted", or the refusal.
func (a *actor) try(p client.Place, err error) string {
	if err != nil {
		return describeRefusal(err)
	}
	cfg := p.Config(nil)
	cfg.GiveUp, cfg.Log = scriptPatience, slog.New(slog.DiscardHandler)
	a.place, a.replies = p, map[string]string{}
	a.session, err = client.PlayConfig(context.Background(), cfg)
	a.script.must(err)
	if !a.until("a welcome", func() bool { return a.session.Welcome() != nil }) {
		return describeRefusal(a.session.Err())
	}
	return "admitted"
}

// join is try for a player who must be admitted.
func (a *actor) join(p client.Place, err error) *actor {
	if outcome := a.try(p, err); outcome != "admitted" {
		a.script.must(fmt.Errorf("%s is not admitted: %s", a.Name, outcome))
	}
	return a
}

// until receives messages until something holds. It returns false if the session ends first.
func (a *actor) until(what string, holds func() bool) bool {
	a.script.await(what, func() bool {
		a.session.Update()
		for _, m := range a.session.Messages() {
			var reply struct{ ID, Value, Error json.RawMessage }
			if m.Kind == schema.MessageResult {
				a.results = append(a.results, string(m.Data))
			} else if json.Unmarshal(m.Data, &reply) == nil && reply.Error != nil {
				a.replies[string(reply.ID)] = "refused: " + string(reply.Error)
			} else {
				a.replies[string(reply.ID)] = string(reply.Value)
			}
		}
		return holds() || a.session.Err() != nil
	})
	return holds()
}

// call sends a command with a JSON argument. It returns the reply, the refusal, or why the session has ended.
func (a *actor) call(name, argument string) string {
	a.calls++
	a.script.must(a.session.Command(fmt.Appendf(nil, "%s#%d %s", name, a.calls, argument)))
	id := strconv.Quote(strconv.Itoa(a.calls))
	if !a.until("the reply to "+name, func() bool { return a.replies[id] != "" }) {
		return describeRefusal(a.session.Err())
	}
	return a.replies[id]
}

// end waits until the server has ended the session, and returns why.
func (a *actor) end() string {
	a.until("the end of the session", func() bool { return false })
	return describeRefusal(a.session.Err())
}

// leave gives up the seat.
func (a *actor) leave() {
	a.session.Leave()
	a.session.Close()
}

// linger stays for some seconds of the match's own time. The game's request "seconds" tells that.
func (a *actor) linger(seconds int) {
	now := func() int {
		n, err := strconv.Atoi(a.call("seconds", "{}"))
		a.script.must(err)
		return n
	}
	for end := now() + seconds; now() < end; {
		time.Sleep(time.Second / 2)
	}
}

// describeRefusal returns the parts of an error by which programs tell it from others, and its text for the player.
func describeRefusal(err error) string {
	if e, ok := errors.AsType[*client.ServerError](err); ok && e.Status >= 500 { // its text has the node's condition
		return fmt.Sprint(e.Status, " ", e.Type)
	} else if ok {
		return fmt.Sprintf("%d %s %q", e.Status, e.Type, e.Detail)
	}
	if e, ok := errors.AsType[*client.CloseError](err); ok {
		return fmt.Sprintf("closed %d %q", uint16(e.Code), e.Reason)
	}
	return fmt.Sprint(err)
}

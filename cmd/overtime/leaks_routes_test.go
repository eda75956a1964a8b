package main

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/overtime-server/overtime/netcode/delta"
	"github.com/overtime-server/overtime/netcode/web"
	"github.com/overtime-server/overtime/schema"
)

// A routeProbe says how the search for leaks calls a route. A word in braces stands for what the viewer knows.
type routeProbe struct {
	route  string
	path   string // if it is not that of the route
	body   string
	status int  // that some viewer must get; by default 200
	last   bool // it changes something, so it is called only after the game
}

var routeProbes = []routeProbe{
	{route: "GET /healthz"},
	{route: "GET /readyz"},
	{route: "GET /online"},
	{route: "GET /presence", path: "/presence?{ids}"},
	{route: "GET /v1/openapi.json"},
	{route: "GET /v1/features"},
	{route: "GET /v1/regions"},
	{route: "GET /v1/types/{game}", path: "/v1/types/vault"},
	{route: "GET /v1/maps/{hash}", path: "/v1/maps/0123456789abcdef", status: 404}, // only games on rows have maps
	{route: "GET /v1/route", path: "/v1/route?match={match}"},
	{route: "GET /v1/rooms", path: "/v1/rooms?limit=1"},
	{route: "GET /v1/rooms"},
	{route: "GET /v1/rooms", path: "/v1/rooms?settings=%7B%22none%22:%22%22%7D"},
	{route: "GET /v1/boards/{board}", path: "/v1/boards/vault?around=me"},
	{route: "GET /v1/me"},
	{route: "GET /v1/me/matches"},
	{route: "GET /v1/me/results"},
	{route: "GET /v1/me/ratings/{match}", path: "/v1/me/ratings/{match}"},
	{route: "POST /v1/replays", body: `{"match_id":"{match}"}`},
	{route: "POST /v1/guest", body: `{}`},
	{route: "POST /v1/signin", body: `{"provider":"none","token":"t"}`, status: 404},
	{route: "POST /v1/queue", body: `{"queue":"crowd"}`},
	{route: "GET /v1/queue/{ticket}", path: "/v1/queue/{ticket}"},
	{route: "POST /v1/queue/{ticket}/accept", path: "/v1/queue/{ticket}/accept", body: `{}`},
	{route: "DELETE /v1/queue/{ticket}", path: "/v1/queue/{ticket}", status: 204},
	{route: "DELETE /v1/parties/{code}", path: "/v1/parties/{code}", status: 204},
	{route: "POST /v1/reports", body: `{"match_id":"{match}","player_number":2,"reason":"x"}`, status: 204, last: true},
	{route: "POST /v1/join", path: "/v1/join?ended=true", body: `{"match_id":"{match}"}`, last: true},
	{route: "POST /v1/watch", body: `{"match_id":"{match}"}`, last: true},
	{route: "POST /v1/quickplay", body: `{"game":"vault"}`, last: true},
	{route: "POST /v1/enter", body: `{"game":"hall","match_name":"hall"}`, last: true},
	{route: "POST /v1/rooms", body: `{"game":"vault","settings":{"host":"nobody"}}`, status: 201, last: true},
	{route: "DELETE /v1/me", status: 204, last: true},
}

// These routes have functions of their own.
const (
	frames       = "GET /v1/play"
	rulesRoute   = "GET /v1/rules/{hash}"
	indexRoute   = `"GET " + replays.Path + "{link}"`
	segmentRoute = `"GET " + replays.Path + "{link}/{segment...}"`
	filesRoute   = "/"
)

// forwarders are the patterns that only lead to other routes.
var forwarders = []string{"/v1/", "file", "c.Pattern"}

// A leakSearch is a cluster with its viewers.
type leakSearch struct {
	*upgrade
	viewers  []*viewer
	code     string           // of the private room
	statuses map[string][]int // by route
}

func newLeakSearch(t *testing.T) *leakSearch {
	return &leakSearch{upgrade: newUpgrade(t, 3), statuses: map[string][]int{}}
}

func (s *leakSearch) alive() *node {
	return s.nodes[slices.IndexFunc(s.nodes, func(n *node) bool { return !n.Gone() })]
}

// await is within for what is reported later, and in more detail.
func (s *leakSearch) await(holds func() bool) bool {
	for end := time.Now().Add(patience); time.Now().Before(end); time.Sleep(500 * time.Millisecond) {
		if holds() {
			return true
		}
	}
	return false
}

// request keeps the response for the viewer, with its header. It returns the status and the body.
func (s *leakSearch) request(v *viewer, route, path, body string) (int, []byte) {
	method := "GET"
	if m, _, _ := strings.Cut(route, " "); m == "POST" || m == "DELETE" {
		method = m
	}
	r, err := http.NewRequestWithContext(s.Context(), method, "http://"+s.alive().player+path, strings.NewReader(body))
	if err != nil {
		s.Fatal(err)
	}
	r.Close = true
	r.Header.Set("Content-Type", "application/json")
	if v.token != "" {
		r.Header.Set("Authorization", "Bearer "+v.token)
	}
	resp, err := http.DefaultClient.Do(r)
	if err != nil {
		s.Fatal(err)
	}
	defer resp.Body.Close()
	answer, err := io.ReadAll(resp.Body)
	if err != nil {
		s.Fatal(err)
	}
	answer = inflated(answer)
	v.keep(route, fmt.Append(nil, resp.Header), answer)
	s.statuses[route] = append(s.statuses[route], resp.StatusCode)
	return resp.StatusCode, answer
}

// callRoutes has a viewer call each route with what they know, and with mistakes.
func (s *leakSearch) callRoutes(v *viewer, last bool) {
	var ids []string
	for _, other := range s.viewers {
		ids = append(ids, "id="+other.id)
	}
	var ticket struct {
		ID string `json:"ticket_id"`
	}
	for _, p := range routeProbes {
		if p.last && !last {
			continue
		}
		_, path, _ := strings.Cut(p.route, " ")
		path = cmp.Or(p.path, path)
		wrong := strings.NewReplacer("{match}", "r222222aaaaaaaaaa", "{code}", "x", "{ticket}", "x", "{ids}", "id=")
		if wrong.Replace(path+p.body) != path+p.body {
			s.request(v, p.route, wrong.Replace(path), wrong.Replace(p.body))
		}
		known := strings.NewReplacer("{match}", cmp.Or(v.match, "x"), "{code}", cmp.Or(v.code, "x"),
			"{ticket}", cmp.Or(ticket.ID, "x"), "{ids}", strings.Join(ids, "&"))
		if p.body != "" {
			s.request(v, p.route, known.Replace(path), `{"game":7`)
		}
		status, answer := s.request(v, p.route, known.Replace(path), known.Replace(p.body))
		switch {
		case status != http.StatusOK:
		case p.route == "POST /v1/queue":
			s.decode(answer, &ticket)
		case p.route == "POST /v1/replays":
			s.decode(answer, &v.link)
			s.readReplay(v)
		}
	}
	if v.match == "" {
		s.readReplay(v)
	}
	if last {
		s.readFiles(v)
	}
}

func (s *leakSearch) decode(answer []byte, into any) {
	if err := json.Unmarshal(answer, into); err != nil {
		s.Fatalf("%v: %s", err, answer)
	}
}

// readFiles gets the prediction modules, the web client, and whatever else of the game's folder is served.
func (s *leakSearch) readFiles(v *viewer) {
	for _, hash := range v.moduleHashes() {
		s.request(v, rulesRoute, "/v1/rules/"+hash, "")
	}
	paths := strings.Fields(`/ /game.go /game.ts /server.ts /logic.js /logic.js.map /outline.json /server/server.mjs
		/logic/logic.js /%2e%2e/game.ts /%2e%2e/game.go /%2e%2e/logic.js /v1/ /v1/matches /_dev/games`)
	for _, path := range append(paths, web.ClientPaths()...) {
		s.request(v, filesRoute, path, "")
	}
}

// readReplay asks for each segment of each viewpoint, also of those that the viewer's link does not list.
func (s *leakSearch) readReplay(v *viewer) {
	link := "/v1/replays/" + v.link.Token
	status, answer := s.request(v, indexRoute, link, "")
	if status != http.StatusOK {
		return
	}
	var index struct {
		Spans []struct{ Epoch, First, Last, Length int }
	}
	s.decode(answer, &index)
	for viewpoint := range strings.FieldsSeq(`public sight overview team-97 team-98 player-1 player-2 player-3
		screen-1 screen-2 screen-3`) {
		for _, span := range index.Spans {
			for first := span.First; first <= span.Last; {
				last := min(span.Last, ((first-1)/span.Length+1)*span.Length)
				path := fmt.Sprintf("%s/%s/%d/%d-%d", link, viewpoint, span.Epoch, first, last)
				status, records := s.request(v, segmentRoute, path, "")
				if status == http.StatusForbidden {
					break
				}
				if status == http.StatusOK {
					s.decodeSegment(v, records)
				}
				first = last + 1
			}
		}
	}
}

// decodeSegment keeps the rows of each of its frames.
func (s *leakSearch) decodeSegment(v *viewer, records []byte) {
	var state *delta.State
	var kinds []schema.Kind
	for len(records) > 0 {
		end := 8 + binary.LittleEndian.Uint32(records[4:])
		m, err := schema.VerifyServer(bytes.Clone(records[8:end]))
		if err != nil {
			s.Fatal(err)
		}
		if w, ok := schema.ReadWelcome(&m); ok {
			kinds = w.Kinds
			state, err = delta.NewState(delta.KindsFromWire(kinds), int(w.Every))
		} else if schema.IsFrame(&m) {
			_, err = state.Apply(&m)
			v.keepRows(segmentRoute, state, kinds)
		}
		if err != nil {
			s.Fatal(err)
		}
		records = records[end:]
	}
}

// wantedStatuses returns by route the status that some viewer must get.
func wantedStatuses() map[string]int {
	want := map[string]int{rulesRoute: 200, indexRoute: 200, segmentRoute: 200, filesRoute: 200}
	for _, p := range routeProbes {
		want[p.route] = cmp.Or(p.status, http.StatusOK)
	}
	return want
}

// checkRoutes fails for a route that the search has not called, or that has only refused it.
func (s *leakSearch) checkRoutes() {
	for route, status := range wantedStatuses() {
		if got := slices.Compact(slices.Sorted(slices.Values(s.statuses[route]))); !slices.Contains(got, status) {
			s.Errorf("%s has answered with %v, and never with %d", route, got, status)
		}
	}
	checkKnownRoutes(s.T, "http://"+s.alive().player)
}

// The search itself takes long, so this notices a new route sooner.
func TestTheSearchForLeaksKnowsEveryRoute(t *testing.T) {
	p := start(nil, "serve", "--listen", loopback, "--admin", loopback, "--data", t.TempDir())
	url, _ := p.serving(t)
	checkKnownRoutes(t, url)
	p.signals <- os.Interrupt
	p.wait(t)
}

// checkKnownRoutes fails for a route of a node's player API that the search does not know.
func checkKnownRoutes(t *testing.T, url string) {
	var doc struct{ Paths map[string]map[string]any }
	if status := ask("GET", url+"/v1/openapi.json", "", &doc); status != http.StatusOK || len(doc.Paths) == 0 {
		t.Errorf("the OpenAPI document has status %d, and %d paths", status, len(doc.Paths))
	}
	want, routes := wantedStatuses(), muxPatterns(t)
	for path, methods := range doc.Paths {
		for method := range methods {
			routes = append(routes, strings.ToUpper(method)+" "+path)
		}
	}
	for _, route := range routes {
		if want[route] == 0 && route != frames && !slices.Contains(forwarders, route) {
			t.Errorf("the search for leaks does not know the route %s: add it to routeProbes", route)
		}
	}
}

// muxPatterns returns the patterns with which package playerapi registers handlers. Those that are computed are code.
func muxPatterns(t *testing.T) (patterns []string) {
	files, _ := filepath.Glob("../../cluster/internal/players/playerapi/*.go") // the pattern is valid
	for _, name := range slices.DeleteFunc(files, func(f string) bool { return strings.HasSuffix(f, "_test.go") }) {
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, 0)
		if err != nil {
			t.Fatal(err)
		}
		for n := range ast.Preorder(file) {
			call, ok := n.(*ast.CallExpr)
			if !ok {
				continue
			}
			f := types.ExprString(call.Fun)
			if f == "peers.Handle" || !strings.HasSuffix(strings.TrimSuffix(f, "Func"), ".Handle") {
				continue
			}
			code := types.ExprString(call.Args[0])
			literal, _ := strconv.Unquote(code) // or it is none
			patterns = append(patterns, cmp.Or(literal, code))
		}
	}
	if !slices.Contains(patterns, frames) {
		t.Errorf("%s is not among the routes %q", frames, patterns)
	}
	return patterns
}

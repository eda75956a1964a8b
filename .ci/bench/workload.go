//go:build linux

package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"
)

const (
	arenaHz      = 30
	setupTimeout = 90 * time.Second // of everything in a measurement but its warm-up and window
)

// workload is a cluster with players.
type workload struct {
	role                    string // of the subject that plays
	game                    string
	matches, players, nodes int
	cores                   int    // of the nodes, which are then also profiled; 0: one
	queue                   string // that players may enter, by the lab's queues.json and players.json
	hz                      int    // of the game; 0: arenaHz
	tls, tickets            bool
	template                bool // the game is one of the side's templates
	script                  bool // the game is in TypeScript, in the folder of its name
	data, durable           bool // the nodes have data folders; they save running matches there
	light                   bool // most bots do not decode
	joins                   bool // they are measured after the window

	clients []string // a command that plays in the place of a subject
}

// node is a running server.
type node struct {
	*process
	url, admin string
}

// measure starts fresh nodes of a side, and has the players play on them.
func (w workload) measure(ctx context.Context, l *lab, s *side) (sample, error) {
	defer os.RemoveAll(l.path("data"))
	ctx, cancel := context.WithTimeout(ctx, setupTimeout*time.Duration(max(1, w.cores))+2*(l.warmup+l.window))
	defer cancel()
	if err := w.compileScript(ctx, l, s); err != nil {
		return nil, err
	}
	nodes, err := w.startNodes(ctx, l, s)
	var servers []*process
	for _, n := range nodes {
		servers = append(servers, n.process)
		defer n.kill()
	}
	if err != nil {
		return nil, err
	}
	empty := residentBytes(servers)
	players, err := w.startPlayers(ctx, l, s, nodes[0].url, nodes[0].admin)
	if err != nil {
		return nil, err
	}
	defer players.kill()
	unprotected := func(m map[string]float64) bool {
		return (w.nodes >= 3 || w.durable) && m["overtime_matches_unprotected"] > 0
	}
	before, err := scrapeUntil(ctx, nodes, func(m map[string]float64) bool { return !unprotected(m) })
	if err != nil {
		return nil, fmt.Errorf("waiting for the standbys of new matches: %w", err)
	}
	scraped := time.Now()
	allocsBefore, err := allocations(nodes)
	if err != nil {
		return nil, err
	}
	got, err := w.watch(ctx, l, servers, players)
	if err != nil {
		return nil, err
	}
	allocsAfter, err := allocations(nodes)
	if err != nil {
		return nil, err
	}
	after, err := scrape(ctx, nodes)
	if err != nil {
		return nil, err
	}
	if unprotected(after) {
		return nil, fmt.Errorf("%.0f matches were unprotected", after["overtime_matches_unprotected"])
	}
	if before["overtime_overloaded"]+after["overtime_overloaded"] > 0 {
		got["overloaded"] = 1
	}
	got["nodememory"] = empty / float64(w.nodes)
	got["memory"] = (residentBytes(servers) - empty) / float64(w.matches*w.players)
	addTimes(got, before, after)
	addBytes(got, before, after, float64(w.matches)*time.Since(scraped).Seconds())
	if w.role == "bots" { // idle matches leave ticks out
		tickRate := float64(w.matches * cmp.Or(w.hz, arenaHz)) // the nodes' own counter lags by up to a second
		ticks := tickRate * time.Since(scraped).Seconds()
		got["allocs"] = (allocsAfter - allocsBefore) / ticks
		addCounts(got, before, after, ticks)
		if rate, ok := l.syscallRate(ctx, servers); ok {
			got["syscalls"] = rate / tickRate
		}
	}
	if w.cores > 0 {
		if err := w.profile(l, s, nodes, got); err != nil {
			return nil, err
		}
	}
	if err := collect(players, got); err != nil || !w.joins || got["bots"] >= saturated {
		return got, err
	}
	got["frame"] = got["client"] / got["frames"]
	w.role = "join"
	joiners, err := w.startPlayers(ctx, l, s, nodes[0].url, nodes[0].admin)
	if err != nil {
		return nil, err
	}
	defer joiners.kill()
	return got, collect(joiners, got)
}

// subject returns the program of a side that has the game.
func (w workload) subject(s *side) string {
	if w.template || w.script {
		return s.templates
	}
	return s.subject
}

// startNodes returns when the nodes know each other. It also returns the nodes that it started before an error.
func (w workload) startNodes(ctx context.Context, l *lab, s *side) (nodes []node, err error) {
	var seeds []string
	for i := range w.nodes {
		config := map[string]any{"Script": w.scriptFolder(l, s)}
		if w.data || w.durable {
			config["Data"], config["Durable"] = l.path(fmt.Sprint("data/", i)), w.durable
		}
		if w.tls {
			config["TLSCert"], config["TLSKey"] = l.path("cert.pem"), l.path("key.pem")
		}
		if w.queue != "" {
			config["Queues"], config["Players"] = l.path("queues.json"), l.path("players.json")
		}
		if w.nodes > 1 {
			gossip, err := gossipAddress()
			if err != nil {
				return nodes, err
			}
			config["Gossip"], config["Link"], config["Join"] = gossip, "127.0.0.1:0", seeds
			config["SecretFile"] = l.path("secret")
			seeds = append(seeds, gossip)
		}
		p, err := l.start(ctx, w.serverCores(l), w.subject(s), "node", toJSON(config))
		if err != nil {
			return nodes, err
		}
		url, admin, _ := strings.Cut(p.ready, " ")
		nodes = append(nodes, node{p, url, admin})
	}
	n := float64(w.nodes)
	_, err = scrapeUntil(ctx, nodes, func(m map[string]float64) bool {
		return m["overtime_ready"] == n && (n == 1 || m[`overtime_cluster_members{state="alive"}`] == n*n)
	})
	if err != nil {
		return nodes, fmt.Errorf("waiting for the nodes: %w", err)
	}
	return nodes, nil
}

// times returns the warm-up and the window. Idle matches have so few events that they need longer ones.
func (w workload) times(l *lab) (warmup, window time.Duration) {
	switch w.role {
	case "floor": // it has nothing that settles
		return min(l.warmup, time.Second), l.window
	case "idle":
		return max(l.warmup, 3*time.Second), max(l.window, 6*time.Second) // two heartbeats
	}
	return l.warmup, l.window
}

// startPlayers returns when all have joined and the warm-up is over.
func (w workload) startPlayers(ctx context.Context, l *lab, s *side, target, admin string) (*process, error) {
	program := []string{l.bots}
	if w.role == "idle" || w.template || w.script { // an idle match's cost depends on the client; a game has its bots
		program = []string{w.subject(s)}
	} else if w.clients != nil {
		program = slices.Clone(w.clients)
	}
	warmup, _ := w.times(l)
	return l.start(ctx, w.botsCores(l), append(program, w.role, toJSON(map[string]any{
		"Target": target, "Admin": admin, "Game": w.game, "Matches": w.matches, "Players": w.players,
		"Light": w.light, "Matchmake": w.tickets, "Warmup": warmup, "Script": w.scriptFolder(l, s),
	}))...)
}

// watch measures CPU time for one window. It reports "cpu" and "client" in microseconds per player and second, and
// "cores" and "bots" as shares of the cores that each has.
func (w workload) watch(ctx context.Context, l *lab, servers []*process, players *process) (sample, error) {
	type reading struct {
		at                     time.Time
		servers, players, idle time.Duration
	}
	var errs []error
	read := func() (r reading) {
		var e [3]error
		r.at = time.Now()
		r.servers, e[0] = cpuTime(servers...)
		r.players, e[1] = cpuTime(players)
		r.idle, e[2] = idleTime(w.botsCores(l))
		errs = append(errs, e[:]...)
		return r
	}
	_, window := w.times(l)
	from := read()
	select {
	case <-time.After(window):
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	to := read()
	share := func(d time.Duration) float64 { return d.Seconds() / to.at.Sub(from.at).Seconds() }
	cores, client, count := share(to.servers-from.servers), share(to.players-from.players), float64(w.matches*w.players)
	bots := client / float64(len(w.botsCores(l)))
	return sample{
		"cores": cores / float64(len(w.serverCores(l))), "cpu": 1e6 * cores / count, "client": 1e6 * client / count,
		"bots": max(bots, 1-share(to.idle-from.idle)), // other programs on those cores hold the bots up as well
	}, errors.Join(errs...)
}

// collect stops the players, and adds their figures to a sample.
func collect(players *process, to sample) error {
	_ = players.stdin.Close()
	line, err := players.line()
	if err != nil && to["bots"] >= saturated {
		return nil // saturation is the cause, and refuses the sample
	} else if err != nil {
		return err
	}
	return json.Unmarshal([]byte(line), &to)
}

// floor returns the measurement of the C baseline with the players and the frame size of a row.
func floor(like row) func(context.Context, *lab, *side) (sample, error) {
	w := workload{role: "floor", matches: like.matches, players: like.players}
	return func(ctx context.Context, l *lab, s *side) (sample, error) {
		size := 64
		if bytes := s.results[like.name].median("bytes"); bytes > arenaHz {
			size = int(bytes / arenaHz)
		}
		return w.measureOther(ctx, l, s, l.path("floor"), strconv.Itoa(arenaHz), strconv.Itoa(size))
	}
}

// measureOther measures a server that is no node. Its first line of output is its port, or JSON that has it.
func (w workload) measureOther(ctx context.Context, l *lab, s *side, command ...string) (sample, error) {
	ctx, cancel := context.WithTimeout(ctx, setupTimeout+l.warmup+l.window)
	defer cancel()
	server, err := l.start(ctx, w.serverCores(l), command...)
	if err != nil {
		return nil, err
	}
	defer server.kill()
	var listening struct{ Port json.Number }
	if json.Unmarshal([]byte(server.ready), &listening) != nil {
		listening.Port = json.Number(server.ready)
	}
	players, err := w.startPlayers(ctx, l, s, "127.0.0.1:"+listening.Port.String(), "")
	if err != nil {
		return nil, err
	}
	defer players.kill()
	got, err := w.watch(ctx, l, []*process{server}, players)
	if err != nil {
		return nil, err
	}
	return got, collect(players, got)
}

// scrape sums the metrics of nodes, both by series and by name.
func scrape(ctx context.Context, nodes []node) (map[string]float64, error) {
	sums := map[string]float64{}
	for _, n := range nodes {
		sums[wakeupsSeries] += n.wakeups()
		sums[diskSeries] += n.diskBytes()
		req, err := http.NewRequestWithContext(ctx, "GET", n.admin+"/metrics", nil)
		if err != nil {
			return nil, err
		}
		resp, err := http.DefaultClient.Do(req)
		if err != nil {
			return nil, err
		}
		body, err := io.ReadAll(resp.Body)
		if err = errors.Join(err, resp.Body.Close()); err != nil || resp.StatusCode != http.StatusOK {
			return nil, fmt.Errorf("%s: %s, %v", req.URL, resp.Status, err)
		}
		for line := range strings.Lines(string(body)) {
			space := strings.LastIndexByte(line, ' ')
			value, err := strconv.ParseFloat(strings.TrimSpace(line[space+1:]), 64)
			if err != nil || line[0] == '#' {
				continue
			}
			sums[line[:space]] += value
			if name, _, labeled := strings.Cut(line, "{"); labeled {
				sums[name] += value
			}
		}
	}
	return sums, nil
}

// scrapeUntil repeats scrape until the metrics are ready, or ctx ends.
func scrapeUntil(ctx context.Context, nodes []node, ready func(map[string]float64) bool) (map[string]float64, error) {
	for {
		if m, err := scrape(ctx, nodes); err != nil || ready(m) {
			return m, err
		}
		time.Sleep(50 * time.Millisecond)
	}
}

func toJSON(v map[string]any) string {
	b, _ := json.Marshal(v) // of strings and numbers
	return string(b)
}

// gossipAddress returns an address that is free for TCP and UDP.
func gossipAddress() (string, error) {
	for {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			return "", err
		}
		defer l.Close() // until then, it is not handed out again
		if udp, err := net.ListenPacket("udp", l.Addr().String()); err == nil {
			return l.Addr().String(), udp.Close()
		}
	}
}

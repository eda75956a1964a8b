package main

import (
	"bytes"
	"crypto/rand"
	"database/sql"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/netcode/client"
)

// deployment is a program, and the flags that it gets besides those of all deployments.
type deployment struct {
	name, exe string
	flags     []string
	format    journal.Format // that all nodes then write
	stopsAll  bool           // before it starts the first
}

// rollout is the deployments of a cluster. The first few only prepare it: players come after those.
type rollout struct{ before, after []deployment }

// rollouts returns the ways from the previous release to this one and back, by how the cluster has got its format.
func rollouts(old, this string) map[string]rollout {
	const previous = journal.Previous
	asking := func(name, exe string, format journal.Format) deployment {
		return deployment{name, exe, []string{"--confirm-format", fmt.Sprint(format)}, format, false}
	}
	older := asking("with the oldest format that it writes", old, oldFormat)
	keep := func(stopsAll bool) []deployment {
		return []deployment{
			{"forward", this, nil, previous, stopsAll}, {"back", old, nil, previous, false},
			asking("forward, and confirmed for good", this, journal.Latest()),
		}
	}
	return map[string]rollout{
		"new":       {[]deployment{{"the previous release", old, nil, previous, false}}, keep(false)},
		"confirmed": {[]deployment{older, asking("confirmed", old, previous)}, keep(false)},
		"converted": {[]deployment{older}, keep(true)},
	}
}

// oldFormat is one that the previous release writes, and this one does not.
const oldFormat = journal.Previous - 1

// refusedByAnOldFormat tries a rolling upgrade of a cluster that has not confirmed the previous release's format.
func refusedByAnOldFormat(t *testing.T, old, this string) {
	r := &rollback{upgrade: newUpgrade(t, 3), store: newSchema(t)}
	r.data = []string{t.TempDir(), t.TempDir(), t.TempDir()}
	r.deploy(deployment{"unconfirmed", old, []string{"--confirm-format", fmt.Sprint(oldFormat)}, oldFormat, false})
	r.stop(2)
	n := startProgram(t, this, r.secret, r.nodes[2], []string{r.nodes[0].gossip}, func(cmd *exec.Cmd) {
		r.asQuarry(2, cmd)
	})
	within(t, "the new node exits", n.Gone)
	advice := fmt.Sprint("--confirm-format ", journal.Previous)
	if n.State().Success() || !strings.Contains(n.log.String(), advice) {
		t.Errorf("the new node has ended with %v, and does not say %q", n.State(), advice)
	}
	r.nodes[2] = n
	r.start(2, old)
	r.deploy(deployment{"its folder and the store are unchanged", old, nil, oldFormat, false})
}

// rollback is a single node or a cluster that runs quarryProgram, with everything that it must not lose.
type rollback struct {
	*upgrade
	data  []string // the folder of each node
	store string   // "": SQLite in the folder

	worlds    [2]string       // between which the traveller goes back and forth
	traveller *client.Session // stays connected throughout
	running   string          // a match in real time
	runner    *client.Session // stays connected to it throughout
	rounds    int32           // calls of play so far

	sleeping map[string]string // by match: the player who has dug one stone in it
	finished map[string]string // the same
	waiting  string            // a ticket
}

// newSchema returns the URL of an empty schema in the PostgreSQL of .ci/postgres, or skips the test.
func newSchema(t *testing.T) string {
	address, schema := os.Getenv("TEST_POSTGRES_URL"), "upgrade_"+strings.ToLower(rand.Text())
	if address == "" {
		t.Skip("no TEST_POSTGRES_URL: run the test with .ci/postgres")
	}
	db, err := sql.Open("pgx", address)
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	if _, err := db.Exec("CREATE SCHEMA " + schema); err != nil {
		t.Fatal(err)
	}
	return address + "&search_path=" + schema
}

// asQuarry makes a command run quarryProgram on the data of a node.
func (r *rollback) asQuarry(i int, cmd *exec.Cmd) {
	cmd.Env = append(os.Environ(), asProgram+"="+quarryName)
	cmd.Args = append(cmd.Args, "--data", r.data[i], "--store", r.store)
}

// deploy replaces one node after the other, as docs/operations/upgrading.md says.
func (r *rollback) deploy(d deployment) {
	r.Log(d.name)
	r.adjust = func(i int, cmd *exec.Cmd) {
		r.asQuarry(i, cmd)
		cmd.Args = append(cmd.Args, "--durable", "--seat-hold", "1h")
		if len(r.nodes) == 1 {
			cmd.Args = append(cmd.Args, "--gossip=", "--link=")
		}
		cmd.Args = append(cmd.Args, d.flags...)
	}
	if d.stopsAll {
		for i := range r.nodes {
			r.stop(i)
		}
	}
	for i, n := range r.nodes {
		if d.stopsAll {
			r.start(i, d.exe)
			continue
		}
		if n == nil {
			r.start(i, d.exe)
			r.admins = append(r.admins, r.nodes[i].admin)
			continue
		}
		r.awaitProtection()
		r.replace(i, d.exe)
	}
	r.awaitProtection()
	r.awaitMetric("overtime_match_format", int(d.format))
	r.awaitMetric("overtime_store_schema", int(d.format)-2)
}

// awaitMetric waits until a metric without labels has a value on each node.
func (u *upgrade) awaitMetric(name string, value int) {
	want := fmt.Sprint(name, " ", value)
	u.awaitMetrics(want, func(metrics []byte) bool { return bytes.Contains(metrics, []byte("\n"+want+"\n")) })
}

var someUnprotected = regexp.MustCompile(`(?m)^overtime_matches_unprotected\S* [1-9]`)

// awaitProtection waits until any node may be stopped.
func (r *rollback) awaitProtection() {
	if len(r.nodes) > 1 {
		r.settle()
	}
	r.awaitMetrics("no match is unprotected", func(metrics []byte) bool { return !someUnprotected.Match(metrics) })
}

// awaitMetrics waits until the metrics of each node are as wanted.
func (u *upgrade) awaitMetrics(what string, wanted func(metrics []byte) bool) {
	c := http.Client{Transport: &http.Transport{DisableKeepAlives: true}}
	for _, n := range u.nodes {
		within(u.T, what, func() bool {
			resp, err := c.Get("http://" + n.admin + "/metrics")
			if err != nil {
				return false
			}
			defer resp.Body.Close()
			metrics, err := io.ReadAll(resp.Body)
			return err == nil && resp.StatusCode == 200 && wanted(metrics)
		})
	}
}

// checkMatches has a program confirm that it can continue what each node has stored.
func (r *rollback) checkMatches(d deployment) {
	for i := range r.nodes {
		cmd := exec.Command(d.exe, "check-matches")
		r.asQuarry(i, cmd)
		if out, err := cmd.CombinedOutput(); err != nil {
			r.Fatalf("check-matches of node %d: %v: %s", i, err, out)
		}
	}
}

// post repeats a request of the admin API until it succeeds.
func (r *rollback) post(path, body string, into any) {
	r.Helper()
	key := rand.Text()
	within(r.T, "POST "+path+" "+body, func() bool {
		return ask("POST", "http://"+r.admins[0]+path, body, into, "Idempotency-Key", key)/100 == 2
	})
}

// await repeats a GET until its response is as wanted.
func await[T any](r *rollback, what, url string, wanted func(T) bool) {
	r.Helper()
	var status int
	var got T
	ok := false
	defer func() {
		if !ok {
			r.Logf("GET %s: %d %+v", url, status, got)
		}
	}()
	within(r.T, what, func() bool {
		got = *new(T)
		status = ask("GET", "http://"+url, "", &got)
		ok = status == 200 && wanted(got)
		return ok
	})
}

func (r *rollback) create(spec string) string {
	var made struct {
		ID string `json:"match_id"`
	}
	r.post("/v1/matches", spec, &made)
	return made.ID
}

// connect returns a player's session once they are in a match.
func (r *rollback) connect(match, player string) *client.Session {
	var signed struct{ Tokens map[string]string }
	r.post("/v1/matches/"+match+"/tokens", fmt.Sprintf(`{"players":[{"id":%q}]}`, player), &signed)
	s, err := client.PlayConfig(r.Context(), client.Config{
		URL: "ws://" + r.nodes[0].player + "/v1/play", Token: signed.Tokens[player], GiveUp: 5 * patience,
		Log: slog.New(slog.DiscardHandler),
	})
	if err != nil {
		r.Fatal(err)
	}
	r.Cleanup(s.Close)
	r.awaitWelcome(s, match)
	return s
}

func (r *rollback) awaitWelcome(s *client.Session, match string) {
	r.Helper()
	within(r.T, "a player is welcomed to "+match, func() bool {
		s.Update()
		if err := s.Err(); err != nil {
			r.Fatalf("the player of match %s: %v", match, err)
		}
		return s.Welcome() != nil && s.Welcome().Match == match
	})
}

func (r *rollback) command(s *client.Session, text string) {
	if err := s.Command([]byte(text)); err != nil {
		r.Fatal(err)
	}
}

// wantStones waits until a match has so many stones, and no transfer that is open or has failed.
func (r *rollback) wantStones(match string, stones int32) {
	r.Helper()
	await(r, fmt.Sprintf("match %s has %d stones", match, stones), r.nodes[0].player+"/survey/"+match,
		func(m quarry) bool { return m.Stones == stones && m.Underway == 0 && m.Failed == 0 })
}

func (r *rollback) wantSave(player string, stones int32) {
	r.Helper()
	await(r, fmt.Sprintf("the save of %s has %d stones", player, stones), r.nodes[0].player+"/pack/"+player,
		func(p pack) bool { return p.Stones == stones })
}

// begin creates what runs through all deployments.
func (r *rollback) begin() {
	r.worlds = [2]string{r.create(`{"name":"world0"}`), r.create(`{"name":"world1"}`)}
	r.running = r.create(`{}`)
	r.traveller, r.runner = r.connect(r.worlds[0], "traveller"), r.connect(r.running, "runner")
	r.enqueue()
}

// enqueue creates the ticket that waits.
func (r *rollback) enqueue() {
	within(r.T, "a ticket is created", func() bool {
		var x struct {
			ID string `json:"ticket_id"`
		}
		const body = `{"queue":"duel","size":2,"players":[{"id":"waiting"}]}`
		ask("POST", "http://"+r.admins[0]+"/v1/tickets", body, &x, "Idempotency-Key", "waiting")
		r.waiting = x.ID
		return x.ID != ""
	})
}

// digOnce lets a new player dig in a new match.
func (r *rollback) digOnce(spec, role string) (match, player string, s *client.Session) {
	match, player = r.create(spec), fmt.Sprint(role, r.rounds)
	s = r.connect(match, player)
	r.command(s, "dig")
	r.wantStones(match, 1)
	return match, player, s
}

// play continues the running matches, makes a transfer, and finishes a match.
func (r *rollback) play() {
	from, to := r.rounds%2, (r.rounds+1)%2
	r.rounds++
	r.command(r.runner, "dig")
	r.command(r.traveller, "dig")
	r.command(r.traveller, fmt.Sprintf(`travel "world%d"`, to))
	r.awaitWelcome(r.traveller, r.worlds[to])
	r.wantStones(r.worlds[from], 0)

	match, player, s := r.digOnce(`{}`, "finisher")
	r.command(s, "finish")
	r.finished[match] = player
}

// leaveSleepers leaves a new world and a new turn-based match, and waits until they sleep, which takes 30 s.
func (r *rollback) leaveSleepers() {
	var matches []string
	for role, spec := range map[string]string{
		"settler": fmt.Sprintf(`{"name":"camp%d"}`, r.rounds), "thinker": `{"game":"slow-quarry"}`,
	} {
		match, player, s := r.digOnce(spec, role)
		s.Close()
		r.sleeping[match], matches = player, append(matches, match)
	}
	type listed struct {
		ID       string `json:"match_id"`
		Sleeping bool
	}
	for _, id := range matches {
		await(r, "match "+id+" sleeps", r.admins[0]+"/v1/matches", func(page struct{ Matches []listed }) bool {
			return slices.Contains(page.Matches, listed{id, true})
		})
	}
}

// checkProgress checks the running matches, the saves, the results, the board and the ticket.
func (r *rollback) checkProgress() {
	r.wantStones(r.running, r.rounds)
	r.wantStones(r.worlds[r.rounds%2], r.rounds)
	r.wantSave("traveller", r.rounds)
	r.wantSave("runner", r.rounds)
	type entry struct {
		Player         string `json:"player_id"`
		Points, Rounds int
	}
	for match, player := range r.finished {
		await(r, "a result is kept", r.admins[0]+"/v1/matches/"+match, func(m struct{ Outcome string }) bool {
			return m.Outcome == "finished"
		})
		await(r, "a score is kept", r.admins[0]+"/v1/boards/quarry", func(board struct{ Entries []entry }) bool {
			return slices.Contains(board.Entries, entry{player, 1, 1})
		})
		r.wantSave(player, 1)
	}
	if state := r.ticket(r.waiting); state != "waiting" {
		r.Errorf("the ticket is %q", state)
	}
}

// wakeSleepers checks the matches that were left to sleep.
func (r *rollback) wakeSleepers() {
	for match, player := range r.sleeping {
		r.wantStones(match, 1)
		r.wantSave(player, 1)
	}
}

// forwardAndBack takes a single node or a cluster through a rollout. Each release continues what the other one has left
// running or asleep, and nothing is lost or counted twice.
func forwardAndBack(t *testing.T, h rollout, nodes int) {
	r := &rollback{upgrade: newUpgrade(t, nodes), sleeping: map[string]string{}, finished: map[string]string{}}
	if nodes > 1 {
		r.store = newSchema(t)
	}
	for range nodes {
		r.data = append(r.data, t.TempDir())
	}
	for _, d := range h.before {
		r.deploy(d)
	}
	r.begin()
	r.play()
	r.leaveSleepers()
	for i, d := range h.after {
		r.checkProgress()
		r.checkMatches(d)
		r.deploy(d)
		if d.stopsAll && nodes > 1 { // tickets end with the last node of a cluster
			r.enqueue()
		}
		r.checkProgress()
		r.wakeSleepers()
		r.play()
		if i == 0 {
			r.leaveSleepers()
		}
	}
	r.checkProgress()
	await(r, "no other match has ended", r.admins[0]+"/v1/results", func(page struct{ Results []matchOf }) bool {
		return len(page.Results) == len(r.finished)
	})
}

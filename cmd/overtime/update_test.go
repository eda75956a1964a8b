package main

import (
	"context"
	"fmt"
	"log/slog"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/overtime-server/overtime/bots"
	"github.com/overtime-server/overtime/cmd/overtime/internal/launch"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/netcode/token"
)

// previousRelease returns the commit of the last release.
func previousRelease(t testing.TB) string {
	t.Helper()
	text, err := os.ReadFile("../../.ci/api/released/release.txt")
	if err != nil {
		t.Fatal(err)
	}
	_, commit, _ := strings.Cut(strings.TrimSpace(string(text)), " ")
	return commit
}

// startReleased does for a released program what TestMain does for this one. Its file is initialized last.
const startReleased = `package main

import "os"

func init() {
	as := os.Getenv("` + asProgram + `")
	%s
}
`

// buildReleased builds the program of a commit from the history of this checkout, and adds some test files to it. The
// statement start runs before main, with the value of asProgram in the variable as.
func buildReleased(t *testing.T, released, start string, files ...string) string {
	t.Helper()
	dir := t.TempDir()
	archive := filepath.Join(dir, "source.tar")
	if out, err := exec.Command("git", "-C", "../..", "archive", "-o", archive, released).CombinedOutput(); err != nil {
		t.Skipf("the history of this checkout does not reach back to %s (a shallow clone?): %s", released, out)
	}
	if out, err := exec.Command("tar", "-xf", archive, "-C", dir).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	added := map[string]string{"zz_start.go": fmt.Sprintf(startReleased, start)}
	for _, name := range files {
		added[strings.TrimSuffix(name, "_test.go")+".go"] = readFile(t, name)
	}
	writeFiles(t, filepath.Join(dir, "cmd/overtime"), added)
	exe := filepath.Join(dir, "overtime-"+released)
	build := exec.Command("go", "build", "-trimpath", "-buildvcs=false", "-o", exe, "./cmd/overtime")
	build.Dir = dir
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return exe
}

// upgrade is the processes of two releases. Each keeps its addresses when it is replaced.
type upgrade struct {
	*testing.T
	secret  string
	nodes   []*node
	admins  []string // static
	matches []string // in which bots play

	adjust func(node int, cmd *exec.Cmd) // changes the command of a node that starts

	mu      sync.Mutex
	tickets []string // that were accepted; each waits in a queue that is named by its index
}

func newUpgrade(t *testing.T, nodes int) *upgrade {
	u := &upgrade{
		T: t, secret: filepath.Join(t.TempDir(), "secret"), nodes: make([]*node, nodes),
		adjust: func(int, *exec.Cmd) {},
	}
	if err := os.WriteFile(u.secret, []byte(token.GenerateKey().Line()), 0o600); err != nil {
		t.Fatal(err)
	}
	return u
}

// start starts the node at an index, and waits until it serves.
func (u *upgrade) start(i int, exe string) {
	var join []string
	for _, n := range u.nodes {
		if n != nil && !n.Gone() {
			join = append(join, n.gossip)
		}
	}
	u.nodes[i] = startProgram(u.T, exe, u.secret, u.nodes[i], join, func(cmd *exec.Cmd) { u.adjust(i, cmd) })
	within(u.T, "a node is ready", func() bool {
		return ask("GET", "http://"+u.nodes[i].player+"/readyz", "", nil) == 200 && u.id(i) != ""
	})
}

func (u *upgrade) stop(i int) {
	if u.nodes[i].Stop(patience); !u.nodes[i].State().Success() {
		u.Fatalf("node %d: %v", i, u.nodes[i].State())
	}
}

func (u *upgrade) replace(i int, exe string) {
	u.stop(i)
	u.start(i, exe)
}

func (u *upgrade) kill(i int) {
	if err := u.nodes[i].Kill(); err != nil {
		u.Fatal(err)
	}
	<-u.nodes[i].Exited
}

func (u *upgrade) id(i int) string {
	_, rest, _ := strings.Cut(u.nodes[i].log.String(), "msg=serving")
	return launch.LogValue(rest, "node")
}

// drain drains a node through the admin API of another.
func (u *upgrade) drain(i, through int) {
	within(u.T, "a node drains", func() bool {
		return ask("POST", "http://"+u.admins[through]+"/v1/nodes/"+u.id(i)+"/drain", "", nil) == 202
	})
}

// runOn waits until all matches run on some nodes.
func (u *upgrade) runOn(nodes ...int) {
	u.Helper()
	for _, id := range u.matches {
		within(u.T, fmt.Sprintf("match %s runs on the nodes %v", id, nodes), func() bool {
			m, _ := u.nodes[nodes[0]].match(id)
			return slices.ContainsFunc(nodes, func(i int) bool { return m.Owner == u.id(i) })
		})
	}
}

// protectedBy waits until one of two nodes is the owner of each match, and the other its standby.
func (u *upgrade) protectedBy(a, b int) {
	for _, id := range u.matches {
		within(u.T, "match "+id+" is on the two nodes", func() bool {
			m, _ := u.nodes[a].match(id)
			return m.Owner == u.id(a) && m.Standby == u.id(b) || m.Owner == u.id(b) && m.Standby == u.id(a)
		})
	}
}

// settle waits until matches and lobby survive the loss of any node.
func (u *upgrade) settle() {
	u.Helper()
	ids := []string{u.id(0), u.id(1), u.id(2)}
	slices.Sort(ids)
	for _, n := range u.nodes {
		within(u.T, "all nodes are ready, and voters", func() bool {
			var lobby struct{ Voters []string }
			ask("GET", "http://"+n.admin+"/v1/lobby", "", &lobby)
			return n.ready() == len(ids) && slices.Equal(lobby.Voters, ids)
		})
	}
	for _, id := range u.matches {
		within(u.T, "match "+id+" is protected", func() bool {
			m, _ := u.nodes[0].match(id)
			return m.Protected && slices.Contains(ids, m.Standby) && slices.Contains(ids, m.Witness)
		})
	}
}

// queue asks a node for a ticket of two players, and returns its id or "".
func (u *upgrade) queue(through, queue int, player string) string {
	var x struct {
		ID string `json:"ticket_id"`
	}
	body := fmt.Sprintf(`{"queue":"q%d","game":"tag","size":2,"players":[{"id":"%s%d"}]}`, queue, player, queue)
	ask("POST", "http://"+u.admins[through%len(u.admins)]+"/v1/tickets", body, &x, "Idempotency-Key", player)
	return x.ID
}

// seek queues tickets through all nodes, and repeats each request until it is answered.
func (u *upgrade) seek(ctx context.Context) {
	for attempt, queue := 0, 0; ctx.Err() == nil; attempt++ {
		if id := u.queue(attempt, queue, "first"); id != "" {
			u.mu.Lock()
			u.tickets, queue = append(u.tickets, id), queue+1
			u.mu.Unlock()
		}
		time.Sleep(50 * time.Millisecond)
	}
}

// ticket returns the state of a ticket, or "" if there is none.
func (u *upgrade) ticket(id string) string {
	var x struct{ State string }
	within(u.T, "a ticket is read", func() bool {
		status := ask("GET", "http://"+u.admins[0]+"/v1/tickets/"+id, "", &x)
		return status == 200 || status == 404
	})
	return x.State
}

// play lets bots play until the returned function is called, which checks what they saw.
func (u *upgrade) play() (check func()) {
	end := make(chan struct{})
	cfg := bots.Config{
		Target: u.nodes[0].player, Admin: strings.Join(u.admins, ","), Matches: 4, Players: 3, Duration: time.Hour,
		Game: "arena", Games: map[string]game.Def{}, End: end, Sights: bots.NewSights(), Settle: patience,
		Log: slog.New(slog.DiscardHandler),
	}
	for _, g := range games() {
		cfg.Games[g.Name] = g
	}
	var report bots.Report
	var err error
	var playing sync.WaitGroup
	counting := new(buffer)
	cfg.Progress = counting
	playing.Go(func() { report, err = bots.Run(u.Context(), cfg) })
	u.Cleanup(playing.Wait)
	within(u.T, "all bots play", func() bool { return strings.Contains(counting.String(), "counting") })
	cfg.Sights.All(func(x *bots.Sight, _ *bots.Saw) { u.matches = append(u.matches, x.Match) })
	slices.Sort(u.matches)
	u.matches = slices.Compact(u.matches)
	return func() {
		close(end)
		if playing.Wait(); err != nil || !report.OK() || report.HashChecks == 0 || len(u.matches) != cfg.Matches {
			u.Errorf("the bots of %d matches: %v, %+v", len(u.matches), err, report)
		}
		u.Logf("%d inputs answered, longest gap between frames %.0f ms", report.InputsAnswered, report.Gap.Max)
	}
}

// TestUpdateNodeByNode runs the programs of the previous release and of this one on the same nodes and data.
func TestUpdateNodeByNode(t *testing.T) {
	if testing.Short() {
		t.Skip("builds another version")
	}
	t.Parallel()
	const startQuarry = "if as == quarryName { quarryProgram().Main() }"
	old := buildReleased(t, previousRelease(t), startQuarry, "update_game_test.go")
	this, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	var tests sync.WaitGroup // they mostly wait, so -parallel need not limit them
	run := func(name string, test func(t *testing.T)) { tests.Go(func() { t.Run(name, test) }) }
	run("under load", func(t *testing.T) { upgradeUnderLoad(t, old, this) })
	run("refused", func(t *testing.T) { refusedByAnOldFormat(t, old, this) })
	for name, h := range rollouts(old, this) {
		run(name+" on one node", func(t *testing.T) { forwardAndBack(t, h, 1) })
		run(name+" on three", func(t *testing.T) { forwardAndBack(t, h, 3) })
	}
	tests.Wait()
}

// upgradeUnderLoad upgrades three nodes while bots play. On the way all matches fail over and migrate from each release
// to the other. No seat, input or ticket is lost, and no state differs.
func upgradeUnderLoad(t *testing.T, old, this string) {
	u := newUpgrade(t, 3)
	for i := range u.nodes {
		u.start(i, old)
		u.admins = append(u.admins, u.nodes[i].admin)
	}
	u.settle()
	checkBots := u.play()
	ctx, stopSeeking := context.WithCancel(t.Context())
	var seeking sync.WaitGroup
	defer seeking.Wait()
	defer stopSeeking()
	seeking.Go(func() { u.seek(ctx) })

	for i, step := range []struct {
		name string
		do   func()
	}{
		{"the first new node", func() { u.replace(2, this) }},
		{"old nodes drain", func() { u.drain(0, 2); u.drain(1, 2); u.runOn(2); u.replace(0, old); u.replace(1, old) }},
		{"the new node is killed", func() { u.kill(2); u.runOn(0, 1); u.start(2, this) }},
		{"an old node stops", func() { u.stop(0); u.protectedBy(1, 2); u.start(0, old) }},
		{"an old node is killed", func() { u.kill(1); u.runOn(2); u.start(1, old) }},
		{"the new node drains", func() { u.drain(2, 0); u.runOn(0, 1); u.replace(2, this) }},
		{"the second new node", func() { u.replace(0, this) }},
		{"the last new node", func() { u.replace(1, this) }},
	} {
		u.settle()
		t.Log(step.name)
		step.do()
		var waiting string
		within(t, "a ticket waits", func() bool {
			u.mu.Lock()
			defer u.mu.Unlock()
			if len(u.tickets) > i {
				waiting = u.tickets[i]
			}
			return waiting != ""
		})
		within(t, "a partner is queued", func() bool { return u.queue(i, i, "second") != "" })
		within(t, "an earlier ticket gets its match", func() bool { return u.ticket(waiting) == "assigned" })
	}
	u.settle()
	stopSeeking()
	seeking.Wait()
	checkBots()
	for i, id := range u.tickets {
		if u.ticket(id) == "" {
			t.Errorf("ticket %d of %d is lost", i, len(u.tickets))
		}
	}
	t.Logf("%d tickets", len(u.tickets))
}

package main

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"math/rand/v2"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cmd/overtime/internal/demo"
	"github.com/overtime-server/overtime/cmd/overtime/internal/launch"
	"github.com/overtime-server/overtime/netcode/client"
	"github.com/overtime-server/overtime/schema"
)

// mostTakenBack is the manual's bound for what a power loss takes from a protected match in real time.
const mostTakenBack = 2 * time.Second

// blackouts is a single node without flags for its storage, whose working directory is a volume. Its fields belong to
// the goroutine of the test, which lends each list to one goroutine while the node is under load.
type blackouts struct {
	*testing.T
	volume        volume
	player, admin string
	node          *launch.Node
	log           *buffer // of that process

	movers    []*countingPlayer
	wanderers []*wanderer
	finishers []*finisher       // who have seen their result since the last cut
	tickets   map[string]string // that were accepted since then, with the match that they were seen to have
	backups   []string          // that were begun since then; all but the last are complete
	serial    int               // of the last ticket

	results, accepted, verified int // in all
}

// TestSoakPower is the cell "power" of make soak. It cuts the power of a single node's disk again and again, and checks
// what docs/operations/guarantees.md promises for that. Every fifth cut follows a graceful stop.
func TestSoakPower(t *testing.T) {
	runs := soakRuns(t, "power")
	t.Parallel()
	b := &blackouts{T: t, volume: newVolume(t), movers: []*countingPlayer{{game: "mail"}, {game: "live"}}}
	b.must(lasting(&b.player, &b.admin))
	for range goldPlayers {
		rng := rand.New(rand.NewPCG(rand.Uint64(), 1))
		b.wanderers = append(b.wanderers, &wanderer{rng: rng, gifts: map[string]int32{}})
	}
	b.boot()
	defer func() {
		b.node.Stop(0)
		if t.Failed() {
			t.Logf("log of the last process (load %s):\n%s", machineLoad(), b.log)
		}
	}()
	for _, m := range b.movers {
		m.server = b.guest()
		place, err := m.server.CreateRoom(t.Context(), client.RoomOptions{Game: m.game})
		b.must(err)
		m.match = place.Match
	}
	playing, stop := context.WithCancel(t.Context())
	var wandering sync.WaitGroup
	defer wandering.Wait()
	defer stop()
	for _, p := range b.wanderers { // who stay connected through the cuts
		wandering.Go(func() { p.wander(playing, []string{"http://" + b.player}) })
	}
	for i := range runs {
		graceful := i%5 == 4
		cut := b.loadAndCut(graceful)
		t.Logf("cut %d: after %d and %d moves, %d results, %d tickets and %d backups", i+1, len(b.movers[0].confirmed),
			len(b.movers[1].confirmed), len(b.finishers), len(b.tickets), len(b.backups)-1)
		b.boot()
		for _, m := range b.movers {
			b.checkMoves(m, cut, graceful)
		}
		b.checkResults()
		b.checkTickets()
		b.checkBackups()
	}
	stop()
	wandering.Wait()
	b.checkSaves()
	b.checkGold()
	b.checkRestore()
	t.Logf("power: %d cuts, %d results, %d tickets, %d backups, load %s", runs, b.results, b.accepted, b.verified,
		machineLoad())
	if runs >= 5 && min(b.results, b.accepted, b.verified) == 0 {
		t.Error("some of the load has never succeeded")
	}
}

func (b *blackouts) must(err error) {
	b.Helper()
	if err != nil {
		b.Fatal(err)
	}
}

// command runs the node's program in its working directory. A busy machine does not make it refuse matches.
func (b *blackouts) command(ctx context.Context, args ...string) *exec.Cmd {
	exe, _ := os.Executable() // else the command fails
	cmd := exec.CommandContext(ctx, exe, args...)
	cmd.Dir, cmd.Env = b.volume.dir, append(os.Environ(), asProgram+"="+powerGames, "TEST_REAL_CPU=")
	return cmd
}

func (b *blackouts) boot() {
	log := new(buffer)
	node, err := launch.StartNode(b.command(b.Context(), "--listen", b.player, "--admin", b.admin),
		func(line string) { fmt.Fprintln(log, line) })
	b.must(err)
	b.node, b.log = node, log
	if _, err := node.Await(b.Context()); err != nil {
		b.Fatalf("%v\n%s", err, log)
	}
}

func (b *blackouts) guest() *client.Server {
	return &client.Server{
		URL: "http://" + b.player, HTTP: &http.Client{Transport: &http.Transport{DisableKeepAlives: true}},
	}
}

// loadAndCut keeps the node busy for some seconds, and returns when it has cut the power. The volume is back by then.
func (b *blackouts) loadAndCut(graceful bool) (cut time.Time) {
	ctx, stop := context.WithCancel(b.Context())
	var load sync.WaitGroup
	defer load.Wait()
	defer stop()
	for _, m := range b.movers {
		load.Go(func() { m.play(ctx) })
	}
	var admits atomic.Bool
	load.Go(func() { b.finishMatches(ctx, &admits) })
	load.Go(func() { b.makeTickets(ctx) })
	load.Go(func() { b.makeBackups(ctx) })
	within(b.T, "new players get in", admits.Load) // which takes 10 s if some were in line at the last cut
	time.Sleep(rand.N(4 * time.Second))
	// With a slow disk the manual promises less, so wait for one that keeps up.
	within(b.T, "all matches are protected", b.protected)
	if graceful {
		b.node.Stop(patience)
	} else {
		b.must(b.node.Kill()) // first, because a node plays on without its disk
	}
	cut = time.Now()
	b.must(b.volume.cut())
	<-b.node.Exited
	stop()
	load.Wait()
	b.must(b.volume.reboot())
	for line := range strings.Lines(b.log.String()) {
		if strings.Contains(line, "level=ERROR") {
			b.Log(strings.TrimSpace(line))
		}
	}
	return cut
}

func (b *blackouts) protected() bool {
	var a struct{ Matches []placed }
	ok := ask("GET", "http://"+b.admin+"/v1/matches?limit=1000", "", &a) == http.StatusOK
	for _, m := range a.Matches {
		ok = ok && (m.Protected || m.Unprotected == "")
	}
	return ok
}

// read waits for the answer to a GET request.
func (b *blackouts) read(address, path string, into any) {
	b.Helper()
	within(b.T, "an answer to "+path, func() bool { return ask("GET", "http://"+address+path, "", into) == http.StatusOK })
}

// visit plays at a place until ctx or the connection ends.
func visit(ctx context.Context, place client.Place, h client.Handler) {
	if c, err := client.New(place.Config(h)); err == nil {
		_ = c.Run(ctx) // a cut ends it
	}
}

// countingPlayer makes one move after the other in a match that lasts for the whole test.
type countingPlayer struct {
	client.Nop
	game, match string
	server      *client.Server
	waits       bool
	confirmed   map[int32]time.Time // moves since the last cut
	mostLost    time.Duration
}

func (m *countingPlayer) play(ctx context.Context) {
	m.waits, m.confirmed = false, map[int32]time.Time{}
	if place, err := m.server.Join(ctx, m.match); err == nil {
		visit(ctx, place, m)
	}
}

// Frame implements client.Handler.
func (m *countingPlayer) Frame(c *client.Client, _ uint32) {
	m.waits = m.waits || c.Command([]byte("move")) == nil
}

// Message implements client.Handler.
func (m *countingPlayer) Message(_ *client.Client, _ uint8, data []byte) {
	if number, err := strconv.Atoi(string(data)); err == nil {
		m.waits, m.confirmed[int32(number)] = false, time.Now()
	}
}

func (b *blackouts) checkMoves(m *countingPlayer, cut time.Time, graceful bool) {
	var state moveCount
	b.read(b.player, "/moves/"+m.match, &state)
	for move, at := range m.confirmed {
		if move <= state.Moves {
			continue
		}
		m.mostLost = max(m.mostLost, cut.Sub(at))
		if m.game == "mail" || graceful || cut.Sub(at) > mostTakenBack {
			b.Fatalf("%s has %d moves, but move %d was confirmed %v before the cut", m.game, state.Moves, move,
				cut.Sub(at))
		}
	}
}

// checkSaves compares the saves of the movers with their matches, which have counted the same moves.
func (b *blackouts) checkSaves() {
	for _, m := range b.movers {
		var state, save moveCount
		b.read(b.player, "/moves/"+m.match, &state)
		b.Logf("%s: %d moves; a cut took back at most %v", m.game, state.Moves, m.mostLost)
		within(b.T, "the save of "+m.game+" has the moves of its match", func() bool {
			p, err := m.server.Profile(b.Context())
			return err == nil && json.Unmarshal(p.Saves[m.game], &save) == nil && save == state
		})
	}
}

// finisher ends a match of their own as soon as they are in it.
type finisher struct {
	client.Nop
	server *client.Server
	match  string
	seen   context.CancelCauseFunc
}

var errResultSeen = errors.New("the player has seen the result")

// Welcome implements client.Handler.
func (f *finisher) Welcome(c *client.Client, _ *schema.Welcome, resumed bool) {
	if !resumed {
		_ = c.Command([]byte("finish")) // else no result is expected
	}
}

// Message implements client.Handler.
func (f *finisher) Message(_ *client.Client, kind uint8, _ []byte) {
	if kind == schema.MessageResult {
		f.seen(errResultSeen)
	}
}

func (b *blackouts) finishMatches(ctx context.Context, admits *atomic.Bool) {
	for b.finishers = nil; demo.Pause(ctx, 50*time.Millisecond); {
		f := &finisher{server: b.guest()}
		place, err := f.server.CreateRoom(ctx, client.RoomOptions{Game: "live"})
		if err != nil {
			continue
		}
		admits.Store(true)
		var playing context.Context
		playing, f.seen = context.WithCancelCause(ctx)
		visit(playing, place, f)
		if context.Cause(playing) == errResultSeen {
			f.match, b.finishers = place.Match, append(b.finishers, f)
		}
		f.seen(nil)
	}
}

func (b *blackouts) checkResults() {
	for _, f := range b.finishers {
		var m struct {
			Outcome string
			Result  json.RawMessage
		}
		within(b.T, f.match+" has an outcome", func() bool {
			b.read(b.admin, "/v1/matches/"+f.match, &m)
			return m.Outcome != ""
		})
		var points int64
		within(b.T, "the round of "+f.match+" counts", func() bool {
			p, _ := f.server.Profile(b.Context()) // it is asked again
			points = p.Scores["rounds"]
			return points > 0
		})
		if m.Outcome != "finished" || m.Result == nil || points != 1 {
			b.Fatalf("%s has the outcome %s and the result %s, and counts %d times", f.match, m.Outcome, m.Result, points)
		}
		b.results++
	}
}

// ticketOf is what the API says of a ticket.
type ticketOf struct {
	ID         string `json:"ticket_id"`
	Assignment struct {
		Match string `json:"match_id"`
	}
}

func (b *blackouts) makeTickets(ctx context.Context) {
	url := "http://" + b.admin + "/v1/tickets"
	for b.tickets = map[string]string{}; demo.Pause(ctx, 100*time.Millisecond); {
		b.serial++
		var x ticketOf
		body := fmt.Sprintf(`{"queue":"duel","game":"live","size":2,"players":[{"id":"p%d"}]}`, b.serial)
		if ask("POST", url, body, &x) != http.StatusCreated {
			continue
		}
		if b.serial%2 == 0 {
			ask("GET", url+"/"+x.ID+"?wait=500ms", "", &x)
		}
		b.tickets[x.ID] = x.Assignment.Match
	}
}

func (b *blackouts) checkTickets() {
	for id, match := range b.tickets {
		var x ticketOf
		b.read(b.admin, "/v1/tickets/"+id, &x)
		if match != "" && x.Assignment.Match != match {
			b.Fatalf("ticket %s had the match %s, and now has %q", id, match, x.Assignment.Match)
		}
		if match != "" {
			b.read(b.admin, "/v1/matches/"+match, nil)
		}
		b.accepted++
	}
}

func (b *blackouts) makeBackups(ctx context.Context) {
	for b.backups = nil; ; demo.Pause(ctx, rand.N(time.Second)) {
		file := filepath.Join(b.volume.dir, fmt.Sprintf("backup-%d.zip", len(b.backups)))
		b.backups = append(b.backups, file)
		if b.command(ctx, "backup", file, "--data", "data").Run() != nil {
			return
		}
	}
}

// checkBackups verifies those that were complete. The last one may be missing, but not damaged.
func (b *blackouts) checkBackups() {
	for i, file := range b.backups {
		if _, err := os.Stat(file); err != nil && i == len(b.backups)-1 {
			break
		}
		b.run("verify", file)
		b.must(os.Remove(file))
		b.verified++
	}
}

func (b *blackouts) run(args ...string) {
	if out, err := b.command(b.Context(), args...).CombinedOutput(); err != nil {
		b.Fatalf("%v: %v\n%s", args, err, out)
	}
}

// checkRestore cuts the power right after a backup has been restored.
func (b *blackouts) checkRestore() {
	b.node.Stop(patience)
	b.run("backup", "last.zip", "--data", "data")
	b.run("restore", "last.zip", "--data", "restored")
	before := b.checksums("restored")
	b.must(errors.Join(b.volume.cut(), b.volume.reboot()))
	if after := b.checksums("restored"); !maps.Equal(before, after) {
		b.Errorf("the restored folder had the files\n%v\nand now has\n%v", before, after)
	}
}

// checksums returns those of a data folder's files, except for its lock.
func (b *blackouts) checksums(folder string) map[string]string {
	sums, files := map[string]string{}, os.DirFS(filepath.Join(b.volume.dir, folder))
	b.must(fs.WalkDir(files, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() || name == "lock" {
			return err
		}
		content, err := fs.ReadFile(files, name)
		sums[name] = fmt.Sprintf("%.4x", sha256.Sum256(content))
		return err
	}))
	return sums
}

// checkGold waits until no gold is on its way, and checks its total.
func (b *blackouts) checkGold() {
	var total, gifts int32
	var arrived, unknown int
	for range 2 { // the first time, a transfer may arrive in a world that has been read
		total, arrived = 0, 0
		for _, name := range goldWorlds {
			var w worldReport
			within(b.T, "world "+name+" is at rest", func() bool {
				b.read(b.player, "/world/"+name, &w)
				return w.Seated+w.Underway == 0
			})
			total += w.Gold
			arrived, unknown = arrived+w.Arrived, unknown+w.Unknown
		}
	}
	for _, p := range b.wanderers {
		for id, confirmed := range p.gifts {
			var save purse
			b.read(b.player, "/purse/"+id, &save)
			if save.Gifts < confirmed {
				b.Errorf("player %s has %d of %d confirmed gifts", id, save.Gifts, confirmed)
			}
			total, gifts = total+save.Gold-save.Gifts, gifts+save.Gifts
		}
	}
	b.Logf("gold: %d transfers arrived, %d gifts", arrived, gifts)
	if total != 0 || unknown > 0 {
		b.Errorf("all gold adds up to %d instead of 0; %d transfers have an unknown outcome", total, unknown)
	}
}

package main

import (
	"bytes"
	"crypto/sha256"
	"flag"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/overtime-server/overtime/game/journal"
)

var transcribe = flag.String("transcribe", "", "let this release, such as v0.7.0, write its transcript")

// recordedRelease is a release with unchanged games. Its transcript has those and the games of all earlier ones.
type recordedRelease struct {
	name, commit string
	format       journal.Format // its newest
	sum          string         // of its games and its transcript
}

// recordedReleases is in the order of release.
var recordedReleases = []recordedRelease{
	{"v0.6.0", "89a9763b", journal.Format7, "c6315d761f595b6b"},
	{"v0.7.0", "4e77b4b4", journal.Format8, "95f3433481f17b2e"},
	{"v0.8.0", "40fc204c", journal.Format9, "3680aab4c61b427a"},
}

func (r recordedRelease) games() string {
	return "unchanged_" + strings.ReplaceAll(r.name, ".", "") + "_test.go"
}

func (r recordedRelease) transcript() string { return "testdata/" + r.commit + "/transcript.txt" }

// difference is a line of a release's transcript for which this code gives another value, on purpose. A key begins
// with the release for which its game was written.
type difference struct {
	release  string
	since    journal.Format // the first in which it differs; 0: all
	key, now string
	reason   string
}

// differences has only corrections of wrong results, and decisions between releases that contradict each other.
var differences = []difference{
	{"v0.6.0", 0, "v0.6.0/three rated rounds/ratings", "Ann rated 748, Bob rated 1150",
		"corrected: a few wins against another new player led to the top of the leaderboard"},
	{"v0.6.0", journal.Format8, "v0.6.0/late after a score/ratings", "Ann no_show 0, Bob rated 895",
		"corrected: an absent player could look at the score, and then choose whether the match is rated"},
	{"v0.6.0", 0, "v0.6.0/duel against a bot/second person", `["Bob","bot"]`,
		"decided for v0.7.0: every quickplay match gets the bots, which ends nobody's match"},

	{"v0.7.0", journal.Format9, "v0.6.0/late winner/ratings", "Ann rated 895, Bob rated 1105",
		"decided for v0.6.0: who comes before anybody has scored or left has missed nothing"},
	{"v0.7.0", journal.Format9, "v0.6.0/refund/beside an income", `{"gold":101,"stamps":1}`,
		"corrected: the sender lost the refund"},
	{"v0.7.0", journal.Format9, "v0.6.0/daily puzzle/pieces", "[226 43 91 515 432]",
		"decided for v0.6.0: t.Rand keeps its state"},
	{"v0.7.0", 0, "v0.6.0/duel against a bot/bot plays without people", "true",
		"decided for v0.6.0: without Def.Bots, --bots keeps one match running"},
	{"v0.7.0", 0, "v0.6.0/duel against a bot/first person afterwards", `["Ann","bot"]`,
		"decided for v0.6.0: without Def.Bots, a bot keeps its seat"},
	{"v0.7.0", 0, "v0.6.0/duel against a bot/second person", `["Bob","bot"]`,
		"decided for v0.6.0: without Def.Bots, a bot keeps its seat, so the next person gets another match"},
	{"v0.7.0", 0, "v0.6.0-full/quickplay/answer", "503 full",
		"decided for v0.6.0: a caller who can neither see the line nor cancel does not wait without end"},
}

// TestUnchangedGames plays games that were written for earlier releases, and compares what their players see with what
// those releases gave: in a cluster that still has the release's match format, and in one with the newest.
//
// It takes about 25 s, but also runs with -short, because any change can alter behavior. It mostly waits.
func TestUnchangedGames(t *testing.T) {
	t.Parallel()
	this, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	if *transcribe != "" {
		writeTranscript(t, *transcribe)
		return
	}
	newest := journal.Latest()
	played := map[journal.Format]func() map[string]string{newest: startServers(t, this, newest, recordedReleases)}
	defer played[newest]()
	for i, r := range slices.Backward(recordedReleases) {
		if played[r.format] == nil {
			played[r.format] = startServers(t, this, r.format, recordedReleases[:i+1])
			defer played[r.format]()
		}
	}
	used := map[difference]bool{}
	for _, r := range recordedReleases {
		released := r.read(t)
		for _, format := range slices.Compact([]journal.Format{r.format, newest}) {
			got, want := played[format](), maps.Clone(released)
			for _, d := range differences {
				if was, ok := released[d.key]; ok && was != d.now && d.release == r.name && d.since <= format {
					want[d.key], used[d] = d.now, true
				}
			}
			for _, key := range slices.Sorted(maps.Keys(want)) {
				if got[key] != want[key] {
					t.Errorf("%s, in format %d:\n got %s\nwant %s\n%s gave %s",
						key, format, got[key], want[key], r.name, released[key])
				}
			}
		}
	}
	for _, d := range differences {
		if !used[d] || d.reason == "" {
			t.Errorf("this entry is no difference from its release, or lacks a reason: %+v", d)
		}
	}
}

// read returns the release's transcript, and checks that neither that nor its games were edited.
func (r recordedRelease) read(t *testing.T) map[string]string {
	games, transcript := readFile(t, r.games()), readFile(t, r.transcript())
	if sum := fmt.Sprintf("%.8x", sha256.Sum256([]byte(games+transcript))); sum != r.sum {
		t.Errorf("%s and %s have the checksum %s instead of %q. Undo the edit: they stand for programs that nobody "+
			"can change. A corrected result belongs in differences.", r.games(), r.transcript(), sum, r.sum)
	}
	return parseNotes(transcript)
}

func parseNotes(text string) map[string]string {
	notes := map[string]string{}
	for line := range strings.Lines(text) {
		key, value, _ := strings.Cut(strings.TrimSuffix(line, "\n"), ": ")
		notes[key] = value
	}
	return notes
}

// writeTranscript builds a release with its games and those of earlier ones, and stores what its own client sees.
func writeTranscript(t *testing.T, name string) {
	i := slices.IndexFunc(recordedReleases, func(r recordedRelease) bool { return r.name == name })
	if i < 0 {
		t.Fatalf("%s is not among recordedReleases", name)
	}
	r, sources := recordedReleases[i], []string{"update_scripts_test.go"}
	for _, earlier := range recordedReleases[:i+1] {
		sources = append(sources, earlier.games())
	}
	exe := buildReleased(t, r.commit, "runScripted(as)", sources...)
	notes := startServers(t, exe, r.format, recordedReleases[:i+1])()
	if t.Failed() {
		return
	}
	var text []byte
	for _, key := range slices.Sorted(maps.Keys(notes)) {
		text = fmt.Appendf(text, "%s: %s\n", key, notes[key])
	}
	writeFiles(t, ".", map[string]string{r.transcript(): string(text)})
}

// startServers plays the servers of some releases, all at once. Its result waits for the notes of their scripts.
func startServers(t *testing.T, exe string, format journal.Format, of []recordedRelease) func() map[string]string {
	var tests sync.WaitGroup // they mostly wait, so -parallel need not limit them
	notes := new(buffer)
	for name := range scriptedServers {
		if slices.ContainsFunc(of, func(r recordedRelease) bool { return strings.HasPrefix(name, r.name) }) {
			play := func(t *testing.T) { playServer(t, exe, name, format, notes) }
			tests.Go(func() { t.Run(fmt.Sprint(name, " in format ", format), play) })
		}
	}
	return func() map[string]string {
		tests.Wait()
		return parseNotes(notes.String())
	}
}

// startingServer lets one node create its store at a time. Under the race detector, all at once exceed its timeout.
var startingServer sync.Mutex

// playServer starts a node with a format, and runs its scripts in another process of the same program.
func playServer(t *testing.T, exe, name string, format journal.Format, notes *buffer) {
	srv, dir := scriptedServers[name], t.TempDir()
	writeFiles(t, dir, srv.files)
	env := append(os.Environ(), asProgram+"="+name)
	u := newUpgrade(t, 1)
	u.adjust = func(_ int, cmd *exec.Cmd) {
		cmd.Dir, cmd.Env = dir, env
		cmd.Args = append(cmd.Args, "--gossip=", "--link=", "--data", "data", "--confirm-format", fmt.Sprint(format))
		cmd.Args = append(cmd.Args, srv.flags...)
	}
	func() {
		startingServer.Lock()
		defer startingServer.Unlock()
		u.start(0, exe)
		u.awaitMetric("overtime_match_format", int(format))
	}()
	var trouble bytes.Buffer
	players := exec.CommandContext(t.Context(), exe, "play", "http://"+u.nodes[0].player, "http://"+u.nodes[0].admin)
	players.Env, players.Stderr = env, &trouble
	out, err := players.Output()
	if err != nil {
		t.Errorf("%v: %s", err, &trouble)
	}
	_, _ = notes.Write(out) // a buffer does not fail
}

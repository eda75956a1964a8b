package statetest

import (
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/netcode/token"
)

var (
	firstSeed = flag.Uint64("seed", 1, "of the first run of TestSimStates and TestSimSecrets")
	seeds     = flag.Uint64("seeds", 0, "number of their runs; default 24, or fewer with -short")
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// scenario is one run.
type scenario struct {
	seed    uint64
	subject int // index into subjects
	seconds int // for which the state is edited and faults occur

	hz, every, pause    int
	rounds, fixedTeams  bool
	editsPerSecond      int
	crowd, texts, tiles int // lengths of the lists of Common
	near                int // further elements of the list Near, enough for the server to keep their rows

	standbyDelay time.Duration
	lines        [players]line
	faults       bool // stalls, cuts and failovers
	largeReplies bool
	chatter      bool // players get enough messages for compression windows of their own

	configure func(*loop.Config) // may be nil
}

var (
	fastLine = line{latency: 10 * time.Millisecond, packets: 64}
	thinLine = line{rate: 8000, latency: 30 * time.Millisecond, packets: 16}
	// A proxy, or a browser that simulates a slow network, takes all that the server sends.
	bloatedLine = line{rate: 8000, latency: 30 * time.Millisecond, packets: 1 << 12}
	farLine     = line{rate: 40_000, latency: 150 * time.Millisecond, packets: 64}
)

func pick[T any](r *rand.Rand, options ...T) T { return options[r.IntN(len(options))] }

func randomScenario(seed uint64) *scenario {
	r := rand.New(rand.NewPCG(seed, 1))
	sc := &scenario{
		seed: seed, subject: int(seed % stateTypes), seconds: 15, faults: true, largeReplies: r.IntN(3) == 0,
		hz: pick(r, 10, 30, 30), every: pick(r, 1, 1, 2, 3), pause: pick(r, -1, 1, 5), rounds: r.IntN(3) > 0,
		editsPerSecond: pick(r, 1, 8), crowd: pick(r, 0, 150, 150), texts: pick(r, 0, 0, 0, 700),
		near:         int(seed/stateTypes%2) * 150,
		chatter:      seed%3 == 0,
		standbyDelay: pick[time.Duration](r, 1, 10, 50) * time.Millisecond,
	}
	for i := range sc.lines {
		sc.lines[i] = pick(r, fastLine, thinLine, thinLine, bloatedLine, farLine)
	}
	return sc
}

// settleTime is how long players have to catch up after the last fault. Their links stay as thin as they are.
const settleTime = 2 * time.Minute

// play runs a scenario in virtual time, and returns its players. The first one has the TypeScript client.
func play(t *testing.T, sc *scenario, d *driver) (all []*player, keyframes uint64) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1)) // passing goroutines between cores would take most of the time
	synctest.Test(t, func(t *testing.T) {
		keys, err := token.NewKeyring([]token.Key{token.GenerateKey()})
		must(t, err)
		s := subjects[sc.subject](sc)
		var owner atomic.Pointer[node]
		owner.Store(startNode(t, keys, sc, s, nil))
		ctx, stop := context.WithCancel(t.Context())
		var clients sync.WaitGroup
		defer func() {
			stop()
			owner.Load().kill()
			clients.Wait()
			time.Sleep(time.Minute) // links and connections end
		}()
		for i, line := range sc.lines {
			p := &player{t: t, name: fmt.Sprint("Go client ", i), subject: s, failed: map[string]bool{}}
			p.link = &link{line: line, node: owner.Load, broken: make(chan struct{})}
			p.token, err = keys.SignPlayer(token.Player{
				Match: matchID, ID: fmt.Sprint("p", i), Name: "Player", Expiry: time.Now().Add(time.Hour),
			})
			must(t, err)
			if all = append(all, p); i == 0 && d != nil {
				p.name = "TypeScript client"
				clients.Go(func() { p.playTypeScript(ctx, d, sc.seed%5 == 4) })
			} else {
				clients.Go(func() { p.playGo(ctx, sc.seed) })
			}
		}
		disturb(sc, all, func() {
			failed := owner.Load()
			failed.kill()
			owner.Store(startNode(t, keys, sc, s, failed))
		})
		settle(t, sc, all, owner.Load())
		keyframes = owner.Load().server.Stats().Keyframes.Load()
	})
	return all, keyframes
}

// disturb makes calls and injects faults.
func disturb(sc *scenario, all []*player, failover func()) {
	r := rand.New(rand.NewPCG(sc.seed, 2))
	for end := time.Now().Add(time.Duration(sc.seconds-1) * time.Second); time.Now().Before(end); {
		time.Sleep(time.Duration(r.IntN(400_000)) * time.Microsecond)
		switch p, choice := pick(r, all...), r.IntN(60); {
		case choice < 12:
			p.call(0)
		case choice == 12 && sc.largeReplies:
			for range 8 {
				p.call(10_000)
			}
		case !sc.faults:
		case choice >= 56:
			p.link.stall(time.Duration(r.IntN(3000)) * time.Millisecond)
		case choice >= 53:
			p.link.cut()
		case choice == 52:
			failover()
		}
	}
}

// settle waits until every player has everything.
func settle(t *testing.T, sc *scenario, all []*player, owner *node) {
	for int(owner.match.Tick()) < (sc.seconds+max(sc.pause, 0)+1)*sc.hz {
		time.Sleep(time.Second)
	}
	end := time.Now().Add(settleTime)
	for _, p := range all {
		for p.lacks() != "" && time.Now().Before(end) {
			time.Sleep(time.Second)
		}
	}
	time.Sleep(5 * time.Second) // for the state that the last call has made
	for _, p := range all {
		if lack := p.lacks(); lack != "" {
			t.Errorf("%s: not caught up: %s", p.name, lack)
		}
	}
}

func TestSimStates(t *testing.T) {
	d, runs := startDriver(t), *seeds
	if runs == 0 {
		switch {
		case testing.Short():
			runs = 1
		case raceDetector:
			runs = 6
		default:
			runs = 24
		}
	}
	for seed := *firstSeed; seed < *firstSeed+runs; seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			sc := randomScenario(seed)
			all, _ := play(t, sc, d)
			for _, p := range all {
				if p.states == 0 || p.stamps == 0 {
					t.Errorf("%s was shown %d states and %d messages", p.name, p.states, p.stamps)
				}
			}
			if t.Failed() {
				t.Logf("%+v", *sc)
			}
		})
	}
}

// Much private traffic adds less to the wire than its size, also through stalls, cuts and failovers.
func TestSimPrivateTraffic(t *testing.T) {
	run := func(chatter, faults bool) []*player {
		all, _ := play(t, &scenario{
			seed: 1, subject: 1, seconds: 20, hz: 30, every: 1, editsPerSecond: 4, chatter: chatter, faults: faults,
			standbyDelay: time.Millisecond, lines: [...]line{fastLine, farLine, thinLine},
		}, nil)
		return all[:]
	}
	// The two matches differ in their edits too. After a cut, a connection has to earn its window again.
	for faults, share := range map[bool]float64{false: 0.4, true: 0.9} {
		silent := run(false, faults)
		for i, p := range run(true, faults) {
			if added := float64(p.wireBytes) - float64(silent[i].wireBytes); added > share*float64(p.messageBytes) {
				t.Errorf("%s, faults %t: %d bytes of messages add %.0f to the wire",
					p.name, faults, p.messageBytes, added)
			}
		}
	}
}

// On a link of 8 kB/s, a player gets a state of any size over one connection and with one keyframe, and then plays.
func TestSimThinLinkPlays(t *testing.T) {
	if testing.Short() {
		t.Skip("takes seconds: make test-long")
	}
	d := startDriver(t)
	for name, c := range map[string]struct {
		crowd, texts, tiles int
		loading             int // seconds
	}{
		"a crowd":           {crowd: 300, loading: 2},
		"300 kB of strings": {crowd: 20, texts: 3000, loading: 50},
		"a large map":       {crowd: 100, tiles: 20_000, loading: 18},
	} {
		t.Run(name, func(t *testing.T) {
			if raceDetector && c.loading > 2 {
				t.Skip("takes seconds")
			}
			const playing = 15 // seconds
			all, keyframes := play(t, &scenario{
				seed: 1, subject: 1, seconds: c.loading + playing, hz: 30, every: 1, editsPerSecond: 4,
				crowd: c.crowd, texts: c.texts, tiles: c.tiles, fixedTeams: true,
				standbyDelay: time.Millisecond, lines: [...]line{bloatedLine, thinLine, bloatedLine},
			}, d)
			for _, p := range all {
				if p.welcomes != 1 || p.states < 2*playing {
					t.Errorf("%s: %d connections and %d states, want 1 and %d", p.name, p.welcomes, p.states, 2*playing)
				}
			}
			if keyframes != players {
				t.Errorf("%d keyframes, want one for each player", keyframes)
			}
		})
	}
}

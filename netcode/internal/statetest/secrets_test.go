package statetest

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"net"
	"runtime"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/netcode"
	"github.com/overtime-server/overtime/netcode/client"
	"github.com/overtime-server/overtime/netcode/token"
)

const phaseSeconds = 5

// Paces, in events in ten seconds.
const (
	never  = 0
	rarely = 8
	always = 1000
)

// secretScenario is what two twins have in common.
type secretScenario struct {
	scenario
	viewer uint32 // whose view the secrets are hidden from: player 1, or 0 for a spectator without a viewpoint

	publicPaces, secretPaces []int // by phase
	secretTeams, movesTeams  bool  // Def.SecretTeams; the secret edits include changes of team
	standby                  bool
}

func randomSecretScenario(seed uint64) *secretScenario {
	r := rand.New(rand.NewPCG(seed, 3))
	sc := &secretScenario{
		scenario: scenario{
			seed: seed, subject: int(seed % stateTypes), seconds: 5 * phaseSeconds, hz: pick(r, 10, 10, 30),
			every: pick(r, 1, 1, 2), rounds: r.IntN(2) == 0, near: 10, standbyDelay: 3 * time.Millisecond,
		},
		viewer:      pick[uint32](r, 0, 1, 1),
		publicPaces: []int{rarely, never, pick(r, always, always, rarely), pick(r, never, rarely), never},
		secretPaces: []int{rarely, pick(r, rarely, always), rarely, pick(r, rarely, always), rarely},
		secretTeams: r.IntN(3) > 0, standby: r.IntN(2) == 0,
	}
	sc.movesTeams = sc.secretTeams
	return sc
}

// An attendee is somebody who comes to both twins.
type attendee struct {
	name    string
	who     token.Player
	comes   time.Duration
	knows   uint32 // the player whose view they have, or 0
	noQuiet bool
}

var attendees = []attendee{
	{name: "p1", knows: 1},
	{name: "p2", knows: 2},
	{name: "p3", knows: 3},
	{name: "spectator", who: token.Player{Spectator: true}},
	{name: "follower", who: token.Player{Spectator: true, Watch: token.Watch{Player: "p1"}}, knows: 1},
	{name: "impatient", who: token.Player{Spectator: true}, noQuiet: true},
	{name: "late1", who: token.Player{Spectator: true}, comes: 9 * time.Second},
	{name: "late2", who: token.Player{Spectator: true}, comes: 13 * time.Second},
	{name: "late3", who: token.Player{Spectator: true}, comes: 23 * time.Second},
}

// script is the handler of an attendee, who now and then sends a command, changes their input or asks for a keyframe.
type script struct {
	client.Nop
	rand  *game.Rand
	hz    int
	input game.Input
	calls int
}

func (s *script) Frame(c *client.Client, _ uint32) {
	switch s.rand.IntN(6 * s.hz) {
	case 0:
		_ = c.Command([]byte("act 0")) // far too few to be refused
	case 1:
		s.calls++
		_ = c.Command(fmt.Appendf(nil, "ask#%d 0", s.calls))
	case 2:
		s.input.Axes[0]++
	}
	c.Send(s.input)
}

// playTwin plays one of two twins. It returns the transcripts of those who may not see its secrets, and of the others.
func playTwin(t *testing.T, sc *secretScenario, variant uint64) (w *twin, blind, others map[string]*transcript) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1)) // passing goroutines between cores would take most of the time
	w = newTwin(sc, variant)
	blind, others = map[string]*transcript{}, map[string]*transcript{}
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		open := func(name string, knows uint32) *transcript {
			x := &transcript{t: t, began: began}
			if knows == 0 || knows == sc.viewer {
				blind[name] = x
			} else {
				others[name] = x
			}
			return x
		}
		keys, err := token.NewKeyring([]token.Key{token.GenerateKey()})
		must(t, err)
		tap := &sceneTap{to: map[game.Viewpoint]*transcript{
			{}: open("public replay", 0), {Player: 1}: open("replay of p1", 1),
		}}
		time.Sleep(time.Millisecond / 2) // a ping at the very moment of a tick would make a pipe look busy
		owner := startTwin(t, keys, w, tap)
		ctx, stop := context.WithCancel(t.Context())
		var clients sync.WaitGroup
		for i, a := range attendees {
			// Nothing else happens at these times, so the order of goroutines does not matter.
			time.Sleep(time.Until(began.Add(a.comes + time.Duration(i+1)*1013*time.Microsecond)))
			handler, to := &script{rand: game.NewRand(sc.seed<<8 | uint64(i)), hz: sc.hz}, open(a.name, a.knows)
			if others[a.name] != nil {
				handler.rand = game.NewRand(sc.seed<<8 | uint64(i) | (variant+1)<<32)
			}
			c := a.connect(t, keys, owner, handler, to)
			clients.Go(func() {
				_ = c.Run(ctx) // until the match ends
				if s := c.Stats(); s.Reconnects+s.Silences+s.HashMismatches+s.DecodeErrors+s.KeyframeRequests > 0 {
					t.Errorf("%s: %+v", a.name, s)
				}
			})
		}
		time.Sleep(time.Until(began.Add(time.Duration(sc.seconds)*time.Second + 17*time.Microsecond)))
		must(t, owner.match.Finish([]byte("{}")))
		time.Sleep(5 * time.Second)
		stop()
		owner.kill()
		clients.Wait()
		time.Sleep(time.Minute) // links and connections end
	})
	return w, blind, others
}

func startTwin(t *testing.T, keys *token.Keyring, w *twin, tap *sceneTap) *node {
	sc := w.scenario
	sc.configure = func(c *loop.Config) {
		if !w.standby {
			c.Replica = nil
		}
		c.Format = journal.Latest()
		c.Tap = func(m *loop.Match) loop.Tap {
			tap.encoder, _ = netcode.NewSceneEncoder(m) // Start has checked the kinds
			return tap
		}
	}
	return startNode(t, keys, &sc, &subject{def: subjects[sc.subject](&sc).twin(w)}, nil)
}

func (a attendee) connect(t *testing.T, keys *token.Keyring, n *node, h client.Handler, to *transcript) *client.Client {
	a.who.Match, a.who.ID = matchID, a.name
	a.who.Name, a.who.Expiry = a.name, time.Now().Add(time.Hour)
	signed, err := keys.SignPlayer(a.who)
	must(t, err)
	l := &link{line: line{latency: 7001 * time.Microsecond, packets: 1 << 12}, broken: make(chan struct{})}
	l.node = func() *node { return n }
	c, err := client.New(client.Config{
		URL: playURL, Token: signed, Handler: h, NoQuiet: a.noQuiet,
		Dial: func(ctx context.Context, network, addr string) (net.Conn, error) {
			conn, err := l.dial(ctx, network, addr)
			if err != nil {
				return nil, err
			}
			return &tappedConn{Conn: conn, to: to}, nil
		},
	})
	must(t, err)
	return c
}

// leaks plays two twins, and returns by viewer how what they were sent differs.
func leaks(t *testing.T, sc *secretScenario) map[string]string {
	a, blindA, othersA := playTwin(t, sc, 0)
	b, blindB, othersB := playTwin(t, sc, 1)
	found := map[string]string{}
	for name, x := range blindA {
		if d := x.difference(blindB[name]); d != "" {
			found[name] = d
		}
		if len(x.lines) < 5 {
			t.Errorf("%s got only %d messages", name, len(x.lines))
		}
	}
	if othersA["p2"].difference(othersB["p2"]) == "" || a.hidden+b.hidden == 0 {
		t.Errorf("the matches have no secrets: %d and %d edits", a.hidden, b.hidden)
	}
	if x := blindA["spectator"]; !x.quiet || !x.active && sc.publicPaces[2] == always && !sc.rounds {
		t.Errorf("the spectator was told of a quiet match: %t, and of an active one: %t", x.quiet, x.active)
	}
	return found
}

// Two matches that differ only in what a viewer may not see send that viewer the same messages at the same times.
func TestSimSecrets(t *testing.T) {
	runs := uint64(24)
	if testing.Short() || raceDetector {
		runs = 2
	}
	for seed := *firstSeed; seed < *firstSeed+cmp.Or(*seeds, runs); seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			sc := randomSecretScenario(seed)
			for name, difference := range leaks(t, sc) {
				t.Errorf("%s: %s", name, difference)
			}
			if t.Failed() {
				t.Logf("%+v", *sc)
			}
		})
	}
}

// The comparison finds a secret that the server does not keep.
func TestSimTeamsArePublicByDefault(t *testing.T) {
	sc := randomSecretScenario(1)
	sc.secretTeams, sc.movesTeams = false, true
	if found := leaks(t, sc); found["spectator"] == "" {
		t.Errorf("the spectator does not notice changes of team: %v", found)
	}
}

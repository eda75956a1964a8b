package sim

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
)

func tokenKey(token int32) string { return fmt.Sprint("token-", token) }

// fairgoer is a player of the fair, who may have two tabs.
type fairgoer struct {
	guest string
	id    atomic.Pointer[string] // that of their account, once they have signed in
	tabs  [2]simtest.Visitor
}

func (w *fairWorld) roam(x *fairgoer, tab int) {
	rng := w.Fork()
	pause := func(limit time.Duration) time.Duration { return time.Duration(rng.Int64N(int64(limit))) }
	w.Spawn(x.guest, func(ctx context.Context, p *simtest.Player) {
		for ; ctx.Err() == nil; time.Sleep(pause(time.Duration(1+8*tab) * time.Second)) {
			n := w.AnyNode(rng)
			if n == nil {
				continue
			}
			name := []string{"fair", "fair", "tent", "tent", "cellar"}[rng.IntN(5)]
			if place, err := w.EnterAs(p.Machine, n, *x.id.Load(), name, simtest.RealmNames[rng.IntN(2)]); err == nil {
				limited, cancel := context.WithTimeout(ctx, pause(10*time.Second))
				_ = w.PlayAt(limited, p, &x.tabs[tab], place)
				cancel()
			}
		}
	})
}

// sendToken sends a token in one of the three ways. Routes and operators repeat it until they have an answer, and
// often once more.
func (w *fairWorld) sendToken(ctx context.Context, rng *rand.Rand, from, to *fairgoer) {
	token, way := w.newToken(to.guest), rng.IntN(3)
	if way == 0 && from.tabs[0].Match.Load() == nil { // a match has its own keys, so it cannot repeat a grant
		way = 2
	}
	for answers := 0; answers <= rng.IntN(2) && ctx.Err() == nil; time.Sleep(300 * time.Millisecond) {
		n, id := w.AnyNode(rng), []string{to.guest, *to.id.Load()}[rng.IntN(2)]
		if n == nil {
			continue
		}
		var confirmed, refused bool
		switch way {
		case 0:
			limited, cancel := context.WithTimeout(ctx, 3*time.Second)
			// the game notes the outcome
			_, _ = cluster.Invoke(limited, n.Node, *from.tabs[0].Match.Load(), award, prize{id, []int32{token}})
			cancel()
			return
		case 1:
			limited, cancel := context.WithTimeout(ctx, 3*time.Second)
			err := cluster.Give(limited, n.Node, fairToken, id, token, tokenKey(token))
			cancel()
			confirmed, refused = err == nil, errors.Is(err, game.ErrCallRefused)
			if errors.Is(err, vocab.ErrKeyReused) {
				w.T.Errorf("a repeat of token %d: %v", token, err)
			}
		default:
			status, _ := support(w.World, n, "POST", "/v1/players/"+id+"/grants", tokenKey(token),
				fmt.Sprintf(`{"kind":"token","data":%d}`, token))
			confirmed, refused = status == http.StatusCreated, status/100 == 4
		}
		if w.noteOutcome(token, confirmed, refused); refused { // which is untrue if an earlier attempt was stored
			return
		} else if confirmed {
			answers++
		}
	}
}

// rewind lets the database go back. It may lose the tokens that it has decided about in that time.
func (w *fairWorld) rewind() {
	before := w.fates()
	w.GoBack("fair", nil, func() { time.Sleep(time.Second + w.UpTo(5*time.Second)) })
	w.tokenMu.Lock()
	defer w.tokenMu.Unlock()
	for i := range w.tokens {
		if i >= len(before) || !before[i].confirmed && !before[i].refused {
			w.tokens[i].exposed = true
		}
	}
}

func (w *fairWorld) deploy(version uint32) {
	w.Games = w.version(version)
	for _, n := range w.Alive() {
		w.StopAndReplace(n, 10*time.Second)()
		w.Endure(2 * time.Second)
	}
}

func (w *fairWorld) signIn(x *fairgoer) {
	ctx, account := context.Background(), "account-"+x.guest
	w.Eventually(time.Minute, func() bool {
		n := w.node()
		moved, _ := nodetest.Inside(n).Progress.DB.Store.Move(ctx, x.guest, account, "")
		if moved {
			nodetest.Inside(n).Identities.Link(ctx, x.guest, account, true)
			x.id.Store(&account)
		}
		return moved
	})
}

// tokenRun is the outcome of sending tokens through some faults.
type tokenRun struct {
	sent, confirmed, refused, exposed int
	wrong                             []string
}

// sendTokens lets players roam and get tokens during some faults. They then collect what waits, and their saves are
// compared with what the senders have learned.
func (w *fairWorld) sendTokens(faults func(players []*fairgoer)) (run tokenRun) {
	var players []*fairgoer
	for i, id := range []string{"ga", "gb", "gc", "gd"} {
		x := &fairgoer{guest: id}
		x.id.Store(&x.guest)
		for tab := range 1 + i%2 {
			w.roam(x, tab)
		}
		players = append(players, x)
	}
	time.Sleep(2 * time.Second)
	ctx, cancel := context.WithCancel(context.Background())
	var senders sync.WaitGroup
	for range 3 {
		rng := w.Fork()
		senders.Go(func() {
			for ; ctx.Err() == nil; time.Sleep(time.Duration(rng.Int64N(int64(time.Second)))) {
				w.sendToken(ctx, rng, players[rng.IntN(4)], players[rng.IntN(4)])
			}
		})
	}
	faults(players)
	cancel()
	senders.Wait()
	for _, p := range w.Players {
		p.Cancel()
	}
	for _, p := range w.Players {
		<-p.Done
	}
	for _, name := range simtest.RealmNames[:2] { // a world that nobody asks for may still have grants to send
		w.Eventually(3*time.Minute, func() bool {
			id, err := w.node().Create(context.Background(), cluster.Match{Game: "fair", Name: name})
			if err == nil {
				_, err = cluster.Invoke(context.Background(), w.node(), id, seeFair, struct{}{})
			}
			return err == nil
		})
	}
	w.Endure(20 * time.Second)
	effects := map[int32][]string{}
	for _, x := range players {
		for _, token := range w.collect(*x.id.Load()) {
			effects[token] = append(effects[token], x.guest)
		}
	}
	for token, x := range w.fates() {
		got := effects[int32(token)]
		least, most := 0, 1
		switch run.sent++; {
		case x.exposed:
			run.exposed++
		case x.confirmed && x.refused:
			least, most = 1, 0
		case x.confirmed:
			least, run.confirmed = 1, run.confirmed+1
		case x.refused:
			most, run.refused = 0, run.refused+1
		}
		if len(got) < least || len(got) > most || len(got) == 1 && got[0] != x.player {
			run.wrong = append(run.wrong, fmt.Sprintf("token %d (%+v) is with %v", token, x, got))
		}
	}
	return run
}

// collect lets a player get all that waits for them, and returns their tokens.
func (w *fairWorld) collect(player string) []int32 {
	p, v := w.Stay(player, "fair", "east")
	for range 20 {
		_, _ = cluster.Invoke(context.Background(), w.node(), *v.Match.Load(), fillBags, false)
		time.Sleep(time.Second)
		_, record := support(w.World, w.AnyNode(w.Rand), "GET", "/v1/players/"+player, "", "")
		if !strings.Contains(record, `"grant_id"`) {
			break
		}
		if *v.Match.Load() != w.east() { // they have walked on
			p.Cancel()
			<-p.Done
			time.Sleep(2 * time.Second) // a further walk that is under way would take them out of the east again
			p, v = w.Stay(player, "fair", "east")
		}
	}
	p.Cancel()
	<-p.Done
	b, err := cluster.ReadSave[bag](context.Background(), w.node(), player, "fair")
	if err != nil {
		w.Fail("the save of %s: %v", player, err)
	}
	return b.Tokens
}

func (w *fairWorld) east() string {
	id, _ := w.node().Lookup(context.Background(), "fair", "east")
	return id
}

func (w *fairWorld) checkTokens(run tokenRun) {
	if len(run.wrong) > 0 || run.confirmed < 20 {
		w.Fail("%+v", run)
	}
	w.T.Logf("%s virtual, %+v", w.Clock(), run)
}

// Each run has every kind of fault, in a random order.
func TestSimEveryGrantTakesEffectOnce(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	simtest.Seeds(t, 2, func(sim *simtest.World) {
		w := openFair(sim, 3, true, nil)
		w.checkTokens(w.sendTokens(func(players []*fairgoer) {
			during := func(mend func(), limit time.Duration) {
				w.Endure(time.Second + w.UpTo(limit))
				mend()
			}
			faults := []func(){
				func() { during(w.KillAndReplace(w.Pick(1)), 4*time.Second) },
				func() { w.deploy(2); w.deploy(3) },
				func() { w.signIn(players[0]); w.signIn(players[1]) },
				func() { during(w.LoseAll(), 2*time.Second); w.Endure(35 * time.Second) },
				func() { during(simtest.LostPeers.Do(sim), 40*time.Second); w.Endure(10 * time.Second) },
				func() { w.rewind(); w.Endure(8 * time.Second) },
			}
			for _, f := range w.DatabaseFaults() {
				faults = append(faults, func() { during(f.Do(sim), 6*time.Second) })
			}
			for _, i := range w.Rand.Perm(len(faults)) {
				faults[i]()
				w.Endure(3*time.Second + w.UpTo(3*time.Second))
			}
		}))
	})
}

func TestSimGrantsOnOneNode(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	simtest.Seeds(t, 2, func(sim *simtest.World) {
		w := openFair(sim, 1, true, func(c *cluster.Config) { c.Durable = true })
		w.checkTokens(w.sendTokens(func([]*fairgoer) {
			for range 5 {
				time.Sleep(3*time.Second + w.UpTo(5*time.Second))
				w.Boot(w.Crash(w.Alive()...)[0])
			}
		}))
	})
}

// Each of these variants breaks one rule, and the model must notice.
func TestSimGrantModelCatchesBrokenVariants(t *testing.T) {
	for name, trigger := range map[string]string{
		"a save does not settle its grants": `AFTER UPDATE OF settled ON overtime_grants BEGIN
			UPDATE overtime_grants SET settled = 0 WHERE id = NEW.id; END`,
		"a grant is settled without its save": `AFTER INSERT ON overtime_grants WHEN NEW.id % 4 = 0 BEGIN
			UPDATE overtime_grants SET settled = 1 WHERE id = NEW.id; END`,
		"a repeat is not recognized": `AFTER INSERT ON overtime_grants WHEN NEW.settled = 0 BEGIN
			UPDATE overtime_grants SET id = abs(random()) WHERE id = NEW.id; END`,
	} {
		t.Run(name, func(t *testing.T) {
			simtest.Run(t, *simtest.FirstSeed, func(sim *simtest.World) {
				w := openFair(sim, 1, true, nil)
				w.Exec(`CREATE TRIGGER broken ` + trigger)
				if run := w.sendTokens(func([]*fairgoer) { time.Sleep(15 * time.Second) }); len(run.wrong) == 0 {
					t.Errorf("nothing is wrong: %+v", run)
				}
			})
		})
	}
}

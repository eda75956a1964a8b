package sim

import (
	"context"
	"fmt"
	"log/slog"
	"math"
	"math/rand/v2"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
	"github.com/overtime-server/overtime/netcode/client"
)

const (
	boutSeconds   = 24
	boutsOfAParty = 5
)

// Players of hidden skill play two against two, alone and in parties. Some never come, leave, close the tab or are
// kicked. Meanwhile nodes die, every other one being the lobby's leader.
func TestSimEvening(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	players := 2000
	simtest.Share(t, 1, 20, func(sim *simtest.World) {
		e := openEvening(sim)
		var all []*regular
		var parties sync.WaitGroup
		for len(all) < players {
			party := []*regular{e.newRegular()}
			if e.Rand.IntN(6) == 0 {
				party = append(party, e.newRegular())
			}
			all = append(all, party...)
			arrival := time.Duration(e.Rand.Int64N(int64(4 * time.Minute)))
			parties.Go(func() {
				time.Sleep(arrival)
				for range boutsOfAParty {
					e.playTogether(party)
				}
			})
		}
		for k := range 6 {
			time.Sleep(40*time.Second + e.UpTo(20*time.Second))
			victim := byRole(sim)[k%2]
			mend := e.KillAndReplace(victim)
			time.Sleep(2 * time.Second)
			mend()
		}
		parties.Wait()
		time.Sleep(time.Minute)
		e.check(all)
	})
}

// bout is a game in which a player's name is their skill.
type bout struct {
	Points []game.Score
	Ticks  int32
	Over   bool `show:"all"`
}

func (m *bout) Scores(s []game.Score) []game.Score { return append(s, m.Points...) }

type evening struct {
	*simtest.RealmWorld

	mu      sync.Mutex          // guards the following
	stayers map[string][]uint32 // by match: the teams of those who played it from its start to its end
	teams   map[string]uint32   // by player, in their last match
	counts  map[string]int      // of what has happened
}

func (e *evening) count(what string) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.counts[what]++
}

func openEvening(sim *simtest.World) *evening {
	e := &evening{RealmWorld: sim.OpenRealm(false, false), stayers: map[string][]uint32{}, counts: map[string]int{},
		teams: map[string]uint32{}}
	e.Games = []game.Def{structs.Rules[bout]{
		Def: game.Def{Name: "bout", Version: 1, Hz: 2, Rounds: 1, SeatHold: 10, Exact: true, Lineup: sim.Seed%2 == 0},
		Join: func(m *bout, t *structs.Tick, p game.Player) {
			skill, _ := strconv.Atoi(p.Name)
			m.Points = append(m.Points, game.Score{Player: p.Number, Points: int32(skill + t.Rand.IntN(200))})
			e.mu.Lock()
			e.teams[p.ID] = p.Team
			e.mu.Unlock()
			var sizes [3]int
			for _, x := range t.Players {
				sizes[x.Team]++
			}
			if sizes[0] > 0 && sizes[0] < len(t.Players) || max(sizes[1], sizes[2]) > 2 { // a room has no teams
				e.Fail("teams of %v", sizes)
			}
		},
		Step: func(m *bout, t *structs.Tick) {
			if m.Ticks++; int(m.Ticks) == boutSeconds*t.Hz {
				m.Over = true
				t.End(nil)
			}
		},
		Commands: []structs.Handler[bout]{
			structs.Command("cheat", func(_ *bout, t *structs.Tick, player uint32, _ struct{}) error {
				t.Kick(player, "cheating")
				return nil
			}),
		},
	}.Game()}
	file := func(text string) string {
		path := filepath.Join(sim.T.TempDir(), "file.json")
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			sim.T.Fatal(err)
		}
		return path
	}
	players := file(`{"queues": {"q": {}}}`)
	queues := file(`{"queues": {"q": {"size": 4, "teams": 2, "timeout": "1m"}}}`)
	before := e.Adjust
	e.Adjust = func(c *cluster.Config) {
		before(c)
		c.Players, c.Queues, c.Webhook = players, queues, cluster.Webhook{}
	}
	e.Grow(4)
	byRole(sim)
	return e
}

// regular is a player who spends the evening in the queue.
type regular struct {
	client.Server
	dial    func(ctx context.Context, network, addr string) (net.Conn, error)
	rng     *rand.Rand
	skill   int
	conduct map[string]string // by match
	team    map[string]uint32 // likewise
}

func (e *evening) newRegular() *regular {
	r := &regular{rng: e.Fork(), skill: max(1, int(1000+250*e.Rand.NormFloat64())), conduct: map[string]string{},
		team: map[string]uint32{}}
	machine, balancer, mu := e.Net.Host(fmt.Sprint("p", e.Rand.Uint64())), e.Fork(), new(sync.Mutex)
	r.dial = func(ctx context.Context, network, addr string) (net.Conn, error) {
		if addr == "game.test:80" {
			mu.Lock()
			if n := e.AnyNode(balancer); n != nil {
				addr = n.Machine.Addr(8080)
			}
			mu.Unlock()
		}
		return machine.Dial(ctx, network, addr)
	}
	r.Server = client.Server{URL: "http://game.test", Name: strconv.Itoa(r.skill), HTTP: &http.Client{
		Timeout: 10 * time.Second, Transport: &http.Transport{DialContext: r.dial, IdleConnTimeout: 5 * time.Second},
	}}
	return r
}

// connect returns a client at a place, and a channel that is closed when it has stopped.
func (r *regular) connect(ctx context.Context, place client.Place, v *simtest.Visitor) (*client.Client, chan struct{}) {
	cfg, done := place.Config(v), make(chan struct{})
	cfg.Dial, cfg.Log, cfg.Seed = r.dial, slog.New(slog.DiscardHandler), r.rng.Uint64()
	cfg.Locate = func(context.Context, int) (string, error) { return "ws://game.test:80/v1/play", nil }
	c, err := client.New(cfg)
	if err != nil {
		panic(err)
	}
	go func() {
		defer close(done)
		_ = c.Run(ctx) // the ratings show what has come of it
	}()
	return c, done
}

// playTogether lets a party meet in a room, queue, and play a match.
func (e *evening) playTogether(party []*regular) {
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Minute)
	defer cancel()
	var room client.Place
	var err error
	for k := 0; len(party) > 1 && k < len(party); k++ {
		if k == 0 {
			room, err = party[k].CreateRoom(ctx, client.RoomOptions{})
		} else {
			room, err = party[k].JoinCode(ctx, room.Code)
		}
		if err != nil {
			e.count("no room")
			return
		}
		party[k].connect(ctx, room, new(simtest.Visitor))
		time.Sleep(2 * time.Second)
	}
	var members sync.WaitGroup
	for _, r := range party {
		members.Go(func() {
			switch place, err := r.Queue(ctx, "q", client.QueueOptions{Party: room.Code}); {
			case ctx.Err() != nil:
				e.Fail("a ticket does not end")
			case err != nil:
				e.count("no match")
			default:
				e.play(ctx, r, place)
			}
		})
	}
	members.Wait()
}

func (e *evening) play(ctx context.Context, r *regular, place client.Place) {
	if earlier := r.conduct[place.Match]; earlier != "" {
		e.Fail("%s, who %s, is sent to %s again", place.Player, earlier, place.Match)
	}
	conduct := []string{"never comes", "leaves", "closes the tab", "cheats", "stays"}[min(r.rng.IntN(70), 4)]
	r.conduct[place.Match] = conduct
	if e.count(conduct); conduct == "never comes" {
		time.Sleep(time.Minute)
		return
	}
	ctx, closeTab := context.WithCancel(ctx)
	defer closeTab()
	v, began := new(simtest.Visitor), time.Now()
	c, done := r.connect(ctx, place, v)
	time.Sleep(2*time.Second + time.Duration(r.rng.Int64N(int64(8*time.Second))))
	switch conduct {
	case "leaves":
		c.Leave()
	case "closes the tab":
		closeTab()
		time.Sleep(20 * time.Second)
	case "cheats":
		_ = c.Command([]byte("cheat {}")) // a replacement's match may be over
	}
	<-done
	e.mu.Lock()
	defer e.mu.Unlock()
	r.team[place.Match] = e.teams[place.Player]
	if conduct == "stays" && v.Frames.Load() > 0 && time.Since(began) > (boutSeconds-2)*time.Second {
		e.stayers[place.Match] = append(e.stayers[place.Match], r.team[place.Match])
	}
}

func (e *evening) check(all []*regular) {
	var skills, ratings []float64
	for _, r := range all {
		skills, ratings = append(skills, float64(r.skill)), append(ratings, e.checkRatings(r))
	}
	fit, tickets := correlation(skills, ratings), len(all)*boutsOfAParty
	e.T.Logf("%s virtual; correlation of skill and rating %.2f; %v", e.Clock(), fit, e.counts)
	if fit < 0.5 || e.counts["rated"] < tickets*8/10 || e.counts["replacement"] == 0 || e.counts["no_show"] == 0 {
		e.Fail("correlation %.2f; of %d tickets %v", fit, tickets, e.counts)
	}
}

// checkRatings returns a player's rating, which must be the sum of one change for each match that they have played.
func (e *evening) checkRatings(r *regular) float64 {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	want := client.BoardEntry{Points: 1000}
	for match, conduct := range r.conduct {
		x, err := r.Rating(ctx, match)
		stayed, opponent := e.stayers[match], func(team uint32) bool { return team != r.team[match] }
		deserted := conduct != "stays" && slices.ContainsFunc(stayed, opponent) // else those may have left first
		if err != nil || len(stayed) == 4 && x.State != "rated" || deserted && x.After > x.Before {
			e.Fail("%s, in which %v stay, and a player who %s: %+v, %v", match, stayed, conduct, x, err)
		}
		if x.State == "rated" {
			x.Reason, want.Points, want.Rounds = x.State, want.Points+int64(x.After-x.Before), want.Rounds+1
		}
		e.count(x.Reason)
	}
	board, err := r.Board(ctx, "rating:q", client.Page{Limit: 1})
	if me := board.Me; err != nil || (me == nil) != (want.Rounds == 0) ||
		me != nil && (me.Points != want.Points || me.Rounds != want.Rounds) {
		e.Fail("rating %+v, want %+v: %v", me, want, err)
	}
	return float64(want.Points)
}

// correlation is Pearson's.
func correlation(xs, ys []float64) float64 {
	var sx, sy, sxx, syy, sxy float64
	for i, x := range xs {
		y := ys[i]
		sx, sy, sxx, syy, sxy = sx+x, sy+y, sxx+x*x, syy+y*y, sxy+x*y
	}
	n := float64(len(xs))
	return (n*sxy - sx*sy) / math.Sqrt((n*sxx-sx*sx)*(n*syy-sy*sy))
}

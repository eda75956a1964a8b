package sim

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
	"github.com/overtime-server/overtime/netcode/client"
	"github.com/overtime-server/overtime/netcode/token"
	"github.com/overtime-server/overtime/schema"
)

// bazaar is a game in which players buy items from a service.
type bazaar struct {
	Sold    uint32 `show:"all"`
	Handled []string
}

var (
	cashier = structs.Service[string, string]{Name: "cashier"}
	handled = structs.Method[struct{}, []string]{Name: "handled"}
	// closing makes a call, and ends the match in the same tick.
	closing = structs.Method[string, bool]{Name: "closing"}
	// remind buys an item after some seconds.
	remind = structs.Method[float64, bool]{Name: "remind"}
)

type reminder struct{}

func bazaarGame() game.Def {
	type tick = structs.Tick
	return structs.Rules[bazaar]{
		Def: game.Def{Name: "bazaar", Version: 1, Hz: 10, Exact: true},
		Commands: []structs.Handler[bazaar]{
			structs.Await("buy", cashier, func(_ *bazaar, _ *tick, _ uint32, item string) (string, error) {
				return item, nil
			}),
		},
		Handlers: []structs.Handler[bazaar]{
			structs.Answer(cashier, func(m *bazaar, t *tick, item, _ string, err error) error {
				if m.Handled = append(m.Handled, item); err == nil {
					m.Sold++
					t.Emit("sold", item)
				}
				return err
			}),
			structs.Handle(handled, func(m *bazaar, _ *tick, _ struct{}) ([]string, error) { return m.Handled, nil }),
			structs.Handle(closing, func(_ *bazaar, t *tick, item string) (bool, error) {
				cashier.Call(t, item)
				t.Finish(nil)
				return true, nil
			}),
			structs.Handle(remind, func(_ *bazaar, t *tick, seconds float64) (bool, error) {
				return t.After(seconds, reminder{}) != 0, nil
			}),
			structs.Timer(func(_ *bazaar, t *tick, _ reminder) { cashier.Call(t, "reminded") }),
		},
	}.Game()
}

// till is the database behind the cashier. It locks itself.
type till struct {
	mu      sync.Mutex
	rng     *rand.Rand
	slowest time.Duration       // before and after the charge
	keys    map[string][]string // with which each item was charged
	runs    int
}

// openBazaar makes the nodes of a world run the bazaar. Items whose names end with 7 are sold out.
func openBazaar(w *simtest.DiskWorld, slowest time.Duration) *till {
	db := &till{rng: w.Fork(), slowest: slowest, keys: map[string][]string{}}
	before := w.Adjust
	w.Adjust = func(c *cluster.Config) {
		if before != nil {
			before(c)
		}
		name := fmt.Sprint("n", w.Started)
		c.Games = []game.Def{bazaarGame()}
		c.Services = []cluster.Service{cluster.Serve(cashier, func(ctx context.Context, c cluster.Call,
			item string) (string, error) {
			for err := db.pause(ctx); err != nil || !w.Runs(name); err = db.pause(ctx) {
				if err != nil {
					return "", err
				}
			}
			if strings.HasSuffix(item, "7") {
				return "", errors.New("sold out")
			}
			db.charge(item, c.Key)
			return "receipt for " + item, db.pause(ctx)
		})}
	}
	return db
}

func (db *till) pause(ctx context.Context) error {
	db.mu.Lock()
	d := time.Duration(db.rng.Int64N(int64(db.slowest)+1)) + time.Microsecond
	db.mu.Unlock()
	select {
	case <-time.After(d):
	case <-ctx.Done():
	}
	return ctx.Err()
}

func (db *till) charge(item, key string) {
	db.mu.Lock()
	defer db.mu.Unlock()
	if db.runs++; !slices.Contains(db.keys[item], key) {
		db.keys[item] = append(db.keys[item], key)
	}
}

func (db *till) charges(item string) int {
	db.mu.Lock()
	defer db.mu.Unlock()
	return len(db.keys[item])
}

// shopper is a player of the bazaar. The id of each call is the item that it buys.
type shopper struct {
	id     string
	client *client.Client

	mu      sync.Mutex
	want    int // items to buy
	asked   map[string]time.Time
	replies map[string][]string
	longest time.Duration
}

func addShopper(w *simtest.World, m *simtest.Match, id string) *shopper {
	signed, err := w.Keys.SignPlayer(token.Player{Match: m.ID, ID: id, Name: id, Expiry: time.Now().Add(time.Hour)})
	if err != nil {
		w.T.Fatal(err)
	}
	s := &shopper{id: id, asked: map[string]time.Time{}, replies: map[string][]string{}}
	p := &simtest.Player{World: w, Match: m, ID: id, Machine: w.Net.Host("p-" + id), Done: make(chan struct{}),
		Rand: w.Fork()}
	s.client, err = client.New(client.Config{
		URL: w.AnyNode(w.Rand).PlayURL(), Token: signed, Handler: s, Dial: p.Machine.Dial, Locate: p.Locate,
		Seed:   w.Seed,
		GiveUp: 5 * time.Minute, Log: slog.New(slog.DiscardHandler),
	})
	if err != nil {
		w.T.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	p.Cancel, w.Players = cancel, append(w.Players, p)
	go func() {
		defer close(p.Done)
		_ = s.client.Run(ctx) // check notices a shopper who has left early
	}()
	return s
}

// buy lets the shopper buy so many more items, one with each frame.
func (s *shopper) buy(items int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.want = len(s.asked) + items
}

func (s *shopper) Welcome(*client.Client, *schema.Welcome, bool) {}
func (s *shopper) Roster(*client.Client, []schema.RosterEntry)   {}

func (s *shopper) Frame(c *client.Client, _ uint32) {
	s.mu.Lock()
	defer s.mu.Unlock()
	item := fmt.Sprint(s.id, "-", len(s.asked))
	if len(s.asked) < s.want && c.Command(fmt.Appendf(nil, "buy#%s %q", item, item)) == nil {
		s.asked[item] = time.Now()
	}
}

func (s *shopper) Message(_ *client.Client, _ uint8, data []byte) {
	var reply struct{ ID, Value, Error string }
	s.mu.Lock()
	defer s.mu.Unlock()
	if json.Unmarshal(data, &reply) == nil && reply.ID != "" {
		s.replies[reply.ID] = append(s.replies[reply.ID], reply.Value+reply.Error)
		s.longest = max(s.longest, time.Since(s.asked[reply.ID]))
	}
}

// checkBazaar checks that each purchase was charged, handled and answered once, and that its event has arrived.
func checkBazaar(w *simtest.DiskWorld, m *simtest.Match, db *till, shoppers ...*shopper) (purchases int) {
	seen, err := cluster.Invoke(context.Background(), w.AnyNode(w.Rand).Node, m.ID, handled, struct{}{})
	if err != nil {
		w.Fail("the match does not answer: %v", err)
	}
	handlings, events := map[string]int{}, map[string]int{}
	for _, item := range seen {
		handlings[item]++
	}
	for _, e := range w.Delivered(m.ID) {
		events[strings.Trim(string(e.Data), `"`)]++
	}
	for _, s := range shoppers {
		s.mu.Lock()
		for item := range s.asked {
			sold, reply := 1, "receipt for "+item
			if strings.HasSuffix(item, "7") {
				sold, reply = 0, "sold out"
			}
			if db.charges(item) != sold || handlings[item] != 1 || events[item] != sold ||
				!slices.Equal(s.replies[item], []string{reply}) {
				w.Fail("%s: %d charges, %d runs of the handler, %d events, replies %q",
					item, db.charges(item), handlings[item], events[item], s.replies[item])
			}
		}
		purchases += len(s.asked)
		s.mu.Unlock()
	}
	if purchases == 0 || purchases != len(seen) {
		w.Fail("%d purchases, %d runs of the handler", purchases, len(seen))
	}
	return purchases
}

package sim

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

// The fair is three games with one save, in which players collect numbered tokens: the worlds of "fair", the ordinary
// matches of "tent", and those of "cellar", which accepts no grants. In version 2 none does.

type fair struct {
	Guests          []*fairGuest
	Asked           uint32 `show:"all"` // the tick of the last probe
	Answered, Given uint32 // ticks after that
}

type fairGuest struct {
	Number uint32
	Bag    bag
}

type bag struct {
	Tokens []int32
	Steps  int32
	Full   bool
}

// prize is a token that a match is to give.
type prize struct {
	To     string
	Tokens []int32
}

var (
	fairToken = structs.Grant[int32]{Name: "token"}
	fairEcho  = structs.Service[int, int]{Name: "echo"}
	fairWalk  = structs.Transfer[struct{}]{Name: "walk"}

	award     = structs.Method[prize, bool]{Name: "award"}
	probeFair = structs.Method[prize, bool]{Name: "probe"}
	fillBags  = structs.Method[bool, bool]{Name: "fill"}
	scoreFair = structs.Method[game.BoardWrite, bool]{Name: "score"}
	leadAway  = structs.Method[string, bool]{Name: "lead"}
	seeFair   = structs.Method[struct{}, fair]{Name: "see"}
)

func (m *fair) bag(player uint32) *bag {
	if i := slices.IndexFunc(m.Guests, func(g *fairGuest) bool { return g.Number == player }); i >= 0 {
		return &m.Guests[i].Bag
	}
	return nil
}

// tokenFate is what the sender of a token has learned.
type tokenFate struct {
	player             string
	confirmed, refused bool
	answered           bool
	exposed            bool // the database may have lost it
}

// fairWorld is a simulation of the fair.
type fairWorld struct {
	*simtest.RealmWorld
	busy bool // players change their saves, and walk from match to match

	tokenMu sync.Mutex // guards the following
	tokens  []tokenFate
}

func echoServices() []cluster.Service {
	echo := func(_ context.Context, _ cluster.Call, n int) (int, error) { return n, nil }
	return []cluster.Service{cluster.Serve(fairEcho, echo)}
}

func openFair(sim *simtest.World, nodes int, busy bool, adjust func(*cluster.Config)) *fairWorld {
	w := &fairWorld{RealmWorld: sim.OpenRealm(nodes == 1, false), busy: busy}
	w.Games = w.version(1)
	before := w.Adjust
	w.Adjust = func(c *cluster.Config) {
		before(c)
		if c.Services = echoServices(); adjust != nil {
			adjust(c)
		}
	}
	if nodes == 1 {
		w.Boot("")
	} else {
		w.Grow(nodes)
	}
	return w
}

func (w *fairWorld) newToken(player string) int32 {
	w.tokenMu.Lock()
	defer w.tokenMu.Unlock()
	w.tokens = append(w.tokens, tokenFate{player: player})
	return int32(len(w.tokens) - 1)
}

func (w *fairWorld) noteOutcome(token int32, confirmed, refused bool) {
	w.tokenMu.Lock()
	defer w.tokenMu.Unlock()
	x := &w.tokens[token]
	x.confirmed, x.refused = x.confirmed || confirmed, x.refused || refused
	x.answered = true
}

func (w *fairWorld) fates() []tokenFate {
	w.tokenMu.Lock()
	defer w.tokenMu.Unlock()
	return slices.Clone(w.tokens)
}

func (w *fairWorld) version(version uint32) (games []game.Def) {
	for _, name := range []string{"fair", "tent", "cellar"} {
		rules := w.rules()
		rules.Def = game.Def{Name: name, Version: version, Hz: 5, Seats: 8, SeatHold: 5, Exact: true, Saves: true,
			SaveName: "fair", Worlds: name == "fair", Named: func(string) ([]byte, error) { return nil, nil }}
		if w.busy {
			rules = simtest.Varied(w.World, rules)
		}
		for v := uint32(1); v < version; v++ {
			rules.Def.Loads = append(rules.Def.Loads, v)
		}
		if name != "cellar" && version != 2 {
			rules.Handlers = append(rules.Handlers, structs.Receive(fairToken, (*fair).receive))
		}
		games = append(games, rules.Game())
	}
	return games
}

func (m *fair) receive(t *structs.Tick, player uint32, token int32) error {
	b := m.bag(player)
	if b.Tokens, m.Given = append(b.Tokens, token), t.Tick.N-m.Asked; b.Full {
		return errors.New("the bag is full")
	}
	return nil
}

func (w *fairWorld) rules() structs.Rules[fair] {
	type tick = structs.Tick
	give := func(_ *fair, t *tick, p prize) (bool, error) {
		for _, token := range p.Tokens {
			fairToken.Send(t, p.To, token)
		}
		return true, nil
	}
	return structs.Rules[fair]{
		Join: func(m *fair, _ *tick, p game.Player) { m.Guests = append(m.Guests, &fairGuest{Number: p.Number}) },
		Leave: func(m *fair, _ *tick, player uint32) {
			m.Guests = slices.DeleteFunc(m.Guests, func(g *fairGuest) bool { return g.Number == player })
		},
		Step: func(m *fair, t *tick) {
			for _, p := range t.Players {
				b := m.bag(p.Number)
				if !p.Online || !w.busy || b == nil {
					continue
				}
				switch n := t.Rand.IntN(60); {
				case n < 6:
					b.Steps++
				case n < 8:
					b.Full = n == 6 && !b.Full
				case n == 8:
					to := game.Destination{Game: []string{"fair", "tent"}[t.Rand.IntN(2)]}
					to.Name = simtest.RealmNames[t.Rand.IntN(2)]
					fairWalk.Send(t, to, struct{}{}, p.Number)
				}
			}
		},
		Commands: []structs.Handler[fair]{
			structs.Command("pass", func(m *fair, t *tick, _ uint32, p prize) error {
				for i := range m.Guests { // so that any outdated save matters
					m.Guests[i].Bag.Steps--
				}
				_, err := give(m, t, p)
				return err
			}),
		},
		Handlers: []structs.Handler[fair]{
			structs.PlayerSave((*fair).bag),
			structs.GrantOutcome(fairToken, func(_ *fair, _ *tick, _ string, token int32, err error) {
				w.noteOutcome(token, err == nil, errors.Is(err, game.ErrCallRefused))
			}),
			structs.Arrival(fairWalk, func(*fair, *tick, struct{}, game.Arrival) {}),
			structs.Outcome(fairWalk, func(*fair, *tick, struct{}, game.TransferResult) {}),
			structs.Answer(fairEcho, func(m *fair, t *tick, _, _ int, _ error) error {
				m.Answered = t.Tick.N - m.Asked
				return nil
			}),
			structs.Handle(award, give),
			structs.Handle(probeFair, func(m *fair, t *tick, p prize) (bool, error) {
				m.Asked = t.Tick.N
				fairEcho.Call(t, 1)
				return give(m, t, p)
			}),
			structs.Handle(fillBags, func(m *fair, _ *tick, full bool) (bool, error) {
				for i := range m.Guests {
					m.Guests[i].Bag.Full = full
					m.Guests[i].Bag.Steps++
				}
				return true, nil
			}),
			structs.Handle(scoreFair, func(_ *fair, t *tick, x game.BoardWrite) (bool, error) {
				if x.Best {
					t.BestPoints(x.Board, x.Player, x.Points)
				} else {
					t.AddPoints(x.Board, x.Player, x.Points)
				}
				return true, nil
			}),
			structs.Handle(leadAway, func(m *fair, t *tick, name string) (bool, error) {
				fairWalk.Send(t, game.Destination{Game: "fair", Name: name}, struct{}{}, m.Guests[0].Number)
				return true, nil
			}),
			structs.Handle(seeFair, func(m *fair, _ *tick, _ struct{}) (fair, error) { return *m, nil }),
		},
	}
}

func (w *fairWorld) node() *cluster.Node { return w.AnyNode(w.Rand).Node }

// askFair invokes a method in the match of a visitor.
func askFair[Q, A any](w *fairWorld, v *simtest.Visitor, method structs.Method[Q, A], argument Q) A {
	w.T.Helper()
	reply, err := cluster.Invoke(context.Background(), w.node(), *v.Match.Load(), method, argument)
	if err != nil {
		w.T.Fatalf("%s: %v", method.Name, err)
	}
	return reply
}

// wantTokens checks after some time that a player's save has exactly some tokens, in their order.
func (w *fairWorld) wantTokens(player string, within time.Duration, tokens ...int32) {
	w.T.Helper()
	time.Sleep(within)
	if b, err := cluster.ReadSave[bag](context.Background(), w.node(), player, "fair"); !slices.Equal(b.Tokens,
		tokens) {
		w.T.Fatalf("%s has %v, %v; want %v", player, b.Tokens, err, tokens)
	}
}

func (w *fairWorld) give(player string) int32 {
	w.T.Helper()
	token := w.newToken(player)
	if err := cluster.Give(context.Background(), w.node(), fairToken, player, token, tokenKey(token)); err != nil {
		w.T.Fatal(err)
	}
	return token
}

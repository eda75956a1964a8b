package loop

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/calls"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/structs"
)

// vault is a game in which any kind of handler can run a recipe for a player. It has no GrantOutcome.
type vault struct {
	Chests map[uint32]*chest
	Later  map[string]recipe // by the handler that runs it
	Runs   int32             `show:"all"`
}

type chest struct {
	Gold int32
	Junk string
	Luck float64
}

type recipe struct {
	Player uint32
	Words  string
}

var (
	refundedGold   = structs.Grant[int32]{Name: "gold", Refund: true}
	recipeGrant    = structs.Grant[recipe]{Name: "recipe"}
	recipeService  = structs.Service[recipe, bool]{Name: "recipe"}
	recipeTransfer = structs.Transfer[recipe]{Name: "recipe"}
	recipeMethod   = structs.Method[recipe, bool]{Name: "recipe"}
)

func (m *vault) run(t *structs.Tick, s recipe) {
	c := m.Chests[s.Player]
	if c == nil {
		return
	}
	m.Runs++
	for word := range strings.FieldsSeq(s.Words) {
		switch word {
		case "take":
			c.Gold -= 5
		case "earn":
			c.Gold += 5
		case "send":
			gold.Send(t, "friend", 5)
		case "gift":
			refundedGold.Send(t, "friend", 5)
		case "named":
			refundedGold.SendFrom(t, "a", "friend", 5)
		case "mail":
			gold.Send(t, "a", 5)
		case "overfill", "overpay":
			save := map[string]any{"Gold": c.Gold, "Stash": make([]byte, game.MaxSave)}
			if word == "overpay" {
				save["Gold"] = c.Gold - 5
			}
			_ = structs.SetSaved(t, s.Player, save)
		case "bytes":
			t.Save(s.Player, make([]byte, game.MaxSave+1))
		case "flood":
			for range game.MaxPendingWrites + 10 {
				gold.Send(t, "friend", 1)
			}
		case "fill": // fits once
			c.Junk += strings.Repeat("x", game.MaxSave*7/8)
		case "bulky":
			recipeGrant.Send(t, "friend", recipe{Words: strings.Repeat("x", game.MaxGrantData)})
		case "empty":
			c.Junk = ""
		case "nan":
			c.Luck = math.NaN()
		case "set":
			_ = structs.SetSaved(t, s.Player, chest{Luck: math.NaN()})
		}
	}
}

func (m *vault) runLater(t *structs.Tick, handler string) {
	m.run(t, m.Later[handler])
	delete(m.Later, handler)
}

func vaultRules() structs.Rules[vault] {
	type tick = structs.Tick
	do := func(m *vault, t *tick, player uint32, order string) error {
		handler, words, _ := strings.Cut(order, ":")
		switch s := (recipe{player, words}); handler {
		case "command":
			m.run(t, s)
		case "failure":
			m.run(t, s)
			return errors.New("failed")
		case "timer":
			t.After(0, s)
		case "answer":
			recipeService.Call(t, s)
		case "outcome":
			recipeTransfer.Send(t, game.Destination{}, s) // which is refused
		default:
			m.Later[handler] = s
		}
		return nil
	}
	return structs.Rules[vault]{
		Def: game.Def{Name: "vault", Version: 1, Exact: true, Saves: true, SmallSaves: true, Seats: 4},
		Start: func(m *vault, _ game.Setup) error {
			m.Chests, m.Later = map[uint32]*chest{}, map[string]recipe{}
			return nil
		},
		Join: func(m *vault, t *tick, p game.Player) {
			m.Chests[p.Number] = &chest{Gold: 100}
			m.runLater(t, "join")
		},
		Leave: func(m *vault, t *tick, player uint32) {
			if _, stays := m.Later["leave"]; !stays {
				delete(m.Chests, player)
			}
			m.runLater(t, "leave")
		},
		Input: structs.Input(func(m *vault, t *tick, player uint32, _ tools) {
			if m.Later["input"].Player == player {
				m.runLater(t, "input")
			}
		}),
		Step:     func(m *vault, t *tick) { m.runLater(t, "step") },
		Commands: []structs.Handler[vault]{structs.Command("do", do)},
		Handlers: []structs.Handler[vault]{
			structs.Timer((*vault).run),
			structs.PlayerSave(func(m *vault, player uint32) *chest { return m.Chests[player] }),
			structs.Receive(recipeGrant, func(m *vault, t *tick, _ uint32, s recipe) error { m.run(t, s); return nil }),
			structs.Answer(recipeService, func(m *vault, t *tick, s recipe, _ bool, _ error) error {
				m.run(t, s)
				return nil
			}),
			structs.Outcome(recipeTransfer, func(m *vault, t *tick, s recipe, _ game.TransferResult) { m.run(t, s) }),
			structs.Handle(recipeMethod, func(m *vault, t *tick, s recipe) (bool, error) {
				m.run(t, s)
				return true, nil
			}),
		},
	}
}

// vaultRig plays the vault on a server, whose recording must replay. "a" is player 1, and "b" player 2.
type vaultRig struct {
	*Match
	t     *testing.T
	links []*link
	log   bytes.Buffer
	told  []string // errors of the server's invocations
}

func inVault(t *testing.T, name string, run func(t *testing.T, v *vaultRig)) {
	inVaultWith(t, name, vaultRules(), run)
}

func inVaultWith(t *testing.T, name string, rules structs.Rules[vault], run func(t *testing.T, v *vaultRig)) {
	for format := journal.Format7; format <= journal.Latest(); format++ {
		inVaultAt(t, name, format, rules, run)
	}
}

func inVaultAt(t *testing.T, name string, f journal.Format, rules structs.Rules[vault],
	run func(*testing.T, *vaultRig)) {
	t.Run(fmt.Sprint(name, " in format ", f), func(t *testing.T) {
		bubble(t, func(t *testing.T) {
			v, def := &vaultRig{t: t}, rules.Game()
			v.Match = startRecorded(t, func(c *Config) {
				c.Format = f
				c.Game, c.Progress, c.Log = def, true, slog.New(slog.NewTextHandler(&v.log, nil))
			})
			v.join("a", "")
			v.join("b", "")
			run(t, v)
		})
	})
}

func (v *vaultRig) join(id, save string) {
	a, l := who(id), &link{name: id}
	v.links = append(v.links, l)
	a.Who.Lease, a.Who.Save = uint64(len(v.links)), save
	ok(v.t, v.Attach(l, a))
	v.pass(3)
}

func (v *vaultRig) pass(ticks int) { wait(ticks) }

func (v *vaultRig) order(player uint32, handler, words string) {
	l, data := v.links[player-1], fmt.Appendf(nil, `do#1 "%s:%s"`, handler, words)
	l.seat.Command++
	ok(v.t, v.Command(l, l.seat.Command, data))
}

// play has a handler run a recipe for player 1.
func (v *vaultRig) play(handler, words string) {
	data := fmt.Appendf(nil, `{"Player":1,"Words":%q}`, words)
	v.order(1, handler, words)
	switch v.pass(3); handler {
	case "answer":
		v.resolve([]byte("true"), nil)
	case "method":
		reply, _ := v.Invoke("recipe", data)
		v.replied(reply)
	case "grant":
		reply, _ := v.Grant(1, 1, game.Grant{Kind: "recipe", To: "a", Data: data})
		v.replied(reply)
	case "join":
		v.join("c", "")
	case "leave":
		ok(v.t, v.Leave(v.links[0]))
	}
	v.pass(3)
}

func (v *vaultRig) replied(reply <-chan Reply) { v.told = append(v.told, fmt.Sprint((<-reply).Err)) }

// storeRefusal returns the error with which the store refuses a grant.
func storeRefusal(text string) error {
	return fmt.Errorf("%w: %w", game.ErrCallRefused, calls.Error{Text: text, Code: calls.RefusalInText(text)})
}

// resolve answers the oldest call.
func (v *vaultRig) resolve(reply []byte, err error) {
	ok(v.t, v.Resolve(v.Info().Pending.Calls[0].Number, reply, err))
	v.pass(3)
}

// want checks the recipes that have run, the gold in the save of "a", and the pending grants as "from>to".
func (v *vaultRig) want(runs, gold int32, grants ...string) {
	v.t.Helper()
	v.pass(31)
	pending := v.Info().Pending
	var sent []string
	for _, c := range pending.Calls {
		g, _ := c.Grant()
		sent = append(sent, g.From+">"+g.To)
	}
	got, save := v.runs(), pending.Saves[0].Data
	if got != runs || !strings.HasPrefix(save, fmt.Sprintf(`{"Gold":%d,`, gold)) || !slices.Equal(sent, grants) {
		v.t.Errorf("%d runs, save %.20s, grants %q; want %d, %d, %q", got, save, sent, runs, gold, grants)
	}
}

// runs returns how many recipes have run.
func (v *vaultRig) runs() (n int32) {
	ok(v.t, v.Look(func(_ uint32, w game.Match) { n = structs.State[vault](w).Runs }))
	return n
}

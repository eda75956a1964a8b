package script

import (
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strconv"
	"strings"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/calls"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
)

var fairPlayers = []string{"ann", "bob", "cy"}

// A fairNode plays a script in two matches of the server's loop, and is their store, their shop and their clients. Its
// methods panic with a fairFailure.
type fairNode struct {
	def     game.Def
	model   *fairModel
	matches [2]*fairMatch
	log     logBuffer

	saves   map[string]journal.Join // with the lease that may replace each
	grants  []*fairGrant            // that wait for their players
	serial  uint64                  // of the last lease, grant or order
	playsIn map[string]*fairMatch   // to which each player is connected
}

type fairMatch struct {
	loop.Manual
	core     *loop.Core
	index    int
	leases   map[string]uint64 // of the players' last seats
	commands map[string]uint32 // likewise
	answered map[uint32]bool   // calls
}

type fairGrant struct {
	game.Grant
	id    uint64
	reply <-chan loop.Reply // of the offer that is under way
}

type fairFailure struct{ error }

func must(err error) {
	if err != nil {
		panic(fairFailure{err})
	}
}

// playFair runs the lines of a script, and then lets everything arrive. The error says where the game and the model
// have parted.
func playFair(def game.Def, script []string) (log string, err error) {
	erases := strings.HasPrefix(def.Name, "go-") && !strings.Contains(def.Name, "collection")
	n := &fairNode{def: def, model: newFairModel(erases), saves: map[string]journal.Join{},
		playsIn: map[string]*fairMatch{}}
	defer func() {
		switch p := recover().(type) {
		case nil:
		case fairFailure:
			log, err = n.log.String(), p.error
		default:
			panic(p)
		}
	}()
	for i := range n.matches {
		core, err := loop.NewCore(def, journal.Header{Match: fmt.Sprint("m", i), Game: def.Name, Version: 1, Hz: 30,
			Every: 1, Seats: 4, SeatHold: 1000, Format: journal.Latest(), Store: true, Outbox: true,
			Key: journal.Key{1, byte(i)}})
		must(err)
		n.matches[i] = &fairMatch{index: i, leases: map[string]uint64{}, commands: map[string]uint32{},
			answered: map[uint32]bool{}}
		n.start(n.matches[i], core)
	}
	for _, who := range fairPlayers {
		n.enter(who, n.matches[0])
	}
	for _, line := range script {
		n.play(line)
	}
	n.settle()
	must(n.model.settled(n.stored()))
	return "", nil
}

func (n *fairNode) next() uint64 {
	n.serial++
	return n.serial
}

func (n *fairNode) start(m *fairMatch, core *loop.Core) {
	h := core.Header()
	manual, err := loop.ContinueManually(loop.Config{ID: h.Match, Epoch: h.Epoch + 1, Owner: n.next(), Game: n.def,
		Log: slog.New(slog.NewTextHandler(&n.log, nil)), Dispatch: func() {}, Empty: -1}, core)
	must(err)
	m.Manual, m.core = manual, core
}

// play takes a line like "tick 3", "reload 1", "ann enters 2", "ann leaves" or "ann timer: drop bob, remove bob".
func (n *fairNode) play(line string) {
	head, words, isOrder := strings.Cut(line, ": ")
	first, second, third := splitWord(head)
	number, _ := strconv.Atoi(second + third)
	switch m := n.playsIn[first]; {
	case first == "tick":
		n.run(max(number, 1))
	case first == "reload":
		n.reload(n.matches[number-1])
	case second == "enters":
		number, _ = strconv.Atoi(third)
		n.enter(first, n.matches[number-1])
	case m == nil:
	case second == "leaves":
		must(m.Leave(first))
		delete(n.playsIn, first)
	case isOrder:
		o := fairOrder{ID: uint32(n.next()), Words: words}
		n.model.order(o.ID, second, words, line, second == "command" && n.lacksSave(m, words))
		data, _ := json.Marshal(o) // plain data
		m.commands[first]++
		must(m.Command(first, m.commands[first], fmt.Appendf(nil, "%s %s", second, data)))
	default:
		must(fmt.Errorf("unknown line %q", line))
	}
}

// lacksSave reports whether some words name a player whose seat in a turn-based match has given their save up.
func (n *fairNode) lacksSave(m *fairMatch, words string) bool {
	return slices.ContainsFunc(fairPlayers, func(who string) bool {
		return strings.Contains(words, who) && slices.Contains(m.Info().Yielded, m.leases[who])
	})
}

func (m *fairMatch) holds(who string) bool {
	i, lease := m.Info(), m.leases[who]
	return (slices.Contains(i.Leases, lease) || slices.Contains(i.Parting, lease)) && !slices.Contains(i.Yielded, lease)
}

// enter takes a player's save from the other match, and connects them.
func (n *fairNode) enter(who string, m *fairMatch) {
	if n.playsIn[who] == m && m.holds(who) {
		return
	}
	n.run(1)
	n.renew(who, m)
	a := loop.Attach{Who: n.saves[who], Seated: slices.Contains(m.Info().Present, who)}
	if !a.Seated {
		n.until("a leave", func() bool { return !m.holds(who) && !n.renewAwaited(m) })
		n.revoke(who, n.matches[1-m.index])
		a.Who, m.commands[who] = n.lease(who, m), 0
	}
	must(m.Attach(who, a))
	n.run(1)
	if _, joined := n.model.heroes[m.index][who]; joined {
		n.playsIn[who] = m
	} else if !a.Seated { // or else their leave was due
		must(fmt.Errorf("%s is not admitted", who))
	}
}

func (n *fairNode) revoke(who string, m *fairMatch) {
	delete(n.playsIn, who)
	n.until("an eviction", func() bool {
		if !m.holds(who) {
			return true
		}
		_, err := m.Revoke(m.leases[who], true)
		must(err)
		return false
	})
}

// lease gives a match the right to a player's save.
func (n *fairNode) lease(who string, m *fairMatch) journal.Join {
	save := n.saves[who]
	save.ID, save.Lease = who, n.next()
	n.saves[who], m.leases[who] = save, save.Lease
	n.model.lend(who, m.index)
	return save
}

// renew gives a player's save back to a seat that has yielded it.
func (n *fairNode) renew(who string, m *fairMatch) {
	if old := m.leases[who]; slices.Contains(m.Info().Yielded, old) {
		n.revoke(who, n.matches[1-m.index])
		must(m.Renew(old, n.lease(who, m)))
		n.run(1)
	}
}

// renewAwaited fetches the saves for which events of a match wait, and reports whether there were any.
func (n *fairNode) renewAwaited(m *fairMatch) bool {
	awaited := m.Info().Awaited
	for _, x := range awaited {
		n.renew(x.ID, m)
	}
	return len(awaited) > 0
}

func (n *fairNode) until(what string, done func() bool) {
	for ticks := 0; !done(); ticks++ {
		if ticks == 100 {
			must(errors.New(what + " does not end"))
		}
		n.run(1)
	}
}

// reload continues a match from its saved state, as after a restart.
func (n *fairNode) reload(m *fairMatch) {
	n.run(1)
	core, err := loop.Adopt(n.def, m.core.Header(), slices.Clone(m.core.Save()))
	must(err)
	n.start(m, core)
	clear(m.answered) // the answers were in its inbox
	for _, who := range fairPlayers {
		if n.playsIn[who] == m {
			must(m.Attach(who, loop.Attach{Who: n.saves[who], Seated: true}))
		}
	}
	n.run(1)
}

// run steps both matches some times.
func (n *fairNode) run(ticks int) {
	for range ticks {
		for _, m := range n.matches {
			n.step(m)
		}
	}
}

func (n *fairNode) step(m *fairMatch) {
	n.answer(m)
	n.offer(m)
	m.Refresh(m.Tick() + 1)
	if failure := m.Step(); failure != "" {
		must(errors.New("the match has failed: " + failure))
	}
	n.grants = slices.DeleteFunc(n.grants, func(g *fairGrant) bool {
		reply := g.reply
		g.reply = nil
		return reply != nil && (<-reply).Err == nil
	})
	i := m.Info()
	for _, e := range i.Pending.Events {
		var entry fairEntry
		must(json.Unmarshal(e.Data, &entry))
		if e.Tick != i.Tick {
			continue
		}
		must(n.model.ran(m.index, entry))
		if who, left := strings.CutPrefix(entry.Words, "leave "); left && n.playsIn[who] == m {
			must(fmt.Errorf("%s has been removed", who))
		}
	}
	for _, x := range i.Pending.Saves {
		if x.Lease == n.saves[x.ID].Lease {
			n.saves[x.ID] = journal.Join{ID: x.ID, Lease: x.Lease, Save: x.Data, Receipts: x.Receipts}
		}
	}
	must(errors.Join(m.Stored(i.Tick), m.Spooled(i.Tick)))
	must(n.model.compare(n.stored(), strings.Count(n.log.String(), "replaced by a zero one")))
}

// answer is the shop and the store's end of grants. A purchase takes a few ticks.
func (n *fairNode) answer(m *fairMatch) {
	for _, c := range m.Info().Pending.Calls {
		g, isGrant := c.Grant()
		if m.answered[c.Number] || !isGrant && m.Tick() < c.Tick+c.Number%3 {
			continue
		}
		m.answered[c.Number] = true
		switch {
		case !isGrant:
			n.model.charges++
			must(m.Resolve(c.Number, []byte("true"), nil))
		case slices.Contains(fairPlayers, g.To):
			n.grants = append(n.grants, &fairGrant{Grant: g, id: n.next()})
			must(m.Resolve(c.Number, nil, nil))
		default:
			why := calls.Error{Text: calls.NoPlayer, Code: journal.RefusedNoPlayer}
			must(m.Resolve(c.Number, nil, fmt.Errorf("%w: %w", game.ErrCallRefused, why)))
		}
	}
}

func (n *fairNode) offer(m *fairMatch) {
	for _, g := range n.grants {
		if m.holds(g.To) {
			var err error
			g.reply, err = m.Grant(m.leases[g.To], g.id, g.Grant)
			must(err)
		}
	}
}

func (n *fairNode) stored() map[string]fairPurse {
	purses := map[string]fairPurse{}
	for who, save := range n.saves {
		var p fairPurse
		if data, _ := journal.SplitSave(save.Save); data != "" {
			must(json.Unmarshal([]byte(data), &p))
		}
		purses[who] = p
	}
	return purses
}

// settle mends the bugs, has the waiting events tried again, and then gives everybody a hero.
func (n *fairNode) settle() {
	n.run(3)
	for _, m := range n.matches {
		n.enter("ann", m)
		n.until("an entry", func() bool {
			n.enter("ann", m)
			return n.playsIn["ann"] == m
		})
		n.play("ann command: mend")
		n.until("the wait for saves", func() bool { return !n.renewAwaited(m) })
		n.reload(m)
	}
	n.until("the last work", func() bool {
		busy := false
		for _, m := range n.matches {
			busy = n.renewAwaited(m) || busy || len(m.Info().Pending.Calls)+m.Info().Waiting > 0
		}
		if !busy && len(n.grants) > 0 {
			who := n.grants[0].To
			n.enter(who, n.matches[0])
			n.play(who + " command: create " + who)
			n.run(1)
			return false
		}
		return !busy
	})
}

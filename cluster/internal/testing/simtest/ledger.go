package simtest

import (
	"encoding/binary"
	"fmt"
	"hash/fnv"
	"slices"
	"sync"

	"github.com/overtime-server/overtime/game"
)

// Ledger is a game whose state is a hash over all that ever happened to it: two states are equal only if their whole
// histories are. Every step is noted in a book outside of the game, so that the history of any state can be told
// afterwards.
type Ledger struct {
	book  *ledgerBook
	work  func()
	node  string // URL of the one that the copy is on
	churn int    // bytes that follow Chain in the saved state
	Chain uint64 // the seed at first
}

// churnRate is the bytes a second that change with Conditions.Churn.
const churnRate = 80_000

// ledgerGame returns the game for a node.
func (w *World) ledgerGame(node string) game.Def {
	c, churn := w.Conditions, 0
	if c.Churn && w.Exact {
		churn = churnRate / c.Hz &^ 7
	}
	return game.Def{
		Name: "ledger", Version: 1, Hz: c.Hz, Seats: 16, Exact: w.Exact,
		Kinds: []game.Kind{{Name: "chain", Fields: []game.Field{{Name: "low", Bits: 32, Signed: true},
			{Name: "high", Bits: 32, Signed: true}}}},
		New: func(s game.Setup) (game.Match, error) {
			return &Ledger{book: w.Book, work: c.work, node: node, churn: churn, Chain: s.Seed}, nil
		},
	}
}

// ledgerStep is one step of a match's history.
type ledgerStep struct {
	tick     uint32
	parent   uint64
	samples  []ledgerSample
	commands []ledgerCommand
	stepped  map[string]int // when each node did so, as numbers of the book
}

type ledgerSample struct{ player, seq uint32 }

type ledgerCommand struct {
	player uint32
	text   string
}

// ledgerBook holds all steps of all copies of all matches, by the state that they led to. It locks itself.
type ledgerBook struct {
	mu    sync.Mutex // guards the following
	steps map[uint64]ledgerStep
	next  map[uint64][]uint64 // the states to which one has led
	noted int                 // steps
	torn  []string            // states with two histories
}

func newLedgerBook() *ledgerBook {
	return &ledgerBook{steps: map[uint64]ledgerStep{}, next: map[uint64][]uint64{}}
}

func (b *ledgerBook) note(node string, chain uint64, s ledgerStep) {
	b.mu.Lock()
	defer b.mu.Unlock()
	was, ok := b.steps[chain]
	if ok && (was.tick != s.tick || was.parent != s.parent) {
		b.torn = append(b.torn, fmt.Sprintf("state %x has two histories", chain))
	}
	if s.stepped = was.stepped; s.stepped == nil {
		s.stepped = map[string]int{}
		b.next[s.parent] = append(b.next[s.parent], chain)
	}
	b.noted++
	s.stepped[node] = b.noted
	b.steps[chain] = s
}

// Steps returns how often any copy of any match has been stepped.
func (b *ledgerBook) Steps() int {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.noted
}

// History returns the steps that led to a state of the match with a seed, by tick, and the state after each.
func (b *ledgerBook) History(seed, chain uint64) (steps map[uint32]ledgerStep, states map[uint32]uint64, err error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	steps, states = map[uint32]ledgerStep{}, map[uint32]uint64{}
	for chain != seed {
		s, ok := b.steps[chain]
		if !ok {
			return nil, nil, fmt.Errorf("state %x is unknown", chain)
		}
		steps[s.tick], states[s.tick] = s, chain
		chain = s.parent
	}
	return steps, states, nil
}

// onward returns the state to which one has led on a node, at a tick or the last one before it. Where an owner has
// stepped ahead that was cut off, and another one has gone on otherwise, there are several of that tick: the node tells
// which, and of those that one node has stepped at different times the latest counts.
func (b *ledgerBook) onward(chain uint64, tick uint32, node string) uint64 {
	b.mu.Lock()
	defer b.mu.Unlock()
	best, top, when := chain, b.steps[chain].tick, 0
	for open := []uint64{chain}; len(open) > 0; open = open[1:] {
		s := b.steps[open[0]]
		if s.tick > tick {
			continue
		}
		if n := s.stepped[node]; n > 0 && (s.tick > top || s.tick == top && n > when) {
			best, top, when = open[0], s.tick, n
		}
		open = append(open, b.next[open[0]]...)
	}
	return best
}

func (m *Ledger) Step(t *game.Tick) {
	m.work()
	h := fnv.New64a()
	mix := func(values ...uint64) {
		for _, v := range values {
			_, _ = h.Write(binary.LittleEndian.AppendUint64(nil, v))
		}
	}
	s := ledgerStep{tick: t.N, parent: m.Chain}
	mix(m.Chain, uint64(t.N), uint64(t.Rand.IntN(1<<30)))
	for _, e := range t.Events {
		mix(uint64(e.Kind), uint64(e.Player))
		_, _ = h.Write(e.Data)
		if e.Kind == game.EventCommand {
			s.commands = append(s.commands, ledgerCommand{e.Player, string(e.Data)})
			t.Send(game.Own(e.Player), e.Data)
		}
	}
	for _, p := range t.Players {
		online := uint64(0)
		if p.Online {
			online = 1
		}
		mix(uint64(p.Number), online)
		for _, in := range t.Inputs(p.Number) {
			mix(uint64(in.Seq), uint64(in.Buttons))
			if !in.Repeated {
				s.samples = append(s.samples, ledgerSample{p.Number, in.Seq})
			}
		}
	}
	m.Chain = h.Sum64()
	m.book.note(m.node, m.Chain, s)
}

func (m *Ledger) Rows(r *game.Rows) {
	copy(r.Put(game.All, 1, 0), []int32{int32(uint32(m.Chain)), int32(uint32(m.Chain >> 32))})
}

func (m *Ledger) Save(b []byte) []byte {
	for range 1 + m.churn/8 {
		b = binary.LittleEndian.AppendUint64(b, m.Chain)
	}
	return b
}

func (m *Ledger) Load(b []byte) error {
	if len(b) < 8 || len(b)%8 != 0 {
		return game.ErrSettings
	}
	m.Chain = binary.LittleEndian.Uint64(b)
	return nil
}

// ledgerChain reads the state that a client sees.
func ledgerChain(v game.View) (chain uint64) {
	v.Each(0, func(_ uint32, row []int32) { chain = uint64(uint32(row[0])) | uint64(uint32(row[1]))<<32 })
	return chain
}

// checkInputs says what is wrong with the inputs of a history: samples of a player that came twice or in the wrong
// order, commands that are missing, double or in the wrong order. It returns how many samples and commands of each
// player there were.
func checkInputs(steps map[uint32]ledgerStep) (samples, commands map[uint32]int, wrong []string) {
	ticks := make([]uint32, 0, len(steps))
	for t := range steps {
		ticks = append(ticks, t)
	}
	slices.Sort(ticks)
	samples, commands = map[uint32]int{}, map[uint32]int{}
	last := map[uint32]uint32{}
	for i, t := range ticks { // the first may be any: rules are not stepped before somebody has taken a seat
		if i > 0 && t != ticks[i-1]+1 {
			wrong = append(wrong, fmt.Sprintf("tick %d follows tick %d", t, ticks[i-1]))
			break
		}
		for _, s := range steps[t].samples {
			if s.seq <= last[s.player] {
				wrong = append(wrong, fmt.Sprintf("tick %d: sample %d of player %d after %d", t, s.seq, s.player,
					last[s.player]))
			}
			last[s.player] = s.seq
			samples[s.player]++
		}
		for _, c := range steps[t].commands {
			commands[c.player]++
			if want := fmt.Sprint("c", commands[c.player]); c.text != want {
				wrong = append(wrong, fmt.Sprintf("tick %d: player %d gave command %s, want %s", t, c.player, c.text,
					want))
			}
		}
	}
	return samples, commands, wrong
}

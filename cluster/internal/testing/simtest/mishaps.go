package simtest

import (
	"errors"
	"sync/atomic"

	"github.com/overtime-server/overtime/game"
)

// Mishaps are what a ledger's saved state goes through. Each field is the tick from which on it applies; 0 is never. A
// simulation sets one to a tick that no copy has stepped yet.
type Mishaps struct {
	Grows, Shrinks atomic.Uint32 // in between, the state is too large for state differences
	Spoils         atomic.Uint32 // the state does not load any more
	Recalls        atomic.Uint32 // a field that has been set for a long time, and is not saved, matters

	OnDisk bool // the grown state is too large even for the differences on a node's own disk; set before Apply
}

// Apply gives a ledger game the mishaps.
func (x *Mishaps) Apply(def *game.Def) {
	create := def.New
	def.New = func(s game.Setup) (game.Match, error) {
		m, err := create(s)
		return &unlucky{Match: m, mishaps: x, hz: s.Hz}, err
	}
}

// The bytes that follow the ledger's own.
const (
	grownBytes   = 264 << 10
	grownOnDisk  = 2056 << 10
	spoiledBytes = 1
)

type unlucky struct {
	game.Match
	mishaps        *Mishaps
	hz             int
	grown, spoiled bool
	original       bool // it has been stepped since before the state could have switched
}

func (m *unlucky) Step(t *game.Tick) {
	since := func(tick *atomic.Uint32) bool { return tick.Load() != 0 && t.N >= tick.Load() }
	m.grown, m.spoiled = since(&m.mishaps.Grows) && !since(&m.mishaps.Shrinks), since(&m.mishaps.Spoils)
	m.original = m.original || t.N < uint32(3*m.hz)
	if m.original && since(&m.mishaps.Recalls) {
		t.Rand.Uint64()
	}
	m.Match.Step(t)
}

func (m *unlucky) Save(b []byte) []byte {
	b = m.Match.Save(b)
	switch {
	case m.grown && m.mishaps.OnDisk:
		b = append(b, make([]byte, grownOnDisk)...)
	case m.grown:
		b = append(b, make([]byte, grownBytes)...)
	}
	if m.spoiled {
		b = append(b, make([]byte, spoiledBytes)...)
	}
	return b
}

func (m *unlucky) Load(b []byte) error {
	if len(b)%8 == spoiledBytes {
		return errors.New("the state is spoiled")
	}
	m.grown = len(b) > grownBytes
	return m.Match.Load(b)
}

// TickOf returns the last tick that the node has stepped of a match that it runs.
func (n *Node) TickOf(match string) uint32 {
	tick, _ := n.Host.Get(match).Clock()
	return tick
}

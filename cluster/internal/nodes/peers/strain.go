package peers

import (
	"maps"
	"math/bits"
	"time"
)

// A node that is short of CPU answers late, and reads late what others have answered. Taking that for a failure causes
// failovers, snapshots and new TLS handshakes, which need more CPU still. So such a node is strained: it says so, and
// its links bear a longer silence at both ends. The exit of a process is noticed as quickly as ever.

const (
	// Patience is how much longer the link of a strained node may be silent.
	Patience = 5 * time.Second

	strainFor = 15 * time.Second       // after the last sign
	lateTimer = 100 * time.Millisecond // two of the last four timers that are so late are a sign; one is a pause
)

// strain is guarded by Peers.mu.
type strain struct {
	late  uint8                // a bit for each of the last timers
	until map[string]time.Time // by node, this one included
}

// NoteStrain is called about once a second, with the delay of the timer for that call.
func (p *Peers) NoteStrain(delay time.Duration, overloaded bool) {
	now := time.Now()
	var linked []string
	p.mu.Lock()
	s := &p.strain
	maps.DeleteFunc(s.until, func(_ string, until time.Time) bool { return now.After(until) })
	s.late = s.late << 1 & 0b1111
	if delay >= lateTimer {
		s.late |= 1
	}
	if overloaded || bits.OnesCount8(s.late) > 1 {
		s.until[p.cfg.ID] = now.Add(strainFor)
		for node := range p.up {
			linked = append(linked, node)
		}
	}
	p.strained.Store(!s.until[p.cfg.ID].IsZero())
	p.mu.Unlock()
	for _, node := range linked {
		_ = p.Send(node, kindStrain, nil) // it is repeated in a second
	}
}

// Strained reports whether this node has lately been short of CPU.
func (p *Peers) Strained() bool { return p.strained.Load() }

// receive is the link's Config.Message.
func (p *Peers) receive(from string, kind uint8, body []byte) {
	if kind == kindStrain {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.strain.until[from] = time.Now().Add(strainFor)
	} else if p.cfg.Message != nil {
		p.cfg.Message(from, kind, body)
	}
}

// patienceLocked returns Patience if either end of the link to a node is strained, or else 0.
func (p *Peers) patienceLocked(node string) time.Duration {
	if p.Strained() || !p.strain.until[node].IsZero() {
		return Patience
	}
	return 0
}

// slowLocked reports whether a node that membership has given up is only slow, as its link shows.
func (p *Peers) slowLocked(node string) bool { return p.up[node] && p.patienceLocked(node) > 0 }

package peers

import (
	"context"
	"errors"
	"syscall"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/nodes/member"
)

// The end of a connection does not prove that the process at its other end has exited: a node that hears nothing for a moment ends it too, and
// continues. A dial that is refused does, for the process listened as long as it lived. Silence proves nothing.

const (
	probeTime  = 300 * time.Millisecond // for one dial
	probeFirst = 5 * time.Millisecond   // after a dial that was not refused comes the next: a process that is killed stops listening a little later
	probeMost  = 250 * time.Millisecond // the longest pause between two
	probeFor   = 20 * time.Second       // for which it is tried: a standby has given the match up by then
)

// Exited says whether a node's process has ended, or is about to: nothing listens at its address any more. A host that is out of reach says
// nothing.
func (p *Peers) Exited(ctx context.Context, node string) bool {
	x, ok := p.peer(node)
	if !ok {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, probeTime+x.RoundTrip)
	defer cancel()
	c, err := p.cfg.Dial(ctx, "tcp", x.Addr)
	if err == nil {
		_ = c.Close()
	}
	return refusedDial(err)
}

// refusedDial says whether nothing listened at the address of a dial.
func refusedDial(err error) bool {
	const windows = 10061 // WSAECONNREFUSED, which package syscall does not name
	var code syscall.Errno
	return errors.Is(err, syscall.ECONNREFUSED) || errors.As(err, &code) && code == windows
}

// probe finds out on a goroutine, one for a node at a time, whether a node to which the link broke has exited. It ends when there is a link again.
func (p *Peers) probe(node string) {
	p.mu.Lock()
	busy := p.probing[node]
	p.probing[node] = true
	p.mu.Unlock()
	if !busy && !p.Go(func() { p.probeLoop(node) }) {
		p.mu.Lock()
		delete(p.probing, node)
		p.mu.Unlock()
	}
}

func (p *Peers) probeLoop(node string) {
	pause := time.NewTimer(time.Hour)
	defer pause.Stop()
	wait, end := probeFirst, time.Now().Add(probeFor)
	for !p.Exited(p.life, node) {
		pause.Reset(wait)
		select {
		case <-p.life.Done():
			return
		case <-pause.C:
		}
		wait = min(2*wait, probeMost)
		if p.probed(node, end) {
			return
		}
	}
	p.mu.Lock()
	delete(p.probing, node)
	p.exited[node] = !p.up[node] && !p.silenced[node] // a firewall that came in between refuses dials too
	p.mu.Unlock()
	p.cfg.Log.Info("peer process has exited", "node", node)
	if p.cfg.Exited != nil {
		p.cfg.Exited(node)
	}
}

// probed ends a probe that is not needed any more: there is a link again, the node is forgotten, or it is too late. The link's next end begins
// another one.
func (p *Peers) probed(node string, end time.Time) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	_, known := p.view.Node(node)
	over := p.up[node] || !known || time.Now().After(end)
	if over {
		delete(p.probing, node)
	}
	return over
}

// Suspect hears that a node did not answer in time. It is asked whether it is there, on a goroutine, and is Unreachable from the first question that it
// does not answer until it answers one, or membership gives it up.
func (p *Peers) Suspect(node string) {
	if node == p.cfg.ID {
		return
	}
	p.mu.Lock()
	busy := p.suspects[node]
	p.suspects[node] = true
	p.mu.Unlock()
	if !busy {
		p.Go(func() { p.askUntilThere(node) })
	}
}

func (p *Peers) askUntilThere(node string) {
	pause := time.NewTicker(probeMost)
	defer pause.Stop()
	for !p.asked(node) {
		select {
		case <-p.life.Done():
			return
		case <-pause.C:
		}
	}
}

// asked asks a suspect once, and says whether that was the last time.
func (p *Peers) asked(node string) bool {
	ctx, cancel := p.WithLimit(p.life, probeTime, node)
	defer cancel()
	_, err := Call(ctx, p, node, hereMethod, Nothing{})
	answers := !errors.Is(err, vocab.ErrUnreachable)
	p.mu.Lock()
	defer p.mu.Unlock()
	if answers {
		delete(p.broken, node)
	}
	x, known := p.view.Node(node)
	if answers || !known || x.State != member.Alive {
		delete(p.suspects, node)
		return true
	}
	p.broken[node] = true
	return false
}

package host

import "sync"

// gate lets orders of operators into a match, and holds them back from before the last ticks of a hand-over: what a match finds in its
// inbox after its last tick here is lost. It locks itself; the zero value is open.
type gate struct {
	mu sync.Mutex    // guards the following; held while an order is put into the inbox
	on chan struct{} // closed when the match continues here after all; nil: it is open
}

// shut holds orders back. What came before is in the match's inbox when it returns.
func (g *gate) shut() {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.on == nil {
		g.on = make(chan struct{})
	}
}

// open lets orders in again.
func (g *gate) open() {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.on != nil {
		close(g.on)
		g.on = nil
	}
}

// pass calls f unless the gate is shut; then it returns what tells when it is open again.
func (g *gate) pass(f func() error) (shut <-chan struct{}, err error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.on != nil {
		return g.on, nil
	}
	return nil, f()
}

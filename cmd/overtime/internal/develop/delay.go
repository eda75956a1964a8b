package develop

import (
	"context"
	"io"
	"sync"
	"time"
)

// network is what a simulated connection is like.
type network struct {
	Latency time.Duration // round-trip time
	Stall   time.Duration // nothing arrives for so long, once in every stallPeriod
}

const stallPeriod = 5 * time.Second

// arrival returns when bytes arrive that are sent at a time. Both times count from when the network was chosen.
func (n network) arrival(sent time.Duration) time.Duration {
	at := sent + n.Latency/2
	if left := stallPeriod - at%stallPeriod; left <= n.Stall {
		at += left
	}
	return at
}

// delay simulates the network of one player, for all of that player's connections. Any goroutine may use it.
type delay struct {
	mu      sync.Mutex // guards the following
	network network
	since   time.Time // when network was set
	resume  time.Time // the end of a single stall
}

func (d *delay) set(n network) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.network, d.since = n, time.Now()
}

func (d *delay) get() network {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.network
}

// stall holds back what is sent from now on, for a time.
func (d *delay) stall(length time.Duration) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.resume = time.Now().Add(length)
}

// due returns when bytes arrive that are sent now.
func (d *delay) due() time.Time {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.since.IsZero() {
		d.since = time.Now()
	}
	at := d.since.Add(d.network.arrival(time.Since(d.since)))
	if at.Before(d.resume) {
		return d.resume
	}
	return at
}

// chunksInFlight bounds one direction of a connection. Beyond it the sender is blocked, as by a full TCP window.
const chunksInFlight = 1024

// copy passes on one direction of a connection, late and in order. It returns when all is delivered, a write fails or
// ctx is done. The caller then closes from.
func (d *delay) copy(ctx context.Context, to io.Writer, from io.Reader) {
	type chunk struct {
		data []byte
		due  time.Time
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	inFlight := make(chan chunk, chunksInFlight)
	go func() { // ends when from is closed
		defer close(inFlight)
		buf := make([]byte, 32<<10)
		for {
			n, err := from.Read(buf)
			select {
			case inFlight <- chunk{append([]byte(nil), buf[:n]...), d.due()}:
			case <-ctx.Done():
				return
			}
			if err != nil {
				return
			}
		}
	}()
	for c := range inFlight {
		select {
		case <-time.After(time.Until(c.due)):
		case <-ctx.Done():
			return
		}
		if len(c.data) == 0 {
			continue
		}
		if _, err := to.Write(c.data); err != nil {
			return
		}
	}
}

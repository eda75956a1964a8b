package engine

import (
	"net"
	"time"
)

// wakeEvery is how soon an idle engine answers its debugger, which it can do only while it runs.
const wakeEvery = 50 * time.Millisecond

// inspect is a goroutine in place of watch. After a reload, the port is that of the last node until it has stopped.
func (pool *Pool) inspect() {
	ticker := time.NewTicker(wakeEvery)
	defer ticker.Stop()
	for {
		select {
		case <-ticker.C:
		case <-pool.done:
			return
		}
		h := header{kind: kindInspect}
		if l, err := net.Listen("tcp", pool.cfg.Inspector.String()); err == nil && l.Close() == nil {
			h.value = uint32(pool.cfg.Inspector.Port())
		}
		if engines := pool.list(); len(engines) > 0 {
			engines[0].wakeIfIdle(h)
		}
	}
}

// wakeIfIdle sends a frame that needs no reply. An engine that is at a breakpoint gets none, since it would not read.
func (p *process) wakeIfIdle(h header) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.waiting) == 0 && len(p.frames) == 0 {
		p.queueLocked(h, nil)
	}
}

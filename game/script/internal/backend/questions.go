package backend

import (
	"context"
	"encoding/json"
)

// question is a call in the other direction: of the node by server.ts. js/node/questions.ts limits how many are open.
type question struct {
	ID     uint64
	Call   uint64 // that has led to it, or 0; it may have returned
	Method string
	Fields json.RawMessage

	Ordered bool // it waits for the answer to the last such question
}

// answerer returns a function that takes the questions of a process, from one goroutine. It does not block.
func (s *Supervisor) answerer(p *process) func(*question) {
	last := make(chan struct{}) // closed when the last ordered question has its answer
	close(last)
	return func(q *question) {
		if !q.Ordered {
			s.running.Go(func() { s.answer(p, q) })
			return
		}
		before, done := last, make(chan struct{})
		last = done
		s.running.Go(func() {
			defer close(done)
			<-before
			s.answer(p, q)
		})
	}
}

// answer runs on a goroutine of its own. It outlasts the call and the process, so that neither interrupts a write.
func (s *Supervisor) answer(p *process, q *question) {
	ctx, cancel := context.WithCancel(context.WithoutCancel(p.contextOf(q.Call)))
	defer cancel()
	defer context.AfterFunc(s.life, cancel)()
	select {
	case p.requests <- request{ID: q.ID, Answer: s.cfg.Answer(ctx, q.Method, q.Fields)}:
	case <-p.done:
	}
}

// contextOf returns the context of a call that has not returned, or else an empty one.
func (p *process) contextOf(call uint64) context.Context {
	p.mu.Lock()
	defer p.mu.Unlock()
	if w := p.waiting[call]; w != nil {
		return w.ctx
	}
	return context.Background()
}

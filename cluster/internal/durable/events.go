package durable

import (
	"encoding/json"
	"fmt"
	"hash/crc32"
	"log/slog"
	"sync"
	"time"

	"github.com/overtime-server/overtime/game/loop"
)

// Event is what game.Tick.Emit sends to the webhook. Its JSON is the body of the request, and is stored.
type Event struct {
	ID    string          `json:"id"`   // the same in every repeat
	Type  string          `json:"type"` // "event"
	Match string          `json:"match_id"`
	Game  string          `json:"game"`
	Tick  uint32          `json:"tick"`
	Name  string          `json:"name"`
	Data  json.RawMessage `json:"data,omitempty"`
}

// newEvent names an event after its content too, because a tick that a power loss took back may emit another one.
func newEvent(match, game string, e loop.Emitted) Event {
	sum := crc32.Update(crc32.Checksum([]byte(e.Name), castagnoli), castagnoli, e.Data)
	return Event{
		ID:   fmt.Sprintf("event-%s-%d-%d-%08x", match, e.Tick, e.Index, sum),
		Type: "event", Match: match, Game: game, Tick: e.Tick, Name: e.Name, Data: e.Data,
	}
}

// maxEvents bounds the events that wait for the spool. Further ones are dropped, counted and logged.
const maxEvents = 10_000

// Events passes events from the goroutines of matches to the webhook's spool, which waits for the disk.
type Events struct {
	spool func(Event)
	log   *slog.Logger

	mu      sync.Mutex // guards the following
	queue   []queuedEvent
	running bool // a goroutine empties the queue
	dropped int
	warned  time.Time
}

type queuedEvent struct {
	Event
	done func()
}

// NewEvents returns a queue that calls spool for one event at a time, in order.
func NewEvents(spool func(Event), log *slog.Logger) *Events { return &Events{spool: spool, log: log} }

// post calls done when the event has been spooled or dropped. It does not block.
func (q *Events) post(e Event, done func()) {
	q.mu.Lock()
	full := len(q.queue) >= maxEvents
	if !full {
		if q.queue = append(q.queue, queuedEvent{e, done}); !q.running {
			q.running = true
			go q.run()
		}
	} else if q.dropped++; time.Since(q.warned) >= time.Minute {
		q.warned = time.Now()
		q.log.Error("game events dropped: they are emitted faster than the disk stores them", "total", q.dropped)
	}
	q.mu.Unlock()
	if full {
		done()
	}
}

func (q *Events) run() {
	for {
		q.mu.Lock()
		if len(q.queue) == 0 {
			q.queue, q.running = nil, false
			q.mu.Unlock()
			return
		}
		next := q.queue[0]
		q.queue = q.queue[1:]
		q.mu.Unlock()
		q.spool(next.Event)
		next.done()
	}
}

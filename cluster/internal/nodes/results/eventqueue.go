package results

import (
	"encoding/binary"
	"encoding/json"
	"fmt"
	"hash/crc32"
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

// NewEvent names an event after its content too, because a tick that a power loss took back may emit another one.
func NewEvent(match, game string, e loop.Emitted) Event {
	castagnoli := crc32.MakeTable(crc32.Castagnoli)
	sum := crc32.Update(crc32.Checksum([]byte(e.Name), castagnoli), castagnoli, e.Data)
	if e.Timeline != 0 { // other events have the ids that v0.4.0 gives them
		sum = crc32.Update(sum, castagnoli, binary.LittleEndian.AppendUint32(nil, e.Timeline))
	}
	return Event{
		ID:   fmt.Sprintf("event-%s-%d-%d-%08x", match, e.Tick, e.Index, sum),
		Type: "event", Match: match, Game: game, Tick: e.Tick, Name: e.Name, Data: e.Data,
	}
}

// maxEvents bounds the events that wait for the spool. Further ones are dropped, counted and logged.
const maxEvents = 10_000

// eventQueue passes events from the goroutines of matches to the webhook's spool, which waits for the disk. It locks
// itself; the zero value is ready.
type eventQueue struct {
	mu      sync.Mutex // guards the following
	queue   []queuedEvent
	running bool // a goroutine empties the queue
	dropped int
	warned  time.Time
}

type queuedEvent struct {
	Event
	spooled, settled func()
}

// QueueEvent is SpoolEvent for callers that must not block. Events keep their order. It calls spooled when the event is
// in the spool, and settled when the webhook has taken it; both also if it is dropped. They must not block.
func (s *Store) QueueEvent(e Event, spooled, settled func()) {
	q := &s.events
	q.mu.Lock()
	full := len(q.queue) >= maxEvents
	if !full {
		if q.queue = append(q.queue, queuedEvent{e, spooled, settled}); !q.running {
			q.running = true
			go q.run(s.spoolEvent)
		}
	} else if q.dropped++; time.Since(q.warned) >= time.Minute {
		q.warned = time.Now()
		s.log.Error("game events dropped: they are emitted faster than the disk stores them", "total", q.dropped)
	}
	q.mu.Unlock()
	if full {
		spooled()
		settled()
	}
}

func (q *eventQueue) run(spool func(Event, func())) {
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
		spool(next.Event, next.settled)
		next.spooled()
	}
}

package predict

import "github.com/overtime-server/overtime/game/internal/jsonscan"

const (
	messageTolerance = 200 // by how many ms two sightings of one message may differ
	// maxOpen bounds the open messages. Further ones are not predicted, so the client delivers the server's copy.
	maxOpen = 1024
	// pairings is the number of ways in which messages can be the same; see messages.find.
	pairings = 4
)

// messages pairs predicted messages. Prediction plays each tick many times, and the server's copy comes later, but the
// game gets each message once.
type messages struct {
	open       []openMessage // in the order of their delivery
	handle     uint32        // the last one
	tolerance  int64         // in ticks
	overflowed int

	// The newest state's tick, and the one before it on this connection, whose messages have arrived by now.
	newest, complete uint32
}

// identity identifies a message; see structs.Tick.SendPredicted.
type identity struct {
	name      string
	key, tick int64
}

// openMessage is one that the game has, and the server has not sent.
type openMessage struct {
	identity
	handle  uint32
	anyTick bool // it is from an earlier connection
	taken   bool // it is no candidate for the pairing at hand
}

// identify returns the zero value for a message that is not of SendPredicted.
func identify(message []byte) identity {
	v := jsonscan.Value(message)
	tick := v.Get("tick")
	if tick == "" {
		return identity{}
	}
	return identity{string(v.Get("type")), int64(v.Get("key").Number()), int64(tick.Number())}
}

// resume begins a connection. The messages that are still owed follow its first state. The input that has waited for it
// is applied at other ticks than predicted, as the match's clock may have stood still.
func (m *messages) resume(hz int) {
	m.newest, m.complete, m.tolerance = 0, 0, int64(max(1, (messageTolerance*hz+500)/1000))
	for i := range m.open {
		m.open[i].anyTick = true
	}
}

// find returns the index of the first open message that can be the same as another, or -1. The likelier pairings come
// first: the same key and tick, the same key, a provisional key and the same tick, a provisional key.
func (m *messages) find(id identity, pairing int) int {
	for i := range m.open {
		o := &m.open[i]
		apart := max(id.tick-o.tick, o.tick-id.tick)
		fitsKey := pairing < 2 && o.key == id.key || pairing >= 2 && o.key >= Made
		fitsTick := apart == 0 || pairing%2 == 1 && (o.anyTick || apart <= m.tolerance)
		if !o.taken && fitsKey && fitsTick && o.name == id.name {
			return i
		}
	}
	return -1
}

// Messages returns all messages of the last prediction, including those that were reported before.
func (s *Screen) Messages() [][]byte {
	if !s.logic.state.Unchanged {
		return nil
	}
	return s.logic.player.Messages()
}

// pairMessages reports the messages that prediction has sent for the first time.
func (s *Screen) pairMessages() {
	if !s.forecast.paired {
		s.forecast.paired = true
		s.pair(s.Messages())
	}
}

func (s *Screen) pair(sent [][]byte) {
	m, fresh := &s.messages, make([]identity, len(sent))
	for i := range sent {
		fresh[i] = identify(sent[i])
	}
	for i := range m.open {
		m.open[i].taken = false
	}
	for pairing := range pairings {
		for i := range fresh {
			if fresh[i].name == "" {
				continue
			}
			if known := m.find(fresh[i], pairing); known >= 0 {
				m.open[known].identity, m.open[known].taken, fresh[i] = fresh[i], true, identity{}
			}
		}
	}
	for i, id := range fresh {
		if id.name != "" && s.openMessage(openMessage{identity: id, handle: max(1, m.handle+1)}) {
			s.events = append(s.events, Event{Type: Sent, Handle: m.handle, Data: sent[i]})
		}
	}
}

func (s *Screen) openMessage(o openMessage) bool {
	m := &s.messages
	if len(m.open) < maxOpen {
		m.open, m.handle = append(m.open, o), o.handle
		return true
	}
	m.overflowed++
	if m.overflowed == 1 {
		s.warn("too many predicted messages are unconfirmed; further ones wait for the server")
	}
	return false
}

// Adopt takes over a message that another screen has sent and not settled. Call it in ascending order of handle, before
// the first Draw.
func (s *Screen) Adopt(handle uint32, message []byte) {
	s.openMessage(openMessage{identity: identify(message), handle: handle, anyTick: true})
}

// Confirm takes a message from the server. If prediction has sent it already, it returns its handle, and else 0.
func (s *Screen) Confirm(message []byte) (handle uint32) {
	m, id := &s.messages, identify(message)
	for i := range m.open {
		// A provisional key fits any key, but its element is still to come: an earlier message is about another one.
		o := &m.open[i]
		o.taken = o.key >= Made && o.key != id.key && o.tick > id.tick
	}
	for pairing := range pairings {
		if i := m.find(id, pairing); i >= 0 {
			handle = m.open[i].handle
			m.open = append(m.open[:i], m.open[i+1:]...)
			break
		}
	}
	return handle
}

// advanceMessages takes the tick of the newest state, and withdraws what the server would have sent by now.
func (s *Screen) advanceMessages(tick uint32) {
	m := &s.messages
	if tick != m.newest {
		m.complete, m.newest = m.newest, tick
	}
	s.withdraw(int64(m.complete) - m.tolerance)
}

// withdraw withdraws the messages up to a tick.
func (s *Screen) withdraw(upTo int64) {
	open := s.messages.open[:0]
	for _, o := range s.messages.open {
		if o.tick > upTo {
			open = append(open, o)
		} else {
			s.events = append(s.events, Event{Type: Withdrawn, Handle: o.handle})
		}
	}
	s.messages.open = open
}

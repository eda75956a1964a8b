package member

import (
	"strings"
	"time"

	"github.com/hashicorp/memberlist"
)

// memberlist's queue of broadcasts (v0.7.0) loses one now and then. It counts its entries from 1 again whenever it runs
// empty, also for the moment in which an entry replaces the only other one, and two entries of the same number, length
// and count of sends are one to its tree: the older is gone. Announcements of nodes have all the same length.
//
// When what gets lost is a node's answer to a suspicion, no node hears of its new incarnation, and they take all that
// follows for old news: all declare it dead, and only the next push/pull brings it back. (Measured at 20 nodes
// and 20 % packet loss: one wrong death in about 80 minutes.) So a suspected node announces itself until it knows that the
// announcement was sent: UpdateNode waits for just that.

const (
	refuteAfter = 2 * gossipInterval     // the first answer goes out alone, else both could share an entry
	refuteWait  = 600 * time.Millisecond // for all sends of one announcement, two or three times what they take
	refuteTries = 5
)

// suspected notes that memberlist answered a suspicion. It is called under memberlist's lock.
func (m *Members) suspected() {
	m.count.refuted.Add(1)
	m.announce()
}

func (m *Members) announce() {
	select {
	case m.doubts <- struct{}{}:
	default:
	}
}

// isRefutation recognizes memberlist's log line, the only sign of a suspicion.
func isRefutation(text string) bool { return strings.Contains(text, "Refuting a ") }

// refuteLoop is the goroutine that repeats the answers.
func (m *Members) refuteLoop() {
	defer m.wg.Done()
	for {
		select {
		case <-m.ctx.Done():
			return
		case <-m.doubts:
		}
		if m.sleep(m.ctx, refuteAfter) != nil || m.left.Load() {
			continue
		}
		for range refuteTries {
			err := m.list.UpdateNode(refuteWait)
			if err == nil || m.ctx.Err() != nil || m.left.Load() {
				break
			}
			m.log.Debug("cannot send gossip announcement: retrying", "err", err)
		}
	}
}

// placeholder keeps our own queue from ever being empty: it fits into no packet, so it is never sent.
type placeholder struct{}

var placeholderBytes = make([]byte, 2*packetBytes)

// Name is no name of a broadcast.
func (placeholder) Name() string { return "placeholder" }

// Message returns more than fits.
func (placeholder) Message() []byte { return placeholderBytes }

// Invalidates nothing.
func (placeholder) Invalidates(memberlist.Broadcast) bool { return false }

// Finished is never called.
func (placeholder) Finished() {}

// waiting counts the broadcasts in our own queue.
func (m *Members) waiting() int { return m.queue.NumQueued() - 1 }

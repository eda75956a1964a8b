package loop

import (
	"slices"
	"sync/atomic"
)

// outlet holds what links are told until the Info of its tick is published. Owned by the match's goroutine.
type outlet struct {
	sink  Sink
	held  atomic.Int32 // length of queue, for other goroutines; see maxHeld
	tick  uint32       // that is being made: what comes now belongs to it
	queue []output
}

// output is one answer to a link that waits.
type output struct {
	kind outputKind
	tick uint32
	link Link
	seat Seat   // outJoined
	why  uint8  // Refusal or Departure
	text string // outGone, outRemoved

	messages []Message // outRemoved
}

type outputKind uint8

const (
	outJoined outputKind = iota
	outRefused
	outGone
	outRemoved
)

func (q *outlet) Joined(l Link, s Seat) { q.add(output{kind: outJoined, link: l, seat: s}) }

func (q *outlet) Refused(l Link, why Refusal) {
	q.add(output{kind: outRefused, link: l, why: uint8(why)})
}

func (q *outlet) Gone(l Link, why Departure, text string) {
	q.add(output{kind: outGone, link: l, why: uint8(why), text: text})
}

func (q *outlet) add(o output) {
	o.tick = q.tick
	q.queue = append(q.queue, o)
	q.held.Store(int32(len(q.queue)))
}

// forget takes the answers to a link back that has gone by itself before they left.
func (q *outlet) forget(l Link) {
	q.queue = slices.DeleteFunc(q.queue, func(o output) bool { return o.link == l })
	q.held.Store(int32(len(q.queue)))
}

// until hands the sink the answers of ticks up to one.
func (q *outlet) until(tick uint32) {
	n := 0
	for ; n < len(q.queue) && q.queue[n].tick <= tick; n++ {
		o := &q.queue[n]
		switch o.kind {
		case outJoined:
			q.sink.Joined(o.link, o.seat)
		case outRefused:
			q.sink.Refused(o.link, Refusal(o.why))
		case outGone:
			q.sink.Gone(o.link, Departure(o.why), o.text)
		case outRemoved:
			q.sink.(Ender).Removed(o.seat, o.text, o.messages)
		}
	}
	if n > 0 {
		q.queue = slices.Delete(q.queue, 0, n)
		q.held.Store(int32(len(q.queue)))
	}
}

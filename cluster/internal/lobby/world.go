package lobby

import (
	"slices"
	"strings"
	"time"

	"github.com/overtime-server/overtime/cluster/matchmaker"
	"github.com/overtime-server/overtime/game"
)

// Name is the game's name. The ids of its matches begin with IDPrefix, as those of no other do.
const (
	Name     = "overtime-lobby"
	IDPrefix = "lobby-"
)

// DefaultHz is how often the lobby is stepped a second: an order waits for half a tick, and then for another node to have it.
const DefaultHz = 60

// Bounds of the lobby. A queue has its own, see package matchmaker.
const (
	maxQueues = 10_000
	maxOpen   = 10_000 // open matches
)

// Game is the lobby's definition. Its matches are of type *World.
func Game(hz int) game.Def {
	return game.Def{
		Name: Name, Version: 1, Hz: hz, Every: 16, Seats: 1, Exact: true, Unattended: true,
		Kinds: []game.Kind{{Name: "none", Fields: []game.Field{{Name: "none", Bits: 1}}}}, // a game needs one
		New:   func(s game.Setup) (game.Match, error) { return newWorld(s.Hz), nil },
	}
}

// World is the lobby. Besides the methods of game.Match it has some to read it, for the node that owns the match, between two ticks.
type World struct {
	hz int // static

	// state
	tick    uint32
	rules   []byte // file of them; none: the defaults
	part    []byte // of the next file, which is not complete
	regions []string
	queues  []*queue // ascending by name
	open    []*place // in the order in which they came
	number  uint64   // last one given to a place

	// derived from it
	now     time.Time
	parsed  matchmaker.Rules
	byKey   map[string]*queue
	players matchmaker.Registry
	index   openIndex
	seldom  []byte // what Save writes of all but the queues; nil: it has changed

	// not state: what the last steps did, for whoever looks
	replies journal[Reply]
	finals  journal[string] // tickets that wait no more
	changes uint64          // counts what Pending and Wanted may have more of
	counts  Counts
}

// queue is one of tickets, with what the lobby adds to it.
type queue struct {
	*matchmaker.Queue
	next    uint32 // tick of the next cycle
	backoff uint32 // ticks that it waited after the last match that could not be made; 0: the last one was made
	problem string // why that could not be made
}

// Counts are events since this process has the world.
type Counts struct {
	Added, Removed, Assigned, Expired uint64 // tickets
	Matches, Fills, Failed            uint64 // proposals: new matches, players for running ones, and those that got no match
	Cycles                            uint64
	Refused                           uint64 // reports of open matches beyond the bound
}

var _ game.Match = (*World)(nil)

func newWorld(hz int) *World {
	w := &World{hz: hz, byKey: map[string]*queue{}, index: indexOf(nil)}
	w.now = w.at(0)
	return w
}

// at is the lobby's time at a tick.
func (w *World) at(tick uint32) time.Time {
	return time.Unix(1e9, 0).Add(time.Duration(int64(tick) * int64(time.Second) / int64(w.hz)))
}

// Idle implements loop.Idler: nobody waits.
func (w *World) Idle() bool { return len(w.queues) == 0 && len(w.open) == 0 }

// ticks converts a duration, at least 1.
func (w *World) ticks(d time.Duration) uint32 {
	return max(1, uint32(int64(d)*int64(w.hz)/int64(time.Second)))
}

// Step implements game.Match.
func (w *World) Step(t *game.Tick) {
	w.tick, w.now = t.N, w.at(t.N)
	for i := range t.Events {
		if t.Events[i].Kind != game.EventAdmin {
			continue
		}
		if o, err := decode(t.Events[i].Data); err == nil { // else of a newer version
			w.obey(&o)
		}
	}
	w.cycle()
}

// obey does what an order says, and answers it unless that takes longer.
func (w *World) obey(o *Order) {
	r := Reply{Ref: o.Ref}
	switch {
	case o.Add != nil:
		w.add(o.Add, &r)
	case o.Remove != "":
		w.remove(o.Remove, &r)
	case o.Adopt != nil:
		w.adopt(o.Adopt, &r)
	case o.Keep != nil:
		for _, id := range o.Keep.Tickets {
			if q := w.queueOf(id); q != nil {
				q.Keep(w.now, id)
			}
		}
	case o.Made != nil:
		w.made(o.Made, &r)
	case o.Reject != nil:
		w.reject(o.Reject)
	case o.Fill != nil:
		w.fill(o.Fill)
	case o.Seat != nil:
		w.seat(o.Seat, o.Ref)
		return
	case o.Opened != nil:
		w.opened(o.Opened)
	case o.Open != nil:
		w.report(o.Open)
	case o.Rules != nil:
		w.setRules(o.Rules)
	case o.Regions != nil:
		w.setRegions(o.Regions.Names)
	}
	w.reply(r)
}

// reply keeps an answer for whoever waits for it.
func (w *World) reply(r Reply) {
	if r.Ref != 0 {
		w.replies.add(r)
	}
}

func byName(q *queue, name string) int { return strings.Compare(q.Name(), name) }

// queue returns a queue, and makes it if there is room; else nil.
func (w *World) queue(name string) *queue {
	i, ok := slices.BinarySearchFunc(w.queues, name, byName)
	if ok {
		return w.queues[i]
	}
	if len(w.queues) >= maxQueues {
		return nil
	}
	q := w.newQueue(name)
	q.next = w.tick + 1 + uint32(len(w.queues))%w.ticks(cycleEvery) // so that they are spread over ticks
	w.queues = slices.Insert(w.queues, i, q)
	return q
}

func (w *World) newQueue(name string) *queue {
	q := &queue{Queue: matchmaker.New(name, w.parsed.For(name), "p")}
	q.SetRegions(w.regions)
	w.byKey[queueKey(name)] = q
	return q
}

// queueOf returns the queue of a ticket if it is there.
func (w *World) queueOf(ticket string) *queue {
	if !ValidTicket(ticket) {
		return nil
	}
	return w.byKey[ticket[1:1+queueKeySize]]
}

// setRules takes a part of a file with rules, and puts them in force with the last. A file that cannot be read changes nothing: whoever sent it has read it.
func (w *World) setRules(r *Rules) {
	w.seldom = nil
	if r.First {
		w.part = nil
	}
	if len(w.part)+len(r.Part) <= matchmaker.MaxRulesFile {
		w.part = append(w.part, r.Part...)
	}
	if !r.Last {
		return
	}
	file := w.part
	w.part = nil
	parsed, err := parseRules(file)
	if err != nil {
		return
	}
	w.rules, w.parsed = file, parsed
	for _, q := range w.queues {
		w.expire(q, q.SetRules(w.now, parsed.For(q.Name())))
	}
}

func parseRules(file []byte) (matchmaker.Rules, error) {
	if len(file) == 0 {
		return matchmaker.Rules{}, nil
	}
	return matchmaker.ParseRules(file)
}

func (w *World) setRegions(names []string) {
	w.seldom = nil
	if w.regions = names; len(names) == 0 {
		w.regions = nil
	}
	for _, q := range w.queues {
		q.SetRegions(w.regions)
	}
}

// Rows implements game.Match. Nobody sees any.
func (w *World) Rows(*game.Rows) {}

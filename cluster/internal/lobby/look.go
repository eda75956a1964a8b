package lobby

import (
	"slices"
	"time"

	"github.com/overtime-server/overtime/cluster/matchmaker"
)

// journal keeps the last things that happened for whoever reads on from a number. It is no state.
type journal[T any] struct {
	first uint64 // number of list[0]
	list  []T    // at most maxNews
}

// maxNews bounds what waits to be read: more than all ticks bring that a match makes up for at once. On a copy nobody reads.
const maxNews = 1 << 14

func (j *journal[T]) add(x ...T) {
	if over := len(j.list) + len(x) - maxNews; over > 0 {
		n := min(len(j.list), max(over, maxNews/2))
		j.list = slices.Delete(j.list, 0, n)
		j.first += uint64(n)
	}
	j.list = append(j.list, x...)
}

// after returns a copy of what has come since a number, and the next number; all is false where some of it is not kept any more.
func (j *journal[T]) after(from uint64) (list []T, next uint64, all bool) {
	next = j.first + uint64(len(j.list))
	if from < j.first || from > next {
		return slices.Clone(j.list), next, false
	}
	return slices.Clone(j.list[from-j.first:]), next, true
}

// Replies returns the answers to orders since a number, which is 0 at first, and the next number.
func (w *World) Replies(from uint64) (list []Reply, next uint64) {
	list, next, _ = w.replies.after(from)
	return list, next
}

// Finals returns the tickets that have stopped waiting since a number, and the next number. Without all some may be missing.
func (w *World) Finals(from uint64) (list []string, next uint64, all bool) {
	return w.finals.after(from)
}

// Ticket is what the lobby has of one.
type Ticket struct {
	matchmaker.Ticket
	Queue  string
	Waited time.Duration // until now, or until it ended
}

// Ticket returns a ticket; false if there is none.
func (w *World) Ticket(id string) (t Ticket, ok bool) {
	q := w.queueOf(id)
	if q == nil {
		return t, false
	}
	if t.Ticket, ok = q.Get(id); !ok {
		return t, false
	}
	end := w.now
	if !t.Ended.IsZero() {
		end = t.Ended
	}
	t.Queue, t.Waited = q.Name(), max(0, end.Sub(t.Since))
	return t, true
}

// Explain says why a ticket waits; false if there is none. It takes about as long as a cycle of its queue.
func (w *World) Explain(id string) (e matchmaker.Explanation, ok bool) {
	q := w.queueOf(id)
	if q == nil {
		return e, false
	}
	if e, ok = q.Explain(w.now, id); ok && q.problem != "" && (e.State == matchmaker.Waiting.String() || e.State == matchmaker.Proposed.String()) {
		e.Text += " The last match of this queue could not be made: " + q.problem + "."
	}
	return e, ok
}

// Changes counts what Pending and Wanted may have more of.
func (w *World) Changes() uint64 { return w.changes }

// Pending returns the proposals whose matches are to be made.
func (w *World) Pending() (list []matchmaker.Proposal) {
	for _, q := range w.queues {
		list = append(list, q.Pending()...)
	}
	return list
}

// Wanted is an open match that is to be made.
type Wanted struct {
	Number uint64
	Game   string
}

// Wanted returns the open matches that are to be made.
func (w *World) Wanted() (list []Wanted) {
	for _, p := range w.open {
		if p.Match == "" {
			list = append(list, Wanted{p.number, p.Game})
		}
	}
	return list
}

// OpenMatches returns the ids of the matches that players may be sent to.
func (w *World) OpenMatches() (ids []string) {
	for _, p := range w.open {
		if p.Match != "" {
			ids = append(ids, p.Match)
		}
	}
	return ids
}

// Ending is an assigned ticket that is about to be forgotten, with its match.
type Ending struct{ Ticket, Match string }

// endingWithin is how long before its end a ticket is among Ending.
const endingWithin = time.Minute

// Ending returns the assigned tickets that were made under a key and are about to be forgotten: if their match still runs they are to be kept, since
// the key counts for as long. Of a queue that is half full with them there are none.
func (w *World) Ending() (list []Ending) {
	for _, q := range w.queues {
		if q.Len() > matchmaker.MaxTickets/2 {
			continue
		}
		for _, id := range q.Ending(w.now, endingWithin) {
			if t, ok := q.Get(id); ok && id[0] == keyed {
				list = append(list, Ending{id, t.Assignment.Match})
			}
		}
	}
	return list
}

// Rules returns the file with the rules that are in force. It must not be changed.
func (w *World) Rules() []byte { return w.rules }

// Regions returns where nodes are, as the lobby was told. It must not be changed.
func (w *World) Regions() []string { return w.regions }

// Export returns orders that take all tickets over to another lobby, from the state of one as Save wrote it.
func Export(state []byte) ([]Order, error) {
	w := newWorld(DefaultHz)
	if err := w.Load(state); err != nil {
		return nil, err
	}
	return w.Export(), nil
}

// Export returns orders that take all tickets over to another lobby, the oldest of each queue first.
func (w *World) Export() (list []Order) {
	for _, q := range w.queues {
		q.Each(func(id string, _ matchmaker.State, _ []string) {
			list = append(list, Order{Adopt: &Adopt{Queue: q.Name(), Ticket: q.Export(w.now, id)}})
		})
	}
	return list
}

// Unused is a match that was made for a proposal, and that nobody has entered.
type Unused struct {
	Match    string `json:"match"`
	Queue    string `json:"queue"`
	Proposal string `json:"proposal"`
}

// Unassigned returns those of some matches to which no ticket is assigned, nor will be: their proposal has got another match, or none.
func (w *World) Unassigned(list []Unused) []Unused {
	return slices.DeleteFunc(slices.Clone(list), func(x Unused) bool {
		q := w.queueOfName(x.Queue)
		return q != nil && (q.Uses(x.Match) || slices.ContainsFunc(q.Pending(), func(p matchmaker.Proposal) bool { return p.ID == x.Proposal }))
	})
}

// Fills returns the running matches that look for players, in Gone of each queue.
func (w *World) Fills() (list []Fill) {
	for _, q := range w.queues {
		if ids := q.Backfills(); len(ids) > 0 {
			list = append(list, Fill{Queue: q.Name(), Gone: ids})
		}
	}
	return list
}

// Events returns the counters.
func (w *World) Events() Counts { return w.counts }

// Add adds what has been counted between two looks.
func (c *Counts) Add(now, before Counts) {
	c.Added += now.Added - before.Added
	c.Removed += now.Removed - before.Removed
	c.Assigned += now.Assigned - before.Assigned
	c.Expired += now.Expired - before.Expired
	c.Matches += now.Matches - before.Matches
	c.Fills += now.Fills - before.Fills
	c.Failed += now.Failed - before.Failed
	c.Cycles += now.Cycles - before.Cycles
	c.Refused += now.Refused - before.Refused
}

// Size is what there is in the lobby now.
type Size struct {
	Queues    int
	Waiting   int // tickets
	Proposed  int // tickets whose match is being made
	Backfills int // running matches that look for players
}

// Size counts.
func (w *World) Size() (n Size) {
	n.Queues = len(w.queues)
	for _, q := range w.queues {
		s := q.Stats()
		n.Waiting, n.Proposed, n.Backfills = n.Waiting+s.Waiting, n.Proposed+s.Proposed, n.Backfills+s.Backfills
	}
	return n
}

package simtest

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/directory"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/netcode/client"
	"github.com/overtime-server/overtime/schema"
)

// tellWithin is after how long players of lost matches have been told. Nodes that saw as many others die as are left
// say nothing before they have forgotten those, after a minute: they may be cut off, and the matches may go on
// elsewhere. Membership notices deaths some seconds late, and a player asks every few seconds.
const tellWithin = 80 * time.Second

// Settle waits until a check finds nothing wrong, at most tellWithin, and then checks. With one seed of eight it waits
// for all that time: nothing may go wrong again.
func (w *World) Settle(check func()) {
	if w.Seed%8 == 0 {
		time.Sleep(tellWithin)
	} else {
		time.Sleep(10 * time.Second)
		w.Eventually(tellWithin-10*time.Second, func() bool {
			time.Sleep(time.Second)
			return w.Passes(check)
		})
	}
	if w.exitUnseen() { // then nobody may say yet that a match is over
		w.Eventually(directory.DoubtFor, func() bool {
			if w.Passes(check) {
				return true
			}
			time.Sleep(5 * time.Second)
			return false
		})
	}
	check()
}

// exitUnseen reports whether a node was killed while another one could not tell that from a freeze.
func (w *World) exitUnseen() bool {
	for _, n := range w.Nodes {
		for _, other := range n.survivors {
			if !other.Dead && !other.Stopped && other.Peers.Status(n.ID) != peers.Exited {
				return true
			}
		}
	}
	return false
}

// Passes runs a check and forgets what it found.
func (w *World) Passes(check func()) bool {
	w.Mu.Lock()
	wrong, misled, waiting := w.wrong, w.Misled, w.Waiting
	w.wrong = nil
	w.Mu.Unlock()
	check()
	w.Mu.Lock()
	defer w.Mu.Unlock()
	ok := len(w.wrong) == 0 && w.Waiting == waiting // who waits is told later
	w.wrong, w.Misled, w.Waiting = wrong, misled, waiting
	return ok
}

// CheckHistories compares everything that players saw with the one history of each match that stands in the end.
func (w *World) CheckHistories() {
	for _, s := range w.Book.torn {
		w.Fail("%s", s)
	}
	for _, m := range w.Matches {
		w.checkHistory(m)
	}
}

func (w *World) checkHistory(m *Match) {
	var last seen
	owners, shown := map[uint32]string{}, map[uint32]uint32{} // by epoch; last tick
	for _, p := range m.Players {
		p.Mu.Lock()
		for _, s := range p.Wrong {
			w.Fail("%s", s)
		}
		for _, f := range p.Frames {
			if f.whole && (f.Epoch > last.Epoch || f.Epoch == last.Epoch && f.Tick > last.Tick) {
				last = f
			}
			if o := owners[f.Epoch]; o != "" && o != f.Node {
				w.Fail("match %s: %s and %s showed frames in epoch %d", m.ID, o, f.Node, f.Epoch)
			}
			owners[f.Epoch] = f.Node
			shown[f.Epoch] = max(shown[f.Epoch], f.Tick)
		}
		p.Mu.Unlock()
	}
	if last.Tick == 0 {
		return // nobody saw anything
	}
	epoch := slices.Max(slices.Collect(maps.Keys(shown)))
	top := shown[epoch]
	if m.Asked { // the rules do not step in the tick in which an operator ends a match
		top--
	}
	steps, states, err := w.Book.History(m.Seed, w.Book.onward(last.Chain, top, owners[epoch]))
	if err != nil {
		w.Fail("match %s: %v", m.ID, err)
		return
	}
	samples, commands, wrong := checkInputs(steps)
	for _, s := range wrong {
		w.Fail("match %s: %s", m.ID, s)
	}
	for _, p := range m.Players {
		w.checkPlayer(m, p, states, samples, commands)
	}
}

func (w *World) checkPlayer(m *Match, p *Player, states map[uint32]uint64, samples, commands map[uint32]int) {
	st := p.Client.Stats()
	p.Mu.Lock()
	defer p.Mu.Unlock()
	spare := uint64(0) // the tick in which an operator ends a match takes samples in, but the rules do not step
	if m.Asked {
		spare = game.MaxInputsTick
	}
	for _, f := range p.Frames {
		if !f.whole {
			continue
		}
		if m.Asked && states[f.Tick] == 0 && states[f.Tick-1] == f.Chain {
			continue
		}
		if states[f.Tick] != f.Chain {
			w.Fail("match %s: player %s saw tick %d (epoch %d of %s, at %.3fs) as %x, in the end it was %x", m.ID, p.ID,
				f.Tick, f.Epoch, f.Node,
				f.At.Sub(w.Began).Seconds(), f.Chain, states[f.Tick])
			break
		}
	}
	if st.HashMismatches+st.DecodeErrors > 0 {
		w.Fail("match %s: player %s counted %d wrong hashes and %d malformed messages", m.ID, p.ID, st.HashMismatches,
			st.DecodeErrors)
	}
	// its last words may have come after its last frame
	if lost := len(w.Hosts(m)) == 0; commands[p.number] > p.Given || p.Replies > commands[p.number] && !lost {
		w.Fail("match %s (on %d nodes): player %s gave %d commands, %d are in the match, %d were answered; last frame %+v, all saw up to %d", m.ID,
			len(w.Hosts(m)), p.ID, p.Given, commands[p.number], p.Replies, p.Frames[len(p.Frames)-1], len(states))
	}
	if st.Applied > uint64(samples[p.number])+spare {
		w.Fail("match %s: player %s was told of %d samples applied, %d are in the match", m.ID, p.ID, st.Applied,
			samples[p.number])
	}
}

// CheckPlaying says who does not play although the match goes on: every player sees frames, and what they sent a while
// ago was answered. With strict false a player may have been told by a node that did not know better that the match is
// over, or that their hello, which was lost again and again, is missing.
func (w *World) CheckPlaying(m *Match, strict bool) {
	now := time.Now()
	for _, p := range m.Players {
		if over, err := p.Over(); over {
			var closed *client.CloseError
			if !strict && errors.As(err, &closed) && (closed.Code == schema.CloseMatchOver ||
				closed.Reason == "no hello") {
				w.Misled++
				continue
			}
			w.Fail("match %s: player %s ended: %v", m.ID, p.ID, err)
			continue
		}
		f, ok := p.Last()
		if !ok || now.Sub(f.At) > time.Second {
			w.Fail("match %s: player %s saw the last frame %v ago (tick %d, epoch %d of %s)", m.ID, p.ID, now.Sub(f.At),
				f.Tick, f.Epoch, f.Node)
			continue
		}
		p.Mu.Lock()
		old := 0
		for _, at := range p.givenAt {
			if now.Sub(at) > 5*time.Second {
				old++
			}
		}
		if p.Replies < old {
			w.Fail("match %s: player %s gave %d commands, %d were answered", m.ID, p.ID, old, p.Replies)
		}
		p.Mu.Unlock()
	}
}

// Hosts returns the nodes on which a match runs.
func (w *World) Hosts(m *Match) (list []*Node) {
	for _, n := range w.Alive() {
		if n.Host.Get(m.ID) != nil {
			list = append(list, n)
		}
	}
	return list
}

// Protected says why a match is not protected; nil if it is.
func (w *World) Protected(m *Match) error {
	hosts := w.Hosts(m)
	if len(hosts) != 1 {
		return fmt.Errorf("match %s runs on %d nodes", m.ID, len(hosts))
	}
	r := hosts[0].Failover.Record(m.ID)
	if r == nil || !r.Protected {
		return fmt.Errorf("match %s on %s is not protected: %+v", m.ID, hosts[0].Name, r)
	}
	for _, id := range []string{r.Standby, r.Witness} {
		// two nodes are protected without a witness, if the setting says so
		if n := w.ByID(id); id != "" && (n == nil || n.Dead || n.Stopped) {
			return fmt.Errorf("match %s on %s relies on a node that is gone: %+v", m.ID, hosts[0].Name, r)
		}
	}
	return nil
}

// Dump shows what all nodes believe about a match, for whoever looks for a bug.
func (w *World) Dump(m *Match) (text string) {
	for _, n := range w.Alive() {
		text += fmt.Sprintf("\n%s %s: %s", n.Name, n.ID, n.Failover.Dump(m.ID))
	}
	return text
}

// dumpAll is dump of the matches that are not protected.
func (w *World) dumpAll() (text string) {
	for _, m := range w.Matches {
		if w.Protected(m) != nil {
			text += w.Dump(m)
		}
	}
	return text
}

// AllProtected is protected for all matches.
func (w *World) AllProtected() error {
	for _, m := range w.Matches {
		if err := w.Protected(m); err != nil {
			return err
		}
	}
	return nil
}

// moveWithin is how soon after the start of a move for balance it must be over.
const moveWithin = 5 * time.Second

// AwaitRebalancing waits until the next move for balance begins, but no longer than limit.
func (w *World) AwaitRebalancing(limit time.Duration) {
	last := w.rebalanced.Load()
	w.Eventually(limit, func() bool { return w.rebalanced.Load() != last })
}

// AwaitBalance waits until no move for balance has begun for moveWithin. It fails if the moves do not end.
func (w *World) AwaitBalance() {
	if !w.Eventually(2*time.Minute, func() bool { return time.Since(time.Unix(0, w.rebalanced.Load())) >= moveWithin }) {
		w.Fail("rebalancing does not end")
	}
}

// CheckCalm checks what must hold half a minute after the last fault. Matches may be lost if strict is false; then
// nobody serves them and everybody says so.
func (w *World) CheckCalm(strict bool) (lost int) {
	w.AwaitBalance()
	if err := w.Agree(); err != nil {
		w.Fail("%v", err)
	}
	for _, m := range w.Matches {
		w.CheckRecords(m)
		if hosts := w.Hosts(m); len(hosts) == 0 && !strict {
			lost++
			w.CheckLost(m)
			continue
		}
		if err := w.Protected(m); err != nil && len(w.Alive()) >= 3 {
			w.Fail("%v%s", err, w.Dump(m))
		}
		w.CheckPlaying(m, strict)
	}
	return lost
}

// CheckRecords compares the records of a match on all nodes.
func (w *World) CheckRecords(m *Match) {
	var first directory.Record
	for i, n := range w.Alive() {
		r, ok := n.Router.Record(m.ID)
		if r.Age = 0; !ok || !r.Live() {
			r = directory.Record{} // its tombstone goes at some time
		}
		if i == 0 {
			first = r
		} else if r != first {
			w.Fail("match %s: %s has record %+v, %s has %+v", m.ID, w.Alive()[0].Name, first, n.Name, r)
		}
		if r.Match == "" {
			continue
		}
		for _, id := range []string{r.Owner, r.Standby, r.Witness} {
			if x := w.ByID(id); id != "" && (x == nil || x.Dead || x.Stopped) {
				w.Fail("match %s: the record of %s names a node that is gone: %+v", m.ID, n.Name, r)
			}
		}
		if hosts := w.Hosts(m); len(hosts) != 1 || hosts[0].ID != r.Owner {
			w.Fail("match %s: the record of %s names %s, it runs on %d nodes", m.ID, n.Name, r.Owner, len(hosts))
		}
	}
}

// CheckLost: the players of a lost match were told, unless it may still go on elsewhere as far as those who are left
// can know.
func (w *World) CheckLost(m *Match) {
	doubting := w.doubting()
	for _, p := range m.Players {
		over, err := p.Over()
		var closed *client.CloseError
		switch {
		case over && errors.As(err, &closed):
		case !over && 2*doubting > len(w.Alive())-1:
			w.Waiting++
		default:
			w.Fail("match %s is lost, player %s was not told: %v %v; %+v%s", m.ID, p.ID, over, err, p.Client.Stats(),
				w.Beliefs(m))
		}
	}
}

// doubting counts the nodes that see no more than half of those that were there, nor as many others in their places.
// They cannot tell that the rest is dead from that it is out of reach.
func (w *World) doubting() (count int) {
	for _, n := range w.Alive() {
		if n.Peers.Isolated() {
			count++
		}
	}
	return count
}

// Beliefs shows what each node would tell a player of a match, and why, for whoever looks for a bug.
func (w *World) Beliefs(m *Match) (text string) {
	for _, n := range w.Alive() {
		r, known := n.Router.Record(m.ID)
		got, err := n.Router.Find(context.Background(), m.ID)
		text += fmt.Sprintf("\n%s %s: record %v %+v, finds %+v %v, isolated %v, sees %v, misses %v", n.Name, n.ID,
			known, r, got, err,
			n.Peers.Isolated(), n.Peers.Others(), n.Peers.Missing())
	}
	return text + w.Dump(m)
}

// OverMessage is the result with which an operator ends a match. Players get it as a message too.
const OverMessage = `"over"`

// CheckEach checks that each of some matches runs on one node and that its players play.
func (w *World) CheckEach(matches []*Match) {
	for _, m := range matches {
		if hosts := w.Hosts(m); len(hosts) != 1 {
			w.Fail("match %s runs on %d nodes%s", m.ID, len(hosts), w.Dump(m))
			continue
		}
		w.CheckPlaying(m, true)
	}
}

// Laggards counts the standbys that were given up for being slow.
func (w *World) Laggards() (count uint64) {
	for _, n := range w.Alive() {
		count += nodetest.ClusterErrors(n.Node)["duty_laggard"]
	}
	return count
}

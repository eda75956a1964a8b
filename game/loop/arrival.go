package loop

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/calls"
	"github.com/overtime-server/overtime/game/journal"
)

// A match answers an offer once, and keeps a receipt so that a repeated offer gets the same answer. An accepted
// transfer is a pending call in StageArrive, which reserves its seats. Answering that call seats the players and hands
// the data to the game. That happens at once unless saves have to be loaded, which the sender must first let go of.
//
// Receipts are numbered by a serial. When one is dropped, a delayed copy of its offer must not be accepted again. So an
// offer has a serial that is lower than its receipt's, and is stale if that is below the highest dropped one. A sender
// that is still waiting renews the serial, and its receipt, which it has not settled, cannot have been dropped.

const (
	maxSettled   = 64   // receipts that are kept so that offers are rarely stale
	maxUnsettled = 1024 // beyond, those of senders that do not last are dropped, and then offers have to wait

	// inboundFor is how long a player who has not followed a transfer is led to it.
	inboundFor = 5 * time.Minute
)

// Errors of the Reply to an offer, besides a refusal, which wraps game.ErrCallRefused.
var (
	// ErrStale means that the offer has to be repeated with a serial of now.
	ErrStale = errors.New("the offer is too old")
	// ErrForgotten wraps game.ErrCallUnknown.
	ErrForgotten = fmt.Errorf("%w: the match no longer knows whether it has accepted the transfer", game.ErrCallUnknown)
)

type receipt struct {
	key, refusal     string
	serial           uint32
	lasting, settled bool
}

// inbound is a player who has been seated by a transfer, and has not connected yet.
type inbound struct {
	Traveler
	from game.Origin // without its Name
	tick uint32
}

// arrivals is the state of a receiver. It is saved only once there has been an offer.
type arrivals struct {
	serial    uint32 // of the newest receipt
	stale     uint32 // the highest serial of a receipt that was dropped
	forgotten uint32 // and of one that was dropped unsettled
	receipts  []receipt
	inbound   []inbound

	restores uint32 // Emitted.Timeline, from journal.Format8 on
}

// Inbound is a player who is on the way from another match.
type Inbound struct {
	Traveler
	From   game.Origin // without its Name
	Seated bool        // false while their save is being loaded
}

func (a *arrivals) find(key string) *receipt {
	if i := slices.IndexFunc(a.receipts, func(r receipt) bool { return r.key == key }); i >= 0 {
		return &a.receipts[i]
	}
	return nil
}

// outdate raises the serial of a receipt above that of an offer.
func (a *arrivals) outdate(r *receipt, offer uint32) {
	r.serial = max(r.serial, offer+1)
	a.serial = max(a.serial, r.serial)
}

func (a *arrivals) count(f func(receipt) bool) (n int) {
	for _, r := range a.receipts {
		if f(r) {
			n++
		}
	}
	return n
}

// trim drops the oldest receipts that are beyond their bounds.
func (a *arrivals) trim() {
	settled := a.count(func(r receipt) bool { return r.settled })
	unsettled := len(a.receipts) - settled
	a.receipts = slices.DeleteFunc(a.receipts, func(r receipt) bool {
		switch {
		case r.settled && settled > maxSettled:
			settled--
		case !r.settled && !r.lasting && unsettled > maxUnsettled:
			unsettled, a.forgotten = unsettled-1, max(a.forgotten, r.serial)
		default:
			return false
		}
		a.stale = max(a.stale, r.serial)
		return true
	})
}

// Offer offers a match a transfer in StageOffer. The channel gets one Reply, as for Invoke. Its error is nil if the
// match accepts, ErrBusy if the offer is to be repeated, ErrStale, ErrForgotten or a refusal. Acceptance and refusal
// count once Reply.Tick is synced. Errors are ErrSize, ErrOver and ErrBusy. Any goroutine.
func (m *Match) Offer(x *Transfer) (<-chan Reply, error) {
	reply := make(chan Reply, 1)
	return reply, m.put(item{kind: itemOffer, data: x.Append(nil), reply: reply, joins: travelers(x)})
}

func travelers(x *Transfer) (list []journal.Join) {
	for _, p := range x.Players {
		list = append(list, p.Join())
	}
	return list
}

// Settle says that the sender of a transfer will not offer it again. Errors are ErrOver and ErrBusy. Any goroutine.
func (m *Match) Settle(t Target) error {
	return m.put(item{kind: itemSettle, number: t.Serial, data: []byte(t.Key)})
}

// Arrive seats the players of a pending call in StageArrive, and answers that call. The channel gets one Reply, whose
// error is ErrBusy if a new seat has no lease, or a revoked one. Errors are ErrOver and ErrBusy. Any goroutine.
func (m *Match) Arrive(call uint32, players []journal.Join) (<-chan Reply, error) {
	reply := make(chan Reply, 1)
	return reply, m.put(item{kind: itemArrive, number: call, joins: players, reply: reply})
}

// offer decides about an offer, and journals the decision.
func (p *planner) offer(it *item) error {
	c, a := p.core, &p.core.arrivals
	x, err := ParseTransfer(it.data)
	if err != nil {
		return err
	}
	known := a.find(x.Target.Key)
	_, repeated := p.offers[x.Target.Key]
	switch {
	case repeated:
		return ErrBusy
	case known != nil:
		x.refusal = known.refusal
	case !x.Lasting && x.Oldest < a.forgotten:
		return ErrForgotten
	case x.Target.Serial < a.stale:
		return ErrStale
	case c.crowded(StageArrive) || a.count(func(r receipt) bool { return r.lasting && !r.settled }) >= maxUnsettled:
		return ErrBusy
	default:
		x.refusal = p.refuse(&x)
	}
	if p.offers == nil {
		p.offers = map[string]int{}
	}
	p.offers[x.Target.Key] = len(p.decided)
	loads := c.loadsSaves(&x)
	e := journal.Event{Kind: journal.EventOffer, Data: x.Append(nil)}
	if !loads {
		e.Number = 1 // the players join in this record
	}
	if p.event(e); x.refusal != "" {
		return calls.Error{Text: x.refusal, Kind: game.ErrCallRefused}
	}
	for _, who := range it.joins {
		if known == nil && loads {
			p.reserved = append(p.reserved, who.ID)
		} else if known == nil {
			p.seatOffline(who)
		}
	}
	return nil
}

// loadsSaves reports whether the players of an accepted transfer wait for Match.Arrive.
func (c *Core) loadsSaves(x *Transfer) bool {
	return c.def.Saves && c.head.HasStore() && slices.ContainsFunc(x.Players, func(t Traveler) bool { return !t.Bot })
}

// refuse returns why a new offer cannot be accepted, or "".
func (p *planner) refuse(x *Transfer) string {
	c, free := p.core, p.freeSeats()
	switch {
	case c.closing || p.stop != 0:
		return calls.RefusedOver
	case !x.AcceptedBy(&c.def):
		return calls.RefusedKind(c.def.Name, x.Kind)
	case c.def.Saves && c.def.LargeSaves && len(x.Players) > calls.MaxLargeParty:
		return calls.RefusedLargeParty
	}
	companions := 0
	for _, t := range x.Players {
		switch s := p.ids[t.ID]; {
		case s != nil && !s.who.Spectator, slices.Contains(p.reserved, t.ID):
		case slices.Contains(c.later.banned, t.ID) || slices.Contains(p.kicked, t.ID):
			return calls.RefusedRemoved(t.Number)
		case c.later.locked:
			return calls.RefusedLocked
		default:
			v := game.Visitor{Player: visitor(t.Join()), Transfer: x.Kind, From: x.From}
			if err := p.askDoor(v, companions); err != nil {
				return cmp.Or(err.Error(), calls.RefusedLocked)
			}
			if companions++; companions > free {
				return calls.RefusedFull
			}
		}
	}
	return ""
}

// freeSeats returns how many seats are neither taken nor reserved for an arrival, as planned. Those of fillers count
// as free.
func (p *planner) freeSeats() int {
	free := p.core.head.Seats - p.count(false) + p.fillers()
	for i, id := range p.reserved {
		if s := p.ids[id]; (s == nil || s.who.Spectator) && slices.Index(p.reserved, id) == i {
			free--
		}
	}
	return free
}

// seatOffline gives a seat to a player who has no connection yet, unless they have one.
func (p *planner) seatOffline(who journal.Join) {
	if s := p.ids[who.ID]; s != nil && !s.who.Spectator {
		return
	}
	p.kick(who.ID, []byte(TransferredText), false)
	p.join(nil, who)
	p.drop(p.ids[who.ID])
}

func (p *planner) arrive(it *item) error {
	pending := slices.ContainsFunc(p.core.progress.Calls, func(c Call) bool {
		return c.Number == it.number && !c.answered()
	})
	if !pending {
		return nil
	}
	for _, who := range it.joins {
		if s := p.ids[who.ID]; (s == nil || s.who.Spectator) && (!p.mayHold(who) || !who.Bot && who.Lease == 0) {
			return ErrBusy
		}
	}
	for _, who := range it.joins {
		p.seatOffline(who)
	}
	p.event(journal.Event{Kind: journal.EventAnswer, Number: it.number, Data: []byte{byte(callReplied)}})
	return nil
}

// noteOffer applies a journal.EventOffer.
func (c *Core) noteOffer(e *journal.Event) error {
	x, err := ParseTransfer(e.Data)
	if err != nil {
		return fmt.Errorf("tick %d: %w", c.tick, err)
	}
	a := &c.arrivals
	c.mustSync, c.outboxChanged = true, true
	if known := a.find(x.Target.Key); known != nil {
		a.outdate(known, x.Target.Serial)
		return nil
	}
	a.receipts = append(a.receipts, receipt{x.Target.Key, x.refusal, a.serial + 1, x.Lasting, false})
	if a.outdate(&a.receipts[len(a.receipts)-1], x.Target.Serial); x.refusal != "" {
		return nil
	}
	x.Stage = StageArrive
	if c.addCall(c.transferCall(&x)); e.Number == 1 {
		c.progress.Calls[len(c.progress.Calls)-1].status = callReplied
	}
	for _, p := range x.Players {
		a.inbound = slices.DeleteFunc(a.inbound, func(in inbound) bool { return in.ID == p.ID })
		a.inbound = append(a.inbound, inbound{p, game.Origin{Match: x.From.Match, Game: x.From.Game}, c.tick})
	}
	return nil
}

// noteSettled applies a journal.EventSettle.
func (c *Core) noteSettled(e *journal.Event) {
	if r := c.arrivals.find(string(e.Data)); r != nil {
		r.settled, c.outboxChanged = true, true
		c.arrivals.outdate(r, e.Number)
	}
}

// arriving returns the ids of the players for whom seats are reserved.
func (c *Core) arriving() (ids []string) {
	for i := range c.progress.Calls {
		if call := &c.progress.Calls[i]; stage(&call.Call) == StageArrive && !call.answered() {
			x, _ := ParseTransfer(call.Request)
			for _, p := range x.Players {
				ids = append(ids, p.ID)
			}
		}
	}
	return ids
}

func (c *Core) findID(id string) *player {
	if i := slices.IndexFunc(c.players, func(p *player) bool { return p.who.ID == id }); i >= 0 {
		return c.players[i]
	}
	return nil
}

// tidyArrivals follows the events of a tick.
func (c *Core) tidyArrivals(rec *journal.Record) {
	a := &c.arrivals
	if c.outboxChanged {
		a.trim()
	}
	if len(a.inbound) == 0 || len(rec.Events) == 0 && c.tick%uint32(c.head.Hz) != 0 {
		return
	}
	arriving := c.arriving()
	a.inbound = slices.DeleteFunc(a.inbound, func(in inbound) bool {
		p := c.findID(in.ID)
		return !slices.Contains(arriving, in.ID) &&
			(p == nil || p.online && in.tick < c.tick || c.tick-in.tick >= ticks(inboundFor, c.head.Hz))
	})
}

func (c *Core) arrival(x *Transfer) game.Arrival {
	a := game.Arrival{Kind: x.Kind, From: x.From, Data: x.Data}
	for _, t := range x.Players {
		if p := c.findID(t.ID); p != nil {
			a.Players = append(a.Players, p.number)
		}
	}
	return a
}

// showArrivals fills in the fields of an Info that are about transfers to the match.
func (c *Core) showArrivals(i *Info) {
	i.Serial = c.arrivals.serial
	for _, in := range c.arrivals.inbound {
		i.Inbound = append(i.Inbound, Inbound{in.Traveler, in.from, c.findID(in.ID) != nil})
	}
	for x := range c.transfers(StageArrive) {
		if r := c.arrivals.find(x.Target.Key); r != nil && !r.settled {
			i.Unsettled = append(i.Unsettled, r.key)
		}
	}
}

func (a *arrivals) append(b []byte) []byte {
	le := binary.LittleEndian
	b = le.AppendUint32(le.AppendUint32(le.AppendUint32(b, a.serial), a.stale), a.forgotten)
	b = le.AppendUint32(b, uint32(len(a.receipts)))
	for _, r := range a.receipts {
		b = append(le.AppendUint32(appendText(appendText(b, r.key), r.refusal), r.serial), flags(r.lasting, r.settled))
	}
	b = le.AppendUint32(b, uint32(len(a.inbound)))
	for _, in := range a.inbound {
		b = le.AppendUint32(appendText(appendText(in.append(b), in.from.Match), in.from.Game), in.tick)
	}
	return b
}

func (r *reader) arrivals() arrivals {
	a := arrivals{serial: r.u32(), stale: r.u32(), forgotten: r.u32()}
	for n := r.count(13); n > 0; n-- {
		key, refusal, serial, f := string(r.bytes()), string(r.bytes()), r.u32(), r.u8()
		a.receipts = append(a.receipts, receipt{key, refusal, serial, f&1 != 0, f&2 != 0})
	}
	for n := r.count(12); n > 0; n-- {
		who, from := r.traveler(), game.Origin{Match: string(r.bytes()), Game: string(r.bytes())}
		a.inbound = append(a.inbound, inbound{who, from, r.u32()})
	}
	return a
}

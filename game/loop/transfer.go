package loop

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/calls"
	"github.com/overtime-server/overtime/game/journal"
)

// A transfer is a sequence of calls to the node itself, one for each Stage. So it is stored, repeated after a failover
// and held back until its tick is synced like any other call. This file is the sender; arrival.go is the receiver.

// TransferService is the Service of those calls. No game can declare it.
const TransferService = "overtime.transfer"

// Stage says what a call to TransferService asks of the node.
type Stage uint8

// The values are stored.
const (
	// StageFind: find or create the receiver. The reply is Target.Reply. Nothing has been offered yet.
	StageFind Stage = iota + 1
	// StageOffer: give the receiver Match.Offer until it answers. The reply is empty if it accepts, and Target.Reply
	// with a new serial if the offer was stale.
	StageOffer
	// StageSettle: give the receiver Match.Settle. The reply is ignored.
	StageSettle
	// StageArrive is a call of the receiver: load the players' saves, and call Match.Arrive.
	StageArrive

	stageDone // the game has yet to get the outcome
)

// settleTimeout bounds StageSettle, unless the sender may last: a receiver never drops the unsettled receipts of those.
const settleTimeout = 10 * time.Minute

// Target is the receiver of a transfer.
type Target struct {
	Match, Game string
	Key         string // random; the receiver recognizes a repeated offer by it
	Serial      uint32 // Info.Serial of the receiver at some time before the offer
}

// Reply returns the reply of a call that leads to an offer.
func (t Target) Reply() []byte {
	return binary.LittleEndian.AppendUint32(appendText(appendText(appendText(nil, t.Match), t.Game), t.Key), t.Serial)
}

func (r *reader) target() Target {
	return Target{string(r.bytes()), string(r.bytes()), string(r.bytes()), r.u32()}
}

// Traveler is a player in a transfer.
type Traveler struct {
	Number           uint32 // in the sending match
	ID, Name, Claims string
	Bot              bool
}

// Join returns the traveler as a match seats them, without a save.
func (t Traveler) Join() journal.Join {
	return journal.Join{ID: t.ID, Name: t.Name, Claims: t.Claims, Bot: t.Bot}
}

func (t Traveler) append(b []byte) []byte {
	b = appendText(appendText(appendText(binary.LittleEndian.AppendUint32(b, t.Number), t.ID), t.Name), t.Claims)
	return append(b, flags(t.Bot))
}

func (r *reader) traveler() Traveler {
	return Traveler{r.u32(), string(r.bytes()), string(r.bytes()), string(r.bytes()), r.u8()&1 != 0}
}

// Transfer is the request of a call to TransferService.
type Transfer struct {
	Stage   Stage
	Kind    string
	To      game.Destination
	Players []Traveler
	Data    []byte
	Target  Target // from StageOffer on
	Oldest  uint32 // Target.Serial of the first offer

	// The node sets these for Match.Offer.
	From    game.Origin
	Lasting bool // the sender survives every fault, so it will settle the transfer

	refusal string // in a journal.EventOffer
}

// AcceptedBy reports whether a game takes transfers like this one.
func (x *Transfer) AcceptedBy(def *game.Def) bool {
	return calls.Accepts(def, x.Kind, x.Data, len(x.Players))
}

// Append appends the form in which a transfer is stored and sent.
func (x *Transfer) Append(b []byte) []byte {
	le := binary.LittleEndian
	b = append(b, byte(x.Stage), flags(x.Lasting, x.To.Existing))
	for _, s := range [...]string{x.Kind, x.To.Game, x.To.Name, x.From.Match, x.From.Game, x.From.Name, x.refusal} {
		b = appendText(b, s)
	}
	b = le.AppendUint32(append(appendBytes(appendBytes(b, x.To.Settings), x.Data), x.Target.Reply()...), x.Oldest)
	b = le.AppendUint32(b, uint32(len(x.Players)))
	for _, p := range x.Players {
		b = p.append(b)
	}
	return b
}

// ParseTransfer reads what Append has written. The result shares memory with b.
func ParseTransfer(b []byte) (x Transfer, err error) {
	r := reader{b: b}
	stage, f := Stage(r.u8()), r.u8()
	x.Stage, x.Lasting, x.To.Existing = stage, f&1 != 0, f&2 != 0
	for _, s := range [...]*string{
		&x.Kind, &x.To.Game, &x.To.Name, &x.From.Match, &x.From.Game, &x.From.Name, &x.refusal,
	} {
		*s = string(r.bytes())
	}
	x.To.Settings, x.Data, x.Target, x.Oldest = r.bytes(), r.bytes(), r.target(), r.u32()
	for n := r.count(17); n > 0; n-- {
		x.Players = append(x.Players, r.traveler())
	}
	if r.bad || len(r.b) > 0 || x.Stage < StageFind || x.Stage > stageDone {
		return Transfer{}, errors.New("malformed transfer")
	}
	return x, nil
}

// stage returns 0 for a call to a service of the game.
func stage(c *game.Call) Stage {
	if c.Service != TransferService || len(c.Request) == 0 {
		return 0
	}
	return Stage(c.Request[0])
}

// transfers yields the pending transfers that are in one of some stages.
func (c *Core) transfers(stages ...Stage) func(yield func(Transfer) bool) {
	return func(yield func(Transfer) bool) {
		for i := range c.progress.Calls {
			if call := &c.progress.Calls[i].Call; slices.Contains(stages, stage(call)) {
				if x, err := ParseTransfer(call.Request); err == nil && !yield(x) {
					return
				}
			}
		}
	}
}

// awaitsTransfers reports whether data is on its way to or from the game, which includes grants and points.
func (c *Core) awaitsTransfers() bool {
	return slices.ContainsFunc(c.progress.Calls, func(call Call) bool {
		s := stage(&call.Call)
		return s != 0 && s != StageSettle || calls.BuiltIn(&call.Call)
	})
}

// moving returns the numbers of the players who are in a transfer to another match.
func (c *Core) moving() (numbers []uint32) {
	for x := range c.transfers(StageFind, StageOffer) {
		for _, p := range x.Players {
			numbers = append(numbers, p.Number)
		}
	}
	return numbers
}

// Transfer implements game.Transferer.
func (h host) Transfer(asked game.Transfer) error {
	c := h.c
	if err := c.admitTransfer(&asked); err != nil {
		c.remark("transfer refused", "%s: %v", asked.Kind, err)
		return fmt.Errorf("%w: %w", game.ErrCallRefused, err)
	}
	x := Transfer{Stage: StageFind, Kind: asked.Kind, To: asked.To, Data: asked.Data}
	for _, number := range asked.Players {
		who := &c.find(number).who
		x.Players = append(x.Players, Traveler{number, who.ID, who.Name, who.Claims, who.Bot})
	}
	c.addCall(c.transferCall(&x))
	return nil
}

func (c *Core) admitTransfer(x *game.Transfer) error {
	switch {
	case !c.head.Outbox:
		return errNoOutbox
	case c.closing:
		return errors.New(calls.RefusedOver)
	case c.crowded(StageFind, StageOffer, StageSettle):
		return calls.TooManyTransfers()
	}
	var moving []uint32
	if len(x.Players) > 0 {
		moving = c.moving()
	}
	return calls.AdmitTransfer(x, func(number uint32) (game.Player, bool) {
		if p := c.find(number); p != nil {
			return p.seat(), slices.Contains(moving, number)
		}
		return game.Player{}, false
	})
}

// crowded reports whether the transfers in some stages have reached their limits.
func (c *Core) crowded(stages ...Stage) bool {
	count, bytes := 0, 0
	for i := range c.progress.Calls {
		if call := &c.progress.Calls[i].Call; slices.Contains(stages, stage(call)) {
			count, bytes = count+1, bytes+len(call.Request)
		}
	}
	return count >= game.MaxPendingCalls || bytes >= calls.MaxTransferBytes
}

func (c *Core) transferCall(x *Transfer) game.Call {
	call := game.Call{Service: TransferService, Request: x.Append(nil), ReadOnly: x.Stage == StageFind}
	if x.Stage == StageSettle && !c.CanSleep() && !c.head.World {
		call.Timeout = ticks(settleTimeout, c.head.Hz)
	}
	return call
}

// advanceTransfers takes the transfers whose calls were answered in this tick to their next stage.
func (c *Core) advanceTransfers() {
	for pending := &c.progress.Calls; c.outboxChanged; {
		i := slices.IndexFunc(*pending, func(call Call) bool {
			s := stage(&call.Call)
			return call.answered() && s >= StageFind && s <= StageSettle
		})
		if i < 0 {
			return
		}
		call := (*pending)[i]
		*pending = slices.Delete(*pending, i, i+1)
		if x, err := ParseTransfer(call.Request); err == nil && x.Stage != StageSettle {
			c.advanceTransfer(call, x)
		}
	}
}

func (c *Core) advanceTransfer(call Call, x Transfer) {
	offered := x.Stage == StageOffer
	if call.status == callReplied && len(call.reply) > 0 {
		r := reader{b: call.reply}
		if x.Stage, x.Target = StageOffer, r.target(); !offered {
			x.Oldest = x.Target.Serial
		}
		c.addCall(c.transferCall(&x))
		return
	}
	for _, p := range x.Players {
		if call.status == callReplied && c.find(p.Number) != nil {
			c.leave(p.Number, Removal{Player: p.Number, Why: TransferredText, To: Onward{x.Target.Match,
				x.Target.Game}})
		}
	}
	x.Stage = stageDone
	call.Request = x.Append(nil)
	c.progress.Calls = append(c.progress.Calls, call)
	if offered && call.status != callUnknown {
		c.addCall(c.transferCall(&Transfer{Stage: StageSettle, Target: x.Target}))
	}
}

// TransferredText is what a client shows that does not follow a transfer by itself.
const TransferredText = "you have moved to another match: enter again to continue there"

// Onward is the match to which a player has been transferred.
type Onward struct{ Match, Game string }

// handOverTransfers moves the answers that belong to transfers into their own fields of the tick.
func (c *Core) handOverTransfers() {
	t := &c.t
	t.Answers = slices.DeleteFunc(t.Answers, func(a game.Answer) bool {
		if stage(&a.Call) == 0 {
			return false
		}
		switch x, _ := ParseTransfer(a.Request); {
		case x.Stage == StageArrive && a.Err == nil:
			t.Arrivals = append(t.Arrivals, c.arrival(&x))
		case x.Stage == StageArrive:
			c.remark("arrival dropped", "the game could not handle transfer %s from match %s", x.Kind, x.From.Match)
		default:
			r := game.TransferResult{Transfer: game.Transfer{Kind: x.Kind, To: x.To, Data: x.Data}, Err: a.Err}
			for _, p := range x.Players {
				r.Players = append(r.Players, p.Number)
			}
			t.Transferred = append(t.Transferred, r)
		}
		return true
	})
}

// deferEnd keeps a match that the game has just ended alive until its transfers have their outcomes.
func (c *Core) deferEnd() {
	if c.stopped && c.awaitsTransfers() {
		c.stopped, c.closing, c.until = false, true, 0
	}
}

// drainTransfers takes the place of advance in a match whose end is deferred.
func (c *Core) drainTransfers() {
	stopped := c.stopped // by an operator
	if slices.ContainsFunc(c.progress.Calls, func(call Call) bool { return call.answered() }) {
		c.evs = slices.DeleteFunc(c.evs, fromOutside)
		c.step()
	}
	c.stopped = stopped || !c.awaitsTransfers()
}

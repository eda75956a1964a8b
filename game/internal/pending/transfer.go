package pending

import (
	"encoding/binary"
	"errors"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/calls"
	"github.com/overtime-server/overtime/game/internal/codec"
	"github.com/overtime-server/overtime/game/journal"
)

// A transfer is a sequence of calls to the node itself, one for each Stage. So it is stored, repeated after a failover
// and held back until its tick is synced like any other call. departure.go is the sender, arrival.go the receiver.

// TransferService is the Service of those calls. No game can declare it.
const TransferService = "overtime.transfer"

// Stage says what a call to TransferService asks of the node.
type Stage uint8

// The values are stored.
const (
	// StageFind: find or create the receiver. The reply is Target.Reply. Nothing has been offered yet.
	StageFind Stage = iota + 1
	// StageOffer: give the receiver loop.Match.Offer until it answers. The reply is empty if it accepts, and
	// Target.Reply with a new serial if the offer was stale.
	StageOffer
	// StageSettle: give the receiver loop.Match.Settle. The reply is ignored.
	StageSettle
	// StageArrive is a call of the receiver: load the players' saves, and call loop.Match.Arrive.
	StageArrive

	stageDone // the game has yet to get the outcome
)

// Target is the receiver of a transfer.
type Target struct {
	Match, Game string
	Key         string // random; the receiver recognizes a repeated offer by it
	Serial      uint32 // loop.Info.Serial of the receiver at some time before the offer
}

// Reply returns the reply of a call that leads to an offer.
func (t Target) Reply() []byte {
	b := codec.AppendText(codec.AppendText(codec.AppendText(nil, t.Match), t.Game), t.Key)
	return binary.LittleEndian.AppendUint32(b, t.Serial)
}

func readTarget(r *codec.Reader) Target {
	return Target{r.Text(), r.Text(), r.Text(), r.Uint32()}
}

// Traveler is a player in a transfer.
type Traveler struct {
	Number           uint32 // in the sending match
	ID, Name, Claims string
	Bot              bool
	Renames          bool // see journal.Join
}

// Join returns the traveler as a match seats them, without a save.
func (t Traveler) Join() journal.Join {
	return journal.Join{ID: t.ID, Name: t.Name, Claims: t.Claims, Bot: t.Bot, Renames: t.Renames}
}

func (t Traveler) append(b []byte) []byte {
	b = binary.LittleEndian.AppendUint32(b, t.Number)
	b = codec.AppendText(codec.AppendText(codec.AppendText(b, t.ID), t.Name), t.Claims)
	return append(b, codec.Flags(t.Bot, t.Renames))
}

func readTraveler(r *codec.Reader) Traveler {
	t := Traveler{Number: r.Uint32(), ID: r.Text(), Name: r.Text(), Claims: r.Text()}
	r.Flags(&t.Bot, &t.Renames)
	return t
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

	// The node sets these for loop.Match.Offer.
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
	b = append(b, byte(x.Stage), codec.Flags(x.Lasting, x.To.Existing))
	for _, s := range [...]string{x.Kind, x.To.Game, x.To.Name, x.From.Match, x.From.Game, x.From.Name, x.refusal} {
		b = codec.AppendText(b, s)
	}
	b = codec.AppendBytes(codec.AppendBytes(b, x.To.Settings), x.Data)
	b = le.AppendUint32(append(b, x.Target.Reply()...), x.Oldest)
	b = le.AppendUint32(b, uint32(len(x.Players)))
	for _, p := range x.Players {
		b = p.append(b)
	}
	return b
}

// ParseTransfer reads what Append has written. The result shares memory with b.
func ParseTransfer(b []byte) (x Transfer, err error) {
	r := codec.NewReader(b)
	x.Stage = Stage(r.Byte())
	r.Flags(&x.Lasting, &x.To.Existing)
	for _, s := range [...]*string{
		&x.Kind, &x.To.Game, &x.To.Name, &x.From.Match, &x.From.Game, &x.From.Name, &x.refusal,
	} {
		*s = r.Text()
	}
	x.To.Settings, x.Data = r.Bytes(), r.Bytes()
	x.Target, x.Oldest = readTarget(&r), r.Uint32()
	for n := r.Count(17); n > 0; n-- {
		x.Players = append(x.Players, readTraveler(&r))
	}
	if r.Failed() || r.Len() > 0 || x.Stage < StageFind || x.Stage > stageDone {
		return Transfer{}, errors.New("malformed transfer")
	}
	return x, nil
}

func (x *Transfer) call() game.Call {
	return game.Call{Service: TransferService, Request: x.Append(nil), ReadOnly: x.Stage == StageFind}
}

// HasPeople reports whether a transfer has a player who is no bot.
func HasPeople(x *Transfer) bool {
	return slices.ContainsFunc(x.Players, func(t Traveler) bool { return !t.Bot })
}

// StageOf returns 0 for a call to a service of the game.
func StageOf(c *game.Call) Stage {
	if c.Service != TransferService || len(c.Request) == 0 {
		return 0
	}
	return Stage(c.Request[0])
}

package loop

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/saves"
	"github.com/overtime-server/overtime/game/journal"
)

// A grant reaches the game as an invocation. Package saves keeps its receipt.

// errNoSeat is the error of the Reply to a grant for a lease that no player has.
var errNoSeat = errors.New("no player has a seat with that lease")

// Grant offers the game a grant with an id for the player who has a lease. The channel gets one Reply, as for Invoke.
// Its error is nil if the player's save has the effect of the grant, now or already; that save is then pending. The
// same grant may be offered any number of times. Errors are ErrSize, ErrOver and ErrBusy. Any goroutine.
func (m *Match) Grant(lease, id uint64, g game.Grant) (<-chan Reply, error) {
	if data, _ := journal.SplitSave(string(g.Data)); len(data) > game.MaxGrantData {
		return nil, ErrSize
	}
	reply := make(chan Reply, 1)
	data := append(binary.LittleEndian.AppendUint64(nil, id), g.Call().Request...)
	seat := &Attach{Who: journal.Join{Lease: lease}}
	return reply, m.put(item{kind: itemGrant, attach: seat, data: data, reply: reply})
}

func (p *planner) grant(it *item) {
	lease := it.attach.Who.Lease
	i := slices.IndexFunc(p.seats, func(s *seatOf) bool { return s.who.Lease == lease && !s.yielded })
	if i < 0 || lease == 0 {
		it.reply <- Reply{Err: errNoSeat}
		return
	}
	data := binary.LittleEndian.AppendUint32([]byte(game.GrantService), p.seats[i].number)
	p.invoke(it, uint32(len(game.GrantService)), append(data, it.data...))
}

// answerGrant answers an invocation with a grant that the game must not get.
func answerGrant(in *game.Invocation, v saves.Verdict) {
	switch g, _, _ := in.Grant(); v {
	case saves.NoSeat:
		in.Err = errNoSeat
	case saves.Received:
		in.Reply = []byte{}
	case saves.Repeated:
		in.Err = ErrBusy
	case saves.UnknownKind:
		in.Err = fmt.Errorf("%w: it accepts no grant %s", ErrNotInvoked, g.Kind)
	}
}

//go:build !wasip1

package structs

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/overtime-server/overtime/game"
)

// refusedTransfer is the Service of a refusal whose Request is a game.Transfer as JSON. No service has such a name.
const refusedTransfer = "$transfer"

func (t *Tick) transfer(x game.Transfer, data any) {
	if !slices.Contains(t.server.transfers, x.Kind) {
		panic("structs: transfer " + x.Kind + " has no handler; add a structs.Outcome for it to Rules.Handlers")
	}
	var err error
	if x.Data, err = encodeStored(data); err != nil { // it could not be given back either
		panic("structs: the data of a transfer must be valid as JSON: " + err.Error())
	}
	if err = t.Tick.Transfer(x); err != nil {
		request, _ := json.Marshal(x) // plain data
		reason := strings.TrimPrefix(err.Error(), game.ErrCallRefused.Error()+": ")
		t.deferred.Refused = append(t.deferred.Refused, refusal{refusedTransfer, string(request), "", reason})
	}
}

func (m *match) transferRefused(r refusal) {
	result := game.TransferResult{Err: fmt.Errorf("%w: %w", game.ErrCallRefused, errors.New(r.Reason))}
	if decodeStored([]byte(r.Request), &result.Transfer) == nil {
		m.handleTransfer(onOutcome, result.Kind, result.Data, result)
	}
}

func (m *match) handleTransfer(r trigger, kind string, data []byte, event any) {
	if h := m.handler(r, kind); h != nil { // else Step may read it
		h.transfer(m.state, &m.tick, data, event)
	} else if !slices.Contains(m.rules.Def.Arrivals, kind) && !m.setAside(r, kind, event) {
		m.tick.Log("transfer dropped: this version of the game has no handler", "transfer", kind)
	}
}

// RandomArrival returns the data of a transfer that the game accepts, with random values, or nil. Package gametest
// sends these.
func (m *match) RandomArrival(kind string, r *game.Rand) []byte {
	if h := m.handler(onArrival, kind); h != nil {
		return m.randomJSON(h.argument, r)
	}
	return nil
}

//go:build !wasip1

package structs

import (
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"sync"

	"github.com/overtime-server/overtime/game"
)

// holdings are the contents of a JSON value as amounts, so that two saves can be subtracted. The elements of a list are
// added up, since taking one out moves the others.
type holdings map[holding]float64

type holding struct {
	field string // the path of a member that is in no list
	part  string // the path within it, if it is a list. For a string or a bool, which counts as 1, "=" and that follow.
}

func holdingsOf(tree any) holdings {
	h := holdings{}
	h.add(holding{}, tree)
	return h
}

func (h holdings) add(at holding, tree any) {
	switch v := tree.(type) {
	case nil:
	case float64:
		h[at] += v
	case []any:
		h[holding{at.field, at.part + "#"}] += float64(len(v))
		for _, element := range v {
			h.add(holding{at.field, at.part + "[]"}, element)
		}
	case map[string]any:
		if len(v) == 0 { // an element of a set
			h[holding{at.field, at.part + "{}"}]++
		}
		for name, member := range v {
			if at.part == "" {
				h.add(holding{field: at.field + memberSeparator + name}, member)
			} else {
				h.add(holding{at.field, at.part + memberSeparator + name}, member)
			}
		}
	default:
		h[holding{at.field, fmt.Sprint(at.part, "=", v)}]++
	}
}

const memberSeparator = "\x00"

// beyond returns what h has more of than other.
func (h holdings) beyond(other holdings) holdings {
	more := holdings{}
	for _, keys := range [...]holdings{h, other} {
		for k := range keys {
			if h[k] > other[k] {
				more[k] = h[k] - other[k]
			}
		}
	}
	return more
}

// A worth says what a grant is in terms of a save.
type worth struct {
	// gains are what the game's Receive handler adds to a save: the first time, and the second, when a stack exists.
	gains []holdings
	// value is the grant's own, if there are no gains.
	value holdings
	// size takes further trials, so it is found on demand.
	size func() grantSize
}

const rounding = 1 - 1e-5 // of a float32

// paidBy returns the part of a save's loss that receiving the grant would put back. It is empty if there is none.
func (w worth) paidBy(loss holdings) holdings {
	paid := holdings{}
	for _, gain := range w.gains {
		short := map[string]bool{} // fields; the handler may also count the grant, or log it
		for k, amount := range gain {
			short[k.field] = short[k.field] || loss[k] < amount*rounding
		}
		for k, amount := range gain {
			if !short[k.field] {
				paid[k] = amount
			}
		}
		if len(paid) > 0 {
			return paid
		}
	}
	for own, amount := range w.value { // the same amount under the same name
		for k, lost := range loss {
			if lost == amount && k.endsWith(own) {
				paid[k] = amount
			}
		}
	}
	return paid
}

// partlyPaidBy is paidBy for a loss of any amount. A list that is merely shorter has lost something else.
func (w worth) partlyPaidBy(loss holdings) holdings {
	paid := holdings{}
	for _, gain := range w.gains {
		for k, amount := range gain {
			if loss[k] > 0 && !k.isLength() {
				paid[k] = min(amount, loss[k])
			}
		}
	}
	return paid
}

// without returns what is left of a worth after a result of paidBy.
func (w worth) without(paid holdings) worth {
	if len(paid) == 0 {
		return w
	}
	rest := worth{value: maps.Clone(w.value)}
	fields := map[string]bool{}
	for k, lost := range paid {
		fields[k.field] = true
		maps.DeleteFunc(rest.value, func(own holding, amount float64) bool { return lost == amount && k.endsWith(own) })
	}
	for _, gain := range w.gains {
		gain = maps.Clone(gain)
		maps.DeleteFunc(gain, func(k holding, _ float64) bool { return fields[k.field] })
		if len(gain) > 0 {
			rest.gains = append(rest.gains, gain)
		}
	}
	return rest
}

func (k holding) isLength() bool {
	return strings.HasSuffix(k.part, "#") && !strings.Contains(k.part, "=")
}

func (k holding) endsWith(end holding) bool {
	return strings.HasSuffix(k.field+k.part, end.field+end.part)
}

// overlaps reports whether a save has lost any amount of something that the grant gives.
func (w worth) overlaps(loss holdings) bool {
	for _, gain := range w.gains {
		for k := range gain {
			if loss[k] > 0 {
				return true
			}
		}
	}
	return len(w.paidBy(loss)) > 0
}

// worthOf returns the worth of a grant. It does not change the state.
func (m *match) worthOf(g game.Grant) worth {
	key := g.Kind + " " + string(g.Data)
	w, known := m.saves.worths[key]
	if known {
		return w
	}
	if w.gains = m.tryReceive(g, 0); len(w.gains) == 0 {
		var tree any
		_ = json.Unmarshal(g.Data, &tree) // Tick.grant has encoded it
		w.value = holdingsOf(tree)
	}
	w.size = sync.OnceValue(func() grantSize { return m.sizeOf(g, w) })
	if m.saves.worths == nil {
		m.saves.worths = map[string]worth{}
	}
	m.saves.worths[key] = w
	return w
}

// tryReceive returns worth.gains for a new player in a scratch match. That does without Rules.Start, which may take
// many ticks' time. The trial is so many days from now, each of which counts as 65,536 ticks.
func (m *match) tryReceive(g game.Grant, days uint32) (gains []holdings) {
	h := m.handler(onGrant, g.Kind)
	if h == nil {
		return nil
	}
	defer func() { _ = recover() }() // then there are no further gains
	scratch, p, host := m.blankMatch(m.setup), game.Player{Number: 1, ID: g.To}, &trialHost{}
	makeMaps(reflect.ValueOf(scratch.typed))
	t := game.Tick{N: m.tick.N, Rand: game.NewRand(1), Players: []game.Player{p}, Clock: m.tick.Clock, Host: host}
	t.N, t.Clock.Tick = t.N+days<<16, t.Clock.Tick+days<<16
	t.Clock.Time += game.Time(days) * 24 * 3600 * game.Second
	scratch.newcomer(t, p)
	scratch.tick.Tick, scratch.seats, scratch.saves.joining = &t, []seat{{Number: p.Number}}, 0
	held := func() holdings {
		_ = scratch.writeLiveSave(p.Number) // else nothing is gained
		return holdingsOf(scratch.balance(host.save))
	}
	for before := held(); len(gains) < 2; {
		_, err := h.run(scratch.state, &scratch.tick, p.Number, g.Data)
		after := held()
		gain := after.beyond(before)
		if err != nil || len(gain) == 0 {
			break
		}
		gains, before = append(gains, gain), after
	}
	return gains
}

// trialHost is a scratchHost that keeps the save of its one player.
type trialHost struct {
	scratchHost
	save []byte
}

func (h *trialHost) Saved(uint32) []byte        { return slices.Clone(h.save) }
func (h *trialHost) Save(_ uint32, data []byte) { h.save = slices.Clone(data) }

//go:build !wasip1

package structs

import (
	"maps"
	"strings"

	"github.com/overtime-server/overtime/game"
)

// This file measures a grant, to judge a loss that is only a part of its worth; see sender.go.

// A grantSize is a worth without what the Receive handler only notes about the grant, such as its time.
type grantSize struct {
	largest float64  // of the amounts that each receipt adds, or else of the grant's own numbers
	parts   holdings // what a whole payment has
}

// yearAhead is a number of days after which any time differs, but not the weekday.
const yearAhead = 53 * 7

func (m *match) sizeOf(g game.Grant, w worth) grantSize {
	if len(w.gains) == 0 {
		parts := maps.Clone(w.value)
		maps.DeleteFunc(parts, func(k holding, amount float64) bool { return amount <= 0 || k.isBlank() })
		return grantSize{parts.largest(), parts}
	}
	parts := maps.Clone(w.gains[0])
	if later := m.tryReceive(g, yearAhead); len(later) > 0 { // a time is no amount, even in a log
		maps.DeleteFunc(parts, func(k holding, amount float64) bool { return later[0][k] != amount })
	}
	each := holdings{} // nor is what only the first receipt adds, as the id of a new stack
	for k, amount := range parts {
		each[k] = min(amount, w.gains[len(w.gains)-1][k])
	}
	g.Data = []byte("null")
	if empty := m.tryReceive(g, 0); len(empty) > 0 && len(parts.beyond(empty[0])) > 0 { // a counter is no part
		parts = parts.beyond(empty[0])
	}
	return grantSize{each.largest(), parts}
}

// isBlank reports whether a holding is an empty string or false.
func (k holding) isBlank() bool {
	_, value, found := strings.Cut(k.part, "=")
	return found && (value == "" || value == "false")
}

// largest returns the largest amount. The length of a list is none.
func (h holdings) largest() (most float64) {
	for k, amount := range h {
		if !k.isLength() {
			most = max(most, amount)
		}
	}
	return most
}

// substantiallyPaidBy is paidBy, unless the fields that are lost are too small a part of the grant.
func (w worth) substantiallyPaidBy(loss holdings) holdings {
	for _, gain := range w.gains {
		if paid := (worth{gains: []holdings{gain}}).paidBy(loss); w.isSubstantial(paid) {
			return paid
		}
	}
	if paid := (worth{value: w.value}).paidBy(loss); w.isSubstantial(paid) {
		return paid
	}
	return nil
}

// substantiallyPartlyPaidBy is partlyPaidBy, unless the loss is too small a part of the grant.
func (w worth) substantiallyPartlyPaidBy(loss holdings) holdings {
	if paid := w.partlyPaidBy(loss); w.isSubstantial(paid) {
		return paid
	}
	return nil
}

// isSubstantial reports whether a payment is at least a third of the grant's largest amount.
func (w worth) isSubstantial(paid holdings) bool {
	return len(paid) > 0 && 3*paid.largest() >= w.size().largest*rounding
}

// exceeds reports whether the grant has a part that a result of paidBy leaves out.
func (w worth) exceeds(paid holdings) bool {
	rest := maps.Clone(w.size().parts)
	for k := range paid {
		maps.DeleteFunc(rest, func(part holding, _ float64) bool {
			return part.field == k.field || len(w.gains) == 0 && k.endsWith(part)
		})
	}
	return len(rest) > 0
}

package storage

import (
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
)

// Both stores write a turn-based match for each tick in which somebody has acted.
func TestADeliveryIsNoMove(t *testing.T) {
	delivery, command := journal.Event{Kind: journal.EventDelivery}, journal.Event{Kind: game.EventCommand}
	if Acted(&journal.Record{Events: []journal.Event{delivery, delivery}}) {
		t.Error("deliveries count as a move")
	}
	if !Acted(&journal.Record{Events: []journal.Event{delivery, command}}) {
		t.Error("a command beside a delivery does not count as a move")
	}
}

func TestAThrottleIsNoMove(t *testing.T) {
	if Acted(&journal.Record{Events: []journal.Event{{Kind: journal.EventThrottle, Player: 1}}}) {
		t.Error("a throttle counts as a move")
	}
}

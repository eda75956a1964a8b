package relay

import (
	"testing"
	"time"
)

func TestLargeWriteArrivesPacketByPacket(t *testing.T) {
	q := queue{line: NewLine(Profile{Rate: 4 * packetSize}, 1, false)}
	if q.push(0, nil) {
		t.Error("an empty write is under way")
	}
	q.push(0, make([]byte, 3*packetSize))
	buf := make([]byte, 3*packetSize)
	for i := range 3 {
		due := time.Duration(i+1) * time.Second / 4
		if early, n := q.take(due-1, buf), q.take(due, buf); early != 0 || n != packetSize {
			t.Errorf("packet %d: %d bytes came before %v, and %d then", i, early, due, n)
		}
	}
}

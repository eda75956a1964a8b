package bots

import (
	"log/slog"
	"strconv"
	"testing"
)

func TestMapsOfFinishedMatchesAreForgotten(t *testing.T) {
	m := &maps{nodes: &nodes{}, log: slog.New(slog.DiscardHandler), have: map[string][]byte{}}
	for i := range 3 * maxMaps {
		m.get(strconv.Itoa(i))
	}
	if n := len(m.have); n == 0 || n > maxMaps {
		t.Errorf("%d maps are kept", n)
	}
}

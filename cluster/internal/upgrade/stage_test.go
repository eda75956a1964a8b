package upgrade

import "testing"

func TestNothingIsConfirmedWithoutARequest(t *testing.T) {
	for s := range Confirmed + 1 {
		for schema := range newestSchema + 1 {
			for _, f := range []facts{{}, {surveyed: true}, {oldPeer: true}, {surveyed: true, oldPeer: true}} {
				f.schema = schema
				if next, migrate := s.next(f); migrate || next == Confirmed && s != Confirmed {
					t.Errorf("stage %d with %+v: stage %d, migrate %t", s, f, next, migrate)
				}
			}
		}
	}
}

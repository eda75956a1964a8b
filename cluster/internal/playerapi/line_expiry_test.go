package playerapi

import (
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/lobby"
)

func TestALineTokenChangesEveryTenMinutes(t *testing.T) {
	since, seen := time.Unix(1_800_000_000, 999_000_000), map[int64]bool{}
	for waited := time.Duration(0); waited < time.Hour; waited += 500 * time.Millisecond {
		now := since.Add(waited)
		expiry := lineExpiry(since, now).Truncate(time.Second)
		if seen[expiry.Unix()] = true; expiry.Sub(now) < lobby.PlaceLife {
			t.Fatalf("after %v, the token is valid for %v", waited, expiry.Sub(now))
		}
	}
	if len(seen) != 6 {
		t.Errorf("%d tokens in an hour", len(seen))
	}
}

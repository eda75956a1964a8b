package signin

import (
	"testing"
	"time"
)

func TestThrottle(t *testing.T) {
	var th throttle
	start := time.Unix(1e9, 0)
	allowed := func(after time.Duration) (n int) {
		for n < 1000 && th.allow(start.Add(after)) {
			n++
		}
		return n
	}
	got := [4]int{allowed(0), allowed(time.Second)}
	th.pause(start.Add(time.Minute))
	got[2], got[3] = allowed(59*time.Second), allowed(time.Hour)
	if want := [4]int{30, 15, 0, 30}; got != want {
		t.Errorf("allowed %v, want %v", got, want)
	}
}

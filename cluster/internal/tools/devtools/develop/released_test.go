package develop

import (
	"testing"
	"time"
)

// A Clock of commit b0b1f30e wrote the file after a jump by two days.
func TestReleasedClock(t *testing.T) {
	if lead := <-openClock("testdata/b0b1f30e").Leads(); lead != 48*time.Hour {
		t.Errorf("the clock is %v ahead", lead)
	}
}

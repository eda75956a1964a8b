package relay

import (
	"fmt"
	"sort"
	"strings"
	"time"
)

// Profile is a set of network conditions. The zero value is a perfect network.
type Profile struct {
	Name string
	// RTT is the mean time there and back; Jitter how much it varies to either side, uniformly. Each direction has half.
	RTT, Jitter time.Duration
	// Rate is the bytes per second of each direction; 0 means no limit.
	Rate int
	// StallEvery is the mean time between stalls (exponentially distributed), in which nothing arrives for StallFor;
	// 0 means none. Both directions of a connection stall together.
	StallEvery, StallFor time.Duration
	// Loss is the share of packets that are lost in each direction, from 0 to below 1. TCP repeats a lost packet after a
	// round trip and 60 ms, and again after two round trips and 200 ms; all that follows it waits.
	Loss float64
	// CutEvery is the mean life of a connection (uniform from 0 to twice that); what is in flight is lost. 0 means that
	// it is never cut. Every second cut, by chance, is a reset (RST) instead of an orderly end (FIN).
	CutEvery time.Duration
}

const stall = 200 * time.Millisecond

var profiles = map[string]Profile{
	"lan":   {Name: "lan", RTT: time.Millisecond},
	"wifi":  {Name: "wifi", RTT: 20 * time.Millisecond, Jitter: 8 * time.Millisecond, Rate: 20e6 / 8, StallEvery: time.Minute, StallFor: stall},
	"4g":    {Name: "4g", RTT: 60 * time.Millisecond, Jitter: 25 * time.Millisecond, Rate: 5e6 / 8, StallEvery: time.Minute / 4, StallFor: stall},
	"lossy": {Name: "lossy", RTT: 100 * time.Millisecond, Jitter: 4 * time.Millisecond, Loss: 0.02},
	"bad": {Name: "bad", RTT: 150 * time.Millisecond, Jitter: 60 * time.Millisecond, Rate: 500e3 / 8, StallEvery: time.Minute / 20, StallFor: stall,
		CutEvery: 30 * time.Second},
}

// Lookup returns a named profile: lan, wifi, 4g, lossy or bad.
func Lookup(name string) (Profile, error) {
	p, ok := profiles[name]
	if !ok {
		return Profile{}, fmt.Errorf("unknown network profile %q; want one of %s", name, strings.Join(names(), ", "))
	}
	return p, nil
}

// names returns the names of the profiles, sorted.
func names() []string {
	var s []string
	for n := range profiles {
		s = append(s, n)
	}
	sort.Strings(s)
	return s
}

//go:build !unix && !windows

package bots

import "time"

// cpuTime is unknown on this system.
func cpuTime() time.Duration { return 0 }

var exhausted []error

//go:build !linux

package hugepages

import "context"

// Run does nothing on this system.
func Run(context.Context) {}

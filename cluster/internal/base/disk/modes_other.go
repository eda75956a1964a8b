//go:build !linux

package disk

import "runtime"

// HasModes says whether the mode of a file says who may use it.
func HasModes(string) bool { return runtime.GOOS != "windows" }

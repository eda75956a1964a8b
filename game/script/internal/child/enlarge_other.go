//go:build !linux && !windows

package child

import "os"

func enlarge(*os.File) {}

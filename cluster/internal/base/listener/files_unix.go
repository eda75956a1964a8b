//go:build unix

package listener

import "syscall"

// OpenFiles is how many files this process may have open; 0 if that is not known.
func OpenFiles() uint64 {
	var r syscall.Rlimit
	if syscall.Getrlimit(syscall.RLIMIT_NOFILE, &r) != nil {
		return 0
	}
	return uint64(r.Cur)
}

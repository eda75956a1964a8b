//go:build !unix

package listener

// OpenFiles is how many files this process may have open. It is not known here.
func OpenFiles() uint64 { return 0 }

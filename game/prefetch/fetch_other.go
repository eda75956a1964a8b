//go:build !((amd64 || arm64) && gc && !purego)

package prefetch

const supported = false

func fetch([]span) {}

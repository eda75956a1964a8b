//go:build (amd64 || arm64) && gc && !purego

package prefetch

const supported = true

// fetch prefetches every line of the spans.
//
//go:noescape
func fetch(spans []span)

// Package unity embeds the Unity package with its sample, which "overtime client" installs.
package unity

import "embed"

// Files has them by their paths in this folder.
//
//go:embed all:Runtime Runtime.meta all:Samples~ package.json package.json.meta
var Files embed.FS

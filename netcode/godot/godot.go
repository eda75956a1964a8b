// Package godot embeds the Godot addon, its sample and their project, which "overtime client" installs.
package godot

import "embed"

// Files has them by their paths in this folder.
//
//go:embed all:addons/overtime all:sample project.godot
var Files embed.FS

//go:build overtimedev

package server

// devBuild is true in programs that overtime dev builds.
const devBuild = true

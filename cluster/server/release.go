//go:build !overtimedev

package server

const devBuild = false

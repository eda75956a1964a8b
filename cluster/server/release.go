//go:build !overtimedev

package server

import "os"

const devBuild = false

func (p *Program) arguments(chan<- os.Signal) []string { return os.Args[1:] }

func (c *Call) noteLogLevel() {}

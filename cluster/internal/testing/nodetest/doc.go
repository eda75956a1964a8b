// Package nodetest runs whole nodes on loopback in real time, and gives tests access to their parts. Tests that need no
// real sockets run under package simtest. Functions that take a test must be called from its goroutine.
package nodetest

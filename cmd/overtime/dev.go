package main

import (
	"bufio"
	"fmt"
	"net"
	"os"

	"github.com/overtime-server/overtime/cluster/server"
	"github.com/overtime-server/overtime/cmd/overtime/internal/develop"
)

// dev lets the rules of a game change while it is played.
func dev(c *server.Call) error {
	f := c.Flags
	listen := f.String("listen", "127.0.0.1:8080", "`ADDRESS` of the game's page")
	phones := f.Bool("phones", false, "let phones in the same network play too, and print the address and a QR code for them")
	dir := "."
	args, err := c.Parse(0, 1)
	if err != nil {
		return err
	}
	if len(args) > 0 {
		dir = args[0]
	}
	if _, port, err := net.SplitHostPort(*listen); *phones {
		if err != nil {
			return fmt.Errorf("--listen %s: %w", *listen, err)
		}
		*listen = ":" + port
	}
	lines := make(chan struct{})
	go func() { // ends with standard input
		for s := bufio.NewScanner(os.Stdin); s.Scan(); {
			select {
			case lines <- struct{}{}:
			case <-c.Context.Done():
				return
			}
		}
	}()
	return develop.Run(c.Context, develop.Config{Dir: dir, Listen: *listen, Lines: lines, Log: c.Stderr, Now: c.Force})
}

package main

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"net"
	"net/url"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/overtime-server/overtime/bots/relay"
	"github.com/overtime-server/overtime/cluster/server"
	"github.com/overtime-server/overtime/cmd/overtime/internal/develop"
	"github.com/overtime-server/overtime/cmd/overtime/internal/project"
)

// dev lets the rules of a game change while it is played.
func dev(c *server.Call) error {
	f := c.Flags
	listen := f.String("listen", "127.0.0.1:8080", "`ADDRESS` to serve the game at")
	phones := f.Bool("phones", false, "accept players from the local network, and print its address and a QR code")
	hosts := f.String("allow-hosts", "", "comma-separated additional host `NAMES` to accept, such as that of a tunnel")
	behind := f.String("behind", "",
		"`URL` of a development server that proxies to this command, which then ends when standard input closes")
	admin := f.String("admin", "",
		"`ADDRESS` of the admin API and console; by default the program's, or 127.0.0.1:8081")
	latency := f.Duration("latency", 0, "round-trip `TIME` to simulate for every client, such as 100ms")
	loss := f.Float64("loss", 0, "`PERCENT` of every client's packets to treat as lost and sent again")
	level := f.Lookup("log-level")
	level.Usage += "; unless it is given, the node's routine events are left out"
	var programArgs []string
	if i := slices.Index(c.Args, "--"); i >= 0 {
		c.Args, programArgs = c.Args[:i], c.Args[i+1:]
	}
	args, err := c.Parse(0, 1)
	if err != nil {
		return err
	}
	if _, err := c.Logger(); err != nil {
		return err
	}
	if *latency < 0 || *latency > 2*time.Second || !(*loss >= 0 && *loss <= 50) {
		return errors.New("--latency must be from 0 to 2s, and --loss from 0 to 50")
	}
	var logLevel string
	f.Visit(func(given *flag.Flag) {
		if given == level {
			logLevel = strings.TrimSuffix(strings.ToLower(level.Value.String()), "ing") // "warning" is "warn"
		}
	})
	var front *url.URL
	if *behind != "" {
		front, err = url.Parse(*behind)
		if err != nil || front.Scheme != "http" && front.Scheme != "https" || front.Port() == "" {
			return fmt.Errorf("--behind %s: want a URL with a port, such as http://localhost:5173", *behind)
		}
	}
	p, err := project.Find(c.Context, cmp.Or(strings.Join(args, ""), "."), c.Env)
	if err != nil {
		return err
	}
	if _, port, err := net.SplitHostPort(*listen); *phones && front == nil {
		if err != nil {
			return fmt.Errorf("--listen %s: %w", *listen, err)
		}
		*listen = ":" + port
	}
	ctx, end := context.WithCancel(c.Context)
	defer end()
	lines := make(chan string)
	go func() { // ends with standard input
		if front != nil {
			defer end()
		}
		for s := bufio.NewScanner(os.Stdin); s.Scan(); {
			select {
			case lines <- s.Text():
			case <-ctx.Done():
				return
			}
		}
	}()
	return develop.Run(ctx, develop.Config{
		Project: p, Args: programArgs, Listen: *listen, Hosts: strings.Fields(strings.ReplaceAll(*hosts, ",", " ")),
		Admin: *admin, LogLevel: logLevel, Lines: lines, Log: c.Stderr, Now: c.Force, Behind: front, Phones: *phones,
		Network: relay.Profile{RTT: *latency, Loss: *loss / 100}, Predictor: *newPredictor(c),
	})
}

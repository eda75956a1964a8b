//go:build current

package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/netcode/client"
)

func init() { players["join"] = playJoins }

const (
	joins       = 9
	joinPause   = 100 * time.Millisecond
	joinTimeout = 10 * time.Second
)

// arrival is a handler that reports the bytes received up to the first state frame.
type arrival struct {
	client.Nop
	bytes chan uint64
}

func (a arrival) Frame(c *client.Client, _ uint32) {
	select {
	case a.bytes <- c.Stats().BytesIn:
	default:
	}
}

// playJoins has players join a running match one after the other, while its first player measures the gaps.
func playJoins(l load, ready func(), _ <-chan struct{}) (figures, error) {
	l.Players = 1 + joins
	url, tokens, err := createMatch(l)
	for began := time.Now(); err != nil && time.Since(began) < joinTimeout; url, tokens, err = createMatch(l) {
		time.Sleep(5 * joinPause) // a node that the bots have overloaded refuses matches for a while
	}
	if err != nil {
		return nil, err
	}
	var longest atomic.Int64
	var times, sizes []float64
	var watcher *client.Client
	for _, token := range tokens {
		cfg := client.Config{URL: url, Token: token}
		if watcher == nil {
			cfg.Gap = func(d time.Duration) { longest.Store(max(longest.Load(), int64(d))) }
		}
		began := time.Now()
		c, bytes, err := join(cfg)
		if err != nil {
			return nil, err
		}
		if watcher == nil {
			watcher = c
			time.Sleep(5 * joinPause) // the world is built, and its standby has it
			longest.Store(0)
			continue
		}
		times, sizes = append(times, time.Since(began).Seconds()*1000), append(sizes, float64(bytes))
		c.Leave()
		time.Sleep(joinPause + time.Duration(len(times))*time.Second/game.DefaultHz/joins) // all phases of a tick
	}
	if n := watcher.Stats().Reconnects; n > 0 {
		return nil, fmt.Errorf("the first player reconnected %d times", n)
	}
	ready()
	slices.Sort(times)
	slices.Sort(sizes)
	return figures{"join": times[joins/2], "joinbytes": sizes[joins/2], "joingap": float64(longest.Load()) / 1e6}, nil
}

// join returns a client that has its first state frame, and the bytes that it has received until then.
func join(cfg client.Config) (*client.Client, uint64, error) {
	first := arrival{bytes: make(chan uint64, 1)}
	cfg.Handler = first
	c, err := client.New(cfg)
	if err != nil {
		return nil, 0, err
	}
	ended := make(chan error, 1)
	go func() { ended <- c.Run(context.Background()) }()
	select {
	case bytes := <-first.bytes:
		return c, bytes, nil
	case err := <-ended:
		return nil, 0, fmt.Errorf("a player could not join: %v", err)
	case <-time.After(joinTimeout):
		return nil, 0, errors.New("a player got no state frame: " + c.Status().Text)
	}
}

// Subject is the program that the benchmark measures: a node with the benchmark's games, or the players who load it.
// It is built once for each checkout, so apart from files with build tags it uses only the API of v0.2.0.
//
//	subject ROLE JSON
//
// Every role prints one line when it is ready, and runs until its standard input is closed. Players then print their
// figures as one line of JSON. The role compile only builds a game in TypeScript.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"time"

	"github.com/overtime-server/overtime/cluster"
)

// load describes the players of a run.
type load struct {
	Target, Admin    string
	Game             string
	Matches, Players int
	Light, Matchmake bool
	Warmup           time.Duration

	// For a crowd.
	Arrivals     float64
	Stay, Window time.Duration
	Queue        string
	Spread       bool
}

// figures are what players report, by name.
type figures map[string]float64

// players are the roles that load a server. Each calls ready after the warm-up, and returns once stop is closed.
var players = map[string]func(l load, ready func(), stop <-chan struct{}) (figures, error){
	"idle":  playIdle,
	"floor": playFloor,
}

// These are set in a build that can run games in TypeScript.
var (
	compileScript func(source, out string) error
	startScript   func(dir string) (cluster.Config, error)
)

func main() {
	if len(os.Args) != 3 {
		fmt.Fprintln(os.Stderr, "usage: subject ROLE JSON")
		os.Exit(2)
	}
	slog.SetLogLoggerLevel(slog.LevelWarn)
	if err := run(os.Args[1], []byte(os.Args[2])); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run(role string, config []byte) error {
	var script struct{ Source, Script string } // the folders of a game in TypeScript, and of its build
	err := json.Unmarshal(config, &script)
	var cfg cluster.Config
	switch {
	case err != nil || script.Script == "":
	case startScript == nil:
		return errors.New("this checkout has no games in TypeScript")
	case role == "compile":
		return compileScript(script.Source, script.Script)
	default:
		cfg, err = startScript(script.Script)
		worlds = append(worlds, cfg.Games...)
	}
	if err != nil {
		return err
	}
	if role == "node" {
		return serve(cfg, config)
	}
	return runPlayers(role, config)
}

func runPlayers(role string, config []byte) error {
	var first, last traffic
	stdin, closed := context.WithCancel(context.Background())
	go func() {
		_, _ = io.Copy(io.Discard, os.Stdin)
		last = readTraffic() // before the players leave
		closed()
	}()
	play, ok := players[role]
	if !ok {
		return fmt.Errorf("unknown role %q", role)
	}
	var l load
	if err := json.Unmarshal(config, &l); err != nil {
		return err
	}
	f, err := play(l, func() {
		first = readTraffic()
		fmt.Println("ready")
	}, stdin.Done())
	if err != nil {
		return err
	}
	if role == "bots" || role == "colyseus" || role == "workerd" { // their players stay until they are stopped
		<-stdin.Done()
		last.addSince(first, l.Matches*l.Players, f)
	}
	return json.NewEncoder(os.Stdout).Encode(f)
}

// serve runs a node with default settings, except for the rate limit that would slow down the creation of matches.
// It takes a profileOrder from each line of its standard input.
func serve(cfg cluster.Config, config []byte) error {
	cfg.Listen, cfg.Admin = "127.0.0.1:0", "127.0.0.1:0"
	cfg.Games, cfg.AdminRate = games(), 5000
	if err := json.Unmarshal(config, &cfg); err != nil {
		return err
	}
	// Not every game that it serves is measured with a store, and a node of a cluster has none in its folder.
	if cfg.Store == "" && (cfg.Data == "" || cfg.Gossip != "") {
		cfg.Store = "off"
	}
	n, err := cluster.Start(cfg)
	if err != nil {
		return err
	}
	fmt.Println(n.URL(), n.AdminURL())
	for orders := json.NewDecoder(os.Stdin); orders.More(); {
		var o profileOrder
		if err := orders.Decode(&o); err != nil {
			return err
		}
		if err := o.run(); err != nil {
			return err
		}
	}
	return nil
}

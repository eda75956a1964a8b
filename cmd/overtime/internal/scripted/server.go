package scripted

import (
	"bytes"
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/game/script"
	"github.com/overtime-server/overtime/game/structs"
	"github.com/overtime-server/overtime/netcode"
)

// addServer adds what the game's server.ts declares, if it has one, to the configuration.
func (g *Game) addServer(link *nodeLink, o Options) error {
	if g.server != nil {
		netcode.CountChildren(func() []int { return append(g.program.PIDs(), g.server.PIDs()...) })
		routes := &routes{server: g.server, log: o.Log}
		g.Config.Runtimes["server"], g.Config.OnStart = asRuntime(routes.status), link.connect
		for _, name := range slices.Sorted(maps.Keys(g.server.Config)) {
			if err := configure(&g.Config, g.server, routes, name); err != nil {
				return fmt.Errorf("server.ts: %w", err)
			}
		}
	}
	for _, name := range g.calledServices() {
		if !slices.ContainsFunc(g.Config.Services, func(s cluster.Service) bool { return s.Name == name }) {
			return missingService(name)
		}
	}
	return nil
}

// calledServices returns the names of the services that the games call.
func (g *Game) calledServices() (names []string) {
	for _, def := range g.Config.Games {
		names = append(names, def.Services...)
	}
	return names
}

// SetDefaults is the game's server.Program.Flags. It sets the default that Config cannot: false for --durable.
func (g *Game) SetDefaults(flags *flag.FlagSet) {
	if g.server != nil && g.server.Config["durable"] != nil {
		f := flags.Lookup("durable")
		f.DefValue = strconv.FormatBool(g.Config.Durable)
		_ = f.Value.Set(f.DefValue) // it is a boolean
	}
}

func missingService(name string) error {
	return fmt.Errorf("the game calls service %s: add its function to services in server.ts with serve(...)", name)
}

// configure applies one field of server(...).
func configure(c *cluster.Config, s *script.Server, routes *routes, name string) error {
	text := s.Config[name]
	decode := func(to any, want string) error {
		decoder := json.NewDecoder(bytes.NewReader(text))
		decoder.DisallowUnknownFields()
		if decoder.Decode(to) != nil {
			return fmt.Errorf("%s must be %s", name, want)
		}
		return nil
	}
	var err error
	switch name {
	case "handler":
		c.Handler = routes.handler
	case "services":
		var concurrency map[string]int
		err = decode(&concurrency, "a list of serve(...)")
		for _, service := range slices.Sorted(maps.Keys(concurrency)) {
			c.Services = append(c.Services, newService(s, service, concurrency[service]))
		}
	case "signIn":
		var providers []string
		err = decode(&providers, "an object of functions")
		c.SignIn = map[string]cluster.SignIn{}
		for _, provider := range providers {
			c.SignIn[provider] = hooks{s}.signIn(provider)
		}
	case "onAuth":
		c.OnAuth = hooks{s}.onAuth
	case "onResult":
		c.OnResult = hooks{s}.onResult
	case "onDelete":
		c.OnDelete = hooks{s}.onDelete
	case "boards":
		err = decode(&c.Boards, "an object of leaderboards, whose options are lowerIsBetter and public")
	case "bots":
		err = decode(&c.Bots, "an integer")
	case "durable":
		err = decode(&c.Durable, "true or false")
	case "queues":
		c.Queues, err = asFile(name, text)
	case "players":
		c.Players, err = asFile(name, text)
	default:
		err = unmirrored(name)
	}
	return err
}

// asFile returns the name under which a node reads a text as it would a file: that of an environment variable.
func asFile(flag string, text []byte) (string, error) {
	if !bytes.HasPrefix(text, []byte("{")) {
		return "", fmt.Errorf("%s must be an object, with the content of the file for --%[1]s", flag)
	}
	variable := "SERVER_TS_" + strings.ToUpper(flag)
	return "env:" + variable, os.Setenv(variable, string(text))
}

func newService(s *script.Server, name string, concurrency int) cluster.Service {
	serve := func(ctx context.Context, c cluster.Call, request []byte) ([]byte, error) {
		return s.Serve(context.WithValue(ctx, inService{}, true), script.ServiceCall{
			Service: name, Key: c.Key, Match: c.Match, Game: c.Game, Request: request,
			Unread: func() error { return leaveToLaterVersion(ctx, c) },
		})
	}
	return cluster.Service{Name: name, Concurrency: concurrency, Func: serve}
}

// leaveToLaterVersion returns the error that keeps a call pending after a rollback, or nil if no later version of the
// game can have made it. cluster.Serve decides that, for any request that has more than its type.
func leaveToLaterVersion(ctx context.Context, c cluster.Call) error {
	type none struct{}
	idle := func(context.Context, cluster.Call, none) (none, error) { return none{}, nil }
	_, err := cluster.Serve(structs.Service[none, none]{}, idle).Func(ctx, c, []byte(`{"more":1}`))
	return err
}

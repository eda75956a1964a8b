package server

import (
	"bytes"
	"log/slog"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/tag"
)

// configure returns the configuration that serve would start a node with.
func configure(t *testing.T, p Program, env []string, args ...string) (cfg cluster.Config) {
	t.Helper()
	p.Commands = []Command{{Name: "serve", Run: func(c *Call) error {
		o := c.serveOptions()
		_, err := c.Parse(0, 0)
		if err == nil {
			cfg, err = o.config(c)
		}
		return err
	}}}
	var stderr bytes.Buffer
	if code := p.Run(Process{Env: env, Stderr: &stderr}, append([]string{"serve"}, args...)); code != exitOK {
		t.Fatalf("exit code %d: %s", code, stderr.String())
	}
	return cfg
}

// Docker's env files keep quotes, YAML has lists in lines, and people repeat a flag to add a value.
func TestValuesAsTheyAreGiven(t *testing.T) {
	cfg := configure(t, Program{}, []string{
		`OVERTIME_BOTS="1"`, `OVERTIME_LOG_FORMAT='JSON'`, "OVERTIME_ROUTE=Redirect", "OVERTIME_LOG_LEVEL=warning",
		"OVERTIME_PROXIES=10.0.0.0/8\n192.0.2.1 [2001:db8::1]\n",
	}, "--join", "a,b", "--join=c", "--gossip", "127.0.0.1:0", "--secret-file", "secret")
	if cfg.Bots != 1 || len(cfg.TrustedProxies) != 3 || !slices.Equal(cfg.Join, []string{"a", "b", "c"}) {
		t.Errorf("%d bots, proxies %v, join %q", cfg.Bots, cfg.TrustedProxies, cfg.Join)
	}
}

func TestReservedCoresAsKubernetesWritesThem(t *testing.T) {
	for text, want := range map[string]float64{"2": 2, "0.5": 0.5, "1500m": 1.5} {
		if got := configure(t, Program{}, []string{"OVERTIME_RESERVED_CORES=" + text}).ReservedCores; got != want {
			t.Errorf("%s: %v cores", text, got)
		}
	}
	for _, text := range []string{"-1", "NaN", "2 cores", "m"} {
		if new(coresValue).Set(text) == nil {
			t.Errorf("%q is accepted", text)
		}
	}
}

func TestConfigSuppliesDefaults(t *testing.T) {
	p := Program{Name: "mygame", Config: cluster.Config{
		Games: []game.Def{tag.Game()}, Listen: ":7000", Origins: []string{"https://a.example"}, Bots: 3, Proxy: true,
		SeatHold: time.Hour, AdminKey: "built-in", Rules: fstest.MapFS{}, Log: slog.New(slog.DiscardHandler),
		TrustedProxies: []netip.Prefix{netip.MustParsePrefix("10.0.0.0/8")}, RecordMaxAge: time.Hour,
	}}
	cfg := configure(t, p, nil)
	if _, ok := cfg.Rules.(fstest.MapFS); !ok || cfg.Listen != ":7000" || cfg.Bots != 3 || !cfg.Proxy ||
		cfg.SeatHold != time.Hour || cfg.AdminKey != "built-in" || cfg.Log != p.Config.Log || len(cfg.Origins) != 1 ||
		len(cfg.TrustedProxies) != 1 || cfg.RecordMaxAge != time.Hour || cfg.StopWithin != 30*time.Second {
		t.Errorf("without flags: %+v", cfg)
	}

	cfg = configure(t, p, []string{"OVERTIME_LISTEN=:7001", "OVERTIME_SEAT_HOLD=5s"}, "--seat-hold=7s", "--seats=3",
		"--origins=https://b.example", "--guests=false", "--admin-key-file=key", "--log-level=debug",
		"--route=redirect")
	if cfg.Listen != ":7001" || cfg.SeatHold != 7*time.Second || cfg.Bots != 0 || cfg.Proxy || cfg.AdminKey != "" ||
		!slices.Equal(cfg.Origins, []string{"https://b.example"}) || cfg.Log == p.Config.Log ||
		cfg.Games[0].Seats != 3 {
		t.Errorf("with flags: %+v", cfg)
	}
	if p.Config.Origins[0] != "https://a.example" || p.Config.Games[0].Seats != tag.Game().Seats {
		t.Errorf("the flags changed the caller's Config: %+v", p.Config)
	}

	var help bytes.Buffer
	p.Run(Process{Stdout: &help}, []string{"--help"})
	if short := help.String(); strings.Count(short, "\n  --") != 10 || !strings.Contains(short, "mygame help serve") {
		t.Errorf("want ten flags, and the way to the others:\n%s", short)
	}
	p.Run(Process{Stdout: &help}, []string{"help", "serve"})
	for _, want := range []string{"mygame health", "\nCluster:\n", "(default :7000)", "(default 1h0m0s)"} {
		if !strings.Contains(help.String(), want) {
			t.Errorf("the help lacks %q:\n%s", want, help.String())
		}
	}
}

func TestDurableIsOnWithADataFolder(t *testing.T) {
	for args, want := range map[string]bool{"": false, "--data d": true, "--data d --durable=false": false} {
		if got := configure(t, Program{}, nil, strings.Fields(args)...).Durable; got != want {
			t.Errorf("%q: %t", args, got)
		}
	}
	p := Program{Config: cluster.Config{Data: "d"}}
	if !configure(t, p, nil).Durable || configure(t, p, []string{"OVERTIME_DURABLE=false"}).Durable {
		t.Error("the program's own data folder does not count, or the variable does not")
	}
}

func TestLimitOfAnAddressDoesNotFollowTheMachine(t *testing.T) {
	byDefault, given := configure(t, Program{}, nil), configure(t, Program{}, []string{"OVERTIME_MAX_MATCHES=9000"})
	if byDefault.AddressMatches != 334 || given.AddressMatches != 0 { // the latter stands for a third
		t.Errorf("%d by default, and %d with --max-matches", byDefault.AddressMatches, given.AddressMatches)
	}
}

// Earlier releases ignore these variables, so an operator can set them before an upgrade.
func TestVariablesForEarlierBehaviour(t *testing.T) {
	p := Program{Config: cluster.Config{Boards: map[string]cluster.Board{"*": {LowerIsBetter: true}, "cup": {}}}}
	cfg := configure(t, p, []string{"OVERTIME_PUBLIC_BOARDS=true", "OVERTIME_UNPOLLED_TICKETS=true"})
	if cfg.Boards["*"] != (cluster.Board{LowerIsBetter: true, Public: true}) || len(cfg.Boards) != 2 ||
		p.Config.Boards["*"].Public || !cfg.UnpolledTickets {
		t.Errorf("boards %v, the program's %v, unpolled tickets %v", cfg.Boards, p.Config.Boards, cfg.UnpolledTickets)
	}
}

type noTool struct{ Tool }

func TestPort(t *testing.T) {
	for _, c := range []struct {
		tool Tool
		env  []string
		want string
	}{
		{nil, []string{"PORT=5000"}, ":5000"},
		{nil, []string{"PORT="}, "127.0.0.1:8080"},
		{nil, []string{"PORT=5000", "OVERTIME_LISTEN=127.0.0.1:6000"}, "127.0.0.1:6000"},
		{noTool{}, []string{"PORT=5000"}, "127.0.0.1:8080"},
	} {
		if got := configure(t, Program{Tool: c.tool}, c.env).Listen; got != c.want {
			t.Errorf("%v, tool %v: listens on %s, want %s", c.env, c.tool != nil, got, c.want)
		}
	}
}

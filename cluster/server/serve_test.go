package server

import (
	"bytes"
	"context"
	"errors"
	"flag"
	"io"
	"net/http"
	"os"
	"strings"
	"syscall"
	"testing"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/base/disk"
	"github.com/overtime-server/overtime/cluster/internal/testing/logtest"
	"github.com/overtime-server/overtime/cluster/internal/tools/inside"
	"github.com/overtime-server/overtime/cluster/internal/tools/rowtypes"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
	"github.com/overtime-server/overtime/game/tag"
	"github.com/overtime-server/overtime/netcode/token"
)

// Without a command, a game's program serves. Its own flags keep their values, and its own commands are not run.
func TestServeWithOwnFlags(t *testing.T) {
	t.Chdir(t.TempDir())
	signals := make(chan os.Signal, 1)
	var database, atSetup, atStart string
	p := Program{
		Config: cluster.Config{Games: []game.Def{tag.Game()}, Listen: "127.0.0.1:0", Admin: "127.0.0.1:0"},
		Flags:  func(f *flag.FlagSet) { f.StringVar(&database, "database", "default", "") },
		Setup: func(_ context.Context, cfg *cluster.Config) error {
			atSetup = database
			cfg.Handler = func(*cluster.Node) http.Handler {
				atStart = database
				signals <- syscall.SIGTERM
				return http.NotFoundHandler()
			}
			return nil
		},
		Commands: []Command{{Name: "migrate", Run: func(*Call) error { t.Error("migrate ran"); return nil }}},
	}
	var log bytes.Buffer
	process := Process{Env: []string{"OVERTIME_DATABASE=live", "OVERTIME_DATABSE=x"}, Stderr: &log, Signals: signals}
	code := p.Run(process, []string{"--log-level=warn", "--log-format=json"})
	if code != exitOK || atSetup != "live" || atStart != "live" || strings.Count(log.String(), "OVERTIME_DATAB") != 1 {
		t.Errorf("exit code %d, flag %q and %q, log:\n%s", code, atSetup, atStart, log.String())
	}
}

func TestServeChoosesADataFolder(t *testing.T) {
	saving := tag.Game()
	saving.Saves = true
	world := tag.Game()
	world.Worlds, world.Named = true, func(string) ([]byte, error) { return nil, nil }
	for _, c := range []struct {
		def         game.Def
		flags, want string
	}{
		{tag.Game(), "", "data"},
		{tag.Game(), "--durable", "data"},
		{tag.Game(), "--durable=false", ""},
		{tag.Game(), "--store off", ""},
		{tag.Game(), "--gossip 127.0.0.1:0 --link 127.0.0.1:0 --secret-file secret", ""},
		{world, "", "data"},
		{tag.Game(), "--queues rated.json", "data"},
		{saving, "", "data"},
		{saving, "--durable=false", "data"},
		{saving, "--data other", "other"},
		{saving, "--store off", ""},
		{saving, "--store a.db", "data"},
		{saving, "--store a.db --secret-file secret", "data"},
		{saving, "--store a.db --secret-file secret --durable=false", ""},
	} {
		t.Chdir(t.TempDir())
		if err := errors.Join(os.WriteFile("secret", []byte(token.GenerateKey().Line()), 0o600),
			os.WriteFile("rated.json", []byte(`{"queues": {"duel": {"rating": "round"}}}`), 0o600)); err != nil {
			t.Fatal(err)
		}
		code, got, log := serveOnce(c.def, c.flags)
		if code != exitOK || got.Data != c.want || got.Durable != (c.want != "" && !strings.HasSuffix(c.flags, "=false")) {
			t.Errorf("%q: exit code %d, folder %q, durable %t:\n%s", c.flags, code, got.Data, got.Durable, log)
		}
		if _, err := os.Stat("data"); (err == nil) != (c.want == "data") {
			t.Errorf("%q: the folder data: %v", c.flags, err)
		}
	}
}

// serveOnce starts and stops a node, and returns the configuration that it had.
func serveOnce(def game.Def, flags string) (code int, got cluster.Config, log string) {
	signals := make(chan os.Signal, 1)
	p := Program{Config: cluster.Config{Games: []game.Def{def}, Listen: "127.0.0.1:0", Admin: "127.0.0.1:0",
		OnStart: func(n *cluster.Node) {
			_, cfg := inside.PartsOf(n)
			got = *cfg.(*cluster.Config)
			signals <- syscall.SIGTERM
		}}}
	var stderr logtest.Buffer
	code = p.Run(Process{Stderr: &stderr, Signals: signals}, strings.Fields(flags))
	return code, got, stderr.String()
}

func TestServeBesideAnotherNode(t *testing.T) {
	t.Chdir(t.TempDir())
	unlock, err := disk.Lock("data", "lock")
	if err != nil {
		t.Fatal(err)
	}
	defer unlock()
	code, _, log := serveOnce(tag.Game(), "")
	if code != exitUsage || !strings.Contains(log, "in use by another node") || !strings.Contains(log, "--data DIR") {
		t.Errorf("exit code %d:\n%s", code, log)
	}
}

// A file takes the folder's name, because root may write to a read-only directory.
func TestServeWhereNoDataFolderCanBeMade(t *testing.T) {
	t.Chdir(t.TempDir())
	if err := os.WriteFile("data", nil, 0o600); err != nil {
		t.Fatal(err)
	}
	def := tag.Game()
	code, got, log := serveOnce(def, "")
	if code != exitOK || got.Data != "" || !strings.Contains(log, `level=WARN msg="cannot use the data folder`) {
		t.Errorf("exit code %d, folder %q:\n%s", code, got.Data, log)
	}
	def.Saves = true
	code, _, log = serveOnce(def, "")
	if code != exitUsage || !strings.Contains(log, "Def.Saves of game tag") || !strings.Contains(log, "--data DIR") {
		t.Errorf("with saves: exit code %d:\n%s", code, log)
	}
}

func TestTypesRefusesAnInvalidGame(t *testing.T) {
	type match struct {
		Gold int32 `show:"al"`
	}
	def := structs.Rules[match]{Def: game.Def{Name: "broken", Version: 1}}.Game()
	p := Program{Config: cluster.Config{Games: []game.Def{def}}}
	for lang := range rowtypes.Generators {
		var out, log bytes.Buffer
		code := p.Run(Process{Stdout: &out, Stderr: &log}, []string{"types", "--lang", lang})
		if code == exitOK || out.Len() > 0 || !strings.Contains(log.String(), "Gold") {
			t.Errorf("%s: exit code %d, %d bytes of output, log: %s", lang, code, out.Len(), &log)
		}
	}
}

func TestClosingTheTerminalEndsACommand(t *testing.T) {
	hangups, closed := make(chan os.Signal), make(chan bool)
	process := Process{Stderr: io.Discard, ownHangups: hangups, terminalClosed: func() bool { return <-closed }}
	new(Program).call(process, &Command{Name: "dev", Run: func(c *Call) error {
		hangups <- syscall.SIGHUP
		closed <- false
		hangups <- syscall.SIGHUP
		if c.Context.Err() != nil {
			t.Error("a hangup ended the command although its terminal is there")
		}
		closed <- true
		<-c.Context.Done()
		return nil
	}}, nil)
}

func TestRecordingsCannotControlTheTerminal(t *testing.T) {
	var out bytes.Buffer
	_ = printReplay(&out, &cluster.ReplayReport{Game: "tag\x1b[2J", End: "over\u009b"}, false)
	if s := out.String(); !strings.Contains(s, `tag\x1b[2J`) || !strings.Contains(s, `over\u009b`) {
		t.Errorf("%q", s)
	}
}

package server

import (
	"context"
	"math/rand/v2"
	"os"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/logtest"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

// field has a state that is larger than the body of any other request may be.
type field struct {
	Sown int32 `show:"all"`
	Soil []byte
}

var sow = structs.Method[int32, int32]{Name: "sow"}

var fieldGame = structs.Rules[field]{
	Def: game.Def{
		Name: "field", Version: 1, Worlds: true, Named: func(string) ([]byte, error) { return nil, nil },
		Hz: 5, // under the race detector, a tick of so large a state takes tens of milliseconds
	},
	Start: func(m *field, _ game.Setup) error {
		m.Soil = make([]byte, 300<<10)
		_, err := rand.NewChaCha8([32]byte{}).Read(m.Soil)
		return err
	},
	Handlers: []structs.Handler[field]{structs.Handle(sow, func(m *field, _ *structs.Tick, n int32) (int32, error) {
		m.Sown += n
		return m.Sown, nil
	})},
}.Game()

func TestWorldsCommand(t *testing.T) {
	t.Chdir(t.TempDir())
	log := logtest.New(t)
	node, err := cluster.Start(cluster.Config{Games: []game.Def{fieldGame}, Listen: "127.0.0.1:0", Admin: "127.0.0.1:0",
		Data: "data", Store: "off", AdminKey: "key", Log: log.Logger()})
	if err != nil {
		t.Fatal(err)
	}
	defer node.Stop(context.Background())
	wantSown := func(name string, more, want int32) {
		t.Helper()
		id, err := node.Create(t.Context(), cluster.Match{Name: name})
		if err != nil {
			t.Fatal(err)
		}
		if got, err := cluster.Invoke(t.Context(), node, id, sow, more); got != want {
			t.Fatalf("%s has %d, want %d: %v", name, got, want, err)
		}
	}
	run := func(args string, code int, want string) string {
		t.Helper()
		var out strings.Builder
		env := []string{"OVERTIME_ADMIN_KEY=key", "OVERTIME_ADMIN=" + node.AdminURL()}
		process := Process{Env: env, Stdout: &out, Stderr: &out}
		got := (&Program{Name: "game"}).Run(process, strings.Fields("worlds "+args))
		if got != code || !strings.Contains(out.String(), want) {
			t.Fatalf("%s: exit code %d, %.300q; want %d, %q", args, got, &out, code, want)
		}
		return out.String()
	}
	wantSown("east", 1, 1)
	if err := os.WriteFile("east.json", []byte(run("export east", exitOK, `"Sown":1`)), 0o600); err != nil {
		t.Fatal(err)
	}
	wantSown("east", 1, 2)
	run("import east.json", exitFailure, "there is a world of this name")
	run("import east.json --name west", exitOK, "saves were not restored")
	wantSown("west", 0, 1)
	run("import east.json --replace", exitOK, "to undo it: game worlds restore w")
	wantSown("east", 0, 1)
	run("history east --game field", exitOK, "replaced")
	run("export east 1", exitOK, `"Sown":2`)
	run("restore east 1 --reason Grüße+100%25", exitOK, "continues")
	wantSown("east", 0, 2)
	run("history "+strings.Fields(run("list", exitOK, "west"))[4], exitOK, "replaced")

	run("restore east 9", exitFailure, "no such entry")
	run("restore east last", exitUsage, "want a number")
	run("history north", exitFailure, `no world named "north"`)
	run("import data/lock", exitUsage, "nor a match file: line 1: ")
	run("", exitUsage, "want list")
	run("restore east", exitUsage, "want list")
	if !log.Has("reason=Grüße+100%25") {
		t.Error("the log lacks the reason of the restore")
	}
}

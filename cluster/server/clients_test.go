package server

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/tools/contract"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

// runWithState runs a command of a program whose game has the state S, and returns its exit code and output.
func runWithState[S any](version, minClient uint32, args ...string) (int, string) {
	def := game.Def{Name: "tavern", Version: version, MinClient: minClient}
	def = structs.Rules[S]{Def: def, Step: func(*S, *structs.Tick) {}}.Game()
	var out bytes.Buffer
	p := Program{Config: cluster.Config{Games: []game.Def{def}}}
	return p.Run(Process{Stdout: &out, Stderr: &out}, args), out.String()
}

func TestCheckClients(t *testing.T) {
	type first struct {
		Gold int32 `show:"all"`
	}
	type grown struct {
		Gems, Gold int32 `show:"all"`
	}
	type renamed struct {
		Coins int32 `show:"all"`
	}
	file := filepath.Join(t.TempDir(), "clients-v1.json")
	_, types := runWithState[first](1, 0, "types", "--lang", "json")
	if err := os.WriteFile(file, []byte(types), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		run                func(version, minClient uint32, args ...string) (int, string)
		version, minClient uint32
		old                string
		code               int
		want               string
	}{
		{runWithState[grown], 2, 0, file, 0, "ok: clients of tavern version 1 work with version 2"},
		{runWithState[renamed], 1, 0, file, 1, "set Def.Version and Def.MinClient to 2"},
		{runWithState[renamed], 3, 1, file, 1, "state.gold: removed, or renamed to coins\nto refuse them, set Def.Min"},
		{runWithState[renamed], 2, 2, file, 0, "are told to update"},
		{runWithState[first], 1, 0, "clients_test.go", 2, `not the output of "types --lang json"`},
		{runWithState[first], 1, 0, ".", 2, "only the overtime command can build a folder"},
	} {
		code, out := c.run(c.version, c.minClient, "check-clients", c.old)
		if code != c.code || !strings.Contains(out, c.want) {
			t.Errorf("exit code %d, want %d and %q in:\n%s", code, c.code, c.want, out)
		}
	}
}

func TestCheckClientsSeesLevelsAndLogic(t *testing.T) {
	release := func(version, minClient uint32, level, logic, field string) contract.Contract {
		return contract.Contract{
			Game: "duel", Version: version, MinClient: minClient, Pinned: []uint32{version - 1, version},
			Static: level, Predicts: true, Sources: map[string]string{"move.go": logic, "main.go": "m"},
			Types: map[string]string{"state." + field: "bool"},
		}
	}
	released := []contract.Contract{release(1, 0, "a", "x", "f"), release(2, 1, "a", "x", "f")}
	unpinned, unread := release(3, 1, "b", "x", "f"), release(3, 1, "a", "x", "f")
	unpinned.Pinned, unread.Sources = nil, nil
	for _, c := range []struct {
		current contract.Contract
		ok      bool
		want    string
	}{
		{release(3, 1, "a", "x", "f"), true, "work with version 3\n"},
		{release(3, 1, "b", "x", "f"), false, "another level (Def.Static)\nto refuse them"},
		{release(3, 3, "b", "x", "f"), true, "finish their matches, and are told to update for the next one\n"},
		{release(3, 3, "b", "y", "f"), true, "warning: the code has changed in move.go;"},
		{release(3, 3, "a", "x", "g"), false, "remove 2 from Def.Loads"},
		{release(4, 4, "b", "y", "g"), true, "are told to update (Def.MinClient is 4)"},
		{unpinned, true, "warning: the level (Def.Static) has changed"},
		{unread, true, "warning: the version has changed"},
	} {
		var out bytes.Buffer
		call := Call{Process: Process{Stdout: &out}}
		ok := call.reportBreaks(released[0], c.current, released)
		if ok != c.ok || !strings.Contains(out.String(), c.want) {
			t.Errorf("%t, want %t and %q in:\n%s", ok, c.ok, c.want, &out)
		}
	}
}

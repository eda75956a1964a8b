package server

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/tag"
)

func TestCheckMatchesNamesFeaturesThatAreOff(t *testing.T) {
	def, data := tag.Game(), t.TempDir()
	def.Saves = true
	if err := os.WriteFile(filepath.Join(data, "results.jsonl"), nil, 0o600); err != nil { // as v0.6.0 leaves it
		t.Fatal(err)
	}
	p := Program{Config: cluster.Config{Games: []game.Def{def}}}
	for _, flag := range []string{"--confirm-format=0", "--confirm-format=8", "--queues=missing"} {
		var out bytes.Buffer
		args := []string{"check-matches", "--strict", "--store=off", "--data", data, flag}
		code := p.Run(Process{Stdout: &out, Stderr: &out}, args)
		text := out.String()
		if code != exitOK || !strings.Contains(text, "note: Def.Saves") || !strings.HasSuffix(text, "can be loaded\n") {
			t.Errorf("%s: exit code %d:\n%s", flag, code, text)
		}
	}
}

func TestCheckMatchesNamesANodeThatWouldNotStart(t *testing.T) {
	def := tag.Game()
	def.Saves = true
	p := Program{Config: cluster.Config{Games: []game.Def{def}}}
	var out bytes.Buffer
	code := p.Run(Process{Stdout: &out, Stderr: &out}, []string{"check-matches", "--data", t.TempDir(), "--gossip=:1"})
	if code != exitFailure || !strings.Contains(out.String(), "would not start: there is no store for Def.Saves") {
		t.Errorf("exit code %d:\n%s", code, &out)
	}
}

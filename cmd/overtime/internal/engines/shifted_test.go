package engines

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// The input of the game fleet is fire, thrust, aim, lock, slot. Each case makes the earlier types by an edit.
func TestShiftedInput(t *testing.T) {
	const shifted = "the game's input has changed, so argument 4 now sets lock instead of slot"
	const gdLock, csLock = "lock := false, ", "bool @lock = default, "
	for name, c := range map[string]struct{ types, now, earlier, script, want string }{
		"inserted":       {"fleet.gd", gdLock, "", "\nFleet.input(true, 0, # )\n0, 3)", ":2: " + shifted},
		"preloaded":      {"fleet.gd", gdLock, "", "const T := preload(\"fleet.gd\")\nT.input(a, b, c, d)", shifted},
		"removed":        {"fleet.gd", gdLock, "duck := false, " + gdLock, "Fleet.input(a, b, c, d)", "of duck"},
		"appended":       {"fleet.gd", ", slot := 0", "", "Fleet.input(a, b, c, d)", ""},
		"renamed":        {"fleet.gd", gdLock, "hold := false, ", "Fleet.input(a, b, c, d, e)", ""},
		"not reached":    {"fleet.gd", gdLock, "", `Fleet.input(a == ",", f(b, c), d,)`, ""},
		"another game":   {"fleet.gd", gdLock, "", "Town.input(a, b, c, d)", ""},
		"comment":        {"fleet.gd", gdLock, "", "# Fleet.input(a, b, c, d)", ""},
		"C# by position": {"Fleet.cs", csLock, "", "/*\n*/ Fleet.Input(a, b, c, d ? 1 : 0);", ":2: " + shifted},
		"C# by name":     {"Fleet.cs", csLock, "", "Fleet.Input(a, b, aim: c, slot: d);", ""},
	} {
		t.Run(name, func(t *testing.T) {
			types, err := os.ReadFile("../../../../cluster/internal/tools/rowtypes/testdata/" + c.types)
			if err != nil || !strings.Contains(string(types), c.now) {
				t.Fatalf("%s lacks %q: %v", c.types, c.now, err)
			}
			dir := t.TempDir()
			if err := os.WriteFile(filepath.Join(dir, "a"+filepath.Ext(c.types)), []byte(c.script), 0o644); err != nil {
				t.Fatal(err)
			}
			old := strings.Replace(string(types), c.now, c.earlier, 1)
			got := strings.Join(ShiftedInput(dir, c.types, []byte(old), types), "\n")
			if (got == "") != (c.want == "") || !strings.Contains(got, c.want) {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}

func TestShiftedInputAdvisesWhatTheTypesHave(t *testing.T) {
	generated, err := os.ReadFile("../../../../cluster/internal/tools/rowtypes/testdata/fleet.gd")
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "a.gd"), []byte("Fleet.input(a, b, c, d)"), 0o644); err != nil {
		t.Fatal(err)
	}
	types := strings.ReplaceAll(string(generated), "PlayerInput", "PlayerInput2")
	old := strings.Replace(types, "lock := false, ", "", 1)
	got := ShiftedInput(dir, "fleet.gd", []byte(old), []byte(types))
	if len(got) != 1 || !strings.Contains(got[0], "PlayerInput2.new()") {
		t.Errorf("got %q", got)
	}
}

package gdextension

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"sync/atomic"
	"testing"

	"github.com/overtime-server/overtime/cmd/overtime/internal/translate/ir"
	"github.com/overtime-server/overtime/cmd/overtime/internal/translate/wasmtest"
)

const useExtension = `extends SceneTree
func _initialize() -> void:
	var rules: RefCounted = ClassDB.instantiate("OvertimeRules_town")
	var is_quick := ClassDB.class_has_integer_constant(rules.get_class(), "UNOPTIMIZED")
	print("failure '%s', references %d, quick %s" % [rules.failure(), rules.get_reference_count(), is_quick])
`

func TestLoadsWithoutDeprecatedFunctions(t *testing.T) {
	if _, err := exec.LookPath("godot"); err != nil || testing.Short() || FindCompiler() != nil {
		t.Skip("needs Godot 4.6 or later, zig, and some seconds")
	}
	module, err := wasmtest.Module(`(func $version (result i32) 1)`)
	must(t, err)
	program, err := ir.Build(module)
	must(t, err)
	source, err := NewSource("town", program)
	must(t, err)
	strict, err := os.ReadFile("testdata/strict.c")
	must(t, err)
	host, err := Host(false)
	must(t, err)
	manifest := bytes.Replace(Manifest("town", []Platform{host}, nil), []byte("overtime_rules"), []byte("strict"), 1)
	for minor, optimized := range map[int]bool{5: false, 6: true, 7: false} {
		source.files["strict.c"] = fmt.Appendf(nil, "#define MINOR %d\n%s", minor, strict)
		library, err := source.Build(t.Context(), host, optimized, new(atomic.Int32))
		must(t, err)
		dir := t.TempDir()
		must(t, os.Mkdir(filepath.Join(dir, ".godot"), 0o700))
		for name, content := range map[string][]byte{
			"project.godot": []byte("config_version=5\n"), "use.gd": []byte(useExtension),
			"rules.gdextension": manifest, host.Library("town"): library,
			".godot/extension_list.cfg": []byte("res://rules.gdextension\n"),
		} {
			must(t, os.WriteFile(filepath.Join(dir, name), content, 0o600))
		}
		godot := exec.CommandContext(t.Context(), "godot", "--headless", "--quit", "--path", dir, "-s", "use.gd")
		out, err := godot.CombinedOutput()
		want := fmt.Append(nil, "failure '', references 1, quick ", !optimized)
		if err != nil || !bytes.Contains(out, want) || bytes.Contains(out, []byte("ERROR")) {
			t.Errorf("as Godot 4.%d: %v\n%s", minor, err, out)
		}
	}
}

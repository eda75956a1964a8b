package scripted

import (
	"maps"
	"os"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/server"
	"github.com/overtime-server/overtime/game/script"
)

// Each field of cluster.Config is in server.ts, or has a flag. The test of the same name in game/script has the game's
// side.
func TestMirror(t *testing.T) {
	listed := slices.Concat(mirrored, derived, slices.Collect(maps.Keys(flags)))
	for field := range reflect.TypeFor[cluster.Config]().Fields() {
		if i := slices.Index(listed, field.Name); i >= 0 {
			listed = slices.Delete(listed, i, i+1)
		} else if field.IsExported() {
			t.Errorf("cluster.Config has %s: mirror it, or list it with its flag", field.Name)
		}
	}
	if len(listed) > 0 {
		t.Errorf("cluster.Config lacks %v, or they are listed twice", listed)
	}

	var help strings.Builder
	new(server.Program).Run(server.Process{Stdout: &help, Stderr: &help}, []string{"help", "serve"})
	for field, flag := range flags {
		if !regexp.MustCompile(`(?m)^\s+--` + flag + `[\s=\[]`).MatchString(help.String()) {
			t.Errorf("serve has no flag --%s for %s", flag, field)
		}
	}

	library, err := os.ReadFile("../../../../game/script/internal/js/server/index.ts")
	if err != nil {
		t.Fatal(err)
	}
	var declared []string
	body := regexp.MustCompile(`(?ms)^export interface Config .*?^}`).Find(library)
	for _, m := range regexp.MustCompile(`(?m)^  (\w+)`).FindAllStringSubmatch(string(body), -1) {
		declared = append(declared, strings.ToUpper(m[1][:1])+m[1][1:])
		err := configure(new(cluster.Config), new(script.Server), nil, m[1])
		if err != nil && err.Error() == unmirrored(m[1]).Error() {
			t.Errorf("overtime/server declares %s, but: %v", m[1], err)
		}
	}
	if !slices.Equal(declared, mirrored) {
		t.Errorf("overtime/server declares %v, want %v", declared, mirrored)
	}
}

// Each method of cluster.Node is one of the node of overtime/server, or is for the program that runs the node.
func TestMirrorOfTheNode(t *testing.T) {
	library, err := os.ReadFile("../../../../game/script/internal/js/server/node.ts")
	succeed(t, err)
	for m := range reflect.TypeFor[*cluster.Node]().Methods() {
		if slices.Contains(strings.Fields("URL AdminURL Failed Reload Stop"), m.Name) {
			continue
		}
		name := strings.ToLower(m.Name[:1]) + m.Name[1:]
		name, option, _ := strings.Cut(name, "With") // which in TypeScript is an option of the method
		declared := regexp.MustCompile(`(?m)^  (async )?` + name + `[(<].*(?i:` + option + `)`).Match(library)
		if !declared || nodeMethods[name] == nil && name != "fail" {
			t.Errorf("cluster.Node has %s: mirror it", m.Name)
		}
	}
}

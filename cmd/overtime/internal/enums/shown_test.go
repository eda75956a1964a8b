package enums

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/cmd/overtime/internal/project"
	"github.com/overtime-server/overtime/game/literals"
)

// module writes the files of a module example.com/my.game.
func module(t *testing.T, files map[string]string) *project.Project {
	root := t.TempDir()
	files["go.mod"] = "module example.com/my.game\n\ngo 1.24\n"
	for name, text := range files {
		path := filepath.Join(root, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	return &project.Project{Go: project.Go{Dir: root}.With("GOWORK=off"), Root: root, Main: root}
}

func read(t *testing.T, p *project.Project) literals.Set {
	t.Helper()
	set, err := Read(t.Context(), p, nil)
	if err != nil {
		t.Fatal(err)
	}
	return set
}

func TestShownConstants(t *testing.T) {
	p := module(t, map[string]string{
		"pitch/pitch.go": `package pitch
			import clock "time"
			type Span clock.Duration
			const (
				Width = 24.0 //overtime:show
				Secret = 7
				// overtime:show // with a space
				HPMax uint8 = 200
			)`,
		"main.go": `package main
			import ("math"; "time"; "example.com/my.game/pitch")
			// overtime: extra time, and no directive
			const password = "secret"
			var teams = [...]string{"red", "blue"}
			// The block.
			//
			//overtime:show
			const (
				_ = iota
				first
				half, quarter = pitch.Width / 2, math.Pi / 4
				drag float32 = 0.1
				tiny, million = 1e-7, 1e6
				round = pitch.Span(time.Second)
				teamIDs, IDs = len(teams), 1 << 31
				least, most = math.MinInt64, math.MaxUint64
				class, version, OS, equals, constants = true, "it's \"1\"\n", 'a', -1, 0
			)
			func main() {}`,
	})
	const want = `Width float64 24
HPMax int32 200
first int32 1
half float64 12
quarter float64 0.7853981633974483
drag float32 0.1
tiny float64 1e-07
million float64 1e+06
round int64 1000000000
teamIDs int32 2
IDs int64 2147483648
least int64 -9223372036854775808
most uint64 18446744073709551615
class bool true
version string it's "1"

OS int32 97
equals int32 -1
constants int32 0
`
	var got strings.Builder
	for _, c := range read(t, p).Shown {
		fmt.Fprintf(&got, "%s %T %[2]v\n", c.Name, c.Value)
	}
	if got.String() != want {
		t.Errorf("got\n%swant\n%s", &got, want)
	}
}

func TestShownConstantsRefused(t *testing.T) {
	for source, want := range map[string]string{
		"var a = 1 //overtime:show":                 "main.go:2:11: //overtime:show must be directly above",
		"func f() {\n//overtime:show\nconst a = 1}": "outside of functions",
		"//overtime:show\n\nconst a = 1":            "directly above",
		"const a = 1 //overtime:shwo":               `unknown directive "//overtime:shwo"`,
		"const maxHP, MaxHp = 1, 2 //overtime:show": "MaxHp has the same name in clients as maxHP",
		"const a = 1 << 64 //overtime:show":         "constant a: 18446744073709551616 is no integer or float",
		"const a = 1e400 //overtime:show":           "is no integer or float",
		"const a = 1i //overtime:show":              "is no integer or float",
		`const a = "\xff" //overtime:show`:          "UTF-8",
		"const a = elsewhere.Value //overtime:show": "depends on something else",
	} {
		p := module(t, map[string]string{"main.go": "package main\n" + source + "\nfunc main() {}\n"})
		if _, err := Read(t.Context(), p, nil); !errors.Is(err, ErrShown) || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %s", source, err, want)
		}
	}
}

// Games that show no constants have got their types before there was a directive.
func TestSourcesWithoutShownConstants(t *testing.T) {
	for _, source := range []string{
		"//overtime:\n//overtime:30 seconds\n//overtime:the first goal wins",
		"var rules = Rules{overtime: syntax of a later Go}",
	} {
		p := module(t, map[string]string{"main.go": "package main\nfunc main() {}\n" + source + "\n"})
		if got := read(t, p); got.Shown != nil || len(got.Types) > 0 {
			t.Errorf("%s: got %v", source, got)
		}
	}
}

package engines

import (
	"bytes"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

const checkout = "../../../.."

func read(t *testing.T, elem ...string) string {
	t.Helper()
	b, err := os.ReadFile(filepath.Join(elem...))
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}

// starter returns a project for the starter game under another name.
func starter(t *testing.T, e *Engine) *Project {
	types := read(t, checkout, e.source, e.sampleFrom, e.starterTypes)
	types = strings.NewReplacer("mygame", "space-race", "Mygame", "SpaceRace").Replace(types)
	return &Project{Engine: e, Dir: filepath.Join(t.TempDir(), "client"), Overtime: checkout, Types: []byte(types)}
}

func install(t *testing.T, p *Project) Installed {
	t.Helper()
	done, err := p.Install()
	if err != nil {
		t.Fatal(err)
	}
	return done
}

func write(t *testing.T, p *Project, files fileSet) {
	t.Helper()
	if err := p.write(files); err != nil {
		t.Fatal(err)
	}
}

func TestEmbeddedClientsAreWhole(t *testing.T) {
	for _, e := range []*Engine{Godot, Unity} {
		installed := func(source string) fileSet {
			p, files := starter(t, e), fileSet{}
			p.Overtime = source
			install(t, p)
			if err := readTree(files, os.DirFS(filepath.Dir(p.Dir)), filepath.Base(p.Dir), "."); err != nil {
				t.Fatal(err)
			}
			return files
		}
		if got, want := installed(""), installed(checkout); !maps.EqualFunc(got, want, bytes.Equal) {
			t.Errorf("%s: the %d embedded files differ from the %d of the source", e.Name, len(got), len(want))
		}
	}
}

func TestNewProjects(t *testing.T) {
	for e, want := range map[*Engine]struct{ types, client, script, movement string }{
		Godot: {"space-race.gd", "match.gd", "main.gd", "field.gd"},
		Unity: {"Assets/SpaceRace.cs", "Runtime/Core/Match.cs", "StarterGame.cs", "StarterField.cs"},
	} {
		p := starter(t, e)
		write(t, p, fileSet{".gitignore": []byte("mine")})
		done := install(t, p)
		if done.Types != want.types || read(t, p.Dir, done.Types) != string(p.Types) {
			t.Errorf("%s: the types are in %s", e.Name, done.Types)
		}
		if read(t, p.Dir, done.Client, want.client) != read(t, checkout, e.source, e.clientFrom, want.client) {
			t.Errorf("%s: the client differs from its source", e.Name)
		}
		if text := read(t, p.Dir, done.Sample, want.movement); !strings.Contains(text, "SpaceRace.") {
			t.Errorf("%s: the sample does not use the game's types:\n%s", e.Name, text)
		}
		if !exists(p.path(e.marker)) || read(t, p.Dir, ".gitignore") != "mine" || len(FindGenerated(p.Dir)) != 1 {
			t.Errorf("%s: no project, another .gitignore, or the types twice: %v", e.Name, FindGenerated(p.Dir))
		}

		other := starter(t, e)
		other.Types = []byte(strings.ReplaceAll(string(other.Types), "Coins", "Gems"))
		done = install(t, other)
		text := read(t, other.Dir, done.Sample, want.script)
		if !strings.Contains(text, "SpaceRace.State.") || exists(other.path(done.Sample+"/"+want.movement)) {
			t.Errorf("%s: another game did not get the sample that fits any:\n%s", e.Name, text)
		}

		rows := starter(t, e)
		rows.Types = []byte(strings.ReplaceAll(string(rows.Types), "StateRoot", "Row"))
		if text := read(t, rows.Dir, install(t, rows).Sample, want.script); strings.Contains(text, ".State.") {
			t.Errorf("%s: a game on rows got a sample with a tree:\n%s", e.Name, text)
		}
	}
}

func TestUpdateKeepsTheAuthorsFiles(t *testing.T) {
	p := starter(t, Godot)
	write(t, p, fileSet{
		"project.godot": []byte("mine"), "net/types.gd": p.Types[:headerSize], "sample/main.gd": []byte("mine"),
		"addons/overtime/obsolete.gd": nil, "addons/other/plugin.gd": nil,
	})
	p.Sample = true
	if _, err := p.Install(); err == nil || !exists(p.path("addons/overtime/obsolete.gd")) {
		t.Errorf("a sample over the author's files: %v", err)
	}
	p.Sample = false
	if done := install(t, p); done.Types != "net/types.gd" || read(t, p.Dir, done.Types) != string(p.Types) {
		t.Errorf("the types are in %s", done.Types)
	}
	if read(t, p.Dir, "project.godot")+read(t, p.Dir, "sample/main.gd") != "minemine" ||
		!exists(p.path("addons/other/plugin.gd")) || exists(p.path("addons/overtime/obsolete.gd")) {
		t.Error("the author's files have changed, or an obsolete file of the addon is left")
	}
}

func TestOtherFoldersAreRefused(t *testing.T) {
	p := starter(t, Unity)
	write(t, p, fileSet{"project.godot": nil})
	if _, err := p.Install(); err == nil || !strings.Contains(err.Error(), "no unity project") {
		t.Errorf("got %v", err)
	}
}

func TestList(t *testing.T) {
	root := t.TempDir()
	a, b := filepath.Join(filepath.Dir(root), "a"), filepath.Join(filepath.Dir(root), "with space")
	for _, dir := range []string{a, b, a} {
		if err := AddToList(root, dir); err != nil {
			t.Fatal(err)
		}
	}
	text := read(t, root, listFile)
	got, err := Listed(root)
	if !slices.Equal(got, []string{a, b}) || text != listHeader+"../a\n../with space\n" {
		t.Errorf("listed %q in\n%s: %v", got, text, err)
	}
}

func TestAListFromPowerShellIsReadOrRefused(t *testing.T) {
	for name, c := range map[string]struct{ list, cause string }{
		"written with >":      {"\xff\xfea\x00\r\x00\n\x00", ""},
		"with a mark":         {"\xef\xbb\xbfa\r\n", ""},
		"extended with >>":    {"a\nb\x00\r\x00\n\x00", "line 2 has an unsupported encoding"},
		"in a legacy charset": {"M\xfchle\r\n", "line 1 has an unsupported encoding"},
	} {
		root := t.TempDir()
		if err := os.WriteFile(filepath.Join(root, listFile), []byte(c.list), 0o644); err != nil {
			t.Fatal(err)
		}
		added := AddToList(root, filepath.Join(root, "new"))
		got, err := Listed(root)
		if c.cause == "" && !slices.Equal(got, []string{filepath.Join(root, "a"), filepath.Join(root, "new")}) {
			t.Errorf("%s: listed %q: %v", name, got, err)
		}
		isKept := read(t, root, listFile) == c.list
		if c.cause != "" && (err == nil || added == nil || !strings.Contains(err.Error(), c.cause) || !isKept) {
			t.Errorf("%s: %v, %v; the file is kept: %t", name, added, err, isKept)
		}
	}
}

func TestSamplesEnterAWorld(t *testing.T) {
	for e, script := range map[*Engine]string{Godot: "main.gd", Unity: "StarterGame.cs"} {
		for _, lacking := range []string{"nothing at all", "Coins", "StateRoot"} { // one for each sample
			for declaration, want := range map[string]string{"": "", e.hasWorlds: "main"} {
				p := starter(t, e)
				p.Types = []byte(strings.ReplaceAll(string(p.Types), lacking, "Other") + declaration)
				done := install(t, p)
				text := read(t, p.Dir, done.Sample, script)
				if done.World != want || !strings.Contains(text, e.worldName+`"`+want+`"`) {
					t.Errorf("%s, without %s: the world is %q, not %q:\n%s", e.Name, lacking, done.World, want, text)
				}
			}
		}
	}
}

package level

import (
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/overtime-server/overtime/game"
)

func TestOpenParsesOnlyWhatIsAskedFor(t *testing.T) {
	folder := fstest.MapFS{"broken.txt": {Data: []byte("v\n")}, "yard.txt": {Data: []byte(sample())}}
	files, err := Open(Static(folder, ".")(game.Setup{Settings: []byte(`{"level": "yard,broken,yard"}`)}))
	if err != nil || !slices.Equal(files.Names, []string{"yard", "broken", "yard"}) {
		t.Fatal(files, err)
	}
	for _, c := range []struct{ name, fault string }{
		{"yard", ""}, {"broken", "broken.txt is damaged"}, {"mill", `no level "mill"`}, {"yard", ""},
	} {
		l, err := files.Load(c.name)
		if c.fault == "" && (err != nil || l.Name != c.name || len(l.Doors) != 1) ||
			c.fault != "" && (err == nil || !strings.Contains(err.Error(), c.fault)) {
			t.Errorf("%s: got %v, %v", c.name, l, err)
		}
	}
	if n := testing.AllocsPerRun(10, func() { _, _ = files.Load("yard") }); n > 0 {
		t.Errorf("asking again allocates %v times", n)
	}
}

// withTriangles returns a file of which all triangles but one are in the navigation mesh, which is quick to read.
func withTriangles(name string, n int) file {
	text := "v 0 0 0\nsolid 0 0 0\n" + strings.Repeat("walk 0 0 0\n", n-1)
	return file{name, []byte(text), len(text)}
}

func TestOnlyPredictionRefusesALevelThatIsTooLarge(t *testing.T) {
	largest, huge := withTriangles("largest", maxPredicted), withTriangles("huge", maxPredicted+1)
	if l, err := largest.load(true); err != nil || !l.Predictable() {
		t.Fatal("the largest level:", err)
	}
	_, first := huge.load(true)
	if first == nil || !strings.Contains(first.Error(), "huge.txt has 400001 triangles") {
		t.Fatal("prediction:", first)
	}
	if _, again := huge.load(true); again != first {
		t.Error("prediction has read the file again")
	}
	if l, err := huge.load(false); err != nil || l.Predictable() {
		t.Error("the server:", err)
	}
}

func TestPredictionReadsADamagedLevelOnce(t *testing.T) {
	text := []byte("overtime-level 99\n")
	later := file{"later", text, len(text)}
	_, first := later.load(true)
	if _, again := later.load(true); first == nil || again != first {
		t.Errorf("the errors are %v and %v", first, again)
	}
}

func TestPredictionKeepsOnlyOneLargeLevel(t *testing.T) {
	for _, n := range []int{100_000, 100_001} {
		f := withTriangles("", n)
		if _, err := f.load(true); err != nil || len(loaded.levels) != 1 || loaded.bytes != len(f.key) {
			t.Errorf("the cache has %d levels and %d bytes: %v", len(loaded.levels), loaded.bytes, err)
		}
	}
}

func TestNamesMatchInAnyNormalForm(t *testing.T) {
	forms := []string{"M\u00fchle", "Mu\u0308hle"}
	text := &fstest.MapFile{Data: []byte("overtime-level 2\nv 0 0 0\nv 0 0 9\nv 9 0 0\nsolid 0 1 2\nend\n")}
	open := func(folder fstest.MapFS, setting string) *Files {
		files, err := Open(Static(folder, ".")(game.Setup{Settings: []byte(`{"level": "` + setting + `"}`)}))
		if err != nil {
			t.Fatal(err)
		}
		return files
	}
	for _, name := range forms {
		files := open(fstest.MapFS{name + ".txt": text}, strings.Join(forms, ","))
		if !slices.Equal(files.Names, []string{name, name}) {
			t.Errorf("the file %+q gives the levels %+q", name, files.Names)
		}
		for _, asked := range forms {
			if l, err := files.Load(asked); err != nil || l.Name != name {
				t.Errorf("%+q does not load the file %+q: %v", asked, name, err)
			}
		}
		both := fstest.MapFS{forms[0] + ".txt": text, forms[1] + ".txt": text}
		if got := open(both, name).Names[0]; got != name {
			t.Errorf("among both forms, %+q gets %+q", name, got)
		}
	}
}

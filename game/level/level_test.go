package level

import (
	"bytes"
	_ "embed"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"hash/fnv"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/overtime-server/overtime/game"
)

//go:embed testdata/eb8bbf7a/level.txt
var released []byte

// sample returns a file with a floor, a door that turns by a right angle, and an area of two boxes that overlap.
func sample() string {
	text, vertices := "overtime-level 2\nv 0 0 0\nv 0 1571 0\nv 5000 0 0\n", 3
	add := func(word string, center, size Vec, after string) {
		for _, t := range Box(center, size) {
			for _, v := range t {
				text += fmt.Sprintf("v %.0f %.0f %.0f\n", v.X*1000, v.Y*1000, v.Z*1000)
			}
			text += fmt.Sprintln(word, vertices, vertices+1, vertices+2)
			vertices += 3
		}
		text += after
	}
	add("solid", Vec{Y: -1}, Vec{20, 2, 20}, "marker 2 0 red spawn\n")
	add("face", Vec{1, 1, 0}, Vec{2, 2, 0.2}, "door 2 0 1 500 House/Front door\n")
	add("face", Vec{Y: 1}, Vec{2, 2, 2}, "shape\n")
	add("face", Vec{1, 2, 0}, Vec{2, 2, 2}, "shape\narea 1 Site A:bomb site\nend\n")
	return text
}

func load(t *testing.T, file string) *Level {
	t.Helper()
	levels, err := Load([]byte(file))
	if err != nil {
		t.Fatal(err)
	}
	return levels[0]
}

func TestReleasedFileLoads(t *testing.T) {
	l := load(t, string(released))
	solids := bytes.Count(released, []byte("\nsolid"))
	if l.Checksum != crc32.ChecksumIEEE(released) || len(l.Mesh.triangles) != solids ||
		len(l.Markers["red_spawn"]) != 7 || len(l.Lifts) != 2 || l.Bottom != -1 {
		t.Fatalf("the level has the markers %v, the lifts %v and the bottom %v", l.Markers, l.Lifts, l.Bottom)
	}
	hit, _ := World{l.Lifts[0].At(1)}.Raycast(Vec{-3, 9, 3.5}, Vec{-3, 0, 3.5})
	if math.Abs(hit.Point.Y-3) > 1e-9 || l.Lifts[0].Seconds != 6 {
		t.Errorf("the lift %v rises to %v", l.Lifts[0], hit.Point)
	}
}

func TestEditorsDoNotChangeALevel(t *testing.T) {
	for _, file := range []string{sample(), string(released)} {
		for i, saved := range []string{
			"\ufeff" + file, strings.ReplaceAll(file, "\n", " \r\n"), file + "\n", strings.ReplaceAll(file, "\n", "\r"),
			strings.Replace(file, "\n", "\r", 20), strings.ReplaceAll(file, "\n", "\r\r\n"),
		} {
			if load(t, saved).Checksum != load(t, file).Checksum {
				t.Errorf("variant %d has another checksum", i)
			}
		}
	}
	if load(t, strings.TrimSpace(sample())).Checksum != load(t, sample()).Checksum {
		t.Error("the last line break changes the checksum")
	}
}

func TestCommentMayContainACarriageReturn(t *testing.T) {
	if l := load(t, "# pasted\rtext\n"+sample()); len(l.Doors) != 1 {
		t.Errorf("the doors are %v", l.Doors)
	}
}

func TestErrorsNameTheLineWithAnyLineEnds(t *testing.T) {
	for _, end := range []string{"\n", "\r\n", "\r"} {
		_, err := Load([]byte(strings.Join([]string{"overtime-level 2", "", "v 0 0", "end"}, end)))
		if err == nil || !strings.Contains(err.Error(), "line 3;") {
			t.Errorf("%q: %v", end, err)
		}
	}
	_, err := Load([]byte(strings.ReplaceAll(sample(), "\n", " ")))
	if err == nil || len(err.Error()) > 100 || strings.Contains(err.Error(), "upgrade") {
		t.Errorf("without line ends: %v", err)
	}
}

func TestIncompleteFilesAreRefused(t *testing.T) {
	file := sample()
	for n := range len(file) - 1 {
		if _, err := Load([]byte(file[:n])); err == nil {
			t.Fatalf("the first %d of %d bytes are a level", n, len(file))
		}
	}
	for bad, want := range map[string]string{
		"": "empty", "# nothing\n": "empty", "overtime-level 2\nend\n": "empty", "overtime-level 3\n": "upgrade",
		file + file: "damaged", file[len("overtime-level 2"):]: "damaged", "<<<<<<< HEAD\n" + file: "line 1;",
		strings.Replace(file, " 500 ", " 0 ", 1): "damaged", string(released[:len(released)-2]): "cut off",
		strings.Replace(file, "solid 3 4 5", "solid 3 4 5 0", 1): "damaged", "again yard\n": "damaged",
	} {
		if _, err := Load([]byte(bad)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%.30q: got %v, want %q", bad, err, want)
		}
	}
}

func TestReleasedFileCannotLoseASolid(t *testing.T) {
	solids := released[:bytes.Index(released, []byte("\nwalk"))+1]
	n := 0
	for line := range bytes.Lines(solids) {
		n += len(line)
		if _, err := Load(solids[:n]); err == nil {
			t.Fatalf("the first %d bytes are a level", n)
		}
	}
	_, rest, _ := strings.Cut(string(solids), "\n") // as the error says
	if len(load(t, rest).Mesh.triangles) != len(load(t, string(released)).Mesh.triangles) {
		t.Error("some solids come after the navigation mesh")
	}
}

func FuzzLoad(f *testing.F) {
	f.Add([]byte(sample()))
	f.Add([]byte("file 31 a\nv 0 0 0\nsolid 0 0 0\nwalk 0 0 0\n"))
	f.Fuzz(func(t *testing.T, static []byte) {
		levels, err := Load(static)
		if (err == nil) == (len(levels) == 0) {
			t.Fatal(levels, err)
		}
		for _, l := range levels {
			if route := l.Route(Vec{}, Vec{X: 9}); (route == nil) != (l.navigation.triangles == nil) {
				t.Fatal("the route is", route)
			}
		}
	})
}

func TestSettingsChooseLevels(t *testing.T) {
	files := fstest.MapFS{
		"a/Old Mill.txt": {Data: released}, "a/yard.txt": {Data: []byte("\ufeff" + sample())}, "a/._yard.txt": {},
		"b/empty.txt": {}, "b/huge.txt": {Data: make([]byte, maxStatic)}, "c/README.md": {},
	}
	for _, c := range []struct {
		folder, settings, want string
		isSettings             bool
	}{
		{"a", "", "[Old Mill yard]", false},
		{"a", `{"level": "yard", "points": 3}`, "[yard]", false},
		{"a", `{"level": "yard, Old Mill"}`, "[yard Old Mill]", false},
		{"a", `{"level": "../b/empty"}`, `choose from ["Old Mill" "yard"]`, true},
		{"a", `{"level": "` + strings.Repeat("Old Mill,", 999) + `yard, Old Mill"}`, "Mill yard Old Mill]", false},
		{"a", `{"level": 2}`, "string", true},
		{"b", `{"level": "empty"}`, "empty.txt is empty", false},
		{"b", `{"level": "huge"}`, "15 MiB", true},
		{"c", "", "no level file", false},
		{"d", "", "cannot list", false},
	} {
		levels, err := Load(Static(files, c.folder)(game.Setup{Settings: []byte(c.settings)}))
		var names []string
		for _, l := range levels {
			names = append(names, l.Name)
		}
		if !strings.Contains(fmt.Sprint(names, err), c.want) || errors.Is(err, game.ErrSettings) != c.isSettings {
			t.Errorf("%v: got %v, %v", c, names, err)
		}
	}
}

func TestAreaIsTheUnionOfItsShapes(t *testing.T) {
	area := load(t, sample()).Areas["bomb site"][0]
	for p, want := range map[Vec]bool{
		{}: true, {0.5, 0.5, 0}: true, {1.5, 2.5, 0}: true, {1.5, 0.5, 0}: false, {0, -0.1, 0}: false, {0, 9, 0}: false,
	} {
		if area.Contains(p) != want || area.Name != "Site A" {
			t.Errorf("%s contains %v: %t", area.Name, p, !want)
		}
	}
}

func TestDoorTurnsAroundItsHinge(t *testing.T) {
	door := load(t, sample()).Doors[0]
	for _, open := range []float64{0, 1} {
		w := World{door.At(open)}
		if w.Clear(Vec{6, 1, 3}, Vec{6, 1, -3}) != (open == 1) || w.Clear(Vec{0, 1, -1}, Vec{9, 1, -1}) != (open == 0) {
			t.Errorf("at %v, the door blocks the wrong ray", open)
		}
	}
}

func TestTurnedSolidEqualsTurnedTriangles(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 3))
	for range 2000 {
		faces := Box(random(r, 1), Vec{3, 2, 1})
		s := Solid{NewMesh(faces), random(r, 1), random(r, 3)}
		turn := s.rotation()
		for i := range 3 * len(faces) {
			faces[i/3][i%3] = turn.toWorld(faces[i/3][i%3]).Add(s.Offset)
		}
		from, to := random(r, 1).Unit().Scale(9), random(r, 2)
		probe := func(w World) []Vec {
			ray, _ := w.Raycast(from, to)
			sweep, _ := w.Sweep(walker.Capsule, from, to.Sub(from))
			out := w.Overlap(walker.Capsule, from.Lerp(to, sweep.Fraction+0.01))
			return []Vec{ray.Point, ray.Normal, {X: sweep.Fraction}, sweep.Normal, out}
		}
		got, want := probe(World{s}), probe(World{{Mesh: NewMesh(faces)}})
		if !slices.EqualFunc(got, want, func(a, b Vec) bool { return a.Sub(b).Len() < 0.03 }) {
			t.Fatalf("turned by %v: got %v, want %v", s.Turn, got, want)
		}
	}
}

// The released navigation mesh also lies inside solids, and on top of walls.
func TestRouteEndsNearAGoalThatCannotBeReached(t *testing.T) {
	l := load(t, string(released))
	w, from, inside := World{{Mesh: l.Mesh}}, l.Markers["red_spawn"][0].Position, 0
	for _, triangle := range l.navigation.triangles {
		goal := triangle.center()
		if w.Encloses(goal.Up(0.5)) {
			inside++
		}
		route := l.Route(from, goal)
		if end := route[len(route)-1]; w.Encloses(end.Up(1)) || goal.Y < 3.5 && end.Sub(goal).Len() > 3.5 {
			t.Errorf("the route to %v ends at %v", goal, end)
		}
	}
	r := game.NewRand(1)
	for range 100 {
		goal := l.RandomPoint(from, r)
		if route := l.Route(from, goal); route[len(route)-1].Sub(goal).Len() > 1e-6 {
			t.Errorf("the random point %v cannot be reached", goal)
		}
	}
	if inside == 0 || l.Route(from, Vec{X: math.NaN()}) != nil || load(t, sample()).Route(Vec{}, Vec{}) != nil {
		t.Errorf("%d goals were inside solids, or there is a route without a goal or a mesh", inside)
	}
}

func TestFallsOnlyOverEdges(t *testing.T) {
	ramp := func(rise float64) []Triangle { return []Triangle{{{1, 0, -9}, {1, 0, 9}, {6, 5 * rise, 0}}} }
	floor := func(gap, y float64) []Triangle { return Box(Vec{3 + gap, y - 1, 0}, Vec{4, 2, 4}) }
	for name, c := range map[string]struct {
		beyond []Triangle
		want   bool
	}{
		"nothing": {nil, true}, "ledge": {floor(0, -0.6), true}, "gap": {floor(1, 0), true},
		"cliff": {ramp(-1.3), true},
		"crack": {floor(0.25, 0), false}, "stair down": {floor(0, -0.33), false}, "stair up": {floor(0, 0.33), false},
		"wall": {floor(0, 2), false}, "ramp up": {ramp(0.96), false}, "ramp down": {ramp(-0.96), false},
	} {
		w := World{{Mesh: NewMesh(append(Box(Vec{Y: -1}, Vec{2, 2, 2}), c.beyond...))}}
		if walker.Falls(w, Vec{Y: skin}, Vec{X: 3}) != c.want {
			t.Errorf("%s: falls is %t", name, !c.want)
		}
	}
}

// As TestGolden, for routes, sight and turned solids.
func TestGoldenLevel(t *testing.T) {
	l, door, h := load(t, string(released)), load(t, sample()).Doors[0], fnv.New64a()
	r, sight := rand.New(rand.NewPCG(1, 4)), Sight{walker.Capsule, 1.6, 6, 7, 1.2, 0.1}
	for i := range 300 {
		door.Turn = random(r, 2)
		w := World{{Mesh: l.Mesh}, door.At(float64(i) / 300)}
		b, goal := Body{Position: door.Start.Add(random(r, 2).Flat()).Up(0.1), Velocity: random(r, 6)}, random(r, 20)
		eyes := sight.Eyes(w, b, 0.13)
		for _, result := range []any{
			l.Route(b.Position, goal), eyes, sight.Sees(w, eyes, goal), walker.Move(w, b, 0.3),
			walker.Falls(w, b.Position, b.Velocity),
		} {
			if err := binary.Write(h, binary.LittleEndian, result); err != nil {
				t.Fatal(err)
			}
		}
	}
	if got := h.Sum64(); got != 0xea6a06f28831fa00 {
		t.Errorf("the hash is %#x", got)
	}
}

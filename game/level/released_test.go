package level

import (
	"fmt"
	"os"
	"slices"
	"testing"
)

// Static of commit 4e77b4b4 wrote the file, for a rotation of two levels in format 2 that repeats the first.
func TestReleasedStaticData(t *testing.T) {
	static, err := os.ReadFile("testdata/4e77b4b4/static.txt")
	if err != nil {
		t.Fatal(err)
	}
	levels, err := Load(static)
	var got []string
	for _, l := range levels {
		got = append(got, fmt.Sprintf("%s %x: %d triangles, %d doors, %d areas, %d markers",
			l.Name, l.Checksum, len(l.Mesh.triangles), len(l.Doors), len(l.Areas), len(l.Markers)))
	}
	const yard = "yard 6294ce67: 12 triangles, 1 doors, 1 areas, 1 markers"
	want := []string{yard, "shooter a92d9909: 620 triangles, 0 doors, 0 areas, 2 markers", yard}
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("%q, error %v", got, err)
	}
}

package level

import (
	"errors"
	"runtime"
	"strconv"
	"strings"
	"sync"
)

// inModule is true in a prediction module, which has 256 MiB of memory.
const inModule = runtime.GOOS == "wasip1"

const (
	// maxCached is the size of the files, in bytes, above which a cache is emptied.
	maxCached = 64 << 20
	// maxCachedTightly replaces it where memory is tight.
	maxCachedTightly = 1 << 20
	// maxPredicted is the number of triangles that a prediction module can parse and keep beside 15 MiB of files, while
	// half of its memory is left to garbage. The exporter has the same number.
	maxPredicted = 400_000
)

// loaded has the levels that were parsed, by the keys of their files.
var loaded struct {
	sync.Mutex
	levels map[string]*Level
	bytes  int

	// The last file that a prediction module has refused, because prediction asks again for each state.
	refused []byte
	refusal error
}

// load parses a file, unless it has seen the key before. If memory is tight, a large level replaces all others.
func (f file) load(tight bool) (*Level, error) {
	loaded.Lock()
	if tight && isSame(loaded.refused, f.key) {
		defer loaded.Unlock()
		return nil, loaded.refusal
	}
	l := loaded.levels[string(f.key)]
	replaces := l == nil && tight && loaded.bytes+len(f.key) > maxCachedTightly
	if replaces {
		loaded.levels, loaded.bytes = nil, 0
		loaded.refused = nil
	}
	loaded.Unlock()
	if l != nil {
		return l, nil
	}
	if replaces {
		runtime.GC()
		defer runtime.GC() // or the heap would grow to twice what parsing has needed
	}
	key := string(f.key)
	text := key[len(key)-f.size:]
	triangles := countTriangles(text)
	if tight && triangles > maxPredicted {
		return nil, f.refuse("has " + strconv.Itoa(triangles) + " triangles, and prediction can load " +
			strconv.Itoa(maxPredicted) + "; simplify its colliders")
	}
	l, err := parse(text, triangles) // without the lock, for which other matches would wait
	if err != nil && tight {
		return nil, f.refuse(err.Error())
	} else if err != nil {
		return nil, f.fail(err.Error())
	}
	l.Name, l.triangles = f.name, triangles
	loaded.Lock()
	defer loaded.Unlock()
	if loaded.bytes += len(key); loaded.levels == nil || loaded.bytes > maxCached {
		loaded.levels, loaded.bytes = map[string]*Level{}, len(key)
	}
	loaded.levels[key] = l
	return l, nil
}

// refuse is fail for an error that load remembers.
func (f file) refuse(text string) error {
	err := f.fail(text)
	loaded.Lock()
	defer loaded.Unlock()
	loaded.refused, loaded.refusal = f.key, err
	return err
}

// isSame reports whether two slices are the same bytes in memory, and not empty.
func isSame(a, b []byte) bool { return len(a) > 0 && len(a) == len(b) && &a[0] == &b[0] }

// fail returns an error that continues a sentence about the file.
func (f file) fail(text string) error {
	if f.name == "" {
		return errors.New("the level file " + text)
	}
	return errors.New("the level file " + f.name + ".txt " + text)
}

// countTriangles counts those of all kinds in a file, without parsing it.
func countTriangles(text string) (n int) {
	for line := range lines(text, true) {
		if strings.HasPrefix(line, "solid") || strings.HasPrefix(line, "walk") || strings.HasPrefix(line, "face") {
			n++
		}
	}
	return n
}

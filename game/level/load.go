package level

import (
	"bytes"
	"errors"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"

	"github.com/overtime-server/overtime/game"
)

// A match's static data has a line "file LENGTH NAME" before the bytes of each file, and a line "again NAME" where a
// rotation repeats one. Def.Static cannot fail, so the data may be the text of an error instead, after one of the other
// two prefixes.
const (
	filePrefix     = "file "
	againPrefix    = "again "
	errorPrefix    = "error "
	settingsPrefix = "settings "
)

// Files are the level files of a match, of which only those that are asked for are parsed. Any goroutine may use them.
type Files struct {
	// Names has the levels in the order in which they take turns. There is at least one, and they may repeat. Do not
	// change it.
	Names []string

	files []file // in the same order
	last  atomic.Pointer[Level]
}

// file is a part of a match's static data.
type file struct {
	name string
	key  []byte // its first line, if it has one, and its content
	size int    // of that content
}

// Open returns the files in a match's static data, which is from [Static], or else the content of one level file. It
// parses none of them, and keeps static, which must not change.
//
// It fails if the files are too large for clients. If the match's settings name a level that does not exist, the error
// wraps [game.ErrSettings].
func Open(static []byte) (*Files, error) {
	if text, ok := bytes.CutPrefix(static, []byte(settingsPrefix)); ok {
		return nil, settingsError(text)
	}
	if text, ok := bytes.CutPrefix(static, []byte(errorPrefix)); ok {
		return nil, errors.New(string(text))
	}
	all := &Files{}
	for len(static) > 0 || all.files == nil {
		f, rest, ok := all.cut(static)
		if !ok {
			return nil, errDamaged
		}
		all.Names, all.files = append(all.Names, f.name), append(all.files, f)
		static = rest
	}
	return all, nil
}

// cut returns the first file of some static data, which follows the files so far.
func (all *Files) cut(static []byte) (f file, rest []byte, ok bool) {
	if entry, ok := bytes.CutPrefix(static, []byte(againPrefix)); ok {
		name, rest, _ := bytes.Cut(entry, []byte("\n"))
		if i := slices.Index(all.Names, string(name)); i >= 0 {
			return all.files[i], rest, true
		}
		return file{}, nil, false
	}
	entry, ok := bytes.CutPrefix(static, []byte(filePrefix))
	if !ok {
		return file{key: static, size: len(static)}, nil, true
	}
	head, body, _ := bytes.Cut(entry, []byte("\n"))
	length, name, _ := strings.Cut(string(head), " ")
	n, err := strconv.Atoi(length)
	if err != nil || n < 0 || n > len(body) {
		return file{}, nil, false
	}
	return file{name, static[:len(static)-len(body)+n], n}, body[n:], true
}

// Load returns the level of a name. It is fast enough for every tick while the name stays the same.
//
// It fails if the name is not in Names, or if the file is empty, cut off, damaged or of a later format. In a prediction
// module, it also fails for a level that is not [Level.Predictable], and keeps only one large level in memory. It
// needs the exact bytes of Names there, while a server also accepts another normal form of Unicode.
func (all *Files) Load(name string) (*Level, error) {
	if l := all.last.Load(); l != nil && l.Name == name {
		return l, nil
	}
	i := indexOfName(all.Names, name)
	if i < 0 {
		return nil, errors.New("the match has no level " + strconv.Quote(name))
	}
	if l := all.last.Load(); l != nil && l.Name == all.Names[i] {
		return l, nil
	}
	all.last.Store(nil) // frees its memory for the next one
	l, err := all.files[i].load(inModule)
	all.last.Store(l)
	return l, err
}

// Load returns all levels in a match's static data, in the order of [Files.Names]. It remembers what it has read, so
// call it at the start of every round and for every bot. A predicting client should use [Open] instead, because it
// stands still while it parses.
//
// It fails as Open does, or if a file is empty, cut off, damaged or of a later format.
func Load(static []byte) ([]*Level, error) {
	all, err := Open(static)
	if err != nil {
		return nil, err
	}
	levels := make([]*Level, len(all.files))
	for i, f := range all.files {
		if first := slices.Index(all.Names, f.name); first < i && isSame(all.files[first].key, f.key) {
			levels[i] = levels[first]
		} else if levels[i], err = f.load(false); err != nil {
			return nil, err
		}
	}
	return levels, nil
}

var errDamaged = errors.New("level: the match's static data is damaged")

type settingsError string

func (e settingsError) Error() string { return game.ErrSettings.Error() + ": " + string(e) }
func (e settingsError) Unwrap() error { return game.ErrSettings }

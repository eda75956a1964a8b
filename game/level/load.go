package level

import (
	"bytes"
	"errors"
	"slices"
	"strconv"
	"strings"
	"sync"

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

// Load returns the levels in a match's static data, which is from [Static], or else the content of one level file.
// There is at least one. It remembers what it has read, so call it at the start of every round and for every bot.
//
// It fails if a file is empty, cut off, damaged or of a later format, or if the files are too large for clients. If the
// match's settings name a level that does not exist, the error wraps [game.ErrSettings].
func Load(static []byte) ([]*Level, error) {
	if text, ok := bytes.CutPrefix(static, []byte(settingsPrefix)); ok {
		return nil, settingsError(text)
	}
	if text, ok := bytes.CutPrefix(static, []byte(errorPrefix)); ok {
		return nil, errors.New(string(text))
	}
	var levels []*Level
	for len(static) > 0 || levels == nil {
		if entry, ok := bytes.CutPrefix(static, []byte(againPrefix)); ok {
			name, rest, _ := bytes.Cut(entry, []byte("\n"))
			i := slices.IndexFunc(levels, func(l *Level) bool { return l.Name == string(name) })
			if i < 0 {
				return nil, errDamaged
			}
			levels, static = append(levels, levels[i]), rest
			continue
		}
		name, file, rest := "", static, []byte(nil)
		if entry, ok := bytes.CutPrefix(static, []byte(filePrefix)); ok {
			head, body, _ := bytes.Cut(entry, []byte("\n"))
			length, title, _ := strings.Cut(string(head), " ")
			n, err := strconv.Atoi(length)
			if err != nil || n < 0 || n > len(body) {
				return nil, errDamaged
			}
			name, file, rest = title, body[:n], body[n:]
		}
		l, err := loadFile(static[:len(static)-len(rest)], name, file)
		if err != nil {
			return nil, err
		}
		levels, static = append(levels, l), rest
	}
	return levels, nil
}

var errDamaged = errors.New("level: the match's static data is damaged")

type settingsError string

func (e settingsError) Error() string { return game.ErrSettings.Error() + ": " + string(e) }
func (e settingsError) Unwrap() error { return game.ErrSettings }

// maxCached is the size of the files, in bytes, above which a cache is emptied.
const maxCached = 64 << 20

var loaded struct {
	sync.Mutex
	levels map[string]*Level
	bytes  int
}

// loadFile parses a file, unless it has seen the key before.
func loadFile(key []byte, name string, file []byte) (*Level, error) {
	loaded.Lock()
	l := loaded.levels[string(key)]
	loaded.Unlock()
	if l != nil {
		return l, nil
	}
	entry := string(key)
	l, err := parse(entry[len(key)-len(file):]) // without the lock, for which other matches would wait
	if err != nil {
		if name != "" {
			name = " " + name + ".txt"
		}
		return nil, errors.New("the level file" + name + " " + err.Error())
	}
	l.Name = name
	loaded.Lock()
	defer loaded.Unlock()
	if loaded.bytes += len(key); loaded.levels == nil || loaded.bytes > maxCached {
		loaded.levels, loaded.bytes = map[string]*Level{}, len(key)
	}
	loaded.levels[entry] = l
	return l, nil
}

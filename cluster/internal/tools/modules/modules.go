// Package modules has the games' rules for browsers, as overtime page makes them: it finds them in a folder, also when they come while the node runs, and
// serves them by their content.
package modules

import (
	"bytes"
	"compress/gzip"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"net/http"
	"path"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
	"github.com/overtime-server/overtime/netcode/web"
)

const (
	lookEvery = 2 * time.Second
	maxBytes  = 64 << 20 // of a file
	kept      = 8        // modules that are served though newer ones are there: pages may still load them

	maxUnpacked = 256 << 20 // bytes of a module
	searchDepth = 3         // levels of folders
)

// Store has the modules of some games. All methods may be called from any goroutine.
type Store struct {
	files fs.FS
	games []game.Def
	log   *slog.Logger

	present []string // modules found when Run began; only Run uses it

	mu   sync.Mutex // guards the following
	all  []*module  // newest last
	seen map[string]string
}

// module is one game's rules.
type module struct {
	http.Handler
	hash string
	size int // bytes that a browser downloads
}

// New returns a store of what is in files; nil: nothing ever is, and Run must not be called.
func New(files fs.FS, games []game.Def, log *slog.Logger) *Store {
	return &Store{files: files, games: games, log: log, seen: map[string]string{}}
}

// Name is the name of a game's module, without the ending that says how it is compressed: .br or .gz.
func Name(def game.Def) string {
	return def.Name + "-" + strconv.FormatUint(uint64(def.Version), 10) + ".wasm"
}

// Run looks for modules until ctx ends, and tells the hashes by game, at first and at every change: "" for a game that can be played ahead and has none yet. Those are
// logged once.
func (s *Store) Run(ctx context.Context, tell func(hashes map[string]string)) {
	t := time.NewTicker(lookEvery)
	defer t.Stop()
	hashes, packages := map[string]string{}, map[string]string{}
	for _, g := range s.games {
		if at := Package(g); at != "" {
			hashes[g.Name], packages[g.Name] = "", at
		}
	}
	if len(packages) > 0 {
		s.present = search(s.files)
	}
	for first := true; ; first = false {
		if s.look(hashes) || first {
			now := map[string]string{}
			for k, v := range hashes {
				now[k] = v
			}
			tell(now)
		}
		if first {
			s.advise(hashes, packages)
		}
		select {
		case <-ctx.Done():
			return
		case <-t.C:
		}
	}
}

// Unserved returns the hashes for a node without modules. They are empty, and only make it send a match's settings to
// clients that bring their own module.
func Unserved(games []game.Def) map[string]string {
	hashes := map[string]string{}
	for _, g := range games {
		if Package(g) != "" {
			hashes[g.Name] = ""
		}
	}
	return hashes
}

// look reads what is new, and reports whether anything is.
func (s *Store) look(hashes map[string]string) (changed bool) {
	for _, g := range s.games {
		names := []string{s.locate(g)}
		if _, err := fs.Stat(s.files, g.Name+scriptCode+".gz"); err == nil {
			names = []string{g.Name + scriptModule, g.Name + scriptCode}
		}
		state := s.stateOf(names)
		if state == "" || s.seen[names[0]] == state {
			continue
		}
		s.seen[names[0]] = state
		parts, err := readAll(s.files, names)
		if err != nil {
			s.log.Warn("cannot read the prediction module", "game", g.Name, "err", err)
			continue
		}
		hash, size := parts[0].hash, parts[0].size
		for _, m := range parts[1:] {
			hash, size = Pair(hash, m.hash), size+m.size
		}
		if hashes[g.Name] != hash {
			hashes[g.Name], changed = hash, true
			for _, m := range parts {
				s.add(m)
			}
			s.log.Info("prediction module loaded", "game", g.Name, "bytes", size)
		}
	}
	return changed
}

// stateOf returns a text that changes with the files of some names, or "" if one is missing.
func (s *Store) stateOf(names []string) (state string) {
	for _, name := range names {
		for _, end := range []string{".br", ".gz"} {
			info, err := fs.Stat(s.files, name+end)
			if err != nil || !info.Mode().IsRegular() || info.Size() > maxBytes {
				return ""
			}
			state += fmt.Sprint(info.Size(), info.ModTime().UnixNano(), " ")
		}
	}
	return state
}

// A game in TypeScript has two files, whose names are the game's with these endings: the module of all such games, and
// its own script.
const (
	scriptModule = ".predict.wasm"
	scriptCode   = ".predict.js"
)

// Pair returns what clients are told in place of one hash.
func Pair(module, script string) string { return module + "+" + script }

// locate returns the path of a game's module without its ending.
func (s *Store) locate(g game.Def) string {
	for _, found := range s.present {
		if path.Base(found) == Name(g)+".gz" {
			return strings.TrimSuffix(found, ".gz")
		}
	}
	return Name(g)
}

// search lists the modules in files, outermost first. //go:embed keeps the path to a folder, so it looks a few levels
// deep.
func search(files fs.FS) (all []string) {
	for depth := range searchDepth + 1 {
		found, _ := fs.Glob(files, strings.Repeat("*/", depth)+"*.wasm.gz") // the pattern is valid
		all = append(all, found...)
	}
	return all
}

func readAll(files fs.FS, names []string) (all []*module, err error) {
	for _, name := range names {
		m, err := read(files, name)
		if err != nil {
			return nil, err
		}
		all = append(all, m)
	}
	return all, nil
}

func read(files fs.FS, name string) (*module, error) {
	br, err := fs.ReadFile(files, name+".br")
	if err != nil {
		return nil, err
	}
	gz, err := fs.ReadFile(files, name+".gz")
	if err != nil {
		return nil, err
	}
	z, err := gzip.NewReader(bytes.NewReader(gz))
	if err != nil {
		return nil, fmt.Errorf("%s.gz: %w", name, err)
	}
	body, err := io.ReadAll(io.LimitReader(z, maxUnpacked+1))
	if err == nil && len(body) > maxUnpacked {
		err = fmt.Errorf("larger than %d MiB", maxUnpacked>>20)
	}
	if err != nil {
		return nil, fmt.Errorf("%s.gz: %w", name, err)
	}
	sum := sha256.Sum256(body)
	hash := hex.EncodeToString(sum[:16])
	contentType := "application/wasm"
	if strings.HasSuffix(name, scriptCode) {
		contentType = "text/javascript; charset=utf-8"
	}
	return &module{web.Precompressed(contentType, hash, bytes.Clone(body), gz, br), hash, len(br)}, nil
}

func (s *Store) add(m *module) {
	s.mu.Lock()
	defer s.mu.Unlock()
	same := func(other *module) bool { return other.hash == m.hash } // games in TypeScript share their module
	s.all = append(slices.DeleteFunc(s.all, same), m)
	if len(s.all) > len(s.games)+kept {
		s.all = s.all[1:]
	}
}

// advise says in one line which command makes what is missing.
func (s *Store) advise(hashes, packages map[string]string) {
	var names, missing []string
	for _, g := range s.games {
		if at := packages[g.Name]; at != "" && hashes[g.Name] == "" {
			names, missing = append(names, g.Name), append(missing, at)
			if len(s.present) > 0 {
				s.log.Warn("no prediction module matches this version of the game: rebuild it", "game", g.Name,
					"want", Name(g)+".gz and .br", "found", strings.Join(s.present, ","))
			}
		}
	}
	if len(names) > 0 {
		s.log.Info("client-side prediction is off: no prediction module found", "games", strings.Join(names, ","),
			"fix", "overtime build, or overtime page "+strings.Join(missing, " "))
	}
}

// Predicts reports whether a game can be played ahead.
func Predicts(g game.Def) bool { return newSeer(g) != nil }

// newSeer returns a match of such a game, or nil.
func newSeer(g game.Def) game.Match {
	defer func() { _ = recover() }() // the match will say it
	g = g.WithDefaults()
	setup := game.Setup{Seed: 1, Round: 1, Hz: g.Hz, Seats: g.Seats}
	if g.Static != nil {
		setup.Static = g.Static(setup)
	}
	m, err := g.New(setup)
	if _, ok := m.(game.Seer); !ok || err != nil {
		return nil
	}
	return m
}

// Package returns the package of a game's rules where they can be played ahead and are in Go, else "".
func Package(g game.Def) string {
	m := newSeer(g)
	if m == nil {
		return ""
	}
	if m, ok := structs.Inspect(m); ok {
		return m.RulesPackage()
	}
	t := reflect.TypeOf(m)
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	return t.PkgPath()
}

// ServeHTTP answers GET /v1/rules/{hash}.
func (s *Store) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	m := s.find(r.PathValue("hash"))
	if m == nil {
		w.Header().Set("Cache-Control", "no-store") // another node may have it, or this one after its deploy
		http.Error(w, "no such prediction module", http.StatusNotFound)
		return
	}
	w.Header().Set("Cache-Control", "public, max-age=31536000, immutable")
	m.ServeHTTP(w, r)
}

func (s *Store) find(hash string) *module {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, m := range s.all {
		if m.hash == hash {
			return m
		}
	}
	return nil
}

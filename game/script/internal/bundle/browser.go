package bundle

import (
	"context"
	"fmt"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/overtime-server/overtime/game/private"
)

// A link is an Import of js/build/browser.ts.
type link struct {
	From    string `json:"from"`
	Written string `json:"written"`
	To      string `json:"to"`
	Cause   string `json:"cause"`
}

// ForBrowsers returns the game of a name as a script for the prediction module, without the private files. An error may
// also say what the game needs of those files.
func (c *Compiler) ForBrowsers(ctx context.Context, game string) ([]byte, error) {
	hidden, names, err := c.privateImports(ctx)
	if err != nil {
		return nil, err
	}
	r, err := c.ask(ctx, map[string]any{"job": "browser", "game": game, "hidden": hidden})
	if i := slices.IndexFunc(r.Files, func(file string) bool { return names(file) != nil }); err == nil && i >= 0 {
		return nil, fmt.Errorf("%s cannot be kept from players; import it by a relative path", r.Files[i])
	}
	return []byte(r.Code), err
}

// ForLocalMatches returns the whole game as a script for the module of local matches, and its declaration. It refuses
// a game that imports a private file.
func (c *Compiler) ForLocalMatches(ctx context.Context) (code, declaration []byte, err error) {
	hidden, names, err := c.privateImports(ctx)
	if err != nil {
		return nil, nil, err
	}
	const advice = "players would get it. Export rules from %s that do without it"
	if len(hidden) > 0 {
		first := slices.MinFunc(hidden, func(a, b link) int { return strings.Compare(a.From+a.To, b.From+b.To) })
		return nil, nil, fmt.Errorf("%s imports %s, which is private, but "+advice, first.From, first.Written,
			filepath.Base(c.Entry))
	}
	r, err := c.ask(ctx, map[string]any{"job": "local"})
	if i := slices.IndexFunc(r.Files, func(file string) bool { return names(file) != nil }); err == nil && i >= 0 {
		return nil, nil, fmt.Errorf("%s is private, but "+advice, r.Files[i], filepath.Base(c.Entry))
	}
	return []byte(r.Code), []byte(r.Declaration), err
}

// privateImports returns the game's imports of private files, and the result of private.Names.
func (c *Compiler) privateImports(ctx context.Context) ([]link, func(file string) []string, error) {
	names, err := private.Names(filepath.Dir(c.Entry))
	if err != nil {
		return nil, nil, err
	}
	all, err := c.ask(ctx, map[string]any{"job": "imports"})
	if err != nil {
		return nil, nil, err
	}
	var hidden []link
	for _, l := range all.Imports {
		written := l.Written
		if strings.HasPrefix(written, ".") { // of a symbolic link outside the game's folder, only that has the name
			written = path.Join(path.Dir(l.From), written)
		} else if strings.Contains(l.To, "node_modules/") {
			continue
		}
		paths := append(names(l.To), written)
		if i := slices.IndexFunc(paths, private.InSource); i >= 0 {
			l.Cause = private.Cause(paths[i])
			hidden = append(hidden, l)
		}
	}
	return hidden, names, nil
}

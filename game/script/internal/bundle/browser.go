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
}

// ForBrowsers returns the game of a name as a script for the prediction module, without the private files. An error may
// also say what the game needs of those files.
func (c *Compiler) ForBrowsers(ctx context.Context, game string) ([]byte, error) {
	names, err := private.Names(filepath.Dir(c.Entry))
	if err != nil {
		return nil, err
	}
	all, err := c.ask(ctx, map[string]any{"job": "imports"})
	if err != nil {
		return nil, err
	}
	hidden := slices.DeleteFunc(all.Imports, func(l link) bool {
		if strings.HasPrefix(l.Written, ".") { // of a symbolic link outside the game's folder, only that has the name
			l.Written = path.Join(path.Dir(l.From), l.Written)
		} else if strings.Contains(l.To, "node_modules/") {
			return true
		}
		return names(l.To) == nil && !private.InSource(l.Written)
	})
	r, err := c.ask(ctx, map[string]any{"job": "browser", "game": game, "hidden": hidden})
	if i := slices.IndexFunc(r.Files, func(file string) bool { return names(file) != nil }); err == nil && i >= 0 {
		return nil, fmt.Errorf("%s cannot be kept from players; import it by a relative path", r.Files[i])
	}
	return []byte(r.Code), err
}

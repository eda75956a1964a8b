package main

import (
	"fmt"
	"maps"
	"path/filepath"

	"github.com/overtime-server/overtime/cluster/server"
	"github.com/overtime-server/overtime/cmd/overtime/internal/localgame"
	"github.com/overtime-server/overtime/cmd/overtime/internal/project"
)

func localFlag(c *server.Call) *bool {
	return c.Flags.Bool("local", true, "add the files for local matches to the web client, if the game asks for them")
}

// buildLocal is localgame.Builder.Build.
func buildLocal(c *server.Call, p *project.Project, packages []project.Package) (map[string][]byte, error) {
	builder := localgame.Builder{Project: p, Predictor: newPredictor(c), Say: lineWriter(c)}
	files, err := builder.Build(c.Context, packages)
	if err != nil {
		return nil, fmt.Errorf("%w\nTo do without local matches, use --local=false", err)
	}
	return files, nil
}

// noPageForLocal is the warning for a server that has no web client to which the files of a local game could be added.
const noPageForLocal = "warning: the server has no web client, so it gets no local game: overtime zip --page packs both"

// addLocalOverlay adds the files of a local game to the web client that a program in Go embeds. overlay may be nil.
func addLocalOverlay(c *server.Call, p *project.Project, packages []project.Package,
	overlay map[string][]byte,
) (map[string][]byte, error) {
	files, err := buildLocal(c, p, packages)
	if files == nil {
		return overlay, err
	}
	pages, all := embeddedPages(p, packages), map[string][]byte{}
	if len(pages) == 0 {
		fmt.Fprintln(c.Stderr, noPageForLocal)
	}
	maps.Copy(all, overlay)
	for _, page := range pages {
		for name, content := range files {
			all[filepath.Join(page, filepath.FromSlash(name))] = content
		}
	}
	return all, nil
}

package develop

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"

	"github.com/overtime-server/overtime/cmd/overtime/internal/engines"
	"github.com/overtime-server/overtime/cmd/overtime/internal/project"
	"github.com/overtime-server/overtime/game/script"
	"github.com/overtime-server/overtime/netcode/web"
)

// InstallPackage writes the npm package of the Overtime that a game depends on to a folder, and reports whether that
// has changed the folder.
func InstallPackage(ctx context.Context, p *project.Project, dir string) (changed bool, err error) {
	if p.Script {
		return engines.InstallPackageFrom(web.Source(), dir)
	}
	source, err := p.Run(ctx, "list", "-f", "{{.Dir}}", project.Overtime+"/netcode/web") // also in a vendor folder
	if err != nil {
		return false, err
	}
	return engines.InstallPackage(source, dir)
}

// InstallLibrary writes the package overtime into the folder of a game in TypeScript, and reports whether that has
// changed it.
func InstallLibrary(p *project.Project) (dir string, changed bool, err error) {
	dir = filepath.Join(p.Root, engines.LibraryDir)
	changed, err = engines.InstallLibrary(script.Library(), dir)
	return dir, changed, err
}

// rewritePackages updates the copies of npm packages in a game and its clients, and returns those that have changed.
func rewritePackages(ctx context.Context, p *project.Project) (changed []string, err error) {
	var errs []error
	if p.Script && engines.IsLibrary(filepath.Join(p.Root, engines.LibraryDir)) {
		_, _, err := InstallLibrary(p) // nothing runs that copy, so no page has to reload
		errs = append(errs, err)
	}
	for _, root := range clientRoots(p) {
		for _, dir := range engines.FindPackages(root) {
			wrote, err := InstallPackage(ctx, p, dir)
			if err != nil {
				errs = append(errs, fmt.Errorf("%s: %w", dir, err))
			} else if wrote {
				changed = append(changed, dir)
			}
		}
	}
	return changed, errors.Join(errs...)
}

package develop

import (
	"context"
	"errors"
	"fmt"

	"github.com/overtime-server/overtime/cmd/overtime/internal/engines"
	"github.com/overtime-server/overtime/cmd/overtime/internal/project"
)

// InstallPackage writes the npm package of the Overtime that a game in Go depends on to a folder, and reports whether
// that has changed the folder.
func InstallPackage(ctx context.Context, p *project.Project, dir string) (changed bool, err error) {
	source, err := p.Run(ctx, "list", "-f", "{{.Dir}}", project.Overtime+"/netcode/web") // also in a vendor folder
	if err != nil {
		return false, err
	}
	return engines.InstallPackage(source, dir)
}

// rewritePackages updates the copies of the npm package in a game and its clients, and returns those that have changed.
func rewritePackages(ctx context.Context, p *project.Project) (changed []string, err error) {
	if p.Script { // its package manager installs the client
		return nil, nil
	}
	var errs []error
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

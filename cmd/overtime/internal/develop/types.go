package develop

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"strings"
	"time"

	"github.com/overtime-server/overtime/cmd/overtime/internal/engines"
	"github.com/overtime-server/overtime/cmd/overtime/internal/enums"
	"github.com/overtime-server/overtime/cmd/overtime/internal/project"
)

var (
	errUnknownGame = errors.New("the program has no such game")
	errSiblingGame = errors.New("the game may belong to another program of the module")
)

// clientRoots returns the folders that a game's clients are in: its module, and those that it lists.
func clientRoots(p *project.Project) []string {
	return append([]string{p.OwnRoot()}, engines.Listed(p.RealRoot())...)
}

// RewriteTypes updates every file below some folders that "overtime types" has written, and returns those that changed.
func RewriteTypes(dirs []string, generate func(game, lang string) ([]byte, error)) (changed []string, err error) {
	var errs []error
	for _, dir := range dirs {
		for _, f := range engines.FindGenerated(dir) {
			types, err := generate(f.Game, f.Lang)
			old, _ := os.ReadFile(f.Path)
			if err == nil && !bytes.Equal(bytes.ReplaceAll(old, []byte("\r\n"), []byte("\n")), types) {
				if err = os.WriteFile(f.Path, types, 0o644); err == nil {
					changed = append(changed, f.Path)
				}
			}
			if err != nil && !errors.Is(err, errSiblingGame) {
				errs = append(errs, fmt.Errorf("%s: %w", f.Path, err))
			}
		}
	}
	return changed, errors.Join(errs...)
}

// typesOf returns the types of a game of a running program. Its server has them only in TypeScript.
func typesOf(ctx context.Context, p *project.Project, running *program, game, lang string) ([]byte, error) {
	types, err := fetchTypes(ctx, running.listen, game)
	switch {
	case errors.Is(err, errUnknownGame) && p.HasSiblings:
		return nil, errSiblingGame
	case err != nil:
		return nil, err
	case lang == "typescript":
		return resolve(ctx, p, running.exe, types)
	}
	built := running.exe
	if !hasCommands(ctx, p) {
		built = ""
	}
	return Types(ctx, p, built, game, lang)
}

// Types returns what "overtime types" prints for a game, by default the program's first. built is as in Command.
func Types(ctx context.Context, p *project.Project, built, game, lang string) ([]byte, error) {
	var out, complaint bytes.Buffer
	args := []string{"types", "--lang", lang}
	if game != "" {
		args = append(args, "--", game)
	}
	code, err := Command{Args: args, Built: built, Stdout: &out, Stderr: &complaint}.Run(ctx, p)
	if err == nil && code != 0 {
		reason := strings.TrimPrefix(strings.TrimSpace(complaint.String()), "overtime types: ")
		err = errors.New(cmp.Or(reason, fmt.Sprint("the game's program exited with code ", code)))
	}
	if err != nil {
		return nil, err
	}
	return out.Bytes(), nil
}

// resolve adds to the types that a program has written what it cannot see by reflection.
func resolve(ctx context.Context, p *project.Project, exe string, types []byte) ([]byte, error) {
	if p.Script {
		return declareLiterals(exe, types)
	}
	return enums.Resolve(ctx, p, types)
}

func fetchTypes(ctx context.Context, address, game string) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+address+"/v1/types/"+game, nil)
	if err != nil {
		return nil, err
	}
	request.Close = true
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	switch response.StatusCode {
	case http.StatusOK:
		return io.ReadAll(response.Body)
	case http.StatusNotFound:
		return nil, fmt.Errorf("%s: %w: write the file again with overtime types", game, errUnknownGame)
	}
	return nil, fmt.Errorf("no types for the game %s: %s", game, response.Status)
}

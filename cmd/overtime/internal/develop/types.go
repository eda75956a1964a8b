package develop

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"strings"
	"time"

	"github.com/overtime-server/overtime/cmd/overtime/internal/engines"
	"github.com/overtime-server/overtime/cmd/overtime/internal/project"
)

var (
	errUnknownGame = errors.New("the program has no such game")
	errSiblingGame = errors.New("the game may belong to another program of the module")
)

// clientRoots returns the folders that a game's clients are in: its module, and those that it lists.
func clientRoots(p *project.Project) []string {
	listed, _ := engines.Listed(p.RealRoot()) // rewriteClients reports the error
	return append([]string{p.OwnRoot()}, listed...)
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

// typesOf returns the types of a game of a running program.
func (d *developer) typesOf(ctx context.Context, running *program, game, lang string) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	address := "http://" + running.admin + "/_dev/games/" + url.PathEscape(game) + "/types/" + lang
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
	if err != nil {
		return nil, err
	}
	request.Close = true
	d.authorize(request, running)
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	var answer struct{ Text, Type, Detail string } // the last two are those of a problem
	err = json.NewDecoder(response.Body).Decode(&answer)
	unknown := answer.Type == "urn:overtime:problem:unknown-game"
	switch {
	case response.StatusCode == http.StatusOK:
		return []byte(answer.Text), err
	case response.StatusCode == http.StatusNotFound:
		return nil, errOtherGenerators
	case unknown && d.Project.HasSiblings:
		return nil, errSiblingGame
	case unknown:
		return nil, fmt.Errorf("%s: %w: write the file again with overtime types", game, errUnknownGame)
	}
	return nil, fmt.Errorf("no types for the game %s: %s", game, cmp.Or(answer.Detail, response.Status))
}

// Types returns what "overtime types" prints for a game, by default the program's first.
func Types(ctx context.Context, p *project.Project, game, lang string) ([]byte, error) {
	var out, complaint bytes.Buffer
	args := []string{"types", "--lang", lang}
	if game != "" {
		args = append(args, "--", game)
	}
	code, err := Command{Args: args, Stdout: &out, Stderr: &complaint}.Run(ctx, p)
	if err == nil && code != 0 {
		reason := strings.TrimPrefix(strings.TrimSpace(complaint.String()), "overtime types: ")
		err = errors.New(cmp.Or(reason, fmt.Sprint("the game's program exited with code ", code)))
	}
	if err != nil {
		return nil, err
	}
	return out.Bytes(), nil
}

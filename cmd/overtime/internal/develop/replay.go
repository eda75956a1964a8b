package develop

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/overtime-server/overtime/cmd/overtime/internal/project"
)

// Replay builds a game, and plays a recording in its page at listen until ctx is done. ready is called with the address
// of the page.
func Replay(ctx context.Context, game *project.Project, file, listen string, log io.Writer,
	ready func(url string)) error {
	return built(ctx, game, file, func(exe string, order map[string]any) error {
		if host, port, err := net.SplitHostPort(listen); err == nil && port == "0" {
			free, err := freePorts(1)
			if err != nil {
				return err
			}
			_, port, _ = net.SplitHostPort(free[0])
			listen = net.JoinHostPort(host, port)
		}
		order["Listen"] = listen
		p, err := launch(newLaunchConfig(game, exe, order, log))
		if err != nil {
			return err
		}
		if err := p.await(ctx, "/_replay/look", startLimit); errors.Is(err, errRefused) {
			return fmt.Errorf("the game cannot replay %s", file) // and has said why
		} else if err != nil {
			return err
		}
		ready("http://" + p.listen)
		select {
		case <-p.gone:
			return fmt.Errorf("the program exited (%v)\n%s", p.cmd.ProcessState, p.tail.text())
		case <-ctx.Done():
		}
		p.end(ctx)
		return nil
	})
}

// Report builds a game, and replays a recording with its rules. It puts the report into one, which may stay nil, and
// returns why the match could not be played again.
func Report(ctx context.Context, game *project.Project, file string, log io.Writer, report any) error {
	return built(ctx, game, file, func(exe string, order map[string]any) error {
		answer := exe + ".json"
		order["Answer"] = answer
		p, err := launch(newLaunchConfig(game, exe, order, log))
		if err != nil {
			return err
		}
		select {
		case <-p.gone:
		case <-ctx.Done():
			p.end(ctx)
			return ctx.Err()
		}
		b, err := os.ReadFile(answer)
		if err != nil {
			return fmt.Errorf("the game did not replay the recording: does its main call server.Main or "+
				"cluster.Run?\n%s", p.tail.text())
		}
		var found struct {
			Report json.RawMessage
			Error  string
		}
		if err := json.Unmarshal(b, &found); err != nil {
			return err
		}
		if err := json.Unmarshal(found.Report, report); err != nil {
			return err
		}
		if found.Error != "" {
			return fmt.Errorf("%s", found.Error)
		}
		return nil
	})
}

// built builds a game for the time of a call, which gets the program and an order to play a recording.
func built(ctx context.Context, game *project.Project, file string,
	use func(exe string, order map[string]any) error) error {
	file, err := filepath.Abs(file)
	if err != nil {
		return err
	}
	tmp, err := os.MkdirTemp("", "overtime-replay-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(tmp)
	exe := filepath.Join(tmp, project.Executable("game", runtime.GOOS))
	if err := compile(ctx, game, exe, nil); err != nil {
		return err
	}
	return use(exe, map[string]any{"Replay": file})
}

// past is what shows the last minute of a match. Its methods may be called from any goroutine.
type past struct {
	mu      sync.Mutex // guards the following, and is held while a program starts: there is one at a time
	program *program   // nil: none
	ended   bool       // none is started any more
}

// recording is the end of a match, as one build has played it.
type recording struct {
	name  string // BUILD/MATCH
	file  string
	saved time.Time
}

// recordings lists what there is of running matches and of earlier ones, the latest first.
func (d *developer) recordings() (list []recording) {
	root := filepath.Join(d.tmp, "matches")
	builds, _ := os.ReadDir(root)
	for _, build := range builds {
		dir := filepath.Join(root, build.Name())
		if build.Type().IsRegular() { // names the folder, where the program could not create a link to it
			path, _ := os.ReadFile(dir)
			dir = string(path)
		}
		files, _ := os.ReadDir(dir)
		for _, f := range files {
			match, ok := strings.CutSuffix(f.Name(), ".otj")
			if info, err := f.Info(); ok && err == nil {
				list = append(list, recording{build.Name() + "/" + match, filepath.Join(dir, f.Name()), info.ModTime()})
			}
		}
	}
	slices.SortFunc(list, func(a, b recording) int { return cmp.Or(b.saved.Compare(a.saved), cmp.Compare(a.name, b.name)) })
	return list
}

// show plays a recording in the page of the newest program, and returns where.
func (d *developer) show(ctx context.Context, r recording) (url string, err error) {
	d.past.mu.Lock()
	defer d.past.mu.Unlock()
	p := d.playing()
	if p == nil || d.past.ended {
		return "", fmt.Errorf("the game is not running")
	}
	d.past.endLocked()
	file := filepath.Join(d.tmp, "replay.otj")
	b, err := os.ReadFile(r.file)
	if err == nil {
		err = os.WriteFile(file, b, 0o600) // the match goes on and writes to its own
	}
	if err != nil {
		return "", err
	}
	at, err := freePorts(1)
	if err != nil {
		return "", err
	}
	next, err := launch(d.launchConfig(p.exe, map[string]any{"Replay": file, "Listen": at[0]}, io.Discard))
	if err != nil {
		return "", err
	}
	if err := next.await(ctx, "/_replay/look", startLimit); err != nil {
		return "", fmt.Errorf("%w: %s", err, next.tail.text())
	}
	d.past.program = next
	return "http://" + next.listen, nil
}

// end ends the program, for good.
func (p *past) end() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.ended = true
	p.endLocked()
}

func (p *past) endLocked() {
	if p.program != nil {
		p.program.end(context.Background())
		p.program = nil
	}
}

package develop

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
)

// Follow heeds what the command writes to standard input, and calls end when that is closed: so the command ends this program, or itself.
func (o *Order) Follow(end func(), clock *Clock) {
	replaced := false
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		switch wish, jumps := strings.CutPrefix(lines.Text(), lineJump); {
		case lines.Text() == lineEnd:
			replaced = true
		case jumps:
			fmt.Fprintln(os.Stderr, clock.Jump(wish))
		default:
			Round()
		}
	}
	if !replaced { // the command is gone, and left its folder
		o.Clean()
	}
	end()
}

// Recording plays a recording with the author's rules.
type Recording struct {
	Games  []game.Def
	Replay func(io.Reader, []game.Def) (report any, err error) // at full speed
	Serve  func(context.Context) error                         // in the page of its game, until the context is done
}

// Play plays the recording that the command names, in place of a node, until the command closes standard input. It returns the exit code.
func (o *Order) Play(ctx context.Context, r Recording) int {
	play := r.Serve
	if o.Answer != "" {
		play = func(context.Context) error { return o.answer(&r) }
	}
	ctx, end := context.WithCancel(ctx)
	defer end()
	go func() { // ends with this program
		_, _ = io.Copy(io.Discard, os.Stdin)
		end()
	}()
	if err := play(ctx); err != nil {
		fmt.Fprintln(os.Stderr, err)
		return Refused
	}
	return 0
}

// answer writes what a replay has found out into a file. While a game is developed, the version of its rules does not count.
func (o *Order) answer(r *Recording) error {
	file, err := os.Open(o.Replay)
	if err != nil {
		return err
	}
	defer file.Close()
	head, err := journal.NewReader(file)
	if err != nil {
		return fmt.Errorf("%s: %w", o.Replay, err)
	}
	if _, err := file.Seek(0, io.SeekStart); err != nil {
		return err
	}
	for i := range r.Games {
		r.Games[i] = r.Games[i].WithBuild(head.Header().Version)
	}
	var found struct {
		Report any
		Error  string
	}
	if found.Report, err = r.Replay(file, r.Games); err != nil {
		found.Error = err.Error()
	}
	b, err := json.Marshal(found)
	if err != nil {
		return err
	}
	return os.WriteFile(o.Answer, b, 0o600)
}

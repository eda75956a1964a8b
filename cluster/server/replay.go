package server

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/overtime-server/overtime/cluster"
)

func replay(c *Call) error {
	asJSON := c.Flags.Bool("json", false, "print the report as one line of JSON")
	page := c.Flags.Bool("page", false, "show the match in the game's web client, with a timeline")
	listen := c.Flags.String("listen", "127.0.0.1:0", "`ADDRESS` for --page; port 0 picks a free port")
	tool, dir := c.program.Tool, ""
	if tool != nil {
		c.Flags.StringVar(&dir, "game", "",
			"`DIR` with the game's source; by default the game in this folder, or else the built-in games")
	}
	args, err := c.Parse(1, 1)
	if err != nil {
		return err
	}
	file := args[0]
	if info, err := os.Stat(file); err != nil {
		return err
	} else if info.IsDir() {
		return fmt.Errorf("%s is a folder: name one of the recordings in it", file)
	}
	if dir == "" && tool != nil {
		dir = tool.Find(c)
	}
	if *page {
		ready := func(url string) { fmt.Fprintf(c.Stdout, "%s plays it until you press Ctrl-C\n", url) }
		if dir != "" {
			return tool.ServeReplay(c, dir, file, *listen, ready)
		}
		cfg := c.program.Config
		cfg.Listen = *listen
		return cluster.ServeReplay(c.Context, file, cfg, ready)
	}
	r, unplayed := c.verify(file, dir)
	if unplayed != nil {
		unplayed = fmt.Errorf("%s: %w", file, unplayed)
	}
	if r == nil {
		return unplayed
	}
	if *asJSON {
		err = json.NewEncoder(c.Stdout).Encode(r)
	} else {
		err = printReplay(c.Stdout, r, unplayed == nil)
	}
	switch {
	case err != nil:
		return err
	case unplayed != nil:
		return unplayed
	case r.Corrupt != "":
		return Failure(errors.New(r.Corrupt))
	case r.Differences > 0:
		return Failure(fmt.Errorf("first difference: %s", r.What))
	}
	return nil
}

// verify replays a recording with the game whose source is in dir, or with the program's games if dir is empty.
func (c *Call) verify(file, dir string) (*cluster.ReplayReport, error) {
	if dir != "" {
		return c.program.Tool.Replay(c, dir, file)
	}
	f, err := os.Open(file)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return cluster.Replay(c.Context, f, c.program.Config.Games)
}

// escapeControls keeps text from a recording or a player from taking over the terminal.
func escapeControls(text string) string {
	var b strings.Builder
	for _, r := range text {
		if r != '\n' && r != '\t' && (unicode.IsControl(r) || unicode.Is(unicode.Bidi_Control, r)) {
			b.WriteString(strings.Trim(strconv.QuoteRuneToASCII(r), "'"))
		} else {
			b.WriteRune(r)
		}
	}
	return b.String()
}

// printReplay writes a report for people; if the match was not played again, only what the recording holds.
func printReplay(w io.Writer, r *cluster.ReplayReport, played bool) error {
	line := func(name, format string, args ...any) string {
		return fmt.Sprintf("%-12s %s\n", name, escapeControls(fmt.Sprintf(format, args...)))
	}
	s := line("match", "%s, epoch %d", r.Match, r.Epoch) +
		line("game", "%s, version %d", r.Game, r.Version)
	if !r.Started.IsZero() {
		s += line("started", "%s", r.Started.Format(time.RFC3339))
	}
	s += line("players", "%d", r.Players) +
		line("ticks", "%d, %.1f s at %d Hz", r.Ticks, r.Seconds, r.TickHz)
	if played {
		s += line("replayed in", "%.2f s, %.0f x real time", r.ReplaySeconds, r.Speed) +
			line("checkpoints", "%d", r.Checkpoints)
	}
	if r.VoidTicks > 0 {
		s += line("void ticks", "%d", r.VoidTicks)
	}
	switch {
	case r.Corrupt != "":
		s += line("damaged", "%s", r.Corrupt)
	case r.Torn != "":
		s += line("torn", "%s", r.Torn)
	default:
		s += line("ended", "%s", r.End)
	}
	if played {
		s += line("differences", "%d", r.Differences)
	}
	if r.Differences > 0 {
		s += line("first", "%s", r.What)
		if r.Fields != "" {
			s += line("fields", "%s", r.Fields)
		}
	}
	_, err := io.WriteString(w, s)
	return err
}

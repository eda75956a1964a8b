package simtest

import (
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"time"
)

// logger logs in virtual time.
func (w *World) logger(name string) *slog.Logger {
	level := slog.LevelInfo
	if os.Getenv("SIM_DEBUG") != "" {
		level = slog.LevelDebug
	}
	return slog.New(slog.NewTextHandler(w.Log, &slog.HandlerOptions{Level: level, ReplaceAttr: func(_ []string,
		a slog.Attr) slog.Attr {
		if a.Key == slog.TimeKey {
			a.Value = slog.StringValue(w.Clock())
		}
		if a.Key == slog.MessageKey && strings.HasPrefix(a.Value.String(), "rebalancing a match") {
			w.rebalanced.Store(time.Now().UnixNano())
		}
		return a
	}})).With("on", name)
}

// PrintLog prints the nodes' logs and the command that repeats the run. The folder of -simlogs gets the whole log.
func (w *World) PrintLog() {
	w.Log.Print(w.T)
	w.printCommand()
	if *logFolder == "" {
		return
	}
	file := filepath.Join(*logFolder, fmt.Sprintf("%s-%d.log", strings.ReplaceAll(w.T.Name(), "/", "-"), w.Seed))
	if err := os.WriteFile(file, []byte(w.Log.String()), 0o600); err != nil {
		w.T.Errorf("-simlogs: %v", err)
		return
	}
	w.T.Logf("the whole log: %s", file)
}

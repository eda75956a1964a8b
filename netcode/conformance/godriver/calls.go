package main

import (
	"context"
	"errors"
	"log"
	"os"
	"path/filepath"
	"strings"

	"github.com/overtime-server/overtime/netcode/client"
)

// findPlace asks the server for the place to connect to.
func (t *task) findPlace(ctx context.Context, server *client.Server) (place client.Place, err error) {
	t.load(server)
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	ctx = client.WithQueueStatus(ctx, func(s client.QueueStatus) {
		t.store(server)
		emit("waiting", object{"value": s.Position})
		if s.Position == 99 {
			cancel()
		}
	})
	asked := client.EnterOptions{Game: "drill", MatchName: t.MatchName, Rejoin: t.Rejoin}
	for i := 0; i <= t.Unused && err == nil; i++ {
		switch {
		case t.Match != "":
			place, err = server.Join(ctx, t.Match)
		case t.Queue != "":
			place, err = server.Queue(ctx, t.Queue, client.QueueOptions{})
		default:
			place, err = server.EnterWith(ctx, asked)
		}
	}
	t.store(server)
	if errors.Is(err, context.Canceled) {
		emit("cancelled", object{})
	}
	return place, err
}

func (t *task) load(server *client.Server) {
	if stored, err := os.ReadFile(filepath.Join(t.Folder, "tokens")); t.Folder != "" && err == nil {
		server.Token, server.LineToken, _ = strings.Cut(string(stored), " ")
	}
}

func (t *task) store(server *client.Server) {
	if t.Folder == "" {
		return
	}
	tokens := []byte(server.Token + " " + server.LineToken)
	if err := os.WriteFile(filepath.Join(t.Folder, "tokens"), tokens, 0o600); err != nil {
		log.Fatal(err)
	}
}

// afterWelcome makes the calls that follow the first welcome.
func (t *task) afterWelcome(ctx context.Context, server *client.Server, match string) {
	tell := func(err error) {
		answered := object{}
		if err != nil {
			answered["text"] = err.Error()
		}
		emit("answered", answered)
	}
	if t.Unused > 0 {
		_, _ = server.Quickplay(ctx, "drill") // only the request counts
	}
	if t.Feature == "fallback" {
		tell(server.Report(ctx, client.Report{Match: match, Player: 1, Reason: "cheating"}))
		_, err := server.ReplayLink(ctx, match)
		tell(err)
	}
}

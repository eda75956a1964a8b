//go:build overtimedev

package cluster

import (
	"context"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"strconv"
	"time"

	devel "github.com/overtime-server/overtime/cluster/internal/devtools/develop"
	"github.com/overtime-server/overtime/cluster/internal/modules"
	"github.com/overtime-server/overtime/game"
	_ "github.com/overtime-server/overtime/game/page" // so that go mod vendor keeps what prediction modules need
)

func init() { develop = underDevelopment }

// underDevelopment makes of a node what overtime dev asks for. Started by anybody else it is what it was.
func underDevelopment(ctx context.Context, cfg Config) (context.Context, Config, error) {
	o, given, err := devel.Read()
	if err != nil || !given {
		return ctx, cfg, err
	}
	if o.Command != nil && devel.RunCommand != nil {
		devel.RunCommand(cfg)
	}
	if o.Replay != "" {
		os.Exit(o.Play(ctx, devel.Recording{
			Games:  cfg.Games,
			Replay: func(file io.Reader, games []game.Def) (any, error) { return Replay(ctx, file, games) },
			Serve: func(ctx context.Context) error {
				cfg.Listen = o.Listen
				return ServeReplay(ctx, o.Replay, cfg, func(string) {})
			},
		}))
	}
	cfg.Listen, cfg.Admin, cfg.Gossip, cfg.Link, cfg.Join = o.Listen, o.Admin, o.Gossip, o.Link, o.Join
	cfg.SecretFile, cfg.Proxy, cfg.Public, cfg.EmptyAfter = o.Secret, true, "", time.Minute
	cfg.Advertise, cfg.AdvertiseLink, cfg.TLSCert, cfg.TLSKey, cfg.Domains = "", "", "", "", nil
	for _, dir := range []*string{&cfg.Data, &cfg.Record} { // the build before still has its own
		if *dir != "" {
			*dir = filepath.Join(*dir, "dev", strconv.Itoa(int(o.Build)))
		}
	}
	if cfg.Record == "" {
		cfg.Record, cfg.recordLast = o.Matches(), time.Minute
	} else if at, err := filepath.Abs(cfg.Record); err == nil { // the command looks for it there
		_ = os.MkdirAll(filepath.Dir(o.Matches()), 0o700)
		if os.Symlink(at, o.Matches()) != nil { // on Windows, links need a privilege
			_ = os.WriteFile(o.Matches(), []byte(at), 0o600)
		}
	}
	cfg.Log = slog.New(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: slog.LevelError}))
	cfg.moved = func() { o.Report(devel.Moved, "") }
	cfg.ahead = map[string]string{}
	for i, g := range cfg.Games {
		if at := modules.Package(g); at != "" {
			cfg.ahead[g.Name] = o.Ahead(g.Name, at)
		}
		if err := devel.Rehearse(g, o); err != nil {
			o.Report("rules", err.Error()+"\nThe previous version of the game keeps running.")
			os.Exit(devel.Refused)
		}
		cfg.Games[i] = devel.Guard(g, o, o.Report)
	}
	ctx, end := context.WithCancel(ctx)
	go o.Follow(end)
	return ctx, cfg, nil
}

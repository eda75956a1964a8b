//go:build overtimedev

package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/base/address"
	"github.com/overtime-server/overtime/cluster/internal/nodes/files"
	"github.com/overtime-server/overtime/cluster/internal/storage/store"
	devel "github.com/overtime-server/overtime/cluster/internal/tools/devtools/develop"
	"github.com/overtime-server/overtime/cluster/internal/tools/modules"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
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
	cfg.clean()
	cfg.Log = o.Logger(cfg.Log)
	if err := announceAdmin(&cfg, &o); err != nil {
		return ctx, cfg, err
	}
	// An earlier release may share the author's own database.
	if cfg.Store == "" || strings.EqualFold(cfg.Store, "off") {
		cfg.ConfirmFormat = int(journal.Latest())
	}
	if err := keepPlayers(&cfg, &o); err != nil {
		return ctx, cfg, err
	}
	var clock *devel.Clock
	if slices.ContainsFunc(cfg.Games, hasClock) {
		clock = devel.OpenClock(lastingDir(&cfg, &o))
		cfg.env.Ahead = clock.Leads()
	}
	cfg.devRoutes = devel.PlaygroundRoutes(cfg.Games)
	cfg.Games = slices.Clone(cfg.Games)
	for i := range cfg.Games {
		if g := &cfg.Games[i]; g.Worlds && (cfg.Store == "" || strings.EqualFold(cfg.Store, "off")) {
			g.Worlds = false
			cfg.Log.Warn("worlds end when they are empty: under overtime dev they require a store, "+
				`for which the program must import _ "modernc.org/sqlite"`, "game", g.Name)
		}
	}
	cfg.devURL = o.PlayURL
	cfg.Listen, cfg.Admin, cfg.Gossip, cfg.Link, cfg.Join = o.Listen, o.Admin, o.Gossip, o.Link, o.Join
	cfg.SecretFile, cfg.Proxy, cfg.Public, cfg.EmptyAfter = o.Secret, true, "", time.Minute
	cfg.Advertise, cfg.AdvertiseLink, cfg.TLSCert, cfg.TLSKey, cfg.Domains = "", "", "", "", nil
	cfg.AdminTLSCert, cfg.AdminTLSKey = "", ""
	for _, dir := range []*string{&cfg.Data, &cfg.Record} { // the build before still has its own
		if *dir != "" {
			*dir = filepath.Join(*dir, "dev", strconv.Itoa(int(o.Build)))
		}
	}
	cfg.devReplays = filepath.Join(o.States, "replays-"+strconv.Itoa(int(o.Build)))
	cfg.ReplayMaxBytes = cmp.Or(cfg.ReplayMaxBytes, 50<<20) // each build hands them over when it stops
	if cfg.Record == "" {
		cfg.Record, cfg.recordLast = o.Matches(), time.Minute
	} else if at, err := filepath.Abs(cfg.Record); err == nil { // the command looks for it there
		_ = os.MkdirAll(filepath.Dir(o.Matches()), 0o700)
		if os.Symlink(at, o.Matches()) != nil { // on Windows, links need a privilege
			_ = os.WriteFile(o.Matches(), []byte(at), 0o600)
		}
	}
	cfg.env.Moved = func() { o.Report(devel.Moved, "") }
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
	go o.Follow(end, clock)
	return ctx, cfg, nil
}

// announceAdmin tells the command where to serve the admin API. The node itself listens on loopback, behind the
// command, so the address is checked here.
func announceAdmin(cfg *Config, o *devel.Order) error {
	at, err := address.Listen(cmp.Or(o.Console, cfg.Admin, "127.0.0.1:8081"))
	if err != nil {
		return fmt.Errorf("--admin: %w", err)
	}
	if !admin.IsLoopback(address.Host(at)) {
		if cfg.AdminKey == "" && cfg.AdminKeyFile == "" {
			return fmt.Errorf("--admin %s is not a loopback address and requires a key: "+
				"set OVERTIME_ADMIN_KEY or --admin-key-file", at)
		}
		cfg.Log.Warn("admin API has no TLS under overtime dev: keys and player tokens are sent unencrypted",
			"admin", at)
	}
	key, err := files.Value(cfg.AdminKeyFile, cfg.AdminKey)
	if err != nil {
		return fmt.Errorf("admin key: %w", err)
	}
	return errors.Join(o.AnnounceKey(key), o.AnnounceAdmin(at))
}

// lastingDir returns the folder that all builds share.
func lastingDir(cfg *Config, o *devel.Order) string {
	if cfg.Data != "" {
		return filepath.Join(cfg.Data, "dev")
	}
	return o.States
}

// keepPlayers gives all builds one store. With a data folder, the store and the signing key also outlast the command.
func keepPlayers(cfg *Config, o *devel.Order) error {
	dir, keyFile := lastingDir(cfg, o), cfg.SecretFile
	if cfg.Data != "" {
		keyFile = cmp.Or(keyFile, filepath.Join(dir, "secret"))
		if err := os.MkdirAll(dir, 0o700); err != nil {
			return fmt.Errorf("--data: %w", err)
		}
	}
	first := len(o.Join) == 0 // later builds must have the key of the one that they join
	if first && keyFile != "" {
		if err := o.AdoptKey(keyFile, cfg.SecretFile == ""); err != nil {
			return fmt.Errorf("--secret-file: %w", err)
		}
	}
	if first && cfg.Store == "" && cfg.Data == "" && store.HasSQLite() {
		cfg.Log.Warn("player progress is only stored until overtime dev ends: a server needs --data or --store")
	}
	if cfg.env.SharedFile = true; cfg.Store == "" {
		cfg.Store = store.Choose("", dir, false)
	}
	return nil
}

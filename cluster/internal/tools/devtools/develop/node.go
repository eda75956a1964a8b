package develop

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/base/address"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/nodes/files"
	"github.com/overtime-server/overtime/cluster/internal/storage/store"
	"github.com/overtime-server/overtime/cluster/internal/tools/inside"
	"github.com/overtime-server/overtime/cluster/internal/tools/modules"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
)

// adapt makes of a node what overtime dev asks for, and returns the context that ends it.
func (o *Order) adapt(ctx context.Context, cfg inside.Settings) (context.Context, error) {
	*cfg.Log = o.Logger(*cfg.Log)
	if err := o.announceAdmin(cfg); err != nil {
		return ctx, err
	}
	// An earlier release may share the author's own database.
	if *cfg.Store == "" || strings.EqualFold(*cfg.Store, "off") {
		*cfg.ConfirmFormat = int(journal.Latest())
	}
	if err := o.keepPlayers(cfg); err != nil {
		return ctx, err
	}
	var clock *Clock
	if slices.ContainsFunc(*cfg.Games, func(g game.Def) bool { return g.Clock }) {
		clock = openClock(o.lastingDir(cfg))
		cfg.Env.Ahead = clock.Leads()
	}
	own := *cfg.Games
	*cfg.DevRoutes = func(h *host.Host) []admin.Route { return playgroundRoutes(own, h, clock) }
	*cfg.Games = slices.Clone(*cfg.Games)
	for i := range *cfg.Games {
		if g := &(*cfg.Games)[i]; g.Worlds && (*cfg.Store == "" || strings.EqualFold(*cfg.Store, "off")) {
			g.Worlds = false
			(*cfg.Log).Warn("worlds end when they are empty: under overtime dev they require a store, "+
				`for which the program must import _ "modernc.org/sqlite"`, "game", g.Name)
		}
	}
	*cfg.DevURL = o.PlayURL
	*cfg.Listen, *cfg.Admin = o.Listen, o.Admin
	*cfg.Gossip, *cfg.Link = o.Gossip, o.Link
	*cfg.Join, *cfg.SecretFile = o.Join, o.Secret
	*cfg.Proxy, *cfg.EmptyAfter = true, time.Minute
	*cfg.Durable = false // or a parked match would return with the same build number of a later run
	cfg.Unpublish()
	for _, dir := range []*string{cfg.Data, cfg.Record} { // the build before still has its own
		if *dir != "" {
			*dir = filepath.Join(*dir, "dev", strconv.Itoa(int(o.Build)))
		}
	}
	*cfg.DevReplays = filepath.Join(o.States, "replays-"+strconv.Itoa(int(o.Build)))
	*cfg.ReplayMaxBytes = cmp.Or(*cfg.ReplayMaxBytes, 50<<20) // each build hands them over when it stops
	if *cfg.Record == "" {
		*cfg.Record, *cfg.RecordLast = o.Matches(), time.Minute
	} else if at, err := filepath.Abs(*cfg.Record); err == nil { // the command looks for it there
		_ = os.MkdirAll(filepath.Dir(o.Matches()), 0o700)
		if os.Symlink(at, o.Matches()) != nil { // on Windows, links need a privilege
			_ = os.WriteFile(o.Matches(), []byte(at), 0o600)
		}
	}
	cfg.Env.Moved = func() { o.Report(Moved, "") }
	*cfg.Ahead = map[string]string{}
	for i, g := range *cfg.Games {
		if at := modules.Package(g); at != "" {
			(*cfg.Ahead)[g.Name] = o.Ahead(g.Name, at)
		} else if o.ScriptModule != "" && modules.Predicts(g) {
			(*cfg.Ahead)[g.Name] = modules.Pair(o.ScriptModule, o.Ahead(g.Name, ""))
		}
		if err := Rehearse(g, *o); err != nil {
			o.Report("rules", err.Error()+"\nThe previous version of the game keeps running.")
			os.Exit(Refused)
		}
		(*cfg.Games)[i] = Guard(g, *o, o.Report)
	}
	ctx, end := context.WithCancel(ctx)
	go o.Follow(end, clock)
	context.AfterFunc(ctx, beginStop)
	return ctx, nil
}

// announceAdmin tells the command where to serve the admin API. The node itself listens on loopback, behind the
// command, so the address is checked here.
func (o *Order) announceAdmin(cfg inside.Settings) error {
	at, err := address.Listen(cmp.Or(o.Console, *cfg.Admin, "127.0.0.1:8081"))
	if err != nil {
		return fmt.Errorf("--admin: %w", err)
	}
	if *cfg.Operators != "" && *cfg.AdminKey == "" && *cfg.AdminKeyFile == "" {
		*cfg.AdminKey = rand.Text() // for the playground
	}
	if !admin.IsLoopback(address.Host(at)) {
		if *cfg.AdminKey == "" && *cfg.AdminKeyFile == "" {
			return fmt.Errorf("--admin %s is not a loopback address and requires a key: "+
				"set OVERTIME_ADMIN_KEY or --admin-key-file", at)
		}
		(*cfg.Log).Warn("admin API has no TLS under overtime dev: keys and player tokens are sent unencrypted",
			"admin", at)
	}
	key, err := files.Value(*cfg.AdminKeyFile, *cfg.AdminKey)
	if err != nil {
		return fmt.Errorf("admin key: %w", err)
	}
	return errors.Join(o.AnnounceKey(key), o.AnnounceAdmin(at))
}

// lastingDir returns the folder that all builds share.
func (o *Order) lastingDir(cfg inside.Settings) string {
	if *cfg.Data != "" {
		return filepath.Join(*cfg.Data, "dev")
	}
	return o.States
}

// keepPlayers gives all builds one store. With a data folder, the store and the signing key also outlast the command.
func (o *Order) keepPlayers(cfg inside.Settings) error {
	dir, keyFile := o.lastingDir(cfg), *cfg.SecretFile
	if *cfg.Data != "" {
		keyFile = cmp.Or(keyFile, filepath.Join(dir, "secret"))
		if err := os.MkdirAll(dir, 0o700); err != nil {
			return fmt.Errorf("--data: %w", err)
		}
	}
	first := len(o.Join) == 0 // later builds must have the key of the one that they join
	_, err := os.Stat(keyFile)
	unkept := *cfg.SecretFile == "" && errors.Is(err, os.ErrNotExist) // the game may just have gained its folder
	if keyFile != "" && (first || unkept) {
		if err := o.AdoptKey(keyFile, *cfg.SecretFile == ""); err != nil {
			return fmt.Errorf("--secret-file: %w", err)
		}
	}
	if first && *cfg.Store == "" && *cfg.Data == "" && store.HasSQLite() {
		(*cfg.Log).Warn("player progress is only stored until overtime dev ends: a server needs --data or --store")
	}
	cfg.Env.SharedFile = true
	if *cfg.Store == "" {
		*cfg.Store = store.Choose("", dir, false)
	}
	return nil
}

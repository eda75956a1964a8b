package cluster

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"

	"github.com/overtime-server/overtime/cluster/internal/base/text"
	"github.com/overtime-server/overtime/cluster/internal/players/matchmaker"
	"github.com/overtime-server/overtime/cluster/internal/players/playerapi"
	"github.com/overtime-server/overtime/cluster/internal/players/signin"
	"github.com/overtime-server/overtime/cluster/internal/storage/store"
)

// This file compares what a program declares with what its node can store. A node that lacks anything does not start.
// With --store off, or after a reload, it names the features that are off in its log and in GET /v1/problems.

// A feature is something that a program or its files can declare, and what that needs.
type feature struct {
	declared bool
	name     string // as it is declared
	effect   string // of lacking what it needs

	store, data bool // it needs a store, and a data folder
}

// features lists those that are declared. It leaves out Def.Worlds, which cannot be off, and what
// only adjusts a listed feature, such as Def.OpenReplays. players is nil if its file cannot be read.
func (c *Config) features(queues matchmaker.Rules, players *playerapi.Settings) []feature {
	const none, unrecorded = "has no effect", "records no match"
	hasBoards, hasSignIn := len(c.Boards) > 0, len(c.SignIn) > 0
	if players != nil {
		hasBoards, hasSignIn = len(players.Boards) > 0, len(players.Providers) > 0
	}
	list := []feature{
		{declared: hasSignIn, name: `Config.SignIn or "sign_in" in --players`, effect: "may change an account's id",
			store: true},
		{declared: c.OnResult != nil, name: "Config.OnResult", effect: "is never called", store: true},
		{declared: c.OnDelete != nil, name: "Config.OnDelete", effect: "is never called", store: true},
		{declared: hasBoards, name: `Config.Boards or "boards" in --players`, effect: none, store: true},
		{declared: c.GuestExpiry != 0, name: "--guest-expiry (Config.GuestExpiry)", effect: none, store: true},
	}
	add := func(owner string, features ...feature) {
		for _, f := range features {
			f.name += " of " + owner
			list = append(list, f)
		}
	}
	for _, g := range c.Games {
		add("game "+g.Name,
			feature{declared: g.Saves, name: "Def.Saves", effect: "stores no save", store: true},
			feature{declared: len(g.Grants) > 0, name: "Def.Grants", effect: none, store: true},
			feature{declared: g.Replays, name: "Def.Replays", effect: unrecorded, data: true},
		)
	}
	addQueue := func(name string, q matchmaker.QueueRules) {
		rated := q.Rating == matchmaker.RatingRound || q.Rating == matchmaker.RatingMatch
		add("queue "+name,
			feature{declared: rated, name: `"rating"`, effect: "rates nobody", store: true},
			feature{declared: q.Replay, name: `"replay"`, effect: unrecorded, data: true},
		)
	}
	for _, name := range slices.Sorted(maps.Keys(queues.Queues)) {
		addQueue(name, queues.Queues[name])
	}
	if queues.Other != nil {
		addQueue("*", *queues.Other)
	}
	return slices.DeleteFunc(list, func(f feature) bool { return !f.declared })
}

func (c *Config) storeIsOff() bool { return strings.EqualFold(c.Store, "off") }

// lacking returns the features that lack a store, and those that lack a data folder.
func (c *Config) lacking(features []feature) (noStore, noData []feature) {
	for _, f := range features {
		if f.store && store.Choose(c.Store, c.Data, c.Gossip != "") == "" {
			noStore = append(noStore, f)
		}
		if f.data && c.Data == "" && c.devReplays == "" {
			noData = append(noData, f)
		}
	}
	return noStore, noData
}

// storeRemedy says how a node without a store gets one.
func (c *Config) storeRemedy() string {
	const driver = `add the import _ "modernc.org/sqlite" to main.go and run "go mod tidy"`
	switch {
	case c.storeIsOff():
		return "remove --store off"
	case c.Gossip != "" && c.devURL == "":
		return "in a cluster, give --store with a postgres:// URL"
	case store.HasSQLite():
		return "give --data DIR or --store DATABASE"
	case c.Data == "" && c.devURL == "":
		return driver + ", and give --data DIR"
	}
	return driver
}

// checkFeatures says what to add before a node can start.
func (c *Config) checkFeatures(features []feature) error {
	if c.storeIsOff() {
		return nil
	}
	lacks := func(list []feature, what, remedy string) error {
		if len(list) == 0 {
			return nil
		}
		var names []string
		for _, f := range list {
			names = append(names, f.name)
		}
		return fmt.Errorf("there is no %s for %s: %s (--store off starts without it)", what,
			strings.Join(names, ", "), remedy)
	}
	noStore, noData := c.lacking(features)
	return errors.Join(lacks(noStore, "store", c.storeRemedy()), lacks(noData, "data folder", "give --data DIR"))
}

// featuresOff has a sentence for each thing that a feature lacks.
func (c *Config) featuresOff(features []feature) (lines []string) {
	noStore, noData := c.lacking(features)
	for _, f := range noStore {
		lines = append(lines, f.name+" "+f.effect+": it needs a store; "+c.storeRemedy())
	}
	for _, f := range noData {
		lines = append(lines, f.name+" "+f.effect+": it needs a data folder (--data)")
	}
	return lines
}

// features returns those of this node as it is now.
func (n *Node) features() []feature {
	return n.cfg.features(n.queues.Load().Rules, n.playerSettings.Load())
}

func (n *Node) featuresOff() []string { return n.cfg.featuresOff(n.features()) }

// logFeaturesOff logs those that are off, unless they already were. The node's files can be reloaded.
func (n *Node) logFeaturesOff() {
	lines := n.featuresOff()
	for _, line := range lines {
		if !slices.Contains(n.loggedOff, line) {
			n.cfg.Log.Warn(line)
		}
	}
	n.loggedOff = lines
}

// readFeatures returns the features of a node that has not started, and says which files it could not read.
func (c *Config) readFeatures() (features []feature, unread []string) {
	var queues matchmaker.Rules
	if c.Queues != "" {
		file, err := text.Read(c.Queues)
		if err == nil {
			queues, err = matchmaker.ParseRules(text.JSON(file))
		}
		if err != nil {
			unread = append(unread, fmt.Sprintf("the features in --queues are not checked: %v", err))
		}
	}
	players, err := c.readPlayers(new(signin.KeyCache))
	if err == nil {
		return c.features(queues, players), unread
	}
	if store.Choose(c.Store, c.Data, c.Gossip != "") == "" {
		unread = append(unread, fmt.Sprintf("the features in --players are not checked: %v", err))
	}
	return c.features(queues, nil), unread
}

// lacksData is inside.LacksData.
func (c Config) lacksData() (lacks bool, feature string) {
	c.clean()
	if c.Data != "" || c.Gossip != "" || c.storeIsOff() {
		return false, ""
	}
	for _, path := range []*string{&c.Queues, &c.Players} {
		if info, err := os.Stat(*path); err == nil && !info.Mode().IsRegular() {
			*path = "" // a pipe can be read only once, and the node needs it
		}
	}
	features, _ := c.readFeatures() // the node reports its files
	for _, f := range features {
		// A store is of no use to guests if each start has a new signing key.
		if f.data || c.Store == "" || c.SecretFile == "" {
			return true, f.name
		}
	}
	return true, ""
}

// predictStart is inside.PredictStart.
func (c Config) predictStart() (notes []string, err error) {
	c.clean()
	features, unread := c.readFeatures()
	if err := errors.Join(c.checkFeatures(features), checkSharedSaves(c.Games)); err != nil {
		return unread, err
	}
	return append(c.featuresOff(features), unread...), nil
}

package cluster

import (
	"fmt"
	"maps"
	"slices"

	"github.com/overtime-server/overtime/cluster/internal/base/text"
	"github.com/overtime-server/overtime/cluster/internal/players/matchmaker"
	"github.com/overtime-server/overtime/cluster/internal/players/signin"
	"github.com/overtime-server/overtime/cluster/internal/tools/inside"
)

// This file finds the declared features that are off, for the log, GET /v1/problems and check-matches.

// A feature is something that a program or its files can declare, and what that needs.
type feature struct {
	declared bool
	name     string // as it is declared
	effect   string // of lacking what it needs

	store, data bool // it needs a store, and a data folder
}

// features lists all that needs a store or a data folder. It leaves out what keeps a node from starting instead, such
// as Def.Worlds, and what only adjusts a listed feature, such as Def.OpenReplays.
func (c *Config) features(queues matchmaker.Rules, hasBoards bool) []feature {
	const none, unrecorded = "has no effect", "records no match"
	list := []feature{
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
	return list
}

// featuresOff has a sentence for each thing that a declared feature lacks.
func featuresOff(features []feature, has inside.Means) (lines []string) {
	for _, f := range features {
		if !f.declared {
			continue
		}
		lacks := func(what string) { lines = append(lines, f.name+" "+f.effect+": it needs "+what) }
		if f.store && !has.Store {
			lacks("a store, which takes " + storeNeeds())
		}
		if f.data && !has.Data {
			lacks("a data folder (--data)")
		}
	}
	return lines
}

// featuresOff returns those of this node as it is now.
func (n *Node) featuresOff() []string {
	has := inside.Means{Store: n.progress != nil, Data: n.cfg.Data != "" || n.cfg.devReplays != ""}
	return featuresOff(n.cfg.features(n.queues.Load().Rules, len(n.playerSettings.Load().Boards) > 0), has)
}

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

// predictFeaturesOff is inside.FeaturesOff.
func (c Config) predictFeaturesOff(has inside.Means) []string {
	c.clean()
	var queues matchmaker.Rules
	var unread []string
	if c.Queues != "" {
		file, err := text.Read(c.Queues)
		if err == nil {
			queues, err = matchmaker.ParseRules(text.JSON(file))
		}
		if err != nil {
			unread = append(unread, fmt.Sprintf("the features in --queues are not checked: %v", err))
		}
	}
	hasBoards := len(c.Boards) > 0
	if settings, err := c.readPlayers(new(signin.KeyCache)); err == nil {
		hasBoards = len(settings.Boards) > 0
	} else if !has.Store {
		unread = append(unread, fmt.Sprintf("the features in --players are not checked: %v", err))
	}
	return append(featuresOff(c.features(queues, hasBoards), has), unread...)
}

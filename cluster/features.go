package cluster

import (
	"fmt"
	"maps"
	"slices"

	"github.com/overtime-server/overtime/cluster/internal/base/matchmaker"
	"github.com/overtime-server/overtime/cluster/internal/base/text"
	"github.com/overtime-server/overtime/cluster/internal/matches/replays"
	"github.com/overtime-server/overtime/cluster/internal/players/signin"
	"github.com/overtime-server/overtime/cluster/internal/storage/store"
	"github.com/overtime-server/overtime/cluster/internal/tools/inside"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
)

// This file finds the declared features that are off, for the log, GET /v1/problems and check-matches.

// A feature is something that a program or its files can declare, and what that needs.
type feature struct {
	declared bool
	name     string // as it is declared
	effect   string // of lacking what it needs

	store, data bool           // it needs a store, and a data folder
	format      journal.Format // the match format that it needs, or 0
	schema      journal.Format // the one that came with the SQL schema that it needs, or 0
}

// features lists all that waits for a store, a data folder or a confirmed upgrade. It leaves out what keeps a node from
// starting instead, such as Def.Worlds, what raises the format of a match by itself, such as Def.Lineup, and what only
// adjusts a listed feature, such as Def.OpenReplays.
func (c *Config) features(queues matchmaker.Rules, hasBoards bool) []feature {
	const none, unrecorded = "has no effect", "records no match"
	const unsealed = "gives links that show the id of their match, with which a viewer can join it"
	list := []feature{
		{declared: c.OnResult != nil, name: "Config.OnResult", effect: "is never called", store: true},
		{declared: c.OnDelete != nil, name: "Config.OnDelete", effect: "is never called", store: true},
		{declared: hasBoards, name: `Config.Boards or "boards" in --players`, effect: none, store: true},
		{declared: c.GuestExpiry != 0, name: "--guest-expiry (Config.GuestExpiry)", effect: none, store: true,
			schema: store.MatchFormat(store.PreviousSchema + 1)},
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
			feature{declared: g.Pinned, name: "Def.Pinned", format: loop.FormatForPinning,
				effect: "has no effect, so a release changes the level and the clients of running matches"},
			feature{declared: g.MinClient > 0, name: "Def.MinClient", format: loop.FormatForLockouts,
				effect: "makes leavers of the players whom a release locks out of a queue's match"},
			feature{declared: g.Replays, name: "Def.Replays", effect: unrecorded, data: true, format: replays.Format},
			feature{declared: g.Replays, name: "Def.Replays", effect: unsealed, format: replays.SealFormat},
			feature{declared: g.OpenRounds, name: "Def.OpenRounds", format: loop.FormatForOpenRounds,
				effect: "opens no round before its match has ended"},
			feature{declared: g.SightView, name: "Def.SightView", format: loop.FormatForSightView,
				effect: "is not recorded in replays"},
			feature{declared: g.SecretTeams && g.Replays, name: "Def.SecretTeams", format: loop.FormatForKnownTeams,
				effect: "hides all teams in replays, also the viewer's own"},
			feature{declared: g.Renames, name: "Def.Renames", format: loop.FormatForRenames, effect: "renames nobody"},
			feature{declared: g.Overview, name: "Def.Overview", format: loop.FormatForViewpoints,
				effect: "cannot be given by a token"},
			feature{declared: g.Watchable, name: "Def.Watchable", format: loop.FormatForViewpoints,
				effect: "keeps no places for the spectators of your backend"},
		)
	}
	addQueue := func(name string, q matchmaker.QueueRules) {
		rated := q.Rating == matchmaker.RatingRound || q.Rating == matchmaker.RatingMatch
		add("queue "+name,
			feature{declared: rated, name: `"rating"`, effect: "rates nobody", store: true},
			feature{declared: q.Replay, name: `"replay"`, effect: unrecorded, data: true, format: replays.Format},
			feature{declared: q.Replay, name: `"replay"`, effect: unsealed, format: replays.SealFormat},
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

// featuresOff has a sentence for each thing that a declared feature lacks. A format that is not known is not lacking.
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
		if has.Format != 0 && has.Format < f.format || has.Schema != 0 && has.Schema < f.schema {
			lacks(fmt.Sprintf("a confirmed upgrade (--confirm-format %d)", journal.Latest()))
		}
	}
	return lines
}

// featuresOff returns those of this node as it is now.
func (n *Node) featuresOff() []string {
	has := inside.Means{Store: n.progress != nil, Data: n.cfg.Data != "" || n.cfg.devReplays != ""}
	has.Format = n.knownFormat()
	if has.Store {
		has.Schema = n.progress.DB.Format()
	}
	return featuresOff(n.cfg.features(n.queues.Load().Rules, len(n.playerSettings.Load().Boards) > 0), has)
}

// knownFormat returns the cluster's match format, or 0 while the node has yet to learn it.
func (n *Node) knownFormat() journal.Format {
	if !n.upgrade.Known() {
		return 0
	}
	return n.upgrade.Format()
}

// logFeaturesOff logs those that are off, unless they already were. A node may learn its format only after its start,
// and its files can be reloaded.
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

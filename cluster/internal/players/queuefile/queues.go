// Package queuefile reads the file with the configuration of the queues, and checks it against the node's games.
package queuefile

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"math"

	"github.com/overtime-server/overtime/cluster/internal/base/text"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/players/matchmaker"
	"github.com/overtime-server/overtime/game"
)

// Queues are the rules of queues, with the file that they were read from.
type Queues struct {
	matchmaker.Rules
	File []byte // none: the defaults
}

// ReadQueues reads the file with the rules of queues; without a name they are the defaults. The log says which are for none of the games.
func ReadQueues(name string, games []game.Def, log *slog.Logger) (*Queues, error) {
	if name == "" {
		return &Queues{}, nil
	}
	b, err := text.Read(name)
	if err != nil {
		return nil, fmt.Errorf("queues: %w", err)
	}
	b = text.JSON(b)
	r, err := matchmaker.ParseRules(b)
	if err != nil {
		return nil, fmt.Errorf("queues: %s: %w", name, err)
	}
	check := func(queue string, q *matchmaker.QueueRules) error {
		warnOfGame(games, log, queue, q.Game)
		if err := cmp.Or(fits(games, q), checkMatches(games, q)); err != nil {
			return fmt.Errorf("queues: %s: queue %s: %w", name, queue, err)
		}
		return nil
	}
	for queue, q := range r.Queues {
		if err := check(queue, &q); err != nil {
			return nil, err
		}
	}
	if r.Other != nil {
		if err := check("*", r.Other); err != nil {
			return nil, err
		}
	}
	return &Queues{r, b}, nil
}

// sizeOf returns the players of a queue's matches, or 0 if the tickets say.
func sizeOf(q *matchmaker.QueueRules) int {
	size := q.Size
	for _, n := range q.Layout {
		size += n
	}
	return size
}

// fits reports a queue for larger matches than its game has.
func fits(games []game.Def, q *matchmaker.QueueRules) error {
	size := sizeOf(q)
	for _, g := range games {
		if g.Name == q.Game && size > g.SeatLimit() {
			return fmt.Errorf("%d players per match, but game %s has at most %d seats", size, g.Name, g.SeatLimit())
		}
	}
	return nil
}

// ownLabels are those that the lobby gives to every match of a queue.
var ownLabels = []string{"queue", "layout", "skill", "attributes", "region"}

// checkMatches reports what the API or the game would refuse when a match of the queue is created.
func checkMatches(games []game.Def, q *matchmaker.QueueRules) error {
	spec := vocab.MatchSpec{
		Settings: q.Settings, TickHz: q.TickHz, Rounds: q.Rounds, PauseSeconds: q.PauseSeconds,
		Labels: map[string]string{},
	}
	maps.Copy(spec.Labels, q.Labels)
	for _, name := range ownLabels {
		if _, taken := q.Labels[name]; taken {
			return fmt.Errorf("labels: %q is reserved for matchmaking", name)
		}
		spec.Labels[name] = ""
	}
	if err := spec.Check(); err != nil {
		return err
	}
	rounds := q.Rounds
	for _, g := range games {
		if g.Name != q.Game && (q.Game != "" || len(games) > 1) {
			continue
		}
		if rounds = cmp.Or(rounds, g.Rounds); q.Game != "" || len(q.Choices) > 0 {
			if err := checkSettings(g.WithDefaults(), q); err != nil {
				return fmt.Errorf("game %s: %w", g.Name, err)
			}
		}
	}
	if q.Rating == matchmaker.RatingMatch && (rounds == 0 || rounds == math.MaxUint8) { // which is endless
		return errors.New(`rating: "match" needs rounds, the most that a match can have`)
	}
	return nil
}

// checkSettings tries a queue's settings on its game, with each value of each choice.
func checkSettings(g game.Def, q *matchmaker.QueueRules) error {
	for k, tries := 0, 1; k < tries; k++ {
		choices := map[string]string{}
		for name, values := range q.Choices {
			choices[name], tries = values[k%len(values)], max(tries, len(values))
		}
		setup := game.Setup{Hz: cmp.Or(q.TickHz, g.Hz), Seats: cmp.Or(sizeOf(q), g.Seats), Round: 1}
		if setup.Settings = q.SettingsWith(choices); len(setup.Settings) == 0 {
			break
		}
		if g.Static != nil {
			setup.Static = g.Static(setup)
		}
		if _, err := g.New(setup); errors.Is(err, game.ErrSettings) {
			if len(choices) > 0 {
				return fmt.Errorf("each choice must be a setting of the game: %w", err)
			}
			return err
		}
	}
	return nil
}

// warnOfGame says that a queue is for a game that this node has not got. Another node may have it.
func warnOfGame(games []game.Def, log *slog.Logger, queue, name string) {
	for _, g := range games {
		if g.Name == name || name == "" {
			return
		}
	}
	log.Warn("queue is configured for a game that this node does not have: its tickets are refused",
		"queue", queue, "game", name)
}

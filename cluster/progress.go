package cluster

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"path/filepath"
	"slices"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/names"
	"github.com/overtime-server/overtime/cluster/internal/base/rooms"
	"github.com/overtime-server/overtime/cluster/internal/base/text"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/players/lobby/controller"
	"github.com/overtime-server/overtime/cluster/internal/storage/durable"
	"github.com/overtime-server/overtime/cluster/internal/storage/progress"
	"github.com/overtime-server/overtime/cluster/internal/storage/progress/saves"
	"github.com/overtime-server/overtime/cluster/internal/storage/store"
	"github.com/overtime-server/overtime/netcode/token"
)

// Result describes a finished or abandoned round for Config.OnResult.
type Result struct {
	Match  string
	Game   string
	Round  uint32    // starting at 1
	Ended  time.Time // in UTC; after a failover, when the new owner processed the round
	Queue  string    // the matchmaking queue that created the match, if any
	Room   bool      // a player created the match, and may have chosen its settings
	Labels map[string]string
	Result []byte // the value passed to Tick.End or Tick.Finish

	// Players has one entry for each player who had a seat in the round or was assigned one, excluding spectators. A
	// round remembers up to 4,000 players who have left.
	Players []Standing

	// Abandoned is true if the match ended during the round because all players had left. Writes.Add then applies only
	// to players with a game.Tick.FinalScore. Writes.Best also applies to players with positive points, if higher is
	// better. If there is no such player, OnResult is called only for a match from a queue. The rounds of such
	// a match that a leaver has cut off are abandoned too, and have no scores.
	Abandoned bool

	// CalledOff is true if the game has called the round off. Writes.Add and Writes.Best then do nothing.
	CalledOff bool
}

// A Standing is one player's outcome in a round.
type Standing struct {
	ID     string
	Name   string
	Team   uint32
	Points int64 // from game.Scorer or game.Tick.FinalScore; otherwise 0
	Bot    bool

	// Left is true if the player gave up their seat during the round, or never joined. Points is then the score at the
	// time of leaving. If they joined again, Points is whichever score is further from 0. Leaving after
	// game.Tick.FinalScore does not set Left.
	Left bool

	// Unscored is true if game.Scorer had no entry for the player.
	Unscored bool
}

// Board holds the options of a leaderboard; see Config.Boards.
type Board struct {
	// LowerIsBetter ranks the lowest points first, and makes Writes.Best keep them. On the leaderboard that has a
	// game's name, it also decides who has won a round for the ratings. Leaderboards of ratings ignore it.
	LowerIsBetter bool

	// Public shows everybody the ids and names of players whose tokens come from the game's backend.
	Public bool
}

// Writes collects a round's changes to the store. They are applied exactly once, in one transaction. A Writes is valid
// only during the call of Config.OnResult, and is not safe for concurrent use.
//
// A leaderboard's name has up to 128 bytes. Points are clamped to ±(2^53-1). An invalid write is logged and skipped.
type Writes struct {
	round  *progress.Report
	result store.Result
	log    *slog.Logger
	boards progress.Boards

	lines map[string]progress.Line // by player
}

// Add adds points to a player's entry on a leaderboard.
func (w *Writes) Add(board, player string, points int64) { w.score(board, player, points, false) }

// Best sets a player's entry on a leaderboard to points, unless the entry is already better. It ignores 0 points for a
// player who is Unscored.
func (w *Writes) Best(board, player string, points int64) {
	if points != 0 || !w.lines[player].Unscored || !w.round.Scored {
		w.score(board, player, points, true)
	}
}

func (w *Writes) score(board, player string, points int64, best bool) {
	if err := progress.CheckBoard(board); err != nil || !token.ValidID(player) {
		w.log.Error("OnResult: invalid leaderboard or player id",
			"board", fmt.Sprintf("%.130s", board), "player", player)
		return
	}
	if progress.IsSynthetic(player) {
		return
	}
	line, lower := w.lines[player], w.boards.For(board).LowerIsBetter
	record := best && line.SetsRecord(lower || w.boards.For(w.round.Game).LowerIsBetter)
	if w.round.CalledOff || w.round.Abandoned && !line.Final && !record {
		return
	}
	if best && lower && !slices.Contains(w.result.Lowest, board) {
		w.result.Lowest = append(w.result.Lowest, board)
	}
	points = max(-store.MaxPoints, min(points, store.MaxPoints))
	w.result.Scores = append(w.result.Scores, store.Score{Board: board, Player: player, Points: points, Best: best})
}

// Rate updates the players' ratings in a queue from the round's scores. A round can rate only one queue, so the last
// call wins.
func (w *Writes) Rate(queue string) {
	if !token.ValidID(queue) {
		w.log.Error("OnResult: invalid queue name", "queue", fmt.Sprintf("%.64s", queue))
		return
	}
	r, v := &w.result, w.round.Rated
	r.Queue, r.Teams, r.Left, r.Spared, r.Unrated = queue, v.Teams, v.Left, v.Spared, v.Unrated
}

// Default makes the writes that apply when Config.OnResult is nil: personal bests on the leaderboard that has the
// game's name, and ratings in the match's queue. It writes nothing for rooms, for bots, or for games without scores.
func (w *Writes) Default() {
	r := w.round
	if rooms.Code(r.Match) != "" {
		return
	}
	lower := w.boards.For(r.Game).LowerIsBetter
	for _, p := range r.Lines {
		if r.Scored && p.SetsRecord(lower) {
			w.Best(r.Game, p.ID, p.Points)
		}
	}
	if queue := r.Labels[controller.QueueLabel]; token.ValidID(queue) {
		w.Rate(queue)
	}
}

// privateMatch reports whether only the backend leads players to a match.
func (n *Node) privateMatch(match string, labels map[string]string) bool {
	_, openQueue := n.playerSettings.Load().Queues[labels[controller.QueueLabel]]
	return !openQueue && rooms.Code(match) == "" && names.PrefixOf(match) == "" && labels[host.OpenLabel] != "true"
}

// writes is progress.Config.Writes. A panic of Config.OnResult is its error.
func (n *Node) writes(r *progress.Report) (written store.Result, err error) {
	c, settings := &n.cfg, n.playerSettings.Load()
	w := &Writes{round: r, log: c.Log, boards: settings.Boards, lines: map[string]progress.Line{}}
	w.result = store.Result{Match: r.Match, Round: r.Round, Names: map[string]string{}, Aliases: r.Aliases}
	result := Result{
		Match: r.Match, Game: r.Game, Round: r.Round, Ended: r.Ended, Queue: r.Labels[controller.QueueLabel],
		Room: rooms.Code(r.Match) != "", Labels: maps.Clone(r.Labels), Result: slices.Clone(r.Result),
		Abandoned: r.Abandoned, CalledOff: r.CalledOff,
	}
	w.result.Private = n.privateMatch(r.Match, r.Labels)
	record := func(p progress.Line) bool { return p.SetsRecord(w.boards.For(r.Game).LowerIsBetter) }
	if r.Abandoned && result.Queue == "" && !slices.ContainsFunc(r.Lines, record) {
		return w.result, nil
	}
	for _, p := range r.Lines {
		w.result.Names[p.ID], w.lines[p.ID] = p.Name, p
		result.Players = append(result.Players, Standing{p.ID, p.Name, p.Team, p.Points, p.Bot, p.Left, p.Unscored})
		if p.Absent {
			w.result.Absent = append(w.result.Absent, p.ID)
		}
	}
	w.result.Unrated = r.Unrated // unless Rate is called
	defer func() {
		if p := recover(); p != nil {
			written, err = w.result, fmt.Errorf("%v", p)
		}
	}()
	if c.OnResult != nil {
		c.OnResult(result, w)
	} else {
		w.Default()
	}
	return w.result, nil
}

// openProgress returns nil if the node has no store.
func (n *Node) openProgress() (*progress.Service, error) {
	c := &n.cfg
	address := store.Choose(c.Store, c.Data, c.Gossip != "")
	switch {
	case c.storeIsOff():
		return nil, nil
	case address == "":
		if c.Players != "" { // its queues are rated by default
			c.Log.Info("player progress is not stored: " + c.storeRemedy())
		}
		return nil, nil
	case c.Gossip != "" && !store.IsPostgres(address) && !c.env.SharedFile:
		return nil, errors.Join(store.CheckAddress(address),
			errors.New("store: the nodes of a cluster need one shared database: want a postgres:// URL"))
	}
	if err := c.checkStoreChoice(address); err != nil {
		return nil, err
	}
	var deleted func(context.Context, []string) error
	if c.OnDelete != nil {
		deleted = func(ctx context.Context, ids []string) error { return c.OnDelete(ctx, n, ids) }
	}
	s, err := progress.Open(progress.Config{
		Address: address, Data: c.Data, Peers: n.peers, Log: c.Log, Writes: n.writes, Private: n.privateMatch,
		Route: c.env.Store, Barrier: n.barrier, Deleted: deleted, WorldName: n.worldName, GuestExpiry: c.GuestExpiry,
		Format:       n.upgrade.StoreFormat(),
		Alone:        c.Gossip == "",
		OnResult:     c.OnResult != nil,
		ReleaseWorld: func(ctx context.Context, world string) error { return n.worlds.ReleaseSaves(ctx, world) },
		Boards:       func() progress.Boards { return n.playerSettings.Load().Boards },
		Forget: func(ctx context.Context, ids []string) error {
			return errors.Join(n.diagnostics.Forget(ctx, ids), n.reports.Forget(ctx, ids))
		},
		Pardon: func(ctx context.Context, match string, players []string) error {
			return n.lobby.Pardon(ctx, match, players)
		},
		Deleting: func(ctx context.Context, ids []string) {
			ctx, cancel := context.WithTimeout(ctx, time.Second)
			defer cancel()
			_ = n.lobby.Withdraw(ctx, ids) // a deletion must not depend on the lobby
		},
	})
	if err == nil && c.Data != "" {
		if err := store.NoteChoice(address, c.Data); err != nil {
			c.Log.Warn("a backup without --store may not notice that it lacks the store", "err", err)
		}
	}
	return s, err
}

// checkStoreChoice keeps a node from leaving the players of its default store behind by mistake.
func (c *Config) checkStoreChoice(address string) error {
	if c.Data == "" || c.NewStore || store.CheckAddress(address) != nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
	defer cancel()
	file := filepath.Join(c.Data, store.DefaultFile)
	switch lacking, err := store.CheckChoice(ctx, address, c.Data); {
	case errors.Is(err, store.ErrLeftBehind):
		return fmt.Errorf(`store: %w: stop all nodes and copy them with "overtime copy-store %s DATABASE", `+
			"or give --new-store to start without them", err, file)
	case err != nil:
		return fmt.Errorf("store: cannot check that the database has the players in %s; try again, "+
			"or give --new-store to skip the check: %w", file, err)
	case lacking:
		c.Log.Warn("the database lacks the players of this node's earlier store", "file", file)
	}
	return nil
}

// CopyStore copies all players' progress into an empty store, atomically, and returns the number of rows copied. The
// addresses have the format of Config.Store. No node may use either store during the copy.
//
// A cluster's store includes its worlds and sleeping matches. When copying from SQLite to PostgreSQL, CopyStore takes
// those from the folder of the SQLite file afterwards. If only that step fails, the error says so.
func CopyStore(ctx context.Context, from, to string) (rows int, err error) {
	source, err := store.OpenExisting(text.Path(from))
	if err != nil {
		return 0, fmt.Errorf("source: %w", err)
	}
	defer source.Close()
	target, err := store.Open(text.Path(to))
	if err != nil {
		return 0, fmt.Errorf("target: %w", err)
	}
	defer target.Close()
	if rows, err = store.Copy(ctx, source, target); err != nil || store.IsPostgres(from) || !store.IsPostgres(to) {
		return rows, err
	}
	matches, err := durable.Upload(ctx, filepath.Dir(text.Path(from)), target)
	if err != nil {
		err = fmt.Errorf("the store was copied, but not all sleeping matches: %w", err)
	}
	return rows + matches, err
}

// saves returns nil if the node has no store.
func (n *Node) saves() *saves.Service {
	if n.progress == nil {
		return nil
	}
	return n.progress.Saves
}

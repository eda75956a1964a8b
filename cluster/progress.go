package cluster

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/durable"
	"github.com/overtime-server/overtime/cluster/internal/host"
	"github.com/overtime-server/overtime/cluster/internal/lobby/controller"
	"github.com/overtime-server/overtime/cluster/internal/names"
	"github.com/overtime-server/overtime/cluster/internal/progress"
	"github.com/overtime-server/overtime/cluster/internal/rooms"
	"github.com/overtime-server/overtime/cluster/internal/store"
	"github.com/overtime-server/overtime/cluster/internal/text"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/netcode/token"
)

// Result is a finished or abandoned round, as Config.OnResult sees it.
type Result struct {
	Match   string
	Game    string
	Round   uint32    // from 1
	Ended   time.Time // in UTC; after a failover, when the next node noticed
	Queue   string    // that the match came from, if any
	Room    bool      // a player created the match, and may have chosen its settings
	Labels  map[string]string
	Result  []byte     // what the game gave to Tick.End or Tick.Finish
	Players []Standing // once each: everybody who had a seat in the round or was assigned one, without spectators

	// Abandoned says that the match ended during the round, because all players had left. Writes.Add then counts only
	// for players with a game.Tick.FinalScore, and Writes.Best also for those with positive points where higher is
	// better. Without such a player, only a queue's match has a result.
	Abandoned bool
}

// Standing is a player's outcome of a round.
type Standing struct {
	ID     string
	Name   string
	Team   uint32
	Points int64 // from game.Scorer; 0 without it
	Bot    bool
	// Left says that the player gave up their seat during the round, or never came. Points are those of that moment.
	// If they returned, Points are those of the seat that is further from 0. Leaving after game.Tick.FinalScore does
	// not set it.
	Left     bool
	Unscored bool // game.Scorer had no line for the player
}

// Board is what a game declares about a leaderboard; see Config.Boards.
type Board struct {
	// LowerIsBetter ranks the lowest points first, and makes Writes.Best keep them. On the board that has a game's
	// name, it also decides who has won a round for the ratings. Boards of ratings ignore it.
	LowerIsBetter bool
	// Public shows everybody the ids and names of a backend's players.
	Public bool
}

// Writes collects what a round changes in the store. All of it is applied in one transaction, once. It is valid during
// the call of Config.OnResult only. A board's name is up to 128 bytes of text, and points are limited to ±(2^53-1).
// An invalid write is logged and skipped.
type Writes struct {
	round  *progress.Round
	result store.Result
	log    *slog.Logger
	boards progress.Boards

	lines map[string]loop.Standing // by player
}

// Add adds points to a player's entry on a board.
func (w *Writes) Add(board, player string, points int64) { w.score(board, player, points, false) }

// Best sets a player's entry on a board to points, unless it is better already. It ignores the 0 points of a player who
// is Unscored.
func (w *Writes) Best(board, player string, points int64) {
	if points != 0 || !w.lines[player].Unscored || !w.round.Scored {
		w.score(board, player, points, true)
	}
}

func (w *Writes) score(board, player string, points int64, best bool) {
	if err := progress.CheckBoard(board); err != nil || !token.ValidID(player) {
		w.log.Error("OnResult: invalid board or player id", "board", fmt.Sprintf("%.130s", board), "player", player)
		return
	}
	line, lower := w.lines[player], w.boards.For(board).LowerIsBetter
	record := best && progress.SetsRecord(line, lower || w.boards.For(w.round.Game).LowerIsBetter)
	if w.round.Abandoned && line.Final.Tick == 0 && !record {
		return
	}
	if best && lower && !slices.Contains(w.result.Lowest, board) {
		w.result.Lowest = append(w.result.Lowest, board)
	}
	points = max(-store.MaxPoints, min(points, store.MaxPoints))
	w.result.Scores = append(w.result.Scores, store.Score{Board: board, Player: player, Points: points, Best: best})
}

// Rate updates the players' ratings in a queue by the round's scores. A round rates one queue; the last call counts.
func (w *Writes) Rate(queue string) {
	if !token.ValidID(queue) {
		w.log.Error("OnResult: invalid queue name", "queue", fmt.Sprintf("%.64s", queue))
		return
	}
	w.result.Queue = queue
	w.result.Teams, w.result.Left = w.round.Teams(w.boards.For(w.round.Game).LowerIsBetter)
}

// Default writes what a round writes without Config.OnResult: personal bests on the board that has the game's name,
// and the ratings of the match's queue. Rooms, bots and games without scores write nothing.
func (w *Writes) Default() {
	r := w.round
	if !r.Scored || rooms.Code(r.Match) != "" {
		return
	}
	lower := w.boards.For(r.Game).LowerIsBetter
	for _, p := range r.Lines {
		if progress.SetsRecord(p, lower) {
			w.Best(r.Game, p.ID, int64(p.Points))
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

// writes decides what a round writes.
func (n *Node) writes(r *progress.Round) store.Result {
	c, settings := &n.cfg, n.playerSettings.Load()
	w := &Writes{round: r, log: c.Log, boards: settings.Boards, lines: map[string]loop.Standing{}}
	w.result = store.Result{Match: r.Match, Round: r.Round, Names: map[string]string{}}
	result := Result{
		Match: r.Match, Game: r.Game, Round: r.Round, Ended: time.Now().UTC(), Queue: r.Labels[controller.QueueLabel],
		Room: rooms.Code(r.Match) != "", Labels: maps.Clone(r.Labels), Result: slices.Clone(r.Result),
		Abandoned: r.Abandoned,
	}
	w.result.Private = n.privateMatch(r.Match, r.Labels)
	record := func(p loop.Standing) bool { return progress.SetsRecord(p, w.boards.For(r.Game).LowerIsBetter) }
	if r.Abandoned && result.Queue == "" && !slices.ContainsFunc(r.Lines, record) {
		return w.result
	}
	for _, p := range r.Lines {
		if p.ID != "" {
			w.result.Names[p.ID], w.lines[p.ID] = p.Name, p
			result.Players = append(result.Players,
				Standing{p.ID, p.Name, p.Team, int64(p.Points), p.Bot, p.Left, p.Unscored})
		}
		if p.Absent {
			w.result.Absent = append(w.result.Absent, p.ID)
		}
	}
	if c.OnResult != nil {
		c.OnResult(result, w)
	} else {
		w.Default()
	}
	return w.result
}

// openProgress returns nil if the node has no store.
func (n *Node) openProgress() (*progress.Service, error) {
	c := &n.cfg
	address := store.Choose(c.Store, c.Data, c.Gossip != "")
	switch {
	case strings.EqualFold(c.Store, "off"):
		return nil, nil
	case address == "":
		const text = "player progress is not stored: it requires a database driver, and --store or, " +
			"on a single node, --data"
		if c.OnResult != nil || slices.ContainsFunc(c.Games, func(g game.Def) bool { return g.Saves }) {
			c.Log.Warn(text)
		} else if c.Players != "" {
			c.Log.Info(text)
		}
		return nil, nil
	case c.Gossip != "" && !store.IsPostgres(address) && !c.sharedFile:
		return nil, errors.Join(store.CheckAddress(address),
			errors.New("store: the nodes of a cluster need one shared database: want a postgres:// URL"))
	}
	if c.Data != "" && store.CheckAddress(address) == nil {
		if err := store.NoteChoice(address, c.Data); err != nil {
			c.Log.Warn("a backup without --store may not notice that it lacks the store", "err", err)
		}
	}
	return progress.Open(progress.Config{
		Address: address, Data: c.Data, Peers: n.peers, Log: c.Log, Writes: n.writes, Private: n.privateMatch,
		Route:  c.net.store,
		Boards: func() progress.Boards { return n.playerSettings.Load().Boards },
		Deleting: func(ctx context.Context, ids []string) {
			ctx, cancel := context.WithTimeout(ctx, time.Second)
			defer cancel()
			_ = n.lobby.Withdraw(ctx, ids) // a deletion must not depend on the lobby
		},
	})
}

// CopyStore copies all players' progress into an empty store, all or nothing, and returns the number of rows. Both
// addresses are as in Config.Store. No node may use either meanwhile. The store of a cluster includes its
// worlds and sleeping matches. Those of a single node are copied to PostgreSQL from the folder of its SQLite file.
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

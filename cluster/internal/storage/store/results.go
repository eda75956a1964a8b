package store

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"
)

// MaxPoints bounds the points on a board to what JavaScript represents exactly.
const MaxPoints = 1<<53 - 1

// appliedLife is how long a result, a write to a board or a grant is recognized as a repeat.
const appliedLife = 90 * 24 * time.Hour

// RatingBoard is the name of the board that shows a queue's ratings.
func RatingBoard(queue string) string { return "rating:" + queue }

// Result is all that one round writes. Its JSON form is stored in the spool.
type Result struct {
	Match  string            `json:"match"`
	Round  uint32            `json:"round"`
	Names  map[string]string `json:"names,omitempty"` // by player id
	Scores []Score           `json:"scores,omitempty"`
	Queue  string            `json:"queue,omitempty"` // whose ratings Teams update
	Teams  []Team            `json:"teams,omitempty"`

	Left    []string `json:"left,omitempty"`    // players of Teams who left or never came; they are rated as last
	Absent  []string `json:"absent,omitempty"`  // those of Left who never came
	Spared  []string `json:"spared,omitempty"`  // players of Teams whose rating may rise, but not fall
	Lowest  []string `json:"lowest,omitempty"`  // boards on which Score.Best keeps the lower points
	Private bool     `json:"private,omitempty"` // a backend's match: the entries that it creates are private

	Unrated []Unrated `json:"unrated,omitempty"`

	// Aliases has the other ids under which a player took part. If one of them is deleted, so is the player's result.
	Aliases map[string][]string `json:"aliases,omitempty"`

	// Retry is set if the game's hook has not succeeded. The other fields are then what it has written so far.
	Retry *Retry `json:"retry,omitempty"`

	deleted map[string]string // the id of the deleted player for whom each stand-in is rated; see replace
}

// Score is a write to a board.
type Score struct {
	Board  string `json:"board"`
	Player string `json:"player"`
	Points int64  `json:"points"`         // up to MaxPoints either way
	Best   bool   `json:"best,omitempty"` // keep the better of old and new, instead of their sum
}

// Team is players who share a rank. A lower rank is better, and 0 is the first.
type Team struct {
	Players []string `json:"players"`
	Rank    int      `json:"rank"`
}

// ErrRepeat says that a result has been written before.
var ErrRepeat = errors.New("the result is already stored")

// Apply writes a result in one transaction, or returns ErrRepeat. If it finds deleted players, it starts over without
// them. A result with Retry becomes a FailedRound instead.
func (s *Store) Apply(ctx context.Context, r *Result) error {
	if r.Retry != nil {
		return s.keepFailedRound(ctx, r)
	}
	var standIns []string
	for {
		var deleted []string
		err := s.updatePlayers(ctx, slices.Collect(maps.Keys(r.written())), func(c *conn) {
			deleted = c.apply(r)
			for _, id := range standIns {
				c.deleteRows(id)
			}
		})
		if !errors.Is(err, ErrDeleted) {
			return err
		}
		r = r.clone()
		for _, id := range deleted {
			standIn := fmt.Sprintf("%s %d %d", r.Match, r.Round, len(standIns)) // no player's id has a space
			r.replace(id, standIn)
			standIns = append(standIns, standIn)
		}
	}
}

// written returns the names of the players whose rows a result changes, by id.
func (r *Result) written() map[string]string {
	names := map[string]string{}
	for _, x := range r.Scores {
		names[x.Player] = r.Names[x.Player]
	}
	for _, team := range r.Teams {
		for _, id := range team.Players {
			names[id] = r.Names[id]
		}
	}
	return names
}

// apply reads what a result needs, usually in one round trip, and queues its writes. If it does not count for some
// players, apply returns them and fails with ErrDeleted.
func (c *conn) apply(r *Result) (deleted []string) {
	claimed := 0
	c.queueRow(`INSERT INTO overtime_applied (match_id, round, applied) VALUES ($1, $2, $3)
		ON CONFLICT DO NOTHING RETURNING 1`, []any{r.Match, r.Round, now()}, &claimed)
	owners := c.queueLock(r.written(), r.Private)
	if !c.optimistic { // or else the flush fails if one of them has another owner
		c.flush()
	}
	c.queueDeleted(r, &deleted)
	ratings, skills := c.ratingWrites(r, owners)
	c.flush()
	if claimed == 0 {
		c.fail(ErrRepeat)
	}
	// An absent player has entered no match. If they were deleted, their rating shows that they have played since.
	active := func(id string) bool { return slices.Contains(r.Absent, id) && skills[owners[id]].Rounds > 0 }
	if deleted = slices.DeleteFunc(deleted, active); len(deleted) > 0 {
		c.fail(ErrDeleted)
	}
	for _, w := range append(r.scoreWrites(owners), ratings...) {
		c.insert(w.head, w.rows, w.tail)
	}
	return deleted
}

// ScoreKey returns what stands for an idempotency key in the database.
func ScoreKey(key string) string { return hash([]byte(key)) }

// Score makes the one write to a board that a result has, once for the ScoreKey in its Match. written is false for a
// repeat and for a refusal.
func (s *Store) Score(ctx context.Context, r *Result) (written bool, refusal Refusal, err error) {
	x := r.Scores[0]
	digest := func(player string) int64 {
		return shortHash(fmt.Appendf(nil, "%s %d %t %s", player, x.Points, x.Best, x.Board))
	}
	write := func(c *conn) {
		owners := c.lockFor(map[string]string{x.Player: r.Names[x.Player]}, r.Private)
		written, refusal = false, ""
		var known int64
		c.row(`SELECT digest FROM overtime_board_writes WHERE hash = $1`, []any{r.Match}, &known)
		switch {
		case known != 0:
			owner, guests := c.guests(x.Player) // the player may have signed in since
			if !slices.ContainsFunc(append(guests, owner), func(id string) bool { return digest(id) == known }) {
				refusal = KeyReused
			}
		case c.isGone(x.Player) && c.isGone(owners[x.Player]):
			refusal = NoPlayer
		default:
			written = c.exec(`INSERT INTO overtime_board_writes (hash, digest, applied) VALUES ($1, $2, $3)
				ON CONFLICT DO NOTHING`, r.Match, digest(x.Player), now()) == 1
			if !written {
				c.fail(errRaced)
			}
		}
		if !written {
			c.fail(ErrRepeat) // which takes back the player's row
		}
		for _, w := range r.scoreWrites(owners) {
			c.insert(w.head, w.rows, w.tail)
		}
	}
	for err = errRaced; errors.Is(err, errRaced); {
		err = s.update(ctx, write)
	}
	if errors.Is(err, ErrRepeat) {
		return false, refusal, nil
	}
	return err == nil, "", err
}

// lock creates or updates the rows of players, which locks them. An empty or default name keeps the stored one. It
// returns whom each player's progress belongs to: a guest who has signed in during a match still plays under the old
// id.
func (c *conn) lock(names map[string]string) (owners map[string]string) {
	return c.lockFor(names, false)
}

// keepsName is the condition under which a player's row keeps its name.
const keepsName = `excluded.name = '' OR p.name <> '' AND (excluded.private_name > p.private_name
	OR excluded.private_name = p.private_name AND excluded.name = 'Guest')`

// lockFor is lock for a match. The name that a private match has for a guest or an account is stored only while there
// is no public one, and shown only with private entries.
func (c *conn) lockFor(names map[string]string, private bool) (owners map[string]string) {
	defer c.flush()
	return c.queueLock(names, private)
}

// queueLock is lockFor without its flush. Until that, it has every player as their own owner.
func (c *conn) queueLock(names map[string]string, private bool) (owners map[string]string) {
	var id, to string
	all := maps.Clone(names)
	if !c.optimistic {
		for ids := range slices.Chunk(slices.Collect(maps.Keys(names)), insertBatch) {
			c.each(`SELECT moved_to FROM overtime_players WHERE moved_to <> '' AND id IN (`+parameters(1, len(ids))+`)`,
				values(ids), []any{&to}, func() { all[to] = names[to] })
		}
	}
	var rows [][]any
	for _, id := range slices.Sorted(maps.Keys(all)) {
		privateName := 0
		if private && IsPublicID(id) {
			privateName = 1
		}
		rows = append(rows, []any{id, all[id], now(), privateName})
	}
	owners = map[string]string{} // read again under the lock, when no move can be in progress
	for id := range names {
		owners[id] = id
	}
	for batch := range slices.Chunk(rows, insertBatch) {
		query, args := insertion{`INSERT INTO overtime_players AS p (id, name, seen, private_name)`, batch,
			`ON CONFLICT (id) DO UPDATE SET seen = excluded.seen,
				name = CASE WHEN ` + keepsName + ` THEN p.name ELSE excluded.name END,
				private_name = CASE WHEN ` + keepsName + ` THEN p.private_name ELSE excluded.private_name END
			RETURNING id, moved_to`}.statement()
		c.queueEach(query, args, []any{&id, &to}, func() {
			if _, asked := names[id]; !asked || to == "" {
				return
			}
			owners[id] = to
			if c.optimistic {
				c.fail(errMoved) // queued reads have the wrong id, and locking the account now would break the order
			}
		})
	}
	return owners
}

func values(list []string) []any {
	args := make([]any, len(list))
	for i, s := range list {
		args[i] = s
	}
	return args
}

const (
	insertScores = `INSERT INTO overtime_scores AS s (player, board, points, rounds, reached, private)`
	// An entry is private as long as only private results have written it.
	onScore = `ON CONFLICT (player, board) DO UPDATE SET rounds = s.rounds + 1,
		private = s.private * excluded.private, `
	addScore = onScore + `reached = CASE WHEN excluded.points = 0 THEN s.reached ELSE excluded.reached END,
		points = CASE WHEN s.points + excluded.points > 9007199254740991 THEN 9007199254740991
			WHEN s.points + excluded.points < -9007199254740991 THEN -9007199254740991
			ELSE s.points + excluded.points END`
	setScore  = onScore + `reached = excluded.reached, points = excluded.points`
	bestScore = onScore + `reached = CASE WHEN excluded.points > s.points THEN excluded.reached ELSE s.reached END,
		points = CASE WHEN excluded.points > s.points THEN excluded.points ELSE s.points END`
	lowestScore = onScore + `reached = CASE WHEN excluded.points < s.points THEN excluded.reached ELSE s.reached END,
		points = CASE WHEN excluded.points < s.points THEN excluded.points ELSE s.points END`
)

// scoreRow returns the values for insertScores.
func (r *Result) scoreRow(player, board string, points, at int64) []any {
	private := 0
	if r.Private {
		private = 1
	}
	return []any{player, board, points, 1, at, private}
}

func (r *Result) scoreWrites(owners map[string]string) (writes []insertion) {
	merged := map[Score]int64{} // a statement may touch a row only once
	for _, x := range r.Scores {
		key := Score{Board: x.Board, Player: owners[x.Player], Best: x.Best}
		switch before, again := merged[key]; {
		case again && x.Best && slices.Contains(r.Lowest, x.Board):
			x.Points = min(before, x.Points)
		case again && x.Best:
			x.Points = max(before, x.Points)
		case again:
			x.Points = max(-MaxPoints, min(before+x.Points, MaxPoints))
		}
		merged[key] = x.Points
	}
	rows, at := map[string][][]any{}, now()
	for x, points := range merged {
		update := addScore
		if x.Best && slices.Contains(r.Lowest, x.Board) {
			update = lowestScore
		} else if x.Best {
			update = bestScore
		}
		rows[update] = append(rows[update], r.scoreRow(x.Player, x.Board, points, at))
	}
	for _, update := range []string{addScore, bestScore, lowestScore} {
		writes = append(writes, insertion{insertScores, rows[update], update})
	}
	return writes
}

// Skill returns a player's rating in a queue, on the matchmaker's scale.
func (s *Store) Skill(ctx context.Context, queue, player string) (skill float64, err error) {
	skill = NewRating.Mu
	err = s.view(ctx, func(c *conn) {
		c.row(`SELECT mu FROM overtime_ratings WHERE player = $1 AND queue = $2`, []any{player, queue}, &skill)
	})
	return skill, err
}

// Prune deletes old records of applied results, grants, reports, operators' changes and deletions.
func (s *Store) Prune(ctx context.Context) error {
	if err := s.finishAnnulments(ctx); err != nil {
		return err
	}
	return s.update(ctx, func(c *conn) {
		c.exec(`DELETE FROM overtime_last_writes WHERE applied < $1`, now()-appliedLife.Milliseconds())
		c.exec(`DELETE FROM overtime_rating_changes WHERE applied < $1`, now()-AnnulWithin.Milliseconds())
		c.exec(`DELETE FROM overtime_annulled WHERE annulled < $1`, now()-appliedLife.Milliseconds())
		c.exec(`DELETE FROM overtime_board_writes WHERE applied < $1`, now()-appliedLife.Milliseconds())
		c.exec(`DELETE FROM overtime_applied WHERE applied < $1`, now()-appliedLife.Milliseconds())
		c.exec(`DELETE FROM overtime_deleted WHERE deleted < $1`, now()-deletedLife.Milliseconds())
		c.pruneMatches()
		c.pruneGrants()
		c.pruneReports(maxReports)
		c.pruneAudit()
	})
}

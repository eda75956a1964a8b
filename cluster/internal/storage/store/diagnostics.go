package store

import (
	"context"
	"maps"
	"slices"

	"github.com/overtime-server/overtime/game/loop"
)

// The diagnostics of an ended match are a row of overtime_diagnostics, and a row of overtime_diagnosed for each player.
// The column data is a loop.Diagnostics: without players, or with nothing but one. A deletion removes the player's
// rows, and notes their numbers in those of the matches.

// AddDiagnostics writes the logs of some matches in one transaction, and first removes from them what deleted players
// have left. It only reads if the store has them all, and replaces a log only by one that ends later.
func (s *Store) AddDiagnostics(ctx context.Context, logs map[string]*loop.Diagnostics) error {
	missing, replaced := maps.Clone(logs), []string{}
	err := s.view(ctx, func(c *conn) {
		for batch := range slices.Chunk(slices.Sorted(maps.Keys(missing)), insertBatch) {
			var match string
			var ended int64
			args := padded(batch)
			c.each(`SELECT match_id, ended FROM overtime_diagnostics WHERE match_id IN (`+parameters(1, len(args))+`)`,
				args, []any{&match, &ended}, func() {
					if ended >= logs[match].To {
						delete(missing, match)
					} else {
						replaced = append(replaced, match)
					}
				})
		}
	})
	if err != nil || len(missing) == 0 {
		return err
	}
	return s.update(ctx, func(c *conn) {
		var ids []string
		for _, log := range missing {
			for _, p := range log.Players {
				ids = append(ids, p.ID)
			}
		}
		deleted := c.deletionTimes(ids)
		var matches, players [][]any
		for _, match := range slices.Sorted(maps.Keys(missing)) {
			log := missing[match]
			log.Forget(deleted)
			head := log.Only()
			head.Erased = log.Erased
			matches = append(matches, []any{match, log.To, head.Encode()})
			for _, p := range log.Players {
				own := loop.Diagnostics{Players: []*loop.DiagnosedPlayer{p}}
				players = append(players, []any{match, p.ID, p.Joined, log.Until(p), own.Encode()})
			}
		}
		for _, match := range replaced {
			c.queue(`DELETE FROM overtime_diagnostics WHERE match_id = $1`, match)
			c.queue(`DELETE FROM overtime_diagnosed WHERE match_id = $1`, match)
		}
		c.insert(`INSERT INTO overtime_diagnostics (match_id, ended, data)`, matches, `ON CONFLICT DO NOTHING`)
		c.insert(`INSERT INTO overtime_diagnosed (match_id, player, joined, seen, data)`, players,
			`ON CONFLICT DO NOTHING`)
	})
}

// DeletionTimes returns when some ids were last deleted, in Unix milliseconds. It leaves out those that never were.
func (s *Store) DeletionTimes(ctx context.Context, ids []string) (times map[string]int64, err error) {
	err = s.view(ctx, func(c *conn) { times = c.deletionTimes(ids) })
	return times, err
}

func (c *conn) deletionTimes(ids []string) map[string]int64 {
	byHash, times := map[string]string{}, map[string]int64{}
	for _, id := range ids {
		byHash[hash([]byte(id))] = id
	}
	for batch := range slices.Chunk(slices.Sorted(maps.Keys(byHash)), insertBatch) {
		var sum string
		var deleted int64
		args := padded(batch)
		c.each(`SELECT hash, deleted FROM overtime_deleted WHERE match_id = ''
			AND hash IN (`+parameters(1, len(args))+`)`, args, []any{&sum, &deleted},
			func() { times[byHash[sum]] = deleted })
	}
	return times
}

// deleteDiagnosed removes a player from the diagnostics of the matches that they joined up to a time.
func (c *conn) deleteDiagnosed(player string, until int64) {
	c.keepNumbers(player, until)
	c.queue(`DELETE FROM overtime_diagnosed WHERE player = $1 AND joined <= $2`, player, until)
}

// keepNumbers copies a player's numbers, and nothing else, into the rows of the matches that they joined up to a time.
func (c *conn) keepNumbers(player string, until int64) {
	var match string
	var data []byte
	own := map[string][]*loop.DiagnosedPlayer{}
	c.each(`SELECT match_id, data FROM overtime_diagnosed WHERE player = $1 AND joined <= $2`, []any{player, until},
		[]any{&match, &data}, func() { own[match] = decodeLog(data).Players })
	for batch := range slices.Chunk(slices.Sorted(maps.Keys(own)), insertBatch) {
		heads, args := map[string]*loop.Diagnostics{}, padded(batch)
		// This locks the rows: another player of a match may be deleted at the same time.
		c.each(`UPDATE overtime_diagnostics SET ended = ended WHERE match_id IN (`+parameters(1, len(args))+`)
			RETURNING match_id, data`, args, []any{&match, &data}, func() { heads[match] = decodeLog(data) })
		for _, match := range slices.Sorted(maps.Keys(heads)) {
			head := heads[match]
			for _, p := range own[match] {
				head.KeepNumbers(p.Numbers, head.Until(p))
			}
			c.queue(`UPDATE overtime_diagnostics SET data = $2 WHERE match_id = $1`, match, head.Encode())
		}
	}
}

// Diagnostics returns the log of a match, or nil.
func (s *Store) Diagnostics(ctx context.Context, match string) (log *loop.Diagnostics, err error) {
	err = s.view(ctx, func(c *conn) {
		var data []byte
		if !c.row(`SELECT data FROM overtime_diagnostics
			WHERE match_id = $1 AND ended >= $2`, []any{match, now() - loop.DiagnosticsRetention}, &data) {
			return
		}
		log = decodeLog(data)
		c.each(`SELECT data FROM overtime_diagnosed WHERE match_id = $1 ORDER BY joined, player`, []any{match},
			[]any{&data}, func() { log.Players = append(log.Players, decodeLog(data).Players...) })
	})
	return log, err
}

// Diagnosed returns the logs of the latest matches in which a player had a seat between two times, by match. They have
// no other players.
func (s *Store) Diagnosed(ctx context.Context, ids []string, from, to int64,
	limit int) (logs map[string]*loop.Diagnostics, err error) {
	logs = map[string]*loop.Diagnostics{}
	err = s.view(ctx, func(c *conn) {
		var match string
		var head, own []byte
		args := append([]any{max(from, now()-loop.DiagnosticsRetention), to, limit}, padded(ids)...)
		c.each(`SELECT p.match_id, m.data, p.data
			FROM overtime_diagnosed p JOIN overtime_diagnostics m ON m.match_id = p.match_id
			WHERE p.player IN (`+parameters(4, len(args)-3)+`) AND p.seen >= $1 AND p.joined <= $2
			ORDER BY p.seen DESC LIMIT $3`, args, []any{&match, &head, &own}, func() {
			if logs[match] == nil {
				logs[match] = decodeLog(head)
			}
			logs[match].Players = append(logs[match].Players, decodeLog(own).Players...)
		})
	})
	return logs, err
}

// decodeLog returns an empty log for a row that it cannot read, so that it does not hide the others.
func decodeLog(data []byte) *loop.Diagnostics {
	if log, err := loop.DecodeDiagnostics(data); err == nil {
		return log
	}
	return &loop.Diagnostics{}
}

// PruneDiagnostics removes some of the expired logs, and reports whether there may be more. It only reads if there are
// none.
func (s *Store) PruneDiagnostics(ctx context.Context) (more bool, err error) {
	var matches []string
	err = s.view(ctx, func(c *conn) {
		var match string
		c.each(`SELECT match_id FROM overtime_diagnostics WHERE ended < $1 ORDER BY ended LIMIT $2`,
			[]any{now() - loop.DiagnosticsRetention, insertBatch}, []any{&match},
			func() { matches = append(matches, match) })
	})
	if err != nil || len(matches) == 0 {
		return false, err
	}
	args := padded(matches)
	err = s.update(ctx, func(c *conn) {
		c.exec(`DELETE FROM overtime_diagnostics WHERE match_id IN (`+parameters(1, len(args))+`)`, args...)
		c.exec(`DELETE FROM overtime_diagnosed WHERE match_id IN (`+parameters(1, len(args))+`)`, args...)
	})
	return err == nil && len(matches) == insertBatch, err
}

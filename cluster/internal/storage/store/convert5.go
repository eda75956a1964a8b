package store

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"
)

// This file reads and converts the data of schemas up to 5, which have no columns for some of it:
//
//   - A save whose fields have defaults has a space at the end of its versions.
//   - Notes are within the data of saves and grants; see journal.AddNote.
//   - A grant in a backlog has its negated position as the time settled, and a refused one the text of its refusal.
//   - The state of a match begins with baseMark if it is a Base.
//   - Rows of overtime_applied whose match_id has one of the following prefixes have other values as their round.
const (
	releasePrefix = "release of grant " // and its id: 32 bits each of a key and a value of Grant.Release
	boardPrefix   = "board "            // and a ScoreKey: the digest of the write
	ratingPrefix  = "rating "           // and a changeKey: 22 bits of the round, 8 of the reason, 16 of each rating

	backdating = 89 * 24 * time.Hour // of a rating change, so that it is pruned after a day

	baseMark = "OVTMTCH\xff"
)

// selectSave5 is selectSave.
func (c *conn) selectSave5() string {
	if c.schema < 4 {
		return `data, '', '', 0`
	}
	return `data, '', versions, CASE WHEN versions LIKE '% ' THEN 1 ELSE 0 END`
}

// grants5 is conn.grants.
func (c *conn) grants5(condition string, args ...any) []Grant {
	list := c.readGrants(`'', ''`, condition, args...)
	for i := range list {
		g := &list[i]
		var packed int64
		c.each(`SELECT round FROM overtime_applied WHERE match_id = $1`, []any{fmt.Sprint(releasePrefix, g.ID)},
			[]any{&packed}, func() {
				if g.Release == nil {
					g.Release = map[uint32]uint32{}
				}
				g.Release[uint32(packed>>32)] = uint32(packed)
			})
	}
	return list
}

// readMatch5 is conn.readMatch.
func (c *conn) readMatch5(id string) (found *Match, base bool) {
	for _, x := range c.readMatches(`state`, `id = $1 AND status <> 'ended'`, []any{id}) {
		x.State, base = bytes.CutPrefix(x.State, []byte(baseMark))
		found = &x
	}
	return found, base
}

// renameSchema5 returns the names that schema 6 has for some columns of an earlier one.
func renameSchema5(table string, columns []string) (renamed []string) {
	changed := map[string]string{"overtime_saves.versions": "game_versions", "overtime_grants.refusal": "refusal_code"}
	for _, name := range columns {
		renamed = append(renamed, cmp.Or(changed[table+"."+name], name))
	}
	return renamed
}

// convertSchema5 moves that data to its own columns. The tables must have schema 6, and the rows of an earlier one.
func (c *conn) convertSchema5() {
	c.exec(`UPDATE overtime_saves SET has_defaults = 1, game_versions = rtrim(game_versions)
		WHERE game_versions LIKE '% '`)
	c.exec(`UPDATE overtime_leases SET versions = rtrim(versions) WHERE versions LIKE '% '`)
	c.exec(`UPDATE overtime_grants SET backlog = -settled, settled = 0 WHERE settled < 0`)
	for _, code := range slices.Sorted(maps.Keys(refusalTexts)) {
		c.exec(`UPDATE overtime_grants SET refusal_code = $1 WHERE player = '' AND refusal_code = $2`,
			string(code), code.Text())
	}
	c.convertNotes("overtime_saves", "player", "game")
	c.convertNotes("overtime_leases", "player", "game", "lease")
	c.convertNotes("overtime_grants", "id")
	c.exec(fmt.Sprintf(`UPDATE overtime_matches SET is_base = 1, state = substr(state, %[1]d + 1)
		WHERE substr(state, 1, %[1]d) = $1`, len(baseMark)), []byte(baseMark))
	c.convertApplied()
	c.repairGrants()
	// Earlier releases did not record every visit, so any of their guests may have played just now.
	c.exec(`INSERT INTO overtime_expiry SELECT CAST($1 AS BIGINT) FROM overtime_players LIMIT 1`, now())
}

// repairGrants follows up the sign-ins and deletions of v0.4.0, which left the grants of those players behind.
func (c *conn) repairGrants() {
	const row = ` FROM overtime_players WHERE id = overtime_grants.player`
	c.exec(`UPDATE overtime_grants SET player = (SELECT moved_to` + row + `)
		WHERE kind <> '' AND EXISTS (SELECT 1` + row + ` AND moved_to <> '')`)
	c.exec(dropGrants+`player <> '' AND NOT EXISTS (SELECT 1`+row+`)`, now())
}

func (c *conn) convertApplied() {
	key := func(prefix string) string { return fmt.Sprintf(`substr(match_id, %d)`, len(prefix)+1) }
	from := func(prefix string) string { return ` FROM overtime_applied WHERE match_id LIKE '` + prefix + `%'` }
	join := `group_concat`
	if c.postgres {
		join = `string_agg`
	}
	c.exec(`UPDATE overtime_grants SET game_versions = '{' || r.members || '}' FROM (
			SELECT match_id, ` + join + `('"' || (round >> 32) || '":' || (round & 4294967295), ',') AS members` +
		from(releasePrefix) + ` GROUP BY match_id) r
		WHERE id = CAST(` + key(releasePrefix) + ` AS BIGINT)`)
	c.exec(`INSERT INTO overtime_board_writes (hash, digest, applied)
		SELECT ` + key(boardPrefix) + `, round, applied` + from(boardPrefix) + ` ON CONFLICT DO NOTHING`)
	c.exec(`INSERT INTO overtime_rating_changes (hash, round, reason, old_rating, new_rating, applied)
		SELECT `+key(ratingPrefix)+`, round >> 40, (round >> 32) & 255,
		((round >> 16) & 32767) - ((round >> 16) & 32768), (round & 32767) - (round & 32768), applied + $1`+
		from(ratingPrefix)+` ON CONFLICT DO NOTHING`, backdating.Milliseconds())
	for _, prefix := range []string{releasePrefix, boardPrefix, ratingPrefix} {
		c.exec(`DELETE` + from(prefix))
	}
}

// convertNotes takes the rows of a table in pages, by the columns of its primary key alone. With a condition on the
// data, PostgreSQL would expect few rows, and scan and sort the whole table for each page.
func (c *conn) convertNotes(table string, key ...string) {
	columns := strings.Join(key, ", ")
	var data []byte // nil without a note, so that it is not transferred
	last, dest := make([]any, len(key)), []any{&data}
	for i := range last {
		dest = append(dest, &last[i])
	}
	after, args := ``, []any{[]byte("\t\r\r")} // with which a note begins
	for {
		var noted [][]any
		count := 0
		c.each(`SELECT CASE WHEN substr(data, 2, 3) = $1 THEN data END, `+columns+` FROM `+table+after+`
			ORDER BY `+columns+` LIMIT `+strconv.Itoa(insertBatch), args, dest, func() {
			count++
			if plain, note := SplitNote(data); len(plain) != len(data) {
				noted = append(noted, append([]any{plain, note}, last...))
			}
		})
		for _, row := range noted {
			c.queue(`UPDATE `+table+` SET data = $1, note = $2 WHERE (`+columns+`) = (`+parameters(3, len(key))+`)`,
				row...)
		}
		if count < insertBatch {
			return
		}
		after, args = ` WHERE (`+columns+`) > (`+parameters(2, len(key))+`)`, append(args[:1], last...)
	}
}

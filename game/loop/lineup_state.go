package loop

import (
	"cmp"
	"encoding/binary"
	"encoding/json"
	"slices"
	"strings"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/hosting"
	"github.com/overtime-server/overtime/game/journal"
)

// From journal.Format7 on, the lineup is a section of the saved state.
//
// An earlier format must have the same hashes on v0.5.0, which does not follow the lineup. It saves that section as it
// was before the first tick, and a core that loads it infers the rest from the seats and the standings. That forgets
// replacements who left in earlier rounds, and exact ticks. The game cannot see the lineup in those formats.

// originalKey precedes that section in the list of kicked players, the only place in which v0.5.0 keeps bytes that mean
// nothing to it. No player's id has a space.
const originalKey = "lineup "

// planLineup gives a new match its lineup.
func (c *Core) planLineup(entries game.Lineup, terms Terms) {
	if len(entries) == 0 || !c.has(journal.Format5) {
		return
	}
	text, _ := json.Marshal(terms) // numbers and strings encode
	l := &c.lineup
	l.terms, l.termsJSON = terms, string(text)
	for _, e := range entries {
		l.Expect(e, 0)
	}
	l.original = string(c.appendLineup([]byte(originalKey)))
}

func (c *Core) appendLineup(b []byte) []byte {
	l, le := &c.lineup, binary.LittleEndian
	if !l.Exists() {
		return b
	}
	b = le.AppendUint32(append(appendText(b, l.termsJSON), flags(l.calledOff)), uint32(len(l.Entries())))
	for _, e := range l.Entries() {
		b = appendText(appendText(appendText(b, e.ID), e.Name), e.Role)
		for _, v := range [...]uint32{e.Number, e.Team, e.Party, e.Since, e.Came} {
			b = le.AppendUint32(b, v)
		}
		b = append(b, byte(e.Status), flags(e.Bot, e.Replacement, e.Finished, e.Early))
	}
	return appendRounds(b, l.rounds)
}

func (c *Core) loadLineup(r *reader) {
	if len(r.b) == 0 {
		c.lineup = lineup{}
		return
	}
	l := lineup{termsJSON: string(r.bytes()), calledOff: r.u8()&1 != 0}
	var entries game.Lineup
	for n := r.count(34); n > 0; n-- {
		e := game.Entry{ID: string(r.bytes()), Name: string(r.bytes()), Role: string(r.bytes()),
			Number: r.u32(), Team: r.u32(), Party: r.u32(), Since: r.u32(), Came: r.u32(), Status: game.Status(r.u8())}
		f := r.u8()
		e.Bot, e.Replacement, e.Finished, e.Early = f&1 != 0, f&2 != 0, f&4 != 0, f&8 != 0
		r.bad = r.bad || e.Status.String() == ""
		entries = append(entries, e)
	}
	l.Lineup, l.rounds = hosting.NewLineup(entries), r.rounds()
	r.bad = r.bad || entries == nil || json.Unmarshal([]byte(l.termsJSON), &l.terms) != nil
	c.lineup = l
}

// savesOriginal reports whether the list of kicked players is saved with the original lineup before it.
func (c *Core) savesOriginal() bool { return c.lineup.original != "" && !c.has(journal.Format7) }

// inferLineup follows the loading of a state. It reports false if that is malformed.
func (c *Core) inferLineup() bool {
	if c.has(journal.Format7) || len(c.later.banned) == 0 || !strings.HasPrefix(c.later.banned[0], originalKey) {
		return true
	}
	original := c.later.banned[0]
	r := reader{b: []byte(original[len(originalKey):])}
	c.loadLineup(&r)
	l := &c.lineup
	l.original, c.later.banned = original, c.later.banned[1:]
	c.leader = new(false) // the scores at earlier ticks are unknown, so players get the benefit of the doubt

	lines := c.progress.leavers
	if n := len(c.progress.Rounds); n > 0 && c.progress.Rounds[n-1].Round == c.round {
		lines = c.progress.Rounds[n-1].Lines
	}
	come := func(p game.Player) {
		if e := l.Find(p.ID); e.Status == 0 || e.Replacement {
			l.Connect(p, max(1, c.since)) // at the earliest
		} else {
			l.Connect(p, 1)
		}
	}
	for _, x := range lines {
		if p := (game.Player{ID: x.ID, Name: x.Name, Team: x.Team, Bot: x.Bot}); x.ID != "" && !x.Absent {
			if come(p); x.Final.Tick != 0 {
				l.Finish(x.ID)
			}
			if x.Left {
				c.noteDisconnect(p, game.StatusGone, x.Gone)
			} else {
				c.noteDisconnect(p, game.StatusGone, max(c.since+1, x.Final.Tick))
			}
		}
	}
	for _, p := range c.players {
		if come(p.seat()); !p.online {
			c.noteDisconnect(p.seat(), game.StatusAway, p.gone)
		}
	}
	c.inferUntraced(lines)
	l.Expire(c.tick, c.head.Hz)
	return !r.bad
}

// inferUntraced decides about the original players who have neither a seat nor a line. They have come and gone if so
// many seats have been given up. Otherwise they count as never having come, which costs the others nothing.
func (c *Core) inferUntraced(lines []Standing) {
	entries := c.lineup.Entries()
	unexplained := int(c.lastNum) - (len(c.players) - c.seatsTaken())
	var untraced []game.Player
	for _, e := range entries {
		if e.Came != 0 {
			unexplained--
		} else if !slices.ContainsFunc(lines, func(x Standing) bool { return x.ID == e.ID }) {
			untraced = append(untraced, game.Player{ID: e.ID, Name: e.Name, Team: e.Team})
		}
	}
	if unexplained < len(untraced) {
		return
	}
	for _, p := range untraced {
		c.lineup.Connect(p, 1)
		c.noteDisconnect(p, game.StatusGone, cmp.Or(c.previousEnd(), c.since))
	}
}

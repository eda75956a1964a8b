package netcode

import (
	"cmp"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/netcode/internal/blockdiff"
	"github.com/overtime-server/overtime/netcode/internal/fanout"
	"github.com/overtime-server/overtime/schema"
)

// texts sends members the texts that the rows they see refer to: each one once, before the first frame with it. It costs nothing where the
// game's kinds have no such fields. Owned by the match's goroutine.
type texts struct {
	fields   [][]int                     // by kind: fields that hold texts; nil: no kind has any
	channels map[game.Channel]*textUsage // of the last state frame
	resting  map[game.Channel]*textUsage // likewise for the rows in blocks
	versions uint32                      // given so far
	frame    uint32                      // counts state frames
	batch    []schema.Text
}

// textUsage is which texts the rows of a channel refer to.
type textUsage struct {
	numbers, next []int32 // ascending; next is being collected
	version       uint32  // of numbers, unlike that of any other channel
	frame         uint32

	// In resting, numbers has only the texts of the blocks that have come since the previous version, in any order.
	blocks   blockdiff.Tracker
	previous uint32
	changed  uint32 // the frame of version; afterwards, some of those blocks may be gone
}

// textsSent is what a member has.
type textsSent struct {
	bits     []uint64       // by number
	hashed   map[int32]bool // numbers of game.Rows.PrivateText, which are too large for bits
	versions [4]uint32      // of the usages in missing, when they were looked at
	resting  [4]uint32      // likewise
	large    []int32        // numbers of the texts above game.MaxText
}

const (
	firstHashed = 1 << 30 // the lowest number of a private text
	maxHashed   = 1 << 17 // private texts that are remembered for one member
)

func newTexts(kinds []game.Kind) (t texts) {
	for i, k := range kinds {
		for f := range k.Fields {
			if k.Fields[f].Text {
				if t.fields == nil {
					t.fields, t.channels = make([][]int, len(kinds)), map[game.Channel]*textUsage{}
					t.resting = map[game.Channel]*textUsage{}
				}
				t.fields[i] = append(t.fields[i], f)
			}
		}
	}
	return t
}

// next takes in the rows of a state frame.
func (t *texts) next(rows *game.Rows) {
	if t.fields == nil {
		return
	}
	t.frame++
	var u *textUsage
	var at game.Channel
	for _, row := range rows.Loose() {
		if row.Channel.IsNear() {
			continue // nobody sees all of them: missing looks at what each member sees
		}
		for _, f := range t.fields[row.Kind] {
			v := rows.Values(row)[f]
			if v == 0 {
				continue
			}
			if u == nil || at != row.Channel {
				u, at = t.of(t.channels, row.Channel), row.Channel
			}
			u.next = append(u.next, v)
		}
	}
	for c, u := range t.channels {
		if u.frame != t.frame {
			delete(t.channels, c)
			continue
		}
		t.collected(u)
	}
	for rest := rows.Blocks(); len(rest) > 0; {
		_, blocks := rows.Split(rest[0].Channel())
		if rest = rest[len(blocks):]; !blocks[0].Channel().IsNear() {
			t.nextResting(blocks)
		}
	}
	for c, u := range t.resting {
		if u.frame != t.frame {
			delete(t.resting, c)
		}
	}
}

// nextResting takes in the blocks of one channel. It looks only at the texts of new blocks.
func (t *texts) nextResting(blocks []*game.Block) {
	u := t.of(t.resting, blocks[0].Channel())
	added, _ := u.blocks.Next(blocks)
	for _, b := range added {
		u.next = append(u.next, b.Texts()...)
	}
	if len(u.next) > 0 {
		t.versions++
		u.previous, u.version, u.numbers, u.next, u.changed = u.version, t.versions, u.next, u.numbers, t.frame
	}
}

// collected makes the texts in u.next the current ones.
func (t *texts) collected(u *textUsage) {
	slices.Sort(u.next)
	if u.next = slices.Compact(u.next); !slices.Equal(u.next, u.numbers) {
		t.versions++
		u.version = t.versions
	}
	u.numbers, u.next = u.next, u.numbers
}

// of returns the usage of a channel in this frame.
func (t *texts) of(usages map[game.Channel]*textUsage, c game.Channel) *textUsage {
	u := usages[c]
	if u == nil {
		u = &textUsage{}
		usages[c] = u
	}
	if u.frame != t.frame {
		u.frame, u.next = t.frame, u.next[:0]
	}
	return u
}

// textFrames returns the texts that are new to a member, and notes them as sent. They are valid until the next call.
func (m *Match) textFrames(x *session, rows *game.Rows) frames {
	if m.texts.fields == nil {
		return frames{}
	}
	p := &x.member
	missing := m.texts.missing(&p.texts, m.fan, &p.fan, rows)
	m.textBatch = m.textBatch.reuse().addTexts(&m.writer, missing)
	return m.textBatch
}

// canRead reports whether the client can read some texts, and tells it to update otherwise.
func (x *session) canRead(texts frames) bool {
	if texts.large && !x.largePayloads {
		x.refuse(schema.CloseVersion, outdated)
		return false
	}
	return true
}

// missing returns the texts that a player's rows refer to and that are not in sent, and adds them there. The result is
// valid until the next call.
func (t *texts) missing(sent *textsSent, fan *fanout.Fanout, p *fanout.Member, rows *game.Rows) []schema.Text {
	if t.fields == nil {
		return nil
	}
	t.batch = t.batch[:0]
	large := len(sent.large)
	for i, c := range p.Channels() {
		if u := t.channels[c]; u != nil && u.version != sent.versions[i] {
			sent.versions[i] = u.version
			t.add(sent, rows, u.numbers...)
		}
		if u := t.resting[c]; u != nil && u.version != sent.resting[i] {
			if u.previous == sent.resting[i] && u.changed == t.frame {
				t.add(sent, rows, u.numbers...)
			} else {
				_, blocks := rows.Split(c)
				t.addBlocks(sent, rows, blocks)
			}
			sent.resting[i] = u.version
		}
	}
	fan.EachNewInSight(p, func(kind uint8, row []int32) {
		for _, f := range t.fields[kind] {
			t.add(sent, rows, row[f])
		}
	})
	if len(sent.large) > large {
		t.release(sent, rows)
	}
	// Whether a row is in a block, and so the order so far, depends on how many hidden rows there are.
	slices.SortFunc(t.batch, func(a, b schema.Text) int { return cmp.Compare(a.ID, b.ID) })
	return t.batch
}

// add adds the texts that a member lacks to the batch.
func (t *texts) add(sent *textsSent, rows *game.Rows, numbers ...int32) {
	for _, n := range numbers {
		if n == 0 || !sent.mark(n) {
			continue
		}
		text := rows.TextOf(n)
		t.batch = append(t.batch, schema.Text{ID: uint32(n), Text: text})
		if len(text) > game.MaxText {
			sent.large = append(sent.large, n)
		}
	}
}

// release empties a member's large texts that the rows have forgotten. A client would otherwise keep every version of
// a string that changes.
func (t *texts) release(sent *textsSent, rows *game.Rows) {
	sent.large = slices.DeleteFunc(sent.large, func(n int32) bool {
		if rows.TextOf(n) != "" {
			return false
		}
		delete(sent.hashed, n) // no other number is given again
		t.batch = append(t.batch, schema.Text{ID: uint32(n)})
		return true
	})
}

func (t *texts) addBlocks(sent *textsSent, rows *game.Rows, blocks []*game.Block) {
	for _, b := range blocks {
		t.add(sent, rows, b.Texts()...)
		t.addBlocks(sent, rows, b.Parts())
	}
}

// mark notes that a text is sent; false if it was before.
func (s *textsSent) mark(n int32) bool {
	if n >= firstHashed {
		if s.hashed[n] {
			return false
		}
		if s.hashed == nil || len(s.hashed) >= maxHashed {
			s.hashed = map[int32]bool{} // a text that is still in use is sent again, which does no harm
		}
		s.hashed[n] = true
		return true
	}
	word, bit := int(n)/64, uint64(1)<<(n%64)
	if word >= len(s.bits) {
		s.bits = append(s.bits, make([]uint64, word+1-len(s.bits))...)
	}
	fresh := s.bits[word]&bit == 0
	s.bits[word] |= bit
	return fresh
}

package screen

import (
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/netcode/delta"
	"github.com/overtime-server/overtime/schema"
)

// textBatch is how many texts go into one message. Even the largest fill only half of it.
const textBatch = schema.MaxServer / schema.MaxLargePayload / 2

// encoder turns the pictures of one segment into server messages.
type encoder struct {
	tables   *delta.Tables
	welcome  *schema.Welcome
	texts    *game.Rows
	sent     map[int32]bool // texts
	rows     *game.Rows
	channels []channel // that have had a row, and All as the last
	frames   delta.Encoder
	writer   schema.ServerWriter
}

type channel struct {
	game.Channel
	last, spare *delta.Snapshot // nil at first
}

func newEncoder(tables *delta.Tables, w *schema.Welcome, texts *game.Rows) *encoder {
	return &encoder{tables: tables, welcome: w, texts: texts, sent: map[int32]bool{0: true},
		rows: game.NewRows(tables.Kinds()), channels: []channel{{Channel: game.All}}}
}

// append appends the texts and the frames of a picture. Of two rows with one id in a channel, the first counts.
func (e *encoder) append(messages [][]byte, tick uint32, picture []*row) [][]byte {
	for texts := range slices.Chunk(e.collect(picture), textBatch) {
		messages = append(messages, slices.Clone(e.writer.Texts(texts)))
	}
	for i := range e.channels {
		c := &e.channels[i]
		now := c.spare
		if now == nil {
			now = delta.NewSnapshot(e.tables, c.Channel)
		}
		now.BuildAll(tick, tick/uint32(e.welcome.Every), c.last, e.rows)
		if c.last == nil || c.Channel == game.All || !delta.Predicted(c.last, now) {
			frame := e.frames.Encode(c.last, now, delta.Options{Epoch: e.welcome.Epoch})
			messages = append(messages, slices.Clone(frame))
		}
		c.last, c.spare = now, c.last
	}
	return messages
}

// collect sorts a picture into its channels, and returns its new texts.
func (e *encoder) collect(picture []*row) (texts []schema.Text) {
	kinds := e.tables.Kinds()
	e.rows.Reset()
	for _, r := range picture {
		if !slices.ContainsFunc(e.channels, func(c channel) bool { return c.Channel == r.channel }) {
			e.channels = slices.Insert(e.channels, 0, channel{Channel: r.channel})
		}
		if r.channel.IsNear() {
			copy(e.rows.PutAt(0, 0, r.id, r.kind), r.values)
		} else {
			copy(e.rows.Put(r.channel, r.id, r.kind), r.values)
		}
		for i, v := range r.values {
			if kinds[r.kind].Fields[i].Text && !e.sent[v] {
				e.sent[v], texts = true, append(texts, schema.Text{ID: uint32(v), Text: e.texts.TextOf(v)})
			}
		}
	}
	e.rows.Sort()
	return texts
}

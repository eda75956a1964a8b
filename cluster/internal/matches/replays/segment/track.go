package segment

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/klauspost/compress/gzip"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/schema"
)

// A Track is one viewpoint of a segment.
type Track struct {
	Viewpoint game.Viewpoint
	Welcome   schema.Welcome
	Settings  []byte // the match's public ones
	Ticks     []Tick // at which the viewpoint exists, ascending
}

// A Tick is a part of a Track.
type Tick struct {
	Tick     uint32
	Lag      uint32           // see loop.View; only with State
	Roster   []byte           // a server message, or nil if nothing has changed
	State    [][]byte         // server messages: texts, then state frames; empty between two state frames
	Messages []schema.Message // reliable ones
}

// Extract returns a viewpoint of a segment's records, up to a tick. It refers to b. The error is an ErrDamaged.
func Extract(b []byte, v game.Viewpoint, last uint32) (*Track, error) {
	x := extraction{Track: Track{Viewpoint: v}}
	for _, r := range records(b) {
		if r.tick() > last {
			break
		}
		x.tick, x.inside, x.shared = r.tick(), nil, x.shared[:0]
		if err := r.each(x.entry); err != nil {
			return nil, fmt.Errorf("%w: tick %d: %w", ErrDamaged, r.tick(), err)
		}
	}
	return &x.Track, nil
}

type extraction struct {
	Track
	tick    uint32
	inside  *Tick // nil while the entries are not the viewpoint's
	shared  [][]byte
	roster  []byte // that the viewpoint lacks
	message uint32
}

func (x *extraction) entry(kind byte, n uint64, data []byte) error {
	switch kind {
	case entryWelcome:
		m, err := schema.VerifyServer(data)
		if err != nil {
			return err
		}
		x.Welcome, _ = schema.ReadWelcome(&m)
	case entrySettings:
		x.Settings = data
	case entryRoster:
		x.roster = data
	case entryShared:
		x.shared = append(x.shared, data)
	case entryView:
		if x.inside = nil; n == codeOf(x.Viewpoint) {
			x.Ticks = append(x.Ticks, Tick{Tick: x.tick, Roster: x.roster})
			x.inside, x.roster = &x.Ticks[len(x.Ticks)-1], nil
		}
	}
	if x.inside == nil {
		return nil
	}
	return x.ownEntry(kind, n, data)
}

func (x *extraction) ownEntry(kind byte, n uint64, data []byte) error {
	switch t := x.inside; kind {
	case entrySeat:
		var s seat
		err := json.Unmarshal(data, &s)
		w := &x.Welcome
		w.Spectator, w.Player, w.Name, w.Team, w.Tick = true, x.Viewpoint.Player, s.Name, s.Team, x.tick
		w.Message, x.message = s.Message, s.Message
		return err
	case entryTeams:
		t.Roster = data
	case entryLag:
		t.Lag = uint32(n)
	case entryWire, entryShared:
		t.State = append(t.State, data)
	case entryRepeat:
		if n >= uint64(len(x.shared)) {
			return errors.New("an unknown message is repeated")
		}
		t.State = append(t.State, x.shared[n])
	case entryMessage:
		if len(data) == 0 {
			return errors.New("a message has no kind")
		}
		x.message++
		t.Messages = append(t.Messages, schema.Message{Number: x.message, Kind: data[0], Data: data[1:]})
	}
	return nil
}

// batch is how many reliable messages of the largest size fit into a server message with ease.
const batch = 64

var zippers = sync.Pool{New: func() any { return gzip.NewWriter(nil) }}

// Encode returns the track as clients get it; see schema/REPLAYS.md.
func (t *Track) Encode() []byte {
	var plain []byte
	var w schema.ServerWriter
	var waiting []schema.Message // for the next state frame
	for i, tick := range t.Ticks {
		add := func(message []byte) {
			plain = binary.LittleEndian.AppendUint32(plain, tick.Tick)
			plain = append(binary.LittleEndian.AppendUint32(plain, uint32(len(message))), message...)
		}
		if i == 0 {
			add(w.Welcome(&t.Welcome))
			add(w.Viewpoint(schema.Viewpoint(t.Viewpoint)))
		}
		if tick.Roster != nil {
			add(tick.Roster)
		}
		for _, message := range tick.State {
			add(message)
		}
		if waiting = append(waiting, tick.Messages...); len(tick.State) > 0 || i == len(t.Ticks)-1 {
			for messages := range slices.Chunk(waiting, batch) {
				add(w.Messages(messages))
			}
			waiting = waiting[:0]
		}
	}
	var out bytes.Buffer
	z := zippers.Get().(*gzip.Writer)
	defer zippers.Put(z)
	z.Reset(&out)
	_, _ = z.Write(plain) // to a writer that cannot fail
	_ = z.Close()
	return out.Bytes()
}

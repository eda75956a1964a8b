package segment

import (
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"maps"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/schema"
)

// seconds is the length of a segment, rounded up to state frames.
const seconds = 2

// Encoder is a netcode.SceneEncoder.
type Encoder interface {
	Welcome() schema.Welcome
	Next(s *loop.Scene, restart bool)
	Encode(view *loop.View, emit func(message []byte, shared bool))
}

// A Writer makes the records of one owner's run of a match. One goroutine may use it at a time.
type Writer struct {
	encoder Encoder
	match   string
	length  uint32
	opening []byte // the entries that each segment begins with

	first   uint32 // tick of the current segment; 0: the next record begins one
	restart bool   // that has had no state frame yet
	time    int64  // of the last record
	views   map[game.Viewpoint]*viewState
	roster  roster
	shared  map[*byte]int // of this record
	wire    schema.ServerWriter
	out     []byte
	emit    func([]byte, bool) // addWire
}

type viewState struct {
	first   uint32 // of the last segment that has its seat
	message uint32
	teams   knownTeams
}

// NewWriter returns a Writer for a match with these public settings and this game.Def.MinClient.
func NewWriter(e Encoder, settings []byte, minClient uint32) *Writer {
	x := e.Welcome()
	hz, every := uint32(x.Hz), uint32(x.Every)
	w := &Writer{
		encoder: e, match: x.Match, length: (seconds*hz + every - 1) / every * every,
		views: map[game.Viewpoint]*viewState{}, shared: map[*byte]int{},
	}
	w.emit = w.addWire
	w.opening = appendJSON(nil, entryHead, Head{x.Game, x.Epoch, hz, w.length, minClient})
	w.opening = appendData(appendData(w.opening, entryWelcome, w.wire.Welcome(&x)), entrySettings, settings)
	return w
}

// PlayerKey stands for a player's id in the replay of one match.
func PlayerKey(match, player string) string {
	sum := sha256.Sum256([]byte(match + " " + player))
	return hex.EncodeToString(sum[:12])
}

// Record returns the record of the next tick, which ran at a time in Unix ms. It is valid until the next call.
func (w *Writer) Record(s *loop.Scene, now int64) []byte {
	var flags byte
	w.out = append(w.out[:0], make([]byte, recordHead)...)
	if w.first == 0 {
		flags, w.first = flagFirst, s.Tick
		w.restart, w.time = true, 0
		w.roster.all = w.roster.all[:0]
		w.out = append(w.out, w.opening...)
	}
	now = max(now, w.time)
	w.out, w.time = appendNumber(w.out, entryTime, uint64(now-w.time)), now
	w.addRoster(s)
	if s.Rows != nil {
		w.encoder.Next(s, w.restart)
		flags, w.restart = flags|flagState, false
	}
	clear(w.shared)
	for i := range s.Views {
		w.addView(s, &s.Views[i], s.Rows != nil)
	}
	for i := range s.Removed {
		w.addView(s, &s.Removed[i], false)
	}
	if s.RoundEnd { // so that a link can have all of the round, and nothing after it
		flags |= flagRoundEnd
	}
	if s.Tick%w.length == 0 || s.RoundEnd {
		// A team can come back, and then continues the numbers of its messages.
		maps.DeleteFunc(w.views, func(at game.Viewpoint, v *viewState) bool {
			return at.Player != 0 && v.first != w.first
		})
		flags, w.first = flags|flagLast, 0
	}
	binary.LittleEndian.PutUint32(w.out, uint32(len(w.out)))
	binary.LittleEndian.PutUint32(w.out[4:], s.Tick)
	w.out[8] = flags
	return w.out
}

func (w *Writer) addView(s *loop.Scene, view *loop.View, state bool) {
	v := w.views[view.Viewpoint]
	if v == nil {
		v = new(viewState)
		w.views[view.Viewpoint] = v
	}
	w.out = appendNumber(w.out, entryView, codeOf(view.Viewpoint))
	opens := v.first != w.first
	if opens {
		x := seat{Team: view.Viewer.Team, Message: v.message}
		if view.Player != 0 {
			x.Name, x.Key = view.Viewer.Name, PlayerKey(w.match, view.Viewer.ID)
		}
		w.out, v.first = appendJSON(w.out, entrySeat, x), w.first
	}
	if s.KnownTeams {
		w.addTeams(&v.teams, view, s.Tick, opens)
	}
	if state {
		if view.Lag > 0 {
			w.out = appendNumber(w.out, entryLag, uint64(view.Lag))
		}
		w.encoder.Encode(view, w.emit)
	}
	for _, m := range view.Messages {
		w.out = append(append(appendNumber(w.out, entryMessage, uint64(1+len(m.Data))), m.Kind), m.Data...)
		v.message++
	}
}

func (w *Writer) addWire(message []byte, shared bool) {
	if !shared {
		w.out = appendData(w.out, entryWire, message)
	} else if i, ok := w.shared[&message[0]]; ok {
		w.out = appendNumber(w.out, entryRepeat, uint64(i))
	} else {
		i = len(w.shared)
		w.out, w.shared[&message[0]] = appendData(w.out, entryShared, message), i
	}
}

func appendJSON(b []byte, kind byte, v any) []byte {
	data, _ := json.Marshal(v) // strings and numbers
	return appendData(b, kind, data)
}

package screen

import (
	"log/slog"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/matches/replays/segment"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/netcode"
	"github.com/overtime-server/overtime/netcode/delta"
	"github.com/overtime-server/overtime/schema"
)

const suspect = 1

// recording is a match of four who move and fire at random. It is the match's sink and tap.
type recording struct {
	static   []byte
	segments [][]byte
	shots    []shot // the suspect's
	writer   *segment.Writer
	length   uint32
}

// A shot is an answer of Tick.Saw.
type shot struct {
	tick, row uint32
	values    []int32
}

func (*recording) Joined(loop.Link, loop.Seat)            {}
func (*recording) Refused(loop.Link, loop.Refusal)        {}
func (*recording) Gone(loop.Link, loop.Departure, string) {}
func (*recording) Frame(*loop.Frame)                      {}
func (*recording) Over(loop.Outcome, string)              {}
func (*recording) Close(uint32)                           {}

func (r *recording) Tick(s *loop.Scene) {
	if s.Tick%r.length == 1 {
		r.segments = append(r.segments, nil)
	}
	last := &r.segments[len(r.segments)-1]
	*last = append(*last, r.writer.Record(s, 0)...)
}

// watched is a match whose calls of Saw are noted.
type watched struct {
	game.Match
	r *recording
}

type watchedHost struct {
	loop.HostProxy
	r    *recording
	tick uint32
}

func (m watched) Step(t *game.Tick) {
	host := t.Host
	t.Host = watchedHost{loop.HostProxy{To: func() game.Host { return host }}, m.r, t.N}
	m.Match.Step(t)
}

func (h watchedHost) Saw(player, row uint32) []int32 {
	values := h.HostProxy.Saw(player, row)
	if player == suspect && values != nil {
		h.r.shots = append(h.r.shots, shot{h.tick, row, slices.Clone(values)})
	}
	return values
}

func record(t *testing.T, def game.Def, buttons uint16) *recording {
	def = def.WithDefaults()
	r, create := &recording{length: 2 * uint32(def.Hz)}, def.New
	def.New = func(s game.Setup) (game.Match, error) {
		m, err := create(s)
		return watched{m, r}, err
	}
	synctest.Test(t, func(t *testing.T) {
		cfg := loop.Config{ID: "m", Game: def, Seed: 1, Format: journal.Latest(), Log: slog.New(slog.DiscardHandler)}
		cfg.Tap = func(m *loop.Match) loop.Tap {
			e, _ := netcode.NewSceneEncoder(m) // Start has checked the kinds
			r.static, r.writer = m.Static(), segment.NewWriter(e, m.PublicSettings(), 0)
			return r
		}
		m, err := loop.Start(cfg, r)
		must(t, err)
		players, random := []string{"a", "b", "c", "d"}, game.NewRand(1)
		for _, id := range players {
			must(t, m.Attach(id, loop.Attach{Who: journal.Join{ID: id, Name: "player " + id}}))
		}
		interval, inputs := time.Second/time.Duration(def.Hz), make([]game.Input, len(players))
		time.Sleep(20*interval + interval/2)
		for seq := range 4 * r.length {
			tick, _ := m.Clock()
			for i, id := range players {
				in, every := &inputs[i], uint32(def.Every)
				if seq%10 == 0 {
					m.RoundTrip(id, 7*interval)
					for axis := range in.Axes {
						in.Axes[axis] = int16(random.Uint64())
					}
				}
				moment := (tick-6)*tickParts - seq // the lag grows slowly
				in.Seq, in.Buttons, in.Seen, in.Frac = seq+1, buttons, moment/tickParts/every*every, uint8(moment/every)
				must(t, m.Sample(id, loop.Sample{Input: *in, Tick: tick + 1, Ack: tick - 5}))
			}
			time.Sleep(interval)
		}
		m.Stop(loop.OverFinished)
		<-m.Done()
	})
	return r
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func (r *recording) track(t *testing.T, i int) *segment.Track {
	if i < 0 {
		return nil
	}
	track, err := segment.Extract(r.segments[i], game.Viewpoint{Player: suspect}, 1<<31)
	must(t, err)
	return track
}

// shown is a row as a client has it. Its text fields are 0.
type shown struct {
	kind   game.Kind
	values []int32
	texts  string
}

// decode adds the states of a track, by tick and id, as a client that starts there has them.
func decode(t *testing.T, track *segment.Track, to map[uint32]map[uint32]shown) {
	kinds := delta.KindsFromWire(track.Welcome.Kinds)
	state, err := delta.NewState(kinds, int(track.Welcome.Every))
	must(t, err)
	for _, tick := range track.Ticks {
		_, err := apply(state, tick.State)
		if must(t, err); len(tick.State) == 0 {
			continue
		}
		rows, used := map[uint32]shown{}, map[uint32]bool{}
		for k, kind := range kinds {
			state.Each(uint8(k), func(id uint32, values []int32) {
				row := shown{kind, slices.Clone(values), ""}
				for i, f := range kind.Fields {
					if f.Text {
						row.values[i], row.texts, used[uint32(values[i])] = 0, row.texts+state.Text(values[i]), true
					}
				}
				rows[id] = row
			})
		}
		for _, b := range tick.State {
			m, _ := schema.VerifyServer(b) // apply has checked it
			for _, x := range schema.AppendTexts(nil, &m) {
				if !used[x.ID] {
					t.Errorf("tick %d: no row has the text %q", tick.Tick, x.Text)
				}
			}
		}
		to[state.Tick()] = rows
	}
}

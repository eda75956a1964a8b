package main

import (
	"bytes"
	"compress/gzip"
	"encoding/binary"
	"fmt"
	"strings"

	"github.com/overtime-server/overtime/cmd/overtime/internal/conformance/tavern"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/structs"
	"github.com/overtime-server/overtime/netcode/delta"
	"github.com/overtime-server/overtime/schema"
)

const (
	segmentTicks = 2 * hz
	replayEvery  = 2 // ticks per state frame
	liveIndexes  = 20
)

// earlier is the tavern before most of its fields were added.
type earlier struct {
	Players []guest       `show:"all"`
	Props   []tavern.Prop `show:"all"`
}

type guest struct {
	Number uint32 `show:"player"`
}

// renamed is the tavern with another name for its props.
type renamed struct {
	Things []tavern.Prop `show:"all"`
}

// span is a part of a replay. Its epoch is its position in the list, from 1.
type span struct {
	def         game.Def
	first, last uint32
}

// replays has the bodies of responses by their paths below /v1/replays/.
type replays map[string][]byte

// replayTraces returns replays with two viewpoints. The x of the only prop is the tick, and so is the text of the toast
// that comes in every tenth one. "live@N" is the index of "live" after it has grown N times.
func replayTraces() map[string]replays {
	props := func(t *structs.Tick) []tavern.Prop { return []tavern.Prop{{ID: 1, X: float64(t.N)}} }
	old := version("tavern", 1, func(m *earlier, t *structs.Tick) { m.Players, m.Props = []guest{{1}, {2}}, props(t) })
	now := version("tavern", tavern.Version, func(m *tavern.Match, t *structs.Tick) {
		m.Players = []tavern.Player{{Person: tavern.Person{Number: 1}}, {Person: tavern.Person{Number: 2}}}
		m.Props, m.Moves, m.Corner = props(t), int32(t.N), [2]int16{1, 1}
	}, tavern.Toast{})
	rest := func(*renamed, *structs.Tick) {}
	strict := now
	strict.MinClient = tavern.Version

	all := replays{}
	// A release, a failover, a gap, and a last segment without a state.
	all.add("whole", false, span{old, 1, 100}, span{now, 101, 200}, span{now, 201, 400}, span{now, 461, 601})
	// A restored world, and a last span without a state.
	all.add("world", false, span{now, 1, 40}, span{now, 21, 30}, span{now, 901, 901})
	all.add("renamed", false, span{version("tavern", 1, rest), 1, 10})
	all.add("later", false, span{version("tavern", tavern.Version+1, rest), 1, 10})
	all.add("chess", false, span{version("chess", 1, rest), 1, 10})
	all.add("strict", false, span{strict, 1, 10})
	all["live@0"] = []byte(`{"match_id": "trace", "live": true}`)
	for n := uint32(1); n < liveIndexes; n++ {
		all.add("live", n < liveIndexes-1, span{old, 1, n*segmentTicks - segmentTicks/2})
		all[fmt.Sprint("live@", n)] = all["live"]
	}
	return map[string]replays{"responses": all}
}

func version[S any](name string, number uint32, step func(*S, *structs.Tick), messages ...any) game.Def {
	return structs.Rules[S]{Def: game.Def{Name: name, Version: number}, Step: step, Messages: messages}.Game()
}

func (r replays) add(token string, live bool, spans ...span) {
	var listed, viewpoints []string
	var repeated uint32 // ticks
	for i, s := range spans {
		if i > 0 && s.first <= spans[i-1].last {
			repeated += spans[i-1].last + 1 - s.first
		}
		listed = append(listed, fmt.Sprintf(
			`{"epoch": %d, "first": %d, "last": %d, "at": %.4f, "hz": %d, "length": %d, "min_client": %d}`,
			i+1, s.first, s.last, float64(s.first+repeated)/hz, hz, segmentTicks, s.def.MinClient))
	}
	for _, number := range []uint32{1, 2} {
		viewpoints = append(viewpoints, fmt.Sprintf(`{"id": "player-%d", "from": %.4f, "to": %.4f}`,
			number, 1.0/hz, float64(spans[len(spans)-1].last+repeated)/hz))
		for i, s := range spans {
			for first, last := s.first, uint32(0); first <= s.last; first = last + 1 {
				last = min(s.last, (first+segmentTicks-1)/segmentTicks*segmentTicks)
				if path := fmt.Sprintf("%s/player-%d/%d/%d-%d", token, number, i+1, first, last); r[path] == nil {
					r[path] = segment(span{s.def, first, last}, uint32(i+1), number)
				}
			}
		}
	}
	r[token] = fmt.Appendf(nil, `{"match_id": "trace", "live": %t, "start": 0, "viewpoints": [%s], "spans": [%s],
		"alternatives": ["http://two/v1/replays/%s"]}`,
		live, strings.Join(viewpoints, ","), strings.Join(listed, ","), token)
}

// segment encodes some ticks for the viewpoint of a player.
func segment(part span, epoch, number uint32) []byte {
	sim, err := gametest.New(part.def, game.Setup{Seed: 1})
	if err != nil {
		panic(err)
	}
	for range part.first - 1 {
		sim.Step()
	}
	s := newServer(part.def.Kinds, replayEvery)
	var records []byte
	for tick := part.first; tick <= part.last; tick++ {
		sim.Step()
		s.begin()
		s.epoch, s.frame = epoch, tick/replayEvery
		if tick == part.first {
			s.send(s.writer.Welcome(&schema.Welcome{
				Match: "trace", Player: number, Spectator: true, Epoch: epoch, Hz: hz, Every: replayEvery,
				Game: part.def.Name, GameVersion: part.def.Version, Description: part.def.TypeInfo,
				Kinds: delta.KindsToWire(s.kinds),
			}))
			s.send(s.writer.Viewpoint(schema.Viewpoint{Player: number}))
		}
		if tick%replayEvery == 0 {
			sim.Match.Rows(s.rows)
			s.build()
			s.sendFrame(game.All)
		}
		if tick%10 == 0 {
			toast := fmt.Appendf(nil, `{"type": "toast", "value": {"text": "%d"}}`, tick)
			s.send(s.writer.Messages([]schema.Message{{Number: (tick-part.first)/10 + 1, Data: toast}}))
		}
		for _, message := range s.step().Messages {
			records = binary.LittleEndian.AppendUint32(records, tick)
			records = append(binary.LittleEndian.AppendUint32(records, uint32(len(message))), message...)
		}
	}
	var body bytes.Buffer
	w := gzip.NewWriter(&body)
	_, _ = w.Write(records) // a buffer takes everything
	_ = w.Close()
	return body.Bytes()
}

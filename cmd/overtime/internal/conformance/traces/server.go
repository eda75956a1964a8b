package main

import (
	"bytes"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/netcode/delta"
	"github.com/overtime-server/overtime/schema"
)

const (
	hz     = 30
	player = 77 // the field n of the player's own thing
)

// channels are in the order in which their frames are sent.
var channels = []game.Channel{game.Own(player), game.Team(1), game.All}

// server encodes the frames of one client.
type server struct {
	kinds   []game.Kind
	tables  *delta.Tables
	every   uint32 // ticks per state frame
	epoch   uint32
	frame   uint32
	rows    *game.Rows
	built   map[game.Channel]*delta.Snapshot // of the current state frame
	sent    map[game.Channel]*delta.Snapshot // the bases of the next deltas
	encoder delta.Encoder
	writer  schema.ServerWriter
	steps   []step
}

func newServer(kinds []game.Kind, every uint32) *server {
	kinds = loop.Kinds(game.Def{Kinds: kinds})
	tables, err := delta.NewTables(kinds)
	if err != nil {
		panic(err)
	}
	return &server{
		kinds: kinds, tables: tables, every: every, epoch: 1, frame: 1000, rows: game.NewRows(kinds),
		built: map[game.Channel]*delta.Snapshot{}, sent: map[game.Channel]*delta.Snapshot{},
	}
}

func (s *server) tick() uint32 { return s.frame * s.every }

func (s *server) step() *step { return &s.steps[len(s.steps)-1] }

// begin starts the next state frame, which has no rows yet.
func (s *server) begin() {
	s.frame++
	s.rows.Reset()
	s.steps = append(s.steps, step{
		Time: 1 + float64(len(s.steps))*float64(s.every)/hz, Messages: [][]byte{}, Rows: []result{},
	})
}

func (s *server) send(message []byte) {
	s.step().Messages = append(s.step().Messages, bytes.Clone(message))
}

// welcome starts a connection. The pong sets the client's clock, so that it predicts a few ticks.
func (s *server) welcome() {
	s.step().Welcome = true
	s.send(s.writer.Welcome(&schema.Welcome{
		Match: "trace", Player: player, Game: "trace", Seats: 100, Epoch: s.epoch, Tick: s.tick(), Hz: hz,
		Every: uint8(s.every), Kinds: delta.KindsToWire(s.kinds),
	}))
	s.send(s.writer.Pong(schema.Pong{Client: uint32(s.step().Time * 1000), Tick: s.tick() + 2}))
}

// build takes the snapshots of the rows that have been added.
func (s *server) build() {
	s.rows.Sort()
	for _, c := range channels {
		s.built[c] = s.snapshot(c, s.tick())
	}
}

func (s *server) snapshot(c game.Channel, tick uint32) *delta.Snapshot {
	next := delta.NewSnapshot(s.tables, c)
	next.Build(tick, s.frame, s.built[c], s.rows.Channel(c), s.rows)
	return next
}

// sendFrame sends a channel's frame, unless the client predicts it. Without a base it is a keyframe.
func (s *server) sendFrame(c game.Channel) {
	if c == game.All || s.sent[c] == nil || !delta.Predicted(s.sent[c], s.built[c]) {
		s.send(s.encoder.Encode(s.sent[c], s.built[c], delta.Options{FullHash: s.frame%hz == 0, Epoch: s.epoch}))
	}
	s.sent[c] = s.built[c]
}

// sendBadFrame sends a delta that decodes well, but names the wrong tick. The client must take none of its rows.
func (s *server) sendBadFrame(c game.Channel) {
	s.send(s.encoder.Encode(s.sent[c], s.snapshot(c, s.tick()+1), delta.Options{FullHash: true}))
}

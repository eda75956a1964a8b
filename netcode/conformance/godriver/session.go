package main

import (
	"context"
	"math"
	"strings"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/netcode/client"
	"github.com/overtime-server/overtime/schema"
)

// playSession plays with a game loop, because only a Session opens redundant connections. Its frames have the rows as
// they are drawn.
func playSession(ctx context.Context, cfg client.Config) error {
	s, err := client.PlayConfig(ctx, cfg)
	if err != nil {
		return err
	}
	defer s.Close()
	var welcome *schema.Welcome
	for tick := uint32(0); s.Err() == nil; time.Sleep(time.Second / 60) {
		s.Update()
		s.Control(input)
		if s.Welcome() != welcome {
			welcome = s.Welcome()
			emit("welcome", object{"player": welcome.Player})
		}
		if s.Tick() != tick {
			tick = s.Tick()
			emit("frame", object{"tick": tick, "rows": drawnRows(s)})
		}
		for _, m := range s.Messages() {
			emit("message", object{"kind": m.Kind, "text": string(m.Data)})
			if command, ok := strings.CutPrefix(string(m.Data), "command "); ok {
				if err := s.Command([]byte(command)); err != nil {
					return err
				}
			}
		}
	}
	return s.Err()
}

func drawnRows(s *client.Session) (rows []object) {
	for _, kind := range s.Welcome().Kinds {
		for _, row := range s.Rows(kind.Name) {
			values := make([]any, len(kind.Fields))
			for i, f := range kind.Fields {
				values[i] = row.Get(f.Name)
				if f.Text {
					values[i] = row.Text(f.Name)
				}
			}
			rows = append(rows, object{"id": row.ID, "kind": kind.Name, "values": values})
		}
	}
	return rows
}

// playShots aims at the runner that it has drawn, and shoots for one frame at each message.
func playShots(ctx context.Context, cfg client.Config, fps int) error {
	s, err := client.PlayConfig(ctx, cfg)
	if err != nil {
		return err
	}
	defer s.Close()
	for in := (game.Input{}); s.Err() == nil; time.Sleep(time.Second / time.Duration(fps)) {
		s.Update()
		if in.Buttons = uint16(len(s.Messages())); in.Buttons != 0 {
			emit("shot", object{"value": in.Axes[0]})
		}
		s.Control(in)
		for _, row := range s.Rows("runner") {
			in.Axes[0] = int16(int(math.Round(row.Get("x"))) % 30000)
		}
	}
	return s.Err()
}

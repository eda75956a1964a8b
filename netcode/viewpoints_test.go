package netcode

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/game/structs"
	"github.com/overtime-server/overtime/netcode/client"
	"github.com/overtime-server/overtime/netcode/delta"
	"github.com/overtime-server/overtime/netcode/token"
	"github.com/overtime-server/overtime/schema"
	"github.com/overtime-server/overtime/schema/wire"
)

// A viewpoint has exactly the rows, texts and messages that the model gives it: on a connection, and in a recording
// from each of its restarts.
func TestViewpointsShowExactlyWhatTheyMay(t *testing.T) {
	if testing.Short() {
		t.Skip("plays a hundred matches")
	}
	rapid.Check(t, func(rt *rapid.T) {
		flag := func(name string) bool { return rapid.IntRange(0, 2).Draw(rt, name) != 1 }
		o := masqueOptions{rapid.IntRange(1, 3).Draw(rt, "every"), flag("teams"), flag("overview"), flag("reveal"),
			flag("chooses"), flag("sight")}
		if err := playMasque(t, o, o.rules().Game(), rapid.Uint64().Draw(rt, "seed")); err != nil {
			rt.Fatal(err)
		}
	})
}

func TestTheModelOfViewpointsFindsFaults(t *testing.T) {
	o := masqueOptions{Every: 1, TeamViews: true, Overview: true, Reveal: true}
	if err := playMasque(t, o, o.rules().Game(), 1); err != nil {
		t.Fatal(err)
	}
	for want, change := range map[string]func(*structs.Rules[masque]){
		"must not have the text": func(r *structs.Rules[masque]) { r.Reveal = append(r.Reveal, guest{}) },
		"has the rows":           func(r *structs.Rules[masque]) { r.Reveal = nil },
		"has the messages": func(r *structs.Rules[masque]) {
			r.Step = func(m *masque, t *structs.Tick) { m.step(t); t.Send(game.TeamView(1), Rumor("leak")) }
		},
	} {
		r := o.rules()
		change(&r)
		if err := playMasque(t, o, r.Game(), 1); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("error %v, want one with %q", err, want)
		}
	}
}

// stillLife is a game on rows in which nothing but the spectators' viewpoint changes, every four seconds.
type stillLife struct{ tick uint32 }

func (m *stillLife) Step(t *game.Tick)    { m.tick = t.N }
func (m *stillLife) Save(b []byte) []byte { return b }
func (m *stillLife) Load([]byte) error    { return nil }

func (m *stillLife) Rows(r *game.Rows) {
	for n := uint32(1); n <= 2; n++ {
		r.Add(game.Own(n), loop.AckID, 0, int32(n))
		r.Add(game.Team(n), 1, 0, int32(10*n))
	}
}

// The client compresses, and loses its connection once.
func TestViewpointsOfAQuietGameOnRows(t *testing.T) {
	steps := []struct {
		at   game.Viewpoint
		rows string
	}{
		{game.Viewpoint{}, "[]"}, {game.Viewpoint{Player: 1}, "[1 10]"}, {game.Viewpoint{Player: 2}, "[2 10]"},
		{game.Viewpoint{Team: 2}, "[20 102]"}, {game.Viewpoint{Overview: true}, "[100]"}, {game.Viewpoint{}, "[]"},
	}
	virtual(t, nil, func(t *testing.T, ctx context.Context, e *edge) {
		e.match("m", func(c *loop.Config) {
			c.Game = game.Def{
				Name: "still", Version: 1, Overview: true,
				Kinds: []game.Kind{{Name: "thing", Fields: []game.Field{{Name: "value", Bits: 8}}}},
				New:   func(game.Setup) (game.Match, error) { return new(stillLife), nil },
				Viewpoint: func(m game.Match, p game.Player, v game.Viewpoint) game.Viewpoint {
					if p.Spectator {
						v = steps[int(m.(*stillLife).tick)/120%len(steps)].at
					}
					return v
				},
				ViewRows: func(_ game.Match, v game.Viewpoint, r *game.Rows) {
					r.Add(v.Channel(), 1, 0, int32(100+v.Team))
				},
			}
		})
		for _, id := range []string{"a", "b"} {
			e.playAs(ctx, e.sign(token.Player{Match: "m", ID: id, Team: 1}), nil, func(c *client.Config) {
				c.Handler = client.Nop{}
			})
			after(time.Second / 10)
		}
		var rows []int32
		w := &walker{onFrame: func(c *client.Client, _ uint32) {
			rows = nil
			c.View().Each(0, func(_ uint32, row []int32) { rows = append(rows, row[0]) })
		}}
		p := e.playAs(ctx, e.sign(token.Player{Match: "m", ID: "s", Spectator: true}), w, nil)
		for i, step := range steps {
			if got := get(w, func() string { return fmt.Sprint(rows) }); got != step.rows {
				t.Errorf("%+v has the rows %s, want %s", step.at, got, step.rows)
			}
			if i == 2 {
				p.Cut()
			}
			after(4 * time.Second)
		}
		if s := p.honest(t); s.Frames > 360 {
			t.Errorf("%d frames: the match was not quiet", s.Frames)
		}
	})
}

// masqueRun is a match, and all that it has sent. It is the match's Tap and its replica.
type masqueRun struct {
	masqueOptions
	def       game.Def
	ticks     map[uint32]*masqueTick
	last      uint32
	match     *loop.Match
	delay     uint32 // of the releases, in ticks
	standby   *loop.Core
	encoder   *SceneEncoder
	recording map[game.Viewpoint]*masqueStream
	streams   []*masqueStream
	err       error
}

// masqueStream is a connection, or a part of a recording.
type masqueStream struct {
	number      uint32 // 0 in a recording
	watch       token.Watch
	recorded    game.Viewpoint
	first, last uint32 // ticks whose messages it has
	messages    []wire.ServerMessage
}

func playMasque(t *testing.T, o masqueOptions, def game.Def, seed uint64) error {
	run := &masqueRun{masqueOptions: o, def: def, ticks: map[uint32]*masqueTick{}}
	virtual(t, nil, func(t *testing.T, _ context.Context, e *edge) {
		m := e.match("m", func(c *loop.Config) {
			c.Game, c.Seed = def, seed
			c.Format, c.Replica = journal.Latest(), run
			c.Tap = func(m *loop.Match) loop.Tap {
				run.encoder, run.err = NewSceneEncoder(m)
				run.match, run.delay = m, uint32(seed%2)
				return run
			}
		})
		r, live := game.NewRand(seed), []*masqueStream(nil)
		for i := range 12 {
			p := token.Player{Match: "m", ID: fmt.Sprint("p", i), Team: uint32(r.IntN(3)), Spectator: i%2 == 1}
			if p.Spectator {
				followed := token.Watch{Player: fmt.Sprint("p", 2*r.IntN(4))}
				p.Watch = []token.Watch{{}, followed, followed, {Team: 1}, {Overview: true}}[r.IntN(5)]
			}
			c, welcome, err := e.joined(e.sign(p), nil)
			if err != nil {
				t.Fatal(err)
			}
			s := &masqueStream{number: welcome.Player, watch: p.Watch, first: welcome.Tick}
			live, c.acks = append(live, s), true
			c.record(true, func(m *wire.ServerMessage) { s.messages = append(s.messages, *m) })
			c.message(c.w.Command(1, []byte("who#1 {}")))
			if i > 0 && r.Chance(1, 4) {
				time.AfterFunc(time.Duration(r.IntN(1500))*time.Millisecond, func() { c.message(c.w.Leave()) })
			}
		}
		<-m.Done()
		after(time.Second)
		run.streams = append(run.streams, live...)
	})
	if run.last < masqueTicks {
		return fmt.Errorf("the match has ended in tick %d", run.last)
	}
	for _, s := range run.streams {
		if err := run.check(s); err != nil {
			return fmt.Errorf("connection %d or recording %+v from tick %d: %w", s.number, s.recorded, s.first, err)
		}
	}
	return run.err
}

func (run *masqueRun) Record(*journal.Record)    {}
func (run *masqueRun) Checkpoint(uint32, []byte) {}

// State keeps the model of a tick. A standby, which records nothing, must reach the same state.
func (run *masqueRun) State(c *loop.Core, rec *journal.Record) {
	if rec == nil {
		return
	}
	if run.match.Release(rec.Tick - run.delay); c.Over() {
		run.match.Release(loop.Solo)
	}
	x := &masqueTick{masqueOptions: run.masqueOptions, players: map[uint32]game.Player{}}
	c.Look(func(_ uint32, m game.Match) { x.masque = *structs.State[masque](m) })
	x.Guests, x.Ghosts = slices.Clone(x.Guests), slices.Clone(x.Ghosts)
	x.Carts, x.Letters = slices.Clone(x.Carts), slices.Clone(x.Letters)
	for _, p := range c.Players() {
		x.players[p.Number] = p
	}
	run.ticks[rec.Tick], run.last = x, rec.Tick

	var sent journal.Record
	err := journal.DecodeRecord(journal.AppendRecord(nil, rec), &sent)
	if err == nil && rec.Tick%20 == 1 {
		run.standby, err = loop.Upgrade(run.def, c.Header(), c.Save())
	} else if err == nil {
		err = run.standby.Apply(&sent)
	}
	if err == nil && run.standby.Hash() != rec.Hash {
		err = fmt.Errorf("tick %d: the standby has another state", rec.Tick)
	}
	run.err = cmp.Or(run.err, err)
}

func (run *masqueRun) Close(uint32) {}

func (run *masqueRun) Tick(scene *loop.Scene) {
	restart := scene.Tick%36 == 0
	if run.recording == nil || restart {
		run.recording = map[game.Viewpoint]*masqueStream{}
	}
	if scene.Rows != nil {
		run.encoder.Next(scene, restart)
	}
	for i, view := range scene.Views {
		s, every := run.recording[view.Viewpoint], uint32(run.Every)
		if s == nil || s.last/every < (scene.Tick-1)/every { // it did not exist in a state frame
			s = &masqueStream{recorded: view.Viewpoint, first: scene.Tick}
			run.recording[view.Viewpoint], run.streams = s, append(run.streams, s)
		}
		s.last = scene.Tick
		keep := func(message []byte, _ bool) {
			m, err := schema.VerifyServer(slices.Clone(message))
			s.messages, run.err = append(s.messages, m), cmp.Or(run.err, err)
		}
		if scene.Rows != nil {
			run.encoder.Encode(&scene.Views[i], keep)
		}
		for _, x := range view.Messages {
			keep(new(schema.ServerWriter).Messages([]schema.Message{{Kind: x.Kind, Data: x.Data}}), false)
		}
	}
}

// viewpoints returns where a stream is in a tick, and whose rows it has.
func (s *masqueStream) viewpoints(m *masqueTick) (at, shows game.Viewpoint) {
	if at = s.recorded; s.number != 0 {
		at = game.Viewpoint{Team: s.watch.Team, Overview: s.watch.Overview}
		for n, p := range m.players {
			if p.ID == s.watch.Player {
				at.Player = n
			}
		}
		at = m.viewpoint(s.number, at)
	}
	if at.Player != 0 && !m.seated(s.number) {
		return at, cmp.Or(m.viewpoint(at.Player, game.Viewpoint{}), at)
	}
	return at, at
}

func (run *masqueRun) check(s *masqueStream) error {
	state, err := delta.NewState(loop.Kinds(run.def), run.Every)
	if err != nil {
		return err
	}
	var texts []schema.Text
	var heard []string
	told := s.recorded
	for _, m := range s.messages {
		texts = schema.AppendTexts(texts, &m)
		if v, ok := schema.ReadViewpoint(&m); ok {
			told = game.Viewpoint(v)
		}
		for _, x := range schema.AppendMessages(nil, &m) {
			if x.Kind == schema.MessageGame && string(x.Data) != fmt.Sprintf(`{"id":"1","value":%d}`, s.number) {
				heard = append(heard, string(x.Data))
			}
		}
		if !schema.IsFrame(&m) {
			continue
		}
		frame, err := state.Apply(&m)
		if err == nil && frame.Clock {
			err, texts = run.checkState(s, state, told, texts), nil
		}
		if s.last = max(s.last, frame.Tick); err != nil {
			return fmt.Errorf("tick %d: %w", frame.Tick, err)
		}
	}
	_, stays := run.ticks[run.last].players[s.number]
	if stays && s.last < run.last {
		return errors.New("it lacks the final state")
	}
	want := run.rumors(s)
	if s.number != 0 && !stays && run.delay > 0 { // their last frame has left after their messages were dropped
		want = want[:min(len(want), len(heard))]
	}
	if !slices.Equal(heard, want) {
		return fmt.Errorf("it has the messages %s, want %s", heard, want)
	}
	return nil
}

func (run *masqueRun) rumors(s *masqueStream) (list []string) {
	for tick := s.first; tick <= min(s.last, run.last); tick++ {
		m := run.ticks[tick]
		exists := s.recorded.Team == 0 || s.recorded.Team == game.AnyTeam // a team is recorded while it has players
		for n, p := range m.players {
			exists = exists || m.seated(n) && p.Team == s.recorded.Team
		}
		at, shows := s.viewpoints(m)
		ownView := s.number != 0 && at == game.Viewpoint{}
		for _, x := range m.Said {
			_, private := x.To.IsOwn()
			own := slices.Contains(x.HeardBy, s.number) && (private || ownView || m.seated(s.number))
			if exists && m.SaidAt == tick && (own || !ownView && (x.heardAt(at) || x.heardAt(shows))) {
				list = append(list, fmt.Sprintf(`{"type":"rumor","value":%q}`, x.Text))
			}
		}
	}
	return list
}

// checkState compares a state, and the texts that have come with it, with the model.
func (run *masqueRun) checkState(s *masqueStream, state *delta.State, told game.Viewpoint, texts []schema.Text) error {
	m := run.ticks[min(state.Tick(), run.last)]
	at, shows := s.viewpoints(m)
	if told != shows {
		return fmt.Errorf("it was told the viewpoint %+v, want %+v", told, shows)
	}
	acks, self := 0, at.Player
	if m.seated(s.number) {
		shows, acks = cmp.Or(shows, game.Viewpoint{Player: s.number}), 1
		self = s.number
	}
	want := m.labels(shows, m.players[s.number].Team, self)
	for _, x := range texts {
		if state.SetText(int32(x.ID), x.Text); !slices.Contains(want, x.Text) {
			return fmt.Errorf("%+v must not have the text %q", shows, x.Text)
		}
	}
	var got []string
	elements := map[string]string{} // a label of each, by its table and key
	for k, kind := range run.def.Kinds {
		table, _, _ := strings.Cut(kind.Name, "~")
		if field := slices.IndexFunc(kind.Fields, func(f game.Field) bool { return f.Text }); field >= 0 {
			state.Each(uint8(k), func(id uint32, row []int32) {
				label := state.Text(row[field])
				if got = append(got, label); strings.HasPrefix(label, "tree") {
					return
				}
				key, name := fmt.Sprint(table, id<<6), strings.TrimSuffix(strings.TrimSuffix(label, " plan"), " secret")
				if elements[key] = cmp.Or(elements[key], name); elements[key] != name {
					got = append(got, label+" as a part of "+elements[key])
				}
			})
		}
	}
	if slices.Sort(got); !slices.Equal(got, want) {
		return fmt.Errorf("%+v has the rows %q, want %q", shows, got, want)
	}
	kind, _ := state.Kind(loop.KindAck)
	if state.Each(kind, func(uint32, []int32) { acks-- }); acks != 0 {
		return fmt.Errorf("%+v has %d rows of acknowledgements too many", shows, -acks)
	}
	return nil
}

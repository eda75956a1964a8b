package netcode

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/netcode/client"
	"github.com/overtime-server/overtime/schema"
	"github.com/overtime-server/overtime/schema/wire"
)

// finale is a game whose commands "finish" and "kick N" send a last message. Finishing changes a row in every channel.
type finale struct{ Done, Kicked bool }

func finaleIn(every int) func(*loop.Config) {
	return func(c *loop.Config) {
		c.Every = every
		c.Game = game.Def{
			Name: "finale", Version: 1, Exact: true, New: func(game.Setup) (game.Match, error) { return &finale{}, nil },
			Kinds: []game.Kind{{Name: "sign", Fields: []game.Field{{Name: "says", Bits: 32, Text: true}}}},
		}
	}
}

func (m *finale) Step(t *game.Tick) {
	for _, e := range t.Events {
		var victim uint32
		if _, err := fmt.Sscanf(string(e.Data), "kick %d", &victim); err == nil {
			t.Send(game.Own(victim), []byte("place 7"))
			t.Kick(victim, "you are out")
			m.Kicked = true
		} else if string(e.Data) == "ask" {
			t.Send(game.Own(e.Player), []byte("reply"))
		} else if string(e.Data) == "end" {
			t.End([]byte(`"first round"`))
		} else if string(e.Data) == "finish at length" {
			t.Send(game.All, make([]byte, 8*schema.SlowestRate))
			t.Finish([]byte(`{}`))
		} else if string(e.Data) == "finish" {
			m.Done = true
			t.Send(game.All, []byte("thanks"))
			t.Finish([]byte(`{}`))
		}
	}
}

func (m *finale) Rows(r *game.Rows) {
	says := map[bool]string{false: "playing", true: "won"}[m.Done]
	if m.Kicked {
		says = "kicked"
	}
	r.Add(game.All, 1, 0, r.Text(says))
	for p := uint32(1); p <= 2; p++ {
		r.Add(game.Own(p), 0, 0, r.Text(fmt.Sprint(says, p)))
	}
	r.PutAt(0, 0, 2, 0)[0] = r.Text(says + " nearby")
}

func (m *finale) Save(b []byte) []byte { return game.SaveJSON(b, m) }
func (m *finale) Load(b []byte) error  { return game.LoadJSON(b, m) }

// viewer is a player of finale whose network can be switched off.
type viewer struct {
	*player
	offline atomic.Bool
	signs   []string // of the newest state, sorted; under walker.mu
	shown   []string // when the last message came; under walker.mu
}

func (e *edge) view(ctx context.Context, id string, change func(*client.Config)) *viewer {
	v := &viewer{}
	w := &walker{onFrame: func(c *client.Client, _ uint32) {
		v.signs = nil
		c.View().Each(0, func(_ uint32, row []int32) { v.signs = append(v.signs, game.TextOf(c.View(), row[0])) })
		slices.Sort(v.signs)
	}}
	w.onMessage = func(c *client.Client) {
		w.onFrame(c, 0)
		v.shown = v.signs
	}
	v.player = e.playAs(ctx, e.token("m", id), w, func(c *client.Config) {
		if c.GiveUp = time.Hour; change != nil {
			change(c)
		}
		dial := c.Dial
		c.Dial = func(ctx context.Context, network, addr string) (net.Conn, error) {
			if v.offline.Load() {
				return nil, errors.New("offline")
			}
			return dial(ctx, network, addr)
		}
	})
	after(time.Second)
	return v
}

func (v *viewer) goOffline() {
	v.offline.Store(true)
	v.Cut()
	after(500 * time.Millisecond)
}

// sawTheEnd fails unless player 1 got the final state, the last message and the result, once each.
func (v *viewer) sawTheEnd(t *testing.T) {
	t.Helper()
	v.closedWith(t, schema.CloseMatchOver)
	v.honest(t)
	want := []string{"won", "won nearby", "won1"}
	if !slices.Equal(v.shown, want) {
		t.Errorf("the result came with the signs %q", v.shown)
	}
	if !slices.Equal(v.signs, want) || !slices.Equal(v.messages, []string{"thanks"}) || v.results != 1 {
		t.Errorf("signs %q, messages %q, %d results", v.signs, v.messages, v.results)
	}
}

func TestFinalStateBetweenStateFrames(t *testing.T) {
	for wait := range 3 {
		virtual(t, nil, func(t *testing.T, ctx context.Context, e *edge) {
			m := e.match("m", finaleIn(3))
			v := e.view(ctx, "a", nil)
			after(time.Duration(wait) * time.Second / 30)
			_ = m.Admin([]byte("finish"))
			after(200 * time.Millisecond)
			v.sawTheEnd(t)
		})
	}
}

func TestFinalStateOfASlowClient(t *testing.T) {
	virtual(t, nil, func(t *testing.T, ctx context.Context, e *edge) {
		m := e.match("m", finaleIn(1))
		var tap *wiretap
		v := e.view(ctx, "a", func(c *client.Config) { tap = e.tap(c) })
		tap.stall(time.Second)
		after(700 * time.Millisecond)
		_ = m.Admin([]byte("finish"))
		after(time.Second)
		if v.sawTheEnd(t); e.srv.stats.FramesSkipped.Load() == 0 || v.welcomes != 1 {
			t.Errorf("%d frames skipped, %d welcomes", e.srv.stats.FramesSkipped.Load(), v.welcomes)
		}
	})
}

func TestOfflineAcrossTheEnd(t *testing.T) {
	for _, way := range []string{"direct", "redirected", "proxied"} {
		inTown(t, []string{"owner", "other"}, func(t *testing.T, w *town) {
			e := w.edges["owner"]
			m := e.match("m", finaleIn(1))
			var entry atomic.Value
			entry.Store("owner")
			v := e.view(w.ctx, "a", func(c *client.Config) {
				c.URL, c.Dial = "", w.dial
				c.Locate = func(context.Context, int) (string, error) { return playURL(entry.Load().(string)), nil }
			})
			v.goOffline()
			_ = m.Admin([]byte("finish"))
			if way != "direct" {
				entry.Store("other")
				w.answer("other", always(map[string]Route{"redirected": {URL: playURL("owner")}, "proxied": w.through("owner")}[way], nil))
			}
			after(45 * time.Second)
			v.offline.Store(false)
			after(12 * time.Second)
			v.sawTheEnd(t)
		})
	}
}

func TestEndingBetweenRoundsKeepsTheLastResult(t *testing.T) {
	virtual(t, nil, func(t *testing.T, ctx context.Context, e *edge) {
		m := e.match("m", func(c *loop.Config) {
			finaleIn(1)(c)
			c.Game.Intermission, c.Game.Pause = true, 60
		})
		v := e.view(ctx, "a", nil)
		_ = m.Admin([]byte("end"))
		after(5 * time.Second)
		_ = m.Admin([]byte("finish"))
		after(5 * time.Second)
		v.closedWith(t, schema.CloseMatchOver)
		if got := m.Ended(); got == nil || string(got.Result) != `"first round"` || got.Seats[0].Message != 0 {
			t.Errorf("the ending is %+v", got)
		}
	})
}

func TestFarewellIsForTheSeatAndExpires(t *testing.T) {
	virtual(t, nil, func(t *testing.T, ctx context.Context, e *edge) {
		m := e.match("m", finaleIn(1))
		e.view(ctx, "a", nil).goOffline()
		_ = m.Admin([]byte("finish"))
		welcomes := func(id string) int {
			_, r := e.rawHello(schema.Hello{Token: e.token("m", id)})
			after(3 * time.Second)
			r.expect(t, schema.CloseMatchOver)
			return r.count(isWelcome)
		}
		after(time.Second)
		if stranger, seated := welcomes("stranger"), welcomes("a"); stranger != 0 || seated != 1 {
			t.Errorf("a stranger got %d welcomes, the player %d", stranger, seated)
		}
		after(time.Minute)
		if s := &e.srv.farewells; welcomes("a") != 0 || s.size != 0 || len(s.bySeat) != 0 {
			t.Errorf("after the seat hold %d bytes are kept for %d seats", s.size, len(s.bySeat))
		}
	})
}

func TestFarewellsAreBounded(t *testing.T) {
	s := farewells{dropped: new(atomic.Uint64)}
	for _, id := range []string{"a", "b", "c"} {
		s.put(&farewell{seats: map[string]*lastSeat{id: {}}, size: maxFarewellBytes / 2})
	}
	if s.get("", "a") != nil || s.get("", "b") == nil || s.dropped.Load() != 1 {
		t.Errorf("%d dropped, kept: %v", s.dropped.Load(), s.bySeat)
	}
}

func TestMessagesBeforeAKick(t *testing.T) {
	for _, how := range []string{"by the game", "while offline", "by an operator", "with a standby"} {
		inTown(t, []string{"owner"}, func(t *testing.T, w *town) {
			e := w.edges["owner"]
			m := e.match("m", func(c *loop.Config) {
				if finaleIn(3)(c); how == "with a standby" {
					c.Replica = &shadow{frozen: true}
				}
			})
			m.Release(loop.Solo)
			v := e.view(w.ctx, "a", nil)
			switch how {
			case "while offline":
				v.goOffline()
			case "with a standby":
				m.Hold()
			case "by an operator":
				_ = m.Announce("place 7")
				_ = m.Kick("a", "you are out")
			}
			if how != "by an operator" {
				_ = m.Admin([]byte("kick 1"))
			}
			after(100 * time.Millisecond)
			if how == "with a standby" && len(get(v.walker, func() []string { return v.messages })) > 0 {
				t.Error("a message left before its tick was released")
			}
			m.Release(loop.Solo)
			v.offline.Store(false)
			after(5 * time.Second)
			var closed *client.CloseError
			if !errors.As(<-v.done, &closed) || *closed != (client.CloseError{Code: schema.CloseRemoved, Reason: "you are out"}) {
				t.Errorf("%s: ended with %v", how, closed)
			}
			want := []string{"kicked", "kicked nearby", "kicked1"}
			if how != "by an operator" && !slices.Equal(v.shown, want) {
				t.Errorf("%s: the message came with the signs %q", how, v.shown)
			}
			if !slices.Equal(v.messages, []string{"place 7"}) {
				t.Errorf("%s: messages %q", how, v.messages)
			}
		})
	}
}

// The farewell of a transfer is for the stay that it has ended.
func TestPlayerTokenIsNotToldOfAnEarlierStay(t *testing.T) {
	for _, c := range []struct {
		route error
		told  bool // of the transfer, before the match has gone
		want  schema.CloseCode
	}{
		{ErrBusy, true, schema.CloseUnavailable},
		{ErrBusy, false, schema.CloseUnavailable},
		{ErrUnloadable, true, schema.CloseUnavailable},
		{ErrFailed, true, schema.CloseMatchFailed},
		{ErrUnknownMatch, true, schema.CloseRemoved}, // the match is gone for good, and the first may have missed it
		{ErrUnknownMatch, false, schema.CloseRemoved},
	} {
		inTown(t, []string{"owner"}, func(t *testing.T, w *town) {
			e := w.edges["owner"]
			m := e.match("m", finaleIn(1))
			e.view(w.ctx, "b", nil)
			hello := func() *tape {
				_, r := e.rawHello(schema.Hello{Token: e.token("m", "a")})
				after(3 * time.Second)
				return r
			}
			_ = m.Admin([]byte("finish"))
			after(time.Second)
			seat := loop.Seat{ID: "a", Player: game.Player{Number: 1}, To: loop.Onward{Match: "south", Game: "finale"}}
			m.Removed(seat, loop.TransferredText, []loop.Message{{Number: 1, Data: []byte("bell")}})
			if c.told {
				hello().expect(t, schema.CloseRemoved)
			}
			w.answer("owner", always(Route{}, c.route))
			r := hello()
			r.expect(t, c.want)
			if welcomed := r.count(isWelcome) > 0; welcomed != (c.want == schema.CloseRemoved) {
				t.Errorf("%+v: welcomed: %v", c, welcomed)
			}
		})
	}
}

func TestEvictedClientGetsItsRepliesAndStaysOut(t *testing.T) {
	for _, offline := range []time.Duration{0, time.Second, 3 * time.Minute} {
		virtual(t, nil, func(t *testing.T, ctx context.Context, e *edge) {
			m := e.match("m", func(c *loop.Config) {
				finaleIn(3)(c)
				c.Dispatch, c.Format = func() {}, journal.Latest()
			})
			v := e.view(ctx, "a", nil)
			var link *session
			_ = m.Look(func(uint32, game.Match) { link = m.members[0] })
			_ = m.Command(link, 1, []byte("ask"))
			if _, err := m.Revoke(0, true); err != nil {
				t.Fatal(err)
			}
			if offline > 0 {
				v.goOffline()
			}
			e.view(ctx, "c", nil)
			after(offline)
			v.offline.Store(false)
			after(20 * time.Second)
			if m.Info().Seated("a") {
				t.Fatalf("offline for %v: the client has entered again", offline)
			}
			v.closedWith(t, schema.CloseRemoved)
			if !slices.Equal(v.messages, []string{"reply"}) {
				t.Errorf("offline for %v: messages %q", offline, v.messages)
			}
			e.view(ctx, "a", nil)
			if !m.Info().Seated("a") {
				t.Error("a new entry is refused")
			}
		})
	}
}

func isBye(m *wire.ServerMessage) bool { _, ok := schema.ReadBye(m); return ok }

func TestCloseFrameWaitsForTheClient(t *testing.T) {
	finish := func(m *Match) { _ = m.Admin([]byte("finish")) }
	move := func(m *Match) { m.SendAway("ws://other/v1/play") }
	for _, c := range []struct {
		name      string
		end       func(*Match)
		header    [2]string
		pong      bool
		ack       uint32
		wantAfter time.Duration
	}{
		{name: "result acknowledged", end: finish, ack: 2, wantAfter: 500 * time.Millisecond},
		{name: "only the message before it", end: finish, pong: true, ack: 1, wantAfter: byeTimeout},
		{name: "result in a browser", end: finish, header: [2]string{"Origin", "http://127.0.0.1:1"}},
		{name: "move, ping answered", end: move, pong: true},
		{name: "move, no answer", end: move, wantAfter: byeTimeout},
		{name: "move with permessage-deflate", end: move, header: [2]string{"Sec-WebSocket-Extensions", deflating}},
	} {
		virtual(t, nil, func(t *testing.T, _ context.Context, e *edge) {
			m := e.match("m", finaleIn(1))
			raw, _, err := e.joined(e.token("m", "a"), func(h handshake) handshake { return h.set(c.header[0], c.header[1]) })
			if err != nil {
				t.Fatal(err)
			}
			r := raw.record(c.pong, nil)
			c.end(m)
			waited := time.Duration(0)
			for after(50 * time.Millisecond); !r.over() && waited < 2*byeTimeout; waited += 100 * time.Millisecond {
				if waited == 400*time.Millisecond && c.ack != 0 {
					raw.message(raw.w.Samples(nil, 0, c.ack))
				}
				after(100 * time.Millisecond)
			}
			if waited != c.wantAfter || r.code < 4000 || !isBye(&r.msgs[len(r.msgs)-1]) {
				t.Errorf("%s: closed with %d after %v, want %v and the bye last", c.name, r.code, waited, c.wantAfter)
			}
		})
	}
}

// A close frame would cut off what a slow link still has to carry, in a browser too.
func TestCloseFrameWaitsForATransfer(t *testing.T) {
	for _, confirms := range []bool{true, false} {
		virtual(t, nil, func(t *testing.T, _ context.Context, e *edge) {
			m := e.match("m", finaleIn(1))
			browser := func(h handshake) handshake { return h.set("Origin", "http://127.0.0.1:1") }
			raw, _, err := e.joined(e.token("m", "a"), browser)
			if err != nil {
				t.Fatal(err)
			}
			r := raw.record(true, nil)
			_ = m.Admin([]byte("finish at length"))
			if after(7 * time.Second); r.over() {
				t.Fatalf("closed with %d before a transfer of 8 s could arrive", r.code)
			}
			wait := 2 * byeTimeout
			if confirms {
				raw.message(raw.w.Samples(nil, 0, 2))
				wait = 100 * time.Millisecond
			}
			if after(wait); !r.over() {
				t.Errorf("confirmed %v: the connection is still open", confirms)
			}
		})
	}
}

// Row 0 of Own has a frame of its own, which a marked client must get as a message of its own.
func TestMarkedOwnRowZero(t *testing.T) {
	virtual(t, nil, func(t *testing.T, _ context.Context, e *edge) {
		m := e.match("m", finaleIn(3))
		c, err := e.raw(func(h handshake) handshake { return h.set("Sec-WebSocket-Protocol", schema.SubprotocolMarked) })
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()
		c.message(c.w.Hello(&schema.Hello{Version: schema.Version, Token: e.token("m", "a")}))
		for frames := 0; frames < 2; { // the first keyframe, and the final state
			b0, p, err := c.readFrame()
			if err != nil || b0&15 == opClose {
				t.Fatalf("%d frames with row 0 of Own: %v", frames, err)
			}
			if b0&15 != opBinary || p[0] != 0 {
				continue
			}
			if msg, err := schema.VerifyServer(p[1:]); err == nil && game.Channel(msg.Channel()) == loop.Beside(1) {
				frames++
				_ = m.Admin([]byte("finish"))
			}
		}
	})
}

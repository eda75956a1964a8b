package netcode

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/netcode/client"
	"github.com/overtime-server/overtime/netcode/token"
	"github.com/overtime-server/overtime/schema"
)

// quiz shows a question to all and a hint to each player.
type quiz struct {
	Question string
	Players  []uint32
}

func (q *quiz) Step(t *game.Tick) {
	q.Question = fmt.Sprintf("Question %d: %s?", t.N/30, strings.Repeat("why ", 100))
	q.Players = nil
	for _, p := range t.Players {
		q.Players = append(q.Players, p.Number)
	}
}

func (q *quiz) Rows(r *game.Rows) {
	r.Put(game.All, 0, 0)[0] = r.Text(q.Question)
	for _, p := range q.Players {
		r.Put(game.Own(p), 0, 0)[0] = r.Text(fmt.Sprint("for player ", p))
	}
}

func (q *quiz) Save(b []byte) []byte { s, _ := json.Marshal(q); return append(b, s...) }
func (q *quiz) Load(b []byte) error  { *q = quiz{}; return json.Unmarshal(b, q) }

func quizDef() game.Def {
	return game.Def{
		Name: "quiz", Version: 1, Kinds: []game.Kind{{Name: "line", Fields: []game.Field{{Name: "text", Bits: 32, Text: true}}}},
		New: func(game.Setup) (game.Match, error) { return &quiz{}, nil },
	}
}

// Whoever sees a row has its text with it, and nobody else's: from the first frame on, and on a connection that knows nothing yet too.
func TestTextsOfRows(t *testing.T) {
	virtual(t, nil, func(t *testing.T, ctx context.Context, e *edge) {
		e.match("m", func(c *loop.Config) { c.Game = quizDef() })
		watch := func(number uint32, id string) {
			w := &walker{}
			frames, questions := 0, []string{}
			w.onFrame = func(c *client.Client, tick uint32) {
				frames++
				var seen []string
				c.View().Each(0, func(_ uint32, row []int32) { seen = append(seen, game.TextOf(c.View(), row[0])) })
				if len(seen) != 2 || !strings.HasPrefix(seen[0], fmt.Sprintf("Question %d: why", tick/30)) || seen[1] != fmt.Sprint("for player ", number) {
					t.Errorf("player %d sees %q at tick %d", number, seen, tick)
				}
				if len(seen) > 0 && !slices.Contains(questions, seen[0]) {
					questions = append(questions, seen[0])
				}
			}
			e.playAs(ctx, e.sign(token.Player{Match: "m", ID: id}), w, nil)
			after(3 * time.Second)
			if frames < 80 || len(questions) < 3 {
				t.Errorf("player %d: %d frames, %d questions", number, frames, len(questions))
			}
		}
		watch(1, "a")
		watch(2, "b")
		watch(1, "a") // a reload: another connection of the same player
	})
}

// novel rewrites two large strings in each tick, and comes back to the first private one.
type novel struct {
	quiz
	Tick uint32
}

func (n *novel) Step(t *game.Tick) { n.Tick = t.N }

func (n *novel) page(number uint32) string { return fmt.Sprintf("%0*d", game.MaxText+1, number) }

func (n *novel) Rows(r *game.Rows) {
	r.Put(game.All, 0, 0)[0] = r.Text(n.page(n.Tick))
	r.Put(game.Own(1), 0, 0)[0] = r.PrivateText(n.page(n.Tick % 2200))
}

func TestClientsKeepOnlyRecentLargeTexts(t *testing.T) {
	virtual(t, nil, func(t *testing.T, ctx context.Context, e *edge) {
		e.match("m", func(c *loop.Config) {
			c.Game, c.Format = quizDef(), journal.Latest()
			c.Game.LargePayloads, c.Game.New = true, func(game.Setup) (game.Match, error) { return &novel{}, nil }
		})
		var first []int32
		var wrong, last uint32
		released := false
		w := &walker{}
		w.onFrame = func(c *client.Client, tick uint32) {
			var numbers []int32
			c.View().Each(0, func(_ uint32, row []int32) { numbers = append(numbers, row[0]) })
			last = tick
			if first == nil {
				first = numbers
			}
			has := func(n int32) bool { return game.TextOf(c.View(), n) != "" }
			released = released || !slices.ContainsFunc(first, has)
			if len(numbers) != 2 || !has(numbers[0]) || !has(numbers[1]) {
				wrong++
			}
		}
		e.playAs(ctx, e.sign(token.Player{Match: "m", ID: "a"}), w, nil)
		after(80 * time.Second)
		if !released || wrong > 0 || last < 2300 || e.srv.stats.Joined.Load() != 1 {
			t.Errorf("released: %t; %d of %d frames lack a text", released, wrong, last)
		}
	})
}

// Each text is sent once, whatever rows refer to it.
func TestTextsAreSentOnce(t *testing.T) {
	def := quizDef()
	rows := game.NewRows(def.Kinds)
	use := newTexts(def.Kinds)
	var sent textsSent
	count := 0
	for tick := range 3000 {
		rows.Reset()
		for id := range uint32(20) {
			rows.Put(game.All, id, 0)[0] = rows.Text(fmt.Sprint((tick/100 + int(id)) % 30))
		}
		rows.Sort()
		use.next(rows)
		for _, n := range use.channels[game.All].numbers {
			if sent.mark(n) {
				count++
			}
			if rows.TextOf(n) == "" {
				t.Fatalf("tick %d: text %d is forgotten", tick, n)
			}
		}
	}
	if count != 30 {
		t.Errorf("%d texts were sent, want 30", count)
	}
	if none := newTexts([]game.Kind{{Fields: []game.Field{{Bits: 8}}}}); none.fields != nil {
		t.Error("a game without texts pays for them")
	}
}

// A client that cannot read long strings plays until it would get one.
func TestOnlyALongStringTellsAClientToUpdate(t *testing.T) {
	for _, supports := range []bool{false, true} {
		virtual(t, nil, func(t *testing.T, _ context.Context, e *edge) {
			e.match("m", func(c *loop.Config) {
				c.Game = quizDef()
				c.Game.New = func(game.Setup) (game.Match, error) { return &epic{}, nil }
			})
			raw, r := e.rawHello(schema.Hello{Token: e.token("m", "a"), LargePayloads: supports})
			after(time.Second)
			if raw.told.Load() || r.count(isWelcome) != 1 {
				t.Fatalf("closed with %v", e.srv.stats.Closes())
			}
			after(time.Second)
			if !supports {
				r.expect(t, schema.CloseVersion)
			} else if raw.told.Load() {
				t.Errorf("closed with %v", e.srv.stats.Closes())
			}
		})
	}
}

// epic has a string that exceeds game.MaxText after 45 ticks.
type epic struct{ novel }

func (e *epic) Rows(r *game.Rows) {
	r.Put(game.All, 0, 0)[0] = r.Text(fmt.Sprintf("%0*d", game.MaxText-45+int(e.Tick), 0))
}

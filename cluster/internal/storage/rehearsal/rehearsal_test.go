package rehearsal

import (
	"errors"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/matches/matchfile"
	"github.com/overtime-server/overtime/cluster/internal/storage/store"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/game/structs"
)

type (
	tile  struct{ Kind int8 }
	town1 struct {
		Gold, Silver int32 `show:"all"`
		Unused       []int32
		Tiles        []tile
	}
	respawn struct{}
	hero1   struct{ Gold, Silver int }
)

var (
	bank = structs.Service[int, int]{Name: "bank"}
	rent = structs.Grant[int]{Name: "rent", Refund: true}
)

func townDef(version uint32) game.Def {
	def := game.Def{Name: "town", Version: version, Hz: 10, Saves: true}
	if version > 1 {
		def.Loads = []uint32{1}
	}
	return def
}

// first returns the first version of a game, with a timer of an hour.
func first() structs.Rules[town1] {
	return structs.Rules[town1]{
		Def: townDef(1),
		Step: func(m *town1, t *structs.Tick) {
			if t.N == 1 {
				*m = town1{1, 2, []int32{}, []tile{{1}}}
				t.After(3600, respawn{})
			}
		},
		Join:     func(_ *town1, t *structs.Tick, p game.Player) { _, _ = structs.Saved[hero1](t, p.Number) },
		Handlers: []structs.Handler[town1]{structs.Timer(func(*town1, *structs.Tick, respawn) {})},
	}
}

// second is first as version 2, after a change.
func second(change func(*structs.Rules[town1])) game.Def {
	rules := first()
	rules.Def = townDef(2)
	change(&rules)
	return rules.Game()
}

// reshaped is version 2 with other types for its state and its saves.
func reshaped[S, Hero any](loaded func(*S)) game.Def {
	return structs.Rules[S]{
		Def: townDef(2), Loaded: loaded,
		Join:     func(_ *S, t *structs.Tick, p game.Player) { _, _ = structs.Saved[Hero](t, p.Number) },
		Handlers: []structs.Handler[S]{structs.Timer(func(*S, *structs.Tick, respawn) {})},
	}.Game()
}

func stored(t *testing.T, def game.Def) *matchfile.File {
	head := journal.Header{Match: "m", Game: "town", Version: def.Version, Hz: 10, Every: 1, Seats: 2, SeatHold: 10,
		Format: journal.Latest(), Store: true, Outbox: true, Name: "home", World: true}
	core, err := loop.NewCore(def, head)
	if err == nil {
		err = core.Apply(&journal.Record{Tick: 1, Events: []journal.Event{
			{Kind: game.EventJoin, Player: 1, Join: journal.Join{ID: "owner", Lease: 1}},
		}})
	}
	if err != nil {
		t.Fatal(err)
	}
	d := matchfile.Description{Status: matchfile.Sleeping, Time: time.Now(),
		Match: vocab.Match{Rollback: def.OldestRollback()}}
	f, err := matchfile.Decode(matchfile.AppendState(nil, &d, &head, 1, core.Save()))
	if err != nil {
		t.Fatal(err)
	}
	return f
}

func sample(save string, version uint32) store.Sample {
	return store.Sample{Stored: store.Stored{Data: []byte(save), Versions: store.Versions{"town": version}}}
}

func TestFindings(t *testing.T) {
	type rules = structs.Rules[town1]
	type handlers = []structs.Handler[town1]
	type wide struct {
		Gold   int64 `show:"all"`
		Silver int32
		Tiles  []tile
	}
	type deep struct {
		Gold  int32 `show:"all"`
		Tiles []struct{ Kind, Depth int8 }
	}
	dug := structs.Rules[deep]{Def: townDef(2), Step: func(m *deep, _ *structs.Tick) {
		m.Tiles = []struct{ Kind, Depth int8 }{{1, 2}}
	}}.Game()
	calling := first()
	calling.Step = func(_ *town1, t *structs.Tick) { bank.Call(t, 1) }
	calling.Handlers = append(calling.Handlers,
		structs.Answer(bank, func(*town1, *structs.Tick, int, int, error) error { return nil }))
	for name, c := range map[string]struct {
		old, new game.Def
		want     string // in the only line; "": there is none
		fails    bool
	}{
		"no change":  {new: second(func(*rules) {})},
		"a rollback": {old: reshaped[wide, hero1](nil), new: first().Game()},
		"no Loads":   {new: second(func(r *rules) { r.Def.Loads = nil }), want: "Def.Loads", fails: true},
		"one-way": {new: second(func(r *rules) { r.Def.MinRollback = 2 }),
			want: "warning: matches of town version 1: version 1 cannot take it back"},
		"a migration panics": {new: second(func(r *rules) {
			r.Handlers = append(r.Handlers,
				structs.Migration(2, func(*town1, *structs.Tick, game.Migration) { panic("boom") }))
		}), want: "m (town version 1): panic: boom at ", fails: true},
		"a step panics": {new: second(func(r *rules) { r.Step = func(*town1, *structs.Tick) { panic("boom") } }),
			want: "boom", fails: true},
		"a later timer panics": {new: second(func(r *rules) {
			r.Handlers = handlers{structs.Timer(func(*town1, *structs.Tick, respawn) { panic("boom") })}
		}), want: "warning: matches of town version 1: timer respawn: panic: boom"},
		"a timer names no sender": {new: second(func(r *rules) {
			r.Handlers = handlers{structs.Timer(func(_ *town1, t *structs.Tick, _ respawn) { rent.Send(t, "ada", 1) })}
		}), want: "grant rent has Refund, but Send names no sender outside a command: use SendFrom", fails: true},
		"a migration names no sender": {new: second(func(r *rules) {
			r.Handlers = append(r.Handlers,
				structs.Migration(2, func(_ *town1, t *structs.Tick, _ game.Migration) { rent.Send(t, "ada", 1) }))
		}), want: "use SendFrom", fails: true},
		"a timer sends rewards": {new: second(func(r *rules) {
			r.Handlers = handlers{structs.Timer(func(_ *town1, t *structs.Tick, _ respawn) {
				rent.SendFrom(t, "", "ada", 1)
				structs.Grant[int]{Name: "prize"}.Send(t, "ada", 1)
			})}
		})},
		"a timer is gone":   {new: second(func(r *rules) { r.Handlers = nil }), want: "timer respawn would wait"},
		"a service is gone": {old: calling.Game(), new: second(func(*rules) {}), want: "service bank"},
		"a field is gone": {new: reshaped[struct {
			Gold  int32 `show:"all"`
			Tiles []tile
		}, hero1](nil), want: "the field Silver is removed"},
		"a value outgrows the old type": {new: reshaped[wide, hero1](func(m *wide) { m.Gold = 1 << 40 }),
			want: "version 1 cannot take it back: wide.Gold: the saved int64 does not fit"},
		"a list has no ids": {new: reshaped[struct {
			Gold, Silver int32 `show:"all"`
			Tiles        []struct{ Kind, Depth int8 }
		}, hero1](nil), want: "elements of Tiles that move or change lose their field Depth"},
		"a rollback of such a list": {old: dug, new: first().Game(), want: "lose their field Depth"},
		"a member of saves is gone": {new: reshaped[town1, struct{ Gold int }](nil),
			want: "saves in town: the member Silver is removed, and holds data (ada)"},
		"saves do not decode": {new: reshaped[town1, struct{ Gold, Silver string }](nil),
			want: "saves in town: Gold must be a string", fails: true},
		"Join converts the bytes of a save": {new: second(func(r *rules) {
			r.Join = func(_ *town1, t *structs.Tick, p game.Player) {
				t.Save(p.Number, []byte(`{"Gold":"much"}`))
				_, _ = structs.Saved[struct{ Gold string }](t, p.Number)
			}
		})},
		"the match has written another save": {new: second(func(r *rules) {
			r.Join = func(_ *town1, t *structs.Tick, p game.Player) {
				_, _ = structs.Saved[struct{ Gold int }](t, p.Number)
			}
			r.Leave = func(_ *town1, t *structs.Tick, player uint32) { t.Save(player, []byte("{}")) }
		}), want: "the member Silver is removed"},
		"the door refuses strangers": {new: second(func(r *rules) {
			r.Door = func(*town1, game.Visitor) error { return errors.New("private") }
		})},
		"saves are not read": {new: second(func(r *rules) { r.Join = nil }), want: "not checked"},
		"only a command reads saves": {new: second(func(r *rules) {
			r.Join, r.Commands = nil, []structs.Handler[town1]{
				structs.Command("crash", func(*town1, *structs.Tick, uint32, int) error { panic("boom") }),
				structs.Command("buy", func(_ *town1, t *structs.Tick, player uint32, _ struct{ Item int }) error {
					_, err := structs.Saved[struct{ Gold int }](t, player)
					return err
				}),
			}
		}), want: "the member Silver is removed"},
	} {
		if c.old.New == nil {
			c.old = first().Game()
		}
		r := NewReport(host.Games{c.new})
		r.Match("m", stored(t, c.old))
		if !c.fails || strings.HasPrefix(name, "saves") {
			_ = r.Saves(func(string, int) (map[string]store.Sample, error) {
				return map[string]store.Sample{
					"ada": sample(`{"Gold":1,"Silver":2}`, 1), "bob": sample(`{"Gold":1,"Silver":0}`, 1),
					"eve": sample(`{"Gold":1,"Pet":"cat"}`, 3),
				}, nil
			})
		}
		lines := r.Lines()
		verdict, err := r.Verdict(false)
		if err == nil && strings.Contains(verdict, "saves") == (c.want == "not checked") {
			t.Errorf("%s: %s", name, verdict)
		}
		_, strict := r.Verdict(true)
		if (err != nil) != c.fails || (strict != nil) != (c.want != "") ||
			len(lines) != min(1, len(c.want)) || c.want != "" && !strings.Contains(lines[0], c.want) {
			t.Errorf("%s: %q, %v", name, lines, err)
		}
	}
}

func TestStateOfAnotherVersionIsReadAsStored(t *testing.T) {
	f := stored(t, first().Game())
	migrating := func(migrate func(*town1, *structs.Tick, game.Migration)) host.Games {
		return host.Games{second(func(r *structs.Rules[town1]) {
			r.Handlers = append(r.Handlers, structs.Migration(2, migrate))
		})}
	}
	burning := migrating(func(m *town1, t *structs.Tick, _ game.Migration) { m.Gold = 0; t.Log("burnt") })
	failing := migrating(func(*town1, *structs.Tick, game.Migration) { panic("boom") })
	unrelated := host.Games{second(func(r *structs.Rules[town1]) { r.Def.Loads = nil })}
	for i, games := range []host.Games{burning, failing, unrelated} {
		saved, err := f.GameState(games)
		if doc, _ := structs.JSON(saved); !strings.Contains(string(doc), `"Gold":1,`) || (err != nil) != (i > 0) {
			t.Errorf("case %d: %s, %v", i, doc, err)
		}
	}
	var log strings.Builder
	_, err := f.Upgrade(burning, slog.New(slog.NewTextHandler(&log, nil)))
	if err != nil || strings.Count(log.String(), "msg=burnt match=m game=town") != 1 {
		t.Errorf("the upgrade of a sleeping world logged %q, %v", log.String(), err)
	}
}

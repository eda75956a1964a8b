package loop

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/dynamic"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/structs"
)

// A forum hears its Keys on the topic talk, and "all" on the topic news.
type forum struct {
	Keys  []string `show:"all"`
	Heard []string
	Said  []string // the results of Publish
}

type Remark struct{ Text string }

var (
	talk     = structs.Topic[Remark]{Name: "talk"}
	bulletin = structs.Topic[float64]{Name: "news"}
)

// agora is a forum that is stepped by hand, and whose standby re-executes each tick.
type agora struct {
	*Match
	t         testing.TB
	standby   *Core
	log       bytes.Buffer
	heard     []game.TopicKey
	asked     int
	hangs     int
	published []string
	numbers   map[uint32]uint32 // of each player's last command
	step      func(*forum, *structs.Tick)
	onTopics  func()
}

func (f *forum) say(t *structs.Tick, text string) {
	f.Said = append(f.Said, fmt.Sprint(talk.Publish(t, "global", Remark{text})))
}

func (a *agora) rules() structs.Rules[forum] {
	type tick = structs.Tick
	return structs.Rules[forum]{
		Def:   game.Def{Name: "forum", Version: 1, Exact: true, Pause: 1},
		Start: func(f *forum, _ game.Setup) error { f.Keys = []string{"global", "side"}; return nil },
		Topics: func(f *forum) []game.TopicKey {
			a.asked++
			if a.onTopics != nil {
				a.onTopics()
			}
			keys := []game.TopicKey{bulletin.Of("all")}
			for _, key := range f.Keys {
				keys = append(keys, talk.Of(key))
			}
			return keys
		},
		Commands: []structs.Handler[forum]{structs.Command("do", func(f *forum, t *tick, _ uint32, words string) error {
			for word := range strings.FieldsSeq(words) {
				switch word {
				case "refuse":
					return errors.New("no")
				case "panic":
					panic("no")
				case "end":
					t.End(nil)
				case "deaf":
					f.Keys = nil
				default:
					f.say(t, word)
				}
			}
			return nil
		})},
		Messages: []any{Remark{}},
		Handlers: []structs.Handler[forum]{
			structs.Published(talk, func(f *forum, t *tick, key string, r Remark) {
				f.Heard = append(f.Heard, key+" "+r.Text)
				t.Send(game.All, r)
				switch r.Text {
				case "panic":
					panic("no")
				case "hang":
					a.hangs++
					panic(&dynamic.Failure{Text: "stopped", Runaway: true})
				case "echo":
					f.say(t, "again")
				case "slow":
					time.Sleep(4 * time.Millisecond)
				}
			}),
			structs.Published(bulletin, func(f *forum, _ *tick, _ string, n float64) {
				f.Heard = append(f.Heard, fmt.Sprint("news ", n))
			}),
		},
		Step: func(f *forum, t *tick) {
			if a.step != nil {
				a.step(f, t)
			}
		},
	}
}

func (a *agora) config() Config {
	return Config{
		ID: "m", Game: a.rules().Game(), Dispatch: func() {}, Log: slog.New(slog.NewTextHandler(&a.log, nil)),
		Replica: a, Hear: func(_ *Match, keys []game.TopicKey) { a.heard = keys },
		Publish: func(batch []game.Publication) {
			for _, p := range batch {
				a.published = append(a.published, fmt.Sprintf("%s %s %s", p.Topic, p.Key, p.Data))
			}
		},
	}
}

// openAgora seats two players, whose links are their numbers. change may be nil.
func openAgora(t testing.TB, change func(*Config)) *agora {
	a := &agora{t: t, numbers: map[uint32]uint32{}}
	cfg := a.config()
	if change != nil {
		change(&cfg)
	}
	var err error
	a.Match, err = newMatch(cfg, noSink{})
	a.must(err)
	a.standby, err = NewCore(cfg.Game, a.Header())
	a.must(err)
	a.Release(Solo)
	a.run(2)
	if a.heard != nil {
		t.Errorf("a match without players hears %v", a.heard)
	}
	for n := uint32(1); n <= 2; n++ {
		a.must(a.Attach(n, who(fmt.Sprint("p", n))))
	}
	a.run(1)
	return a
}

func (a *agora) Record(rec *journal.Record) {
	if a.standby != nil {
		var stored journal.Record
		a.must(journal.DecodeRecord(journal.AppendRecord(nil, rec), &stored))
		a.must(a.standby.Replay([]journal.Record{stored}))
	}
}

func (*agora) Checkpoint(uint32, []byte) {}

func (a *agora) must(err error) {
	a.t.Helper()
	if err != nil {
		a.t.Fatal(err)
	}
}

func (a *agora) run(ticks int) {
	a.t.Helper()
	for range ticks {
		if why := (Manual{a.Match}).Step(); why != "" {
			a.t.Fatal(why)
		}
	}
}

func (a *agora) send(player uint32, words string) {
	a.numbers[player]++
	a.must(a.Command(player, a.numbers[player], fmt.Appendf(nil, "do %q", words)))
}

func (a *agora) deliver(to game.TopicKey, data string) error {
	d, err := NewDelivery(game.Publication{TopicKey: to, Data: []byte(data)})
	a.must(err)
	return a.Deliver(d)
}

func (a *agora) tell(key, text string) error {
	return a.deliver(talk.Of(key), fmt.Sprintf(`{"Text":%q}`, text))
}

func (a *agora) state() *forum { return structs.State[forum](a.core.world) }

func (a *agora) expectHeard(want ...string) {
	a.t.Helper()
	if got := a.state().Heard; !slices.Equal(got, want) {
		a.t.Errorf("the game has heard %q, want %q", got, want)
	}
}

// counts returns the causes of refusals and losses that have occurred.
func (a *agora) counts() map[string]uint64 {
	counts := maps.Collect(a.cfg.Stats.Topics.Refused())
	maps.Insert(counts, a.cfg.Stats.Topics.Lost())
	maps.DeleteFunc(counts, func(_ string, n uint64) bool { return n == 0 })
	return counts
}

func (a *agora) expectCounts(want map[string]uint64) {
	a.t.Helper()
	if got := a.counts(); !maps.Equal(got, want) {
		a.t.Errorf("the counters are %v, want %v", got, want)
	}
}

func TestPublicationLeavesOnceWithItsRelease(t *testing.T) {
	a := openAgora(t, nil)
	a.Release(a.Tick())
	for _, words := range []string{"one", "undone refuse", "lost panic", "two"} {
		a.send(1, words)
	}
	a.run(1)
	a.send(2, "three")
	a.run(2)
	if a.published != nil {
		t.Fatalf("before the release: %q", a.published)
	}
	a.Release(a.Tick() - 2)
	a.run(3)
	want := []string{`talk global {"Text":"one"}`, `talk global {"Text":"two"}`}
	if !slices.Equal(a.published, want) {
		t.Errorf("published %q, want %q", a.published, want)
	}

	// The standby has re-executed all of that, and continues the match.
	a.Retire(OverMoved, "moved")
	a.abandon()
	a.expectCounts(map[string]uint64{"unreleased": 1})
	if a.heard != nil || !errors.Is(a.tell("global", "late"), ErrNotHeard) {
		t.Errorf("a match that has left hears %v", a.heard)
	}
	next, err := continued(a.config(), a.standby, noSink{})
	a.must(err)
	a.Match, a.standby = next, nil
	a.Release(Solo)
	a.must(a.tell("side", "hello"))
	a.run(2)
	a.expectHeard("side hello")
	if !slices.Equal(a.published, want) || len(a.heard) != 3 {
		t.Errorf("after the failover, published %q, and hears %v", a.published, a.heard)
	}
}

func TestUndoneStepPublishesNothing(t *testing.T) {
	a := openAgora(t, nil)
	a.step = func(_ *forum, t *structs.Tick) {
		a.must(bulletin.Publish(t, "all", float64(t.N)))
		if t.N == 5 {
			panic("no")
		}
	}
	a.run(3)
	if want := []string{"news all 4", "news all 6"}; !slices.Equal(a.published, want) {
		t.Errorf("published %q, want %q", a.published, want)
	}
}

func TestHeardKeysFollowTheState(t *testing.T) {
	a := openAgora(t, nil)
	if want := []game.TopicKey{bulletin.Of("all"), talk.Of("global"), talk.Of("side")}; !slices.Equal(a.heard, want) {
		t.Errorf("hears %v, want %v", a.heard, want)
	}
	a.asked = 0
	a.step = func(f *forum, t *structs.Tick) {
		if t.N == 10 {
			f.Keys = append(f.Keys, "walked", "global", strings.Repeat("x", game.MaxTopicKey+1))
		}
	}
	a.run(30)
	if a.asked != 1 || len(a.heard) != 4 || !strings.Contains(a.log.String(), "has 257 bytes") {
		t.Errorf("asked %d times in a second without events, hears %v, and has logged %s", a.asked, a.heard, &a.log)
	}

	// What still waits is dropped with its key.
	for range 100 {
		a.must(a.tell("side", "x"))
	}
	a.send(1, "deaf")
	a.run(5)
	if n := len(a.state().Heard); n != a.fullQuota() || !errors.Is(a.tell("side", "x"), ErrNotHeard) {
		t.Errorf("%d deliveries, and hears %v", n, a.heard)
	}

	a.step = func(f *forum, _ *structs.Tick) {
		for len(f.Keys) < game.MaxHeard+4 {
			f.Keys = append(f.Keys, strconv.Itoa(len(f.Keys)))
		}
	}
	a.send(1, "")
	a.run(1)
	if ignored := a.cfg.Stats.Topics.Ignored.Load(); len(a.heard) != game.MaxHeard || ignored != 1+5 {
		t.Errorf("hears %d keys, and has ignored %d", len(a.heard), ignored)
	}
}

func TestFailingTopicsKeepTheirLastAnswer(t *testing.T) {
	for what, asked := range map[any]int{"broken": 3, &dynamic.Failure{Text: "broken", Runaway: true}: 1} {
		a := openAgora(t, nil)
		a.asked, a.onTopics = 0, func() { panic(what) }
		for range 3 {
			a.must(a.tell("global", "x"))
			a.run(1)
		}
		a.expectHeard("global x", "global x", "global x")
		if a.asked != asked || strings.Count(a.log.String(), "cannot read which topics") != 1 {
			t.Errorf("asked %d times, want %d; the log has %s", a.asked, asked, &a.log)
		}
	}
}

func TestFailedDeliveryCostsOnlyItself(t *testing.T) {
	a := openAgora(t, nil)
	a.must(a.tell("global", "one"))
	a.must(a.tell("global", "panic"))
	a.must(a.deliver(talk.Of("global"), `{"Text":7}`))
	a.must(a.deliver(talk.Of("side"), `{"Text":"two","OfALaterVersion":1}`))
	a.must(a.tell("global", "echo"))
	a.send(1, "said")
	a.run(1)
	a.expectHeard("global one", "side two", "global echo")
	a.expectCounts(map[string]uint64{"failed": 1, "misfit": 1, "not_allowed": 1})
	want := []string{"<nil>", "the handler of a publication cannot publish"}
	if got := a.state().Said; !slices.Equal(got, want) || len(a.published) != 1 {
		t.Errorf("the results are %q, and %q has left", got, a.published)
	}
	if n := a.cfg.Stats.Topics.Delivered.Load(); n != 3 {
		t.Errorf("%d deliveries are counted", n)
	}
	for _, line := range []string{"event=publication name=talk", "publication to topic talk dropped"} {
		if !strings.Contains(a.log.String(), line) {
			t.Errorf("the log lacks %q: %s", line, &a.log)
		}
	}
}

func TestDeliveriesComeBetweenRoundsAndAfterAPause(t *testing.T) {
	a := openAgora(t, nil)
	a.send(1, "end")
	a.run(1)
	a.send(1, "held")
	a.must(a.tell("global", "between"))
	before := a.core.find(2).out.next
	a.run(1)
	a.expectHeard("global between")
	if a.core.Phase() != Ended || a.core.find(2).out.next != before+1 || a.state().Said != nil {
		t.Errorf("in phase %v, the game has said %q", a.core.Phase(), a.state().Said)
	}
	for a.core.Round() == 1 {
		a.must(a.tell("global", "again"))
		a.run(1)
	}
	a.expectHeard("global again")
	if len(a.published) != 1 {
		t.Errorf("the command that has waited has published %q", a.published)
	}

	a.must(a.Pause(true))
	a.must(a.tell("side", "paused"))
	a.run(3)
	a.expectHeard("global again")
	a.must(a.Pause(false))
	a.run(2)
	a.expectHeard("global again", "side paused")
	a.expectCounts(nil)
}

func TestFloodCostsOnlyItsKey(t *testing.T) {
	a := openAgora(t, nil)
	for i := range 5000 {
		if err := a.tell("global", strconv.Itoa(i)); (err == nil) != (i < keyRate) {
			t.Fatalf("delivery %d: %v", i, err)
		}
	}
	a.must(a.tell("side", "quiet"))
	a.must(a.deliver(bulletin.Of("all"), "1"))
	a.send(1, "said")
	a.run(1)
	heard := a.state().Heard
	if len(heard) != 34+2 || heard[34] != "side quiet" || heard[35] != "news 1" || len(a.published) != 1 {
		t.Errorf("in the first tick, the game has heard %q", heard)
	}
	a.run(30)
	heard = slices.Delete(a.state().Heard, 34, 36)
	for i := range keyRate {
		if heard[i] != fmt.Sprint("global ", i) {
			t.Fatalf("delivery %d is %q", i, heard[i])
		}
	}
	a.expectCounts(map[string]uint64{"inbox_full": 4000})
}

func TestFloodOnManyKeysCostsOnlyItsTopic(t *testing.T) {
	a := openAgora(t, nil)
	a.step = func(f *forum, _ *structs.Tick) { f.Keys = []string{"0", "1", "2", "3", "4"} }
	a.send(1, "")
	a.run(1)
	for i := range 5000 {
		_ = a.tell(strconv.Itoa(i%5), "x") // the counter has the losses
	}
	a.must(a.deliver(bulletin.Of("all"), "1"))
	a.run(1)
	if heard := a.state().Heard; len(heard) != 2*34+1 || heard[2*34] != "news 1" {
		t.Errorf("the game has heard %q", heard)
	}
	a.expectCounts(map[string]uint64{"inbox_full": 3000})
}

func TestSlowHandlerGetsFewerDeliveries(t *testing.T) {
	bubble(t, func(t *testing.T) {
		a := openAgora(t, nil)
		a.standby = nil
		for range 900 {
			a.must(a.tell("global", "slow"))
		}
		a.run(3)
		overruns, before := a.cfg.Stats.Overruns.Load(), len(a.state().Heard)
		a.run(30)
		if n := len(a.state().Heard) - before; a.cfg.Stats.Overruns.Load() != overruns || n < 4*30 {
			t.Errorf("%d deliveries in a second, and %d overruns", n, a.cfg.Stats.Overruns.Load()-overruns)
		}
	})
}

func TestHandlerThatKeepsHangingSuspendsItsTopic(t *testing.T) {
	a := openAgora(t, nil)
	a.must(a.tell("global", "hang"))
	a.must(a.tell("global", "one"))
	a.run(1)
	a.expectHeard("global one")
	for range 100 {
		a.must(a.tell("global", "hang"))
	}
	a.must(a.deliver(bulletin.Of("all"), "1"))
	a.run(300)
	a.must(a.tell("global", "two"))
	a.run(1)
	a.expectHeard("global one", "news 1", "global two")
	a.expectCounts(map[string]uint64{"failed": 101})
	if a.hangs != 2 {
		t.Errorf("the handler has hung %d times", a.hangs)
	}
}

func TestPublicationsOfCommandsCountAgainstTheirPlayer(t *testing.T) {
	a := openAgora(t, nil)
	a.send(1, strings.Repeat("x ", game.PlayerPublishBurst+1))
	a.run(1)
	const tooFast = "you are publishing too fast: the limit is 20 a second"
	if said := a.state().Said; len(a.published) != game.PlayerPublishBurst || said[len(said)-1] != tooFast {
		t.Fatalf("%d have left, and the last result is %q", len(a.published), said[len(said)-1])
	}
	a.published = nil
	for range 300 {
		a.send(1, "x x x")
		a.run(1)
	}
	if n := len(a.published); n < 10*game.PlayerPublishRate-3 || n > 10*game.PlayerPublishRate+3 {
		t.Errorf("%d have left in 10 s", n)
	}

	// Neither does another player pay for it, nor does a new seat help.
	a.send(1, strings.Repeat("x ", 50))
	a.send(1, strings.Repeat("x ", 50))
	for n := len(a.published); len(a.published) == n; a.run(1) {
		a.send(1, strings.Repeat("x ", 50))
	}
	a.must(a.Leave(uint32(1)))
	a.run(1)
	a.must(a.Attach(uint32(3), who("p1")))
	a.run(1)
	a.published = nil
	a.send(3, "mine")
	a.send(2, "other")
	a.run(1)
	if want := []string{`talk global {"Text":"other"}`}; !slices.Equal(a.published, want) {
		t.Errorf("published %q, want %q", a.published, want)
	}
}

func TestMatchHasARateForEachTopic(t *testing.T) {
	a := openAgora(t, nil)
	a.step = func(_ *forum, t *structs.Tick) {
		for range 200 {
			_ = bulletin.Publish(t, "all", 1) // the counter has the refusals
		}
		a.must(talk.Publish(t, "global", Remark{}))
	}
	a.run(90)
	n := len(a.published) - 90
	if n < 3*game.PublishRate || n > 4*game.PublishRate+200 || a.counts()["match_rate"] != uint64(90*200-n) {
		t.Errorf("%d have left in 3 s, and the counters are %v", n, a.counts())
	}
}

func TestPublishRefusesWithItsCause(t *testing.T) {
	for name, c := range map[string]struct {
		format  journal.Format
		publish func(*structs.Tick) error
		text    string
	}{
		"format": {journal.Format11, func(t *structs.Tick) error { return bulletin.Publish(t, "", 1) }, "format 12"},
		"size": {0, func(t *structs.Tick) error {
			return talk.Publish(t, "", Remark{strings.Repeat("x", game.MaxPublication)})
		}, "has 4107 bytes, the maximum is 4096"},
		"invalid": {0, func(t *structs.Tick) error { return bulletin.Publish(t, "", math.NaN()) }, "NaN"},
		"invalid key": {0, func(t *structs.Tick) error {
			return bulletin.Publish(t, strings.Repeat("x", 300), 1)
		}, "has 300 bytes"},
		"invalid name": {0, func(t *structs.Tick) error {
			return structs.Topic[int]{Name: "News"}.Publish(t, "", 1)
		}, "lower-case"},
	} {
		a := openAgora(t, func(cfg *Config) { cfg.Format = c.format })
		var err error
		a.step = func(_ *forum, t *structs.Tick) { err = c.publish(t) }
		a.run(1)
		if !errors.Is(err, game.ErrCallRefused) || !strings.Contains(err.Error(), c.text) ||
			!strings.Contains(a.log.String(), c.text) || a.published != nil || (a.heard == nil) != (c.format != 0) {
			t.Errorf("%s: %v; it hears %v, and has logged %s", name, err, a.heard, &a.log)
		}
		a.expectCounts(map[string]uint64{strings.Fields(name)[0]: 1})
	}
}

func TestNewVersionHearsOnlyItsOwnTopics(t *testing.T) {
	a := openAgora(t, nil)
	a.must(a.deliver(bulletin.Of("all"), "1"))
	a.run(1)
	rules := a.rules()
	rules.Def.Version, rules.Def.Loads = 2, []uint32{1}
	rules.Handlers = []structs.Handler[forum]{
		structs.Published(structs.Topic[[]int]{Name: "news"}, func(f *forum, _ *structs.Tick, _ string, n []int) {
			f.Heard = append(f.Heard, fmt.Sprint(n))
		}),
		structs.Migration(2, func(f *forum, t *structs.Tick, _ game.Migration) { f.say(t, "new") }),
	}
	cfg := a.config()
	cfg.Game = rules.Game()
	core, err := Upgrade(cfg.Game, a.Header(), a.standby.Save())
	a.must(err)
	a.Match, err = continued(cfg, core, noSink{})
	a.must(err)
	a.standby = nil
	a.Release(Solo)
	a.must(a.deliver(bulletin.Of("all"), "2"))
	a.must(a.deliver(bulletin.Of("all"), "[3]"))
	a.run(1)
	a.expectHeard("news 1", "[3]")
	if len(a.heard) != 1 || a.published != nil {
		t.Errorf("it hears %v, and has published %q", a.heard, a.published)
	}
	for _, line := range []string{"topic talk has no handler", "a migration cannot publish", "does not fit its type"} {
		if !strings.Contains(a.log.String(), line) {
			t.Errorf("the log lacks %q: %s", line, &a.log)
		}
	}
}

// BenchmarkDelivery has ticks with three deliveries on the owner, in the journal and on the standby, and ticks without.
func BenchmarkDelivery(b *testing.B) {
	p, _ := talk.Publication("global", Remark{"meet me at the north gate"})
	d, _ := NewDelivery(p)
	for _, n := range []int{0, 3} {
		b.Run(fmt.Sprint(n, " in a tick"), func(b *testing.B) {
			a := openAgora(b, func(cfg *Config) {
				rules := new(agora).rules()
				rules.Handlers[0] = structs.Published(talk, func(*forum, *structs.Tick, string, Remark) {})
				cfg.Game = rules.Game()
			})
			b.ReportAllocs()
			for b.Loop() {
				for range n {
					a.must(a.Deliver(d))
				}
				a.run(1)
			}
		})
	}
}

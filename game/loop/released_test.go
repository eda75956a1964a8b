package loop_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/cause"
	"github.com/overtime-server/overtime/game/internal/contest"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
)

// chronicle is the game of the releases in testdata, so it must not change. It uses everything that a match format
// stores, and notes in its state what it sees.
type chronicle struct {
	X     int32
	Notes []string

	Named bool `json:",omitempty"` // as it is from Format5 on
}

func chronicleGame() game.Def {
	return game.Def{
		Name: "chronicle", Version: 1, Exact: true, Saves: true,
		Kinds: []game.Kind{{Name: "dot", Past: true, Fields: []game.Field{{Name: "x", Bits: 16, Linear: true}}}},
		New:   func(s game.Setup) (game.Match, error) { return &chronicle{Named: s.Name != ""}, nil },

		Services: []string{"oracle"}, Arrivals: []string{"coach"},
	}
}

func (c *chronicle) Rows(r *game.Rows)    { r.Add(game.All, 1, 0, c.X) }
func (c *chronicle) Save(b []byte) []byte { return game.SaveJSON(b, c) }
func (c *chronicle) Load(b []byte) error  { return game.LoadJSON(b, c) }

func (c *chronicle) Scores(s []game.Score) []game.Score {
	return append(s, game.Score{Player: 1, Points: c.X})
}

func (c *chronicle) Step(t *game.Tick) {
	note := func(format string, args ...any) { c.Notes = append(c.Notes, fmt.Sprintf(format, args...)) }
	for _, a := range t.Answers {
		note("answer %s %s %v", a.Note, a.Reply, a.Err)
	}
	for i := range t.Invocations {
		note("invoked %s", t.Invocations[i].Method)
		t.Invocations[i].Reply = []byte("done")
	}
	for _, a := range t.Arrivals {
		note("%s from %s", a.Data, a.From.Name)
	}
	if t.Revived {
		note("revived")
	}
	for _, e := range t.Events {
		switch p := t.Player(e.Player); e.Kind {
		case game.EventJoin:
			note("%s%s%s", p.ID, p.Claims, t.Saved(e.Player))
		case game.EventLeave:
			note("left %d", e.Player)
		case game.EventCommand:
			note("%s %d %d", e.Data, t.NewID(), t.Rand.IntN(100))
			t.Send(game.All, e.Data)
			t.Save(e.Player, e.Data)
			t.SetTeam(e.Player, 3)
			t.Lock(true)
			if c.Named {
				t.Emit("noted", []byte("1"))
				note("%v %v", t.Call(game.Call{Service: "oracle", Request: e.Data, Note: e.Data, Timeout: 99}),
					t.Transfer(game.Transfer{Kind: "coach", To: game.Destination{Name: "mill"}, Data: e.Data}))
			}
		case game.EventAdmin:
			result, _ := json.Marshal(c.Notes) // strings always encode
			t.End(result)
		}
	}
	if in, ok := t.Input(1); ok && !in.Repeated {
		c.X += int32(in.Axes[0])
		note("saw %v", t.Saw(1, 1))
	}
}

// The commits of releases.
const thirdRelease, fourthRelease, fifthRelease = "474c762", "ba55478c", "b0b1f30e"
const seventhRelease, eighthRelease = "4e77b4b4", "40fc204c"
const ninthRelease, tenthRelease = "dfba0691", "0d35825c"
const eleventhRelease = "6d4f6377"

// chronicleRecords returns the ticks of a match, with every kind of event that a release wrote in a format.
func chronicleRecords(release string, format journal.Format) []journal.Record {
	ann := journal.Join{ID: "ann", Name: "Ann", Team: 1}
	var exclude, stored []journal.Event
	if format >= journal.Format2 {
		ann.Claims = `{"vip":true}`
		exclude = []journal.Event{{Kind: journal.EventExclude, Player: 2}}
	}
	if format >= journal.Format4 {
		ann.Save, ann.Lease = "saved", 7
		stored = []journal.Event{{Kind: journal.EventStored, Number: 11}}
	}
	if format >= journal.Format6 {
		ann.Receipts = "receipt1receipt2"
	}
	command := func(player, number uint32, text string) journal.Event {
		return journal.Event{Kind: game.EventCommand, Player: player, Number: number, Data: []byte(text)}
	}
	input := func(seq, seen uint32) []journal.Inputs {
		sample := game.Input{Seq: seq, Seen: seen, Frac: 128, Buttons: 5, Axes: [game.NumAxes]int16{10, -1}}
		return []journal.Inputs{
			{Player: 1, Samples: []game.Input{sample}, Ack: seq, Late: 1, Refused: 2, MessageAck: 1},
		}
	}
	type events = []journal.Event
	records := []journal.Record{
		{Events: events{
			{Kind: game.EventJoin, Player: 1, Join: ann},
			{Kind: game.EventJoin, Player: 2, Join: journal.Join{ID: "bot", Bot: true}},
			{Kind: game.EventJoin, Player: 3, Join: journal.Join{ID: "fan", Spectator: true}},
		}},
		{Events: events{command(1, 1, "first"), {Kind: journal.EventSpend, Player: 1, Number: 2}}},
		{Inputs: input(1, 1), Events: events{{Kind: game.EventDrop, Player: 2}}},
		{Inputs: input(2, 2), Events: events{{Kind: game.EventReturn, Player: 2}}},
		{Events: append(exclude, command(2, 1, "excluded"))},
		{Void: true, Events: events{command(1, 2, "void")}},
		{Events: events{
			{Kind: journal.EventAdvance, Player: 1, Number: 9, Data: []byte{1, 0, 0, 0}},
			{Kind: journal.EventAdvance, Number: 6},
			{Kind: game.EventJoin, Player: 7, Join: journal.Join{ID: "late"}},
		}},
		{Events: events{{Kind: journal.EventPause, Number: 1}, command(1, 3, "paused")}},
		{Events: events{{Kind: journal.EventPause}, {Kind: journal.EventSay, Data: []byte("hello")}}},
		{Events: events{{Kind: journal.EventKick, Player: 2, Data: []byte("why")}, {Kind: game.EventLeave, Player: 3}}},
		{Events: events{{Kind: game.EventAdmin, Data: []byte("end")}}},
		{},
		{Events: stored},
		{Events: events{{Kind: journal.EventFinish, Data: []byte(`"over"`)}, {Kind: journal.EventStop}}},
	}
	if format >= journal.Format5 {
		offer := loop.Transfer{
			Stage: loop.StageOffer, Kind: "coach", To: game.Destination{Game: "chronicle", Name: "hall"},
			Data: []byte("gold"), Target: loop.Target{Match: "m1", Game: "chronicle", Key: "key"},
			From: game.Origin{Match: "m0", Game: "chronicle", Name: "gate"}, Lasting: true,
		}
		for i, more := range []events{
			{{Kind: journal.EventOwner, Data: []byte("owner123")},
				{Kind: journal.EventExpect, Join: journal.Join{ID: "absent", Name: "Absent", Team: 2}}},
			{{Kind: journal.EventInvoke, Number: 4, Data: []byte("peek{}")}},
			{{Kind: journal.EventAnswer, Number: 1, Data: []byte("\x01yes")}, {Kind: journal.EventSync}},
			{{Kind: journal.EventOffer, Number: 1, Data: offer.Append(nil)}, {Kind: journal.EventRevived}},
			{{Kind: journal.EventSettle, Number: 1, Data: []byte("key")}, {Kind: journal.EventSpooled, Number: 2}},
		} {
			records[i].Events = append(records[i].Events, more...)
		}
		records[2].Events = slices.Insert(records[2].Events, 0, journal.Event{Kind: journal.EventRetry, Number: 2})
	}
	// v0.5.0 did so in Format5 too, whose own release knows neither EventSkip nor EventForget.
	if release == fifthRelease || format >= journal.Format7 {
		skipped := cause.ID{Kind: cause.Command, Player: 2}
		records[4].Events[0] = journal.Event{Kind: journal.EventSkip, Data: skipped.Append(nil)}
		for i, e := range []journal.Event{
			{Kind: game.EventJoin, Player: 8, Join: journal.Join{ID: "parting", Save: "!", Lease: 8}},
			{Kind: game.EventLeave, Player: 8},
			{Kind: journal.EventForget},
			{Kind: journal.EventForget, Data: []byte("bot")},
		} {
			records[6+i].Events = append(records[6+i].Events, e)
		}
	}
	if format >= journal.Format6 {
		records[1].Events = append(records[1].Events, loop.ClockEvent(1700000000000))
	}
	if format >= journal.Format10 {
		records[0].Events[0].Join.Renames = true
		promised := contest.AppendReservations(nil, []contest.Reservation{{Player: "promised", Until: 500}})
		for i, e := range []journal.Event{
			{Kind: game.EventRename, Player: 1, Data: []byte("Annie")},
			{Kind: journal.EventReserve, Data: promised},
			{Kind: journal.EventTurnedAway, Data: []byte("absent")},
			{Kind: game.EventRename, Player: 1, Data: []byte("Ann")},
		} {
			records[6+i].Events = append(records[6+i].Events, e)
		}
	}
	if format >= journal.Format11 {
		for i, e := range []journal.Event{
			{Kind: journal.EventYield, Player: 1},
			{Kind: journal.EventOversized, Player: 1, Number: 4},
			{Kind: game.EventSave, Player: 1, Join: journal.Join{Save: "current", Lease: 9, Receipts: "receipt3"}},
		} {
			records[7+i].Events = append(records[7+i].Events, e)
		}
	}
	if format >= journal.Format12 {
		for i, e := range []journal.Event{
			{Kind: journal.EventDelivery, Number: 4 | 3<<8, Data: []byte(`newskey"hello"`)},
			{Kind: journal.EventThrottle, Player: 1},
			{Kind: journal.EventPardon, Data: []byte("bot")},
		} {
			records[7+i].Events = append(records[7+i].Events, e)
		}
	}
	if format >= journal.Format13 {
		records[0].Events[0].Join.Options = `{"skin":1}`
		brought := journal.Join{ID: "promised", Options: `{"skin":2}`}
		records[7].Events = append(records[7].Events, journal.Event{Kind: journal.EventOptions, Join: brought})
	}
	for i := range records {
		records[i].Tick = uint32(i + 1)
	}
	return records
}

// recordChronicle plays the match, and returns its journal with a checkpoint after every tick. Run at the commit of a
// release, it wrote the files in the folder of that name in testdata.
func recordChronicle(t *testing.T, release string, format journal.Format) []byte {
	head := journal.Header{
		Match: "m1", Epoch: 2, Game: "chronicle", Version: 1, Seed: 3, Hz: 30, Every: 1, Seats: 4, SeatHold: 99,
		Pause: 2, Settings: []byte(`{}`), Started: 1700000000000, Format: format,
	}
	if format >= journal.Format2 {
		head.Rounds = 3
	}
	if format >= journal.Format5 {
		head.Store, head.Outbox, head.LargeSaves, head.Name, head.World = true, true, true, "hall", true
	}
	if format >= journal.Format11 { // no seat of a world yields its save
		head.World = false
		head.Pinned, head.LargePayloads = true, true
		head.Static = "\x01\x03\x00\xfc\xffmap" // one stored block
	}
	if format >= journal.Format12 {
		head.LargeSaves, head.SmallSaves = false, true
		head.MergedSaves = true
	}
	var file bytes.Buffer
	w, err := journal.NewWriter(&file, head)
	mustPass(t, err)
	core, err := loop.NewCore(chronicleGame(), head)
	mustPass(t, err)
	for _, r := range chronicleRecords(release, format) {
		mustPass(t, core.Apply(&r))
		r.Hash = core.Hash()
		mustPass(t, w.WriteRecord(&r))
		mustPass(t, w.WriteCheckpoint(r.Tick, core.Save()))
	}
	mustPass(t, w.End("finished"))
	return file.Bytes()
}

func mustPass(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// Matches in released formats keep their bytes and their behaviour, and continue from every stored state.
func TestReleasedFormats(t *testing.T) {
	const claims = `ann{"vip":true}`
	const world = claims + "saved|bot|fan|invoked peek|first 1 9|<nil> <nil>|answer first yes <nil>|saw [0]|" +
		"gold from gate|revived|saw [5]|late|"
	for _, sample := range []struct {
		release string
		format  journal.Format
		notes   string
	}{
		{thirdRelease, 1, "ann|bot|fan|first 1 9|saw []|saw []|excluded 2 25|late|paused 3 1|left 2|left 3"},
		{thirdRelease, 2, claims + "|bot|fan|first 1 9|saw []|saw []|late|paused 2 25|left 2|left 3"},
		{thirdRelease, 3, claims + "|bot|fan|first 1 9|saw [0]|saw [5]|late|paused 2 25|left 2|left 3"},
		{thirdRelease, 4, claims + "saved|bot|fan|first 1 9|saw [0]|saw [5]|late|paused 2 25|left 2|left 3"},
		{fourthRelease, 5, world + "paused 2 25|<nil> <nil>|left 2|left 3"},
		{fifthRelease, 5, world + "parting!|paused 2 25|<nil> <nil>|left 8|left 2|left 3"},
		{fifthRelease, 6, world + "parting!|paused 2 25|<nil> <nil>|left 8|left 2|left 3"},
		{seventhRelease, 7, world + "parting!|paused 2 25|<nil> <nil>|left 8|left 2|left 3"},
		{seventhRelease, 8, world + "parting!|paused 2 25|<nil> <nil>|left 8|left 2|left 3"},
		{eighthRelease, 9, world + "parting!|paused 2 25|<nil> <nil>|left 8|left 2|left 3"},
		{ninthRelease, 10, world + "parting!|paused 2 25|<nil> <nil>|left 8|left 2|left 3"},
		{tenthRelease, 11, world + "parting!|paused 2 25|<nil> <nil>|left 8|left 2|left 3"},
		{eleventhRelease, 12, world + "parting!|paused 2 25|<nil> <nil>|left 8|left 2|left 3"},
	} {
		release, format, notes := sample.release, sample.format, sample.notes
		t.Run(fmt.Sprint(release, "/", format), func(t *testing.T) {
			file, err := os.ReadFile(fmt.Sprintf("testdata/%s/format%d.otj", release, format))
			mustPass(t, err)
			if !bytes.Equal(recordChronicle(t, release, format), file) {
				t.Error("the same match now gives another journal")
			}
			r, err := journal.NewReader(bytes.NewReader(file))
			mustPass(t, err)
			core, err := loop.NewCore(chronicleGame(), r.Header())
			mustPass(t, err)
			var results [][]byte
			for e, err := r.Next(); err != io.EOF; e, err = r.Next() {
				mustPass(t, err)
				switch e.Kind {
				case journal.KindRecord:
					if mustPass(t, core.Apply(e.Record)); core.Hash() != e.Record.Hash {
						t.Fatalf("tick %d leads to another state", e.Tick)
					}
					if core.RoundEnded() {
						results = append(results, bytes.Clone(core.Result()))
					}
				case journal.KindCheckpoint:
					core, err = loop.NewCore(chronicleGame(), r.Header())
					mustPass(t, err)
					if mustPass(t, core.Load(e.State)); !bytes.Equal(core.Save(), e.State) {
						t.Fatalf("the state of tick %d changes when it is loaded", e.Tick)
					}
				}
			}
			if len(results) != 2 || string(results[1]) != `"over"` || !core.Over() || core.Round() != 2 {
				t.Fatalf("round %d, results %q", core.Round(), results)
			}
			var got []string
			if err := json.Unmarshal(results[0], &got); err != nil || strings.Join(got, "|") != notes {
				t.Errorf("the first round saw %q, error %v", got, err)
			}
			if p := core.Players(); len(p) != 2 || p[0].Name != "Ann" || p[0].Team != 3 || p[1].Number != 7 {
				t.Errorf("players %+v", p)
			}
		})
	}
}

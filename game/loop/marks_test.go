package loop

import (
	"bytes"
	"encoding/base64"
	"encoding/binary"
	"regexp"
	"slices"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/calls"
	"github.com/overtime-server/overtime/game/internal/cause"
	"github.com/overtime-server/overtime/game/internal/finale"
	"github.com/overtime-server/overtime/game/internal/pending"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/structs"
)

type renamedCoins struct {
	Coins int32 `save:"Gold"`
}

type mint struct {
	Save   renamedCoins
	Minted int32 `show:"all"`
}

// mintCore returns a match that holds a marked value of every kind, and the records that have led to it.
func mintCore(t *testing.T, format journal.Format, large bool) (c *Core, records []byte) {
	type tick = structs.Tick
	grant, five := structs.Grant[renamedCoins]{Name: "coins"}, renamedCoins{5}
	transfer := structs.Transfer[renamedCoins]{Name: "coins"}
	service := structs.Service[renamedCoins, renamedCoins]{Name: "coins"}
	def := structs.Rules[mint]{
		Def: game.Def{Name: "mint", Version: 1, Saves: true, LargeSaves: large, Clock: true},
		Joined: func(m *mint, t *tick, _ game.Player) {
			m.Save.Coins++
			t.After(9, five)
			t.At(987654321, five)
			service.Call(t, five)
			service.Call(t, five)
			transfer.Send(t, game.Destination{Name: "far"}, five)
			transfer.Send(t, game.Destination{}, five) // which is refused, again and again
			for range game.MaxPendingWrites + 1 {
				grant.SendFrom(t, "a", "b", five)
			}
		},
		Handlers: []structs.Handler[mint]{
			structs.PlayerSave(func(m *mint, _ uint32) *renamedCoins { return &m.Save }),
			structs.Timer(func(*mint, *tick, renamedCoins) {}),
			structs.Receive(grant, func(m *mint, _ *tick, _ uint32, x renamedCoins) error {
				m.Minted += x.Coins
				return nil
			}),
			structs.Answer(service, func(m *mint, _ *tick, q, a renamedCoins, _ error) error {
				m.Minted += q.Coins + a.Coins
				return nil
			}),
			structs.Outcome(transfer, func(_ *mint, t *tick, x renamedCoins, _ game.TransferResult) {
				transfer.Send(t, game.Destination{}, x)
			}),
		},
	}.Game()
	c, err := NewCore(def, journal.Header{Game: "mint", Version: 1, Hz: 30, Every: 1, Seats: 2, Format: format,
		Store: true, Outbox: true, LargeSaves: large})
	ok(t, err)
	setTimeline(c, 2)
	step := func(events ...journal.Event) {
		p := planner{core: c, rec: journal.Record{Tick: c.tick + 1}}
		for _, e := range events {
			p.event(e)
		}
		var rec journal.Record
		ok(t, journal.DecodeRecord(journal.AppendRecord(nil, &p.rec), &rec))
		ok(t, c.Apply(&rec))
		records = journal.AppendRecord(records, &rec)
	}
	later := journal.Marks{Names: "Cash,Gold", Version: 2}.Attach([]byte(`{"Cash":7}`))
	answer := func(call uint32) journal.Event {
		return journal.Event{Kind: journal.EventAnswer, Number: call, Data: pending.EncodeAnswer(later, nil)}
	}
	delivery := binary.LittleEndian.AppendUint64([]byte(game.GrantService+"\x01\x00\x00\x00"), 0x0a0a)
	delivery = append(delivery, game.Grant{Kind: "coins", To: "a", Data: later}.Call().Request...)
	offer := Transfer{Stage: StageOffer, Kind: "coins", Data: later, Target: Target{Key: "k"}}
	step(journal.Event{Kind: game.EventJoin, Player: 1, Join: journal.Join{ID: "a", Lease: 1, Save: string(later)}})
	step(append(c.skipEvents([]cause.ID{cause.Panicked.For(0), {Kind: cause.Answer, Number: 1}}, false), answer(1),
		journal.Event{Kind: journal.EventInvoke, Number: uint32(len(game.GrantService)), Data: delivery})...)
	step(journal.Event{Kind: journal.EventPause, Number: 1}, answer(2),
		journal.Event{Kind: journal.EventOffer, Data: offer.Append(nil)},
		journal.Event{Kind: journal.EventAnswer, Number: 4, Refusal: journal.RefusedNoKind,
			Data: pending.EncodeAnswer(nil, calls.Error{Text: calls.NoKind, Kind: game.ErrCallRefused})})
	return c, records
}

// disguises lists the data that stored bytes have inside other data.
func disguises(stored []byte) (found []string) {
	for _, text := range regexp.MustCompile(`"(?:Request|Reply|Data)":"([^"]+)"`).FindAllSubmatch(stored, -1) {
		stored, _ = base64.StdEncoding.AppendDecode(slices.Clip(stored), text[1])
	}
	for _, s := range []string{"{\t\r\r", "}\r\r", "$unhandled", "$transfer", "@987654321", "are pending", "timeline"} {
		if bytes.Contains(stored, []byte(s)) {
			found = append(found, s)
		}
	}
	return found
}

func TestFormat8HasAFieldForEverything(t *testing.T) {
	sameRequest := func(a, b Call) bool { return bytes.Equal(a.Request, b.Request) }
	for _, large := range []bool{false, true} {
		raised, _ := mintCore(t, journal.Format7, large)
		old, before := slices.Clone(raised.Save()), slices.Clone(raised.Calls())
		if found := disguises(old); len(found) != 7 {
			t.Fatalf("format 7 has only %q", found)
		}
		raised.Raise(journal.Format8)
		born, records := mintCore(t, journal.Format8, large)
		for _, c := range []*Core{raised, born} {
			if found := disguises(slices.Concat(c.Save(), records)); found != nil {
				t.Errorf("format 8 has %q", found)
			}
			loaded, err := Upgrade(c.def, c.head, c.Save())
			ok(t, err)
			want := before
			if c == born { // its queued grant is among its calls
				want = slices.Insert(slices.Clone(before), len(before)/2, before[len(before)/2])
			}
			if loaded.Hash() != StateHash(c.Save()) || loaded.pending.Timeline() != 2 ||
				!slices.EqualFunc(loaded.Calls(), want, sameRequest) {
				t.Error("the loaded state differs, or a call has another request and so another key")
			}
			rec := journal.Record{Tick: c.tick + 1, Events: []journal.Event{{Kind: journal.EventPause}}}
			ok(t, loaded.Apply(&rec))
			unfinished := finale.Unfinished(loaded.finaleFacts(), loaded.now(), true)
			m, kept := structs.State[mint](loaded.world), len(unfinished)-game.MaxPendingWrites
			for _, call := range append(finale.LastGrants(loaded.finaleFacts()), loaded.Calls()...) {
				if call.Service == game.GrantService {
					kept++
				}
			}
			if m.Minted != 7+2*(5+7) || m.Save.Coins != 8 || !(host{loaded}).SaveIsLater(1) || kept != 1 {
				t.Errorf("the game has %+v, and %d refused grants are kept", m, kept)
			}
			if len(rec.Events) != 2 || rec.Events[0].Kind != journal.EventRedeliver {
				t.Errorf("the record has %+v", rec.Events)
			}
		}
		raised.head.Format, raised.savedFor = journal.Format7, 0 // as when it replaces a world of that format
		raised.adoptFormat()
		if !bytes.Equal(raised.Save(), old) {
			t.Error("the way through format 8 has changed the state")
		}
	}
}

func TestDecisionsWithholdNothing(t *testing.T) {
	decided := journal.Record{Tick: 2}
	ok(t, withTimer(t, journal.Format6).Apply(&decided))
	if !decided.Skips() || Withholds(&decided) {
		t.Errorf("the record has %+v", decided.Events)
	}
	timer := cause.ID{Kind: cause.Timer, Number: 1}
	for format := journal.Format6; format <= journal.Latest(); format++ {
		for _, list := range [][]cause.ID{{timer}, {cause.SaveInvalid.For(1), timer}} {
			if !Withholds(&journal.Record{Events: append(decided.Events[:1:1], cause.Encode(format, list)...)}) {
				t.Errorf("format %d: %v withholds nothing", format, list)
			}
		}
	}
}

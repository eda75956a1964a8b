package loop

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/structs"
)

// postOffice runs a script in a command, a timer or Step. Its words are a verb and the letters of players.
type postOffice struct {
	Wallets map[uint32]*belongings
	Script  string `show:"all"`
}

type belongings struct {
	Gold, Food, X, Parcels int32
	Bag                    []string
	LastMeal               int32 `json:",omitempty"` // a time, which is no amount of a grant

	LastGift game.Time   `json:",omitempty"`
	Gifts    []game.Time `json:",omitempty"`
}

type parcel struct {
	Amount int32
	Food   int32 `json:",omitempty"`
	Item   string
}

type postScript struct{ Words string }

var parcelPost = structs.Grant[parcel]{Name: "parcel", Refund: true}

func (m *postOffice) run(t *structs.Tick, s postScript) {
	for word := range strings.FieldsSeq(s.Words) {
		verb, players, _ := strings.Cut(word, ":")
		switch verb {
		case "send":
			parcelPost.Send(t, "z", parcel{Amount: 10})
		case "sword":
			parcelPost.Send(t, "z", parcel{Item: "sword"})
		case "bundle":
			parcelPost.Send(t, "a", parcel{Amount: 1, Item: "sword"})
		case "hamper":
			parcelPost.Send(t, "z", parcel{Amount: 10, Food: 1})
		case "picnic":
			parcelPost.Send(t, "z", parcel{Amount: 10, Food: 4})
		case "change":
			parcelPost.Send(t, "a", parcel{Amount: 1})
		case "own":
			parcelPost.Send(t, players, parcel{Item: "sword"})
		case "flood":
			for range game.MaxPendingWrites {
				parcelPost.SendFrom(t, "z", "z", parcel{})
			}
		case "bulk":
			for range 20 << 20 / game.MaxGrantData {
				parcelPost.SendFrom(t, "z", "z", parcel{Item: strings.Repeat("x", game.MaxGrantData-40)})
			}
		case "from":
			parcelPost.SendFrom(t, players, "z", parcel{Amount: 10})
		}
		for _, letter := range players {
			switch w := m.Wallets[uint32(letter-'a'+1)]; verb {
			case "pay":
				w.Gold -= 10
			case "earn":
				w.Gold++
			case "find":
				w.Bag = append(w.Bag, "shield")
			case "fee":
				w.Gold--
			case "eat":
				w.Food--
			case "walk":
				w.X -= 10
			case "unsheathe":
				w.Bag = w.Bag[1:]
			case "drop":
				w.Bag = w.Bag[:1]
			}
		}
	}
}

// postedBy returns the sender of each grant, or its payers in brackets. "a" gives the commands.
func postedBy(t *testing.T, format journal.Format, seats int, commands ...string) string {
	return postedWith(t, format, seats, receiveParcel, commands...)
}

// A receiver is the handler of a parcel.
type receiver func(w *belongings, t *structs.Tick, p parcel) error

func receiveParcel(w *belongings, _ *structs.Tick, p parcel) error {
	w.Gold, w.Parcels, w.Bag = w.Gold+p.Amount, w.Parcels+1, append(w.Bag, strings.Fields(p.Item)...)
	w.Food += p.Food
	if p.Food > 0 {
		w.LastMeal = 1 << 30
	}
	return nil
}

// postedWith is postedBy with any receiver.
func postedWith(t *testing.T, format journal.Format, seats int, receive receiver, commands ...string) string {
	type tick = structs.Tick
	def := structs.Rules[postOffice]{
		Def:   game.Def{Name: "post", Version: 1, Saves: true, Clock: true},
		Start: func(m *postOffice, _ game.Setup) error { m.Wallets = map[uint32]*belongings{}; return nil },
		Join: func(m *postOffice, _ *tick, p game.Player) {
			m.Wallets[p.Number] = &belongings{Gold: 100, Food: 50, Bag: []string{"sword", "axe"}}
		},
		Step: func(m *postOffice, t *tick) { m.run(t, postScript{m.Script}); m.Script = "" },
		Commands: []structs.Handler[postOffice]{
			structs.Command("do", func(m *postOffice, t *tick, _ uint32, s string) error {
				switch handler, words, _ := strings.Cut(s, " "); handler {
				case "step":
					m.Script = words
				case "timer":
					t.After(0, postScript{words})
				default:
					m.run(t, postScript{words})
				}
				return nil
			}),
		},
		Handlers: []structs.Handler[postOffice]{
			structs.Timer((*postOffice).run),
			structs.PlayerSave(func(m *postOffice, player uint32) *belongings { return m.Wallets[player] }),
			structs.Receive(parcelPost, func(m *postOffice, t *tick, player uint32, p parcel) error {
				return receive(m.Wallets[player], t, p)
			}),
		},
	}.Game()
	head := journal.Header{Game: "post", Version: 1, Hz: 30, Every: 1, Seats: seats, Format: format,
		Store: true, Outbox: true}
	c, err := NewCore(def, head)
	ok(t, err)
	records := []journal.Record{{Tick: 1}, {Tick: 2}, {Tick: 3}}
	for i := range uint32(seats) {
		who := journal.Join{ID: string(rune('a' + i)), Lease: uint64(i + 1)}
		records[0].Events = append(records[0].Events, journal.Event{Kind: game.EventJoin, Player: i + 1, Join: who})
	}
	for _, command := range commands {
		e := journal.Event{Kind: game.EventCommand, Player: 1, Data: fmt.Appendf(nil, "do %q", command)}
		records[1].Events = append(records[1].Events, e)
	}
	var loaded *Core // a node that has just got the state must decide alike
	for i := range records {
		loaded, err = Upgrade(def, head, c.Save())
		ok(t, err)
		ok(t, c.Apply(&records[i]))
		records[i].Hash = c.Hash()
		ok(t, loaded.Replay(records[i:i+1]))
	}
	ok(t, loaded.Load(c.Save()))
	var senders []string
	for _, call := range loaded.Calls() {
		g, _ := call.Grant()
		if g.From == "" || len(call.Payers) > 0 {
			g.From += fmt.Sprint(call.Payers)
		}
		senders = append(senders, g.From)
	}
	return strings.Join(senders, " ")
}

func TestOnlyCommandsAndSendFromNameASender(t *testing.T) {
	for script, want := range map[string]string{
		"command pay:a send":                   "a",
		"command pay:a send unsheathe:b sword": "a a",
		"step pay:b from:c":                    "c",
		"command pay:a from":                   "[]",
		"step pay:b send":                      "[]",
		"step fee:bbbb send":                   "[]",
		"step pay:ab send":                     "[]",
		"timer pay:a send":                     "[]",
		"command pay:a send; step pay:b send":  "a []",
	} {
		if got := postedBy(t, journal.Latest(), 3, strings.Split(script, "; ")...); got != want {
			t.Errorf("%s: got %s, want %s", script, got, want)
		}
	}
}

func TestGuessedSenderOfAGrant(t *testing.T) {
	for script, want := range map[string]string{
		// Named.
		"command walk:b send": "a",
		"step pay:b from:c":   "c",
		"command pay:a from":  "[]",

		// The save has lost what the grant gives.
		"step eat:abc pay:b send":             "b",
		"step send walk:a pay:b fee:b":        "b",
		"timer eat:abc pay:b send":            "b",
		"step pay:a send pay:b send":          "a b",
		"step send pay:a send pay:b":          "a b",
		"step pay:aa send send pay:b send":    "a a b",
		"step send pay:b send":                "[b] b",
		"step unsheathe:b drop:c sword":       "b",
		"step pay:a unsheathe:b sword send":   "b a",
		"command pay:a send; step pay:b send": "a b",
		"step pay:c from:c pay:b send":        "c b",

		// The handler runs for the player.
		"timer pay:a sword":      "a",
		"timer pay:a send sword": "a a",
		"timer send":             "[]",

		// Nobody gets a refund, and whoever may have paid can make the grant fail.
		"step walk:b send":          "[b]",
		"timer walk:b send":         "[b]",
		"timer walk:a pay:b sword":  "[a b]",
		"step pay:ab send":          "[a b]",
		"step pay:ab own:a own:b":   "[a] [b]",
		"step pay:b send sword":     "b [b]",
		"step pay:b from:b send":    "b [b]",
		"command pay:a; step sword": "[a]",
		"timer sword; timer pay:b":  "[b]",

		// Bystanders cannot.
		"step eat:abc send":        "[]",
		"step walk:ab send":        "[]",
		"step eat:abc pay:b sword": "[b]",
		"step eat:abc fee:bc send": "[b c]",
		"step pay:ab sword sword":  "[] []", // this looks like two players who walk, and two rewards

		// A command takes from another player's save.
		"command pay:a send unsheathe:b sword":        "a a[b]",
		"command pay:a send fee:b unsheathe:b bundle": "a a[b]",
		"command fee:a unsheathe:b bundle":            "a[b]",
		"command fee:b change pay:a send":             "a[b] a",
		"command pay:ab send send":                    "a a[b]",
		"command pay:aa send send; step pay:b":        "a a",
		"command fee:ab send":                         "a[b]",
		"command pay:a send; step pay:b":              "a",
	} {
		for format := journal.Format8; format <= journal.Format10; format++ {
			if got := postedBy(t, format, 3, strings.Split(script, "; ")...); got != want {
				t.Errorf("format %d, %s: got %s, want %s", format, script, got, want)
			}
		}
	}
}

func TestSenderWhoHasLostAPartOfAGrant(t *testing.T) {
	for _, c := range []struct{ script, format8, format9 string }{
		{"step fee:b send", "[b]", "b"},
		{"step earn:abc eat:abc pay:b send", "[b]", "b"},
		{"step send earn:b pay:b", "[b]", "b"},
		{"step fee:b send fee:b", "[b]", "b"},
		{"step earn:b pay:bb send send", "b [b]", "b b"},
		{"step earn:a pay:a send earn:b pay:b send", "[a b] [a b]", "a[b] b[a]"},
		{"step send earn:a pay:a send earn:b pay:b", "[a b] [a b]", "a[b] b[a]"},

		// Each loss counts once, and only for what the grant gives.
		{"step fee:b send send", "[b] [b]", "b [b]"},
		{"step drop:c sword", "[c]", "[c]"},
		{"step find:b unsheathe:b sword", "[b]", "b"},

		// It must be the only one.
		{"step earn:b pay:b fee:c send", "[b c]", "[b c]"},
		{"step earn:a pay:a send fee:b", "[a b]", "[a b]"},

		// Better evidence goes first.
		{"step pay:b fee:c send", "b", "b"},
		{"step pay:b send fee:c", "b", "b"},
		{"timer fee:a send", "a", "a"},

		// Another save may have paid after all.
		{"step unsheathe:b fee:c send", "[b c]", "c[b]"},
	} {
		for format, want := range map[journal.Format]string{journal.Format8: c.format8, journal.Format9: c.format9} {
			if got := postedBy(t, format, 3, c.script); got != want {
				t.Errorf("format %d, %s: got %s, want %s", format, c.script, got, want)
			}
		}
	}
}

func TestPartialLossIsAThirdOfTheLargestAmount(t *testing.T) {
	for _, c := range []struct{ script, format9, format10 string }{
		{"step fee:b send", "b", "[b]"},
		{"step fee:bbb send", "b", "[b]"},
		{"step fee:bbbb send", "b", "b"},
		{"step fee:bb send fee:bb", "b", "[b]"},
		{"step earn:abc eat:abc pay:b send", "b", "b"},
		{"step earn:a pay:a send earn:b pay:b send", "a[b] b[a]", "a[b] b[a]"},
		{"step find:b unsheathe:b sword", "b", "b"},

		// A small field does not pay for a large one, even if all of it is lost.
		{"step eat:b hamper", "b", "[b]"},
		{"step eat:bbbbbb hamper", "b", "[b]"},
		{"step fee:b eat:b hamper", "b", "[b]"},
		{"step pay:b hamper", "b", "b"},

		// Nor is a small loss a rival of the payment.
		{"step earn:b pay:b fee:c send", "[b c]", "b[c]"},
		{"step earn:a pay:a send fee:b", "[a b]", "a[b]"},

		// The player for whom a handler runs needs no share.
		{"timer fee:a send", "a", "a"},
	} {
		for format, want := range map[journal.Format]string{journal.Format9: c.format9, journal.Format10: c.format10} {
			if got := postedBy(t, format, 3, c.script); got != want {
				t.Errorf("format %d, %s: got %s, want %s", format, c.script, got, want)
			}
		}
	}
}

func TestLargestAmountIsWhatReceiveAdds(t *testing.T) {
	type tick = structs.Tick
	now := func(t *tick) game.Time { return t.Now() + 1<<40 } // the records set no date
	receivers := map[string]receiver{
		"counter": receiveParcel,
		"fee": func(w *belongings, _ *tick, p parcel) error {
			w.Gold, w.Food = w.Gold+p.Amount*9/10, w.Food+p.Food
			return nil
		},
		"catalog": func(w *belongings, _ *tick, _ parcel) error {
			w.Gold, w.Food = w.Gold+20, w.Food+1
			return nil
		},
		"elsewhere": func(*belongings, *tick, parcel) error { return nil },
		"time": func(w *belongings, t *tick, p parcel) error {
			w.Gold, w.LastGift = w.Gold+p.Amount, now(t)
			return nil
		},
		"log": func(w *belongings, t *tick, p parcel) error {
			w.Gold, w.Gifts = w.Gold+p.Amount, append(w.Gifts, now(t))
			return nil
		},
		"cooldown": func(w *belongings, t *tick, p parcel) error {
			if p.Amount == 0 || now(t) < w.LastGift+game.Second {
				return errors.New("not now")
			}
			w.Gold, w.LastGift = w.Gold+p.Amount, now(t)
			return nil
		},
		"cap": func(w *belongings, _ *tick, p parcel) error {
			w.Gold, w.Food = min(w.Gold+p.Amount, 115), w.Food+p.Food
			return nil
		},
	}
	for _, c := range []struct{ receiver, script, want string }{
		{"fee", "eat:b hamper", "[b]"},
		{"catalog", "eat:b sword", "[b]"},
		{"elsewhere", "eat:b hamper", "[b]"},
		{"cap", "eat:b hamper", "[b]"},

		// A field that is large enough pays for the others.
		{"counter", "eat:bbbb picnic", "b"},
		{"counter", "pay:b hamper", "b"},
		{"fee", "pay:b hamper", "b"},
		{"catalog", "pay:bb sword", "b"},
		{"elsewhere", "eat:bbbb picnic", "b"},

		// Counters and times are no part of a grant.
		{"counter", "pay:b send", "b"},
		{"counter", "unsheathe:b sword", "b"},
		{"fee", "pay:b eat:b hamper", "b"},
		{"catalog", "pay:bb eat:b sword", "b"},
		{"time", "pay:b send", "b"},
		{"log", "pay:b send", "b"},
		{"cooldown", "pay:b send", "b"},
		{"time", "earn:b pay:b send", "b"},
		{"log", "earn:b pay:b send", "b"},
		{"cooldown", "earn:b pay:b send", "b"},
		{"time", "fee:bbb send", "[b]"},
	} {
		receive, script := receivers[c.receiver], "step "+c.script
		if got := postedWith(t, journal.Format10, 3, receive, script); got != c.want {
			t.Errorf("%+v: got %s", c, got)
		}
		if got := postedWith(t, journal.Format9, 3, receive, script); got != "b" {
			t.Errorf("%+v: got %s in format 9", c, got)
		}
	}
}

func TestQueuedGrantKeepsItsPayers(t *testing.T) {
	for script, want := range map[string]string{
		"step flood pay:b send":           "b",
		"step flood fee:bbbb walk:c send": "b[c]",
		"step flood pay:ab send":          "[a b]",
		"command flood unsheathe:b sword": "a[b]",
	} {
		if got := strings.TrimLeft(postedBy(t, journal.Format10, 3, script), "z "); got != want {
			t.Errorf("%s: got %s, want %s", script, got, want)
		}
	}
}

func TestQueueOfGrantsIsBounded(t *testing.T) {
	got := strings.Count(postedBy(t, journal.Latest(), 1, "step bulk"), "z") * game.MaxGrantData
	if got < 16<<20 || got > 18<<20 {
		t.Errorf("%d bytes are pending", got)
	}
}

func TestSenderIsFoundAfterMoreGrantsThanATickCompares(t *testing.T) {
	got := postedBy(t, journal.Format10, 200, "timer "+strings.Repeat("sword ", 200)+"pay:b send")
	if want := strings.Repeat("[b] ", 200) + "b"; got != want {
		t.Error(got)
	}
}

func TestPaidGrantIsSaved(t *testing.T) {
	c, _ := mintCore(t, journal.Latest(), false)
	host{c: c}.MarkPaid(0)
	ok(t, c.Load(slices.Clone(c.Save())))
	if list := c.Calls(); !list[0].Paid || list[1].Paid {
		t.Errorf("paid: %v, %v", list[0].Paid, list[1].Paid)
	}
}

func TestRefundIsSaved(t *testing.T) {
	for _, handled := range []bool{false, true} {
		c, _ := mintCore(t, journal.Latest(), false)
		host{c: c}.MarkRefund(handled)
		ok(t, c.Load(slices.Clone(c.Save())))
		if last := c.Calls()[len(c.Calls())-1]; !last.Refund || last.Handled != handled || last.ReadOnly {
			t.Errorf("handled %t: %+v", handled, last)
		}
	}
}

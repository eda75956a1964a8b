package loop

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
)

// costs has each reload of a stall take some time, and each look at the clock, of which an image has two.
func (s *stall) costs(reload, look time.Duration) {
	var looks time.Duration
	s.waste.now = func() time.Time {
		looks += look
		return s.began.Add(time.Duration(s.core.tick)*s.interval() + time.Duration(s.reruns)*reload + looks)
	}
}

// tick runs one, after which the players acknowledge their messages. It returns the reloads.
func (s *stall) tick() int {
	before := s.reruns
	s.run(1)
	for _, p := range s.core.players {
		s.must(s.Ack(p.number, p.out.next))
	}
	return s.reruns - before
}

func TestHarmlessRefusalsReloadOnceAndCostNobody(t *testing.T) {
	s := openStall(t, 20, nil)
	s.costs(300*time.Millisecond, time.Microsecond)
	for tick := range uint32(900) {
		s.send(1, "earn")
		if tick%7 == 0 {
			s.send(1+tick%20, "refuse")
			s.send(2, "earn")
		}
		s.tick()
	}
	if s.reruns != 1 || s.waste.hasDebtors() {
		t.Errorf("%d reloads; debtors: %v", s.reruns, s.waste.debts.repaid)
	}
	s.run(300)
	before := s.cfg.Stats.Undoing.Load()
	s.send(1, "earn")
	s.run(1)
	if took := s.cfg.Stats.Undoing.Load(); took != before || took < int64(300*time.Millisecond) {
		t.Errorf("undoing has taken %d ns, and %d after a tick long after the last refusal", before, took)
	}
}

func TestUndoingDelaysOnlyItsPlayer(t *testing.T) {
	for _, format := range []journal.Format{journal.Format12, journal.Latest()} {
		const reload, burst = 200 * time.Millisecond, 30
		s := openStall(t, 2, func(c *Config) { c.Format = format })
		s.costs(reload, 0)
		for range burst {
			s.send(1, "pay refuse")
		}
		s.send(1, "last")
		ticks := 0
		for ; !slices.Contains(s.state().Notes, "last"); ticks++ {
			s.send(2, "earn")
			if reloads := s.tick(); reloads > 3 || ticks > 3000 {
				t.Fatalf("%d reloads in tick %d", reloads, ticks)
			}
			if late := ticks + 2 - int(s.state().Gold/10); late > 2 {
				t.Fatalf("%d commands of the other player wait after tick %d", late, ticks)
			}
		}
		undoing, played := time.Duration(s.cfg.Stats.Undoing.Load()), time.Duration(ticks)*s.interval()
		if undoing < burst*reload || undoing > heldDebt+3*reload+(played+undoing)/repayFactor {
			t.Errorf("undoing has taken %v of %v", undoing, played)
		}
		if s.core.find(1) == nil || s.waste.holds("p1", 1) || s.core.find(1).out.next != burst+1 || s.log.Len() > 0 {
			t.Errorf("the player has lost their seat or a reply, or a door refuses them: %s", &s.log)
		}
	}
}

func TestFloodOfHarmlessRefusalsPaysForItsImages(t *testing.T) {
	s := openStall(t, 2, nil)
	s.costs(time.Millisecond, time.Millisecond)
	for ticks := 0; !s.waste.delays("p1", 1) && ticks < 100; ticks++ {
		for range 5 {
			s.send(1, "earn")
			s.send(1, "refuse")
		}
		s.send(2, "refuse")
		s.tick()
	}
	if len(s.waste.debts.repaid) != 1 || !s.waste.delays("p1", 1) {
		t.Errorf("debtors: %v", s.waste.debts.repaid)
	}
}

// One player's accepted commands use up the time for images, after which another's harmless refusal costs a reload.
func TestFloodOfAcceptedCommandsPaysForItsImages(t *testing.T) {
	s := openStall(t, 2, nil)
	s.costs(5*time.Millisecond, 2*time.Millisecond)
	for ticks := 0; !s.waste.delays("p1", 1) && ticks < 100; ticks++ {
		for range 10 {
			s.send(1, "earn")
		}
		s.send(2, "refuse")
		s.tick()
	}
	if len(s.waste.debts.repaid) != 1 || !s.waste.delays("p1", 1) {
		t.Errorf("debtors: %v", s.waste.debts.repaid)
	}
}

// The images of a tick stop at any request, and the commands of a debtor wait.
func TestCommandsAreJudgedAlikeWhateverUndoingCosts(t *testing.T) {
	orders := []string{"need pay", "need pay", "earn", "reset", "refuse", "need", "pay refuse", "pay need", "id refuse"}
	for seed := range uint64(60) {
		s, rand := openStall(t, 1, nil), game.NewRand(seed)
		s.costs(time.Duration(rand.IntN(30))*time.Millisecond, time.Duration(rand.IntN(2000))*time.Microsecond)
		model := &bazaar{Gold: 10}
		var want []string
		for id := range 60 {
			words := orders[rand.IntN(len(orders))]
			s.send(1, words)
			trial := *model
			if _, err := trial.do(nil, 1, strings.TrimPrefix(words, "id")); err != nil {
				want = append(want, fmt.Sprintf(`{"id":"%d","error":%q}`, id+1, err))
			} else {
				model, want = &trial, append(want, fmt.Sprintf(`{"id":"%d","value":""}`, id+1))
			}
			if rand.IntN(10) == 0 {
				s.run(1)
			}
		}
		for ticks := 0; len(s.messages(1)) < len(want) && ticks < 600; ticks++ {
			s.run(1)
		}
		if got := s.messages(1); !slices.Equal(got, want) || s.state().Gold != model.Gold {
			t.Fatalf("seed %d:\n got %q\nwant %q", seed, got, want)
		}
	}
}

func TestMethodsAndGrantsWaitAfterEightUndoneOnes(t *testing.T) {
	asks := map[string]func(s *stall, n int, words []byte) (<-chan Reply, error){
		"method": func(s *stall, _ int, words []byte) (<-chan Reply, error) { return s.Invoke("do", words) },
		"grant": func(s *stall, n int, words []byte) (<-chan Reply, error) {
			return s.Grant(1, uint64(n+1), game.Grant{Kind: "gift", To: "p1", Data: words})
		},
	}
	for kind, ask := range asks {
		s := openStall(t, 1, nil)
		var replies []<-chan Reply
		var want []string
		for n := range 200 {
			words := "pay refuse"
			if n%20 == 0 {
				words = fmt.Sprint("n", n)
				want = append(want, words)
			}
			reply, err := ask(s, n, fmt.Appendf(nil, "%q", words))
			s.must(err)
			replies = append(replies, reply)
			if n == 150 && s.tick() > 9 {
				t.Errorf("%s: %d reloads in the first tick", kind, s.reruns)
			}
		}
		for range 25 {
			if reloads := s.tick(); reloads > 8 {
				t.Errorf("%s: %d reloads in a tick", kind, reloads)
			}
		}
		for n, reply := range replies {
			if len(reply) == 0 || (fmt.Sprint((<-reply).Err) == "no") == (n%20 == 0) {
				t.Fatalf("%s %d has no reply, or a wrong one", kind, n)
			}
		}
		if b := s.state(); !slices.Equal(b.Notes, want) || b.Gold != 10 {
			t.Errorf("%s: %+v", kind, b)
		}
	}
}

func TestRefusedMethodWaitsAloneAndWithinABound(t *testing.T) {
	s := openStall(t, 1, nil)
	s.costs(time.Second, 0)
	var replies []<-chan Reply
	for n := range maxWaitingCalls + 200 {
		reply, err := s.Invoke("do", []byte(`"pay refuse"`))
		s.must(err)
		replies = append(replies, reply)
		if n%100 == 0 {
			s.tick()
		}
	}
	gift, err := s.Grant(1, 1, game.Grant{Kind: "gift", To: "p1", Data: []byte(`"earn"`)})
	s.must(err)
	s.tick()
	if len(gift) == 0 || s.reruns > 14*8 || s.cfg.Stats.InboxFull.Load() == 0 {
		t.Errorf("%d replies to the grant after %d reloads", len(gift), s.reruns)
	}
	s.failReplies()
	if waited, last := <-replies[500], <-replies[len(replies)-1]; waited.Err != ErrOver ||
		!errors.Is(last.Err, ErrNotInvoked) {
		t.Errorf("the replies are %v and %v", waited.Err, last.Err)
	}
}

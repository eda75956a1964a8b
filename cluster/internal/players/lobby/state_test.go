package lobby

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/players/matchmaker"
)

// lab is a State with the Matcher of its leader.
type lab struct {
	State
	t       testing.TB
	matcher *Matcher
	clock   time.Time
	log     [][]byte
	matches int
}

func newLab(t testing.TB) *lab {
	l := &lab{t: t, matcher: NewMatcher("p"), clock: time.Unix(1e9, 0)}
	l.Changed = func(x *Ticket) { l.matcher.Observe(x) }
	return l
}

func (l *lab) do(c Command) any {
	c.At = l.clock.UnixNano()
	l.log = append(l.log, c.Encode())
	return l.Apply(c.Encode())
}

func (l *lab) want(c Command, want error) {
	l.t.Helper()
	if got, _ := l.do(c).(error); !errors.Is(got, want) {
		l.t.Fatalf("%s: %v, want %v", c.Encode(), got, want)
	}
}

// add is the command for a party under a key in queue q.
func add(key string, size int, players ...string) Command { return addTo("q", key, size, players...) }

func addTo(queue, key string, size int, players ...string) Command {
	x, r := &Ticket{ID: TicketID(queue, key, ""), Queue: queue}, matchmaker.Request{Game: "tag", Size: size}
	for _, p := range players {
		x.Members, r.Players = append(x.Members, Member{ID: p}), append(r.Players, matchmaker.Player{ID: p})
	}
	x.Request, _ = json.Marshal(r)
	x.Sum = x.Request
	return Command{Add: x}
}

func id(key string) string { return TicketID("q", key, "") }

// cycle lets a cycle's time pass, and returns what the matcher proposes.
func (l *lab) cycle() (list []Proposal) {
	l.clock = l.clock.Add(CycleEvery)
	for _, queue := range l.matcher.Due(l.clock) {
		list = append(list, l.matcher.Cycle(l.clock, queue)...)
	}
	if expired := l.matcher.Expired(); len(expired) > 0 {
		l.do(Command{Expire: expired})
	}
	return list
}

func (l *lab) assign(p Proposal) Command {
	l.matches++
	p.Assign.Match = fmt.Sprint("m", l.matches)
	return Command{Assign: &p.Assign}
}

// play runs a cycle and assigns all that it proposes.
func (l *lab) play() {
	for _, p := range l.cycle() {
		l.want(l.assign(p), nil)
	}
}

func (l *lab) state(key string) matchmaker.State {
	if x := l.Ticket(id(key)); x != nil {
		return x.State
	}
	return 0
}

func (l *lab) mergeInto(other *lab) {
	for _, c := range l.Export() {
		other.Apply(c)
	}
}

func TestTicketLife(t *testing.T) {
	l := newLab(t)
	for range 2 {
		l.want(add("a", 2, "ann"), nil)
		l.want(add("b", 2, "bob"), nil)
	}
	l.want(add("a", 8, "ann"), ErrKeyReused)
	var busy *matchmaker.BusyError
	if err, _ := l.do(addTo("other", "c", 2, "ann")).(error); !errors.As(err, &busy) || busy.Ticket != id("a") {
		t.Errorf("a second ticket for ann: %v", err)
	}
	p := l.cycle()[0]
	l.want(l.assign(p), nil)
	l.want(l.assign(p), matchmaker.ErrProposal)
	if x := l.Ticket(id("a")); x.State != matchmaker.Assigned || x.Match != "m1" || len(l.cycle()) > 0 {
		t.Errorf("%+v", x)
	}
	l.want(Command{Cancel: id("a")}, matchmaker.ErrAssigned)
	again := add("a", 8, "ann")
	again.Add.Replaces = "m1"
	if l.want(again, nil); l.state("a") != matchmaker.Waiting {
		t.Error("the key is not free after its match")
	}
	l.want(Command{Cancel: id("a")}, nil)
	l.want(Command{Cancel: id("a")}, matchmaker.ErrNotFound)
}

// A retry whose first attempt succeeded must not undo what came in between.
func TestRetriesTakeEffectOnce(t *testing.T) {
	l := newLab(t)
	create, cancel := add("a", 2, "ann"), Command{Cancel: id("a"), Request: "r2"}
	create.Request = "r1"
	l.want(create, nil)
	l.want(cancel, nil)
	if l.want(create, nil); l.state("a") != Cancelled {
		t.Error("a retried creation brings the ticket back")
	}
	l.want(add("a", 2, "ann"), nil)
	if l.want(cancel, nil); l.state("a") != matchmaker.Waiting {
		t.Error("a retried deletion deletes the next ticket")
	}
}

func TestAssignIsAllOrNothing(t *testing.T) {
	l := newLab(t)
	l.do(add("a", 2, "ann"))
	l.do(add("b", 2, "bob"))
	p := l.cycle()[0]
	l.do(Command{Cancel: id("b")})
	l.do(add("b", 3, "bea")) // the same id, and another ticket
	l.want(l.assign(p), matchmaker.ErrProposal)
	l.do(add("c", 2, "cat"))
	if l.play(); l.state("a") != matchmaker.Assigned || l.state("b") != matchmaker.Waiting {
		t.Errorf("a is %v, b is %v", l.state("a"), l.state("b"))
	}
}

func TestProposalIDsDifferBetweenQueues(t *testing.T) {
	l := newLab(t)
	l.do(addTo("a", "a", 1, "ann"))
	l.do(addTo("b", "b", 1, "bob"))
	if list := l.cycle(); len(list) != 2 || list[0].ID == list[1].ID {
		t.Errorf("%+v", list)
	}
}

// Finished tickets neither fill a queue nor give an idle leader anything to do.
func TestFinishedTicketsCostNothing(t *testing.T) {
	if testing.Short() {
		t.Skip("assigns 100,000 tickets")
	}
	l := newLab(t)
	for i := range matchmaker.MaxTickets + 1000 {
		if l.want(add(fmt.Sprint(i), 2, fmt.Sprint("p", i)), nil); i%1000 == 999 {
			l.play()
			l.log = nil
		}
	}
	if due, _ := l.Overdue(l.clock.UnixNano()); due || len(l.matcher.Due(l.clock))+len(l.waiting) > 0 {
		t.Error("an idle lobby has work")
	}
	l.clock = l.clock.Add(matchmaker.KeepFor)
	if l.do(Command{Sweep: &Sweep{}}); len(l.finished.byID) > 0 {
		t.Errorf("%d tickets are never forgotten", len(l.finished.byID))
	}
}

func TestSweep(t *testing.T) {
	l := newLab(t)
	plain := add("", 1, "bob")
	plain.Add.ID = TicketID("q", "", "abcdefghijklmnop")
	l.do(add("a", 1, "ann"))
	l.do(plain)
	l.play()
	l.do(Command{Key: &Key{ID: []byte("key"), Match: "m9", At: l.clock.UnixNano()}})
	sweep := func(after time.Duration, running bool) {
		t.Helper()
		l.clock = l.clock.Add(after)
		due, matches := l.Overdue(l.clock.UnixNano())
		if !running {
			matches = nil
		}
		l.do(Command{Sweep: &Sweep{Running: matches}})
		if again, _ := l.Overdue(l.clock.UnixNano()); !due || again { // else the leader would sweep for ever
			t.Fatalf("due before the sweep: %v, after it: %v", due, again)
		}
	}
	if sweep(time.Hour, true); l.Ticket(id("a")) == nil || l.Ticket(plain.Add.ID) != nil {
		t.Error("only a keyed ticket is kept while its match runs")
	}
	sweep(time.Hour, false)
	if _, ok := l.Key([]byte("key")); !ok || l.Ticket(id("a")) != nil {
		t.Error("after two hours the key must be there, and the ticket gone")
	}
	sweep(KeepKey, false)
	if _, ok := l.Key([]byte("key")); ok {
		t.Error("the key never expires")
	}
}

func TestFirstConfirmedKeyStands(t *testing.T) {
	l := newLab(t)
	for _, c := range []struct {
		match   string
		pending bool
		want    string
	}{{"m1", true, "m1"}, {"m2", true, "m2"}, {"m3", false, "m3"}, {"m4", true, "m3"}, {"m5", false, "m3"}} {
		if got := l.do(Command{Key: &Key{ID: []byte("k"), Match: c.match,
			Pending: c.pending}}).(Key); got.Match != c.want {
			t.Errorf("%+v: %+v", c, got)
		}
	}
}

// Two lobbies that parted reach the same state whichever merges into the other, also if that happens twice.
func TestMerge(t *testing.T) {
	for _, intoLeft := range []bool{false, true} {
		left, right := newLab(t), newLab(t)
		for i, l := range []*lab{left, right} {
			for _, key := range []string{"cancelled", "reused", "waits"} {
				l.do(add(key, 9, key))
			}
			l.do(add("assigned", 1, "assigned"))
			l.do(add(fmt.Sprint("twice", i), 9, "twice"))
			l.do(Command{Key: &Key{ID: []byte("k"), Match: fmt.Sprint("key", i), At: int64(i)}})
			l.do(Command{Reserve: &Reservation{Game: "a game", Player: fmt.Sprint(i), Match: "open"}})
		}
		left.play()
		right.do(Command{Cancel: id("cancelled")})
		right.do(Command{Cancel: id("assigned")})
		left.do(Command{Cancel: id("reused")})
		right.do(Command{Cancel: id("reused")})
		right.clock = right.clock.Add(time.Minute)
		right.do(add("reused", 9, "reused"))
		from, into := left, right
		if intoLeft {
			from, into = right, left
		}
		from.mergeInto(into)
		from.mergeInto(into)
		for key, want := range map[string]matchmaker.State{
			"cancelled": Cancelled, "assigned": matchmaker.Assigned, "reused": matchmaker.Waiting,
			"waits": matchmaker.Waiting,
		} {
			if got := into.state(key); got != want {
				t.Errorf("into left %v: ticket %q is %v", intoLeft, key, got)
			}
		}
		if into.state("twice0")+into.state("twice1") != matchmaker.Waiting+matchmaker.Expired {
			t.Error("of a player's two tickets one must wait, and the other say why it does not")
		}
		if k, _ := into.Key([]byte("k")); k.Match != "key0" || len(into.Reservations()) != 2 {
			t.Errorf("%+v, %+v", k, into.Reservations())
		}
	}
}

// A follower that restores a snapshot at any point, and applies the rest of the log, has the leader's state.
func TestSnapshotAndLogAgree(t *testing.T) {
	for seed := range uint64(3) {
		rng, l := rand.New(rand.NewPCG(seed, 0)), newLab(t)
		for range 2000 {
			key := fmt.Sprint(rng.IntN(300))
			switch rng.IntN(12) {
			case 0:
				l.play()
			case 1:
				l.do(Command{Cancel: id(key), Request: key})
			case 2:
				l.clock = l.clock.Add(20 * time.Second)
				l.do(Command{Sweep: &Sweep{Running: []string{"m" + key}}})
			case 3:
				l.do(Command{Key: &Key{ID: []byte(key), Match: "m", At: l.clock.UnixNano(), Pending: rng.IntN(2) == 0}})
			case 4:
				l.do(Command{Reserve: &Reservation{Game: "tag", Player: key, Match: "m", At: l.clock.UnixNano()}})
			case 5:
				l.do(Command{Rules: &Rules{File: []byte(key[1:])}})
			default:
				l.do(add(key, 2+rng.IntN(20), "p"+key))
			}
		}
		var follower State
		for _, command := range l.log {
			if follower.Apply(command); rng.IntN(50) == 0 {
				snapshot := follower.Snapshot()
				if follower = (State{}); follower.Restore(snapshot) != nil {
					t.Fatal("the snapshot cannot be read")
				}
			}
		}
		if !bytes.Equal(follower.Snapshot(), l.Snapshot()) || l.matches < 20 {
			t.Errorf("seed %d: the states differ, or only %d matches were made", seed, l.matches)
		}
	}
}

// A new leader goes on with the tickets' ages and order.
func TestMatcherIsRebuilt(t *testing.T) {
	l := newLab(t)
	for i, queue := range []string{"b", "a", "b", "b", "c"} {
		l.do(addTo(queue, fmt.Sprint(i), 200, fmt.Sprint("p", i)))
		l.clock = l.clock.Add(time.Minute)
	}
	l.matcher = NewMatcher("next")
	for _, x := range l.Waiting() {
		l.matcher.Observe(x)
	}
	list, more := l.matcher.Summaries(l.clock, "a", 1)
	if len(list) != 1 || !more || list[0].Queue != "b" || list[0].Waiting != 3 || list[0].Longest != 5*time.Minute {
		t.Errorf("%+v, more %v", list, more)
	}
	l.cycle()
	page, next := l.matcher.Live("b", 0, 1)
	rest, _ := l.matcher.Live("b", next, 5)
	if len(page) != 1 || len(rest) != 1 || !slices.Equal(page[0].Players(), []string{"p2"}) {
		t.Errorf("%+v, then %+v", page, rest)
	}
	if x := l.Ticket(TicketID("b", "0", "")); x.State != matchmaker.Expired || x.Reason != "no match within 5m0s" {
		t.Errorf("%+v", x)
	}
}

// A queue whose matches cannot be created tries less often, and says why.
func TestBackoff(t *testing.T) {
	l := newLab(t)
	l.do(add("a", 1, "ann"))
	tries := 0
	for range 30 * time.Second / CycleEvery {
		for _, p := range l.cycle() {
			tries++
			l.matcher.Reject(l.clock, &p, "no node has room", false)
		}
	}
	if e := l.matcher.Explain(l.clock, l.Ticket(id("a"))); tries < 5 || tries > 12 ||
		!strings.Contains(e.Text, "no node has room") {
		t.Errorf("%d tries in 30 s; %s", tries, e.Text)
	}
}

func TestBackfillCountsAssignmentsAndExpires(t *testing.T) {
	l := newLab(t)
	fill := func() {
		b := matchmaker.Backfill{Match: "running", Game: "tag", Layout: []int{4}, Open: []int{1}}
		l.matcher.Fill(l.clock, Fill{Queue: "q", Matches: []matchmaker.Backfill{b}})
	}
	fill()
	l.do(add("a", 4, "ann"))
	list := l.cycle()
	if len(list) != 1 || list[0].Match != "running" {
		t.Fatalf("%+v", list)
	}
	l.want(l.assign(list[0]), nil)
	if l.do(add("b", 4, "bob")); len(l.cycle()) > 0 {
		t.Error("one seat is given twice")
	}
	fill()
	if l.clock = l.clock.Add(fillFor); len(l.cycle()) > 0 {
		t.Error("a match whose node is silent gets players")
	}
}

func BenchmarkAdd(b *testing.B) {
	var s State
	for i := 0; b.Loop(); i++ {
		c := addTo(fmt.Sprint("q", i/50_000), fmt.Sprint(i), 2, fmt.Sprint("p", i))
		s.Apply(c.Encode())
	}
}

// BenchmarkMillion reports the memory of a voter that has as many finished tickets as it keeps.
func BenchmarkMillion(b *testing.B) {
	for b.Loop() {
		l := newLab(b)
		for i := range 250_000 {
			if l.do(add(fmt.Sprint(i), 2, fmt.Sprintf("g%016d", i))); i%500 == 499 {
				l.play()
			}
		}
		var m runtime.MemStats
		l.log, l.matcher = nil, nil
		runtime.GC()
		runtime.ReadMemStats(&m)
		finished, _, _ := l.Sizes()
		b.ReportMetric(float64(m.HeapAlloc)/1e6, "MB")
		b.ReportMetric(float64(finished), "tickets")
	}
}

func BenchmarkSnapshot(b *testing.B) {
	l := newLab(b)
	for i := range 100_000 {
		if l.do(add(fmt.Sprint(i), 2, fmt.Sprint("p", i))); i%1000 == 999 && i < 90_000 {
			l.play()
		}
	}
	for b.Loop() {
		b.SetBytes(int64(len(l.Snapshot())))
	}
}

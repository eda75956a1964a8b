package loop

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"flag"
	"fmt"
	"hash"
	"log/slog"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
)

var writeSeeded = flag.Bool("write-seeded", false, "write the traces of seeded matches; only for a release's commit")

// Seeded matches have the records, states, pending work and syncs of their release in every tick. Each line in testdata
// has a seed, a byte of the running digest for each tick, and the last digest.
func TestSeededMatchesRepeatTheRelease(t *testing.T) {
	seeds := 48
	if testing.Short() {
		seeds = 6
	}
	for format, release := range map[journal.Format]string{
		6: "4e77b4b4", 7: "4e77b4b4", 8: "4e77b4b4", 9: "40fc204c", 10: "dfba0691", 11: "0d35825c", 12: "6d4f6377",
	} {
		name := fmt.Sprintf("testdata/%s/seeded%d.txt", release, format)
		var got []string
		bubble(t, func(t *testing.T) {
			for seed := range uint64(seeds) {
				got = append(got, playSeeded(t, format, seed))
			}
		})
		if *writeSeeded {
			ok(t, os.WriteFile(name, []byte(strings.Join(got, "\n")), 0o644))
		}
		file, err := os.ReadFile(name)
		ok(t, err)
		want := strings.Split(string(file), "\n")
		if len(want) < seeds {
			t.Fatalf("%s has %d lines", name, len(want))
		}
		for seed := range got {
			same := 0
			for same < min(len(got[seed]), len(want[seed])) && got[seed][same] == want[seed][same] {
				same++
			}
			if got[seed] != want[seed] {
				t.Errorf("format %d, seed %d: the match differs from about step %d on", format, seed, same/2)
			}
		}
	}
}

// Also in a format that is not released, every state loads as it was saved.
func TestSeededMatchesOfTheLatestFormatContinue(t *testing.T) {
	bubble(t, func(t *testing.T) {
		for seed := range uint64(3) {
			if first := playSeeded(t, journal.Latest(), 100+seed); first != playSeeded(t, journal.Latest(), 100+seed) {
				t.Errorf("seed %d gives two different matches", 100+seed)
			}
		}
	})
}

// seeded plays the node and the clients of one match, through restarts, upgrades, restores and imports.
type seeded struct {
	t       *testing.T
	rand    *game.Rand
	cfg     Config
	newest  journal.Format
	m       *Match
	links   map[string]*seededLink
	lease   uint64
	offers  []Transfer
	earlier *Core // a state to go back to
	digest  hash.Hash
}

type seededLink struct {
	lease   uint64
	command uint32
}

func (*seeded) Joined(l Link, s Seat)        { l.(*seededLink).command = s.Command }
func (*seeded) Refused(Link, Refusal)        {}
func (*seeded) Gone(Link, Departure, string) {}
func (*seeded) Over(Outcome, string)         {}
func (*seeded) Frame(*Frame)                 {}

func (s *seeded) oneIn(n int) bool { return s.rand.IntN(n) == 0 }

func pickOne[T any](s *seeded, list ...T) T { return list[s.rand.IntN(len(list))] }

func (s *seeded) note(values ...any) { fmt.Fprintln(s.digest, values...) }

func playSeeded(t *testing.T, format journal.Format, seed uint64) string {
	s := &seeded{t: t, rand: game.NewRand(seed), newest: format, digest: sha256.New()}
	s.configure(seed)
	m, err := newMatch(s.cfg, s)
	ok(t, err)
	s.adopt(m)
	line := ""
	for range 400 {
		for range s.rand.IntN(3) {
			s.actAsClient()
		}
		s.actAsNode()
		alive := s.m.step(0, true) && !s.m.core.Over()
		if alive {
			s.noteInfo(s.m.describe())
			s.noteInfo(s.m.Info())
		}
		line += fmt.Sprintf("%02x", s.digest.Sum(nil)[0])
		if !alive && s.m.Halted() && !s.m.core.Over() || alive && s.oneIn(30) {
			s.restart()
		} else if !alive {
			break
		}
	}
	s.m.finish(OverFinished, "")
	s.noteInfo(s.m.Info())
	return fmt.Sprintf("%s %x seed %d", line, s.digest.Sum(nil)[:8], seed)
}

func (s *seeded) configure(seed uint64) {
	def := fairGame(s.oneIn(2))
	if seed%4 == 3 {
		def = treasuryGame()
	} else {
		def.Lineup = s.newest >= journal.Format7
		if s.newest >= journal.Format6 {
			def.Grants = []game.GrantKind{{Name: "gold"}}
		}
	}
	def.Hz = pickOne(s, 1, 2, 4)
	def.LargeSaves = s.oneIn(4)
	s.cfg = Config{ID: "m", Game: def, Seed: seed, Key: journal.Key{1}, Format: s.newest, Empty: -1,
		Rounds: pickOne(s, RoundsEndless, RoundsEndless, 9), Pause: 2 * time.Second, Progress: !s.oneIn(8),
		SeatHold: pickOne(s, 5*time.Second, 30*time.Second, time.Hour), Dispatch: func() {}, Owner: 1,
		Log: slog.New(slog.DiscardHandler), Observe: s.noteCore}
	if s.oneIn(5) && s.newest > journal.Format6 {
		s.cfg.Format = max(s.newest-1, neededFormat(&def)) // it is raised at a restart
	}
	if seed%3 == 0 && s.newest >= journal.Format5 {
		s.cfg.World = true
		s.cfg.Name = "hall"
		return
	}
	s.cfg.Lineup = game.Lineup{{ID: "a", Team: 1, Party: 1}, {ID: "b", Team: 1, Party: 1}, {ID: "c", Team: 2},
		{ID: "d", Team: 2, Bot: s.oneIn(3)}}
	s.cfg.Terms = Terms{Teams: []int{2, 2}, RateOnce: s.newest >= journal.Format7 && s.oneIn(3)}
	if s.cfg.Terms.RateOnce {
		s.cfg.Format = max(s.cfg.Format, journal.Format7)
	}
}

func (s *seeded) adopt(m *Match) {
	s.m = m
	s.links = map[string]*seededLink{}
}

func (s *seeded) newcomer(id string) journal.Join {
	s.lease++
	save := journal.MarkSave(fmt.Sprintf(`{"Gold":%d}`, s.lease), uint32(s.rand.IntN(2)*9))
	return journal.Join{ID: id, Name: id, Team: 1 + uint32(id[0]-'a')/2%2, Lease: s.lease, Save: save, Bot: id == "f"}
}

// actAsClient ignores errors, like all that follows: a request that the match refuses is part of the trace.
func (s *seeded) actAsClient() {
	id := pickOne(s, "a", "b", "c", "d", "a", "b", "c", "d", "e", "f")
	l := s.links[id]
	switch {
	case l == nil:
		a := Attach{Who: s.newcomer(id)}
		a.Who.Spectator = id == "e" && s.oneIn(2)
		s.links[id] = &seededLink{lease: a.Who.Lease}
		_ = s.m.Attach(s.links[id], a)
		_ = s.m.Answer(s.links[id])
	case s.oneIn(14):
		s.m.Detach(l)
		delete(s.links, id)
	case s.oneIn(20):
		_ = s.m.Leave(l)
		delete(s.links, id)
	case s.oneIn(12):
		_, _ = s.m.Grant(l.lease, uint64(s.rand.IntN(4)), game.Grant{Kind: "gold", To: id, Data: []byte("5")})
	case s.oneIn(60):
		_, _ = s.m.Revoke(l.lease, s.oneIn(2))
	default:
		order := pickOne(s, fairOrders...)
		if s.cfg.Game.Name == "treasury" {
			order = fmt.Sprintf("do#1 %q", pickOne(s, treasuryOrders...))
		} else if s.oneIn(90) {
			order = pickOne(s, rareFairOrders...)
		} else if order == "kick" && !s.oneIn(4) {
			return
		}
		l.command++
		_ = s.m.Command(l, l.command, []byte(order))
	}
}

func (s *seeded) actAsNode() {
	i := s.m.describe()
	for _, call := range i.Pending.Calls {
		if s.oneIn(4) {
			s.answer(call)
		}
	}
	switch id := pickOne(s, "a", "c", "e", "g"); s.rand.IntN(60) {
	case 0, 1, 2:
		_ = s.m.Stored(i.Tick - 1)
	case 3, 4:
		_ = s.m.Spooled(i.Tick - 1)
	case 5, 6, 7, 8:
		s.offer(i, id)
	case 9, 10:
		if len(s.offers) > 0 {
			_ = s.m.Settle(pickOne(s, s.offers...).Target)
		}
	case 11:
		_ = s.m.Assign(game.Entry{ID: id, Team: 2, Party: 3, Role: "tank"})
	case 12:
		_ = s.m.Forget(id, "deleted")
	case 13:
		_, _ = s.m.Invoke(pickOne(s, "peek", "bomb"), nil)
	case 14:
		_ = s.m.Pause(true)
	case 15:
		_ = s.m.Sync()
	default:
		if i.Paused && s.oneIn(4) {
			_ = s.m.Pause(false)
		}
	}
}

// codedRefusal is a refusal of the store.
type codedRefusal journal.Refusal

func (r codedRefusal) RefusalCode() journal.Refusal { return journal.Refusal(r) }
func (r codedRefusal) Unwrap() error                { return game.ErrCallRefused }

func (r codedRefusal) Error() string {
	return [...]string{"", "the player is unknown, or has been deleted", "no game accepts it",
		"too many grants wait for the player", "refunded"}[r]
}

func (s *seeded) answer(call Call) {
	err := pickOne(s, nil, nil, nil, nil, game.ErrCallRefused, game.ErrCallUnknown, errors.New("bomb"))
	reply := []byte("true")
	x, malformed := ParseTransfer(call.Request)
	switch {
	case call.Service == game.GrantService && s.oneIn(2):
		err = codedRefusal(1 + s.rand.IntN(4))
	case malformed != nil:
	case x.Stage == StageArrive:
		var joins []journal.Join
		for _, p := range x.Players {
			joins = append(joins, s.newcomer(p.ID))
		}
		_, _ = s.m.Arrive(call.Number, joins)
		return
	case x.Stage == StageFind || s.oneIn(5):
		reply = Target{Match: "far", Game: "fair", Key: fmt.Sprint(call.Number), Serial: call.Tick}.Reply()
	default:
		reply = nil
	}
	_ = s.m.Resolve(call.Number, reply, err)
}

func (s *seeded) offer(i *Info, id string) {
	x := Transfer{Stage: StageOffer, Kind: pickOne(s, "coach", "coach", "coach", "bomb", "unknown"),
		Data:   []byte(journal.MarkSave(`{"n":1}`, uint32(s.rand.IntN(2)*9))),
		Target: Target{Match: "m", Key: fmt.Sprint("key", len(s.offers)), Serial: i.Serial},
		From:   game.Origin{Match: "far", Game: "fair"}, Lasting: s.oneIn(2)}
	if s.oneIn(2) {
		x.Players = []Traveler{{Number: 1, ID: id, Name: id, Bot: s.oneIn(4)}}
	}
	if len(s.offers) > 0 && s.oneIn(4) {
		x = pickOne(s, s.offers...)
	}
	s.offers = append(s.offers, x)
	_, _ = s.m.Offer(&x)
}

// restart has another node continue the match from its saved state, perhaps with another version or format.
func (s *seeded) restart() {
	def := &s.cfg.Game
	head := s.m.core.Header()
	state := slices.Clone(s.m.core.Save())
	s.compareRaised(head, state)
	if s.cfg.World && s.oneIn(4) {
		evicted, saves, err := Evict(*def, head, state, []journal.Join{s.newcomer("g")}, true)
		ok(s.t, err)
		s.note(saves)
		state = evicted
	}
	if s.oneIn(3) {
		def.Loads = append(slices.Clip(def.Loads), def.Version)
		def.Version++
		def.MinClient += uint32(s.rand.IntN(2))
		def.Hz = pickOne(s, 1, 2, 4)
	}
	core := s.load(head, state)
	if s.cfg.World && s.earlier != nil && s.oneIn(2) {
		core = s.putBack(core)
	} else if s.oneIn(2) {
		s.earlier = s.load(head, state)
	}
	if s.oneIn(2) {
		s.note(core.Raise(s.newest))
	}
	s.note(core.IdleUntil())
	s.cfg.Owner++
	s.cfg.Epoch = core.Header().Epoch + 1
	s.cfg.Restored = s.oneIn(3)
	m, err := continued(s.cfg, core, s)
	ok(s.t, err)
	s.adopt(m)
}

// compareRaised uses up the running core. It finds state that a match has although its format does not store it, which
// would set an owner apart from a node that has loaded the match. Before Format7, a lineup is such state.
func (s *seeded) compareRaised(head journal.Header, state []byte) {
	if head.Format < journal.Format7 || head.Format == journal.Latest() {
		return
	}
	running, loaded := s.m.core, s.load(head, state)
	running.Raise(journal.Latest())
	loaded.Raise(journal.Latest())
	if !bytes.Equal(running.Save(), loaded.Save()) {
		s.t.Errorf("tick %d: a match of format %d has set a field of a later one", running.Tick(), head.Format)
	}
}

func (s *seeded) load(head journal.Header, state []byte) *Core {
	core, err := Upgrade(s.cfg.Game, head, state)
	ok(s.t, err)
	if head.Version == s.cfg.Game.Version && !bytes.Equal(core.Save(), state) {
		s.t.Errorf("the state of tick %d changes when it is loaded", core.Tick())
	}
	return core
}

// putBack restores the earlier state over the present one, or imports it without one.
func (s *seeded) putBack(now *Core) *Core {
	core := s.load(s.earlier.Header(), slices.Clone(s.earlier.Save()))
	ok(s.t, core.Vacate(false))
	head, present := now.Header(), now.Save()
	head.Key[1]++
	if s.oneIn(4) {
		present = nil
	} else if s.oneIn(4) && head.Format == journal.Format8 { // as in a cluster that has not confirmed its upgrade
		unconfirmed := s.cfg
		unconfirmed.Format = journal.Format7
		m, err := newMatch(unconfirmed, s)
		ok(s.t, err)
		head, present = m.Header(), m.core.Save()
	}
	events, err := core.Replace(head, present)
	ok(s.t, err)
	s.noteEvents(events)
	return s.load(core.Header(), slices.Clone(core.Save()))
}

func (s *seeded) noteCore(c *Core, rec *journal.Record) {
	if rec != nil {
		s.digest.Write(journal.AppendRecord(nil, rec))
	}
	s.digest.Write(c.Save())
	s.note(c.NeedsSync(false), c.NeedsSync(true), c.RoundEnded(), len(c.Calls()), len(c.Notices()))
}

func (s *seeded) noteEvents(events []Emitted) {
	for _, e := range events {
		s.note(e.Tick, e.Index, e.Name, e.Data, e.Timeline)
	}
}

// noteInfo names its fields, so that further ones do not change the trace.
func (s *seeded) noteInfo(i *Info) {
	s.note(i.Tick, i.Leavers, len(i.Expected), i.Serial, i.Unsettled, i.Parting, i.CalledOff, i.Concluded, i.Scored)
	for _, e := range i.Lineup {
		s.note(e.ID, e.Number, e.Team, e.Status, e.Since, e.Came, e.Finished, e.Early)
	}
	for _, in := range i.Inbound {
		s.note(in.ID, in.From.Match, in.Seated)
	}
	for _, x := range i.Pending.Saves {
		s.note(x.ID, x.Lease, x.Tick, x.Data, x.Receipts)
	}
	for _, r := range slices.Concat(i.Pending.Rounds, i.Earlier) {
		s.note(r.Round, r.Tick, r.Scored, r.Result, len(r.Lines), r.Abandoned, r.CalledOff, len(r.Attendance))
	}
	for _, c := range i.Pending.Calls {
		s.note(c.Service, c.Request, c.Note, c.Timeout, c.ReadOnly, c.Number, c.Tick, c.Owner, c.Inherited)
		s.note(c.Payers, c.Paid, c.Refund, c.Handled, c.Repeats)
	}
	s.noteEvents(i.Pending.Events)
}

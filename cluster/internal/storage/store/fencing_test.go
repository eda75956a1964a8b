package store

import (
	"bytes"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/storage/store/fencing"
	"github.com/overtime-server/overtime/cluster/internal/testing/modelcheck"
)

// The model has one save, three matches and a world. The player enters each once, at any time. Each has two versions of
// the save, which reach the store in any order and any number of times. A route or a deletion may come in between.

const (
	modelWorld = 4 // the matches are 1 to 3
	modelRoute = 5
)

type decider func(fencing.Lease, fencing.Request) fencing.Verdict

// modelLease is a row of overtime_leases. Its base is 0 for an offer, and otherwise 1 + the save's data.
type modelLease struct {
	listed                           bool
	base, version, deferred, offered int8
	discarded                        int8
}

// modelMatch is what has happened to a match, whatever the store has noted.
type modelMatch struct {
	entered, seated bool
	outdated        bool // it must never write again
	sent, stored    int8 // the highest versions
}

type saveModel struct {
	current, version int8
	data             int8 // 10 * writer + version
	leases           [modelRoute]modelLease

	matches     [modelRoute]modelMatch
	newest      int8 // the match that was entered last
	interrupted bool // by the route or the deletion
	violation   string
}

type modelStep struct {
	do             string
	match, version int8
}

func (s *saveModel) steps() []modelStep {
	list := []modelStep{{do: "write deferred"}}
	if !s.interrupted {
		list = append(list, modelStep{do: "delete"})
	}
	if !s.interrupted && s.current != modelWorld {
		list = append(list, modelStep{do: "route"})
	}
	for m := int8(1); m <= modelWorld; m++ {
		switch entered := s.matches[m].entered; {
		case !entered && s.current != modelWorld && (m == 1 || m == modelWorld || s.matches[m-1].entered):
			list = append(list, modelStep{"enter", m, 0})
		case entered && m == modelWorld:
			list = append(list, modelStep{"save", m, 1}, modelStep{"release", m, 2})
		case entered:
			list = append(list, modelStep{"seat", m, 0}, modelStep{"save", m, 1}, modelStep{"save", m, 2},
				modelStep{"reclaim", m, 1}, modelStep{"reclaim", m, 2})
		}
	}
	return list
}

func (s saveModel) after(x modelStep, decide decider) saveModel {
	switch m := x.match; x.do {
	case "enter":
		if m == modelWorld {
			s.assign(m)
		} else {
			s.leases[m] = modelLease{listed: true, offered: m}
		}
		s.matches[m].entered, s.newest = true, m
	case "seat":
		if l := s.leases[m]; l.listed && l.base == 0 {
			s.take(m)
		}
	case "route":
		s.assign(0)
		s.data, s.interrupted = 10*modelRoute, true
	case "delete":
		s.assign(0)
		s.data, s.interrupted, s.leases = 0, true, [modelRoute]modelLease{}
	case "write deferred":
		for m, l := range s.leases {
			if l.deferred > 0 && l.base == 1+s.data {
				s.take(int8(m))
			}
		}
		s.discard(0)
	default:
		s.save(x, decide)
	}
	return s
}

func (s *saveModel) save(x modelStep, decide decider) {
	m, name := x.match, func(base int8) string { return strings.TrimPrefix(strconv.Itoa(int(base)), "0") }
	ask := func() fencing.Verdict {
		row := s.leases[m]
		l := fencing.Lease{Listed: row.listed, Base: name(row.base), Version: int64(max(row.version, row.discarded)),
			Deferred: int64(row.deferred)}
		if s.current == m {
			l = fencing.Lease{Current: true, Version: int64(s.version)}
		}
		return decide(l,
			fencing.Request{Version: int64(x.version), Stored: name(1 + s.data), Reclaim: x.do == "reclaim"})
	}
	match, verdict := &s.matches[m], ask()
	if verdict == fencing.Take {
		if match.seated && x.do != "reclaim" {
			s.violation = "a match takes the save from the one in which the player is"
		}
		s.take(m)
		verdict = ask()
	}
	switch verdict {
	case fencing.Write:
		s.write(m, x.version)
	case fencing.Defer:
		if x.version < s.leases[m].deferred {
			s.violation = "a deferred save goes back"
		}
		s.leases[m].deferred = x.version
		s.discard(m)
	default:
		if x.version > match.sent && !match.outdated && (match.seated || s.newest == m) {
			s.violation = "a save is lost without a conflict"
		}
	}
	match.sent = max(match.sent, x.version)
	if x.do == "release" && s.current == m {
		s.current, match.outdated = 0, true
	}
}

func (s *saveModel) write(m, version int8) {
	if s.matches[m].outdated {
		s.violation = "an outdated match writes"
	} else if version <= s.matches[m].stored {
		s.violation = "a save goes back, or is written twice"
	}
	s.data, s.version, s.matches[m].stored = 10*m+version, version, version
	for k := range s.matches {
		if other := &s.matches[k]; int8(k) != m && other.seated {
			other.outdated = true
		}
	}
}

func (s *saveModel) take(m int8) {
	taken := s.leases[m]
	for k, l := range s.leases {
		if int8(k) == m || l.base != 0 && l.base != 1+s.data || l.base == 0 && l.offered < taken.offered {
			s.leases[k] = modelLease{}
		}
	}
	if s.current != 0 {
		s.leases[s.current] = modelLease{listed: true, base: 1 + s.data, version: s.version, offered: taken.offered}
	}
	s.current, s.version, s.matches[m].seated = m, taken.version, true
	if taken.deferred > 0 {
		s.write(m, taken.deferred)
	}
}

func (s *saveModel) assign(m int8) {
	s.leases = [modelRoute]modelLease{}
	if s.current != 0 && s.current != modelWorld {
		s.leases[s.current] = modelLease{listed: true, base: -1, version: s.version}
	}
	s.current, s.version = m, 0
	for k := range s.matches {
		s.matches[k].outdated = s.matches[k].entered
	}
}

func (s *saveModel) discard(except int8) {
	for k := range s.leases {
		if l := &s.leases[k]; int8(k) != except && l.deferred > 0 {
			l.discarded, l.deferred = l.deferred, 0
		}
	}
}

// exploreSaves visits all states, or stops at the first violation.
func exploreSaves(start saveModel, decide decider) (search modelcheck.Search[saveModel, modelStep], violation string) {
	search.Add(start, 0, modelStep{})
	for i := 0; i < len(search.States); i++ {
		s := search.States[i]
		if s.violation != "" {
			return search, fmt.Sprint(s.violation, ": ", search.Path(i))
		}
		for _, x := range s.steps() {
			search.Add(s.after(x, decide), i, x)
		}
	}
	return search, ""
}

// The model holds in all its states, and both databases do what it does on the paths to a sample of them.
func TestWhoMayWriteASave(t *testing.T) {
	search, violation := exploreSaves(saveModel{}, fencing.Decide)
	if violation != "" {
		t.Fatal(violation)
	}
	t.Logf("%d states", len(search.States))
	paths := 400
	if testing.Short() {
		paths = 30
	}
	both(t, func(t *testing.T, s *Store) {
		for i := 0; i < len(search.States); i += len(search.States) / paths {
			followModel(t, s, fmt.Sprint("p", i), search.Path(i))
		}
	})
}

func followModel(t *testing.T, s *Store, player string, path []modelStep) {
	check(t, s.Ping(t.Context()))
	model := saveModel{}
	var leases [modelRoute]int64
	ctx, data := t.Context(), func(x int8) []byte { return bytes.Repeat([]byte("x"), int(x)) }
	for k, x := range path {
		match, enter := fmt.Sprint("m", x.match), s.Enter
		if x.match == modelWorld {
			match, enter = newWorld("a").ID, s.Hold
		}
		var err error
		switch x.do {
		case "enter":
			_, leases[x.match], err = enter(ctx, entrant(player, "", "g", match))
		case "seat":
			err = s.Seat(ctx, player, "g", leases[x.match])
		case "route":
			claim, failed := s.Claim(ctx, player, "g", -time.Hour)
			check(t, failed)
			_, err = s.Replace(ctx, &claim, data(model.data), Stored{Data: data(10 * modelRoute)})
		case "delete":
			err = s.Delete(ctx, player)
		case "write deferred":
			err = s.WriteDeferred(ctx, player, "g")
		default:
			_, err = s.Save(ctx, &Save{Player: player, Game: "g", Match: match, Lease: leases[x.match],
				Version: int64(x.version), Data: data(10*x.match + x.version), Held: x.match == modelWorld,
				Release: x.do == "release"}, x.do == "reclaim")
		}
		check(t, err)
		model = model.after(x, fencing.Decide)
		var row saveRow
		check(t, s.view(ctx, func(c *conn) { row = c.readSave(player, "g") }))
		if len(row.data) != int(model.data) || max(0, slices.Index(leases[:], row.Lease.Lease)) != int(model.current) {
			t.Fatalf("after %v the store has %+v, and the model %+v", path[:k+1], row, model)
		}
	}
}

func TestModelOfSavesCatchesMutations(t *testing.T) {
	type facts struct {
		l fencing.Lease
		r fencing.Request
	}
	for name, mutate := range map[string]func(*facts){
		"versions are ignored": func(x *facts) { x.l.Version = 0 },
		"revoked versions are ignored": func(x *facts) {
			if !x.l.Current {
				x.l.Version = 0
			}
		},
		"deferred versions are ignored": func(x *facts) { x.l.Deferred = 0 },
		"changes are ignored":           func(x *facts) { x.r.Stored = x.l.Base },
		"a revocation is final":         func(x *facts) { x.r.Stored = "other" },
		"every write reclaims":          func(x *facts) { x.r.Reclaim = true },
		"unknown leases are offers":     func(x *facts) { x.l.Listed = true },
		"listed leases write":           func(x *facts) { x.l.Current = x.l.Current || x.l.Listed },
		"offers are unknown":            func(x *facts) { x.l.Listed = x.l.Base != "" },
	} {
		_, violation := exploreSaves(saveModel{}, func(l fencing.Lease, r fencing.Request) fencing.Verdict {
			x := facts{l, r}
			mutate(&x)
			return fencing.Decide(x.l, x.r)
		})
		if violation == "" {
			t.Errorf("not caught: %s", name)
		}
		t.Logf("%s: %s", name, violation)
	}
}

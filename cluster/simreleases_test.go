package cluster

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"sync/atomic"
	"testing"
	"time"
)

// studio operates the estate.
type studio struct {
	*realmWorld
	version uint32
	names   []string // of the worlds
	players []string
	resting atomic.Bool
	story   []string
	lost    int32 // gold in saves that the database has lost, and no match had
}

func newStudio(sim *simWorld, nodes int) *studio {
	s := &studio{realmWorld: sim.openRealm(nodes == 1, false), version: 1, names: slices.Clone(realmNames),
		players: []string{"ga", "gb", "gc", "gd"}}
	s.games = estateVersion(1)
	if s.single {
		s.boot("")
	} else {
		s.grow(nodes)
	}
	s.wantOpen()
	for _, id := range s.players {
		s.spawn(id, func(ctx context.Context, p *simPlayer) {
			for ; ctx.Err() == nil; time.Sleep(time.Duration(p.rng.Int64N(int64(time.Second)))) {
				n := s.anyNode(p.rng)
				if n == nil || s.resting.Load() {
					continue
				}
				if place, err := s.enterAs(p.host, n, id, "realm", realmNames[p.rng.IntN(len(realmNames))]); err == nil {
					limited, cancel := context.WithTimeout(ctx, time.Duration(p.rng.Int64N(int64(10*time.Second))))
					_ = s.playAt(limited, p, new(visitor), place)
					cancel()
				}
			}
		})
	}
	return s
}

func (s *studio) note(format string, args ...any) {
	s.story = append(s.story, s.clock()+" "+fmt.Sprintf(format, args...))
}

// open creates or wakes a world, and waits until it answers.
func (s *studio) open(name string) (got estateAudit) {
	var err error
	if !s.eventually(3*time.Minute, func() bool {
		n, id := s.anyNode(s.rng).Node, ""
		if id, err = n.Create(context.Background(), Match{Game: "realm", Name: name}); err == nil {
			got, err = Invoke(context.Background(), n, id, survey, struct{}{})
		}
		if err != nil {
			s.endure(time.Second)
		}
		return err == nil
	}) {
		s.fail("%s does not open after %q: %v", name, s.story, err)
	}
	return got
}

func (s *studio) wantOpen() {
	for _, name := range s.names {
		if got := s.open(name); got.Version != s.version || got.Hz != 5*int(s.version) {
			s.fail("under version %d, after %q, %s says %+v", s.version, s.story, name, got)
		}
	}
}

// deploy replaces the nodes one by one.
func (s *studio) deploy(version uint32) {
	s.note("deploy %d", version)
	s.version, s.games = version, estateVersion(version)
	for _, n := range s.alive() {
		if s.single {
			s.boot(s.shutDown(0, n)[0])
			continue
		}
		s.stopAndReplace(n, 10*time.Second)()
		s.endure(3*time.Second + s.upTo(5*time.Second))
	}
}

// act does one thing that happens to a game in its second year.
func (s *studio) act() {
	other := 1 + (s.version+uint32(s.rng.IntN(2)))%3
	switch s.rng.IntN(9) {
	case 0, 1:
		s.deploy(other)
	case 2:
		s.note("all nodes die, and version %d starts", other)
		s.version, s.games = other, estateVersion(other)
		s.redeploy(s.upTo(5 * time.Second))
	case 3:
		s.note("sleep")
		s.resting.Store(true)
		s.endure(20 * time.Second)
		s.deploy(other)
		s.endure(10 * time.Second)
		s.resting.Store(false)
	case 4:
		s.note("kill")
		if s.single {
			s.redeploy(time.Second)
		} else {
			s.killAndReplace(s.anyNode(s.rng))()
		}
	case 5:
		s.note("a new world")
		s.names = append(s.names, fmt.Sprint("colony", len(s.names)))
		s.open(s.names[len(s.names)-1])
	case 6:
		s.rewind()
	default:
		s.wantOpen()
	}
	s.endure(s.upTo(8 * time.Second))
}

// rewind takes the database back by some seconds, in which all worlds run. One that slept would go back with its row.
func (s *studio) rewind() {
	s.note("the database goes back")
	s.wantOpen()
	loss := s.goBack("realm", s.players, func() {
		for range 1 + s.rng.IntN(6) {
			s.wantOpen()
			s.endure(time.Second)
		}
		s.wantOpen()
	})
	if len(loss.worlds) > 0 {
		s.fail("after %q, worlds have gone back: %v", s.story, loss.worlds)
	}
	for _, x := range loss.saves {
		var lost, left heir3
		_, _ = json.Unmarshal(x.lost, &lost), json.Unmarshal(x.left, &left) // a new player has none
		s.lost += sumOf(lost.pockets()) - sumOf(left.pockets())
	}
	s.endure(10 * time.Second) // a match that is lost before it has written again loses as much as the database
}

// settle lets everything come to rest under the last version, checks the migrations, and returns by how much the total
// of the gold has changed.
func (s *studio) settle() (surplus int32) {
	s.deploy(3)
	s.resting.Store(true)
	s.endure(15 * time.Second)
	s.wantOpen()
	s.endure(time.Minute) // for the timers that have gold
	s.untilAllSleep()
	for _, name := range s.names {
		got, want := s.open(name), estateCore{}
		for version := got.Core.Born + 1; version <= 3; version++ {
			want.Migrated[version] = 1
		}
		if got.Core.Migrated != want.Migrated || got.Core.Lent != 0 || got.Core.Unknown != 0 {
			s.fail("after %q, %s says %+v", s.story, name, got)
		}
		surplus += got.Gold - realmGold
	}
	for _, id := range s.players {
		save, err := ReadSave[heir3](context.Background(), s.anyNode(s.rng).Node, id, "realm")
		if err != nil {
			s.fail("the save of %s: %v", id, err)
		}
		surplus += sumOf(save.pockets())
	}
	return surplus + s.lost
}

// Through deploys, rollbacks, sleeps, panics, kills and a database that goes back, every world opens and has each
// migration once, and the gold keeps its total.
func TestSimReleases(t *testing.T) {
	for name, nodes := range map[string]int{"single": 1, "cluster": 3} {
		t.Run(name, func(t *testing.T) {
			seeds(t, 2, func(sim *simWorld) {
				s, steps := newStudio(sim, nodes), 10
				if testing.Short() {
					steps = 3
				}
				for range steps {
					s.act()
				}
				if surplus := s.settle(); surplus != 0 {
					s.fail("the total of the gold has changed by %d after %q", surplus, s.story)
				}
			})
		})
	}
}

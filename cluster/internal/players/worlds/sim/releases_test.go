package sim

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
)

// studio operates the estate.
type studio struct {
	*simtest.RealmWorld
	version uint32
	names   []string // of the worlds
	players []string
	resting atomic.Bool
	story   []string
	lost    int32 // gold in saves that the database has lost, and no match had
}

func newStudio(sim *simtest.World, nodes int) *studio {
	s := &studio{RealmWorld: sim.OpenRealm(nodes == 1, false), version: 1, names: slices.Clone(simtest.RealmNames),
		players: []string{"ga", "gb", "gc", "gd"}}
	s.Games = estateVersion(1)
	if s.Single {
		s.Boot("")
	} else {
		s.Grow(nodes)
	}
	s.wantOpen()
	for _, id := range s.players {
		s.Spawn(id, func(ctx context.Context, p *simtest.Player) {
			for ; ctx.Err() == nil; time.Sleep(time.Duration(p.Rand.Int64N(int64(time.Second)))) {
				n := s.AnyNode(p.Rand)
				if n == nil || s.resting.Load() {
					continue
				}
				if place, err := s.EnterAs(p.Machine, n, id, "realm",
					simtest.RealmNames[p.Rand.IntN(len(simtest.RealmNames))]); err == nil {
					limited, cancel := context.WithTimeout(ctx, time.Duration(p.Rand.Int64N(int64(10*time.Second))))
					_ = s.PlayAt(limited, p, new(simtest.Visitor), place)
					cancel()
				}
			}
		})
	}
	return s
}

func (s *studio) note(format string, args ...any) {
	s.story = append(s.story, s.Clock()+" "+fmt.Sprintf(format, args...))
}

// open creates or wakes a world, and waits until it answers.
func (s *studio) open(name string) (got estateAudit) {
	var err error
	if !s.Eventually(3*time.Minute, func() bool {
		n, id := s.AnyNode(s.Rand).Node, ""
		if id, err = n.Create(context.Background(), cluster.Match{Game: "realm", Name: name}); err == nil {
			got, err = cluster.Invoke(context.Background(), n, id, survey, struct{}{})
		}
		if err != nil {
			s.Endure(time.Second)
		}
		return err == nil
	}) {
		s.Fail("%s does not open after %q: %v", name, s.story, err)
	}
	return got
}

func (s *studio) wantOpen() {
	for _, name := range s.names {
		if got := s.open(name); got.Version != s.version || got.Hz != 5*int(s.version) {
			s.Fail("under version %d, after %q, %s says %+v", s.version, s.story, name, got)
		}
	}
}

// deploy replaces the nodes one by one.
func (s *studio) deploy(version uint32) {
	s.note("deploy %d", version)
	s.version, s.Games = version, estateVersion(version)
	for _, line := range rehearse(s.RealmWorld, s.Games) { // no deploy here fails, or loses anything
		if !strings.Contains(line, "panic: a bug in a handler") {
			s.Fail("after %q, the rehearsal finds: %s", s.story, line)
		}
	}
	for _, n := range s.Alive() {
		if s.Single {
			s.Boot(s.ShutDown(0, n)[0])
			continue
		}
		s.StopAndReplace(n, 10*time.Second)()
		s.Endure(3*time.Second + s.UpTo(5*time.Second))
	}
}

// act does one thing that happens to a game in its second year.
func (s *studio) act() {
	other := 1 + (s.version+uint32(s.Rand.IntN(2)))%3
	switch s.Rand.IntN(9) {
	case 0, 1:
		s.deploy(other)
	case 2:
		s.note("all nodes die, and version %d starts", other)
		s.version, s.Games = other, estateVersion(other)
		s.Redeploy(s.UpTo(5 * time.Second))
	case 3:
		s.note("sleep")
		s.resting.Store(true)
		s.Endure(20 * time.Second)
		s.deploy(other)
		s.Endure(10 * time.Second)
		s.resting.Store(false)
	case 4:
		s.note("kill")
		if s.Single {
			s.Redeploy(time.Second)
		} else {
			s.KillAndReplace(s.AnyNode(s.Rand))()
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
	s.Endure(s.UpTo(8 * time.Second))
}

// rewind takes the database back by some seconds, in which all worlds run. One that slept would go back with its row.
func (s *studio) rewind() {
	s.note("the database goes back")
	s.wantOpen()
	loss := s.GoBack("realm", s.players, func() {
		for range 1 + s.Rand.IntN(6) {
			s.wantOpen()
			s.Endure(time.Second)
		}
		s.wantOpen()
	})
	if len(loss.Worlds) > 0 {
		s.Fail("after %q, worlds have gone back: %v", s.story, loss.Worlds)
	}
	for _, x := range loss.Saves {
		var lost, left heir3
		_, _ = json.Unmarshal(x.Lost, &lost), json.Unmarshal(x.Left, &left) // a new player has none
		s.lost += sumOf(lost.pockets()) - sumOf(left.pockets())
	}
	s.Endure(10 * time.Second) // a match that is lost before it has written again loses as much as the database
}

// settle lets everything come to rest under the last version, checks the migrations, and returns by how much the total
// of the gold has changed.
func (s *studio) settle() (surplus int32) {
	s.deploy(3)
	s.resting.Store(true)
	s.Endure(15 * time.Second)
	s.wantOpen()
	s.Endure(time.Minute) // for the timers that have gold
	s.UntilAllSleep()
	for _, name := range s.names {
		got, want := s.open(name), estateCore{}
		for version := got.Core.Born + 1; version <= 3; version++ {
			want.Migrated[version] = 1
		}
		if got.Core.Migrated != want.Migrated || got.Core.Lent != 0 || got.Core.Unknown != 0 {
			s.Fail("after %q, %s says %+v", s.story, name, got)
		}
		surplus += got.Gold - simtest.RealmGold
	}
	for _, id := range s.players {
		save, err := cluster.ReadSave[heir3](context.Background(), s.AnyNode(s.Rand).Node, id, "realm")
		if err != nil {
			s.Fail("the save of %s: %v", id, err)
		}
		surplus += sumOf(save.pockets())
	}
	return surplus + s.lost
}

// Through deploys, rollbacks, sleeps, panics, kills and a database that goes back, every world opens and has each
// migration once, and the gold keeps its total.
func TestSimReleases(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	for name, nodes := range map[string]int{"single": 1, "cluster": 3} {
		t.Run(name, func(t *testing.T) {
			simtest.Seeds(t, 2, func(sim *simtest.World) {
				s, steps := newStudio(sim, nodes), 10
				for range steps {
					s.act()
				}
				if surplus := s.settle(); surplus != 0 {
					s.Fail("the total of the gold has changed by %d after %q", surplus, s.story)
				}
			})
		})
	}
}

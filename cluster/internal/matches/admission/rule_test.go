package admission

import (
	"fmt"
	"slices"
	"testing"
	"time"
)

var duel = Claim{Class: ClassOf("duel", 2, 30), Seats: 2, Players: 2}

// machine is a node whose matches cost what the test says.
type machine struct {
	*Ledger
	Node
	now     time.Time
	running []Match
	ages    map[string]int // in seconds

	cost     func(age int) float64 // of a match's ticks
	loading  int                   // seconds until players connect
	length   int                   // of a match, in seconds
	growth   int                   // of a state, in bytes a second
	replays  int                   // for how many seconds a standby replays its match; 0: always
	foreign  float64
	relayed  int     // connections
	load     float64 // that the last second asked for
	estimate Estimate
}

func newMachine(cores, cost float64) *machine {
	now := time.Unix(1, 0)
	return &machine{
		Ledger: New(now), Node: Node{MaxMatches: 10_000, MaxPlayers: 100_000, Cores: cores}, now: now, length: 60,
		ages: map[string]int{}, cost: func(int) float64 { return cost }, estimate: Estimate{Cores: cost},
	}
}

// admit starts up to so many matches, and returns why it has stopped.
func (m *machine) admit(matches int) Shortage {
	for range matches {
		if m.Check(&m.Node, duel, Optional) == Unmeasured {
			m.Estimate(duel.Class, m.estimate)
		}
		if lacks := m.Check(&m.Node, duel, Optional); lacks != "" {
			return lacks
		}
		x := Match{ID: fmt.Sprint(len(m.ages)), Class: duel.Class, Seats: 2, Young: true, Open: true}
		m.running, m.ages[x.ID] = append(m.running, x), 0
		m.Matches++
		m.Promise(x, 2, m.now.Add(10*time.Second))
	}
	return ""
}

func (m *machine) second() {
	m.now, m.load = m.now.Add(time.Second), 0
	m.running = slices.DeleteFunc(m.running, func(x Match) bool { return m.ages[x.ID] >= m.length })
	for i := range m.running {
		x := &m.running[i]
		m.ages[x.ID]++
		age := m.ages[x.ID]
		x.Players, x.Young = 2, age < 30
		if age > m.loading {
			x.Online, x.InPlay, x.Ticks, x.State = 2, true, x.Ticks+30, x.State+m.growth
			x.Busy += time.Duration(m.cost(age) * float64(time.Second))
			m.load += m.cost(age) + 2*0.0003
			if m.Peers > 0 && (m.replays == 0 || age <= m.loading+m.replays) {
				m.load += m.cost(age)
			}
		}
	}
	m.Matches, m.Copies = len(m.running), len(m.running)*min(1, m.Peers)
	m.Connections = m.relayed
	for _, x := range m.running {
		m.Connections += x.Online
	}
	m.Update(m.now, m.running)
	m.Measure(m.now, min(m.load, m.Cores), m.foreign, m.Connections)
}

// crowd keeps the node full, and returns its highest and mean share of the cores.
func (m *machine) crowd(seconds int) (peak, mean float64) {
	for range seconds {
		m.admit(m.MaxMatches)
		m.second()
		peak, mean = max(peak, m.load/m.Cores), mean+m.load/m.Cores/float64(seconds)
	}
	return peak, mean
}

func TestACrowdFillsANodeAndNoMore(t *testing.T) {
	for _, cost := range []float64{0.001, 0.02, 0.1} {
		for peers, share := range map[int]float64{0: 1, 2: 2.0 / 3, 4: 0.8} {
			for _, loading := range []int{0, 1, 10} {
				m := newMachine(2, cost)
				m.Peers, m.loading, m.estimate.Cores = peers, loading, 0.6*cost
				first, _ := m.crowd(60)
				peak, mean := m.crowd(240)
				playing := 1 - float64(loading+1)/float64(m.length) // an ended match is replaced a second later
				if max(first, peak) > share || mean < 0.85*share*playing {
					t.Errorf("cost %v, %d peers, loading %d s: peaks %.2f and %.2f, mean %.2f",
						cost, peers, loading, first, peak, mean)
				}
			}
		}
	}
}

// Standbys that stop replaying make room for more matches, but not for more than can fail over.
func TestCheapStandbysLeaveRoomForAFailover(t *testing.T) {
	const cost = 0.04
	for _, c := range []struct{ peers, heirs int }{{1, 1}, {2, 2}, {4, 4}, {3, 1}} { // heirs: of the node that fails
		m := newMachine(2, cost)
		m.Peers, m.SoleHeir = c.peers, c.heirs == 1
		m.replays, m.length = 4, 1000
		peak, _ := m.crowd(300)
		afterFailover := float64(m.Matches) * cost * (1 + 1/float64(c.heirs)) / m.Cores
		if peak > targetShare || afterFailover > 1 || afterFailover < 0.8 {
			t.Errorf("%+v: peak %.2f, and %.2f after a failover", c, peak, afterFailover)
		}
	}
}

func TestAnIdleNodeTakesABurstOnlyOfLightMatches(t *testing.T) {
	for cost, want := range map[float64]int{0.0005: 300, 0.55: 1, 3: 1} {
		m := newMachine(1, cost)
		m.admit(300)
		if m.Matches != want {
			t.Errorf("cost %v: %d matches, want %d", cost, m.Matches, want)
		}
	}
}

func TestACheapCountdownHidesNothing(t *testing.T) {
	m := newMachine(1, 0.05)
	m.cost = func(age int) float64 { return 0.05 * float64(min(1, age/15)) }
	if peak, _ := m.crowd(300); peak > 1 {
		t.Errorf("peak %.2f", peak)
	}
}

func TestABusyLaptopStartsMatches(t *testing.T) {
	m := newMachine(8, 0.01)
	m.foreign = 8
	for range 10 {
		m.second()
	}
	if lacks := m.admit(10); lacks != "" {
		t.Errorf("%s after %d matches", lacks, m.Matches)
	}
	if peak, _ := m.crowd(60); peak*m.Cores > minCores {
		t.Errorf("matches take %.2f cores of a machine that has none left", peak*m.Cores)
	}
}

func TestCapacityOnASharedHost(t *testing.T) {
	for name, c := range map[string]struct{ cores, foreign, reserved, want float64 }{
		"six of 64 cores are idle":     {64, 58, 0, 6},
		"a reservation is no ceiling":  {64, 58, 1, 6},
		"a host without idle time":     {64, 64, 2, 2},
		"a limit that is all reserved": {4, 4, 4, 4},
		"more than it may use":         {2, 2, 8, 2},
	} {
		m := newMachine(c.cores, 0.05)
		m.foreign, m.ReservedCores = c.foreign, c.reserved
		for range 30 {
			m.second()
		}
		peak, mean := m.crowd(240)
		if peak*c.cores > c.want || mean*c.cores < 0.8*c.want {
			t.Errorf("%s: peak %.2f, mean %.2f of %v cores", name, peak*c.cores, mean*c.cores, c.want)
		}
	}
}

func TestPromisedSeatsCount(t *testing.T) {
	m := newMachine(0, 0)
	m.MaxPlayers, m.Coming = 11, []Claim{duel}
	if lacks := m.admit(15); lacks != Players || m.Matches != 4 {
		t.Errorf("%q after %d matches", lacks, m.Matches)
	}
	for players, want := range map[int]Shortage{2: "", 3: "", 4: Players} {
		if got := m.CheckPlayers(&m.Node, "0", players); got != want {
			t.Errorf("%d players: %q, want %q", players, got, want)
		}
	}
	if got := m.Check(&m.Node, Claim{Players: 12}, Optional); got != Size {
		t.Errorf("a match that can never fit: %q", got)
	}
}

func TestAFullNodeStillServesItsPlayers(t *testing.T) {
	m := newMachine(1, 0.02)
	m.crowd(50)
	if m.admit(100) != CPU || m.Used(&m.Node) < 0.98 || m.Check(&m.Node, duel, Owed) != "" {
		t.Errorf("%.2f used; a wake lacks %q", m.Used(&m.Node), m.Check(&m.Node, duel, Owed))
	}
	m.Overloaded = true
	if m.Check(&m.Node, duel, Owed) != CPU || m.Check(&m.Node, duel, Urgent) != "" {
		t.Error("an overloaded node must take only a match that has to move")
	}
}

func TestGrowthIsForeseen(t *testing.T) {
	m := newMachine(1, 0.001)
	m.growth, m.estimate.Growth = 1000, 1000
	m.admit(10)
	for age := range m.length + 1 {
		if got, left := m.Growth(&m.Node), 10*1000*(m.length-age); got < left {
			t.Fatalf("after %d s: %d bytes are expected, and %d will come", age, got, left)
		}
		m.second()
	}
	for range 20 * (m.length + 1) {
		m.admit(10 - m.Matches)
		m.second()
	}
	m.admit(10)
	if got := m.Growth(&m.Node); got < 550_000 || got > 610_000 {
		t.Errorf("%d bytes are expected of ten matches like those that ended with 60,000", got)
	}
}

func TestLargeMatchesCountByTheirPlayers(t *testing.T) {
	m, royale := newMachine(8, 0), Claim{Class: ClassOf("royale", 100, 30), Seats: 100, Players: 100}
	m.Estimate(royale.Class, Estimate{Cores: 0.003 * SmallMatch})
	for m.Check(&m.Node, royale, Optional) == "" {
		m.Coming = append(m.Coming, royale)
	}
	if cores := 0.3 * float64(len(m.Coming)); cores > 7 || cores < 3 {
		t.Errorf("%d matches, which need %.1f of 8 cores", len(m.Coming), cores)
	}
}

func TestALargeWorldThatSleepsReservesNothing(t *testing.T) {
	m := newMachine(1, 0.001)
	m.admit(100)
	m.running[0].State, m.ages["0"] = 4<<20, 50
	for range 20 {
		m.second()
	}
	if got := m.Growth(&m.Node); got != 0 || m.Matches != 99 {
		t.Errorf("%d bytes for %d matches", got, m.Matches)
	}
}

func TestTypicalSeatsNeverExceedTheLimit(t *testing.T) {
	m := newMachine(0, 0)
	m.MaxPlayers = 5
	m.admit(2)
	m.second()
	m.Promise(Match{ID: "room", Class: duel.Class, Seats: 2, Players: 1, Young: true}, 0, m.now)
	if got := m.CheckPlayers(&m.Node, "room", 2); got != Players {
		t.Errorf("a sixth player of five: %q", got)
	}
}

func TestRelayedConnectionsCountBesidesPromisedSeats(t *testing.T) {
	m := newMachine(0, 0)
	m.MaxPlayers, m.relayed = 10, 5
	m.second()
	m.second()
	if lacks := m.admit(10); lacks != Players || m.Matches != 2 {
		t.Errorf("%q after %d matches", lacks, m.Matches)
	}
}

func TestACheapPhaseOfAllMatchesDoesNotEmptyTheNode(t *testing.T) {
	m := newMachine(1, 0.02)
	m.length = 1000
	m.crowd(300)
	before := m.Matches
	m.cost = func(int) float64 { return 0 }
	m.crowd(10)
	if float64(m.Matches)*0.02 > 1 {
		t.Errorf("from %d to %d matches", before, m.Matches)
	}
}

func TestAHintCorrectsACheapTrial(t *testing.T) {
	old, m := newMachine(1, 0.1), newMachine(1, 0.1)
	old.crowd(20)
	m.Estimate(duel.Class, Estimate{Cores: 0.0001})
	m.Hint(duel.Class, old.Measured(duel.Class))
	if peak, mean := m.crowd(60); peak > 1 || mean < 0.7 {
		t.Errorf("peak %.2f, mean %.2f", peak, mean)
	}
}

func TestEndlessMatchesThatNoLongerFitRunEmpty(t *testing.T) {
	m := newMachine(1, 0.02)
	m.length = 1000
	m.crowd(60)
	if surplus := m.Surplus(&m.Node); len(surplus) > 0 {
		t.Errorf("a node that is just full gives up %v", surplus)
	}
	m.cost = func(int) float64 { return 0.03 }
	for range 60 {
		m.crowd(1)
		for id := range m.Surplus(&m.Node) {
			m.ages[id] = m.length
		}
	}
	if peak, mean := m.crowd(10); peak > ceilingShare || mean < 0.8 {
		t.Errorf("peak %.2f, mean %.2f", peak, mean)
	}
}

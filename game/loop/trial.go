package loop

import (
	"slices"
	"strconv"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
)

// A trial covers trialSeconds of the game's time, so that it gets past a countdown. It ends after trialBudget if it has
// minTrialTicks.
const (
	trialSeconds  = 20
	trialBudget   = 50 * time.Millisecond
	minTrialTicks = 4

	// scriptedTrialBudget is that of a game in TypeScript, whose ticks are slow until V8 has compiled them.
	scriptedTrialBudget = time.Second
)

// Cost is what a match has needed towards the end of a trial.
type Cost struct {
	Cores  float64 // CPU time for stepping it, without its connections
	State  int     // bytes of its saved state
	Growth float64 // of that, in bytes a second
}

// Try steps a scratch match as fast as it can, with up to so many players who send random input. Nothing leaves that
// match: no call, save, result or log line. A tick that fails or ends the round ends the trial; if that is the first,
// the Cost is zero. The errors are those of Start.
func Try(cfg Config, players int) (Cost, error) {
	m, err := newMatch(cfg, noSink{})
	if err != nil {
		return Cost{}, err
	}
	var rec journal.Record
	players = min(players, m.cfg.Seats)
	for n := range players {
		id := "trial" + strconv.Itoa(n+1)
		join := journal.Event{Kind: game.EventJoin, Player: uint32(n + 1), Join: journal.Join{ID: id, Name: id}}
		rec.Events = append(rec.Events, join)
	}
	budget := trialBudget
	if m.core.Scripted() {
		budget = scriptedTrialBudget
	}
	var times []time.Duration
	var sizes []int
	for began := time.Now(); len(times) < trialSeconds*m.cfg.Hz; rec = (journal.Record{}) {
		rec.Tick = m.core.tick + 1
		if len(times) > 0 {
			rec.Inputs = trialInputs(players, rec.Tick)
		}
		start := time.Now()
		if len(times) >= minTrialTicks && start.Sub(began) > budget || m.try(&rec) != nil || m.core.RoundEnded() {
			break
		}
		times, sizes = append(times, max(0, time.Since(start)-m.takeWaiting())), append(sizes, m.core.State().Len())
	}
	if len(times) == 0 {
		return Cost{}, nil
	}
	hz, last, middle := float64(m.cfg.Hz), len(sizes)-1, len(sizes)/2
	times = times[max(0, len(times)-3):]
	slices.Sort(times)
	return Cost{
		Cores: times[len(times)/2].Seconds() * hz, State: sizes[last],
		Growth: float64(sizes[last]-sizes[middle]) * hz / float64(max(1, last-middle)),
	}, nil
}

// trialInputs returns a sample for each player. It changes every few ticks, so that buttons are held and released.
func trialInputs(players int, tick uint32) []journal.Inputs {
	rng := game.NewRand(uint64(tick / 8))
	all := make([]journal.Inputs, players)
	for n := range all {
		in := game.Input{Seq: tick, Seen: tick - 1, Buttons: uint16(rng.Uint64())}
		for i := range in.Axes {
			in.Axes[i] = int16(rng.Uint64())
		}
		all[n] = journal.Inputs{Player: uint32(n + 1), Samples: []game.Input{in}, Ack: tick}
	}
	return all
}

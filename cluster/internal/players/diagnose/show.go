package diagnose

import (
	"time"

	"github.com/overtime-server/overtime/game/loop"
)

// MatchDiagnostics is a loop.Diagnostics as the admin API shows it.
type MatchDiagnostics struct {
	Match   string     `json:"match_id"`
	Game    string     `json:"game"`
	From    time.Time  `json:"from" doc:"the start of the match, or 7 days ago"`
	To      time.Time  `json:"to" doc:"its end, or the last measurement"`
	Ended   bool       `json:"ended"`
	Verdict LagVerdict `json:"verdict"`

	Replicated bool `json:"replicated" doc:"false if the match has an old format: they then restart on each node"`

	SlowTicks int64      `json:"slow_ticks" doc:"in which the game's logic took longer than a tick"`
	LateTicks int64      `json:"late_ticks" doc:"that the node did not run in time"`
	Incidents []Incident `json:"incidents" doc:"of the match: the 32 most important of each kind, oldest first"`

	Players []DiagnosedPlayer `json:"players" doc:"who have had a seat, in the order of joining"`
	Dropped int64             `json:"players_dropped" doc:"who have left, and have made room for later ones"`
}

// LagVerdict is the likeliest cause of lag.
type LagVerdict struct {
	Cause  string    `json:"cause" enum:"network,node,game,none" doc:"the player's network, the node or the game's logic"`
	Text   string    `json:"text" doc:"what has happened"`
	Match  string    `json:"match_id"`
	Player string    `json:"player_id,omitempty" doc:"whose network it was"`
	From   time.Time `json:"from,omitzero"`
	To     time.Time `json:"to,omitzero"`
}

// Incident is a loop.Incident.
type Incident struct {
	Kind  string    `json:"kind" enum:"slow_tick,late_tick,held_output,node_change,outage,stall,reconnect,disconnect"`
	Cause string    `json:"cause" enum:"network,node,game"`
	Text  string    `json:"text"`
	From  time.Time `json:"from"`
	To    time.Time `json:"to"`
	Worst int64     `json:"worst_ms" doc:"the longest delay"`
	Count int64     `json:"count" doc:"delays in quick succession"`
	Node  string    `json:"node,omitempty" doc:"on which the match ran after a node_change"`
}

// DiagnosedPlayer is a loop.DiagnosedPlayer.
type DiagnosedPlayer struct {
	ID     string    `json:"player_id"`
	Name   string    `json:"name"`
	Bot    bool      `json:"bot"`
	Joined time.Time `json:"joined"`
	Left   time.Time `json:"left,omitzero" doc:"left out if they have a seat, or had one at the end"`

	Stalls     int64 `json:"stalls"`
	Reconnects int64 `json:"reconnects"`
	Corrected  int64 `json:"corrected_claims" doc:"inputs whose claim about the player's lag was corrected"`
	Refused    int64 `json:"refused_inputs" doc:"inputs and commands that came too late or broke a limit"`

	Intervals []ConnectionInterval `json:"intervals" doc:"in each the connection was about the same; oldest first"`
	Incidents []Incident           `json:"incidents" doc:"the most important ones, oldest first"`
}

// ConnectionInterval has a player's measurements of some time.
type ConnectionInterval struct {
	From      time.Time `json:"from"`
	To        time.Time `json:"to"`
	Ping      int64     `json:"ping_ms" doc:"mean round trip; 0 if none was measured"`
	MaxPing   int64     `json:"max_ping_ms"`
	Corrected int64     `json:"corrected_claims,omitempty"`
	Refused   int64     `json:"refused_inputs,omitempty"`
}

// Show converts the log of a match, and explains the lag of a period.
func Show(match string, l *loop.Diagnostics, period Period) MatchDiagnostics {
	v := l.Explain(period.From, period.To)
	out := MatchDiagnostics{
		Match: match, Game: l.Game, From: timeOf(l.From), To: timeOf(l.To), Ended: l.Ended, Replicated: !l.Local,
		Verdict:   LagVerdict{string(v.Cause), v.Text, match, v.Player, timeOf(v.From), timeOf(v.To)},
		SlowTicks: l.SlowTicks, LateTicks: l.LateTicks, Incidents: showIncidents(l.Incidents),
		Players: []DiagnosedPlayer{}, Dropped: l.Dropped,
	}
	for _, p := range l.Players {
		shown := DiagnosedPlayer{
			ID: p.ID, Name: p.Name, Bot: p.Bot, Joined: timeOf(p.Joined), Left: timeOf(p.Left), Stalls: p.Stalls,
			Reconnects: p.Reconnects, Intervals: []ConnectionInterval{}, Incidents: showIncidents(p.Incidents),
		}
		for _, x := range p.Intervals {
			shown.Corrected, shown.Refused = shown.Corrected+x.Corrected, shown.Refused+x.Refused
			shown.Intervals = append(shown.Intervals,
				ConnectionInterval{timeOf(x.From), timeOf(x.To), x.Ping, x.MaxPing, x.Corrected, x.Refused})
		}
		out.Players = append(out.Players, shown)
	}
	return out
}

func showIncidents(list []loop.Incident) []Incident {
	out := []Incident{}
	for _, x := range list {
		out = append(out, Incident{
			x.Kind.String(), string(x.Kind.Cause()), x.String(), timeOf(x.From), timeOf(x.To), x.Worst, x.Count, x.Node,
		})
	}
	return out
}

func timeOf(ms int64) time.Time {
	if ms == 0 {
		return time.Time{}
	}
	return time.UnixMilli(ms).UTC()
}

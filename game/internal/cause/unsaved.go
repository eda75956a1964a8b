package cause

import "slices"

// Saves are encoded once, at the end of a tick. If one cannot be written, the tick runs again, and that save is checked
// after each handler. The next run declines the event that is found. If Step or a join is to blame, the player is
// removed before it instead, with their last good save.

// A SaveFault is a save that cannot be written.
type SaveFault struct {
	Event  ID     // whose handler has made it so; zero if that is Step, or unknown
	Player uint32 // whose save it is
	Reason Reason
	Text   string // for the operator
	Grant  bool   // Event delivers a grant, which is offered again
}

func (f SaveFault) Error() string { return f.Text }

// Notice reports the fault.
func (f SaveFault) Notice() Notice {
	kind, what := Unsaved, "step"
	if f.Reason == SaveYielded {
		kind = Dropped
	}
	if f.Event.Kind != 0 {
		what = f.Event.Kind.String()
	}
	return Notice{Kind: kind, What: what, Why: f.Text, Player: f.Player, Reason: f.Reason}
}

// A Remedy is what the next run of a tick does about the Faults of the last one.
type Remedy struct {
	Decline []SaveFault // their events
	Remove  []SaveFault // their players
}

// Remedy follows a run with Faults, and adds their players to Watched. Without many it blames only one event, so that
// none is judged on the state that another has left. Grants lose nothing by that.
func (t *Tracker) Remedy(many bool) (r Remedy) {
	first := t.Faults[0]
	located := first.Event.Kind != 0 || slices.Contains(t.Watched, first.Player)
	seen := map[ID]bool{}
	for _, f := range t.Faults {
		watched := slices.Contains(t.Watched, f.Player)
		if !watched {
			t.Watched = append(t.Watched, f.Player)
		}
		switch {
		case !located:
		case f.Event.Kind == 0:
			if watched && first.Event.Kind == 0 {
				r.Remove = append(r.Remove, f)
			}
		case seen[f.Event] || !many && !f.Grant && f != first:
		case f.Event.Kind == Join:
			f.Player = f.Event.Player
			r.Remove = append(r.Remove, f)
		default:
			r.Decline = append(r.Decline, f)
		}
		seen[f.Event] = true
	}
	return r
}

// An AwaitedSave is a yielded save for which events wait.
type AwaitedSave struct {
	Player uint32 // whose it is
	Since  uint32 // the tick in which the oldest of those events was due
}

// AddAwaited adds an event to a list that has one entry for each save.
func AddAwaited(list []AwaitedSave, x AwaitedSave) []AwaitedSave {
	i := slices.IndexFunc(list, func(other AwaitedSave) bool { return other.Player == x.Player })
	if i < 0 {
		return append(list, x)
	}
	list[i].Since = min(list[i].Since, x.Since)
	return list
}

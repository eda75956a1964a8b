package game

// A Migration describes the change of version that a match is going through.
type Migration struct {
	From uint32 // the Def.Version that saved the state; 0 under "overtime dev", which ignores versions
	To   uint32 // the Def.Version that has loaded it; lower than From in a rollback
	Hz   int    // the tick rate at which the state was saved; Setup.Hz is the rate from now on
}

// Migrator is implemented by a [Match] that needs a tick to take over the state of another version. Package structs
// implements it.
type Migrator interface {
	// Migrate is called after Load, before anything else can change or save the state. It runs between two ticks: t.N
	// is the last one that has run, and t has no events or input. It must not end the round or kick a player. If it
	// does, or if it panics, the match counts as one that this version cannot load, and its stored state is unchanged.
	Migrate(t *Tick, m Migration)
}

// OldestRollback returns the oldest version that may take back the matches of this one, or 0 if no earlier version
// may. The server stores it with each match, because the earlier program cannot know.
func (d Def) OldestRollback() (oldest uint32) {
	for _, v := range d.Loads {
		if d.Reversible && v >= d.MinRollback && v < d.Version && (oldest == 0 || v < oldest) {
			oldest = v
		}
	}
	return oldest
}

// ConvertTicks returns how many ticks at the rate toHz last as long as n at fromHz, rounded up.
func ConvertTicks(n uint32, fromHz, toHz int) uint32 {
	return uint32(min((uint64(n)*uint64(toHz)+uint64(fromHz)-1)/uint64(fromHz), 1<<32-1))
}

//go:build !wasip1

package structs

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"github.com/overtime-server/overtime/game"
)

// declareMigration adds a migration to those of the game, in the order of their versions.
func (p *program) declareMigration(m *migration, path string) error {
	if m.version < 2 || m.version > p.rules.Def.Version {
		return worded(path, "its version must be from 2 to Def.Version; raise Def.Version for a new migration",
			"its version must be from 2 to def.version; raise def.version for a new migration")
	}
	p.migrations = append(p.migrations, m)
	slices.SortFunc(p.migrations, func(a, b *migration) int { return cmp.Compare(a.version, b.version) })
	return nil
}

// lastMigration returns the highest version that has a migration, or 0.
func (s *server) lastMigration() uint32 {
	if len(s.migrations) == 0 {
		return 0
	}
	return s.migrations[len(s.migrations)-1].version
}

// Migrate implements game.Migrator.
func (m *match) Migrate(t *game.Tick, change game.Migration) {
	m.tick.Tick = t
	earlier := m.foreign
	had := max(m.release.Highest, change.From)
	behind := change.To < had
	m.exchangeFields(behind) // which loads the state again
	m.followHost(t)
	if change.From == had && change.To > had { // the second version in a row without their handler; see retired
		m.setWaiting(slices.DeleteFunc(m.release.Timers, m.lacksHandler))
	}
	m.exchangeTimers(change.Hz, behind)
	m.release.Highest, m.foreign = max(had, m.lastMigration()), nil
	if !behind {
		m.release = release{Highest: m.lastMigration()}
		m.markTimers(had)
	}
	m.keepAwaiting()
	m.runLoaded()
	m.reloadLiveSaves(earlier, change.From < change.To)
	for _, x := range m.migrations {
		if x.version > had {
			x.run(m.state, &m.tick, change)
			m.loaded = true // as on any node that loads the result
		}
	}
	m.layout.root.round(m.state, &m.writer.maps)
	m.writeLiveSaves()
	m.dropUnsaved()
}

// exchangeFields gives this version's fields the values that were set aside for them. If a later version may return,
// it sets aside the fields that this one lacks.
func (m *match) exchangeFields(setAside bool) {
	kept := m.release.Fields
	if m.foreign == nil || !setAside && len(kept) == 0 {
		return
	}
	if m.release.NewRound {
		kept = slices.DeleteFunc(kept, func(f laterField) bool { return !setAside && !m.outlastsRound(f.Path) })
	}
	x := newExchange(kept, m.release.IDs, setAside)
	_ = m.full.loadWith(m.foreign, m.state, x) // it has been loaded before
	m.release.Fields, m.release.IDs = x.fields(), x.identities()
	for _, path := range x.misfits {
		m.tick.Log("value of a later version dropped: it does not fit the field", "field", path[1:])
	}
}

// outlastsRound reports whether a laterField is part of a field that is tagged round:"keep".
func (m *match) outlastsRound(path string) bool {
	top, _, _ := strings.Cut(path[1:], ".")
	return slices.ContainsFunc(m.kept, func(f field) bool { return f.savedName() == top })
}

// exchangeTimers does the same for timers, and converts all of them from an earlier tick rate.
func (m *match) exchangeTimers(oldHz int, setAside bool) {
	running := m.deferred.Timers
	if len(m.release.Timers) == 0 && !setAside && oldHz == m.tick.Hz {
		return
	}
	all := slices.Concat(running, m.release.Timers)
	slices.SortFunc(all, compareTimers)
	m.deferred.Timers, m.release.Timers, m.release.Until = nil, nil, 0
	for _, x := range all {
		if now := m.tick.N; x.Due > now && x.date() == 0 {
			x.Due = now + min(game.ConvertTicks(x.Due-now, oldHz, m.tick.Hz), math.MaxUint32-now)
		}
		if setAside && !m.handles(x) {
			m.release.Timers = append(m.release.Timers, x)
			if x.date() == 0 {
				m.release.Until = x.Due
			}
		} else {
			m.deferred.Timers = append(m.deferred.Timers, x)
		}
	}
}

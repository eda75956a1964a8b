package script

import (
	"slices"
	"testing"

	"github.com/overtime-server/overtime/game/script/internal/logic"
)

// The pool knows who has stalled an engine only by their party, since each request for a room is a new tenant.
func TestRequestsForRoomsAreOneParty(t *testing.T) {
	t.Parallel()
	p := start(t, `const Wish = o.struct('Wish', { size: o.int32 });
		export default o.rules(o.struct('M', { n: o.int32.show('all') }), { def: { name: 'rooms', version: 1 },
			step(m) { m.n++; }, room: o.room(Wish, () => ({})) });`)
	var parties [][]string
	def := logic.Game(p.declared, func() logic.Tenant {
		return func(party logic.Party) logic.Session {
			parties = append(parties, party.PlayerIDs())
			return p.engines.NewTenant().Open(party)
		}
	})
	parties = nil
	for _, request := range []string{`{"size":1}`, `{"size":2}`} {
		_, err := def.Room([]byte(request))
		check(t, err)
	}
	if len(parties) != 2 || len(parties[0]) == 0 || !slices.Equal(parties[0], parties[1]) {
		t.Errorf("parties: %q", parties)
	}
}

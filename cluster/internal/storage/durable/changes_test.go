package durable

import (
	"strings"
	"testing"

	"github.com/overtime-server/overtime/cluster/internal/matches/matchfile"
	"github.com/overtime-server/overtime/cluster/internal/storage/durable/rows"
)

// TestChanges covers the checkpoints of a large state.
func TestChanges(t *testing.T) {
	for name, test := range map[string]func(*rig){
		"bounded": changesAreBounded, "row goes back": changesFollowTheRow,
	} {
		t.Run(name, func(t *testing.T) { withStore(t, true, test) })
	}
}

func (r *rig) addLargeWorld() string {
	town := r.addWorld("town")
	r.send(town, "grow")
	r.checkpoint(town)
	return town
}

// checkpoint counts an event, and waits until that is stored.
func (r *rig) checkpoint(id string) {
	r.t.Helper()
	r.send(id, "one")
	m := r.node.Host.Get(id)
	now, _ := m.Clock()
	r.check(m.SyncThrough(r.t.Context(), now))
}

// wantStored checks the count in the stored state, the number of its changes, and whether it is a whole file.
func (r *rig) wantStored(id, count string, changes int, whole bool) {
	r.t.Helper()
	x, err := r.ReadWorld(r.t.Context(), id)
	if err != nil || !strings.HasPrefix(string(x.Saved), `{"Count":`+count+`,`) {
		r.t.Fatalf("stored %.30s, want the count %s: %v, %v", x.Saved, count, x.Problem, err)
	}
	gotWhole := r.count(`SELECT hex(substr(state, 8, 1)) = '01' AND NOT is_base FROM overtime_matches`) == 1
	if got := r.count(`SELECT COUNT(*) FROM overtime_changes`); changes >= 0 && got != changes || gotWhole != whole {
		r.t.Fatalf("%d changes, whole %v; want %d, %v", got, gotWhole, changes, whole)
	}
}

func changesAreBounded(r *rig) {
	town := r.addLargeWorld()
	r.checkpoint(town)
	r.checkpoint(town)
	r.wantStored(town, "4", 2, false)
	var checked []byte // as by check-matches
	r.check(rows.Each(r.t.Context(), r.db, r.node.Host, func(_ string, f *matchfile.File) { checked = f.State }))
	if !strings.Contains(string(checked), `{"Count":4,`) {
		r.t.Fatal("the check does not see the changes")
	}
	for range 150 {
		r.checkpoint(town)
		if r.count(`SELECT COALESCE(SUM(length(data)), 0) > (SELECT length(state) FROM overtime_matches)
			FROM overtime_changes`) == 1 {
			r.t.Fatal("the changes have outgrown the state")
		}
	}
	r.wantStored(town, "154", -1, false)
	r.sleep()
	r.wantStored(town, "154", 0, true)
	r.wantCount(town, 154)
	r.checkpoint(town)
	r.stop()
	r.wantStored(town, "155", 0, true)
	r.start(tallyGame(1))
}

func changesFollowTheRow(r *rig) {
	town := r.addLargeWorld()
	r.count(`CREATE TABLE earlier AS SELECT tick FROM overtime_matches`)
	r.checkpoint(town)
	r.count(`DELETE FROM overtime_changes`)
	r.count(`UPDATE overtime_matches SET tick = (SELECT tick FROM earlier)`)
	r.checkpoint(town)
	r.wantStored(town, "4", 0, false)
}

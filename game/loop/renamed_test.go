package loop

import (
	"bytes"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/structs"
)

func TestAMarkDoesNotLockAFullSaveOut(t *testing.T) {
	inVault(t, "full", func(t *testing.T, v *vaultRig) {
		a := who("c")
		a.Who.Save = journal.MarkEarlier(`{"Junk":"` + strings.Repeat("x", game.MaxSave-11) + `"}`)
		ok(t, v.Attach(&link{name: "c"}, a))
	})
}

// A copy that has just been loaded encodes every save, in a tick in which the owner does not.
func TestACopyAgreesOnASaveWithARenamedField(t *testing.T) {
	type purse struct {
		Jewels int32 `save:"Gems"`
	}
	type bank struct {
		Open  bool `show:"all"`
		Purse purse
	}
	def := structs.Rules[bank]{
		Def:      game.Def{Name: "bank", Version: 1, Exact: true, Saves: true},
		Handlers: []structs.Handler[bank]{structs.PlayerSave(func(b *bank, _ uint32) *purse { return &b.Purse })},
	}.Game()
	head := journal.Header{Match: "m", Game: "bank", Version: 1, Hz: 10, Every: 1, Seats: 2, SeatHold: 10,
		Format: journal.Latest(), Store: true}
	owner, err := NewCore(def, head)
	ok(t, err)
	ok(t, owner.Apply(&journal.Record{Tick: 1, Events: []journal.Event{
		{Kind: game.EventJoin, Player: 1, Join: journal.Join{ID: "ada", Lease: 1}},
	}}))
	standby, err := NewCore(def, head)
	ok(t, err)
	ok(t, standby.Load(owner.Save()))
	rec := journal.Record{Tick: 2}
	ok(t, owner.Apply(&rec))
	rec.Hash = owner.Hash()
	ok(t, standby.Apply(&rec))
	if !bytes.Equal(owner.Save(), standby.Save()) {
		t.Error("the states differ")
	}
}

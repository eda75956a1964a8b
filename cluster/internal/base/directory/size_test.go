package directory

import (
	"fmt"
	"slices"
	"testing"
)

func TestAFullDirectoryTakesItsOwnRecords(t *testing.T) {
	all := nodes(2)
	a, b := all[0], all[1]
	a.capacity = 2
	for i := range 3 {
		a.Apply(at(0), []Record{b.Put(at(0), Record{Match: fmt.Sprint("m", i), Epoch: 1})})
	}
	a.Put(at(0), Record{Match: "own", Epoch: 1})
	if _, ok := a.Get("own"); !ok || a.Stats().Live != 3 || a.Stats().Full != 1 {
		t.Errorf("own record stored: %v; %+v", ok, a.Stats())
	}
}

func TestARepairSendsLittleMoreThanWhatDiffers(t *testing.T) {
	all := nodes(2)
	a, b := all[0], all[1]
	const count, changes = 5000, 30
	for i := range count {
		a.Put(at(0), Record{Match: fmt.Sprint("m", i), Epoch: 1})
	}
	if got, _ := b.Apply(at(0), a.Unmatched("a", b.Sums("a"))); len(got) != count {
		t.Fatalf("an empty directory gets %d records", len(got))
	}
	for i := range changes / 3 {
		a.Put(at(1), Record{Match: fmt.Sprint("new", i), Epoch: 1})
		a.Put(at(1), Record{Match: fmt.Sprint("m", i), Epoch: 2, Standby: "b"})
		a.Put(at(1), Record{Match: fmt.Sprint("m", 100+i), Epoch: 1, State: Ended})
	}
	sent := a.Unmatched("a", b.Sums("a"))
	if b.Apply(at(1), sent); !slices.Equal(a.All(), b.All()) || len(sent) > 3*bucketSize*changes {
		t.Errorf("%d records sent for %d changes; equal: %v", len(sent), changes, slices.Equal(a.All(), b.All()))
	}
	mustBeSound(t, b)
}

package store

import (
	"cmp"
	"errors"
	"slices"
	"testing"

	"github.com/overtime-server/overtime/cluster/internal/base/epoch"
	"github.com/overtime-server/overtime/cluster/internal/storage/store/storetest"
)

// rewinder is a saver whose database can go back. Its save is "old", and free.
type rewinder struct {
	*saver
	address string
}

func rewinding(t *testing.T, test func(x rewinder)) {
	storetest.Both(t, func(t *testing.T, address string) {
		x := rewinder{&saver{T: t, s: open(t, address)}, address}
		x.write(x.enter("first"), "old", true, SaveWritten)
		test(x)
	})
}

func (x rewinder) mark() (rewind func()) { return storetest.Mark(x, x.address) }

var north, south = newWorld("north").ID, newWorld("south").ID

// enter seats the player in a world or an ordinary match.
func (x rewinder) enter(match string) Lease {
	if match != north && match != south {
		return Lease{match, x.seat(x.offer(match))}
	}
	_, lease, err := x.s.Hold(x.Context(), entrant("p", "P", "g", match))
	check(x, err)
	return Lease{match, lease}
}

func (x rewinder) write(l Lease, data string, leave bool, want Outcome) Receipt {
	x.Helper()
	x.version++
	held := l.Match == north || l.Match == south
	r, err := x.s.Save(x.Context(), &Save{Player: "p", Game: "g", Lease: l.Lease, Match: l.Match, Version: x.version,
		Data: []byte(data), Held: held, Release: held && leave}, false)
	stored, failed := x.s.Saved(x.Context(), "p", "g")
	written := string(stored.Data) == data
	if err = errors.Join(err, failed); err != nil || r.Outcome != want || written != (want == SaveWritten) {
		x.Fatalf("saving %q: %+v, %v; stored %q; want outcome %d", data, r, err, stored.Data, want)
	}
	return r
}

// pairs runs a test for each two kinds of matches.
func pairs(t *testing.T, test func(x rewinder, earlier, later string)) {
	for _, earlier := range []string{"a", north} {
		for _, later := range []string{"b", south} {
			t.Run(earlier[:1]+later[:1], func(t *testing.T) {
				rewinding(t, func(x rewinder) { test(x, earlier, later) })
			})
		}
	}
}

func TestALostLeaseIsTakenAgain(t *testing.T) {
	pairs(t, func(x rewinder, earlier, later string) {
		first := x.enter(earlier)
		rewind := x.mark()
		x.write(first, "lost", true, SaveWritten)
		second := x.enter(later)
		rewind()
		if r := x.write(second, "new", false, SaveWritten); !r.Retaken {
			x.Errorf("receipt %+v", r)
		}
		if r := x.write(second, "newer", true, SaveWritten); r.Retaken {
			x.Errorf("receipt %+v", r)
		}
		x.write(first, "stale", true, map[string]Outcome{"a": SaveTaken, north: SaveRepeated}[earlier])
	})
}

func TestALostLeaseYieldsToALaterOne(t *testing.T) {
	pairs(t, func(x rewinder, earlier, later string) {
		rewind := x.mark()
		lost := x.enter(earlier)
		rewind()
		second := x.enter(later)
		x.write(lost, "stale", true, SaveTaken)
		if ended, err := x.s.HasEnded(x.Context(), "p", "g", lost); err != nil || ended != (earlier == north) {
			x.Errorf("the seat has ended: %v, %v", ended, err)
		}
		x.write(second, "new", true, SaveWritten)
		x.write(lost, "stale", true, SaveTaken)
	})
}

func TestTheLaterOfTwoLostLeasesWins(t *testing.T) {
	pairs(t, func(x rewinder, earlier, later string) {
		rewind := x.mark()
		first := x.enter(earlier)
		x.write(first, "lost", true, SaveWritten)
		second := x.enter(later)
		rewind()
		x.write(first, "earlier", false, SaveWritten)
		for _, want := range []bool{true, false} {
			if retaken, err := x.s.Retake(x.Context(), "p", "g", second); err != nil || retaken != want {
				x.Errorf("retaken: %v, %v; want %v", retaken, err, want)
			}
		}
		x.write(second, "later", true, SaveWritten)
	})
}

func TestALeaseThatHasEndedIsNotTakenAgain(t *testing.T) {
	rewinding(t, func(x rewinder) {
		held := x.enter(north)
		x.write(held, "1", true, SaveWritten)
		x.write(held, "repeat", true, SaveRepeated)
		x.replace(x.claim(short), "1", "2", true)
		x.write(held, "repeat", false, SaveRepeated)

		unused := Lease{"full", x.offer("full")}
		seat := x.enter("a")
		x.write(unused, "stale", false, SaveTaken)
		renamed := &Save{Player: "p", Game: "renamed", Lease: seat.Lease, Match: "a", Version: 1}
		r, err := x.s.Save(x.Context(), renamed, false)
		if err != nil || r.Leased {
			x.Errorf("under another name: %+v, %v", r, err)
		}

		held = x.enter(north)
		check(x, x.s.Delete(x.Context(), "p"))
		x.write(held, "deleted", false, SaveDeleted)
		if p := profile(x.T, x.s, "p"); !p.Seen.IsZero() {
			x.Errorf("after the deletion: %+v", p)
		}
		rewind := x.mark()
		held = x.enter(north) // as a new player
		rewind()
		x.write(held, "new", false, SaveWritten)
	})
}

func TestALostMoveIsRepeated(t *testing.T) {
	rewinding(t, func(x rewinder) {
		rewind := x.mark()
		_, err := x.s.Move(x.Context(), "p", "account", "P")
		check(x, err)
		rewind()
		accounts := map[string]string{"p": "account", "unknown": "account"}
		for _, want := range []bool{true, false} {
			if got, err := x.s.RepeatMoves(x.Context(), accounts); err != nil || got != want {
				x.Errorf("repeated: %v, %v; want %v", got, err, want)
			}
		}
		if save := profile(x.T, x.s, "account").Saves["g"]; string(save) != "old" {
			x.Errorf("the account has %q", save)
		}
	})
}

func TestALostMoveIsRepeatedBeforeALeaseIsTaken(t *testing.T) {
	rewinding(t, func(x rewinder) {
		ctx, rewind := x.Context(), x.mark()
		_, err := x.s.Move(ctx, "p", "account", "P")
		check(x, err)
		_, lease, err := x.s.Hold(ctx, entrant("account", "P", "other", north))
		check(x, err)
		rewind()
		r, err := x.s.Save(ctx, &Save{Player: "account", Game: "other", Lease: lease, Match: north, Version: 1,
			Data: []byte("new"), Held: true, Accounts: map[string]string{"p": "account"}}, false)
		saves := profile(x.T, x.s, "account").Saves
		if err != nil || !r.Moved || !r.Retaken || string(saves["g"]) != "old" || string(saves["other"]) != "new" {
			x.Errorf("%+v, %v; the account has %q", r, err, saves)
		}
	})
}

func TestALeaseOlderThanATombstoneIsNotTakenAgain(t *testing.T) {
	rewinding(t, func(x rewinder) {
		check(x, x.s.Delete(x.Context(), "p"))
		check(x, x.s.autocommit(x.Context(), func(c *conn) { c.exec(`DELETE FROM overtime_deleted`) })) // as Prune does
		lease := (now() - deletedLife.Milliseconds() - 1000) / leaseUnit << leaseShift
		for _, match := range []string{"a", north} {
			x.write(Lease{match, lease}, "deleted", false, SaveTaken)
		}
		if p := profile(x.T, x.s, "p"); !p.Seen.IsZero() {
			x.Errorf("the player is back: %+v", p)
		}
	})
}

func TestUnwrittenSaves(t *testing.T) {
	pairs(t, func(x rewinder, earlier, later string) {
		var written []*Save
		write := func(l Lease, data string, leave bool) {
			x.write(l, data, leave, SaveWritten)
			written = append(written, &Save{Player: "p", Game: "g", Lease: l.Lease, Version: x.version})
		}
		want := func(saves []*Save) {
			x.Helper()
			if lost, err := x.s.Unwritten(x.Context(), written); err != nil || !slices.Equal(lost, saves) {
				x.Errorf("%d saves are lost, %v; want %d", len(lost), err, len(saves))
			}
		}
		first := x.enter(earlier)
		write(first, "kept", false)
		rewind := x.mark()
		write(first, "lost", true)
		write(x.enter(later), "lost with its lease", false)
		want(nil)
		rewind()
		want(written[1:])
	})
}

func TestOnlyAnUnknownWorldHasANamesake(t *testing.T) {
	rewinding(t, func(x rewinder) {
		ctx, earlier, later := x.Context(), newWorld("east"), newWorld("east")
		later.ID += "2"
		want := func(of *Checkpoint, id string) {
			x.Helper()
			if found, err := x.s.Namesake(ctx, &of.Match); err != nil || cmp.Or(found, &Match{}).ID != id {
				x.Errorf("the namesake of %s is %+v, %v; want %q", of.ID, found, err, id)
			}
		}
		_, err := x.s.AddMatch(ctx, earlier)
		check(x, err)
		want(later, earlier.ID)
		_, err = x.s.EndMatch(ctx, earlier.ID, readMatch(x.T, x.s, earlier.ID).FencingToken)
		check(x, err)
		_, err = x.s.AddMatch(ctx, later)
		check(x, err)
		want(earlier, "") // a stale copy must not end the world that has replaced it
	})
}

func TestBansAfterARewindHaveANewVersion(t *testing.T) {
	rewinding(t, func(x rewinder) {
		rewind := x.mark()
		check(x, x.s.SetBan(x.Context(), []string{"lost"}, &Ban{}))
		_, known, err := x.s.Bans(x.Context(), 0)
		check(x, err)
		rewind()
		check(x, x.s.SetBan(x.Context(), []string{"new"}, &Ban{Reason: "new"}))
		if bans, _, err := x.s.Bans(x.Context(), known); err != nil || bans["new"].Reason == "" {
			x.Errorf("bans %v, %v", bans, err)
		}
	})
}

func TestAnIgnoredSaveFails(t *testing.T) {
	x := &saver{T: t, s: open(t, storetest.SQLite(t))}
	lease := x.seat(x.offer("a"))
	check(t, x.s.autocommit(t.Context(), func(c *conn) {
		c.exec(`CREATE TRIGGER lose BEFORE UPDATE OF data ON overtime_saves BEGIN SELECT RAISE(IGNORE); END`)
	}))
	_, err := x.s.Save(t.Context(), &Save{Player: "p", Game: "g", Lease: lease, Version: 1}, false)
	if !errors.Is(err, errIgnored) {
		t.Errorf("the write returns %v", err)
	}
}

func TestALostClaimIsTakenAgain(t *testing.T) {
	rewinding(t, func(x rewinder) {
		ctx, world := x.Context(), newWorld("east")
		_, err := x.s.AddMatch(ctx, world)
		check(x, err)
		wake := func() *Checkpoint {
			row := readMatch(x.T, x.s, world.ID)
			running := &Checkpoint{Match: *row}
			running.Asleep, running.Term = false, epoch.AfterWaking(row.Term)
			running.FencingToken, err = x.s.ClaimMatch(ctx, row, running.Term)
			check(x, err)
			return running
		}
		write := func(c *Checkpoint, want bool) {
			x.Helper()
			_, err := x.s.RetakeMatch(ctx, c)
			written, failed := x.s.WriteMatch(ctx, c)
			if err = errors.Join(err, failed); err != nil || written != want {
				x.Errorf("written: %v, %v", written, err)
			}
		}
		rewind := x.mark()
		first := wake()
		rewind()
		write(first, true)

		rewind()
		second := wake() // as if no node had known of the first
		first.Term += 3  // by failovers
		write(first, false)
		_, err = x.s.EndMatch(ctx, world.ID, second.FencingToken)
		check(x, err)
		second.Term = epoch.AfterReviving(second.Term)
		write(second, false)
	})
}

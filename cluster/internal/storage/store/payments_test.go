package store

import (
	"errors"
	"testing"
	"time"
)

// forfeits decides on a payment in version 2 of match "a".
func (x *saver) forfeits(lease int64) bool {
	forfeited, err := x.s.Forfeit(x.Context(), payment(lease), Payment{Tick: 2})
	check(x, err)
	return forfeited
}

func payment(lease int64) *Save {
	return &Save{Player: "p", Game: "g", Match: "a", Lease: lease, Version: 2, Data: []byte("paid"),
		Payment: Payment{Tick: 2}}
}

// withPayer runs a test after match "a" has written version 1.
func withPayer(t *testing.T, name string, test func(x *saver, lease int64)) {
	t.Run(name, func(t *testing.T) {
		both(t, func(t *testing.T, s *Store) {
			x := &saver{T: t, s: s}
			lease := x.seat(x.offer("a"))
			x.save(lease, "unpaid", false, true)
			test(x, lease)
		})
	})
}

func TestPaymentIsKnownAfterItsLeaseHasEnded(t *testing.T) {
	world := func(x *saver) {
		_, _, err := x.s.Hold(x.Context(), entrant("p", "P", "g", newWorld("w").ID))
		check(x, err)
	}
	for name, moveOn := range map[string]func(*saver){
		"a world":             world,
		"a match and a world": func(x *saver) { x.seat(x.offer("b")); world(x) },
		"two matches": func(x *saver) {
			x.save(x.seat(x.offer("b")), "changed", false, true)
			x.seat(x.offer("c"))
		},
		"a route and a match": func(x *saver) {
			claim, err := x.s.Claim(x.Context(), "p", "g", -time.Hour)
			check(x, err)
			_, err = x.s.Replace(x.Context(), &claim, profile(x.T, x.s, "p").Saves["g"], Stored{Data: []byte("new")})
			check(x, err)
			x.seat(x.offer("b"))
		},
	} {
		for _, paid := range []bool{true, false} {
			withPayer(t, name, func(x *saver, lease int64) {
				if paid {
					x.pay(lease)
				}
				moveOn(x)
				check(x, x.s.update(x.Context(), func(c *conn) {
					c.exec(`UPDATE overtime_last_writes SET applied = applied - $1`,
						(appliedLife - time.Hour).Milliseconds())
				}))
				check(x, x.s.Prune(x.Context()))
				if x.forfeits(lease) == paid {
					x.Errorf("paid and forfeited are both %v", paid)
				}
			})
		}
	}
}

func TestDiscardedPaymentIsNotPaid(t *testing.T) {
	withPayer(t, "the save has changed", func(x *saver, a int64) {
		b := x.seat(x.offer("b"))
		x.save(a, "paid", false, false)
		x.save(b, "changed", false, true)
		check(x, x.s.WriteDeferred(x.Context(), "p", "g"))
		if !x.forfeits(a) {
			x.Error("the payment counts")
		}
	})
	withPayer(t, "the lease returns", func(x *saver, a int64) {
		b := x.seat(x.offer("b"))
		x.seat(x.offer("c"))
		x.save(a, "paid", false, false)
		x.save(b, "displaces it", false, false)
		r, err := x.s.Save(x.Context(), payment(a), true)
		if stored := string(profile(x.T, x.s, "p").Saves["g"]); !r.Leased || stored != "paid" {
			x.Errorf("%+v, %v; stored %q", r, err, stored)
		}
	})
}

// pay writes the payment in version 2.
func (x *saver) pay(lease int64) {
	x.version = 2
	if r, err := x.s.Save(x.Context(), payment(lease), false); err != nil || r.Outcome != SaveWritten {
		x.Fatalf("paying: %+v, %v", r, err)
	}
}

// playOn writes version 3, while the grant of version 2 is pending.
func (x *saver) playOn(lease int64) {
	later := payment(lease)
	later.Version, later.Data = 3, []byte("later")
	_, err := x.s.Save(x.Context(), later, false)
	check(x, err)
}

func (x *saver) wantEnded(match string, lease int64, want bool) {
	x.Helper()
	if ended, err := x.s.HasEnded(x.Context(), "p", "g", Lease{match, lease}); err != nil || ended != want {
		x.Errorf("the lease of %s has ended: %v, %v", match, ended, err)
	}
}

func TestOfferCannotUndoAPayment(t *testing.T) {
	both(t, func(t *testing.T, s *Store) {
		x := &saver{T: t, s: s}
		a, before := x.seat(x.offer("a")), x.offer("b")
		x.pay(a)
		if err := s.Seat(t.Context(), "p", "g", before); !errors.Is(err, ErrForfeited) {
			t.Errorf("seating: %v", err)
		}
		x.save(before, "unpaid", true, false)
		x.wantEnded("b", before, true)
		after := x.offer("b")
		x.playOn(a)
		x.save(after, "has read the payment", false, true)
	})
}

func TestSaveAfterAStoredPaymentIsDeferred(t *testing.T) {
	both(t, func(t *testing.T, s *Store) {
		x := &saver{T: t, s: s}
		a := x.seat(x.offer("a"))
		x.pay(a)
		x.seat(x.offer("b"))
		x.playOn(a)
		check(t, s.WriteDeferred(t.Context(), "p", "g"))
		if stored := string(profile(t, s, "p").Saves["g"]); stored != "later" {
			t.Errorf("stored %q", stored)
		}
	})
}

// A player of parallel matches keeps the seats whose leases have ended for another reason.
func TestOnlyAForfeitEndsASeat(t *testing.T) {
	both(t, func(t *testing.T, s *Store) {
		x := &saver{T: t, s: s}
		a, b := x.seat(x.offer("a")), x.seat(x.offer("b"))
		x.forfeits(a)
		_, err := s.Save(t.Context(), &Save{Player: "p", Game: "g", Lease: x.seat(x.offer("c")), Version: 1,
			Data: []byte("has a grant"), Receipts: Receipts{7}}, false)
		check(t, err)
		x.forfeits(a)
		x.wantEnded("a", a, true)
		x.wantEnded("b", b, false)
	})
}

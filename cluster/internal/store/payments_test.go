package store

import (
	"testing"
	"time"
)

// forfeits decides on a payment in version 2 of match "a".
func (x *saver) forfeits(lease int64) bool {
	forfeited, err := x.s.Forfeit(x.Context(), payment(lease), func(version int64) bool { return version >= 2 })
	check(x, err)
	return forfeited
}

func payment(lease int64) *Save {
	return &Save{Player: "p", Game: "g", Match: "a", Lease: lease, Version: 2, Data: []byte("paid")}
}

// withPayer runs a test after match "a" has written version 1.
func withPayer(t *testing.T, name string, test func(x *saver, lease int64)) {
	t.Run(name, func(t *testing.T) {
		both(t, func(t *testing.T, s *Store) {
			x := &saver{T: t, s: s}
			lease := x.seat(x.offer("a"))
			if s.Schema() <= PreviousSchema {
				t.Skip("this schema does not record what a lease has written")
			}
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
					x.save(lease, "paid", false, true)
				}
				moveOn(x)
				check(x, x.s.update(x.Context(), schema6{}.prune))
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

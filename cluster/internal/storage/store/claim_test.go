package store

import (
	"testing"
	"time"
)

func (x *saver) claim(settled time.Duration) *Claim {
	c, err := x.s.Claim(x.Context(), "p", "g", settled)
	check(x, err)
	return &c
}

func (x *saver) replace(c *Claim, old, data string, want bool) {
	x.Helper()
	replaced, err := x.s.Replace(x.Context(), c, []byte(old), Stored{Data: []byte(data)})
	check(x, err)
	stored, err := x.s.Saved(x.Context(), "p", "g")
	if err != nil || replaced != want || (string(stored.Data) == data) != want {
		x.Fatalf("replacing %q by %q: %v, %v; stored %q", old, data, replaced, err, stored.Data)
	}
}

// long is a value of settled with which every offer is recent, and short one with which none is.
const long, short = time.Hour, -time.Hour

func TestReplaceEndsAllLeases(t *testing.T) {
	both(t, func(t *testing.T, s *Store) {
		x := &saver{T: t, s: s}
		a := x.seat(x.offer("a"))
		x.save(a, "1", false, true)
		b := x.seat(x.offer("b"))
		refused := x.offer("c")
		c := x.claim(long)
		if !c.Entering || len(c.Matches) != 3 || c.Matches[0] != (Lease{"b", b}) {
			t.Errorf("claim %+v", c)
		}
		x.replace(c, "1", "2", false)
		x.replace(x.claim(short), "1", "2", true)
		x.replace(x.claim(long), "2", "1", true) // what the revoked lease has as its base
		for _, lease := range []int64{a, b, refused} {
			x.save(lease, "stale", true, false)
		}
		check(t, s.WriteDeferred(t.Context(), "p", "g"))
		x.save(x.seat(x.offer("b")), "3", false, true)
		x.save(b, "stale", true, false)
	})
}

func TestReplaceNoticesWhatHappensAfterTheClaim(t *testing.T) {
	for name, meanwhile := range map[string]func(x *saver, lease int64){
		"an offer":         func(x *saver, _ int64) { x.offer("b") },
		"a seat":           func(x *saver, _ int64) { x.seat(x.offer("b")) },
		"a seat as before": func(x *saver, _ int64) { x.seat(x.offer("a")) },
		"and a new claim":  func(x *saver, _ int64) { x.seat(x.offer("a")); x.claim(short) },
		"a save":           func(x *saver, a int64) { x.save(a, "1", false, true) },
		"another change":   func(x *saver, _ int64) { x.replace(x.claim(short), "", "", true) },
		"a deletion":       func(x *saver, _ int64) { check(x, x.s.Delete(x.Context(), "p")) },
		"a sign-in": func(x *saver, _ int64) {
			_, err := x.s.Move(x.Context(), "p", "account", "P")
			check(x, err)
		},
	} {
		t.Run(name, func(t *testing.T) {
			both(t, func(t *testing.T, s *Store) {
				x := &saver{T: t, s: s}
				a := x.seat(x.offer("a"))
				c := x.claim(short)
				meanwhile(x, a)
				x.replace(c, "", "2", false)
			})
		})
	}
}

package token

import "time"

// Replay lets its bearer watch some viewpoints of a recorded match.
type Replay struct {
	Match  string    // match id, see ValidID
	Grants string    // which viewpoints, in the node's own words; at most MaxSize bytes
	Delay  uint32    // seconds for which a tick stays hidden
	Open   bool      // all viewpoints are allowed once the match has ended
	Live   bool      // a running match is joined near its end
	Expiry time.Time // seconds count
}

const (
	flagOpen = 1
	flagLive = 2
)

// SignReplay returns the token for x, or ErrInvalid.
func (k *Keyring) SignReplay(x Replay) (string, error) {
	if !ValidID(x.Match) || len(x.Grants) > MaxSize {
		return "", ErrInvalid
	}
	var flags uint32
	if x.Open {
		flags |= flagOpen
	}
	if x.Live {
		flags |= flagLive
	}
	w := writer{}
	w.expiry(x.Expiry)
	w.text(x.Match)
	w.text(x.Grants)
	w.number(x.Delay)
	w.number(flags)
	return k.sign(kindReplay, w)
}

// VerifyReplay returns what a replay token says, if it is genuine and has not expired at now.
func (k *Keyring) VerifyReplay(s string, now time.Time) (Replay, error) {
	r, err := k.verify(kindReplay, s, now)
	if err != nil {
		return Replay{}, err
	}
	x := Replay{Expiry: r.expires, Match: r.id(), Grants: r.text(), Delay: r.number()}
	flags := r.number()
	if x.Open, x.Live = flags&flagOpen != 0, flags&flagLive != 0; !r.end() || flags > flagOpen|flagLive {
		return Replay{}, ErrMalformed
	}
	return x, nil
}

package token

import (
	"encoding/json"
	"errors"
	"time"
)

// Errors of verifying. They are for counters and logs; clients get one answer for all of them.
var (
	errMalformed = errors.New("token: malformed")
	ErrSignature = errors.New("token: invalid signature")
	ErrExpired   = errors.New("token: expired")
	// ErrInvalid is returned when a token with these fields must not be signed.
	ErrInvalid = errors.New("token: invalid fields")
)

// MaxSize is the size of the longest token without claims or a viewpoint, and with a name of at most 24 bytes.
const MaxSize = 512

// maxSize bounds a token in bytes; longer ones are malformed before anything else is looked at. A hello takes as many.
const maxSize = 1024

// Player lets its bearer join one match. It is signed by the game's backend, the admin API, or this node for guests.
type Player struct {
	Match     string // match id, see ValidID
	ID        string // the player's id, see ValidID
	Name      string // shown to others, see validName
	Team      uint32 // 0: the game decides
	Bot       bool
	Spectator bool      // takes no seat
	Expiry    time.Time // seconds count
	Claims    string    // what the rules are to know besides: JSON, at most 256 bytes
	Watch     Watch     // only for a spectator

	// Renames says that the player has chosen Name, and may change it; see game.Def.Renames.
	Renames bool
}

// Watch says how a spectator watches. At most one of the first three fields is set.
type Watch struct {
	Player   string // the id of the player whom they follow, see ValidID
	Team     uint32
	Overview bool

	Anonymous bool // no backend has asked for the token
}

func (p *Player) validWatch() bool {
	w := p.Watch
	switch {
	case w.Player != "":
		return p.Spectator && ValidID(w.Player) && w.Team == 0 && !w.Overview
	case w.Team != 0:
		return p.Spectator && !w.Overview
	}
	return p.Spectator || w == Watch{}
}

// Resume lets its bearer take back a seat, once: the generation is compared with the one in the match's state.
type Resume struct {
	Match      string    // match id, see ValidID
	ID         string    // the player's id, see ValidID
	Player     uint32    // number in the match
	Epoch      uint32    // of the match when it was signed
	Generation uint32    // of the player's tokens in this match
	Expiry     time.Time // seconds count
}

// Guest lets its bearer ask for matches without an account.
type Guest struct {
	ID     string    // see ValidID
	Name   string    // see validName
	Expiry time.Time // seconds count

	KnownAs string // the id that an account has taken, or ""; see ValidID
}

const (
	flagBot       = 1
	flagSpectator = 2
	flagClaims    = 4 // claims follow

	flagFollows   = 8  // and then Watch.Player
	flagTeamView  = 16 // or Watch.Team
	flagOverview  = 32
	flagAnonymous = 64
	flagRenames   = 128
	allFlags      = 255
)

// SignPlayer returns the token for p, or ErrInvalid.
func (k *Keyring) SignPlayer(p Player) (string, error) {
	name, ok := signedName(p.Name)
	if !ValidID(p.Match) || !ValidID(p.ID) || !ok || !validClaims(p.Claims) || !p.validWatch() {
		return "", ErrInvalid
	}
	w := writer{}
	w.expiry(p.Expiry)
	w.text(p.Match)
	w.text(p.ID)
	w.text(name)
	w.number(p.Team)
	w.number(flagIf(p.Bot, flagBot) | flagIf(p.Spectator, flagSpectator) | flagIf(p.Claims != "", flagClaims) |
		flagIf(p.Watch.Player != "", flagFollows) | flagIf(p.Watch.Team != 0, flagTeamView) |
		flagIf(p.Watch.Overview, flagOverview) | flagIf(p.Watch.Anonymous, flagAnonymous) |
		flagIf(p.Renames, flagRenames))
	if p.Claims != "" {
		w.text(p.Claims)
	}
	if p.Watch.Player != "" {
		w.text(p.Watch.Player)
	}
	if p.Watch.Team != 0 {
		w.number(p.Watch.Team)
	}
	return k.sign(kindPlayer, w)
}

func flagIf(set bool, flag uint32) uint32 {
	if set {
		return flag
	}
	return 0
}

func validClaims(s string) bool { return s == "" || len(s) <= maxClaims && json.Valid([]byte(s)) }

// VerifyPlayer returns what a player token says, if it is genuine and has not expired at now. It cleans the name.
func (k *Keyring) VerifyPlayer(s string, now time.Time) (Player, error) {
	r, err := k.verify(kindPlayer, s, now)
	if err != nil {
		return Player{}, err
	}
	p := Player{Expiry: r.expires, Match: r.id(), ID: r.id(), Name: r.name(), Team: r.number()}
	flags := r.number()
	p.Bot, p.Spectator = flags&flagBot != 0, flags&flagSpectator != 0
	p.Renames = flags&flagRenames != 0
	if flags&flagClaims != 0 {
		p.Claims = r.text()
		r.bad = r.bad || p.Claims == "" || !validClaims(p.Claims)
	}
	if flags&flagFollows != 0 {
		p.Watch.Player = r.id()
	}
	if flags&flagTeamView != 0 {
		p.Watch.Team = r.number()
		r.bad = r.bad || p.Watch.Team == 0
	}
	p.Watch.Overview, p.Watch.Anonymous = flags&flagOverview != 0, flags&flagAnonymous != 0
	if !r.end() || flags > allFlags || !p.validWatch() {
		return Player{}, errMalformed
	}
	return p, nil
}

// SignResume returns the token for t, or ErrInvalid.
func (k *Keyring) SignResume(t Resume) (string, error) {
	if !ValidID(t.Match) || !ValidID(t.ID) {
		return "", ErrInvalid
	}
	w := writer{}
	w.expiry(t.Expiry)
	w.text(t.Match)
	w.text(t.ID)
	w.number(t.Player)
	w.number(t.Epoch)
	w.number(t.Generation)
	return k.sign(kindResume, w)
}

// VerifyResume returns what a resume token says, if it is genuine and has not expired at now.
func (k *Keyring) VerifyResume(s string, now time.Time) (Resume, error) {
	r, err := k.verify(kindResume, s, now)
	if err != nil {
		return Resume{}, err
	}
	t := Resume{Expiry: r.expires, Match: r.id(), ID: r.id(), Player: r.number(), Epoch: r.number(), Generation: r.number()}
	if !r.end() {
		return Resume{}, errMalformed
	}
	return t, nil
}

// SignGuest returns the bearer for g, or ErrInvalid.
func (k *Keyring) SignGuest(g Guest) (string, error) {
	name, ok := signedName(g.Name)
	if !ValidID(g.ID) || !ok || g.KnownAs != "" && !ValidID(g.KnownAs) {
		return "", ErrInvalid
	}
	w := writer{}
	w.expiry(g.Expiry)
	w.text(g.ID)
	w.text(name)
	if g.KnownAs != "" {
		w.text(g.KnownAs)
	}
	return k.sign(kindGuest, w)
}

// VerifyGuest returns what a guest bearer says, if it is genuine and has not expired at now. It cleans the name.
func (k *Keyring) VerifyGuest(s string, now time.Time) (Guest, error) {
	r, err := k.verify(kindGuest, s, now)
	if err != nil {
		return Guest{}, err
	}
	g := Guest{Expiry: r.expires, ID: r.id(), Name: r.name()}
	if !r.end() {
		g.KnownAs = r.id()
	}
	if !r.end() {
		return Guest{}, errMalformed
	}
	return g, nil
}

// SignLine returns the proof that a player has waited in line since a time, in Unix nanoseconds, or ErrInvalid.
func (k *Keyring) SignLine(player string, since int64, expiry time.Time) (string, error) {
	if !ValidID(player) {
		return "", ErrInvalid
	}
	w := writer{}
	w.expiry(expiry)
	w.text(player)
	w.number(uint32(since >> 32))
	w.number(uint32(since))
	return k.sign(kindLine, w)
}

// VerifyLine returns what such a proof says, if it is genuine and has not expired at now.
func (k *Keyring) VerifyLine(s string, now time.Time) (player string, since int64, err error) {
	r, err := k.verify(kindLine, s, now)
	if err != nil {
		return "", 0, err
	}
	player, since = r.id(), int64(r.number())<<32|int64(r.number())
	if !r.end() {
		return "", 0, errMalformed
	}
	return player, since, nil
}

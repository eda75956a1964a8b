package playerapi

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/base/address"
	"github.com/overtime-server/overtime/cluster/internal/base/httpapi"
	"github.com/overtime-server/overtime/cluster/internal/players/lobby"
)

// Every limit is checked for the player first, so a client that loops does not use up what its neighbours need. The
// limit of the address fits a crowd, and stops a client that keeps asking as a new guest. Loopback has no limits.
// Such a client cannot reach the last part of that limit, which is reserved for established players.

const (
	defaultRate  = 10 // requests per second of one player
	burstSeconds = 6
	crowdRate    = 30 // an address may make the requests of so many players who ask at their limit

	defaultCodes   = 400 // wrong codes of one address at once
	rememberCodes  = 64  // that an address may try again for free
	roomsPerPlayer = 20
	addressShare   = 3 // by default, an address may start one in so many of the node's matches
	reserveShare   = 4 // one in so many of an address's requests, codes and matches is reserved

	chargeAsleep = time.Hour // a sleeping match counts for so long after its start
	tableSize    = 16 << 10  // players or addresses in each generation of a table
)

var (
	playerRooms = pace{every: 5 * time.Second, burst: 10}
	playerCodes = pace{every: 6 * time.Second, burst: 10}

	// Worlds stay, so they count for longer.
	playerWorlds  = pace{every: 10 * time.Minute, burst: 10}
	addressWorlds = pace{every: time.Minute, burst: 200}

	playerReports  = pace{every: time.Minute, burst: 10}
	addressReports = pace{every: 3 * time.Second, burst: 800}
)

// Limits are the operator's settings. Zero values stand for the defaults; see cluster.Config.
type Limits struct {
	PlayerRate, AddressRate int // requests per second
	AddressCodes            int // burst of wrong room codes
	AddressMatches          int
	MaxMatches              int // of the node
}

// pace is a rate with a burst.
type pace struct {
	every time.Duration
	burst int
}

// wait returns how long a bucket that is full again at a time has no unit to spend.
func (p pace) wait(full time.Time) time.Duration {
	return max(0, max(0, time.Until(full))-time.Duration(p.burst-1)*p.every)
}

func (p pace) spend(full *time.Time) { *full = time.Now().Add(max(0, time.Until(*full)) + p.every) }

// usage is what a player or an address has used. The times are buckets; see pace.wait.
type usage struct {
	asked, created, guessed, founded time.Time
	reported                         time.Time
	codes                            []string // tried lately by an address, oldest first
	matches                          []string // ids of the matches that it has started
	starting                         int      // requests in progress that may start one

	since time.Time // when a player is known to have existed
	// When an address began to need its reserve, and when it last did.
	shortSince, shortLast time.Time
}

// matchState says whether a match exists, and whether it takes one of the node's slots.
type matchState func(id string) (live, awake bool)

// limits bounds what strangers do with the player API. It locks itself.
type limits struct {
	turnstile *turnstile // static

	// static
	playerCalls, addressCodes pace
	addressMatches            int
	state                     matchState
	// Requests of an address: with a token, reads without one, and writes without one, most of which make a guest.
	// They are apart so that visitors who poll a menu do not keep players out.
	players, visitors, newcomers *admin.Limiter
	reserve                      *admin.Limiter // of players; nil if the rate is too low to have one

	refused atomic.Uint64

	mu        sync.Mutex // guards the following, and their entries
	byPlayer  address.Recent[string, usage]
	byAddress address.Table[usage]
	charged   map[string]time.Time // since when each match counts for somebody
	pruned    time.Time
	rooms     int // that are being created
}

func newLimits(cfg Limits, state matchState) *limits {
	rate := cmp.Or(cfg.PlayerRate, defaultRate)
	crowd := cmp.Or(cfg.AddressRate, crowdRate*rate)
	var reserve *admin.Limiter
	if n := crowd / reserveShare; n > 0 {
		reserve = admin.NewLimiter(n, burstSeconds*n, tableSize)
	}
	return &limits{
		turnstile:      newTurnstile(),
		playerCalls:    pace{time.Second / time.Duration(rate), burstSeconds * rate},
		addressCodes:   pace{3 * time.Second, cmp.Or(cfg.AddressCodes, defaultCodes)},
		addressMatches: cmp.Or(cfg.AddressMatches, (cfg.MaxMatches+addressShare-1)/addressShare),
		players:        admin.NewLimiter(unreserved(crowd), burstSeconds*unreserved(crowd), tableSize),
		reserve:        reserve,
		visitors:       admin.NewLimiter(crowd, burstSeconds*crowd, tableSize),
		newcomers:      admin.NewLimiter(max(rate, crowd/crowdRate), max(burstSeconds*rate, 2*crowd), tableSize),
		state:          state, charged: map[string]time.Time{},
	}
}

func unreserved(limit int) int { return limit - limit/reserveShare }

// caller is who makes a request. player is "" without a valid token.
type caller struct {
	player string
	addr   netip.Addr
	since  time.Time // when the token was issued, if there is one
}

// usageLocked returns the entries of a caller; IPv6 counts by /56 networks.
func (l *limits) usageLocked(c caller) (player, addr *usage) {
	if player = new(usage); c.addr.IsLoopback() {
		return player, new(usage)
	}
	if c.player != "" {
		player = l.byPlayer.Entry(c.player, tableSize)
		if player.since.IsZero() {
			player.since = time.Now()
		}
		if !c.since.IsZero() && c.since.Before(player.since) {
			player.since = c.since
		}
	}
	return player, l.byAddress.Entry(address.Network(c.addr, 56), tableSize)
}

// since returns the earliest time at which a caller is known to have existed.
func (l *limits) since(c caller) time.Time {
	l.mu.Lock()
	defer l.mu.Unlock()
	player, _ := l.usageLocked(c)
	return cmp.Or(player.since, time.Now())
}

// mayUseReserve notes that an address has nothing left but its reserve, and reports whether a player is established:
// they existed before that began, or have for a while. The caller holds mu.
func mayUseReserve(player, addr *usage) bool {
	now := time.Now()
	if now.Sub(addr.shortLast) > lobby.EstablishedAfter {
		addr.shortSince = now
	}
	addr.shortLast = now
	return !player.since.IsZero() &&
		(player.since.Before(addr.shortSince) || now.Sub(player.since) > lobby.EstablishedAfter)
}

func (l *limits) refuse(wait time.Duration, format string, args ...any) *httpapi.Problem {
	l.refused.Add(1)
	return httpapi.NewProblem(http.StatusTooManyRequests, "rate-limited", fmt.Sprintf(format, args...)).RetryAfter(wait)
}

// request counts one request, or returns why it is refused.
func (l *limits) request(c caller, r *http.Request) *httpapi.Problem {
	shared := l.newcomers
	if c.player != "" {
		shared = l.players
		l.mu.Lock()
		player, _ := l.usageLocked(c)
		wait := l.playerCalls.wait(player.asked)
		if wait == 0 {
			l.playerCalls.spend(&player.asked)
		}
		l.mu.Unlock()
		if wait > 0 {
			return l.refuse(wait, "too many requests from this player")
		}
	} else if readOnly(r) {
		shared = l.visitors
	}
	if shared.Allow(r) {
		return nil
	}
	if c.player != "" && l.reserve != nil {
		l.mu.Lock()
		established := mayUseReserve(l.usageLocked(c))
		l.mu.Unlock()
		if established && l.reserve.Allow(r) {
			return nil
		}
	}
	return l.refuse(time.Second, "too many requests from this address")
}

// guess charges for a code before it is looked up. refund is for a right one. A code that the address has tried lately
// is free, because trying it again searches nothing. The code "" is never free.
func (l *limits) guess(c caller, code string) (refund func(), err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	player, addr := l.usageLocked(c)
	if i := slices.Index(addr.codes, code); i >= 0 {
		addr.codes = append(slices.Delete(addr.codes, i, i+1), code)
		return func() {}, nil
	}
	if wait := playerCodes.wait(player.guessed); wait > 0 {
		return nil, l.refuse(wait, "too many wrong codes or passwords from this player")
	}
	wait := pace{l.addressCodes.every, unreserved(l.addressCodes.burst)}.wait(addr.guessed)
	if wait > 0 && mayUseReserve(player, addr) {
		wait = l.addressCodes.wait(addr.guessed)
	}
	if wait > 0 {
		return nil, l.refuse(wait, "too many wrong codes or passwords from this address")
	}
	playerCodes.spend(&player.guessed)
	l.addressCodes.spend(&addr.guessed)
	if code != "" {
		addr.codes = append(slices.Delete(addr.codes, 0, max(0, len(addr.codes)+1-rememberCodes)), code)
	}
	return func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		player.guessed, addr.guessed = player.guessed.Add(-playerCodes.every), addr.guessed.Add(-l.addressCodes.every)
	}, nil
}

// report charges for a report. The player's limit also applies on loopback, because it protects those who read reports.
func (l *limits) report(c caller) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	_, addr := l.usageLocked(c)
	player := l.byPlayer.Entry(c.player, tableSize)
	if wait := playerReports.wait(player.reported); wait > 0 {
		return l.refuse(wait, "too many reports from this player")
	}
	wait := pace{addressReports.every, unreserved(addressReports.burst)}.wait(addr.reported)
	if wait > 0 && mayUseReserve(player, addr) {
		wait = addressReports.wait(addr.reported)
	}
	if wait > 0 {
		return l.refuse(wait, "too many reports from this address")
	}
	playerReports.spend(&player.reported)
	addressReports.spend(&addr.reported)
	return nil
}

// prune forgets the matches that no longer count, at most once a second.
func (l *limits) prune() {
	l.mu.Lock()
	var old map[string]time.Time
	if time.Since(l.pruned) >= time.Second {
		old, l.pruned = maps.Clone(l.charged), time.Now()
	}
	l.mu.Unlock()
	maps.DeleteFunc(old, func(id string, since time.Time) bool {
		live, awake := l.state(id)
		return live && (awake || time.Since(since) < chargeAsleep)
	})
	l.mu.Lock()
	defer l.mu.Unlock()
	for id := range old {
		delete(l.charged, id)
	}
}

// countLocked returns how many matches count for a player or an address.
func (l *limits) countLocked(u *usage) int {
	u.matches = slices.DeleteFunc(u.matches, func(id string) bool { return l.charged[id].IsZero() })
	return len(u.matches) + u.starting
}

// mayStartLocked reports whether an address may start one more match for a player.
func (l *limits) mayStartLocked(player, addr *usage) bool {
	n := l.countLocked(addr)
	return n < unreserved(l.addressMatches) || mayUseReserve(player, addr) && n < l.addressMatches
}

// chargeLocked lets a match count for those who got the first place in it.
func (l *limits) chargeLocked(match string, to ...*usage) {
	if match != "" && l.charged[match].IsZero() {
		l.charged[match] = time.Now()
		for _, u := range to {
			u.matches = append(u.matches, match)
		}
	}
}

// charge notes that a caller has got a place in a match from a queue.
func (l *limits) charge(c caller, match string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	_, addr := l.usageLocked(c)
	l.chargeLocked(match, addr)
}

func (l *limits) tooManyMatches() error {
	const detail = "this address has reached its limit of %d matches (%d for new players)"
	return errors.Join(errAddress, l.refuse(5*time.Second, detail, l.addressMatches, unreserved(l.addressMatches)))
}

// atLimit returns the network that a caller counts for, and whether that may start no further match for them.
func (l *limits) atLimit(c caller) (network string, at bool) {
	l.prune()
	l.mu.Lock()
	defer l.mu.Unlock()
	return address.Network(c.addr, 56).String(), !l.mayStartLocked(l.usageLocked(c))
}

// start begins a request for a place, and reports whether it may start a match. done takes the match, or "".
func (l *limits) start(c caller) (allowed bool, done func(match string)) {
	l.prune()
	l.mu.Lock()
	defer l.mu.Unlock()
	player, addr := l.usageLocked(c)
	if !l.mayStartLocked(player, addr) {
		return false, func(string) {}
	}
	addr.starting++
	return true, func(match string) {
		l.mu.Lock()
		defer l.mu.Unlock()
		addr.starting--
		l.chargeLocked(match, addr)
	}
}

// createNamed is createRoom for a named match that is created or woken. world says that it is a new world.
func (l *limits) createNamed(c caller, free int, world bool) (done func(id string), err error) {
	l.prune()
	l.mu.Lock()
	defer l.mu.Unlock()
	player, addr := l.usageLocked(c)
	if wait := playerWorlds.wait(player.founded); world && wait > 0 {
		return nil, l.refuse(wait, "too many new worlds from this player")
	}
	if wait := addressWorlds.wait(addr.founded); world && wait > 0 {
		return nil, l.refuse(wait, "too many new worlds from this address")
	}
	if done, err = l.createLocked(player, addr, free, "named matches"); err == nil && world {
		playerWorlds.spend(&player.founded)
		addressWorlds.spend(&addr.founded)
	}
	return done, err
}

// createRoom admits one more room if free are left in all. done takes the id of the new room, or "".
func (l *limits) createRoom(c caller, free int) (done func(id string), err error) {
	l.prune()
	l.mu.Lock()
	defer l.mu.Unlock()
	player, addr := l.usageLocked(c)
	return l.createLocked(player, addr, free, "rooms")
}

// refund undoes the charge of createRoom or createNamed for a match that has had no room.
func (l *limits) refund(c caller, world bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	player, addr := l.usageLocked(c)
	player.created = player.created.Add(-playerRooms.every)
	if world {
		player.founded, addr.founded = player.founded.Add(-playerWorlds.every), addr.founded.Add(-addressWorlds.every)
	}
}

func (l *limits) createLocked(player, addr *usage, free int, kind string) (done func(id string), err error) {
	switch wait := playerRooms.wait(player.created); {
	case l.rooms >= free:
		return nil, errors.Join(errShare, httpapi.NewProblem(http.StatusServiceUnavailable, "full",
			"the server has reached its limit of "+kind).RetryAfter(playerRooms.every))
	case l.countLocked(player) >= roomsPerPlayer:
		return nil, l.refuse(time.Minute, "this player already has %d %s", roomsPerPlayer, kind)
	case wait > 0:
		return nil, l.refuse(wait, "too many new %s from this player", kind)
	case !l.mayStartLocked(player, addr):
		return nil, l.tooManyMatches()
	}
	playerRooms.spend(&player.created)
	l.rooms, player.starting, addr.starting = l.rooms+1, player.starting+1, addr.starting+1
	return func(id string) {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.rooms, player.starting, addr.starting = l.rooms-1, player.starting-1, addr.starting-1
		l.chargeLocked(id, player, addr)
	}, nil
}

package game

// ArrivalSeconds is how long a player whom a queue has assigned is expected, before they count as absent.
const ArrivalSeconds = 15

// Status says what has become of a player of a [Lineup].
type Status uint8

// The statuses. A player who is absent, away or gone can still come while their team has a seat for them.
const (
	StatusExpected Status = iota + 1 // on their way
	StatusAbsent                     // did not come within ArrivalSeconds
	StatusPlaying                    // connected
	StatusAway                       // disconnected, with a seat that is held
	StatusGone                       // left, or their seat expired
	StatusKicked                     // removed by the game or an operator
)

func (s Status) String() string {
	if s > StatusKicked {
		return ""
	}
	return [...]string{"", "expected", "absent", "playing", "away", "gone", "kicked"}[s]
}

// An Entry is one player of a [Lineup].
type Entry struct {
	ID, Name string
	Number   uint32 // of their latest seat; 0 until they come
	Team     uint32 // as in Player
	Party    uint32 // the same for players who queued together; 0 for one who queued alone
	Role     string // if the queue has roles
	Bot      bool

	Replacement bool // they were added to the running match

	Status Status
	Since  uint32 // the tick in which they were assigned, connected or disconnected last
	Came   uint32 // the tick in which they first had a seat, or 0

	Finished bool // they have a Tick.FinalScore in the last round that they played

	// Early says of a player who is away, gone or kicked that they went during a round, or before the last of a fixed
	// number of rounds.
	Early bool
}

// Seated reports whether the player is playing or away.
func (e Entry) Seated() bool { return e.Status == StatusPlaying || e.Status == StatusAway }

// A Lineup is who was meant to play a match, and what has become of them, in the order of their assignment. It has no
// spectators.
type Lineup []Entry

// Find returns the entry of the player with an id, or the zero Entry.
func (l Lineup) Find(id string) Entry {
	for i := range l {
		if l[i].ID == id {
			return l[i]
		}
	}
	return Entry{}
}

// Count returns how many players have a status.
func (l Lineup) Count(s Status) (n int) {
	for i := range l {
		if l[i].Status == s {
			n++
		}
	}
	return n
}

// Lineup returns the players whom a queue has assigned to the match. The caller must not change it. In any other match,
// and in client-side prediction, it has the seated players. Lineup panics unless the game sets Def.Lineup.
func (t *Tick) Lineup() (l Lineup) {
	l = t.Host.Lineup()
	if l != nil {
		return l
	}
	for _, p := range t.Players {
		e := Entry{ID: p.ID, Name: p.Name, Number: p.Number, Team: p.Team, Bot: p.Bot, Status: StatusAway}
		if p.Online {
			e.Status = StatusPlaying
		}
		if !p.Spectator {
			l = append(l, e)
		}
	}
	return l
}

// SetAbsent says that a connected player is not playing, for example because they have not moved for a while, or that
// they are playing again. In a match from a queue, the ticks in between count as if they were disconnected, so an idler
// becomes a leaver. The player keeps their seat and their Status. The setting lasts across rounds, and has no effect in
// any other match.
func (t *Tick) SetAbsent(player uint32, absent bool) { t.Host.SetAbsent(player, absent) }

// CallOffRound is [Tick.End] for a round that does not count. Its scores reach no leaderboard, and only players who
// never came, or were the first to leave, lose rating. It panics unless the game sets Def.Lineup.
func (t *Tick) CallOffRound(result []byte) { t.Host.CallOff(result, false) }

// CallOffMatch is [Tick.CallOffRound] and [Tick.Finish]. The other players keep their place in the queue. Rounds that
// have been rated stay so.
func (t *Tick) CallOffMatch(result []byte) { t.Host.CallOff(result, true) }

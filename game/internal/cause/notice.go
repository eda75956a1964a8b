package cause

// A Notice tells the operator that something of value is held up or at risk.
type Notice struct {
	Kind   NoticeKind
	What   string // the event, as in "timer Harvest"
	Why    string
	Data   string // of the event, so that an operator can make up for it
	Player uint32 // whose save it is about, or 0
	Reason Reason // with Unsaved and Dropped
}

// NoticeKind is what a Notice says.
type NoticeKind uint8

// The kinds of notices.
const (
	Waits     NoticeKind = iota // an event waits until the game can handle it
	Lost                        // an event is dropped for good
	Unsaved                     // a save cannot be written
	Unfit                       // a player is kicked, because their save does not fit the game's type
	NearLimit                   // a save is close to its size limit
	Late                        // an event has run after waiting
	Dropped                     // a change is left out, because another match has the save
	Misfit                      // a value is not kept as the game has had it

	NoticeKinds = iota // how many there are
)

// String returns the message of the log.
func (k NoticeKind) String() string {
	return [...]string{"event waits", "event lost", "player save cannot be written", "player save cannot be read",
		"player save is near its size limit", "event ran late", "change to a player save dropped",
		"value does not fit its declaration"}[k]
}

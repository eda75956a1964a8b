package game

// Seer is implemented by a [Match] that can go on from what one player sees. Then that player's own client plays the rules ahead of the
// server, and shows what the controls of this moment do at once. Package gametest checks it.
type Seer interface {
	// See replaces the whole state by one that gives this player the same rows: the inverse of Rows, as far as the player can know. What they
	// cannot know is left as it is in a new match. Rows may be where no match of the server's has them: over a slow line a client lets them go on as they moved
	// last, through walls too. It is called on a match that New made with the same Setup (the seed excepted), many times.
	See(s *Sight)
}

// Sight is the state of a match as one player's client has it after a tick.
type Sight struct {
	Tick uint32
	Me   uint32     // number of the player
	Rows []SightRow // of all channels that they receive, ascending by id
	Own  []uint32   // ids that Mine was called with; whoever calls See empties it before

	Texts func(value int32) string // behind Text; nil if the client has none

	Revisions Revisions // optional; with them, See can skip what it has read before
}

// Revisions tell a reader of consecutive states what it has read before. Revisions are only compared for equality, and
// 0 means unknown. A [View] can offer them with a method Revisions() Revisions, whose result is valid as long as the
// view is.
type Revisions struct {
	// Kinds has a revision for each kind of row, or for the first ones. Two states with the same revision of a kind
	// have the same ids and values in that kind. Channels and displacements may differ.
	Kinds []uint64
	// Texts is the same in two states only if each number that has a text in both has the same text.
	Texts uint64
}

// Text returns what a field with Text means by a value in one of the rows; "" if the client does not know.
func (s *Sight) Text(value int32) string {
	if s.Texts == nil || value == 0 {
		return ""
	}
	return s.Texts(value)
}

// SightRow is one row with the way that it came since the state frame before.
type SightRow struct {
	Channel Channel
	ID      uint32
	Kind    uint8
	Values  []int32
	Moved   []int32 // last change of each linear field, in their order; 0 after a teleport (Field.Jump) and where the row is new
}

// Each calls f for every row of a kind, ascending by id. What f is given is valid during the call only.
func (s *Sight) Each(kind uint8, f func(id uint32, row, moved []int32)) {
	for i := range s.Rows {
		if r := &s.Rows[i]; r.Kind == kind {
			f(r.ID, r.Values, r.Moved)
		}
	}
}

// Mine says that a row is the player's own: their client draws it as the rules foresee it, and all others as the server had them.
func (s *Sight) Mine(id uint32) { s.Own = append(s.Own, id) }

package game

// Seer is implemented by a [Match] that supports client-side prediction. The client rebuilds the match from the rows
// that it has received, and runs Step ahead of the server, so that the player's input takes effect immediately. Package
// gametest checks the implementation.
type Seer interface {
	// See replaces the whole state with one that would produce the rows in s. It is the inverse of Rows, as far as the
	// player's rows allow; state that the player cannot see should be as in a new match.
	//
	// See is called many times on the same match, which Def.New created with the server's Setup, except for the seed
	// and the settings that are not public. On a slow link the client extrapolates rows, so See must accept positions
	// that cannot occur on the server, such as inside a wall.
	See(s *Sight)
}

// A Sight is the state that one player's client has received, as passed to a [Seer].
type Sight struct {
	Tick uint32     // the tick that produced the state
	Me   uint32     // the player's number
	Rows []SightRow // the rows of all of the player's channels, in ascending order of id
	Own  []uint32   // the ids passed to Mine; the caller of See clears it first

	Texts func(value int32) string // resolves text values for Text; nil if the client has no texts

	Revisions Revisions // optional; lets See skip data that has not changed

	Others []uint32    // the ids passed to Predict; the caller of See clears it first
	Inputs []LastInput // what was passed to Repeat; likewise
}

// LastInput is the input that a player had in the tick of a [Sight].
type LastInput struct {
	Player uint32
	Input  Input
}

// Revisions lets a reader of consecutive states skip the parts that have not changed. Revisions can only be compared
// for equality, and 0 means unknown. A [View] can provide them with a method Revisions() Revisions, whose result is
// valid for as long as the view is.
type Revisions struct {
	// Kinds holds the revision of each kind of row; it may be shorter than Def.Kinds. If two states have the same
	// revision of a kind, its rows have the same ids and values. Their channels and displacements may differ.
	Kinds []uint64

	// Texts is the revision of the texts. If two states have the same one, every text value that is defined in both
	// stands for the same string.
	Texts uint64

	// Changes holds what has led to each revision in Kinds; it may be shorter.
	Changes []RowChanges
}

// RowChanges lists the rows of one kind that differ from those of an earlier revision.
type RowChanges struct {
	Since uint64   // that revision; 0 means unknown
	IDs   []uint32 // of the rows that were added, changed or removed, possibly more than once
}

// Text returns the string for the value of a text field, or "" if the client does not have it.
func (s *Sight) Text(value int32) string {
	if s.Texts == nil || value == 0 {
		return ""
	}
	return s.Texts(value)
}

// A SightRow is a row of a [Sight], with its movement since the previous state frame.
type SightRow struct {
	Channel Channel
	ID      uint32
	Kind    uint8
	Values  []int32

	// Moved holds the last change of each Linear field, in the order of those fields. It is 0 in a new row and after a
	// teleport; see Field.Jump.
	Moved []int32
}

// Each calls f for every row of a kind, in ascending order of id. The slices are valid only during the call.
func (s *Sight) Each(kind uint8, f func(id uint32, row, moved []int32)) {
	for i := range s.Rows {
		if r := &s.Rows[i]; r.Kind == kind {
			f(r.ID, r.Values, r.Moved)
		}
	}
}

// Mine marks a row as predicted. The client draws such rows as the local simulation computes them, and all others as
// the server sent them. On a slow link, the first eight marked rows that have changed are in every frame.
func (s *Sight) Mine(id uint32) { s.Own = append(s.Own, id) }

// Predict is like [Sight.Mine] for a row of another player. Clients draw such rows ahead, but bots do not.
func (s *Sight) Predict(id uint32) { s.Others = append(s.Others, id) }

// Repeat sets the input that prediction gives another player, for up to a second, with Input.Repeated set. Without it,
// that player has no input. The game must have put the buttons and axes into a row.
func (s *Sight) Repeat(player uint32, in Input) { s.Inputs = append(s.Inputs, LastInput{player, in}) }

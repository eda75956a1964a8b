package guard

// recorded is a list as whoever answers ActClaim keeps it. The newest is on record with a quorum: so the last one alive of a
// list finds out whether there is a newer one, with others who live.
type recorded struct {
	Epoch, Since, Prev      uint32
	Owner, Standby, Witness string
}

// Follows says whether a match may continue with this list where on is the newest on record: it is a later one of the same term, or the term
// after it.
func (l recorded) Follows(on recorded) bool {
	switch {
	case on == recorded{}:
		return true
	case l.Since == on.Since && l.Owner == on.Owner:
		return l.Epoch >= on.Epoch
	}
	return l.Since > on.Epoch && (l.Prev == on.Since || l.Epoch > l.Since)
}

// Covers says whether a copy that a node had with this list has all that was answered, where said is the list of the last answer. A node that is not in its own list
// was only a candidate: it has what its owner had when that was alone, and not what the owner has answered then.
func (l recorded) Covers(node string, said recorded) bool {
	return l.Newest(said) && (node == l.Owner || node == l.Standby || l != said)
}

// Newest says whether a match may continue from this list to another owner where on is the newest on record: that is this list, or one that came
// before it.
func (l recorded) Newest(on recorded) bool {
	return on == recorded{} || l == on || l.Epoch > on.Epoch && l.Follows(on)
}

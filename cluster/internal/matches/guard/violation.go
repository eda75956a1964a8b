package guard

// violation breaks one rule of the protocol, so that tests can show that it is needed. Nothing outside of tests sets one.
type violation uint16

const (
	noVote violation = 1 << iota // one vote decides
	noGate                       // players are answered before the standby has it
	noSeal                       // the owner continues answering while it proposes

	noBase       // a standby stands with any log
	startsEarly  // a move does not wait for tick K, and starts with any log
	keepsOldLog  // a log of another term is taken for the owner's
	staleAcks    // acknowledgements of older epochs count
	forgetsVote  // a member forgets what it promised and voted
	ignoresVotes // a proposer ignores earlier votes
	actsEarly    // the owner acts on [O] before it is decided

	namesEarly // a new standby is named before it holds what was released
	noRelay    // a standby does not pass the next list on

	marksOnlyAlone // the owner of two marks no list that has a standby
)

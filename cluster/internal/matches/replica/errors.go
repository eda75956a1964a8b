package replica

import "errors"

// Errors of Source.Receive and of the Standby's methods. Those about one message leave everything as it was.
var (
	ErrMatch    = errors.New("message is for another match")
	ErrKind     = errors.New("unexpected message kind")
	ErrPeer     = errors.New("not a receiver of this match")
	ErrEpoch    = errors.New("epoch mismatch") // of a zombie, or the Begin of that epoch has not come yet
	ErrFrozen   = errors.New("standby is frozen")
	ErrSpent    = errors.New("standby was promoted")
	ErrEmpty    = errors.New("standby holds no state")
	ErrGame     = errors.New("this node does not have the match's game version")
	ErrGap      = errors.New("gap in replicated ticks")
	ErrFork     = errors.New("message is based on a different state than the standby's")
	ErrSnapshot = errors.New("invalid snapshot")
	ErrRules    = errors.New("game logic failed on the standby")
	ErrRefused  = errors.New("receiver refused the match")
)

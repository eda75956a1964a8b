package admin

import "github.com/overtime-server/overtime/cluster/internal/base/vocab"

// Errors that the methods of a node wrap. Compare them with errors.Is; [Fail] answers a request with any of them.
var (
	// ErrNotFound says that there is no such match.
	ErrNotFound = vocab.ErrNotFound
	// ErrOver says that the match has ended.
	ErrOver = vocab.ErrOver
	// ErrKeyReused says that an idempotency key has been used for another request.
	ErrKeyReused = vocab.ErrKeyReused
	// ErrUnreachable says that a required node has not answered. The request may or may not have been carried out.
	ErrUnreachable = vocab.ErrUnreachable
	// ErrInvalid says that the request is wrong, and will fail again.
	ErrInvalid = vocab.ErrInvalid
	// ErrTooLarge says that the request's body is too large.
	ErrTooLarge = vocab.ErrTooLarge
	// ErrBusy says that the same request may succeed in a moment.
	ErrBusy = vocab.ErrBusy
)

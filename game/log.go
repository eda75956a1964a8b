package game

// Logger is a [Host] that supports Tick.Log.
type Logger interface {
	Log(message string, args ...any)
}

// Log writes a line to the server's log, with the match and the tick. args are pairs of a key and a value, as in
// package log/slog. Only the node that runs the match prints it: standbys, replays and predicting clients do not. A
// match logs at most 100 lines per second.
func (t *Tick) Log(message string, args ...any) {
	if h, ok := t.Host.(Logger); ok {
		h.Log(message, args...)
	}
}

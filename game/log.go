package game

// Log writes a line to the server's log, together with the match id and the tick number. The arguments are key-value
// pairs, as in package log/slog. Only the node that owns the match writes the line; standbys, replays and predicting
// clients do not. Lines beyond 100 per second and match are dropped.
func (t *Tick) Log(message string, args ...any) { t.Host.Log(message, args...) }

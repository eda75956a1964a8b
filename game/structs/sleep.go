package structs

// CanSleep tells game.AsSleeper whether the game has Rules.NextDeadline.
func (m *match[S]) CanSleep() bool { return m.rules.NextDeadline != nil }

// NextDeadline implements game.Sleeper.
func (m *match[S]) NextDeadline() uint32 { return m.rules.NextDeadline(&m.state) }

// Emit sends an event to the game's backend; see [game.Tick.Emit]. The data is encoded like a result, and may be nil.
func (t *Tick) Emit(name string, data any) { t.Tick.Emit(name, t.encodeResult(data)) }

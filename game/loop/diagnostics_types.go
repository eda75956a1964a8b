package loop

import "github.com/overtime-server/overtime/game/internal/diagnostics"

// The node stores and shows what Match.Diagnostics returns. Games need none of these.
type (
	// Diagnostics is the bounded log that a match keeps of its players' connections and its own ticks.
	Diagnostics = diagnostics.Log
	// DiagnosedPlayer is a player's part of Diagnostics.
	DiagnosedPlayer = diagnostics.Player
	// Incident is a delay in Diagnostics.
	Incident = diagnostics.Incident
	// LagVerdict names the cause of lag at some time.
	LagVerdict = diagnostics.Verdict
)

// Milliseconds for which Diagnostics are kept, and by which a delay may be away from the time that it explains.
const (
	DiagnosticsRetention = diagnostics.Retention
	NearIncident         = diagnostics.Near
)

// DecodeDiagnostics reads what Match.Diagnostics returns. It fails if that is malformed, or of a later release.
func DecodeDiagnostics(b []byte) (*Diagnostics, error) { return diagnostics.Decode(b) }

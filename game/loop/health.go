package loop

import "time"

// linkHealth is what the server has measured about a player's connection since the match's record last took it.
type linkHealth struct {
	trip      time.Duration // the longest round trip; 0 if none was measured
	stall     time.Duration // the longest time for which the player's connection delivered nothing that was due
	corrected uint32        // samples whose claimed screen was corrected
	refused   uint32        // samples and commands that broke a limit
}

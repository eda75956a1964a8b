package game

// A Score is one entry in a match's scoreboard.
type Score struct {
	Player uint32 // the player's number, or 0 if this is a team's score
	Team   uint32
	Points int32
}

// Scorer is implemented by a [Match] that keeps scores. The server reads them for the admin API, leaderboards and
// ratings.
type Scorer interface {
	// Scores appends the current scores to s and returns the extended slice. It must not change the state. The admin
	// API shows the scores in this order, usually best first; leaderboards and ratings do not depend on it.
	Scores(s []Score) []Score
}

// FinalScore fixes a player's points for this round's leaderboards and ratings, for example when they cross the finish
// line. The points override the player's entry from [Scorer], and count as if the player had stayed to the end, even if
// they leave or disconnect.
//
// FinalScore can be called up to and including the tick of the player's EventLeave. A later call for the same player
// number replaces the points. Leaving and rejoining neither changes a final score nor makes up for having left earlier
// in the round. FinalScore has no effect for spectators, during an intermission, or without a store.
func (t *Tick) FinalScore(player uint32, points int32) { t.Host.FinalScore(player, points) }

package game

// A Viewpoint says whose view of a match somebody gets. At most one field is set. The zero value is the public view,
// which a spectator without a team has.
type Viewpoint struct {
	Player   uint32 // the number of a player: all that this player is sent
	Team     uint32 // a team: what its players know together, without what each has alone
	Overview bool   // the overview that the game allows
}

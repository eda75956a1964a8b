package game

// A Viewpoint says whose view of a match somebody gets. At most one field is set. The zero value is their own view:
// for a spectator without a team, the public one.
type Viewpoint struct {
	Player   uint32 // the number of a player: all that this player is sent
	Team     uint32 // a team: what its players know together, without what each has alone; or AnyTeam
	Overview bool   // the overview that the game allows
}

// AnyTeam, as [Viewpoint.Team], shows what is in sight of any player, without the rows of any team or player. A player
// at this viewpoint keeps their own rows and their team's. It needs Def.SightView.
const AnyTeam uint32 = 1<<32 - 1

const viewBit Channel = 1 << 28

// maxViewTeam is the highest team that has a viewpoint.
const maxViewTeam = uint32(viewBit) - 3

// Overview is the channel of those who watch the overview. Send messages to it, and put rows into it in Def.ViewRows.
const Overview = viewBit

// TeamView is like [Overview] for those who watch from a team's viewpoint. The team's players do not receive it.
func TeamView(team uint32) Channel { return viewBit + 1 + Channel(min(team, maxViewTeam+1)) }

// Viewpoint returns who receives [Overview] or a [TeamView]. For any other channel, ok is false.
func (c Channel) Viewpoint() (v Viewpoint, ok bool) {
	switch {
	case c == Overview:
		v.Overview = true
	case c > viewBit && c <= TeamView(maxViewTeam):
		v.Team = uint32(c - viewBit - 1)
	case c == TeamView(AnyTeam):
		v.Team = AnyTeam
	}
	return v, c >= viewBit && c < nearBit
}

// Channel returns the channel that sets v apart: [Own], [TeamView], [Overview], or [All] for the zero value.
func (v Viewpoint) Channel() Channel {
	switch {
	case v.Player != 0:
		return Own(v.Player)
	case v.Team != 0:
		return TeamView(v.Team)
	case v.Overview:
		return Overview
	}
	return All
}

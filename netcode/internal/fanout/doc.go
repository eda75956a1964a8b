// Package fanout makes the bytes of a state frame: coded once for each base, compressed once for each group.
//
// The rows of channel All, and of each team, are encoded once per state frame and base, and shared by everybody who has that base; nearly
// everybody has the frame before (stream). Members who are sent the same bytes form a group, which shares a compression window: the frame is deflated
// once, with references into what all of them were sent earlier (group). A member's own rows go into a message of their own, before the
// shared ones, and only when they differ from what the client predicts. Those, their texts and their messages enter no
// shared window; a member who gets many of them has a window of their own (private.go).
//
// The rows with a place are in channel game.Near: who looks from the same square of the map (package interest) is sent the same of them, and forms a group
// (near). Where many squares are looked from, members of all of them form a group, whose window has channel All only.
//
// A member who goes on being behind is sent fewer rows (partialView): those that matter most, as many as pass in a moment, and the rest as the
// client predicts it, which costs nothing (delta.Reduced). The state is then young and nearly right. It is a state of that member alone: its
// view hash is that of the rows that the client has, and a resume from it gets a keyframe. Such states come in frames with a base of
// 2 or more only: after a frame over one state frame, or a keyframe, a client has the match's rows.
// In an atomic game, and in a frame that messages follow, only linear fields are left out.
//
// The package writes to no connection and has no goroutine: a Fanout belongs to the goroutine of its match, which calls Next, Decide for each
// member and Build, and then State and Sent, or Missed, for each. For a member who does without the frame, it calls
// only Pause.
package fanout

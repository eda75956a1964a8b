// Package host owns the matches that run on this node, from their start to their result, and takes operators' commands
// for them. Every way in which a match leaves the node is an [Exit]; see lifecycle.go.
//
// A match knows nothing of the nodes that protect it: package failover tells it what to show ([Match.SetProtection])
// and which ticks another node has ([Match.Release]). So a command can be answered once it survives this node; see
// [Match.Commit].
package host

// Package cluster runs a game server node, alone or as part of a cluster.
//
// A [Node] hosts matches of the games in its [Config]. It serves players on one HTTP listener, and the admin API on
// another. In cluster mode, each match also has a standby and a witness on other nodes, so that it survives the failure
// of any one node. A node without a quorum reports that it cannot locate a match, not that the match is gone.
//
// Most programs call [github.com/overtime-server/overtime/cluster/server.Main], which adds flags, signal handling and
// maintenance commands. To embed a node in another program, use [Run], or [Start] and [Node.Stop].
//
// # Extending a node
//
//   - Config.Handler adds HTTP routes. They can identify a player with [Node.Who], create a match with [Node.Create],
//     and admit a player to it with [Node.Place].
//   - Config.SignIn adds identity providers, and Config.OnAuth decides who may play.
//   - [Serve] provides a function that game logic can call, and [Invoke] calls a method of a running match.
//   - Config.OnResult writes leaderboards and ratings. [ReadSave] and [UpdateSave] access players' saves.
//
// # Persistence
//
// With Config.Data, a node stores its signing key and the results of matches. With Config.Durable, running matches also
// survive a restart. Config.Store is the database for players' progress and, in a cluster, for worlds and sleeping
// matches.
//
// Package [github.com/overtime-server/overtime/cluster/admin] documents the admin API. [Architecture] describes the
// internal packages, and what happens when a node fails.
//
// [Architecture]: https://github.com/overtime-server/overtime/blob/main/docs/contributing/architecture.md#data-flows
package cluster

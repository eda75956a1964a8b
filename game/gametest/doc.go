// Package gametest runs games without a server, and checks that they meet the requirements of package game.
//
// [Check] plays random matches to test determinism, saving and loading, prediction and sleep:
//
//	func TestContract(t *testing.T) { gametest.Check(t, mygame.Game(), gametest.Options{}) }
//
// It also reads the game's source for common mistakes. [CheckVersions] adds the test of upgrades: it keeps a saved
// state and the stored types of each version in a folder, and compares later versions with them.
//
// [Sim] runs one match in memory, a tick at a time, for unit tests, balancing and benchmarks. Its bots see only what
// their clients would receive. [Cluster] runs several matches that transfer players to each other.
//
// Everything in this package is deterministic: the same seed produces the same run. Its types are not safe for
// concurrent use.
package gametest

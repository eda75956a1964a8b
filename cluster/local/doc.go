// Package local runs one match without a server, in a Web Worker. It is exported for the programs that the overtime
// command generates; a game has no use for it.
//
// The match is that of packages netcode and loop, and its bots are those of a node. Connections are pipes in memory. A
// [Match] adds what a node would: tokens, saves, the answers to calls, and a stored state. It knows nothing of
// browsers. Only Serve does, whose other side is netcode/web/src/local/worker.ts.
//
// What is stored is a set of entries, which change together:
//
//	match     a journal with one checkpoint, once a person has had a seat
//	rollback  the game.Def.OldestRollback of the version that has written it, in decimal
//	bots      how many the page has asked for, in decimal
//	save/ID   a player's save as of that checkpoint, in JSON
//	kept/TIME an earlier entry match that could not be continued; nothing reads or replaces it
package local

// Package statetest has no code, only the property tests of state synchronization: games on random struct types are
// played through a server and the Go and TypeScript clients, in virtual time and over bad links.
//
// Every tree that a client shows must be that player's view of some tick, apart from linear values. A reply, message or
// result must come after the state of its tick, and none may be lost. The add and remove callbacks must reproduce the
// tree. The expected views come from a model that reads the struct tags by itself.
//
// Two matches that differ only in what the model hides from a viewer must send that viewer the same messages at the
// same times, after inflating.
//
//	go test ./netcode/internal/statetest -seeds 500        # more runs
//	go test ./netcode/internal/statetest -seed 17 -seeds 1 # one run
//	go test ./netcode/internal/statetest -types 2          # write other types; then test again
//
// The TypeScript client is the bundle in netcode/web/dist. Without Node.js, only the Go client is tested.
package statetest

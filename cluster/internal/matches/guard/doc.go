// Package guard decides which node owns a match. A [Guard] is a pure state machine for one match on one node: it has
// no clock, goroutine or I/O.
//
// The members of a match are a [List] of owner, standby and witness. Each change of that list is one instance of
// single-decree Paxos among the current members. An owner that has a standby releases a tick to players only after the
// standby has acknowledged it in the current epoch, so every later owner has all that players have seen.
//
// One goroutine at a time passes events to a guard, and executes the actions that it returns. [Ownership] describes
// the protocol, how to drive a guard, and the assumptions on which its safety depends.
//
// [Ownership]: https://github.com/overtime-server/overtime/blob/main/docs/contributing/ownership.md
package guard

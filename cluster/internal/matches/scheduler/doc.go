// Package scheduler finds the nodes that take a match: an owner, a standby and a witness, or a node to move it to. It ranks the nodes that
// are there (package place), asks the first for their load, and has one keep room. The other side of these questions is here too: the room that
// this node keeps for matches that are about to come.
package scheduler

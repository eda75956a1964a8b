// Package directory says which node owns which match. Every node holds a copy of all records; the package keeps the
// copies equal but sends nothing itself.
//
// A record is written by the owner of its epoch alone, spread to every member in best-effort messages (Append,
// Messages, Parse, Apply) and repaired by digests in push/pull (Digest, Diff, Sums, Unmatched, Apply). Records of a
// match are totally ordered (Newer), Apply keeps the greatest, so messages may be lost, doubled and come in any order.
// What a node does not have says nothing about others: no digest ever deletes a record.
//
// A record is a hint. Only a welcome of the owner proves that it owns a match; a wrong guess is answered "not mine" with
// the record of the node that was asked.
//
// # Ends
//
// A match ends with a tombstone: Ended, written by its owner, or Lost, written by every node that sees its owner dead. A
// tombstone carries its age, so it is gone everywhere EndedFor or lostFor after it was made, however often it was copied.
// A live record that was hidden somewhere meanwhile does not revive: an owner that is shown a record of itself
// which it no longer knows answers with a new tombstone, and live records of an owner that has been dead or unknown for
// DropAfter are dropped and no longer taken.
//
// # Deaths
//
// The caller tells which owners are alive, suspect and dead; the directory decides what becomes of their records. A
// partition looks like many deaths, and the first of them are seen while a majority still seems to be there. So nothing
// is declared lost before no further death came for settleAfter, and a death without majority takes back every declaration
// that is still waiting. When the partition heals, nodes come back one by one, and the first of them may make a majority: so
// that, and every return, restarts the wait. A declaration may still be wrong, because a frozen node looks dead.
// Its owner then finds it in lost of Apply, and outbids it with the next epoch (see cluster/internal/matches/guard): a live record beats
// Lost of the same epoch. So for DoubtFor, Lost alone is no reason to tell anybody that a match is over.
//
// All methods of Directory may be called from any goroutine. Time is an argument; it must not run backwards by much.
package directory

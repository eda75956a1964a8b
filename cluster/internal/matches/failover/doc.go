// Package failover keeps each match on three nodes: the owner runs it, the standby has a copy of it, and the witness only votes. When the owner
// dies the standby continues the match, if the witness agrees; when another one of the three dies it is replaced.
//
// For each match that this node has a part in there is a group: it asks package guard what to do, tells it what happened, and does
// what it says. Package replica carries the journal from the owner to the standby. Planned moves and drains are the same steps without a death.
package failover

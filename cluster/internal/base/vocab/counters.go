package vocab

import (
	"time"

	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/netcode"
)

// RuntimeCounters are those of cluster.RuntimeStatus, by name.
type RuntimeCounters struct {
	Events map[string]uint64
	Now    map[string]float64
}

// Counters are the plain counters that /metrics reads. They are never reset while the node runs.
type Counters struct {
	Net                *netcode.Stats
	Games              map[string]*loop.Stats // by game
	Matches            map[string]int         // running, by game
	Sleeping           int                    // sleeping matches
	Players            int                    // seats taken in running matches
	Limited            uint64                 // guest and quickplay requests refused by the rate limit
	BytesIn, BytesOut  uint64                 // on the sockets of players
	Unprotected        map[string]int         // running matches that would not survive the loss of their owner, by reason
	Cluster            *ClusterCounters       // nil: a single node
	Crowded            uint64                 // connections refused because too many were unauthenticated
	EndingsDropped     uint64                 // results that were dropped before their players' seat hold was over
	DiagnosticsDropped uint64                 // of matches, before the store had them
	NotReady           bool                   // players should not be sent to this node
	Webhook            *WebhookCounters       // nil: results are delivered nowhere
	WebhookFailures    map[string]uint64      // deliveries that failed, by reason: a status, or one of a few words
	Store              *StoreCounters         // nil: the node has no store
	Tickets            *TicketCounters
	Lobby              *LobbyCounters // nil: not known

	Runtimes map[string]RuntimeCounters // by name

	Exits        map[string]uint64      // matches that have left this node, by the way in which they left
	Stored       map[string]int         // matches whose state waits for other nodes: parked, abandoned
	MatchFormat  int                    // highest of the matches that run, and that new ones get
	FoldersAway  int                    // data folders of stopped nodes that may hold parked matches
	Certificates map[string]Certificate // by listener: players, admin
	CapacityUsed float64                // 1: the node takes no more matches

	DifferencesUsed float64 // share of the budget for state differences on the disk and within the zone

	Services map[string]ServiceCounters // by name

	Checkpoints map[string]uint64 // writes to the store, by outcome; nil: the node writes none
	Claims      map[string]uint64 // matches that this node has continued from the store: woken, revived
	Transfers   map[string]uint64 // by outcome; nil: no game accepts any

	EntriesRefused    map[string]uint64 // attempts of players to enter a match that have failed, by reason
	Stopped           map[string]int    // stored matches that this node knows not to run: failed, unloadable
	Hung              map[string]int    // calls of games that have been given up, by match
	CoresLost         int               // those of them that keep a core busy
	Worlds, MaxWorlds int               // in the whole cluster

	Region     string                   // of this node
	RoundTrips map[string]time.Duration // to each region; empty if the cluster has only one

	MemoryUsed, MemoryLimit int64  // bytes; 0 if no limit is known
	MemoryRefusals          uint64 // requests for room that were refused for lack of memory
	RequestsShed            uint64 // requests of players that were refused for lack of CPU time

	Reports map[string]uint64 // of players, by outcome: accepted, repeated or evicted
	Replays ReplayCounters
	Topics  TopicCounters

	Audit map[string]uint64 // writes of the audit trail to the store, by outcome: stored, failed or dropped
}

// ReplayCounters describe the replays on one node.
type ReplayCounters struct {
	Bytes     int64             // in the data folder
	Unchecked int               // replays that may lack a second copy
	TicksLost uint64            // because too many waited
	Segments  map[string]uint64 // by outcome
}

// TopicCounters are the publications that have passed through one node.
type TopicCounters struct {
	Keys          int               // that its matches hear
	Server        map[string]uint64 // of the server's own code: published, or why they were refused
	Sent, Batches uint64            // to other nodes
	Dropped       map[string]uint64 // by reason
}

// ServiceCounters are the calls of one service on one node.
type ServiceCounters struct {
	Running, Queued int
	Calls           map[string]uint64 // that have ended, by outcome: ok, error, panic, refused or cancelled
	Busy            time.Duration     // that its function took in those
}

// Certificate is the state of a listener's TLS certificate.
type Certificate struct {
	Issued, Expires time.Time // zero if there is none yet
	Problem         string    // why the last attempt to obtain or read a new one failed; "": it did not
}

// LobbyCounters are the lobby's quorum as one node sees it.
type LobbyCounters struct {
	Available         bool // tickets, quickplay and idempotency keys work
	Voters, Reachable int  // nodes that hold the lobby's state, and how many of them are reachable
}

// ClusterCounters are about the other nodes.
type ClusterCounters struct {
	Members map[string]int    // nodes in the view, by state: alive, left, dead
	Parts   map[string]int    // matches that this node has a role in, by role: owner, other
	Gauges  map[string]int    // other things that there are now, by name
	Totals  map[string]uint64 // counted since the start, by name
	Errors  map[string]uint64 // counted since the start, by name: should stay 0, or small
}

// WebhookCounters are about the delivery of results.
type WebhookCounters struct {
	Pending   int  // results that wait
	Open      bool // the circuit breaker is open: the receiver does not answer
	Delivered uint64
	Attempts  uint64 // deliveries that failed and are tried again
	Dropped   uint64 // results dropped because too many waited, or could not be written to disk
}

// StoreCounters are about the store, and the spool of writes that wait for it.
type StoreCounters struct {
	Available           bool // the store answers and takes writes
	Spooled, SpoolLimit int
	Oldest              time.Duration // that a write has been in the spool
	Written             uint64        // results and saves
	Failed              uint64        // queries
	RefusedSaves        uint64
	RefusedEntries      uint64 // after which the player tries again
	Lost                uint64 // matches that ended with writes that the spool did not take
	Retaken             uint64 // leases of saves that the database had lost

	// Results and saves that have changed nothing, by cause. RefusedSaves is the sum of the last three.
	Repeated, Deferred, Taken, Deleted uint64

	Grants         GrantCounters
	OnDeleteFailed uint64 // runs of Config.OnDelete
	OnResultFailed uint64 // runs of Config.OnResult

	GuestsExpired uint64 // that this node has deleted because they were unused
	FailedBatches uint64 // of queries, which may have succeeded alone afterwards
	Schema        int    // version of the tables; 0 until the store has answered
}

// GrantCounters are the grants that a node has sent to the store, and its offers of grants to matches.
type GrantCounters struct {
	Sent, Refused      uint64
	Accepted, Declined uint64
	Overflowed         uint64 // those of Refused whose players had a full backlog
}

// TicketCounters are about matchmaking: those of now are 0 but on the lobby's leader, the others count what happened
// while it was on this node.
type TicketCounters struct {
	Queues    int
	Waiting   int // tickets
	Proposed  int // tickets whose match is being created
	Backfills int // running matches that look for players

	Added, Removed, Assigned, Expired uint64 // tickets
	Matches                           uint64 // created
	Fills                             uint64 // proposals that filled running matches
	Failed                            uint64 // matches that could not be created
	Strays                            uint64 // always 0
	Lost                              uint64 // always 0
	KeysDropped                       uint64 // idempotency keys that were forgotten before their time, since there were too many
	Cycles                            uint64
	CycleTime, LongestCycle           time.Duration // of all cycles together, and of the longest

	Accepting                  int    // tickets in a ready check
	Accepted, Declined, Lapsed uint64 // ready checks
	Offences, KeptPlaces       uint64 // of players
}

package matchfile

import (
	"slices"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
)

// Status says what had become of a match when its file was started. The values are stored.
type Status string

// The statuses.
const (
	Marker    Status = "marker"    // running; the file has no state
	Running   Status = "running"   // running, and the file or checkpoint follows it
	Suspended Status = "suspended" // its single node has stopped
	Parked    Status = "parked"    // its node has stopped, after the others had voted themselves out
	GivenUp   Status = "given_up"  // its node lost its quorum or crashed; other nodes may have continued it
	Sleeping  Status = "sleeping"
)

// Description is what a node knows of a match besides its state.
type Description struct {
	Status Status          `json:"status"`
	Time   time.Time       `json:"time"`          // of this description
	Wake   time.Time       `json:"wake,omitzero"` // of a sleeping match; zero if it has no deadline
	Spec   vocab.MatchSpec `json:"spec"`
	Key    []byte          `json:"key_hash,omitempty"` // of the idempotency key that created the match
	Match  vocab.Match     `json:"match"`              // as the API last showed it

	Hang Hang `json:"hang,omitzero"`

	Nodes   int      `json:"nodes,omitempty"`      // size of the cluster
	Members []string `json:"members,omitempty"`    // data folders of its standby and witness, or else their node ids
	Epoch   uint32   `json:"next_epoch,omitempty"` // in which a parked match continues

	// Of a file that has followed its match in a cluster. Its status is GivenUp.
	Anchor string   `json:"anchor,omitempty"` // of the data folder; in a copy of that, the file is only a marker
	Heirs  []string `json:"heirs,omitempty"`  // like Members: those of which one was the next owner, if there was any

	// Of a checkpoint; see store.Checkpoint.
	FencingToken int64  `json:"generation,omitempty"`
	First        uint32 `json:"first_tick,omitempty"`
	Synced       uint32 `json:"synced_tick,omitempty"`
}

// ClusterSize returns the number of nodes that the cluster had.
func (d *Description) ClusterSize() int { return max(d.Nodes, 1+len(d.Members)) }

// FolderOf returns the entry of Members for the standby or the witness, and "" for other nodes.
func (d *Description) FolderOf(node string) string {
	i := slices.Index(d.MemberNodes(), node)
	if i < 0 || i >= len(d.Members) {
		return ""
	}
	return d.Members[i]
}

// MemberNodes returns the ids of the standby and the witness, as far as there were any.
func (d *Description) MemberNodes() []string {
	return slices.DeleteFunc([]string{d.Match.Standby, d.Match.Witness}, func(id string) bool { return id == "" })
}

// OnlyCopy reports whether no other node can have continued the match.
func (d *Description) OnlyCopy() bool {
	if d.Followed() {
		return len(d.Members)+len(d.Heirs) == 0
	}
	return d.Status != Marker && d.Status != GivenUp
}

// Followed reports whether the file has had the ticks of a match in a cluster, until that left or its node crashed.
func (d *Description) Followed() bool { return d.Status == GivenUp && d.Anchor != "" }

// Crashed reports whether a file with a state was not written at the end of its match's run.
func (d *Description) Crashed() bool { return d.Status == Running || d.Followed() }

package cluster

import (
	"cmp"

	"github.com/overtime-server/overtime/cluster/internal/nodes/member"
	"github.com/overtime-server/overtime/cluster/internal/nodes/upgrade"
	"github.com/overtime-server/overtime/game/journal"
)

// formatForAllNames came with the first release that accepts a token whatever characters its name has.
const formatForAllNames = journal.Format10

func (n *Node) openUpgrade() {
	n.upgrade = upgrade.Open(upgrade.Config{
		Peers: n.peers, Log: n.cfg.Log, Data: n.cfg.Data, Requested: journal.Format(n.cfg.ConfirmFormat),
		Previous: cmp.Or(n.cfg.env.PreviousFormat, previousFormat), Development: n.cfg.devURL != "",
	})
	n.keys.LimitNames(func() bool { return n.upgrade.Format() < formatForAllNames })
}

// startUpgrade comes before any match starts or continues.
func (n *Node) startUpgrade() {
	var db upgrade.Database
	if n.progress != nil {
		db = n.progress.DB
	}
	n.upgrade.Start(db)
}

// admitNode is member.Config.Admit.
func (n *Node) admitNode(m member.Meta) error { return cmp.Or(admitRelease(m), n.upgrade.Admit(m)) }

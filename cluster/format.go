package cluster

import (
	"cmp"

	"github.com/overtime-server/overtime/cluster/internal/nodes/member"
	"github.com/overtime-server/overtime/cluster/internal/nodes/upgrade"
	"github.com/overtime-server/overtime/game/journal"
)

func (n *Node) openUpgrade() {
	n.upgrade = upgrade.Open(upgrade.Config{
		Peers: n.peers, Log: n.cfg.Log, Data: n.cfg.Data, Requested: journal.Format(n.cfg.ConfirmFormat),
		Previous: cmp.Or(n.cfg.env.PreviousFormat, previousFormat), Development: n.cfg.devURL != "",
	})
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

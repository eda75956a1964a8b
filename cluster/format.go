package cluster

import (
	"github.com/overtime-server/overtime/cluster/internal/nodes/upgrade"
	"github.com/overtime-server/overtime/game/journal"
)

func (n *Node) openUpgrade() {
	n.upgrade = upgrade.Open(upgrade.Config{
		Peers: n.peers, Log: n.cfg.Log, Data: n.cfg.Data, Requested: journal.Format(n.cfg.ConfirmFormat),
		Development: n.cfg.devURL != "", Refused: func(err error) { n.failed <- err },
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

package cluster

import (
	"fmt"
	"path/filepath"

	"github.com/overtime-server/overtime/cluster/internal/nodes/files"
	"github.com/overtime-server/overtime/cluster/internal/players/queuefile"
)

// Reload reloads and logs the files with keys, certificates, the webhook secret, the operators, and the queue and
// player configuration. If a file is invalid, Reload returns an error and changes nothing.
//
// Use it to rotate keys without a restart: tokens and gossip are signed with the first key in Config.SecretFile, and
// verified with all of them.
func (n *Node) Reload() error {
	_, err := n.files.Reload()
	return err
}

// secretsArePrivate looks who else may use the files with secrets.
func (n *Node) secretsArePrivate() error {
	c, own := &n.cfg, ""
	if c.SecretFile == "" && c.Data != "" {
		own = filepath.Join(c.Data, files.SecretName)
	}
	return files.Private(c.Log, c.SecretFile, own, c.Webhook.SecretFile, c.TLSKey, c.AdminTLSKey, c.AdminKeyFile, c.ReadKeyFile)
}

// adminKeys returns the keys of the admin API, from their files where there are any.
func (n *Node) adminKeys() (operate, read string, err error) {
	if operate, err = files.Value(n.cfg.AdminKeyFile, n.cfg.AdminKey); err == nil {
		read, err = files.Value(n.cfg.ReadKeyFile, n.cfg.AdminReadKey)
	}
	if err != nil {
		return "", "", fmt.Errorf("admin key: %w", err)
	}
	return operate, read, nil
}

// sources are the files that a node reads anew.
func sources(n *Node) []files.Source {
	return []files.Source{
		{Name: "secrets", Read: func() (func() error, error) { return nil, n.secretsArePrivate() }},
		{Name: "keys", Read: n.readKeys},
		{Name: "certificate", Read: func() (func() error, error) { return n.cert.Reload() }},
		{Name: "admin certificate", Read: func() (func() error, error) { return n.adminCert.Reload() }},
		{Name: "admin keys", Read: func() (func() error, error) {
			if n.cfg.AdminKeyFile == "" && n.cfg.ReadKeyFile == "" {
				return nil, nil
			}
			operate, read, err := n.adminKeys()
			return func() error { return n.api.SetKeys(operate, read) }, err
		}},
		{Name: "operators", Read: func() (func() error, error) {
			if n.roster == nil {
				return nil, nil
			}
			return n.roster.Reload()
		}},
		{Name: "webhook secret", Read: func() (func() error, error) {
			use, err := n.results.Reload()
			if use == nil {
				return nil, err
			}
			return func() error { use(); return nil }, nil
		}},
		{Name: "players", Read: n.reloadPlayers},
		{Name: "rules of queues", Read: func() (func() error, error) {
			if n.cfg.Queues == "" {
				return nil, nil
			}
			queues, err := queuefile.ReadQueues(n.cfg.Queues, n.cfg.Games, n.cfg.Log)
			return func() error {
				n.useQueues(queues)
				return nil
			}, err
		}},
	}
}

// readKeys reads the keys of players' tokens and of gossip.
func (n *Node) readKeys() (use func() error, err error) {
	if n.cfg.SecretFile == "" {
		return nil, nil
	}
	keys, err := files.Keys(n.cfg.SecretFile, n.cfg.Data)
	return func() error {
		if err := n.keys.Replace(keys); err != nil || n.peers.Members() == nil {
			return err
		}
		return n.peers.Members().SetKeys(files.GossipKeys(keys))
	}, err
}

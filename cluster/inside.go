package cluster

import "github.com/overtime-server/overtime/cluster/internal/tools/inside"

func init() {
	inside.EnvironmentOf = func(config any) *inside.Environment { return &config.(*Config).env }
	inside.LacksData = func(config any) (bool, string) { return config.(*Config).lacksData() }
	inside.PredictStart = func(config any) ([]string, error) { return config.(*Config).predictStart() }
	inside.SettingsOf = func(config any) inside.Settings { return config.(*Config).settings() }
	inside.PartsOf = func(node any) (inside.Parts, any) {
		n := node.(*Node)
		return inside.Parts{
			ID: n.id, API: n.api, Durable: n.durable, Edge: n.edge, Failover: n.failover, Host: n.host,
			Identities: n.identities, Keys: n.keys, Limiter: n.limiter, Lobby: n.lobby, Locator: n.locator,
			Operator: operator{n, n.host}, Outbox: n.outbox, Peers: n.peers, PlayerListener: n.player,
			Players: n.players, Progress: n.progress, Results: n.results, Router: n.router, Scheduler: n.scheduler,
			Stats: n.stats, Worlds: n.worlds, Unready: n.unready, AwaitFormat: n.upgrade.Await,
			Close: func() {
				n.closeAll()
				n.servers.Wait()
			},
		}, &n.cfg
	}
}

func (c *Config) settings() inside.Settings {
	c.clean()
	return inside.Settings{
		Games: &c.Games, Log: &c.Log, Env: &c.env,
		Listen: &c.Listen, Admin: &c.Admin, Gossip: &c.Gossip, Link: &c.Link, Join: &c.Join, Proxy: &c.Proxy,
		AdminKey: &c.AdminKey, AdminKeyFile: &c.AdminKeyFile, SecretFile: &c.SecretFile, Operators: &c.Operators,
		Data: &c.Data, Durable: &c.Durable, Store: &c.Store, Record: &c.Record, ConfirmFormat: &c.ConfirmFormat,
		ReplayMaxBytes: &c.ReplayMaxBytes, EmptyAfter: &c.EmptyAfter, RecordLast: &c.recordLast,
		DevURL: &c.devURL, DevReplays: &c.devReplays, DevRoutes: &c.devRoutes, Ahead: &c.ahead,
		Unpublish: func() {
			c.Public, c.Domains = "", nil
			c.Advertise, c.AdvertiseLink = "", ""
			c.TLSCert, c.TLSKey = "", ""
			c.AdminTLSCert, c.AdminTLSKey = "", ""
		},
	}
}

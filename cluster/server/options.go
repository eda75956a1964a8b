package server

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"maps"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/base/address"
	"github.com/overtime-server/overtime/cluster/internal/storage/durable/history"
	"github.com/overtime-server/overtime/netcode"
)

// options are the flags of serve. Most are bound to fields of the Config, whose values are their defaults.
type options struct {
	cluster.Config
	rulesDir string
	store    string
	route    string
	twoNodes string
	proxies  []string
	guests   bool
	seats    int

	publicBoards bool
}

// serveOptions defines the flags of serve.
func (c *Call) serveOptions() *options {
	o := &options{Config: c.program.Config}
	c.group("Listeners", func() { o.listenerFlags(c.Flags) })
	c.group("TLS", func() { o.tlsFlags(c.Flags) })
	c.group("Authentication", func() { o.authenticationFlags(c.Flags) })
	c.group("Games", func() { o.gameFlags(c.Flags) })
	c.group("Cluster", func() { o.clusterFlags(c.Flags) })
	c.group("Limits", func() { o.limitFlags(c.Flags) })
	c.group("Storage", func() { o.storageFlags(c.Flags) })
	if c.program.Flags != nil {
		c.program.Flags(c.Flags)
	}
	return o
}

func (o *options) listenerFlags(f *flag.FlagSet) {
	f.StringVar(&o.Listen, "listen", cmp.Or(o.Listen, "127.0.0.1:8080"), "`ADDRESS` that players connect to")
	f.StringVar(&o.Admin, "admin", cmp.Or(o.Admin, "127.0.0.1:8081"),
		"`ADDRESS` of the admin API and console; outside loopback it requires an admin key")
	f.StringVar(&o.Public, "public-url", o.Public,
		"`ADDRESS` at which clients reach this node; by default derived from the request or the advertised address")
	f.Var(listOf(&o.Origins), "origins",
		"comma-separated web `ORIGINS` allowed besides the server's own; also https://*.example.com or *")
	for _, p := range o.TrustedProxies {
		o.proxies = append(o.proxies, p.String())
	}
	f.Var(listOf(&o.proxies), "proxies",
		"comma-separated `NETWORKS` of trusted proxies, such as 10.0.0.0/8; loopback is always trusted")
	f.StringVar(&o.ProxyHeader, "proxy-header", o.ProxyHeader,
		"`HEADER` in which trusted proxies send the client's address; by default X-Forwarded-For, else Forwarded")
	f.BoolVar(&o.NoCompression, "no-compression", o.NoCompression,
		"disable WebSocket compression if a proxy breaks it; doubles the traffic")
}

func (o *options) tlsFlags(f *flag.FlagSet) {
	f.Var(listOf(&o.Domains), "domain", "comma-separated DNS `NAMES` to obtain and renew a certificate for, "+
		"accepting the CA's terms; requires a data folder and changes the default of --listen to :443")
	f.StringVar(&o.ACMEURL, "acme-url", o.ACMEURL, "`URL` of the ACME directory for --domain; by default Let's Encrypt")
	f.StringVar(&o.ACMEEmail, "acme-email", o.ACMEEmail, "contact `ADDRESS` given to the CA for --domain; optional")
	f.StringVar(&o.TLSCert, "tls-cert", o.TLSCert, "PEM `FILE` with the certificate chain for --listen")
	f.StringVar(&o.TLSKey, "tls-key", o.TLSKey, "PEM `FILE` with the private key for --tls-cert")
	f.StringVar(&o.AdminTLSCert, "admin-tls-cert", o.AdminTLSCert, "PEM `FILE` with the certificate chain for --admin")
	f.StringVar(&o.AdminTLSKey, "admin-tls-key", o.AdminTLSKey, "PEM `FILE` with the private key for --admin-tls-cert")
}

func (o *options) authenticationFlags(f *flag.FlagSet) {
	f.BoolVar(&o.guests, "guests", !o.NoGuests, "allow players who have no token from your backend")
	f.StringVar(&o.Players, "players", o.Players,
		"`FILE` with the sign-in providers, queues and leaderboards for players, reloaded on SIGHUP")
	f.BoolVar(&o.publicBoards, "public-boards", false,
		"show everybody the ids and names of your backend's players on all leaderboards")
	f.StringVar(&o.SecretFile, "secret-file", o.SecretFile,
		"`FILE` with the signing keys for player tokens, one 32-byte key in base64 per line")
	f.StringVar(&o.AdminKeyFile, "admin-key-file", o.AdminKeyFile,
		"`FILE` with the admin key; alternative to OVERTIME_ADMIN_KEY")
	f.StringVar(&o.ReadKeyFile, "admin-read-key-file", o.ReadKeyFile,
		"`FILE` with a read-only admin key; alternative to OVERTIME_ADMIN_READ_KEY")
	f.StringVar(&o.Operators, "operators", o.Operators,
		"`FILE` with the people who may use the admin API and console, and their roles; changes apply by themselves")
}

func (o *options) gameFlags(f *flag.FlagSet) {
	f.IntVar(&o.Bots, "bots", o.Bots, "number of bots in each quickplay match of the first game")
	f.IntVar(&o.seats, "seats", 0, "default number of players per match of the first game; 0 uses the game's own")
	f.StringVar(&o.Queues, "queues", o.Queues, "`FILE` with the matchmaking queue configuration, reloaded on SIGHUP")
	f.BoolVar(&o.UnpolledTickets, "unpolled-tickets", o.UnpolledTickets,
		"match a player's ticket for 40s after its creation or last poll, and not only while it is polled")
	f.StringVar(&o.rulesDir, "rules", "",
		"`DIR` with prediction modules; by default the embedded ones, or the folder rules next to this program")
	f.DurationVar(&o.EmptyAfter, "empty-after", cmp.Or(o.EmptyAfter, 5*time.Second),
		"end a match that has had no players and no held seats for this long")
	f.DurationVar(&o.SeatHold, "seat-hold", cmp.Or(o.SeatHold, time.Minute),
		"how long a disconnected player's seat is held")
}

func (o *options) clusterFlags(f *flag.FlagSet) {
	f.StringVar(&o.Gossip, "gossip", o.Gossip,
		"`ADDRESS` for membership gossip (TCP and UDP); enables cluster mode and requires --secret-file")
	f.StringVar(&o.ClusterName, "cluster-name", cmp.Or(o.ClusterName, "overtime"),
		"`NAME` of the cluster; nodes with different names never join each other")
	f.Var(listOf(&o.Join), "join", "comma-separated `ADDRESSES` of seed nodes; a DNS name may resolve to several")
	f.StringVar(&o.Advertise, "advertise", o.Advertise,
		"`ADDRESS` at which other nodes reach --gossip; by default --gossip, "+
			"or the address from which --join is reached")
	f.StringVar(&o.Link, "link", o.Link, "`ADDRESS` for traffic between nodes; by default the port after --gossip")
	f.StringVar(&o.AdvertiseLink, "advertise-link", o.AdvertiseLink,
		"`ADDRESS` at which other nodes reach --link; by default its port on the host of --advertise")
	f.StringVar(&o.Region, "region", o.Region, "`NAME` of this node's region, which matches can request")
	f.StringVar(&o.Zone, "zone", o.Zone, "`NAME` of this node's availability zone; matches are protected across zones")
	route := "redirect"
	if o.Proxy {
		route = "proxy"
	}
	f.StringVar(&o.route, "route", route,
		"`MODE` for players whose match is on another node: redirect, or proxy if they cannot reach that node")
	f.StringVar(&o.twoNodes, "two-nodes", string(cmp.Or(o.TwoNodes, cluster.TwoNodesSafe)),
		"`POLICY` when one of only two nodes fails: safe (wait for it) or available (a match may run twice)")
	f.BoolVar(&o.NoForcedRecovery, "no-forced-recovery", o.NoForcedRecovery,
		"without a quorum, keep matchmaking down until the dead nodes are removed, "+
			"instead of resuming after 10 minutes")
	f.DurationVar(&o.StopWithin, "grace", cmp.Or(o.StopWithin, 30*time.Second),
		"graceful shutdown timeout; all but the last 5s can be spent migrating matches")
}

func (o *options) limitFlags(f *flag.FlagSet) {
	perCore := func(programs int) string {
		if programs != 0 {
			return ""
		}
		return "; the default is for each core"
	}
	f.IntVar(&o.MaxMatches, "max-matches", cmp.Or(o.MaxMatches, 1000),
		"maximum number of concurrent matches"+perCore(o.MaxMatches))
	f.Float64Var(&o.Rooms, "rooms", max(0, cmp.Or(o.Rooms, 0.5)),
		"`SHARE` of --max-matches that players may create as rooms; 0 turns rooms off")
	f.IntVar(&o.MaxWorlds, "max-worlds", cmp.Or(o.MaxWorlds, 100_000),
		"maximum number of worlds in the whole cluster, asleep or not")
	f.IntVar(&o.MaxPlayers, "max-players", cmp.Or(o.MaxPlayers, 20000),
		"maximum number of players, including promised seats"+perCore(o.MaxPlayers))
	f.Var((*coresValue)(&o.ReservedCores), "reserved-cores",
		"`CORES` that the node gets however busy its machine is, such as 2 or 500m; it uses more while they are idle")
	f.IntVar(&o.MaxRedundant, "max-redundant", cmp.Or(o.MaxRedundant, 1500),
		"maximum number of redundant connections, three for each player who sees packet loss; 0 turns them off"+
			perCore(o.MaxRedundant))
	f.IntVar(&o.PlayerRate, "player-rate", cmp.Or(o.PlayerRate, 10),
		"HTTP requests per second per player; the burst is six times this")
	f.IntVar(&o.AddressRate, "address-rate", o.AddressRate,
		"HTTP requests per second per client address; by default 30 times --player-rate")
	f.IntVar(&o.AddressCodes, "address-codes", cmp.Or(o.AddressCodes, 400),
		"burst of wrong room codes per client address; after it, one is allowed every 3s")
	f.IntVar(&o.AddressMatches, "address-matches", o.AddressMatches,
		"maximum number of matches that one client address has started; "+
			"by default a third of --max-matches if that is given, and else 334")
	f.IntVar(&o.AdminRate, "admin-rate", cmp.Or(o.AdminRate, 50),
		"admin requests per second per client address; the burst is four times this")
}

func (o *options) storageFlags(f *flag.FlagSet) {
	f.StringVar(&o.Data, "data", o.Data,
		"`DIR` for the signing key, running matches, results and players' progress; "+
			"by default ./data on a single node, and none in a cluster")
	f.IntVar(&o.ConfirmFormat, "confirm-format", o.ConfirmFormat,
		"after an upgrade, use match format `N` and its SQL schema, "+
			"which rules out going back to releases without them")
	f.BoolVar(&o.Durable, "durable", true,
		"save running matches in --data, so that they continue after a restart and can sleep")
	o.History = max(0, cmp.Or(o.History, history.DefaultSpan))
	f.Var((*daysValue)(&o.History), "history",
		"`TIME` for which worlds keep earlier states, such as 30d; 0 turns that off")
	f.Var((*daysValue)(&o.GuestExpiry), "guest-expiry",
		"delete the data of guests who have not played for this `TIME`, such as 365d; 0 keeps it")
	f.StringVar(&o.store, "store", "", // not Config.Store, whose password the help would show
		"`DATABASE` for leaderboards, ratings, saves and bans: a postgres:// URL, an SQLite file or off; "+
			"on a single node by default players.db in --data")
	f.BoolVar(&o.NewStore, "new-store", o.NewStore,
		"start on an empty --store although players.db in --data has players; copy-store would take them along")
	f.StringVar(&o.Record, "record", o.Record, "`DIR` for match recordings, which the replay command reads")
	f.Var((*bytesValue)(&o.RecordMaxBytes), "record-max-size",
		"delete the oldest recordings above this total `SIZE`, such as 20GB")
	f.Var((*daysValue)(&o.RecordMaxAge), "record-max-age", "delete recordings older than this `TIME`, such as 7d")
	f.Var((*bytesValue)(&o.ReplayMaxBytes), "replay-max-size",
		"delete the oldest replays in --data above this total `SIZE`; by default 10GB")
	f.Var((*daysValue)(&o.ReplayMaxAge), "replay-max-age", "delete replays older than this `TIME`; by default 7d")
	f.StringVar(&o.Webhook.URL, "webhook", o.Webhook.URL,
		"`URL` that match results are posted to; requires a data folder and --webhook-secret-file")
	f.StringVar(&o.Webhook.SecretFile, "webhook-secret-file", o.Webhook.SecretFile,
		"`FILE` with the secret that signs webhook requests, at least 16 bytes")
	f.BoolVar(&o.Webhook.Events, "webhook-events", o.Webhook.Events,
		"also post the events that games emit to --webhook")
	f.BoolVar(&o.Webhook.Reports, "webhook-reports", o.Webhook.Reports,
		"also post the reports that players make of each other to --webhook")
	f.IntVar(&o.Webhook.AtOnce, "webhook-at-once", cmp.Or(o.Webhook.AtOnce, 2),
		"maximum number of concurrent webhook requests, 1 to 4")
}

// config returns the node's configuration, once the flags are parsed.
func (o *options) config(c *Call) (cfg cluster.Config, err error) {
	cfg = o.Config
	cfg.TwoNodes, cfg.NoGuests = cluster.TwoNodes(strings.ToLower(o.twoNodes)), !o.guests
	cfg.Version = c.program.version()
	cfg.Store, cfg.Rooms = cmp.Or(o.store, cfg.Store), cmp.Or(cfg.Rooms, -1)
	if cfg.NoGuests && !c.given("bots") {
		cfg.Bots = 0 // the Config's bots are only the default of a server for guests
	}
	if o.publicBoards {
		cfg.Boards = map[string]cluster.Board{}
		maps.Copy(cfg.Boards, o.Boards)
		all := cfg.Boards["*"]
		all.Public = true
		cfg.Boards["*"] = all
	}
	c.adminKey("OVERTIME_ADMIN_KEY", "admin-key-file", &cfg.AdminKey, &cfg.AdminKeyFile)
	c.adminKey("OVERTIME_ADMIN_READ_KEY", "admin-read-key-file", &cfg.AdminReadKey, &cfg.ReadKeyFile)
	if len(cfg.Domains) > 0 && !c.given("listen") && (c.given("domain") || c.program.Config.Listen == "") {
		cfg.Listen = ":443"
	}
	if port := unquote(c.Getenv("PORT")); port != "" && c.program.Tool == nil && !c.given("listen") {
		if _, err := strconv.ParseUint(port, 10, 16); err != nil {
			return cfg, fmt.Errorf("invalid value %q for PORT: want a port number", port)
		}
		cfg.Listen = ":" + port
	}
	switch {
	case o.rulesDir != "":
		cfg.Rules = os.DirFS(o.rulesDir)
	case builtRules != nil:
		cfg.Rules = builtRules
	case cfg.Rules == nil:
		cfg.Rules = os.DirFS(rulesNextToProgram())
	}
	if cfg.Proxy = strings.EqualFold(o.route, "proxy"); !cfg.Proxy && !strings.EqualFold(o.route, "redirect") {
		return cfg, fmt.Errorf("--route %q: want redirect or proxy", o.route)
	}
	if cfg.TrustedProxies, err = networks(o.proxies); err != nil {
		return cfg, err
	}
	if cfg.Log, err = c.Logger(); err != nil {
		return cfg, err
	}
	if o.seats != 0 && len(cfg.Games) > 0 {
		cfg.Games = slices.Clone(cfg.Games)
		g := &cfg.Games[0]
		if o.seats < 1 || o.seats > g.SeatLimit() {
			return cfg, fmt.Errorf("--seats %d: %s takes 1 to %d players", o.seats, g.Name, g.SeatLimit())
		}
		g.Seats = o.seats
	}
	if cfg.Data == "" && !c.given("durable") {
		cfg.Durable = false // the default applies where there is a data folder
	}
	cfg.History = cmp.Or(cfg.History, -1)
	c.followMachine(&cfg)
	if cfg.MaxRedundant == 0 {
		cfg.MaxRedundant = -1 // in a Config, 0 means the default
	}
	return cfg, checkRanges(&cfg)
}

// followMachine sets the limits that neither a flag nor the program gives.
func (c *Call) followMachine(cfg *cluster.Config) {
	matches, players, redundant := netcode.DefaultLimits()
	if !c.given("max-matches") {
		cfg.MaxMatches = cmp.Or(c.program.Config.MaxMatches, matches)
		if c.program.Config.MaxMatches == 0 {
			cfg.AddressMatches = cmp.Or(cfg.AddressMatches, address.DefaultMatches)
		}
	}
	if !c.given("max-players") {
		cfg.MaxPlayers = cmp.Or(c.program.Config.MaxPlayers, players)
	}
	if !c.given("max-redundant") {
		cfg.MaxRedundant = cmp.Or(c.program.Config.MaxRedundant, redundant)
	}
}

// adminKey applies a key's variable or file flag. Either one overrides both of the Config's defaults.
func (c *Call) adminKey(variable, fileFlag string, key, file *string) {
	if value := c.Getenv(variable); value != "" {
		if *key = value; !c.given(fileFlag) {
			*file = ""
		}
	} else if c.given(fileFlag) {
		*key = ""
	}
}

// rulesNextToProgram is where overtime page puts prediction modules by default.
func rulesNextToProgram() string {
	if path, err := os.Executable(); err == nil {
		return filepath.Join(filepath.Dir(path), "rules")
	}
	return "rules"
}

// networks parses a list of networks and single addresses.
func networks(list []string) (all []netip.Prefix, err error) {
	for _, one := range list {
		p, err := netip.ParsePrefix(one)
		if err != nil {
			a, err := netip.ParseAddr(strings.Trim(one, "[]"))
			if err != nil {
				return nil, fmt.Errorf("--proxies %q: want an IP address or a network such as 10.0.0.0/8", one)
			}
			p = netip.PrefixFrom(a, a.BitLen())
		}
		all = append(all, p.Masked())
	}
	return all, nil
}

// minRecordings is the minimum of --record-max-size. With less, every recording would be deleted.
const minRecordings = 1 << 20

// checkRanges refuses values that mean something else in a Config, where 0 stands for the default, and values that are
// probably typing mistakes. cluster.Start validates everything else.
func checkRanges(cfg *cluster.Config) error {
	switch {
	case cfg.MaxMatches < 1 || cfg.MaxPlayers < 1:
		return errors.New("--max-matches and --max-players must be at least 1")
	case cfg.PlayerRate < 1 || cfg.AdminRate < 1:
		return errors.New("--player-rate and --admin-rate must be at least 1")
	case cfg.RecordMaxBytes > 0 && cfg.RecordMaxBytes < minRecordings:
		return fmt.Errorf("--record-max-size: %d bytes is too small; add a unit, as in 20GB", cfg.RecordMaxBytes)
	case cfg.ReplayMaxBytes > 0 && cfg.ReplayMaxBytes < 1e6:
		return fmt.Errorf("--replay-max-size: %d bytes is too small; the minimum is 1MB", cfg.ReplayMaxBytes)
	case cfg.StopWithin <= 0:
		return errors.New("--grace must be greater than 0")
	case cfg.EmptyAfter <= 0 || cfg.SeatHold <= 0:
		return errors.New("--empty-after and --seat-hold must be greater than 0")
	case cfg.Bots < 0 || cfg.Bots > cfg.MaxPlayers:
		return fmt.Errorf("--bots %d: want 0 to --max-players (%d)", cfg.Bots, cfg.MaxPlayers)
	}
	return nil
}

package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/base/address"
	"github.com/overtime-server/overtime/cluster/internal/base/text"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/nodes/member"
	"github.com/overtime-server/overtime/cluster/internal/tools/inside"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/netcode"
)

// Config configures a [Node]. Only Games is required; the zero value of any other field selects its default.
//
// Listener addresses are HOST:PORT or a URL, and port 0 selects a free port. Most fields correspond to a flag of the
// serve command, and errors refer to them by the flag's name. The functions in a Config are called concurrently.
type Config struct {
	// Games lists the games that the node hosts. The first is the default, for example for quickplay.
	Games []game.Def

	// Services provides the functions that the games call; see Serve. It must have every service that a game lists in
	// Def.Services.
	Services []Service

	// Runtimes reports on the processes that run parts of a game in TypeScript, by name. The overtime command sets it;
	// a program in Go needs none. The functions are called several times a second, and must not block.
	Runtimes map[string]func() RuntimeStatus

	// Listen is the address of the player listener. The default is 127.0.0.1:8080.
	Listen string

	// Admin is the address of the admin listener. The default is 127.0.0.1:8081. An address other than loopback
	// requires an admin key or Operators.
	Admin string

	// AdminKey is the bearer token for the admin API. Without a key, any user of the machine can call the API.
	AdminKey string

	// AdminReadKey is the optional read-only admin key. It requires an admin key.
	AdminReadKey string

	// AdminKeyFile names a file with the admin key, as an alternative to AdminKey. Node.Reload reloads it.
	AdminKeyFile string

	// ReadKeyFile names a file with the read-only admin key, as an alternative to AdminReadKey. Node.Reload reloads it.
	ReadKeyFile string

	// Operators names a file with the people who may use the admin API, and their roles; see
	// docs/players/moderation.md. The node follows its changes. With it, nobody gets in without a key or a sign-in
	// proxy's token.
	Operators string

	// Public is the HOST:PORT or URL at which clients reach the player listener. By default, it is derived from each
	// request or, in a cluster, from the advertised address.
	Public string

	// Origins lists the web origins that may use the player listener in addition to its own, such as
	// https://play.example.com. The patterns https://*.example.com and * are allowed.
	Origins []string

	// TLSCert names a PEM file with a certificate chain. Together with TLSKey, it enables TLS on the player listener.
	TLSCert string

	// TLSKey names a PEM file with the private key for TLSCert.
	TLSKey string

	// AdminTLSCert and AdminTLSKey are like TLSCert and TLSKey, but for the admin listener.
	AdminTLSCert string
	AdminTLSKey  string

	// Domains lists DNS names for which the node obtains and renews a certificate with ACME, as an alternative to
	// TLSCert. Setting it accepts the CA's terms of service, and changes the default of Listen to :443. It requires
	// Data, and the CA must be able to reach the player listener on port 443.
	Domains []string

	// ACMEURL is the URL of the CA's directory. The default is Let's Encrypt.
	ACMEURL string

	// ACMEEmail is an optional contact address for the CA.
	ACMEEmail string

	// Page holds the game's web client, with index.html at its root or in its only folder. The player listener serves
	// its files beside the built-in routes (/v1/, /overtime.js, /healthz and /readyz). If Page and Handler are both
	// nil, a node with the game "arena" serves that example's client, and any other says that it has no page.
	Page fs.FS

	// Handler returns the handler for requests that match neither a built-in route nor a file of Page. It is called
	// once, before Start returns.
	Handler func(*Node) http.Handler

	// OnStart, if not nil, is called once the node serves, before Start returns. It is for hooks and background work
	// that need the node.
	OnStart func(*Node)

	// Rules holds the WebAssembly modules for client-side prediction, as written by "overtime page". Modules that
	// appear after Start are loaded too. If it is nil, browsers do not predict.
	Rules fs.FS

	// Bots is the number of bots in each of this node's quickplay matches of the first game, as far as seats are free.
	// If that game sets game.Def.Bots, they give their seats to people, and play only while a person is connected.
	// Otherwise they keep their seats, and keep one match in the cluster running without people.
	Bots int

	// Data is the data folder, for the node's signing key, match results and other persistent data. Only one process
	// can use it at a time. If it is empty, none of these are stored. Package server then uses ./data on a single
	// node; Start and Run choose no folder.
	Data string

	// Durable saves running matches in Data, which it requires, so that they survive a restart and can sleep. See
	// docs/operations/one-server.md.
	Durable bool

	// SecretFile names a file with the signing keys, one base64-encoded 32-byte key per line. The first key
	// signs, and all keys verify. By default, the node generates a key and keeps it in Data.
	SecretFile string

	// Record is a folder in which every match is recorded, one file each; see Replay. If it is empty, matches are
	// not recorded.
	Record string

	// RecordMaxBytes is the total size of the recordings above which the oldest are deleted. Zero means no limit.
	RecordMaxBytes int64

	// RecordMaxAge is the age at which a recording is deleted. Zero means no limit.
	RecordMaxAge time.Duration

	// ReplayMaxBytes is the size of the replays in Data above which the oldest are deleted. The default is 10 GB.
	ReplayMaxBytes int64

	// ReplayMaxAge is the age at which a replay is deleted, unless a report holds it. The default is 7 days.
	ReplayMaxAge time.Duration

	// Queues names a file with the configuration of the matchmaking queues; see docs/players/matchmaking.md. Without
	// it, every queue has the default configuration.
	Queues string

	// NoGuests refuses guests, so that players must sign in or have a token from the game's backend.
	NoGuests bool

	// Webhook configures the delivery of match results to a backend.
	Webhook Webhook

	// Rooms is the share of MaxMatches that players may create as rooms. The default is 0.5, and a negative value
	// disables rooms. See docs/players/rooms.md.
	Rooms float64

	// Players names an optional file with the queues and sign-in providers that players may use. See
	// docs/players/sign-in.md.
	Players string

	// UnpolledTickets lets a player's ticket be matched for 40 s after its creation or last poll, as scripts need that
	// drive several players in turn. Real players then get opponents who have gone offline. See
	// docs/players/matchmaking.md.
	UnpolledTickets bool

	// SignIn holds additional sign-in providers, by name.
	SignIn map[string]SignIn

	// OnAuth, if not nil, is called before a player signs in, or gets a seat or a ticket from the player API. An error
	// refuses the request; see Refuse. It is not called for Node.Place or the admin API.
	OnAuth func(ctx context.Context, v *Visit) error

	// Store is the database for players' progress: a postgres:// URL, the path of an SQLite file, or "off". The program
	// must import the driver, and a cluster requires PostgreSQL. On a single node that has the SQLite driver, the
	// default is players.db in Data. A cluster also keeps its worlds and sleeping matches there. See
	// docs/operations/database.md.
	//
	// A node that lacks the store or the data folder for anything that is declared, such as Def.Saves, does not start
	// unless Store is "off".
	Store string

	// NewStore lets a node start on an empty Store although players.db in Data has players. It is needed only once.
	NewStore bool

	// OnResult decides what a round writes to the store. If it is nil, Writes.Default is used. If it panics, it is
	// called again for a day, on any node. The writes of only one call count: the first that returns, or else the last.
	// It may also be called again after a failover, or if it takes a minute, so anything else that it does must be safe
	// to repeat.
	OnResult func(r Result, w *Writes)

	// OnDelete, if not nil, is called after a player's data has been deleted and their sessions have ended, with all
	// ids that they had. It removes what the game has of them; see Node.Lookup and Node.DeleteWorld. It runs at least
	// once, on any node, also after a crash, and again with growing pauses until it returns nil. It must return when
	// ctx ends, which is after a minute. The player can play again once it has succeeded, or after 5 minutes.
	OnDelete func(ctx context.Context, n *Node, ids []string) error

	// Boards declares leaderboards, by name or by a prefix followed by "*". A leaderboard has every option that any
	// matching entry sets, here or under "boards" in the file Players. It must not be changed after Start.
	Boards map[string]Board

	// Gossip is the TCP and UDP address for membership gossip. Setting it enables cluster mode, which requires a
	// SecretFile with the same keys on all nodes.
	Gossip string

	// ClusterName keeps clusters apart: only nodes with the same name join each other. It has up to 32 printable ASCII
	// characters. The default is "overtime".
	ClusterName string

	// Advertise is the HOST:PORT at which other nodes reach Gossip. The default is Gossip, or the local address from
	// which Join is reached.
	Advertise string

	// AdvertiseLink is the HOST:PORT at which other nodes reach Link. The default is the host of Advertise with the
	// port of Link.
	AdvertiseLink string

	// Join lists seed nodes as HOST:PORT. A DNS name may resolve to several nodes. It requires Gossip.
	Join []string

	// Link is the address for traffic between nodes. The default is the host of Gossip with the next higher port.
	Link string

	// Region is the node's region, which matches can request. It has up to 64 bytes.
	Region string

	// Zone is the node's failure domain within its region. A match's owner, standby and witness are placed in different
	// zones where possible.
	Zone string

	// Proxy declares that players cannot reach this node directly. The node that they do reach then forwards their
	// connections instead of redirecting them. It requires Gossip.
	Proxy bool

	// Version is the version of the program, which is shown to operators.
	Version string

	// NoCompression disables WebSocket compression (permessage-deflate) for all clients. Use it if a proxy breaks
	// compression.
	NoCompression bool

	// TrustedProxies lists the reverse proxies whose forwarding headers are trusted. Loopback is always trusted.
	TrustedProxies []netip.Prefix

	// ProxyHeader is the header in which trusted proxies send the client's address. The default is X-Forwarded-For, or
	// Forwarded if that is absent.
	ProxyHeader string

	// TwoNodes is the failover policy for a match that has only two nodes. The default is TwoNodesSafe.
	TwoNodes TwoNodes

	// NoForcedRecovery makes nodes without a quorum wait indefinitely for the other nodes, or for an operator. They
	// then also do not report a match as lost while a node that may be running it is unreachable. By default, they
	// resume matchmaking after 10 minutes, so each side of a longer network partition has its own lobby.
	NoForcedRecovery bool

	// ConfirmFormat confirms an upgrade of Overtime if it is a later match format than the cluster's. Once all nodes
	// know that format, the whole cluster uses it and its SQL schema, for good. Until then, the cluster writes
	// the formats of the previous release, for which any lower number stands too.
	//
	// A new cluster needs no confirmation. It starts with this format if one is given, and else with the newest.
	ConfirmFormat int

	// GuestExpiry makes the node delete the data of guests who have not played for so long, which also calls OnDelete.
	// It must be at least 24 hours. By default, guests are kept for ever. docs/players/moderation.md lists who is
	// spared.
	GuestExpiry time.Duration

	// History is how far back each world keeps earlier states, which an operator can restore. The default is 7
	// days. If it is negative, worlds keep none, and each one's history is deleted when it next runs.
	History time.Duration

	// MaxMatches limits the matches that run on this node at once. The default is 1,000 for each core that the
	// process may use and has a GiB of memory for, and at least that.
	MaxMatches int

	// MaxWorlds limits the worlds in the whole cluster, including sleeping ones. The default is 100,000.
	MaxWorlds int

	// MaxPlayers limits the players of this node, including those who have been promised a seat. The default is
	// 20,000 for each such core. Beyond 20,000, it is at most half of the open file limit.
	MaxPlayers int

	// ReservedCores is the CPU time that the node gets however busy its machine is, such as a pod's request. The node
	// admits matches for at least that many cores, and for more while more are idle. 0 means none.
	ReservedCores float64

	// MaxRedundant limits the additional connections that players open to hide packet loss. The default is 1,500 for each
	// such core, and a negative value disables them.
	MaxRedundant int

	// PlayerRate limits each player's HTTP requests per second, with a burst of six times the rate. The default is 10.
	PlayerRate int

	// AdminRate limits the admin requests per second from each client address, with a burst of four times the rate. The
	// default is 50.
	AdminRate int

	// EmptyAfter is how long a match continues without a connected player or a held seat. The default is 5 seconds.
	EmptyAfter time.Duration

	// SeatHold is how long a disconnected player keeps their seat, unless the game or the match specifies it. The
	// default is 60 seconds.
	SeatHold time.Duration

	// StopWithin is the timeout for a graceful shutdown. The default is 10 seconds for Run, and 30 seconds for package
	// server.
	StopWithin time.Duration

	// AddressRate limits the HTTP requests per second from each client address, which many players may share. The
	// default is 30 times PlayerRate.
	AddressRate int

	// AddressCodes is the burst of wrong room codes allowed from each client address. The default is 400.
	AddressCodes int

	// AddressMatches limits the existing matches that were started from each client address. The default is a third of
	// MaxMatches if that is set, and else 334.
	AddressMatches int

	// Log receives the node's log. The default is slog.Default().
	Log *slog.Logger

	env        inside.Environment
	devReplays string        // under overtime dev: the folder of this build's replays
	recordLast time.Duration // of each match Record keeps only so much; 0: all

	ahead map[string]string // hashes of the games' rules for browsers, where overtime dev serves them; nil: they are in Rules

	devURL string // where overtime dev takes players' connections, for the admin API's answers; "" outside of it

	devRoutes func(*host.Host) []admin.Route // those that the admin API has only under overtime dev; may be nil
}

// Webhook configures the delivery of match results to a backend. Each result is delivered at least once, in no
// particular order, by the node on which the match ended. If that node fails, the node that has a copy of the result
// takes over.
//
// The request is a POST whose body is the match as GET /v1/matches/{id} returns it, with an "id" that is the same in
// every retry. Its Overtime-Signature header has the form t=UNIX,v1=HEX, where HEX is the HMAC-SHA256 of UNIX, a period
// and the body, keyed with the secret. Any 2xx status acknowledges the result.
type Webhook struct {
	// URL is the http or https endpoint. If it is empty, nothing is delivered. It requires SecretFile, and Config.Data,
	// where results wait for delivery.
	URL string

	// SecretFile names a file with the signing secret, which has at least 16 bytes. Surrounding white space is ignored.
	SecretFile string

	// AtOnce is the maximum number of concurrent requests, from 1 to 4. The default is 2.
	AtOnce int

	// Events also delivers the events of game.Tick.Emit. Their bodies have "type": "event".
	Events bool

	// Reports also delivers the reports that players make of each other. Their bodies have "type": "report".
	Reports bool
}

// TwoNodes is the failover policy for a match that has only an owner and a standby. Without a third node, neither can
// tell whether the other has failed or is only unreachable.
type TwoNodes string

const (
	// TwoNodesSafe guarantees that a match never runs twice. If its owner fails and no third node can confirm the
	// failure, the match waits up to 10 minutes for a node to start on the owner's Data. Without Data it ends.
	TwoNodesSafe TwoNodes = "safe"

	// TwoNodesAvailable lets the standby take over on its own when the owner's process is gone. After a network
	// partition, a match may run twice.
	TwoNodesAvailable TwoNodes = "available"
)

// withDefaults fills zero values in and reports the first thing that cannot be used.
func (c Config) withDefaults() (Config, error) {
	c.clean()
	if err := c.checkRequired(); err != nil {
		return c, err
	}
	if err := c.domainDefaults(); err != nil {
		return c, err
	}
	if c.Listen == "" {
		c.Listen = "127.0.0.1:8080"
	}
	if c.Admin == "" {
		c.Admin = "127.0.0.1:8081"
	}
	setDuration(&c.EmptyAfter, 5*time.Second)
	setDuration(&c.SeatHold, time.Minute)
	setDuration(&c.StopWithin, 10*time.Second)
	if c.Log == nil {
		c.Log = slog.Default()
	}
	c.env = c.env.WithDefaults()
	matches, players, _ := netcode.DefaultLimits()
	if c.MaxMatches == 0 {
		c.AddressMatches = cmp.Or(c.AddressMatches, address.DefaultMatches)
	}
	c.MaxMatches, c.MaxPlayers = cmp.Or(c.MaxMatches, matches), cmp.Or(c.MaxPlayers, players)
	var err error
	if c.Listen, err = address.Listen(c.Listen); err != nil {
		return c, fmt.Errorf("--listen: %w", err)
	}
	if c.Admin, err = address.Listen(c.Admin); err != nil {
		return c, fmt.Errorf("--admin: %w", err)
	}
	if c.Public, err = address.PlayURL(c.Public, c.TLSCert != "" || len(c.Domains) > 0); err != nil {
		return c, fmt.Errorf("--public-url: %w", err)
	}
	if err = c.clusterDefaults(); err != nil {
		return c, err
	}
	if err = c.validate(); err != nil {
		return c, err
	}
	return c, c.checkServices()
}

// clean takes from values what files, shells and env files leave around them.
func (c *Config) clean() {
	for _, s := range []*string{
		&c.Listen, &c.Admin, &c.AdminKey, &c.AdminReadKey, &c.Public, &c.Webhook.URL, &c.Gossip, &c.ClusterName,
		&c.Advertise, &c.AdvertiseLink, &c.Link, &c.Region, &c.Zone, (*string)(&c.TwoNodes),
		&c.ProxyHeader,
	} {
		*s = text.Value(*s)
	}
	for _, s := range []*string{&c.TLSCert, &c.TLSKey, &c.AdminTLSCert, &c.AdminTLSKey, &c.AdminKeyFile, &c.ReadKeyFile,
		&c.Data, &c.SecretFile, &c.Record, &c.Queues, &c.Webhook.SecretFile, &c.Players, &c.Store, &c.Operators} {
		*s = text.Path(*s)
	}
	c.Origins, c.Join = text.Values(c.Origins), text.Values(c.Join)
	for i, o := range c.Origins {
		c.Origins[i] = strings.ToLower(strings.TrimSuffix(o, "/"))
	}
}

// clusterDefaults fills in the addresses of cluster mode.
func (c *Config) clusterDefaults() (err error) {
	switch c.TwoNodes {
	case "":
		c.TwoNodes = TwoNodesSafe
	case TwoNodesSafe, TwoNodesAvailable:
	default:
		return fmt.Errorf("--two-nodes %q: want safe or available", c.TwoNodes)
	}
	if c.Gossip == "" {
		return nil
	}
	c.ClusterName = cmp.Or(c.ClusterName, "overtime") // the name of all clusters of v0.1.0 and v0.2.0
	if len(c.ClusterName) > member.MaxLabel ||
		strings.ContainsFunc(c.ClusterName, func(r rune) bool { return r < ' ' || r > '~' }) {
		return fmt.Errorf("--cluster-name %.40q: want up to %d printable ASCII characters",
			c.ClusterName, member.MaxLabel)
	}
	if c.Gossip, err = address.Listen(c.Gossip); err != nil {
		return fmt.Errorf("--gossip: %w", err)
	}
	if c.Link == "" {
		c.Link = address.NextPort(c.Gossip)
	}
	if c.Link, err = address.Listen(c.Link); err != nil {
		return fmt.Errorf("--link: %w", err)
	}
	if c.Advertise == "" {
		c.Advertise = address.Advertised(c.Gossip, c.Join, member.DefaultPort)
	}
	if err = address.CheckHostPort(c.Advertise); err != nil {
		return fmt.Errorf("--advertise: %w", err)
	}
	if c.AdvertiseLink != "" {
		if c.AdvertiseLink, err = address.Listen(c.AdvertiseLink); err != nil {
			return fmt.Errorf("--advertise-link: %w", err)
		}
		if err = address.CheckHostPort(c.AdvertiseLink); err != nil {
			return fmt.Errorf("--advertise-link: %w", err)
		}
	}
	return nil
}

func setDuration(d *time.Duration, def time.Duration) {
	if *d == 0 {
		*d = def
	}
}

// checkRequired reports a setting that needs another one.
func (c *Config) checkRequired() error {
	alone := c.Gossip == ""
	for _, r := range []struct {
		flag, requires string
		violated       bool
	}{
		{"tls-cert", "tls-key", c.TLSCert != "" && c.TLSKey == ""},
		{"tls-key", "tls-cert", c.TLSKey != "" && c.TLSCert == ""},
		{"admin-tls-cert", "admin-tls-key", c.AdminTLSCert != "" && c.AdminTLSKey == ""},
		{"admin-tls-key", "admin-tls-cert", c.AdminTLSKey != "" && c.AdminTLSCert == ""},
		{"gossip", "secret-file, with the same keys on all nodes", !alone && c.SecretFile == ""},
		{"join", "gossip", len(c.Join) > 0 && alone},
		{"link", "gossip", c.Link != "" && alone},
		{"advertise", "gossip", c.Advertise != "" && alone},
		{"advertise-link", "gossip", c.AdvertiseLink != "" && alone},
		{"route proxy", "gossip", c.Proxy && alone},
	} {
		if r.violated {
			return fmt.Errorf("--%s requires --%s", r.flag, r.requires)
		}
	}
	return nil
}

func (c Config) validate() error {
	switch {
	case len(c.Games) == 0:
		return errors.New("no games: set Config.Games")
	case c.AdminKey != "" && c.AdminKeyFile != "" || c.AdminReadKey != "" && c.ReadKeyFile != "":
		return errors.New("an admin key is set both directly and as a file: remove one of them")
	case text.IsVariable(c.AdminKey) || text.IsVariable(c.AdminReadKey):
		return errors.New("an admin key begins with env:, which only stands for a file: give the key itself")
	case c.ConfirmFormat < 0 || c.ConfirmFormat > int(journal.Latest()):
		return fmt.Errorf("--confirm-format %d: the newest match format of this release is %d", c.ConfirmFormat,
			journal.Latest())
	case c.GuestExpiry != 0 && c.GuestExpiry < 24*time.Hour: // 6m may be meant as months
		return fmt.Errorf("--guest-expiry %v: want at least a day, such as 180d, or 0 to keep guests", c.GuestExpiry)
	case c.Bots < 0:
		return errors.New("--bots must not be negative")
	case c.MaxMatches < 0 || c.MaxPlayers < 0 || c.MaxWorlds < 0:
		return errors.New("--max-matches, --max-worlds and --max-players must not be negative")
	case !(c.ReservedCores >= 0):
		return fmt.Errorf("--reserved-cores %v: want 0 or more", c.ReservedCores)
	case c.PlayerRate < 0 || c.AdminRate < 0:
		return errors.New("--player-rate and --admin-rate must not be negative")
	case c.AddressRate < 0 || c.AddressCodes < 0 || c.AddressMatches < 0:
		return errors.New("--address-rate, --address-codes and --address-matches must not be negative")
	case len(c.Zone) > 253 || strings.ContainsFunc(c.Zone, func(r rune) bool { return r <= ' ' || r > '~' }):
		return fmt.Errorf("--zone %.64q: want a name of up to 253 ASCII characters without spaces", c.Zone)
	case len(c.Region) > 64 || strings.ContainsFunc(c.Region, unicode.IsControl):
		return fmt.Errorf("--region %.64q: want one line of up to 64 characters", c.Region)
	case c.RecordMaxBytes < 0 || c.RecordMaxAge < 0:
		return errors.New("--record-max-size and --record-max-age must not be negative")
	case c.ReplayMaxBytes < 0 || c.ReplayMaxAge < 0:
		return errors.New("--replay-max-size and --replay-max-age must not be negative")
	case c.EmptyAfter < 0 || c.SeatHold < 0 || c.StopWithin < 0:
		return errors.New("--empty-after, --seat-hold and --grace must not be negative")
	}
	seen := map[string]bool{}
	if err := cmp.Or(checkSharedSaves(c.Games), checkGrants(c.Games)); err != nil {
		return err
	}
	for _, g := range c.Games {
		if err := g.WithDefaults().Validate(); err != nil {
			return err
		}
		if seen[g.Name] {
			return fmt.Errorf("game %s is listed twice in Config.Games", g.Name)
		}
		seen[g.Name] = true
		if err := g.Vet(); err != nil {
			c.Log.Warn("possible mistake in a game's definition", "err", err)
		}
	}
	c.warn()
	return nil
}

// warn logs settings that can be used, but hardly do what was meant.
func (c *Config) warn() {
	trustsAll := slices.ContainsFunc(c.TrustedProxies, func(p netip.Prefix) bool { return p.Bits() == 0 })
	for text, is := range map[string]bool{
		"--webhook-secret-file has no effect without --webhook": c.Webhook.SecretFile != "" && c.Webhook.URL == "",
		"--record-max-size and --record-max-age have no effect without --record": c.Record == "" &&
			c.RecordMaxBytes+int64(c.RecordMaxAge) > 0,
		"--public-url has no TLS (ws://), but this node accepts only TLS": c.TLSCert != "" &&
			strings.HasPrefix(c.Public, "ws://"),
		"--proxies trusts every address: clients can forge X-Forwarded-For to evade rate limits": trustsAll,
	} {
		if is {
			c.Log.Warn(text)
		}
	}
}

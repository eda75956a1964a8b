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

	"github.com/overtime-server/overtime/cluster/internal/address"
	"github.com/overtime-server/overtime/cluster/internal/durable"
	"github.com/overtime-server/overtime/cluster/internal/text"
	"github.com/overtime-server/overtime/cluster/member"
	"github.com/overtime-server/overtime/game"
)

// Config is what a node is made from. The zero value of a field means its default. Addresses are HOST:PORT or a URL;
// port 0 takes a free one.
type Config struct {
	Games []game.Def // what the node hosts; at least one, the first is quickplay's default

	Services []Service // the functions that the games call; see Serve

	Listen       string   // for players; default 127.0.0.1:8080
	Admin        string   // for operators; default 127.0.0.1:8081; elsewhere than on loopback it needs AdminKey
	AdminKey     string   // bearer token for the admin listener; default: none, on loopback only
	AdminReadKey string   // bearer token with which one may only read there; default: none. It needs AdminKey
	AdminKeyFile string   // file with AdminKey, instead of it; read anew by Reload
	ReadKeyFile  string   // the same for AdminReadKey
	Public       string   // how clients reach the player listener, HOST:PORT or URL; default: under the name that their request names
	Origins      []string // web origins that may use the player listener besides its own, such as https://play.example.com
	TLSCert      string   // file with the certificate chain, PEM; with TLSKey the player listener speaks TLS
	TLSKey       string   // file with the private key, PEM
	AdminTLSCert string   // the same for the admin listener, which then speaks TLS
	AdminTLSKey  string

	// With Domains, in place of TLSCert, the node obtains and renews its certificate by ACME and accepts the CA's terms
	// of service. It needs Data, and the CA must reach the player listener on port 443. Listen then defaults to :443.
	Domains   []string
	ACMEURL   string // of the CA's directory; default: Let's Encrypt
	ACMEEmail string // contact address given to the CA; default: none

	// The game's own website, on Listen besides the server's routes (/v1/, /overtime.js, /healthz and /readyz). A request for a file of Page gets that
	// file, every other one goes to the handler that Handler returns. Without both, the page that plays the arena is served.
	Page    fs.FS                    // with index.html at its top, or in its only folder
	Handler func(*Node) http.Handler // called once, before Start returns
	Rules   fs.FS                    // what overtime page has made: with it browsers play the rules ahead of the server. It may come later
	Bots    int                      // bots that play the first game here, round after round, as quickplay sends them; they need guests

	Data           string        // directory for the node's key and for results; default: nothing is kept
	Durable        bool          // matches survive a restart and can hibernate, see DURABLE.md; it needs Data
	SecretFile     string        // keys that sign players' tokens, one base64 key of 32 bytes a line; default: the node's own, kept in Data
	Record         string        // directory for journals of all matches, one file each; default: none are written
	RecordMaxBytes int64         // of all recordings in Record: beyond, the oldest are removed; default: none are
	RecordMaxAge   time.Duration // after which a recording is removed; default: none are
	Queues         string        // file with the rules of queues, see package matchmaker; default: every queue has the default rules
	NoGuests       bool          // only players with a token may play
	Webhook        Webhook       // where results are delivered; default: nowhere

	// A game without a backend; see ROOMS.md, SIGNIN.md and PROGRESS.md. The functions are called concurrently.
	Rooms   float64           // share of MaxMatches that players may create as rooms; default 0.5; negative: none
	Players string            // file with the queues and sign-in providers that players may use; default: none
	SignIn  map[string]SignIn // further providers, by name
	// OnAuth is asked before a player signs in, or gets a seat or a ticket from the player API. It is not asked for
	// Node.Place or the admin API. See Refuse.
	OnAuth func(ctx context.Context, v *Visit) error
	// Store keeps players' progress: a postgres:// URL, an SQLite file or "off". The program must import the driver.
	// Default: players.db in Data, on a single node that has the driver for SQLite.
	Store string
	// OnResult decides what a finished round writes to the store; default: Writes.Default. It may be called again for
	// a round after a failover, and must return quickly.
	OnResult func(r Result, w *Writes)
	// Boards declares leaderboards, by name or by a prefix followed by "*". A board has every option that any matching
	// entry sets, here or under "boards" in the file Players. It must not be changed after Start.
	Boards map[string]Board

	// Cluster mode, with Gossip. All nodes of a cluster have the same SecretFile, which is then required.
	Gossip string // listener for gossip, TCP and UDP; default: none, a node alone
	// only nodes with the same name join each other; up to 32 printable ASCII characters, default "overtime"
	ClusterName string
	// HOST:PORT under which other nodes reach Gossip; default: Gossip, or the address from which Join is reached
	Advertise      string
	AdvertiseLink  string         // HOST:PORT under which other nodes reach Link; default: its port under the host of Advertise
	Join           []string       // HOST:PORT of nodes that are probably there; names may stand for many addresses
	Link           string         // listener for calls between nodes; default: Gossip's host, and its port plus one
	Region         string         // where this node is; matches can ask for it
	Zone           string         // failure domain within the region; a match's three nodes are placed in different ones
	Proxy          bool           // players cannot reach this node directly: the node that they reach passes their bytes on
	Version        string         // of the program, shown to operators
	NoCompression  bool           // no permessage-deflate for anybody, where a proxy breaks it; clients can decline it for themselves
	TrustedProxies []netip.Prefix // reverse proxies whose forwarding headers are trusted; loopback always is
	ProxyHeader    string         // in which they write the client's address; default: X-Forwarded-For, else Forwarded
	TwoNodes       TwoNodes       // what a match does that only two nodes know when one of them dies; default TwoNodesSafe

	// NoForcedRecovery lets a minority of the nodes wait for the others, or for an operator, however long that takes.
	// By default it resumes matchmaking after 10 minutes, and a partition that lasts longer has a lobby on each side.
	// Nor is a match reported as lost while nodes that may run it are silent.
	NoForcedRecovery bool

	MaxMatches   int           // running at once; default 1,000
	MaxWorlds    int           // that exist in the whole cluster, asleep or not; default 100,000
	MaxPlayers   int           // connections; default 20,000
	MaxRedundant int           // redundant connections of players who see packet loss; default 1,500, negative: none
	PlayerRate   int           // HTTP requests per second of one player, with a burst of six times that; default 10
	AdminRate    int           // requests that one address may make a second on the admin listener, and four times as many at once; default 50
	EmptyAfter   time.Duration // a match ends after so long without anybody; default 5 s
	SeatHold     time.Duration // for which a dropped player's seat is kept; default 60 s
	StopWithin   time.Duration // Run gives a graceful stop so long; default 10 s

	// Limits of one client address, which many players may share. See ROOMS.md.
	AddressRate    int // HTTP requests per second; default 30 times PlayerRate, or PlayerRate if that is below 10
	AddressCodes   int // burst of wrong room codes; default 400
	AddressMatches int // matches that it has started and that still exist; default a third of MaxMatches

	Log *slog.Logger // default: slog.Default

	net        network        // tests put a simulated one here
	disk       durable.Config // tests set SleepAfter and Create
	sharedFile bool           // the nodes share an SQLite file: in tests and under overtime dev
	recordLast time.Duration  // of each match Record keeps only so much; 0: all

	moved func()            // called when a stop has moved the matches away; may be nil
	ahead map[string]string // hashes of the games' rules for browsers, where overtime dev serves them; nil: they are in Rules

	devURL   string // where overtime dev takes players' connections, for the admin API's answers; "" outside of it
	lateBots bool   // Run starts Bots once this is the only node, so that they take the seats of the previous build's
}

// Webhook says where the results of matches are delivered, at least once each and in any order. The node on which the match ended delivers its
// result; if that node dies, the one that keeps a copy of the result does. The request is a POST of the match as GET /v1/matches/{id} shows it, with
// an "id" that is the same in every repeat. Its header Overtime-Signature is t=UNIX,v1=HEX, where HEX is the HMAC-SHA256 of UNIX, a point and the
// body under the secret. A status of 200 to 299 means that the result has arrived.
type Webhook struct {
	URL        string // http or https; "": results are delivered nowhere. It needs Config.Data, where they are kept until then
	SecretFile string // file with the secret, at least 16 bytes; white space around it is ignored
	AtOnce     int    // deliveries on their way at a time, 1 to 4; default 2
	Events     bool   // also deliver the events of game.Tick.Emit, whose bodies have "type": "event"

	transport http.RoundTripper // tests put one here; nil: the machine's
}

// TwoNodes says what to do where two nodes, or the last one of three, cannot know whether the other is dead or only out of reach.
type TwoNodes string

const (
	// TwoNodesSafe never lets a match run twice: it ends when its owner dies and no third node can tell.
	TwoNodesSafe TwoNodes = "safe"
	// TwoNodesAvailable lets the standby go on by itself when the owner's process is gone. After a split of the network a match may run
	// twice.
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
	c.net = c.net.withDefaults()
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
		&c.Data, &c.SecretFile, &c.Record, &c.Queues, &c.Webhook.SecretFile, &c.Players, &c.Store} {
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

func (c *Config) maxMatches() int { return cmp.Or(c.MaxMatches, 1000) }
func (c *Config) maxPlayers() int { return cmp.Or(c.MaxPlayers, 20000) }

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
		{"bots", "guests=true, because bots play as guests", c.Bots > 0 && c.NoGuests},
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
	case c.Bots < 0:
		return errors.New("--bots must not be negative")
	case c.MaxMatches < 0 || c.MaxPlayers < 0 || c.MaxWorlds < 0:
		return errors.New("--max-matches, --max-worlds and --max-players must not be negative")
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
	case c.EmptyAfter < 0 || c.SeatHold < 0 || c.StopWithin < 0:
		return errors.New("--empty-after, --seat-hold and --grace must not be negative")
	}
	seen := map[string]bool{}
	if err := checkSharedSaves(c.Games); err != nil {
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

package cluster

import (
	"context"
	"net/http"

	"github.com/overtime-server/overtime/cluster/internal/nodes/identity"
	"github.com/overtime-server/overtime/cluster/internal/players/playerapi"
	"github.com/overtime-server/overtime/cluster/internal/players/signin"
	"github.com/overtime-server/overtime/cluster/internal/storage/progress"
	"github.com/overtime-server/overtime/netcode/token"
)

// An Account is an identity that a sign-in provider has verified.
type Account struct {
	Issuer  string // identifies the provider in the player's id; the default is its key in Config.SignIn
	Subject string // the provider's permanent id for the player
	Name    string // optional; the display name, unless the player chooses one
}

// A SignIn function verifies a token that a player got from an identity provider. It must be safe for concurrent use.
// An error refuses the player and is logged, so it must not contain the token. The player is shown only the reason of
// [Refuse].
type SignIn func(ctx context.Context, token string) (Account, error)

// ErrProviderUnavailable should be wrapped by a [SignIn] function whose provider does not respond. It tells the player
// that they can try again.
var ErrProviderUnavailable = signin.ErrUnavailable

// A Visit describes a player's request for Config.OnAuth. OnAuth may change Skill, and any field of Player except ID.
type Visit struct {
	Request *http.Request // its body has already been read
	Action  string        // signin, quickplay, room (creating one), join, watch, enter, queue or ticket (taking its seat)
	Player  Player
	Account bool    // the player has signed in
	Game    string  // empty for signin
	Match   string  // for join, watch and ticket; also for quickplay and enter when they rename a seated player
	Queue   string  // for queue and ticket
	Skill   float64 // for queue: the stored rating, or 0 without a store

	MatchName string // for enter, and with Match if that match has a name, except for ticket
	Creates   bool   // for enter: no match has the name, so the request would create one

	// StableID equals Player.ID, except for an account of an earlier release; see [Caller]. It is empty for signin.
	StableID string

	// Options is the JSON of the player's options, with the game's defaults filled in, or "" in a game without any. They
	// are the player's own words, and may have a password. For queue and ticket, they are the defaults.
	Options string
}

// Refuse returns an error with which Config.OnAuth or a [SignIn] refuses a player, who gets status 403 and is shown the
// reason. Any other error from OnAuth is logged, and the player is told to try again.
func Refuse(reason string) error { return playerapi.Refusal(reason) }

func (c *Config) onAuth(ctx context.Context, v *playerapi.Visit) error {
	p := v.Player
	visit := Visit{
		v.Request, v.Action, Player{p.ID, p.Name, p.Team, p.Bot, p.Spectator, p.Claims}, v.Account,
		v.Game, v.Match, v.Queue, v.Skill, v.MatchName, v.Creates, v.StableID, v.Options,
	}
	err := c.OnAuth(ctx, &visit)
	q := visit.Player
	v.Player = token.Player{ID: q.ID, Name: q.Name, Team: q.Team, Bot: q.Bot, Spectator: q.Spectator, Claims: q.Claims}
	v.Skill = visit.Skill
	return err
}

// readPlayers reads Config.Players.
func (c *Config) readPlayers(keys *signin.KeyCache) (*playerapi.Settings, error) {
	own := map[string]signin.Verifier{}
	for name, check := range c.SignIn {
		own[name] = func(ctx context.Context, token, _ string) (signin.Account, error) {
			a, err := check(ctx, token)
			if a.Issuer == "" {
				a.Issuer = name
			}
			return signin.Account{Issuer: a.Issuer, Subject: a.Subject, Name: a.Name}, err
		}
	}
	settings, err := playerapi.ReadSettings(c.Players, own, keys)
	if err != nil {
		return nil, err
	}
	boards := progress.Boards{}
	for name, b := range c.Boards {
		boards[name] = progress.BoardSettings(b)
	}
	return settings, settings.AddBoards(boards)
}

// reloadPlayers is the files.Source of Config.Players.
func (n *Node) reloadPlayers() (use func() error, err error) {
	if n.cfg.Players == "" {
		return nil, nil
	}
	settings, err := n.cfg.readPlayers(&n.providerKeys)
	return func() error { n.playerSettings.Store(settings); return nil }, err
}

func (n *Node) openIdentities() (err error) {
	cfg := identity.Config{
		Peers: n.peers, Data: n.cfg.Data, Log: n.cfg.Log,
		Enabled: func() bool { return len(n.playerSettings.Load().Providers) > 0 },
		Games:   map[string]bool{}, IsAccount: signin.IsAccount,
	}
	for _, def := range n.cfg.Games {
		cfg.Games[def.Name] = def.StableIDs
	}
	if p := n.progress; p != nil {
		cfg.Stored, cfg.Deleted = p.Identity, p.DeletedAt
		cfg.Settle, cfg.RecordGames = p.Settle, p.RecordGames
		cfg.Allowance = p.DB.Allowance
	}
	n.identities, err = identity.Open(cfg)
	return err
}

package playerapi

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"path/filepath"
	"slices"
	"strings"

	"github.com/overtime-server/overtime/cluster/internal/base/text"
	"github.com/overtime-server/overtime/cluster/internal/players/signin"
	"github.com/overtime-server/overtime/cluster/internal/storage/progress"
	"github.com/overtime-server/overtime/netcode/token"
)

// Settings say which queues and sign-in providers players may use, and how boards are shown. They do not change once
// they are in use.
type Settings struct {
	Queues    map[string]OpenQueue
	Providers map[string]signin.Verifier
	Boards    progress.Boards

	keys       *signin.KeyCache           // may be nil
	activities map[string]*signin.Discord // by the provider's name
}

// OpenQueue is a queue that players may enter by themselves.
type OpenQueue struct {
	Accounts bool `json:"accounts"` // guests are refused
}

type providerSettings struct {
	Issuer   string          `json:"issuer"`
	Audience json.RawMessage `json:"audience"` // a string or a list
	Keys     string          `json:"keys"`

	Anonymous bool `json:"anonymous"`
	Nonce     bool `json:"nonce"`

	App      uint32 `json:"app"`
	Identity string `json:"identity"`
	KeyFile  string `json:"key_file"` // relative to the settings file
	URL      string `json:"url"`

	ClientID   string `json:"client_id"`
	BotKeyFile string `json:"bot_key_file"`
}

// ReadSettings reads the file of --players, if a name is given, and adds the program's own providers.
func ReadSettings(name string, own map[string]signin.Verifier, keys *signin.KeyCache) (*Settings, error) {
	s := &Settings{Providers: map[string]signin.Verifier{}, keys: keys, activities: map[string]*signin.Discord{}}
	maps.Copy(s.Providers, own)
	if name == "" {
		return s, nil
	}
	b, err := text.Read(name)
	if err != nil {
		return nil, fmt.Errorf("players: %w", err)
	}
	if err := s.parse(text.JSON(b), filepath.Dir(name)); err != nil {
		return nil, fmt.Errorf("players: %s: %w", name, err)
	}
	return s, nil
}

func (s *Settings) parse(b []byte, dir string) error {
	var file struct {
		Queues map[string]OpenQueue        `json:"queues"`
		SignIn map[string]providerSettings `json:"sign_in"`
		Boards progress.Boards             `json:"boards"`
	}
	if err := text.DecodeSettings(b, &file); err != nil {
		return err
	}
	for name, p := range file.SignIn {
		verify, err := s.verifier(name, p, dir)
		if s.Providers[name] != nil {
			err = errors.New("Config.SignIn has a provider of the same name")
		}
		if err != nil {
			return fmt.Errorf("provider %.64q: %w", name, err)
		}
		s.Providers[name] = verify
	}
	s.Queues = file.Queues
	if err := s.AddBoards(file.Boards); err != nil {
		return err
	}
	for name, q := range s.Queues {
		switch {
		case !token.ValidID(name) || name == "*":
			return fmt.Errorf("queue %.64q: name each queue, with 1 to 64 printable ASCII characters and no spaces",
				name)
		case q.Accounts && len(s.Providers) == 0:
			return fmt.Errorf("queue %s requires accounts, but there is no provider under sign_in", name)
		}
	}
	return nil
}

// AddBoards adds to what is declared about boards. Call it before the settings are in use.
func (s *Settings) AddBoards(boards progress.Boards) error {
	if s.Boards == nil {
		s.Boards = progress.Boards{}
	}
	for name, b := range boards {
		if progress.CheckBoard(name) != nil || strings.Contains(strings.TrimSuffix(name, "*"), "*") {
			return fmt.Errorf("leaderboard %.64q: want 1 to 128 bytes of text, with * only at the end", name)
		}
		b.LowerIsBetter, b.Public = b.LowerIsBetter || s.Boards[name].LowerIsBetter, b.Public || s.Boards[name].Public
		s.Boards[name] = b
	}
	return nil
}

func (s *Settings) verifier(name string, p providerSettings, dir string) (signin.Verifier, error) {
	isDiscord := p.ClientID != "" || p.BotKeyFile != ""
	if !isDiscord && p.App == 0 && p.KeyFile == "" {
		audience, err := text.Strings("audience", p.Audience)
		if err != nil {
			return nil, err
		}
		return signin.OIDC{
			Issuer: p.Issuer, Audience: audience, Keys: p.Keys, Anonymous: p.Anonymous, Nonce: p.Nonce, Cache: s.keys,
		}.Verifier()
	}
	if isDiscord && p.Issuer != "" {
		return nil, errors.New("client_id and bot_key_file are settings for Discord; with an issuer, use audience")
	}
	if p.Nonce || p.Anonymous {
		return nil, errors.New("nonce and anonymous are settings for OpenID Connect, not for Steam or Discord")
	}
	key, err := readKey(dir, p.KeyFile)
	if err != nil {
		return nil, fmt.Errorf("key_file: %w", err)
	}
	if !isDiscord {
		return signin.Steam{App: p.App, Identity: p.Identity, Key: key, URL: p.URL}.Verifier()
	}
	if strings.Contains(name, ":") {
		return nil, errors.New("the name of a Discord provider must have no colon")
	}
	botKey, err := readKey(dir, p.BotKeyFile)
	if err != nil {
		return nil, fmt.Errorf("bot_key_file: %w", err)
	}
	s.activities[name] = &signin.Discord{ClientID: p.ClientID, Secret: key, BotToken: botKey, URL: p.URL}
	return s.activities[name].Verifier()
}

// readKey returns the secret in a file whose name may be relative to dir, or "" if there is no name.
func readKey(dir, name string) (string, error) {
	if name == "" {
		return "", nil
	}
	if !filepath.IsAbs(name) && !text.IsVariable(name) {
		name = filepath.Join(dir, name)
	}
	key, err := text.Secret(name)
	return strings.TrimSpace(string(key)), err
}

type features struct {
	Guests    bool     `json:"guests"`
	Rooms     bool     `json:"rooms"`
	Progress  bool     `json:"progress" doc:"leaderboards, ratings and saves are stored"`
	Queues    []string `json:"queues"`
	Providers []string `json:"providers" doc:"for signing in"`

	Games []gameVersion `json:"games" doc:"the first is the default"`
}

func (a *API) features(*http.Request, none) (features, error) {
	s := a.cfg.Settings()
	return features{!a.cfg.NoGuests, a.cfg.MaxRooms > 0, a.cfg.Progress != nil, sortedKeys(s.Queues),
		sortedKeys(s.Providers), a.gameVersions()}, nil
}

func sortedKeys[V any](m map[string]V) []string {
	return append([]string{}, slices.Sorted(maps.Keys(m))...)
}
